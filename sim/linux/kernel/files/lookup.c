/* SPDX-License-Identifier: Apache-2.0 */
/* From a path to an inode. */
#include "sim/linux/kernel/files/lookup.h"

#include <linux/openat2.h>
#include <unistd.h>

#include "sim/linux/kernel/files/mounts.h"
#include "sim/linux/kernel/files/opened.h"
#include "sim/linux/kernel/files/procfs.h"

#define LINKS_MAX 40u /* that one path may lead through */

#define SCOPED (RESOLVE_BENEATH | RESOLVE_IN_ROOT)

/* What holds for a whole path, with the targets of its links. */
typedef struct Walk {
    Inode *root;
    unsigned rules;     /* RESOLVE_ flags */
    const Mount *mount; /* NULL, or the path must stay on it */
    unsigned links;     /* followed so far */
} Walk;

static long walk(Inode *start, const char *path, LookupLink link, Lookup *out,
                 Walk *state);

Inode *
lookup_root(void)
{
    File *root = thread_current != NULL ? thread_current->process->root : NULL;

    return root != NULL ? opened_inode(root) : inode_root;
}

static long
check_mount(const Inode *inode, const Walk *state)
{
    return state->mount && inode && mounts_find(inode) != state->mount ? -EXDEV
                                                                       : 0;
}

/* Goes from out->inode to its entry with the @length bytes of @name. */
static long
step(const char *name, size_t length, Lookup *out, const Walk *state)
{
    Inode *folder = out->inode;

    if (folder == NULL) {
        return -ENOENT;
    }
    if (!S_ISDIR(folder->mode)) {
        return -ENOTDIR;
    }
    if (inode_permits(folder, X_OK) != 0) {
        return -EACCES;
    }
    if (length > NAME_MAX) {
        return -ENAMETOOLONG;
    }
    memcpy(out->name, name, length);
    out->name[length] = '\0';
    out->folder = NULL;
    if (strcmp(out->name, "..") == 0) {
        if (folder == state->root && (state->rules & RESOLVE_BENEATH)) {
            return -EXDEV;
        }
        out->inode =
            folder != state->root ? inode_above(folder) ?: folder : folder;
    } else if (strcmp(out->name, ".") != 0) {
        out->folder = folder;
        out->inode = inode_visible(inode_find(folder, out->name));
    }
    return check_mount(out->inode, state);
}

/* Goes from the link out->inode to its target. */
static long
follow(Lookup *out, Walk *state)
{
    Inode *link = out->inode;
    File *file;

    if (++state->links > LINKS_MAX || (state->rules & RESOLVE_NO_SYMLINKS)) {
        return -ELOOP;
    }
    file = procfs_linked_file(link);
    if (file == NULL) {
        return walk(out->folder, link->target, LOOKUP_FOLLOW, out, state);
    }
    if (state->rules & (RESOLVE_NO_MAGICLINKS | RESOLVE_NO_XDEV | SCOPED)) {
        return state->rules & RESOLVE_NO_MAGICLINKS ? -ELOOP : -EXDEV;
    }
    out->folder = NULL;
    if (opened_inode(file) != NULL) {
        out->inode = opened_inode(file);
    } else {
        out->file = file;
    }
    return 0;
}

static long
walk(Inode *start, const char *path, LookupLink link, Lookup *out, Walk *state)
{
    if (*path == '\0') {
        return -ENOENT;
    }
    if (*path == '/' && ((state->rules & RESOLVE_BENEATH) ||
                         check_mount(state->root, state) != 0)) {
        return -EXDEV;
    }
    out->inode = *path == '/' ? state->root : start;
    out->folder = NULL;
    out->name[0] = '\0';
    while (*path == '/') {
        path++;
    }
    while (*path != '\0') {
        const char *end = path;
        bool slash, stays;
        long error;

        while (*end != '\0' && *end != '/') {
            end++;
        }
        error = step(path, (size_t)(end - path), out, state);
        slash = *end == '/';
        for (path = end; *path == '/';) {
            path++;
        }
        stays = *path == '\0' &&
                (link == LOOKUP_ENTRY || (link == LOOKUP_NO_FOLLOW && !slash));
        out->slash = false;
        if (error == 0 && out->inode != NULL && S_ISLNK(out->inode->mode) &&
            !stays) {
            error = follow(out, state);
        }
        if (error != 0) {
            return error;
        }
        out->slash |= slash;
    }
    return 0;
}

long
lookup_from(Inode *start, const char *path, LookupLink link, unsigned rules,
            Lookup *out)
{
    Walk state = {.root = rules & SCOPED ? start : lookup_root(),
                  .rules = rules,
                  .mount = rules & RESOLVE_NO_XDEV ? mounts_find(start) : NULL};
    long error;

    out->file = NULL;
    out->slash = false;
    error = walk(start, path, link, out, &state);
    if (error == 0 && out->slash && link != LOOKUP_ENTRY &&
        out->inode != NULL && !S_ISDIR(out->inode->mode)) {
        return -ENOTDIR;
    }
    return error;
}

long
lookup_walk(Inode *start, const char *path, LookupLink link, Lookup *out)
{
    return lookup_from(start, path, link, 0, out);
}

static File *
file_at(int at)
{
    Process *process = thread_current->process;

    return at == AT_FDCWD ? process->folder : descriptor_peek(process, at);
}

long
lookup_with_rules(int at, const char *path, LookupLink link, unsigned rules,
                  Lookup *out)
{
    Inode *start = lookup_root();

    if ((*path != '/' || (rules & RESOLVE_IN_ROOT)) && *path != '\0') {
        File *file = file_at(at);

        if (file == NULL) {
            return -EBADF;
        }
        start = opened_inode(file);
        if (start == NULL) {
            return -ENOTDIR;
        }
    }
    return lookup_from(start, path, link, rules, out);
}

long
lookup_at(int at, const char *path, LookupLink link, Lookup *out)
{
    return lookup_with_rules(at, path, link, 0, out);
}

void
lookup_user(int at, const char *path, LookupLink link, Lookup *out)
{
    char text[PATH_MAX];
    long error;

    user_text(text, path, sizeof text);
    error = lookup_at(at, text, link, out);
    if (error != 0) {
        user_fail((int)-error);
    }
}

void
lookup_existing(int at, const char *path, int flags, Lookup *out)
{
    if ((flags & AT_EMPTY_PATH) != 0 && USER_GET(path) == '\0') {
        File *file = file_at(at);

        if (file == NULL) {
            user_fail(EBADF);
        }
        *out = (Lookup){.inode = opened_inode(file)};
        out->file = out->inode == NULL ? file : NULL;
        return;
    }
    lookup_user(at, path,
                (flags & AT_SYMLINK_NOFOLLOW) != 0 ? LOOKUP_NO_FOLLOW
                                                   : LOOKUP_FOLLOW,
                out);
    if (out->inode == NULL) {
        user_fail(ENOENT);
    }
}

Inode *
lookup_inode(int at, const char *path, int flags)
{
    Lookup found;

    if ((flags & ~(AT_SYMLINK_NOFOLLOW | AT_EMPTY_PATH)) != 0) {
        user_fail(EINVAL);
    }
    lookup_existing(at, path, flags, &found);
    return found.file == NULL ? found.inode : NULL;
}

Inode *
lookup_descriptor(int fd)
{
    const Opened *opened = opened_get(fd);

    return opened != NULL ? opened->inode : NULL;
}
