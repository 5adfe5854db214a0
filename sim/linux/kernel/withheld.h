/* SPDX-License-Identifier: Apache-2.0 */
/* The content of a run folder's file in place of a private or ignored one that
 * the run did not read. The kernel shows the original's size, and looks for the
 * original when a program opens the file. */
#ifndef SEEDBED_WITHHELD_H
#define SEEDBED_WITHHELD_H

#include <xxhash.h>

#include "sim/linux/kernel/compiled_python.h"

#define WITHHELD_MARK "Seedbed has kept only a hash of this file.\n"

typedef struct Withheld {
    char mark[48];
    uint64_t hash[2], size; /* of a copy, as in FileCacheKey */
    uint64_t id;            /* build_id_bytes() of a copy; 0: unreadable */
    uint32_t time;          /* in the copy of a compiled Python module; or 0 */
    uint32_t is_private;
    char path[928]; /* of the original, or the end of that path */
} Withheld;

/* @size is that of the file which begins with @self. */
static inline bool
withheld_is(const Withheld *self, size_t size)
{
    return size == sizeof *self && self->path[sizeof self->path - 1] == '\0' &&
           strcmp(self->mark, WITHHELD_MARK) == 0;
}

/* The project may have moved to the current folder. So after /a/b, the places
 * of an original are a/b and b. Returns NULL after the last one. */
static inline const char *
withheld_next(const char *place)
{
    return strchr(place, '/') != NULL ? strchr(place, '/') + 1 : NULL;
}

/* Turns self->size @bytes into a copy. Returns true if it has the hash. */
static inline bool
withheld_matches(const Withheld *self, void *bytes)
{
    if (self->time != 0 && self->size >= sizeof(CompiledPython)) {
        ((CompiledPython *)bytes)->time = self->time;
    }
    return XXH128_isEqual(XXH3_128bits(bytes, self->size),
                          (XXH128_hash_t){self->hash[1], self->hash[0]});
}

#endif
