/* SPDX-License-Identifier: Apache-2.0 */
/* Disk effects in order, in a thread; SYNCs grouped, on request in a second
 * one. Opening a directory is in live_disk_open.c. */
#include "config.h"

#include "nodes/live/disk/live_disk.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

#include "nodes/live/disk/live_disk_private.h"

/* With one thread, a SYNC waits for writes queued behind it, to share their
 * fdatasync, up to this many bytes. Reads count too, each as a page or more. */
#define GROUP_BYTES (4u * 1024u * 1024u)
/* Joined WRITEs share buffers of this size, and have about so many parts. */
#define JOIN_BYTES (16u * 1024u)
#define JOIN_PARTS 64u
#define HERE_BYTES ((uint64_t)128 << 10)
/* The page cache drops only whole folios, which have at most this size. */
#define FOLIO_BYTES ((uint64_t)2 << 20)

static void run_ordered(void *user);
static void run_syncs(void *user);
static void carry_out(LiveDisk *disk, Job *job);
static void job_free(Job *job);

static void
add_part(Job *job, Slice part)
{
    Slice *last;

    job->size += part.size;
    if (part.owner != NULL || part.size > job->room) {
        job->parts = g_renew(Slice, job->parts, job->part_count + 1);
        last = &job->parts[job->part_count++];
        if (part.owner != NULL || part.size > JOIN_BYTES / 4) {
            *last = slice_keep(part);
            job->room = 0;
            return;
        }
        *last = slice_sub(slice_bytes(bytes_new(JOIN_BYTES)), 0, 0);
        job->room = JOIN_BYTES;
    }
    if (part.size > 0) {
        last = &job->parts[job->part_count - 1];
        memcpy(last->owner->data + last->size, part.data, part.size);
        last->size += part.size;
        job->room -= part.size;
    }
}

/* Adds @effect to @job and returns true if both are WRITEs, and one continues
 * the other. A log gets a small WRITE in each step. A job and a system call for
 * each of them took longer than the steps. */
static bool
join(Job *job, const Effect *effect)
{
    if (job == NULL || job->kind != EFFECT_WRITE ||
        effect->kind != EFFECT_WRITE || job->part_count >= JOIN_PARTS ||
        effect->disk.offset != job->offset + job->size ||
        strcmp(effect->disk.file, job->names[0]) != 0) {
        return false;
    }
    for (unsigned i = 0; i < effect->part_count; i++) {
        add_part(job, effect->parts[i]);
    }
    return true;
}

void
live_disk_submit(LiveDisk *disk, const Effect *effect)
{
    Job *job;

    if (join(g_queue_peek_tail(&disk->submitted), effect)) {
        return;
    }
    job = g_new0(Job, 1);
    job->kind = effect->kind;
    if (effect->kind == EFFECT_SYNC) {
        g_assert(effect->part_count <= SYNC_FILES_MAX);
        job->token = effect->sync.token;
        job->name_count = effect->part_count;
        for (unsigned i = 0; i < effect->part_count; i++) {
            g_assert(effect->parts[i].size <= FILE_NAME_MAX);
            memcpy(job->names[i], effect->parts[i].data, effect->parts[i].size);
            g_assert(live_disk_name_check(job->names[i]));
        }
    } else {
        g_assert(live_disk_name_check(effect->disk.file));
        g_strlcpy(job->names[0], effect->disk.file, sizeof job->names[0]);
        job->offset = effect->disk.offset;
        job->size = effect->disk.size;
        job->token = effect->disk.token;
    }
    if (effect->kind == EFFECT_RENAME) {
        g_assert(live_disk_name_check(effect->disk.to));
        g_strlcpy(job->names[1], effect->disk.to, sizeof job->names[1]);
    }
    if (effect->kind == EFFECT_WRITE) {
        job->size = effects_parts_size(effect);
        job->part_count = effect->part_count;
        job->parts = g_new(Slice, effect->part_count);
        for (unsigned i = 0; i < effect->part_count; i++) {
            job->parts[i] = slice_keep(effect->parts[i]);
        }
    }
    g_queue_push_tail(&disk->submitted, job);
}

void
live_disk_list(LiveDisk *disk, int fd)
{
    Job *job = g_new0(Job, 1);

    job->kind = EFFECT_SEND;
    job->fd = fd;
    g_queue_push_tail(&disk->submitted, job);
}

/* Waking a thread costs more than a small write. So it is woken once for all
 * effects of a turn of the loop, and only when it can get the lock. */
void
live_disk_begin(LiveDisk *disk)
{
    bool idle;

    if (disk->submitted.length == 0) {
        return;
    }
    uv_mutex_lock(&disk->mutex);
    while (disk->submitted.length > 0) {
        g_queue_push_tail_link(&disk->jobs,
                               g_queue_pop_head_link(&disk->submitted));
    }
    idle = disk->idle;
    uv_mutex_unlock(&disk->mutex);
    if (idle) {
        uv_cond_signal(&disk->work);
    }
}

/* The two hand-overs between the threads of a follower took a fifth of the
 * time of a single client's write. */
void
live_disk_try_here(LiveDisk *disk)
{
    const Job *write = g_queue_peek_head(&disk->submitted);
    const Job *sync = g_queue_peek_tail(&disk->submitted);

    if (disk->submitted.length != 2 || write->kind != EFFECT_WRITE ||
        write->size > HERE_BYTES || sync->kind != EFFECT_SYNC ||
        sync->name_count != 1 || strcmp(sync->names[0], write->names[0]) != 0 ||
        !live_disk_has_prefix(write->names[0], disk->traits.padded_files)) {
        return;
    }
    uv_mutex_lock(&disk->mutex);
    if (disk->fast && !disk->sync_apart && disk->idle &&
        disk->jobs.length == 0) {
        disk->borrowed = true;
        uv_mutex_unlock(&disk->mutex);
        carry_out(disk, g_queue_pop_head(&disk->submitted));
        carry_out(disk, g_queue_pop_head(&disk->submitted));
        uv_mutex_lock(&disk->mutex);
        live_disk_flush(disk);
        disk->borrowed = false;
    }
    uv_mutex_unlock(&disk->mutex);
}

GArray *
live_disk_take(LiveDisk *disk)
{
    GArray *taken = NULL;

    uv_mutex_lock(&disk->mutex);
    if (disk->done->len > 0) {
        taken = disk->done;
        disk->done = g_array_new(FALSE, FALSE, sizeof(LiveDiskDone));
    }
    uv_mutex_unlock(&disk->mutex);
    return taken;
}

void
live_disk_share(LiveDisk *disk, const char *name)
{
    disk->user_file = name;
}

uint64_t
live_disk_incarnation(const LiveDisk *disk)
{
    return disk->incarnation;
}

const FileInfo *
live_disk_files(const LiveDisk *disk, unsigned *count)
{
    *count = disk->files->len;
    return (const FileInfo *)(void *)disk->files->data;
}

bool
live_disk_name_check(const char *name)
{
    size_t size = strlen(name);

    return size >= 1 && size <= FILE_NAME_MAX && strcmp(name, ".") != 0 &&
           strcmp(name, "..") != 0 &&
           strspn(name, "abcdefghijklmnopqrstuvwxyz0123456789._-") == size;
}

/* ---- threads ---- */

void
live_disk_start(LiveDisk *disk, unsigned thread_count)
{
    g_assert(thread_count == 1 || thread_count == 2);
    disk->sync_apart = thread_count == 2;
    disk->thread_count = thread_count;

    int status = uv_thread_create(&disk->ordered, run_ordered, disk);

    g_assert(status == 0);
    if (disk->sync_apart) {
        status = uv_thread_create(&disk->syncer, run_syncs, disk);
        g_assert(status == 0);
    }
}

/* Takes one job after another. The lock is never held over a system call. */
static void
run_ordered(void *user)
{
    LiveDisk *disk = user;

    uv_mutex_lock(&disk->mutex);
    while (!disk->closing) {
        Job *job = NULL;
        bool group_full = disk->group_bytes >= GROUP_BYTES;

        if (disk->sync_apart || disk->syncs.length == 0 || !group_full) {
            job = g_queue_pop_head(&disk->jobs);
        }
        if (job != NULL) {
            uv_mutex_unlock(&disk->mutex);
            carry_out(disk, job);
            uv_mutex_lock(&disk->mutex);
        } else if (!disk->sync_apart && disk->syncs.length > 0) {
            live_disk_flush(disk);
        } else {
            disk->idle = true;
            do {
                uv_cond_wait(&disk->work, &disk->mutex);
            } while (disk->borrowed);
            disk->idle = false;
        }
    }
    disk->ordered_ended = true;
    uv_cond_signal(&disk->sync_work);
    uv_mutex_unlock(&disk->mutex);
}

static void
run_syncs(void *user)
{
    LiveDisk *disk = user;

    uv_mutex_lock(&disk->mutex);
    while (!disk->ordered_ended) {
        if (disk->syncs.length > 0) {
            live_disk_flush(disk);
        } else {
            uv_cond_wait(&disk->sync_work, &disk->mutex);
        }
    }
    uv_mutex_unlock(&disk->mutex);
}

void
live_disk_stop(LiveDisk *disk)
{
    if (disk->thread_count > 0) {
        uv_mutex_lock(&disk->mutex);
        disk->closing = true;
        uv_cond_broadcast(&disk->work);
        uv_mutex_unlock(&disk->mutex);
        uv_thread_join(&disk->ordered);
        if (disk->thread_count == 2) {
            uv_thread_join(&disk->syncer);
        }
    }
    if (disk->closer != NULL) {
        g_thread_pool_free(g_steal_pointer(&disk->closer), FALSE, TRUE);
    }
    for (Job *job; (job = g_queue_pop_head(&disk->submitted)) != NULL;) {
        job_free(job);
    }
    for (Job *job; (job = g_queue_pop_head(&disk->jobs)) != NULL;) {
        job_free(job);
    }
    for (Job *job; (job = g_queue_pop_head(&disk->stuck)) != NULL;) {
        job_free(job);
    }
    for (PendingSync *sync; (sync = g_queue_pop_head(&disk->syncs)) != NULL;) {
        for (unsigned i = 0; i < sync->file_count; i++) {
            live_file_unref(sync->promises[i].file);
        }
        g_free(sync);
    }
}

/* ---- jobs ---- */

/* All of @parts at @offset, whatever the kernel takes at once. Returns 0 or
 * an errno value. */
static int
write_parts(int fd, uint64_t offset, const Slice *parts, unsigned part_count)
{
    unsigned next = 0; /* first part with bytes left */
    size_t skip = 0;   /* bytes of it that are written */

    for (;;) {
        struct iovec vector[64];
        int count = 0;

        while (next < part_count && parts[next].size == skip) {
            next++;
            skip = 0;
        }
        for (unsigned i = next; i < part_count && count < 64; i++) {
            size_t from = i == next ? skip : 0;

            vector[count].iov_base = (void *)(uintptr_t)(parts[i].data + from);
            vector[count++].iov_len = parts[i].size - from;
        }
        if (count == 0) {
            return 0;
        }

        ssize_t wrote = pwritev(fd, vector, count, (off_t)offset);

        if (wrote < 0) {
            if (errno == EINTR) {
                continue;
            }
            return errno;
        }
        offset += (uint64_t)wrote;
        for (size_t left = (size_t)wrote; left > 0;) {
            size_t here = MIN(left, parts[next].size - skip);

            left -= here;
            skip += here;
            if (skip == parts[next].size) {
                next++;
                skip = 0;
            }
        }
    }
}

/* The file holds at least @size bytes; what is new reads as zero. */
static int
allocate(int fd, uint64_t size)
{
    int result;

    if (size == 0) {
        return 0;
    }
    do {
        result = fallocate(fd, 0, 0, (off_t)size);
    } while (result != 0 && errno == EINTR);
    if (result != 0 && (errno == EOPNOTSUPP || errno == ENOSYS)) {
        struct stat status;

        result = fstat(fd, &status);
        if (result == 0 && (uint64_t)status.st_size < size) {
            result = ftruncate(fd, (off_t)size);
        }
    }
    return result == 0 ? 0 : errno;
}

/* If a file has got new blocks, fdatasync must also write its inode or a
 * journal. With 64 clients of three Raft nodes, that doubled its time. So zeros
 * are written ahead, after @job; blocks of fallocate() are not much better than
 * new ones. This does not pay for large WRITEs, nor for a log that is hardly
 * used. The WRITE that passes the end of the zeros may be the last one of the
 * file, so only the next one adds more. */
static void
pad(const LiveDisk *disk, LiveFile *file, const Job *job)
{
    static const uint8_t zeros[32 * 1024];
    uint32_t step = disk->traits.padding;
    off_t at;

    if (job->offset < file->padded_size || file->size <= PAGE_BYTES ||
        job->size >= step / 8 ||
        !live_disk_has_prefix(job->names[0], disk->traits.padded_files)) {
        return;
    }
    file->padded_size = (job->offset / step + 1) * step;
    at = lseek(file->fd, 0, SEEK_END);
    while (at >= 0 && (uint64_t)at < file->padded_size) {
        uint64_t size = MIN(file->padded_size - (uint64_t)at,
                            sizeof zeros - (uint64_t)at % sizeof zeros);

        if (pwrite(file->fd, zeros, size, at) != (ssize_t)size) {
            return; /* the WRITEs find out whether there is room for them */
        }
        at += (off_t)size;
    }
}

static bool
changes_old_bytes(const LiveFile *file, const Job *job)
{
    return (job->kind == EFFECT_WRITE && job->offset < file->size) ||
           (job->kind == EFFECT_TRUNCATE && job->size < file->size);
}

/* A file does not grow after a failed change. Otherwise a READ would find zeros
 * in place of the lost bytes. */
static bool
may_reach(const LiveFile *file, uint64_t end)
{
    return file->change_error == 0 || file->shared ||
           (off_t)end <= lseek(file->fd, 0, SEEK_END);
}

static void
change_content(LiveDisk *disk, const Job *job)
{
    LiveFile *file = live_disk_find(disk, job->names[0], true);
    int error = live_disk_use(disk, file);
    uint64_t bytes = job->kind == EFFECT_WRITE ? job->size : 0;

    if (error == 0 &&
        !may_reach(file, job->kind == EFFECT_WRITE ? job->offset + bytes
                                                   : job->size)) {
        return;
    }
    if (error == 0 && changes_old_bytes(file, job)) {
        error = live_disk_unclaim(disk, job->names[0], file);
        file->size = 0; /* up to the end of this write */
    }
    if (error != 0) {
        /* Nothing is changed. */
    } else if (job->kind == EFFECT_WRITE) {
        /* A write of no bytes does not make the file longer. */
        file->size = MAX(file->size, bytes > 0 ? job->offset + bytes : 0);
        error = write_parts(file->fd, job->offset, job->parts, job->part_count);
        if (error == 0) {
            pad(disk, file, job);
        }
    } else if (job->kind == EFFECT_ALLOCATE) {
        error = allocate(file->fd, job->size);
    } else {
        file->size = job->size;
        while (ftruncate(file->fd, (off_t)job->size) != 0) {
            error = errno;
            if (error != EINTR) {
                break;
            }
            error = 0;
        }
    }
    uv_mutex_lock(&disk->mutex);
    file->dirty = true;
    if (error != 0 && file->change_error == 0) {
        file->change_error = error;
    }
    disk->group_bytes += bytes;
    uv_mutex_unlock(&disk->mutex);
}

static bool
changes_name(const Job *job)
{
    return job->kind == EFFECT_RENAME || job->kind == EFFECT_REMOVE;
}

/* Returns true if @job must not overtake a failed RENAME or REMOVE. */
static bool
is_stuck(const LiveDisk *disk, const Job *job)
{
    return disk->stuck.length > 0 &&
           (changes_name(job) ||
            g_hash_table_contains(disk->stuck_names, job->names[0]));
}

/* Returns false if @job must be tried again. */
static bool
change(LiveDisk *disk, const Job *job)
{
    if (!changes_name(job)) {
        change_content(disk, job);
        return true;
    }
    disk->stuck_error = live_disk_change_name(disk, job);
    return disk->stuck_error == 0;
}

static void
retry_stuck(LiveDisk *disk)
{
    while (disk->stuck.length > 0 && change(disk, disk->stuck.head->data)) {
        job_free(g_queue_pop_head(&disk->stuck));
        if (disk->stuck.length == 0) {
            g_hash_table_remove_all(disk->stuck_names);
        }
    }
}

static LiveFile *
open_to_read(LiveDisk *disk, const char *name)
{
    const LiveFile *file = g_hash_table_lookup(disk->known, name);

    if (file != NULL && file->shared && live_disk_is_gone(disk, file)) {
        live_disk_forget(disk, name);
    }
    return live_disk_find(disk, name, false);
}

static void
read_file(LiveDisk *disk, const Job *job)
{
    LiveDiskDone done = {.kind = EFFECT_READ, .token = job->token};
    bool stuck = is_stuck(disk, job);
    LiveFile *file = stuck ? NULL : open_to_read(disk, job->names[0]);
    struct stat status;
    size_t size = 0;

    if (file == NULL) {
        done.error = stuck ? disk->stuck_error : errno;
    } else {
        done.error = live_disk_use(disk, file);
    }
    if (file == NULL || done.error != 0) {
        /* There is nothing to read. */
    } else if (fstat(file->fd, &status) != 0) {
        done.error = errno;
    } else if (job->offset < (uint64_t)status.st_size) {
        size = (size_t)MIN(job->size, (uint64_t)status.st_size - job->offset);
    }

    Bytes *bytes = done.error == 0 ? bytes_new(size) : NULL;
    size_t have = 0;

    while (done.error == 0 && have < size) {
        ssize_t got = pread(file->fd, bytes->data + have, size - have,
                            (off_t)(job->offset + have));

        if (got == 0) {
            break;
        }
        if (got > 0) {
            have += (size_t)got;
        } else if (errno != EINTR) {
            done.error = errno;
        }
    }
    if (done.error != 0) {
        bytes_unref(bytes);
    } else {
        bytes->size = have;
        done.bytes = bytes;
        live_disk_claim_found(disk, file);
        /* Raft's next check of these bytes must reach the disk. */
        if (g_str_has_prefix(file->name, "raft-")) {
            uint64_t before = job->offset % FOLIO_BYTES;

            posix_fadvise(file->fd, (off_t)(job->offset - before),
                          (off_t)(before + job->size), POSIX_FADV_DONTNEED);
        }
    }
    uv_mutex_lock(&disk->mutex);
    disk->group_bytes += MAX(have, 4096);
    live_disk_answer(disk, &done);
    uv_mutex_unlock(&disk->mutex);
}

/* After an error, the empty line at the end is missing. */
static void
send_list(const LiveDisk *disk, int fd)
{
    g_autoptr(GString) text = g_string_new(NULL);
    struct timeval patience = {.tv_sec = 1};
    struct dirent **entries = NULL;
    int count = scandirat(disk->directory, ".", &entries, NULL, alphasort);
    bool good = count >= 0;

    for (int i = 0; i < count; i++) {
        const char *name = entries[i]->d_name;
        struct stat status;

        if (good && live_disk_name_check(name) &&
            !live_disk_has_prefix(name, disk->traits.scratch_files)) {
            good = fstatat(disk->directory, name, &status,
                           AT_SYMLINK_NOFOLLOW) == 0;
            if (good && S_ISREG(status.st_mode)) {
                g_string_append_printf(text, "%s %lld\n", name,
                                       (long long)status.st_size);
            }
        }
        free(entries[i]);
    }
    free(entries);
    g_string_append(text, good ? "\n" : "");
    setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof patience);
    send(fd, text->str, text->len, MSG_NOSIGNAL);
}

static void
carry_out(LiveDisk *disk, Job *job)
{
    if (job->kind == EFFECT_SYNC || is_stuck(disk, job)) {
        retry_stuck(disk);
    }
    if (job->kind == EFFECT_SYNC) {
        live_disk_settle_names(disk);
        live_disk_enqueue_sync(disk, job);
    } else if (job->kind == EFFECT_READ) {
        read_file(disk, job);
    } else if (job->kind == EFFECT_SEND) {
        send_list(disk, job->fd);
    } else if (is_stuck(disk, job) || !change(disk, job)) {
        g_queue_push_tail(&disk->stuck, job);
        g_hash_table_add(disk->stuck_names, g_strdup(job->names[0]));
        if (job->kind == EFFECT_RENAME) {
            g_hash_table_add(disk->stuck_names, g_strdup(job->names[1]));
        }
        return;
    }
    job_free(job);
}

static void
job_free(Job *job)
{
    for (unsigned i = 0; i < job->part_count; i++) {
        slice_drop(&job->parts[i]);
    }
    if (job->kind == EFFECT_SEND) {
        close(job->fd);
    }
    g_free(job->parts);
    g_free(job);
}
