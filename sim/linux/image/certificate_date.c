/* SPDX-License-Identifier: Apache-2.0 */
/* Certificates are recognised by the endings of their names. */
#include "sim/linux/image/certificate_date.h"

#include <glib.h>
#include <stdbool.h>
#include <string.h>
#include <sys/stat.h>

#include "sim/linux/image/image_index.h"
#include "sim/linux/util/bind_index.h"
#include "sim/util/real_clock.h"

#define DEPTH_MAX 6u
#define FILE_MAX  (64 << 10) /* larger ones are bundles of authorities */
#define DAY       86400
#define BEGIN     "-----BEGIN CERTIFICATE-----"

/* Returns the midnight after the notBefore (RFC 5280) of the file's first
 * certificate, or 0 if its day begins after @latest. The notBefore is the first
 * UTCTime, which has the tag 0x17. */
static int64_t
valid_from(const char *path, int64_t latest)
{
    g_autofree char *text = NULL, *day = NULL;
    g_autofree guchar *bytes = NULL;
    g_autoptr(GDateTime) date = NULL;
    const char *at = g_file_get_contents(path, &text, NULL, NULL)
                         ? strstr(text, BEGIN)
                         : NULL;
    gsize size = 0;

    bytes = at != NULL ? g_base64_decode(at + strlen(BEGIN), &size) : NULL;
    for (gsize i = 0; day == NULL && i + 15 <= size; i++) {
        if (bytes[i] == 0x17 && bytes[i + 1] == 13 && bytes[i + 14] == 'Z') {
            day = g_strdup_printf("20%.6sT000000Z", bytes + i + 2);
            date = g_date_time_new_from_iso8601(day, NULL);
        }
    }
    return date != NULL && g_date_time_to_unix(date) <= latest
               ? g_date_time_to_unix(date) + DAY
               : 0;
}

static bool
is_of_others(const char *name)
{
    static const char *const names[] = {
        "node_modules", "site-packages", "dist-packages",         "vendor",
        ".git",         "mozilla",       "ssl-cert-snakeoil.pem", NULL};

    return g_strv_contains(names, name);
}

static bool
is_certificate(const char *name, mode_t mode, uint64_t size)
{
    static const char *const endings[] = {".crt", ".pem", ".cer", ".cert",
                                          NULL};

    return S_ISREG(mode) && size <= FILE_MAX &&
           g_strv_contains(endings, strrchr(name, '.') ?: "");
}

static int64_t
newest_file(const char *root, const char *path, unsigned depth)
{
    g_autofree char *base = g_path_get_basename(path);
    g_autoptr(GDir) folder = NULL;
    struct stat facts;
    int64_t time = 0;

    if (depth == DEPTH_MAX || (depth == 0 ? stat : lstat)(path, &facts) != 0) {
        return 0;
    }
    if (is_certificate(base, facts.st_mode, (uint64_t)facts.st_size)) {
        /* Old run folders have copies of old certificates. */
        return mount_index_find(bind_index_get(root, false)->table,
                                path + strlen(root))
                   ? valid_from(path, (int64_t)(real_clock_date() / 1000000000))
                   : 0;
    }
    folder = S_ISDIR(facts.st_mode) && !is_of_others(base)
                 ? g_dir_open(path, 0, NULL)
                 : NULL;
    for (const char *name;
         folder != NULL && (name = g_dir_read_name(folder));) {
        g_autofree char *inner = g_build_filename(path, name, NULL);
        int64_t own = newest_file(root, inner, depth + 1);

        time = MAX(time, own);
    }
    return time;
}

int64_t
certificate_date_of_path(const char *path)
{
    g_autofree char *root = g_canonicalize_filename(path, NULL);

    return newest_file(root, root, 0);
}

/* Looks below @parent, whose entries end before @limit in a sound @index. */
static int64_t
newest_entry(int64_t latest, const char *index, uint64_t limit,
             const ImageEntry *parent)
{
    uint64_t end = MIN(parent->offset + parent->size, limit);
    int64_t time = 0;

    for (uint64_t at = parent->offset; at < end && end - at > sizeof *parent;) {
        const ImageEntry *entry = (const void *)(index + at);
        int64_t own = entry->modified_seconds;

        if (entry->entry_size <= sizeof *entry ||
            entry->entry_size > end - at) {
            break;
        }
        time = MAX(time, own <= latest ? own - own % DAY + DAY : 0);
        own = S_ISDIR(entry->mode)
                  ? newest_entry(latest, index, parent->offset, entry)
                  : 0;
        time = MAX(time, own);
        at += entry->entry_size;
    }
    return time;
}

int64_t
certificate_date_of_image(const char *folder)
{
    g_autofree char *path = g_build_filename(folder, IMAGE_INDEX_FILE, NULL);
    g_autoptr(GMappedFile) file = g_mapped_file_new(path, FALSE, NULL);
    size_t size = file != NULL ? g_mapped_file_get_length(file) : 0;
    const void *index =
        size > sizeof(ImageEntry) ? g_mapped_file_get_contents(file) : NULL;
    /* The clock of the machine that built the image may be ahead. */
    int64_t latest = (int64_t)(real_clock_date() / 1000000000) + DAY;

    return index != NULL ? newest_entry(latest, index, size, index) : 0;
}
