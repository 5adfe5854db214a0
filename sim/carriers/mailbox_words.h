/* SPDX-License-Identifier: Apache-2.0 */
/* The orders that a carrier with a kernel takes, and the probes that it
 * states. Both are stored in traces, which every build can read. */
#ifndef SEEDBED_MAILBOX_WORDS_H
#define SEEDBED_MAILBOX_WORDS_H

#include "nodes/effects.h"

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

/* The bits of a byte in Mailbox.hosts. */
enum {
    MAILBOX_HOST_MOVES = 15,  /* see mailbox_host_number() */
    MAILBOX_HOST_DOWN = 16,   /* its command does not run */
    MAILBOX_HOST_NO_DNS = 32, /* the fault dns; only in the host's own byte */
    MAILBOX_HOST_LISTED = 64, /* always set */
};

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
    /* as MAILBOX_PROBE_STALL; the call after which the thread waits */
    MAILBOX_PROBE_STARVE,
};

/* What a process has asked for in vain, and the text of the probe. */
typedef enum MailboxRefusal {
    MAILBOX_REFUSAL_GAP,        /* a request that Linux would have allowed */
    MAILBOX_REFUSAL_OPTIONAL,   /* a request that programs can do without */
    MAILBOX_REFUSAL_FILE,       /* the path of a missing file */
    MAILBOX_REFUSAL_PERMISSION, /* a request that only root may make */
    MAILBOX_REFUSAL_CONNECTION, /* an address, and where its host listens */
    MAILBOX_REFUSAL_HOST,   /* a name or an address, and why it leads nowhere */
    MAILBOX_REFUSAL_ENGINE, /* the path of Docker's socket */
    MAILBOX_REFUSAL_OUTSIDE, /* a name or an address outside of the run */
    MAILBOX_REFUSAL_KINDS,
} MailboxRefusal;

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
        /* When the probe becomes PROBE_PRINTED, `stream` and `is_open` move
         * here, where traces do not show them. */
        uint64_t printed_stream, printed_open;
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

/* In MAILBOX_PROBE_DEFEAT, before the path of a file. */
#define WITHHELD_REASON "the run folder has only a hash of "

#endif
