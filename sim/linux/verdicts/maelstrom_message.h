/* SPDX-License-Identifier: Apache-2.0 */
/* Converts between the lines of a Maelstrom node and the datagrams of
 * nodes/scripts/maelstrom_wire.h. */
#ifndef SEEDBED_MAELSTROM_MESSAGE_H
#define SEEDBED_MAELSTROM_MESSAGE_H

#include "nodes/effects.h"
#include "nodes/scripts/maelstrom_wire.h"
#include "sim/scenario/scenario.h"

/* Returns the first line for node @id. The caller owns it. */
char *maelstrom_message_init(const Scenario *scenario, NodeId id);
/* Replaces effect @index, a probe with a printed line, by its datagram, or by
 * COMMANDS_PROBE_BAD_MESSAGE. Adds PROBE_READY for the answer to init. */
void maelstrom_message_send(const Scenario *scenario, Effects *fx,
                            unsigned index);
/* Sets @line to the line for @datagram, which gets the member "id". */
void maelstrom_message_line(GString *line, Slice datagram, uint64_t id);
/* For CompanionChannel.message. */
bool maelstrom_message_words(Channel channel, GString *name, GString *says,
                             bool to_opener, const uint8_t *data, size_t size);

#endif
