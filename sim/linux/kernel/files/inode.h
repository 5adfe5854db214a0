/* SPDX-License-Identifier: Apache-2.0 */
/* The tree of files: inodes, and the entries of folders that name them. */
#ifndef SEEDBED_INODE_H
#define SEEDBED_INODE_H

#include <linux/limits.h>

#include "sim/linux/kernel/base/descriptor.h"
#include "sim/linux/kernel/base/fifo.h"
#include "sim/linux/kernel/base/extents.h"
#include "sim/linux/kernel/files/volume.h"

/* As Inode.user or Inode.group, it stands for the id of each caller. The real
 * owner of a bind mount differs between machines, and may be any of them. */
#define INODE_ANYONE UINT32_MAX

typedef struct InodeEntry {
    char *name;
    Inode *inode;
} InodeEntry;

struct Inode {
    ino_t number;
    Volume *volume;
    mode_t mode;
    uid_t user;
    gid_t group;
    unsigned links;      /* entries that name it */
    unsigned references; /* entries, open files, and inodes that it has named */
    bool fixed; /* there from the start; it cannot be moved or removed */
    /* A time before 1970 is negative as an int64_t. */
    SimTime accessed, modified, changed, created;
    Fifo attributes; /* extended ones; see sys_xattr.c */
    Inode *parent;   /* with @name: the last entry that it got */
    char *name;

    /* See mounts_attach(). */
    const struct Mount *mount;  /* NULL unless it is the root of this mount */
    Inode *covers, *covered_by; /* the mount point of a root, and the reverse */

    /* A regular file. */
    uint64_t size;
    int real;         /* the descriptor of its content, or -1 */
    unsigned opens;   /* open files */
    Extents space;    /* the pages that take space of its volume */
    Extents written;  /* the pages that are no holes */
    bool hides_holes; /* a mapping may have filled holes unnoticed */
    uint64_t shelf_at, shelf_size; /* see content_close() */
    LIST_HEAD(, FileLock) locks;
    LIST_HEAD(, Watch) watches; /* of inotify, for any kind of file */
    bool linkable; /* made with O_TMPFILE, and may get its first name */
    bool sealable; /* F_ADD_SEALS is allowed */
    uint8_t seals, write_hint; /* of F_ADD_SEALS and F_SET_RW_HINT */

    /* A regular file of the disk. */
    bool stored;  /* the disk has a file for it */
    bool absent;  /* the bytes from @loaded to @absent_end must be fetched */
    bool emptied; /* and not closed since then */
    unsigned failures; /* of syncs */
    uint64_t loaded, absent_end;
    unsigned fetches;          /* grows whenever @loaded is set */
    unsigned mappings;         /* shared ones, in all processes */
    struct MappedFile *mapped; /* NULL: no mapping has written */

    /* A folder. */
    InodeEntry *entries; /* sorted by name */
    unsigned entry_count;
    /* NULL, or brings the entry @name up to date; all entries if that is
     * NULL. */
    void (*refresh)(Inode *folder, const char *name);

    char *target;      /* of a symbolic link; the text of an inert row */
    struct Pipe *pipe; /* of a named pipe that is open */

    /* Of the host. */
    char *host_path;
    bool uncopied;            /* it had no pinned copy when it was found */
    const char *const *shown; /* NULL, or the only entries; see host_view.c */
    const struct HostBind *bind; /* NULL unless it is from a bind mount */
    bool declared;               /* by the scenario */
    bool lent;                   /* see the setting "lend" */
    bool listed;                 /* all entries are there */
    bool stated;                 /* as MAILBOX_PROBE_HOST_FILE */

    /* Of the system, but on the disk; see overlay.h. */
    /* Its first path, if it is of the host; "" is the root. Or as in
 * host_view_copy(). */
    char *origin;
    bool original; /* a regular file whose bytes the disk does not have */
    bool copying;  /* only the cache is sure to have the original bytes */

    const char *image; /* the folder of the image that it is from, or NULL */
    uint64_t index_offset, index_size; /* of a folder; see image_view.h */

    /* Made up. */
    dev_t device;
    File *(*open)(int flags);
    /* NULL, or takes the bytes that are written to a regular file. @from is
     * NULL when the file is closed. */
    long (*sink)(File *file, UserBytes *from);
    const struct ProcfsRow *row;
    int process_id, thread_id, item; /* as in ProcfsFile; 0: none */
};

extern Inode *inode_root;

/* Returns an inode without names and references. Give it one or the other. */
Inode *inode_new(Volume *volume, mode_t mode);
/* The same for one that the disk had. No new inode will get its @number. */
Inode *inode_restore(ino_t number, mode_t mode);
/* Adds a fixed inode to @folder, in place of any that has this @name. Its
 * number and its times depend only on its path. */
Inode *inode_add_fixed(Inode *folder, const char *name, Volume *volume,
                       mode_t mode);
Inode *inode_ref(Inode *inode);
void inode_unref(Inode *inode);

/* Returns the index of the first entry whose name is not before @name. */
unsigned inode_position(const Inode *folder, const char *name);
/* Return the inode of an entry, or NULL. inode_find() refreshes it first. */
Inode *inode_entry(const Inode *folder, const char *name);
Inode *inode_find(Inode *folder, const char *name);
/* Refreshes all entries of @inode, and returns their number. */
unsigned inode_list(Inode *inode);
/* Makes @name an entry for @inode, or removes it if that is NULL. */
void inode_set_entry(Inode *folder, const char *name, Inode *inode);
/* Removes all entries of @inode and of the folders below it. */
void inode_empty(Inode *inode);
/* Returns the root that is mounted on @inode, or else @inode, which may be
 * NULL. */
Inode *inode_visible(Inode *inode);
/* Returns the folder that ".." means in @inode, or NULL for the root. */
Inode *inode_above(const Inode *inode);
/* Returns true if @inode is @folder or below it. */
bool inode_is_within(const Inode *inode, const Inode *folder);

/* Notes that the content has changed now. */
void inode_touch(Inode *inode);
bool inode_is_read_only(const Inode *inode);
/* Returns 0 if the current thread may use @inode as @wanted (R_OK, W_OK, X_OK),
 * or a negative errno value. */
long inode_permits(const Inode *inode, int wanted);
/* Return the owner and the group of @inode for the current thread. */
uid_t inode_user(const Inode *inode);
gid_t inode_group(const Inode *inode);
/* Returns true if the current thread owns @inode or has CAP_FOWNER. */
bool inode_is_owned(const Inode *inode);
/* Clears the bits that make @inode a set-user-ID or set-group-ID program.
 * Returns true if it had one. */
bool inode_drop_privileges(Inode *inode);
struct timespec inode_timespec(SimTime time);
void inode_stat(const Inode *inode, struct stat *out);
/* Stores its path in @out, which has PATH_MAX bytes, and returns the length.
 * The start of a longer path is left out. */
size_t inode_path(const Inode *inode, char *out);

#endif
