/* SPDX-License-Identifier: Apache-2.0 */
/* The table of models, and the parser of their options. */
#include "sim/anomalies/anomaly_options.h"

#include <string.h>

#include "sim/anomalies/anomalies_private.h"
#include "sim/util/one_line.h"

#define LEVELS                                                                 \
    "an anomaly or a level that it can judge: read-uncommitted, "              \
    "read-committed, snapshot-isolation, serializable (these also after "      \
    "strong- or strong-session-), monotonic-atomic-view, read-atomic, "        \
    "repeatable-read or strict-serializable"

static const struct {
    const AnomalyModel *model;
    const char *options; /* for messages */
} rows[] = {
    {&transactions_list_append, LEVELS},
    {&transactions_rw_register, LEVELS},
    {&bank_model, "total-amount=N or allow-negative-balances"},
    {&set_full_model, "linearizable"},
    {&long_fork_model, "group-size=N"},
    {&kafka_model, "unseen"},
};

const char *
anomaly_options_model(unsigned number)
{
    return number < G_N_ELEMENTS(rows) ? rows[number].model->name : NULL;
}

static bool
number_after(const char *word, const char *prefix, int64_t *number)
{
    return g_str_has_prefix(word, prefix) &&
           term_integer(slice_text(word + strlen(prefix)), number);
}

/* Returns false if the model has no option @word. */
static bool
take_option(AnomalyOptions *options, const char *word, uint64_t *of_levels)
{
    const AnomalyModel *model = options->model;
    uint64_t level = anomaly_kind_of_level(word);
    uint64_t named = anomaly_kind_named(word);

    if (model == &bank_model) {
        if (strcmp(word, "allow-negative-balances") == 0) {
            options->forbidden &= ~ANOMALY_BIT(ANOMALY_NEGATIVE_VALUE);
            return true;
        }
        options->has_total = true;
        return number_after(word, "total-amount=", &options->total);
    }
    if (model == &long_fork_model) {
        return number_after(word, "group-size=", &options->group_size) &&
               options->group_size >= 0;
    }
    if (model == &set_full_model && strcmp(word, "linearizable") == 0) {
        named = ANOMALY_BIT(ANOMALY_STALE);
    }
    options->forbidden |= named;
    *of_levels |= level;
    return model->has_levels
               ? ((level | named) & (ANOMALY_BIT(ANOMALY_WRONG_TOTAL) - 1)) != 0
               : (named & model->allowed) != 0;
}

bool
anomaly_options_parse(const char *text, AnomalyOptions *options, GError **error)
{
    size_t size = strcspn(text, ":");
    g_auto(GStrv) words = g_strsplit(text + size + (text[size] != 0), ",", -1);
    const AnomalyModel *model;
    uint64_t of_levels = 0;
    unsigned row = 0;

    while (
        !term_equal(slice_of(text, size), slice_text(rows[row].model->name))) {
        if (++row == G_N_ELEMENTS(rows)) {
            return false;
        }
    }
    model = rows[row].model;
    *options =
        (AnomalyOptions){.model = model,
                         .summary = model->summary,
                         .has_levels = model->has_levels,
                         .by_key = model->by_key,
                         .any_name = model->any_name,
                         .forbidden = model->has_levels ? 0 : ~model->allowed};
    for (char **word = words; *word != NULL; word++) {
        if (*g_strstrip(*word) != '\0' &&
            !take_option(options, *word, &of_levels)) {
            g_autofree char *shown = one_line(*word);

            g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_INVAL,
                        "found the option '%s' for model %s, expected %s",
                        shown, model->name, rows[row].options);
            return false;
        }
    }
    if (model->has_levels) {
        options->forbidden |=
            of_levels ?: anomaly_kind_of_level("strict-serializable");
    }
    return true;
}
