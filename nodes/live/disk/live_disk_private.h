/* SPDX-License-Identifier: Apache-2.0 */
/* What the files live_disk*.c share. Nobody else includes it. */
#ifndef SEEDBED_LIVE_DISK_PRIVATE_H
#define SEEDBED_LIVE_DISK_PRIVATE_H

#include <uv.h>

#include "nodes/live/disk/live_disk.h"

#define PAGE_BYTES 4096u

/* A file that was used since the start. The table and the SYNCs under way have
 * references to it. */
typedef struct LiveFile {
    gint ref_count; /* atomic */
    int fd;         /* -1: closed */
    bool exists;    /* false: it could not be made */
    off_t closed_size;
    GList link; /* in LiveDisk.recent */
    uint64_t inode;
    bool shared;   /* it is LiveDisk.user_file */
    uint64_t size; /* up to the last byte written; the ordered thread's */
    uint64_t padded_size; /* with the zeros ahead; the ordered thread's */
    /* Under the claims' mutex. The ordered thread changes them, so it may read
     * them without. */
    unsigned revision; /* counts changes that a claim does not survive */
    char name[FILE_NAME_MAX + 1];
    /* Under the mutex. */
    unsigned sync_count; /* SYNCs under way */
    bool dirty;          /* changed since the last fdatasync */
    bool syncing;        /* an fdatasync is under way */
    int change_error;    /* first failed change, sticky */
    int sync_error;      /* first failed fdatasync, sticky */
} LiveFile;

/* A line of the file DURABLE (live_disk_lost_files.c). */
typedef struct LiveClaim {
    char name[FILE_NAME_MAX + 1]; /* empty: the line is free */
    uint64_t size;
    uint64_t hash; /* 0: the program checks the content */
} LiveClaim;

typedef struct Job {
    EffectKind kind; /* EFFECT_SEND: live_disk_list() to `fd` */
    int fd;
    Token token;
    uint64_t offset;
    uint64_t size;
    unsigned name_count;
    char names[SYNC_FILES_MAX][FILE_NAME_MAX + 1];
    unsigned part_count;
    Slice *parts; /* kept */
    size_t room;  /* behind the last part, in a buffer of this job */
} Job;

/* What is claimed of a file when a SYNC is done, if nothing has changed it
 * since. */
typedef struct LivePromise {
    LiveFile *file;
    char name[FILE_NAME_MAX + 1]; /* in the SYNC */
    uint64_t size;
    unsigned revision;
} LivePromise;

typedef struct PendingSync {
    Token token;
    int error; /* of the changes that it covers */
    const char
        *file; /* whose error it is, in promises; NULL: the directory's */
    unsigned file_count;
    LivePromise promises[SYNC_FILES_MAX];
} PendingSync;

struct LiveDisk {
    /* Set at opening, constant afterwards. */
    int directory; /* descriptor */
    int lock;      /* descriptor */
    uint64_t incarnation;
    GArray *files;   /* FileInfo */
    bool all_synced; /* the start has synced the whole file system */
    void (*notify)(void *user);
    void *user;
    const char *user_file; /* or NULL */
    NodeTraits traits;
    bool forced;       /* --unsafe-recover */
    unsigned open_max; /* descriptors in `recent` */
    bool sync_apart;
    unsigned thread_count; /* running */
    uv_thread_t ordered;
    uv_thread_t syncer;
    /* Under their own mutex, after the start. */
    uv_mutex_t claims_mutex;
    int claims_fd;
    bool counted;      /* INCARNATION has this start */
    GArray *claims;    /* LiveClaim */
    GHashTable *lines; /* name -> its index in claims */
    GQueue free_lines; /* indexes */
    /* Name -> FileInfo: found without a claim, and at most appended to. */
    GHashTable *unclaimed;
    GQueue submitted; /* Job, before live_disk_begin(); the caller's alone */
    /* The ordered thread's alone. */
    GHashTable *known;   /* name -> LiveFile */
    GQueue recent;       /* open files; the last one was used last */
    GThreadPool *closer; /* closes large removed files; NULL: none so far */
    GQueue stuck; /* Job: a failed RENAME or REMOVE, and what waits for it */
    GHashTable *stuck_names; /* of these jobs */
    int stuck_error;         /* of the first one, or 0 */
    bool renamed;            /* a file, since this was made durable */
    GPtrArray *moved;        /* LiveFile: the renamed ones */
    /* Under the mutex, as are the flags of a LiveFile. */
    uv_mutex_t mutex;
    uv_cond_t work;       /* jobs, or closing */
    uv_cond_t sync_work;  /* syncs, or ordered_ended */
    uv_cond_t flushed;    /* SYNCs were answered */
    GQueue jobs;          /* Job */
    GQueue syncs;         /* PendingSync */
    uint64_t group_bytes; /* written since the first of syncs */
    bool idle;            /* the ordered thread waits for work */
    bool fast;            /* the last SYNCs took less than FAST_NS */
    bool borrowed; /* live_disk_try_here() acts as the idle ordered thread */
    bool closing;
    bool ordered_ended;
    bool directory_dirty;
    int directory_sync_error; /* first failed fsync, sticky */
    GArray *done;             /* LiveDiskDone */
};

void live_disk_start(LiveDisk *disk, unsigned thread_count);
void live_disk_stop(LiveDisk *disk);
void live_file_unref(LiveFile *file);
/* Returns true if somebody else has removed, renamed or replaced @file. */
bool live_disk_is_gone(const LiveDisk *disk, const LiveFile *file);

/* Returns true for a snapshot of Raft that is being written or received. It has
 * no claim, and a start removes it first, since it may fill the disk. */
static inline bool
live_disk_is_unfinished(const char *name)
{
    return strcmp(name, "raft-snapshot-tmp") == 0 ||
           strcmp(name, "raft-snapshot-in") == 0;
}

static inline bool
live_disk_has_prefix(const char *name, const char *prefix)
{
    return prefix != NULL && g_str_has_prefix(name, prefix);
}

/* Only the ordered thread calls these. An int is 0 or an errno value. */
/* Returns the file @name, which may be closed. Without @create, returns NULL
 * and sets errno if it is missing. A file that cannot be made keeps its
 * error. */
LiveFile *live_disk_find(LiveDisk *disk, const char *name, bool create);
/* Makes sure that @file is open. This may close another one. */
int live_disk_use(LiveDisk *disk, LiveFile *file);
/* Call it when the file @name is gone. */
void live_disk_forget(LiveDisk *disk, const char *name);
/* Carries out a RENAME or REMOVE. After an error it can be tried again. */
int live_disk_change_name(LiveDisk *disk, const Job *job);
/* Makes renames durable, and claims the files under their new names. */
int live_disk_settle_names(LiveDisk *disk);
/* Adds a SYNC to those that wait. */
void live_disk_enqueue_sync(LiveDisk *disk, const Job *job);

/* Call these with the mutex held. They release it during system calls. */
/* Makes durable what the waiting SYNCs cover, each file once, and answers them
 * in order. */
void live_disk_flush(LiveDisk *disk);
/* Syncs @file if it has changed, and notes an error in it. */
void live_disk_sync_file(LiveDisk *disk, LiveFile *file);
/* Returns 0, or the errno value of the first sync that ever failed. */
int live_disk_sync_directory(LiveDisk *disk);
void live_disk_answer(LiveDisk *disk, const LiveDiskDone *done);

/* Sets @error from errno and says @what failed. Returns false. */
bool live_disk_fail(GError **error, const char *what);
/* Sets @error: what happened to the file @name. Returns false. */
bool live_disk_refuse(GError **error, const char *name, const char *what);

/* Checks the claims of the last start, which was @incarnation (0: none), and
 * goes on with them. If the list is @required, it must exist. The new list is
 * durable. On an error, returns false and sets @error. */
bool live_disk_open_claims(LiveDisk *disk, uint64_t incarnation, bool required,
                           GError **error);
/* Writes down what was noted before the first start counted. Call it with the
 * claims' mutex held. */
void live_disk_write_claims(LiveDisk *disk);
/* Notes that the first bytes of a file are durable, unless it was changed after
 * the @promise. */
void live_disk_claim(LiveDisk *disk, const LivePromise *promise);
/* Call it when the program reads @file. Claims what the start has found of it,
 * unless it has a claim or was changed. */
void live_disk_claim_found(LiveDisk *disk, LiveFile *file);
/* Returns how many bytes of the file @name are claimed; 0 without a claim. */
uint64_t live_disk_claimed_size(LiveDisk *disk, const char *name);
/* Call it before the file @name is renamed, removed, cut or written in place.
 * @file is that file, or NULL if it is not open. Blocks on the disk if there is
 * a claim. Returns 0 or an errno value. */
int live_disk_unclaim(LiveDisk *disk, const char *name, LiveFile *file);
/* Drops the claims of @count files with one fdatasync. Each file still needs
 * live_disk_unclaim(), because a SYNC under way may claim it again. Returns 0
 * or an errno value. */
int live_disk_drop_claims(LiveDisk *disk, const char *const *names,
                          unsigned count);
/* Gives an open file another name for later claims. */
void live_disk_claim_as(LiveDisk *disk, LiveFile *file, const char *name);

#endif
