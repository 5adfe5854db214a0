/* SPDX-License-Identifier: Apache-2.0 */
/* The little that the kernel needs of a C library. */
#include "sim/linux/kernel/base/border.h"

typedef struct Writer {
    char *at, *last;
} Writer;

void *
memcpy(void *restrict to, const void *restrict from, size_t size)
{
    void *at = to;

    __asm__ volatile("rep movsb"
                     : "+D"(at), "+S"(from), "+c"(size)
                     :
                     : "memory");
    return to;
}

void *
memmove(void *to, const void *from, size_t size)
{
    typedef char Block __attribute__((vector_size(16), aligned(1), may_alias));
    volatile char *out = to; /* else the compiler makes this call itself */

    if ((uintptr_t)to - (uintptr_t)from >= size) {
        return memcpy(to, from, size); /* ours copies from the front */
    }
    while (size >= sizeof(Block)) {
        size -= sizeof(Block);
        *(volatile Block *)(out + size) =
            *(const Block *)((const char *)from + size);
    }
    while (size-- > 0) {
        out[size] = ((const char *)from)[size];
    }
    return to;
}

void *
memset(void *to, int byte, size_t size)
{
    void *at = to;

    __asm__ volatile("rep stosb" : "+D"(at), "+c"(size) : "a"(byte) : "memory");
    return to;
}

int
memcmp(const void *first, const void *second, size_t size)
{
    const uint8_t *a = first, *b = second;

    for (size_t i = 0; i < size; i++) {
        if (a[i] != b[i]) {
            return a[i] - b[i];
        }
    }
    return 0;
}

void *
memchr(const void *bytes, int byte, size_t size)
{
    for (const uint8_t *at = bytes; size-- > 0; at++) {
        if (*at == (uint8_t)byte) {
            return (void *)at;
        }
    }
    return NULL;
}

size_t
strnlen(const char *text, size_t size)
{
    size_t length = 0;

    while (length < size && text[length] != '\0') {
        length++;
    }
    return length;
}

size_t
strlen(const char *text)
{
    return strnlen(text, SIZE_MAX >> 1);
}

int
strncmp(const char *a, const char *b, size_t size)
{
    for (; size > 0; a++, b++, size--) {
        if (*a != *b || *a == '\0') {
            return (uint8_t)*a - (uint8_t)*b;
        }
    }
    return 0;
}

int
strcmp(const char *a, const char *b)
{
    return strncmp(a, b, SIZE_MAX >> 1);
}

bool
base_has_prefix(const char *text, const char *prefix)
{
    return strncmp(text, prefix, strlen(prefix)) == 0;
}

char *
strchr(const char *text, int byte)
{
    return memchr(text, byte, strlen(text) + 1);
}

char *
strrchr(const char *text, int byte)
{
    for (size_t at = strlen(text) + 1; at-- > 0;) {
        if (text[at] == (char)byte) {
            return (char *)text + at;
        }
    }
    return NULL;
}

uint64_t
base_number(const char *text)
{
    uint64_t number = 0;

    for (; *text >= '0' && *text <= '9'; text++) {
        number = number * 10 + (uint64_t)(*text - '0');
    }
    return number;
}

static void
put(Writer *out, const char *bytes, size_t size)
{
    for (size_t i = 0; i < size && out->at < out->last; i++) {
        *out->at++ = bytes[i];
    }
}

static void
put_number(Writer *out, uint64_t number, char kind, uint64_t width, char fill)
{
    unsigned radix = kind == 'x' || kind == 'X' ? 16 : kind == 'o' ? 8 : 10;
    bool negative = kind == 'd' && (int64_t)number < 0;
    char digits[40];
    char *end = digits + sizeof digits, *at = end;

    assert(width < sizeof digits);
    number = negative ? -number : number;
    do {
        *--at = (kind == 'X' ? "0123456789ABCDEF"
                             : "0123456789abcdef")[number % radix];
        number /= radix;
    } while (number != 0);
    if (negative) {
        *--at = '-';
    }
    while ((uint64_t)(end - at) < width) {
        *--at = fill;
    }
    put(out, at, (size_t)(end - at));
}

size_t
base_vformat(char *text, size_t size, const char *format, va_list values)
{
    Writer out = {text, text + size - 1};

    assert(size > 0);
    for (const char *at = format; *at != '\0'; at++) {
        size_t most = SIZE_MAX >> 1;
        const char *start = out.at;
        uint64_t width, left_width, number;
        char fill;

        if (*at != '%' || *++at == '%') {
            put(&out, at, 1);
            continue;
        }
        fill = *at == '0' ? '0' : ' ';
        width = base_number(at);
        left_width = *at == '-' ? base_number(++at) : 0;
        while (*at >= '0' && *at <= '9') {
            at++;
        }
        if (*at == '.') {
            most = (size_t)va_arg(values, int);
            at += 2;
        }
        if (*at == 's') {
            const char *part = va_arg(values, const char *);

            put(&out, part, strnlen(part, most));
        } else if (*at == 'c') {
            put(&out, &(char){(char)va_arg(values, int)}, 1);
        } else if (*at == 'l' || *at == 'z') {
            put_number(&out, va_arg(values, uint64_t), *++at, width, fill);
        } else {
            number = va_arg(values, unsigned);
            put_number(&out, *at == 'd' ? (uint64_t)(int)number : number, *at,
                       width, fill);
        }
        for (size_t i = (size_t)(out.at - start); i < left_width; i++) {
            put(&out, " ", 1);
        }
    }
    *out.at = '\0';
    return (size_t)(out.at - text);
}

size_t
base_format(char *out, size_t size, const char *format, ...)
{
    va_list values;
    size_t length;

    va_start(values, format);
    length = base_vformat(out, size, format, values);
    va_end(values);
    return length;
}

/* What assert() calls. NOLINTNEXTLINE(*-reserved-identifier,cert-dcl*) */
void
__assert_fail(const char *what, const char *file, unsigned line,
              const char *function)
{
    border_defeat(MAILBOX_DEFEAT_BUG, 0, "%s:%u: %s: assertion `%s' failed",
                  file, line, function, what);
}
