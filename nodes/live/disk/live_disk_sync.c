/* SPDX-License-Identifier: Apache-2.0 */
/* Making files durable: one fdatasync of a file for all SYNCs that wait. */
#include "config.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>

#include "nodes/live/disk/live_disk_private.h"
#include "nodes/live/util/live_sync.h"

#define FAST_NS SIM_MS

/* Takes note of what may be claimed of @file when the SYNC is done. */
static void
promise(PendingSync *sync, LiveFile *file)
{
    LivePromise *promise = &sync->promises[sync->file_count++];

    g_atomic_int_inc(&file->ref_count);
    promise->file = file;
    g_strlcpy(promise->name, file->name, sizeof promise->name);
    promise->size = file->size;
    promise->revision = file->revision;
}

/* Writes to such a file still succeed, but the next start would not find them.
 * This asks only for the inode: after a query of the times, Linux updates them
 * at the next write. */
bool
live_disk_is_gone(const LiveDisk *disk, const LiveFile *file)
{
    struct statx status;

    if (statx(disk->directory, file->name, AT_SYMLINK_NOFOLLOW, STATX_INO,
              &status) != 0) {
        return errno == ENOENT;
    }
    return status.stx_ino != file->inode;
}

/* Names are looked up and earlier errors taken here, where the SYNC stands in
 * the order; what it waits for happens in live_disk_flush(). */
void
live_disk_enqueue_sync(LiveDisk *disk, const Job *job)
{
    PendingSync *sync = g_new0(PendingSync, 1);
    int errors[SYNC_FILES_MAX] = {0};

    sync->token = job->token;
    for (unsigned i = 0; i < job->name_count; i++) {
        LiveFile *file = g_hash_table_lookup(disk->known, job->names[i]);

        /* An unknown file has not changed since START, so it is durable. The
         * claim of another one needs its descriptor. */
        if (file != NULL) {
            errors[sync->file_count] =
                !file->shared && live_disk_is_gone(disk, file)
                    ? ENOENT
                    : live_disk_use(disk, file);
            promise(sync, file);
        }
    }
    uv_mutex_lock(&disk->mutex);
    sync->error = disk->stuck_error;
    for (unsigned i = 0; i < sync->file_count; i++) {
        LiveFile *file = sync->promises[i].file;

        file->sync_count++;
        if (file->change_error == 0) {
            file->change_error = errors[i];
        }
        if (sync->error == 0 && file->change_error != 0) {
            sync->error = file->change_error;
            sync->file = sync->promises[i].name;
        }
    }
    if (disk->syncs.length == 0) {
        disk->group_bytes = 0;
    }
    g_queue_push_tail(&disk->syncs, sync);
    uv_cond_signal(&disk->sync_work);
    uv_mutex_unlock(&disk->mutex);
}

/* Calls @sync without the mutex. Returns 0 or an errno value. */
static int
sync_descriptor(LiveDisk *disk, int fd, bool (*sync)(int fd))
{
    int error;

    uv_mutex_unlock(&disk->mutex);
    error = sync(fd) ? 0 : errno;
    uv_mutex_lock(&disk->mutex);
    return error;
}

void
live_disk_sync_file(LiveDisk *disk, LiveFile *file)
{
    if (file->dirty && file->fd >= 0 && file->sync_error == 0) {
        file->dirty = false;
        file->syncing = true;
        file->sync_error = sync_descriptor(disk, file->fd, live_sync_file);
        file->syncing = false;
    }
}

int
live_disk_sync_directory(LiveDisk *disk)
{
    int error = disk->directory_sync_error;

    if (error == 0) {
        error = sync_descriptor(disk, disk->directory, live_sync_folder);
    }
    if (disk->directory_sync_error == 0) {
        disk->directory_sync_error = error;
    }
    return disk->directory_sync_error;
}

/* Notes that the files of @sync are durable, before anybody hears of it. The
 * lock is held before and after, not meanwhile. */
static void
claim(LiveDisk *disk, const PendingSync *sync)
{
    uv_mutex_unlock(&disk->mutex);
    for (unsigned i = 0; i < sync->file_count; i++) {
        live_disk_claim(disk, &sync->promises[i]);
    }
    uv_mutex_lock(&disk->mutex);
}

/* Adds the errors of the fsyncs. That of the directory counts most. */
static void
judge(const LiveDisk *disk, PendingSync *sync)
{
    if (disk->directory_sync_error != 0) {
        sync->error = disk->directory_sync_error;
        sync->file = NULL;
    }
    for (unsigned i = 0; i < sync->file_count && sync->error == 0; i++) {
        if (sync->promises[i].file->sync_error != 0) {
            sync->error = sync->promises[i].file->sync_error;
            sync->file = sync->promises[i].name;
        }
    }
}

void
live_disk_flush(LiveDisk *disk)
{
    GQueue group = disk->syncs;
    uint64_t began = uv_hrtime();

    g_queue_init(&disk->syncs);
    disk->group_bytes = 0;
    for (GList *link = group.head; link != NULL; link = link->next) {
        PendingSync *sync = link->data;

        for (unsigned i = 0; i < sync->file_count; i++) {
            live_disk_sync_file(disk, sync->promises[i].file);
        }
    }
    if (disk->directory_dirty) {
        disk->directory_dirty = false;
        live_disk_sync_directory(disk);
    }
    disk->fast = uv_hrtime() - began < FAST_NS;
    for (PendingSync *sync; (sync = g_queue_pop_head(&group)) != NULL;) {
        LiveDiskDone done = {.kind = EFFECT_SYNC, .token = sync->token};

        judge(disk, sync);
        done.error = sync->error;
        if (sync->file != NULL) {
            g_strlcpy(done.file, sync->file, sizeof done.file);
        }
        if (done.error == 0) {
            claim(disk, sync);
        }
        for (unsigned i = 0; i < sync->file_count; i++) {
            sync->promises[i].file->sync_count--;
            live_file_unref(sync->promises[i].file);
        }
        live_disk_answer(disk, &done);
        g_free(sync);
    }
    uv_cond_signal(&disk->flushed);
}

void
live_disk_answer(LiveDisk *disk, const LiveDiskDone *done)
{
    g_array_append_val(disk->done, *done);
    if (disk->done->len == 1) {
        /* The loop needs the lock as soon as it wakes. */
        uv_mutex_unlock(&disk->mutex);
        disk->notify(disk->user);
        uv_mutex_lock(&disk->mutex);
    }
}
