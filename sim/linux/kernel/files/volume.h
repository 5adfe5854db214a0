/* SPDX-License-Identifier: Apache-2.0 */
/* A volume is a file system. All keep their inodes in the one tree of inode.h,
 * and differ in what else happens when an inode is used. */
#ifndef SEEDBED_VOLUME_H
#define SEEDBED_VOLUME_H

#include "sim/linux/kernel/base/base.h"

/* Linux gives a tmpfs half of the memory, which is 8 GiB by default. */
#define VOLUME_MEMORY_CAPACITY ((uint64_t)4 << 30)

typedef struct Inode Inode;
typedef struct Lookup Lookup;

/* Each function may be NULL. A result of the type long is 0 or a negative errno
 * value. */
typedef struct VolumeOperations {
    bool read_only;
    bool in_memory; /* its files take memory, and know seals */
    /* Returns true if a fault refuses further space. */
    bool (*refuses_space)(void);

    /* Prepares the bytes of @inode for any use. May wait. */
    long (*load)(Inode *inode);
    /* Prepares the bytes of @inode for a change. If the caller @empties the
     * file next, they are not read. May wait. */
    long (*copy_up)(Inode *inode, bool empties);
    /* See volume_claim(). */
    bool (*claim)(Inode *inode);
    /* @inode gets a state that only this kernel has: it is a bound socket, an
     * open pipe, or written through a mapping. */
    void (*hold)(Inode *inode);

    /* The entry at @place has changed. After a rename, @from is the old place,
     * and otherwise NULL. */
    void (*named)(const Lookup *place, const Lookup *from);
    /* The owner, mode, times or extended attributes have changed. */
    void (*changed)(const Inode *inode);
    /* The bytes from @start to @end have changed. */
    void (*written)(Inode *inode, uint64_t start, uint64_t end);
    void (*resized)(const Inode *inode);
    /* Follows each change of bytes or size. Inode.modified was @before. */
    void (*touched)(const Inode *inode, SimTime before);
    /* The locks of this node have changed. */
    void (*locked)(const Inode *inode);
    /* An open file with @flags ends. Inode.opens still counts it. */
    void (*closed)(Inode *inode, int flags);
    void (*freed)(const Inode *inode);
} VolumeOperations;

typedef struct Volume {
    const VolumeOperations *operations;
    uint64_t capacity, used; /* bytes */
    struct Volume *whole;    /* NULL, or its files also take space there */
    unsigned device;         /* 0: mounts.c knows it */
} Volume;

extern Volume volume_system, volume_memory, volume_disk;
#define VOLUME_SYSTEM (&volume_system) /* of the host, or made up */
#define VOLUME_MEMORY (&volume_memory) /* lost at a power loss */
#define VOLUME_DISK   (&volume_disk)

/* Calls the operation @name of the volume of @inode. Yields 0 without one. */
#define VOLUME_CALL(inode, name, ...)                                          \
    ((inode)->volume->operations->name != NULL                                 \
         ? (inode)->volume->operations->name(__VA_ARGS__)                      \
         : (__typeof__((inode)->volume->operations->name(__VA_ARGS__)))0)

/* Call one of these before a change of @inode, and do not wait in between.
 *
 * Returns true if it had to wait for another node, which may have changed or
 * freed any inode of the volume. Then check everything again, and repeat it. */
bool volume_claim(Inode *inode);
/* For an inode that the caller has a reference to. */
void volume_claim_firmly(Inode *inode);
/* For a system call that has done nothing yet. After a wait, this leaves the
 * call and sets volume_repeats_call. @inode may be NULL. */
void volume_claim_or_repeat(Inode *inode);
extern bool volume_repeats_call;

#endif
