/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the hosts that a selector such as `leader` means at the moment of a
 * fault. selector.h parses the words. */
#ifndef SEEDBED_RESOLVE_H
#define SEEDBED_RESOLVE_H

#include "nodes/dice.h"
#include "sim/scenario/selector.h"

/* What is known when a selector is resolved. Borrowed. */
typedef struct ResolveView {
    const Scenario *scenario;
    unsigned host_count;  /* of nodes and clients */
    NodeId leader;        /* 0: none is known */
    const uint8_t *unfit; /* by id: not 0 if it must not be drawn; or NULL */
    const uint8_t *other; /* the set that `rest` leaves out, or NULL */
} ResolveView;

/* Sets @set[id] to 1 for each chosen host. @set has host_count + 1 entries and
 * is not cleared first; `rest` means every node that is not set yet. `one`,
 * `minority` and `majority` draw from @stream. `leader` chooses no node if the
 * leader is unknown. @text must have been checked when the scenario was
 * loaded. */
void resolve_selector(const char *text, const ResolveView *view, Stream *stream,
                      uint8_t *set);
/* Resolves both sides of a rule or fault. `rest` leaves out the other side. */
void resolve_sides(const char *nodes_text, const char *peers_text,
                   const ResolveView *view, Stream *stream, uint8_t *nodes,
                   uint8_t *peers);
/* Returns true if @rule has the selector `leader` or `followers`. */
bool resolve_needs_leader(const LinkRule *rule);
/* Like resolve_selector(), for groups such as "[[n1, n2], rest]": sets @set[id]
 * to 1, 2, ... by group. */
void resolve_groups(const char *text, const ResolveView *view, Stream *stream,
                    uint8_t *set);
/* Returns true if the selector @text, which may be NULL, has a term that means
 * only clients and may choose client @id. With @id 0, any client counts. */
bool resolve_names_client(const char *text, const Scenario *scenario,
                          NodeId id);
/* Adds to @set the clients that are on its nodes. */
void resolve_guests(const ResolveView *view, uint8_t *set);

#endif
