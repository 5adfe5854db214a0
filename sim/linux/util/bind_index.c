/* SPDX-License-Identifier: Apache-2.0 */
/* Results are known by their content, because --out can have any name. */
#include "sim/linux/util/bind_index.h"

#include <fcntl.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sim/util/git_ignore.h"
#include "sim/util/pinned_names.h"

typedef struct Walk {
    GArray *entries;
    GString *path, *texts;
    size_t root_length;
    const char *root;       /* as the kernel names it */
    const char *here;       /* the folder in which Seedbed writes */
    struct stat outputs[2]; /* standard output and error */
    char *stored;           /* the file beside a copy, or NULL */
    gsize stored_size;
} Walk;

/* Returns true if the first bytes of the file @path @rest have @part. */
static bool
has(const char *path, const char *rest, const char *part)
{
    g_autofree char *whole = g_strconcat(path, rest, NULL);
    int file = open(whole, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    char text[1 << 16];
    ssize_t size = file >= 0 ? read(file, text, sizeof text) : -1;

    close(file);
    return size >= 0 && memmem(text, (size_t)size, part, strlen(part));
}

/* Results of older releases lack the .gitignore, and so do artifacts of CI. */
static bool
is_result(const char *path, mode_t mode)
{
    static const char build[] = ",\n  \"build\" : \"";

    if (S_ISDIR(mode)) {
        return git_ignore_is_own(path, "\n*\n") ||
               (has(path, "/run.json", build) && has(path, "/plan.yaml", "")) ||
               (has(path, "/summary.json", build) &&
                has(path, "/results.sqlite", "SQLite"));
    }
    if (g_str_has_suffix(path, ".tar.gz") ||
        strstr(path, ".tar.gz.~") != NULL) {
        g_autofree char *run =
            g_strndup(path, (size_t)(g_strrstr(path, ".tar.gz") - path));

        return is_result(run, S_IFDIR);
    }
    return S_ISREG(mode) &&
           (g_str_has_suffix(path, ".xml")
                ? has(path, "", "<testsuites name=\"Seedbed\">")
                : g_str_has_suffix(path, "/retest.json") &&
                      has(path, "", build));
}

static int
by_key(gconstpointer one, gconstpointer other)
{
    uint64_t left = *(const uint64_t *)one >> 12,
             right = *(const uint64_t *)other >> 12;

    return (left > right) - (left < right);
}

static uint64_t
date_key(uint64_t key, unsigned byte)
{
    return key + ((byte + 1) << 12);
}

static const uint64_t *
find_stored(const Walk *walk, uint64_t key)
{
    return bsearch(&key, walk->stored, walk->stored_size / sizeof key,
                   sizeof key, by_key);
}

/* The owner may always write. The group may write only if everybody may, since
 * that bit tells the umask of a clone. Returns false if a copy lacked @path. */
static bool
add_entry(Walk *walk, const char *path, mode_t mode, off_t size)
{
    MountEntry entry = {mount_index_key(path), (uint64_t)size, mode & S_IFMT, 0,
                        (uint32_t)walk->texts->len};

    if (walk->stored != NULL) {
        const uint64_t *old = find_stored(walk, entry.key);

        if (old == NULL) {
            return false;
        }
        mode = (mode_t)*old;
        for (unsigned i = 0; i < sizeof entry.date; i++) {
            old = find_stored(walk, date_key(entry.key, i));
            ((uint8_t *)&entry.date)[i] = old != NULL ? (uint8_t)*old : 0;
        }
    }
    entry.mode |=
        (uint16_t)((mode & 01757) | 0600 | (mode & S_IWOTH ? S_IWGRP : 0));
    g_array_append_val(walk->entries, entry);
    return true;
}

static bool add(Walk *walk, bool made);

/* Adds the entries of walk->path, and appends their @names. Returns false if
 * the folder is only there for results. */
static bool
add_folder(Walk *walk, GString *names, bool made)
{
    GString *path = walk->path;
    size_t length = path->len;
    bool is_near = !walk->stored && mount_path_below(walk->here, path->str);
    bool marked = git_ignore_is_own(path->str, ""), has_results = false;
    g_autoptr(GDir) folder = g_dir_open(path->str, 0, NULL);

    if (!walk->stored &&
        g_str_has_suffix(length > walk->root_length ? path->str : walk->root,
                         "/.git")) {
        return true; /* runs get its files as MOUNT_COPY_GIT */
    }
    made |= marked && git_ignore_is_own(path->str, GIT_IGNORE_MADE);
    for (const char *name; folder && (name = g_dir_read_name(folder));) {
        g_string_append(g_string_append_c(path, '/'), name);
        if ((is_near && g_regex_match_simple("^(\\.git|seedbed-known\\.ya?ml)$",
                                             name, G_REGEX_RAW, 0)) ||
            (marked && git_ignore_names(path->str)) || !add(walk, made)) {
            has_results = true;
        } else {
            g_string_append_len(names, name, (gssize)strlen(name) + 1);
        }
        g_string_truncate(path, length);
    }
    return names->len > 0 || !made || !has_results;
}

/* Adds walk->path, or returns false. With @made, a folder above it is marked
 * with GIT_IGNORE_MADE. */
static bool
add(Walk *walk, bool made)
{
    const GString *path = walk->path;
    bool is_root = path->len == walk->root_length;
    bool stays =
        is_root || walk->stored || mount_path_below(walk->here, path->str);
    g_autoptr(GString) text = g_string_new(NULL);
    struct stat facts;

    if (lstat(path->str, &facts) != 0 || (is_root && S_ISLNK(facts.st_mode)) ||
        (!stays && (pinned_names_is_record(path->str) ||
                    is_result(path->str, facts.st_mode)))) {
        return false;
    }
    for (unsigned i = 0; i < G_N_ELEMENTS(walk->outputs); i++) {
        if (walk->outputs[i].st_dev == facts.st_dev &&
            walk->outputs[i].st_ino == facts.st_ino) {
            return false;
        }
    }
    if (S_ISLNK(facts.st_mode)) {
        g_autofree char *target = g_file_read_link(path->str, NULL);

        g_string_assign(text, target ?: "");
    }
    if ((S_ISDIR(facts.st_mode) && !add_folder(walk, text, made) && !stays) ||
        !add_entry(walk, path->str + walk->root_length, facts.st_mode,
                   facts.st_size)) {
        return false;
    }
    g_string_append_len(walk->texts, text->str, (gssize)text->len + 1);
    return true;
}

/* Returns the MountIndex of @root, and stores its @size in bytes. */
static void *
list(const char *root, bool is_project, gsize *size)
{
    g_autofree char *here = realpath(".", NULL), *real = realpath(root, NULL);
    g_autofree char *file = g_strconcat(root, BIND_INDEX_SUFFIX, NULL);
    g_autoptr(GString) path = g_string_new(real ?: root);
    g_autoptr(GArray) entries = g_array_new(FALSE, FALSE, sizeof(MountEntry));
    bool is_here = here != NULL && mount_path_below(here, path->str);
    const char *top = (is_project && !is_here ? real : here) ?: "";
    Walk walk = {entries, path, g_string_new(""), path->len, root, .here = top};

    (void)g_file_get_contents(file, &walk.stored, &walk.stored_size, NULL);
    (void)fstat(STDOUT_FILENO, &walk.outputs[0]);
    (void)fstat(STDERR_FILENO, &walk.outputs[1]);
    add(&walk, false);
    if (is_project || is_here || walk.stored) {
        add_entry(&walk, MOUNT_PROJECT, 0, 0);
    }
    g_free(walk.stored);
    g_array_sort(entries, by_key);
    g_string_prepend_len(walk.texts, entries->data,
                         (gssize)(entries->len * sizeof(MountEntry)));
    g_string_prepend_len(walk.texts, (char *)&(uint64_t){entries->len},
                         sizeof(MountIndex));
    *size = walk.texts->len;
    return g_string_free(walk.texts, FALSE);
}

const BindIndex *
bind_index_get(const char *root, bool is_project)
{
    static GData *known;
    BindIndex *index = g_datalist_get_data(&known, root);

    if (index == NULL) {
        int file = memfd_create("bind", MFD_CLOEXEC);
        void *shared;
        gsize size;

        index = g_new0(BindIndex, 1);
        index->table = list(root, is_project, &size);
        /* After an error, the kernel reports that the file is missing. */
        file = write(file, index->table, size) == (ssize_t)size ? file : -1;
        /* Kernels read the dates that are later set in the table. */
        shared = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
        if (shared != MAP_FAILED) {
            g_free(index->table);
            index->table = shared;
        }
        file = shared != MAP_FAILED ? file : -1;
        index->root =
            has(root, BIND_INDEX_SUFFIX, "") ? NULL : realpath(root, NULL);
        index->file = g_strdup_printf("/proc/%d/fd/%d", getpid(), file);
        index->is_project = mount_index_find(index->table, MOUNT_PROJECT);
        g_datalist_set_data(&known, root, index);
    }
    return index;
}

const BindIndex *
bind_index_stored(const char *copy)
{
    return has(copy, BIND_INDEX_SUFFIX, "") ? bind_index_get(copy, false)
                                            : NULL;
}

bool
bind_index_store(const BindIndex *index, const char *copy, GError **error)
{
    g_autofree char *file = g_strconcat(copy, BIND_INDEX_SUFFIX, NULL);
    const MountIndex *table = index->table;
    g_autoptr(GArray) words = g_array_new(FALSE, FALSE, sizeof(uint64_t));

    for (size_t i = 0; i < table->count; i++) {
        const MountEntry *entry = &table->entries[i];
        uint64_t word = entry->key | (entry->mode & ALLPERMS);

        g_array_append_val(words, word);
        for (unsigned k = 0; entry->date >> 8 * k != 0; k++) {
            word = date_key(entry->key, k) | (uint8_t)(entry->date >> 8 * k);
            g_array_append_val(words, word);
        }
    }
    return g_file_set_contents_full(file, words->data,
                                    (gssize)(words->len * sizeof(uint64_t)),
                                    G_FILE_SET_CONTENTS_NONE, 0666, error);
}
