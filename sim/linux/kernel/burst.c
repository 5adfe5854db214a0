/* SPDX-License-Identifier: Apache-2.0 */
/* Counting all work would be slow, so a burst is sampled. If two samples in a
 * row are heavy, each call until the next one takes the mean time of the
 * lighter. The numbers of the calls choose the samples, so real time plays no
 * part. */
#include "sim/linux/kernel/burst.h"

#define PERIOD_CALLS 512u /* between two samples */
#define SAMPLE_CALLS 16u
#define SAMPLE_WORK  (64u * BURST_SLICE_WORK) /* at most */
/* A burst also ends if so much time passes without its help. */
#define QUIET_TIME (20 * SIM_MS)

void
burst_end(void)
{
    thread_current->burst = (ThreadBurst){.ends_at = thread_after(QUIET_TIME)};
}

static void
end_sample(ThreadBurst *burst)
{
    unsigned slices = MIN(burst->work, SAMPLE_WORK) / BURST_SLICE_WORK;

    burst->price =
        MIN(slices, burst->sampled) * BURST_SLICE_TIME / SAMPLE_CALLS;
    burst->sampled = slices;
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

    return burst->calls >= PERIOD_CALLS && burst->work < SAMPLE_WORK;
}
