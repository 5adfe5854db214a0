/* SPDX-License-Identifier: Apache-2.0 */
/* renameat2(RENAME_EXCHANGE) swaps two folders in one step. If the file system
 * does not support it, the old folder is renamed to NAME.*.old for a moment. If
 * the process dies in this moment, the next whole_dir_new() restores it. */
#include "config.h"

#include "sim/util/whole_dir.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sim/util/git_ignore.h"
#include "sim/util/own_files.h"
#include "sim/util/scratch.h"

#define ATTEMPTS 100u

struct WholeDir {
    char *path;    /* the target */
    char *above;   /* the nearest folder above it that existed before */
    char *partial; /* the incomplete folder */
    int lock;      /* of the partial folder; -1: none yet */
};

static char *resolve(const char *path);
static bool replaceable(const char *path, const char *marker, GError **error);
static bool make_partial(WholeDir *dir, GError **error);
static void clean(const char *path);
static bool is_ours(const char *entry, const char *base, const char *suffix);
static int lock_dir(const char *path);
static bool take_number(WholeDir *dir);
static bool rename_new(const char *from, const char *to);
static bool swap(WholeDir *dir);
static bool step_aside(WholeDir *dir);
static void remove_tree(const char *path);
static void set_error(GError **error, const char *path, const char *what);

/* Returns @path, or the nearest folder above it that exists. */
static char *
existing(const char *path)
{
    char *above = g_strdup(path);

    while (!g_file_test(above, G_FILE_TEST_EXISTS)) {
        char *next = g_path_get_dirname(above);

        g_free(above);
        above = next;
    }
    return above;
}

/* Returns true if the folder @path has at most Seedbed's hidden files. */
static bool
is_empty(const char *path)
{
    g_autoptr(GDir) entries = g_dir_open(path, 0, NULL);
    const char *name = "";

    while (entries != NULL && (name = g_dir_read_name(entries)) != NULL &&
           (g_str_equal(name, OWN_FILES_RECORD) ||
            git_ignore_is_unedited(path, name))) {
    }
    return name == NULL;
}

/* Removes the folders that were made for @dir, as long as they are empty. */
static void
remove_made(const WholeDir *dir)
{
    char *made = g_path_get_dirname(dir->path);

    while (strcmp(made, dir->above) != 0 && is_empty(made)) {
        g_autofree char *mark = g_build_filename(made, GIT_IGNORE_FILE, NULL);
        char *next = g_path_get_dirname(made);

        (void)unlink(mark);
        (void)rmdir(made);
        g_free(made);
        made = next;
    }
    g_free(made);
}

WholeDir *
whole_dir_new(const char *path, const char *marker, GError **error)
{
    WholeDir *dir = g_new0(WholeDir, 1);
    g_autofree char *parent = NULL;
    bool is_result =
        g_str_equal(marker, "run.json") || g_str_equal(marker, "why.json");

    dir->lock = -1;
    dir->path = resolve(path);
    parent = g_path_get_dirname(dir->path);
    dir->above = existing(parent);
    if ((is_result ? git_ignore_mkdir(parent)
                   : g_mkdir_with_parents(parent, 0777)) != 0) {
        set_error(error, parent, "cannot make the folder");
        whole_dir_free(dir);
        return NULL;
    }
    clean(dir->path);
    if (!replaceable(dir->path, marker, error) || !make_partial(dir, error)) {
        whole_dir_free(dir);
        return NULL;
    }
    if (is_result) {
        whole_dir_protect(dir->partial);
    }
    return dir;
}

bool
whole_dir_possible(const char *path, const char *marker, GError **error)
{
    WholeDir *dir = whole_dir_new(path, marker, error);
    bool possible = dir != NULL;

    whole_dir_free(dir);
    return possible;
}

const char *
whole_dir_path(const WholeDir *dir)
{
    return dir->partial;
}

static bool
finish(WholeDir *dir, bool spare, GError **error)
{
    bool good = (!spare || take_number(dir)) && swap(dir);

    if (!good) {
        set_error(error, dir->path, "cannot put the folder in place");
    } else if (spare) {
        own_files_tell(dir->partial);
        g_clear_pointer(&dir->partial, g_free); /* the old folder stays */
    }
    whole_dir_free(dir); /* removes the old folder, or a refused one */
    return good;
}

bool
whole_dir_finish(WholeDir *dir, GError **error)
{
    return finish(dir, false, error);
}

bool
whole_dir_finish_result(WholeDir *dir, bool keeps, GError **error)
{
    return finish(dir,
                  keeps
                      ? access(dir->path, F_OK) == 0 && !is_empty(dir->path)
                      : own_files_must_stay(dir->path, dir->partial, dir->path),
                  error);
}

/* Returns @path without slashes at its end. If it exists, symbolic links are
 * followed. */
static char *
resolve(const char *path)
{
    char *real = realpath(path, NULL);
    char *text = g_strdup(real != NULL ? real : path);
    size_t size = strlen(text);

    free(real);
    while (size > 1 && text[size - 1] == '/') {
        text[--size] = '\0';
    }
    return text;
}

static bool
replaceable(const char *path, const char *marker, GError **error)
{
    g_autofree char *mark = g_build_filename(path, marker, NULL);
    struct stat status;

    if (lstat(path, &status) != 0) {
        return true;
    }
    if (!S_ISDIR(status.st_mode) || access(path, R_OK) != 0) {
        g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_NOTDIR,
                    "%s: exists, but is not a readable folder", path);
        return false;
    }
    if (!is_empty(path) && access(mark, F_OK) != 0) {
        g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_EXIST,
                    "%s: found a folder with other files (no %s), expected a "
                    "new one, an empty one or an earlier result",
                    path, marker);
        return false;
    }
    return true;
}

/* Makes the incomplete folder and locks it. Before it is locked, another
 * process may take it for a leftover and remove it. Then this tries again. */
static bool
make_partial(WholeDir *dir, GError **error)
{
    for (unsigned i = 0; i < ATTEMPTS; i++) {
        g_free(dir->partial);
        dir->partial =
            g_strdup_printf("%s.%ld-%u.partial", dir->path, (long)getpid(), i);
        if (mkdir(dir->partial, 0777) == 0) {
            dir->lock = lock_dir(dir->partial);
            if (dir->lock >= 0) {
                return true;
            }
        } else if (errno != EEXIST) {
            break;
        }
    }
    set_error(error, dir->path, "cannot make a folder beside it");
    g_clear_pointer(&dir->partial, g_free); /* another process has it */
    return false;
}

/* Removes what dead processes left beside @path, or restores it. */
static void
clean(const char *path)
{
    g_autofree char *parent = g_path_get_dirname(path);
    g_autofree char *base = g_path_get_basename(path);
    g_autoptr(GDir) entries = g_dir_open(parent, 0, NULL);
    const char *entry;

    while (entries != NULL && (entry = g_dir_read_name(entries)) != NULL) {
        bool aside = is_ours(entry, base, ".old");
        g_autofree char *whole = NULL;
        int lock;

        if (!aside && !is_ours(entry, base, ".partial")) {
            continue;
        }
        whole = g_build_filename(parent, entry, NULL);
        lock = lock_dir(whole);
        if (lock < 0) {
            continue; /* its process is still alive */
        }
        if (!aside || access(path, F_OK) == 0 || rename(whole, path) != 0) {
            remove_tree(whole);
        }
        close(lock);
    }
}

/* Returns true if @entry is @base, a dot, digits, a hyphen, digits and
 * @suffix. */
static bool
is_ours(const char *entry, const char *base, const char *suffix)
{
    size_t size = strlen(base);

    if (strncmp(entry, base, size) != 0 || entry[size] != '.') {
        return false;
    }
    entry += size + 1;
    size = strspn(entry, "0123456789");
    if (size == 0 || entry[size] != '-') {
        return false;
    }
    entry += size + 1;
    size = strspn(entry, "0123456789");
    return size > 0 && strcmp(entry + size, suffix) == 0;
}

/* Locks the folder @path and returns its descriptor. Returns -1 if another
 * process holds the lock, or if the folder has disappeared. */
static int
lock_dir(const char *path)
{
    int lock = open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
    struct stat opened;
    struct stat named;

    if (lock < 0) {
        return -1;
    }
    if (flock(lock, LOCK_EX | LOCK_NB) != 0 || fstat(lock, &opened) != 0 ||
        lstat(path, &named) != 0 || opened.st_ino != named.st_ino ||
        opened.st_dev != named.st_dev) {
        close(lock);
        return -1;
    }
    return lock;
}

/* Renames the new folder to the name that the old one will get, and then swaps
 * both. So both exist whenever the process dies. */
static bool
take_number(WholeDir *dir)
{
    char *name = whole_dir_number(dir->partial, dir->path);

    if (name == NULL) {
        return false;
    }
    g_free(dir->partial);
    dir->partial = name;
    return true;
}

char *
whole_dir_number(const char *from, const char *path)
{
    for (unsigned number = 1;; number++) {
        g_autofree char *name = g_strdup_printf("%s.~%u~", path, number);

        if (rename_new(from, name)) {
            return g_steal_pointer(&name);
        }
        if (errno != EEXIST) {
            return NULL;
        }
    }
}

static bool
rename_new(const char *from, const char *to)
{
    if (renameat2(AT_FDCWD, from, AT_FDCWD, to, RENAME_NOREPLACE) == 0) {
        return true;
    }
    if (errno != EINVAL && errno != ENOSYS) {
        return false;
    }
    if (access(to, F_OK) == 0) {
        errno = EEXIST;
        return false;
    }
    return rename(from, to) == 0;
}

/* After this, dir->partial is the old folder, or does not exist. */
static bool
swap(WholeDir *dir)
{
    for (unsigned i = 0; i < ATTEMPTS; i++) {
        if (rename(dir->partial, dir->path) == 0) {
            return true; /* there was none, or it was empty */
        }
        if (errno != ENOTEMPTY && errno != EEXIST) {
            return false;
        }
        if (renameat2(AT_FDCWD, dir->partial, AT_FDCWD, dir->path,
                      RENAME_EXCHANGE) == 0) {
            return true;
        }
        if (errno == EINVAL || errno == ENOSYS) {
            return step_aside(dir);
        }
        if (errno != ENOENT) {
            return false;
        }
    }
    return false;
}

static bool
step_aside(WholeDir *dir)
{
    g_autofree char *aside =
        g_strdup_printf("%s.%ld-0.old", dir->path, (long)getpid());
    int lock = lock_dir(dir->path); /* so that no other process restores it */
    bool good = rename(dir->path, aside) == 0;

    if (good && rename(dir->partial, dir->path) != 0) {
        int reason = errno;

        good = false;
        (void)rename(aside, dir->path);
        errno = reason;
    } else if (good && rename(aside, dir->partial) != 0) {
        remove_tree(aside);
    }
    if (lock >= 0) {
        close(lock);
    }
    return good;
}

static void
remove_tree(const char *path)
{
    scratch_free(g_strdup(path));
}

static void
set_error(GError **error, const char *path, const char *what)
{
    int reason = errno;

    g_set_error(error, G_FILE_ERROR, (gint)g_file_error_from_errno(reason),
                "%s: %s: %s", path, what, g_strerror(reason));
}

void
whole_dir_free(WholeDir *dir)
{
    if (dir == NULL) {
        return;
    }
    if (dir->partial != NULL) {
        remove_tree(dir->partial);
    }
    if (dir->lock >= 0) {
        close(dir->lock);
    }
    if (dir->above != NULL) {
        remove_made(dir);
    }
    g_free(dir->above);
    g_free(dir->partial);
    g_free(dir->path);
    g_free(dir);
}

static bool is_private;

void
whole_dir_note_source(const char *path)
{
    struct stat status;

    is_private |= stat(path, &status) == 0 && (status.st_mode & S_IROTH) == 0;
}

void
whole_dir_protect(const char *folder)
{
    if (is_private) {
        (void)chmod(folder, 0700); /* some file systems have no modes */
    }
}
