/* SPDX-License-Identifier: Apache-2.0 */
/* Jepsen's set-full: a set that only grows, and whose reads may lag. An element
 * is known from the end of its add, or of the first read that has it. A read
 * that begins later and lacks it is stale. If that is the read that begins
 * last, the element is lost. */
#include "sim/anomalies/anomalies_private.h"

typedef struct Element {
    uint64_t value;
    uint32_t set;
    uint32_t adder;    /* its first add that did not fail, else any; or 0 */
    uint32_t known_by; /* the operation whose end made it known, or 0 */
    uint32_t reader;   /* of the reads that have it, the last one to begin */
    uint32_t stamp;    /* of the reads that have it, the last one to end */
} Element;

typedef struct Set {
    uint32_t known_count;
    uint32_t last_read; /* of its ok reads, the last one to begin */
} Set;

typedef struct Sets {
    ItemTable *sets;     /* Set, by key */
    ItemTable *elements; /* Element, by set and value */
    ItemTable *known;    /* uint32_t: the n-th known element, by set and n */
} Sets;

static void
begin(Anomalies *anomalies)
{
    Sets *state = anomalies->state;

    state->sets = anomalies_table(anomalies, sizeof(Set));
    state->elements = anomalies_table(anomalies, sizeof(Element));
    state->known = anomalies_table(anomalies, sizeof(uint32_t));
}

/* Returns the element @term of a set. It becomes known if @call is ok. */
static Element *
meet(Anomalies *anomalies, const AnomalyCall *call, uint32_t set, Slice term)
{
    Sets *state = anomalies->state;
    uint64_t value = anomalies_word(anomalies, term);
    uint32_t number = item_table_get(state->elements, set, value);
    Element *element = ITEM(state->elements, Element, number);

    element->value = value;
    element->set = set;
    if (call->ok && element->known_by == 0) {
        uint32_t entry = item_table_get(
            state->known, set, ITEM(state->sets, Set, set)->known_count++);

        *ITEM(state->known, uint32_t, entry) = number;
        element->known_by = call->op;
    }
    return element;
}

static bool
known_before(const Anomalies *anomalies, const Element *element, uint32_t op)
{
    return element->known_by != 0 && op != 0 &&
           op_at(anomalies, element->known_by)->ended <
               op_at(anomalies, op)->began;
}

/* The loop ends at the first element that the read lacks, so it is no longer
 * than the read. */
static void
find_stale(Anomalies *anomalies, uint32_t op, uint32_t set)
{
    const Sets *state = anomalies->state;

    for (uint32_t n = 0;; n++) {
        uint32_t entry = item_table_find(state->known, set, n);
        const Element *element = ITEM(state->elements, Element,
                                      *ITEM(state->known, uint32_t, entry));

        if (!known_before(anomalies, element, op)) {
            return;
        }
        if (element->stamp != op) {
            anomalies_report(anomalies, ANOMALY_STALE, element->known_by, op,
                             "a read lacks %s, which was in the set before the "
                             "read began",
                             anomalies_show(anomalies, element->value));
            return;
        }
    }
}

static bool
take_read(Anomalies *anomalies, const AnomalyCall *call, uint32_t number)
{
    Set *set = ITEM(((Sets *)anomalies->state)->sets, Set, number);
    Slice rest, term;

    if (!term_list(call->value, &rest)) {
        return anomalies_refuse(anomalies, "expected a list of elements");
    }
    while (term_next(&rest, &term)) {
        Element *element = meet(anomalies, call, number, term);

        if (element->stamp == call->op) {
            anomalies_report(anomalies, ANOMALY_DUPLICATE_ELEMENTS, call->op, 0,
                             "a read has %s twice",
                             anomalies_show(anomalies, element->value));
        }
        element->stamp = call->op;
        element->reader = MAX(element->reader, call->op);
    }
    set->last_read = MAX(set->last_read, call->op);
    find_stale(anomalies, call->op, number);
    return true;
}

static bool
take(Anomalies *anomalies, const AnomalyCall *call)
{
    Sets *state = anomalies->state;
    bool adds =
        term_is(call->function, "add") || term_is(call->function, "broadcast");
    uint32_t set;

    if (adds ? term_is_null(call->value) : !term_is(call->function, "read")) {
        return anomalies_refuse(
            anomalies, "model set-full expects read, or add with a value");
    }
    if (call->op == 0) {
        return true;
    }
    set = item_table_get(state->sets, 0, call->key);
    anomalies->result.keys = state->sets->count;
    if (adds) {
        Element *element = meet(anomalies, call, set, call->value);

        if (element->adder == 0 ||
            (!call->failed &&
             (call->op < element->adder ||
              op_at(anomalies, element->adder)->outcome == HISTORY_FAIL))) {
            element->adder = call->op;
        }
    }
    return adds || !call->ok || take_read(anomalies, call, set);
}

static const char *
finish(Anomalies *anomalies, bool whole)
{
    const Sets *state = anomalies->state;
    bool judged = false;

    for (uint32_t i = 1;
         i <= state->elements->count && anomalies_work(anomalies, 1); i++) {
        const Element *element = ITEM(state->elements, Element, i);
        uint32_t last = ITEM(state->sets, Set, element->set)->last_read;

        if (element->adder == 0 ||
            known_before(anomalies, element, element->adder)) {
            anomalies_report(anomalies, ANOMALY_GARBAGE_READ, element->known_by,
                             0, "a read has %s, which nobody had added",
                             anomalies_show(anomalies, element->value));
        } else if (op_at(anomalies, element->adder)->outcome == HISTORY_FAIL &&
                   element->reader != 0) {
            anomalies_report(anomalies, ANOMALY_G1A, element->adder,
                             element->reader, "a read has %s, whose add failed",
                             anomalies_show(anomalies, element->value));
        } else if (whole && element->reader != last &&
                   known_before(anomalies, element, last)) {
            anomalies_report(anomalies, ANOMALY_LOST, element->known_by, last,
                             "the last read lacks %s, which was in the set "
                             "before the read began",
                             anomalies_show(anomalies, element->value));
        }
        judged |= last != 0 && element->reader == last;
    }
    return judged ? NULL : "no last read has an element";
}

const AnomalyModel set_full_model = {
    .name = "set-full",
    .summary = "add, read: reads may lag, but no element is lost",
    .by_key = true,
    .allowed = ANOMALY_BIT(ANOMALY_STALE),
    .size = sizeof(Sets),
    .begin = begin,
    .take = take,
    .finish = finish,
};
