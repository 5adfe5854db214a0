/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the checkout of an old run's Compose project around the current folder,
 * and reads its Compose file with the options of that run. Without a checkout,
 * finds today's versions of the run's declared files. */
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sim/linux/compose/compose_project.h"
#include "sim/linux/image/image.h"
#include "sim/linux/run/host_files.h"
#include "sim/linux/util/bind_index.h"
#include "sim/nights/retest.h"
#include "sim/run/capsule.h"
#include "sim/scenario/scenario_command.h"
#include "sim/scenario/scenario_mounts.h"
#include "sim/sweep/merge/merge_part.h"
#include "sim/util/compare.h"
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

static void
find_checkout(RetestPlan *plan, const Scenario *old, char **sets)
{
    g_autofree char *above = g_build_filename(plan->path, "../..", NULL);
    g_autoptr(JsonNode) source = json_text_load_in(plan->path, CAPSULE_SOURCE);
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
        g_ptr_array_sort(added, compare_texts);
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

static void
take_files(RetestPlan *plan, const Scenario *scenario)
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

__attribute__((constructor)) static void
plug_in(void)
{
    static const RetestProjects projects = {find_checkout, take_files};

    retest_projects = &projects;
}
