/* SPDX-License-Identifier: Apache-2.0 */
/* A carrier runs the program of one node in a simulation: it calls the program
 * directly (cluster_inline.c), or runs it in a process of its own
 * (cluster_process.c). The world stays in the engine; a carrier only carries
 * out step(). */
#ifndef SEEDBED_CARRIER_H
#define SEEDBED_CARRIER_H

#include <glib.h>

#include "nodes/effects.h"

/* The most inputs in one call of step(). */
#define CARRIER_BATCH_MAX 64u

typedef struct Carrier Carrier;

/* How a node program crashed or hung. The check `crash` reports it. */
typedef struct CarrierDeath {
    bool died;
    int signal;           /* the signal that killed it, or 0 */
    int status;           /* the exit status, if `signal` is 0 */
    bool hang;            /* one step took too long */
    bool nonsense;        /* it returned an effect that is not allowed */
    bool unborn;          /* it died in make(), before its first input */
    char text[512];       /* one line: the failed assertion, for instance */
    char backtrace[4096]; /* addresses for backtrace_name(); or empty */
    /* What it printed in its last step, or NULL. Valid until the next call for
     * this carrier. */
    const char *printed;
} CarrierDeath;

typedef struct CarrierOps {
    const char *name;
    /* True if a call of step() is expensive, so that it should get several
     * inputs. */
    bool batches;
    /* Starts a new incarnation of node @setup->self. On an error, returns false
     * and sets @error. The calling thread must live until free(), because a
     * node process ends with the thread that started it. A kernel for Linux
     * programs boots without its command if @setup->config is NULL. */
    bool (*start)(Carrier *carrier, const NodeSetup *setup, GError **error);
    /* Gives the node @count consecutive inputs, at least 1, and stores the
     * effects of @inputs[i] in @fx[i]. Returns how many inputs the node has
     * handled. These may be fewer than @count: a carrier must stop after an
     * input whose effects could cause an event of this node before the next
     * input (control_may_go_on()).
     *
     * Returns 0 if the node died, and fills in @death. It then died of
     * inputs[*done]. That input has no effects; those before it have all of
     * theirs. The memory that effects point to is valid until the next call for
     * this carrier. */
    unsigned (*step)(Carrier *carrier, const Input *inputs, unsigned count,
                     Effects *fx, unsigned *done, CarrierDeath *death);
    /* Ends the incarnation at once, like SIGKILL. Does nothing if it has
     * ended. */
    void (*kill)(Carrier *carrier);
    void (*free)(Carrier *carrier);
} CarrierOps;

/* The first member of every carrier. */
struct Carrier {
    const CarrierOps *ops;
    NodeId node;
    /* If not NULL, start() runs this instead of CarrierConfig.program. It must
     * have been checked. Borrowed. */
    const char *program;
    bool disk_full;        /* that fault is in force */
    bool lists_points;     /* as in the Mailbox of a kernel */
    const char *points;    /* for Mailbox.points, or NULL; never freed */
    const char *hosts;     /* for Mailbox.hosts, or NULL; borrowed */
    unsigned replacements; /* of a container that keeps only its mounts */
    bool reruns;           /* start() also runs a command that has finished */
    bool disk_damaged; /* by a fault; the carrier clears it at INPUT_START */
    /* The carrier sets this while it runs a kernel for Linux programs. Only
     * kill() ends a kernel: it takes inputs after a HALT, and start() then runs
     * the program in it again. */
    bool has_kernel;
};

/* The settings of both kinds of carriers. The strings are borrowed as long as
 * the carrier exists. */
typedef struct CarrierConfig {
    /* The name of a built-in program, or a path, which contains a '/'. It is
     * the path of a shared object (*.so) or, only for processes, of an
     * executable that speaks the control protocol. */
    const char *program;
    const char *node_binary; /* the path of seedbed-node, for processes */
    /* A factor for the two limits: 1, or 10 with sanitizers. 0: no limits. */
    unsigned time_limit_scale;
    int cpu; /* the core for the worker and its child; -1: any */
    /* Moves the processes to the cores where they are reached fastest. NULL:
     * they stay on core `cpu`. */
    struct Placement *placement;
    SimTime cpu_limit;         /* the most CPU time for one step; 0: 10 s */
    SimTime wait_limit;        /* the longest sleep in one step; 0: 60 s */
    bool socket_only;          /* do not use the rings (nodes/host/ring.h) */
    struct Debugger *debugger; /* of one of the nodes (debugger.h); or NULL */
} CarrierConfig;

#define CARRIER_ERROR      (g_quark_from_static_string("carrier"))
#define CARRIER_CPU_LIMIT  (10 * SIM_S)
#define CARRIER_WAIT_LIMIT (60 * SIM_S)

Carrier *cluster_inline_new(const CarrierConfig *config, NodeId node,
                            GError **error);
/* Like cluster_inline_new(), for a program without a name, such as that of a
 * client. */
Carrier *cluster_inline_program(const NodeProgram *program, NodeId node);
Carrier *cluster_process_new(const CarrierConfig *config, NodeId node,
                             GError **error);
/* Returns the file that is executed for @program: @program or @node_binary. */
const char *cluster_process_binary(const char *program,
                                   const char *node_binary);
/* Fills in the text and backtrace of @death from the output of
 * fatal_describe(). */
void carrier_death_describe(CarrierDeath *death, const char *words);
/* Fills in the text of @death if it is empty: the signal and the function in
 * which it occurred, the exit status, or that the program hung. */
void carrier_death_text(CarrierDeath *death);

/* Gives @inner what the world has set in @outer, which wraps it. */
static inline void
carrier_pass_on(const Carrier *outer, Carrier *inner)
{
    inner->disk_full = outer->disk_full;
    inner->lists_points = outer->lists_points;
    inner->points = outer->points;
    inner->hosts = outer->hosts;
}

#endif
