/* SPDX-License-Identifier: Apache-2.0 */
/* A folder gets its entries from the index when a program first looks into it.
 * Folders with hard links get them at the start, so that the names of a file
 * agree whatever happens to one of them. */
#include "sim/linux/kernel/files/image_view.h"

#include "sim/linux/image/image_index.h"
#include "sim/linux/kernel/base/real.h"
#include "sim/linux/kernel/base/real_file.h"
#include "sim/linux/kernel/base/setting_readers.h"

static const char *image; /* its folder on the host */
static Inode **linked;    /* by ImageEntry.link; only at the start */
static uint32_t linked_room;
static bool starting;

static void refresh(Inode *folder, const char *name);

bool
image_view_is_on(void)
{
    return image != NULL;
}

/* A program must not see a failure of the host, since the next run would
 * differ. */
static void
insist(bool good, long fd, const char *path)
{
    if (fd == -EMFILE || fd == -ENFILE || fd == -ENOMEM) {
        border_defeat(MAILBOX_DEFEAT_LIMIT, 0,
                      "the host allows no more open files; raise ulimit -n");
    }
    if (!good) {
        border_defeat(MAILBOX_DEFEAT_LIMIT, 0,
                      "the cache of images is damaged; remove the folder that "
                      "holds %s",
                      path);
    }
}

static char *
join(const char *folder, const char *name)
{
    size_t size = strlen(folder) + strlen(name) + 2;
    char *path = base_alloc(size);

    base_format(path, size, "%s/%s", folder, name);
    return path;
}

/* The caller frees the bytes. */
static void *
read_index(const char *folder, uint64_t offset, uint64_t size)
{
    char *path = join(folder, IMAGE_INDEX_FILE);
    long fd = REAL(openat, AT_FDCWD, path, O_RDONLY | O_CLOEXEC);
    void *bytes = base_alloc(size + 1);

    insist(REAL(pread64, fd, bytes, size, offset) == (long)size, fd, path);
    REAL(close, fd);
    base_free(path);
    return bytes;
}

/* Takes @origin. */
static Inode *
add(Inode *folder, const char *name, const ImageEntry *entry, char *origin)
{
    Inode *inode = inode_add_fixed(
        folder, name, folder != NULL ? folder->volume : VOLUME_DISK,
        entry->mode);

    inode->fixed = false;
    inode->user = entry->user;
    inode->group = entry->group;
    inode->accessed = inode->modified = inode->changed = inode->created =
        (SimTime)entry->modified_seconds * SIM_S;
    inode->origin = origin;
    inode->image = folder != NULL ? folder->image : NULL;
    if (S_ISDIR(inode->mode)) {
        inode->refresh = refresh;
        inode->index_offset = entry->offset;
        inode->index_size = entry->size;
    }
    return inode;
}

static void
add_entry(Inode *folder, const ImageEntry *entry)
{
    const char *name = entry->texts, *target = name + strlen(name) + 1;
    uint32_t link = S_ISDIR(entry->mode) || !starting ? 0 : entry->link;
    Inode *inode;

    while (link != 0 && link >= linked_room) {
        linked = base_resize(linked, (linked_room + 1024) * sizeof(Inode *));
        memset(linked + linked_room, 0, 1024 * sizeof(Inode *));
        linked_room += 1024;
    }
    if (link != 0 && linked[link] != NULL) {
        inode_set_entry(folder, name, linked[link]);
        return;
    }
    inode = add(folder, name, entry, join(folder->origin, name));
    fifo_push(&inode->attributes, target + strlen(target) + 1,
              entry->attributes_size);
    if (S_ISLNK(inode->mode)) {
        inode->target = base_strdup(target);
    } else if (S_ISREG(inode->mode)) {
        inode->host_path = join(folder->image, target);
        inode->size = entry->size;
        inode->original = true;
    }
    if (link != 0) {
        linked[link] = inode;
    } else if (entry->link != 0 && starting) {
        inode_list(inode);
    }
}

static void
refresh(Inode *folder, const char *name)
{
    const ImageEntry *entry;
    char *entries;

    (void)name;
    if (folder->listed) {
        return;
    }
    folder->listed = true;
    entries =
        read_index(folder->image, folder->index_offset, folder->index_size);
    for (uint64_t at = 0; at < folder->index_size; at += entry->entry_size) {
        entry = (const void *)(entries + at);
        insist(entry->entry_size > sizeof *entry &&
                   entry->entry_size <= folder->index_size - at,
               0, folder->image);
        add_entry(folder, entry);
    }
    base_free(entries);
}

Inode *
image_view_root(const char *folder)
{
    ImageEntry *entry = read_index(folder, 0, sizeof *entry);
    Inode *root = add(NULL, "", entry, base_strdup(""));

    root->image = folder;
    base_free(entry);
    return root;
}

void
image_view_fill(Inode *folder, const Inode *model)
{
    assert(folder->entry_count == 0 && model->refresh == refresh);
    folder->mode = model->mode;
    folder->user = model->user;
    folder->group = model->group;
    folder->image = model->image;
    folder->index_offset = model->index_offset;
    folder->index_size = model->index_size;
    folder->origin = folder->origin ?: base_strdup("");
    folder->refresh = refresh;
    folder->listed = folder->declared = false;
}

void
image_view_start(void)
{

    assert(inode_root == NULL);
    image = settings_image();
    inode_root = image_view_root(image);
    inode_root->fixed = true;
    starting = true;
    inode_list(inode_root);
    starting = false;
    inode_add_fixed(inode_root, "dev", VOLUME_SYSTEM, S_IFDIR | 0755);
    base_free(linked);
}

void
image_view_open(Inode *inode)
{
    long fd = REAL(openat, AT_FDCWD, inode->host_path, O_RDONLY | O_CLOEXEC);
    char *list = join(inode->host_path, IMAGE_INDEX_LIST);
    struct stat file, layer;

    assert(inode->original && inode->real < 0);
    memcpy(list + (strrchr(inode->host_path, '/') - inode->host_path),
           "/" IMAGE_INDEX_LIST, sizeof "/" IMAGE_INDEX_LIST);
    /* A file that is newer than its layer has been changed. */
    insist(REAL(newfstatat, fd, "", &file, AT_EMPTY_PATH) == 0 &&
               REAL(newfstatat, AT_FDCWD, list, &layer, 0) == 0 &&
               file.st_size == (long)inode->size &&
               file.st_mtime <= layer.st_mtime,
           fd, inode->host_path);
    base_free(list);
    inode->real = (int)fd;
    real_file_adopt(inode->real);
}
