/* SPDX-License-Identifier: Apache-2.0 */
/* If a thread stays away from the kernel, the watchdog begins to count its work
 * in slices. After some of them, the thread is single-stepped. Neither changes
 * anything in the program, so it does not matter when it happens, or whether.
 * A loop that repeats gets its breakpoint at once, in the one state that
 * loop_proof.c chooses.
 *
 * All else happens after exactly FREE_SLICES: a loop that only counts gets a
 * breakpoint, and any other computation is preempted from then on. But the
 * watchdog has missed the first slices. So halfway there, the carrier rewinds
 * the node, and a mark lets the count begin when the thread leaves the kernel.
 * A mark has no other effect, so runs may differ in their marks.
 *
 * A computation may also make calls, as a garbage collector does. So the work
 * of a burst is added up, and gets the same treatment with larger numbers. */
#include "sim/linux/kernel/yield_point.h"

#include <sys/mman.h>

#include "sim/linux/base/real.h"
#include "sim/linux/base/setting_readers.h"
#include "sim/linux/kernel/areas.h"
#include "sim/linux/kernel/counted_code.h"
#include "sim/linux/kernel/inspect.h"
#include "sim/linux/kernel/instruction.h"
#include "sim/linux/kernel/loop_proof.h"

#define BREAKPOINT  0xcc
#define SLICE_WORK  (1 << 20)
#define FREE_SLICES 4096u
/* No CPU does half of FREE_SLICES in so many ticks. That would be 70
 * instructions in a nanosecond. */
#define UNCOUNTED_TICKS 3u
/* A burst lasts until a call moves data, and at most BURST_TIME. Its uncounted
 * ticks and half of FREE_SLICES are less than its free slices, as above. */
#define BURST_TIME            (20 * SIM_MS)
#define BURST_FREE_SLICES     (4 * FREE_SLICES)
#define BURST_UNCOUNTED_TICKS (7 * UNCOUNTED_TICKS)
/* A loop goes on after a signal, or in another thread. So a process has no free
 * slices until no thread and no burst has used BUSY_SLICES for BUSY_TIME. */
#define BUSY_SLICES 16u
#define BUSY_TIME   SIM_S
/* The code of a loop may later do real work, as that of an interpreter does. So
 * the loop is examined again after so many hits, or sooner if the registers do
 * not come back. */
#define HITS_UNCHECKED 1024u
#define HITS_UNLIKE    64u
#define LIMIT_VARIABLE "SEEDBED_CPU_SECONDS="
#define LIMIT_DEFAULT  20u
/* With calls, a node may use three times the limit for so much virtual time. */
#define SLOW_TIME   (100 * SIM_MS)
#define SLOW_FACTOR 3u

static enum { RUNNING, SEARCHING, PASSING, CHECKING } mode;
static enum Count {
    COUNT_LATE,    /* the watchdog has begun the count, or will */
    COUNT_EXACT,   /* the count began with the burst */
    COUNT_CHARGED, /* it is exact, and each slice takes time */
    COUNT_LOST,    /* no rewind can make it exact */
} count;
static struct Burst {
    enum Count count;
    uint64_t departure; /* its first */
    SimTime ends_at;
    uint64_t ticks, work;
    int32_t granted; /* to the thread in the copy, and not yet in `work` */
} burst;
static AreasBreakpoint *lifted; /* while PASSING or CHECKING */
static uint64_t ticks;          /* since the last departure */
static uint64_t departures;
static uint64_t slow_ticks; /* since the clock was at slow_since */
static SimTime slow_since;
static unsigned marks_used;

/* Changes a byte of code from @old to @new. Returns false if that fails. */
static bool
patch(uintptr_t address, uint8_t old, uint8_t new)
{
    uint8_t found;

    return user_try_copy(&found, (void *)address, 1) && found == old &&
           (user_try_copy((void *)address, &new, 1) ||
            (REAL(mprotect, address & ~(BASE_PAGE - 1), BASE_PAGE,
                  PROT_READ | PROT_WRITE | PROT_EXEC) == 0 &&
             user_try_copy((void *)address, &new, 1)));
}

static AreasBreakpoint *
find(uintptr_t address)
{
    for (size_t i = 0; i < AREAS_BREAKPOINTS; i++) {
        if (areas_current()->breakpoints[i].address == address) {
            return &areas_current()->breakpoints[i];
        }
    }
    return NULL;
}

static void
plant(uintptr_t address, unsigned steps)
{
    AreasBreakpoint *point = find(address) ?: find(0);
    uint8_t byte;

    areas_current()->has_copies = false;
    if (point == NULL) {
        point = &areas_current()->breakpoints[departures % AREAS_BREAKPOINTS];
        patch(point->address, BREAKPOINT, point->byte);
    }
    if (user_try_copy(&byte, (void *)address, 1) && byte != BREAKPOINT &&
        patch(address, byte, BREAKPOINT)) {
        *point =
            (AreasBreakpoint){.address = address, .byte = byte, .steps = steps};
    }
}

/* While the node repeats its inputs, later marks may exist. This computation
 * has then ended in time before, so it needs none. */
static void
rewind_node(void)
{
    Mailbox *mailbox = BORDER_MAILBOX;

    if (marks_used == mailbox->mark_count) {
        assert(marks_used < MAILBOX_MARKS_MAX);
        mailbox->marks[mailbox->mark_count++] = burst.departure;
        border_request(MAILBOX_REQUEST_REWIND);
        border_defeat(MAILBOX_DEFEAT_LIMIT, 0,
                      "the temporary file with its inputs cannot be written");
    }
}

/* A charged slice goes on after a call, so that short pieces take time too. */
static void
begin_slice(greg_t *general)
{
    int32_t work = SLICE_WORK;

    assert(burst.granted == 0);
    work -= count == COUNT_CHARGED ? (int32_t)(burst.work % SLICE_WORK) : 0;
    burst.granted = count == COUNT_LOST ? 0 : work;
    counted_code_enter(general, work);
}

/* Call it when the thread has left the copy. */
static void
add_work(void)
{
    uint64_t slices;

    if (burst.granted == 0) {
        return;
    }
    burst.work += (uint64_t)(burst.granted - counted_code_work_left());
    burst.granted = 0;
    slices = burst.work / SLICE_WORK;
    if (count == COUNT_LATE && slices >= FREE_SLICES / 2) {
        rewind_node();
    } else if ((count == COUNT_EXACT && slices >= BURST_FREE_SLICES) ||
               (count == COUNT_CHARGED &&
                MAX(slices, thread_current->slices) >= BUSY_SLICES)) {
        thread_current->process->busy_until = thread_after(BUSY_TIME);
    }
}

/* Rewinds get dearer as a run goes on. So after the last mark, all is
 * counted. */
static void
begin_burst(bool charged)
{
    const Mailbox *mailbox = BORDER_MAILBOX;
    bool marked = marks_used < mailbox->mark_count &&
                  mailbox->marks[marks_used] == departures;

    marks_used += marked;
    burst = (struct Burst){.departure = departures,
                           .ends_at = thread_after(BURST_TIME)};
    if (charged) {
        burst.count = COUNT_CHARGED;
    } else if (marked || marks_used == MAILBOX_MARKS_MAX) {
        burst.count = COUNT_EXACT;
    }
}

void
yield_point_end_burst(void)
{
    burst.ends_at = 0;
}

void
yield_point_depart(void)
{
    Thread *self = thread_current;
    bool charged = self->slices > 0 || border_now < self->process->busy_until;

    assert(mode == RUNNING);
    ticks = 0;
    departures++;
    if (border_now >= burst.ends_at ||
        charged != (burst.count == COUNT_CHARGED)) {
        begin_burst(charged);
    }
    count = charged || BORDER_MAILBOX->can_rewind ? burst.count : COUNT_LOST;
    if (count == COUNT_LATE ? burst.ticks >= BURST_UNCOUNTED_TICKS
                            : count != COUNT_LOST) {
        begin_slice(self->registers->general);
    }
}

static void
stop_stepping(mcontext_t *machine, bool keeps_point)
{
    machine->gregs[REG_EFL] &= ~TRAP_FLAG;
    if (lifted != NULL &&
        !(keeps_point && patch(lifted->address, lifted->byte, BREAKPOINT))) {
        lifted->address = 0;
        areas_current()->has_copies = false;
    }
    lifted = NULL;
    mode = RUNNING;
}

static YieldAction
step(mcontext_t *machine)
{
    Loop loop = mode == PASSING ? (Loop){.kind = LOOP_REPEATS}
                                : loop_proof_step(machine);
    bool searching = mode == SEARCHING;

    if (loop.kind == LOOP_UNDECIDED) {
        machine->gregs[REG_EFL] |= TRAP_FLAG;
        return YIELD_GO_ON;
    }
    stop_stepping(machine, loop.kind != LOOP_WORKS);
    if (!searching) {
        return YIELD_NOW;
    }
    if (loop.kind == LOOP_REPEATS ||
        (loop.kind == LOOP_COUNTS && thread_current->slices >= FREE_SLICES &&
         (count == COUNT_EXACT || count == COUNT_CHARGED))) {
        plant(loop.address, loop.steps);
    }
    begin_slice(machine->gregs);
    return YIELD_GO_ON;
}

static bool
needs_check(AreasBreakpoint *point, const greg_t *general)
{
    uint64_t hash = 0;

    for (int i = REG_R8; i < REG_RIP; i++) {
        hash = hash * 31 + (uint64_t)general[i];
    }
    if (point->hits++ == 0 || hash == point->registers) {
        point->registers = hash;
        point->last_alike = point->hits;
    }
    if (point->hits < MIN(HITS_UNCHECKED, point->last_alike + HITS_UNLIKE)) {
        return false;
    }
    point->hits = 0;
    return true;
}

/* The thread yields behind the instruction, so no other thread can miss the
 * breakpoint while it is lifted. */
static YieldAction
hit(AreasBreakpoint *point, mcontext_t *machine)
{
    machine->gregs[REG_RIP] = (greg_t)point->address;
    machine->gregs[REG_EFL] |= TRAP_FLAG;
    if (!patch(point->address, BREAKPOINT, point->byte)) {
        border_defeat(MAILBOX_DEFEAT_BUG, point->address,
                      "a yield point cannot be removed");
    }
    lifted = point;
    mode = needs_check(point, machine->gregs) ? CHECKING : PASSING;
    if (mode == PASSING) {
        return YIELD_GO_ON;
    }
    loop_proof_begin(point->steps);
    return step(machine);
}

static uint64_t
limit_seconds(void)
{
    const char *at = NULL;

    while ((at = settings_variable(at)) != NULL) {
        if (base_has_prefix(at, LIMIT_VARIABLE)) {
            return base_number(at + sizeof LIMIT_VARIABLE - 1) ?: LIMIT_DEFAULT;
        }
    }
    return LIMIT_DEFAULT;
}

/* Returns true if the thread has reached the limit without a call: in real time
 * or, while it is preempted, in virtual time. */
static bool
is_silent(void)
{
    SimTime time = ticks * YIELD_POINT_TICK;

    if (count == COUNT_CHARGED) {
        time = MAX(time, thread_current->slices * YIELD_POINT_SLICE);
    }
    return time >= SIM_S && time / SIM_S >= limit_seconds();
}

static YieldAction
end_slice(mcontext_t *machine)
{
    Thread *self = thread_current;
    uint64_t slices = ++self->slices;

    add_work();
    ticks = count == COUNT_LOST ? ticks : 0;
    /* A single step takes about 10 microseconds. So rows are rare, and short at
     * first. They come at the powers of 4. */
    if (slices > 1 && powerof2(slices) && __builtin_ctzl(slices) % 2 == 0) {
        mode = SEARCHING;
        loop_proof_begin(slices >= FREE_SLICES ? LOOP_PROOF_STEPS_MAX
                                               : 4 * (unsigned)slices);
        return step(machine);
    }
    if (count == COUNT_EXACT &&
        (slices > FREE_SLICES || border_now < self->process->busy_until)) {
        count = COUNT_CHARGED;
        self->slices = 1;
        self->process->busy_until = thread_after(BUSY_TIME);
    }
    if (count != COUNT_CHARGED) {
        begin_slice(machine->gregs);
        return YIELD_GO_ON;
    }
    return is_silent() ? YIELD_STUCK : YIELD_PREEMPT;
}

static YieldAction
tick(siginfo_t *info, greg_t *general)
{
    if (border_now - slow_since >= SLOW_TIME) {
        slow_since = border_now;
        slow_ticks = 0;
    }
    ticks++;
    burst.ticks++;
    if (is_silent() || ++slow_ticks * YIELD_POINT_TICK / SIM_S >=
                           SLOW_FACTOR * limit_seconds()) {
        if (counted_code_runs(general)) {
            counted_code_signal(info, general);
        }
        return YIELD_STUCK;
    }
    if (ticks >= UNCOUNTED_TICKS && !counted_code_runs(general)) {
        /* A special instruction that does not trap ends an exact count. */
        add_work();
        count = count == COUNT_LATE ? COUNT_LATE : COUNT_LOST;
        begin_slice(general);
    }
    return YIELD_GO_ON;
}

static YieldAction
handle(siginfo_t *info, mcontext_t *machine)
{
    AreasBreakpoint *point;

    if (info->si_signo == SIGPROF) {
        return mode == RUNNING ? tick(info, machine->gregs) : YIELD_GO_ON;
    }
    if (counted_code_runs(machine->gregs)) {
        CountedSignal kind = counted_code_signal(info, machine->gregs);

        return kind == COUNTED_DONE    ? end_slice(machine)
               : kind == COUNTED_GO_ON ? YIELD_GO_ON
                                       : YIELD_FOREIGN;
    }
    if (mode != RUNNING && info->si_signo == SIGTRAP &&
        info->si_code == TRAP_TRACE) {
        return step(machine);
    }
    if (mode != RUNNING) {
        stop_stepping(machine, true);
    }
    if (info->si_signo == SIGTRAP && info->si_code == SI_KERNEL &&
        (point = find((uintptr_t)machine->gregs[REG_RIP] - 1)) != NULL) {
        return hit(point, machine);
    }
    return YIELD_FOREIGN;
}

void
yield_point_arrive(void)
{
    thread_current->slices = 0;
    add_work();
}

YieldAction
yield_point_signal(siginfo_t *info, mcontext_t *machine)
{
    YieldAction action = handle(info, machine);

    if (action == YIELD_FOREIGN || action == YIELD_NOW) {
        yield_point_arrive();
    }
    if (action == YIELD_NOW) {
        yield_point_end_burst();
    }
    return action;
}

/* The text goes into the digest, so it must not have the address. */
void
yield_point_give_up(void)
{
    bool silent = is_silent();

    inspect_place(0);
    border_defeat(MAILBOX_DEFEAT_STUCK,
                  (uintptr_t)thread_current->registers->general[REG_RIP],
                  "thread %d of %s has computed for %lu s %s",
                  thread_current->id, thread_current->process->program,
                  limit_seconds() * (silent ? 1 : SLOW_FACTOR),
                  silent ? "without a system call" : "with few system calls");
}
