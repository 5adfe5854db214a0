/* SPDX-License-Identifier: Apache-2.0 */
/* What the simulator and a kernel tell each other about mounts.
 *
 * Each kernel keeps a replica of the shared volumes that it mounts
 * (sim/linux/kernel/files/replica.h). For each volume, the world keeps the log
 * of all changes, and lets one kernel write at a time
 * (sim/linux/containers/world_volumes.c). */
#ifndef SEEDBED_MOUNT_WIRE_H
#define SEEDBED_MOUNT_WIRE_H

#include <string.h>

#include "nodes/node.h"

/* The flags of a mount. One that is neither a tmpfs nor shared shows the file
 * or folder that the node has at its path anyway. */
enum {
    MOUNT_TMPFS = 1,
    MOUNT_SHARED = 2,
    MOUNT_READ_ONLY = 4,
    MOUNT_NO_EXEC = 8,
    MOUNT_NO_COPY = 16,
    MOUNT_BIND = 32,
    MOUNT_LITERAL = 64,
};
#define MOUNT_UNSET UINT32_MAX /* a mode or an owner that is not given */

/* The kinds of pinned_copies.h. */
typedef enum MountCopy {
    MOUNT_COPY_BOUND, /* a file in the index of a bind mount */
    MOUNT_COPY_CACHE, /* a lent file in the cache of a build tool */
    MOUNT_COPY_GIT,   /* a part of a project's .git, without secrets */
    MOUNT_COPY_KINDS,
} MountCopy;

/* A file of a bind mount, as it was when Seedbed started. */
typedef struct MountEntry {
    uint64_t key, size;
    uint16_t mode; /* with the type */
    uint16_t date; /* in seconds after the oldest file; see bind_dates.h */
    uint32_t text; /* for mount_index_text() */
} MountEntry;

/* The files of a bind mount (bind_index.h). Their texts follow. */
typedef struct MountIndex {
    uint64_t count;
    MountEntry entries[]; /* by ascending mount_index_key() */
} MountIndex;

/* The entry of this impossible path stands for BindIndex.is_project. */
#define MOUNT_PROJECT "project"

/* @path is empty for the mount's root, and otherwise begins with a slash. */
static inline uint64_t
mount_index_key(const char *path)
{
    uint64_t hash = 0;

    for (; *path != '\0'; path++) {
        hash = (hash ^ (uint8_t)*path) * 0x9e3779b97f4a7c15u;
        hash ^= hash >> 29;
    }
    return hash << 12;
}

/* Returns NULL if the mount does not show @path. */
static inline const MountEntry *
mount_index_find(const MountIndex *index, const char *path)
{
    uint64_t key = mount_index_key(path);

    for (size_t low = 0, high = index->count; low < high;) {
        size_t middle = low + (high - low) / 2;

        if (index->entries[middle].key < key) {
            low = middle + 1;
        } else if (index->entries[middle].key > key) {
            high = middle;
        } else {
            return &index->entries[middle];
        }
    }
    return NULL;
}

/* Returns a link's target, or a folder's names, which an empty string ends. */
static inline const char *
mount_index_text(const MountIndex *index, const MountEntry *entry)
{
    return (const char *)(index->entries + index->count) + entry->text;
}

/* Returns true if @path, which had @size bytes, may @now have that many. A log
 * may grow, and runs see only its old part. */
static inline bool
mount_size_fits(const char *path, uint64_t size, uint64_t now)
{
    return strcmp(strrchr(path, '.') ?: "", ".log") == 0 ? now >= size
                                                         : now == size;
}

/* Returns the rest of @path after @folder, which is empty or begins with a
 * slash. Returns NULL if @path is neither @folder nor below it. */
static inline const char *
mount_path_below(const char *path, const char *folder)
{
    size_t length = strcmp(folder, "/") == 0 ? 0 : strlen(folder);

    return strncmp(path, folder, length) == 0 &&
                   (path[length] == '\0' || path[length] == '/')
               ? path + length
               : NULL;
}

/* An EFFECT_LOCAL to this channel has one packet. An INPUT_LOCAL from it has
 * one or more. */
#define MOUNT_CHANNEL (CHANNEL_MAX - 8)

typedef enum MountPacketKind {
    /* In the log. */
    MOUNT_CHANGE = 1, /* only kernels understand the payload */
    MOUNT_GONE,       /* the kernel of the host has lost power */
    /* From a kernel. */
    MOUNT_JOIN,    /* asks for the log, and for all that is added later */
    MOUNT_WANT,    /* asks for the right to write */
    MOUNT_RELEASE, /* answers MOUNT_RECALL */
    /* From the world. */
    MOUNT_JOINED, /* follows the log that MOUNT_JOIN has asked for */
    MOUNT_GRANT,  /* follows all changes of earlier writers */
    MOUNT_RECALL, /* another kernel wants to write */
} MountPacketKind;

typedef struct MountPacket {
    uint32_t size; /* with the payload that follows; a multiple of 8 */
    uint32_t kind;
    uint32_t volume; /* from 0 */
    NodeId host;     /* the sender, or the subject of MOUNT_GONE */
} MountPacket;

#endif
