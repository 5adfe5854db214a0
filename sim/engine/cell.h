/* SPDX-License-Identifier: Apache-2.0 */
/* A cell is a host of the virtual world: a node or a client with its program,
 * clock, timers, disk, CPU, streams and outgoing links. Because it has all of
 * its own state, cells can run a window of time independently. Cell 0 is the
 * world, see world.h.
 *
 * A cell never touches the state of another. It emits events instead: they
 * happen at least network.floor later at other cells, and at least 1 ns later
 * at the cell itself. A record of what happened is in cell->out, for the
 * observers. */
#ifndef SEEDBED_CELL_H
#define SEEDBED_CELL_H

#include "netmodel/link.h"
#include "netmodel/partition.h"
#include "nodes/cold.h"
#include "sim/carriers/carrier.h"
#include "sim/disk/disk.h"
#include "sim/engine/clock.h"
#include "sim/engine/queue/queue.h"
#include "sim/engine/record.h"
#include "sim/engine/ways.h"
#include "sim/scenario/scenario.h"

/* Each kind names its payload in Event. Event.flags is the emitting cell. */
typedef enum EventKind {
    /* events of the world */
    EVENT_FAULT = 1,  /* line */
    EVENT_HEAL,       /* line */
    EVENT_FAULT_STEP, /* flapping; with only_leader, rules follow a leader */
    EVENT_END,
    /* events of a cell */
    EVENT_START,         /* with ends_wait, the end of Cell.waits */
    EVENT_SYNCED,        /* disk */
    EVENT_READ,          /* disk */
    EVENT_DATAGRAM,      /* datagram; data = Bytes */
    EVENT_CHUNK,         /* of a stream, see tcp.h; data = Chunk */
    EVENT_STREAM_RETRY,  /* stream */
    EVENT_STREAM_RESET,  /* stream at the receiver, with timed_out */
    EVENT_STREAM_DEAD,   /* stream, with tries; data = peer */
    EVENT_STREAM_ROOM,   /* stream, with has_room */
    EVENT_TIMER,         /* timer */
    EVENT_MEMORY,        /* budget */
    EVENT_CPU,           /* the CPU has done the next input */
    EVENT_STREAM_WINDOW, /* stream, with window */
    EVENT_STOP,          /* process */
    EVENT_STOP_LATE,     /* process: its time to stop is over */
    EVENT_CONFIG,        /* process */
    EVENT_BLOCK,         /* Cell.block_wanted has changed */
    EVENT_CYCLE,         /* of the world; line: a block or upgrade goes on */
    EVENT_CHILD_WAKE,    /* process: the child takes its next steps */
    EVENT_CHILD,         /* process: output or exit of the child */
    EVENT_OBEYED,        /* obeyed: the answer to an order (PROBE_FAULT) */
    EVENT_GONE,          /* see Record.client_gone */
    EVENT_SIGNAL,        /* a fault has changed Cell.processes */
    EVENT_SEGMENT,       /* of a flow, see flow.h; data = Chunk */
    EVENT_SOCKET,        /* stream, with channel */
    EVENT_VISIT,         /* local, for a kernel; data = Bytes, NULL to boot */
    EVENT_VOLUME,        /* as EVENT_VISIT, with boot; from world_volumes.c */
    EVENT_HOST,          /* host: its new byte in Cell.hosts */
    EVENT_BURST,         /* at a downlink: the sender's stream, with size */
    EVENT_BURST_PASSED,  /* at its sender, with the payload of the burst */
} EventKind;

/* The processes of a kernel (Carrier.has_kernel). */
typedef enum CellProcesses {
    CELL_PROCESSES_RUNNING, /* also for a host without a running kernel */
    CELL_PROCESSES_PAUSED,
    CELL_PROCESSES_DYING, /* killed; one may still wait for the disk */
    CELL_PROCESSES_GONE,
} CellProcesses;

/* A timer of the program. If a deadline moves to an earlier time, another event
 * is queued. If it moves to a later time, the queued event is moved when it
 * fires. So a program that postpones its election timer at every message causes
 * no work for the queue. */
typedef struct CellTimer {
    TimerId id;
    SimTime mono_at;   /* set by the program; SIM_NEVER: cancelled */
    SimTime at;        /* true time */
    SimTime queued_at; /* of the earliest event in the queue, or SIM_NEVER */
    uint64_t seq;
    bool retimed; /* a clock fault changed the time of its event */
} CellTimer;

/* An effect that waits for a token. It has copies of everything that the effect
 * borrows. */
typedef struct CellWaiting {
    Token after;
    uint64_t seq;
    Effect effect;
    Bytes *bytes;
    char *names[2];
    Slice *parts; /* SYNC: file names; SPAWN: arguments */
} CellWaiting;

/* A datagram held by a clog or a block. */
typedef struct CellHeld {
    NodeId peer;
    Channel channel;
    uint64_t seq;
    Bytes *bytes;
} CellHeld;

/* A link to one peer, made when it is first used. */
typedef struct CellLink {
    NodeId peer; /* 0 in a common link, see CellLinks */
    Link link;
    LinkStreams streams;
    /* The result of partition_check() at this partition_version(). */
    uint64_t checked;
    PartitionVerdict verdict;
    /* The latest version whose rules were already blamed for a lost or held
     * packet of this link. */
    uint64_t blamed;
    SimTime delay_back; /* of an acknowledgement */
    SimTime ordered_at; /* the arrival of the last datagram that keeps order */
    uint64_t downlink;  /* of the peer, in bytes/s; 0: no limit */
    bool uses_tcp;      /* TCP has carried a datagram */
    bool cut_back;      /* for cell_link_cut_back(), at `checked_back` */
    uint64_t checked_back;
    const NetemConfig *back; /* of the other direction, or NULL */
    /* For TCP's packets that are no events: */
    LossState unseen_loss;
    Stream unseen;
    SimTime handshake; /* a dial's round trip, until TCP has taken it */
    struct Dial *dial; /* NULL unless its datagrams' connection is failing */
    uint64_t packets_at_trim; /* 0 before the first trim */
} CellLink;

/* Above so many nodes, a link for each pair would take most of the memory. */
#define CELL_LINKS_SMALL 64u

/* The outgoing links of a host. In a large run, it keeps only those that are
 * busy or have a state. Its other datagrams take a common link. */
typedef struct CellLinks {
    CellLink **slots; /* a hash table by peer, at most half full */
    unsigned mask, count;
    unsigned limit; /* of `count`, for the next trim */
    bool crowded;   /* a trim is due */
    uint32_t trims; /* so far: a link that comes back draws new numbers */
    GSList *common; /* CellLink, one for each configuration */
    Rates *gone;    /* of the links that were freed, or NULL */
} CellLinks;

/* A SYNC or a READ that has not ended. */
typedef struct CellDiskOperation {
    uint64_t id;
    Token token;
    EventKind kind;    /* of the event at its end */
    bool never_synced; /* a READ that succeeds by MEMBER_NEVER_SYNCED */
    SimTime due;
    SimTime extra; /* the part of its time that faults add */
} CellDiskOperation;

/* The state that all cells share. It does not change while cells run a
 * window. */
typedef struct CellWorld {
    const Scenario *scenario;
    Partition *partition;
    Ways *ways;          /* world_new() makes it */
    uint64_t seed;       /* of the start, see shared_start.h */
    uint64_t own_seed;   /* of the run */
    uint64_t salt;       /* of `redraw`: xor-ed into the keys of new streams */
    uint64_t explore;    /* --explore-order key; 0: off */
    unsigned host_count; /* nodes and clients: cells 1..host_count */
    struct Cell **cells; /* for the world and the engine; cells don't use it */
    /* If events are handled one at a time, all cells share this output, which
     * then stays in the first-level cache. */
    struct CellOutput *output;
    /* When a run is repeated after a node ended the whole process: the program
     * does not get this input of this node, because it would die again. */
    NodeId fatal_node;
    uint64_t fatal_input;
    const CarrierDeath *fatal_death;
    bool lists_points, reads_requests, inspects; /* see EngineConfig */
    SimTime inspects_from;
    /* From the WorldPlugin, for Linux programs: */
    const struct FlowOps *flows;
    const struct CellKernelOps *kernels;
} CellWorld;

/* The facts of one event. It is no GArray, because each event has about two
 * facts. All items behind the last one are zero: clearing the used ones with
 * one memset() takes a quarter of the time of clearing each when it is
 * added. */
typedef struct FactList {
    Fact *items;
    unsigned count, capacity;
    bool odd; /* a fact is unusual, see Record.plain_facts */
} FactList;

/* The results of handling one event, with everything that they borrow. They are
 * kept until all observers have seen them. */
typedef struct CellOutput {
    Event event;
    Input input;
    bool has_input;
    FileInfo *files; /* of INPUT_START */
    Effects fx;
    FactList facts;
    Bytes **scraps; /* released when the record has been seen */
    unsigned scrap_count, scrap_capacity;
    GArray *released; /* CellWaiting whose effects left in this event */
    Record record;
} CellOutput;

/* Inputs that a program got in advance, and its effects. */
typedef struct CellAhead CellAhead;
typedef struct CellCpu CellCpu;
typedef struct CellDownlink CellDownlink;

/* Invariants, asserted by cell_handle() and cell_emit():
 * - `now` never decreases, and each emitted event is later.
 * - A cell that is `up` is `powered`, and has not `failed`.
 * - Any other cell has no timers and no waiting effects, and its `processes`
 *   are CELL_PROCESSES_RUNNING. */
typedef struct Cell {
    NodeId id;
    bool is_client;
    bool up;      /* a program or a kernel takes inputs; see cell_runs() */
    bool powered; /* the machine runs: false after a crash */
    bool paused;  /* inputs wait */
    bool starts_paused; /* a pause began before a start that is due */
    bool start_waits;   /* until the killed processes are gone */
    bool failed;        /* the program crashed by itself: see `death` */
    bool wipe;          /* the disk is empty after the next crash */
    bool held_down;     /* a crash, kill or stop is in force: no start */
    bool waits;         /* for other hosts, by the key `after`: no start */
    bool stopping;      /* the program was asked to stop */
    bool clock_held;    /* its clock stands, though no fault says so */
    bool condemned; /* its disk lost data unnoticeably: never start it again */
    struct NodeInspector *inspector; /* of this incarnation, or NULL */
    CellProcesses processes;
    uint64_t memory_budget;               /* sent after each start; 0: none */
    struct CellPluginState *plugin_state; /* borrowed; or NULL */
    CellWorld *world;
    Carrier *carrier;
    CarrierDeath *death;        /* owned; NULL until it fails */
    char *config;               /* for NodeSetup, see cell_configure() */
    const ScenarioGroup *group; /* NULL for a client */
    unsigned inbox_max;

    /* The queue for new events: the one of the run, or during a window that of
     * the worker. Then events for other cells go to the outbox. */
    Queue *queue;
    GArray *outbox; /* Event; NULL: into queue as well */
    SimTime now;
    uint64_t next_seq; /* of the next emission; never reset */

    Clock clock;
    Disk *disk; /* NULL for clients */
    uint64_t incarnation;
    uint64_t forgotten; /* starts that a wiped disk no longer counts */
    uint64_t boot;      /* the incarnation in which `up` became true */
    SimTime booted_at;  /* when `up` became true */
    uint64_t dice_key;
    uint64_t input_count;

    GArray *timers;          /* CellTimer */
    GHashTable *timer_slots; /* their places there, by id */
    GArray *waiting;         /* CellWaiting, in order */
    GArray *operations;      /* CellDiskOperation, in order */
    GArray *failed_tokens;   /* Token */
    /* The latest SYNC of each channel. nodes/member.h puts the channel into a
     * token. */
    Token issued[CHANNEL_MAX + 1];
    uint64_t synced_channels; /* bit n: a SYNC of channel n has succeeded */
    uint64_t next_disk_operation;
    CellLinks links;
    LinkUplink uplink;
    CellDownlink *downlink; /* NULL: no limit */
    Usage downlink_usage;
    GArray *held;       /* CellHeld, in order */
    GPtrArray *streams; /* StreamEnd (tcp.h), by link id */

    FactBlock block;        /* in force */
    FactBlock block_wanted; /* in force from the next EVENT_BLOCK on */
    GArray *unsent;         /* CellHeld, until sending is free again */
    GQueue unread;          /* Event, until receiving is free again */

    /* Counts the steps since burst_at, to find a program that keeps virtual
     * time from advancing. */
    SimTime burst_at;
    uint64_t burst_count;

    /* What faults have changed so far. world_account.c uses it to find out
     * which faults mattered. */
    uint64_t paused_count;  /* inputs that came during a pause */
    uint64_t down_count;    /* inputs of a kernel whose program had ended */
    uint64_t slowed_count;  /* inputs that a fault has slowed */
    uint64_t retimed_count; /* timers that fired at another true time */
    uint64_t told_count;    /* memory budgets and settings sent to it */
    uint64_t undone_count;  /* messages that arrived but were never read */
    uint64_t unsent_count;  /* messages that a block kept from leaving */
    uint64_t unread_count;  /* messages that a block kept from the program */
    SimTime missed_at;      /* the first timer of its last process that did not
                             * ring, because the process was gone or paused */
    SimTime slow_time;      /* the part of service_time that faults add */
    SimTime disk_slow;      /* the part of each SYNC and READ that faults add */
    int64_t fault_drift;    /* of the clock's drift: what faults add, ppb */

    SimTime service_time; /* CPU time of an input, beside the costs of `cpu` */
    CellCpu *cpu;         /* NULL: there are none */
    SimTime cpu_free_at;  /* the end of the latest input or pause */
    Usage cpu_usage;
    SimTime cpu_queued_at; /* of the EVENT_CPU that counts, or 0 */
    GList *spare;          /* an unused item for the inbox, or NULL */
    GQueue *inbox;         /* Event, waiting for the CPU */

    /* Mailbox.hosts as this cell knows it; NULL without network.containers. */
    char *hosts;
    uint64_t segment_size; /* of the fault segment; 0: none is in force */
    uint64_t cut_count;    /* writes that the fault segment has cut */

    GHashTable *children; /* by token; NULL until the first SPAWN */

    CellOutput *out;  /* of the current event */
    CellAhead *ahead; /* NULL until it is used */
    /* Cells with this id that have only one link each (world_sender.c). */
    GSList *senders;
    LinkId only_link;
    GQueue dials; /* each CellLink that has a dial */
} Cell;

/* Returns true if the program has started and not ended. It may be paused. */
static inline bool
cell_runs(const Cell *cell)
{
    return cell->up && cell->processes < CELL_PROCESSES_DYING;
}

/* Makes a host. Takes @carrier. If @config is NULL, the configuration is
 * empty. */
Cell *cell_new(CellWorld *world, NodeId id, Carrier *carrier,
               const char *config, bool is_client);
void cell_free(Cell *cell);
/* Handles an event of this cell at its time. Returns true if cell->out->record
 * is for the observers. Then either call cell_forget(), or call
 * cell_output_keep() and give the cell another output. */
bool cell_handle(Cell *cell, const Event *event);
/* @event comes next, and only the cell's own events can reach it before @end.
 * Where it saves time, hands over the inputs of several events at once. */
void cell_look_ahead(Cell *cell, const Event *event, SimTime end);
/* Releases everything that the output of the last event borrowed. */
void cell_forget(Cell *cell);
/* Copies the data that @out borrows from the node, so that the node can take
 * its next input. cell_output_reset() releases all that @out has. */
void cell_output_keep(CellOutput *out);
void cell_output_reset(CellOutput *out);
CellOutput *cell_output_new(void);
void cell_output_free(CellOutput *out);
/* Frees what @event owns. For events that are discarded without being
 * handled. */
void cell_event_drop(const Event *event);

/* Emit an event. In its key, `from` and `from_seq` are those of this cell. */
uint64_t cell_seq(Cell *cell);
void cell_emit(Cell *cell, NodeId to, EventClass class, SimTime at,
               uint64_t seq, unsigned copy, Event *event);
/* Takes @bytes and releases them when all observers have seen the record of
 * this event. */
void cell_scrap(Cell *cell, Bytes *bytes);
/* Adds an empty fact of @kind. It is valid until the next call. */
Fact *cell_fact(Cell *cell, FactKind kind);
void cell_facts_clear(FactList *facts);
/* From @now on, each new SYNC and READ takes @extra longer. If that is less
 * than before, those that wait for the disk get faster, too. */
void cell_slow_disk(Cell *cell, SimTime now, SimTime extra);
/* Ends each SYNC and READ that is under way, however slow it began. */
void cell_heal_disk(Cell *cell, SimTime now);
/* If events wait in the inbox, makes sure that the CPU will take the next. */
void cell_wake(Cell *cell);
/* Returns how long the last packet from @peer still waits. Needs a downlink. */
SimTime cell_downlink_wait(const Cell *cell, NodeId peer);
/* Returns the link to @peer, or NULL if there is none. */
CellLink *cell_link(Cell *cell, NodeId peer);
/* Like partition_check() for packets to @peer. @link is the link to it, or
 * NULL. It is fast even with many rules. */
PartitionVerdict cell_link_check(const Cell *cell, NodeId peer, CellLink *link);
/* Returns the link to @peer if the host has one now, or else NULL. */
CellLink *cell_link_find(const Cell *cell, NodeId peer);
/* Iterates over those links, in an order that repeats. Begin with *@place = 0.
 * Returns NULL after the last. */
CellLink *cell_link_next(const Cell *cell, unsigned *place);
/* Adds what all links of the host have done to @rates. */
void cell_links_rates(const Cell *cell, Rates *rates);
/* Call it when CellWorld.ways has changed. */
void cell_links_changed(Cell *cell);
/* Returns the one of Cell.senders that has @link, or NULL. */
Cell *cell_sender(const Cell *cell, LinkId link);
/* Hands cell->input to the program and carries out its effects. */
void cell_step(Cell *cell);
/* Tells the program that @link has changed. */
void cell_input_link(Cell *cell, LinkId link, LinkState state);

/* Faults. The world calls these between windows. */
COLD void cell_crash(Cell *cell); /* power loss */
void cell_kill(Cell *cell);       /* SIGKILL: machine and page cache survive */
/* Records that a fault of @kind destroyed data that the disk had
 * acknowledged. */
COLD void cell_damaged(Cell *cell, FaultKind kind);
/* Records the current rate and offset of the clock. */
COLD void cell_tell_clock(Cell *cell);
/* Asks the program to stop. It is killed if it still runs after @time. */
void cell_stop(Cell *cell, SimTime time);
/* Sets new settings, taken. A running program gets them as an input. */
void cell_configure(Cell *cell, char *config);
void cell_restart(Cell *cell, SimTime at);
void cell_pause(Cell *cell, bool paused, SimTime at);
/* Holds the messages that @block names and frees the others, 1 ns from now. */
void cell_block(Cell *cell, FactBlock block);
void cell_memory(Cell *cell, uint64_t budget, SimTime at);
/* Call it when the clock has changed: timers fire at other true times. */
void cell_clock_changed(Cell *cell, SimTime at);
/* Call it when the network has changed: messages held by a clog may leave, and
 * streams try again. */
void cell_network_changed(Cell *cell, SimTime at);
/* For `redraw`: gives new keys to all random streams of this cell. */
void cell_redraw(Cell *cell);

#endif
