/* SPDX-License-Identifier: Apache-2.0 */
/* Futexes. Waiters are woken in the order in which they came. */
#include "sim/linux/kernel/base/calls.h"

#include <linux/futex.h>

#include "sim/linux/kernel/calls/areas.h"
#include "sim/linux/kernel/calls/timer.h"

#define ANY FUTEX_BITSET_MATCH_ANY

static FutexKey
key_of(const uint32_t *word, int operation)
{
    const Space *space = thread_current->process->space;
    uintptr_t at = (uintptr_t)word;
    const AreasAttachment *shared =
        operation & FUTEX_PRIVATE_FLAG
            ? NULL
            : areas_attachment(space->areas, at, at + 1);

    return shared == NULL ? (FutexKey){space, at}
                          : (FutexKey){(void *)shared->inode ?: shared->file,
                                       at - shared->origin};
}

/* Returns a key for thread_wait() that is no address in the kernel. */
static const void *
hash(FutexKey key)
{
    return (void *)(((uintptr_t)key.object * 4099 + key.offset) % BASE_KERNEL |
                    1);
}

/* Like thread_next_waiter(), for waiters that have one of @bits. */
static Thread *
next_waiter(FutexKey key, unsigned bits, Thread *thread)
{
    do {
        thread = thread_next_waiter(hash(key), thread);
    } while (thread != NULL && (thread->futex.object != key.object ||
                                thread->futex.offset != key.offset ||
                                (thread->futex_bits & bits) == 0));
    return thread;
}

static SimTime
deadline_of(int operation, const struct timespec *limit)
{
    SimTime time = limit != NULL ? user_timespec(limit) : SIM_NEVER;
    int clock =
        operation & FUTEX_CLOCK_REALTIME ? CLOCK_REALTIME : CLOCK_MONOTONIC;

    return (operation & FUTEX_CMD_MASK) == FUTEX_WAIT || limit == NULL
               ? thread_after(time)
               : timer_deadline(clock, time);
}

static long
wait_on(uint32_t *word, int operation, unsigned value,
        const struct timespec *limit, unsigned bits)
{
    Thread *self = thread_current;
    SimTime deadline = deadline_of(operation, limit);

    if (USER_GET(word) != value) {
        return -EAGAIN;
    }
    self->futex = key_of(word, operation);
    self->futex_bits = bits;
    switch (thread_wait(hash(self->futex), deadline)) {
    case THREAD_TIMED_OUT:
        /* If the wall clock was set back, the caller waits again. */
        return (operation & FUTEX_CLOCK_REALTIME) &&
                       deadline_of(operation, limit) > border_now
                   ? 0
                   : -ETIMEDOUT;
    case THREAD_INTERRUPTED:
        return deadline == SIM_NEVER ? USER_RESTART : -EINTR;
    default:
        return 0;
    }
}

/* Wakes at most @most waiters, or moves them to *@to if @to is not NULL.
 * Returns their number. */
static long
wake(FutexKey key, long most, unsigned bits, const FutexKey *to)
{
    Thread *thread = next_waiter(key, bits, NULL), *next;
    long count = 0;

    for (; thread != NULL && count < most; thread = next, count++) {
        next = next_waiter(key, bits, thread);
        if (to == NULL) {
            thread_wake_one(thread, THREAD_WOKEN);
        } else if (memcmp(to, &key, sizeof key) != 0) {
            thread->futex = *to;
            thread_requeue(thread, hash(*to));
        }
    }
    return count;
}

/* Changes *@word as FUTEX_WAKE_OP does. Returns true if its test holds. */
static bool
operate(uint32_t *word, unsigned code)
{
    unsigned change = code >> 28 & 7, comparison = code >> 24 & 15;
    uint32_t old = USER_GET(word), operand = (uint32_t)((int)(code << 8) >> 20);
    uint32_t by =
        code >> 28 & FUTEX_OP_OPARG_SHIFT ? 1u << operand % 32 : operand;
    int a = (int)old, b = (int)(code << 20) >> 20;
    const uint32_t values[] = {by, old + by, old | by, old & ~by, old ^ by};
    const bool results[] = {a == b, a != b, (a < b), a <= b, (a > b), a >= b};

    if (change >= COUNT_OF(values) || comparison >= COUNT_OF(results)) {
        user_fail(ENOSYS);
    }
    USER_PUT(word, values[change]);
    return results[comparison];
}

/* Locks a futex with priority inheritance, which holds the id of its owner. */
static long
lock(uint32_t *word, int operation, const struct timespec *limit)
{
    for (bool waited = false;; waited = true) {
        uint32_t value = USER_GET(word);
        int owner = (int)(value & FUTEX_TID_MASK);
        long error;

        if (owner == 0) {
            USER_PUT(word, value | (uint32_t)thread_current->id);
            return 0;
        }
        if (owner == thread_current->id) {
            return waited ? 0 : -EDEADLK;
        }
        if (thread_find(owner) == NULL) {
            return -ESRCH;
        }
        if ((operation & FUTEX_CMD_MASK) == FUTEX_TRYLOCK_PI) {
            return -EAGAIN;
        }
        USER_PUT(word, value | FUTEX_WAITERS);
        error = wait_on(word, operation, value | FUTEX_WAITERS, limit, ANY);
        if (error != 0) {
            return error == -ETIMEDOUT ? error : USER_RESTART_ALWAYS;
        }
    }
}

static long
unlock(uint32_t *word, FutexKey key)
{
    const Thread *next = next_waiter(key, ANY, NULL);

    if ((int)(USER_GET(word) & FUTEX_TID_MASK) != thread_current->id) {
        return -EPERM;
    }
    USER_PUT(word, next != NULL ? (uint32_t)next->id | FUTEX_WAITERS : 0);
    wake(key, 1, ANY, NULL);
    return 0;
}

long
sys_futex(uint32_t *word, int operation, unsigned value,
          const struct timespec *limit, uint32_t *other, unsigned bits)
{
    int command = operation & FUTEX_CMD_MASK;
    int most = (int)value, other_most = (int)(uintptr_t)limit;
    bool has_bits =
        command == FUTEX_WAIT_BITSET || command == FUTEX_WAKE_BITSET;
    FutexKey key = key_of(word, operation),
             other_key = key_of(other, operation);
    long count;

    if ((operation & FUTEX_CLOCK_REALTIME) && command != FUTEX_WAIT_BITSET &&
        command != FUTEX_WAIT_REQUEUE_PI && command != FUTEX_LOCK_PI2) {
        return -ENOSYS;
    }
    if ((uintptr_t)word % sizeof *word != 0 || (has_bits && bits == 0)) {
        return -EINVAL;
    }
    switch (command) {
    case FUTEX_WAIT:
    case FUTEX_WAIT_BITSET:
        return wait_on(word, operation, value, limit, has_bits ? bits : ANY);
    case FUTEX_WAKE:
    case FUTEX_WAKE_BITSET:
        return wake(key, MAX(most, 1), has_bits ? bits : ANY, NULL);
    case FUTEX_WAKE_OP:
        other_most = operate(other, bits) ? MAX(other_most, 1) : 0;
        count = wake(key, MAX(most, 1), ANY, NULL);
        return count + wake(other_key, other_most, ANY, NULL);
    case FUTEX_REQUEUE:
    case FUTEX_CMP_REQUEUE:
    case FUTEX_CMP_REQUEUE_PI: /* its waiters wake, and lock by themselves */
        if (most < 0 || other_most < 0) {
            return -EINVAL;
        }
        if (command != FUTEX_REQUEUE && USER_GET(word) != bits) {
            return -EAGAIN;
        }
        count = wake(key, most, ANY, NULL);
        return count +
               wake(key, other_most, ANY,
                    command != FUTEX_CMP_REQUEUE_PI ? &other_key : NULL);
    case FUTEX_WAIT_REQUEUE_PI:
        return wait_on(word, operation, value, limit, ANY)
                   ?: lock(other, operation, limit);
    case FUTEX_LOCK_PI:
        return lock(word, operation | FUTEX_CLOCK_REALTIME, limit);
    case FUTEX_LOCK_PI2:
    case FUTEX_TRYLOCK_PI:
        return lock(word, operation, limit);
    case FUTEX_UNLOCK_PI:
        return unlock(word, key);
    default:
        return -ENOSYS;
    }
}
