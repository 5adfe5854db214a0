/* SPDX-License-Identifier: Apache-2.0 */
/* A recipe is a list of steps; see STEPS in seedbed-cluster(1). */
#ifndef SEEDBED_STEPS_PARSER_H
#define SEEDBED_STEPS_PARSER_H

#include "nodes/membership/cluster/roster_wire.h"
#include "nodes/node_set.h"
#include "nodes/quantity.h"
#include "nodes/scheduler/task_wire.h"

typedef enum RecipeVerb {
    /* Commands. */
    RECIPE_SUBMIT,
    RECIPE_CANCEL,
    RECIPE_MEMBER, /* approve and the like */
    /* Faults. */
    RECIPE_FAULT,
    RECIPE_START,
    /* Waits and expectations. */
    RECIPE_SLEEP,
    RECIPE_READY,
    RECIPE_ELECTED,
    RECIPE_NEXT,
    RECIPE_AWAIT,
    RECIPE_QUIET,
    RECIPE_CHECK,
    RECIPE_UNTIL,
    RECIPE_AGREE,
    RECIPE_RESULT,
} RecipeVerb;

typedef enum RecipeGroup {
    RECIPE_LEADER,
    RECIPE_FOLLOWER,
    RECIPE_FOLLOWERS,
    RECIPE_ALL,
    RECIPE_LISTED,
} RecipeGroup;

/* Subject 0 is the cluster. The nodes follow, and then the tasks. */
typedef struct RecipeStep {
    unsigned line;
    char *text;
    char **words;
    const char *name; /* of the verb */
    RecipeVerb verb;
    RosterVerb change;
    unsigned subject;
    RecipeGroup group;
    NodeSet nodes;  /* of RECIPE_LISTED */
    TaskSpec *spec; /* its parents are subjects */
    const char *event;
    GPtrArray *fields;   /* "key=value" */
    QuantityRange after; /* for the time since the last event */
    SimTime duration;    /* of sleep, or the prefix held; or 0 */
    SimTime within;      /* or 0 */
    const char *refusal; /* or NULL */
    bool redirected;
} RecipeStep;

typedef struct Recipe {
    unsigned node_count;
    GPtrArray *steps;
    GPtrArray *tasks; /* their names */
} Recipe;

/* The names of ServiceRole, ended by NULL. */
extern const char *const recipe_roles[];

/* Returns false on a mistake, with a line for NodeInput in @error. The caller
 * clears @recipe in either case. */
bool recipe_read(Recipe *recipe, const char *text, unsigned node_count,
                 char *error, size_t error_size);
void recipe_clear(Recipe *recipe);

#endif
