/* SPDX-License-Identifier: Apache-2.0 */
/* A mapping keeps its memory file alive, so a loan outlasts the removal of the
 * file and the end of its kernel. */
#include "sim/disk/disk_chunk.h"

#include <fcntl.h>
#include <glib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "sim/disk/disk_names.h"

#define SIZE DISK_NAMES_CHUNK
/* Linux allows 65,530 mappings. */
#define LOANS_MAX 32768u

struct DiskChunk {
    uint8_t *bytes;
    char *key; /* in `loans`; NULL: the bytes are on the heap */
    uint64_t number, offset;
};

static GHashTable *loans;
static GRecMutex lock; /* a node may move to another worker */
static _Thread_local GSList *offers;

static char *
key_of(uint64_t lender, uint64_t offset)
{
    return g_strdup_printf("%" G_GUINT64_FORMAT " %" G_GUINT64_FORMAT, lender,
                           offset);
}

/* Takes @bytes in place of the present ones. */
static void
replace(DiskChunk *chunk, uint8_t *bytes)
{
    g_rec_mutex_lock(&lock);
    if (chunk->key != NULL) {
        g_hash_table_remove(loans, chunk->key);
        g_clear_pointer(&chunk->key, g_free);
        munmap(chunk->bytes, SIZE);
    } else {
        g_free(chunk->bytes);
    }
    chunk->bytes = bytes;
    g_rec_mutex_unlock(&lock);
}

DiskChunk *
disk_chunk_new(const char *name, uint64_t offset, const uint8_t *bytes)
{
    uint64_t number = g_ascii_strtoull(name, NULL, 10);
    DiskChunk *chunk;

    for (GSList *at = offers; at != NULL; at = at->next) {
        chunk = at->data;
        if (chunk->number == number && chunk->offset == offset &&
            memcmp(chunk->bytes, bytes, SIZE) == 0) {
            offers = g_slist_delete_link(offers, at);
            return chunk;
        }
    }
    chunk = g_new0(DiskChunk, 1);
    chunk->bytes = g_memdup2(bytes, SIZE);
    return chunk;
}

void
disk_chunk_free(void *chunk)
{
    replace(chunk, NULL);
    g_free(chunk);
}

uint8_t *
disk_chunk_bytes(DiskChunk *chunk, bool changes)
{
    if (changes && chunk->key != NULL) {
        replace(chunk, g_memdup2(chunk->bytes, SIZE));
    }
    return chunk->bytes;
}

void
disk_chunk_offer(const char *path, uint64_t lender, uint64_t offset,
                 uint64_t number)
{
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    DiskChunk chunk = {MAP_FAILED, key_of(lender, offset), number, offset};

    g_rec_mutex_lock(&lock);
    loans = loans ?: g_hash_table_new(g_str_hash, g_str_equal);
    if (fd >= 0 && g_hash_table_size(loans) < LOANS_MAX &&
        !g_hash_table_contains(loans, chunk.key)) {
        chunk.bytes = mmap(NULL, SIZE, PROT_READ, MAP_SHARED | MAP_POPULATE, fd,
                           (off_t)offset);
    }
    if (chunk.bytes != MAP_FAILED) {
        offers = g_slist_prepend(offers, g_memdup2(&chunk, sizeof chunk));
        g_hash_table_insert(loans, chunk.key, offers->data);
    } else {
        g_free(chunk.key);
    }
    g_rec_mutex_unlock(&lock);
    if (fd >= 0) {
        close(fd);
    }
}

void
disk_chunk_drop_offers(void)
{
    g_clear_slist(&offers, disk_chunk_free);
}

void
disk_chunk_recall(uint64_t lender, uint64_t offset)
{
    g_autofree char *key = key_of(lender, offset);
    DiskChunk *chunk;

    g_rec_mutex_lock(&lock);
    chunk = loans != NULL ? g_hash_table_lookup(loans, key) : NULL;
    if (chunk != NULL) {
        (void)disk_chunk_bytes(chunk, true);
    }
    g_rec_mutex_unlock(&lock);
}
