/* SPDX-License-Identifier: Apache-2.0 */
/* Answers the command --backup. */
#include "config.h"

#include "nodes/live/backup/live_backup_server.h"

#include <errno.h>
#include <inttypes.h>
#include <sys/stat.h>
#include <unistd.h>

#include "nodes/live/backup/live_backup_file.h"
#include "nodes/live/network/live_unix.h"
#include "nodes/live/util/live_log.h"

socklen_t
live_backup_server_address(const char *directory, struct sockaddr_un *address)
{
    struct stat status;

    if (stat(directory, &status) != 0) {
        return 0;
    }
    *address = (struct sockaddr_un){.sun_family = AF_UNIX};
    return (socklen_t)offsetof(struct sockaddr_un, sun_path) + 1 +
           (socklen_t)g_snprintf(
               address->sun_path + 1, sizeof address->sun_path - 1,
               "seedbed-backup-%" PRIx64 "-%" PRIx64, (uint64_t)status.st_dev,
               (uint64_t)status.st_ino);
}

static void
say(int fd, const char *line)
{
    g_autofree char *text = g_strconcat(line, "\n\n", NULL);

    send(fd, text, strlen(text), MSG_DONTWAIT | MSG_NOSIGNAL);
}

void
live_backup_server_answer(LiveBackupServer *server, RaftNote note)
{
    g_autofree char *line = g_strdup_printf("snapshot %" PRIu64, note.index);

    if (server->config == NULL || note.serial != server->serial) {
        return;
    }
    say(server->client,
        note.kind == RAFT_NOTE_SNAPSHOT ? line
        : note.kind == RAFT_NOTE_NO_ROOM
            ? "never the node's disk has too little space for a snapshot; "
              "free some, or use another node"
        : note.kind == RAFT_NOTE_NO_LEADER
            ? "later the node reaches no leader with a majority, so its state "
              "may be old"
            : "never the node takes no snapshots: config.snapshot_threshold "
              "is 0, or the broker has no durable topic yet");
}

/* Returns NULL if @caller is served, or else the answer. */
static const char *
refusal(const LiveBackupServer *server, const LiveCaller *caller)
{
    const LiveConfig *config = server->config;
    char byte;

    if (caller->user != 0 && caller->user != geteuid()) {
        live_permits_log(server->permits, caller, "back up", false);
        return "never only the node's user and root may make a backup";
    }
    if (node_set_has(&config->witnesses, config->self)) {
        return "never a witness has no data; use another node";
    }
    return server->client >= 0 &&
                   recv(server->client, &byte, 1, MSG_DONTWAIT) < 0 &&
                   errno == EAGAIN
               ? "later another backup of this node is under way"
               : NULL;
}

static void
on_client(uv_poll_t *poll, G_GNUC_UNUSED int status, G_GNUC_UNUSED int events)
{
    LiveBackupServer *server = poll->data;
    int fd = accept4(server->listener, NULL, NULL, SOCK_CLOEXEC);
    g_autofree LiveCaller *caller = NULL;
    const char *refused;

    if (fd < 0) {
        return;
    }
    caller = live_unix_caller(fd);
    refused = caller != NULL ? refusal(server, caller)
                             : "never the node cannot identify this user";
    if (refused != NULL) {
        say(fd, refused);
        close(fd);
        return;
    }
    if (server->client >= 0) {
        close(server->client);
    }
    server->client = fd;
    /* The id is 0 for a process of another namespace. */
    if (caller->process != server->logged || caller->process == 0) {
        live_permits_log(server->permits, caller, "back up", true);
    }
    server->logged = caller->process;
    if (!server->ask(server->user,
                     (RaftNote){RAFT_NOTE_BACKUP, ++server->serial,
                                live_backup_file_room(server->config->data)})) {
        live_disk_list(server->disk, fd);
        server->client = -1;
    }
}

void
live_backup_server_open(LiveBackupServer *server, uv_loop_t *loop)
{
    struct sockaddr_un address;
    socklen_t size = live_backup_server_address(server->config->data, &address);
    int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);

    server->client = -1;
    server->listener = fd;
    if (fd < 0 || size == 0 ||
        bind(fd, (struct sockaddr *)&address, size) != 0 ||
        listen(fd, 8) != 0) {
        live_log_warning("--backup will not work: cannot listen for it: %s",
                         g_strerror(errno));
        live_backup_server_close(server);
        return;
    }
    uv_poll_init(loop, &server->poll, fd);
    server->poll.data = server;
    uv_poll_start(&server->poll, UV_READABLE, on_client);
}

void
live_backup_server_close(LiveBackupServer *server)
{
    if (server->config != NULL && server->listener >= 0) {
        close(server->listener);
    }
    if (server->config != NULL && server->client >= 0) {
        close(server->client);
    }
    server->config = NULL;
}
