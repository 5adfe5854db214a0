/* SPDX-License-Identifier: Apache-2.0 */
/* Counting all work would be slow, so a burst is sampled. A short sample shows
 * whether there is much work at all. If so, the next one is long, and gives the
 * time of each call until the one after it. The numbers of the calls choose the
 * samples, so real time plays no part. */
#include "sim/linux/kernel/burst.h"

#define PERIOD_CALLS 512u /* between two samples */
#define SAMPLE_CALLS 16u
#define LONG_SLICES  64u /* in a long sample, at most */
/* A burst also ends if so much time passes without its help. */
#define QUIET_TIME (20 * SIM_MS)

void
burst_end(void)
{
    thread_current->burst = (ThreadBurst){.ends_at = thread_after(QUIET_TIME)};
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

    burst->price =
        burst->is_heavy ? slices * BURST_SLICE_TIME / SAMPLE_CALLS : 0;
    burst->is_heavy = slices > 0;
    burst->calls = burst->work = 0;
}

SimTime
burst_add_calls(unsigned count)
{
    ThreadBurst *burst = &thread_current->burst;

    assert(count > 0);
    if (border_now >= burst->ends_at) {
        burst_end();
    }
    burst->calls = burst->calls < PERIOD_CALLS
                       ? MIN(burst->calls + count, PERIOD_CALLS)
                       : burst->calls + count;
    if (burst->calls >= PERIOD_CALLS + SAMPLE_CALLS) {
        end_sample(burst);
    }
    if (burst->price > 0) {
        burst->ends_at = thread_after(count * burst->price + QUIET_TIME);
    }
    return count * burst->price;
}

bool
burst_wants_work(void)
{
    const ThreadBurst *burst = &thread_current->burst;

    return burst->calls >= PERIOD_CALLS && burst->work < most_work(burst);
}
