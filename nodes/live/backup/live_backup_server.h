/* SPDX-License-Identifier: Apache-2.0 */
/* The side of a running node in a backup. The command reads the files itself,
 * so the node only says which. It listens on an abstract Unix socket that is
 * named after its folder, and talks only to its own user and to root.
 *
 * A connection is the question. The answer ends with an empty line:
 *
 *   snapshot INDEX   take a snapshot of Raft with at least this index; the node
 *                    writes one, and keeps the connection open
 *   NAME SIZE        for each file of a program without Raft, at one moment
 *   later TEXT       ask again
 *   never TEXT       give up; this may also follow the answer `snapshot` */
#ifndef SEEDBED_LIVE_BACKUP_SERVER_H
#define SEEDBED_LIVE_BACKUP_SERVER_H

#include <sys/un.h>
#include <uv.h>

#include "nodes/live/config/live_config.h"
#include "nodes/live/disk/live_disk.h"
#include "nodes/live/network/live_permits.h"
#include "nodes/raft/raft_live.h"

typedef struct LiveBackupServer {
    const LiveConfig *config; /* NULL until it listens */
    LiveDisk *disk;
    LivePermits *permits;
    /* Passes a note to Raft. Returns false if the program has no Raft. */
    bool (*ask)(void *user, RaftNote note);
    void *user;
    int listener;
    int client;      /* -1: none; there is one at a time */
    uint64_t serial; /* counts the clients */
    pid_t logged;    /* the last client in the log; it may ask many times */
    uv_poll_t poll;
} LiveBackupServer;

/* Begins to listen, or logs why it cannot. The caller has set the first five
 * members of @server. */
void live_backup_server_open(LiveBackupServer *server, uv_loop_t *loop);
/* Call it after the loop has closed its handles. @server may be all zero. */
void live_backup_server_close(LiveBackupServer *server);
/* Takes Raft's answer to RAFT_NOTE_BACKUP. */
void live_backup_server_answer(LiveBackupServer *server, RaftNote note);

/* Sets @address to that of the node in @directory. Returns its size, or 0 and
 * sets errno if the folder cannot be found. */
socklen_t live_backup_server_address(const char *directory,
                                     struct sockaddr_un *address);

#endif
