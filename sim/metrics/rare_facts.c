/* SPDX-License-Identifier: Apache-2.0 */
/* Counts facts in O(1) for each probe and fact. */
#include "sim/metrics/rare_facts.h"

#include <string.h>

#include "nodes/hash.h"
#include "nodes/service/call_facts.h"

#define PROBES_COUNTED                                                         \
    (PROBE_BIT(SOMETIMES) | PROBE_BIT(BUGGIFY) | PROBE_BIT(CALL))

static const ReachedRow sometimes[] = {
#define SOMETIMES_ROW(name, text, manual) {text, manual},
#include "nodes/cold.h"
#include "nodes/sometimes.def"
#undef SOMETIMES_ROW
};

static const ReachedRow buggify[] = {
#define BUGGIFY_SITE(name, text, manual) {text, manual},
#include "nodes/buggify.def"
#undef BUGGIFY_SITE
};

COLD static void on_fact(Reached *reached, const Fact *fact);
static void on_input(Reached *reached, const Input *input);
COLD static void on_operation(Reached *reached, Slice name);
COLD static void on_event(Reached *reached, Slice given, bool happened);

void
reached_observe(Reached *reached, const Record *record)
{
    const Effect *probe;
    unsigned at = 0;

    for (unsigned i = 0; !record->plain_facts && i < record->fact_count; i++) {
        on_fact(reached, &record->facts[i]);
    }
    if (record->input == NULL) {
        return;
    }
    on_input(reached, record->input);
    while ((probe = record_next_probe(record, PROBES_COUNTED, &at)) != NULL) {
        uint64_t number = probe->probe.values[0];

        if (probe->probe.id == PROBE_SOMETIMES && number < SOMETIMES_COUNT) {
            reached->sometimes[number]++;
        } else if (probe->probe.id == PROBE_SOMETIMES) {
            on_event(reached, record_payload(probe),
                     number == PROBE_SOMETIMES_HAPPENED);
        } else if (probe->probe.id == PROBE_BUGGIFY && number < BUGGIFY_COUNT) {
            reached->buggify[number]++;
        } else if (probe->probe.id == PROBE_CALL &&
                   probe->probe.count > CALL_KIND &&
                   probe->probe.values[CALL_KIND] == CALL_FACT_FIRST) {
            on_operation(reached, record_payload(probe));
        }
    }
}

static void
on_operation(Reached *reached, Slice name)
{
    g_autofree char *word = g_strdup_printf(" %.*s", (int)MIN(name.size, 200),
                                            (const char *)name.data);
    size_t size = strlen(word);
    const char *at = reached->operations;

    while ((at = strstr(at, word)) != NULL && at[size] != ' ' &&
           at[size] != '\0') {
        at += size;
    }
    if (at == NULL && g_str_is_ascii(word) &&
        strlen(reached->operations) + size < sizeof(reached->operations)) {
        g_strlcat(reached->operations, word, sizeof(reached->operations));
    }
}

static void
on_event(Reached *reached, Slice given, bool happened)
{
    ReachedEvent event = {0};
    /* A long name is cut, and ends with a hash of the whole. */
    size_t most = sizeof(event.name) - sizeof("...abcd");
    const char *end;
    unsigned at = 0;

    for (size_t i = 0; i < MIN(given.size, most); i++) {
        event.name[i] =
            g_ascii_iscntrl(given.data[i]) ? ' ' : (char)given.data[i];
    }
    (void)g_utf8_validate(event.name, -1, &end);
    event.name[end - event.name] = '\0';
    if (given.size > most) {
        g_snprintf(event.name + (end - event.name), sizeof("...abcd"),
                   "...%04x",
                   (unsigned)(hash_bytes(given.data, given.size, 0) & 0xffff));
    }
    while (at < reached->event_count &&
           strcmp(reached->events[at].name, event.name) != 0) {
        at++;
    }
    if (event.name[0] == '\0' || at == REACHED_EVENTS_MAX) {
        return;
    }
    if (at == REACHED_EVENTS_MAX - 1) {
        g_strlcpy(event.name, "(further names are not counted)",
                  sizeof(event.name));
        happened = false;
    }
    if (at == reached->event_count) {
        reached->events[reached->event_count++] = event;
    }
    reached->events[at].count += happened;
}

static void
on_fact(Reached *reached, const Fact *fact)
{
    uint64_t *counts = reached->sometimes;

    switch (fact->kind) {
    case FACT_SEND:
        counts[SOMETIMES_HOST_MESSAGE_TWICE] += fact->fate.copy_count > 1;
        for (unsigned i = 0; i < fact->fate.copy_count; i++) {
            counts[SOMETIMES_HOST_MESSAGE_DAMAGED] +=
                fact->fate.copies[i].corrupt;
        }
        break;
    case FACT_HELD:
        counts[SOMETIMES_HOST_MESSAGE_HELD] += fact->value != FACT_HELD_TCP;
        break;
    case FACT_LOST:
        counts[SOMETIMES_HOST_LOST_BYTES] += fact->size > 0;
        counts[SOMETIMES_HOST_LOST_NAME] += fact->value + fact->offset > 0;
        break;
    case FACT_DROP:
        counts[SOMETIMES_HOST_MESSAGE_TO_NOBODY]++;
        break;
    case FACT_DAMAGE:
        counts[SOMETIMES_HOST_DISK_LIED]++;
        break;
    default:
        break;
    }
}

static void
on_input(Reached *reached, const Input *input)
{
    uint64_t *counts = reached->sometimes;

    switch (input->kind) {
    case INPUT_SYNCED:
        counts[SOMETIMES_HOST_SYNC_FAILED] += input->synced.error != 0;
        break;
    case INPUT_READ:
        counts[SOMETIMES_HOST_READ_FAILED] += input->read.error != 0;
        break;
    case INPUT_LINK:
        counts[SOMETIMES_HOST_STREAM_RESET] += input->link.state == LINK_RESET;
        break;
    default:
        break;
    }
}

const ReachedRow *
reached_sometimes(unsigned number)
{
    return number < SOMETIMES_COUNT ? &sometimes[number] : NULL;
}

const ReachedRow *
reached_buggify(unsigned number)
{
    return number < BUGGIFY_COUNT ? &buggify[number] : NULL;
}
