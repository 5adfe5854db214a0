/* SPDX-License-Identifier: Apache-2.0 */
/* The command --restore. The folder gets no identity of a cluster: the first
 * leader draws one, as in any new cluster. Until then, LiveOrigin.word keeps
 * founders with another backup or attempt away. */
#include "config.h"

#include "nodes/live/backup/live_backup.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "nodes/live/backup/live_backup_file.h"
#include "nodes/live/identity/live_lost_data.h"
#include "nodes/live/identity/live_membership.h"
#include "nodes/live/identity/live_program_label.h"
#include "nodes/live/util/live_sync.h"
#include "nodes/live/util/live_text_file.h"
#include "nodes/raft/raft_snapshot.h"

/* This file exists while the folder is incomplete. */
#define UNFINISHED "RESTORING"

#define FAIL live_backup_file_fail

bool
live_restore_is_whole(const LiveConfig *config, GError **error)
{
    g_autofree char *path = g_build_filename(config->data, UNFINISHED, NULL);

    return !g_file_test(path, G_FILE_TEST_EXISTS) ||
           FAIL(error,
                "the folder %s is not fully restored; run --restore again, or "
                "remove it",
                config->data);
}

/* A program halts at once if the names of the files do not fit its settings. */
static bool
try_names(const LiveBackup *backup, const NodeProgram *program, void *node,
          GError **error)
{
    FileInfo *files = g_new0(FileInfo, backup->parts->len + 1);
    Input input = {.kind = INPUT_START,
                   .start = {1, files, backup->parts->len}};
    bool good = true;
    Effects fx;

    for (guint i = 0; i < backup->parts->len; i++) {
        const LiveBackupPart *part =
            &g_array_index(backup->parts, LiveBackupPart, i);

        g_strlcpy(files[i].name, part->name, sizeof files[i].name);
        files[i].size = part->bytes.size;
    }
    effects_init(&fx);
    program->step(node, &input, &fx);
    for (unsigned i = 0; good && i < fx.count; i++) {
        const Effect *effect = &fx.items[i];

        if (effect->kind == EFFECT_HALT && effect->part_count > 0) {
            good = FAIL(error, "%.*s", (int)effect->parts[0].size,
                        (const char *)effect->parts[0].data);
        }
    }
    effects_clear(&fx);
    g_free(files);
    return good;
}

static bool
fits(const LiveBackup *backup, const LiveConfig *config, GError **error)
{
    g_autofree char *found = live_program_words(backup->label);
    g_autofree char *wanted = live_program_words(config->label);

    if (config->label[0] == '\0' || strcmp(backup->label, config->label) != 0) {
        return FAIL(error, "%s is a backup of %s, but this node runs %s",
                    config->backup, found, wanted);
    }
    return true;
}

/* Leaves only the file UNFINISHED in the folder. Files are removed only if an
 * interrupted restore has made them. */
static bool
claim(const LiveConfig *config, int folder, GError **error)
{
    g_autoptr(GDir) files = g_dir_open(config->data, 0, error);
    bool resumes = !live_restore_is_whole(config, NULL);
    struct stat status;
    const char *name;
    int fd;

    if (files == NULL) {
        return false;
    }
    if (geteuid() == 0 && fstat(folder, &status) == 0 && status.st_uid != 0) {
        return FAIL(error,
                    "the folder %s belongs to uid %u, who could not read the "
                    "files of root; run --restore as that user",
                    config->data, status.st_uid);
    }
    if (flock(folder, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK) {
        return FAIL(error, "the folder %s is in use", config->data);
    }
    while ((name = g_dir_read_name(files)) != NULL) {
        if (!g_strv_contains(
                (const char *[]){UNFINISHED, "FOUND", "lost+found", NULL},
                name) &&
            (!resumes || unlinkat(folder, name, 0) != 0)) {
            return FAIL(error,
                        "the folder %s is not empty; a backup begins a new "
                        "cluster, so give all its founders new folders",
                        config->data);
        }
    }
    fd = openat(folder, UNFINISHED, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
    return (fd >= 0 && close(fd) == 0 && live_sync_folder(folder)) ||
           FAIL(error, "cannot write in %s: %s", config->data,
                g_strerror(errno));
}

static bool
write_part(const LiveConfig *config, int folder, LiveBackupPart part,
           GError **error)
{
    Slice pieces[3] = {part.bytes};
    RaftRestored restored;
    uint64_t index;
    bool good;
    int fd;

    if (raft_snapshot_parse_name(part.name, &index)) {
        if (!raft_snapshot_for_restore(part.bytes, live_config_founders(config),
                                       MAX(config->attempt, 1), &restored)) {
            return FAIL(error, "the snapshot in %s cannot be used",
                        config->backup);
        }
        raft_snapshot_name(part.name, restored.index);
        memcpy(pieces, restored.pieces, sizeof pieces);
    }
    fd = openat(folder, part.name, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC,
                0600);
    good = fd >= 0;
    for (unsigned i = 0; good && i < G_N_ELEMENTS(pieces); i++) {
        good = live_backup_file_put(fd, pieces[i]);
    }
    good = (good && live_sync_file(fd)) ||
           FAIL(error, "cannot write %s/%s: %s", config->data, part.name,
                g_strerror(errno));
    if (fd >= 0) {
        close(fd);
    }
    return good;
}

static bool
write_origin(const LiveConfig *config, uint64_t checksum, GError **error)
{
    LiveFolders *folders =
        live_folders_open(config->data, config->self, config->node_count,
                          config->founders, error);
    LiveMembership membership;

    if (folders == NULL) {
        return false;
    }
    live_folders_free(folders);
    if (!live_membership_of(config, &membership, error)) {
        return false;
    }
    membership.origin.word = MAX(checksum, 1);
    return live_membership_store(config->data, &membership, error);
}

bool
live_restore(const LiveConfig *config, const NodeProgram *program, void *node,
             GError **error)
{
    g_autofree char *mark = g_build_filename(config->data, UNFINISHED, NULL);
    g_autoptr(LiveBackup) backup = live_backup_file_new();
    /* A witness gets what it needs from the first leader. */
    bool witness = node_set_has(&config->witnesses, config->self);
    bool good;
    int folder;

    if (config->self > live_config_founders(config)) {
        return FAIL(error,
                    "node %u is not a founder; start it without --restore",
                    config->self);
    }
    if (!live_sync_make_folder(config->data, error)) {
        return false;
    }
    folder = open(config->data, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    /* The mark comes first, so that no failure lets the node start empty. */
    good = claim(config, folder, error) &&
           live_backup_file_read(backup, config->backup, error) &&
           fits(backup, config, error) &&
           try_names(backup, program, node, error) &&
           live_program_claim(config, error);
    for (guint i = 0; good && !witness && i < backup->parts->len; i++) {
        good =
            write_part(config, folder,
                       g_array_index(backup->parts, LiveBackupPart, i), error);
    }
    good = good &&
           write_origin(config, backup->checksum + MAX(config->attempt, 1),
                        error) &&
           live_lines_remove(mark, error);
    if (folder >= 0) {
        close(folder);
    }
    return good;
}
