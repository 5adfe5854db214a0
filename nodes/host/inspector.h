/* SPDX-License-Identifier: Apache-2.0 */
/* The host's side of nodes/node_inspect.h. It sends a node's state to the
 * simulator as a probe, which the engine takes out before anything sees it. */
#ifndef SEEDBED_INSPECTOR_H
#define SEEDBED_INSPECTOR_H

#include "nodes/effects.h"
#include "nodes/node_inspect.h"

/* Its payload has a line for each field: the name, a tab and the value. A tab
 * also separates the table of a row from its key. */
#define INSPECTOR_PROBE 999u

/* Returns an inspector for NodeSetup.inspector of one node. */
NodeInspector *inspector_new(void);
/* NULL is allowed. */
void inspector_free(NodeInspector *inspector);
/* Adds the probe to @fx if the state has changed since the last call. */
void inspector_take(NodeInspector *inspector, Effects *fx);

#endif
