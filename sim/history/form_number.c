/* SPDX-License-Identifier: Apache-2.0 */
/* A number is its digits, without the zeros around them, and the place of its
 * point. */
#include "sim/history/form_number.h"

#include <string.h>

#define WHOLE_MAX    20 /* digits before the point, without an exponent */
#define ZEROS_MAX    5  /* between the point and the first digit */
#define EXPONENT_MAX 9  /* digits */

static const char *take_digits(const char *at, const char *end,
                               GString *digits);
static bool take_exponent(const char *at, const char *end, gint64 *exponent);
static void write_number(const GString *digits, gint64 point, GString *out);

bool
form_number(const char *text, size_t size, GString *out)
{
    g_autoptr(GString) digits = g_string_sized_new(size);
    const char *at = text, *end = text + size;
    bool negative = at < end && *at == '-';
    gint64 exponent = 0, point;
    size_t zeros;

    at = take_digits(at + negative, end, digits);
    point = (gint64)digits->len;
    if (point == 0 || (point > 1 && digits->str[0] == '0')) {
        return false;
    }
    if (at < end && *at == '.') {
        at = take_digits(at + 1, end, digits);
    }
    if (at < end && ((*at != 'e' && *at != 'E') ||
                     !take_exponent(at + 1, end, &exponent))) {
        return false;
    }
    zeros = strspn(digits->str, "0");
    g_string_erase(digits, 0, (gssize)zeros);
    while (digits->len > 0 && digits->str[digits->len - 1] == '0') {
        g_string_truncate(digits, digits->len - 1);
    }
    if (digits->len == 0) {
        g_string_append_c(out, '0');
        return true;
    }
    g_string_append(out, negative ? "-" : "");
    write_number(digits, point + exponent - (gint64)zeros, out);
    return true;
}

/* Appends @top / @bottom in its lowest terms. */
static void
write_ratio(bool negative, guint64 top, guint64 bottom, GString *out)
{
    g_autoptr(GString) text = g_string_new(negative ? "-" : "");
    guint64 divisor = bottom;
    unsigned __int128 rest = top % bottom;

    /* A finite decimal form has less than 64 digits after the point. */
    g_string_append_printf(text, "%" G_GUINT64_FORMAT ".", top / bottom);
    for (unsigned i = 0; i < 64 && rest != 0; i++) {
        g_string_append_c(text, (char)('0' + rest * 10 / bottom));
        rest = rest * 10 % bottom;
    }
    if (rest == 0) {
        (void)form_number(text->str, text->len, out);
        return;
    }
    for (guint64 other = top; other != 0;) {
        guint64 remainder = divisor % other;

        divisor = other;
        other = remainder;
    }
    g_string_append_printf(out, "'%s%" G_GUINT64_FORMAT "/%" G_GUINT64_FORMAT,
                           negative ? "-" : "", top / divisor,
                           bottom / divisor);
}

static bool
parse(const char *text, guint64 base, guint64 *number)
{
    return base >= 2 && base <= 36 &&
           g_ascii_string_to_unsigned(text, (guint)base, 0, G_MAXUINT64, number,
                                      NULL);
}

bool
form_number_clojure(const char *text, size_t size, GString *out)
{
    bool negative = size > 0 && *text == '-';
    g_autofree char *first = g_strndup(text + negative, size - negative);
    char *second = first + strspn(first, "0123456789");
    char mark = g_ascii_tolower(*second);
    guint64 top = 0, bottom = 1, base = 0;
    bool good;

    if (mark != '\0') {
        *second++ = '\0';
    }
    if (mark == '/') {
        good =
            parse(first, 10, &top) && parse(second, 10, &bottom) && bottom != 0;
    } else if (mark == 'x') {
        good = strcmp(first, "0") == 0 && parse(second, 16, &top);
    } else if (mark == 'r') {
        good = parse(first, 10, &base) && parse(second, base, &top);
    } else {
        good = mark == '\0' && first[0] == '0' && parse(first, 8, &top);
    }
    if (good) {
        write_ratio(negative, top, bottom, out);
    }
    return good;
}

static const char *
take_digits(const char *at, const char *end, GString *digits)
{
    while (at < end && g_ascii_isdigit(*at)) {
        g_string_append_c(digits, *at++);
    }
    return at;
}

static bool
take_exponent(const char *at, const char *end, gint64 *exponent)
{
    bool negative = at < end && *at == '-';
    const char *first;

    at += at < end && (*at == '-' || *at == '+');
    first = at;
    while (at < end && g_ascii_isdigit(*at) && at - first < EXPONENT_MAX) {
        *exponent = *exponent * 10 + (*at++ - '0');
    }
    *exponent = negative ? -*exponent : *exponent;
    return at == end && at > first;
}

/* The point is after so many of the digits, or outside them. */
static void
write_number(const GString *digits, gint64 point, GString *out)
{
    gint64 count = (gint64)digits->len;

    if (point > 0 && point <= WHOLE_MAX) {
        for (gint64 i = 0; i < MAX(point, count); i++) {
            g_string_append(out, i == point ? "." : "");
            g_string_append_c(out, i < count ? digits->str[i] : '0');
        }
    } else if (point <= 0 && point >= -ZEROS_MAX) {
        g_string_append_printf(out, "0.%.*s%s", (int)-point, "00000",
                               digits->str);
    } else {
        g_string_append_printf(out, "%c%s%se%" G_GINT64_FORMAT, digits->str[0],
                               count > 1 ? "." : "", digits->str + 1,
                               point - 1);
    }
}
