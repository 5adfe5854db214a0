/* SPDX-License-Identifier: Apache-2.0 */
/* The conditions of a run or a sweep: everything that its results depend on, as
 * a list of keys and values. Every command that compares results shows the
 * differences between two such lists. */
#ifndef SEEDBED_CONDITIONS_H
#define SEEDBED_CONDITIONS_H

#include <json-glib/json-glib.h>
#include <stdio.h>

#include "sim/run/run_folder.h"
#include "sim/scenario/yaml/yaml_tree.h"

/* Keys that are not those of a scenario or an option. */
#define CONDITIONS_BUILD   "build"
#define CONDITIONS_COMMIT  "commit"
#define CONDITIONS_SEEDS   "seeds"
#define CONDITIONS_CONTENT "content of " /* and a key or the name of a file */
#define CONDITIONS_PLAN    "plan #"      /* and the number of a fault */

typedef enum ConditionKind {
    CONDITION_GIVEN,
    CONDITION_DEFAULT, /* the user has not set it */
    CONDITION_DETAIL,  /* compared only if both lists are `detailed` */
    CONDITION_SUM,     /* a hash of details; compared if they cannot be */
} ConditionKind;

typedef struct Condition {
    ConditionKind kind;
    char *key;
    char *value; /* several values have " | " between them */
} Condition;

typedef struct Conditions {
    GPtrArray *items; /* of Condition, in the order in which they were added */
    GHashTable *keys; /* key -> Condition */
    bool detailed;    /* false for sweeps of builds that stored only sums */
} Conditions;

/* Returns an empty list that is `detailed`. The caller owns it. */
Conditions *conditions_new(void);
/* NULL is allowed. */
void conditions_free(Conditions *conditions);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(Conditions, conditions_free)

/* Adds @value to the values of @key. Does nothing if @value is NULL. */
void conditions_add(Conditions *conditions, ConditionKind kind, const char *key,
                    const char *value);
/* Adds the hash of a file, unless it is 0. */
void conditions_add_hash(Conditions *conditions, const char *name,
                         uint64_t hash);
/* Adds all of @more, for results that were made under both conditions. */
void conditions_add_all(Conditions *conditions, const Conditions *more);
/* Returns the value of @key, or NULL. Borrowed. */
const char *conditions_value(const Conditions *conditions, const char *key);

/* Adds each key of a scenario under its path for --set, and the defaults of the
 * missing ones. Ranges and choices stay as they are written. */
void conditions_add_scenario(Conditions *conditions, const YamlTree *tree);
/* Adds each fault of the plan @text. */
void conditions_add_plan(Conditions *conditions, const char *text);
/* Returns the conditions of the run in @folder. The caller owns them. */
Conditions *conditions_of_run(const RunFolder *folder);

typedef struct ConditionsDifference {
    char *key;
    char *a, *b; /* NULL: this side lacks the key */
} ConditionsDifference;

/* Returns an array of ConditionsDifference. The caller owns it. */
GArray *conditions_compare(const Conditions *a, const Conditions *b);
/* Returns "KEY: A -> B" in one line. Of long values, it has the part in which
 * they begin to differ. The caller owns it. */
char *conditions_line(const ConditionsDifference *difference);
/* Returns the lines of the first @most @differences with @between between them,
 * and then the number of the others. The caller owns the text. */
char *conditions_text(const GArray *differences, const char *between,
                      unsigned most);
/* Prints a line for each of the first @differences, after @indent blanks. */
void conditions_print(FILE *stream, const GArray *differences, unsigned indent);
/* Adds all @differences as the member @name of an open object. */
void conditions_json(JsonBuilder *json, const char *name,
                     const GArray *differences);

#endif
