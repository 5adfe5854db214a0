/* SPDX-License-Identifier: Apache-2.0 */
/* What all files of the kernel use: its addresses, its heap, and texts.
 *
 * The kernel runs inside the program's process, where the thread pointer
 * belongs to the program. So it has no C library, only the constants and
 * structures of the system's headers, and the functions of <string.h> that
 * base_string.c defines. It uses no floating point.
 *
 * Its static variables and its heap are shared by all real processes of a node,
 * and one of them runs at a time. The program's memory and the kernel's stacks
 * are private. So never store an address on a stack, and follow an address of
 * the program only in a thread of that program. */
#ifndef SEEDBED_BASE_H
#define SEEDBED_BASE_H

#include <assert.h>
#include <errno.h>
#include <stdarg.h>
#include <string.h>
#include <sys/param.h>
#include <sys/queue.h>
#include <sys/types.h>

#include "sim/linux/kernel/mailbox.h"

#define BASE_PAGE ((uintptr_t)4096)
/* Programs live below, and the kernel's code is linked here. */
#define BASE_KERNEL ((uintptr_t)MAILBOX_KERNEL)
#define BASE_STACKS ((uintptr_t)0x7ef200000000)
#define BASE_COPIES ((uintptr_t)0x7ef300000000)
#define BASE_HEAP   ((uintptr_t)0x7ef400000000)
#define BASE_END    ((uintptr_t)0x7ef800000000)

#define COUNT_OF(array) (sizeof(array) / sizeof((array)[0]))
#define PRINTF(at)      __attribute__((format(printf, at, (at) + 1)))

static inline uintptr_t
base_page_up(uintptr_t size)
{
    return (size + BASE_PAGE - 1) & ~(BASE_PAGE - 1);
}

void base_heap_start(void);
/* Returns @size bytes that are zero. Never fails. */
void *base_alloc(size_t size);
#define base_new(Type) ((Type *)base_alloc(sizeof(Type)))
/* As realloc(). New bytes are not initialised. */
void *base_resize(void *memory, size_t size);
void base_free(void *memory); /* may be NULL */
char *base_strdup(const char *text);

/* As snprintf() with %s, %.*s, %c, %d, %u, %o, %x and %X, a width, the flags 0
 * and -, and the sizes l and z. Returns the length of what it has stored. */
PRINTF(3) size_t base_format(char *out, size_t size, const char *format, ...);
size_t base_vformat(char *out, size_t size, const char *format, va_list values);
bool base_has_prefix(const char *text, const char *prefix);
/* Returns the decimal number at the start of @text, or 0. */
uint64_t base_number(const char *text);

#endif
