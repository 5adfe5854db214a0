/* SPDX-License-Identifier: Apache-2.0 */
/* The views of all nodes, and what is true about their members. The first
 * family keeps them up to date, and the others read `change` when they get the
 * same PROBE_VIEW. A node costs memory only after PROBE_VIEW_START. */
#ifndef SEEDBED_VIEWS_H
#define SEEDBED_VIEWS_H

#include "sim/checks/checks.h"
#include "sim/companion/trace_words.h"

/* What one node believes about one member. */
typedef struct ViewsEntry {
    uint64_t incarnation;
    SimTime changed;
    SimTime right_until; /* the last change that ended a time of being right */
    uint32_t metadata;
    uint16_t address;
    uint8_t state; /* a ProbeView */
    bool mistaken; /* it accuses or drops a member that was not away */
} ViewsEntry;

typedef struct ViewsNode {
    ViewsEntry *view; /* by name; NULL if it does not take part now */
    unsigned size;    /* members that are alive or suspect in it */
    NodeId name;
    SimTime began;
    SimTime *pinged; /* by name: its last PROBE_VIEW_PING; or NULL */
    bool watches;    /* false: PROBE_VIEW_NOBODY */
    unsigned pauses; /* faults that pause it now */
    SimTime period;  /* of its protocol, or 0 */
    SimTime slow;    /* what faults add to each of its inputs now */
    bool blocked;
    bool unhealthy; /* it has ever been paused, blocked or slow */
    SimTime back;   /* when it was last away */
    uint64_t
        excused; /* incarnations below this one were accused with a reason */
} ViewsNode;

typedef struct ViewsName {
    unsigned bearers; /* nodes that take part under this name */
    SimTime changed;  /* when they or their metadata last changed */
} ViewsName;

/* The last PROBE_VIEW. */
typedef struct ViewsChange {
    NodeId member; /* 0: it was malformed or came too late, and is ignored */
    NodeId accuser;
    ViewsEntry before, after;
} ViewsChange;

typedef struct Views {
    Checks *checks;
    unsigned node_count;
    bool stated;      /* by any node */
    bool met;         /* a view has had another member */
    ViewsNode *nodes; /* by id */
    ViewsName *names;
    ViewsChange change;
    NodeId ending; /* with this record; or 0 */
    /* Called before the truth about @member changes; or NULL. */
    void (*before_change)(void *listener, NodeId member);
    void *listener;
} Views;

/* The facts that change which nodes are away. */
#define VIEWS_FACTS                                                            \
    (CHECK_BIT(FACT_CRASH) | CHECK_BIT(FACT_HALT) | CHECK_BIT(FACT_FAULT) |    \
     CHECK_BIT(FACT_HEAL) | CHECK_BIT(FACT_BLOCK))

/* For CheckGroup. */
void *views_new(Checks *checks);
void views_free(void *shared);

extern const CheckFamily views_family, views_order_family,
    views_agreement_family, views_detection_family, views_mistakes_family,
    views_load_family;

/* Returns true if @entry says the truth about @member. A suspicion never does.
 */
bool views_right(const Views *views, NodeId member, const ViewsEntry *entry);

static inline bool
views_live(const ViewsEntry *entry)
{
    return entry->state == PROBE_VIEW_ALIVE ||
           entry->state == PROBE_VIEW_SUSPECT;
}

static inline bool
views_accuses(const ViewsEntry *entry)
{
    return entry->state == PROBE_VIEW_SUSPECT ||
           entry->state == PROBE_VIEW_DEAD || entry->mistaken;
}

/* A node that needs a whole period for each input can answer no probe. */
static inline bool
views_frozen(const ViewsNode *node)
{
    return node->pauses > 0 || (node->period > 0 && node->slow >= node->period);
}

static inline bool
views_away(const ViewsNode *node)
{
    return node->view == NULL || views_frozen(node) || node->blocked;
}

#endif
