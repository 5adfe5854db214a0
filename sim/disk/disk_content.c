/* SPDX-License-Identifier: Apache-2.0 */
/* Where the bytes of a file are in memory. They are in one array, until a Linux
 * program writes far behind them. From then on, the bytes behind the array are
 * in blocks, and the holes between the blocks take no memory. The array of
 * a Linux program's file is cut into chunks, and a rest that is shorter. */
#include "sim/disk/disk_private.h"

#include <string.h>

#include "sim/disk/disk_chunk.h"
#include "sim/disk/disk_names.h"

#define CHUNK DISK_NAMES_CHUNK
#define BLOCK ((uint64_t)64 << 10)
/* An array of this size grows slowly. The heap may have huge pages, and then
 * its unused room takes memory, too. */
#define LARGE ((uint64_t)32 << 10)
/* The key of a block is its offset. */
#define KEY(offset) GSIZE_TO_POINTER((offset) / BLOCK * BLOCK)
#define START(node) GPOINTER_TO_SIZE(g_tree_node_key(node))

static int
compare(const void *a, const void *b, G_GNUC_UNUSED void *data)
{
    return ((uintptr_t)a > (uintptr_t)b) - ((uintptr_t)a < (uintptr_t)b);
}

/* Returns the offset of DiskFile.data. */
static uint64_t
rest_start(const DiskFile *file)
{
    return file->chunks != NULL ? file->chunks->len * CHUNK : 0;
}

/* Adds @size bytes to the array, or zeros if @bytes is NULL. */
static void
append(DiskFile *file, const uint8_t *bytes, uint64_t size)
{
    uint64_t most =
        file->path != NULL && file->capacity <= CHUNK ? CHUNK : UINT64_MAX;

    for (uint64_t done = 0, count; done < size; done += count) {
        uint64_t used = file->dense - rest_start(file);

        count = MIN(size - done, most - used);
        if (used + count > file->capacity) {
            uint64_t next = file->capacity < LARGE ? file->capacity * 8
                                                   : file->capacity / 4 * 5;

            file->capacity = MAX(used + count, CLAMP(next, 4096, most));
            file->data = g_realloc(file->data, file->capacity);
        }
        if (bytes != NULL) {
            memcpy(file->data + used, bytes + done, count);
        } else {
            memset(file->data + used, 0, count);
        }
        file->dense += count;
        if (used + count == most) {
            file->chunks =
                file->chunks ?: g_ptr_array_new_with_free_func(disk_chunk_free);
            g_ptr_array_add(
                file->chunks,
                disk_chunk_new(file->name, rest_start(file), file->data));
            g_clear_pointer(&file->data, g_free);
            file->capacity = 0;
        }
    }
}

uint8_t *
disk_content_find(const DiskFile *file, uint64_t offset, uint64_t *size,
                  bool changes)
{
    uint8_t *block;

    if (offset >= file->filled) {
        return NULL;
    }
    if (offset < rest_start(file)) {
        *size = MIN(*size, CHUNK - offset % CHUNK);
        return disk_chunk_bytes(file->chunks->pdata[offset / CHUNK], changes) +
               offset % CHUNK;
    }
    if (offset < file->dense) {
        *size = MIN(*size, file->dense - offset);
        return file->data + (offset - rest_start(file));
    }
    *size = MIN(*size, MIN(BLOCK - offset % BLOCK, file->filled - offset));
    block = g_tree_lookup(file->blocks, KEY(offset));
    return block != NULL ? block + offset % BLOCK : NULL;
}

void
disk_content_write(DiskFile *file, uint64_t offset, Slice bytes)
{
    uint64_t end = offset + bytes.size;

    if (bytes.size == 0) {
        return;
    }
    if (file->blocks == NULL && file->path != NULL &&
        offset >= file->dense + DISK_NAMES_HOLE_MIN) {
        file->blocks = g_tree_new_full(compare, NULL, NULL, g_free);
    }
    file->filled = MAX(file->filled, end);
    if (file->blocks == NULL && end > file->dense) {
        if (offset > file->dense) {
            append(file, NULL, offset - file->dense);
        }
        end = file->dense;
        append(file, bytes.data + (end - offset), bytes.size - (end - offset));
    }
    for (uint64_t at = offset; at < end;) {
        uint64_t size = end - at;
        uint8_t *to = disk_content_find(file, at, &size, true);

        if (to == NULL) {
            g_tree_insert(file->blocks, KEY(at), g_malloc0(BLOCK));
        } else {
            memcpy(to, bytes.data + (at - offset), size);
            at += size;
        }
    }
}

void
disk_content_resize(DiskFile *file, uint64_t size)
{
    file->size = size;
    if (size < rest_start(file)) {
        file->capacity = size % CHUNK;
        g_free(file->data);
        file->data = g_memdup2(
            disk_chunk_bytes(file->chunks->pdata[size / CHUNK], false),
            file->capacity);
        g_ptr_array_set_size(file->chunks, (int)(size / CHUNK));
    }
    file->dense = MIN(file->dense, size);
    while (file->blocks != NULL) {
        GTreeNode *last = g_tree_node_last(file->blocks);

        if (last == NULL || size == file->dense) {
            g_clear_pointer(&file->blocks, g_tree_unref);
        } else if (START(last) >= size) {
            g_tree_remove(file->blocks, g_tree_node_key(last));
        } else {
            uint64_t kept = MIN(size - START(last), BLOCK);

            memset((uint8_t *)g_tree_node_value(last) + kept, 0, BLOCK - kept);
            file->filled = MIN(file->filled, START(last) + kept);
            return;
        }
    }
    file->filled = file->dense;
}

uint64_t
disk_content_last_run(const DiskFile *file)
{
    uint64_t start =
        file->blocks != NULL ? START(g_tree_node_last(file->blocks)) : 0;

    while (start > 0 && g_tree_lookup(file->blocks, KEY(start - 1)) != NULL) {
        start -= BLOCK;
    }
    return start;
}

Bytes *
disk_content_holes(const DiskFile *file, uint64_t most)
{
    g_autoptr(GArray) holes = g_array_new(FALSE, FALSE, sizeof(DiskNamesHole));
    GTreeNode *node = file->blocks ? g_tree_node_first(file->blocks) : NULL;
    DiskNamesHole hole = {.start = file->dense, .reserved = file->reserved};
    Bytes *bytes;

    while (hole.start < file->size && holes->len < most / sizeof hole) {
        hole.end = node != NULL ? START(node) : file->size;
        if (hole.start < hole.end) {
            g_array_append_val(holes, hole);
        }
        hole.start = hole.end + BLOCK;
        node = node != NULL ? g_tree_node_next(node) : NULL;
    }
    bytes = bytes_new(holes->len * sizeof hole);
    if (holes->len > 0) {
        memcpy(bytes->data, holes->data, holes->len * sizeof hole);
    }
    return bytes;
}
