/* SPDX-License-Identifier: Apache-2.0 */
/* Compiled Python modules among shared files, for the kernel and for run
 * folders.
 *
 * Python uses such a module only if its header has the time of its source (PEP
 * 552). Programs see a fixed time for every shared file. So the kernel shows
 * that time in the header of a module that is up to date, and
 * COMPILED_PYTHON_STALE in others. The copy in a run folder has a hash of the
 * source there. So it needs no times, and never fits another source. */
#ifndef SEEDBED_COMPILED_PYTHON_H
#define SEEDBED_COMPILED_PYTHON_H

#include <linux/limits.h>
#include <stdbool.h>
#include <stdint.h>
#include <string.h>
#include <sys/stat.h>

#define COMPILED_PYTHON_STALE UINT32_MAX

typedef struct CompiledPython {
    uint32_t magic;
    uint32_t flags; /* not 0: the header has no time, and stays as it is */
    uint32_t time, source_size;
} CompiledPython;

/* If @path is like DIR/__pycache__/NAME.cpython-311.pyc, stores DIR/NAME.py in
 * @source and returns the length of DIR. Otherwise returns 0. */
static inline size_t
compiled_python_source(const char *path, char source[PATH_MAX])
{
    static const char cache[] = "/__pycache__";
    const char *name = strrchr(path, '/'), *tag = name;
    size_t length = strlen(path), folder;

    if (length >= PATH_MAX || name == NULL ||
        (size_t)(name - path) < sizeof cache ||
        strcmp(path + length - 4, ".pyc") != 0) {
        return 0;
    }
    folder = (size_t)(name - path) - (sizeof cache - 1);
    do {
        tag = strchr(tag + 1, '.');
    } while (tag != NULL && strncmp(tag, ".cpython-", 9) != 0 &&
             strncmp(tag, ".pypy", 5) != 0);
    if (tag == NULL || memcmp(path + folder, cache, sizeof cache - 1) != 0) {
        return 0;
    }
    memcpy(source, path, folder);
    memcpy(source + folder, name, (size_t)(tag - name));
    memcpy(source + folder + (tag - name), ".py", 4);
    return folder;
}

/* Returns true if the times show that @module is up to date. Unlike Python,
 * this also notices a change of @source in the second of the compilation. */
static inline bool
compiled_python_is_newer(const CompiledPython *header,
                         const struct stat *module, const struct stat *source)
{
    return header->time == (uint32_t)source->st_mtim.tv_sec &&
           (module->st_mtim.tv_sec != source->st_mtim.tv_sec ||
            module->st_mtim.tv_nsec > source->st_mtim.tv_nsec ||
            source->st_mtim.tv_nsec == 0); /* archives keep only seconds */
}

/* FNV-1a, in a range that no time before 2038 has. It is never
 * COMPILED_PYTHON_STALE. */
static inline uint32_t
compiled_python_hash(const uint8_t *source, size_t size)
{
    uint64_t hash = 0xcbf29ce484222325u;

    for (size_t i = 0; i < size; i++) {
        hash = (hash ^ source[i]) * 0x100000001b3u;
    }
    return (uint32_t)(hash % INT32_MAX) + 0x80000000u;
}

#endif
