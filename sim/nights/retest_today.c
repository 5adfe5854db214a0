/* SPDX-License-Identifier: Apache-2.0 */
/* Gives an old plan the code of the scenario that --program-of names, or the
 * scripts of the scenario that made it. Groups are matched by name, because
 * shrink removes some. */
#include <string.h>
#include <unistd.h>

#include "nodes/scripts/bundle.h"
#include "sim/nights/retest.h"
#include "sim/run/capsule.h"
#include "sim/scenario/scenario_command.h"
#include "sim/scenario/scenario_script.h"
#include "sim/scenario/yaml/yaml_tree.h"
#include "sim/util/json_read.h"
#include "sim/util/json_text.h"

/* Adds the --set of @key below @path. @value NULL restores the default. */
static void
add_text(GStrvBuilder *sets, const char *path, const char *key,
         const char *value)
{
    g_autoptr(GString) set = g_string_new(path);

    g_string_append_printf(set, "%s=%s", key, value != NULL ? "" : "null");
    if (value != NULL) {
        yaml_tree_quote(set, value);
    }
    g_strv_builder_add(sets, set->str);
}

/* The same for a file, or for a built-in program. */
static void
add_code(GStrvBuilder *sets, const char *path, const char *key,
         const char *code)
{
    g_autofree char *whole = code != NULL && strchr(code, '/') != NULL
                                 ? g_canonicalize_filename(code, NULL)
                                 : g_strdup(code);

    add_text(sets, path, key, whole);
}

/* A script that stands in today's scenario itself is given as its bundle. */
static void
add_script(GStrvBuilder *sets, const char *path, const ScenarioScript *old,
           const ScenarioScript *today)
{
    g_autoptr(GPtrArray) parts = bundle_parse(today->text);
    const BundlePart *first = parts->pdata[0];
    g_autofree char *source =
        g_canonicalize_filename(today->sources[0] ?: "", NULL);

    if (g_strcmp0(old->text, today->text) == 0) {
        return;
    }
    if (today->sources[0] != NULL &&
        strcmp(strrchr(source, '/') + 1, first->file) == 0) {
        add_text(sets, path, "script_file", source);
    } else {
        add_text(sets, path, "script", today->text);
    }
}

static void
add_command(GStrvBuilder *sets, const char *path, const ScenarioCommand *today)
{
    static const char *const keys[] = {"share",    "copy",   "texts",
                                       "versions", "mounts", "images"};
    char **const lists[] = {today->share,    today->copy,   today->texts,
                            today->versions, today->mounts, today->images};
    g_autoptr(GString) text = g_string_new(path);

    g_string_append_printf(text, "%s=", scenario_command_key(today));
    scenario_command_append_text(text, today->text);
    g_strv_builder_add(sets, text->str);
    g_string_printf(text, "%sexec=", path);
    if (scenario_command_append_text(text, today->exec)) {
        g_strv_builder_add(sets, text->str);
    }
    if (today->image != NULL) {
        add_text(sets, path, "image", today->image);
    }
    for (unsigned i = 0; i < G_N_ELEMENTS(keys); i++) {
        g_autoptr(GString) set = g_string_new(NULL);

        g_string_printf(set, "%s%s=", path, keys[i]);
        if (scenario_command_append_files(set, lists[i])) {
            g_strv_builder_add(sets, set->str);
        }
    }
}

static void
add_group(GStrvBuilder *sets, const ScenarioGroup *old,
          const ScenarioGroup *today)
{
    char **files = today->program_files;
    g_autoptr(GString) set = g_string_new(old->path);

    if (today->script.text != NULL) {
        add_script(sets, old->path, &old->script, &today->script);
    } else if (today->command.text != NULL) {
        add_command(sets, old->path, &today->command);
    } else {
        add_code(sets, old->path, "program", today->program);
    }
    add_code(sets, old->path, "companion", today->companion);
    g_string_append(set, files != NULL ? "files=[" : "files=null");
    for (char **file = files; file != NULL && *file != NULL; file++) {
        g_string_append(set, file != files ? ", " : "");
        yaml_tree_quote(set, *file);
    }
    g_string_append(set, files != NULL ? "]" : "");
    g_strv_builder_add(sets, set->str);
}

/* Groups without a name match by their place, if none was removed. */
static bool
is_same(const char *old_name, const char *name, bool same_place)
{
    return old_name != NULL && name != NULL ? strcmp(old_name, name) == 0
                                            : same_place;
}

/* Returns the group of @today that is group @i of @old, or NULL. */
static const ScenarioGroup *
group_of(const Scenario *old, unsigned i, const Scenario *today)
{
    for (unsigned k = 0; k < today->group_count; k++) {
        if (is_same(old->groups[i].name, today->groups[k].name,
                    old->group_count == today->group_count && i == k)) {
            return &today->groups[k];
        }
    }
    return NULL;
}

/* Like group_of(), for a group of clients with a script or a command. */
static const ClientGroup *
clients_of(const Scenario *old, unsigned i, const Scenario *today)
{
    const ClientGroup *before = &old->clients[i];

    for (unsigned k = 0; k < today->client_group_count; k++) {
        const ClientGroup *group = &today->clients[k];

        if (is_same(before->name, group->name,
                    old->client_group_count == today->client_group_count &&
                        i == k) &&
            ((before->script.text != NULL && group->script.text != NULL) ||
             (before->command.text != NULL && group->command.text != NULL))) {
            return group;
        }
    }
    return NULL;
}

static void
add_clients(GStrvBuilder *sets, const Scenario *old, const Scenario *today)
{
    for (unsigned i = 0; i < old->client_group_count; i++) {
        const ClientGroup *group = clients_of(old, i, today);
        g_autofree char *path = g_strdup_printf("clients.%u.", i);

        if (group != NULL && group->script.text != NULL) {
            add_script(sets, path, &old->clients[i].script, &group->script);
        } else if (group != NULL) {
            add_command(sets, path, &group->command);
        }
    }
}

bool
retest_today_sets(GStrvBuilder *sets, const Scenario *old,
                  const Scenario *today, GError **error)
{
    for (unsigned i = 0; i < old->group_count; i++) {
        const ScenarioGroup *group = group_of(old, i, today);

        if (group == NULL) {
            g_set_error(error, YAML_TREE_ERROR, 0,
                        "--program-of: %s: found no group for the plan's %s; "
                        "name its program with --set",
                        today->path, old->groups[i].name ?: "nodes");
            return false;
        }
        add_group(sets, &old->groups[i], group);
    }
    add_clients(sets, old, today);
    if (old->expect.observer.text != NULL &&
        today->expect.observer.text != NULL) {
        add_script(sets, "expect.", &old->expect.observer,
                   &today->expect.observer);
    }
    return true;
}

/* Does nothing if the user has edited or replaced the copy @old. @today is NULL
 * if the script is gone. */
static void
renew_script(RetestPlan *plan, GStrvBuilder *sets, const char *path,
             const ScenarioScript *old, const ScenarioScript *today)
{
    g_autofree char *copy = old->text ? scenario_script_copy_name(old) : NULL;

    if (copy == NULL || !g_str_has_suffix(old->sources[0] ?: "", copy)) {
        return;
    }
    if (today != NULL && today->text != NULL &&
        !g_str_has_suffix(today->sources[0] ?: "", copy)) {
        add_script(sets, path, old, today);
    } else {
        plan->old_script |= scenario_script_has_work(old);
    }
}

void
retest_today_scripts(RetestPlan *plan, const Scenario *stored, GError **error)
{
    g_autoptr(JsonNode) source = json_text_load_in(plan->path, CAPSULE_SCRIPTS);
    g_auto(GStrv) given = json_read_texts(source, "sets");
    g_auto(GStrv) files = json_read_texts(source, "files");
    g_autoptr(GStrvBuilder) sets = g_strv_builder_new();
    g_autofree char *here = g_get_current_dir();
    const char *file = json_read_text(source, "file");
    const char *then = json_read_text(source, "folder");
    g_autofree char *own = g_canonicalize_filename(plan->path, NULL);
    g_autofree char *below_here = g_strconcat(here, "/", NULL);
    g_autofree char *below_then = g_strconcat(then, "/", NULL);
    /* The paths of the old command start in its folder, or in a copy of that
     * which also has the plan. */
    bool copied = then[0] != '\0' && g_str_has_prefix(own, below_here) &&
                  !g_str_has_prefix(own, below_then) &&
                  !g_path_is_absolute(file) && access(file, F_OK) == 0;
    bool found = copied || (chdir(then) == 0 && access(file, F_OK) == 0);
    Scenario *today =
        found ? scenario_load(file, (const char *const *)given,
                              g_strv_length(given), plan->folder->seed, error)
              : NULL;

    for (char **one = files; *one != NULL; one++) {
        if (access(*one, F_OK) != 0) {
            g_clear_error(error);
        }
    }
    g_prefix_error(error, "today's scripts in %s: ", copied ? here : then);
    if (copied) {
        plan->moved = plan->moved ?: g_strdup(then);
    } else if (found && !g_str_equal(here, then)) {
        plan->project = plan->project ?: g_strdup(then);
    }
    for (char **set = plan->sets; *set != NULL; set++) {
        g_strv_builder_add(sets, *set);
    }
    for (unsigned i = 0; i < stored->group_count; i++) {
        const ScenarioGroup *old = &stored->groups[i];
        const ScenarioGroup *now = today ? group_of(stored, i, today) : NULL;

        renew_script(plan, sets, old->path, &old->script,
                     now ? &now->script : NULL);
    }
    for (unsigned i = 0; i < stored->client_group_count; i++) {
        const ClientGroup *now = today ? clients_of(stored, i, today) : NULL;
        g_autofree char *path = g_strdup_printf("clients.%u.", i);

        renew_script(plan, sets, path, &stored->clients[i].script,
                     now ? &now->script : NULL);
    }
    renew_script(plan, sets, "expect.", &stored->expect.observer,
                 today ? &today->expect.observer : NULL);
    plan->old_script &= error == NULL || *error == NULL;
    (void)!chdir(here);
    g_strfreev(plan->sets);
    plan->sets = g_strv_builder_end(sets);
    scenario_free(today);
}
