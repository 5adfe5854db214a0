/* SPDX-License-Identifier: Apache-2.0 */
/* Writes and reads the file of a backup. */
#include "config.h"

#include "nodes/live/backup/live_backup_file.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <sys/statvfs.h>
#include <unistd.h>
#include <xxhash.h>

#include "nodes/live/disk/live_disk.h"
#include "nodes/live/util/live_sync.h"

#define MAGIC         "seedbed backup "
#define FORMAT        "1"
#define CHECKSUM_SIZE 17u
/* A node on the same disk may wait for each sync, so none covers more. */
#define SYNC_BYTES  ((size_t)8 << 20)
#define SPARE_BYTES ((uint64_t)2 << 20)

LiveBackup *
live_backup_file_new(void)
{
    LiveBackup *backup = g_new0(LiveBackup, 1);

    backup->parts = g_array_new(FALSE, FALSE, sizeof(LiveBackupPart));
    backup->mappings =
        g_ptr_array_new_with_free_func((GDestroyNotify)g_mapped_file_unref);
    return backup;
}

void
live_backup_file_free(LiveBackup *backup)
{
    g_free(backup->label);
    g_array_unref(backup->parts);
    g_ptr_array_unref(backup->mappings);
    g_free(backup);
}

bool
live_backup_file_fail(GError **error, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    g_propagate_error(error,
                      g_error_new_valist(G_FILE_ERROR, G_FILE_ERROR_FAILED,
                                         format, arguments));
    va_end(arguments);
    return false;
}

bool
live_backup_file_map(LiveBackup *backup, const char *path, Slice *bytes,
                     GError **error)
{
    int fd = open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
    const char *cause = fd < 0 ? g_strerror(errno) : "it is no regular file";
    GMappedFile *file = NULL;

    if (fd >= 0) {
        file = g_mapped_file_new_from_fd(fd, FALSE, NULL);
        close(fd);
    }
    if (file == NULL) {
        return live_backup_file_fail(error, "cannot read %s: %s", path, cause);
    }
    g_ptr_array_add(backup->mappings, file);
    *bytes = slice_of(g_mapped_file_get_contents(file),
                      g_mapped_file_get_length(file));
    return true;
}

/* Removes a line from @rest. Returns it, or "" if there is no short one. The
 * caller frees it. */
static char *
take_line(Slice *rest)
{
    const uint8_t *start = rest->data;
    const uint8_t *end =
        rest->size > 0 ? memchr(start, '\n', MIN(rest->size, 1024)) : NULL;

    if (end == NULL) {
        return g_strdup("");
    }
    *rest = slice_sub(*rest, (size_t)(end - start) + 1, SIZE_MAX);
    return g_strndup((const char *)start, (size_t)(end - start));
}

static bool
take_part(LiveBackup *backup, Slice *rest)
{
    g_autofree char *line = take_line(rest);
    g_auto(GStrv) words = g_strsplit(line, " ", 2);
    LiveBackupPart part;
    guint64 size;

    if (g_strv_length(words) != 2 || !live_disk_name_check(words[0]) ||
        !g_ascii_string_to_unsigned(words[1], 10, 0, rest->size, &size, NULL)) {
        return false;
    }
    g_strlcpy(part.name, words[0], sizeof part.name);
    part.bytes = slice_sub(*rest, 0, size);
    *rest = slice_sub(*rest, size, SIZE_MAX);
    g_array_append_val(backup->parts, part);
    return true;
}

bool
live_backup_file_read(LiveBackup *backup, const char *path, GError **error)
{
    char checksum[CHECKSUM_SIZE + 1];
    g_autofree char *first = NULL;
    Slice all = {0}, rest;
    bool good;

    if (!live_backup_file_map(backup, path, &all, error)) {
        return false;
    }
    rest = all;
    first = take_line(&rest);
    /* The checksum reports a file whose line ends were converted. */
    if (strcmp(g_strchomp(first), MAGIC FORMAT) != 0) {
        return live_backup_file_fail(
            error, "%s %s", path,
            g_str_has_prefix(first, MAGIC)
                ? "is a backup in another format than " FORMAT
                  "; use the release that made it"
                : "is not a file that --backup has made");
    }
    good = rest.size >= CHECKSUM_SIZE;
    if (good) {
        rest.size -= CHECKSUM_SIZE;
        backup->checksum = XXH3_64bits(all.data, all.size - CHECKSUM_SIZE);
        g_snprintf(checksum, sizeof checksum, "%016" PRIx64 "\n",
                   backup->checksum);
        good = memcmp(checksum, rest.data + rest.size, CHECKSUM_SIZE) == 0;
        backup->label = take_line(&rest);
    }
    while (good && rest.size > 0) {
        good = take_part(backup, &rest);
    }
    return good || live_backup_file_fail(
                       error, "%s is damaged or cut; use another backup", path);
}

bool
live_backup_file_put(int fd, Slice bytes)
{
    while (bytes.size > 0) {
        ssize_t count = write(fd, bytes.data, MIN(bytes.size, SYNC_BYTES));

        if (count < 0 || ((size_t)count < bytes.size && !live_sync_file(fd))) {
            return false;
        }
        bytes = slice_sub(bytes, (size_t)count, SIZE_MAX);
    }
    return true;
}

static bool
put_hashed(int fd, XXH3_state_t *hash, Slice bytes)
{
    XXH3_64bits_update(hash, bytes.data, bytes.size);
    return live_backup_file_put(fd, bytes);
}

static bool
put_all(const LiveBackup *backup, int fd)
{
    g_autoptr(GString) line = g_string_new(NULL);
    XXH3_state_t *hash = XXH3_createState();
    bool good;

    XXH3_64bits_reset(hash);
    g_string_printf(line, MAGIC FORMAT "\n%s\n", backup->label);
    good = put_hashed(fd, hash, slice_text(line->str));
    for (guint i = 0; good && i < backup->parts->len; i++) {
        const LiveBackupPart *part =
            &g_array_index(backup->parts, LiveBackupPart, i);

        g_string_printf(line, "%s %zu\n", part->name, part->bytes.size);
        good = put_hashed(fd, hash, slice_text(line->str)) &&
               put_hashed(fd, hash, part->bytes);
    }
    g_string_printf(line, "%016" PRIx64 "\n",
                    (uint64_t)XXH3_64bits_digest(hash));
    XXH3_freeState(hash);
    return good && live_backup_file_put(fd, slice_text(line->str)) &&
           live_sync_file(fd);
}

uint64_t
live_backup_file_room(const char *directory)
{
    struct statvfs disk;
    uint64_t left;

    if (statvfs(directory, &disk) != 0 || disk.f_blocks == 0) {
        return UINT64_MAX;
    }
    left = (uint64_t)disk.f_bavail * disk.f_frsize;
    return left - MIN(left, MAX(left / 4, SPARE_BYTES));
}

/* Sets errno. */
static bool
has_room(const LiveBackup *backup, const char *directory)
{
    uint64_t size = 0;

    for (guint i = 0; i < backup->parts->len; i++) {
        size += g_array_index(backup->parts, LiveBackupPart, i).bytes.size;
    }
    errno = ENOSPC;
    return size < live_backup_file_room(directory);
}

/* A file without a name leaves nothing behind after a kill. Some file systems
 * have no such files. Sets errno on an error. */
static bool
write_in(const LiveBackup *backup, int folder, const char *path)
{
    int fd = openat(folder, ".", O_TMPFILE | O_WRONLY | O_CLOEXEC, 0600);
    bool named = fd < 0, good;
    g_autofree char *source = named ? g_strconcat(path, ".part-XXXXXX", NULL)
                                    : g_strdup_printf("/proc/self/fd/%d", fd);
    int number;

    if (named && (fd = g_mkstemp_full(source, O_WRONLY, 0600)) < 0) {
        return false;
    }
    good = put_all(backup, fd) &&
           (named ? rename(source, path)
                  : linkat(AT_FDCWD, source, AT_FDCWD, path,
                           AT_SYMLINK_FOLLOW)) == 0 &&
           live_sync_folder(folder);
    number = errno;
    if (named && !good) {
        unlink(source);
    }
    close(fd);
    errno = number;
    return good;
}

bool
live_backup_file_write(const LiveBackup *backup, const char *path,
                       GError **error)
{
    g_autofree char *directory = g_path_get_dirname(path);
    int folder = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    bool good = (folder >= 0 && has_room(backup, directory) &&
                 write_in(backup, folder, path)) ||
                live_backup_file_fail(error, "cannot write %s: %s", path,
                                      g_strerror(errno));

    if (folder >= 0) {
        close(folder);
    }
    return good;
}
