/* SPDX-License-Identifier: Apache-2.0 */
/* Shared by live.c, live_children.c, live_effects.c, live_events.c and
 * live_monitor.c. No other file includes it. */
#ifndef SEEDBED_LIVE_PRIVATE_H
#define SEEDBED_LIVE_PRIVATE_H

#include <time.h>
#include <uv.h>

#include "nodes/live/live.h"
#include "nodes/live/backup/live_backup_server.h"
#include "nodes/live/disk/live_disk.h"
#include "nodes/live/live_leader.h"
#include "nodes/live/live_monitor.h"
#include "nodes/live/network/live_receive_buffers.h"
#include "nodes/live/network/live_network.h"
#include "nodes/live/network/live_permits.h"
#include "nodes/live/live_notify.h"
#include "nodes/live/live_poll.h"
#include "nodes/live/live_reload.h"
#include "nodes/live/live_timer.h"
#include "nodes/live/live_wait.h"

/* The monotonic clock of the node. It goes on while the machine is suspended;
 * otherwise a promise that ends after some time, such as the lease of a leader,
 * would last longer at this node than elsewhere. */
#define NODE_CLOCK CLOCK_BOOTTIME

typedef struct Live {
    const LiveConfig *config; /* as it is now */
    LivePeers peers;
    LivePermits permits;
    LiveReload *reload;
    const NodeProgram *program;
    void *node;
    NodeTraits traits;
    Effects fx;
    uint64_t dice_key;
    uint64_t dice_counter;
    LiveDisk *disk;
    const char *user_file; /* see NodeSetup */
    LiveFolders *folders;
    LiveNetwork *net;
    LiveMemory memory;
    LiveTimers *timers;
    LiveWait *wait;
    GArray *later;  /* Input: LINK that came while effects were carried out */
    GQueue own;     /* Input: datagrams that the node has sent to itself */
    unsigned asked; /* READs and SYNCs that the disk has not answered yet */
    bool busy;      /* carrying out effects */
    bool joined;    /* others can hear of this node */
    bool stated_ready; /* the program has stated PROBE_READY */
    bool ready;        /* systemd was told */
    bool stopping;
    bool halted;
    bool acted;    /* it has done more than read its files */
    SimTime now;   /* of this step */
    InputKind got; /* the input of this step */
    int code;
    SimTime armed; /* deadline of timer_fd */
    int timer_fd;
    int disk_fd; /* readable when the disk has answers */
    uv_loop_t loop;
    uv_poll_t timer_poll;
    uv_poll_t disk_poll;
    uv_prepare_t prepare;
    uv_idle_t awake; /* while it is active, the loop does not sleep */
    LivePoll poll;
    uv_signal_t signals[3];
    uv_timer_t stop_timer;
    LiveLeader leader;
    LiveMonitor monitor;
    LiveNotify notify;
    LiveBackupServer backup;
    bool original; /* the folder is no copy, or the node has caught up since */
    NodeSet members;      /* as the program last stated them */
    GHashTable *children; /* by token */
    uint64_t file_limit;  /* of open files, for the children */
} Live;

SimTime live_clock_ns(clockid_t clock);
/* Returns NODE_CLOCK as the program sees it: 0 at INPUT_START, as in a
 * simulation, and also before. */
SimTime live_now(void);
/* Returns what NODE_CLOCK shows when live_now() shows @at. */
SimTime live_on_node_clock(SimTime at);
/* Starts the network. The first start of a node waits with it until a SYNC is
 * done, or the program wants nothing from the disk. It counts from then on: if
 * it ends before, the node has promised nothing to anybody, and the next start
 * is the first one again. Returns false if the node cannot go on. */
bool live_join(Live *live);
/* Ends the loop. Returns false if it has ended already: only the first reason
 * counts. */
bool live_end(Live *live, int code);
/* Gives @input to the program of @user, a Live. An input that an effect causes
 * at once waits until the other effects are carried out. */
void live_deliver(void *user, Input *input);

/* Carries out an effect that waits for no SYNC any more. */
void live_effects_apply(Live *live, const Effect *effect);

/* Child processes. They need a main() that calls live_keeper_main(). */
void live_children_init(Live *live);
void live_children_spawn(Live *live, const Effect *effect);
void live_children_signal(Live *live, const Effect *effect);
/* Kills all children, and does not wait for them. */
void live_children_close(Live *live);

/* Begins to watch the disk, the clock and signals. */
void live_events_init(Live *live);
/* Wakes the loop of @user, a Live. The threads of the disk call it. */
void live_events_wake(void *user);

#endif
