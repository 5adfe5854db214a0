/* SPDX-License-Identifier: Apache-2.0 */
/* The tree that a node starts with, and what the rest of the kernel needs of
 * the file system. */
#include "sim/linux/kernel/files/filesystem.h"

#include <unistd.h>

#include "sim/linux/kernel/base/setting_readers.h"
#include "sim/linux/kernel/files/content.h"
#include "sim/linux/kernel/files/folder_log.h"
#include "sim/linux/kernel/files/host_view.h"
#include "sim/linux/kernel/files/image_view.h"
#include "sim/linux/kernel/files/initial_files.h"
#include "sim/linux/kernel/files/mirror.h"
#include "sim/linux/kernel/files/mount_setup.h"
#include "sim/linux/kernel/files/naming.h"
#include "sim/linux/kernel/files/opened.h"
#include "sim/linux/kernel/files/overlay.h"
#include "sim/linux/kernel/files/procfs.h"
#include "sim/linux/kernel/files/pty.h"

#define FOLDER (S_IFDIR | 0755)
#define PUBLIC (S_IFDIR | S_ISVTX | 0777)
#define DEVICE (S_IFCHR | 0666)
#define LINK   (S_IFLNK | 0777)

static const struct {
    const char *path;
    Volume *volume;
    mode_t mode;
    const char *target;
    dev_t device;
} fixed_files[] = {
    {"/data", VOLUME_DISK, FOLDER, NULL, 0},
    {"/dev/fd", VOLUME_SYSTEM, LINK, "/proc/self/fd", 0},
    {"/dev/full", VOLUME_SYSTEM, DEVICE, NULL, OPENED_FULL},
    {"/dev/null", VOLUME_SYSTEM, DEVICE, NULL, OPENED_NULL},
    {"/dev/ptmx", VOLUME_SYSTEM, DEVICE, NULL, PTY_MASTER},
    {"/dev/pts", VOLUME_SYSTEM, FOLDER, NULL, 0},
    {"/dev/random", VOLUME_SYSTEM, DEVICE, NULL, OPENED_RANDOM},
    {"/dev/shm", VOLUME_MEMORY, PUBLIC, NULL, 0},
    {"/dev/stderr", VOLUME_SYSTEM, LINK, "/proc/self/fd/2", 0},
    {"/dev/stdin", VOLUME_SYSTEM, LINK, "/proc/self/fd/0", 0},
    {"/dev/stdout", VOLUME_SYSTEM, LINK, "/proc/self/fd/1", 0},
    {"/dev/tty", VOLUME_SYSTEM, DEVICE, NULL, PTY_OWN},
    {"/dev/urandom", VOLUME_SYSTEM, DEVICE, NULL, OPENED_URANDOM},
    {"/dev/zero", VOLUME_SYSTEM, DEVICE, NULL, OPENED_ZERO},
    {"/etc/localtime", VOLUME_SYSTEM, LINK, "/usr/share/zoneinfo/Etc/UTC", 0},
    {"/etc/mtab", VOLUME_SYSTEM, LINK, "/proc/self/mounts", 0},
    {"/run", VOLUME_MEMORY, FOLDER, NULL, 0},
    {"/run/lock", VOLUME_MEMORY, PUBLIC, NULL, 0},
    {"/tmp", VOLUME_MEMORY, PUBLIC, NULL, 0},
    {"/var", VOLUME_DISK, FOLDER, NULL, 0},
    {"/var/cache", VOLUME_DISK, FOLDER, NULL, 0},
    {"/var/lib", VOLUME_DISK, FOLDER, NULL, 0},
    {"/var/lock", VOLUME_DISK, LINK, "/run/lock", 0},
    {"/var/log", VOLUME_DISK, FOLDER, NULL, 0},
    {"/var/run", VOLUME_DISK, LINK, "/run", 0},
    {"/var/tmp", VOLUME_DISK, PUBLIC, NULL, 0},
};

bool filesystem_loading;

static Inode *home;
static bool mounted;         /* since the command last started */
static FileInfo *disk_files; /* NULL once they are loaded */
static unsigned disk_file_count;

static Inode *
add_fixed(const char *path, Volume *volume, mode_t mode)
{
    Lookup place;

    initial_files_place(inode_root, path, true, &place);
    if (place.inode != NULL && image_view_is_on()) {
        inode_ref(place.inode); /* a folder keeps its entries */
    }
    return inode_add_fixed(place.folder, place.name, volume, mode);
}

Inode *
filesystem_add_fixed(const char *path, Volume *volume, mode_t mode)
{
    return add_fixed(path, volume, mode);
}

void
filesystem_add_device(const char *path, File *(*open)(int flags))
{
    add_fixed(path, VOLUME_SYSTEM, DEVICE)->open = open;
}

void
filesystem_make_root(const ProcfsRow *rows)
{
    volume_disk.capacity = settings_disk_size() / BASE_PAGE * BASE_PAGE;
    (settings_image() ? image_view_start : host_view_start)();
    procfs_add(inode_root, rows);
}

PRINTF(2)
static void
append(Inode *inode, const char *format, ...)
{
    char line[PATH_MAX];
    UserBytes bytes;
    SimTime time = inode->modified;
    va_list values;

    va_start(values, format);
    bytes = user_bytes(line, base_vformat(line, sizeof line, format, values));
    va_end(values);
    content_write(inode, &bytes, inode->size);
    inode->modified = inode->changed = time;
}

void
filesystem_add_script(const char *path, const char *text)
{
    append(add_fixed(path, VOLUME_SYSTEM, S_IFREG | 0755), "%s", text);
}

/* In a container, root can write to these files. */
static Inode *
add_to_etc(const char *path)
{
    Inode *inode = add_fixed(path, VOLUME_SYSTEM, S_IFREG | 0644);

    inode->volume = image_view_is_on() ? VOLUME_MEMORY : VOLUME_SYSTEM;
    return inode;
}

/* Appends each item of the setting @list as a line. */
static void
append_settings(Inode *inode, const char *(*list)(const char *))
{
    for (const char *line = NULL; (line = list(line));) {
        append(inode, "%s\n", line);
    }
}

/* Returns *@file without its bytes. The first call makes it at @path. */
static Inode *
emptied(Inode **file, const char *path)
{
    if (*file != NULL) {
        content_resize(*file, 0);
    }
    return *file = *file ?: inode_ref(add_to_etc(path));
}

void
filesystem_write_names(void)
{
    static Inode *hosts, *hostname, *resolver;
    bool of_docker = settings_namespaces() && image_view_is_on();

    append(emptied(&hosts, "/etc/hosts"),
           "127.0.0.1 localhost\n::1 %sip6-localhost ip6-loopback\n",
           of_docker ? "localhost " : "");
    append_settings(hosts, settings_host);
    append(emptied(&hostname, "/etc/hostname"), "%s\n", settings_hostname());
    append(emptied(&resolver, "/etc/resolv.conf"), "nameserver %s\n",
           of_docker ? "127.0.0.11\noptions ndots:0" : "127.0.0.1");
}

static void
fill_etc(void)
{
    filesystem_write_names();
    if (image_view_is_on()) {
        add_to_etc("/.dockerenv");
        return;
    }
    append_settings(add_to_etc("/etc/passwd"), settings_passwd);
    append_settings(add_to_etc("/etc/group"), settings_group);
    append_settings(add_fixed("/etc/shadow", VOLUME_SYSTEM, S_IFREG | 0640),
                    settings_shadow);
    /* Reading takes time, so both texts have the same size. Then names of
     * groups do not change the course of a program that never asks for them. */
    append(add_to_etc("/etc/nsswitch.conf"), "%sservices: files\n",
           settings_dns(NULL) == NULL
               ? "passwd: files\ngroup: files\nhosts: files\nnetworks: files\n"
                 "protocols: files\n"
               : "passwd:files\ngroup:files\nhosts: files dns\nnetworks:files\n"
                 "protocols:files\n");
    append(add_to_etc("/etc/machine-id"), "5eedbed0%024lx\n",
           base_number(settings_name() + 1));
    append(add_to_etc("/etc/shells"), "/bin/sh\n/bin/bash\n/usr/bin/bash\n");
    add_to_etc("/etc/fstab");
    append(add_to_etc("/etc/timezone"), "Etc/UTC\n");
}

void
filesystem_start(const Input *start)
{
    const char *home_path = settings_home();

    assert(start->kind == INPUT_START && home == NULL);
    for (size_t i = 0; i < COUNT_OF(fixed_files); i++) {
        const char *path = fixed_files[i].path;
        Inode *inode;

        if (image_view_is_on() && !base_has_prefix(path, "/dev/") &&
            strcmp(path, "/etc/mtab") != 0) {
            continue;
        }
        inode = add_fixed(path, fixed_files[i].volume, fixed_files[i].mode);
        inode->device = fixed_files[i].device;
        if (fixed_files[i].target != NULL) {
            inode->target = base_strdup(fixed_files[i].target);
        }
    }
    if (image_view_is_on()) {
        inode_entry(inode_root, "dev")->volume = VOLUME_MEMORY;
        fill_etc();
        initial_files_share();
        home = inode_ref(initial_files_folder(home_path));
    } else {
        home = inode_ref(add_fixed(home_path, VOLUME_DISK, FOLDER));
        fill_etc();
        overlay_start(home);
        overlay_lend(home);
        initial_files_share();
    }
    mount_setup_start();
    disk_file_count = start->start.file_count;
    disk_files = base_alloc((disk_file_count + 1) * sizeof(FileInfo));
    memcpy(disk_files, start->start.files, disk_file_count * sizeof(FileInfo));
}

void
filesystem_input(const Input *input)
{
    mirror_input(input);
}

static void
load_disk(void)
{
    bool installed = folder_log_load(disk_files, disk_file_count);

    if (!installed) {
        initial_files_write(home);
    }
    home = mount_setup_renew(home);
    mirror_install(installed);
    base_free(disk_files);
    disk_files = NULL;
}

void
filesystem_remount(void)
{
    mounted = false;
}

File *
filesystem_home(void)
{
    File *file;

    while (filesystem_loading) {
        thread_wait_firmly(&filesystem_loading);
    }
    if (!mounted) {
        mounted = filesystem_loading = true;
        if (disk_files != NULL) {
            load_disk();
        } else {
            home = mount_setup_renew(home);
        }
        filesystem_loading = false;
        thread_wake(&filesystem_loading);
    }
    opened_new(home, O_PATH, &file);
    return file;
}

long
filesystem_open_program(const char *path, File **file, char *resolved)
{
    size_t length;
    Lookup found;
    long error = lookup_at(AT_FDCWD, path, LOOKUP_FOLLOW, &found);

    if (error != 0 || found.inode == NULL) {
        return error != 0 ? error : -ENOENT;
    }
    if (!S_ISREG(found.inode->mode) || inode_permits(found.inode, X_OK) != 0) {
        return -EACCES;
    }
    /* The file may have several names, as BusyBox has. */
    length = inode_path(found.folder ?: found.inode, resolved);
    if (found.folder != NULL) {
        length -= found.folder == inode_root;
        base_format(resolved + length, PATH_MAX - length, "/%s", found.name);
    }
    return opened_new(found.inode, O_RDONLY, file);
}

static void
evict(Inode *inode)
{
    const char *empty = NULL;

    if (inode->stored) {
        do {
            empty = settings_empty(empty);
        } while (empty != NULL && base_number(empty) != inode->number);
        if (empty != NULL) {
            content_resize(inode, 0);
        }
        content_evict(inode, 0, UINT64_MAX);
    }
    for (unsigned i = 0; i < inode->entry_count; i++) {
        evict(inode->entries[i].inode);
    }
}

void
filesystem_restart(void)
{
    if (settings_damaged()) {
        evict(inode_root);
    }
}

long
filesystem_make_socket(const char *path)
{
    mode_t mode = S_IFSOCK | (ACCESSPERMS & ~thread_current->process->umask);
    Lookup place;
    long error = lookup_at(AT_FDCWD, path, LOOKUP_ENTRY, &place);

    if (error == 0) {
        error = naming_create(&place, mode, NULL);
    }
    if (error != 0) {
        return error == -EEXIST ? -EADDRINUSE : error;
    }
    VOLUME_CALL(place.inode, hold, place.inode);
    return (long)place.inode->number;
}

long
filesystem_find_socket(const char *path)
{
    Lookup found;
    long error = lookup_at(AT_FDCWD, path, LOOKUP_FOLLOW, &found);

    if (error != 0 || found.inode == NULL) {
        return error != 0 ? error : -ENOENT;
    }
    if (!S_ISSOCK(found.inode->mode)) {
        return -ECONNREFUSED;
    }
    error = inode_permits(found.inode, W_OK) ?: content_load(found.inode);
    return error != 0 ? error : (long)found.inode->number;
}
