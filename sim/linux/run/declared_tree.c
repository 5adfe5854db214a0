/* SPDX-License-Identifier: Apache-2.0 */
/* The cache has a note for each large tree: the hashes of its files, each under
 * a hash of the file's inode, size and times. */
#include "sim/linux/run/declared_tree.h"

#include <errno.h>
#include <unistd.h>

#include "nodes/hash.h"
#include "sim/linux/kernel/withheld.h"
#include "sim/linux/util/file_cache.h"
#include "sim/linux/util/pinned_copies.h"
#include "sim/util/build_id.h"
#include "sim/util/git_ignore.h"
#include "sim/util/pinned_file.h"
#include "sim/util/real_clock.h"

/* A smaller tree is copied faster than a program starts. */
#define CACHED_SIZE_MIN ((uint64_t)1 << 20)
/* A younger file can change again and keep its times. */
#define SETTLED_SECONDS 2
/* A larger file counts with its size, even if it is withheld. */
#define WITHHELD_SIZE_MAX ((off_t)256 << 20)
/* A larger tree stays where it is, unless it is the project. */
#define COPY_SIZE_MAX ((uint64_t)512 << 20)
/* Making a file takes about as long as copying this many bytes. */
#define PIN_COST (64 << 10)
/* The most folders in which an equal copy is looked for. */
#define NEIGHBOURS_MAX 16u

typedef struct Hashes {
    uint64_t version; /* of version_of(); 0: it is not reliable */
    uint64_t id;      /* of build_id_bytes(); 0: the file cannot be read */
    FileCacheKey key;
    uint64_t time; /* as in Withheld */
} Hashes;

typedef struct Item {
    char *path;
    char *from; /* its pinned copy, or else the same as `path` */
    bool is_link, withheld;
    bool is_private;    /* other users cannot read it, or a folder above it */
    GBytes *stand_in;   /* a Withheld to store in its place, or NULL */
    struct stat status; /* of the target of a link; all 0 if there is none */
    const MountEntry *entry; /* in the index, or NULL */
    bool changed;            /* since the index was made */
    Hashes hashes;
} Item;

struct DeclaredTree {
    GArray *items; /* the root first, and each folder before its entries */
    const BindIndex *index; /* or NULL */
    size_t root_length;
    uint64_t size;
    time_t settled; /* a file with a later ctime is too young */
    bool cached, hashed;
};

static Item *
item_at(const DeclaredTree *tree, unsigned index)
{
    return &g_array_index(tree->items, Item, index);
}

/* Returns the path from which runs read the file @path of a bind mount. If the
 * file has changed since it was pinned, replaces its @status too. */
static char *
follow_pin(const char *path, struct stat *status)
{
    char *copy = pinned_copies_find(MOUNT_COPY_BOUND, path);
    struct stat own;

    if (copy != NULL && stat(copy, &own) == 0 &&
        (status->st_ctime >= own.st_ctime || status->st_mtime != own.st_mtime ||
         status->st_size != own.st_size)) {
        *status = own;
    }
    return copy ?: g_strdup(path);
}

/* Takes @path. */
static void
add_item(DeclaredTree *tree, char *path, bool is_private)
{
    Item item = {.path = path};

    (void)(tree->items->len == 0 ? stat : lstat)(path, &item.status);
    if (tree->index != NULL &&
        (item.entry =
             mount_index_find(tree->index->table, path + tree->root_length))) {
        item.from =
            S_ISREG(item.entry->mode) ? follow_pin(path, &item.status) : NULL;
        item.changed =
            S_ISREG(item.entry->mode) &&
            (!S_ISREG(item.status.st_mode) ||
             (g_strcmp0(item.from, path) == 0 && pinned_file_is_stale(path)) ||
             !mount_size_fits(path, item.entry->size,
                              (uint64_t)item.status.st_size));
        item.status.st_mode =
            (item.entry->mode & S_IFMT) | (item.status.st_mode & ALLPERMS);
        item.status.st_size = (off_t)item.entry->size;
    }
    item.from = item.from ?: g_strdup(path);
    tree->size += (uint64_t)item.status.st_size;
    item.is_link = S_ISLNK(item.status.st_mode);
    if (item.is_link && stat(path, &item.status) != 0) {
        item.status = (struct stat){0};
    }
    item.is_private = is_private || (item.status.st_mode & S_IROTH) == 0;
    g_array_append_val(tree->items, item);
}

DeclaredTree *
declared_tree_new(const char *root, const BindIndex *index)
{
    DeclaredTree *tree = g_new0(DeclaredTree, 1);

    tree->items = g_array_new(FALSE, FALSE, sizeof(Item));
    tree->index = index;
    tree->root_length = strlen(root);
    tree->settled = (time_t)(real_clock_date() / 1000000000) - SETTLED_SECONDS;
    add_item(tree, g_strdup(root), false);
    /* A project may be private as a whole, as home folders are. */
    item_at(tree, 0)->is_private &= index == NULL || !index->is_project;
    for (unsigned i = 0; i < tree->items->len; i++) {
        const Item *item = item_at(tree, i);
        const char *folder = item->path, *name;
        bool opens = S_ISDIR(item->status.st_mode) && !item->is_link;
        g_autoptr(GDir) entries =
            opens && !index ? g_dir_open(folder, 0, NULL) : NULL;

        name = opens && index && item->entry
                   ? mount_index_text(index->table, item->entry)
                   : "";
        for (; *name != '\0'; name += strlen(name) + 1) {
            add_item(tree, g_build_filename(folder, name, NULL),
                     item_at(tree, i)->is_private);
        }
        while (entries != NULL && (name = g_dir_read_name(entries)) != NULL) {
            add_item(tree, g_build_filename(folder, name, NULL),
                     item_at(tree, i)->is_private);
        }
    }
    tree->cached =
        tree->size + (uint64_t)tree->items->len * FILE_CACHE_OVERHEAD >=
        CACHED_SIZE_MIN;
    return tree;
}

void
declared_tree_free(DeclaredTree *tree)
{
    for (unsigned i = 0; i < tree->items->len; i++) {
        g_free(item_at(tree, i)->path);
        g_free(item_at(tree, i)->from);
        g_bytes_unref(item_at(tree, i)->stand_in);
    }
    g_array_unref(tree->items);
    g_free(tree);
}

/* Returns the content of @path if that is a Withheld, or else NULL. */
static Withheld *
read_withheld(const char *path, const struct stat *status)
{
    g_autofree char *bytes = NULL;
    gsize size;

    return S_ISREG(status->st_mode) && status->st_size == sizeof(Withheld) &&
                   g_file_get_contents(path, &bytes, &size, NULL) &&
                   withheld_is((void *)bytes, size)
               ? (void *)g_steal_pointer(&bytes)
               : NULL;
}

bool
declared_tree_withhold(DeclaredTree *tree, bool ignored)
{
    const char *root = item_at(tree, 0)->path;
    g_autofree char *real = realpath(root, NULL); /* the root may be a link */

    for (unsigned i = 0; i < tree->items->len; i++) {
        Item *item = item_at(tree, i);
        g_autofree char *target =
            g_strconcat(real ?: root, item->path + tree->root_length, NULL);
        g_autofree Withheld *already = read_withheld(item->path, &item->status);

        item->withheld = S_ISREG(item->status.st_mode) && !item->is_link &&
                         item->status.st_size > 0 && already == NULL &&
                         (item->is_private ||
                          (ignored && (git_ignore_has(item->path, false) ||
                                       git_ignore_has(target, false))) ||
                          pinned_copies_has_token(target, item->from));
        if (item->withheld && item->status.st_size < WITHHELD_SIZE_MAX) {
            tree->size -= (uint64_t)item->status.st_size;
        }
    }
    if (tree->size <= COPY_SIZE_MAX || !tree->index ||
        !tree->index->is_project) {
        return tree->size <= COPY_SIZE_MAX;
    }
    for (unsigned i = 0; i < tree->items->len; i++) {
        Item *item = item_at(tree, i);

        item->withheld |= S_ISREG(item->status.st_mode) && !item->is_link &&
                          item->status.st_size > (off_t)sizeof(Withheld);
    }
    return true;
}

bool
declared_tree_is_large(const BindIndex *index)
{
    uint64_t size = 0;

    for (size_t i = 0; i < index->table->count; i++) {
        size += index->table->entries[i].size;
    }
    return size > COPY_SIZE_MAX && !index->is_project;
}

static int
by_age(gconstpointer one, gconstpointer other)
{
    time_t a = ((const Item *)one)->status.st_mtime,
           b = ((const Item *)other)->status.st_mtime;

    return (a < b) - (a > b);
}

void
declared_tree_pin(const char *root, const BindIndex *index, int64_t room)
{
    g_autoptr(DeclaredTree) tree = declared_tree_new(root, index);

    g_assert(index != NULL);
    g_array_sort(tree->items, by_age);
    for (unsigned i = 0; i < tree->items->len; i++) {
        const Item *item = item_at(tree, i);

        if (S_ISREG(item->status.st_mode) && !item->is_link && !item->changed &&
            item->status.st_size < room &&
            !strstr(item->path, "/node_modules/") &&
            !strstr(item->path, "/site-packages/")) {
            room -= item->status.st_size + PIN_COST;
            g_free(pinned_copies_make(MOUNT_COPY_BOUND, item->path));
        }
    }
}

void
declared_tree_watch(DeclaredTree *tree)
{
    if (tree->index != NULL) {
        (void)declared_tree_hash(tree, false);
    }
    for (unsigned i = 0; i < tree->items->len; i++) {
        const Item *item = item_at(tree, i);

        /* The time of a Python source decides whether it is compiled again. */
        pinned_file_watch(item->path, &item->status,
                          g_str_has_suffix(item->path, ".py") ? 0
                                                              : item->hashes.id,
                          item->entry != NULL);
    }
}

/* Returns true if @item is a compiled Python module whose source is in @tree.
 * Then stores the @path and the @status of that source. */
static bool
find_source(const DeclaredTree *tree, const Item *item, char path[PATH_MAX],
            struct stat *status)
{
    if (item->is_link ||
        compiled_python_source(item->path, path) < tree->root_length) {
        return false;
    }
    *status = (struct stat){0};
    (void)lstat(path, status);
    if (tree->index != NULL) {
        g_autofree char *from = follow_pin(path, status);

        g_strlcpy(path, from, PATH_MAX);
    }
    return S_ISREG(status->st_mode);
}

/* Replaces the time in @header with that for a run folder. */
static void
bind_to_source(CompiledPython *header, const Item *item, const char *path,
               const struct stat *status)
{
    g_autofree char *source = NULL;
    uint32_t hash = COMPILED_PYTHON_STALE;
    gsize size;

    if (g_file_get_contents(path, &source, &size, NULL)) {
        hash = withheld_is((void *)source, size)
                   ? header->time
                   : compiled_python_hash((const uint8_t *)source, size);
    }
    header->time = header->time == hash || compiled_python_is_newer(
                                               header, &item->status, status)
                       ? hash
                       : COMPILED_PYTHON_STALE;
}

/* Returns the content of the copy of @item, and notes its hashes. Returns NULL
 * if the file cannot be read. Unless @steady, the bytes change with the
 * file. */
static GBytes *
read_item(const DeclaredTree *tree, Item *item, bool steady)
{
    char source[PATH_MAX], *bytes;
    struct stat status;
    bool compiled = find_source(tree, item, source, &status);
    g_autoptr(GMappedFile) file =
        steady || compiled ? NULL : g_mapped_file_new(item->from, FALSE, NULL);
    g_autoptr(GBytes) content = NULL;
    const void *data;
    gsize size;

    if (file != NULL) {
        content = g_mapped_file_get_bytes(file);
    } else if (g_file_get_contents(item->from, &bytes, &size, NULL)) {
        CompiledPython *header = (void *)bytes;

        if (compiled && size >= sizeof(*header) && header->flags == 0) {
            bind_to_source(header, item, source, &status);
            item->hashes.time = header->time;
        }
        content = g_bytes_new_take(bytes, size);
    } else {
        item->hashes = (Hashes){0};
        return NULL;
    }
    data = g_bytes_get_data(content, &size);
    size = item->entry ? MIN(size, (gsize)item->status.st_size) : size;
    item->hashes.id = withheld_is(data, size) ? ((const Withheld *)data)->id
                                              : build_id_bytes(data, size);
    item->hashes.key = file_cache_key(data, size);
    return g_bytes_new_from_bytes(content, 0, size);
}

/* Returns a number that changes with the file, or 0 if there is none. */
static uint64_t
version_of(const DeclaredTree *tree, const struct stat *status, uint64_t seed)
{
    const uint64_t words[] = {status->st_dev,
                              status->st_ino,
                              (uint64_t)status->st_size,
                              (uint64_t)status->st_mtim.tv_sec,
                              (uint64_t)status->st_mtim.tv_nsec,
                              (uint64_t)status->st_ctim.tv_sec,
                              (uint64_t)status->st_ctim.tv_nsec};

    return seed != 0 && status->st_ctime <= tree->settled
               ? hash_words(words, G_N_ELEMENTS(words), seed)
               : 0;
}

/* Gives each file its hashes, from the note if they are there. */
static void
hash_items(DeclaredTree *tree)
{
    const char *root = item_at(tree, 0)->path;
    size_t size = 0;
    g_autofree Hashes *old = tree->cached ? file_cache_load(root, &size) : NULL;
    g_autoptr(GHashTable) known = g_hash_table_new(g_int64_hash, g_int64_equal);
    g_autoptr(GArray) note = g_array_new(FALSE, FALSE, sizeof(Hashes));
    bool news = false;

    for (size_t i = 0; old != NULL && i < size / sizeof(*old); i++) {
        g_hash_table_add(known, &old[i]);
    }
    for (unsigned i = 0; i < tree->items->len; i++) {
        Item *item = item_at(tree, i);
        Hashes *hashes = &item->hashes;
        const Hashes *found;
        char source[PATH_MAX];
        struct stat status;

        if (!S_ISREG(item->status.st_mode) || item->changed) {
            hashes->id = item->changed; /* no content will match */
            continue;
        }
        hashes->version =
            version_of(tree, &item->status,
                       find_source(tree, item, source, &status)
                           ? version_of(tree, &status, sizeof(Hashes))
                           : sizeof(Hashes));
        found = g_hash_table_lookup(known, &hashes->version);
        if (found != NULL) {
            *hashes = *found;
        } else {
            g_bytes_unref(read_item(tree, item, false));
        }
        if (hashes->version != 0) {
            g_array_append_val(note, *hashes);
            news |= found == NULL;
        }
    }
    if (tree->cached && news) {
        file_cache_save(root, note->data, note->len * sizeof(Hashes));
    }
    tree->hashed = true;
}

uint64_t
declared_tree_hash(DeclaredTree *tree, bool targets)
{
    uint64_t hash = 0; /* a sum, so the order does not matter */

    if (!tree->hashed) {
        hash_items(tree);
    }
    for (unsigned i = 0; i < tree->items->len; i++) {
        const Item *item = item_at(tree, i);
        const char *name = item->path + tree->root_length;
        unsigned mode = item->entry ? item->entry->mode & ALLPERMS : 0;

        hash += hash_bytes(
            name, strlen(name),
            mode + (targets || !item->is_link ? item->hashes.id : 0));
    }
    return hash;
}

uint64_t
declared_tree_file_id(const char *path)
{
    g_autoptr(DeclaredTree) tree = declared_tree_new(path, NULL);

    hash_items(tree);
    return item_at(tree, 0)->hashes.id;
}

static bool
is_executable(const struct stat *status)
{
    return (status->st_mode & S_IXUSR) != 0;
}

/* Returns the paths of @name in the folders beside @folder that have it. */
static char **
find_neighbours(const char *folder, const char *name)
{
    g_autofree char *parent = g_path_get_dirname(folder);
    g_autoptr(GDir) entries = g_dir_open(parent, 0, NULL);
    g_autoptr(GStrvBuilder) found = g_strv_builder_new();
    const char *entry;

    for (unsigned i = 0; entries != NULL && i < NEIGHBOURS_MAX &&
                         (entry = g_dir_read_name(entries)) != NULL;
         i++) {
        g_autofree char *path = g_build_filename(parent, entry, name, NULL);

        if (g_file_test(path, G_FILE_TEST_EXISTS)) {
            g_strv_builder_add(found, path);
        }
    }
    return g_strv_builder_end(found);
}

/* Returns true if @to is now a link to @other, a sealed copy of @item. */
static bool
link_equal(const Item *item, const char *other, const char *to)
{
    g_autoptr(GMappedFile) file = NULL;
    struct stat status;
    FileCacheKey key;

    if (lstat(other, &status) != 0 || !file_cache_is_sealed(&status) ||
        is_executable(&status) != is_executable(&item->status) ||
        (file = g_mapped_file_new(other, FALSE, NULL)) == NULL) {
        return false;
    }
    key = file_cache_key(g_mapped_file_get_contents(file),
                         g_mapped_file_get_length(file));
    return memcmp(&key, &item->hashes.key, sizeof(key)) == 0 &&
           link(other, to) == 0;
}

/* Stores a file that the cache lacks. Returns false and sets errno if that
 * fails. */
static bool
store_file(const DeclaredTree *tree, Item *item, char **neighbours,
           const char *to)
{
    bool executable = is_executable(&item->status), stored = false;
    g_autoptr(GBytes) content = NULL;

    /* The same content may have come earlier in this tree. */
    if (tree->cached && file_cache_link(&item->hashes.key, executable, to)) {
        return true;
    }
    for (char **at = neighbours; !stored && *at != NULL; at++) {
        g_autofree char *other =
            g_strconcat(*at, item->path + tree->root_length, NULL);

        stored = link_equal(item, other, to);
    }
    if (!stored && (content = g_steal_pointer(&item->stand_in)
                                  ?: read_item(tree, item, true)) == NULL) {
        return true;
    }
    stored = stored || file_cache_write(to, g_bytes_get_data(content, NULL),
                                        g_bytes_get_size(content), executable);
    if (stored && tree->cached) {
        file_cache_add(&item->hashes.key, executable, to);
    }
    return stored;
}

static void
make_stand_in(Item *item)
{
    const FileCacheKey *key = &item->hashes.key;
    Withheld self = {WITHHELD_MARK,
                     {key->hash[0], key->hash[1]},
                     key->size ?: (uint64_t)item->status.st_size,
                     item->hashes.id,
                     (uint32_t)item->hashes.time,
                     item->is_private,
                     ""};
    size_t size = strlen(item->path) + 1;

    g_strlcpy(self.path, item->path + size - MIN(size, sizeof self.path),
              sizeof self.path);
    item->stand_in = g_bytes_new(&self, sizeof self);
    item->hashes.key = file_cache_key(&self, sizeof self);
}

bool
declared_tree_restore(const char *copy, GError **error)
{
    struct stat status, other;
    g_autofree Withheld *self =
        lstat(copy, &status) == 0 ? read_withheld(copy, &status) : NULL;

    for (const char *at = self ? self->path : NULL; at;
         at = withheld_next(at)) {
        FileCacheKey key = {{self->hash[0], self->hash[1]}, self->size};
        bool runs = is_executable(&status);
        g_autofree char *bytes = NULL, *real = realpath(at, NULL);
        g_autofree char *pin = pinned_copies_find(MOUNT_COPY_BOUND, at);
        gsize size;

        if (stat(pin ?: at, &other) != 0 ||
            !mount_size_fits(at, key.size, (uint64_t)other.st_size) ||
            !g_file_get_contents(pin ?: at, &bytes, &size, NULL) ||
            size < key.size || !withheld_matches(self, bytes) ||
            pinned_copies_has_token(real ?: at, pin ?: at) ||
            unlink(copy) != 0) {
            continue;
        }
        size = key.size;
        if (!self->is_private && file_cache_link(&key, runs, copy)) {
            break;
        }
        if (self->is_private || !file_cache_write(copy, bytes, size, runs)) {
            return g_file_set_contents_full(copy, bytes, (gssize)size,
                                            G_FILE_SET_CONTENTS_NONE,
                                            runs ? 0500 : 0400, error);
        }
        file_cache_reserve(size + FILE_CACHE_OVERHEAD);
        file_cache_add(&key, runs, copy);
        break;
    }
    return true;
}

bool
declared_tree_store(DeclaredTree *tree, const char *folder, const char *name,
                    GError **error)
{
    g_auto(GStrv) neighbours = find_neighbours(folder, name);
    g_autofree char *base = g_build_filename(folder, name, NULL);
    g_autofree char *above = g_path_get_dirname(base);
    g_autoptr(GString) to = g_string_new(above);
    g_autoptr(GPtrArray) misses = g_ptr_array_new();
    uint64_t missing = 0;
    bool good = g_mkdir_with_parents(above, 0777) == 0;

    (void)declared_tree_hash(tree, false);
    for (unsigned i = 0; good && i < tree->items->len; i++) {
        Item *item = item_at(tree, i);

        g_string_append(g_string_assign(to, base),
                        item->path + tree->root_length);
        if (item->changed ||
            (item->hashes.id != 0
                 ? item->withheld
                 : item->entry && S_ISREG(item->entry->mode))) {
            make_stand_in(item);
        }
        if (item->is_link) {
            g_autofree char *target =
                item->entry ? g_strdup(mount_index_text(tree->index->table,
                                                        item->entry))
                            : g_file_read_link(item->path, NULL);

            good = target == NULL || symlink(target, to->str) == 0;
        } else if (S_ISDIR(item->status.st_mode)) {
            good = mkdir(to->str, 0777) == 0;
        } else if ((item->hashes.id != 0 || item->stand_in != NULL) &&
                   !(tree->cached &&
                     file_cache_link(&item->hashes.key,
                                     is_executable(&item->status), to->str))) {
            g_ptr_array_add(misses, item);
            missing += item->hashes.key.size + FILE_CACHE_OVERHEAD;
        }
    }
    if (good && tree->cached && missing > 0) {
        file_cache_reserve(missing);
    }
    for (unsigned i = 0; good && i < misses->len; i++) {
        Item *item = misses->pdata[i];

        g_string_append(g_string_assign(to, base),
                        item->path + tree->root_length);
        good = store_file(tree, item, neighbours, to->str);
    }
    if (!good) {
        g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_FAILED,
                    "cannot make %s: %s", to->str, g_strerror(errno));
    }
    (void)rmdir(above); /* it is empty if the root was left out */
    return good && (tree->index == NULL || access(base, F_OK) != 0 ||
                    bind_index_store(tree->index, base, error));
}
