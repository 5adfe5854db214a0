/* SPDX-License-Identifier: Apache-2.0 */
/* The system's files as a part of the node's disk. Programs see only what every
 * user of the host can see, so a run does not depend on who starts it. */
#include "sim/linux/kernel/files/overlay.h"

#include "sim/linux/kernel/base/real.h"
#include "sim/linux/kernel/base/real_file.h"
#include "sim/linux/kernel/base/setting_readers.h"
#include "sim/linux/kernel/files/content.h"
#include "sim/linux/kernel/files/folder_log.h"
#include "sim/linux/kernel/files/host_view.h"
#include "sim/linux/kernel/files/initial_files.h"
#include "sim/linux/kernel/files/mirror.h"
#include "sim/linux/kernel/files/opened.h"

#define FOLDER   (S_IFDIR | 0755)
#define LISTABLE (S_IROTH | S_IXOTH)
#define NOBODY   65534u /* also root, as a user namespace shows it */

/* Paths that begin with these describe the host or its people. */
static const char *const hidden[] = {
    "/etc/adjtime",        "/etc/apt",         "/etc/crypttab",
    "/etc/environment",    "/etc/fstab",       "/etc/gitconfig",
    "/etc/group",          "/etc/ld.so.cache", "/etc/ld.so.preload",
    "/etc/localtime",      "/etc/machine-",    "/etc/mailname",
    "/etc/netplan",        "/etc/network/",    "/etc/npmrc",
    "/etc/passwd",         "/etc/pip.conf",    "/etc/profile.d/",
    "/etc/subgid",         "/etc/subuid",      "/etc/ssh/ssh_host_",
    "/etc/default/locale", "/etc/wgetrc",      "/var/log/journal",
};

bool overlay_finding;

static unsigned
system_id(unsigned id)
{
    return MAILBOX_IS_SYSTEM_ID(id) && id != NOBODY ? id : 0;
}

bool
overlay_shows(const Inode *folder, const char *path, const struct stat *facts)
{
    bool is_public = (facts->st_mode & S_IROTH) != 0;

    if (folder->lent) {
        return true;
    }
    for (size_t i = 0; i < COUNT_OF(hidden); i++) {
        if (base_has_prefix(path, hidden[i])) {
            return false;
        }
    }
    if (!base_has_prefix(path, "/var/")) {
        return is_public || S_ISDIR(facts->st_mode);
    }
    /* Files and a server's private folders are data of the host's servers. */
    return (S_ISDIR(facts->st_mode) || S_ISLNK(facts->st_mode)) &&
           (folder->fixed || (facts->st_mode & S_IRWXO) != 0 ||
            system_id(facts->st_uid) != folder->user);
}

static void
move_to_disk(Inode *inode)
{
    if (inode->volume != VOLUME_SYSTEM || inode->row != NULL) {
        return;
    }
    inode->volume = VOLUME_DISK;
    inode->fixed = false;
    inode->original = S_ISREG(inode->mode);
    inode->origin = base_strdup(inode->declared ? "" : inode->host_path ?: "");
    for (unsigned i = 0; i < inode->entry_count; i++) {
        move_to_disk(inode->entries[i].inode);
    }
}

void
overlay_adopt(Inode *inode, const struct stat *facts)
{
    move_to_disk(inode);
    if (inode->lent || inode->parent->lent) {
        inode->lent = true;
        inode->user = (uid_t)settings_user();
        inode->group = (gid_t)base_number(settings_user_group(NULL));
        return;
    }
    inode->user = system_id(facts->st_uid);
    inode->group = system_id(facts->st_gid);
    inode->mode = facts->st_mode;
    inode->listed = (facts->st_mode & LISTABLE) != LISTABLE;
    /* Packages make two levels of folders, such as /var/lib/slurm/slurmd. List
     * them before a program can change what overlay_shows() goes by. */
    if (base_has_prefix(inode->origin, "/var/")) {
        inode->listed |= !inode->parent->fixed;
        inode_list(inode);
    }
}

static bool
is_searchable(const Inode *folder)
{
    return folder == inode_root ||
           ((folder->mode & S_IXOTH) && is_searchable(folder->parent));
}

/* A run folder's copy of a shared file has lost its owner and mode. They come
 * from the installed file, if every user can see them. @path is a buffer. */
static void
take_owners(Inode *inode, char *path)
{
    struct stat facts;

    inode_path(inode, path);
    inode->user = inode->parent->user;
    inode->group = inode->parent->group;
    if (is_searchable(inode->parent) &&
        REAL(newfstatat, AT_FDCWD, path, &facts, AT_SYMLINK_NOFOLLOW) == 0 &&
        (facts.st_mode & S_IFMT) == (inode->mode & S_IFMT)) {
        inode->user = system_id(facts.st_uid);
        inode->group = system_id(facts.st_gid);
        inode->mode = facts.st_mode;
    }
    for (unsigned i = 0; i < inode_list(inode); i++) {
        take_owners(inode->entries[i].inode, path);
    }
}

void
overlay_share(Inode *inode)
{
    char path[PATH_MAX];

    inode_path(inode, path);
    if (inode_root->volume == VOLUME_DISK && inode->bind == NULL &&
        inode->parent->volume == VOLUME_DISK &&
        (base_has_prefix(path, "/etc/") || base_has_prefix(path, "/var/")) &&
        !base_has_prefix(path, "/var/tmp/")) {
        take_owners(inode, path);
        move_to_disk(inode);
    }
}

static Inode *
add_folder(const char *path)
{
    Lookup place;

    initial_files_place(inode_root, path, true, &place);
    return place.inode
               ?: inode_add_fixed(place.folder, place.name,
                                  place.folder->volume, FOLDER);
}

/* @setting is "MODE USER GROUP PATH". */
static void
add_package_folder(const char *setting)
{
    const char *user = strchr(setting, ' ') + 1, *group = strchr(user, ' ') + 1;
    Inode *folder = add_folder(strchr(group, ' ') + 1);

    folder->mode = (folder->mode & S_IFMT) | (base_number(setting) & ALLPERMS);
    folder->user = (uid_t)base_number(user);
    folder->group = (gid_t)base_number(group);
    folder->fixed = false;
}

void
overlay_start(Inode *home)
{
    static const char *const of_packages[] = {"/var", "/var/cache", "/var/lib",
                                              "/var/log", "/var/spool"};
    char path[PATH_MAX];

    if (settings_user_group(NULL) == NULL) {
        return;
    }
    inode_entry(inode_root, "dev")->volume = VOLUME_MEMORY;
    inode_entry(inode_root, "etc")->shown = NULL;
    move_to_disk(inode_root);
    add_folder("/var/spool");
    for (size_t i = 0; i < COUNT_OF(of_packages); i++) {
        Inode *folder = add_folder(of_packages[i]);

        folder->host_path = base_strdup(of_packages[i]);
        folder->origin = base_strdup(of_packages[i]);
        folder->refresh = inode_root->refresh;
    }
    for (const char *at = NULL; (at = settings_folder(at));) {
        add_package_folder(at);
    }
    add_folder("/mnt");
    add_folder("/opt");
    add_folder("/srv");
    if (home->user == 0) {
        inode_path(home, path);
        inode_add_fixed(inode_root, "root", VOLUME_DISK, S_IFLNK | ACCESSPERMS)
            ->target = base_strdup(path);
    }
    /* The accounts come from these files, so a replay must name changes. */
    border_probe(MAILBOX_PROBE_HOST_FILE, NULL, 0, "/etc/passwd", 11);
    border_probe(MAILBOX_PROBE_HOST_FILE, NULL, 0, "/etc/group", 10);
}

static void
lend(const char *path)
{
    Lookup place;
    Inode *inode;

    initial_files_place(inode_root, path, true, &place);
    if (place.inode != NULL) {
        inode_ref(place.inode); /* a folder keeps its entries */
    }
    /* For a replay on another machine, a missing path is an empty folder. */
    inode = host_view_share(place.folder, place.name, path)
                ?: host_view_share(place.folder, place.name, "/");
    if (inode != NULL) {
        base_free(inode->host_path);
        inode->host_path = base_strdup(path);
        inode->declared = false;
        inode->lent = true;
        overlay_adopt(inode, &(struct stat){0});
    }
}

void
overlay_lend(Inode *home)
{
    const char *path = settings_home();
    Lookup place;

    for (const char *at = NULL; (at = settings_lend(at)) != NULL;) {
        lend(at);
        initial_files_place(inode_root, path, true, &place);
        if (place.inode != home) {
            inode_set_entry(home->parent, home->name, NULL);
            inode_set_entry(place.folder, place.name, home);
        }
    }
}

void
overlay_find(const char *path)
{
    Inode *inode = inode_root;
    char name[NAME_MAX + 1];

    overlay_finding = true;
    while (inode != NULL && S_ISDIR(inode->mode) && *path++ == '/') {
        const char *end = strchr(path, '/') ?: path + strlen(path);

        base_format(name, sizeof name, "%.*s", (int)(end - path), path);
        inode = inode_find(inode, name);
        path = end;
    }
    overlay_finding = false;
    if (inode != NULL) {
        inode_list(inode);
    }
}

void
overlay_forget(Inode *inode)
{
    assert(inode->original && !inode->stored);
    content_free(inode);
    base_free(inode->host_path);
    inode->host_path = NULL;
    inode->space = inode->written = (Extents){0};
    inode->real = -1;
    inode->size = 0;
    inode->original = false;
}

/* Replaces the original with its first @size bytes, in the cache only. */
static long
copy(Inode *inode, uint64_t size)
{
    Inode original = *inode;
    void *buffer;

    if (size > 0 && content_room(VOLUME_DISK) < size) {
        return -ENOSPC;
    }
    inode->real = -1;
    overlay_forget(inode);
    inode->copying = true;
    buffer = base_alloc(MIN(size, MIRROR_CHUNK));
    for (uint64_t at = 0; at < size; at += MIRROR_CHUNK) {
        UserBytes to = user_bytes(buffer, MIN(size - at, MIRROR_CHUNK)),
                  from = to;

        content_read(&original, &to, at);
        content_write(inode, &from, at);
    }
    base_free(buffer);
    if (original.real >= 0) {
        real_file_close(original.real);
    }
    inode->modified = original.modified;
    mirror_paths(inode);
    return 0;
}

/* The original was durable. So the log tells of the copy only when that is
 * durable, too. If a sync fails or its thread ends, the next caller goes on. */
long
overlay_copy_up(Inode *inode, bool empties)
{
    File *file;
    long error;

    if (!inode->original && !inode->copying) {
        return 0;
    }
    error = opened_new(inode, empties ? O_PATH : O_RDONLY, &file);
    if (error != 0) {
        return error;
    }
    descriptor_hold(file);
    if (inode->original) {
        error = copy(inode, empties ? 0 : inode->size);
    }
    for (uint64_t at = 0; inode->copying && at < inode->size;
         at += MIRROR_CHUNK) {
        content_store(inode, at, MIN(at + MIRROR_CHUNK, inode->size));
        if (!border_has_room()) {
            thread_yield();
        }
    }
    error = error ?: mirror_sync(inode, 0, UINT64_MAX, true, NULL);
    if (error != 0) {
        return error;
    }
    inode->copying = false;
    folder_log_attributes(inode);
    return mirror_sync(inode, 0, UINT64_MAX, false, NULL);
}
