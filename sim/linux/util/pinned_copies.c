/* SPDX-License-Identifier: Apache-2.0 */
/* Each kind has a folder, in which a copy has the path of its original. */
#include "sim/linux/util/pinned_copies.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/sendfile.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "sim/linux/util/file_cache.h"
#include "sim/util/pinned_file.h"
#include "sim/util/pinned_names.h"
#include "sim/util/whole_dir.h"

#define SIZE_MOST ((off_t)1 << 30)

/* The paths that get copies. Those of folders end with a slash. Git's logs,
 * hooks and unknown files may hold tokens. */
static const char *const patterns[MOUNT_COPY_KINDS] = {
    [MOUNT_COPY_BOUND] = "[^/]$",
    [MOUNT_COPY_CACHE] =
        "/(\\.m2/repository|\\.gradle/caches|_cacache|go-build)/|/trim\\.txt$|"
        "/[0-9a-f]{2}/($|[0-9a-f]{64}-[ad])|^(?!.*/lib/python).*/__pycache__/",
    [MOUNT_COPY_GIT] = "/\\.git$|/\\.git/(?!(.*/)?logs/(HEAD|refs/))(.*/)?"
                       "((objects|refs|reftable|info)/|"
                       "(HEAD|config|index|sharedindex.*|packed-refs|shallow|"
                       "commondir|gitdir|)$)"};
/* The lines of Git's settings that stay, and the secret parts of a URL. */
#define SETTING                                                                \
    "(?i)^\\s*(\\[[^]]*\\]\\s*$|(repositoryformatversion|filemode|bare|"       \
    "worktree|autocrlf|logallrefupdates|mirror|"                               \
    "abbrev|objectformat|refstorage|url|fetch|remote|merge|active|name|email)" \
    "\\s*=)"
#define LOGIN "(?<=://)[^\"\\s]*@|\\?[^\"\\s]*|\\s[#;].*"

static WholeDir *all;
static char *folders[MOUNT_COPY_KINDS]; /* NULL: the kind gets no copies */
static GRegex *wanted[MOUNT_COPY_KINDS];

static char *
new_folder(void)
{
    return g_mkdtemp(g_strconcat(whole_dir_path(all), "/XXXXXX", NULL));
}

void
pinned_copies_start(void)
{
    g_autofree char *cache = all == NULL ? file_cache_folder() : NULL;
    g_autofree char *path = g_strconcat(cache, PINNED_COPIES_NAME, NULL);
    struct statvfs disk;

    if (cache == NULL || statvfs(cache, &disk) != 0) {
        return;
    }
    all = whole_dir_new(path, "", NULL);
    for (unsigned i = 0; all != NULL && i < MOUNT_COPY_KINDS; i++) {
        wanted[i] = g_regex_new(patterns[i], G_REGEX_RAW, 0, NULL);
        folders[i] = i == MOUNT_COPY_GIT || !(disk.f_flag & ST_NOEXEC)
                         ? new_folder()
                         : NULL;
    }
}

void
pinned_copies_end(void)
{
    g_clear_pointer(&all, whole_dir_free);
}

static bool
write_settings(const char *from, int to)
{
    g_autoptr(GRegex) login = g_regex_new(LOGIN, G_REGEX_RAW, 0, NULL);
    g_autofree char *text = NULL;
    bool good = g_file_get_contents(from, &text, NULL, NULL);
    g_auto(GStrv) lines = g_strsplit(text ?: "", "\n", -1);

    for (char **at = lines; good && *at != NULL; at++) {
        g_autofree char *line =
            g_regex_replace_literal(login, *at, -1, 0, "", 0, NULL);

        good = !g_regex_match_simple(SETTING, line, G_REGEX_RAW, 0) ||
               dprintf(to, "%s\n", line) > 0;
    }
    return good;
}

bool
pinned_copies_has_token(const char *path, const char *copy)
{
    bool is_settings = g_str_has_prefix(strrchr(path, '/') ?: "", "/config");
    g_autofree char *text = NULL, *above = g_strconcat(path, "objects", NULL);
    bool found = false;

    for (char *end; !found && (end = strrchr(above, '/')); *end = '\0') {
        found = g_stpcpy(end, "/HEAD") && access(above, F_OK) == 0 &&
                g_stpcpy(end, "/objects") && access(above, F_OK) == 0;
    }
    return found && !g_str_has_suffix(path, ".pack") &&
           g_file_get_contents(copy, &text, NULL, NULL) &&
           g_regex_match_simple(is_settings ? LOGIN "|^(?!" SETTING ")."
                                            : "://\\S*[@?]|(?i)password=",
                                text, G_REGEX_RAW | G_REGEX_MULTILINE, 0);
}

/* Returns true if @to is now a whole copy of @from, which @was so. Until
 * then, the file is beside @near, where no run lists it. */
static bool
copy_file(const char *from, const struct stat *was, const char *to,
          const char *near, bool is_settings)
{
    g_autofree char *part = g_strconcat(near, ".XXXXXX", NULL);
    int in = open(from, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    int out = in >= 0 ? g_mkstemp_full(part, O_WRONLY | O_CLOEXEC, 0600) : -1;
    struct stat is;
    bool good =
        out >= 0 &&
        (is_settings
             ? write_settings(from, out)
             : sendfile(out, in, NULL, (size_t)was->st_size) == was->st_size) &&
        fstat(in, &is) == 0 &&
        memcmp(&is.st_mtim, &was->st_mtim, sizeof is.st_mtim) == 0 &&
        fchmod(out, (is.st_mode & ACCESSPERMS) | S_IRUSR) == 0 &&
        futimens(out, (struct timespec[]){is.st_atim, is.st_mtim}) == 0 &&
        (link(part, to) == 0 || errno == EEXIST || rename(part, to) == 0);

    close(in);
    close(out);
    (void)unlink(part);
    return good;
}

char *
pinned_copies_find(MountCopy kind, const char *path)
{
    g_autofree char *copy = g_strconcat(folders[kind], path, NULL);

    return copy != NULL && access(copy, F_OK) == 0 ? g_steal_pointer(&copy)
                                                   : NULL;
}

/* The runs of `verify` share the names, but each has its own copies. */
bool
pinned_copies_cover(const char *path)
{
    g_autofree char *copy = NULL;

    for (MountCopy kind = 0; copy == NULL && kind < MOUNT_COPY_KINDS; kind++) {
        copy = pinned_copies_find(kind, path);
    }
    return copy != NULL && g_getenv(PINNED_NAMES_VARIABLE) == NULL;
}

char *
pinned_copies_make(MountCopy kind, const char *path)
{
    g_autofree char *copy = pinned_copies_find(kind, path), *above = NULL;
    bool is_git = kind == MOUNT_COPY_GIT, is_bound = kind == MOUNT_COPY_BOUND;
    struct stat was;

    if (copy != NULL || folders[kind] == NULL ||
        (is_bound ? stat : lstat)(path, &was) != 0 ||
        (is_bound && (file_cache_is_sealed(&was) || was.st_size > SIZE_MOST ||
                      pinned_file_is_stale(path))) ||
        (is_git && pinned_names_hide(path))) {
        return g_steal_pointer(&copy);
    }
    copy =
        g_strconcat(folders[kind], path, S_ISDIR(was.st_mode) ? "/" : "", NULL);
    above = g_path_get_dirname(copy);
    /* Go and Git name these files by their content, so a link is enough. */
    if (g_regex_match(wanted[kind], copy + strlen(folders[kind]), 0, NULL) &&
        g_mkdir_with_parents(above, 0777) == 0 && S_ISREG(was.st_mode) &&
        !((is_git ? strstr(path, "/.git/objects/") != NULL
                  : !is_bound && g_str_has_suffix(path, "-d")) &&
          link(path, copy) == 0)) {
        copy_file(path, &was, copy, folders[kind],
                  is_git && g_str_has_suffix(path, "/config") &&
                      !strstr(path, "/.git/refs/"));
    }
    return pinned_copies_find(kind, path);
}

static bool
link_tree(const char *from, const char *to)
{
    g_autoptr(GDir) entries = NULL;
    struct stat was = {0};
    bool good;

    if (lstat(from, &was) != 0 || !S_ISDIR(was.st_mode)) {
        return !S_ISREG(was.st_mode) || link(from, to) == 0 ||
               errno == EEXIST || copy_file(from, &was, to, to, false);
    }
    entries = g_dir_open(from, 0, NULL);
    good = entries != NULL && g_mkdir_with_parents(to, 0777) == 0;
    for (const char *name; good && (name = g_dir_read_name(entries));) {
        g_autofree char *one = g_build_filename(from, name, NULL);
        g_autofree char *other = g_build_filename(to, name, NULL);

        good = link_tree(one, other);
    }
    return good;
}

bool
pinned_copies_save(MountCopy kind, const char *root, const char *to,
                   GError **error)
{
    g_autofree char *from = pinned_copies_find(kind, root);

    if (from != NULL && !link_tree(from, to)) {
        g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_FAILED,
                    "cannot fill %s: %s", to, g_strerror(errno));
        return false;
    }
    return true;
}

void
pinned_copies_load(const char *from)
{
    char **folder = &folders[MOUNT_COPY_CACHE];

    if (access(from, F_OK) == 0) {
        pinned_copies_start();
    }
    if (*folder != NULL) {
        g_free(*folder);
        *folder = new_folder();
        (void)link_tree(from, *folder ?: "");
    }
}
