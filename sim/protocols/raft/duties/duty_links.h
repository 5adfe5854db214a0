/* SPDX-License-Identifier: Apache-2.0 */
/* The streams of a node and the messages on its links. It closes the streams
 * that it no longer needs, and no others. */
#ifndef SEEDBED_DUTY_LINKS_H
#define SEEDBED_DUTY_LINKS_H

#include "sim/protocols/raft/duties/duty_step.h"

/* Returns an empty DutyStep.links. */
GPtrArray *duty_links_new(void);
/* Fills in the messages, requests and replies of a step whose state is known,
 * and judges what it does to streams. */
void duty_links_read(DutyStep *step);
/* Returns the stream @id, or NULL if it has ended. */
DutyLink *duty_links_find(const DutyStep *step, LinkId id);
/* Returns the stream that the node has opened to @peer, or NULL. */
const DutyLink *duty_links_to(const DutyStep *step, NodeId peer);
/* Returns the stream that @peer has opened to the node, or NULL. */
const DutyLink *duty_links_from(const DutyStep *step, NodeId peer);

#endif
