/* SPDX-License-Identifier: Apache-2.0 */
/* A line of the list is "HASH used PATH", or "HASH copied PATH" for a declared
 * file or folder of which the run folder has a copy. A folder whose names a
 * program has read is "HASH listed PATH/". The first line is "HASH kernel
 * seedbed-linux". */
#include "sim/linux/run/host_files.h"

#include <glib/gstdio.h>
#include <inttypes.h>
#include <string.h>

#include "nodes/hash.h"
#include "sim/linux/image/image.h"
#include "sim/linux/image/image_tree.h"
#include "sim/linux/kernel/go_cache.h"
#include "sim/linux/kernel/mailbox.h"
#include "sim/linux/run/declared_tree.h"
#include "sim/linux/util/bind_dates.h"
#include "sim/linux/util/file_cache.h"
#include "sim/linux/util/pinned_copies.h"
#include "sim/linux/verdicts/command_image.h"
#include "sim/linux/verdicts/command_mounts.h"
#include "sim/scenario/scenario_command.h"
#include "sim/scenario/scenario_mounts.h"
#include "sim/util/build_id.h"
#include "sim/util/compare.h"
#include "sim/util/pinned_file.h"
#include "sim/util/pinned_names.h"
#include "sim/util/real_clock.h"

/* Copies of copies are followed this far, in case a list names itself. */
#define COPY_DEPTH_MAX 16u
/* For declared_tree_pin(): before a single run, and before many. */
#define ROOM_SHORT (32 << 20)
#define ROOM_LONG  (512 << 20)

/* The trees that must stay the same, by root; NULL: there are none. */
static GHashTable *watched;

static uint64_t
kernel_hash(void)
{
    const char *path = build_id_kernel();

    return path != NULL ? build_id_file(pinned_file_copy(path)) : 0;
}

static bool
is_listed(const char *path)
{
    return g_str_has_suffix(path, "/");
}

static bool
exists(const char *path)
{
    g_autofree char *copy = pinned_copies_find(MOUNT_COPY_CACHE, path);

    return g_file_test(copy ?: path, is_listed(path) ? G_FILE_TEST_IS_DIR
                                                     : G_FILE_TEST_IS_REGULAR);
}

/* Hashes the bytes of a file, or the names in a listed folder in any order. */
static uint64_t
used_hash(const char *path)
{
    g_autofree char *copy = pinned_copies_find(MOUNT_COPY_CACHE, path);
    g_autofree char *action = NULL;
    uint64_t sum = 0;

    if (go_cache_has(path, "-a") &&
        g_file_get_contents(copy ?: path, &action, NULL, NULL)) {
        return hash_bytes(action, strnlen(action, GO_CACHE_DATE_AT), 0);
    }
    for (int i = 0; is_listed(path) && i <= (copy != NULL); i++) {
        g_autoptr(GDir) folder = g_dir_open(i == 0 ? path : copy, 0, NULL);

        for (const char *name; folder && (name = g_dir_read_name(folder));) {
            g_autofree char *entry = g_strconcat(path, name, NULL);

            if (!pinned_names_hide(entry) &&
                (i == 0 || g_access(entry, F_OK) != 0)) {
                sum += hash_bytes(name, strlen(name), 0);
            }
        }
    }
    return is_listed(path) ? sum : declared_tree_file_id(copy ?: path);
}

/* Returns the host's paths of all items of share and copy, each once. They are
 * borrowed. */
static GPtrArray *
roots_of(const Scenario *scenario)
{
    GPtrArray *roots = g_ptr_array_new();
    const ScenarioCommand *command;

    for (unsigned i = 0;
         (command = scenario_command_at(scenario, i / 2)) != NULL; i++) {
        for (char **at = i % 2 == 0 ? command->share : command->copy;
             at != NULL && *at != NULL; at++) {
            char *path = strchr(*at, '\n') + 1;

            if (!g_ptr_array_find_with_equal_func(roots, path, g_str_equal,
                                                  NULL)) {
                g_ptr_array_add(roots, path);
            }
        }
    }
    return roots;
}

/* Returns NULL unless @root is the source of a bind mount. */
static const BindIndex *
index_of(const Scenario *scenario, const char *root)
{
    const ScenarioCommand *command;

    for (unsigned i = 0; (command = scenario_command_at(scenario, i / 2));
         i++) {
        for (char **at = i % 2 == 0 ? command->share : command->copy;
             at != NULL && *at != NULL; at++) {
            if (strcmp(strchr(*at, '\n') + 1, root) == 0 &&
                (command_mounts_flags(command, *at) & MOUNT_BIND)) {
                return bind_index_get(root, false);
            }
        }
    }
    return NULL;
}

static uint64_t
tree_hash(const char *root, const BindIndex *index, bool targets)
{
    g_autoptr(DeclaredTree) tree = declared_tree_new(root, index);

    return declared_tree_hash(tree, targets);
}

/* In the lists of older builds, the targets of links count. */
static bool
differs(const char *root, const BindIndex *index, uint64_t hash)
{
    return tree_hash(root, index, false) != hash &&
           tree_hash(root, index, true) != hash;
}

/* The @part of a mount that hides @path of an image. Texts are interned. */
typedef struct Cover {
    const BindIndex *index;
    const char *image, *part, *path;
} Cover;

/* An image may hold what was built from a mounted file. That is known to be up
 * to date only if the mount hides the same file. */
static bool
is_new(const void *data, const BindIndex *index, const char *inner)
{
    const GArray *covers = data;
    g_autofree char *own = g_strconcat(index->root, inner, NULL);
    bool same = false;

    for (unsigned i = 0; inner != NULL && i < covers->len; i++) {
        const Cover *one = &g_array_index(covers, Cover, i);

        if (one->index == index && g_str_has_prefix(inner, one->part)) {
            g_autofree char *path =
                g_strconcat(one->path, inner + strlen(one->part), NULL);
            g_autofree char *hidden = image_tree_file(one->image, path);

            if (hidden != NULL && build_id_file(hidden) != build_id_file(own)) {
                return true;
            }
            same |= hidden != NULL;
        }
    }
    return covers->len > 0 && !same;
}

static void
set_dates(const Scenario *scenario, const GSList *indexes)
{
    g_autoptr(GArray) covers = g_array_new(FALSE, FALSE, sizeof(Cover));
    const ScenarioCommand *command;

    for (unsigned i = 0;
         indexes && (command = scenario_command_at(scenario, i / 2)); i++) {
        g_autoptr(GArray) mounts = scenario_mounts_parse(command->mounts, NULL);
        const Image *image = command_image_of(command);

        for (char **at = i % 2 == 0 ? command->share : command->copy;
             image && at && *at; at++) {
            g_auto(GStrv) item = g_strsplit(*at + (**at == '@'), "\n", 2);

            for (unsigned k = 0; k < mounts->len; k++) {
                const ScenarioMount *one =
                    &g_array_index(mounts, ScenarioMount, k);

                if (one->inner ? !!mount_path_below(one->inner, item[0])
                               : strcmp(one->path, item[0]) == 0) {
                    Cover cover = {index_of(scenario, item[1]), image->folder,
                                   g_intern_string((one->inner ?: one->path) +
                                                   strlen(item[0])),
                                   g_intern_string(one->path)};

                    g_array_append_val(covers, cover);
                }
            }
        }
    }
    bind_dates_set(indexes, is_new, covers);
}

uint64_t
host_files_prepare(const Scenario *scenario)
{
    static GSList *pinned;
    g_autoptr(GSList) fresh = NULL;
    g_autoptr(GPtrArray) roots = roots_of(scenario);
    const ScenarioCommand *command;
    uint64_t hash = 0;

    for (unsigned i = 0; i < roots->len; i++) {
        const BindIndex *index = index_of(scenario, roots->pdata[i]);

        if (index != NULL && g_slist_find(pinned, index) == NULL) {
            pinned = g_slist_prepend(pinned, (void *)index);
            if (declared_tree_is_large(index)) { /* a replay dates it alone */
                set_dates(scenario, &(GSList){(void *)index, NULL});
            } else {
                fresh = g_slist_prepend(fresh, (void *)index);
            }
            (void)pinned_names_start();
            pinned_copies_start();
            declared_tree_pin(roots->pdata[i], index,
                              watched ? ROOM_LONG : ROOM_SHORT);
        }
    }
    set_dates(scenario, fresh);
    for (unsigned i = 0; (command = scenario_command_at(scenario, i)); i++) {
        const Image *image = command_image_of(command);

        if (command->lend != NULL) {
            (void)pinned_names_start();
            pinned_copies_start();
        }
        if (image != NULL) {
            hash = hash_bytes(image->digest, strlen(image->digest), hash);
        }
    }
    return hash;
}

void
host_files_watch(const Scenario *scenario)
{
    g_autoptr(GPtrArray) roots = roots_of(scenario);

    watched = watched ?: g_hash_table_new(g_str_hash, g_str_equal);
    for (unsigned i = 0; i < roots->len; i++) {
        if (!g_hash_table_contains(watched, roots->pdata[i])) {
            DeclaredTree *tree = declared_tree_new(
                roots->pdata[i], index_of(scenario, roots->pdata[i]));

            declared_tree_watch(tree);
            g_hash_table_insert(watched, g_strdup(roots->pdata[i]), tree);
        }
    }
    host_files_prepare(scenario);
}

uint64_t
host_files_hash(const Scenario *scenario)
{
    g_autoptr(GPtrArray) roots = roots_of(scenario);
    uint64_t hash = 0;

    for (unsigned i = 0; i < roots->len; i++) {
        const char *root = roots->pdata[i];
        DeclaredTree *tree =
            watched != NULL ? g_hash_table_lookup(watched, root) : NULL;

        hash = hash * 31 +
               (tree != NULL ? declared_tree_hash(tree, true)
                             : tree_hash(root, index_of(scenario, root), true));
    }
    return hash;
}

/* Returns the path of the copy of root @index in its run folder. */
static char *
copy_name(const GPtrArray *roots, unsigned index)
{
    g_autofree char *base = g_path_get_basename(roots->pdata[index]);

    return g_strdup_printf(HOST_FILES_FOLDER "/%u/%s", index + 1, base);
}

static bool
has_copy(const char *folder, const GPtrArray *roots, unsigned index)
{
    g_autofree char *name = copy_name(roots, index);
    g_autofree char *copy = g_build_filename(folder, name, NULL);

    return g_file_test(copy, G_FILE_TEST_EXISTS);
}

static bool
write_list(const char *folder, const GString *text, GError **error)
{
    g_autofree char *list = g_build_filename(folder, HOST_FILES_LIST, NULL);

    return g_file_set_contents_full(list, text->str, (gssize)text->len,
                                    G_FILE_SET_CONTENTS_NONE, 0666, error);
}

/* The user's own pytest would collect the stored tests, and rewrite their
 * compiled modules. It skips a folder that looks like a virtual environment. */
static void
keep_pytest_out(const char *folder)
{
    static const char *const signs[] = {"pyvenv.cfg", "bin/activate"};

    for (size_t i = 0; i < G_N_ELEMENTS(signs); i++) {
        g_autofree char *sign =
            g_build_filename(folder, HOST_FILES_FOLDER, signs[i], NULL);
        g_autofree char *above = g_path_get_dirname(sign);

        (void)g_mkdir(above, 0777);
        (void)g_file_set_contents_full(sign, "# Keeps pytest out.\n", -1,
                                       G_FILE_SET_CONTENTS_NONE, 0666, NULL);
    }
}

bool
host_files_store(const Scenario *scenario, const char *folder, GError **error)
{
    g_autoptr(GPtrArray) roots = roots_of(scenario);
    g_autoptr(GString) text = g_string_new(NULL);

    for (unsigned i = 0; i < roots->len; i++) {
        const char *root = roots->pdata[i];
        g_autoptr(DeclaredTree) tree =
            declared_tree_new(root, index_of(scenario, root));
        g_autofree char *name = copy_name(roots, i);
        g_autofree char *original = host_files_original(root);

        /* Git usually ignores all of an earlier run folder. */
        if (!declared_tree_withhold(tree, original == NULL)) {
            continue;
        }
        if (!declared_tree_store(tree, folder, name, error)) {
            return false;
        }
        if (index_of(scenario, root) != NULL) {
            keep_pytest_out(folder);
        }
        if (has_copy(folder, roots, i)) {
            g_string_append_printf(text, "%016" PRIx64 " copied %s\n",
                                   declared_tree_hash(tree, false),
                                   original ?: root);
        }
    }
    return text->len == 0 || write_list(folder, text, error);
}

bool
host_files_check(const Scenario *scenario, const char *folder, GError **error)
{
    g_autoptr(GPtrArray) roots = roots_of(scenario);
    g_autofree char *whole = g_canonicalize_filename(folder, NULL);

    for (unsigned i = 0; i < roots->len; i++) {
        if ((mount_path_below(whole, roots->pdata[i]) &&
             index_of(scenario, roots->pdata[i]) == NULL) ||
            strcmp(roots->pdata[i], "/") == 0) {
            g_set_error(
                error, G_FILE_ERROR, G_FILE_ERROR_INVAL,
                "%s: found the run folder in %s, which a Linux program gets, "
                "so runs would not repeat; share or copy less",
                scenario->path, (const char *)roots->pdata[i]);
            return false;
        }
    }
    return true;
}

void
host_files_rename(Scenario *inside, const Scenario *scenario,
                  const char *folder, GPtrArray *lists)
{
    g_autoptr(GPtrArray) roots = roots_of(scenario);
    ScenarioCommand *command;

    for (unsigned i = 0; (command = scenario_command_at(inside, i / 2)) != NULL;
         i++) {
        char ***list = i % 2 == 0 ? &command->share : &command->copy;

        if (i % 2 == 1 && command_image_of(command) != NULL) {
            command->image = command_image_of(command)->reference;
            command->images = command_image_references(command->images);
            g_ptr_array_add(lists, command->images);
        }
        *list = g_strdupv(*list);
        g_ptr_array_add(lists, *list);
        for (char **at = *list; at != NULL && *at != NULL; at++) {
            int length = (int)strcspn(*at, "\n") + 1;
            unsigned index;

            if (g_ptr_array_find_with_equal_func(roots, *at + length,
                                                 g_str_equal, &index) &&
                has_copy(folder, roots, index)) {
                g_autofree char *before = *at, *name = copy_name(roots, index);

                *at = g_strdup_printf("%.*s%s", length, before, name);
            }
        }
    }
}

void
host_files_observe(GPtrArray *opened, const Record *record)
{
    for (unsigned i = 0; record->input != NULL && i < record->fx->count; i++) {
        const Effect *effect = &record->fx->items[i];

        if (effect->kind == EFFECT_PROBE &&
            effect->probe.id == MAILBOX_PROBE_HOST_FILE) {
            Slice path = record_payload(effect);

            g_ptr_array_add(
                opened, g_strdup_printf("%.*s%s", (int)path.size, path.data,
                                        effect->probe.count > 0 ? "/" : ""));
        }
    }
}

const char *
host_files_changed_since(const GPtrArray *opened, uint64_t since)
{
    const char *folder = NULL;

    g_assert(since != 0);
    for (unsigned i = 0; i < opened->len; i++) {
        GStatBuf status;
        uint64_t at;

        if (pinned_copies_cover(opened->pdata[i])) {
            continue;
        }
        if (g_stat(opened->pdata[i], &status) != 0) {
            return opened->pdata[i];
        }
        /* A package keeps the time of modification, but cannot set this one. */
        at = (uint64_t)status.st_ctim.tv_sec * SIM_S +
             (uint64_t)status.st_ctim.tv_nsec;
        /* A sealed copy gets a new one with each link to it. */
        if (at > since && at <= real_clock_date() &&
            !file_cache_is_sealed(&status) &&
            !go_cache_has(opened->pdata[i], "-a") &&
            !go_cache_has(opened->pdata[i], "-d")) {
            /* A replaced file says more than its folder, which changes too. */
            if (!S_ISDIR(status.st_mode)) {
                return opened->pdata[i];
            }
            folder = is_listed(opened->pdata[i]) ? folder : opened->pdata[i];
        }
    }
    return folder;
}

/* Returns the lines of the list in @folder; none if it has no list. */
static char **
read_list(const char *folder)
{
    g_autofree char *list = g_build_filename(folder, HOST_FILES_LIST, NULL);
    g_autofree char *text = NULL;

    return g_strsplit(g_file_get_contents(list, &text, NULL, NULL) ? text : "",
                      "\n", -1);
}

/* Returns the path from which @copy was copied, or NULL. The list names the
 * copies in the order of their numbers, which may have gaps. */
static char *
source_of(const char *copy)
{
    g_auto(GStrv) parts = g_regex_split_simple(
        "/" HOST_FILES_FOLDER "/(\\d{1,4})/[^/]+$", copy, G_REGEX_RAW, 0);
    g_auto(GStrv) lines = NULL;
    unsigned earlier = 0;

    if (g_strv_length(parts) < 2) {
        return NULL;
    }
    for (unsigned i = 1; i < g_ascii_strtoull(parts[1], NULL, 10); i++) {
        g_autofree char *other =
            g_strdup_printf("%s/" HOST_FILES_FOLDER "/%u", parts[0], i);

        earlier += g_file_test(other, G_FILE_TEST_EXISTS) ? 1 : 0;
    }
    lines = read_list(parts[0]);
    for (char **line = lines; *line != NULL; line++) {
        g_auto(GStrv) words = g_strsplit(*line, " ", 3);

        if (g_strv_length(words) == 3 && strcmp(words[1], "copied") == 0 &&
            earlier-- == 0) {
            return g_strdup(words[2]);
        }
    }
    return NULL;
}

char *
host_files_original(const char *path)
{
    char *original = NULL, *source;

    for (unsigned i = 0;
         i < COPY_DEPTH_MAX && (source = source_of(original ?: path)) != NULL;
         i++) {
        g_free(original);
        original = source;
    }
    return original;
}

bool
host_files_write(GPtrArray *opened, const Scenario *scenario,
                 const char *folder, GError **error)
{
    g_autoptr(GPtrArray) roots = roots_of(scenario);
    g_autoptr(GPtrArray) copied = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GString) text = g_string_new(NULL);
    g_auto(GStrv) lines = read_list(folder);
    g_autofree char *names = g_build_filename(folder, HOST_FILES_NAMES, NULL);
    g_autofree char *caches = g_build_filename(folder, HOST_FILES_CACHES, NULL);

    for (unsigned i = 0; i < scenario->client_group_count; i++) {
        if (scenario->clients[i].command.lend != NULL &&
            !(pinned_names_save(names, error) &&
              pinned_copies_save(MOUNT_COPY_CACHE, "", caches, error))) {
            return false;
        }
    }
    g_string_printf(text, "%016" PRIx64 " kernel seedbed-linux\n",
                    kernel_hash());
    for (char **line = lines; *line != NULL; line++) {
        if (g_str_has_prefix(*line + strcspn(*line, " "), " copied ")) {
            g_string_append_printf(text, "%s\n", *line);
        }
    }
    for (unsigned i = 0; i < roots->len; i++) {
        g_autofree char *name = copy_name(roots, i);

        g_ptr_array_add(copied, has_copy(folder, roots, i)
                                    ? g_build_filename(folder, name, NULL)
                                    : NULL);
        if (copied->pdata[i] != NULL && index_of(scenario, roots->pdata[i]) &&
            !pinned_copies_save(MOUNT_COPY_GIT, roots->pdata[i],
                                copied->pdata[i], error)) {
            return false;
        }
    }
    g_ptr_array_sort(opened, compare_texts);
    for (unsigned i = 0; i < opened->len; i++) {
        const char *path = opened->pdata[i];
        bool listed = (i > 0 && strcmp(path, opened->pdata[i - 1]) == 0) ||
                      strchr(path, '\n') != NULL;

        for (unsigned k = 0; k < copied->len; k++) {
            if (copied->pdata[k] != NULL &&
                mount_path_below(path, roots->pdata[k])) {
                g_autofree char *copy = g_build_filename(
                    copied->pdata[k], path + strlen(roots->pdata[k]), NULL);

                listed = true;
                if (!declared_tree_restore(copy, error)) {
                    return false;
                }
            }
        }
        if (!listed && exists(path)) {
            g_string_append_printf(text, "%016" PRIx64 " %s %s\n",
                                   used_hash(path),
                                   is_listed(path) ? "listed" : "used", path);
        }
    }
    return write_list(folder, text, error);
}

/* Returns how the file of a line has changed, or NULL if it has not. */
static const char *
change_of(uint64_t hash, const char *kind, const char *path,
          const BindIndex *stored)
{
    static const char changed[] = " has changed since the run";

    if (strcmp(kind, "kernel") == 0) {
        return kernel_hash() != hash ? changed : NULL;
    }
    if (strcmp(kind, "copied") == 0) {
        return g_file_test(path, G_FILE_TEST_EXISTS) &&
                       differs(path,
                               stored ? bind_index_get(path, stored->is_project)
                                      : NULL,
                               hash)
                   ? " has changed since the run; a replay uses the stored copy"
                   : NULL;
    }
    if (!exists(path)) {
        return ", which the run used, is missing";
    }
    /* Older builds hashed the date in an action of Go, too. */
    if (used_hash(path) == hash ||
        (go_cache_has(path, "-a") && declared_tree_file_id(path) == hash)) {
        return NULL;
    }
    return g_access(path, R_OK) == 0 ? changed
                                     : ", which the run used, cannot be read";
}

/* Returns the next copy in @folder after the one with *@number, which was made
 * of @source. Returns NULL if there is none. */
static char *
next_copy(const char *folder, unsigned *number, const char *source)
{
    g_autofree char *name = g_path_get_basename(source);

    while (++*number <= 9999) {
        g_autofree char *place =
            g_strdup_printf("%s/" HOST_FILES_FOLDER "/%u", folder, *number);

        if (g_file_test(place, G_FILE_TEST_EXISTS)) {
            return g_build_filename(place, name, NULL);
        }
    }
    return NULL;
}

char **
host_files_load(const char *folder, bool *matters)
{
    g_autoptr(GStrvBuilder) changes = g_strv_builder_new();
    g_auto(GStrv) lines = read_list(folder);
    g_autofree char *names = g_build_filename(folder, HOST_FILES_NAMES, NULL);
    g_autofree char *caches = g_build_filename(folder, HOST_FILES_CACHES, NULL);
    unsigned number = 0;

    pinned_names_load(names);
    pinned_copies_load(caches);
    *matters = false;
    for (char **line = lines; *line != NULL; line++) {
        g_auto(GStrv) words = g_strsplit(*line, " ", 3);
        g_autofree char *copy = NULL;
        const BindIndex *stored = NULL;
        const char *change;
        uint64_t hash;

        if (g_strv_length(words) != 3) {
            continue;
        }
        hash = g_ascii_strtoull(words[0], NULL, 16);
        if (strcmp(words[1], "copied") == 0 &&
            (copy = next_copy(folder, &number, words[2])) != NULL) {
            stored = bind_index_stored(copy);
        }
        change = change_of(hash, words[1], words[2], stored);
        if (change != NULL) {
            g_autofree char *sentence = g_strconcat(words[2], change, NULL);

            g_strv_builder_add(changes, sentence);
            *matters |= strcmp(words[1], "copied") != 0;
        }
        if (copy != NULL && differs(copy, stored, hash)) {
            g_autofree char *sentence = g_strconcat(
                "the stored copy ", copy, " has changed since the run", NULL);

            g_strv_builder_add(changes, sentence);
            *matters = true;
        }
    }
    if (*matters) { /* an upgraded package needs its new files */
        pinned_names_load("");
        pinned_copies_load("");
    }
    return g_strv_builder_end(changes);
}
