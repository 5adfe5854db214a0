/* SPDX-License-Identifier: Apache-2.0 */
/* The memory that a node's kernel shares with its carrier, and the facts that
 * the kernel states.
 *
 * To the simulator, a machine with Linux programs is a step program: the
 * carrier puts an Input here, and the kernel answers with effects. They take
 * turns, so nothing needs a lock. All pointers in the mailbox point into it, as
 * the kernel sees it at MAILBOX_ADDRESS.
 *
 * INPUT_START boots the kernel. A HALT says that no process is left, and the
 * kernel goes on unless it has stated MAILBOX_PROBE_DEFEAT. An INPUT_CONFIG
 * then runs the command again; its bytes replace Mailbox.settings. If the
 * setting "command" is empty, the kernel boots without a process. */
#ifndef SEEDBED_MAILBOX_H
#define SEEDBED_MAILBOX_H

#include "nodes/effects.h"

/* The kernel's lowest address, as in local.mk. Sanitizers claim fixed ranges
 * up to 0x7e8000000000, and expect libraries and stacks above that. */
#define MAILBOX_KERNEL     0x7ef000000000u
#define MAILBOX_ADDRESS    0x7ef100000000u
#define MAILBOX_DESCRIPTOR 3 /* of its memory file, when the kernel starts */

#define MAILBOX_EFFECTS_MAX   16384u
#define MAILBOX_MARKS_MAX     4u
#define MAILBOX_POINTS_SIZE   32768u
#define MAILBOX_SNAPSHOTS_MAX 6u
#define MAILBOX_THREADS_MAX   4096u
#define MAILBOX_CODES_MAX     256u
#define MAILBOX_ENTRIES_MAX   512u
#define MAILBOX_SETTINGS_SIZE ((size_t)4 << 20)
#define MAILBOX_BYTES_SIZE    ((size_t)256 << 20)

/* True for the ids that Debian gives to the users and groups of packages. */
#define MAILBOX_IS_SYSTEM_ID(id)                                               \
    ((id) < 1000 || ((id) >= 60000 && (id) < 65535))

/* What the simulator tells a running kernel to do. */
typedef enum MailboxOrderKind {
    MAILBOX_ORDER_NONE,
    MAILBOX_ORDER_OBEYED, /* an ordered fault has taken effect */
    MAILBOX_ORDER_KILL,   /* kill all processes, then HALT */
    MAILBOX_ORDER_PAUSE,  /* run no thread until a resume, a kill or a HALT */
    MAILBOX_ORDER_RESUME,
    /* The setup is complete. The value chooses a template. */
    MAILBOX_ORDER_SETUP,
    MAILBOX_ORDER_DRIVE, /* the first commands of all templates have ended */
    /* Answers MAILBOX_PROBE_POINT: the threads go on. */
    MAILBOX_ORDER_POINT,
    /* For the call at a point. The value is that of errno,
     * or the number of the line that makes the call slow. */
    MAILBOX_ORDER_CALL_FAILS,
    MAILBOX_ORDER_CALL_WAITS,
    MAILBOX_ORDER_CALL_GOES,
    /* Run the health check now, or else state MAILBOX_SERVICE_LISTENS. */
    MAILBOX_ORDER_LOOK,
    MAILBOX_ORDER_EXEC,  /* start the command of the setting "exec" */
    MAILBOX_ORDER_ROUND, /* the value comes from mailbox_pack_round() */
} MailboxOrderKind;

typedef struct MailboxOrder {
    MailboxOrderKind kind;
    uint64_t value; /* 56 bits */
} MailboxOrder;

/* Traces store an order as an INPUT_TIMER with this id. The kernel's only timer
 * has the id 0. */
static inline TimerId
mailbox_pack_order(MailboxOrderKind kind, uint64_t value)
{
    return value << 8 | kind;
}

/* The kind is MAILBOX_ORDER_NONE if @input is no order. */
static inline MailboxOrder
mailbox_order(const Input *input)
{
    TimerId id = input->kind == INPUT_TIMER ? input->timer.id : 0;

    return (MailboxOrder){(MailboxOrderKind)(id & 255), id >> 8};
}

typedef enum MailboxTurn {
    MAILBOX_TURN_CARRIER = 1,
    MAILBOX_TURN_KERNEL,
} MailboxTurn;

/* What the kernel may ask for in the middle of a step. */
typedef enum MailboxRequest {
    /* Start a new kernel, and give it all inputs again. The old one gets its
     * turn back only if the inputs are lost. */
    MAILBOX_REQUEST_REWIND = 1,
    MAILBOX_REQUEST_PLACE,   /* fill in MailboxView.place */
    MAILBOX_REQUEST_CORE,    /* write a core file of the MailboxView */
    MAILBOX_REQUEST_SCAN,    /* fill in the result of the MailboxScan */
    MAILBOX_REQUEST_ENTRIES, /* fill in the result of the MailboxEntries */
    MAILBOX_REQUEST_LEND,    /* offer the MailboxLoan to the disk */
    MAILBOX_REQUEST_RECALL,  /* its bytes are about to change */
    MAILBOX_REQUEST_NAME,    /* clear MailboxName.exists if runs must miss it */
    MAILBOX_REQUEST_COPY,    /* replace MailboxName.path with its copy, or "" */
} MailboxRequest;

/* The arguments of pinned_names_add() or pinned_copies_make(). */
typedef struct MailboxName {
    char path[4096];
    uint32_t exists, kind;
} MailboxName;

/* DISK_NAMES_CHUNK bytes of a memory file (sim/disk/disk_chunk.h). */
typedef struct MailboxLoan {
    int real_process, descriptor;
    uint64_t real_inode, offset;
    uint64_t number; /* of the file on the disk */
} MailboxLoan;

typedef struct MailboxThread {
    int id;
    uint64_t general, vector; /* the addresses of its registers */
    uint64_t thread_pointer;
} MailboxThread;

/* A process of the node. Addresses are those of its real process. */
typedef struct MailboxView {
    int real_process; /* 0: the one that the carrier has started */
    int signal;
    uint64_t auxiliary; /* the address of the auxiliary vector */
    char place[160];    /* of the first thread: "in FUNCTION at ADDRESS" */
    unsigned thread_count;
    MailboxThread threads[MAILBOX_THREADS_MAX];
} MailboxView;

/* A byte to disarm (opcode.h). */
typedef struct MailboxSite {
    uint64_t offset;
    uint64_t proven; /* 0: the byte may also be data */
} MailboxSite;

#define MAILBOX_SCAN_MARGIN 256u

/* A search for sites, in a file or in a page with its margins. */
typedef struct MailboxScan {
    int real_process; /* as in MailboxView */
    int descriptor;   /* of the file; -1: scan `memory` */
    uint8_t memory[4096 + 2 * MAILBOX_SCAN_MARGIN];
    size_t entry;   /* the offset of an instruction in `memory` */
    bool generated; /* the program can write to the page */
    bool failed;    /* the file cannot be scanned */
    unsigned site_count;
    MailboxSite sites[65536];
} MailboxScan;

/* An INPUT_LOCAL from this channel has a MailboxStall. */
#define MAILBOX_CHANNEL_STALL CHANNEL_MAX

/* A line of the plan with the fault stall begins or ends. */
typedef struct MailboxStall {
    uint32_t line, ends;
    uint64_t salt;
    SimTime time;       /* of the freeze */
    char function[256]; /* a pattern; "": any */
} MailboxStall;

/* A part of a file that is mapped as code. */
typedef struct MailboxCode {
    uint64_t start, size, offset;
    int descriptor; /* -1: read `path` of the host */
    char path[4096], name[64];
} MailboxCode;

typedef struct MailboxEntry {
    uint64_t address, rank;
    uint8_t code[8]; /* the first bytes of the function in its file */
    char name[200];
} MailboxEntry;

/* A search for the functions of a process that a stall ranks first. */
typedef struct MailboxEntries {
    int real_process; /* as in MailboxView */
    MailboxStall stall;
    unsigned file_count, count;
    MailboxCode files[MAILBOX_CODES_MAX];
    MailboxEntry entries[MAILBOX_ENTRIES_MAX];
} MailboxEntries;

typedef enum MailboxSnapshotState {
    MAILBOX_SNAPSHOT_PARKED = 1, /* no future exists, and all is undone */
    MAILBOX_SNAPSHOT_ASKED,      /* the carrier wants a future */
    MAILBOX_SNAPSHOT_RUNS,       /* the future takes inputs */
} MailboxSnapshotState;

/* The parked processes of a snapshot (supervisor/snapshot.h). */
typedef struct MailboxSnapshot {
    uint32_t state; /* a MailboxSnapshotState, and a futex */
    int cpu;        /* for the next future; -1: any */
    int group;      /* of the future's real processes */
    int surprise;   /* the status of one of them that has failed, or 0 */
    bool resumes;   /* they go on themselves, in place of a future */
    uint32_t round, started, answers; /* futexes among the parked processes */
} MailboxSnapshot;

/* The bits of a byte in Mailbox.hosts. */
enum {
    MAILBOX_HOST_MOVES = 15,  /* see mailbox_host_number() */
    MAILBOX_HOST_DOWN = 16,   /* its command does not run */
    MAILBOX_HOST_NO_DNS = 32, /* the fault dns; only in the host's own byte */
    MAILBOX_HOST_LISTED = 64, /* always set */
};

/* Returns the last 16 bits of the IPv4 address of @host, whose byte in
 * Mailbox.hosts is @state. */
static inline unsigned
mailbox_host_number(NodeId host, unsigned state)
{
    return (state & MAILBOX_HOST_MOVES) * (NODE_ID_MAX + 1) + host;
}

typedef struct Mailbox {
    uint32_t turn;  /* a MailboxTurn, and a futex */
    uint32_t ended; /* real processes that the carrier has to reap */
    int carrier;    /* its process */
    NodeId self;
    unsigned host_count; /* nodes and clients */
    bool traces_calls;   /* state MAILBOX_PROBE_CALL */
    bool disk_full;      /* that fault is in force */
    bool lists_points;   /* state the points of calls that have an effect */
    bool wants_core;     /* make MAILBOX_REQUEST_CORE in this step */
    char core_of[16];    /* that process's number or name; "": any */
    int tracer;          /* a real process that may attach; 0: none */
    uint32_t request;    /* a MailboxRequest; 0: the step has ended */
    /* Not 0: in place of an input, park for snapshots[snapshot_order - 1]. */
    unsigned snapshot_order;
    Input input;
    unsigned effect_count;
    Effect effects[MAILBOX_EFFECTS_MAX];
    unsigned mark_count;
    /* When threads have left the kernel so often, a long computation begins.
     * The marks are in order, and outlast a rewind. */
    uint64_t marks[MAILBOX_MARKS_MAX];
    uint64_t memory; /* the larger of the settings memory and memory_limit */
    bool can_rewind; /* the carrier has kept all inputs */
    MailboxSnapshot snapshots[MAILBOX_SNAPSHOTS_MAX];
    bool snapshots_spoiled; /* a future has done what cannot be undone */
    /* A line for each fault that waits for a point, such as "3 after send *":
     * its number, and a pattern in which * stands for any bytes. */
    char points[MAILBOX_POINTS_SIZE];
    /* With network.containers, a byte for each host from 1 on. Then zeros. */
    char hosts[NODE_ID_MAX + 1];
    MailboxView view;
    MailboxScan scan;
    MailboxEntries entries;
    MailboxLoan loan;
    MailboxName name;
    /* Texts "key=value", each with a NUL, and then an empty one. A key may
     * occur several times. See settings.def. */
    char settings[MAILBOX_SETTINGS_SIZE];
    _Alignas(16) uint8_t input_bytes[MAILBOX_BYTES_SIZE];
    _Alignas(16) uint8_t effect_bytes[MAILBOX_BYTES_SIZE];
} Mailbox;

/* The kernel's probes, with their values and payloads. */
enum {
    /* count, hash: all system calls so far. It is the only probe that is part
     * of the digest. */
    MAILBOX_PROBE_CALLS = 900,
    /* thread; a system call or a signal, as strace prints it */
    MAILBOX_PROBE_CALL,
    /* MailboxOutput, process, 1 if it had no end; one line without its end */
    MAILBOX_PROBE_OUTPUT,
    /* process, status as of wait4(), 1 if it ran the node's command, parent or
     * 0, MailboxEnd, the time until it runs again or 0; the name of its
     * program */
    MAILBOX_PROBE_EXIT,
    /* MailboxDefeat, address; one line. The run cannot be judged, and the node
     * halts. */
    MAILBOX_PROBE_DEFEAT,
    /* the path of a file or folder of the host, when it is first used. A folder
     * comes again, with the value 1, when it is listed. */
    MAILBOX_PROBE_HOST_FILE,
    /* MailboxView.place of the thread that the next probe is about */
    MAILBOX_PROBE_PLACE,
    /* process, 1 if a thread of it has long run without a call or 0 if it
     * has gone on; the name of its program */
    MAILBOX_PROBE_SPIN,
    /* MailboxOutput; what it has behind its last line, if that has changed in
     * the step. The machine may stop before the line ends. The simulator
     * adds the result of command_log_failure(). */
    MAILBOX_PROBE_OPEN_LINE,
    /* a program, and why it may see the real CPU */
    MAILBOX_PROBE_LEAK,
    /* MailboxRefusal, process or 0, length of its name, errno or 0; the name,
     * a space and a text */
    MAILBOX_PROBE_REFUSAL,
    /* MailboxNews of the visitor, its status as of wait4(); its output */
    MAILBOX_PROBE_VISITOR,
    /* the path of a JUnit file that a client has written, a NUL, its bytes */
    MAILBOX_PROBE_JUNIT,
    /* a line that a program has written for Antithesis */
    MAILBOX_PROBE_SDK,
    /* MailboxTemplate, its value; the name of a command, or nothing */
    MAILBOX_PROBE_TEMPLATE,
    /* the status of a health check as of wait4(), or MAILBOX_HEALTH_LATE; 1 if
     * it has used up the retries; the end of its output */
    MAILBOX_PROBE_HEALTH,
    /* a number of Mailbox.points, or 0 for Mailbox.lists_points; the point */
    MAILBOX_PROBE_POINT,
    /* thread, line of the plan, time; the function at which the node freezes */
    MAILBOX_PROBE_STALL,
    /* MailboxService, its value */
    MAILBOX_PROBE_SERVICE,
    /* 1 if the largest process is killed at the memory limit, or 0 if only
     * pages without an exact count exceed that; the name of the process */
    MAILBOX_PROBE_MEMORY,
    /* MailboxLookup, the host that a program has looked for, a port or 0 */
    MAILBOX_PROBE_LOOKUP,
};

/* The values of those probes by name. */
typedef union __attribute__((may_alias)) MailboxFields {
    struct {
        uint64_t count, hash;
    } calls;
    struct {
        uint64_t thread;
    } call;
    struct {
        uint64_t stream, process, is_open;
        uint64_t of_server; /* of the command beside the setting "exec" */
    } output;
    struct {
        uint64_t process, status, is_command, parent, end, delay;
    } exit;
    struct {
        uint64_t kind, address;
    } defeat;
    struct {
        uint64_t process, spins;
    } spin;
    struct {
        uint64_t stream, failure;
    } open_line;
    struct {
        uint64_t kind, process, name_size, error;
    } refusal;
    struct {
        uint64_t news, status;
    } visitor;
    struct {
        uint64_t news, value;
    } template;
    struct {
        uint64_t status, is_last;
    } health;
    struct {
        uint64_t line;
    } point;
    struct {
        uint64_t thread, line, time;
    } stall;
    struct {
        uint64_t news, value;
    } service;
    struct {
        uint64_t result, host, port;
    } lookup;
    struct {
        uint64_t link, how;
    } socket;
} MailboxFields;

_Static_assert(sizeof(MailboxFields) <= PROBE_VALUES_MAX * sizeof(uint64_t),
               "a probe has too many values");

static inline MailboxFields *
mailbox_fields(const Effect *probe)
{
    return (MailboxFields *)probe->probe.values;
}

#define MAILBOX_HEALTH_LATE 0x10000u

typedef enum MailboxLookup {
    MAILBOX_LOOKUP_FOUND,
    MAILBOX_LOOKUP_FAILED,
    MAILBOX_LOOKUP_STALE, /* a connection goes to an old address of the host */
} MailboxLookup;

typedef enum MailboxService {
    MAILBOX_SERVICE_PORTS,   /* sock_tcp_served() has changed to the value */
    MAILBOX_SERVICE_SETTLED, /* the node seems to have finished its start */
    MAILBOX_SERVICE_LISTENS, /* the command runs, and serves a port */
    MAILBOX_SERVICE_BEGINS,  /* the command starts */
    MAILBOX_SERVICE_SYNCS,   /* the next effect is the kernel's own SYNC */
    MAILBOX_SERVICE_SYSCTL,  /* the payload names one that cannot be set */
    /* A hook has ended. The value is its status as of wait4(). */
    MAILBOX_SERVICE_POST_START,
    MAILBOX_SERVICE_PRE_STOP,
} MailboxService;

static inline bool
mailbox_is_service(const Effect *effect, MailboxService news)
{
    return effect->kind == EFFECT_PROBE &&
           effect->probe.id == MAILBOX_PROBE_SERVICE &&
           mailbox_fields(effect)->service.news == news;
}

/* What follows when the node's command has ended. */
typedef enum MailboxEnd {
    MAILBOX_END_STAYS, /* it has ended by itself, and does not run again */
    MAILBOX_END_AGAIN, /* it runs again after the setting "restart" */
    MAILBOX_END_STOPPED,
} MailboxEnd;

/* Returns true if @probe says that the command has ended by itself with status
 * 0. */
static inline bool
mailbox_is_success(const Effect *probe)
{
    const MailboxFields *fields = mailbox_fields(probe);

    return probe->probe.id == MAILBOX_PROBE_EXIT && fields->exit.status == 0 &&
           fields->exit.is_command != 0 &&
           fields->exit.end != MAILBOX_END_STOPPED;
}

#define MAILBOX_SDK_FOLDER      "/dev/antithesis"
#define MAILBOX_SDK_STOP_FAULTS MAILBOX_SDK_FOLDER "/stop-faults"

/* The steps of test templates (supervisor/test_template.h). */
typedef enum MailboxTemplate {
    MAILBOX_TEMPLATE_SETUP, /* the simulator has read setup_complete */
    MAILBOX_TEMPLATE_WAITS, /* for MAILBOX_ORDER_SETUP */
    /* A command exists: its MailboxCommand, and above 8 bits the hash of its
     * template's name. */
    MAILBOX_TEMPLATE_HAS,
    MAILBOX_TEMPLATE_PREPARED, /* 1: it waits for MAILBOX_ORDER_DRIVE */
    MAILBOX_TEMPLATE_BEGINS,
    MAILBOX_TEMPLATE_ENDED, /* the command's status as of wait4() */
    MAILBOX_TEMPLATE_DONE,  /* 1: the client's own command goes on */
    MAILBOX_TEMPLATE_SKIPS, /* a command that can never run */
    MAILBOX_TEMPLATE_CUTS,  /* the client's own command has used up its time */
} MailboxTemplate;

typedef enum MailboxCommand {
    MAILBOX_FIRST,
    MAILBOX_PARALLEL,
    MAILBOX_SERIAL,
    MAILBOX_SINGLETON,
    MAILBOX_ANYTIME,
    MAILBOX_EVENTUALLY,
    MAILBOX_FINALLY,
    MAILBOX_COMMAND_KINDS,
} MailboxCommand;

/* The steps of a template that nodes take part in. A host answers all but the
 * end with MAILBOX_TEMPLATE_PREPARED. */
typedef enum MailboxRound {
    MAILBOX_ROUND_FIRST,
    MAILBOX_ROUND_PAUSE, /* lets a shared start end before drivers are drawn */
    MAILBOX_ROUND_DRIVE, /* with MAILBOX_EVENTUALLY, it ends with a kill */
    MAILBOX_ROUND_LAST,
    MAILBOX_ROUND_END, /* with MAILBOX_FIRST, a client's own command goes on */
} MailboxRound;

/* @kinds has a bit for each MailboxCommand that the host may run. */
static inline uint64_t
mailbox_pack_round(MailboxRound round, unsigned kinds, uint32_t template)
{
    return (uint64_t) template << 16 | kinds << 8 | round;
}

/* A visitor is a command that looks at a node after the run. An INPUT_LOCAL
 * from this channel is for it: a MailboxVisit, and then bytes. Those of the
 * first input are the command with a NUL. Later ones are standard input, which
 * ends with an input that has none. */
#define MAILBOX_CHANNEL_VISIT 0

typedef struct MailboxVisit {
    bool terminal;          /* it runs on one, and not on pipes */
    bool alone;             /* the node's own processes stand still */
    uint16_t rows, columns; /* of the terminal */
} MailboxVisit;

/* An input from that channel without any bytes stops all threads, and asks what
 * they wait for. The answers are these probes. */
enum {
    /* process; its name, and what it waits for, in words */
    MAILBOX_PROBE_WAIT = 940,
    /* a stream to another host, MailboxSocket; the name of the process that
     * waits for it */
    MAILBOX_PROBE_SOCKET,
};

typedef enum MailboxSocket {
    MAILBOX_SOCKET_EXISTS, /* stated for each stream, without a name */
    MAILBOX_SOCKET_CONNECTS,
    MAILBOX_SOCKET_POLLED, /* perhaps as one of many files */
    MAILBOX_SOCKET_BLOCKS,
} MailboxSocket;

/* The first three are descriptors. */
typedef enum MailboxNews {
    MAILBOX_NEWS_WAITS, /* for standard input, and none of its threads runs */
    MAILBOX_NEWS_STDOUT,
    MAILBOX_NEWS_STDERR,
    MAILBOX_NEWS_ENDED,
} MailboxNews;

/* What a process has asked for in vain, and the text of the probe. */
typedef enum MailboxRefusal {
    MAILBOX_REFUSAL_GAP,        /* a request that Linux would have allowed */
    MAILBOX_REFUSAL_OPTIONAL,   /* a request that programs can do without */
    MAILBOX_REFUSAL_FILE,       /* the path of a missing file */
    MAILBOX_REFUSAL_PERMISSION, /* a request that only root may make */
    MAILBOX_REFUSAL_CONNECTION, /* an address, and where its host listens */
    MAILBOX_REFUSAL_HOST,   /* a name or an address, and why it leads nowhere */
    MAILBOX_REFUSAL_ENGINE, /* the path of Docker's socket */
    MAILBOX_REFUSAL_KINDS,
} MailboxRefusal;

/* Where a program has printed a line. The first three are descriptors. */
typedef enum MailboxOutput {
    MAILBOX_OUTPUT_STDOUT = 1,
    MAILBOX_OUTPUT_STDERR,
    MAILBOX_OUTPUT_HISTORY,
} MailboxOutput;

/* Why the kernel cannot go on. */
typedef enum MailboxDefeat {
    MAILBOX_DEFEAT_UNSUPPORTED = 1, /* a call, or a use of it */
    MAILBOX_DEFEAT_STUCK,           /* a thread runs and makes no call */
    MAILBOX_DEFEAT_LIMIT,           /* memory, threads or files ran out */
    MAILBOX_DEFEAT_BUG,             /* a mistake of the kernel */
    MAILBOX_DEFEAT_DIVERGED,        /* it took another course after a rewind */
} MailboxDefeat;

#endif
