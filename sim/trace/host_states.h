/* SPDX-License-Identifier: Apache-2.0 */
/* Follows the state of each host through a run: the fields that its program
 * shows (nodes/node_inspect.h), its timers, and its writes that are not
 * durable. Host 0 has the faults in force. */
#ifndef SEEDBED_HOST_STATES_H
#define SEEDBED_HOST_STATES_H

#include <glib.h>

#include "sim/engine/record.h"

/* The first letter of a name says what it is. */
#define HOST_STATE_FIELD    'f' /* in a row, a tab separates table and key */
#define HOST_STATE_TIMER    't'
#define HOST_STATE_UNSYNCED 'w'
#define HOST_STATE_FAULT    'x'
/* Only host_states_each() has it. */
#define HOST_STATE_CLOCK_NAME "cclock at last step"

typedef struct HostStates HostStates;
/* @value is NULL if the field has ended. Both texts are borrowed. */
typedef void HostStateVisit(void *user, NodeId host, const char *name,
                            const char *value);

HostStates *host_states_new(void);
void host_states_free(HostStates *states);
/* Calls @changed, which may be NULL, for each change that @record makes. */
void host_states_observe(HostStates *states, const Record *record,
                         HostStateVisit *changed, void *user);
/* Visits all values, by host, and then in the order in which they were set. */
void host_states_each(const HostStates *states, HostStateVisit *visit,
                      void *user);

#endif
