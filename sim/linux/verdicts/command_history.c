/* SPDX-License-Identifier: Apache-2.0 */
/* Operations are stated as those that a script has named itself. Each client
 * names its processes as it likes; they get the numbers that other client
 * programs would use. */
#include "sim/linux/verdicts/command_history.h"

#include <string.h>

#include "nodes/probes.h"
#include "nodes/scripts/modules/script_operation.h"
#include "sim/history/history.h"
#include "sim/linux/verdicts/command_settings.h"
#include "sim/linux/verdicts/commands_companion.h"

/* After so many processes, a new one takes the number of an idle one. */
#define PROCESSES_DISTINCT 64u
#define PROCESSES_OPEN_MAX 4000u
#define SHOWN_MAX          120u /* bytes of a wrong line in its message */

typedef struct Process {
    char *name;
    char *function; /* of its open operation; NULL: it is idle */
} Process;

struct CommandHistory {
    unsigned place, client_count; /* the client's number from 0, and of all */
    const char *model;
    GArray *processes; /* Process */
};

/* States a probe with a copy of @payload. */
static void
state(Effects *fx, uint32_t id, const uint64_t *values, unsigned count,
      const GString *payload)
{
    void *copy = effects_alloc(fx, payload->len + 1);

    memcpy(copy, payload->str, payload->len);
    effects_probe(fx, id, values, count, slice_of(copy, payload->len));
}

static uint64_t
number_of(const CommandHistory *history, const Process *process)
{
    return (uint64_t)(process -
                      (const Process *)(void *)history->processes->data) *
               history->client_count +
           history->place;
}

/* Returns NULL if too many operations are open. */
static Process *
find_process(CommandHistory *history, const char *name)
{
    GArray *all = history->processes;
    Process *idle = NULL;

    for (unsigned i = 0; i < all->len; i++) {
        Process *process = &g_array_index(all, Process, i);

        if (strcmp(process->name, name) == 0) {
            return process;
        }
        idle = idle == NULL && process->function == NULL ? process : idle;
    }
    if (all->len < (idle != NULL ? PROCESSES_DISTINCT : PROCESSES_OPEN_MAX)) {
        g_array_set_size(all, all->len + 1);
        idle = &g_array_index(all, Process, all->len - 1);
    }
    if (idle != NULL) {
        g_free(idle->name);
        idle->name = g_strdup(name);
    }
    return idle;
}

static void
begin(const CommandHistory *history, const Process *process,
      const HistoryEvent *event, Effects *fx)
{
    uint64_t values[4] = {number_of(history, process),
                          SCRIPT_OPERATION | CLIENT_JSON};
    g_autoptr(GString) payload = g_string_new(NULL);

    if (event->key.kind == HISTORY_BYTES) {
        g_string_append_len(payload, (const char *)event->key.bytes.data,
                            (gssize)event->key.bytes.size);
    } else if (event->key.kind != HISTORY_NULL) {
        history_print_value(payload, &event->key);
    }
    values[2] = payload->len;
    history_print_values(payload, event);
    values[3] = payload->len - values[2];
    g_string_append_printf(payload, "%s %s", process->function, history->model);
    state(fx, PROBE_CLIENT_INVOKE, values, 4, payload);
}

static void
end(const CommandHistory *history, Process *process, const HistoryEvent *event,
    Effects *fx)
{
    ClientOutcome outcome = event->type == HISTORY_OK     ? CLIENT_OK
                            : event->type == HISTORY_INFO ? CLIENT_INFO
                            : event->refused              ? CLIENT_MISMATCH
                                                          : CLIENT_FAIL;
    bool has_value =
        outcome == CLIENT_OK &&
        (event->pair || event->list || event->value.kind != HISTORY_NULL);
    g_autoptr(GString) payload = g_string_new(NULL);

    if (has_value) {
        history_print_values(payload, event);
    }
    if (fx != NULL) {
        state(fx, PROBE_CLIENT_OUTCOME,
              (uint64_t[]){number_of(history, process), outcome,
                           SCRIPT_OPERATION, !has_value},
              4, payload);
    }
    g_clear_pointer(&process->function, g_free);
}

/* Returns NULL, or what is wrong with @event. */
static const char *
add_event(CommandHistory *history, const HistoryEvent *event, Effects *fx)
{
    g_autofree char *name =
        history_process_text(event->process, event->process_name);
    g_autofree char *function = g_strdelimit(
        g_strdup_printf(
            "%.*s", (int)event->function.size,
            event->function.size > 0 ? (const char *)event->function.data : ""),
        " ", '_');
    Process *process = find_process(history, name);

    if (process == NULL) {
        return "found more than 4000 open operations, expected fewer";
    }
    if (event->type == HISTORY_INVOKE) {
        if (process->function != NULL) {
            return "its process begins an operation while another one is open";
        }
        process->function = g_steal_pointer(&function);
        begin(history, process, event, fx);
    } else if (g_strcmp0(process->function, function) == 0) {
        end(history, process, event, fx);
    } else {
        return "its process ends an operation that it has not begun";
    }
    return NULL;
}

/* Each line gets a reader of its own, which finds out its notation. */
void
command_history_line(CommandHistory *history, Slice line, Effects *fx)
{
    g_autoptr(GString) text =
        g_string_new_len((const char *)line.data, (gssize)line.size);
    g_autoptr(GError) error = NULL;
    const char *wrong = NULL;
    HistoryReader *reader;
    HistoryEvent event;
    FILE *file;

    g_string_append_c(text, '\n');
    file = fmemopen(text->str, text->len, "r");
    g_assert(file != NULL);
    reader = history_reader_new_file(file, "");
    while (wrong == NULL && history_reader_next(reader, &event, &error) == 1) {
        wrong = add_event(history, &event, fx);
    }
    history_reader_free(reader);
    fclose(file);
    if (error != NULL) {
        wrong = error->message + strspn(error->message, ":12 ");
    }
    if (wrong != NULL) {
        g_string_truncate(text, MIN(line.size, SHOWN_MAX));
        g_string_append_printf(text, "%s: %s",
                               line.size > SHOWN_MAX ? "..." : "", wrong);
        state(fx, COMMANDS_PROBE_BAD_HISTORY, NULL, 0, text);
    }
}

void
command_history_end(CommandHistory *history, Effects *fx)
{
    for (unsigned i = 0; i < history->processes->len; i++) {
        Process *process = &g_array_index(history->processes, Process, i);

        if (process->function != NULL) {
            end(history, process, &(HistoryEvent){.type = HISTORY_INFO}, fx);
        }
    }
}

CommandHistory *
command_history_new(const Scenario *scenario, NodeId client)
{
    CommandHistory *history = g_new(CommandHistory, 1);

    g_assert(client > scenario->node_count);
    *history = (CommandHistory){
        .place = client - scenario->node_count - 1,
        .client_count =
            command_settings_host_count(scenario) - scenario->node_count,
        .model = scenario->expect.model ?: "kv",
        .processes = g_array_new(FALSE, TRUE, sizeof(Process))};
    return history;
}

void
command_history_free(CommandHistory *history)
{
    command_history_end(history, NULL);
    for (unsigned i = 0; i < history->processes->len; i++) {
        g_free(g_array_index(history->processes, Process, i).name);
    }
    g_array_unref(history->processes);
    g_free(history);
}
