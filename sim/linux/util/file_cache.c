/* SPDX-License-Identifier: Apache-2.0 */
/* All entries and notes are in one folder. Its file "used" has at least the sum
 * of their sizes, so the folder is listed only when it may be full. Each new
 * link changes the ctime of an entry, which therefore tells its last use. */
#include "sim/linux/util/file_cache.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <unistd.h>
#include <xxhash.h>

/* In 2001, and even for file systems that count in two seconds. */
#define SEALED_TIME 1000000006
#define USED_FILE   "used"

typedef struct Entry {
    char *name;
    uint64_t size;
    time_t used_at;
} Entry;

/* Takes @path. Returns it if it is a folder that only this user can change. */
static char *
own_folder(char *path)
{
    struct stat facts;

    if (g_mkdir_with_parents(path, 0700) != 0 || lstat(path, &facts) != 0 ||
        facts.st_uid != geteuid() || (facts.st_mode & 022) != 0 ||
        access(path, W_OK) != 0) {
        g_clear_pointer(&path, g_free);
    }
    return path;
}

char *
file_cache_folder(void)
{
    return own_folder(g_build_filename(g_get_user_cache_dir(), "seedbed", NULL))
               ?: own_folder(g_strdup_printf("%s/seedbed-cache-%u",
                                             g_get_tmp_dir(), geteuid()));
}

/* Returns the path of @name in the cache. Without a cache, returns "", which no
 * system call accepts. */
static char *
path_of(const char *name)
{
    static char *folder;
    static bool known;

    if (!known) {
        g_autofree char *above = file_cache_folder();

        known = true;
        folder = above != NULL
                     ? own_folder(g_build_filename(above, "files", NULL))
                     : NULL;
    }
    return folder != NULL ? g_strconcat(folder, "/", name, NULL) : g_strdup("");
}

static char *
entry_path(const FileCacheKey *key, const char *ending)
{
    char name[48];

    g_snprintf(name, sizeof(name), "%016" PRIx64 "%016" PRIx64 "%s",
               key->hash[0], key->hash[1], ending);
    return path_of(name);
}

FileCacheKey
file_cache_key(const void *bytes, size_t size)
{
    XXH128_hash_t hash = XXH3_128bits(bytes, size);

    return (FileCacheKey){{hash.high64, hash.low64}, size};
}

bool
file_cache_write(const char *path, const void *bytes, size_t size,
                 bool executable)
{
    const struct timespec times[] = {{0, UTIME_OMIT}, {SEALED_TIME, 0}};
    int file = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC,
                    executable ? 0555 : 0444);
    size_t done = 0;
    ssize_t count = 1;

    if (file < 0) {
        return false;
    }
    while (done < size && (count > 0 || errno == EINTR)) {
        count = write(file, (const char *)bytes + done, size - done);
        done += (size_t)MAX(count, 0);
    }
    if (done == size) {
        (void)futimens(file, times); /* otherwise it is not shared */
    }
    return close(file) == 0 && done == size;
}

bool
file_cache_is_sealed(const struct stat *status)
{
    return S_ISREG(status->st_mode) && (status->st_mode & 0222) == 0 &&
           status->st_mtime == SEALED_TIME;
}

bool
file_cache_link(const FileCacheKey *key, bool executable, const char *path)
{
    g_autofree char *entry = entry_path(key, executable ? "x" : "");
    struct stat status;

    if (lstat(entry, &status) != 0) {
        return false;
    }
    if (file_cache_is_sealed(&status) &&
        (uint64_t)status.st_size == key->size &&
        ((status.st_mode & S_IXUSR) != 0) == executable) {
        if (link(entry, path) == 0) {
            return true;
        }
        if (errno != EMLINK) {
            return false;
        }
    }
    (void)remove(entry); /* the next copy takes its place */
    return false;
}

void
file_cache_add(const FileCacheKey *key, bool executable, const char *path)
{
    g_autofree char *entry = entry_path(key, executable ? "x" : "");

    G_GNUC_UNUSED int ignored = link(path, entry);
}

static int
by_use(gconstpointer one, gconstpointer other)
{
    const Entry *a = one, *b = other;

    return a->used_at != b->used_at ? (a->used_at < b->used_at ? -1 : 1)
                                    : strcmp(a->name, b->name);
}

/* Removes entries until they take at most @room bytes. Returns their size. */
static uint64_t
trim(uint64_t room)
{
    g_autofree char *folder = path_of("");
    g_autoptr(GDir) names = g_dir_open(folder, 0, NULL);
    g_autoptr(GArray) entries = g_array_new(FALSE, FALSE, sizeof(Entry));
    const char *name;
    uint64_t used = 0;

    while (names != NULL && (name = g_dir_read_name(names)) != NULL) {
        g_autofree char *path = path_of(name);
        struct stat status;

        if (strcmp(name, USED_FILE) != 0 && lstat(path, &status) == 0) {
            Entry entry = {g_steal_pointer(&path),
                           (uint64_t)status.st_size + FILE_CACHE_OVERHEAD,
                           status.st_ctime};

            g_array_append_val(entries, entry);
            used += entry.size;
        }
    }
    g_array_sort(entries, by_use);
    for (unsigned i = 0; i < entries->len; i++) {
        Entry *entry = &g_array_index(entries, Entry, i);

        used -= used > room && remove(entry->name) == 0 ? entry->size : 0;
        g_free(entry->name);
    }
    return used;
}

void
file_cache_reserve(uint64_t size)
{
    g_autofree char *path = path_of(USED_FILE);
    int file = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    uint64_t used[2]; /* the sum and its complement */

    size = MIN(size, FILE_CACHE_ROOM / 2);
    if (file >= 0) {
        (void)flock(file, LOCK_EX);
    }
    if (pread(file, used, sizeof(used), 0) != sizeof(used) ||
        used[0] != ~used[1] || used[0] > FILE_CACHE_ROOM - size) {
        /* Some more is removed, so that this is rarely needed. */
        used[0] = trim(FILE_CACHE_ROOM / 4 * 3 - size);
    }
    used[0] += size;
    used[1] = ~used[0];
    if (pwrite(file, used, sizeof(used), 0) != sizeof(used)) {
        (void)remove(path);
    }
    if (file >= 0) {
        close(file);
    }
}

static char *
note_path(const char *name)
{
    FileCacheKey key = file_cache_key(name, strlen(name));

    return entry_path(&key, ".note");
}

/* A note ends with a checksum. */
void
file_cache_save(const char *name, const void *bytes, size_t size)
{
    g_autofree char *path = note_path(name);
    g_autoptr(GString) note = g_string_new_len(bytes, (gssize)size);
    uint64_t checksum = XXH3_64bits(bytes, size);

    g_string_append_len(note, (const char *)&checksum, sizeof(checksum));
    file_cache_reserve(note->len + FILE_CACHE_OVERHEAD);
    (void)g_file_set_contents_full(path, note->str, (gssize)note->len,
                                   G_FILE_SET_CONTENTS_NONE, 0600, NULL);
}

void *
file_cache_load(const char *name, size_t *size)
{
    g_autofree char *path = note_path(name), *bytes = NULL;
    uint64_t checksum;

    if (!g_file_get_contents(path, &bytes, size, NULL) ||
        *size < sizeof(checksum)) {
        return NULL;
    }
    *size -= sizeof(checksum);
    checksum = XXH3_64bits(bytes, *size);
    return memcmp(bytes + *size, &checksum, sizeof(checksum)) == 0
               ? g_steal_pointer(&bytes)
               : NULL;
}
