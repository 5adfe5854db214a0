/* SPDX-License-Identifier: Apache-2.0 */
/* The alarms that are set, in a binary heap. */
#include "sim/linux/kernel/base/thread.h"

static ThreadAlarm **heap; /* the root is at index 1 */
static size_t count;

static bool
is_before(const ThreadAlarm *a, const ThreadAlarm *b)
{
    return a->at != b->at ? a->at < b->at : a->order < b->order;
}

/* Moves @alarm to @index. Returns its previous index. */
static size_t
move(ThreadAlarm *alarm, size_t index)
{
    size_t previous = alarm->index;

    heap[index] = alarm;
    alarm->index = index;
    return previous;
}

/* Moves the unused index @hole up or down until @alarm fits there. */
static void
sift(ThreadAlarm *alarm, size_t hole)
{
    while (hole > 1 && is_before(alarm, heap[hole / 2])) {
        hole = move(heap[hole / 2], hole);
    }
    for (size_t child; (child = 2 * hole) <= count;) {
        child += child < count && is_before(heap[child + 1], heap[child]);
        if (!is_before(heap[child], alarm)) {
            break;
        }
        hole = move(heap[child], hole);
    }
    move(alarm, hole);
}

void
thread_alarm(ThreadAlarm *alarm, SimTime at)
{
    static uint64_t order;

    if (alarm->set) {
        assert(alarm->index <= count && heap[alarm->index] == alarm);
        sift(heap[count--], alarm->index);
    }
    alarm->at = at;
    alarm->set = at != SIM_NEVER;
    if (alarm->set) {
        alarm->order = order++;
        heap = base_resize(heap, (count + 2) * sizeof(ThreadAlarm *));
        sift(alarm, ++count);
    }
}

ThreadAlarm *
thread_first_alarm(void)
{
    return count > 0 ? heap[1] : NULL;
}
