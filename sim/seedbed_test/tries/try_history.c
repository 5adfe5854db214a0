/* SPDX-License-Identifier: Apache-2.0 */
/* The file has MAGIC, the entries, and a hash of both. */
#include "sim/seedbed_test/tries/try_history.h"

#include <fcntl.h>
#include <inttypes.h>
#include <string.h>
#include <sys/file.h>
#include <unistd.h>

#include "nodes/hash.h"
#include "sim/linux/util/file_cache.h"
#include "sim/util/whole_file.h"

#define MAGIC "seedbed record\n"
/* An entry is forgotten if so many tests in a row have not seen it. */
#define UNSEEN_MAX 100u

static int
by_key(gconstpointer one, gconstpointer other, G_GNUC_UNUSED gpointer user)
{
    const uint64_t *a = one, *b = other;

    return (*a > *b) - (*a < *b);
}

TryHistoryEntry *
try_history_entry(TryHistory *self, uint64_t key)
{
    TryHistoryEntry *entry = g_tree_lookup(self->entries, &key);

    if (entry == NULL) {
        entry = g_memdup2(&(TryHistoryEntry){.key = key}, sizeof *entry);
        g_tree_insert(self->entries, &entry->key, entry);
    }
    return entry;
}

static bool
parse(TryHistory *self, const char *bytes, size_t size)
{
    TryHistoryEntry entry;
    uint64_t hash;

    if (size < sizeof MAGIC + sizeof hash) {
        return size == 0;
    }
    size -= sizeof hash;
    hash = hash_bytes(bytes, size, 0);
    if (memcmp(&hash, bytes + size, sizeof hash) != 0) {
        return false;
    }
    for (size_t at = sizeof MAGIC; at + sizeof entry <= size;
         at += sizeof entry) {
        memcpy(&entry, bytes + at, sizeof entry);
        *try_history_entry(self, entry.key) = entry;
        self->now = MAX(self->now, entry.seen + 1);
    }
    return true;
}

static char *
usual_path(const char *scenario)
{
    g_autofree char *cache = file_cache_folder();
    g_autofree char *whole = g_canonicalize_filename(scenario, NULL);

    return cache == NULL ? g_strdup("/dev/null")
                         : g_strdup_printf("%s/records/%016" PRIx64, cache,
                                           hash_bytes(whole, strlen(whole), 0));
}

TryHistory
try_history_open(const char *path, const char *scenario, bool warns)
{
    TryHistory self = {g_strdup(path) ?: usual_path(scenario),
                       g_tree_new_full(by_key, NULL, NULL, g_free), .now = 1};
    g_autofree char *folder = g_path_get_dirname(self.path), *bytes = NULL;
    size_t size;

    (void)g_mkdir_with_parents(folder, 0777);
    self.lock = open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    /* The user may hold a lock on a folder outside the cache. */
    (void)flock(self.lock, path == NULL ? LOCK_EX : LOCK_UN);
    if (g_file_test(self.path, G_FILE_TEST_IS_REGULAR) &&
        !(g_file_get_contents(self.path, &bytes, &size, NULL) &&
          parse(&self, bytes, size))) {
        /* A wrong option must not destroy a file. */
        bool stays = path != NULL && g_strcmp0(bytes, MAGIC) != 0;

        if (warns) {
            fprintf(stderr,
                    "seedbed test: warning: the record %s is damaged, so it is "
                    "ignored%s\n",
                    self.path,
                    stays ? "; if it is no record, name another file" : "");
        }
        if (stays) {
            g_clear_pointer(&self.path, g_free);
        }
    }
    return self;
}

void
try_history_close(TryHistory *self, bool saves)
{
    g_autoptr(GString) bytes = g_string_new_len(MAGIC, sizeof MAGIC);
    g_autoptr(GError) error = NULL;
    uint64_t hash;

    for (GTreeNode *at = g_tree_node_first(self->entries); at != NULL;
         at = g_tree_node_next(at)) {
        const TryHistoryEntry *entry = g_tree_node_value(at);

        if (entry->seen != 0 && self->now - entry->seen < UNSEEN_MAX) {
            g_string_append_len(bytes, (const char *)entry, sizeof *entry);
        }
    }
    hash = hash_bytes(bytes->str, bytes->len, 0);
    g_string_append_len(bytes, (const char *)&hash, sizeof hash);
    if (saves && self->path != NULL &&
        !whole_file_write(self->path, bytes->str, bytes->len, &error)) {
        fprintf(stderr, "seedbed test: warning: the record is not kept: %s\n",
                error->message);
    }
    close(self->lock);
    g_tree_unref(self->entries);
    g_free(self->path);
}
