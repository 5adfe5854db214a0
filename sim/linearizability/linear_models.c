/* SPDX-License-Identifier: Apache-2.0 */
/* The table of models, and the loader of all others. */
#include "sim/linearizability/linear_models.h"

#include <gmodule.h>
#include <inttypes.h>
#include <string.h>

#include "nodes/host/programs.h"
#include "sim/linearizability/linear_models_private.h"

/* Characters of a value in an explanation. Of a longer one, the beginning and
 * the end, because numbers often differ only there. */
#define VALUE_SHOWN 24u
#define VALUE_HEAD  12u
#define VALUE_TAIL  9u

#define MODELS_ERROR (g_quark_from_static_string("seedbed-models"))

static const LinearModel *load(const char *path, GError **error);

static const LinearModel *const models[] = {
    &linear_models_register, &linear_models_cas_register, &linear_models_kv,
    &linear_models_kv_whole, &linear_models_counter,      &linear_models_queue,
    &linear_models_set,      &linear_models_lease,
};

const LinearModel *
linear_models_find(const char *name, GError **error)
{
    if (strchr(name, '/') != NULL) {
        return load(name, error);
    }
    for (unsigned i = 0; i < G_N_ELEMENTS(models); i++) {
        if (strcmp(models[i]->name, name) == 0) {
            return models[i];
        }
    }
    g_set_error(error, MODELS_ERROR, 0,
                "found model '%s', expected one of `seedbed list models`, or "
                "the path, with a '/', of a shared object",
                name);
    return NULL;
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
    return number < G_N_ELEMENTS(models) ? models[number] : NULL;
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
    const uint8_t *data = value.data;

    if (value.kind == LINEAR_NULL) {
        g_strlcat(text, "null", size);
    } else if (value.kind == LINEAR_NUMBER) {
        g_snprintf(text + at, size - at, "%" PRId64, value.number);
    } else if (value.kind == LINEAR_WORD) {
        g_autofree char *all = g_strndup(value.data, value.size);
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
