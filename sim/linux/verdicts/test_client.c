/* SPDX-License-Identifier: Apache-2.0 */
/* Hands the lines and files of a client to their readers. */
#include "sim/linux/verdicts/test_client.h"

#include <string.h>

#include "sim/linux/kernel/mailbox.h"
#include "sim/linux/verdicts/commands_companion.h"
#include "sim/linux/verdicts/test_junit.h"
#include "sim/linux/verdicts/test_tolerance.h"

/* The probes of panics come behind all lines of a step, in the same order.
 * Returns the next one from *@next on, if @line has caused it, or else NULL. */
static const Effect *
panic_of(const Effects *fx, Slice line, unsigned *next)
{
    for (; *next < fx->count; ++*next) {
        const Effect *effect = &fx->items[*next];

        if (effect->kind == EFFECT_PROBE &&
            effect->probe.id == COMMANDS_PROBE_PANIC) {
            Slice text = record_payload(effect);

            return text.size == line.size &&
                           memcmp(text.data, line.data, line.size) == 0
                       ? &fx->items[(*next)++]
                       : NULL;
        }
    }
    return NULL;
}

/* A script may write a file in several pieces, and close it after each. */
static void
read_junit(TestClient *client, Slice payload, SimTime now)
{
    size_t length = strnlen((const char *)payload.data, payload.size);
    g_autofree char *path =
        commands_companion_clean(slice_sub(payload, 0, length));
    g_autoptr(GError) error = NULL;

    if (length == payload.size) {
        return;
    }
    if (g_strcmp0(path, client->cut_path) == 0) {
        g_clear_pointer(&client->junit.cut, g_free);
        g_clear_pointer(&client->cut_path, g_free);
    }
    if (!test_junit_read(
            &client->junit,
            slice_sub(payload, length + 1, payload.size - length - 1), now,
            &error) &&
        client->junit.cut == NULL) {
        g_autofree char *why =
            commands_companion_clean(slice_text(error->message));

        client->junit.cut = g_strdup_printf("%s: %s", path, why);
        client->cut_path = g_steal_pointer(&path);
    }
}

void
test_client_step(TestClient *client, const Record *record, unsigned host_count,
                 GPtrArray *panics)
{
    SimTime now = event_at(record->event);
    unsigned next = 0;

    if (client->requests == NULL) {
        client->requests =
            exchange_log_of_client(host_count, event_cell(record->event));
        client->began = now;
    }
    exchange_log_observe(client->requests, record);
    for (unsigned i = 0; i < record->fx->count; i++) {
        const Effect *effect = &record->fx->items[i];
        uint32_t probe = effect->kind == EFFECT_PROBE ? effect->probe.id : 0;
        const Effect *panic =
            probe == PROBE_PRINTED && panics != NULL
                ? panic_of(record->fx, record_payload(effect), &next)
                : NULL;

        /* A server beside the tests has further values in its probes. */
        if ((probe == PROBE_PRINTED && effect->probe.count == 1) ||
            (probe == MAILBOX_PROBE_OPEN_LINE &&
             record_payload(effect).size > 0)) {
            client->output = client->output ?: test_output_new();
            (probe == PROBE_PRINTED ? test_output_line : test_output_open_line)(
                client->output, record_payload(effect), now);
            if (panic != NULL && test_output_owns_panic(client->output)) {
                g_ptr_array_add(panics, (void *)panic);
            }
        } else if (probe == MAILBOX_PROBE_JUNIT) {
            read_junit(client, record_payload(effect), now);
        }
    }
}

void
test_client_end(TestClient *client, const Scenario *scenario, NodeId id,
                const GArray *faults)
{
    if (client->output != NULL) {
        test_report_join(&client->junit, test_output_end(client->output));
    }
    test_tolerance_judge(client->junit.cases, scenario, id, client->requests,
                         faults);
}

void
test_client_clear(TestClient *client)
{
    g_clear_pointer(&client->output, test_output_free);
    g_clear_pointer(&client->cut_path, g_free);
    g_clear_pointer(&client->requests, exchange_log_free);
    test_report_clear(&client->junit);
}
