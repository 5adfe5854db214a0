/* SPDX-License-Identifier: Apache-2.0 */
/* The table of models, and the loader of all others. */
#include "sim/linearizability/linear_models.h"

#include <gmodule.h>
#include <inttypes.h>
#include <string.h>

#include "nodes/host/programs.h"
#include "sim/linearizability/linear_models_private.h"
#include "sim/util/mask.h"

/* Characters of a value in an explanation. Of a longer one, the beginning and
 * the end, because numbers often differ only there. */
#define VALUE_SHOWN 24u
#define VALUE_HEAD  12u
#define VALUE_TAIL  9u

#define MODELS_ERROR (g_quark_from_static_string("seedbed-models"))

/* A model of sim/anomalies. */
typedef struct AnomalyEntry {
    LinearModel model; /* first, so that both have one address */
    AnomalyOptions options;
} AnomalyEntry;

static const LinearModel *load(const char *path, GError **error);

static const LinearModel *const models[] = {
    &linear_models_register,
    &linear_models_cas_register,
    &linear_models_kv,
    &linear_models_kv_whole,
    &linear_models_counter,
    &linear_models_queue,
    &linear_models_set,
    &linear_models_lease,
    &linear_models_unordered_queue,
    &linear_models_mutex,
    &linear_models_fenced_lock,
};

/* AnomalyEntry by name, for all names that were used. Never freed. */
static GHashTable *anomaly_entries;

const LinearModel *
linear_models_find(const char *name, GError **error)
{
    return strchr(name, '/') != NULL ? load(name, error)
                                     : linear_models_built_in(name, error);
}

/* Returns NULL if @name is no model of sim/anomalies, or has a wrong option. In
 * the second case it sets @error. */
static const LinearModel *
find_entry(const char *name, GError **error)
{
    AnomalyEntry *entry;
    AnomalyOptions options;

    anomaly_entries =
        anomaly_entries ?: g_hash_table_new(g_str_hash, g_str_equal);
    entry = g_hash_table_lookup(anomaly_entries, name);
    if (entry == NULL && anomaly_options_parse(name, &options, error)) {
        char *copy = g_strdup(name);

        entry = g_new(AnomalyEntry, 1);
        *entry = (AnomalyEntry){
            {.abi = LINEAR_MODEL_ABI, .name = copy, .summary = options.summary},
            options};
        g_hash_table_insert(anomaly_entries, copy, entry);
    }
    return entry != NULL ? &entry->model : NULL;
}

const LinearModel *
linear_models_built_in(const char *name, GError **error)
{
    GError *wrong = NULL;
    const LinearModel *model;

    for (unsigned i = 0; i < G_N_ELEMENTS(models); i++) {
        size_t size = strlen(models[i]->name);

        if (strcmp(models[i]->name, name) == 0) {
            return models[i];
        }
        if (g_str_has_prefix(name, models[i]->name) && name[size] == ':') {
            g_set_error(error, MODELS_ERROR, 0,
                        "found '%s', but model %s has no options",
                        name + size + 1, models[i]->name);
            return NULL;
        }
    }
    model = find_entry(name, &wrong);
    if (model != NULL) {
        return model;
    }
    if (wrong != NULL) {
        g_propagate_error(error, wrong);
        return NULL;
    }
    g_set_error(error, MODELS_ERROR, 0,
                "found model '%s', expected one of `seedbed list models`, or "
                "the path, with a '/', of a shared object",
                name);
    return NULL;
}

const AnomalyOptions *
linear_models_anomalies(const LinearModel *model)
{
    return model->step == NULL ? &((const AnomalyEntry *)model)->options : NULL;
}

bool
linear_models_hold_a_value(const LinearModel *model)
{
    return model == &linear_models_register ||
           model == &linear_models_cas_register || model == &linear_models_kv;
}

const LinearModel *
linear_models_get(unsigned number)
{
    const unsigned count = G_N_ELEMENTS(models);
    const char *name;

    if (number < count) {
        return models[number];
    }
    name = anomaly_options_model(number - count);
    return name != NULL ? find_entry(name, NULL) : NULL;
}

static const LinearModel *
load(const char *path, GError **error)
{
    GModule *module = g_module_open(path, G_MODULE_BIND_LOCAL);
    const LinearModel *(*get)(void) = NULL;
    const LinearModel *model;

    if (module == NULL) {
        g_autofree char *text = programs_load_error(path);

        g_set_error_literal(error, MODELS_ERROR, 0, text);
        return NULL;
    }
    if (!g_module_symbol(module, "seedbed_linear_model",
                         (gpointer *)(void *)&get) ||
        get == NULL || (model = get()) == NULL) {
        g_set_error(error, MODELS_ERROR, 0,
                    "%s: does not export seedbed_linear_model()", path);
    } else if (model->abi != LINEAR_MODEL_ABI) {
        g_set_error(error, MODELS_ERROR, 0,
                    "%s: built for ABI %u, this is ABI %u", path, model->abi,
                    LINEAR_MODEL_ABI);
    } else if (model->name == NULL || model->begin == NULL ||
               model->asked == NULL || model->told == NULL ||
               model->step == NULL) {
        g_set_error(error, MODELS_ERROR, 0,
                    "%s: its model lacks a name, begin, asked, told or step",
                    path);
    } else {
        g_module_make_resident(module);
        return model;
    }
    g_module_close(module);
    return NULL;
}

bool
linear_models_take_value(LinearTools *tools, const LinearValues *values,
                         uint64_t *word)
{
    if (values == NULL) {
        return true;
    }
    if (values->count != 1) {
        return false;
    }
    if (values->items[0].kind != LINEAR_NULL) {
        *word = tools->value(tools, &values->items[0]);
    }
    return true;
}

void
linear_models_value_text(LinearTools *tools, uint64_t word, char *text,
                         size_t size)
{
    LinearValue value = tools->value_of(tools, word);
    size_t at = strlen(text);
    g_autofree char *copy = NULL;
    const uint8_t *data =
        value.kind == LINEAR_NULL || value.kind == LINEAR_NUMBER
            ? NULL
            : mask_message(slice_of(value.data, value.size), &copy).data;

    if (value.kind == LINEAR_NULL) {
        g_strlcat(text, "null", size);
    } else if (value.kind == LINEAR_NUMBER) {
        g_snprintf(text + at, size - at, "%" PRId64, value.number);
    } else if (value.kind == LINEAR_WORD) {
        g_autofree char *all = g_strndup((const char *)data, value.size);
        glong count = g_utf8_strlen(all, -1);
        bool whole = count <= (glong)VALUE_SHOWN;
        g_autofree char *head =
            g_utf8_substring(all, 0, whole ? count : (glong)VALUE_HEAD);

        g_strlcat(text, head, size);
        if (!whole) {
            g_strlcat(text, "...", size);
            g_strlcat(text, g_utf8_offset_to_pointer(all, count - VALUE_TAIL),
                      size);
        }
    } else {
        GString *quoted = g_string_new("\"");

        for (size_t i = 0; i < value.size; i++) {
            if (i == VALUE_HEAD && value.size > VALUE_SHOWN) {
                g_string_append(quoted, "...");
                i = value.size - VALUE_TAIL;
            }
            if (data[i] >= 0x20 && data[i] < 0x7f && data[i] != '"' &&
                data[i] != '\\') {
                g_string_append_c(quoted, (char)data[i]);
            } else {
                g_string_append_printf(quoted, "\\x%02x", data[i]);
            }
        }
        g_string_append_c(quoted, '"');
        g_strlcat(text, quoted->str, size);
        g_string_free(quoted, TRUE);
    }
}
