/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the first event in which two runs differ, and its causes on both
 * sides. */
#ifndef SEEDBED_BISECT_H
#define SEEDBED_BISECT_H

#include <glib.h>

#include "sim/run/run_folder.h"

typedef enum BisectOutcome {
    BISECT_SAME,
    BISECT_DIFFERENT,
    BISECT_FAILED, /* @error says why */
} BisectOutcome;

#define BISECT_STEPS_MAX 5u /* the event and causes followed back */

/* An event in the result: the one that differs, or a cause. */
typedef struct BisectStep {
    uint64_t event; /* its number */
    SimTime at;
    NodeId node;      /* whose event; 0: the world's */
    const char *kind; /* world, start, link, disk, message, timer; static */
    /* How it caused the step before, such as "sent by". NULL: this is the
     * event that differs. */
    const char *how;
    GString *lines; /* its lines of the text trace; may be NULL */
} BisectStep;

/* One side of the difference: the event, then its causes, later ones first. */
typedef struct BisectSide {
    BisectStep steps[BISECT_STEPS_MAX];
    unsigned step_count; /* 0: this run has ended, or was not looked at */
    bool from_start;     /* no earlier cause is in the trace */
} BisectSide;

/* The place where two runs begin to differ. */
typedef struct BisectPlace {
    uint64_t event; /* the first that differs; 0: only the interval is known */
    SimTime at;     /* on side A, or on B if A has ended */
    NodeId node;    /* whose event; 0: the world's */
    uint64_t after_event, by_event; /* from the checkpoints; 0: not known */
    SimTime after, by;
    BisectSide sides[2]; /* of A and B */
} BisectPlace;

/* Frees the contents of @place and sets it to 0, but does not free @place. */
void bisect_place_clear(BisectPlace *place);

/* Compares two compact traces. Appends a description of the difference to @out
 * and fills in @place, which must be all 0 before. The caller clears it, also
 * after an error. */
BisectOutcome bisect_traces(const char *a, const char *b, GString *out,
                            BisectPlace *place, GError **error);
/* Compares two run folders: first their digests, then their checkpoints, then
 * their traces. If a folder has no trace, its run is repeated, provided that
 * this program made it. A repetition with another digest is not compared. */
BisectOutcome bisect_folders(const RunFolder *a, const RunFolder *b,
                             GString *out, BisectPlace *place, GError **error);

#endif
