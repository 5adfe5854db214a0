/* SPDX-License-Identifier: Apache-2.0 */
/* The state of a node that runs a script. */
#ifndef SEEDBED_RUNTIME_PRIVATE_H
#define SEEDBED_RUNTIME_PRIVATE_H

#include "nodes/probes.h"
#include "nodes/scripts/runtime.h"
#include "nodes/scripts/script_error.h"

/* Limits of one step. A host takes 65,536 effects and 256 MiB. */
#define RUNTIME_EFFECTS_MAX 60000u
#define RUNTIME_BYTES_MAX   (128u << 20)

/* The timer for all deadlines, and the one that confirms a PROBE_FAULT. Timers
 * of a RuntimeProtocol have its channel in their upper bits. */
#define RUNTIME_TIMER       0u
#define RUNTIME_FAULT_TIMER 1u

typedef struct RuntimeTask RuntimeTask;

typedef struct RuntimeClaim {
    RuntimeProtocol protocol;
    bool started, poked;
} RuntimeClaim;

typedef struct Runtime {
    lua_State *lua;
    GPtrArray *parts; /* BundlePart */
    NodeSetup setup;  /* owns its `config` */
    char *config;     /* the lines of the script's own settings */
    int handlers;     /* reference of the functions in Lua that get inputs */
    GArray *claims;   /* RuntimeClaim */
    bool failed;      /* an error has ended the script */
    uint64_t refusal; /* hash of the last error about a wrong setting */
    uint64_t incarnation;
    Token last_token;
    void (*offer)(lua_State *lua);
    int inspected; /* reference of the function given to inspect(), or 0 */
    SimTime now;   /* Input.now of the current or last step */
    /* Of this step. */
    const Input *input;
    Effects *fx;
    uint64_t bytes; /* that its effects carry */
    /* Tasks. */
    GHashTable *tasks; /* all that have not ended, by id */
    GQueue ready;      /* can go on, in this order */
    GQueue foreground; /* have to end before the run does; oldest first */
    GTree *deadlines;  /* that wait with a limit; earliest first */
    RuntimeTask *running;
    uint32_t last_id;
    uint64_t waits;     /* so far, to order equal deadlines */
    unsigned closing;   /* depth of cancel() within cancel() */
    SimTime timer_at;   /* of the host's timer */
    ScriptPlace stated; /* where PROBE_SCRIPT last said that it waits */
} Runtime;

static inline Runtime *
runtime_of(lua_State *lua)
{
    return sandbox_owner(lua);
}

/* Ends the script, and states @message as its error. @thread has the stack, and
 * may be NULL. @place is used if that has no line of the user. */
void runtime_fail(Runtime *runtime, lua_State *thread, const char *message,
                  ScriptPlace place);
/* States PROBE_SCRIPT with a copy of @text. */
void runtime_state(Runtime *runtime, ProbeScript kind, uint64_t value,
                   const char *text);

/* Raises an error if the caller is the function given to inspect(). */
static inline void
runtime_refuse_inspect(lua_State *lua)
{
    if (runtime_of(lua)->input == NULL) {
        luaL_error(lua, "the function of inspect() may only read: it cannot "
                        "send, write, print, wait or change tasks");
    }
}

/* Opens the module "seedbed.core". */
int runtime_core_open(lua_State *lua);

void runtime_tasks_init(Runtime *runtime);
void runtime_tasks_clear(Runtime *runtime);
/* Adds the functions for tasks to the table on top of the stack. */
void runtime_tasks_open(lua_State *lua);
/* Runs one task until it waits or ends. Returns false if none can go on. */
bool runtime_tasks_run(Runtime *runtime);
/* Ends a step: sets the host's timer, and states where the script waits. */
void runtime_tasks_settle(Runtime *runtime);
/* Returns the user's line at which @thread stands, or else the one that started
 * the running task. */
ScriptPlace runtime_tasks_place(lua_State *thread);

#endif
