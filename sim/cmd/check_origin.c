/* SPDX-License-Identifier: Apache-2.0 */
/* If run.json cannot be read, the history is judged like a foreign one. */
#include "sim/cmd/check_origin.h"

#include <string.h>

#include "sim/report/report_data.h"
#include "sim/util/json_text.h"

static void
read_run(CheckOrigin *origin, JsonObject *run)
{
    const char *model = report_json_text(run, "model", "");
    JsonArray *names = report_json_array(run, "unmodelled");
    JsonObject *metrics = report_json_object(run, "metrics");

    if (metrics != NULL) {
        origin->lines = report_json_count(metrics, "operations_open") +
                        2 * (report_json_count(metrics, "operations_ok") +
                             report_json_count(metrics, "operations_fail") +
                             report_json_count(metrics, "operations_info"));
    }
    /* Only --model may load a shared object. */
    if (model[0] != '\0' && strchr(model, '/') == NULL) {
        origin->model = g_strdup(model);
    }
    for (unsigned i = 0; names != NULL && i < json_array_get_length(names);
         i++) {
        JsonNode *name = json_array_get_element(names, i);

        if (json_node_get_value_type(name) == G_TYPE_STRING) {
            g_ptr_array_add(origin->unmodelled, json_node_dup_string(name));
        }
    }
}

CheckOrigin
check_origin_read(const char *path)
{
    g_autofree char *name = g_path_get_basename(path);
    g_autofree char *folder = g_path_get_dirname(path);
    g_autofree char *run = g_build_filename(folder, "run.json", NULL);
    g_autoptr(JsonParser) parser =
        g_str_equal(name, "history.jsonl") ? json_text_load(run, NULL) : NULL;
    CheckOrigin origin = {.unmodelled = g_ptr_array_new_with_free_func(g_free)};

    if (parser != NULL) {
        read_run(&origin, json_node_get_object(json_parser_get_root(parser)));
    }
    g_ptr_array_add(origin.unmodelled, NULL);
    return origin;
}

bool
check_origin_excuses(const CheckOrigin *origin, const HistoryEvent *event)
{
    for (void **name = origin->unmodelled->pdata; *name != NULL; name++) {
        if (event->function.size == strlen(*name) &&
            memcmp(event->function.data, *name, event->function.size) == 0) {
            return true;
        }
    }
    return false;
}

void
check_origin_clear(CheckOrigin *origin)
{
    g_free(origin->model);
    g_ptr_array_unref(origin->unmodelled);
}
