/* SPDX-License-Identifier: Apache-2.0 */
/* Sentences that link the failure of a Linux program to a fault. They change
 * neither verdict, signature nor digest. hang.h and damaged_files.h find
 * them. */
#ifndef SEEDBED_EXPLANATION_H
#define SEEDBED_EXPLANATION_H

#include "sim/engine/world.h"

typedef struct ExplanationText {
    SimTime at; /* the end of the run */
    char lines[2048];
    unsigned fault; /* the first one that the lines name, or 0 */
} ExplanationText;

typedef struct ExplanationFault {
    unsigned number; /* in the plan */
    FaultKind kind;
    SimTime start, end; /* end: SIM_NEVER while it is in force */
    char text[120];     /* "fault 2 (crash n1 at 1.000 s)" */
    uint8_t hosts[];    /* as Fact.hosts */
} ExplanationFault;

typedef struct Explanation {
    const Scenario *scenario;
    unsigned host_count;
    GPtrArray *faults; /* ExplanationFault, by their start */
    GStringChunk *texts;
} Explanation;

/* Borrows @scenario. The caller owns the result. */
Explanation *explanation_new(const Scenario *scenario, unsigned host_count);
void explanation_free(Explanation *self);
void explanation_observe(Explanation *self, const Record *record);

/* Returns "db", "api:2" or "n3". Borrowed from @self. */
const char *explanation_host(const Explanation *self, NodeId id);
/* Returns the last fault that has hit @host, and has @kind unless that is
 * FAULT_NONE. Returns NULL if there is none. */
const ExplanationFault *explanation_last_fault(const Explanation *self,
                                               NodeId host, FaultKind kind);
/* Adds a line to @result, unless it is there already or has no room. @fault is
 * the one that it names, or NULL. */
void explanation_add(ExplanationText *result, const ExplanationFault *fault,
                     const char *format, ...) G_GNUC_PRINTF(3, 4);

#endif
