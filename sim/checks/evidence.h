/* SPDX-License-Identifier: Apache-2.0 */
/* The list of things that a scenario declares, and that did not happen in a
 * run. A run that lacks such evidence does not pass. */
#ifndef SEEDBED_EVIDENCE_H
#define SEEDBED_EVIDENCE_H

#include "sim/scenario/scenario.h"

/* How many seeds must have a piece of evidence. Each value is the least number
 * of seeds that must all lack it. */
typedef enum EvidenceNeed {
    EVIDENCE_MOST, /* a single run, and at least half the runs of a sweep */
    EVIDENCE_ONCE, /* a single run, and one run of a sweep */
    /* Seeds draw these, so only one run of a large sweep needs them. */
    EVIDENCE_OFTEN = 3, /* most seeds draw it several times */
    EVIDENCE_CHANCE = 10,
    EVIDENCE_SWARM = 200,
} EvidenceNeed;

typedef struct EvidenceLack {
    EvidenceNeed need;
    char key[64];  /* of the scenario, such as "clients.0" */
    char why[320]; /* what was missing, and the likely cure */
} EvidenceLack;

#define EVIDENCE_LACKS_MAX 12u

/* Plain data. The lacks are sorted by their need, and each key comes once. */
typedef struct Evidence {
    EvidenceLack lacks[EVIDENCE_LACKS_MAX];
    unsigned count;
    bool examined; /* false if the run failed, was cut, or needs no evidence */
} Evidence;

/* Returns true if expect.may_idle names @key, or a key above it. */
bool evidence_is_waived(const Expect *expect, const char *key);
/* Adds a lack, or replaces a weaker one with its key. If the list is full, the
 * last one drops out. */
void evidence_add(Evidence *evidence, EvidenceNeed need, const char *key,
                  const char *why);
/* Returns the sentence for a verdict, which tells how to waive @key. The caller
 * owns it. */
char *evidence_text(const char *key, const char *why);

#endif
