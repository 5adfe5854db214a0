/* SPDX-License-Identifier: Apache-2.0 */
/* The memory of the calling program, and how a system call fails.
 *
 * A call returns its result or a negative errno value. From any depth it may
 * also leave with user_fail(), as these functions do if an address is bad. So
 * read the arguments before anything is allocated or changed. Never follow a
 * pointer of the program directly: a fault there counts as a bug of the
 * kernel. */
#ifndef SEEDBED_USER_H
#define SEEDBED_USER_H

#include <sys/uio.h>
#include <time.h>

#include "sim/linux/kernel/base/refusal.h"

/* The result of a call that a signal has interrupted, if SA_RESTART applies to
 * it. The program never sees it. */
#define USER_RESTART (-512)
/* Like USER_RESTART, but the call is made again even without SA_RESTART. */
#define USER_RESTART_ALWAYS (-513)

/* Ends the current system call with -@error. */
_Noreturn void user_fail(int error);

void user_read(void *to, const void *from, size_t size);
void user_write(void *to, const void *from, size_t size);
/* Returns *@pointer. */
#define USER_GET(pointer)                                                      \
    ({                                                                         \
        __typeof__((void)0, *(pointer)) got_;                                  \
        user_read(&got_, pointer, sizeof got_);                                \
        got_;                                                                  \
    })
/* *@pointer = the value */
#define USER_PUT(pointer, ...)                                                 \
    ({                                                                         \
        __typeof__(*(pointer)) put_ = __VA_ARGS__;                             \
        user_write(pointer, &put_, sizeof put_);                               \
    })
/* Copies a text and returns its length. Fails with ENAMETOOLONG. */
size_t user_text(char *to, const char *from, size_t size);
/* Returns a duration or time in nanoseconds, which may be SIM_NEVER. Fails with
 * EINVAL. */
SimTime user_timespec(const struct timespec *from);
SimTime user_timeval(const struct timeval *from);
/* Returns the end of a wait of *@limit, or SIM_NEVER if @limit is NULL. */
SimTime user_deadline(const struct timespec *limit);
struct timespec user_as_timespec(SimTime time);
struct timeval user_as_timeval(SimTime time);
/* For the handler of faults: if @address is the instruction that copies for
 * these functions, returns where to go on. Otherwise returns 0. */
uintptr_t user_recovery(uintptr_t address);
/* Copies, and returns false in place of failing. */
bool user_try_copy(void *to, const void *from, size_t size);

/* The buffers of a read or write, which are used up from the front. */
typedef struct UserBytes {
    size_t left;               /* in all */
    struct iovec part;         /* what is left of the current buffer */
    const struct iovec *parts; /* the next buffers, in the program's memory */
    int flags;                 /* of the call, such as RWF_NOWAIT */
    bool partly_sent;          /* TCP has taken some bytes in this call */
} UserBytes;

UserBytes user_bytes(const void *buffer, size_t size);
UserBytes user_vector(const struct iovec *parts, size_t count);
/* Returns the next at most @size bytes that are contiguous, and uses them
 * up. */
struct iovec user_next(UserBytes *bytes, size_t size);
/* Copy @size bytes, at most bytes->left, out of the buffers or into them. */
void user_take(UserBytes *bytes, void *to, size_t size);
void user_give(UserBytes *bytes, const void *from, size_t size);

#endif
