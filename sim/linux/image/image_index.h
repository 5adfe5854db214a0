/* SPDX-License-Identifier: Apache-2.0 */
/* The index of an image: its tree of files, as the kernel for Linux programs
 * reads it. The file begins with the entry of the root. The entries of each
 * folder follow each other, sorted by name. This header needs no GLib. */
#ifndef SEEDBED_IMAGE_INDEX_H
#define SEEDBED_IMAGE_INDEX_H

#include <stdint.h>

/* Its name in the image's folder. Change it with the format. */
#define IMAGE_INDEX_FILE "index-1"
/* The file of a layer's folder that is written last. */
#define IMAGE_INDEX_LIST "list-1"

typedef struct ImageEntry {
    uint64_t size;   /* of a file, or of a folder's entries */
    uint64_t offset; /* of a folder's entries */
    int64_t modified_seconds;
    uint32_t mode, user, group;
    /* A file with several names has the same number, from 1, in each of their
     * entries. A folder has 1 if such a file is below it. Otherwise 0. */
    uint32_t link;
    uint32_t attributes_size;
    uint32_t entry_size; /* with the texts; a multiple of 8 */
    /* The name and a NUL; the target and a NUL; the extended attributes as in
     * sim/linux/kernel/files/sys_xattr.c. The target of a regular file is the
     * path of its content, from the image's folder. */
    char texts[];
} ImageEntry;

#endif
