/* SPDX-License-Identifier: Apache-2.0 */
/* A program may live on after a violation, so time and records are limited. */
#include "sim/linux/run/last_words.h"

#include <string.h>

#include "sim/linux/verdicts/commands_companion.h"

#define TIME_MAX    (5 * SIM_S)
#define RECORDS_MAX 100000u
#define LINES_SHOWN 8u
#define LINE_SIZE   160u

static bool
has_ended(NodeId host, const Record *record)
{
    bool own = record->input != NULL && event_cell(record->event) == host;
    bool ended = false;

    for (unsigned i = 0; i < record->fact_count; i++) {
        const Fact *fact = &record->facts[i];

        ended |= fact->node == host &&
                 (fact->kind == FACT_CRASH || fact->kind == FACT_HALT);
    }
    for (unsigned i = 0; own && i < record->fx->count; i++) {
        const Effect *effect = &record->fx->items[i];

        ended |= effect->kind == EFFECT_PROBE &&
                 effect->probe.id == MAILBOX_PROBE_EXIT &&
                 mailbox_fields(effect)->exit.is_command != 0;
    }
    return ended;
}

void
last_words_begin(LastWords *words, NodeId host, const Record *record)
{
    g_assert(words->host == 0 && host != 0);
    words->host = has_ended(host, record) ? 0 : host;
    words->until = event_at(record->event) + TIME_MAX;
    words->last_record = record->number + RECORDS_MAX;
}

bool
last_words_observe(LastWords *words, const Record *record)
{
    const Effect *probe;
    unsigned at = 0;

    while (event_cell(record->event) == words->host &&
           words->line_count < LINES_SHOWN &&
           (probe = record_next_probe(record, PROBE_BIT(PRINTED), &at))) {
        Slice bytes = record_payload(probe);
        g_autofree char *line = commands_companion_clean(
            slice_sub(bytes, 0, MIN(bytes.size, LINE_SIZE)));
        size_t used = strlen(words->text);

        if (line[0] != '\0') {
            g_snprintf(words->text + used, sizeof(words->text) - used,
                       "  %-11s | %.*s\n",
                       words->line_count++ == 0 ? "and then" : "",
                       (int)LINE_SIZE, line);
        }
    }
    return !has_ended(words->host, record) &&
           event_at(record->event) < words->until &&
           record->number < words->last_record;
}
