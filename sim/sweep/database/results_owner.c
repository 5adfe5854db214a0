/* SPDX-License-Identifier: Apache-2.0 */
/* Uses locks of fcntl(2). The kernel releases them when the process ends,
 * children do not inherit them, and F_GETLK tells who holds them. Byte 0 is the
 * gate, byte N belongs to owner N. */
#include "sim/sweep/database/results_owner.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sim/sweep/database/results_private.h"
#include "sim/util/git_ignore.h"
#include "sim/util/own_files.h"
#include "sim/util/whole_dir.h"

#define GATE 0

struct ResultsOwner {
    char *path;
    int file;
    uint64_t number; /* 0: it has only locked the gate */
};

static bool lock(int file, short kind, off_t at, bool wait);
static bool is_held(const ResultsOwner *owner, off_t at, off_t length);

ResultsOwner *
results_owner_new(const char *folder, GError **error)
{
    ResultsOwner *owner = g_new0(ResultsOwner, 1);

    owner->path = g_build_filename(folder, RESULTS_OWNER_FILE, NULL);
    owner->file = -1;
    do {
        if (owner->file >= 0) {
            close(owner->file);
        }
        if (git_ignore_mkdir(folder) == 0) {
            owner->file = open(owner->path, O_RDWR | O_CREAT | O_CLOEXEC, 0666);
        }
        if (owner->file < 0 || !lock(owner->file, F_WRLCK, GATE, true)) {
            bool full = errno == ENOSPC || errno == EDQUOT;

            g_set_error(error, RESULTS_ERROR_DOMAIN,
                        full ? RESULTS_ERROR_DISK : 0, "%s: cannot lock: %s",
                        owner->path, g_strerror(errno));
            results_owner_free(owner);
            return NULL;
        }
        /* Another process may have replaced the folder while this one
         * waited. */
    } while (!results_owner_has_folder(owner));
    whole_dir_protect(folder);
    git_ignore_folder(folder);
    own_files_add(folder, owner->path, NULL);
    return owner;
}

bool
results_owner_has_folder(const ResultsOwner *owner)
{
    struct stat ours, there;

    return fstat(owner->file, &ours) == 0 && stat(owner->path, &there) == 0 &&
           ours.st_ino == there.st_ino && ours.st_dev == there.st_dev;
}

bool
results_owner_others(const ResultsOwner *owner)
{
    return is_held(owner, 1, 0);
}

uint64_t
results_owner_enter(ResultsOwner *owner, Results *results, GError **error)
{
    sqlite3_int64 number;

    g_assert(owner->number == 0);
    if (!results_owner_bury(owner, results, error) ||
        !results_run(results, error,
                     "INSERT INTO owners(process, host, begun)"
                     "  VALUES (%d, %Q, strftime(%Q, 'now'))",
                     getpid(), g_get_host_name(), "%Y-%m-%dT%H:%M:%SZ")) {
        return 0;
    }
    number = sqlite3_last_insert_rowid(results_database(results));
    if (!lock(owner->file, F_WRLCK, number, false)) {
        g_set_error(error, RESULTS_ERROR_DOMAIN, 0, "%s: cannot lock: %s",
                    owner->path, g_strerror(errno));
        return 0;
    }
    owner->number = (uint64_t)number;
    lock(owner->file, F_UNLCK, GATE, false);
    return owner->number;
}

bool
results_owner_bury(ResultsOwner *owner, Results *results, GError **error)
{
    g_autoptr(GArray) dead = g_array_new(FALSE, FALSE, sizeof(sqlite3_int64));
    sqlite3_stmt *list =
        results_prepare(results, "SELECT DISTINCT owner FROM claims", error);
    bool good;

    while (list != NULL && sqlite3_step(list) == SQLITE_ROW) {
        sqlite3_int64 number = sqlite3_column_int64(list, 0);

        if ((uint64_t)number != owner->number && !is_held(owner, number, 1)) {
            g_array_append_val(dead, number);
        }
    }
    good = results_end(results, list, error);
    for (unsigned i = 0; good && i < dead->len; i++) {
        good =
            results_run(results, error, "DELETE FROM claims WHERE owner = %lld",
                        g_array_index(dead, sqlite3_int64, i));
    }
    return good;
}

/* Returns true if another process holds a lock there. Locks of this process
 * don't count. */
static bool
is_held(const ResultsOwner *owner, off_t at, off_t length)
{
    struct flock range = {.l_type = F_WRLCK,
                          .l_whence = SEEK_SET,
                          .l_start = at,
                          .l_len = length};

    return fcntl(owner->file, F_GETLK, &range) == 0 && range.l_type != F_UNLCK;
}

static bool
lock(int file, short kind, off_t at, bool wait)
{
    struct flock range = {
        .l_type = kind, .l_whence = SEEK_SET, .l_start = at, .l_len = 1};

    while (fcntl(file, wait ? F_SETLKW : F_SETLK, &range) != 0) {
        if (errno != EINTR) {
            return false;
        }
    }
    return true;
}

void
results_owner_free(ResultsOwner *owner)
{
    if (owner != NULL) {
        if (owner->file >= 0) {
            close(owner->file);
        }
        g_free(owner->path);
        g_free(owner);
    }
}
