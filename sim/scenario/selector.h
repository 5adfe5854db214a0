/* SPDX-License-Identifier: Apache-2.0 */
/* Selectors name the hosts of a fault or rule: `leader`, `minority`, `n3`,
 * `[n1, n2]`, `region:eu-central-1`, `storage:2`. This file parses them. The
 * engine finds the hosts at the moment when they are needed
 * (sim/engine/resolve.h). */
#ifndef SEEDBED_SELECTOR_H
#define SEEDBED_SELECTOR_H

#include <glib.h>

#include "sim/scenario/scenario.h"

/* `one`, `minority`, `majority`, `leader`, `followers` and random:N mean nodes
 * of the cluster, unless the term has a group. */
typedef enum SelectorKind {
    SELECTOR_ALL = 1,   /* every node */
    SELECTOR_ONE,       /* one drawn node */
    SELECTOR_MINORITY,  /* (n - 1) / 2 drawn nodes */
    SELECTOR_MAJORITY,  /* n / 2 + 1 drawn nodes */
    SELECTOR_LEADER,    /* the node that leads now, as nodes believe */
    SELECTOR_FOLLOWERS, /* the other nodes */
    SELECTOR_CLIENTS,   /* every client */
    SELECTOR_REST,      /* all nodes that the other side does not name */
    SELECTOR_NODE,      /* nN, cN, or NAME:N */
    SELECTOR_REGION,    /* region:NAME: its nodes, see selector_place_has() */
    SELECTOR_RANDOM,    /* random:N: N drawn nodes */
    SELECTOR_GROUP,     /* NAME: every member of the group */
    SELECTOR_ZONE,      /* zone:NAME: its nodes and clients */
} SelectorKind;

#define SELECTOR_RANDOM_PREFIX "random:"

typedef struct SelectorTerm {
    SelectorKind kind;
    char *group;    /* NAME in NAME, NAME:2, NAME:one, ...; or NULL */
    NodeId node;    /* SELECTOR_NODE: its id, or its number in the group */
    bool client;    /* SELECTOR_NODE: written as cN */
    char *place;    /* SELECTOR_REGION, SELECTOR_ZONE */
    unsigned count; /* SELECTOR_RANDOM; otherwise 0 */
} SelectorTerm;

/* One term, or a list of terms. A list means all their hosts together. A drawn
 * term chooses only nodes that earlier terms have not chosen. */
typedef struct Selector {
    SelectorTerm *terms;
    unsigned count; /* at least 1 */
} Selector;

/* The hosts among which a term chooses: @count ids from @first on. */
typedef struct SelectorRange {
    NodeId first;
    unsigned count;
    unsigned most; /* how many of them it chooses at most */
    bool drawn;    /* it draws them */
} SelectorRange;

/* Parses @text. If @scenario is not NULL, it must have the nodes and groups
 * that @text names. On an error, returns false, sets @error to "found ...,
 * expected ...", and leaves *@selector empty. */
bool selector_parse(const char *text, const Scenario *scenario,
                    Selector *selector, GError **error);
void selector_clear(Selector *selector);
/* Returns the canonical text. The caller owns it. */
char *selector_text(const Selector *selector);
/* Returns true if the selector has a term of @kind. */
bool selector_has(const Selector *selector, SelectorKind kind);

/* Returns the hosts of @term in @scenario; none if it lacks them. */
SelectorRange selector_range(const SelectorTerm *term,
                             const Scenario *scenario);
/* Returns NULL if a group may be called @name, else what is expected. */
const char *selector_name_wanted(const char *name);

/* Returns false if @term names a region or zone that host @id is not in. */
bool selector_place_has(const SelectorTerm *term, const Scenario *scenario,
                        NodeId id);
/* For region:one and zone:one, returns a SelectorTerm for each place with a
 * node that is neither @taken nor @unfit; these sets may be NULL. Returns NULL
 * for other terms. The caller owns the array, whose names are borrowed. */
GArray *selector_places(const SelectorTerm *term, const Scenario *scenario,
                        const uint8_t *taken, const uint8_t *unfit);
/* Returns NULL if a zone may be called @name, else what is expected. */
const char *selector_zone_wanted(const char *name);

#define SELECTOR_ERROR (selector_error_quark())
GQuark selector_error_quark(void);

#endif
