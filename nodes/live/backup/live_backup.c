/* SPDX-License-Identifier: Apache-2.0 */
/* The command --backup: asks the node, and copies the files that it names. */
#include "config.h"

#include "nodes/live/backup/live_backup.h"

#include <errno.h>
#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>

#include "nodes/live/backup/live_backup_file.h"
#include "nodes/live/backup/live_backup_server.h"
#include "nodes/live/util/live_text_file.h"
#include "nodes/raft/raft_snapshot.h"

/* For an answer of the node. Its snapshot may take any time. */
#define PATIENCE_S 30
#define RETRY_MS   20

#define FAIL live_backup_file_fail

/* Connects @fd. Any user can listen on an abstract socket, so this checks that
 * the other side could write the folder. */
static bool
dial(const char *directory, int fd, GError **error)
{
    struct timeval patience = {.tv_sec = PATIENCE_S};
    struct sockaddr_un address;
    socklen_t size = live_backup_server_address(directory, &address);
    g_autofree char *list = g_build_filename(directory, "DURABLE", NULL);
    struct stat status;
    struct ucred node;

    setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience);
    setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof patience);
    return (size > 0 && connect(fd, (struct sockaddr *)&address, size) == 0 &&
            getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &node,
                       &(socklen_t){sizeof node}) == 0 &&
            stat(list, &status) == 0 && node.uid == status.st_uid) ||
           FAIL(error,
                "no node of this release runs in the folder %s; start it, or "
                "use another node",
                directory);
}

/* Returns the lines of the answer, or NULL. The caller frees them. */
static char **
receive(int fd)
{
    g_autoptr(GString) text = g_string_new("\n");
    char piece[4096];

    while (!g_str_has_suffix(text->str + MAX(text->len, 2) - 2, "\n\n")) {
        /* Another answer may follow a short one, and must stay unread. */
        ssize_t count = read(fd, piece, text->len < 64 ? 1 : sizeof piece);

        if (count <= 0) {
            return NULL;
        }
        g_string_append_len(text, piece, count);
    }
    return g_strsplit(g_strstrip(text->str), "\n", -1);
}

/* Adds the first @size bytes of the file @name, or all if it has fewer. */
static bool
add_file(LiveBackup *backup, const char *directory, const char *name,
         size_t size, GError **error)
{
    g_autofree char *path = g_build_filename(directory, name, NULL);
    LiveBackupPart part = {0};

    g_strlcpy(part.name, name, sizeof part.name);
    if (!live_backup_file_map(backup, path, &part.bytes, error)) {
        return false;
    }
    part.bytes.size = MIN(part.bytes.size, size);
    g_array_append_val(backup->parts, part);
    return true;
}

/* Waits for a snapshot with at least @index, while @fd is silent. */
static bool
add_snapshot(LiveBackup *backup, const char *directory, uint64_t index, int fd,
             GError **error)
{
    g_auto(GStrv) lines = NULL;

    do {
        g_autoptr(GDir) files = g_dir_open(directory, 0, error);
        const char *name;
        uint64_t found;

        if (files == NULL) {
            return false;
        }
        while ((name = g_dir_read_name(files)) != NULL) {
            if (raft_snapshot_parse_name(name, &found) && found >= index &&
                add_file(backup, directory, name, SIZE_MAX, NULL)) {
                return true;
            }
        }
    } while (poll(&(struct pollfd){fd, POLLIN, 0}, 1, RETRY_MS) == 0);
    lines = receive(fd);
    return FAIL(error, "%s",
                lines != NULL && g_strv_length(lines) == 1 &&
                        g_str_has_prefix(*lines, "never ")
                    ? *lines + strlen("never ")
                    : "the node ended before its snapshot was complete");
}

/* Asks once. Sets @again if it fails, and a later attempt may succeed. */
static bool
collect(LiveBackup *backup, const char *directory, int fd, bool *again,
        GError **error)
{
    g_auto(GStrv) lines = NULL;

    *again = false;
    if (!dial(directory, fd, error)) {
        return false;
    }
    if ((lines = receive(fd)) == NULL) {
        return FAIL(error,
                    "the node does not answer: it is stalled or cut off");
    }
    for (char **line = lines; *line != NULL; line++) {
        char *rest = *line + strcspn(*line, " ");

        if (*rest == ' ') {
            *rest++ = '\0';
        }
        *again = strcmp(*line, "never") != 0;
        if (!*again || strcmp(*line, "later") == 0) {
            return FAIL(error, "%s", rest);
        }
        if (g_str_has_prefix(*line, "raft-")) {
            *again = false;
            return FAIL(error, "the program was built with an older release");
        }
        if (strcmp(*line, "snapshot") == 0) {
            *again = false;
            return add_snapshot(backup, directory,
                                g_ascii_strtoull(rest, NULL, 10), fd, error);
        }
        /* The program may have removed the file since. */
        if (!add_file(backup, directory, *line,
                      g_ascii_strtoull(rest, NULL, 10), error)) {
            return false;
        }
    }
    return true;
}

static bool
is_intact(const LiveBackupPart *part, const char *directory, GError **error)
{
    RaftSnapshotView view;
    uint64_t index;

    return !raft_snapshot_parse_name(part->name, &index) ||
           raft_snapshot_parse(part->bytes, &view) ||
           FAIL(error, "%s/%s is damaged; use another node", directory,
                part->name);
}

bool
live_backup(const LiveConfig *config, GError **error)
{
    gint64 until = g_get_monotonic_time() + PATIENCE_S * G_TIME_SPAN_SECOND;
    g_autofree char *path = g_build_filename(config->data, "PROGRAM", NULL);
    g_autoptr(LiveBackup) backup = live_backup_file_new();
    bool good = false, again = true;
    struct stat status;

    if (config->backup[0] == '-') {
        return FAIL(error, "found '%s', expected the name of a new file",
                    config->backup);
    }
    if (stat(config->data, &status) != 0) {
        g_autofree char *whole = g_canonicalize_filename(config->data, NULL);

        return FAIL(error, "cannot find the node's folder %s", whole);
    }
    if (lstat(config->backup, &status) == 0) {
        return FAIL(error, "%s exists; name a new file", config->backup);
    }
    if (config->label[0] == '\0') {
        return FAIL(error, "the program has no replicated services");
    }
    if ((backup->label = live_lines_load(path, false, error)) == NULL) {
        return false;
    }
    g_strchomp(backup->label);
    while (!good && again) {
        int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);

        g_clear_error(error);
        g_array_set_size(backup->parts, 0);
        g_ptr_array_set_size(backup->mappings, 0);
        good = collect(backup, config->data, fd, &again, error);
        close(fd);
        again = again && g_get_monotonic_time() < until;
        g_usleep(!good && again ? RETRY_MS * 1000 : 0);
    }
    for (guint i = 0; good && i < backup->parts->len; i++) {
        good = is_intact(&g_array_index(backup->parts, LiveBackupPart, i),
                         config->data, error);
    }
    return good && live_backup_file_write(backup, config->backup, error);
}
