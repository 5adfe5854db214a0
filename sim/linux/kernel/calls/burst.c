/* SPDX-License-Identifier: Apache-2.0 */
/* Counting all work would be slow, so a burst is sampled. A short sample shows
 * whether there is much work at all. If so, long ones follow, and the lighter
 * of the last two gives the time of each call. The numbers of the calls choose
 * the samples, so real time plays no part. */
#include "sim/linux/kernel/calls/burst.h"

#define PERIOD_CALLS 512u /* between two samples, at most */
#define SAMPLE_CALLS 16u  /* at most */
#define SAMPLE_SHARE 64u  /* a long sample stands for so many times its calls */
#define LONG_SLICES  64u  /* in a long sample, at most */
/* A burst needs so many calls for each one that moves data. */
#define DATA_CALLS 16u
#define CREDIT_MAX (8 * DATA_CALLS)
/* It ends if the thread makes no call for so long. */
#define QUIET_TIME (20 * SIM_MS)

void
burst_end(void)
{
    thread_current->burst = (ThreadBurst){0};
}

void
burst_note_data(void)
{
    if (thread_current->burst.credit < DATA_CALLS) {
        burst_end();
    } else {
        thread_current->burst.credit -= DATA_CALLS;
    }
}

static unsigned
most_work(const ThreadBurst *burst)
{
    return (burst->is_heavy ? LONG_SLICES : 1) * BURST_SLICE_WORK;
}

static void
end_sample(ThreadBurst *burst)
{
    unsigned slices = MIN(burst->work, most_work(burst)) / BURST_SLICE_WORK;
    unsigned calls = MIN(burst->calls - PERIOD_CALLS, SAMPLE_CALLS);
    /* A sample of few calls has most likely missed some short ones. */
    SimTime mean =
        burst->is_heavy ? slices * BURST_SLICE_TIME / (calls + 2) : 0;

    burst->price = MIN(mean, burst->mean);
    burst->mean = mean;
    burst->is_heavy = slices > 0;
    burst->work = 0;
    burst->calls =
        mean == 0 ? 0 : PERIOD_CALLS - MIN(SAMPLE_SHARE * calls, PERIOD_CALLS);
}

SimTime
burst_add_calls(unsigned count)
{
    ThreadBurst *burst = &thread_current->burst;

    assert(count > 0);
    if (border_now >= burst->ends_at) {
        burst_end();
    }
    if (burst->calls < PERIOD_CALLS) {
        burst->calls = MIN(burst->calls + count, PERIOD_CALLS);
    } else if ((burst->calls += count) >= PERIOD_CALLS + SAMPLE_CALLS ||
               !burst_wants_work()) {
        end_sample(burst);
    }
    burst->credit = MIN(burst->credit + count, CREDIT_MAX);
    burst->ends_at = thread_after(count * burst->price + QUIET_TIME);
    return count * burst->price;
}

bool
burst_wants_work(void)
{
    const ThreadBurst *burst = &thread_current->burst;

    return burst->calls >= PERIOD_CALLS && burst->work < most_work(burst);
}
