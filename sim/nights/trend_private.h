/* SPDX-License-Identifier: Apache-2.0 */
/* Shared by the files of trend. */
#ifndef SEEDBED_TREND_PRIVATE_H
#define SEEDBED_TREND_PRIVATE_H

#include "sim/nights/trend.h"
#include "sim/sweep/merge/merge_part.h"

/* Adds the sweeps of night number @night. Call it for the
 * nights in their order. */
void trend_read_night(Trend *trend, unsigned night);
/* Adds the retests of night number @night. */
void trend_read_retests(Trend *trend, unsigned night);
/* Sets the state of each cell, and sorts the rows. */
void trend_judge(Trend *trend);
/* Returns true if the rate @now is far above the rate @then, and chance does
 * not explain it. */
bool trend_has_jumped(TrendRate then, TrendRate now);
/* Adds the halts and the signs of work in @results, which has @runs runs, to
 * @work. On an error, returns false and sets @error. */
bool trend_read_signs(TrendWork *work, Results *results, uint64_t runs,
                      GError **error);
/* If the nodes of @scenario seem to have stopped working in @night, adds a
 * trouble and withdraws the passes of its old plans. Call it for the nights in
 * their order. */
void trend_judge_idle(Trend *trend, TrendScenario *scenario, unsigned night);
/* Adds the alerts of @scenario to all nights. */
void trend_judge_alerts(Trend *trend, const TrendScenario *scenario);

/* Sorts an array of MergePart: merges come first, and the largest of them
 * leads. The next two functions need @parts in this order. */
gint trend_by_size(gconstpointer left, gconstpointer right);
/* Hides the runs of part number @at that a merge before it has, too. @results
 * is its database. Sets *@hidden if no run is left. On an error, returns false
 * and sets @error. */
bool trend_hide_merged(Results *results, const GPtrArray *parts, unsigned at,
                       bool *hidden, GError **error);
/* Adds to @work the runs of @part that repeat no run of an earlier call for
 * @scenario. @results is its database. On an error, returns false and sets
 * @error. */
bool trend_count_fresh(TrendScenario *scenario, const MergePart *part,
                       Results *results, TrendWork *work, GError **error);
/* Adds a trouble if the sweep of part number @at lacks shards or mixes builds.
 * @name is that of its scenario. */
void trend_check_parts(TrendNight *night, const GPtrArray *parts, unsigned at,
                       const char *name);

/* Returns the scenario @name, which is added if it is missing. Borrowed. */
TrendScenario *trend_scenario(Trend *trend, const char *name);
/* Returns the row of @rows that has @key, which is added if it is missing.
 * Borrowed. */
TrendRow *trend_row(const Trend *trend, GPtrArray *rows, const char *key,
                    const char *scenario, const char *signature);
/* Returns true if @plan is an old plan of @scenario, whose name may end with
 * that of its file. */
bool trend_is_plan_of(const TrendRow *plan, const char *scenario);
/* Returns true if the old plan @plan showed the failure @kind. */
bool trend_plan_shows(const TrendRow *plan, const TrendRow *kind);
/* Returns true if the old plan @plan had its old failure in @night. */
bool trend_fails_as_before(const TrendRow *plan, unsigned night);
/* Adds a trouble to @night. Takes @command, which may be NULL. */
void trend_trouble(TrendNight *night, char *command, const char *format, ...)
    G_GNUC_PRINTF(3, 4);

/* An entry of the news of the last night. */
typedef struct TrendNews {
    char *head;          /* "new in raft-chaos, 3 of 1000 runs" */
    const char *text;    /* borrowed, like the next two; NULL: none */
    const char *command; /* likewise */
    const char *folder;  /* likewise */
    const char *stall;   /* RunStall.lines; borrowed; or NULL */
    const char *example; /* a message with the kind `text`; borrowed; or NULL */
    bool good;
    bool known; /* it is shown, but is no news */
} TrendNews;

/* Returns the news of the last night and of unreported ones, the most urgent
 * first. The caller owns the array (of
 * TrendNews). */
GArray *trend_news(const Trend *trend);
/* Returns "2 new, 1 gone" or "no failures" for the last night. The caller owns
 * the text. */
char *trend_headline(const Trend *trend);

/* Returns a line for each difference between the sweeps of @night and those
 * before. A line that is not true of all scenarios names its own. With @seeds,
 * the seeds are included. The caller owns the array. */
GPtrArray *trend_differences(const Trend *trend, unsigned night, bool seeds);

/* The page while it is written. */
typedef struct TrendPage {
    const Trend *trend;
    GString *out;
    const char *folder; /* of the page; an absolute path */
} TrendPage;

/* Adds the table with a row for each scenario. */
void trend_table_overview(const TrendPage *page);
/* Adds the table of all kinds, plans and measures. */
void trend_table(const TrendPage *page);
/* Returns the address of the report in the run folder @folder, or NULL if it
 * has none or is NULL. The caller owns the text, which needs no escaping. */
char *trend_page_link(const TrendPage *page, const char *folder);

/* Adds the troubles of the test @name in @folder to @night. On an error,
 * returns false and sets @error. A plugin sets it before main(); may be
 * NULL. */
typedef bool (*TrendReadTest)(TrendNight *night, const char *folder,
                              const char *name, GError **error);
extern TrendReadTest trend_read_test;

#endif
