/* SPDX-License-Identifier: Apache-2.0 */
/* Shares are means over columns of time. */
#include "sim/report/report_others.h"

#define COLUMNS 200u
#define LEAST   0.15 /* a smaller share is drawn this high, to stay visible */

/* The reasons for a row. Among equal nodes, the number of roles decides. */
#define VIOLATED (UINT64_C(1) << 62)
#define LED      (UINT64_C(1) << 61)
#define HIT      (UINT64_C(1) << 60)

static void
choose(const ReportData *data, bool *shown)
{
    g_autofree uint64_t *scores = g_new0(uint64_t, data->node_count + 1);
    JsonNode *violations = json_read_member(data->run, "violations");
    uint64_t node = json_read_count(json_read_item(violations, 0), "node");

    scores[node <= data->node_count ? node : 0] |= VIOLATED;
    for (unsigned i = 0; i < data->faults->len; i++) {
        const char *whom = g_array_index(data->faults, ReportFault, i).whom;

        node = whom[0] == 'n' ? g_ascii_strtoull(whom + 1, NULL, 10) : 0;
        scores[node <= data->node_count ? node : 0] |= HIT;
    }
    for (unsigned i = 0; i < data->roles->len; i++) {
        const ReportRole *role = &g_array_index(data->roles, ReportRole, i);

        scores[role->node]++;
        scores[role->node] |= role->role == REPORT_ROLE_LEADER ? LED : 0;
    }
    for (unsigned i = 0; i < REPORT_OTHERS_SHOWN; i++) {
        NodeId best = 0;

        for (NodeId id = 1; id <= data->node_count; id++) {
            best = !shown[id] && (best == 0 || scores[id] > scores[best])
                       ? id
                       : best;
        }
        shown[best] = true;
    }
}

/* Appends the shares of one column. Each continues the @last one of its role if
 * they are equal. */
static void
stack(GArray *shares, ReportShare share, const double *times, unsigned *last)
{
    double total = 0, tops[REPORT_ROLE_COUNT + 1] = {0};

    for (unsigned role = 0; role < REPORT_ROLE_COUNT; role++) {
        total += times[role];
    }
    for (unsigned role = 0; role < REPORT_ROLE_COUNT; role++) {
        tops[role + 1] =
            tops[role] +
            (times[role] > 0 ? MAX(times[role] / total, LEAST) : 0);
    }
    for (unsigned role = 0; total > 0 && role < REPORT_ROLE_COUNT; role++) {
        ReportShare *old =
            last[role] > 0 ? &g_array_index(shares, ReportShare, last[role] - 1)
                           : NULL;

        share.role = role;
        share.low = (unsigned)(tops[role] / tops[REPORT_ROLE_COUNT] * 100);
        share.high = (unsigned)(tops[role + 1] / tops[REPORT_ROLE_COUNT] * 100);
        if (old != NULL && old->end == share.start && old->low == share.low &&
            old->high == share.high) {
            old->end = share.end;
        } else if (share.low < share.high) {
            last[role] = g_array_append_val(shares, share)->len;
        }
    }
}

GArray *
report_others(const ReportData *data, bool *shown)
{
    GArray *shares = g_array_new(FALSE, FALSE, sizeof(ReportShare));
    double times[COLUMNS][REPORT_ROLE_COUNT] = {0};
    unsigned last[REPORT_ROLE_COUNT] = {0};
    SimTime width = data->end / COLUMNS + 1;

    g_assert(data->node_count > REPORT_OTHERS_SHOWN);
    choose(data, shown);
    for (unsigned i = 0; i < data->roles->len; i++) {
        const ReportRole *role = &g_array_index(data->roles, ReportRole, i);
        SimTime end = MIN(role->end, data->end);

        /* Each node is down for the first nanosecond. */
        for (SimTime at = MAX(role->start, 1), stop;
             at < end && !shown[role->node]; at = stop) {
            stop = at + MIN(end - at, width - at % width);
            times[at / width][role->role] += (double)(stop - at);
        }
    }
    for (unsigned i = 0; i < COLUMNS; i++) {
        stack(shares,
              (ReportShare){.start = i * width,
                            .end = MIN((i + 1) * width, data->end)},
              times[i], last);
    }
    return shares;
}
