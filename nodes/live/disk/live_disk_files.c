/* SPDX-License-Identifier: Apache-2.0 */
/* The files in use and their descriptors. If too many are open, the one that
 * has been unused for longest is closed. Its LiveFile keeps its errors. */
#include "config.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "nodes/live/disk/live_disk_private.h"

#define OPEN_FLAGS  (O_RDWR | O_CLOEXEC | O_NOFOLLOW)
#define LARGE_BYTES (256 * 1024)

void
live_file_unref(LiveFile *file)
{
    if (g_atomic_int_dec_and_test(&file->ref_count)) {
        if (file->fd >= 0) {
            close(file->fd);
        }
        g_free(file);
    }
}

static void
close_now(gpointer fd, gpointer unused G_GNUC_UNUSED)
{
    close(GPOINTER_TO_INT(fd) - 1);
}

/* The kernel frees the pages and blocks of a removed file when it is closed,
 * which takes about 1 ms for a MiB. After a snapshot, that held up the SYNCs of
 * the log for 100 ms. So another thread does it. */
static void
close_later(LiveDisk *disk, int fd)
{
    if (disk->closer == NULL) {
        disk->closer = g_thread_pool_new(close_now, NULL, 1, TRUE, NULL);
    }
    if (disk->closer == NULL) {
        close(fd);
    } else {
        g_thread_pool_push(disk->closer, GINT_TO_POINTER(fd + 1), NULL);
    }
}

/* Waits for the SYNCs that need the descriptor, and closes it. If the file
 * @stays, its changes are synced first: the kernel may forget a failed
 * write-back of a file that nobody has open. */
static void
close_file(LiveDisk *disk, LiveFile *file, bool stays)
{
    uv_mutex_lock(&disk->mutex);
    while (file->sync_count > 0) {
        if (disk->sync_apart) {
            uv_cond_wait(&disk->flushed, &disk->mutex);
        } else {
            live_disk_flush(disk);
        }
    }
    if (stays) {
        live_disk_sync_file(disk, file);
    }
    uv_mutex_unlock(&disk->mutex);
    if (!file->shared) {
        g_queue_unlink(&disk->recent, &file->link);
    }
    file->closed_size = lseek(file->fd, 0, SEEK_END);
    /* A program that goes on with a full disk needs the space at once. */
    if (!stays && file->closed_size >= LARGE_BYTES &&
        !disk->traits.survives_full_disk) {
        close_later(disk, file->fd);
    } else {
        close(file->fd);
    }
    file->fd = -1;
}

/* Like openat(), but closes other files if that is needed. The last few stay
 * open, since they may belong to the same SYNC. */
static int
open_name(LiveDisk *disk, const char *name, int flags)
{
    int fd;

    if (disk->recent.length >= disk->open_max) {
        close_file(disk, disk->recent.head->data, true);
    }
    while ((fd = openat(disk->directory, name, flags, 0600)) < 0 &&
           (errno == EMFILE || errno == ENFILE) &&
           disk->recent.length > SYNC_FILES_MAX) {
        close_file(disk, disk->recent.head->data, true);
    }
    return fd;
}

/* Returns the size of a file of @size bytes without its padding. A claim about
 * zeros would not notice that the bytes before them were overwritten. */
static uint64_t
size_without_padding(int fd, uint64_t size)
{
    uint8_t tail[PAGE_BYTES];
    size_t left = 0; /* bytes of the tail that are before @size */

    for (; size > 0; size--, left--) {
        if (left == 0) {
            left = (size_t)MIN(size, sizeof tail);
            if (pread(fd, tail, left, (off_t)(size - left)) != (ssize_t)left) {
                break;
            }
        }
        if (tail[left - 1] != 0) {
            break;
        }
    }
    return size;
}

/* Gives @fd to @file. Returns 0, or an errno value if it has closed @fd. */
static int
adopt(LiveDisk *disk, LiveFile *file, int fd)
{
    struct stat status;
    int error = fstat(fd, &status) == 0 ? 0 : errno;

    /* A new file may get the inode of one that was closed and removed. */
    if (error == 0 && file->exists &&
        (status.st_ino != file->inode || status.st_size != file->closed_size)) {
        error = ENOENT;
    }
    if (error != 0) {
        close(fd);
        return error;
    }
    if (!file->exists) {
        file->exists = true;
        file->inode = status.st_ino;
        file->size = (uint64_t)status.st_size;
        if (live_disk_has_prefix(file->name, disk->traits.padded_files)) {
            uint64_t written = size_without_padding(fd, file->size);
            uint64_t claimed = live_disk_claimed_size(disk, file->name);

            file->size = MAX(written, claimed);
        }
    }
    uv_mutex_lock(&disk->mutex);
    file->fd = fd;
    uv_mutex_unlock(&disk->mutex);
    if (file->shared) {
        fcntl(fd, F_SETFL, O_APPEND); /* a cut then leaves no hole */
    } else {
        g_queue_push_tail_link(&disk->recent, &file->link);
    }
    return 0;
}

int
live_disk_use(LiveDisk *disk, LiveFile *file)
{
    if (!file->exists) {
        return file->change_error;
    }
    if (file->fd < 0) {
        int fd = open_name(disk, file->name, OPEN_FLAGS);

        return fd < 0 ? errno : adopt(disk, file, fd);
    }
    if (!file->shared) {
        g_queue_unlink(&disk->recent, &file->link);
        g_queue_push_tail_link(&disk->recent, &file->link);
    }
    return 0;
}

LiveFile *
live_disk_find(LiveDisk *disk, const char *name, bool create)
{
    LiveFile *file = g_hash_table_lookup(disk->known, name);
    int fd, error;

    if (file != NULL) {
        return file;
    }
    fd = open_name(disk, name, OPEN_FLAGS);
    if (fd < 0 && !create) {
        return NULL;
    }
    error = errno;
    if (fd < 0 && error == ENOENT) {
        fd = open_name(disk, name, OPEN_FLAGS | O_CREAT | O_EXCL);
        error = errno;
        uv_mutex_lock(&disk->mutex);
        disk->directory_dirty |= fd >= 0;
        uv_mutex_unlock(&disk->mutex);
    }
    file = g_new0(LiveFile, 1);
    file->ref_count = 1;
    file->fd = -1;
    file->link.data = file;
    file->shared = g_strcmp0(name, disk->user_file) == 0;
    g_strlcpy(file->name, name, sizeof file->name);
    file->change_error = fd < 0 ? error : adopt(disk, file, fd);
    g_hash_table_insert(disk->known, g_strdup(name), file);
    return file;
}

void
live_disk_forget(LiveDisk *disk, const char *name)
{
    LiveFile *file = g_hash_table_lookup(disk->known, name);

    if (file != NULL && file->fd >= 0) {
        close_file(disk, file, false);
    }
    g_hash_table_remove(disk->known, name);
}
