/* SPDX-License-Identifier: Apache-2.0 */
/* Takes in transactions, and finds the anomalies that need no graph. */
#include "sim/anomalies/transactions.h"

#include <inttypes.h>

static void
begin(Anomalies *anomalies)
{
    Transactions *state = anomalies->state;

    state->lists = anomalies->result.options.model == &transactions_list_append;
    state->keys = anomalies_table(anomalies, sizeof(TxnKey));
    state->versions = anomalies_table(anomalies, sizeof(TxnVersion));
    state->reads = anomalies_table(anomalies, sizeof(TxnRead));
    state->list = anomalies_table(anomalies, sizeof(uint32_t));
    state->latest = anomalies_table(anomalies, sizeof(uint32_t));
    state->moves = anomalies_table(anomalies, sizeof(uint32_t));
}

char *
transactions_read_text(Anomalies *anomalies, uint32_t number)
{
    const Transactions *state = anomalies->state;
    const TxnVersion *version = version_at(state, number);
    const char *value = anomalies_show(anomalies, version->value);
    const char *key =
        anomalies_show(anomalies, key_at(state, version->key)->name);

    if (!state->lists || version->value == 0) {
        return g_strdup_printf("%s from key %s", state->lists ? "[]" : value,
                               key);
    }
    return g_strdup_printf("[%s%s] from key %s",
                           version->place == 1 ? "" : "..., ", value, key);
}

static uint32_t
version_of(Transactions *state, uint32_t key, uint64_t value)
{
    uint32_t number = item_table_get(state->versions, key, value);

    version_at(state, number)->key = key;
    version_at(state, number)->value = value;
    return number;
}

/* Returns the number of a key, and makes it ready for the transaction @op. */
static uint32_t
key_of(Anomalies *anomalies, uint32_t op, Slice term)
{
    Transactions *state = anomalies->state;
    uint64_t name = anomalies_word(anomalies, term);
    uint32_t number = item_table_get(state->keys, 0, name);
    TxnKey *key = key_at(state, number);

    if (key->initial == 0) {
        key->name = name;
        key->initial = version_of(state, number, 0);
        anomalies->result.keys++;
    }
    if (key->op != op) {
        key->op = op;
        key->read = key->read_length = key->wrote = key->appended = 0;
    }
    return number;
}

/* Notes that the process of @op has read or written a version of a register. */
static void
meet(Anomalies *anomalies, uint32_t op, uint32_t number)
{
    Transactions *state = anomalies->state;
    uint32_t session = op_at(anomalies, op)->session;
    uint32_t entry =
        item_table_get(state->latest, session, version_at(state, number)->key);
    uint32_t *latest = ITEM(state->latest, uint32_t, entry);

    if (*latest != 0 && *latest != number) {
        TxnVersion *before = version_at(state, *latest);

        entry = item_table_get(state->moves, session, *latest);
        *ITEM(state->moves, uint32_t, entry) = number;
        before->next = before->next ?: number;
    }
    *latest = number;
}

/* The first write of a transaction to @key is @number, after a read. */
static void
note_update(Anomalies *anomalies, const TxnKey *key, uint32_t number)
{
    const Transactions *state = anomalies->state;
    TxnVersion *read = version_at(state, key->read);
    g_autofree char *text = NULL;

    if (read->update == 0) {
        read->update = number;
        return;
    }
    text = transactions_read_text(anomalies, key->read);
    anomalies_report(anomalies, ANOMALY_LOST_UPDATE,
                     version_at(state, read->update)->writer, key->op,
                     "two transactions read %s, and both then changed the key",
                     text);
}

/* @first_read is the number of the first TxnRead of this transaction. */
static bool
take_write(Anomalies *anomalies, const AnomalyCall *call, const Slice *parts,
           uint32_t first_read)
{
    Transactions *state = anomalies->state;
    uint32_t key_number = key_of(anomalies, call->op, parts[1]);
    uint32_t number =
        version_of(state, key_number, anomalies_word(anomalies, parts[2]));
    TxnKey *key = key_at(state, key_number);
    TxnVersion *version = version_at(state, number);
    const AnomalyOp *other = op_at(anomalies, version->writer);

    if (call->failed) { /* a client may try again with the same value */
        version->writer = version->writer ?: call->op;
        return true;
    }
    if (version->writer != 0 && other->outcome != HISTORY_FAIL) {
        return anomalies_refuse(anomalies,
                                "the transaction of line %" PRIu64
                                " also writes %s to key %s; expected a new "
                                "value in each write to a key",
                                other->line,
                                anomalies_show(anomalies, version->value),
                                anomalies_show(anomalies, key->name));
    }
    version->writer = call->op;
    version->before = key->wrote;
    if (version->stamp >= first_read) {
        anomalies_report(anomalies, ANOMALY_FUTURE_READ, call->op, 0,
                         "a transaction read %s from key %s before it wrote it",
                         anomalies_show(anomalies, version->value),
                         anomalies_show(anomalies, key->name));
    }
    if (key->wrote != 0) {
        version_at(state, key->wrote)->intermediate = true;
    } else if (key->read != 0) {
        note_update(anomalies, key, number);
    }
    key->wrote = number;
    key->appended++;
    if (!state->lists && call->ok) {
        meet(anomalies, call->op, number);
    }
    return true;
}

/* Notes that a read of a list has the version @number right after @last. */
static void
place_after(Anomalies *anomalies, TxnKey *key, uint32_t last, uint32_t number)
{
    const Transactions *state = anomalies->state;
    TxnVersion *before = version_at(state, last);
    TxnVersion *version = version_at(state, number);
    const TxnVersion *other = version_at(state, before->next);

    if (version->stamp == state->reads->count) {
        anomalies_report(anomalies, ANOMALY_DUPLICATE_ELEMENTS, key->op, 0,
                         "a read of key %s has %s twice",
                         anomalies_show(anomalies, key->name),
                         anomalies_show(anomalies, version->value));
        key->unordered = true;
    } else if (key->unordered || before->next == number) {
        return;
    } else if (before->next == 0) {
        before->next = number;
        version->place = before->place + 1;
    } else {
        anomalies_report(anomalies, ANOMALY_INCOMPATIBLE_ORDER, other->reader,
                         key->op,
                         "element %u of key %s is %s in one read and %s in "
                         "another",
                         other->place, anomalies_show(anomalies, key->name),
                         anomalies_show(anomalies, other->value),
                         anomalies_show(anomalies, version->value));
        key->unordered = true;
    }
}

static void
note_seen(Transactions *state, uint32_t op, uint32_t number)
{
    TxnVersion *version = version_at(state, number);

    version->stamp = state->reads->count;
    version->reader = version->reader ?: op;
}

/* Puts the versions of a read into `list`, after the initial one. Returns false
 * if @term is not a list of values. */
static bool
read_list(Anomalies *anomalies, uint32_t key_number, Slice term)
{
    Transactions *state = anomalies->state;
    TxnKey *key = key_at(state, key_number);
    uint32_t last = key->initial;
    Slice rest, item;

    if (!term_list(term, &rest)) {
        return false;
    }
    state->list->count = 0;
    for (;;) {
        uint32_t entry = item_table_add(state->list);
        uint32_t number = version_at(state, last)->next;
        uint64_t value;

        *ITEM(state->list, uint32_t, entry) = last;
        if (!term_next(&rest, &item)) {
            return true;
        }
        value = anomalies_word(anomalies, item);
        if (value == 0) {
            return false;
        }
        if (version_at(state, number)->value != value) {
            number = version_of(state, key_number, value);
        }
        place_after(anomalies, key, last, number);
        note_seen(state, key->op, number);
        last = number;
    }
}

/* Returns true if `list` is the transaction's last read of @key, if it has one,
 * followed by its appends since then. */
static bool
list_is_expected(const Transactions *state, const TxnKey *key)
{
    const uint32_t *list = ITEM(state->list, uint32_t, 1);
    uint32_t length = state->list->count - 1, own = key->wrote;

    for (uint32_t i = 0; i < key->appended; i++) {
        if (list[length] != own) { /* the initial version ends the loop */
            return false;
        }
        length--;
        own = version_at(state, own)->before;
    }
    return key->read == 0 ||
           (length == key->read_length && list[length] == key->read);
}

static bool
take_read(Anomalies *anomalies, uint32_t op, const Slice *parts)
{
    Transactions *state = anomalies->state;
    uint32_t key_number = key_of(anomalies, op, parts[1]);
    uint32_t read = item_table_add(state->reads), number;
    TxnKey *key = key_at(state, key_number);
    bool expected;

    if (!state->lists) {
        number =
            version_of(state, key_number, anomalies_word(anomalies, parts[2]));
        expected =
            number == (key->appended > 0 ? key->wrote : (key->read ?: number));
        note_seen(state, op, number);
        meet(anomalies, op, number);
    } else if (read_list(anomalies, key_number, parts[2])) {
        number = *ITEM(state->list, uint32_t, state->list->count);
        expected = list_is_expected(state, key);
        key->read_length = state->list->count - 1;
    } else {
        return anomalies_refuse(anomalies,
                                "expected a list of values, or null, in a read "
                                "of key %s",
                                anomalies_show(anomalies, key->name));
    }
    if (!expected) {
        g_autofree char *text = transactions_read_text(anomalies, number);

        anomalies_report(anomalies, ANOMALY_INTERNAL, op, 0,
                         "a transaction read %s, which contradicts its own "
                         "earlier %s",
                         text, key->appended > 0 ? "write" : "read");
    }
    key->read = number;
    key->appended = 0;
    *ITEM(state->reads, TxnRead, read) = (TxnRead){.op = op, .version = number};
    return true;
}

static bool
take(Anomalies *anomalies, const AnomalyCall *call)
{
    Transactions *state = anomalies->state;
    const char *verb = state->lists ? "append" : "w";
    uint32_t first_read = state->reads->count + 1;
    Slice rest, term, parts[3];
    bool good = term_list(call->value, &rest) && !term_is_null(call->value);

    while (good && term_next(&rest, &term)) {
        good = term_tuple(term, parts, 3) && !term_is_null(parts[1]);
        if (good && term_is(parts[0], "r")) {
            if (call->answered && !take_read(anomalies, call->op, parts)) {
                return false;
            }
            continue;
        }
        good = good && term_is(parts[0], verb) && !term_is_null(parts[2]);
        if (good && call->op != 0 &&
            !take_write(anomalies, call, parts, first_read)) {
            return false;
        }
    }
    for (uint32_t i = first_read; i <= state->reads->count; i++) {
        TxnRead *read = ITEM(state->reads, TxnRead, i);

        read->own = key_at(state, version_at(state, read->version)->key)->wrote;
    }
    return good ||
           anomalies_refuse(anomalies,
                            "model %s expects a list of [\"r\", key, "
                            "result] and [\"%s\", key, value]",
                            anomalies->result.options.model->name, verb);
}

const AnomalyModel transactions_list_append = {
    .name = "list-append",
    .summary = "transactions of r and append on lists, at a level of isolation",
    .has_levels = true,
    .any_name = true,
    .size = sizeof(Transactions),
    .begin = begin,
    .take = take,
    .finish = transactions_edges_finish,
};

const AnomalyModel transactions_rw_register = {
    .name = "rw-register",
    .summary = "transactions of r and w on registers, at a level of isolation",
    .has_levels = true,
    .any_name = true,
    .size = sizeof(Transactions),
    .begin = begin,
    .take = take,
    .finish = transactions_edges_finish,
};
