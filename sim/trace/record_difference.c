/* SPDX-License-Identifier: Apache-2.0 */
/* Compares parts of two records by their encodings, so that it finds every
 * difference that changes a digest. */
#include "sim/trace/record_difference.h"

#include <inttypes.h>
#include <string.h>

#include "sim/companion/trace_words.h"
#include "sim/trace/trace_record.h"

static bool compare_event(GString *out, const Record *a, const Record *b,
                          const TraceAbout *about);
static void say_next(GString *out, char name, const Record *record,
                     const TraceAbout *about);
static void compare_sends(GString *out, const Fact *a, const Fact *b);
static void compare_input(GString *out, const Input *a, const Input *b);
static void compare_bytes(GString *out, const char *what, Slice a, Slice b);
static void compare_effects(GString *out, const Record *a, const Record *b);
static void compare_facts(GString *out, const Record *a, const Record *b);
static bool part_alike(const Record *a, const Effect *effect_a,
                       const Fact *fact_a, const Effect *effect_b,
                       const Fact *fact_b);
static const Effect *next_effect(const Record *record, unsigned *index);
static void say(GString *out, const char *what, uint64_t a, uint64_t b);

void
record_difference(GString *out, const Record *a, const Record *b,
                  const TraceAbout *about)
{
    if (!compare_event(out, a, b, about)) {
        return;
    }
    if ((a->input == NULL) != (b->input == NULL)) {
        g_string_append_printf(out, "  only %c tells the node something\n",
                               a->input != NULL ? 'A' : 'B');
    } else if (a->input != NULL) {
        compare_input(out, a->input, b->input);
    }
    say(out, "id of the message", a->message, b->message);
    compare_effects(out, a, b);
    compare_facts(out, a, b);
}

bool
record_difference_is_order(const Record *a, const Record *b)
{
    g_autoptr(GByteArray) ours = g_byte_array_new();
    g_autoptr(GByteArray) theirs = g_byte_array_new();
    Event event = *b->event;
    Record moved = *b;

    if (event_cell(a->event) != event_cell(b->event)) {
        return false;
    }
    event.order1 = a->event->order1;
    moved.event = &event;
    trace_record_encode(ours, a, false);
    trace_record_encode(theirs, &moved, false);
    return ours->len == theirs->len &&
           memcmp(ours->data, theirs->data, ours->len) == 0;
}

/* Returns false if the two events are completely different. Their class and
 * sender are ignored, because --explore-order replaces them. */
static bool
compare_event(GString *out, const Record *a, const Record *b,
              const TraceAbout *about)
{
    const Event *ours = a->event, *theirs = b->event;

    if (event_cell(ours) != event_cell(theirs) || ours->kind != theirs->kind ||
        a->peer != b->peer) {
        say_next(out, 'A', a, about);
        say_next(out, 'B', b, about);
        return false;
    }
    say(out, "true time, ns", event_at(ours), event_at(theirs));
    say(out, "number of the emission", event_from_seq(ours),
        event_from_seq(theirs));
    say(out, "copy", event_copy(ours), event_copy(theirs));
    return true;
}

static void
say_next(GString *out, char name, const Record *record, const TraceAbout *about)
{
    NodeId cell = event_cell(record->event);

    g_string_append_printf(out, "  next in %c: %s %u%s at %" PRIu64 " ns", name,
                           trace_words_host(cell, about->node_count), cell,
                           trace_words_member(about->groups, cell),
                           event_at(record->event));
    if (record->peer != 0) {
        g_string_append_printf(
            out, ", from %s %u%s",
            trace_words_host(record->peer, about->node_count), record->peer,
            trace_words_member(about->groups, record->peer));
    }
    g_string_append_c(out, '\n');
}

static void
compare_input(GString *out, const Input *a, const Input *b)
{
    say(out, "kind of input", a->kind, b->kind);
    say(out, "the node's clock, ns", a->now, b->now);
    say(out, "the node's wall clock, ns", a->wall, b->wall);
    say(out, "key of the dice", a->dice.key, b->dice.key);
    say(out, "count of the dice", a->dice.counter, b->dice.counter);
    if (a->kind != b->kind) {
        return;
    }
    if (a->kind == INPUT_MESSAGE) {
        compare_bytes(out, "message", a->message.bytes, b->message.bytes);
    } else if (a->kind == INPUT_READ) {
        compare_bytes(out, "bytes read", a->read.bytes, b->read.bytes);
    } else if (a->kind == INPUT_SYNCED) {
        say(out, "token", a->synced.token, b->synced.token);
        say(out, "error", (uint64_t)a->synced.error, (uint64_t)b->synced.error);
    }
}

static void
compare_bytes(GString *out, const char *what, Slice a, Slice b)
{
    const uint8_t *ours = a.data, *theirs = b.data;

    say(out, what, a.size, b.size);
    for (size_t i = 0; i < MIN(a.size, b.size); i++) {
        if (ours[i] != theirs[i]) {
            g_string_append_printf(out,
                                   "  %s: byte %zu is 0x%02x in A, 0x%02x in "
                                   "B\n",
                                   what, i, ours[i], theirs[i]);
            return;
        }
    }
}

static void
compare_effects(GString *out, const Record *a, const Record *b)
{
    static const char *const names[] = {
        "effect", "send",   "timer",  "write", "truncate", "allocate",
        "rename", "remove", "sync",   "read",  "open",     "close",
        "pause",  "spawn",  "signal", "local", "probe",    "halt"};
    unsigned i = 0, k = 0;

    for (unsigned number = 1;; number++) {
        const Effect *ours = next_effect(a, &i);
        const Effect *theirs = next_effect(b, &k);
        const Effect *some = ours != NULL ? ours : theirs;

        if (some == NULL) {
            return;
        }
        if (ours != NULL && theirs != NULL &&
            part_alike(a, ours, NULL, theirs, NULL)) {
            continue;
        }
        if (ours == NULL || theirs == NULL || ours->kind != theirs->kind) {
            g_string_append_printf(
                out, "  effect %u: %s in A, %s in B\n", number,
                ours != NULL ? names[ours->kind % G_N_ELEMENTS(names)] : "none",
                theirs != NULL ? names[theirs->kind % G_N_ELEMENTS(names)]
                               : "none");
            return;
        }
        g_string_append_printf(out, "  effect %u, %s, differs\n", number,
                               names[ours->kind % G_N_ELEMENTS(names)]);
        if (ours->part_count == 1 && theirs->part_count == 1) {
            compare_bytes(out, "payload", ours->parts[0], theirs->parts[0]);
        }
        return;
    }
}

/* Returns the next effect that is no PROBE, or NULL after the last. */
static const Effect *
next_effect(const Record *record, unsigned *index)
{
    while (record->input != NULL && record->fx != NULL &&
           *index < record->fx->count) {
        const Effect *effect = &record->fx->items[(*index)++];

        if (effect->kind != EFFECT_PROBE) {
            return effect;
        }
    }
    return NULL;
}

static void
compare_facts(GString *out, const Record *a, const Record *b)
{
    unsigned count = MAX(a->fact_count, b->fact_count);

    for (unsigned i = 0; i < count; i++) {
        if (i >= a->fact_count || i >= b->fact_count) {
            g_string_append_printf(out, "  %u things happen in A, %u in B\n",
                                   a->fact_count, b->fact_count);
            return;
        }
        if (!part_alike(a, NULL, &a->facts[i], NULL, &b->facts[i])) {
            g_string_append_printf(out, "  what happens differs: number %u\n",
                                   i + 1);
            if (a->facts[i].kind == FACT_SEND &&
                b->facts[i].kind == FACT_SEND) {
                compare_sends(out, &a->facts[i], &b->facts[i]);
            }
            return;
        }
    }
}

/* Describes a packet that the network treated in different ways. */
static void
compare_sends(GString *out, const Fact *a, const Fact *b)
{
    unsigned count = MIN(a->fate.copy_count, b->fate.copy_count);

    say(out, "message", a->message, b->message);
    compare_bytes(out, "what was sent", a->bytes, b->bytes);
    say(out, "copies that arrive", a->fate.copy_count, b->fate.copy_count);
    if (count > 0) {
        say(out, "arrival, ns", a->fate.copies[0].at, b->fate.copies[0].at);
    }
}

/* Compares two effects or two facts by putting each into a record of its
 * own. */
static bool
part_alike(const Record *a, const Effect *effect_a, const Fact *fact_a,
           const Effect *effect_b, const Fact *fact_b)
{
    Input input = {.kind = INPUT_STOP};
    Effects fx_a = {0}, fx_b = {0};
    Record left = {.event = a->event, .input = &input, .fx = &fx_a};
    Record right = {.event = a->event, .input = &input, .fx = &fx_b};
    GByteArray *bytes_a = g_byte_array_new();
    GByteArray *bytes_b = g_byte_array_new();
    bool alike;

    if (effect_a != NULL) {
        fx_a.items = (Effect *)(uintptr_t)effect_a;
        fx_b.items = (Effect *)(uintptr_t)effect_b;
        fx_a.count = fx_b.count = 1;
    } else {
        left.facts = fact_a;
        right.facts = fact_b;
        left.fact_count = right.fact_count = 1;
    }
    trace_record_encode(bytes_a, &left, false);
    trace_record_encode(bytes_b, &right, false);
    alike = bytes_a->len == bytes_b->len &&
            memcmp(bytes_a->data, bytes_b->data, bytes_a->len) == 0;
    g_byte_array_unref(bytes_a);
    g_byte_array_unref(bytes_b);
    return alike;
}

static void
say(GString *out, const char *what, uint64_t a, uint64_t b)
{
    if (a != b) {
        g_string_append_printf(
            out, "  %s: %" PRIu64 " in A, %" PRIu64 " in B\n", what, a, b);
    }
}
