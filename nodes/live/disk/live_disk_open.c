/* SPDX-License-Identifier: Apache-2.0 */
/* Opening and closing the directory of a live node: the lock, the count of
 * incarnations, and that what is there is durable before the node sees it. */
#include "config.h"

#include "nodes/live/disk/live_disk.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/file.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include "nodes/live/disk/live_disk_private.h"
#include "nodes/live/util/live_sync.h"
#include "nodes/live/util/live_text_file.h"
#include "nodes/live/disk/live_disk_reserve.h"

/* A start syncs so many files one by one, and the others all at once. A sync of
 * the file system also waits for the writes of other programs. */
#define SINGLE_SYNCS_MAX 16u

static bool open_directory(LiveDisk *disk, const char *path, GError **error);
static bool settle_files(LiveDisk *disk, GError **error);
static bool open_incarnation(LiveDisk *disk, GError **error);

bool
live_disk_fail(GError **error, const char *what)
{
    int number = errno;

    g_set_error(error, G_FILE_ERROR, (gint)g_file_error_from_errno(number),
                "%s: %s", what, g_strerror(number));
    return false;
}

bool
live_disk_refuse(GError **error, const char *name, const char *what)
{
    g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_INVAL,
                "%s %s; see LOST DATA in seedbed-node(1)", name, what);
    return false;
}

/* Clients and children leave a quarter of the descriptors. Files get half of
 * that. */
static unsigned
open_max(void)
{
    struct rlimit limit = {0};

    getrlimit(RLIMIT_NOFILE, &limit);
    return (unsigned)CLAMP(limit.rlim_cur / 8, 2 * SYNC_FILES_MAX, 8192);
}

LiveDisk *
live_disk_open(const char *directory, unsigned thread_count,
               const NodeTraits *traits, bool forced,
               void (*notify)(void *user), void *user, GError **error)
{
    LiveDisk *disk = g_new0(LiveDisk, 1);

    disk->directory = -1;
    disk->lock = -1;
    disk->claims_fd = -1;
    disk->claims = g_array_new(FALSE, TRUE, sizeof(LiveClaim));
    disk->unclaimed = g_hash_table_new(g_str_hash, g_str_equal);
    disk->lines = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    disk->stuck_names =
        g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    disk->traits = traits != NULL ? *traits : (NodeTraits){0};
    disk->forced = forced;
    disk->open_max = open_max();
    disk->notify = notify;
    disk->user = user;
    disk->files = g_array_new(FALSE, TRUE, sizeof(FileInfo));
    disk->done = g_array_new(FALSE, FALSE, sizeof(LiveDiskDone));
    disk->moved = g_ptr_array_new_with_free_func(
        (GDestroyNotify)(void (*)(void))live_file_unref);
    disk->known =
        g_hash_table_new_full(g_str_hash, g_str_equal, g_free,
                              (GDestroyNotify)(void (*)(void))live_file_unref);
    uv_mutex_init(&disk->mutex);
    uv_mutex_init(&disk->claims_mutex);
    uv_cond_init(&disk->flushed);
    uv_cond_init(&disk->work);
    uv_cond_init(&disk->sync_work);
    if (!open_directory(disk, directory, error) || !settle_files(disk, error) ||
        !open_incarnation(disk, error)) {
        g_prefix_error(error, "%s: ", directory);
        live_disk_close(disk);
        return NULL;
    }
    live_disk_start(disk, thread_count);
    return disk;
}

static bool
in_use(GError **error)
{
    g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_AGAIN,
                "the directory is in use by another process");
    return false;
}

void
live_disk_await(const char *directory)
{
    gint64 until = g_get_monotonic_time() + G_USEC_PER_SEC;
    int fd = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);

    if (fd < 0) {
        return;
    }
    while (flock(fd, LOCK_SH | LOCK_NB) != 0 && errno == EWOULDBLOCK &&
           g_get_monotonic_time() < until) {
        g_usleep(10000);
    }
    close(fd);
}

/* Takes two locks. That of the directory holds even if somebody removes LOCK.
 * That of LOCK also excludes earlier versions, and works on file systems that
 * cannot lock a directory. */
static bool
open_directory(LiveDisk *disk, const char *path, GError **error)
{
    if (!live_sync_make_folder(path, error)) {
        return false;
    }
    disk->directory = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (disk->directory < 0) {
        return live_disk_fail(error, "cannot open the directory");
    }
    if (flock(disk->directory, LOCK_EX | LOCK_NB) != 0 &&
        errno == EWOULDBLOCK) {
        return in_use(error);
    }
    disk->lock = openat(disk->directory, "LOCK",
                        O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
    if (disk->lock < 0) {
        return live_disk_fail(error, "cannot open LOCK");
    }
    if (flock(disk->lock, LOCK_EX | LOCK_NB) != 0) {
        return errno == EWOULDBLOCK ? in_use(error)
                                    : live_disk_fail(error, "cannot lock LOCK");
    }
    live_reserve_release(path);
    return true;
}

/* Syncs a file that is there at the start, and drops it from the page cache, so
 * that later reads come from the disk. */
static bool
settle_file(LiveDisk *disk, const char *name, GError **error)
{
    FileInfo info = {{0}, 0};
    struct stat status;
    bool good;
    int fd = openat(disk->directory, name, O_RDWR | O_CLOEXEC | O_NOFOLLOW);

    if (fd < 0) {
        return live_disk_fail(error, name);
    }
    if (disk->files->len == SINGLE_SYNCS_MAX) {
        disk->all_synced = live_sync_file_system(disk->directory);
    }
    good = fstat(fd, &status) == 0 &&
           (disk->all_synced ||
            live_disk_has_prefix(name, disk->traits.scratch_files) ||
            live_sync_file(fd));
    if (!good) {
        live_disk_fail(error, name);
    } else {
        posix_fadvise(fd, 0, 0, POSIX_FADV_DONTNEED);
        g_strlcpy(info.name, name, sizeof info.name);
        info.size = (uint64_t)status.st_size;
        g_array_append_val(disk->files, info);
    }
    close(fd);
    return good;
}

/* Syncs a file of the host, which an operator may have edited or restored. A
 * file that cannot be opened is reported by the code that needs it. */
static bool
settle_host_file(const LiveDisk *disk, const char *name, GError **error)
{
    int fd = openat(disk->directory, name, O_RDWR | O_CLOEXEC);
    bool good = fd < 0 || live_sync_file(fd) || live_disk_fail(error, name);

    if (fd >= 0) {
        close(fd);
    }
    return good;
}

static bool
settle_entry(LiveDisk *disk, const char *name, GError **error)
{
    bool of_host = name[strspn(name, G_CSET_A_2_Z "-")] == '\0';
    struct stat status;

    if (!of_host && !live_disk_name_check(name)) {
        return true;
    }
    if (fstatat(disk->directory, name, &status, AT_SYMLINK_NOFOLLOW) != 0) {
        return errno == ENOENT || live_disk_fail(error, name);
    }
    if (!S_ISREG(status.st_mode) || (live_disk_is_unfinished(name) &&
                                     unlinkat(disk->directory, name, 0) == 0)) {
        return true;
    }
    return of_host ? status.st_size == 0 || settle_host_file(disk, name, error)
                   : settle_file(disk, name, error);
}

/* Names are unique in a directory, so the order is total. */
static gint
compare_files(gconstpointer left, gconstpointer right)
{
    return strcmp(((const FileInfo *)left)->name,
                  ((const FileInfo *)right)->name);
}

static bool
settle_files(LiveDisk *disk, GError **error)
{
    int fd = dup(disk->directory);
    DIR *entries = fd < 0 ? NULL : fdopendir(fd);
    bool good = true;

    if (entries == NULL) {
        return live_disk_fail(error, "cannot list the directory");
    }
    rewinddir(entries);
    while (good) {
        const struct dirent *entry;

        errno = 0;
        entry = readdir(entries);
        if (entry == NULL) {
            good = errno == 0 ||
                   live_disk_fail(error, "cannot list the directory");
            break;
        }
        good = settle_entry(disk, entry->d_name, error);
    }
    closedir(entries);
    g_array_sort(disk->files, compare_files);
    if (good && !live_sync_folder(disk->directory)) {
        return live_disk_fail(error, "cannot sync the directory");
    }
    return good;
}

/* Reads INCARNATION. Sets @sealed if it has a checksum; earlier versions wrote
 * none. Returns 0 without such a file, and UINT64_MAX on an error. */
static uint64_t
read_incarnation(LiveDisk *disk, bool *sealed, GError **error)
{
    char text[64] = "";
    g_autofree char *line = NULL;
    uint64_t number = 0;
    ssize_t size;
    int fd = openat(disk->directory, "INCARNATION",
                    O_RDONLY | O_CLOEXEC | O_NOFOLLOW);

    if (fd < 0) {
        if (errno != ENOENT) {
            live_disk_fail(error, "cannot open INCARNATION");
            return UINT64_MAX;
        }
        return 0;
    }
    size = read(fd, text, sizeof text - 1);
    close(fd);
    if (size < 0) {
        live_disk_fail(error, "cannot read INCARNATION");
        return UINT64_MAX;
    }
    line = live_lines_unseal(text, (gsize)size, false);
    if (line == NULL ||
        !g_ascii_string_to_unsigned(g_strchomp(line), 10, 1, UINT64_MAX - 1,
                                    &number, NULL)) {
        live_disk_refuse(error, "INCARNATION", "was damaged");
        return UINT64_MAX;
    }
    *sealed = strchr(text, '=') != NULL;
    return number;
}

/* Writes INCARNATION. Earlier versions read only the first 31 bytes, so the
 * checksum comes behind them. */
static bool
count_incarnation(LiveDisk *disk, GError **error)
{
    g_autofree char *line =
        g_strdup_printf("%-31llu\n", (unsigned long long)disk->incarnation);
    g_autoptr(GString) text = live_lines_seal(line, false);
    int fd =
        live_sync_replace(disk->directory, "INCARNATION", text->str, text->len);

    return (fd >= 0 && close(fd) == 0) ||
           live_disk_fail(error, "cannot write INCARNATION");
}

/* Returns true if Raft has been in a term, but has no log. The first record of
 * its vote file has term 0, and the second one begins at byte 4096. */
static bool
lacks_log(const LiveDisk *disk)
{
    bool had_term = false;

    for (unsigned i = 0; i < disk->files->len; i++) {
        const FileInfo *info = &g_array_index(disk->files, FileInfo, i);

        if (g_str_has_prefix(info->name, "raft-log-") && info->size > 0) {
            return false;
        }
        had_term |= strcmp(info->name, "raft-vote") == 0 && info->size > 4096;
    }
    return had_term;
}

/* Without DURABLE, only the operator can tell whether a missing log was lost.
 * Call it before the list is made, so that the next start is refused, too. */
static bool
check_unlisted_log(const LiveDisk *disk, GError **error)
{
    return !lacks_log(disk) ||
           faccessat(disk->directory, "DURABLE", F_OK, 0) == 0 ||
           faccessat(disk->directory, "ALLOW-NO-LOG", F_OK, 0) == 0 ||
           live_disk_refuse(
               error, "the files raft-log-*",
               "are missing or empty although raft-vote exists, "
               "so writes may be lost; put them back, or, if none "
               "was lost, create the file ALLOW-NO-LOG in this folder");
}

static bool
open_incarnation(LiveDisk *disk, GError **error)
{
    bool sealed = false;
    uint64_t before = read_incarnation(disk, &sealed, error);

    if (before == UINT64_MAX || (!sealed && !check_unlisted_log(disk, error)) ||
        !live_disk_open_claims(disk, before, sealed, error)) {
        return false;
    }
    unlinkat(disk->directory, "ALLOW-NO-LOG", 0); /* it is valid only once */
    disk->incarnation = before + 1;
    disk->counted = before > 0;
    return !disk->counted || count_incarnation(disk, error);
}

bool
live_disk_count_first(LiveDisk *disk, GError **error)
{
    uv_mutex_lock(&disk->claims_mutex);
    if (!disk->counted && count_incarnation(disk, error)) {
        disk->counted = true;
        live_disk_write_claims(disk);
    }
    uv_mutex_unlock(&disk->claims_mutex);
    return disk->counted;
}

void
live_disk_close(LiveDisk *disk)
{
    if (disk == NULL) {
        return;
    }
    live_disk_stop(disk);
    for (unsigned i = 0; i < disk->done->len; i++) {
        bytes_unref(g_array_index(disk->done, LiveDiskDone, i).bytes);
    }
    g_array_unref(disk->done);
    g_hash_table_unref(disk->unclaimed);
    g_hash_table_unref(disk->lines);
    g_hash_table_unref(disk->stuck_names);
    g_queue_clear(&disk->free_lines);
    g_array_unref(disk->files);
    g_array_unref(disk->claims);
    g_ptr_array_unref(disk->moved);
    g_hash_table_unref(disk->known);
    if (disk->directory >= 0) {
        close(disk->directory);
    }
    if (disk->claims_fd >= 0) {
        close(disk->claims_fd);
    }
    if (disk->lock >= 0) {
        close(disk->lock);
    }
    uv_cond_destroy(&disk->flushed);
    uv_cond_destroy(&disk->work);
    uv_cond_destroy(&disk->sync_work);
    uv_mutex_destroy(&disk->mutex);
    uv_mutex_destroy(&disk->claims_mutex);
    g_free(disk);
}
