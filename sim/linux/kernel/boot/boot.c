/* SPDX-License-Identifier: Apache-2.0 */
/* The start of the program seedbed-linux, which a carrier runs for each boot
 * of a node. It clears its process for the node's programs, and confines it. */
#include <elf.h>
#include <sys/mman.h>
#include <sys/prctl.h>

#include "nodes/scripts/maelstrom_wire.h"
#include "sim/linux/kernel/base/real.h"
#include "sim/linux/kernel/base/real_file.h"
#include "sim/linux/kernel/calls/cpu_model.h"
#include "sim/linux/kernel/calls/hook_files.h"
#include "sim/linux/kernel/calls/host_check.h"
#include "sim/linux/kernel/calls/inspect.h"
#include "sim/linux/kernel/calls/machine_facts.h"
#include "sim/linux/kernel/calls/memory_limit.h"
#include "sim/linux/kernel/calls/point.h"
#include "sim/linux/kernel/calls/stall.h"
#include "sim/linux/kernel/calls/starve.h"
#include "sim/linux/kernel/calls/sys_clock.h"
#include "sim/linux/kernel/calls/sys_credentials.h"
#include "sim/linux/kernel/calls/trap.h"
#include "sim/linux/kernel/calls/vdso.h"
#include "sim/linux/kernel/files/filesystem.h"
#include "sim/linux/kernel/files/volume_log.h"
#include "sim/linux/kernel/network/tap.h"
#include "sim/linux/kernel/proc/proc.h"
#include "sim/linux/kernel/supervisor/console.h"
#include "sim/linux/kernel/supervisor/fault_order.h"
#include "sim/linux/kernel/supervisor/init.h"
#include "sim/linux/kernel/supervisor/sdk_files.h"
#include "sim/linux/kernel/supervisor/snapshot.h"
#include "sim/linux/kernel/supervisor/test_template.h"
#include "sim/linux/kernel/supervisor/visitor.h"

#define WRFSBASE_WORKS 2u /* in AT_HWCAP2 */

/* The linker defines it. NOLINTNEXTLINE(*-reserved-identifier,cert-dcl*) */
extern const Elf64_Ehdr __ehdr_start __attribute__((visibility("hidden")));

/* Lets all later real processes share the kernel's variables. */
static void
share_variables(void)
{
    const Elf64_Phdr *segment =
        (const void *)((const char *)&__ehdr_start + __ehdr_start.e_phoff);
    uintptr_t start;
    size_t size;
    long fd, copy;

    while (segment->p_type != PT_LOAD || (segment->p_flags & PF_W) == 0) {
        segment++;
    }
    start = segment->p_vaddr & ~(BASE_PAGE - 1);
    size = base_page_up(segment->p_vaddr + segment->p_memsz) - start;
    fd = real_need(real_file_new_own(REAL_FILE_VARIABLES, size));
    copy = real_need(
        REAL(mmap, NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0));
    memcpy((void *)copy, (void *)start,
           segment->p_vaddr + segment->p_filesz - start);
    real_need(
        REAL(mremap, copy, size, size, MREMAP_MAYMOVE | MREMAP_FIXED, start));
}

/* What a real process does not inherit. */
static void
prepare_process(long parent)
{
    REAL(prctl, PR_SET_PDEATHSIG, SIGKILL);
    if (REAL(getppid, 0) != parent) {
        REAL(exit_group, 0);
    }
    /* In a future, the carrier is no ancestor, but still reads the memory. */
    REAL(prctl, PR_SET_PTRACER,
         BORDER_MAILBOX->tracer ?: BORDER_MAILBOX->carrier);
    trap_watch();
}

static void
handle(const Input *input)
{
    MailboxOrder order = mailbox_order(input);

    sys_clock_input(input);
    if (starve_input(input) || stall_input(input) || volume_log_input(input) ||
        tap_input(input)) {
        return;
    }
    if (order.kind != MAILBOX_ORDER_NONE) {
        fault_order_obey(order);
        point_obey(order);
        test_template_obey(order);
        init_obey(order);
        return;
    }
    if (maelstrom_wire_brings(input)) {
        console_feed(input->message.bytes);
        return;
    }
    if (input->kind == INPUT_LOCAL &&
        input->local.from == MAILBOX_CHANNEL_VISIT) {
        visitor_input(input->local.bytes);
        return;
    }
    switch (input->kind) {
    case INPUT_MESSAGE:
    case INPUT_LINK:
    case INPUT_LOCAL:
        network_input(input);
        break;
    case INPUT_SYNCED:
    case INPUT_READ:
        filesystem_input(input);
        break;
    case INPUT_STOP:
        init_stop();
        break;
    case INPUT_CONFIG:
        init_restart(input->config.bytes);
        break;
    default:
        break;
    }
}

/* A file with bytes is fastest if it keeps a real descriptor. */
static long
confine(void)
{
    struct rlimit limit;

    if (REAL(prlimit64, 0, RLIMIT_NOFILE, NULL, &limit) == 0) {
        real_file_limit = limit.rlim_cur = limit.rlim_max;
        REAL(prlimit64, 0, RLIMIT_NOFILE, &limit, NULL);
    }
    return real_confine();
}

/* Runs on the scheduler's stack. */
_Noreturn static void
run(void)
{
    static const char replicas[] = {
#include "sim/linux/kernel/supervisor/seedbed-replicas.sh.h"
        0};
    const Input *start = border_start();
    long error = confine();

    assert(start->kind == INPUT_START);
    if (error != 0) {
        border_defeat(MAILBOX_DEFEAT_LIMIT, 0,
                      "the machine refuses a seccomp filter (errno %ld)",
                      -error);
    }
    host_check_run();
    base_heap_start();
    sys_credentials_start();
    sys_clock_input(start);
    vdso_start();
    inspect_start();
    machine_facts_start();
    memory_limit_start();
    filesystem_make_root(proc_machine_rows);
    fault_order_start();
    filesystem_add_script("/usr/local/bin/seedbed-replicas", replicas);
    tap_start(hook_files_marks());
    interface_start();
    filesystem_start(start);
    sdk_files_start();
    snapshot_start(prepare_process);
    thread_schedule(init_start(), prepare_process, handle);
}

/* @stack has the arguments, the variables and the auxiliary vector. */
__attribute__((used)) static void
boot(const uintptr_t *stack)
{
    real_need(REAL(mmap, MAILBOX_ADDRESS, sizeof(Mailbox),
                   PROT_READ | PROT_WRITE, MAP_SHARED | MAP_FIXED,
                   MAILBOX_DESCRIPTOR, 0));
    for (int fd = 0; fd <= MAILBOX_DESCRIPTOR; fd++) {
        REAL(close, fd);
    }
    share_variables();
    stack += stack[0] + 2;
    while (*stack++ != 0) {
    }
    for (; stack[0] != AT_NULL; stack += 2) {
        thread_has_wrfsbase |=
            stack[0] == AT_HWCAP2 && (stack[1] & WRFSBASE_WORKS);
    }
    real_need(REAL(mmap, BASE_STACKS, TRAP_STACKS_SIZE, PROT_READ | PROT_WRITE,
                   MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED | MAP_NORESERVE, -1,
                   0));
    REAL(madvise, BASE_STACKS, TRAP_STACKS_SIZE, MADV_NOHUGEPAGE);
    trap_start();
    prepare_process(BORDER_MAILBOX->carrier);
    cpu_model_start();
    __asm__ volatile("mov %0, %%rsp; call *%1"
                     :
                     : "r"(TRAP_SCHEDULER_STACK_END), "r"(run)
                     : "memory");
}

__asm__(".text; .globl _start; _start: mov %rsp, %rdi; call boot");
