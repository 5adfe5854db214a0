/* SPDX-License-Identifier: Apache-2.0 */
/* The tools are those that people packed their files with. */
#include "sim/history/unpacked.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

/* A stream of zstd may begin with a skippable frame, which has one of 16 magic
 * numbers (RFC 8878, 3.1.2). pzstd(1) writes such frames. */
static const struct {
    unsigned char magic[4];
    unsigned size;
    unsigned char ignored; /* bits of the first byte */
    const char *tool;
} packings[] = {
    {{0x1f, 0x8b}, 2, 0, "gzip"},
    {{0x28, 0xb5, 0x2f, 0xfd}, 4, 0, "zstd"},
    {{0x50, 0x2a, 0x4d, 0x18}, 4, 0x0f, "zstd"},
};

/* Reads the first bytes and leaves them in the file, pipe or socket. */
static ssize_t
peek(int file, void *start, size_t size)
{
    off_t at = lseek(file, 0, SEEK_CUR);
    ssize_t got = -1;
    int ends[2];

    if (at >= 0) {
        return pread(file, start, size, at);
    }
    if (pipe2(ends, O_CLOEXEC) == 0) {
        got = tee(file, ends[1], size, 0);
        got = got > 0 ? read(ends[0], start, (size_t)got) : got;
        close(ends[0]);
        close(ends[1]);
    }
    return got >= 0 ? got : recv(file, start, size, MSG_PEEK);
}

static const char *
tool_for(int file)
{
    unsigned char start[4] = {0};
    ssize_t size = peek(file, start, sizeof start);

    for (unsigned i = 0; i < G_N_ELEMENTS(packings); i++) {
        if (size >= (ssize_t)packings[i].size &&
            (start[0] & ~packings[i].ignored) == packings[i].magic[0] &&
            memcmp(start + 1, packings[i].magic + 1, packings[i].size - 1) ==
                0) {
            return packings[i].tool;
        }
    }
    return NULL;
}

bool
unpacked_open(const char *path, const char *name, Unpacked *out, GError **error)
{
    int file = strcmp(path, "-") == 0
                   ? fcntl(STDIN_FILENO, F_DUPFD_CLOEXEC, STDERR_FILENO + 1)
                   : open(path, O_RDONLY | O_CLOEXEC);
    int inside = file;
    GError *reason = NULL;

    *out = (Unpacked){0};
    if (file < 0) {
        g_set_error(error, G_FILE_ERROR, (gint)g_file_error_from_errno(errno),
                    "%s: cannot read: %s", name, g_strerror(errno));
        return false;
    }
    out->tool = tool_for(file);
    if (out->tool != NULL) {
        const char *const argv[] = {out->tool, "-dc", NULL};
        /* Options in GZIP could change what gzip prints. */
        g_auto(GStrv) environment = g_environ_unsetenv(g_get_environ(), "GZIP");
        bool good = g_spawn_async_with_pipes_and_fds(
            NULL, argv, (const char *const *)environment,
            G_SPAWN_SEARCH_PATH | G_SPAWN_DO_NOT_REAP_CHILD |
                G_SPAWN_CLOEXEC_PIPES | G_SPAWN_STDERR_TO_DEV_NULL,
            NULL, NULL, file, -1, -1, NULL, NULL, 0, &out->process, NULL,
            &inside, NULL, &reason);

        close(file);
        if (!good) {
            g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_FAILED,
                        "%s: cannot unpack: %s", name, reason->message);
            g_error_free(reason);
            return false;
        }
    }
    out->file = fdopen(inside, "r");
    if (out->file == NULL) {
        g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_IO, "%s: cannot read: %s",
                    name, g_strerror(errno));
        close(inside);
        return false;
    }
    return true;
}

bool
unpacked_close(Unpacked *unpacked)
{
    int status = unpacked->tool != NULL ? -1 : 0; /* stays if waitpid() fails */

    fclose(unpacked->file);
    unpacked->file = NULL;
    if (unpacked->tool != NULL) {
        while (waitpid(unpacked->process, &status, 0) < 0 && errno == EINTR) {
        }
    }
    return status == 0;
}
