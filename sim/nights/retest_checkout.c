/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the checkout of an old run's Compose project around the current folder,
 * and reads its Compose file with the options of that run. */
#include <string.h>
#include <unistd.h>

#include "sim/nights/retest.h"
#include "sim/run/capsule.h"
#include "sim/scenario/compose/compose_project.h"
#include "sim/sweep/merge/merge_part.h"
#include "sim/util/json_read.h"
#include "sim/util/json_text.h"

/* Returns the file in or above the current folder whose path ends like @old, or
 * NULL. The caller owns it. Sets *@shared to the length of that end. */
static char *
counterpart(const char *old, size_t *shared)
{
    g_autofree char *here = g_get_current_dir();

    for (char *end = strchr(here, '\0'); end != NULL;
         end = strrchr(here, '/')) {
        *end = '\0';
        for (const char *at = old; at != NULL; at = strchr(at + 1, '/')) {
            g_autofree char *path = g_strconcat(here, at, NULL);

            if (g_file_test(path, G_FILE_TEST_IS_REGULAR)) {
                *shared = strlen(at);
                return g_steal_pointer(&path);
            }
        }
    }
    return NULL;
}

/* Takes @text, and returns it with the folder @from replaced by @to. */
static char *
moved(char *text, const char *from, const char *to)
{
    GString *whole = g_string_new(text);

    g_string_replace(whole, from, to, from[1] == '\0');
    g_free(text);
    return g_string_free(whole, FALSE);
}

/* Loads the counterpart of @file, which an old command has named in @folder.
 * Paths in its @sets start there. */
static Scenario *
load(RetestPlan *plan, const char *folder, const char *file, char **sets,
     char **more, GError **error)
{
    g_autoptr(GPtrArray) all = g_ptr_array_new_with_free_func(g_free);
    g_autofree char *old = g_canonicalize_filename(file, folder);
    g_autofree char *here = g_get_current_dir(), *to = NULL, *there = NULL;
    size_t shared;
    Scenario *today;

    if ((plan->checkout = counterpart(old, &shared)) == NULL) {
        return NULL;
    }
    old[strlen(old) - shared + 1] = '\0';
    to = g_strndup(plan->checkout, strlen(plan->checkout) - shared + 1);
    there = moved(g_strconcat(folder, "/", NULL), old, to);
    for (; *sets != NULL; sets++) {
        g_ptr_array_add(all, old[1] ? moved(g_strdup(*sets), old, to)
                                    : g_strdup(*sets));
    }
    for (; more != NULL && *more != NULL; more++) {
        g_ptr_array_add(all, g_strdup(*more));
    }
    /* A file that Compose finds by itself also gets the .env of `there`. */
    if (chdir(there) != 0 || !g_str_has_prefix(file, "../") ||
        !g_str_has_prefix(there, to) ||
        !g_file_test(file, G_FILE_TEST_EXISTS) || folder[1] == '\0') {
        file = plan->checkout;
    }
    today = scenario_load(file, (const char *const *)all->pdata, all->len,
                          plan->folder->seed, error);
    (void)!chdir(here);
    return today;
}

void
retest_checkout(RetestPlan *plan, const Scenario *old, char **sets)
{
    g_autofree char *path = g_build_filename(plan->path, CAPSULE_SOURCE, NULL);
    g_autofree char *above = g_build_filename(plan->path, "../..", NULL);
    g_autoptr(JsonParser) parser = json_text_load(path, NULL);
    JsonNode *source = parser != NULL ? json_parser_get_root(parser) : NULL;
    g_auto(GStrv) own = json_read_texts(source, "sets");
    g_autoptr(GError) error = NULL;
    /* Older builds kept the options only in the database of the test. */
    MergePart *part =
        !source && plan->finding ? merge_part_new(above, false, NULL) : NULL;
    bool fits = part != NULL || json_read_text(source, "folder")[0] == '/';
    Scenario *today = NULL;
    unsigned common = 0;

    if (fits) {
        today = load(plan, part ? "/" : json_read_text(source, "folder"),
                     part ? part->run.scenario : json_read_text(source, "file"),
                     part ? part->run.sets : own, sets, &error);
    } else {
        g_autofree char *found = compose_project_find((char *[]){NULL});

        plan->checkout = found ? g_canonicalize_filename(found, NULL) : NULL;
        today = found ? scenario_load(found, NULL, 0, 0, &error) : NULL;
    }
    for (unsigned i = 0; today != NULL && i < old->host_group_count; i++) {
        const NodeGroup *then = &old->hosts[i],
                        *now = node_group_named(
                            today->hosts, today->host_group_count, then->name);

        common += now != NULL && i < old->group_count;
        /* A plan names its hosts by their numbers. */
        fits &= plan->finding != NULL ||
                (now && now->first == then->first && now->count == then->count);
    }
    if (today != NULL && 2 * common <= old->group_count) {
        g_clear_pointer(&plan->checkout, g_free); /* it is another project */
    } else if (fits && !plan->unsteady && !plan->folder->scenario_edited) {
        plan->today = g_steal_pointer(&today);
        plan->project = g_path_get_dirname(plan->checkout);
        if (g_str_has_suffix(plan->project, "/.github/workflows")) {
            *g_strrstr(plan->project, "/.github") = '\0';
        }
        if (source && !g_file_test(json_read_text(source, "folder"),
                                   G_FILE_TEST_EXISTS)) {
            plan->moved = g_strdup(json_read_text(source, "folder"));
        }
    }
    plan->settings =
        plan->today != NULL
            ? g_strconcat("today's settings came from ", plan->checkout, NULL)
            : g_strjoin(": ",
                        "the stored settings were used, not a Compose file",
                        error ? error->message : NULL, NULL);
    scenario_free(today);
    merge_part_free(part);
}
