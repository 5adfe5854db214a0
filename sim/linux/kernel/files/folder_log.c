/* SPDX-License-Identifier: Apache-2.0 */
/* The log of the changes of folders. */
#include "sim/linux/kernel/files/folder_log.h"

#include "sim/disk/disk_names.h"
#include "sim/linux/kernel/base/setting_readers.h"
#include "sim/linux/kernel/files/filesystem.h"
#include "sim/linux/kernel/files/initial_files.h"
#include "sim/linux/kernel/files/content.h"
#include "sim/linux/kernel/files/host_view.h"
#include "sim/linux/kernel/files/mirror.h"
#include "sim/linux/kernel/files/overlay.h"

#define BUCKETS 4096u

enum Text { NAME, TARGET, ORIGIN, FOLDER_ORIGIN, TEXT_COUNT };

/* It has all facts of its inode, because in the strict model it may survive
 * without the records before it. */
typedef struct Record {
    uint64_t number; /* orders the records of all logs, from 1 */
    SimTime at;
    ino_t folder; /* 0: only the attributes have changed */
    ino_t inode;  /* 0: the entry was removed */
    SimTime accessed, modified, created;
    mode_t mode;
    uid_t user;
    gid_t group;
    uint32_t device;
    uint16_t original : 1;   /* the disk's bytes of the file do not count */
    uint16_t container : 15; /* which one has written it; 0: the setup */
    uint16_t attributes_size;
    uint32_t size; /* with the texts; a multiple of 8 */
    char texts[];  /* as in enum Text, then the extended attributes */
} Record;

/* An inode that the logs may name, with a reference. */
typedef struct Known {
    Inode *inode;
    struct Known *next;
} Known;

static uint64_t last_number;
static Known **buckets; /* while the logs are read */

/* Returns Record.container for the changes of programs. It is 0 in a node that
 * is never replaced. */
static unsigned
container(void)
{
    static unsigned number;
    static bool is_known;

    if (!is_known && settings_namespaces()) {
        number = (unsigned)(settings_replacements() % INT16_MAX) + 1;
    }
    is_known = true;
    return number;
}

static void
push_record(Fifo *out, const Inode *folder, const char *name,
            const Inode *inode)
{
    static const char padding[8];
    static const Inode none;
    const Inode *file = inode ?: &none, *parent = folder ?: &none;
    const char *texts[TEXT_COUNT] = {name, file->target ?: "",
                                     file->origin ?: "", parent->origin ?: ""};
    size_t used = sizeof(Record) + file->attributes.size;
    Record record = {
        .number = ++last_number,
        .at = border_wall(),
        .folder = parent->number,
        .inode = file->number,
        .accessed = file->accessed,
        .modified = file->modified,
        .created = file->created,
        .mode = file->mode,
        .user = file->user,
        .group = file->group,
        .device = (uint32_t)file->device,
        .original = file->original || file->copying,
        .container = (filesystem_loading ? 0 : container()) & INT16_MAX,
        .attributes_size = (uint16_t)file->attributes.size,
    };

    for (int i = 0; i < TEXT_COUNT; i++) {
        used += strlen(texts[i]) + 1;
    }
    record.size = (uint32_t)roundup(used, sizeof padding);
    fifo_push(out, &record, sizeof record);
    for (int i = 0; i < TEXT_COUNT; i++) {
        fifo_push(out, texts[i], strlen(texts[i]) + 1);
    }
    fifo_push(out, fifo_bytes(&file->attributes), file->attributes.size);
    fifo_push(out, padding, record.size - used);
}

static const char *
text_of(const Record *record, enum Text which)
{
    const char *text = record->texts;

    for (unsigned i = 0; i < which; i++) {
        text += strlen(text) + 1;
    }
    return text;
}

void
folder_log_entries(const Lookup *place, const Lookup *other)
{
    Fifo records = {0};

    assert(place->folder->volume == VOLUME_DISK);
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

    push_record(&records, NULL, "", inode);
    mirror_log(inode, inode, inode, &records);
    fifo_clear(&records);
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

/* Returns true if a replaced container has made @record outside its mounts: at
 * the entry @name of @inode, or with "", at @inode itself. An inode without a
 * path may yet be moved into a mount. */
static bool
is_lost(const Record *record, const Inode *inode, const char *name)
{
    return record->container != 0 && record->container != container() &&
           inode_is_within(inode, inode_root) &&
           !initial_files_is_mounted(inode, name);
}

static void
replay_entry(const Record *record, Inode *inode)
{
    Inode *folder = recall(record->folder, S_IFDIR | 0755);

    if (is_lost(record, folder, record->texts)) {
        return;
    }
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
    Inode *inode =
        record->inode != 0 ? recall(record->inode, record->mode) : NULL;

    if (record->folder != 0) {
        replay_entry(record, inode);
    }
    if (inode != NULL && !is_lost(record, inode, "")) {
        assert((inode->mode & S_IFMT) == (record->mode & S_IFMT));
        inode->mode = record->mode;
        inode->user = record->user;
        inode->group = record->group;
        inode->device = record->device;
        inode->accessed = record->accessed;
        inode->modified = record->modified;
        inode->created = record->created;
        inode->changed = record->at;
        fifo_clear(&inode->attributes);
        fifo_push(&inode->attributes, text_of(record, TEXT_COUNT),
                  record->attributes_size);
        if (record->original && inode->origin == NULL &&
            base_number(text_of(record, ORIGIN)) > 0) {
            host_view_copy(inode, text_of(record, ORIGIN));
        }
        if (inode->original && !record->original) {
            overlay_forget(inode);
        }
        if (S_ISLNK(inode->mode) && inode->target == NULL) {
            inode->target = base_strdup(text_of(record, TARGET));
        }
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
        overlay_find(text_of(record, ORIGIN));
        overlay_find(text_of(record, FOLDER_ORIGIN));
    }
    remember_fixed(inode_root);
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
            if (!border_has_room()) {
                thread_spend(0);
            }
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
    for (unsigned i = 0; i < count; i++) {
        installed |= strcmp(files[i].name, DISK_NAMES_INSTALLED) == 0;
    }
    for (const FileInfo *file = files; file < files + count; file++) {
        if (base_number(file->name) != 0) {
            continue;
        }
        if (!installed) { /* it ended while it was set up */
            mirror_empty(file->name);
        } else {
            read_log(file, &logs);
        }
    }
    replay_all(&logs);
    for (const FileInfo *file = files; file < files + count; file++) {
        ino_t number = base_number(file->name);
        Inode *inode = number != 0 ? recall(number, S_IFREG) : NULL;

        if (inode != NULL && (inode->original || !S_ISREG(inode->mode))) {
            mirror_empty(file->name); /* the copy is unfinished or lost */
        } else if (inode != NULL) {
            content_restore(inode, file->size);
        }
    }
    forget_all();
    fifo_clear(&logs);
    base_free(buckets);
    return installed;
}
