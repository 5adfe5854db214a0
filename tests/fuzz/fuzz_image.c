/* SPDX-License-Identifier: Apache-2.0 */
/* Makes an archive of an image from any bytes, and unpacks it. The result must
 * be an error, or an index that the kernel can walk.
 *
 * Random bytes would have no valid checksum. So each line is an entry of a tar
 * archive, "TYPE PATH TEXT", with the types f, d, l (symbolic link) and h (hard
 * link). "x OFFSET BYTES" overwrites bytes, and "c SIZE" cuts the archive. A
 * line "%%" ends a layer. The last archive also gets the layers, as blobs/0 and
 * so on, and $0 in it stands for the digest of the first layer. */
#include <archive_entry.h>
#include <stdlib.h>
#include <string.h>

#include "sim/linux/image/image_cache.h"
#include "sim/linux/image/image_index.h"
#include "sim/linux/image/image_layer.h"
#include "sim/util/scratch.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static char *folder;

static la_ssize_t
append(G_GNUC_UNUSED struct archive *tar, void *out, const void *bytes,
       size_t size)
{
    g_string_append_len(out, bytes, (gssize)size);
    return (la_ssize_t)size;
}

static void
add_entry(GString *out, char type, const char *path, const char *text,
          size_t size)
{
    struct archive *tar = archive_write_new();
    struct archive_entry *entry = archive_entry_new();
    size_t end;

    archive_write_set_format_pax_restricted(tar);
    archive_write_set_bytes_per_block(tar, 0);
    archive_write_open(tar, out, NULL, append, NULL);
    archive_entry_set_pathname(entry, path);
    archive_entry_set_mode(entry, type == 'd'   ? S_IFDIR
                                  : type == 'l' ? S_IFLNK
                                                : S_IFREG);
    if (type == 'l' || type == 'h') {
        (type == 'l' ? archive_entry_set_symlink
                     : archive_entry_set_hardlink)(entry, text);
    } else if (type == 'd') {
        archive_entry_xattr_add_entry(entry, "user.note", text, size);
    } else {
        archive_entry_set_size(entry, (int64_t)size);
    }
    if (archive_write_header(tar, entry) >= ARCHIVE_WARN) {
        archive_write_data(tar, text, size);
        archive_write_finish_entry(tar);
    }
    end = out->len;
    archive_write_free(tar);
    archive_entry_free(entry);
    g_string_truncate(out, end);
}

static void
add_lines(GString *out, const char *text)
{
    g_auto(GStrv) lines = g_strsplit(text, "\n", -1);

    for (char **line = lines; *line != NULL; line++) {
        g_autofree char *padded = g_strconcat(*line, "  ", NULL);
        g_auto(GStrv) words = g_strsplit(padded, " ", 3);
        size_t at = strtoul(words[1], NULL, 10) % (out->len + 1);
        const char *rest = g_strchomp(words[2]);

        if (**line == 'x') {
            g_string_overwrite(out, at, rest);
        } else if (**line == 'c') {
            g_string_truncate(out, at);
        } else if (*words[1] != '\0') {
            add_entry(out, **line, words[1], rest, strlen(rest));
        }
    }
}

static void
write_archive(const char *path, const char *text)
{
    g_auto(GStrv) parts = g_strsplit(*text ? text : " ", "\n%%\n", 4);
    unsigned count = g_strv_length(parts) - 1;
    g_autoptr(GString) last = g_string_new(parts[count]);
    g_autoptr(GString) all = g_string_new(NULL);

    for (unsigned i = 0; i < count; i++) {
        g_autoptr(GString) layer = g_string_new(NULL);
        g_autofree char *name = g_strdup_printf("blobs/%u", i), *digest = NULL;

        add_lines(layer, parts[i]);
        digest = g_compute_checksum_for_string(G_CHECKSUM_SHA256, layer->str,
                                               (gssize)layer->len);
        g_string_replace(last, (char[]){'$', (char)('0' + i), '\0'}, digest, 0);
        add_entry(all, 'f', name, layer->str, layer->len);
    }
    add_lines(all, last->str);
    g_assert_true(g_file_set_contents(path, all->str, (gssize)all->len, NULL));
}

static void
check_folder(const char *index, size_t size, const ImageEntry *parent)
{
    const char *previous = "";

    g_assert_cmpuint(parent->offset + parent->size, <=, size);
    for (uint64_t at = 0; at < parent->size;) {
        const ImageEntry *entry = (const void *)(index + parent->offset + at);
        const char *name = entry->texts;

        g_assert_cmpstr(previous, <, name);
        g_assert_true(strchr(name, '/') == NULL && strcmp(name, "..") != 0);
        if (S_ISDIR(entry->mode)) {
            check_folder(index, size, entry);
        } else if (S_ISREG(entry->mode)) {
            g_assert_true(g_regex_match_simple("^\\.\\./layers/\\w{64}/\\d+$",
                                               name + strlen(name) + 1, 0, 0));
        }
        previous = name;
        at += entry->entry_size;
    }
}

static void
unpack(const char *path)
{
    g_autoptr(GError) error = NULL;
    g_autoptr(GPtrArray) all = image_source_list(path, &error);
    const ImageManifest *chosen = all ? image_source_choose(all, &error) : NULL;
    Image *image = chosen ? image_cache_add(path, chosen, &error) : NULL;

    g_assert_true((image == NULL) != (error == NULL));
    if (image != NULL) {
        g_autofree char *file =
            g_build_filename(image->folder, IMAGE_INDEX_FILE, NULL);
        g_autofree char *index = NULL;
        size_t size;

        g_assert_true(g_file_get_contents(file, &index, &size, NULL));
        check_folder(index, size, (const void *)index);
        image_cache_free(image);
    }
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    g_autofree char *text = g_strndup((const char *)data, size), *path = NULL;

    /* GLib reads the variable only once, so the folder keeps its name. */
    if (folder == NULL) {
        folder = scratch_new(NULL);
        g_setenv("XDG_CACHE_HOME", folder, TRUE);
        g_log_set_always_fatal(G_LOG_LEVEL_CRITICAL | G_LOG_LEVEL_WARNING);
    }
    g_mkdir_with_parents(folder, 0700);
    path = g_build_filename(folder, "image.tar", NULL);
    write_archive(path, text);
    unpack(path);
    scratch_free(g_strdup(folder));
    return 0;
}
