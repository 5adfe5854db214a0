/* SPDX-License-Identifier: Apache-2.0 */
/* The folders of one volume look like bind mounts of one file system. */
#include "sim/linux/kernel/files/mounts.h"

#include <linux/magic.h>

#include "sim/linux/kernel/files/image_view.h"

#define DISK_DEVICE   0xfe00
#define MEMORY_DEVICE 21

#define DISK   VOLUME_DISK, DISK_DEVICE, "/dev/vda", "ext4", EXT4_SUPER_MAGIC
#define MEMORY VOLUME_MEMORY, MEMORY_DEVICE, "tmpfs", "tmpfs", TMPFS_MAGIC

#define SYSTEM(device, type, magic) VOLUME_SYSTEM, device, type, type, magic
#define MEMORY_MOUNTS               2 /* /tmp and /run */
#define DISK_MOUNTS                 3

static Mount mounts[] = {
    {"/", 2, 1, VOLUME_SYSTEM, 20, "system", "ext4", EXT4_SUPER_MAGIC,
     .read_only = true},
    {"/proc", 3, 2, SYSTEM(22, "proc", PROC_SUPER_MAGIC), .read_only = false},
    {"/sys", 4, 2, SYSTEM(23, "sysfs", SYSFS_MAGIC), .read_only = false},
    {"/sys/fs/cgroup", 5, 4, SYSTEM(24, "cgroup2", CGROUP2_SUPER_MAGIC),
     .read_only = true},
    {"/dev", 6, 2, SYSTEM(25, "devtmpfs", TMPFS_MAGIC), .read_only = true},
    {"/dev/pts", 7, 6, SYSTEM(26, "devpts", DEVPTS_SUPER_MAGIC),
     .read_only = false},
    {"/dev/shm", 8, 6, MEMORY, .read_only = false},
    {"/tmp", 9, 2, MEMORY, .read_only = false},
    {"/run", 10, 2, MEMORY, .read_only = false},
    {"/var", 11, 2, DISK, .read_only = false},
    {"/data", 12, 2, DISK, .read_only = false},
    {"/home/node", 13, 2, DISK, .read_only = false},
    {0},
};
static Mount *extended; /* NULL, or a longer copy of the table */

const Mount *
mounts_all(void)
{
    /* If the root is on the disk, that is the disk's only mount. */
    if (inode_root->volume != mounts[0].volume) {
        mounts[0] = (Mount){"/", 2, 1, DISK, .read_only = false};
        mounts[COUNT_OF(mounts) - 1 - DISK_MOUNTS -
               (image_view_is_on() ? MEMORY_MOUNTS : 0)]
            .path = NULL;
    }
    return extended ?: mounts;
}

Mount *
mounts_extend(unsigned count)
{
    unsigned fixed = 0;

    assert(extended == NULL);
    while (mounts_all()[fixed].path != NULL) {
        fixed++;
    }
    extended = memcpy(base_alloc((fixed + count + 1) * sizeof(Mount)), mounts,
                      fixed * sizeof(Mount));
    for (unsigned i = fixed; i < fixed + count; i++) {
        extended[i] = (Mount){NULL, (int)i + 2, 2, DISK, .read_only = false};
    }
    return extended + fixed;
}

void
mounts_attach(Mount *mount, Inode *root, Inode *point)
{
    const VolumeOperations *kind = root->volume->operations;
    int parent =
        mounts_attached(point) != NULL ? mounts_attached(point)->id : 2;

    assert(root->mount == NULL && point->covered_by == NULL);
    *mount = kind->in_memory ? (Mount){mount->path, mount->id, parent, MEMORY,
                                       .read_only = false}
                             : (Mount){mount->path, mount->id, parent, DISK,
                                       .read_only = kind->read_only};
    mount->device = (unsigned)mounts_device(root);
    mount->volume = root->volume;
    root->mount = mount;
    if (!inode_is_within(point, root)) {
        root->covers = inode_ref(point);
        point->covered_by = root;
    }
}

void
mounts_detach(Inode *root)
{
    if (root->covers != NULL) {
        root->covers->covered_by = NULL;
        inode_unref(root->covers);
    }
    root->covers = NULL;
    root->mount = NULL;
}

const Mount *
mounts_attached(const Inode *inode)
{
    const Inode *at = inode;

    while (at != NULL && at->mount == NULL) {
        at = at->parent;
    }
    return at != NULL && at->volume == inode->volume ? at->mount : NULL;
}

const Mount *
mounts_find(const Inode *inode)
{
    const Mount *found = inode->volume == VOLUME_SYSTEM ? mounts_all() : NULL;
    char path[PATH_MAX];

    if (mounts_attached(inode) != NULL) {
        return mounts_attached(inode);
    }
    inode_path(inode, path);
    for (const Mount *mount = mounts_all(); mount->path != NULL; mount++) {
        size_t length = strlen(mount->path);
        bool within = strncmp(path, mount->path, length) == 0 &&
                      (path[length] == '/' || path[length] == '\0');

        /* If root can add to /dev, that folder is in memory. */
        if (mount->volume == inode->volume
                ? within || found == NULL
                : S_ISDIR(inode->mode) && strcmp(path, mount->path) == 0) {
            found = mount;
        }
    }
    assert(found != NULL);
    return found;
}

dev_t
mounts_device(const Inode *inode)
{
    return inode->volume->device != 0     ? inode->volume->device
           : inode->volume == VOLUME_DISK ? DISK_DEVICE
           : inode->volume == VOLUME_MEMORY && inode->parent != inode_root
               ? MEMORY_DEVICE
           : inode->host_path != NULL ? mounts_all()->device
                                      : mounts_find(inode)->device;
}
