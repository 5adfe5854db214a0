/* SPDX-License-Identifier: Apache-2.0 */
/* Ties as a file of a run folder, and in words. */
#include "sim/nights/ties.h"
#include "sim/scenario/scenario_secrets.h"
#include "sim/util/json_read.h"
#include "sim/util/json_text.h"
#include "sim/util/whole_file.h"
#include "sim/util/mask.h"

#define TIES_FILE "ties.json"
#define NUMBERS(X)                                                             \
    X("line", number);                                                         \
    X("host", place.host);                                                     \
    X("peer", place.peer);                                                     \
    X("before", place.before);                                                 \
    X("variant", place.variant);                                               \
    X("occurrence", occurrence);                                               \
    X("of", of);                                                               \
    X("target", only);                                                         \
    X("from_ns", place.at);                                                    \
    X("at_ns", hit_at)
#define WRITE(name, field) json_text_number(json, name, (gint64)tie->field)
#define READ(name, field)                                                      \
    tie->field = (__typeof__(tie->field))json_read_number(item, name)

/* If the file cannot be written, a retest finds the ties again. */
void
ties_save(const RunFolder *folder, const Ties *ties)
{
    g_autofree char *path = g_build_filename(folder->path, TIES_FILE, NULL);
    g_autofree char *text = NULL;
    JsonBuilder *json = json_builder_begin_object(json_builder_new());

    json_builder_begin_array(json_builder_set_member_name(json, "ties"));
    for (const Tie *tie = ties->items; tie < ties->items + ties->count; tie++) {
        json_builder_begin_object(json);
        json_text_member(json, "point", tie->place.point);
        NUMBERS(WRITE);
        json_builder_end_object(json);
    }
    text = json_text(json_builder_end_object(json_builder_end_array(json)));
    text = scenario_secrets_declared != NULL ? mask_text(text) : text;
    (void)whole_file_write(path, text, strlen(text), NULL);
}

bool
ties_load(const RunFolder *folder, const Plan *plan, Ties *ties)
{
    g_autoptr(JsonNode) root = json_text_load_in(folder->path, TIES_FILE);
    JsonNode *list = json_read_member(root, "ties");
    JsonNode *item;

    *ties = (Ties){0};
    while ((item = json_read_item(list, ties->count)) != NULL &&
           ties->count < WORLD_PLACES_LINES) {
        Tie *tie = &ties->items[ties->count++];

        g_strlcpy(tie->place.point, json_read_text(item, "point"),
                  sizeof tie->place.point);
        NUMBERS(READ);
        if (ties_line(plan, tie->number) == NULL) {
            return false;
        }
    }
    return ties->count > 0 && item == NULL;
}

char *
ties_words(const Tie *tie, const Scenario *scenario)
{
    g_assert(tie->place.host != 0);
    return g_strdup_printf("%s \"%s\" by %s (occurrence %u of %u)",
                           tie->place.before ? "before" : "after",
                           tie->place.point,
                           scenario_host_name(scenario, tie->place.host),
                           tie->occurrence, tie->of);
}
