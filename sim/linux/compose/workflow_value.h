/* SPDX-License-Identifier: Apache-2.0 */
/* The expressions of a GitHub workflow, such as ${{ matrix.database }}. */
#ifndef SEEDBED_WORKFLOW_VALUE_H
#define SEEDBED_WORKFLOW_VALUE_H

#include "sim/linux/compose/compose_tree.h"

typedef struct WorkflowScope {
    Compose *compose;
    YamlNode *contexts;  /* a map with keys such as "env.HOST" */
    YamlNode *rows;      /* the combinations of the matrix that remain */
    const char *unknown; /* the last name that only GitHub knows, or NULL */
} WorkflowScope;

/* Returns a copy of @node, which may be NULL, with the values of its
 * expressions. An unknown name is empty. It is an error if the rows differ in a
 * value that is needed. */
YamlNode *workflow_value(WorkflowScope *scope, const YamlNode *node);
/* Returns false if the `if` of @step is known to be false. */
bool workflow_value_allows(WorkflowScope *scope, const YamlNode *step);
/* Returns the different values at @path in the rows, as the keys of a map. */
YamlNode *workflow_value_choices(WorkflowScope *scope, const char *path);

#endif
