/* SPDX-License-Identifier: Apache-2.0 */
/* The client program cluster-steps. It judges what a client can see. All else
 * it states as claims, which the jury compares with the facts of the nodes. */
#ifndef SEEDBED_STEPS_H
#define SEEDBED_STEPS_H

#include "nodes/node.h"

/* The last value of PROBE_STEP. The others are line, node, index and value. */
typedef enum StepsClaim {
    STEPS_BEGINS,    /* payload: the step */
    STEPS_WAITS,     /* payload: what it has found so far */
    STEPS_FAILED,    /* payload: why */
    STEPS_FINISHED,  /* all steps */
    STEPS_COMMITTED, /* a command was acknowledged with this index */
    STEPS_LED,       /* the node was the leader of the term `value` */
    /* The node started a process for the token `value`, after the index. */
    STEPS_RAN,
    /* The node applies the index and follows the latest leader, within the
     * duration `value`. */
    STEPS_AGREES,
    /* Only this node has a line about the task `value` among its results, and
     * only one. Payload: that line. */
    STEPS_RESULT,
} StepsClaim;

extern const NodeProgram steps_program;

#endif
