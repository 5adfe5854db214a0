/* SPDX-License-Identifier: Apache-2.0 */
/* The files that a scenario gives a node. */
#include "sim/linux/kernel/files/initial_files.h"

#include <linux/openat2.h>

#include "sim/linux/kernel/base/setting_readers.h"
#include "sim/linux/kernel/files/content.h"
#include "sim/linux/kernel/files/host_view.h"
#include "sim/linux/kernel/files/image_view.h"
#include "sim/linux/kernel/files/naming.h"
#include "sim/linux/kernel/files/opened.h"
#include "sim/linux/kernel/files/overlay.h"

#define FOLDER    (S_IFDIR | 0755)
#define COPY_SIZE ((size_t)1 << 20)

static void
insist(long error, const char *name)
{
    if (error < 0) {
        border_defeat(MAILBOX_DEFEAT_UNSUPPORTED, 0,
                      "the file %s cannot be given to the node: %s", name,
                      error == -ENOSPC  ? "disk.size is too small"
                      : error == -EROFS ? "its folder can only be read"
                      : error == -EEXIST || error == -ENOTDIR
                          ? "another file is in its way"
                          : "it cannot be read");
    }
}

void
initial_files_place(Inode *start, const char *path, bool fixed, Lookup *place)
{
    char prefix[PATH_MAX];
    size_t length = base_format(prefix, sizeof prefix, "%s", path);

    for (size_t end = 1; end + 1 < length; end++) {
        if (path[end] != '/') {
            continue;
        }
        prefix[end] = '\0';
        insist(lookup_walk(start, prefix, LOOKUP_FOLLOW, place), path);
        if (place->inode == NULL && fixed) {
            inode_add_fixed(place->folder, place->name, place->folder->volume,
                            FOLDER);
        } else if (place->inode == NULL) {
            insist(naming_create(place, FOLDER, NULL), path);
        }
        prefix[end] = '/';
    }
    insist(lookup_walk(start, path, LOOKUP_ENTRY, place), path);
    if (fixed && place->folder == NULL) {
        insist(-EEXIST, path);
    }
}

Inode *
initial_files_folder(const char *path)
{
    char inside[PATH_MAX];
    Lookup place;

    base_format(inside, sizeof inside, "%s/-", path);
    initial_files_place(inode_root, inside, true, &place);
    return place.folder;
}

/* Stores the first line of @value in @path, and returns the rest. */
static const char *
split(const char *value, char *path)
{
    const char *end = strchr(value, '\n');

    assert(end != NULL);
    base_format(path, PATH_MAX, "%.*s", (int)(end - value), value);
    return end + 1;
}

static Inode *
share(Inode *folder, const char *name, const char *host_path)
{
    Inode *inode = host_view_share(folder, name, host_path);

    insist(inode == NULL ? -ENOENT : 0,
           strchr(host_path, '\n') ? name : host_path);
    return inode;
}

static bool
is_shared(const Inode *folder)
{
    return folder != NULL && (folder->declared || is_shared(folder->parent));
}

/* Docker mounts /etc/hosts and its like on top of a bind mount of /etc. */
static void
keep_names(Inode *root, const Inode *hidden)
{
    for (unsigned i = 0; hidden != NULL && i < hidden->entry_count; i++) {
        const InodeEntry *entry = &hidden->entries[i];

        if (root->bind != NULL && S_ISDIR(root->mode) &&
            entry->inode->volume == VOLUME_MEMORY) {
            inode_set_entry(root, entry->name, entry->inode);
        }
    }
}

/* Returns true if the kernel has put a file below @folder, as in /etc. */
static bool
has_fixed(const Inode *folder)
{
    for (unsigned i = 0; i < folder->entry_count; i++) {
        if (folder->entries[i].inode->fixed ||
            has_fixed(folder->entries[i].inode)) {
            return true;
        }
    }
    return false;
}

/* An upgrade leaves in a volume the files of the image that has filled it. */
static Inode *
volume_at(const char *path)
{
    Inode *folder = initial_files_folder(path);
    Lookup first;

    if (settings_first_image() != NULL && !has_fixed(folder) &&
        lookup_from(image_view_root(settings_first_image()), path,
                    LOOKUP_FOLLOW, RESOLVE_IN_ROOT, &first) == 0 &&
        first.inode != NULL && S_ISDIR(first.inode->mode) &&
        inode_list(first.inode) > 0) {
        inode_empty(folder);
        image_view_fill(folder, first.inode);
    }
    return folder;
}

/* A volume is a share without a path of the host. It is a folder of the image,
 * also where a shared folder hides the folders above it. */
static void
share_in_image(void)
{
    char path[PATH_MAX];
    Fifo volumes = {0};
    Lookup place, target;
    Inode *inode;

    for (const char *value = NULL; (value = settings_share(value));) {
        if (*split(value, path) == '\0') {
            inode = inode_ref(volume_at(path));
            fifo_push(&volumes, &inode, sizeof(Inode *));
        }
    }
    for (const char *value = NULL; (value = settings_share(value));) {
        const char *host_path = split(value, path);

        initial_files_place(inode_root, path, true, &place);
        /* A bind mount follows a link, unless that leads to /dev or /proc. */
        if (strchr(host_path, '\n') != NULL &&
            lookup_from(inode_root, path, LOOKUP_FOLLOW, RESOLVE_NO_XDEV,
                        &target) == 0 &&
            target.folder != NULL) {
            place = target;
        }
        if (place.inode != NULL) {
            inode_ref(place.inode); /* a folder keeps its entries */
        }
        if (*host_path != '\0') {
            keep_names(share(place.folder, place.name, host_path), place.inode);
            continue;
        }
        memcpy(&inode, fifo_bytes(&volumes), sizeof(Inode *));
        fifo_drop(&volumes, sizeof(Inode *));
        assert(inode != NULL);
        if ((place.folder->volume == VOLUME_SYSTEM ||
             is_shared(place.folder)) &&
            place.inode != inode && !inode_is_within(place.folder, inode)) {
            inode_set_entry(inode->parent, inode->name, NULL);
            inode_set_entry(place.folder, place.name, inode);
        }
        inode->fixed = true;
    }
    fifo_clear(&volumes);
}

void
initial_files_share(void)
{
    char path[PATH_MAX];
    Lookup place;

    if (image_view_is_on()) {
        share_in_image();
        return;
    }
    for (const char *value = NULL; (value = settings_share(value));) {
        const char *host_path = split(value, path);

        initial_files_place(inode_root, path, true, &place);
        if (place.inode != NULL) {
            inode_empty(place.inode);
        }
        overlay_share(share(place.folder, place.name, host_path));
    }
}

static void
append(Inode *inode, const void *bytes, size_t size)
{
    UserBytes from = user_bytes(bytes, size);

    while (from.left > 0) {
        insist(content_write(inode, &from, inode->size), inode->name);
        thread_spend(0); /* the mailbox may be full */
    }
}

/* Makes an inode at @place. A folder may be there already, and a file is
 * replaced. */
static Inode *
create(Lookup *place, mode_t mode, const char *target)
{
    if (place->inode != NULL && S_ISDIR(place->inode->mode) && S_ISDIR(mode)) {
        return place->inode;
    }
    if (place->inode != NULL && naming_remove(place, false) == 0) {
        place->inode = NULL;
    }
    insist(naming_create(place, mode, target), place->name);
    thread_spend(0);
    return place->inode;
}

static void
copy_bytes(Inode *to, Inode *from)
{
    void *buffer = base_alloc(COPY_SIZE);
    File *file;
    long count;

    insist(opened_new(from, O_RDONLY, &file), from->host_path);
    do {
        UserBytes room = user_bytes(buffer, COPY_SIZE);

        count = content_read(from, &room, to->size);
        insist(count, from->host_path);
        append(to, buffer, (size_t)count);
    } while (count > 0);
    descriptor_unref(file);
    base_free(buffer);
}

/* In a container, the bytes stay on the host until a program changes them, as
 * those of the image do. So the run reads only the files that it needs. */
static bool
copy_later(Lookup *place, const Inode *from, const char *origin)
{
    if (!image_view_is_on() || !S_ISREG(from->mode) || place->folder == NULL ||
        place->folder->volume != VOLUME_DISK ||
        (place->inode != NULL && naming_remove(place, false) != 0)) {
        return false;
    }
    place->inode = naming_new_inode(place->folder, from->mode);
    host_view_copy(place->inode, origin);
    naming_add(place, place->inode);
    thread_spend(0);
    return true;
}

/* @origin is that of host_view_copy(), in a buffer of PATH_MAX bytes. */
static void
copy(Lookup *place, Inode *from, char *origin)
{
    size_t length = strlen(origin);
    Inode *to;

    if (copy_later(place, from, origin)) {
        return;
    }
    to = create(place, from->mode, from->target);
    if (S_ISREG(from->mode)) {
        copy_bytes(to, from);
    } else if (S_ISDIR(from->mode)) {
        from->refresh(from, NULL);
    }
    for (unsigned i = 0; i < from->entry_count; i++) {
        insist(lookup_walk(to, from->entries[i].name, LOOKUP_ENTRY, place),
               from->host_path);
        base_format(origin + length, PATH_MAX - length, "/%s",
                    from->entries[i].name);
        copy(place, from->entries[i].inode, origin);
    }
}

void
initial_files_write(Inode *home)
{
    Inode *hidden = inode_ref(inode_new(VOLUME_SYSTEM, FOLDER));
    Capabilities *rights = &thread_current->credentials.effective,
                 own = *rights;
    char path[PATH_MAX], origin[PATH_MAX];
    unsigned number = 0;
    Lookup place;

    *rights = CAPABILITIES_ALL; /* the folders may belong to other users */
    for (const char *value = NULL; (value = settings_copy(value));) {
        Inode *from = share(hidden, "copy", split(value, path));

        initial_files_place(home, path, false, &place);
        base_format(origin, sizeof origin, "%u", ++number);
        copy(&place, from, origin);
        inode_empty(hidden);
    }
    for (const char *value = NULL; (value = settings_text(value));) {
        const char *text = split(value, path);
        bool is_script = base_has_prefix(text, "#!");

        initial_files_place(home, path, false, &place);
        append(create(&place, S_IFREG | (is_script ? 0755 : 0644), NULL), text,
               strlen(text));
    }
    *rights = own;
    inode_unref(hidden);
}

/* Adds the paths in the setting @list to @paths, with their links resolved. */
static void
add_paths(Fifo *paths, const char *(*list)(const char *))
{
    char path[PATH_MAX];
    Lookup found;

    for (const char *value = NULL; (value = list(value));) {
        split(value, path);
        if (lookup_walk(initial_files_folder(settings_home()), path,
                        LOOKUP_FOLLOW, &found) == 0 &&
            found.inode != NULL) {
            fifo_push(paths, path, inode_path(found.inode, path) + 1);
        }
    }
}

bool
initial_files_is_mounted(const Inode *inode, const char *name)
{
    static Fifo paths;
    char path[PATH_MAX];
    size_t length = inode != inode_root ? inode_path(inode, path) : 0;

    if (paths.size == 0) {
        Capabilities *rights = &thread_current->credentials.effective,
                     own = *rights;

        *rights = CAPABILITIES_ALL;
        add_paths(&paths, settings_share);
        add_paths(&paths, settings_copy);
        add_paths(&paths, settings_text);
        fifo_push(&paths, "", 1);
        *rights = own;
    }
    base_format(path + length, sizeof path - length, "/%s/", name);
    for (const char *at = (char *)fifo_bytes(&paths); *at;
         at += strlen(at) + 1) {
        if (base_has_prefix(path, at) && path[strlen(at)] == '/') {
            return true;
        }
    }
    return false;
}
