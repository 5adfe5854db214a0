/* SPDX-License-Identifier: Apache-2.0 */
/* Uses no floating point, so that a trace is the same on every machine. */
#include "nodes/scheduler/jobs/job_value.h"

#include <glib.h>
#include <string.h>

#define VALUE_MAX (INT64_C(1) << 60)
/* Digits after the first 15 are noise of the program that wrote them. */
#define DIGITS_MAX INT64_C(100000000000000)

__extension__ typedef __int128 Wide;

static bool
apply_scale(int64_t digits, JobScale scale, int64_t *value)
{
    Wide wide = (Wide)digits * scale.factor;

    for (; scale.exponent > 0 && wide <= VALUE_MAX; scale.exponent--) {
        wide *= 10;
    }
    for (; scale.exponent < 0; scale.exponent++) {
        wide = (wide + 9) / 10;
    }
    *value = (int64_t)MIN(wide, VALUE_MAX);
    return wide <= VALUE_MAX;
}

bool
job_value_number(const char *text, size_t size, JobScale scale, int64_t *value)
{
    const char *end = text + size;
    const char *at = text + (*text == '-' || *text == '+');
    bool point = false, any = false;
    int64_t digits = 0;
    gint64 exponent = 0;

    for (; at < end && g_ascii_tolower(*at) != 'e'; at++) {
        if (*at == '.' && !point) {
            point = true;
        } else if (!g_ascii_isdigit(*at)) {
            return false;
        } else if (digits < DIGITS_MAX) {
            digits = 10 * digits + (*at - '0');
            scale.exponent -= point;
            any = true;
        } else {
            scale.exponent += !point;
        }
    }
    if (at < end) {
        g_autofree char *rest = g_strndup(at + 1, (size_t)(end - at - 1));

        any &= g_ascii_string_to_signed(rest, 10, -99, 99, &exponent, NULL);
    }
    scale.exponent += (int)exponent;
    if (!any || !apply_scale(digits, scale, value)) {
        return false;
    }
    *value = *text == '-' ? -*value : *value;
    return true;
}

bool
job_value_date(const char *text, int64_t *ms)
{
    static const char midnight[] = "1970-01-01 00:00:00";
    g_autoptr(GTimeZone) utc = g_time_zone_new_utc();
    g_autoptr(GDateTime) date = NULL;
    char whole[48];
    size_t size = g_strlcpy(whole, text, sizeof(whole));

    if (size >= sizeof(whole)) {
        return false;
    }
    if (size == 10 || size == 16) { /* without the time, or its seconds */
        g_strlcat(whole, midnight + size, sizeof(whole));
    } else if (g_str_has_suffix(whole, " UTC")) {
        whole[size - 4] = '\0';
    }
    date = g_date_time_new_from_iso8601(g_strdelimit(whole, "/", '-'), utc);
    if (date == NULL) {
        return false;
    }
    *ms = g_date_time_to_unix(date) * 1000 +
          (g_date_time_get_microsecond(date) + 500) / 1000;
    return true;
}

bool
job_value_clock(const char *text, int64_t *ms)
{
    static const int64_t seconds[] = {86400, 3600, 60, 1};
    static const char ends[] = "-::";

    *ms = 0;
    for (unsigned i = strchr(text, '-') == NULL; i < 4; i++) {
        size_t size = strspn(text, "0123456789.");
        int64_t part;

        if (text[size] != ends[i] ||
            !job_value_number(text, size, (JobScale){seconds[i], 3}, &part)) {
            return false;
        }
        *ms += part;
        text += size + 1;
    }
    return true;
}
