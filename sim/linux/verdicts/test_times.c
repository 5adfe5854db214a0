/* SPDX-License-Identifier: Apache-2.0 */
/* A test ran between the previous mark and its own. Marks that come together
 * were held back, so their durations are counted backwards from there. */
#include "sim/linux/verdicts/test_times.h"

#include <string.h>

#include "sim/linux/util/suite_progress.h"

/* More than a step of a kernel, and less than a round trip. */
#define TOGETHER (300 * SIM_US)
/* Durations leave out the runner's own work between two tests. */
#define BETWEEN SIM_MS

#define DOTS ".FEsxXuRSIWDN*"

typedef struct Mark {
    SimTime at, duration;
    bool has_duration, is_dot;
    char *title;    /* NULL once it is claimed */
    unsigned owner; /* 1 + the index of its case, or 0 */
} Mark;

struct TestTimes {
    GArray *marks;
    GQueue unclaimed; /* the indexes of the marks with a title */
    size_t dots;      /* those of the open line that have their marks */
    bool lacks_dots;  /* a failure has found no letter */
};

static Mark *
mark_at(const TestTimes *times, unsigned index)
{
    g_assert(index < times->marks->len);
    return &g_array_index(times->marks, Mark, index);
}

void
test_times_mark(TestTimes *times, const char *title, SimTime now)
{
    Mark mark = {.at = now, .title = g_strdup(title)};

    if (title != NULL) {
        g_queue_push_tail(&times->unclaimed,
                          GUINT_TO_POINTER(times->marks->len));
    }
    g_array_append_val(times->marks, mark);
    suite_progress->tests++;
}

void
test_times_duration(TestTimes *times, double seconds)
{
    unsigned count = times->marks->len;
    Mark *mark = count > 0 ? mark_at(times, count - 1) : NULL;

    if (mark != NULL && !mark->has_duration && seconds >= 0 && seconds < 1e6) {
        mark->has_duration = true;
        mark->duration = (SimTime)(seconds * 1e9);
    }
}

void
test_times_dots(TestTimes *times, const char *line, bool whole, SimTime now)
{
    const char *file_end = strstr(line, ".py ");
    const char *dots = file_end != NULL ? file_end + strlen(".py ") : line;
    size_t count = strspn(dots, DOTS);
    const char *rest = dots + count + strspn(dots + count, " ");

    if (count == 0 ||
        (*rest != '\0' && !g_regex_match_simple("^(\\[.*%\\]|\\d+ / .*%\\))$",
                                                rest, G_REGEX_RAW, 0))) {
        return;
    }
    for (; times->dots < count; times->dots++) {
        char dot = dots[times->dots];

        test_times_mark(times, dot == 'F' ? "F" : dot == 'E' ? "E" : NULL, now);
        mark_at(times, times->marks->len - 1)->is_dot = true;
    }
    times->dots = whole ? 0 : count;
}

void
test_times_claim(TestTimes *times, const char *name, unsigned index)
{
    bool is_dot = strcmp(name, "F") == 0 || strcmp(name, "E") == 0;

    for (GList *item = times->unclaimed.head; item != NULL; item = item->next) {
        Mark *mark = mark_at(times, GPOINTER_TO_UINT(item->data));

        if (mark->is_dot == is_dot && g_str_has_suffix(name, mark->title)) {
            g_clear_pointer(&mark->title, g_free);
            mark->owner = index + 1;
            g_queue_delete_link(&times->unclaimed, item);
            return;
        }
    }
    times->lacks_dots |= is_dot;
}

/* Places the marks from @first up to @end, which came together after @from. */
static void
place_group(const TestTimes *times, unsigned first, unsigned end, GArray *cases,
            SimTime from, TestTiming timing)
{
    SimTime at = mark_at(times, end - 1)->at, sum = 0, later = 0;
    bool counts = false;

    for (unsigned i = first; i < end; i++) {
        sum += mark_at(times, i)->duration;
        counts |= mark_at(times, i)->has_duration;
    }
    if (end - first == 1) {
        counts &= from + sum > at + TEST_TIMES_ROUNDING ||
                  from + sum + TEST_TIMES_ROUNDING < at;
    } else if (sum == 0 && end - first == times->marks->len) {
        return;
    }
    for (unsigned i = end; i-- > first; later += mark_at(times, i)->duration) {
        const Mark *mark = mark_at(times, i);
        SimTime margin = TEST_TIMES_ROUNDING + (end - i) * BETWEEN;
        TestCase *one;

        if (mark->owner == 0 || (mark->is_dot && times->lacks_dots) ||
            later > at) {
            continue;
        }
        one = &g_array_index(cases, TestCase, mark->owner - 1);
        if (one->timing != TEST_TIMING_UNKNOWN) {
            continue; /* it had failed before its teardown did */
        }
        one->timing = counts ? TEST_TIMING_ESTIMATED : timing;
        one->began =
            counts ? at - MIN(at, later + mark->duration + margin) : from;
        one->ended = counts ? at - later + MIN(later, BETWEEN) : at;
        one->earliest = MIN(one->earliest, one->ended);
    }
}

void
test_times_place(const TestTimes *times, GArray *cases, bool parallel)
{
    unsigned first = 0;
    SimTime start = 0;

    for (unsigned end = 1; end <= times->marks->len; end++) {
        SimTime at = mark_at(times, end - 1)->at;

        if (end == times->marks->len ||
            mark_at(times, end)->at > at + TOGETHER) {
            place_group(times, first, end, cases, start,
                        parallel ? TEST_TIMING_LOOSE : TEST_TIMING_EXACT);
            first = end;
            start = at;
        }
    }
}

static void
clear_mark(void *mark)
{
    g_free(((Mark *)mark)->title);
}

TestTimes *
test_times_new(void)
{
    TestTimes *times = g_new0(TestTimes, 1);

    times->marks = g_array_new(FALSE, FALSE, sizeof(Mark));
    g_array_set_clear_func(times->marks, clear_mark);
    return times;
}

void
test_times_free(TestTimes *times)
{
    g_array_unref(times->marks);
    g_queue_clear(&times->unclaimed);
    g_free(times);
}
