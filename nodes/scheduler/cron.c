/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the fields into bit sets, and searches day by day. */
#include "nodes/scheduler/cron.h"

#include <string.h>

#include "nodes/quantity.h"

#define DAY            TIME_ZONE_DAY
#define YEAR_1_TO_1970 ((TIME_ZONE_1970 - 1) * DAY) /* seconds */
/* February 29 may take 40 years to fall on the same weekday again. */
#define DAYS_SEARCHED (INT64_C(41) * 366)

typedef struct Field {
    unsigned low, high;
    const char *names; /* three letters for each value */
    const char *mistake;
} Field;

#define FORMS ", in the forms *, A, A-B, */STEP and A-B/STEP with commas"

static const Field fields[CRON_FIELDS] = {
    {0, 59, "", "--cron: expected seconds from 0 to 59" FORMS},
    {0, 59, "", "--cron: expected minutes from 0 to 59" FORMS},
    {0, 23, "", "--cron: expected hours from 0 to 23" FORMS},
    {1, 31, "", "--cron: expected days from 1 to 31" FORMS},
    {1, 12, "janfebmaraprmayjunjulaugsepoctnovdec",
     "--cron: expected months from 1 to 12 or jan to dec" FORMS},
    {0, 7, "sunmontuewedthufrisat",
     "--cron: expected weekdays from 0 to 7 or sun to sat" FORMS},
};

static const char *const shorthands[][2] = {
    {"@hourly", "0 * * * *"},   {"@daily", "0 0 * * *"},
    {"@midnight", "0 0 * * *"}, {"@weekly", "0 0 * * 0"},
    {"@monthly", "0 0 1 * *"},  {"@yearly", "0 0 1 1 *"},
    {"@annually", "0 0 1 1 *"}};

static bool
skip(const char **at, char wanted)
{
    bool found = **at == wanted;

    *at += found;
    return found;
}

static bool
read_value(const char **at, const Field *field, unsigned *value)
{
    const char *start = *at;

    for (size_t i = 0; field->names[3 * i] != '\0'; i++) {
        if (g_ascii_strncasecmp(*at, field->names + 3 * i, 3) == 0) {
            *at += 3;
            *value = field->low + (unsigned)i;
            return true;
        }
    }
    for (*value = 0; g_ascii_isdigit(**at) && *value <= field->high; ++*at) {
        *value = *value * 10 + (unsigned)(**at - '0');
    }
    return *at != start && *value >= field->low && *value <= field->high;
}

/* Returns the values in the text @at, or 0 if it is wrong. */
static uint64_t
read_field(const char *at, const Field *field)
{
    const Field steps = {1, field->high + 1, "", NULL};
    uint64_t values = 0;

    do {
        unsigned low = field->low, high = field->high, step = 1;

        if (!skip(&at, '*')) {
            if (!read_value(&at, field, &low)) {
                return 0;
            }
            /* Sunday is also 7, but mon/2 ends with the week. */
            high = *at != '/'                       ? low
                   : field == &fields[CRON_WEEKDAY] ? MAX(low, 6)
                                                    : high;
            if (skip(&at, '-') && !read_value(&at, field, &high)) {
                return 0;
            }
        }
        if (field == &fields[CRON_WEEKDAY] && low > 0 && high == 0) {
            high = 7; /* sat-sun */
        }
        if (low > high || (skip(&at, '/') && !read_value(&at, &steps, &step))) {
            return 0;
        }
        for (; low <= high; low += step) {
            values |= UINT64_C(1) << low;
        }
    } while (skip(&at, ','));
    return *at == '\0' ? values : 0;
}

static const char *
read_fields(Cron *cron, const char *text)
{
    g_auto(GStrv) parts = g_strsplit_set(text, " \t", -1);
    const char *all[CRON_FIELDS + 2] = {"0"}, **words;
    const TaskZone *zone = cron->zone.source;
    unsigned count = 0;

    for (unsigned i = 0; parts[i] != NULL && count <= CRON_FIELDS; i++) {
        if (parts[i][0] != '\0') {
            all[++count] = parts[i];
        }
    }
    if (count != CRON_FIELDS && count != CRON_FIELDS - 1) {
        return "--cron: expected five fields such as '30 2 * * mon', or a form "
               "such as @daily or '@every 10 s'";
    }
    words = all + (count == CRON_FIELDS);
    for (unsigned i = 0; i < CRON_FIELDS; i++) {
        cron->fields[i] = read_field(words[i], &fields[i]);
        if (cron->fields[i] == 0) {
            return fields[i].mistake;
        }
    }
    cron->fields[CRON_WEEKDAY] |= (cron->fields[CRON_WEEKDAY] & 1) << 7;
    cron->either = words[CRON_DAY][0] != '*' && words[CRON_WEEKDAY][0] != '*';
    cron->fixed = words[CRON_MINUTE][0] != '*' && words[CRON_HOUR][0] != '*';
    /* Before the first listed change of a zone, no time is ever skipped. */
    return cron_next(cron, zone != NULL && zone->n_ends > 0
                               ? zone->ends[0] * SIM_S
                               : 0) == SIM_NEVER
               ? "--cron: there is no such date"
               : NULL;
}

const char *
cron_parse(Cron *cron, const char *text, const TaskZone *zone)
{
    *cron = (Cron){0};
    if (zone != NULL && !time_zone_parse(&cron->zone, zone)) {
        return "--cron: expected the time zone as a rule such as "
               "CET-1CEST,M3.5.0,M10.5.0/3; only seedbed-cluster reads the "
               "files of zones";
    }
    if (g_str_has_prefix(text, "@every ")) {
        if (zone != NULL) {
            return "--cron: @every has no time zone";
        }
        return quantity_duration(text + strlen("@every "), &cron->every,
                                 NULL) &&
                       cron->every >= 100 * SIM_MS &&
                       cron->every <= SIM_S * DAY * 366
                   ? NULL
                   : "--cron: expected a duration from 100 ms to 366 d after "
                     "@every";
    }
    for (size_t i = 0; i < G_N_ELEMENTS(shorthands); i++) {
        if (strcmp(text, shorthands[i][0]) == 0) {
            text = shorthands[i][1];
        }
    }
    return read_fields(cron, text);
}

static bool
has(const Cron *cron, unsigned field, int64_t value)
{
    return (cron->fields[field] >> value & 1) != 0;
}

static bool
has_date(const Cron *cron, uint32_t julian)
{
    bool day, weekday;
    GDate date;

    g_date_clear(&date, 1);
    g_date_set_julian(&date, julian);
    day = has(cron, CRON_DAY, g_date_get_day(&date));
    weekday = has(cron, CRON_WEEKDAY, g_date_get_weekday(&date));
    return has(cron, CRON_MONTH, g_date_get_month(&date)) &&
           (cron->either ? day || weekday : day && weekday);
}

/* Returns the first matching local time from @from on. If there is none before
 * @until, returns @until or a later time. */
static int64_t
search(const Cron *cron, int64_t from, int64_t until)
{
    int64_t second = from + YEAR_1_TO_1970;

    while (second < until + YEAR_1_TO_1970) {
        if (!has_date(cron, (uint32_t)(second / DAY + 1))) {
            second += DAY - second % DAY;
        } else if (!has(cron, CRON_HOUR, second % DAY / 3600)) {
            second += 3600 - second % 3600;
        } else if (!has(cron, CRON_MINUTE, second / 60 % 60)) {
            second += 60 - second % 60;
        } else if (!has(cron, CRON_SECOND, second % 60)) {
            second++;
        } else {
            break;
        }
    }
    return second - YEAR_1_TO_1970;
}

SimTime
cron_next(const Cron *cron, SimTime time)
{
    int64_t first = (int64_t)(time / SIM_S) + 1;
    int64_t last =
        MIN(first + DAYS_SEARCHED * DAY, (int64_t)(SIM_NEVER / SIM_S));
    int64_t passed = -YEAR_1_TO_1970; /* the clock has shown all times before */

    if (cron->every != 0) {
        return time < SIM_NEVER - cron->every
                   ? time - time % cron->every + cron->every
                   : SIM_NEVER;
    }
    /* Each turn has one offset. A recent change may still repeat times. */
    for (int64_t at = first - 3 * DAY, until; at < last; at = until) {
        int64_t offset = time_zone_offset(&cron->zone, at, &until);
        int64_t from = cron->fixed ? passed : at + offset, found;

        until = MIN(until, last);
        found = search(cron, at < first ? MAX(from, first + offset) : from,
                       until + offset);
        if (found < until + offset) {
            return (SimTime)MAX(found - offset, at) * SIM_S;
        }
        passed = MAX(passed, until + offset);
    }
    return SIM_NEVER;
}
