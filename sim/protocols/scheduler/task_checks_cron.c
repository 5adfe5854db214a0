/* SPDX-License-Identifier: Apache-2.0 */
/* The model takes its times from cron_next(), as the scheduler does. This file
 * judges that function: it reads the texts on its own, and tries each second.
 * The scheduler has accepted the texts, so they are well-formed. */
#include <inttypes.h>
#include <stdlib.h>

#include "nodes/scheduler/cron.h"
#include "sim/protocols/scheduler/task_checks_private.h"

#define HORIZON 60 /* seconds in which no time may be left out */
#define DAY     TIME_ZONE_DAY

typedef struct Calendar {
    uint64_t values[CRON_FIELDS]; /* bit n for the value n */
    bool starred[CRON_FIELDS];
    const TaskZone *zone;
    int64_t standard, summer; /* the rule's offsets: seconds ahead of UTC */
    char *changes;            /* the rule's two dates, or NULL */
} Calendar;

static int64_t
read_value(char **at)
{
    static const char names[] =
        "sun mon tue wed thu fri sat --- jan feb mar apr may jun jul aug sep "
        "oct nov dec ";

    for (int i = 0; names[4 * i] != '\0'; i++) {
        if (g_ascii_strncasecmp(*at, names + 4 * i, 3) == 0) {
            *at += 3;
            return i > 7 ? i - 7 : i;
        }
    }
    return strtol(*at, at, 10);
}

static char *
read_field(Calendar *calendar, unsigned field, char *at)
{
    static const int64_t lasts[] = {59, 59, 23, 31, 12, 6};

    calendar->starred[field] = *at == '*';
    do {
        bool all = *at == '*';
        int64_t low =
            all ? field == CRON_DAY || field == CRON_MONTH : read_value(&at);
        int64_t high = all || *at == '/' ? MAX(low, lasts[field]) : low;
        int64_t step = 1;

        at += all;
        if (*at == '-') {
            at++;
            high = read_value(&at);
            high += high < low ? 7 : 0; /* a range that ends on Sunday */
        }
        if (*at == '/') {
            step = strtol(at + 1, &at, 10);
        }
        for (; low <= high; low += step) {
            calendar->values[field] |=
                UINT64_C(1) << (field == CRON_WEEKDAY ? low % 7 : low);
        }
    } while (*at == ',' && ++at);
    return at;
}

static int64_t
read_clock(char **at)
{
    int64_t sign = **at == '-' ? -1 : 1;
    int64_t seconds = labs(strtol(*at, at, 10)) * 3600;

    for (int64_t unit = 60; **at == ':'; unit = 1) {
        seconds += strtol(*at + 1, at, 10) * unit;
    }
    return sign * seconds;
}

static char *
skip_name(char *at)
{
    return *at == '<' ? strchr(at, '>') + 1 : at + strcspn(at, "+-,0123456789");
}

static GDate
date_of(int64_t local)
{
    GDate date = {0};

    g_date_set_julian(&date, (guint32)((local + TIME_ZONE_1970 * DAY) / DAY));
    return date;
}

/* Reads a date of a rule after its comma. Returns its local time in @year. */
static int64_t
read_change(char **at, GDateYear year)
{
    char form = *++*at;
    int64_t number = strtol(*at + (form == 'M' || form == 'J'), at, 10);
    int64_t time = 2 * 3600;
    GDate date = {0};

    if (form == 'M') {
        int64_t week = strtol(*at + 1, at, 10);
        int64_t weekday = strtol(*at + 1, at, 10);

        for (GDateDay day = 1;
             week > 0 && g_date_valid_dmy(day, (GDateMonth)number, year);
             day++) {
            GDate next = {0};

            g_date_set_dmy(&next, day, (GDateMonth)number, year);
            if (g_date_get_weekday(&next) % 7 == weekday) {
                date = next;
                week--;
            }
        }
    } else {
        g_date_set_dmy(&date, 1, G_DATE_JANUARY, year);
        number -= form == 'J' && !(g_date_is_leap_year(year) && number >= 60);
        g_date_add_days(&date, (guint)number);
    }
    if (**at == '/') {
        ++*at;
        time = read_clock(at);
    }
    return ((int64_t)g_date_get_julian(&date) - TIME_ZONE_1970) * DAY + time;
}

/* Returns the offset at @time. Stores the time of the last change in @since. */
static int64_t
offset_at(const Calendar *calendar, int64_t time, int64_t *since)
{
    const TaskZone *zone = calendar->zone;
    int64_t offset = calendar->standard, latest = INT64_MIN;
    GDate date = date_of(time);

    *since = INT64_MIN;
    for (size_t i = 0; zone != NULL && i < zone->n_ends; i++) {
        if (time < (int64_t)zone->ends[i]) {
            return zone->offsets[i];
        }
        *since = (int64_t)zone->ends[i];
    }
    for (int year = -2; calendar->changes != NULL && year <= 1; year++) {
        int64_t offsets[] = {calendar->standard, calendar->summer};
        char *at = calendar->changes;

        for (unsigned i = 0; i < 2; i++) {
            int64_t change =
                read_change(&at, (GDateYear)(g_date_get_year(&date) + year)) -
                offsets[i];

            if (latest <= change && change <= time) {
                latest = change;
                offset = offsets[1 - i];
            }
        }
    }
    *since = MAX(*since, latest);
    return offset;
}

static bool
has(const Calendar *calendar, unsigned field, int64_t value)
{
    g_assert(value >= 0 && value < 64);
    return (calendar->values[field] >> value & 1) != 0;
}

static bool
matches(const Calendar *calendar, int64_t local)
{
    int64_t second = (local + TIME_ZONE_1970 * DAY) % DAY;
    GDate date = date_of(local);
    unsigned days = has(calendar, CRON_DAY, g_date_get_day(&date)) +
                    has(calendar, CRON_WEEKDAY, g_date_get_weekday(&date) % 7);

    return has(calendar, CRON_SECOND, second % 60) &&
           has(calendar, CRON_MINUTE, second / 60 % 60) &&
           has(calendar, CRON_HOUR, second / 3600) &&
           has(calendar, CRON_MONTH, g_date_get_month(&date)) &&
           days >
               (calendar->starred[CRON_DAY] || calendar->starred[CRON_WEEKDAY]);
}

/* Returns the first time from @first to @last at which the cron fires, or 0. */
static int64_t
first_time(const Calendar *calendar, int64_t first, int64_t last)
{
    bool fixed =
        !calendar->starred[CRON_MINUTE] && !calendar->starred[CRON_HOUR];
    int64_t since, before, offset = offset_at(calendar, last, &since);
    int64_t shown = INT64_MIN; /* the highest local time so far */

    if (since > first) {
        int64_t found = first_time(calendar, first, since - 1);

        if (found != 0) {
            return found;
        }
        first = since;
    }
    for (int64_t change = since; change > first - 3 * DAY; change = before) {
        int64_t local = change - 1 + offset_at(calendar, change - 1, &before);

        shown = MAX(shown, local);
    }
    for (int64_t time = first; time <= last; time++) {
        int64_t local = time + offset;

        /* A fixed cron makes up for skipped times, and repeats none. */
        for (int64_t tried = !fixed          ? local
                             : time == since ? shown + 1
                                             : MAX(shown + 1, local);
             tried <= local; tried++) {
            if (matches(calendar, tried)) {
                return time;
            }
        }
    }
    return 0;
}

static Calendar
read_calendar(const TaskSpec *spec)
{
    Calendar calendar = {.zone = spec->zone};
    char *at = spec->cron + strspn(spec->cron, " \t");
    unsigned count = 0;

    for (const char *word = at; *word != '\0'; count++) {
        word += strcspn(word, " \t");
        word += strspn(word, " \t");
    }
    calendar.values[CRON_SECOND] = count < CRON_FIELDS;
    for (unsigned field = CRON_FIELDS - count; field < CRON_FIELDS; field++) {
        at = read_field(&calendar, field, at);
        at += strspn(at, " \t");
    }
    if (spec->zone != NULL) {
        at = skip_name(spec->zone->rule);
        calendar.standard = -read_clock(&at);
    }
    if (*at != '\0') {
        at = skip_name(at);
        calendar.summer =
            *at == ',' ? calendar.standard + 3600 : -read_clock(&at);
        calendar.changes = at;
    }
    return calendar;
}

void
ledger_cron_judge(Ledger *ledger, const LedgerTask *task, NodeId leader)
{
    int64_t now = (int64_t)(ledger->model->wall / SIM_S), next, found;
    Calendar calendar;
    Cron cron;

    if (task->spec->cron[0] == '@') {
        return;
    }
    cron_parse(&cron, task->spec->cron, task->spec->zone);
    next = (int64_t)(cron_next(&cron, ledger->model->wall) / SIM_S);
    calendar = read_calendar(task->spec);
    found = first_time(&calendar, now + 1, now + HORIZON);
    if (found == 0 && next > now + HORIZON) {
        found = next == SIM_NEVER / SIM_S ? next
                                          : first_time(&calendar, next, next);
    }
    if (found != next) {
        ledger_violate(ledger, "task-cron", leader,
                       "after second %" PRId64 ", cron %" PRIu64
                       " has a wrong next time, %" PRId64 ": '%s' in %s",
                       now, task->id, next, task->spec->cron,
                       calendar.zone != NULL ? calendar.zone->rule : "UTC");
    }
}
