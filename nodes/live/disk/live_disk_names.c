/* SPDX-License-Identifier: Apache-2.0 */
/* Renames and removes files. */
#include "config.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "nodes/live/disk/live_disk_private.h"

#define REMOVALS_MAX 128u

static bool
is_clean(LiveDisk *disk, const LiveFile *file)
{
    bool clean;

    uv_mutex_lock(&disk->mutex);
    clean = !file->dirty && !file->syncing && file->change_error == 0 &&
            file->sync_error == 0;
    uv_mutex_unlock(&disk->mutex);
    return clean;
}

int
live_disk_settle_names(LiveDisk *disk)
{
    int error;

    if (!disk->renamed) {
        return 0;
    }
    uv_mutex_lock(&disk->mutex);
    error = live_disk_sync_directory(disk);
    uv_mutex_unlock(&disk->mutex);
    for (unsigned i = 0; i < disk->moved->len && error == 0; i++) {
        LiveFile *file = disk->moved->pdata[i];

        if (g_hash_table_lookup(disk->known, file->name) == file &&
            is_clean(disk, file) && live_disk_use(disk, file) == 0) {
            live_disk_claim(disk, &(LivePromise){.file = file,
                                                 .size = file->size,
                                                 .revision = file->revision});
        }
    }
    g_ptr_array_set_size(disk->moved, 0);
    disk->renamed = error != 0;
    return error;
}

/* Drops the claims of the REMOVE @job and of those that follow it. A snapshot
 * replaces many log files at once, and an fdatasync for each would hold up the
 * log. */
static int
drop_claims_ahead(LiveDisk *disk, const Job *job)
{
    const char *names[REMOVALS_MAX] = {job->names[0]};
    unsigned count = 1;

    uv_mutex_lock(&disk->mutex);
    for (GList *link = disk->jobs.head; link != NULL && count < REMOVALS_MAX;
         link = link->next) {
        const Job *next = link->data;

        if (next->kind != EFFECT_REMOVE) {
            break;
        }
        names[count++] = next->names[0];
    }
    uv_mutex_unlock(&disk->mutex);
    return live_disk_drop_claims(disk, names, count);
}

/* Makes renames durable before a file is removed: a power loss must not keep
 * the removal of an old snapshot and lose the name of the new one. Then drops
 * the claims about the files. Returns 0 or an errno value. */
static int
prepare_directory(LiveDisk *disk, const Job *job)
{
    unsigned name_count = job->kind == EFFECT_RENAME ? 2 : 1;
    int error = job->kind == EFFECT_REMOVE ? live_disk_settle_names(disk) : 0;

    if (error == 0 && job->kind == EFFECT_REMOVE && disk->stuck.length == 0 &&
        live_disk_claimed_size(disk, job->names[0]) > 0) {
        error = drop_claims_ahead(disk, job);
    }
    for (unsigned i = 0; i < name_count && error == 0; i++) {
        error =
            live_disk_unclaim(disk, job->names[i],
                              g_hash_table_lookup(disk->known, job->names[i]));
    }
    return error;
}

/* The file @from is called @to now. */
static void
move_file(LiveDisk *disk, const char *from, const char *to)
{
    LiveFile *file = g_hash_table_lookup(disk->known, from);

    live_disk_forget(disk, to);
    if (file != NULL) {
        g_atomic_int_inc(&file->ref_count);
        g_hash_table_remove(disk->known, from);
        live_disk_claim_as(disk, file, to);
        g_hash_table_replace(disk->known, g_strdup(to), file);
    } else {
        file = live_disk_find(disk, to, false);
    }
    if (file != NULL) {
        g_atomic_int_inc(&file->ref_count);
        g_ptr_array_add(disk->moved, file);
    }
}

int
live_disk_change_name(LiveDisk *disk, const Job *job)
{
    const LiveFile *file = g_hash_table_lookup(disk->known, job->names[0]);
    int error = prepare_directory(disk, job);
    int result;

    if (error != 0) {
        return error;
    }
    if (job->kind == EFFECT_RENAME) {
        disk->renamed = true;
        result = renameat(disk->directory, job->names[0], disk->directory,
                          job->names[1]);
    } else {
        result = unlinkat(disk->directory, job->names[0], 0);
    }
    if (result != 0 && errno != ENOENT) {
        return errno;
    }
    uv_mutex_lock(&disk->mutex);
    disk->directory_dirty |= result == 0;
    uv_mutex_unlock(&disk->mutex);
    if (job->kind == EFFECT_REMOVE) {
        live_disk_forget(disk, job->names[0]);
    } else if (strcmp(job->names[0], job->names[1]) != 0 &&
               (result == 0 || (file != NULL && !file->exists))) {
        /* A file that could not be made takes its error along. */
        move_file(disk, job->names[0], job->names[1]);
    }
    return 0;
}
