/* SPDX-License-Identifier: Apache-2.0 */
/* What the nodes believed about each other during a run, and what was true.
 * The memory does not grow with the length of the run. Members are listed by
 * their nodes, not by their names. */
#ifndef SEEDBED_VIEWS_PAST_H
#define SEEDBED_VIEWS_PAST_H

#include "sim/protocols/membership/views/views.h"
#include "sim/protocols/membership/views/views_tally.h"

#define VIEWS_PAST_NODES 10u  /* with more, single views are not kept */
#define VIEWS_PAST_STEPS 100u /* a list with more is incomplete */
#define VIEWS_PAST_CASES 2u   /* for each member */

/* Shares of both enums are stacked in this order. */
typedef enum ViewsBelief {
    BELIEF_NONE, /* the observer has no view */
    BELIEF_FALSE_DEAD,
    BELIEF_FALSE_SUSPECT,
    BELIEF_DEAD,
    BELIEF_SUSPECT,
    BELIEF_LEFT,
    BELIEF_ALIVE,
    BELIEF_UNKNOWN,
} ViewsBelief;

typedef enum ViewsTruth {
    TRUTH_NONE,
    TRUTH_DOWN,
    TRUTH_HINDERED,
    TRUTH_LINKS, /* a fault of the network names it */
    TRUTH_LEFT,
    TRUTH_RUNNING,
    TRUTH_OUTSIDE, /* it has not begun to take part */
} ViewsTruth;

/* A state from @at on; or a mark, whose state is the node that acted. */
typedef struct ViewsStep {
    SimTime at;
    unsigned state;
    const char *text; /* or NULL */
} ViewsStep;

/* A time during which at least one view accused a member. */
typedef struct ViewsCase {
    NodeId accuser, declarer; /* the first to accuse it, and to call it dead */
    ViewsStep accuser_truth, truth; /* when it began */
    bool mistaken;
    unsigned most; /* views that accused it at the same time */
    SimTime began, most_at;
    SimTime declared, refuted, ended; /* 0: that did not happen */
} ViewsCase;

typedef struct ViewsPastNode {
    bool observes;     /* its view is counted */
    ViewsTruth absent; /* the truth while it has no view */
    ViewsStep truth;
    GArray *truths, *marks;                /* ViewsStep; or NULL */
    GArray *seen_by[VIEWS_PAST_NODES + 1]; /* likewise, by observer */
    uint8_t *beliefs;                      /* its own, by member */
    bool troubled;     /* it was ever down, hindered or gone */
    unsigned errors;   /* false accusations that it began */
    unsigned accusers; /* views that accuse it now */
    unsigned case_count, false_count;
    ViewsCase open, cases[VIEWS_PAST_CASES]; /* false ones are preferred */
    ViewsTally seen, sees, was; /* beliefs about it, its own, and the truth */
    bool returning;             /* it has started again, and has no view yet */
} ViewsPastNode;

typedef struct ViewsPast {
    const Views *views;
    ViewsPastNode *nodes; /* by id; NULL before the first view */
    GArray *faults;       /* those in force */
    GStringChunk *texts;
    bool stale; /* the truth may have changed in this record */
} ViewsPast;

extern const CheckFamily views_past_family;

ViewsBelief views_past_belief(const ViewsEntry *entry);

#endif
