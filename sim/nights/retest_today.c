/* SPDX-License-Identifier: Apache-2.0 */
/* Gives an old plan today's declared files, or the code of the scenario that
 * --program-of names. Groups are matched by name, because shrink removes
 * some. */
#include <string.h>
#include <sys/stat.h>

#include "nodes/scripts/bundle.h"
#include "sim/nights/retest.h"
#include "sim/image/image.h"
#include "sim/run/commands/host_files.h"
#include "sim/scenario/scenario_command.h"
#include "sim/scenario/scenario_mounts.h"
#include "sim/scenario/yaml/yaml_tree.h"
#include "sim/util/bind_index.h"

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

static void
add_clients(GStrvBuilder *sets, const Scenario *old, const Scenario *today)
{
    bool as_many = old->client_group_count == today->client_group_count;

    for (unsigned i = 0; i < old->client_group_count; i++) {
        const ClientGroup *before = &old->clients[i];
        g_autofree char *path = g_strdup_printf("clients.%u.", i);

        for (unsigned k = 0; k < today->client_group_count; k++) {
            const ClientGroup *group = &today->clients[k];

            if (!is_same(before->name, group->name, as_many && i == k)) {
                continue;
            }
            if (before->script.text != NULL && group->script.text != NULL) {
                add_script(sets, path, &before->script, &group->script);
                break;
            }
            if (before->command.text != NULL && group->command.text != NULL) {
                add_command(sets, path, &group->command);
                break;
            }
        }
    }
}

bool
retest_today_sets(GStrvBuilder *sets, const Scenario *old,
                  const Scenario *today, GError **error)
{
    bool as_many = old->group_count == today->group_count;

    for (unsigned i = 0; i < old->group_count; i++) {
        const ScenarioGroup *before = &old->groups[i];
        unsigned k = 0;

        while (
            k < today->group_count &&
            !is_same(before->name, today->groups[k].name, as_many && i == k)) {
            k++;
        }
        if (k == today->group_count) {
            g_set_error(error, YAML_TREE_ERROR, 0,
                        "--program-of: %s: found no group for the plan's %s; "
                        "name its program with --set",
                        today->path, before->name ?: "nodes");
            return false;
        }
        add_group(sets, before, &today->groups[k]);
    }
    add_clients(sets, old, today);
    if (old->expect.observer.text != NULL &&
        today->expect.observer.text != NULL) {
        add_script(sets, "expect.", &old->expect.observer,
                   &today->expect.observer);
    }
    return true;
}

static int
by_text(gconstpointer one, gconstpointer other)
{
    return strcmp(*(char *const *)one, *(char *const *)other);
}

/* Returns true if @command puts something at @target or below it. */
static bool
is_taken(const ScenarioCommand *command, const char *target)
{
    char **const lists[] = {command->share, command->copy, command->texts,
                            command->mounts, command->volumes};

    for (unsigned i = 0; i < G_N_ELEMENTS(lists); i++) {
        for (char **at = lists[i]; at != NULL && *at != NULL; at++) {
            if (g_str_has_prefix(*at, target) &&
                strchr("/\n", (*at)[strlen(target)]) != NULL) {
                return true;
            }
        }
    }
    return false;
}

/* Older runs have the project's folder entry by entry, in a volume. If @source
 * was mounted at @target like that, adds its new entries to @files and returns
 * true. Single files in a volume look alike, but then many older ones are
 * missing. */
static bool
add_entries(GPtrArray *files, const RetestPlan *plan,
            const ScenarioCommand *command, const char *target,
            const char *source)
{
    g_autoptr(GDir) entries = g_dir_open(source, 0, NULL);
    g_autoptr(GPtrArray) added = g_ptr_array_new_with_free_func(g_free);
    g_autofree char *run = g_canonicalize_filename(plan->path, NULL);
    struct stat then, file;
    int balance = 0;

    if (entries == NULL || stat(plan->folder->plan_path, &then) != 0 ||
        (target[0] != '@' &&
         (command->volumes == NULL ||
          !g_strv_contains((const char *const *)command->volumes, target)))) {
        return false;
    }
    for (const char *name; (name = g_dir_read_name(entries)) != NULL;) {
        g_autofree char *inner = g_build_filename(target, name, NULL);
        g_autofree char *path = g_build_filename(source, name, NULL);

        if (is_taken(command, inner)) {
            balance++;
        } else if (mount_index_find(bind_index_get(source, true)->table,
                                    path + strlen(source)) != NULL &&
                   g_utf8_validate(name, -1, NULL) && stat(path, &file) == 0 &&
                   !(g_str_has_prefix(run, path) && run[strlen(path)] == '/')) {
            balance -= file.st_ctime < then.st_mtime ||
                       (file.st_ctime == then.st_mtime &&
                        file.st_ctim.tv_nsec < then.st_mtim.tv_nsec);
            g_ptr_array_add(added, g_strconcat(inner, "\n", path, NULL));
        }
    }
    if (balance > 0) {
        g_ptr_array_sort(added, by_text);
        g_ptr_array_extend_and_steal(files, g_steal_pointer(&added));
    }
    return balance > 0;
}

/* Takes @original, which may be NULL. If it is in another checkout of the
 * project, returns its path in this one. */
static char *
follow_checkout(const RetestPlan *plan, char *original)
{
    g_autofree char *old = g_strdup(original ?: "");

    for (; plan->checkout != NULL && original != NULL && *old == '/';
         *strrchr(old, '/') = '\0') {
        g_autofree char *file =
            g_strconcat(old, strrchr(plan->checkout, '/'), NULL);
        g_autofree char *root = g_path_get_dirname(plan->checkout);
        g_autofree char *today =
            g_strconcat(root, original + strlen(old), NULL);

        if (g_file_test(file, G_FILE_TEST_EXISTS) &&
            g_file_test(today, G_FILE_TEST_EXISTS) &&
            !mount_path_below(original, root)) {
            g_free(original);
            return g_steal_pointer(&today);
        }
    }
    return original;
}

/* Takes @original, which may be NULL, and returns today's path of it. The run
 * may be from another machine, and its project in the current folder. */
static char *
follow_move(RetestPlan *plan, char *original)
{
    for (const char *at = original;
         at != NULL && (at = strchr(at + 1, '/')) != NULL;) {
        g_autofree char *project = g_strndup(original, (size_t)(at - original));

        if (!g_file_test(project, G_FILE_TEST_EXISTS) &&
            g_strcmp0(plan->moved ?: project, project) == 0 &&
            g_file_test(at + 1, G_FILE_TEST_EXISTS)) {
            char *today = g_canonicalize_filename(at + 1, NULL);

            plan->moved = plan->moved ?: g_steal_pointer(&project);
            g_free(original);
            return today;
        }
    }
    return original;
}

/* As follow_move(), for the project itself. It has moved to the current folder,
 * or one above it, if that has most entries of the stored @copy. */
static char *
follow_project(RetestPlan *plan, char *original, const char *copy)
{
    g_autofree char *here = g_get_current_dir();

    for (; *here == '/' && !g_file_test(original, G_FILE_TEST_EXISTS);
         *strrchr(here, '/') = '\0') {
        g_autoptr(GDir) entries = g_dir_open(copy, 0, NULL);
        int balance = 0;

        for (const char *name; entries && (name = g_dir_read_name(entries));) {
            g_autofree char *path = g_build_filename(here, name, NULL);

            balance += g_file_test(path, G_FILE_TEST_EXISTS) ? 1 : -1;
        }
        if (balance > 0) {
            g_free(plan->moved);
            plan->moved = original;
            original = g_strdup(here);
        }
    }
    if (g_file_test(original, G_FILE_TEST_EXISTS)) {
        (void)bind_index_get(original, true);
    }
    return original;
}

static void
add_originals(RetestPlan *plan, const char *path, const char *key,
              const ScenarioCommand *command)
{
    char **old = strcmp(key, "share") == 0 ? command->share : command->copy;
    g_autoptr(GPtrArray) files = g_ptr_array_new_with_free_func(g_free);
    /* For each pair of folders, the result of add_entries(). */
    g_autoptr(GHashTable) whole =
        g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    unsigned count = g_strv_length(plan->sets);
    bool replaced = false;

    for (char **at = old; at != NULL && *at != NULL; at++) {
        g_auto(GStrv) file = g_strsplit(*at, "\n", 2);
        const BindIndex *index = bind_index_stored(file[1]);
        char *then = follow_checkout(plan, host_files_original(file[1]));
        g_autofree char *original =
            then != NULL && index != NULL && index->is_project
                ? follow_project(plan, then, file[1])
                : follow_move(plan, then);
        g_autofree char *target = g_path_get_dirname(file[0]);
        g_autofree char *source = g_path_get_dirname(original ?: "");
        g_autofree char *pair = g_strconcat(target, "\n", source, NULL);

        if (original != NULL && index == NULL &&
            !g_hash_table_contains(whole, pair)) {
            g_hash_table_insert(whole, g_strdup(pair),
                                GINT_TO_POINTER(add_entries(
                                    files, plan, command, target, source)));
        }
        replaced |= original != NULL;
        if (original != NULL && g_file_test(original, G_FILE_TEST_EXISTS)) {
            g_ptr_array_add(files, g_strconcat(file[0], "\n", original, NULL));
            plan->project =
                plan->project
                    ?: g_strdup(index && index->is_project ? original : source);
        } else if (g_hash_table_lookup(whole, pair) == NULL) {
            g_ptr_array_add(files, g_strdup(*at));
            plan->gone = plan->gone ?: g_steal_pointer(&original);
        }
    }
    if (replaced) {
        GString *set = g_string_new(path);

        g_ptr_array_add(files, NULL);
        g_string_append_printf(set, "%s=", key);
        scenario_command_append_files(set, (char **)files->pdata);
        plan->sets = g_renew(char *, plan->sets, count + 2);
        plan->sets[count] = g_string_free(set, FALSE);
        plan->sets[count + 1] = NULL;
    }
}

/* Without its digest, a name means today's image. */
static void
add_image_name(RetestPlan *plan, const char *path, const char *reference)
{
    g_autofree char *name = reference != NULL ? image_name(reference) : NULL;
    unsigned count = g_strv_length(plan->sets);

    if (name != NULL) {
        GString *set = g_string_new(path);

        yaml_tree_quote(g_string_append(set, "image="), name);
        plan->sets = g_renew(char *, plan->sets, count + 2);
        plan->sets[count] = g_string_free(set, FALSE);
        plan->sets[count + 1] = NULL;
    }
}

void
retest_today_files(RetestPlan *plan, const Scenario *scenario)
{
    for (unsigned i = 0; i < scenario->group_count; i++) {
        const ScenarioGroup *group = &scenario->groups[i];

        add_originals(plan, group->path, "share", &group->command);
        add_originals(plan, group->path, "copy", &group->command);
        add_image_name(plan, group->path, group->command.image);
    }
    for (unsigned i = 0; i < scenario->client_group_count; i++) {
        g_autofree char *path = g_strdup_printf("clients.%u.", i);

        add_originals(plan, path, "share", &scenario->clients[i].command);
        add_originals(plan, path, "copy", &scenario->clients[i].command);
        add_image_name(plan, path, scenario->clients[i].command.image);
    }
}
