/* SPDX-License-Identifier: Apache-2.0 */
/* other_machine TRAIT COMMAND...: runs the command as on a machine with that
 * trait, by tracing all its processes. Exits with 77 if it cannot trace. */
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <signal.h>
#include <stdbool.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/user.h>
#include <sys/wait.h>
#include <unistd.h>

#define TRACE(name)                                                            \
    BPF_JUMP(BPF_JMP | BPF_JEQ, SYS_##name, 0, 1),                             \
        BPF_STMT(BPF_RET, SECCOMP_RET_TRACE)

typedef struct user_regs_struct Registers;

static const char *trait;

static bool
has(const char *name)
{
    return strcmp(trait, name) == 0;
}

static void
change_call(Registers *call)
{
    if ((has("ignores-counter") && call->orig_rax == SYS_prctl &&
         call->rdi == PR_SET_TSC) ||
        (has("ignores-filter") && call->orig_rax == SYS_seccomp) ||
        (has("counts-no-faults") && call->orig_rax == SYS_getrusage &&
         call->rdi == 1)) {
        call->orig_rax = -1ull;
        call->rax = 0;
    } else if (has("allocates-unwritten") && call->orig_rax == SYS_mmap &&
               call->rsi <= 1 << 20) {
        call->r10 |= MAP_POPULATE;
    }
}

/* Returns the signal that the stopped @process is to get. */
static int
change(pid_t process, int status)
{
    int signal = status >> 16 != 0 ? 0 : WSTOPSIG(status);
    Registers registers = {0};
    siginfo_t info = {0};

    ptrace(PTRACE_GETREGS, process, NULL, &registers);
    ptrace(PTRACE_GETSIGINFO, process, NULL, &info);
    if (status >> 16 == PTRACE_EVENT_SECCOMP) {
        change_call(&registers);
    } else if (has("clears-flag") && signal == SIGSYS) {
        registers.r11 &= ~2ull;
    } else if (has("loses-steps") && signal == SIGTRAP &&
               info.si_code == TRAP_TRACE) {
        signal = 0;
    }
    ptrace(PTRACE_SETREGS, process, NULL, &registers);
    return signal == SIGSTOP ? 0 : signal;
}

int
main(int count, char **words)
{
    struct sock_filter rules[] = {BPF_STMT(BPF_LD | BPF_W | BPF_ABS, 0),
                                  TRACE(prctl),
                                  TRACE(seccomp),
                                  TRACE(getrusage),
                                  TRACE(mmap),
                                  BPF_STMT(BPF_RET, SECCOMP_RET_ALLOW)};
    struct sock_fprog filter = {sizeof rules / sizeof *rules, rules};
    pid_t first = count > 2 ? fork() : -1, process;
    int status;

    trait = words[1];
    if (first == 0 && ptrace(PTRACE_TRACEME, 0, NULL, NULL) == 0 &&
        raise(SIGSTOP) == 0 && prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 &&
        prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter) == 0) {
        execvp(words[2], words + 2);
    }
    while ((process = waitpid(-1, &status, __WALL)) > 0) {
        if (WIFSTOPPED(status)) {
            ptrace(PTRACE_SETOPTIONS, process, NULL,
                   PTRACE_O_TRACESECCOMP | PTRACE_O_TRACEFORK |
                       PTRACE_O_TRACEVFORK | PTRACE_O_TRACECLONE |
                       PTRACE_O_TRACEEXEC | PTRACE_O_EXITKILL);
            ptrace(PTRACE_CONT, process, NULL, (long)change(process, status));
        } else if (process == first) {
            return WIFEXITED(status) ? WEXITSTATUS(status) : 128;
        }
    }
    return 77;
}
