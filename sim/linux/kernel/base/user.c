/* SPDX-License-Identifier: Apache-2.0 */
/* Copies from and to the program's memory with one instruction, whose faults
 * become EFAULT. */
#include "sim/linux/kernel/base/user.h"

#include <limits.h>

#include "sim/linux/kernel/base/thread.h"

/* Linux moves no more in one call. */
#define TRANSFER_MAX ((size_t)0x7ffff000)
#define PARTS_MAX    1024u

/* clang-format off */
__asm__(".text\n"
        ".globl user_try_copy\n"
        "user_try_copy:\n"
        "    mov %rdx, %rcx\n"
        "    mov $1, %eax\n"
        "copying:\n"
        "    rep movsb\n"
        "    ret\n"
        "copy_failed:\n"
        "    xor %eax, %eax\n"
        "    ret\n");
/* clang-format on */
extern const char copying[] __attribute__((visibility("hidden")));
extern const char copy_failed[] __attribute__((visibility("hidden")));

uintptr_t
user_recovery(uintptr_t address)
{
    return address == (uintptr_t)copying ? (uintptr_t)copy_failed : 0;
}

void
user_fail(int error)
{
    assert(thread_current != NULL && error > 0);
    thread_current->registers->general[REG_RAX] = -error;
    __builtin_longjmp(thread_current->escape, 1);
}

void
user_read(void *to, const void *from, size_t size)
{
    if (!user_try_copy(to, from, size)) {
        user_fail(EFAULT);
    }
}

void
user_write(void *to, const void *from, size_t size)
{
    user_read(to, from, size);
}

size_t
user_text(char *to, const char *from, size_t size)
{
    size_t piece;

    for (size_t done = 0; done < size; done += piece) {
        const char *end;

        /* No piece reaches into the next page, which may be missing. */
        piece = MIN(size - done, 256 - (uintptr_t)(from + done) % 256);
        user_read(to + done, from + done, piece);
        end = memchr(to + done, '\0', piece);
        if (end != NULL) {
            return (size_t)(end - to);
        }
    }
    user_fail(ENAMETOOLONG);
}

static SimTime
nanoseconds(long seconds, long fraction, SimTime unit)
{
    if (seconds < 0 || (SimTime)fraction >= SIM_S / unit) {
        user_fail(EINVAL);
    }
    return (SimTime)seconds >= INT64_MAX / SIM_S
               ? SIM_NEVER
               : (SimTime)seconds * SIM_S + (SimTime)fraction * unit;
}

SimTime
user_timespec(const struct timespec *from)
{
    struct timespec value = USER_GET(from);

    return nanoseconds(value.tv_sec, value.tv_nsec, 1);
}

SimTime
user_timeval(const struct timeval *from)
{
    struct timeval value = USER_GET(from);

    return nanoseconds(value.tv_sec, value.tv_usec, SIM_US);
}

SimTime
user_deadline(const struct timespec *limit)
{
    return limit != NULL ? thread_after(user_timespec(limit)) : SIM_NEVER;
}

struct timespec
user_as_timespec(SimTime time)
{
    return (struct timespec){(long)(time / SIM_S), (long)(time % SIM_S)};
}

struct timeval
user_as_timeval(SimTime time)
{
    return (struct timeval){(long)(time / SIM_S),
                            (long)(time % SIM_S / SIM_US)};
}

UserBytes
user_bytes(const void *buffer, size_t size)
{
    size = MIN(size, TRANSFER_MAX);
    return (UserBytes){size, {(void *)buffer, size}, NULL, 0, false};
}

UserBytes
user_vector(const struct iovec *parts, size_t count)
{
    size_t size = 0;

    if (count > PARTS_MAX) {
        user_fail(EINVAL);
    }
    for (size_t i = 0; i < count; i++) {
        size_t one = USER_GET(&parts[i].iov_len);

        if ((ssize_t)one < 0) {
            user_fail(EINVAL);
        }
        size = MIN(size + one, TRANSFER_MAX);
    }
    return (UserBytes){size, {NULL, 0}, parts, 0, false};
}

struct iovec
user_next(UserBytes *bytes, size_t size)
{
    struct iovec next;

    size = MIN(size, bytes->left);
    while (bytes->part.iov_len == 0 && size > 0) {
        bytes->part = USER_GET(bytes->parts);
        bytes->parts++;
    }
    next = (struct iovec){bytes->part.iov_base, MIN(size, bytes->part.iov_len)};
    bytes->part.iov_base = (char *)next.iov_base + next.iov_len;
    bytes->part.iov_len -= next.iov_len;
    bytes->left -= next.iov_len;
    return next;
}

void
user_take(UserBytes *bytes, void *to, size_t size)
{
    assert(size <= bytes->left);
    for (size_t done = 0; done < size;) {
        struct iovec next = user_next(bytes, size - done);

        user_read((char *)to + done, next.iov_base, next.iov_len);
        done += next.iov_len;
    }
}

void
user_give(UserBytes *bytes, const void *from, size_t size)
{
    assert(size <= bytes->left);
    for (size_t done = 0; done < size;) {
        struct iovec next = user_next(bytes, size - done);

        user_write(next.iov_base, (const char *)from + done, next.iov_len);
        done += next.iov_len;
    }
}
