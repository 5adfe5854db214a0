/* SPDX-License-Identifier: Apache-2.0 */
/* Writes metrics.csv, roles.csv, operations.csv and faults.csv. */
#include <inttypes.h>
#include <string.h>

#include "sim/metrics/metrics_private.h"
#include "sim/scenario/nemesis.h"

/* A removed leader is shown as a leader until it has handed over. */
static unsigned
shown_role(const NodeState *state)
{
    if (state->exited) {
        return ROLE_DOWN;
    }
    return state->outside && state->role < ROLE_LEADER ? ROLE_OUTSIDE
                                                       : state->role;
}

void
metrics_end_role(Metrics *metrics, NodeId node)
{
    const NodeState *state = &metrics->nodes[node];

    if (metrics->roles != NULL && metrics->now > state->since) {
        fprintf(whole_file_stream(metrics->roles),
                "%" PRIu32 ",%u,%" PRIu64 ",%" PRIu64 ",%" PRIu64 "\n", node,
                shown_role(state), state->term, state->since, metrics->now);
    }
}

void
metrics_write_operation(Metrics *metrics, const Operation *operation,
                        unsigned outcome, uint64_t process)
{
    if (metrics->operations_file != NULL) {
        const ClientGroup *group =
            metrics->scenario != NULL
                ? scenario_client_group(metrics->scenario, operation->client)
                : NULL;

        fprintf(whole_file_stream(metrics->operations_file),
                "%" PRIu64 ",%" PRIu64 ",%u,%" PRIu64 ",%" PRIu64 ",%s\n",
                operation->invoked_at, metrics->now, outcome,
                operation->operation, process,
                group != NULL && group->region != NULL ? group->region : "");
    }
}

void
metrics_end_row(Metrics *metrics)
{
    FILE *file = whole_file_stream(metrics->rows);
    const Counts *row = &metrics->row;
    GArray *oldest;

    fprintf(file, "%" PRIu64 ",%" PRIu64 ",%" PRIu64 ",%" PRIu64 ",",
            metrics->row_end - metrics->interval, row->outcome[OUTCOME_OK],
            row->outcome[OUTCOME_FAIL], row->outcome[OUTCOME_INFO]);
    if (metrics->window->count > 0) {
        fprintf(file, "%" PRIu64 ",%" PRIu64,
                histogram_quantile(metrics->window, 500000),
                histogram_quantile(metrics->window, 990000));
    } else {
        fputc(',', file);
    }
    fprintf(file, ",%" PRIu64 ",%" PRIu64 ",%" PRIu64 ",%" PRIu64 ",%" PRIu64,
            row->sent, row->delivered, row->dropped, row->bytes_sent,
            metrics->term_max);
    for (NodeId node = 1; node <= metrics->node_count; node++) {
        fprintf(file, ",%u", shown_role(&metrics->nodes[node]));
    }
    fputc('\n', file);
    memset(&metrics->row, 0, sizeof metrics->row);
    metrics->row_end += metrics->interval;
    metrics->row_count++;
    /* The next row replaces the oldest one. */
    oldest = metrics->window_rows[metrics->row_count % WINDOW_ROWS];
    for (guint i = 0; i < oldest->len; i++) {
        histogram_remove(metrics->window, g_array_index(oldest, uint64_t, i));
    }
    g_array_set_size(oldest, 0);
}

void
metrics_write_bands(Metrics *metrics)
{
    for (guint i = 0; i < metrics->bands->len; i++) {
        const FaultBand *band = &g_array_index(metrics->bands, FaultBand, i);
        size_t kind = strcspn(band->text, " :");
        SimTime end = MIN(band->end, metrics->now);

        profile_fault(metrics->profile, fault_kind_name(band->kind),
                      band->start, end);
        if (metrics->faults_file != NULL) {
            fprintf(whole_file_stream(metrics->faults_file),
                    "%" PRIu64 ",%.*s,%" PRIu64 ",%" PRIu64 ",%s,%s\n",
                    band->line, (int)kind, band->text, band->start, end,
                    band->text + kind + strspn(band->text + kind, " :"),
                    nemesis_of(band->kind));
        }
    }
}

bool
metrics_open_files(Metrics *metrics, const char *folder, GError **error)
{
    const struct {
        WholeFile **file;
        const char *name, *header;
    } files[] = {
        {&metrics->rows, "metrics.csv",
         "at_ns,ok,fail,info,latency_p50_ns,latency_p99_ns,sent,delivered,"
         "dropped,sent_bytes,term"},
        {&metrics->roles, "roles.csv", "node,role,term,start_ns,end_ns\n"},
        {&metrics->operations_file, "operations.csv",
         "invoke_ns,end_ns,outcome,operation,process,region\n"},
        {&metrics->faults_file, "faults.csv",
         "line,kind,start_ns,end_ns,whom,package\n"},
    };

    for (unsigned i = 0; i < G_N_ELEMENTS(files); i++) {
        g_autofree char *path = g_build_filename(folder, files[i].name, NULL);

        *files[i].file = whole_file_new(path, error);
        if (*files[i].file == NULL) {
            return false;
        }
        fputs(files[i].header, whole_file_stream(*files[i].file));
    }
    for (NodeId node = 1; node <= metrics->node_count; node++) {
        fprintf(whole_file_stream(metrics->rows), ",role_n%" PRIu32, node);
    }
    fputc('\n', whole_file_stream(metrics->rows));
    return true;
}
