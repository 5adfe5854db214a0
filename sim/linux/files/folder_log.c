/* SPDX-License-Identifier: Apache-2.0 */
/* The log of the changes of folders. */
#include "sim/linux/files/folder_log.h"

#include "sim/disk/disk_names.h"
#include "sim/linux/files/content.h"
#include "sim/linux/files/mirror.h"

#define BUCKETS 4096u

/* It has all facts of its inode, because in the strict model it may survive
 * without the records before it. */
typedef struct Record {
    uint64_t number; /* orders the records of all logs, from 1 */
    SimTime at;
    ino_t folder; /* 0: only the attributes have changed */
    ino_t inode;  /* 0: the entry was removed */
    SimTime modified;
    mode_t mode;
    uint32_t size; /* with the texts; a multiple of 8 */
    char texts[];  /* the name, and the target of a link */
} Record;

/* An inode that the logs may name, with a reference. */
typedef struct Known {
    Inode *inode;
    struct Known *next;
} Known;

static uint64_t last_number;
static Known **buckets; /* while the logs are read */

static void
push_record(Fifo *out, const Inode *folder, const char *name,
            const Inode *inode)
{
    static const char padding[8];
    const char *target = inode != NULL && inode->target ? inode->target : "";
    size_t used = sizeof(Record) + strlen(name) + strlen(target) + 2;
    Record record = {
        .number = ++last_number,
        .at = border_wall(),
        .folder = folder != NULL ? folder->number : 0,
        .size = (uint32_t)roundup(used, sizeof padding),
    };

    if (inode != NULL) {
        record.inode = inode->number;
        record.modified = inode->modified;
        record.mode = inode->mode;
    }
    fifo_push(out, &record, sizeof record);
    fifo_push(out, name, strlen(name) + 1);
    fifo_push(out, target, strlen(target) + 1);
    fifo_push(out, padding, record.size - used);
}

void
folder_log_entries(const Lookup *place, const Lookup *other)
{
    Fifo records = {0};

    if (place->folder->volume != VOLUME_DISK) {
        return;
    }
    push_record(&records, place->folder, place->name,
                inode_entry(place->folder, place->name));
    if (other != NULL) {
        push_record(&records, other->folder, other->name,
                    inode_entry(other->folder, other->name));
    }
    mirror_log(place->folder, (other ?: place)->folder,
               inode_entry(place->folder, place->name), &records);
    fifo_clear(&records);
}

void
folder_log_attributes(const Inode *inode)
{
    Fifo records = {0};

    if (inode->volume == VOLUME_DISK) {
        push_record(&records, NULL, "", inode);
        mirror_log(inode, inode, inode, &records);
        fifo_clear(&records);
    }
}

static Inode *
remember(Inode *inode)
{
    Known *known = base_new(Known);

    known->inode = inode_ref(inode);
    known->next = buckets[inode->number % BUCKETS];
    buckets[inode->number % BUCKETS] = known;
    return inode;
}

static void
remember_fixed(Inode *inode)
{
    if (inode->volume == VOLUME_DISK) {
        remember(inode);
    }
    for (unsigned i = 0; i < inode->entry_count; i++) {
        remember_fixed(inode->entries[i].inode);
    }
}

/* Returns the inode @number. If it is new, it gets @mode. */
static Inode *
recall(ino_t number, mode_t mode)
{
    const Known *known = buckets[number % BUCKETS];

    while (known != NULL && known->inode->number != number) {
        known = known->next;
    }
    return known != NULL ? known->inode : remember(inode_restore(number, mode));
}

static void
replay_entry(const Record *record, Inode *inode)
{
    Inode *folder = recall(record->folder, S_IFDIR | 0755);

    folder->modified = folder->changed = record->at;
    /* If the strict model has lost a move, a folder is not where it was
     * then. */
    if (inode != NULL && S_ISDIR(inode->mode)) {
        if (inode_is_within(folder, inode)) {
            return;
        }
        if (inode->links > 0) {
            inode_set_entry(inode->parent, inode->name, NULL);
        }
    }
    if (inode != NULL || inode_entry(folder, record->texts) != NULL) {
        inode_set_entry(folder, record->texts, inode);
    }
}

static void
replay(const Record *record)
{
    Inode *inode = NULL;

    if (record->inode != 0) {
        inode = recall(record->inode, record->mode);
        assert((inode->mode & S_IFMT) == (record->mode & S_IFMT));
        inode->mode = record->mode;
        inode->accessed = inode->modified = record->modified;
        inode->changed = record->at;
        if (S_ISLNK(inode->mode) && inode->target == NULL) {
            inode->target =
                base_strdup(record->texts + strlen(record->texts) + 1);
        }
    }
    if (record->folder != 0) {
        replay_entry(record, inode);
    }
}

/* Replays the records of all @logs once, in the order in which they were
 * made. */
static void
replay_all(const Fifo *logs)
{
    const Record **ordered, *record;

    for (size_t at = 0; at < logs->size; at += record->size) {
        record = (const void *)(fifo_bytes(logs) + at);
        assert(record->size > sizeof *record &&
               record->size <= logs->size - at);
        last_number = MAX(last_number, record->number);
    }
    ordered = base_alloc((last_number + 1) * sizeof(Record *));
    for (size_t at = 0; at < logs->size; at += record->size) {
        record = (const void *)(fifo_bytes(logs) + at);
        ordered[record->number] = record;
    }
    for (uint64_t i = 1; i <= last_number; i++) {
        if (ordered[i] != NULL) {
            replay(ordered[i]);
        }
    }
    base_free(ordered);
}

static void
read_log(const FileInfo *log, Fifo *out)
{
    size_t start = out->size;

    for (uint64_t at = 0; at < log->size; at += MIRROR_CHUNK) {
        long error = mirror_read(log->name, at, MIRROR_CHUNK, out);

        assert(error == 0); /* faults spare the logs */
    }
    assert(out->size - start == log->size);
}

/* Frees the inodes that no path leads to, which removes them from the disk. */
static void
forget_all(void)
{
    for (unsigned i = 0; i < BUCKETS; i++) {
        for (const Known *known = buckets[i]; known; known = known->next) {
            if (known->inode->links == 0) {
                inode_empty(known->inode);
            }
        }
    }
    for (unsigned i = 0; i < BUCKETS; i++) {
        while (buckets[i] != NULL) {
            Known *known = buckets[i];

            buckets[i] = known->next;
            if (S_ISREG(known->inode->mode) && known->inode->links > 0) {
                mirror_paths(known->inode);
            }
            inode_unref(known->inode);
            base_free(known);
            thread_spend(0); /* the mailbox may be full */
        }
    }
}

bool
folder_log_load(const FileInfo *files, unsigned count)
{
    bool installed = false;
    Fifo logs = {0};

    assert(buckets == NULL && last_number == 0);
    buckets = base_alloc(BUCKETS * sizeof(Known *));
    remember_fixed(inode_root);
    for (unsigned i = 0; i < count; i++) {
        installed |= strcmp(files[i].name, DISK_NAMES_INSTALLED) == 0;
    }
    for (const FileInfo *file = files; file < files + count; file++) {
        if (base_number(file->name) != 0) {
            content_restore(recall(base_number(file->name), S_IFREG),
                            file->size);
        } else if (!installed) { /* it ended while it was set up */
            mirror_empty(file->name);
        } else {
            read_log(file, &logs);
        }
    }
    replay_all(&logs);
    forget_all();
    fifo_clear(&logs);
    base_free(buckets);
    return installed;
}
