/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the row of a metric by its name. */
#include <string.h>

#include "sim/companion/companion.h"
#include "sim/metrics/metrics.h"

#define STEADY_LATENCY "steady_latency_"
#define GROUP_LETTERS  G_CSET_a_2_z G_CSET_DIGITS "_"
/* So that the name of each of its metrics fits. */
#define GROUP_NAME_MAX                                                         \
    (METRICS_NAME_SIZE - sizeof("steady_end_to_end_p99_clients__open_ns"))

static const MetricRow rows[] = {
#define RUN_METRIC(name, value, ...) METRIC_ROW_OF(name, __VA_ARGS__)
#include "sim/metrics/metrics.def"
#undef RUN_METRIC
    {.name = "steady_latency_pN_clients_GROUP_ns",
     .unit = "ms",
     .manual =
         "steady_latency_p50_ns and steady_latency_p99_ns of each of the "
         "first 16 client groups, if there are several. GROUP is the group's "
         "name, with `_` for -, or else its index. Each metric also has an "
         "`_open_ns` variant"},
    {.name = "steady_latency_count_clients_GROUP",
     .unit = "count",
     .manual =
         "the number of operations behind a client group's steady latencies"},
    {.name = "faults_KIND",
     .unit = "count",
     .manual =
         "faults of this kind that took effect; missing if there were none"},
};

/* The last rows stand for several metrics each. */
#define PATTERNS 3u

const MetricRow *
metrics_row(unsigned number)
{
    return number < G_N_ELEMENTS(rows) ? &rows[number] : NULL;
}

const MetricRow *
metrics_any_row(unsigned number)
{
    return number < G_N_ELEMENTS(rows)
               ? &rows[number]
               : companion_metric(number - (unsigned)G_N_ELEMENTS(rows));
}

/* Returns what follows @prefix in @text. Returns NULL if @text is NULL or has
 * another beginning. */
static const char *
after(const char *text, const char *prefix)
{
    return text != NULL && g_str_has_prefix(text, prefix)
               ? text + strlen(prefix)
               : NULL;
}

/* Returns what follows "clients_" or "topic_" in the name of a metric of a
 * client group or a topic, or NULL if @name is none. */
static const char *
group_part(const char *name)
{
    const char *broker =
        after(name, "steady_confirm_") ?: after(name, "steady_end_to_end_");
    const char *rest = broker ?: after(name, STEADY_LATENCY);

    rest = after(rest, "p50_") ?: after(rest, "p99_");
    rest = after(rest, "clients_") ?: after(broker ? rest : NULL, "topic_");
    return rest != NULL && strlen(rest) > strlen("_ns") &&
                   g_str_has_suffix(name, "_ns") &&
                   name[strspn(name, GROUP_LETTERS)] == '\0'
               ? rest
               : NULL;
}

bool
metrics_is_built_in(const char *name)
{
    for (unsigned i = 0; i < G_N_ELEMENTS(rows) - PATTERNS; i++) {
        if (strcmp(rows[i].name, name) == 0) {
            return true;
        }
    }
    return group_part(name) != NULL ||
           after(name, STEADY_LATENCY "count_clients_") ||
           after(name, "steady_confirm_count_") ||
           after(name, "steady_end_to_end_count_");
}

/* Returns NULL if no built-in row has @name. Each run asks this for each metric
 * of a script, so it avoids the counting of metrics_any_row(). */
static const MetricRow *
find(const char *name)
{
    const Companion *companion;

    for (unsigned i = 0; i < G_N_ELEMENTS(rows) - PATTERNS; i++) {
        if (strcmp(rows[i].name, name) == 0) {
            return &rows[i];
        }
    }
    for (unsigned i = 0; (companion = companion_at(i)) != NULL; i++) {
        const MetricRow *row = companion->metrics;

        for (; row != NULL && row->name != NULL; row++) {
            if (!row->of_user && strcmp(row->name, name) == 0) {
                return row;
            }
        }
    }
    return NULL;
}

/* Completes @row, which is a quantile of one client group or topic. Its name is
 * that of the quantile of all, with "clients_" or "topic_" and @part. */
static void
describe_part(MetricRow *row, const char *part)
{
    bool open = g_str_has_suffix(part, "_open_ns");
    const char *kind =
        after(part - strlen("topic_"), "topic_") ? "topic" : "clients";
    int stem = (int)(strlen(row->name) - strlen(part) - strlen(kind) - 1);
    int length = (int)(strlen(part) - strlen(open ? "_open_ns" : "_ns"));
    g_autofree char *name = g_strdup_printf("%.*sns", stem, row->name);
    const MetricRow *whole = find(name);
    g_autofree char *title = NULL;

    g_assert(whole != NULL);
    title =
        g_strdup_printf("%s%s of %s %.*s", open ? "lower bound of the " : "",
                        whole->title, kind, length, part);
    row->title = g_intern_string(title);
    row->sense = open ? METRIC_NEUTRAL : whole->sense;
}

MetricRow
metrics_describe(const char *name)
{
    const MetricRow *found = find(name);
    MetricRow row;

    if (found != NULL) {
        return *found;
    }
    row = metric_row_undeclared(name);
    row.of_user = !metrics_is_built_in(name) && !after(name, "faults_");
    if (group_part(name) != NULL) {
        describe_part(&row, group_part(row.name));
    }
    return row;
}

bool
metrics_is_reserved(const char *name)
{
    for (unsigned i = 0; i <= METRIC_ID_recovery_idle_ns; i++) {
        if (strcmp(rows[i].name, name) == 0) {
            return true;
        }
    }
    return false;
}

bool
metrics_is_response_time(const char *name)
{
    const char *group = group_part(name);

    return g_str_has_prefix(name, STEADY_LATENCY) &&
           metrics_is_built_in(name) && !after(name, STEADY_LATENCY "count_") &&
           !g_str_has_suffix(group != NULL ? group : name, "_open_ns");
}

char *
metrics_group_of(const char *name)
{
    const char *group = group_part(name);

    return group != NULL && metrics_is_response_time(name)
               ? g_strndup(group, strlen(group) - strlen("_ns"))
               : NULL;
}

/* Returns the name of @group with _ for -, or "". The caller owns it. */
static char *
spelled(const ClientGroup *group)
{
    return g_strdelimit(g_strdup(group->name != NULL ? group->name : ""), "-",
                        '_');
}

/* The index stands for a name that would give two metrics the same name. */
char *
metrics_group_name(const Scenario *scenario, unsigned index)
{
    g_autofree char *name = NULL;
    bool usable;

    g_assert(index < scenario->client_group_count);
    name = spelled(&scenario->clients[index]);
    usable = name[0] != '\0' && strlen(name) <= GROUP_NAME_MAX &&
             !g_str_has_suffix(name, "_open");
    for (unsigned i = 0; usable && i < index; i++) {
        g_autofree char *earlier = spelled(&scenario->clients[i]);

        usable = strcmp(earlier, name) != 0;
    }
    return usable ? g_steal_pointer(&name) : g_strdup_printf("%u", index);
}
