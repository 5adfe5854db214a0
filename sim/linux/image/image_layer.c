/* SPDX-License-Identifier: Apache-2.0 */
/* Bytes go through two readers of libarchive. The first undoes the compression,
 * so that the digest can be checked, and the second reads the tar archive. */
#include "sim/linux/image/image_layer.h"

#include <archive_entry.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <string.h>
#include <unistd.h>

#include "sim/linux/image/image.h"
#include "sim/linux/image/image_index.h"
#include "sim/util/whole_dir.h"

#define LIST           IMAGE_INDEX_LIST
#define ATTRIBUTES_MAX 4000u /* bytes; as in ext4, they must fit a page */
#define TAR_BLOCK      512

/* Gives the bytes of one reader's entry to another reader. */
typedef struct Pipe {
    ImageReader *from;
    GChecksum *checksum; /* or NULL */
    int64_t size;
    bool padded; /* by read_padded(), behind `size` bytes */
    uint8_t bytes[1 << 16];
} Pipe;

struct archive *
image_layer_reader(bool raw)
{
    ImageReader *reader = LIBARCHIVE(read_new)();

    LIBARCHIVE(read_support_filter_gzip)(reader);
    LIBARCHIVE(read_support_filter_zstd)(reader);
    LIBARCHIVE(read_support_filter_xz)(reader);
    LIBARCHIVE(read_support_filter_bzip2)(reader);
    LIBARCHIVE(read_support_format_empty)(reader);
    (raw ? LIBARCHIVE(read_support_format_raw)
         : LIBARCHIVE(read_support_format_tar))(reader);
    return reader;
}

static la_ssize_t
read_pipe(ImageReader *to, void *data, const void **bytes)
{
    Pipe *pipe = data;
    la_ssize_t size =
        LIBARCHIVE(read_data)(pipe->from, pipe->bytes, sizeof pipe->bytes);

    *bytes = pipe->bytes;
    if (size < 0) {
        LIBARCHIVE(set_error)
        (to, EIO, "%s",
         LIBARCHIVE(error_string)(pipe->from) ?: "it is damaged");
    } else if ((pipe->size += size) > IMAGE_LAYER_SIZE_MAX) {
        LIBARCHIVE(set_error)(to, EFBIG, "it has more than 32 GiB");
        size = -1;
    } else if (pipe->checksum != NULL) {
        g_checksum_update(pipe->checksum, pipe->bytes, size);
    }
    return size;
}

/* Some tools end a layer with the last byte of its last file. */
static la_ssize_t
read_padded(ImageReader *to, void *data, const void **bytes)
{
    Pipe *pipe = data;
    la_ssize_t size = read_pipe(to, data, bytes);

    if (size == 0 && !pipe->padded && LIBARCHIVE(filter_count)(to) == 1) {
        pipe->padded = true;
        size = -pipe->size & (TAR_BLOCK - 1);
        memset(pipe->bytes, 0, (size_t)size);
    }
    return size;
}

static GVariant *
attributes_of(struct archive_entry *entry)
{
    g_autoptr(GString) all = g_string_new(NULL);
    const char *name;
    const void *value;
    size_t size;

    LIBARCHIVE(entry_xattr_reset)(entry);
    while (LIBARCHIVE(entry_xattr_next)(entry, &name, &value, &size) ==
           ARCHIVE_OK) {
        size_t name_size = strlen(name) + 1, whole = 2 + name_size + size;

        /* An archive may have each attribute in two forms. */
        if ((g_str_has_prefix(name, "user.") ||
             strcmp(name, "security.capability") == 0) &&
            all->len + whole <= ATTRIBUTES_MAX &&
            memmem(all->str, all->len, name, name_size) == NULL) {
            g_string_append_len(all, (char *)&(uint16_t){(uint16_t)whole}, 2);
            g_string_append_len(all, name, (gssize)name_size);
            g_string_append_len(all, value, (gssize)size);
        }
    }
    return g_variant_new_fixed_array(G_VARIANT_TYPE_BYTE, all->str, all->len,
                                     1);
}

/* Returns NULL, or what went wrong. */
static const char *
write_content(const char *folder, unsigned number, ImageReader *tar,
              int64_t size)
{
    g_autofree char *path = g_strdup_printf("%s/%u", folder, number);
    int fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0444);
    const char *problem = NULL;

    if (fd < 0) {
        return g_strerror(errno);
    }
    if (LIBARCHIVE(read_data_into_fd)(tar, fd) != ARCHIVE_OK) {
        problem = LIBARCHIVE(errno)(tar) == ENOSPC
                      ? "the cache's disk is full"
                      : LIBARCHIVE(error_string)(tar) ?: "it is damaged";
    } else if (ftruncate(fd, size) != 0) { /* it may end with a hole */
        problem = g_strerror(errno);
    }
    return close(fd) != 0 ? g_strerror(errno) : problem;
}

/* Returns NULL, or what went wrong. */
static const char *
read_entries(const char *folder, ImageReader *tar, const Pipe *pipe,
             GVariantBuilder *list)
{
    int64_t room = IMAGE_LAYER_SIZE_MAX;
    struct archive_entry *entry;
    int status;

    /* A name that is not ASCII gives a warning, and keeps its bytes. */
    for (unsigned number = 0;
         (status = LIBARCHIVE(read_next_header)(tar, &entry)) == ARCHIVE_OK ||
         status == ARCHIVE_WARN;
         number++) {
        const char *path = LIBARCHIVE(entry_pathname)(entry) ?: "";
        const char *link = LIBARCHIVE(entry_hardlink)(entry), *problem;
        const char *target = link ?: LIBARCHIVE(entry_symlink)(entry) ?: "";
        mode_t mode = link != NULL ? 0 : LIBARCHIVE(entry_mode)(entry);
        int64_t size = S_ISREG(mode) ? LIBARCHIVE(entry_size)(entry) : 0;
        int64_t start = LIBARCHIVE(filter_bytes)(tar, 0);

        if (size < 0 || (room -= size) < 0) {
            return "its files have more than 32 GiB";
        }
        if (number == IMAGE_LAYER_ENTRIES_MAX) {
            return "it has more than 2,000,000 entries";
        }
        if (strlen(path) >= PATH_MAX || strlen(target) >= PATH_MAX) {
            return "it has a path of more than 4,095 bytes";
        }
        if (S_ISREG(mode) &&
            (problem = write_content(folder, number, tar, size)) != NULL) {
            return problem;
        }
        if (pipe->padded && start + size > pipe->size &&
            LIBARCHIVE(entry_sparse_count)(entry) == 0) {
            return "it ends within a file, so it is damaged";
        }
        g_variant_builder_add(
            list, "(^ay^ay@ayuuutx)", path, target, attributes_of(entry), mode,
            (guint32)LIBARCHIVE(entry_uid)(entry),
            (guint32)LIBARCHIVE(entry_gid)(entry), (guint64)size,
            (gint64)LIBARCHIVE(entry_mtime)(entry));
    }
    if (status == ARCHIVE_EOF) {
        return NULL;
    }
    return LIBARCHIVE(error_string)(tar) ?: "it is damaged";
}

static bool
fill(const char *folder, const char *digest, ImageReader *from, GError **error)
{
    g_autoptr(GChecksum) checksum = g_checksum_new(G_CHECKSUM_SHA256);
    g_autoptr(GVariantBuilder) entries =
        g_variant_builder_new(G_VARIANT_TYPE("a" IMAGE_LAYER_ENTRY));
    g_autofree Pipe *pipes = g_new0(Pipe, 2);
    g_autoptr(ImageReader) plain = image_layer_reader(true);
    g_autoptr(ImageReader) tar = image_layer_reader(false);
    g_autofree char *path = g_build_filename(folder, LIST, NULL);
    g_autoptr(GVariant) list = NULL;
    const char *problem = NULL;
    const void *rest;

    pipes[0].from = from;
    pipes[1].from = plain;
    pipes[1].checksum = checksum;
    if (LIBARCHIVE(read_open)(plain, pipes, NULL, read_pipe, NULL) ==
            ARCHIVE_OK &&
        LIBARCHIVE(read_next_header)(plain, &(struct archive_entry *){0}) ==
            ARCHIVE_OK) {
        problem =
            LIBARCHIVE(read_open)(tar, pipes + 1, NULL, read_padded, NULL) == 0
                ? read_entries(folder, tar, pipes + 1, entries)
                : LIBARCHIVE(error_string)(tar);
        while (problem == NULL && read_pipe(tar, pipes + 1, &rest) > 0) {
        }
    }
    if (problem == NULL &&
        strcmp(g_checksum_get_string(checksum), digest) != 0) {
        problem = "it has another digest, so it is damaged";
    }
    if (problem != NULL) {
        g_set_error(error, IMAGE_ERROR, 0, "cannot unpack the layer %.12s: %s",
                    digest, problem);
        return false;
    }
    list = g_variant_ref_sink(g_variant_builder_end(entries));
    return g_file_set_contents_full(path, g_variant_get_data(list) ?: "",
                                    (gssize)g_variant_get_size(list),
                                    G_FILE_SET_CONTENTS_NONE, 0444, error);
}

bool
image_layer_unpack(const char *folder, ImageReader *from, GError **error)
{
    WholeDir *dir = whole_dir_new(folder, LIST, error);
    bool good = dir != NULL && fill(whole_dir_path(dir),
                                    strrchr(folder, '/') + 1, from, error);

    /* Another process may have been faster, and already uses its files. */
    if (!good || image_layer_exists(folder)) {
        whole_dir_free(dir);
        return good;
    }
    return whole_dir_finish(dir, error);
}

bool
image_layer_exists(const char *folder)
{
    g_autofree char *path = g_build_filename(folder, LIST, NULL);

    return access(path, R_OK) == 0;
}

GVariant *
image_layer_list(const char *folder, GError **error)
{
    g_autofree char *path = g_build_filename(folder, LIST, NULL);
    char *bytes;
    size_t size;

    return g_file_get_contents(path, &bytes, &size, error)
               ? g_variant_ref_sink(g_variant_new_from_data(
                     G_VARIANT_TYPE("a" IMAGE_LAYER_ENTRY), bytes, size, FALSE,
                     g_free, bytes))
               : NULL;
}
