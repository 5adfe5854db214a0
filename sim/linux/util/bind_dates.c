/* SPDX-License-Identifier: Apache-2.0 */
/* Real dates would give each clone its own digest. So the files are sorted by
 * age, and the date advances only at one that may have been edited after a
 * build. In a fresh clone, it never does. */
#include "sim/linux/util/bind_dates.h"

#include <sys/stat.h>

#include "sim/util/git_ignore.h"

/* How much newer than another file an untracked one must be to count as edited.
 * Copies write files in any order, and so do builds, which take longer. */
#define COPY_TIME  (500 * SIM_MS)
#define BUILD_TIME (600 * SIM_S)

typedef struct File {
    MountEntry *entry;
    SimTime time, slack; /* the slack is SIM_NEVER if it is no source */
    bool committed;
    bool worked_on; /* its checkout has a makefile, and is no fresh clone */
    const BindIndex *index;
    char *inner;
} File;

/* Gives each file that `git @words` lists in @folder the @state, unless that
 * is NULL. Returns true if Git has printed anything. */
static bool
ask_git(const char *folder, const char *words, GHashTable *states, char *state)
{
    g_autofree char *line = g_strconcat("git -c core.fsmonitor= ", words, NULL);
    g_auto(GStrv) command = g_strsplit(line, " ", -1);
    g_autofree char *text = NULL;

    g_spawn_sync(folder, command, NULL,
                 G_SPAWN_SEARCH_PATH | G_SPAWN_STDERR_TO_DEV_NULL, NULL, NULL,
                 &text, NULL, NULL, NULL);
    for (char *rest = text, *at;
         state && (at = strsep(&rest, "\n")) && *at != '\0';) {
        g_autofree char *name = g_strcompress(at + (*at == '"'));

        name[strlen(name) - (*at == '"')] = '\0';
        g_hash_table_insert(states, g_build_filename(folder, name, NULL),
                            state);
    }
    return text != NULL && *text != '\0';
}

/* Adds @path and all below it, and returns its time. That of a folder is the
 * latest in it, because results change its own. */
static SimTime
add(GArray *files, const BindIndex *index, GHashTable *states, const char *path,
    SimTime slack)
{
    static const char *const packages[] = {"/node_modules", "/site-packages",
                                           "/__pycache__", NULL};
    const char *inner = path + strlen(index->root);
    const char *state = g_hash_table_lookup(states, path);
    File file = {(MountEntry *)mount_index_find(index->table, inner), 0,
                 SIM_NEVER, .index = index};
    struct stat facts;

    if (file.entry == NULL) {
        return 0;
    }
    if (S_ISDIR(file.entry->mode)) {
        slack = g_strv_contains(packages, strrchr(path, '/')) ? SIM_NEVER
                : slack == COPY_TIME && git_ignore_has(path, true) &&
                        !git_ignore_has(index->root, true)
                    ? BUILD_TIME
                    : slack;
        for (const char *name = mount_index_text(index->table, file.entry);
             *name != '\0'; name += strlen(name) + 1) {
            g_autofree char *below = g_strconcat(path, "/", name, NULL);
            SimTime time = add(files, index, states, below, slack);

            file.time = MAX(file.time, time);
        }
    } else if (lstat(path, &facts) == 0 && facts.st_mtime > 0) {
        file.time =
            (SimTime)facts.st_mtime * SIM_S + (SimTime)facts.st_mtim.tv_nsec;
        file.slack = state != NULL ? 0 : slack;
        file.worked_on = g_strcmp0(state, "worked on") == 0;
        file.committed = file.worked_on || g_strcmp0(state, "committed") == 0;
    }
    file.inner = file.slack != SIM_NEVER ? g_strdup(inner) : NULL;
    g_array_append_val(files, file);
    return file.time;
}

/* Files that compare equal get the same date, whatever their order. */
static int
by_time(gconstpointer one, gconstpointer other)
{
    const File *a = one, *b = other;

    if (a->time != b->time) {
        return a->time < b->time ? -1 : 1;
    }
    return (a->slack > b->slack) - (a->slack < b->slack)
               ?: a->committed - b->committed;
}

void
bind_dates_set(const GSList *indexes, BindDatesNew is_new, const void *data)
{
    g_autoptr(GArray) files = g_array_new(FALSE, FALSE, sizeof(File));
    g_autoptr(GHashTable) states =
        g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    /* The oldest file with this date, and the oldest that is not committed. */
    SimTime oldest = SIM_NEVER, product = SIM_NEVER;
    unsigned date = 0, first_new = UINT_MAX;

    for (; indexes != NULL; indexes = indexes->next) {
        const BindIndex *index = indexes->data;

        if (index->root != NULL) {
            g_autofree char *folder =
                g_file_test(index->root, G_FILE_TEST_IS_DIR)
                    ? g_strdup(index->root)
                    : g_path_get_dirname(index->root);
            bool worked_on =
                ask_git(folder,
                        "ls-files :/*[MRm]akefile* :/*.mk :/*.ninja "
                        ":/*CMakeLists.txt :/*meson.build",
                        NULL, NULL) &&
                ask_git(folder,
                        "log -g -1 -E --grep-reflog="
                        "^(am|cherry|commit|merge|pull|rebase|revert)",
                        NULL, NULL);

            ask_git(folder, "ls-files --recurse-submodules", states,
                    worked_on ? "worked on" : "committed");
            if (worked_on) {
                ask_git(folder,
                        "diff-index --cached --name-only --relative @{1}",
                        states, "edited");
            }
            if (g_hash_table_size(states) > 0) {
                ask_git(folder, "ls-files --modified", states, "edited");
                ask_git(folder,
                        "diff-index --cached --name-only --relative HEAD",
                        states, "edited");
            }
            add(files, index, states, index->root, COPY_TIME);
        }
    }
    g_array_sort(files, by_time);
    for (unsigned i = 0; i < files->len; i++) {
        const File *file = &g_array_index(files, File, i);
        SimTime before = file->committed ? product : oldest;

        if (file->time - MIN(before, file->time) > file->slack ||
            (file->worked_on &&
             file->time - MIN(oldest, file->time) > COPY_TIME)) {
            oldest = product = SIM_NEVER;
            date++;
        }
        if (file->slack != SIM_NEVER) {
            oldest = MIN(oldest, file->time);
            product = file->committed ? product : MIN(product, file->time);
        }
        file->entry->date = (uint16_t)MIN(date, INT16_MAX);
    }
    /* All later files follow a new one, so that the order stays. */
    for (unsigned i = 0; i < files->len; i++) {
        const File *file = &g_array_index(files, File, i);
        unsigned own = file->entry->date;

        if (own > first_new || is_new(data, file->index, file->inner)) {
            first_new = file->inner != NULL ? MIN(first_new, own) : first_new;
            file->entry->date =
                (uint16_t)(own + UINT16_MAX - MIN(date, INT16_MAX));
        }
        g_free(file->inner);
    }
}
