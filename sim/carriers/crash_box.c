/* SPDX-License-Identifier: Apache-2.0 */
/* Runs the engine in a forked child. The child's notes are in a shared mapping,
 * which needs no file and still exists when the child has ended. */
#include "sim/carriers/crash_box.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "config.h"
#include "nodes/host/fatal.h"
#include "nodes/host/line_counts.h"
#include "sim/carriers/death_cause.h"
#include "sim/carriers/diversion.h"
#include "sim/util/heap.h"
#include "sim/util/real_clock.h"

#define TICK_MS  200
#define GRACE_MS 2000

struct CrashBox {
    CrashSlot *slots;
    unsigned slot_count;
    void *area;
    size_t size;     /* of the mapping, which begins at the slots */
    int last_words;  /* a file in memory: the child's report when it died */
    Printed printed; /* output of the programs */
    char *text;      /* the output, if the child died */
    uint64_t kills;  /* death_cause_kills() before the child started */
};

/* How the parent watches the child. */
typedef struct Watch {
    CrashBox *box;
    pid_t child;
    int pidfd;
    SimTime cpu_limit, wait_limit;
    uint64_t *seen_steps; /* by slot, at the last tick */
    SimTime *cpu_before;  /* by slot: when its step was first seen */
    SimTime *waited;      /* by slot: asleep in this step */
    SimTime last_cpu, last_tick;
    CrashSlot *hung;
} Watch;

static void hand_on(pid_t child);
static void run_child(CrashBox *box, pid_t parent, int (*body)(void *data),
                      void *data);
static int wait_child(Watch *watch);
static void look_for_hang(Watch *watch);
static void end_hang(Watch *watch);
static void tell(CrashBox *box, int status, CrashSlot *hung,
                 CrashReport *report);
static void tell_slot(const CrashSlot *slot, CrashReport *report);
static void tell_death(const CrashBox *box, CarrierDeath *death);
static void note_death(int signal);
static void print(const char *text);
static void complain(const char *text);
static void pass_on(int signal, siginfo_t *info, void *context);

static CrashSlot scratch;
_Thread_local CrashSlot *crash_slot = &scratch;

/* For pass_on(), a signal handler. */
static volatile pid_t watched_child;
/* For note_death(), a signal handler in the child. */
static int last_words = -1;

void
crash_box_run(CrashBox *box, int (*body)(void *data), void *data,
              SimTime cpu_limit, SimTime wait_limit, CrashReport *report)
{
    struct sigaction action = {.sa_sigaction = pass_on,
                               .sa_flags = SA_SIGINFO | SA_RESTART};
    struct sigaction old_interrupt, old_terminate;
    sigset_t passed_on, mask;
    Watch watch = {.box = box, .cpu_limit = cpu_limit};
    pid_t parent = getpid();
    int status;

    memset(box->slots, 0, box->slot_count * sizeof *box->slots);
    if (ftruncate(box->last_words, 0) != 0 ||
        lseek(box->last_words, 0, SEEK_SET) != 0) {
        g_assert_not_reached(); /* it is a file in memory */
    }
    g_free(printed_text(&box->printed)); /* output of the previous run */
    fflush(NULL);
    box->kills = death_cause_kills();
    heap_settle();
    watch.wait_limit = wait_limit;
    /* Blocked until the handler is installed, so that no signal is lost. */
    sigemptyset(&passed_on);
    sigaddset(&passed_on, SIGINT);
    sigaddset(&passed_on, SIGTERM);
    sigprocmask(SIG_BLOCK, &passed_on, &mask);
    watch.child = fork();
    if (watch.child == 0) {
        sigprocmask(SIG_SETMASK, &mask, NULL);
        run_child(box, parent, body, data);
    }
    g_assert(watch.child > 0);
    hand_on(watch.child);
    watched_child = watch.child;
    sigaction(SIGINT, &action, &old_interrupt);
    sigaction(SIGTERM, &action, &old_terminate);
    sigprocmask(SIG_SETMASK, &mask, NULL);
    status = wait_child(&watch);
    watched_child = 0;
    sigaction(SIGINT, &old_interrupt, NULL);
    sigaction(SIGTERM, &old_terminate, NULL);
    tell(box, status, watch.hung, report);
    report->process = watch.child;
}

/* Passes on the signals that were pending at the fork. @child did not get them,
 * even if they came from a terminal. */
static void
hand_on(pid_t child)
{
    const int signals[] = {SIGINT, SIGTERM};
    sigset_t waiting;

    sigpending(&waiting);
    for (unsigned i = 0; i < G_N_ELEMENTS(signals); i++) {
        if (sigismember(&waiting, signals[i]) == 1) {
            kill(child, signals[i]);
        }
    }
}

static void
run_child(CrashBox *box, pid_t parent, int (*body)(void *data), void *data)
{
    int status;

    prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (getppid() != parent) {
        _exit(255);
    }
    diversion_begin(&box->printed, box->slot_count > 1);
    last_words = box->last_words;
    fatal_install(note_death);
    g_set_print_handler(print);
    g_set_printerr_handler(complain);
    crash_box_thread(box, 0);
    heap_widen();
    status = body(data);
#if SEEDBED_SANITIZE
    diversion_end();
    crash_slot->returned = true;
    exit(status); /* runs the leak check */
#endif
    crash_box_return(status);
}

void
crash_box_return(int status)
{
    fflush(NULL);
    line_counts_write();
    crash_slot->returned = true;
    _exit(status);
}

void
crash_box_thread(CrashBox *box, unsigned number)
{
    g_assert(number < box->slot_count);
    if (number > 0) {
        fatal_thread();
    }
    crash_slot = &box->slots[number];
    crash_slot->thread = (int)syscall(SYS_gettid);
}

void
crash_box_no_memory(NodeId node, const CarrierDeath *death)
{
    g_assert(death_cause_is_memory(death));
    if (last_words >= 0) {
        crash_slot->node = node;
        crash_slot->signal = SIGKILL;
        (void)!write(last_words, FATAL_NO_MEMORY "\n", sizeof FATAL_NO_MEMORY);
        (void)!write(last_words, death->backtrace, strlen(death->backtrace));
        raise(SIGKILL);
    }
}

void
crash_box_call(CrashCall call, NodeId node)
{
    crash_box_call_with(call, node, 0);
}

void
crash_box_call_with(CrashCall call, NodeId node, size_t input_size)
{
    crash_slot->input_size = input_size;
    crash_slot->calls++;
    crash_slot->call = call;
    __atomic_store_n(&crash_slot->node, node, __ATOMIC_RELEASE);
}

/* What make() prints becomes output of the first step, which follows. The
 * output of a companion goes to standard error, for its author. */
void
crash_box_called(void)
{
    CrashCall call = crash_slot->call;

    crash_box_leave();
    crash_slot->call = CRASH_STEP;
    crash_slot->input_size = 0;
    if (call != CRASH_MAKE && diversion_any()) {
        g_autofree char *text = diversion_text();

        if (call == CRASH_COMPANION && text != NULL) {
            fputs(text, diversion_error());
        }
    }
}

/* Returns the wait status of the child. */
static int
wait_child(Watch *watch)
{
    unsigned count = watch->box->slot_count;
    int status;

    watch->pidfd = (int)syscall(SYS_pidfd_open, watch->child, 0);
    watch->seen_steps = g_new0(uint64_t, count);
    watch->cpu_before = g_new0(SimTime, count);
    watch->waited = g_new0(SimTime, count);
    watch->last_tick = real_clock_now();
    while (true) {
        struct pollfd ended = {.fd = watch->pidfd, .events = POLLIN};

        if (poll(&ended, 1, TICK_MS) == 0 && watch->hung == NULL) {
            look_for_hang(watch);
            if (watch->hung != NULL) {
                end_hang(watch);
            }
        }
        if (waitpid(watch->child, &status, WNOHANG) == watch->child) {
            break;
        }
    }
    if (watch->pidfd >= 0) {
        close(watch->pidfd);
    }
    g_free(watch->seen_steps);
    g_free(watch->cpu_before);
    g_free(watch->waited);
    return status;
}

/* A thread hangs if it is still in the same call and the process has used up
 * its time since then. Time of the whole process is enough, because the other
 * threads wait for this one at the end of the window. */
static void
look_for_hang(Watch *watch)
{
    SimTime cpu = real_clock_cpu(watch->child);
    SimTime now = real_clock_now();
    bool asleep = cpu - watch->last_cpu < (now - watch->last_tick) / 100;

    for (unsigned i = 0; i < watch->box->slot_count; i++) {
        CrashSlot *slot = &watch->box->slots[i];
        uint64_t steps = __atomic_load_n(&slot->steps, __ATOMIC_RELAXED) +
                         __atomic_load_n(&slot->calls, __ATOMIC_RELAXED);
        SimTime cpu_limit = watch->cpu_limit * (1 + (slot->input_size >> 20));

        if (__atomic_load_n(&slot->node, __ATOMIC_ACQUIRE) == 0 ||
            steps != watch->seen_steps[i]) {
            watch->seen_steps[i] = steps;
            watch->cpu_before[i] = cpu;
            watch->waited[i] = 0;
            continue;
        }
        watch->waited[i] += asleep ? now - watch->last_tick : 0;
        if ((cpu_limit != 0 && cpu - watch->cpu_before[i] > cpu_limit) ||
            (watch->wait_limit != 0 && watch->waited[i] > watch->wait_limit)) {
            watch->hung = slot;
        }
    }
    watch->last_cpu = cpu;
    watch->last_tick = now;
}

/* Makes the thread report where it is, and then makes sure that the process
 * ends. */
static void
end_hang(Watch *watch)
{
    struct pollfd ended = {.fd = watch->pidfd, .events = POLLIN};

    syscall(SYS_tgkill, watch->child, watch->hung->thread, SIGXCPU);
    if (poll(&ended, 1, GRACE_MS) == 0) {
        kill(watch->child, SIGKILL);
    }
}

static void
tell(CrashBox *box, int status, CrashSlot *hung, CrashReport *report)
{
    CarrierDeath *death = &report->death;
    CrashSlot *slot = hung;
    bool exited = WIFEXITED(status) && hung == NULL;

    memset(report, 0, sizeof *report);
    /* A program may call exit(). Then the status is not the body's result. */
    report->returned = exited && box->slots[0].returned;
    if (report->returned) {
        report->status = WEXITSTATUS(status);
        return;
    }
    death->died = true;
    death->status = exited ? WEXITSTATUS(status) : 0;
    death->hang = hung != NULL;
    death->signal = WIFSIGNALED(status) && hung == NULL ? WTERMSIG(status) : 0;
    report->interrupted = death->signal == SIGINT || death->signal == SIGTERM;
    for (unsigned i = 0; i < box->slot_count && slot == NULL; i++) {
        if (box->slots[i].signal != 0) {
            slot = &box->slots[i];
        }
    }
    /* A node that calls exit() or is killed from outside leaves no signal in
     * its slot, but the slot still names it. */
    for (unsigned i = 0; i < box->slot_count && slot == NULL; i++) {
        if (box->slots[i].node != 0) {
            slot = &box->slots[i];
        }
    }
    if (slot != NULL) {
        tell_slot(slot, report);
        tell_death(box, &report->death);
    }
    g_free(box->text);
    death->printed = box->text = printed_text(&box->printed);
    death_cause_find(death, box->kills);
    carrier_death_text(death);
}

static void
tell_slot(const CrashSlot *slot, CrashReport *report)
{
    uint64_t count = MIN(slot->steps, CRASH_INPUTS);

    report->node = slot->node;
    report->call = slot->call;
    report->at = slot->at;
    report->event = slot->event;
    for (uint64_t i = 0; i < count; i++) {
        report->inputs[i] =
            slot->inputs[(slot->steps - count + i) % CRASH_INPUTS];
    }
    report->input_count = (unsigned)count;
}

static void
tell_death(const CrashBox *box, CarrierDeath *death)
{
    char text[sizeof death->text + sizeof death->backtrace];
    ssize_t size = pread(box->last_words, text, sizeof text - 1, 0);

    text[MAX(size, 0)] = '\0';
    carrier_death_describe(death, text);
}

/* Runs in the child, on the alternate stack. */
static void
note_death(int signal)
{
    crash_slot->signal = signal;
    fatal_describe(last_words);
}

/* Drops the line that a failed g_assert() writes to standard output. It repeats
 * the one on standard error, and a machine may be reading JSON. */
static void
print(const char *text)
{
    if (!g_str_has_prefix(text, "Bail out! ")) {
        fputs(text, stdout);
        fflush(stdout);
    }
}

/* Drops GLib's message about a failed assertion. It is in the report, and
 * `seedbed shrink` may cause hundreds. */
static void
complain(const char *text)
{
    if (!g_str_has_prefix(text, "**\n")) {
        fputs(text, stderr);
    }
}

/* Passes a signal on to the child, unless it came from the terminal: such a
 * signal reaches the child anyway. */
static void
pass_on(int signal, siginfo_t *info, void *context)
{
    int reason = errno;

    (void)context;
    if (watched_child > 0 && info->si_code <= 0) {
        kill(watched_child, signal);
    }
    errno = reason;
}

CrashBox *
crash_box_new(unsigned threads, size_t area_size)
{
    CrashBox *box = g_new0(CrashBox, 1);
    size_t slots = threads * sizeof(CrashSlot);

    g_assert(threads > 0);
    fatal_prepare();
    box->size = slots + area_size;
    box->slot_count = threads;
    box->slots = mmap(NULL, box->size, PROT_READ | PROT_WRITE,
                      MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    g_assert(box->slots != MAP_FAILED);
    box->area = (uint8_t *)box->slots + slots;
    box->last_words = memfd_create("last-words", MFD_CLOEXEC);
    g_assert(box->last_words >= 0);
    printed_open(&box->printed);
    return box;
}

void *
crash_box_area(CrashBox *box)
{
    return box->area;
}

void
crash_box_free(CrashBox *box)
{
    if (box != NULL) {
        munmap(box->slots, box->size);
        close(box->last_words);
        printed_close(&box->printed);
        g_free(box->text);
        g_free(box);
    }
}
