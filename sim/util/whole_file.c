/* SPDX-License-Identifier: Apache-2.0 */
/* The temporary name contains the process number, so that two runs don't write
 * to the same file. */
#include "sim/util/whole_file.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sim/util/own_files.h"

#define PARTIAL ".%ld.partial"

struct WholeFile {
    char *path;    /* after following symbolic links */
    char *partial; /* NULL: a device or a pipe, which is written directly */
    FILE *stream;
};

/* A file in WHOLE_FILE_LATER. */
typedef struct Later {
    char *name;
    GString *bytes;
} Later;

static const char *settled;

static char *behind_links(const char *path);
static bool is_special(const char *path);

static ssize_t
write_later(void *cookie, const char *bytes, size_t size)
{
    if (settled == NULL || settled[0] != '\0') {
        g_string_append_len(((Later *)cookie)->bytes, bytes, (gssize)size);
    }
    return (ssize_t)size;
}

static int
close_later(void *cookie)
{
    g_autofree Later *later = cookie;
    g_autofree char *name = later->name;
    g_autofree char *path = g_build_filename(settled ?: "", name, NULL);
    g_autoptr(GString) bytes = later->bytes;

    return settled == NULL || settled[0] == '\0' ||
                   g_file_set_contents(path, bytes->str, (gssize)bytes->len,
                                       NULL)
               ? 0
               : EOF;
}

void
whole_file_settle(const char *folder)
{
    settled = folder;
}

FILE *
whole_file_open(const char *path)
{
    Later *later;

    if (!g_str_has_prefix(path, WHOLE_FILE_LATER)) {
        return fopen(path, "wbe");
    }
    later = g_new(Later, 1);
    *later = (Later){g_path_get_basename(path), g_string_new(NULL)};
    return fopencookie(
        later, "w",
        (cookie_io_functions_t){.write = write_later, .close = close_later});
}

bool
whole_file_write(const char *path, const void *data, size_t size,
                 GError **error)
{
    WholeFile *file = whole_file_new(path, error);

    if (file == NULL) {
        return false;
    }
    if (fwrite(data, 1, size, file->stream) != size ||
        fflush(file->stream) != 0 ||
        (file->partial != NULL && fdatasync(fileno(file->stream)) != 0)) {
        int reason = errno;

        g_set_error(error, G_FILE_ERROR, (gint)g_file_error_from_errno(reason),
                    "%s: cannot write: %s", path, g_strerror(reason));
        whole_file_free(file);
        return false;
    }
    return whole_file_finish(file, error);
}

FILE *
whole_file_stream(WholeFile *file)
{
    return file->stream;
}

bool
whole_file_finish(WholeFile *file, GError **error)
{
    bool bad = ferror(file->stream) != 0;

    bad = fclose(file->stream) != 0 || bad;
    file->stream = NULL;
    bad = bad || (file->partial != NULL &&
                  (!own_files_replace(file->partial, file->path) ||
                   rename(file->partial, file->path) != 0));
    if (bad) {
        int reason = errno;

        g_set_error(error, G_FILE_ERROR, (gint)g_file_error_from_errno(reason),
                    "%s: cannot write: %s", file->path, g_strerror(reason));
    }
    whole_file_free(file);
    return !bad;
}

WholeFile *
whole_file_new(const char *path, GError **error)
{
    WholeFile *file = g_new0(WholeFile, 1);

    file->path = behind_links(path);
    if (!is_special(file->path) && !g_str_has_prefix(path, WHOLE_FILE_LATER)) {
        file->partial =
            g_strdup_printf("%s" PARTIAL, file->path, (long)getpid());
    }
    file->stream = whole_file_open(file->partial ?: file->path);
    if (file->stream == NULL) {
        int reason = errno;

        g_set_error(error, G_FILE_ERROR, (gint)g_file_error_from_errno(reason),
                    "%s: cannot create: %s", path, g_strerror(reason));
        whole_file_free(file);
        return NULL;
    }
    return file;
}

/* Follows symbolic links, because a user who gives a link wants to replace its
 * target. The caller owns the path. */
static char *
behind_links(const char *path)
{
    char *real = realpath(path, NULL);
    char *copy = g_strdup(real != NULL ? real : path);

    free(real);
    return copy;
}

/* Returns true if the path exists and cannot be replaced by a file, such as
 * /dev/null or a pipe. */
static bool
is_special(const char *path)
{
    struct stat about;

    return stat(path, &about) == 0 && !S_ISREG(about.st_mode) &&
           !S_ISDIR(about.st_mode);
}

void
whole_file_free(WholeFile *file)
{
    if (file == NULL) {
        return;
    }
    if (file->stream != NULL) {
        (void)fclose(file->stream);
    }
    if (file->partial != NULL) {
        (void)unlink(file->partial);
    }
    g_free(file->path);
    g_free(file->partial);
    g_free(file);
}

void
whole_file_bury(const char *folder, pid_t process)
{
    g_autofree char *ending = g_strdup_printf(PARTIAL, (long)process);
    g_autoptr(GDir) entries = g_dir_open(folder, 0, NULL);
    const char *name;

    while (entries != NULL && (name = g_dir_read_name(entries)) != NULL) {
        if (g_str_has_suffix(name, ending)) {
            g_autofree char *path = g_build_filename(folder, name, NULL);

            (void)unlink(path);
        }
    }
}
