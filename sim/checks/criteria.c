/* SPDX-License-Identifier: Apache-2.0 */
/* Each event for which a criterion waits adds an obligation: the condition must
 * become true within a time. Criteria about the last second are looked at every
 * 10 ms while an obligation is open. */
#include "sim/checks/criteria_private.h"

#include "nodes/client.h"
#include "nodes/cold.h"
#include "nodes/probes.h"
#include "nodes/quantity.h"

COLD static void on_fact(Criteria *criteria, const Fact *fact);
COLD static void on_fault(Criteria *criteria, const Fact *fact);
static void on_end(Criteria *criteria, const RecordOperation *operation);
COLD static void happen(Criteria *criteria, CriterionEvent event,
                        FaultKind kind);
static void forget_earlier(Criteria *criteria, unsigned number);
static void excuse(Criteria *criteria);
static void count_leaders(Criteria *criteria);
static void come_true(Criteria *criteria, CriterionSubject subject,
                      SimTime began);
COLD static void look(Criteria *criteria);
static void next_bucket(Criteria *criteria);
static void settle(Criteria *criteria, unsigned open, bool came_true);
static bool measured_well(const Criteria *criteria, const Criterion *one);

void
criteria_observe(Criteria *criteria, const Record *record)
{
    criteria->now = event_at(record->event);
    if (criteria->now >= criteria->next_look) {
        look(criteria);
    }
    if (record->number == 1) {
        happen(criteria, CRITERION_START, FAULT_NONE);
    }
    for (unsigned i = 0; !record->plain_facts && i < record->fact_count; i++) {
        on_fact(criteria, &record->facts[i]);
    }
    for (unsigned i = 0; i < record->operation_count; i++) {
        if (!record_requested(&record->operations[i])) {
            continue;
        }
        if (record->operations[i].ends) {
            criteria->waiting -= criteria->waiting > 0;
            on_end(criteria, &record->operations[i]);
        } else {
            criteria->waiting++;
            criteria->last_invoked = criteria->now;
        }
    }
    if ((record->statement_kinds & STATEMENT_BIT(STATEMENT_ROLE)) != 0) {
        count_leaders(criteria);
    }
    criteria->committed_before = criteria->view->commit;
}

static void
on_fact(Criteria *criteria, const Fact *fact)
{
    switch (fact->kind) {
    case FACT_FAULT:
        on_fault(criteria, fact);
        return;
    case FACT_HEAL:
        criteria->in_force -= criteria->in_force > 0;
        if (criteria->in_force == 0) {
            happen(criteria, CRITERION_HEAL, FAULT_NONE);
        }
        happen(criteria, CRITERION_LAST_CHANGE, FAULT_NONE);
        return;
    case FACT_RESTART:
    case FACT_CRASH:
    case FACT_HALT:
    case FACT_PAUSE:
    case FACT_RESUME:
        break;
    default:
        return;
    }
    count_leaders(criteria);
}

static void
on_fault(Criteria *criteria, const Fact *fact)
{
    FaultKind kind = (FaultKind)fact->fault_kind;

    if (kind == FAULT_NONE) {
        return; /* the fault hit no node */
    }
    /* The view already shows the effect of the fault. */
    count_leaders(criteria);
    if (kind != FAULT_HEAL_CORE) {
        excuse(criteria);
    }
    criteria->in_force += (fault_kind_needs(kind) & FAULT_FOR) != 0;
    happen(criteria, CRITERION_FAULT, FAULT_NONE);
    happen(criteria, CRITERION_KIND, kind);
    happen(criteria, CRITERION_LAST_CHANGE, FAULT_NONE);
}

/* Reads the leaders from the checks' view, which already includes this
 * record. */
static void
count_leaders(Criteria *criteria)
{
    const ClusterView *view = criteria->view;
    unsigned before = criteria->leaders;
    uint64_t term = criteria->term;

    criteria->leaders = 0;
    for (unsigned id = 1; id <= criteria->node_count; id++) {
        criteria->leaders += cluster_view_leads(view, id);
        term = MAX(term, view->nodes[id].term);
    }
    /* Without terms, another leader counts as a new term. */
    if (term != criteria->term || (term == 0 && criteria->leaders > before) ||
        (before == 0) != (criteria->leaders == 0)) {
        criteria->term = term;
        criteria->unrest = criteria->now;
    }
    if (criteria->leaders > 0) {
        come_true(criteria, CRITERION_LEADER, criteria->now);
    } else if (before > 0) {
        happen(criteria, CRITERION_LEADER_LOSS, FAULT_NONE);
    }
}

static void
on_end(Criteria *criteria, const RecordOperation *operation)
{
    Bucket *bucket = &criteria->buckets[criteria->bucket];
    SimTime began = operation->began;
    bool ok = record_served(operation);

    if (ok) {
        come_true(criteria, CRITERION_PROGRESS, began);
    }
    if (!criteria->windows) {
        return;
    }
    bucket->ok += ok;
    bucket->other += !ok;
    criteria->ok += ok;
    criteria->other += !ok;
    if (ok && criteria->latency != NULL && began != 0) {
        uint64_t latency = criteria->now - began;

        histogram_add(criteria->latency, latency);
        g_array_append_val(bucket->latencies, latency);
    }
}

/* Adds an obligation to each criterion that waits for this event. If there is a
 * leader, obligations for a leader are met at once. */
static void
happen(Criteria *criteria, CriterionEvent event, FaultKind kind)
{
    for (unsigned i = 0; i < criteria->count; i++) {
        const Criterion *one = &criteria->items[i].criterion;
        Obligation fresh = {i, criteria->now, criteria->view->commit, false};

        if (one->event != event || one->kind != kind) {
            continue;
        }
        criteria->items[i].happened++;
        if (event == CRITERION_LAST_CHANGE) {
            forget_earlier(criteria, i);
        }
        g_array_append_val(criteria->open, fresh);
        if (one->subject == CRITERION_LEADER && criteria->leaders > 0) {
            settle(criteria, criteria->open->len - 1, true);
        }
    }
}

/* What came true after an earlier change says nothing about the last one. What
 * did not come true in time remains a failure. */
static void
forget_earlier(Criteria *criteria, unsigned number)
{
    Item *item = &criteria->items[number];

    for (unsigned i = criteria->open->len; i > 0; i--) {
        if (g_array_index(criteria->open, Obligation, i - 1).criterion ==
            number) {
            g_array_remove_index(criteria->open, i - 1);
        }
    }
    item->judged = item->broken;
    item->idle = item->empty = 0;
    item->worst = item->late > 0 ? item->worst : 0;
}

/* Another fault begins, so open obligations are not judged. Criteria of
 * last-change get a new one: this fault is the last change now. */
static void
excuse(Criteria *criteria)
{
    for (unsigned i = criteria->open->len; i > 0; i--) {
        const Obligation *one =
            &g_array_index(criteria->open, Obligation, i - 1);

        if (one->since < criteria->now) {
            g_array_remove_index(criteria->open, i - 1);
        }
    }
}

/* @subject is true because of something that began at @began. It does not meet
 * obligations that are younger: an answer that was already on its way when the
 * event happened proves nothing about the time after it. */
static void
come_true(Criteria *criteria, CriterionSubject subject, SimTime began)
{
    for (unsigned i = criteria->open->len; i > 0; i--) {
        const Obligation *one =
            &g_array_index(criteria->open, Obligation, i - 1);

        if (criteria->items[one->criterion].criterion.subject == subject &&
            began >= one->since) {
            settle(criteria, i - 1, true);
        }
    }
}

/* Called every 10 ms. */
static void
look(Criteria *criteria)
{
    criteria_expire(criteria);
    for (unsigned i = criteria->open->len; i > 0; i--) {
        Obligation one = g_array_index(criteria->open, Obligation, i - 1);
        const Criterion *what = &criteria->items[one.criterion].criterion;
        bool second = criteria->now - one.since >= CRITERION_WINDOW;

        if ((what->subject == CRITERION_CONVERGED &&
             criteria_converged(criteria, one.committed)) ||
            (what->subject == CRITERION_STABLE && second &&
             criteria->leaders > 0 &&
             criteria->now - criteria->unrest >= CRITERION_WINDOW) ||
            (what->subject >= CRITERION_AVAILABILITY && second &&
             measured_well(criteria, what))) {
            settle(criteria, i - 1, true);
        }
    }
    /* After a long silence, only the looks of the last second matter. */
    if (criteria->now - criteria->next_look > CRITERION_WINDOW) {
        uint64_t skipped =
            (criteria->now - criteria->next_look) / LOOK_EVERY - WINDOW_LOOKS;

        criteria->next_look += skipped * LOOK_EVERY;
        criteria->looks += skipped;
    }
    while (criteria->next_look <= criteria->now) {
        criteria->next_look += LOOK_EVERY;
        criteria->committed[criteria->looks++ % WINDOW_LOOKS] =
            criteria->committed_before;
        if (criteria->windows) {
            next_bucket(criteria);
        }
    }
}

void
criteria_expire(Criteria *criteria)
{
    for (unsigned i = criteria->open->len; i > 0; i--) {
        const Obligation *one =
            &g_array_index(criteria->open, Obligation, i - 1);
        const Criterion *what = &criteria->items[one->criterion].criterion;

        if (!one->overdue && criteria->now - one->since > what->within) {
            settle(criteria, i - 1, false);
        }
    }
}

/* The oldest bucket leaves the last second and is filled next. */
static void
next_bucket(Criteria *criteria)
{
    Bucket *bucket;

    criteria->bucket = (criteria->bucket + 1) % WINDOW_LOOKS;
    bucket = &criteria->buckets[criteria->bucket];
    criteria->ok -= bucket->ok;
    criteria->other -= bucket->other;
    bucket->ok = bucket->other = 0;
    for (unsigned i = 0;
         bucket->latencies != NULL && i < bucket->latencies->len; i++) {
        histogram_remove(criteria->latency,
                         g_array_index(bucket->latencies, uint64_t, i));
    }
    if (bucket->latencies != NULL) {
        g_array_set_size(bucket->latencies, 0);
    }
}

static bool
about_operations(CriterionSubject subject)
{
    return subject == CRITERION_PROGRESS || subject >= CRITERION_AVAILABILITY;
}

/* Judges an obligation whose condition @came_true, or whose time is over. If no
 * client asked for anything, there is nothing to judge, and that is no failure.
 * A client that still waits for an older operation does ask. */
static void
settle(Criteria *criteria, unsigned open, bool came_true)
{
    Obligation *place = &g_array_index(criteria->open, Obligation, open);
    Obligation one = *place;
    Item *item = &criteria->items[one.criterion];
    SimTime took = criteria->now - one.since;
    bool good = came_true && took <= item->criterion.within;
    bool idle = !good && !one.overdue &&
                about_operations(item->criterion.subject) &&
                criteria->last_invoked < one.since && criteria->waiting == 0;

    place->overdue = true;
    if (came_true || idle) {
        g_array_remove_index(criteria->open, open);
    }
    if (idle) {
        item->idle++;
        return;
    }
    if (good && item->criterion.subject == CRITERION_CONVERGED &&
        one.committed == 0) {
        item->empty++;
        return;
    }
    if (came_true) {
        item->worst = MAX(item->worst, took);
        item->late += !good;
    }
    item->judged += !one.overdue;
    if (!good && !one.overdue && item->broken++ == 0) {
        item->broken_since = one.since;
    }
}

bool
criteria_converged(const Criteria *criteria, uint64_t index)
{
    for (unsigned id = 1; id <= criteria->node_count; id++) {
        const ClusterNode *node = &criteria->view->nodes[id];

        if (node->applied < index &&
            cluster_view_replicates(criteria->view, id, index)) {
            return false;
        }
        if (node->up &&
            !checks_agree(criteria->checks, id, MIN(index, node->applied))) {
            return false;
        }
    }
    return cluster_view_lives(criteria->view);
}

/* Returns true if the last second met the bound. Something must have ended in
 * it. */
static bool
measured_well(const Criteria *criteria, const Criterion *one)
{
    uint64_t all = criteria->ok + criteria->other;
    uint64_t value;

    switch (one->subject) {
    case CRITERION_AVAILABILITY:
        value = criteria_ratio(criteria->ok, all, QUANTITY_ONE);
        break;
    case CRITERION_ERROR_RATE:
        value = criteria_ratio(criteria->other, all, QUANTITY_ONE);
        break;
    case CRITERION_THROUGHPUT:
        value = criteria->ok * 1000;
        all = 1;
        break;
    default:
        all = one->served ? criteria->ok : all;
        value = histogram_with_endless(criteria->latency, one->ppm,
                                       all - criteria->ok);
    }
    return all > 0 &&
           (one->at_least ? value >= one->bound : value <= one->bound);
}
