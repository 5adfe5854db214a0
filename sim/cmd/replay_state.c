/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/cmd/replay_state.h"

#include <stdlib.h>
#include <string.h>

#include "sim/companion/trace_words.h"
#include "sim/trace/host_states.h"
#include "sim/util/json_text.h"

typedef struct Value {
    NodeId host;
    char kind;
    char *name, *text; /* owned */
} Value;

/* Returns false at the end of @state. Frees the texts of the value before. */
static bool
read_value(FILE *state, Value *value)
{
    g_autofree char *line = NULL;
    size_t size = 0;
    char *name, *text;

    g_clear_pointer(&value->name, g_free);
    g_clear_pointer(&value->text, g_free);
    if (getline(&line, &size, state) < 0) {
        return false;
    }
    line[strcspn(line, "\n")] = '\0';
    value->host = (NodeId)strtoul(line, &name, 10);
    text = strrchr(line, '\t');
    if (text == NULL || text < name + 2) {
        return false; /* the disk was full */
    }
    value->kind = name[1];
    value->name =
        g_strdelimit(g_utf8_make_valid(name + 2, text - name - 2), "\t", ' ');
    value->text = g_utf8_make_valid(text + 1, -1);
    return true;
}

void
replay_state_print(FILE *state, FILE *out, unsigned node_count)
{
    Value value = {0};
    NodeId told = 0;

    if (state == NULL || fseek(state, 0, SEEK_SET) != 0) {
        return;
    }
    while (read_value(state, &value)) {
        /* The situation has the faults. Only nodes get a clock and timers. */
        if (value.kind == HOST_STATE_FAULT ||
            (value.kind != HOST_STATE_FIELD && value.host > node_count)) {
            continue;
        }
        if (value.host != told) {
            told = value.host;
            fprintf(out, "  the state of %s %u:\n",
                    trace_words_host(told, node_count), told);
        }
        fprintf(out, "    %-18s %s%s\n", value.name,
                value.kind == HOST_STATE_UNSYNCED ? "not durable: " : "",
                value.text);
    }
}

void
replay_state_json(FILE *state, JsonBuilder *json)
{
    Value value = {0};

    if (state == NULL || fseek(state, 0, SEEK_SET) != 0) {
        return;
    }
    json_builder_set_member_name(json, "state");
    json_builder_begin_array(json);
    while (read_value(state, &value)) {
        json_builder_begin_object(json);
        MEMBER("host", int, value.host);
        MEMBER("kind", string,
               value.kind == HOST_STATE_FIELD      ? "field"
               : value.kind == HOST_STATE_TIMER    ? "timer"
               : value.kind == HOST_STATE_UNSYNCED ? "unsynced"
               : value.kind == HOST_STATE_FAULT    ? "fault"
                                                   : "clock");
        MEMBER("name", string, value.name);
        MEMBER("value", string, value.text);
        json_builder_end_object(json);
    }
    json_builder_end_array(json);
}
