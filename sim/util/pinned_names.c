/* SPDX-License-Identifier: Apache-2.0 */
/* A hash table in shared memory. A slot is 0, or the hash of a path with the
 * bit SEEN. A saved file has the slots that are not 0. */
#include "sim/util/pinned_names.h"

#include <fcntl.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "nodes/hash.h"

#define SLOTS      ((size_t)1 << 20)
#define PROBES_MAX 256u
#define SEEN       UINT64_C(1)

static uint64_t *slots;

const char *
pinned_names_start(void)
{
    static char path[48];
    const char *given = g_getenv(PINNED_NAMES_VARIABLE);

    if (path[0] == '\0') {
        int fd = given != NULL ? open(given, O_RDWR | O_CLOEXEC)
                               : memfd_create("names", MFD_CLOEXEC);
        off_t size = SLOTS * sizeof *slots;

        if (given ? lseek(fd, 0, SEEK_END) == size : ftruncate(fd, size) == 0) {
            slots = mmap(NULL, (size_t)size, PROT_READ | PROT_WRITE, MAP_SHARED,
                         fd, 0);
            slots = slots != MAP_FAILED ? slots : NULL;
        }
        g_snprintf(path, sizeof path, "/proc/%d/fd/%d", (int)getpid(), fd);
    }
    return path;
}

/* Returns the slot of @key. If there is none, stores and returns @value. */
static uint64_t
find(uint64_t key, uint64_t value)
{
    for (unsigned i = 0; slots != NULL && i < PROBES_MAX; i++) {
        uint64_t old = __sync_val_compare_and_swap(
            &slots[(key / 2 + i) % SLOTS], 0, value);

        if (old == 0 || old / 2 == key / 2) {
            return old ?: value;
        }
    }
    return value;
}

/* A copy would not help, because each command would get another. */
bool
pinned_names_is_record(const char *path)
{
    static const char *const ends[] = {"/go/telemetry/local",
                                       "/go/telemetry/upload",
                                       "/.npm/_logs",
                                       "/_update-notifier-last-checked",
                                       "/.pytest_cache",
                                       "/node_modules/.vite/vitest",
                                       "/target/surefire-reports",
                                       "/target/failsafe-reports"};
    bool found = false;

    for (size_t i = 0; i < G_N_ELEMENTS(ends); i++) {
        found |= g_str_has_suffix(path, ends[i]);
    }
    return found;
}

bool
pinned_names_hide(const char *path)
{
    const char *slash = strrchr(path, '/') ?: path;
    uint64_t slot = find(hash_bytes(path, strlen(path), 0), 0);

    return slot != 0 ? (slot & SEEN) == 0
                     : pinned_names_is_record(path) ||
                           find(hash_bytes(path, (size_t)(slash + 1 - path), 0),
                                0) != 0;
}

bool
pinned_names_add(const char *path, bool exists)
{
    uint64_t key = hash_bytes(path, strlen(path), 0) & ~SEEN;

    return !pinned_names_hide(path) && (find(key, key | exists) & SEEN) &&
           exists;
}

bool
pinned_names_save(const char *file, GError **error)
{
    g_autoptr(GString) bytes = g_string_new(NULL);

    for (size_t i = 0; slots != NULL && i < SLOTS; i++) {
        if (slots[i] != 0) {
            g_string_append_len(bytes, (char *)&slots[i], sizeof *slots);
        }
    }
    return g_file_set_contents_full(file, bytes->str, (gssize)bytes->len,
                                    G_FILE_SET_CONTENTS_NONE, 0666, error);
}

void
pinned_names_load(const char *file)
{
    g_autofree uint64_t *saved = NULL;
    gsize size = 0;

    if (slots != NULL) {
        memset(slots, 0, SLOTS * sizeof *slots);
    }
    if (g_file_get_contents(file, (char **)&saved, &size, NULL)) {
        (void)pinned_names_start();
    }
    for (size_t i = 0; i < size / sizeof *saved; i++) {
        (void)find(saved[i], saved[i]);
    }
}
