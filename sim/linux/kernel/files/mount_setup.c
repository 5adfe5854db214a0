/* SPDX-License-Identifier: Apache-2.0 */
/* As a container engine does, it goes from outer mounts to inner ones, and
 * makes the mount points that are missing. */
#include "sim/linux/kernel/files/mount_setup.h"

#include <linux/openat2.h>

#include "sim/linux/kernel/base/setting_readers.h"
#include "sim/linux/kernel/files/host_view.h"
#include "sim/linux/kernel/files/image_view.h"
#include "sim/linux/kernel/files/initial_files.h"
#include "sim/linux/kernel/files/mounts.h"
#include "sim/linux/kernel/files/naming.h"
#include "sim/linux/kernel/files/replica.h"
#include "sim/linux/kernel/files/volume_log.h"

#define FOLDER       (S_IFDIR | 0755)
#define TMPFS_DEVICE 64u /* of the first mount */

typedef struct Setup {
    unsigned flags;
    uint32_t mode, user, group;
    const char *inner; /* the path of the root from `top` */
    Inode *top;        /* of a tmpfs or a replica; otherwise NULL */
    Inode *root;       /* with a reference; NULL: not mounted */
    Mount *mount;
} Setup;

static Setup *setups;
static unsigned setup_count;

/* Cuts the text at *@rest after the next @end, and returns the first part. */
static char *
take(char **rest, char end)
{
    char *part = *rest, *found = strchr(part, end);

    *rest = found != NULL ? found + 1 : part + strlen(part);
    if (found != NULL) {
        *found = '\0';
    }
    return part;
}

static void
insist(bool good, const char *path)
{
    if (!good) {
        border_defeat(MAILBOX_DEFEAT_LIMIT, 0,
                      "%s cannot be mounted: a file is in the place of a "
                      "folder, or a folder in that of a file; check its "
                      "source, which becomes a folder if it is missing",
                      path);
    }
}

/* Adds @source to the first files of a replica, at @path from @folder. If
 * @in_image is not empty, @source is an image, and fills only an empty
 * folder. */
static void
add_first_files(Inode *folder, char *path, const char *source,
                const char *in_image)
{
    Lookup found = {0};
    const char *name;
    Inode *inode;

    if (*in_image != '\0' &&
        (lookup_from(image_view_root(source), in_image, LOOKUP_FOLLOW,
                     RESOLVE_IN_ROOT, &found) != 0 ||
         found.inode == NULL || !S_ISDIR(found.inode->mode))) {
        return;
    }
    for (;; folder = inode) {
        name = take(&path, '/');
        inode = inode_find(folder, name);
        if (inode == NULL || !S_ISDIR(inode->mode)) {
            inode = inode_add_fixed(folder, name, folder->volume, FOLDER);
            inode->fixed = false;
            inode->declared = true;
        }
        if (*path == '\0') {
            break;
        }
    }
    if (found.inode == NULL) {
        inode_empty(inode);
        insist(host_view_share(folder, name, source) != NULL, source);
    } else if (inode_list(inode) == 0) {
        image_view_fill(inode, found.inode);
    }
}

static Inode *
new_replica(unsigned number, const char *name)
{
    Inode *top = replica_new(number, name);

    for (const char *at = NULL; (at = settings_volume_file(at)) != NULL;) {
        if (base_number(at) == number) {
            char *rest = base_strdup(strchr(at, ' ') + 1); /* inodes keep it */
            char *path = take(&rest, '\n'), *in_image = take(&rest, '\n');

            add_first_files(top, path, rest, in_image);
        }
    }
    return top;
}

static Inode *
new_tmpfs(uint64_t size, unsigned device)
{
    Volume *volume = base_new(Volume);

    *volume = (Volume){volume_memory.operations,
                       base_page_up(size) ?: VOLUME_MEMORY_CAPACITY,
                       .whole = VOLUME_MEMORY, .device = device};
    return inode_add_fixed(NULL, "tmpfs", volume, FOLDER);
}

/* Removes the image's files from @folder, but not the mounts among them. */
static void
hide_image(Inode *folder)
{
    folder->listed = true;
    for (unsigned i = folder->entry_count; i-- > 0;) {
        Inode *inode = folder->entries[i].inode;

        if (inode->fixed || inode->bind != NULL) {
            continue;
        }
        hide_image(inode);
        if (inode->entry_count == 0) {
            inode_set_entry(folder, folder->entries[i].name, NULL);
        }
    }
}

void
mount_setup_start(void)
{
    const char *at = NULL;
    Mount *rows;

    while ((at = settings_mount(at)) != NULL) {
        setup_count++;
    }
    setups = base_alloc((setup_count + 1) * sizeof *setups);
    rows = mounts_extend(setup_count);
    for (unsigned i = 0; (at = settings_mount(at)) != NULL; i++) {
        char *rest = base_strdup(at);
        Setup *one = &setups[i];
        uint64_t number;

        one->flags = (unsigned)base_number(take(&rest, ' '));
        one->mode = (uint32_t)base_number(take(&rest, ' '));
        one->user = (uint32_t)base_number(take(&rest, ' '));
        one->group = (uint32_t)base_number(take(&rest, ' '));
        number = base_number(take(&rest, ' '));
        one->mount = &rows[i];
        rows[i].path = take(&rest, '\n');
        one->inner = rest;
        if (one->flags & MOUNT_SHARED) {
            one->top = new_replica((unsigned)number, rows[i].path);
        } else if (one->flags & MOUNT_TMPFS) {
            one->top = new_tmpfs(number, TMPFS_DEVICE + i);
        } else if (one->flags & MOUNT_NO_COPY) {
            Inode *folder = initial_files_folder(rows[i].path);

            hide_image(folder);
            if (one->flags & MOUNT_BIND) {
                folder->user = folder->group = INODE_ANYONE;
                folder->mode |= S_IRWXU;
            }
        }
    }
}

/* Returns the inode at @path, for which @root is "/". If the inode is missing,
 * it is made with @mode, and so are the folders above it. */
static Inode *
reach(Inode *root, const char *path, mode_t mode)
{
    char prefix[PATH_MAX];
    size_t length = base_format(prefix, sizeof prefix, "%s", path);
    Lookup place = {.inode = root};

    for (size_t end = 1; end <= length; end++) {
        mode_t made = end == length || S_ISDIR(mode) ? mode : FOLDER;

        if (end < length && path[end] != '/') {
            continue;
        }
        prefix[end] = '\0';
        do {
            insist(lookup_from(root, prefix, LOOKUP_FOLLOW, RESOLVE_IN_ROOT,
                               &place) == 0,
                   path);
        } while (place.inode == NULL && volume_claim(place.folder));
        if (place.inode == NULL && inode_is_read_only(place.folder)) {
            place.inode = inode_add_fixed(place.folder, place.name,
                                          place.folder->volume, made);
        } else if (place.inode == NULL) {
            place.inode = naming_new_inode(place.folder, made);
            naming_add(&place, place.inode);
        }
        prefix[end] = path[end];
    }
    return place.inode;
}

/* Returns NULL for a file of the node that a program has removed. */
static Inode *
find_root(const Setup *one)
{
    Lookup found;

    if (one->flags & MOUNT_TMPFS) {
        inode_empty(one->top);
    }
    if (one->top != NULL) {
        return inode_ref(reach(one->top, one->inner, S_IFDIR | ACCESSPERMS));
    }
    return lookup_walk(inode_root, one->mount->path, LOOKUP_FOLLOW, &found) ==
                       0 &&
                   found.inode != NULL
               ? inode_ref(found.inode)
               : NULL;
}

static void
attach(const Setup *one)
{
    Inode *root = one->root;
    Inode *point = reach(inode_root, one->mount->path,
                         S_ISDIR(root->mode) ? FOLDER : S_IFREG | 0644);

    insist(S_ISDIR(point->mode) == S_ISDIR(root->mode), one->mount->path);
    if (one->flags & MOUNT_TMPFS) { /* runc keeps the mode of the image */
        root->mode = point->image != NULL ? point->mode
                                          : S_IFDIR | S_ISVTX | ACCESSPERMS;
        root->user = root->group = 0;
    }
    if (one->mode != MOUNT_UNSET) {
        root->mode = (root->mode & S_IFMT) | one->mode;
    }
    root->user = one->user != MOUNT_UNSET ? one->user : root->user;
    root->group = one->group != MOUNT_UNSET ? one->group : root->group;
    /* A mount that changes nothing is only a row of the table. */
    if (root != point || mounts_attached(point) != NULL ||
        (one->flags & ~(unsigned)(MOUNT_BIND | MOUNT_LITERAL)) != 0 ||
        (one->mode & one->user & one->group) != MOUNT_UNSET) {
        mounts_attach(one->mount, root, point);
    }
}

Inode *
mount_setup_renew(Inode *home)
{
    Capabilities *rights = &thread_current->credentials.effective,
                 own = *rights;
    Setup *end = setups + setup_count;

    if (setup_count == 0) {
        return home;
    }
    *rights = CAPABILITIES_ALL;
    volume_log_await();
    for (Setup *one = setups; one < end; one++) {
        if (one->root != NULL) {
            mounts_detach(one->root);
            inode_unref(one->root);
        }
    }
    for (Setup *one = setups; one < end; one++) {
        one->root = find_root(one);
    }
    for (const Setup *one = setups; one < end; one++) {
        if (one->root != NULL && one->root->mount == NULL) {
            attach(one);
        }
    }
    inode_unref(home);
    home = inode_ref(reach(inode_root, settings_home(), FOLDER));
    for (const Setup *one = setups; one < end; one++) {
        one->mount->read_only |= (one->flags & MOUNT_READ_ONLY) != 0;
        one->mount->no_exec = (one->flags & MOUNT_NO_EXEC) != 0;
    }
    *rights = own;
    return home;
}
