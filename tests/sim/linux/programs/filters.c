/* SPDX-License-Identifier: Apache-2.0 */
/* Filters of seccomp: their programs, their actions, and who inherits them. */
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <pthread.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "probe.h"

/* Applies @code and @operand to the argument of getsid(), and returns that. */
static long
restrict_getsid(unsigned short code, unsigned operand, unsigned flags)
{
    struct sock_filter steps[] = {BPF_STMT(BPF_LD | BPF_ABS, 0),
                                  BPF_JUMP(BPF_JMP | BPF_JEQ, SYS_getsid, 1, 0),
                                  BPF_STMT(BPF_RET, SECCOMP_RET_ALLOW),
                                  BPF_STMT(BPF_LD | BPF_ABS, 16),
                                  BPF_STMT(BPF_ST, 3),
                                  BPF_STMT(BPF_LDX | BPF_MEM, 3),
                                  BPF_JUMP(code, operand, 1, 0),
                                  BPF_STMT(BPF_ALU | BPF_AND, 31),
                                  BPF_STMT(BPF_ALU | BPF_OR, SECCOMP_RET_ERRNO),
                                  BPF_STMT(BPF_RET | BPF_A, 0)};

    return syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, flags,
                   &(struct sock_fprog){sizeof steps / sizeof *steps, steps});
}

static void
on_trap(int number, siginfo_t *info, void *context)
{
    (void)context;
    printf("signal %d: %d %d %d\n", number, info->si_code, info->si_errno,
           info->si_syscall);
}

static void *
restrict_all(void *nothing)
{
    SHOW(restrict_getsid(BPF_RET, SECCOMP_RET_TRAP | 7,
                         SECCOMP_FILTER_FLAG_TSYNC));
    SHOW(restrict_getsid(BPF_RET, SECCOMP_RET_KILL_THREAD, 0));
    SHOW(getsid(35));
    return nothing;
}

int
main(int argc, char **argv)
{
    pthread_t thread;

    if (argc > 1) {
        SHOW(getsid(35));
        return 0;
    }
    prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
    SHOW(prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, NULL));
    SHOW(restrict_getsid(BPF_JMP | BPF_JA, 3, 0));
    for (unsigned short code = 0; code < 256; code++) {
        if (BPF_CLASS(code) != BPF_RET && restrict_getsid(code, 3, 0) == 0) {
            printf("0x%x: ", code);
            SHOW(getsid(35));
        }
    }
    SHOW(prctl(PR_GET_SECCOMP));
    if (fork() == 0) {
        execl(argv[0], argv[0], "child", NULL);
    }
    wait(NULL);
    sigaction(
        SIGSYS,
        &(struct sigaction){.sa_sigaction = on_trap, .sa_flags = SA_SIGINFO},
        NULL);
    pthread_create(&thread, NULL, restrict_all, NULL);
    pthread_join(thread, NULL);
    SHOW(getsid(35));
    return 0;
}
