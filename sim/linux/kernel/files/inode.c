/* SPDX-License-Identifier: Apache-2.0 */
/* The tree of files. */
#include "sim/linux/kernel/files/inode.h"

#include <unistd.h>

#include "sim/linux/kernel/base/refusal.h"
#include "sim/linux/kernel/files/content.h"
#include "sim/linux/kernel/files/mounts.h"

#define FIXED_TIME   (946684800 * SIM_S) /* the year 2000 */
#define FIXED_NUMBER ((ino_t)1 << 48)    /* above all others */

Inode *inode_root;
static ino_t last_number;

Inode *
inode_new(Volume *volume, mode_t mode)
{
    Inode *inode = base_new(Inode);

    assert((mode & S_IFMT) != 0);
    inode->number = ++last_number;
    inode->volume = volume;
    inode->mode = mode;
    inode->real = -1;
    inode->accessed = inode->modified = inode->changed = inode->created =
        border_wall();
    inode->user = credentials_current()->user.files;
    inode->group = credentials_current()->group.files;
    return inode;
}

Inode *
inode_restore(ino_t number, mode_t mode)
{
    Inode *inode = inode_new(VOLUME_DISK, mode);

    inode->number = number;
    last_number = MAX(last_number - 1, number < FIXED_NUMBER ? number : 0);
    return inode;
}

Inode *
inode_add_fixed(Inode *folder, const char *name, Volume *volume, mode_t mode)
{
    Inode *inode = base_new(Inode);
    uint64_t hash = folder != NULL ? folder->number : 0;

    for (const char *at = name; *at != '\0'; at++) {
        hash = (hash ^ (uint8_t)*at) * 0x9e3779b97f4a7c15u;
        hash ^= hash >> 29;
    }
    inode->number = FIXED_NUMBER + hash % FIXED_NUMBER;
    inode->volume = volume;
    inode->mode = mode;
    inode->real = -1;
    inode->fixed = true;
    inode->accessed = inode->modified = inode->changed = inode->created =
        FIXED_TIME;
    if (volume != VOLUME_SYSTEM) {
        inode->user = credentials_initial.user.files;
        inode->group = credentials_initial.group.files;
    }
    if (folder == NULL) { /* the root */
        inode->links = inode->references = 1;
    } else {
        inode_set_entry(folder, name, inode);
    }
    return inode;
}

Inode *
inode_ref(Inode *inode)
{
    inode->references++;
    return inode;
}

void
inode_unref(Inode *inode)
{
    while (inode != NULL) {
        Inode *parent = inode->parent;

        assert(inode->references > 0);
        if (--inode->references > 0) {
            return;
        }
        assert(inode->links == 0 && inode->entry_count == 0);
        content_free(inode);
        assert(inode->opens == 0 && LIST_EMPTY(&inode->locks));
        base_free(inode->entries);
        base_free(inode->name);
        base_free(inode->target);
        base_free(inode->host_path);
        base_free(inode->origin);
        fifo_clear(&inode->attributes);
        base_free(inode);
        inode = parent;
    }
}

unsigned
inode_position(const Inode *folder, const char *name)
{
    unsigned low = 0, high = folder->entry_count;

    assert(S_ISDIR(folder->mode));
    while (low < high) {
        unsigned middle = low + (high - low) / 2;

        if (strcmp(folder->entries[middle].name, name) < 0) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

Inode *
inode_entry(const Inode *folder, const char *name)
{
    unsigned at = inode_position(folder, name);

    if (at == folder->entry_count ||
        strcmp(folder->entries[at].name, name) != 0) {
        return NULL;
    }
    return folder->entries[at].inode;
}

Inode *
inode_find(Inode *folder, const char *name)
{
    if (folder->refresh != NULL) {
        folder->refresh(folder, name);
    }
    return inode_entry(folder, name);
}

unsigned
inode_list(Inode *inode)
{
    if (inode->refresh != NULL) {
        inode->refresh(inode, NULL);
    }
    return inode->entry_count;
}

static void
give_name(Inode *inode, Inode *folder, const char *name)
{
    Inode *old_parent = inode->parent;
    char *old_name = inode->name;

    inode_ref(inode)->links++;
    inode->parent = inode_ref(folder);
    inode->name = base_strdup(name);
    base_free(old_name);
    inode_unref(old_parent);
}

void
inode_set_entry(Inode *folder, const char *name, Inode *inode)
{
    unsigned at = inode_position(folder, name);
    Inode *old = inode_entry(folder, name);
    size_t behind = (folder->entry_count - at) * sizeof(InodeEntry);

    assert(name[0] != '\0' && (old != NULL || inode != NULL));
    if (old == NULL) {
        if ((folder->entry_count & (folder->entry_count - 1)) == 0) {
            folder->entries =
                base_resize(folder->entries, MAX(1, 2 * folder->entry_count) *
                                                 sizeof(InodeEntry));
        }
        memmove(&folder->entries[at + 1], &folder->entries[at], behind);
        folder->entries[at].name = base_strdup(name);
        folder->entry_count++;
    }
    if (inode != NULL) {
        folder->entries[at].inode = inode;
        give_name(inode, folder, name);
    } else {
        base_free(folder->entries[at].name);
        memmove(&folder->entries[at], &folder->entries[at + 1],
                behind - sizeof(InodeEntry));
        folder->entry_count--;
    }
    if (old != NULL) {
        old->links--;
        inode_unref(old);
    }
}

void
inode_empty(Inode *inode)
{
    while (inode->entry_count > 0) {
        const InodeEntry *last = &inode->entries[inode->entry_count - 1];

        inode_empty(last->inode);
        inode_set_entry(inode, last->name, NULL);
    }
}

Inode *
inode_visible(Inode *inode)
{
    while (inode != NULL && inode->covered_by != NULL) {
        inode = inode->covered_by;
    }
    return inode;
}

/* The root of a mount has the name of its mount point. */
static const Inode *
named_as(const Inode *inode)
{
    while (inode->covers != NULL) {
        inode = inode->covers;
    }
    return inode;
}

Inode *
inode_above(const Inode *inode)
{
    return named_as(inode)->parent;
}

bool
inode_is_within(const Inode *inode, const Inode *folder)
{
    while (inode != NULL && inode != folder) {
        inode = inode_above(inode);
    }
    return inode != NULL;
}

void
inode_touch(Inode *inode)
{
    inode->modified = inode->changed = border_wall();
}

bool
inode_is_read_only(const Inode *inode)
{
    const Mount *mount = mounts_attached(inode);

    return inode->volume->operations->read_only ||
           (mount != NULL && mount->read_only);
}

uid_t
inode_user(const Inode *inode)
{
    return inode->user != INODE_ANYONE ? inode->user
                                       : credentials_current()->user.files;
}

gid_t
inode_group(const Inode *inode)
{
    return inode->group != INODE_ANYONE ? inode->group
                                        : credentials_current()->group.files;
}

long
inode_permits(const Inode *inode, int wanted)
{
    int granted =
        credentials_granted(inode_user(inode), inode_group(inode), inode->mode);
    int search = S_ISDIR(inode->mode) ? X_OK : 0;

    if ((wanted & W_OK) != 0 && inode->row != NULL) {
        if (credentials_capable(CAP_DAC_OVERRIDE) &&
            strcmp(mounts_find(inode)->type, "cgroup2") == 0) {
            return refusal_error(EROFS, "a change of control groups");
        }
        return (wanted & ~granted) != 0 ? -EACCES : 0; /* even for root */
    }
    if ((wanted & W_OK) != 0 && inode_is_read_only(inode) &&
        !S_ISCHR(inode->mode) && !S_ISSOCK(inode->mode) &&
        !S_ISFIFO(inode->mode)) {
        return -EROFS;
    }
    if ((wanted & X_OK) != 0 && S_ISREG(inode->mode) &&
        mounts_attached(inode) != NULL && mounts_attached(inode)->no_exec) {
        return -EACCES;
    }
    if (thread_current == NULL || credentials_capable(CAP_DAC_OVERRIDE)) {
        granted = R_OK | W_OK | ((inode->mode & 0111) != 0 ? X_OK : search);
    } else if (credentials_capable(CAP_DAC_READ_SEARCH)) {
        granted |= (wanted & W_OK) == 0 ? R_OK | search : 0;
    }
    return (wanted & ~granted) != 0 ? -EACCES : 0;
}

bool
inode_is_owned(const Inode *inode)
{
    return inode_user(inode) == credentials_current()->user.files ||
           credentials_capable(CAP_FOWNER);
}

bool
inode_drop_privileges(Inode *inode)
{
    mode_t bits =
        inode->mode & (S_ISUID | (inode->mode & S_IXGRP ? S_ISGID : 0));

    inode->mode &= ~bits;
    return bits != 0;
}

struct timespec
inode_timespec(SimTime time)
{
    long second = SIM_S, rest = ((long)time % second + second) % second;

    return (struct timespec){((long)time - rest) / second, rest};
}

/* A folder has a link from each folder in it. The count 1 tells find(1) that it
 * cannot rely on this. */
static nlink_t
count_links(const Inode *inode)
{
    nlink_t count = 2;

    if (S_ISDIR(inode->mode) && inode->row != NULL) {
        inode->refresh((Inode *)inode, NULL); /* as for /proc/ID/task */
    } else if (!S_ISDIR(inode->mode) || inode->volume == VOLUME_SYSTEM ||
               inode->refresh != NULL || inode->links == 0) {
        return inode->links;
    }
    for (unsigned i = 0; i < inode->entry_count; i++) {
        count += S_ISDIR(inode->entries[i].inode->mode);
    }
    return count;
}

void
inode_stat(const Inode *inode, struct stat *out)
{
    uint64_t size = inode->row != NULL     ? 0
                    : S_ISDIR(inode->mode) ? BASE_PAGE
                    : S_ISLNK(inode->mode) ? strlen(inode->target)
                                           : inode->size;

    memset(out, 0, sizeof *out);
    out->st_dev = mounts_device(inode);
    out->st_ino = inode->number;
    out->st_mode = inode->mode;
    out->st_nlink = count_links(inode);
    /* Programs accept a key that its group can read only if root owns it. */
    out->st_uid = inode->user == INODE_ANYONE && inode->mode == (S_IFREG | 0640)
                      ? 0
                      : inode_user(inode);
    out->st_gid = inode_group(inode);
    out->st_rdev = inode->device;
    out->st_size = (off_t)size;
    out->st_blksize = BASE_PAGE;
    out->st_blocks =
        (blkcnt_t)((content_shows_holes(inode) ? inode->space.bytes
                                               : base_page_up(size)) /
                   512);
    out->st_atim = inode_timespec(inode->accessed);
    out->st_mtim = inode_timespec(inode->modified);
    out->st_ctim = inode_timespec(inode->changed);
}

size_t
inode_path(const Inode *inode, char *out)
{
    char *end = out + PATH_MAX - 1, *start = end;

    *end = '\0';
    for (; (inode = named_as(inode))->parent != NULL; inode = inode->parent) {
        size_t length = strlen(inode->name);

        if (length >= (size_t)(start - out)) {
            break;
        }
        start -= length;
        memcpy(start, inode->name, length);
        *--start = '/';
    }
    if (start == end) {
        *--start = '/';
    }
    memmove(out, start, (size_t)(end - start) + 1);
    return (size_t)(end - start);
}
