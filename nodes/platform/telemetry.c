/* SPDX-License-Identifier: Apache-2.0 */
/* The service "telemetry" of proto/telemetry.proto. A row is the series of one
 * node. The rows of one name and set of labels are neighbours, and a query for
 * the cluster merges them. */
#include "nodes/bugs.h"
#include "nodes/declared/topics.h"
#include "nodes/platform/platform.h"
#include "proto/telemetry.pb-c.h"

#define SAMPLES_MAX   4000u /* of one call */
#define LABELS_MAX    16u
#define LABEL_BYTES   1024u /* of all labels of a series */
#define HIGHEST_VALUE (INT64_C(1) << 62)

typedef Telemetry__Series Series;
typedef Telemetry__Sample Sample;
typedef Telemetry__Series__LabelsEntry Label;

TABLE(series, Series, telemetry__series, .shape.key = "name label_text node",
      .shape.expires = "expires", .slack = 60 * SIM_S, .bounds_itself = true);

void
telemetry_count(Call *call, const char *name, uint64_t count)
{
    Sample *sample = &(Sample){.name = (char *)name, .value = (int64_t)count};

    (void)TRY("telemetry.record",
              &(Telemetry__Samples){.n_samples = 1, .samples = &sample});
}

static int64_t
saturated_sum(int64_t left, int64_t right)
{
    int64_t sum;

    return !__builtin_add_overflow(left, right, &sum) ? sum
           : right > 0                                ? INT64_MAX
                                                      : INT64_MIN;
}

/* There are eight buckets between two powers of two. */
static int64_t
bucket_of(int64_t value)
{
    g_assert(value >= 0 && value <= HIGHEST_VALUE);
    return value |
           (int64_t)(((uint64_t)1 << g_bit_storage((gulong)value)) - 1) >> 4;
}

static void
add_to_bucket(Call *call, Series *row, int64_t up_to, uint64_t count)
{
    size_t at = 0;

    while (at < row->n_buckets && row->buckets[at]->up_to < up_to) {
        at++;
    }
    if (at == row->n_buckets || row->buckets[at]->up_to != up_to) {
        APPEND(row, buckets, NULL);
        for (size_t i = row->n_buckets - 1; i > at; i--) {
            row->buckets[i] = row->buckets[i - 1];
        }
        row->buckets[at] = NEW(Telemetry__Bucket, .up_to = up_to);
    }
    row->buckets[at]->count += count;
}

static uint64_t
in_buckets(const Series *row)
{
    uint64_t count = 0;

    for (size_t i = 0; i < row->n_buckets; i++) {
        count += row->buckets[i]->count;
    }
    return count;
}

/* Adds the samples of @other to @row. */
static void
merge(Call *call, Series *row, const Series *other)
{
    row->min = row->count == 0 ? other->min : MIN(row->min, other->min);
    row->max = row->count == 0 ? other->max : MAX(row->max, other->max);
    row->count += other->count;
    row->value = saturated_sum(row->value, other->value);
    for (size_t i = 0; i < other->n_buckets; i++) {
        add_to_bucket(call, row, other->buckets[i]->up_to,
                      other->buckets[i]->count);
    }
}

/* Returns a series without samples. Its labels are sorted by their keys. */
static Series *
new_series(Call *call, const Sample *sample)
{
    Series *row = NEW(Series, .name = sample->name, .node = sample->node,
                      .kind = sample->kind, .label_text = "");

    for (size_t i = 0; i < sample->n_labels; i++) {
        Label *label = NEW(Label, .key = sample->labels[i]->key,
                           .value = sample->labels[i]->value);
        size_t at = i;

        APPEND(row, labels, label);
        for (; at > 0 && strcmp(row->labels[at - 1]->key, label->key) > 0;
             at--) {
            row->labels[at] = row->labels[at - 1];
        }
        row->labels[at] = label;
    }
    for (size_t i = 0; i < row->n_labels; i++) {
        Label *label = row->labels[i];

        /* With the sizes, different labels never give the same text. */
        row->label_text = call_text(call, "%s%zu,%zu:%s%s", row->label_text,
                                    strlen(label->key), strlen(label->value),
                                    label->key, label->value);
    }
    return row;
}

/* Returns false if @sample is invalid, or there is no room for it. */
static bool
take(Call *call, const Sample *sample, bool limited)
{
    bool counter = sample->kind == TELEMETRY__KIND__COUNTER;
    bool gauge = sample->kind == TELEMETRY__KIND__GAUGE;
    int64_t value = counter && sample->value == 0 ? 1 : sample->value;
    Series *row, *known, *kin;
    size_t buckets;

    if (!topics_valid(sample->name, false) || sample->n_labels > LABELS_MAX ||
        (unsigned)sample->kind > TELEMETRY__KIND__HISTOGRAM ||
        (!gauge && (value < 0 || value > HIGHEST_VALUE))) {
        return false;
    }
    row = new_series(call, sample);
    known = GET(series, .name = row->name, .label_text = row->label_text,
                .node = row->node);
    kin = known ?: FIRST(series, "name", .name = row->name);
    if ((kin != NULL && kin->kind != row->kind) ||
        strlen(row->label_text) > LABEL_BYTES ||
        (known == NULL && limited &&
         call_count(call, &series) >= call_setting(call, "series_max"))) {
        return false;
    }
    row = known ?: row;
    buckets = row->n_buckets;
    if (gauge && !BUG(TELEMETRY_GAUGE_ADDS)) {
        row->value = 0;
    }
    merge(call, row,
          &(Series){.value = value, .count = 1, .min = value, .max = value});
    if (!counter && !gauge) {
        add_to_bucket(call, row, bucket_of(value), 1);
    }
    g_assert(counter || gauge || in_buckets(row) == row->count);
    if (limited && (known == NULL || row->n_buckets > buckets) &&
        call_is_full(call)) {
        return false;
    }
    row->expires = call->now + call_setting(call, "retention");
    PUT(series, row);
    return true;
}

OPERATION(record, Telemetry__Samples)
{
    Sample dropped = {.name = "telemetry.dropped"};

    for (size_t i = 0; i < in->n_samples; i++) {
        dropped.value += i >= SAMPLES_MAX || !take(call, in->samples[i], true);
    }
    if (dropped.value > 0) {
        (void)take(call, &dropped, false);
    }
}

static int64_t
quantile(const Series *row, uint64_t percent)
{
    uint64_t below = 0;

    for (size_t i = 0; i < row->n_buckets; i++) {
        below += row->buckets[i]->count;
        if (below * 100 >= row->count * percent) {
            return MIN(row->buckets[i]->up_to, row->max);
        }
    }
    return 0;
}

OPERATION(metrics, Telemetry__Query)
{
    Telemetry__Metrics out = {.retrieved_at = call->wall};
    char *labels = call_text(call, "%s", in->after),
         *name = strsep(&labels, " ");
    Series *last = NULL;
    size_t bytes = 0;

    EACH (row, series, "name>=", .name = *name ? name : in->prefix) {
        if (!g_str_has_prefix(row->name, in->prefix)) {
            break;
        }
        if ((in->node != 0 && row->node != in->node) ||
            (strcmp(row->name, name) == 0 &&
             g_strcmp0(row->label_text, labels) < 0)) {
            continue;
        }
        if (last != NULL && strcmp(last->name, row->name) == 0 &&
            strcmp(last->label_text, row->label_text) == 0) {
            merge(call, last, row);
        } else if (bytes > DECLARED_ANSWER_MAX / 2) {
            out.after = call_text(call, "%s %s", row->name, row->label_text);
            break;
        } else {
            row->node = in->node;
            APPEND(&out, series, last = row);
        }
        bytes += telemetry__series__get_packed_size(row) + 64; /* quantiles */
    }
    for (size_t i = 0; i < out.n_series; i++) {
        Series *row = out.series[i];

        row->p50 = quantile(row, 50);
        row->p95 = quantile(row, 95);
        row->p99 = quantile(row, 99);
        row->n_buckets = in->buckets ? row->n_buckets : 0;
        row->label_text = NULL;
        row->expires = 0;
    }
    ANSWER(&out);
}

const Declared telemetry_service = {
    DECLARED("telemetry", telemetry__), .tables = {&series},
    .settings = {{"retention", CONFIG_DURATION, "300 s", SIM_MS,
                  10 * PLATFORM_YEAR,
                  "A series is removed if it gets no sample for this long."},
                 {"series_max", CONFIG_COUNT, "2000", 1, 100000,
                  "Maximum number of series; samples for further ones are "
                  "dropped."}}};
