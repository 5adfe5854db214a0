/* SPDX-License-Identifier: Apache-2.0 */
/* The step that a broker is in, for all parts that add effects. */
#ifndef SEEDBED_STEP_CONTEXT_H
#define SEEDBED_STEP_CONTEXT_H

#include <glib.h>

#include "nodes/bugs.h"
#include "nodes/effects.h"
#include "nodes/probes.h"
#include "nodes/sometimes.h"

typedef struct Turn {
    Effects *fx;
    SimTime now, wall;
    bool thorough;     /* it also does the work that can wait */
    Token *last_token; /* shared with Raft, because tokens have to rise */
    GPtrArray *kept;   /* Bytes that effects refer to */
} Turn;

void turn_init(Turn *turn, Token *last_token);
void turn_clear(Turn *turn);
void turn_begin(Turn *turn, const Input *input, Effects *fx);

/* The results of these two are valid until the next step. */
Slice turn_keep(Turn *turn, Slice bytes);
const char *turn_text(Turn *turn, const char *format, ...) G_GNUC_PRINTF(2, 3);

/* States a line for the log. It has a constant format. */
#define TURN_LOG(turn, level, ...)                                             \
    turn_log((turn), PROBE_LOG_##level, turn_text((turn), __VA_ARGS__))
void turn_log(Turn *turn, uint64_t level, const char *line);

#endif
