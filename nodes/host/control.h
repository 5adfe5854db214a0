/* SPDX-License-Identifier: Apache-2.0 */
/* The messages of proto/control.proto, encoded and decoded on both sides of a
 * node process. The bytes are those of protobuf-c; a typical input with its
 * effects costs each side less than 300 ns, and nothing is allocated except
 * when a buffer grows.
 *
 * Decoding checks everything. An invalid message is refused with one line that
 * says what is wrong. Its cost in time and memory is limited by the number of
 * bytes that arrived. */
#ifndef SEEDBED_CONTROL_H
#define SEEDBED_CONTROL_H

#include "nodes/effects.h"
#include "nodes/host/wire.h"

/* MessageKind of control.proto. */
typedef enum ControlKind {
    CONTROL_HELLO = 1,
    CONTROL_SETUP,
    CONTROL_READY,
    CONTROL_STEP_REQUEST,
    CONTROL_STEP_REPLY,
    CONTROL_BYE,
} ControlKind;

/* Limits of valid messages. */
#define CONTROL_MESSAGE_MAX ((size_t)1 << 28) /* bytes */
#define CONTROL_INPUTS_MAX  4096u             /* in a request */
/* Of one input. A step of Raft may apply all requests that wait. */
#define CONTROL_EFFECTS_MAX (1u << 22)
#define CONTROL_PARTS_MAX   65536u              /* of one effect */
#define CONTROL_HALT_MAX    4096u               /* bytes of a HALT's reason */
#define CONTROL_PROBE_MAX   65535u              /* highest probe id */
#define CONTROL_SIZE_MAX    ((uint64_t)1 << 62) /* of a file, bytes */

/* The reason why a message was refused, in one line. */
typedef struct ControlError {
    char text[256];
} ControlError;

/* Capability of control.proto. */
typedef enum ControlCapability {
    CONTROL_CAN_RING = 1,      /* use the rings */
    CONTROL_CAN_BUG_NAMES = 2, /* read Setup.bug_names */
    CONTROL_CAN_GROUPS = 4,    /* read Setup.groups */
    CONTROL_CAN_INPUT = 8,     /* read Setup.input */
    CONTROL_CAN_INSPECT = 16,  /* read Setup.inspect */
} ControlCapability;

/* The number with which a child greets. Some children send their NODE_ABI
 * instead, so all numbers from CONTROL_ABI to NODE_ABI mean the same protocol.
 * To extend the protocol, add a ControlCapability and keep this number. */
#define CONTROL_ABI 1u

typedef struct ControlHello {
    uint32_t abi;
    uint64_t capabilities; /* bits of ControlCapability, and unknown ones */
} ControlHello;

/* A decoded setup owns its texts until control_setup_clear(). */
typedef struct ControlSetup {
    uint32_t abi;
    NodeId self;
    unsigned node_count;
    char *config;       /* owned after decoding, borrowed for encoding */
    char *program;      /* likewise */
    uint64_t bugs;      /* bugs_mask() */
    char **bug_names;   /* owned or borrowed likewise; NULL: none. Only for a
                       * child with CONTROL_CAN_BUG_NAMES */
    int cpu;            /* -1: any */
    uint64_t ring_size; /* bytes; 0: none */
    uint64_t buggify;   /* key, nodes/buggify.h; 0: off */
    /* Owned after decoding, with their names. Only for a child with
     * CONTROL_CAN_GROUPS. */
    NodeGroup *groups;
    unsigned group_count;
    /* Owned after decoding, or NULL. Only sent with CONTROL_CAN_INPUT. */
    char *input;
    bool inspect; /* only sent with CONTROL_CAN_INSPECT */
} ControlSetup;

typedef struct ControlReady {
    char error[256]; /* empty: all is well */
    bool ring;
    bool needs_bye; /* it must end in order, to write its line counts */
} ControlReady;

/* The inputs of a request. Initialise it with zeros. It can be used again. Free
 * it with control_inputs_clear(). */
typedef struct ControlInputs {
    Input *items;
    unsigned count, capacity;
    FileInfo *files; /* of all START inputs */
    unsigned file_count, file_capacity;
} ControlInputs;

/* These append to @out, which need not be empty. */
void control_put_hello(Wire *out, const ControlHello *hello);
void control_put_setup(Wire *out, const ControlSetup *setup);
void control_put_ready(Wire *out, const ControlReady *ready);
/* Appends one more input of a StepRequest. */
void control_put_input(Wire *out, const Input *input);
/* Appends one more list of a StepReply, which ends with control_put_more(). */
void control_put_effects(Wire *out, const Effects *fx);
void control_put_more(Wire *out, bool more);

/* Each of these decodes a whole @message. Slices in the results borrow it.
 * Returns false and sets @error if the message is invalid; then don't use the
 * results. */
bool control_get_hello(Slice message, ControlHello *hello, ControlError *error);
bool control_get_setup(Slice message, ControlSetup *setup, ControlError *error);
bool control_get_ready(Slice message, ControlReady *ready, ControlError *error);
bool control_get_request(Slice message, ControlInputs *inputs,
                         ControlError *error);
/* Decodes the lists of effects into @fx[0..room-1], and their number into
 * @count. If the message is invalid, the first @count lists are still
 * complete. */
bool control_get_reply(Slice message, Effects *fx, unsigned room,
                       unsigned *count, bool *more, ControlError *error);

/* Returns in a few words how @effect breaks the rules of node.h and effects.h,
 * or NULL if it does not. The same rules apply to a node that is called
 * directly. */
const char *control_effect_wrong(const Effect *effect);
/* Checks all effects of a step. Returns false and sets @error if one is
 * invalid. */
bool control_effects_ok(const Effects *fx, ControlError *error);
/* For inputs that are handed over together. Returns true if node @self, which
 * answered the last one with @fx, may take @next at once. Returns false if an
 * effect of any of them could cause an event at this node before @next, such as
 * a timer that fires. *@due is SIM_NEVER before the first call; each call
 * updates it. */
bool control_may_go_on(const Effects *fx, NodeId self, const Input *next,
                       SimTime *due);
/* Returns "send", "timer", ..., or "?" if there is no such kind. */
const char *control_effect_name(EffectKind kind);

/* Returns true for 1..FILE_NAME_MAX bytes of [a-z0-9._-]. */
bool control_file_name_ok(const uint8_t *name, size_t size);

void control_setup_clear(ControlSetup *setup);
void control_inputs_clear(ControlInputs *inputs);

#endif
