/* SPDX-License-Identifier: Apache-2.0 */
/* The table of a scenario's keys for the parser, the printer and the manual.
 * scenario_keys() in scenario.h has the part that users see. */
#ifndef SEEDBED_SCENARIO_KEYS_H
#define SEEDBED_SCENARIO_KEYS_H

#include "sim/scenario/scenario.h"

typedef enum ScenarioType {
    /* A number. */
    SCENARIO_TYPE_BOOL,       /* bool */
    SCENARIO_TYPE_COUNT,      /* unsigned */
    SCENARIO_TYPE_COUNT64,    /* uint64_t */
    SCENARIO_TYPE_DURATION,   /* SimTime */
    SCENARIO_TYPE_FINE_TIME,  /* uint64_t: picoseconds */
    SCENARIO_TYPE_SHIFT,      /* int64_t: a duration that may be negative */
    SCENARIO_TYPE_SIZE,       /* uint64_t: bytes */
    SCENARIO_TYPE_BYTE_RATE,  /* uint64_t: bytes a second */
    SCENARIO_TYPE_OPERATIONS, /* uint64_t: operations per 1,000 s */
    SCENARIO_TYPE_FRACTION,   /* uint64_t: parts per billion, from percent */
    SCENARIO_TYPE_PPM,        /* int64_t: parts per billion, from ppm */
    SCENARIO_TYPE_DECIMAL,    /* unsigned: thousandths */
    SCENARIO_TYPE_SALT,       /* uint64_t */
    SCENARIO_TYPE_BUDGET,     /* bool: `quorum` or `none` */
    SCENARIO_TYPE_KIND,       /* FaultKind */
    SCENARIO_TYPE_AMOUNT,     /* int64_t, in the unit of the kind */
    /* Two numbers, low and high. */
    SCENARIO_TYPE_BOUNDS,         /* uint64_t */
    SCENARIO_TYPE_DURATION_RANGE, /* SimTime */
    SCENARIO_TYPE_AMOUNT_RANGE,   /* int64_t */
    SCENARIO_TYPE_DECIMAL_RANGE,  /* uint64_t: thousandths */
    /* Text: char *, owned. */
    SCENARIO_TYPE_TEXT,
    SCENARIO_TYPE_LINES,
    SCENARIO_TYPE_COMMAND, /* lines, or a list (command_words.h) */
    SCENARIO_TYPE_NAME,
    SCENARIO_TYPE_GROUP_NAME,
    SCENARIO_TYPE_ISOLATION,
    SCENARIO_TYPE_SELECTOR,
    SCENARIO_TYPE_GROUPS,
    SCENARIO_TYPE_TOPOLOGY,
    SCENARIO_TYPE_REGION,
    SCENARIO_TYPE_PRESET,
    SCENARIO_TYPE_NETEM_TEXT,
    SCENARIO_TYPE_CONFIG,
    /* Others. */
    SCENARIO_TYPE_NETEM,    /* NetemConfig */
    SCENARIO_TYPE_REGIONS,  /* char **, owned, ended by NULL */
    SCENARIO_TYPE_PROGRAMS, /* char **, owned, ended by NULL */
    SCENARIO_TYPE_PATHS,    /* char **, owned, ended by NULL */
    SCENARIO_TYPE_WORDS,    /* char **, owned, ended by NULL */
    SCENARIO_TYPE_FILES,    /* char **, see ScenarioCommand */
    SCENARIO_TYPE_TEXTS,    /* char **, see ScenarioCommand */
    SCENARIO_TYPE_MIX,      /* unsigned[5] */
    SCENARIO_TYPE_CRITERIA, /* ScenarioLines, of criterion.h */
    SCENARIO_TYPE_SETTINGS, /* ScenarioLines: "key=value" */
    SCENARIO_TYPE_VALUES,   /* of a question: `seedbed ask` reads them */
    SCENARIO_TYPE_RULES,    /* lists: read by scenario.c */
    SCENARIO_TYPE_NODE_GROUPS,
    SCENARIO_TYPE_CLIENTS,
    SCENARIO_TYPE_TIMED,
    SCENARIO_TYPE_RANDOM,
    SCENARIO_TYPE_NEMESIS,
} ScenarioType;

/* Words that may replace a number, and the meaning of a missing key. */
typedef enum ScenarioWords {
    SCENARIO_NO_WORDS,
    SCENARIO_NONE,  /* none: 0 */
    SCENARIO_NEVER, /* never: SIM_NEVER */
    SCENARIO_EMPTY, /* may be missing: then it is 0 */
    SCENARIO_EMPTY_OR_NEVER,
    SCENARIO_READY, /* ready: SIM_NEVER, until scenario_waits_read() */
    SCENARIO_AUTO,  /* auto: SIM_NEVER, which is not written */
} ScenarioWords;

typedef struct ScenarioField {
    const char *path;
    size_t offset; /* of the member in its struct */
    ScenarioType type;
    ScenarioWords words;
    int64_t least, most;
    const char *fallback;
} ScenarioField;

#define SCENARIO_GROUPS  "nodes.groups[]."
#define SCENARIO_CLIENTS "clients[]."
#define SCENARIO_RULES   "network.rules[]."
#define SCENARIO_RANDOM  "faults.random[]."
#define SCENARIO_TIMED   "faults.timed[]."

/* Iterates over the fields of a struct in the order of the table. Their paths
 * are @section ("" for the scenario itself) and more words without "[]". Begin
 * with *@at = 0. Returns NULL after the last. Borrowed, static. SCENARIO_GROUPS
 * also has the fields of `nodes` and `disk` that are defaults. */
const ScenarioField *scenario_keys_next(const char *section, unsigned *at);
/* Returns true if @field is a default for the items of nodes.groups. */
bool scenario_keys_is_default(const ScenarioField *field);
/* Returns the part of a field's path that follows @section. */
const char *scenario_keys_tail(const ScenarioField *field, const char *section);
/* Returns 2 if @path below "section" is a key, 1 if it is the beginning of a
 * key, and 0 otherwise. */
int scenario_keys_match(const char *section, const char *path);
/* Returns a hint for an unknown @word below @parent ("" or "nodes."): "did you
 * mean ...?" or "expected one of ...". The caller owns it. */
char *scenario_keys_advice(const char *section, const char *parent,
                           const char *word);
/* Returns what is wrong with @key, such as "think", in a group of clients like
 * @group, or NULL if the group has that key. */
const char *scenario_keys_unfit(const ClientGroup *group, const char *key);
/* Returns the @count @names in one line, in their order. */
char *scenario_keys_join(const char *const *names, unsigned count);
/* Returns the one of @names that is most similar to @word, or NULL if none is
 * similar. */
const char *scenario_keys_nearest(const char *word, const char *const *names,
                                  unsigned count);

/* Returns the name of a region preset (network.regions), or NULL after the
 * last. The list *@regions ends with NULL. */
const char *scenario_keys_preset(unsigned index, const char *const **regions);

#endif
