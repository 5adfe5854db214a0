/* SPDX-License-Identifier: Apache-2.0 */
/* One gdb in the user's terminal, for all processes of one node. It outlives
 * the restarts of the node and the runs of a replay, and so do its
 * breakpoints. */
#ifndef SEEDBED_DEBUGGER_H
#define SEEDBED_DEBUGGER_H

#include <sys/types.h>

#include "sim/carriers/carrier.h"

/* The first argument of `seedbed` when gdb starts a node through it. */
#define DEBUGGER_WRAPPER "--gdb-wrapper"
/* For DebuggerConfig.input: gdb stops only at signals and breakpoints. */
#define DEBUGGER_NO_INPUT UINT64_MAX
/* Beside a core file: the folder with the libraries of an image, if any. */
#define DEBUGGER_CORE_ROOT "image"

typedef struct Debugger Debugger;

typedef struct DebuggerConfig {
    const char *binary; /* the executable or the script of the node */
    NodeId node;
    uint64_t input; /* gdb stops in the step with this Input.dice.counter */
    bool run;       /* start at once, and print the stack at the first stop */
} DebuggerConfig;

/* Starts gdb. From now on, Ctrl-C is for gdb only. On an error, returns NULL
 * and sets @error. */
Debugger *debugger_new(const DebuggerConfig *config, GError **error);
/* Call it after a run. Waits until the user types `run` and returns true, or
 * until gdb ends and returns false. */
bool debugger_wait(Debugger *debugger);
/* Ends gdb if it still runs. */
void debugger_free(Debugger *debugger);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(Debugger, debugger_free)

/* Returns a debugger for a host with Linux programs. It runs no gdb, but lets
 * the carrier write a core file in the step with @input. On an error, returns
 * NULL and sets @error. */
Debugger *debugger_new_for_core(NodeId host, uint64_t input, GError **error);
/* Call it before the run. Starts gdb, which attaches to @process, a number or a
 * name, in place of the core file. On an error, returns false and sets
 * @error. */
bool debugger_attach(Debugger *debugger, const char *process, GError **error);
/* Call it after the run. Runs gdb on the core file unless it was attached, and
 * waits for its end. On an error, returns false and sets @error. */
bool debugger_show_core(Debugger *debugger, GError **error);
/* Returns the process of debugger_attach(), and sets *@gdb. Returns NULL if
 * there is none. @debugger may be NULL. */
const char *debugger_attaches_to(const Debugger *debugger, pid_t *gdb);
/* Attaches gdb to the real process @pid. @list_symbols writes the commands that
 * load its symbols. */
void debugger_look(const Debugger *debugger, pid_t pid,
                   void (*list_symbols)(pid_t pid, int file));
/* Returns the folder for a core file if one is wanted of this step, or else
 * NULL. @debugger may be NULL. */
const char *debugger_core_folder(const Debugger *debugger, NodeId host,
                                 const Input *input);

/* The next three functions are for the carrier, in the process of the run. */
NodeId debugger_node(const Debugger *debugger);
/* Makes gdb replace the node's process, or waits for the first one. Returns its
 * socket, which the caller closes, and sets *@pid. If gdb has ended, returns -1
 * and sets @error. */
int debugger_start_node(Debugger *debugger, pid_t *pid, GError **error);
/* Call it before the node gets @input, and only @input. */
void debugger_before_step(Debugger *debugger, const Input *input);

/* The main function for DEBUGGER_WRAPPER. Sends a new socket to the simulator,
 * and executes @words with its other end. Returns only after an error. */
int debugger_wrapper(char **words);

#endif
