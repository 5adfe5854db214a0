/* SPDX-License-Identifier: Apache-2.0 */
/* A stretch is what a thread does between two entries of the kernel. Three
 * rules interrupt it, and none of them mentions real time:
 *
 * - A loop that repeats gets a breakpoint, in the one state that loop_proof.c
 *   chooses. So it does not matter when single steps find the loop.
 * - After exactly FREE_SLICES of work, a loop that only counts gets a
 *   breakpoint, and any other computation is preempted from then on.
 * - The same happens after a row of WAITING_SLICES in which locked instructions
 *   never cease, if there is another thread that it may wait for.
 *
 * Counting is slow, so a stretch begins in the original code. Each tick of the
 * watchdog adds the most work that any CPU could have done, which gives upper
 * bounds for both numbers. A short probe with few locked instructions ends the
 * row. Only from half of a limit on is all work counted. If a bound reaches its
 * limit, the carrier rewinds the node, and a mark lets the count begin with the
 * stretch. A mark has no other effect, so runs may differ in their marks. */
#include "sim/linux/kernel/calls/yield_point.h"

#include "sim/linux/kernel/base/setting_readers.h"
#include "sim/linux/kernel/calls/burst.h"
#include "sim/linux/kernel/calls/code_pages.h"
#include "sim/linux/kernel/calls/counted_code.h"
#include "sim/linux/kernel/calls/inspect.h"
#include "sim/linux/kernel/calls/instruction.h"
#include "sim/linux/kernel/calls/loop_proof.h"
#include "sim/linux/kernel/network/sock.h"

#define FREE_SLICES    32768u
#define WAITING_SLICES 4096u
/* No CPU does so much in a tick. It would be 72 instructions a nanosecond. */
#define TICK_SLICES 683u
/* So much work without a locked instruction ends a row. A late count does not
 * know where the slices begin, so it needs several and longer gaps. */
#define GAP_WORK      1024
#define LATE_GAP_WORK 1536
#define LATE_GAPS     4u
#define PROBE_WORK    32768
/* A single step takes some microseconds. So searches for a loop are short at
 * first. They come at the powers of 4, up to this number of slices. */
#define SEARCH_SLICES 1024u
#define SEARCH_STEPS  32u
/* A loop goes on after a signal, or in another thread. So a process has no free
 * slices until no stretch has used BUSY_SLICES for BUSY_TIME. */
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
#define SLOW_TIME   (10 * SIM_MS)
#define SLOW_FACTOR 3u

static enum { RUNNING, SEARCHING, PASSING, CHECKING } mode;
static struct Stretch {
    enum {
        COUNT_LATE,    /* the numbers of slices are upper bounds */
        COUNT_SAMPLED, /* they are exact, as long as burst.h needs that */
        COUNT_EXACT,
        COUNT_CHARGED, /* they are exact, and each slice takes time */
        COUNT_LOST,    /* no rewind can make them exact */
    } count;
    uint64_t slices, waiting; /* in all, and in the current row */
    uint64_t ticks;           /* since it has last counted a slice */
    int32_t granted;          /* work, to the thread in the copy */
    bool detours;             /* that grant is from yield_point_detour() */
} stretch;
/* A charged slice goes on after a call, so that short stretches take time
 * too. */
static int32_t charged_work;
static AreasBreakpoint *lifted; /* while PASSING or CHECKING */
static uint64_t departures;
static uint64_t slow_ticks; /* since the clock was at slow_since */
static SimTime slow_since;
static unsigned marks_used;

static bool
set(const AreasBreakpoint *point)
{
    return code_pages_patch(point->address, &point->byte, CODE_PAGES_BREAKPOINT,
                            1);
}

static bool
lift(const AreasBreakpoint *point)
{
    return code_pages_patch(point->address, CODE_PAGES_BREAKPOINT, &point->byte,
                            1);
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
    AreasBreakpoint new = {.address = address, .steps = steps};

    if (point == NULL) {
        point = &areas_current()->breakpoints[departures % AREAS_BREAKPOINTS];
        lift(point);
    }
    if (!code_pages_have(address, CODE_PAGES_BREAKPOINT, 1) &&
        user_try_copy(&new.byte, (void *)address, 1) && set(&new)) {
        *point = new;
    }
}

/* While the node repeats its inputs, later marks may exist. This stretch has
 * then ended in time before, so it needs none. */
static void
rewind_node(void)
{
    Mailbox *mailbox = BORDER_MAILBOX;

    if (mailbox->can_rewind && marks_used == mailbox->mark_count) {
        assert(marks_used < MAILBOX_MARKS_MAX);
        mailbox->marks[mailbox->mark_count++] = departures;
        border_request(MAILBOX_REQUEST_REWIND);
        border_defeat(MAILBOX_DEFEAT_LIMIT, 0,
                      "the temporary file with its inputs cannot be written");
    }
    stretch.count = COUNT_LOST;
}

/* Returns true if the stretch is beyond one @part of either limit. */
static bool
has_reached(unsigned part)
{
    return stretch.slices >= FREE_SLICES / part ||
           stretch.waiting >= WAITING_SLICES / part;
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

static void
grant(greg_t *general, int32_t work)
{
    assert(stretch.granted == 0 && work > 0);
    stretch.granted = work;
    counted_code_enter(general, work);
}

/* Lets the thread go on in the copy, unless its work need not be counted. */
static void
begin_slice(greg_t *general)
{
    if (stretch.count == COUNT_CHARGED) {
        grant(general, BURST_SLICE_WORK - charged_work);
    } else if (stretch.count != COUNT_LATE || has_reached(2)) {
        grant(general, BURST_SLICE_WORK);
    }
}

/* Call it when the thread has left the copy. */
static void
add_work(void)
{
    int32_t work =
        stretch.granted > 0 ? stretch.granted - counted_code_work_left() : 0;

    stretch.granted = 0;
    stretch.detours = false;
    if (stretch.count == COUNT_CHARGED) {
        charged_work = (charged_work + work) % BURST_SLICE_WORK;
        burst_end();
    } else if ((stretch.count == COUNT_SAMPLED ||
                stretch.count == COUNT_EXACT) &&
               burst_wants_work()) {
        thread_current->burst.work += (unsigned)work;
    }
}

/* Call it when the thread is found in the original code. In an exact count, it
 * has got there by a special instruction that does not trap. */
static void
lose_count(void)
{
    add_work();
    stretch.count = stretch.count == COUNT_LATE ? COUNT_LATE : COUNT_LOST;
}

/* Rewinds cost more as a run goes on. So after the last mark, all is
 * counted. */
void
yield_point_depart(void)
{
    const Mailbox *mailbox = BORDER_MAILBOX;
    Thread *self = thread_current;
    bool marked;

    assert(mode == RUNNING);
    departures++;
    marked = marks_used < mailbox->mark_count &&
             mailbox->marks[marks_used] == departures;
    marks_used += marked;
    stretch = (struct Stretch){0};
    if (self->slices > 0 || border_now < self->process->busy_until) {
        stretch.count = COUNT_CHARGED;
    } else if (mailbox->can_rewind &&
               (marked || marks_used == MAILBOX_MARKS_MAX)) {
        stretch.count = COUNT_EXACT;
    } else if (burst_wants_work()) {
        stretch.count = COUNT_SAMPLED;
    }
    if ((self->registers->general[REG_EFL] & TRAP_FLAG) == 0) {
        begin_slice(self->registers->general);
    }
}

bool
yield_point_detour(greg_t *general)
{
    if (!counted_code_can_enter(general)) {
        return false;
    }
    lose_count();
    stretch.detours = true;
    grant(general, PROBE_WORK);
    return true;
}

static void
stop_stepping(mcontext_t *machine, bool keeps_point)
{
    machine->gregs[REG_EFL] &= ~TRAP_FLAG;
    if (lifted != NULL && !(keeps_point && set(lifted))) {
        lifted->address = 0;
    }
    lifted = NULL;
    mode = RUNNING;
}

/* Returns true if an exact count has just used up its free slices. */
static bool
is_at_limit(void)
{
    return stretch.count == COUNT_CHARGED
               ? thread_current->slices == WAITING_SLICES
               : stretch.count == COUNT_EXACT &&
                     (stretch.slices == FREE_SLICES ||
                      stretch.waiting == WAITING_SLICES);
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
        (loop.kind == LOOP_COUNTS && is_at_limit())) {
        plant(loop.address, loop.steps);
    } else if (loop.kind == LOOP_COUNTS && stretch.count == COUNT_LATE &&
               thread_current->slices == SEARCH_SLICES) {
        rewind_node(); /* it will hardly end before the limit */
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
    if (!lift(point)) {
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

/* Returns true if the thread has reached the limit without a call: in real time
 * or, while it is preempted, in virtual time. A server's loop counts across
 * signals and threads, because Go moves it between threads. */
static bool
is_silent(void)
{
    SimTime time = stretch.ticks * YIELD_POINT_TICK;

    if (stretch.count == COUNT_CHARGED) {
        time = MAX(time, thread_current->slices * BURST_SLICE_TIME);
        if (thread_current->computes && sock_tcp_served() != 0) {
            time = MAX(time, thread_current->process->looped);
        }
    }
    return time >= SIM_S && time / SIM_S >= limit_seconds();
}

/* Returns the number of single steps that are due after a slice, or 0. */
static unsigned
search_length(void)
{
    uint64_t slices = thread_current->slices;

    if (is_at_limit()) {
        return LOOP_PROOF_STEPS_MAX;
    }
    if (!powerof2(slices) || __builtin_ctzl(slices) % 2 != 0 ||
        (slices == 1 && stretch.count != COUNT_LATE) ||
        (slices > SEARCH_SLICES && stretch.count != COUNT_LOST)) {
        return 0;
    }
    return (unsigned)MIN(MAX(4 * slices, SEARCH_STEPS), LOOP_PROOF_STEPS_MAX);
}

static void
count_slice(void)
{
    bool waits =
        thread_current->process->thread_count > 1 &&
        (stretch.count == COUNT_LATE
             ? counted_code_gaps(stretch.granted, LATE_GAP_WORK) < LATE_GAPS
             : counted_code_gaps(stretch.granted, GAP_WORK) == 0);

    thread_current->slices++;
    stretch.slices++;
    stretch.waiting = waits ? stretch.waiting + 1 : 0;
    stretch.ticks = stretch.count == COUNT_LOST ? stretch.ticks : 0;
    add_work();
    if (stretch.count == COUNT_SAMPLED && !burst_wants_work()) {
        stretch.count = COUNT_LATE;
    }
    if (stretch.count == COUNT_LATE && has_reached(1)) {
        rewind_node();
    }
}

static YieldAction
end_slice(mcontext_t *machine)
{
    Thread *self = thread_current;

    if (stretch.detours) {
        add_work();
        begin_slice(machine->gregs);
        return YIELD_GO_ON;
    }
    count_slice();
    if (search_length() > 0) {
        mode = SEARCHING;
        loop_proof_begin(search_length());
        return step(machine);
    }
    if (stretch.count == COUNT_EXACT && has_reached(1)) {
        stretch.count = COUNT_CHARGED;
        self->slices = BUSY_SLICES;
    }
    if (stretch.count != COUNT_CHARGED) {
        begin_slice(machine->gregs);
        return YIELD_GO_ON;
    }
    if (self->slices >= BUSY_SLICES) {
        self->process->busy_until = thread_after(BUSY_TIME);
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
    stretch.ticks++;
    /* A slow machine must get to the limit, too. */
    slow_ticks += stretch.count != COUNT_EXACT || !has_reached(4);
    if (is_silent() || slow_ticks * YIELD_POINT_TICK / SIM_S >=
                           SLOW_FACTOR * limit_seconds()) {
        if (counted_code_runs(general)) {
            counted_code_signal(info, general);
        }
        return YIELD_STUCK;
    }
    if (stretch.count == COUNT_LATE &&
        !(has_reached(2) && counted_code_runs(general))) {
        stretch.slices += TICK_SLICES;
        stretch.waiting += TICK_SLICES;
    }
    if ((stretch.count != COUNT_LATE || has_reached(2)) &&
        counted_code_can_enter(general)) {
        lose_count();
        grant(general, PROBE_WORK);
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
        burst_end();
    }
    return action;
}

/* The text goes into the digest, so it must not have the address. */
void
yield_point_give_up(void)
{
    bool silent = is_silent();

    inspect_place(0);
    border_defeat(
        MAILBOX_DEFEAT_STUCK,
        (uintptr_t)thread_current->registers->general[REG_RIP],
        "thread %d of %s has computed for %lu s %s%s", thread_current->id,
        thread_current->process->program,
        limit_seconds() * (silent ? 1 : SLOW_FACTOR),
        silent ? "without a system call" : "with few system calls",
        BORDER_MAILBOX->can_rewind
            ? ""
            : ", and its node has had too much input for a preemption");
}
