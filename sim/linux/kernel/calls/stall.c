/* SPDX-License-Identifier: Apache-2.0 */
/* The carrier ranks the functions, and the first ones get a breakpoint. Most of
 * them never run, and a few run all the time. So a survey first notes the best
 * rank that is hit, and then only the functions up to that rank stay armed.
 * Thus it does not matter how often a function runs.
 *
 * A real process can change only its own code. So each one catches up with the
 * phase when one of its threads leaves the kernel. Each hit enters the kernel
 * like a fault, so that counted work is the same in every run. */
#include "sim/linux/kernel/calls/stall.h"

#include <sys/mman.h>

#include "sim/linux/kernel/calls/code_pages.h"

#define PHASE_TIME (200 * SIM_MS)
/* A program that checks or copies its code does so soon after mapping it. */
#define SETTLING_TIME (100 * SIM_MS)
/* The thread goes on later by the time of the freeze divided by this. */
#define LAG_DIVISOR 8u

static void advance(ThreadAlarm *alarm);
static void release(ThreadAlarm *alarm);

static MailboxEntries *const entries = &BORDER_MAILBOX->entries;
static ThreadAlarm next = {.ring = advance}, lag = {.ring = release};
static enum Phase { IDLE, SURVEY, ARMED, FROZEN } phase;
static uint64_t phase_count; /* see Areas.stall_phase */
static SimTime order_began, phase_began;
static MailboxStall order;
static uint64_t best; /* the lowest rank that the survey has seen */

static void
begin(enum Phase new, SimTime time)
{
    thread_holds += (unsigned)((new == FROZEN) - (phase == FROZEN));
    if (thread_holds == 0) {
        thread_wake(&thread_holds);
    }
    phase = new;
    phase_count++;
    phase_began = border_now;
    thread_alarm(&next, time == SIM_NEVER ? time : thread_after(time));
}

static void
release(ThreadAlarm *alarm)
{
    thread_alarm(alarm, SIM_NEVER);
    thread_wake(alarm);
}

static void
end(void)
{
    if (phase == FROZEN) {
        thread_alarm(&lag,
                     thread_after((border_now - phase_began) / LAG_DIVISOR));
    }
    begin(IDLE, SIM_NEVER);
}

static void
advance(ThreadAlarm *alarm)
{
    assert(alarm == &next && phase != IDLE);
    if (phase == FROZEN) {
        end();
    } else if (phase == SURVEY && best != UINT64_MAX) {
        /* A slow program may need long to enter a function again. */
        begin(ARMED, MAX(PHASE_TIME, border_now - order_began));
    } else {
        best = UINT64_MAX;
        begin(SURVEY, PHASE_TIME);
    }
}

static bool
draws(void)
{
    size_t size = strlen(order.function);

    return size == 0 || order.function[size - 1] == '*';
}

bool
stall_input(const Input *input)
{
    MailboxStall given;

    if (mailbox_order(input).kind == MAILBOX_ORDER_KILL) {
        if (phase == FROZEN) {
            end();
        }
        release(&lag);
    }
    if (input->kind != INPUT_LOCAL ||
        input->local.from != MAILBOX_CHANNEL_STALL) {
        return false;
    }
    assert(input->local.bytes.size == sizeof given);
    memcpy(&given, input->local.bytes.data, sizeof given);
    if (given.ends && given.line == order.line) {
        end();
    } else if (!given.ends && phase == IDLE) {
        order = given;
        order_began = border_now;
        best = UINT64_MAX;
        begin(draws() ? SURVEY : ARMED, draws() ? PHASE_TIME : SIM_NEVER);
    }
    return true;
}

/* Fills in the result of the MailboxEntries for the current process. */
static void
ask(void)
{
    const Mappings *all = &areas_current()->mappings;

    entries->real_process = thread_current->process->space->real_process;
    entries->stall = order;
    entries->file_count = 0;
    for (const Mapping *one = all->items; one < all->items + all->count;
         one++) {
        if (one->inode != NULL && !one->shared &&
            one->protection == (PROT_READ | PROT_EXEC) &&
            entries->file_count < COUNT_OF(entries->files)) {
            MailboxCode *file = &entries->files[entries->file_count++];

            *file = (MailboxCode){.start = one->start,
                                  .size = one->end - one->start,
                                  .offset = one->offset,
                                  .descriptor = one->inode->real};
            base_format(file->path, sizeof file->path, "%s",
                        one->inode->host_path ?: "");
            base_format(file->name, sizeof file->name, "%s",
                        one->inode->name ?: "");
        }
    }
    border_request(MAILBOX_REQUEST_ENTRIES);
}

static void
lift(AreasStall *site)
{
    if (site->address != 0) {
        code_pages_patch(site->address, CODE_PAGES_BREAKPOINT, &site->byte, 1);
    }
    site->address = 0;
}

static void
lift_all(Areas *areas)
{
    while (areas->stall_count > 0) {
        lift(&areas->stalls[--areas->stall_count]);
    }
    areas->stall_phase = 0;
}

void
stall_avoid(uintptr_t start, size_t size)
{
    Areas *areas = areas_current();

    for (unsigned i = 0; i < areas->stall_count; i++) {
        if (areas->stalls[i].address - start < size) {
            lift_all(areas);
        }
    }
}

void
stall_depart(void)
{
    const Process *process = thread_current->process;
    Areas *areas = areas_current();

    if (areas->stall_phase == phase_count || process->is_visitor ||
        process->is_check) {
        return;
    }
    lift_all(areas);
    if (draws() && border_now < areas->code_mapped_at + SETTLING_TIME) {
        return;
    }
    areas->stall_phase = phase_count;
    if (phase != SURVEY && phase != ARMED) {
        return;
    }
    ask();
    areas->stalls =
        base_resize(areas->stalls, MAILBOX_ENTRIES_MAX * sizeof(AreasStall));
    for (unsigned i = 0; i < entries->count; i++) {
        const MailboxEntry *one = &entries->entries[i];

        /* The code differs if the program or the kernel has changed it. */
        if (one->rank <= best &&
            !code_pages_have(one->address, CODE_PAGES_BREAKPOINT, 1) &&
            code_pages_have(one->address, one->code, sizeof one->code) &&
            code_pages_patch(one->address, one->code, CODE_PAGES_BREAKPOINT,
                             1)) {
            areas->stalls[areas->stall_count++] =
                (AreasStall){one->address, one->rank, one->code[0]};
        }
    }
}

static void
freeze(uint64_t rank)
{
    const char *name = "";

    ask();
    for (unsigned i = 0; i < entries->count; i++) {
        name =
            entries->entries[i].rank == rank ? entries->entries[i].name : name;
    }
    BORDER_PROBE(MAILBOX_PROBE_STALL, stall, name, strlen(name),
                 .thread = (uint64_t)thread_current->id, .line = order.line,
                 .time = order.time);
    begin(FROZEN, order.time);
    thread_alarm(&lag, SIM_NEVER);
    thread_wait_firmly(&lag);
}

bool
stall_hit(const siginfo_t *cause)
{
    greg_t *general = thread_current->registers->general;
    AreasStall *site = areas_current()->stalls;
    unsigned left = areas_current()->stall_count;

    while (left > 0 && site->address != (uintptr_t)general[REG_RIP] - 1) {
        site++, left--;
    }
    if (left == 0 || cause->si_signo != SIGTRAP ||
        cause->si_code != SI_KERNEL) {
        return false;
    }
    general[REG_RIP]--;
    lift(site);
    best = MIN(best, site->rank);
    if (phase == ARMED) {
        freeze(site->rank);
    }
    return true;
}
