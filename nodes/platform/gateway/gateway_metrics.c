/* SPDX-License-Identifier: Apache-2.0 */
/* "cluster.status" and "telemetry.metrics" in the text format of Prometheus.
 * Both are read at this node, so they need no quorum. */
#include <inttypes.h>

#include "nodes/platform/gateway/gateway.h"
#include "proto/call.pb-c.h"
#include "proto/telemetry.pb-c.h"

#define FAMILY(name, type, help)                                               \
    "# HELP seedbed_" name " " help "\n# TYPE seedbed_" name " " type "\n"
#define SINGLE(name, type, help)                                               \
    FAMILY(name, type, help) "seedbed_" name " %" PRIu64 "\n"

static void
add_status(GString *page, const Seedbed__Call__Status *status)
{
    g_string_append_printf(
        page,
        SINGLE("leader", "gauge", "The node that leads, or 0.")
            SINGLE("term", "gauge", "The term of Raft.")
                SINGLE("applied_index", "gauge", "The last applied entry.")
                    SINGLE("memory_bytes", "gauge", "Of tables and calls.")
                        SINGLE("calls", "gauge", "Calls under way.") SINGLE(
                            "shed_total", "counter", "Calls refused as busy."),
        (uint64_t)status->leader, status->term, status->applied,
        status->memory_used, status->calls, status->shed);
    g_string_append(page, FAMILY("table_rows", "gauge", "Rows of a table."));
    for (size_t i = 0; i < status->n_tables; i++) {
        g_string_append_printf(
            page, "seedbed_table_rows{table=\"%s\"} %" PRIu64 "\n",
            status->tables[i]->name, status->tables[i]->rows);
    }
}

/* @start ends within the labels. A key may have any characters, so all but
 * letters, digits and "_" become hexadecimal. */
static void
add_sample(GString *page, const char *start, const Telemetry__Series *series,
           int64_t value)
{
    g_string_append_printf(page, "seedbed_telemetry_%sname=\"%s\"", start,
                           series->name);
    for (size_t i = 0; i < series->n_labels; i++) {
        g_string_append(page, ",label_");
        for (const char *at = series->labels[i]->key; *at != '\0'; at++) {
            bool plain = g_ascii_isalnum(*at) || (*at == '_' && at[1] != '_' &&
                                                  !g_ascii_isdigit(at[1]));

            g_string_append_printf(page, plain ? "%c" : "_0%02x", (uint8_t)*at);
        }
        g_string_append(page, "=\"");
        for (const char *at = series->labels[i]->value; *at != '\0'; at++) {
            g_string_append(page, strchr("\\\"\n", *at) != NULL ? "\\" : "");
            g_string_append_c(page, *at == '\n' ? 'n' : *at);
        }
        g_string_append_c(page, '"');
    }
    g_string_append_printf(page, "} %" PRId64 "\n", value);
}

static void
add_telemetry(GString *page, const Telemetry__Metrics *metrics)
{
    static const char *const families[] = {
        FAMILY("telemetry_total", "counter", "Counters of the cluster."),
        FAMILY("telemetry_value", "gauge", "Gauges of the cluster."),
        FAMILY("telemetry_samples", "summary", "Histograms of the cluster.")};
    static const char *const starts[] = {"total{", "value{", "samples_sum{"};

    for (unsigned kind = 0; kind < G_N_ELEMENTS(families); kind++) {
        g_string_append(page, families[kind]);
        for (size_t i = 0; i < metrics->n_series; i++) {
            const Telemetry__Series *one = metrics->series[i];

            if (one->kind != kind) {
                continue;
            }
            add_sample(page, starts[kind], one, one->value);
            if (kind == TELEMETRY__KIND__HISTOGRAM) {
                add_sample(page, "samples_count{", one, (int64_t)one->count);
                add_sample(page, "samples{quantile=\"0.5\",", one, one->p50);
                add_sample(page, "samples{quantile=\"0.99\",", one, one->p99);
            }
        }
    }
}

/* Gets the status, and then the telemetry. That service may be switched off. */
static void
on_done(void *context, const FrontAnswer *answer, Effects *fx)
{
    GatewayClient *client = context;
    g_autofree char *first = g_steal_pointer(&client->metrics);
    g_autoptr(GString) page = g_string_new(first);
    const void *message;

    client->call = NULL;
    gateway_enter(client->gateway, fx);
    message = answer->code != NULL
                  ? NULL
                  : gateway_read(client->gateway,
                                 first ? &telemetry__metrics__descriptor
                                       : &seedbed__call__status__descriptor,
                                 answer->body);
    if (first == NULL && message != NULL) {
        add_status(page, message);
        client->metrics = g_strdup(page->str);
        client->call =
            front_call(client->gateway->front,
                       &(FrontRequest){"telemetry.metrics", .stale = true},
                       on_done, client);
        return;
    }
    if (message != NULL) {
        add_telemetry(page, message);
    }
    web_answer(
        client->connection,
        message != NULL || (first != NULL &&
                            g_strcmp0(answer->code, "unknown_operation") == 0)
            ? 200
            : 503,
        "Content-Type: text/plain; version=0.0.4\r\n", slice_text(page->str));
}

void
gateway_metrics(GatewayClient *client)
{
    client->call = front_call(client->gateway->front,
                              &(FrontRequest){"cluster.status", .stale = true},
                              on_done, client);
}
