/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the line at which each script waits, and the metrics of all. */
#include "sim/protocols/scripts/script_checks.h"

#include <inttypes.h>
#include <string.h>

#include "nodes/probes.h"
#include "nodes/scripts/runtime.h"
#include "nodes/scripts/modules/script_operation.h"
#include "sim/util/histogram.h"

#define SCRIPT_METRICS_MAX 128u
#define CHECK              "script-error"

typedef struct ScriptMetric {
    char name[METRICS_NAME_SIZE];
    uint64_t value;
    const Histogram *times; /* NULL, or the metric is a quantile of these */
    unsigned ppm;
} ScriptMetric;

typedef struct ScriptChecks {
    Checks *checks;
    GPtrArray *places;  /* by host: where its script waits, or NULL */
    GPtrArray *metrics; /* ScriptMetric, in the order of their first use */
    GHashTable *by_name;
    GHashTable *times; /* Histogram, by the prefix of its metrics */
    char *traceback;   /* of the first error, or NULL */
} ScriptChecks;

void
script_checks_metric(void *family, NodeId host, const char *name,
                     uint64_t value, bool add)
{
    ScriptChecks *self = family;
    ScriptMetric *metric = g_hash_table_lookup(self->by_name, name);
    const char *wrong =
        metric != NULL ? NULL
        : !criterion_is_metric_name(name)
            ? "expected a name of at most 63 of a-z, 0-9 and _"
        : criterion_knows(name) || g_str_has_prefix(name, "faults_")
            ? "Seedbed has one of this name; choose another"
        : self->metrics->len == SCRIPT_METRICS_MAX
            ? "expected at most 128 different ones"
            : NULL;

    if (wrong != NULL) {
        checks_violate(self->checks, CHECK, host, "metric '%s': %s", name,
                       wrong);
        return;
    }
    if (metric == NULL) {
        metric = g_new0(ScriptMetric, 1);
        g_strlcpy(metric->name, name, sizeof(metric->name));
        g_ptr_array_add(self->metrics, metric);
        g_hash_table_insert(self->by_name, metric->name, metric);
    }
    /* Databases of sweeps have signed numbers. */
    value = MIN(value, INT64_MAX) + (add ? metric->value : 0);
    metric->value = MIN(value, INT64_MAX);
}

static void
add_time(ScriptChecks *self, NodeId host, const char *prefix, uint64_t time)
{
    static const struct {
        const char *suffix;
        unsigned ppm;
    } quantiles[] = {
        {"_p50_ns", 500000}, {"_p99_ns", 990000}, {"_max_ns", 1000000}};
    Histogram *times = g_hash_table_lookup(self->times, prefix);
    bool fresh = times == NULL;

    for (unsigned i = 0; fresh && i < G_N_ELEMENTS(quantiles); i++) {
        g_autofree char *name = g_strconcat(prefix, quantiles[i].suffix, NULL);
        ScriptMetric *metric;

        script_checks_metric(self, host, name, 0, false);
        metric = g_hash_table_lookup(self->by_name, name);
        if (metric == NULL) {
            return; /* the run is violated */
        }
        if (times == NULL) {
            times = g_new0(Histogram, 1);
            g_hash_table_insert(self->times, g_strdup(prefix), times);
        }
        metric->times = times;
        metric->ppm = quantiles[i].ppm;
    }
    histogram_add(times, MIN(time, INT64_MAX));
}

/* Takes @place, which may be NULL. */
static void
set_place(ScriptChecks *self, NodeId host, char *place)
{
    if (host >= self->places->len) {
        g_ptr_array_set_size(self->places, (int)host + 1);
    }
    g_free(self->places->pdata[host]);
    self->places->pdata[host] = place;
}

/* Returns @bytes as lines of valid text. The caller owns it. */
static char *
clean_text(Slice bytes)
{
    char *text = g_utf8_make_valid(
        bytes.size > 0 ? (const char *)bytes.data : "", (gssize)bytes.size);

    for (char *at = text; *at != '\0'; at++) {
        *at = g_ascii_iscntrl(*at) && *at != '\n' ? (char)' ' : *at;
    }
    return text;
}

void
script_checks_fail(void *family, const char *check, NodeId host, Slice error)
{
    ScriptChecks *self = family;
    g_autofree char *text = clean_text(error);

    checks_violate(self->checks, check, host, "%.*s", (int)strcspn(text, "\n"),
                   text);
    if (self->traceback == NULL && strchr(text, '\n') != NULL) {
        self->traceback = g_strdup(strchr(text, '\n'));
    }
}

static void
on_probe(ScriptChecks *self, NodeId host, const Effect *probe)
{
    const uint64_t *values = probe->probe.values;
    g_autofree char *text = clean_text(record_payload(probe));

    switch (values[1]) {
    case PROBE_SCRIPT_WAITS:
        set_place(self, host, g_strdup_printf("%s:%" PRIu64, text, values[0]));
        break;
    case PROBE_SCRIPT_FINISHED:
        set_place(self, host, NULL);
        break;
    case PROBE_SCRIPT_ERROR:
        script_checks_fail(self, CHECK, host, record_payload(probe));
        break;
    case SCRIPT_OPERATION_TIME:
        add_time(self, host, text, values[0]);
        break;
    default:
        script_checks_metric(self, host, text, values[0],
                             values[1] == PROBE_SCRIPT_ADD);
    }
}

static void
observe(void *family, const Record *record)
{
    const Effect *probe;
    unsigned at = 0;

    while ((probe = record_next_probe(record, PROBE_BIT(SCRIPT), &at)) !=
           NULL) {
        on_probe(family, event_cell(record->event), probe);
    }
}

static void
finish(void *family, G_GNUC_UNUSED SimTime at)
{
    ScriptChecks *self = family;

    for (NodeId host = 1;
         checks_whole(self->checks) && host < self->places->len; host++) {
        if (self->places->pdata[host] != NULL) {
            g_autofree char *why = g_strdup_printf(
                "the script of client %u has not finished: it waits at %s; "
                "raise the duration, or declare it as background work",
                host, (const char *)self->places->pdata[host]);

            checks_doubt(self->checks, why);
        }
    }
}

static void
totals(const void *family, MetricsEach function, void *data)
{
    const ScriptChecks *self = family;

    for (unsigned i = 0; i < self->metrics->len; i++) {
        const ScriptMetric *metric = self->metrics->pdata[i];

        function(data, metric->name,
                 metric->times != NULL
                     ? histogram_quantile(metric->times, metric->ppm)
                     : metric->value);
    }
}

static void
summarise(const void *family, GString *out)
{
    const ScriptChecks *self = family;
    g_auto(GStrv) calls =
        g_strsplit(self->traceback != NULL ? self->traceback : "", "\n", -1);
    const char *label = "traceback";

    for (char **call = calls; *call != NULL; call++) {
        if (**call != '\0' && strstr(*call, " " RUNTIME_FILES) == NULL) {
            g_string_append_printf(out, "  %-12s%s\n", label, g_strchug(*call));
            label = "";
        }
    }
}

static bool
asked(const Expect *expect)
{
    return expect->scripts;
}

static void *
make(Checks *checks, G_GNUC_UNUSED void *shared)
{
    ScriptChecks *self = g_new(ScriptChecks, 1);

    *self = (ScriptChecks){
        .checks = checks,
        .places = g_ptr_array_new_with_free_func(g_free),
        .metrics = g_ptr_array_new_with_free_func(g_free),
        .times = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free),
        .by_name = g_hash_table_new(g_str_hash, g_str_equal)};
    return self;
}

static void
destroy(void *family)
{
    ScriptChecks *self = family;

    g_ptr_array_unref(self->places);
    g_hash_table_unref(self->by_name);
    g_hash_table_unref(self->times);
    g_ptr_array_unref(self->metrics);
    g_free(self->traceback);
    g_free(self);
}

const CheckFamily script_checks_family = {
    .name = "scripts",
    .asked = asked,
    .make = make,
    .free = destroy,
    .observe = observe,
    .finish = finish,
    .totals = totals,
    .summarise = summarise,
};
