/* SPDX-License-Identifier: Apache-2.0 */
/* Files by content, in the user's cache folder. An entry is one more hard link
 * to a sealed copy, so its users never depend on the cache. A copy is sealed if
 * it is read-only and has a certain time, which any write would change.
 *
 * Processes may use the cache at the same time, and be killed at any moment. A
 * cache that is missing, damaged or on another file system only gives misses.
 * Not for several threads. */
#ifndef SEEDBED_FILE_CACHE_H
#define SEEDBED_FILE_CACHE_H

#include <glib.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/stat.h>

/* The most bytes of all entries, also of those that have other links. */
#define FILE_CACHE_ROOM ((uint64_t)4 << 30)
/* A file counts as this many bytes more than it has. */
#define FILE_CACHE_OVERHEAD 4096u

typedef struct FileCacheKey {
    uint64_t hash[2]; /* XXH3-128 of the content */
    uint64_t size;
} FileCacheKey;

/* Returns the folder for all caches of Seedbed, which only this user can
 * change, or NULL if there is none. The caller owns the path. */
char *file_cache_folder(void);

FileCacheKey file_cache_key(const void *bytes, size_t size);
/* Writes a sealed copy to the new file @path. Returns false and sets errno if
 * that fails. */
bool file_cache_write(const char *path, const void *bytes, size_t size,
                      bool executable);
bool file_cache_is_sealed(const struct stat *status);

/* Returns true if the new file @path is now a link to an entry. */
bool file_cache_link(const FileCacheKey *key, bool executable,
                     const char *path);
/* Makes room for entries of @size bytes in all. Removes those that were not
 * used for the longest time. */
void file_cache_reserve(uint64_t size);
/* Makes the sealed copy @path an entry, if it can. Reserve its room first. */
void file_cache_add(const FileCacheKey *key, bool executable, const char *path);

/* Keep and return a small note under any @name. file_cache_load() returns NULL
 * if it is missing or damaged; the caller owns the bytes. */
void file_cache_save(const char *name, const void *bytes, size_t size);
void *file_cache_load(const char *name, size_t *size);

#endif
