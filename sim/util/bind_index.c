/* SPDX-License-Identifier: Apache-2.0 */
/* Results are known by their content, because --out can have any name. */
#include "sim/util/bind_index.h"

#include <dirent.h>
#include <fcntl.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sim/util/git_ignore.h"
#include "sim/util/pinned_names.h"

/* The entry of this impossible path stands for BindIndex.is_project. */
#define PROJECT "project"

typedef struct Walk {
    GArray *entries;
    GString *path;
    size_t root_length;
    const char *here;       /* the folder in which Seedbed writes */
    struct stat outputs[2]; /* standard output and error */
} Walk;

static bool
encloses(const char *folder, const char *path)
{
    return g_str_has_prefix(path, folder) && strchr("/", path[strlen(folder)]);
}

static bool
has(int folder, const char *name)
{
    return faccessat(folder, name, F_OK, 0) == 0;
}

/* Returns true if the entry @name shows that all of @folder is a result. */
static bool
marks_result(int folder, const char *name)
{
    return g_str_equal(name, "results.lock") ||
           g_str_equal(name, "retest.json") ||
           (g_str_equal(name, "run.json") && has(folder, "scenario.yaml")) ||
           (g_str_equal(name, "results.sqlite") && has(folder, "summary.json"));
}

/* Returns true for a packed run beside its folder, and Seedbed's JUnit file. */
static bool
is_result_file(int folder, const char *name)
{
    char text[NAME_MAX + sizeof "/run.json"] = "";
    bool found;
    int file;

    if (g_str_has_suffix(name, ".tar.gz")) {
        g_snprintf(text, sizeof text, "%.*s/run.json",
                   (int)(strlen(name) - strlen(".tar.gz")), name);
        return has(folder, text);
    }
    if (!g_str_has_suffix(name, ".xml") ||
        (file = openat(folder, name, O_RDONLY | O_CLOEXEC)) < 0) {
        return false;
    }
    found = read(file, text, sizeof text - 1) > 0 &&
            strstr(text, "?>\n<testsuites>\n<testsuite name=") != NULL;
    close(file);
    return found;
}

/* The owner may always write. The group may write only if everybody may, since
 * that bit tells the umask of a clone. */
static void
add_entry(Walk *walk, const char *path, mode_t mode)
{
    uint64_t entry = mount_index_key(path) | (mode & 01757) | 0600 |
                     (mode & S_IWOTH ? S_IWGRP : 0);

    g_array_append_val(walk->entries, entry);
}

static bool add(Walk *walk, int above, const char *name, bool may_be_result);

/* Adds the entries of walk->path. Returns false if it has only results. */
static bool
add_folder(Walk *walk, bool may_be_result)
{
    GString *path = walk->path;
    size_t length = path->len, before = walk->entries->len;
    bool is_near = encloses(path->str, walk->here);
    bool stays = is_near || length == walk->root_length, marked = false;
    /* An empty `out` must look as it will after the first run. */
    bool has_results = may_be_result && g_str_has_suffix(path->str, "/out");
    bool in_out =
        may_be_result &&
        (has_results || strstr(path->str + walk->root_length, "/out/"));
    DIR *folder = opendir(path->str);

    for (struct dirent *one; folder && !marked && (one = readdir(folder));) {
        const char *name = one->d_name;

        marked = !stays && marks_result(dirfd(folder), name);
        if (!g_str_equal(name, ".") && !g_str_equal(name, "..") &&
            !(is_near &&
              g_regex_match_simple("^(\\.git|seedbed-known\\.ya?ml)$", name,
                                   G_REGEX_RAW, 0))) {
            g_string_append(g_string_append_c(path, '/'), name);
            has_results |= !add(walk, dirfd(folder), name, is_near || in_out);
            g_string_truncate(path, length);
        }
    }
    g_clear_pointer(&folder, closedir);
    if (marked) {
        g_array_set_size(walk->entries, (guint)before);
    }
    return stays || walk->entries->len > before || !(marked || has_results);
}

/* Adds walk->path, which is @name in the folder @above. Returns false for a
 * result. Single files are examined only if they @may_be_result. */
static bool
add(Walk *walk, int above, const char *name, bool may_be_result)
{
    struct stat facts;

    if (above != AT_FDCWD && pinned_names_is_record(walk->path->str)) {
        return true;
    }
    if (fstatat(above, name, &facts,
                above == AT_FDCWD ? 0 : AT_SYMLINK_NOFOLLOW) != 0) {
        return false; /* another run has just renamed its folder */
    }
    for (unsigned i = 0; i < G_N_ELEMENTS(walk->outputs); i++) {
        if (walk->outputs[i].st_dev == facts.st_dev &&
            walk->outputs[i].st_ino == facts.st_ino) {
            return !may_be_result;
        }
    }
    if (S_ISDIR(facts.st_mode)
            ? g_pattern_match_simple("*.*-*.partial", name) ||
                  !add_folder(walk, may_be_result)
            : (above != AT_FDCWD && git_ignore_is_own(walk->path->str)) ||
                  (may_be_result && S_ISREG(facts.st_mode) &&
                   is_result_file(above, name))) {
        return false;
    }
    add_entry(walk, walk->path->str + walk->root_length, facts.st_mode);
    return true;
}

static int
by_value(gconstpointer one, gconstpointer other)
{
    uint64_t left = *(const uint64_t *)one, right = *(const uint64_t *)other;

    return (left > right) - (left < right);
}

/* Returns the entries of @root, and stores their @size in bytes. */
static void *
list(const char *root, bool is_project, gsize *size)
{
    g_autofree char *here = realpath(".", NULL), *real = realpath(root, NULL);
    g_autoptr(GString) path = g_string_new(real ?: root);
    bool is_here = here != NULL && encloses(path->str, here);
    Walk walk = {g_array_new(FALSE, FALSE, sizeof(uint64_t)), path, path->len,
                 .here = (is_project && !is_here ? real : here) ?: ""};

    (void)fstat(STDOUT_FILENO, &walk.outputs[0]);
    (void)fstat(STDERR_FILENO, &walk.outputs[1]);
    add(&walk, AT_FDCWD, root, g_str_has_suffix(root, "/out"));
    if (is_project || is_here) {
        add_entry(&walk, PROJECT, 0);
    }
    g_array_sort(walk.entries, by_value);
    *size = walk.entries->len * sizeof(uint64_t);
    return g_array_free(walk.entries, FALSE);
}

const BindIndex *
bind_index_get(const char *root, bool is_project)
{
    static GData *known;
    BindIndex *index = g_datalist_get_data(&known, root);
    char *bytes;
    gsize size;

    if (index != NULL) {
        return index;
    }
    index = g_new0(BindIndex, 1);
    index->file = g_strconcat(root, BIND_INDEX_SUFFIX, NULL);
    /* After an error, the kernel reports that the file is missing. */
    if (!g_file_get_contents(index->file, &bytes, &size, NULL)) {
        int file = memfd_create("bind", MFD_CLOEXEC);

        bytes = list(root, is_project, &size);
        if (write(file, bytes, size) == (ssize_t)size) {
            g_free(index->file);
            index->file = g_strdup_printf("/proc/%d/fd/%d", getpid(), file);
        }
    }
    index->table = (MountIndex){(void *)bytes, size / sizeof(uint64_t)};
    index->is_project = mount_index_mode(&index->table, PROJECT) != 0;
    g_datalist_set_data(&known, root, index);
    return index;
}

const BindIndex *
bind_index_stored(const char *copy)
{
    g_autofree char *file = g_strconcat(copy, BIND_INDEX_SUFFIX, NULL);

    return has(AT_FDCWD, file) ? bind_index_get(copy, false) : NULL;
}

bool
bind_index_store(const BindIndex *index, const char *copy, GError **error)
{
    g_autofree char *file = g_strconcat(copy, BIND_INDEX_SUFFIX, NULL);

    return g_file_set_contents_full(
        file, (const char *)index->table.entries,
        (gssize)(index->table.count * sizeof(uint64_t)),
        G_FILE_SET_CONTENTS_NONE, 0666, error);
}
