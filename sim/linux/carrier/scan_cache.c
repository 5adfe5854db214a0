/* SPDX-License-Identifier: Apache-2.0 */
/* A result is stored under the hash of the file's content. It is also stored
 * under the file's inode and times, so that a run need not read the file.
 *
 * On disk, the key chooses one of a fixed number of names, which bounds the
 * cache. An entry has the sites, and then a checksum that depends on the key.
 * So a damaged entry, or one with another key, is only a miss. */
#include "sim/linux/carrier/scan_cache.h"

#include <sys/stat.h>
#include <unistd.h>
#include <xxhash.h>

#include "sim/linux/carrier/code_scan.h"
#include "sim/linux/util/file_cache.h"
#include "sim/util/build_id.h"

#define NAMES 8192u
/* A younger file can change again and keep its times. */
#define SETTLED_SECONDS 2

static GMutex lock;
static GHashTable *known; /* arrays of sites, by key */
static char *folder;      /* NULL: results stay in memory */

/* Another build may scan differently, so it has other keys. */
static uint64_t
key_of(const void *bytes, size_t size)
{
    const char *build = build_id_text();

    return XXH3_64bits_withSeed(bytes, size, XXH3_64bits(build, strlen(build)));
}

static char *
path_of(uint64_t key)
{
    return folder != NULL
               ? g_strdup_printf("%s/scan-%u", folder, (unsigned)(key % NAMES))
               : NULL;
}

/* Returns borrowed sites, or NULL. */
static GArray *
load(uint64_t key)
{
    GArray *sites = g_hash_table_lookup(known, &key);
    g_autofree char *path = path_of(key), *bytes = NULL;
    uint64_t checksum;
    size_t size;

    if (sites != NULL || path == NULL ||
        !g_file_get_contents(path, &bytes, &size, NULL) ||
        size < sizeof checksum) {
        return sites;
    }
    size -= sizeof checksum;
    checksum = XXH3_64bits_withSeed(bytes, size, key);
    if (memcmp(bytes + size, &checksum, sizeof checksum) == 0) {
        sites = g_array_new(FALSE, FALSE, sizeof(MailboxSite));
        g_array_append_vals(sites, bytes,
                            (unsigned)(size / sizeof(MailboxSite)));
        g_hash_table_insert(known, g_memdup2(&key, sizeof key), sites);
    }
    return sites;
}

static void
store(uint64_t key, GArray *sites)
{
    size_t size = sites->len * sizeof(MailboxSite);
    uint64_t checksum = XXH3_64bits_withSeed(sites->data, size, key);
    g_autoptr(GString) entry = g_string_new_len(sites->data, (gssize)size);
    g_autofree char *path = path_of(key);

    g_hash_table_insert(known, g_memdup2(&key, sizeof key), sites);
    g_string_append_len(entry, (const char *)&checksum, sizeof checksum);
    if (path != NULL) {
        g_file_set_contents_full(path, entry->str, (gssize)entry->len,
                                 G_FILE_SET_CONTENTS_NONE, 0600, NULL);
    }
}

static GArray *
sites_by_content(const char *path)
{
    g_autoptr(GMappedFile) file = g_mapped_file_new(path, FALSE, NULL);
    GArray *sites;
    Slice bytes;
    uint64_t key;

    if (file == NULL) {
        return NULL;
    }
    bytes = code_scan_contents(file);
    key = key_of(bytes.data, bytes.size);
    sites = load(key);
    if (sites == NULL && (sites = code_scan_file(bytes)) != NULL) {
        store(key, sites);
    }
    return sites;
}

/* Returns borrowed sites, or NULL if the file cannot be scanned. */
static GArray *
sites_of(const char *path)
{
    struct stat facts;
    GArray *sites;
    uint64_t key;

    if (known == NULL) {
        known = g_hash_table_new(g_int64_hash, g_int64_equal);
        folder = file_cache_folder();
    }
    /* A node's own files have no links, and no reliable times. */
    if (stat(path, &facts) != 0 || facts.st_nlink == 0 ||
        facts.st_ctime > time(NULL) - SETTLED_SECONDS) {
        return sites_by_content(path);
    }
    key =
        key_of((uint64_t[]){facts.st_dev, facts.st_ino, (uint64_t)facts.st_size,
                            (uint64_t)facts.st_mtime, (uint64_t)facts.st_ctime,
                            (uint64_t)facts.st_ctim.tv_nsec},
               sizeof(uint64_t[6]));
    sites = load(key);
    if (sites == NULL && (sites = sites_by_content(path)) != NULL) {
        store(key, sites);
    }
    return sites;
}

void
scan_cache_answer(pid_t pid, MailboxScan *scan)
{
    g_autoptr(GArray) owned = NULL;
    const GArray *sites;

    if (scan->descriptor < 0) {
        owned = code_scan_memory(slice_of(scan->memory, sizeof scan->memory),
                                 scan->entry, scan->generated);
        sites = owned;
    } else {
        g_autofree char *path =
            g_strdup_printf("/proc/%d/fd/%d", (int)pid, scan->descriptor);

        g_mutex_lock(&lock);
        sites = sites_of(path);
        g_mutex_unlock(&lock);
    }
    scan->failed = sites == NULL || sites->len > G_N_ELEMENTS(scan->sites);
    scan->site_count = 0;
    for (unsigned i = 0; !scan->failed && i < sites->len; i++) {
        scan->sites[scan->site_count++] = g_array_index(sites, MailboxSite, i);
    }
}
