/* SPDX-License-Identifier: Apache-2.0 */
/* Text files with a checksum at the end of each line: ` =` and 16 hexadecimal
 * digits. */
#include "nodes/live/util/live_text_file.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <unistd.h>

#include "nodes/hash.h"
#include "nodes/live/util/live_log.h"
#include "nodes/live/util/live_sync.h"

#define CHECKSUM_SIZE 18u

static void
print_checksum(const char *line, size_t size, unsigned following,
               char out[CHECKSUM_SIZE + 1])
{
    g_snprintf(out, CHECKSUM_SIZE + 1, " =%016llx",
               (unsigned long long)hash_bytes(line, size, following));
}

/* Cuts the checksums off all lines. Returns false if one is wrong. Earlier
 * versions wrote none, but a line that lost its own was cut. */
static bool
check_lines(char **lines, bool editable)
{
    unsigned following = 0, bare = 0;

    for (unsigned i = g_strv_length(lines); i-- > 0;) {
        char *checksum = g_strrstr(g_strchomp(lines[i]), " =");
        char right[CHECKSUM_SIZE + 1];

        if (lines[i][0] == '\0') {
            continue;
        }
        if (checksum == NULL) {
            bare++;
        } else {
            print_checksum(lines[i], (size_t)(checksum - lines[i]),
                           editable ? 0 : following, right);
            if (strcmp(checksum, right) != 0) {
                return false;
            }
            *checksum = '\0';
        }
        following++;
    }
    return editable || bare == 0 || bare == following;
}

char *
live_lines_unseal(const char *text, gsize size, bool editable)
{
    g_auto(GStrv) lines = g_strsplit(text, "\n", -1);

    return strlen(text) == size && (size > 0 || editable) &&
                   check_lines(lines, editable)
               ? g_strjoinv("\n", lines)
               : NULL;
}

char *
live_lines_load(const char *path, bool editable, GError **error)
{
    g_autofree char *text = NULL;
    GError *cause = NULL;
    char *lines;
    gsize size;

    if (!g_file_get_contents(path, &text, &size, &cause)) {
        if (g_error_matches(cause, G_FILE_ERROR, G_FILE_ERROR_NOENT)) {
            g_error_free(cause);
            return g_strdup("");
        }
        g_propagate_error(error, cause);
        return NULL;
    }
    if (size == 0 && editable) {
        live_log_warning(
            "%s is empty; this node learns its content from its peers", path);
    }
    /* A line that was cut before its checksum also lacks its newline. */
    lines = size == 0 || text[size - 1] == '\n'
                ? live_lines_unseal(text, size, editable)
                : NULL;
    if (lines == NULL) {
        g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_INVAL,
                    "%s was damaged or cut; see LOST DATA in seedbed-node(1)",
                    path);
    }
    return lines;
}

GString *
live_lines_seal(const char *text, bool editable)
{
    GString *out = g_string_new(NULL);
    g_auto(GStrv) lines = g_strsplit(text, "\n", -1);
    unsigned count = MAX(g_strv_length(lines), 1) - 1; /* the last is empty */

    for (unsigned i = 0; i < count; i++) {
        char checksum[CHECKSUM_SIZE + 1];

        print_checksum(lines[i], strlen(lines[i]), editable ? 0 : count - 1 - i,
                       checksum);
        g_string_append_printf(out, "%s%s\n", lines[i], checksum);
    }
    return out;
}

/* Gives the file at @path the @content durably. NULL removes the file. */
static bool
change_file(const char *path, const GString *content, GError **error)
{
    g_autofree char *directory = g_path_get_dirname(path);
    g_autofree char *name = g_path_get_basename(path);
    int folder = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    bool good = false;

    if (folder >= 0 && content != NULL) {
        int fd = live_sync_replace(folder, name, content->str, content->len);

        good = fd >= 0 && close(fd) == 0;
    } else if (folder >= 0) {
        good = unlinkat(folder, name, 0) == 0 && live_sync_folder(folder);
    }
    if (!good) {
        g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_FAILED,
                    "cannot %s %s: %s", content != NULL ? "write" : "remove",
                    path, g_strerror(errno));
    }
    if (folder >= 0) {
        close(folder);
    }
    return good;
}

bool
live_lines_store(const char *path, bool editable, const GString *text,
                 GError **error)
{
    g_autoptr(GString) out = live_lines_seal(text->str, editable);
    g_autofree char *before = NULL;

    if (g_file_get_contents(path, &before, NULL, NULL)
            ? strcmp(before, out->str) == 0
            : out->len == 0) {
        return true;
    }
    return change_file(path, out, error);
}

/* The write of live_lines_try_store(). */
static struct {
    GAsyncQueue *ended; /* NULL: the wait has no limit */
    GThread *thread;    /* NULL: no write is under way */
    char *path;
    GString *text;
    bool editable, good;
    unsigned late; /* writes in a row that took too long */
} job;

static void *
run_job(G_GNUC_UNUSED void *unused)
{
    job.good = live_lines_store(job.path, job.editable, job.text, NULL);
    g_free(job.path);
    g_string_free(job.text, TRUE);
    g_async_queue_push(job.ended, &job);
    return NULL;
}

static bool
job_ends_within(guint64 microseconds)
{
    if (job.thread != NULL &&
        g_async_queue_timeout_pop(job.ended, microseconds) != NULL) {
        g_thread_join(g_steal_pointer(&job.thread));
    }
    return job.thread == NULL;
}

void
live_lines_limit_wait(void)
{
    job.ended = job.ended ?: g_async_queue_new();
}

bool
live_lines_try_store(const char *path, bool editable, const GString *text,
                     GError **error)
{
    if (job.ended == NULL || error != NULL) {
        return live_lines_store(path, editable, text, error);
    }
    if (!job_ends_within(0)) {
        return false;
    }
    job.path = g_strdup(path);
    job.text = g_string_new(text->str);
    job.editable = editable;
    job.thread = g_thread_try_new("store", run_job, NULL, NULL);
    if (job.thread == NULL) {
        run_job(NULL);
        g_async_queue_pop(job.ended);
    }
    /* The wait grows, so that a disk that is only slow succeeds in the end. */
    if (!job_ends_within((guint64)G_USEC_PER_SEC / 4 << job.late)) {
        job.late++;
        return false;
    }
    job.late = 0;
    return job.good;
}

bool
live_lines_remove(const char *path, GError **error)
{
    return (access(path, F_OK) != 0 && errno == ENOENT) ||
           change_file(path, NULL, error);
}
