/* SPDX-License-Identifier: Apache-2.0 */
/* Turns between a job and a server. */
#include "sim/linux/run/run_slot.h"

#include <linux/futex.h>
#include <poll.h>
#include <sys/syscall.h>
#include <unistd.h>

void
run_slot_set(RunSlot *slot, RunSlotState state)
{
    __atomic_store_n(&slot->state, state, __ATOMIC_RELEASE);
    run_slot_wake(slot);
}

void
run_slot_wake(RunSlot *slot)
{
    syscall(SYS_futex, &slot->state, FUTEX_WAKE, INT_MAX);
}

bool
run_slot_await(RunSlot *slot, RunSlotState state)
{
    while (__atomic_load_n(&slot->state, __ATOMIC_ACQUIRE) == state) {
        struct pollfd ended = {.fd = slot->alive, .events = POLLIN};

        if (state == RUN_SLOT_ASKED && poll(&ended, 1, 0) > 0) {
            return false;
        }
        syscall(SYS_futex, &slot->state, FUTEX_WAIT, state,
                &(struct timespec){1, 0});
    }
    return true;
}

unsigned
run_slot_lines_before(const RunSlotRequest *request, SimTime at)
{
    unsigned count = 0;

    while (count < request->line_count && request->lines[count].at < at) {
        count++;
    }
    return count;
}
