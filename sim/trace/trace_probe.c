/* SPDX-License-Identifier: Apache-2.0 */
/* Describes the facts of nodes with the table of probes.def or a companion, and
 * those of clients with the names of their operations. */
#include "sim/trace/trace_probe.h"

#include <inttypes.h>
#include <string.h>

#include "nodes/client.h"
#include "nodes/host/log_line.h"
#include "nodes/probes.h"
#include "nodes/scripts/modules/script_operation.h"
#include "sim/companion/trace_words.h"

static void print_values(GString *out, const Effect *effect, const char *names,
                         const char *const *words);
static void print_printed(TraceLine *line, const Effect *effect, NodeId self);
static void print_event(TraceLine *line, const Effect *effect, NodeId self);
static void print_log(TraceLine *line, const Effect *effect, NodeId self);
static void print_client(TraceLine *line, const Effect *effect, NodeId self);
static void print_members(GString *out, const Effect *effect,
                          const char *names);
static void print_probe_value(GString *out, const char *name, size_t size,
                              uint64_t value);

static const struct {
    const char *name, *values;
} probes[] = {
    {"probe", ""},
#define PROBE(name, text, values) {text, values},
#include "nodes/probes.def"
#undef PROBE
};

const char *
trace_probe_name(uint32_t id, const char **values)
{
    const CompanionProbe *own = id < PROBE_COUNT ? NULL : companion_probe(id);

    *values = id < PROBE_COUNT ? probes[id].values
              : own != NULL    ? own->values
                               : "";
    return id < PROBE_COUNT ? probes[id].name : own != NULL ? own->name : NULL;
}

const char *
trace_probe_says(GString *out, const Effect *effect)
{
    const CompanionProbe *own = companion_probe(effect->probe.id);

    if (own == NULL || own->says == NULL) {
        return NULL;
    }
    own->says(out, effect->probe.values, record_payload(effect));
    return own->name != NULL ? own->name : probes[own->probe].name;
}

void
trace_probe_print(TraceLine *line, const Effect *effect, NodeId self)
{
    uint32_t id = effect->probe.id;
    const CompanionProbe *own = companion_probe(id);
    const char *const *words = own != NULL ? own->words : NULL;
    const char *names;
    const char *name = trace_probe_name(id, &names);

    if (id == PROBE_CLIENT_INVOKE || id == PROBE_CLIENT_OUTCOME) {
        print_client(line, effect, self);
        return;
    }
    if (id == PROBE_LOG) {
        print_log(line, effect, self);
        return;
    }
    if (id == PROBE_PRINTED) {
        print_printed(line, effect, self);
        return;
    }
    if (id == PROBE_SOMETIMES && effect->part_count > 0 &&
        effect->probe.values[0] >= PROBE_SOMETIMES_POSSIBLE) {
        print_event(line, effect, self);
        return;
    }
    trace_line_cell(line, self, '*');
    if (name != NULL) {
        g_string_append(line->out, name);
    } else {
        g_string_append_printf(line->out, "probe %" PRIu32, id);
    }
    if (id == PROBE_RAFT_MEMBERS || id == PROBE_RAFT_MORE_MEMBERS) {
        print_members(line->out, effect, names);
        return;
    }
    if (own != NULL && own->says != NULL) {
        own->says(g_string_append(line->out, ": "), effect->probe.values,
                  record_payload(effect));
    } else {
        print_values(line->out, effect, names, words);
    }
    g_string_append_c(line->out, '\n');
}

/* An event that has not happened gets no line. */
static void
print_event(TraceLine *line, const Effect *effect, NodeId self)
{
    Slice name = effect->parts[0];

    if (effect->probe.values[0] == PROBE_SOMETIMES_HAPPENED) {
        trace_line_cell(line, self, '*');
        g_string_append(line->out, "sometimes: ");
        trace_words_text(line->out, (const char *)name.data, name.size);
        g_string_append_c(line->out, '\n');
    }
}

static void
print_values(GString *out, const Effect *effect, const char *names,
             const char *const *words)
{
    bool first = true;

    for (unsigned i = 0; i < MIN(effect->probe.count, PROBE_VALUES_MAX); i++) {
        size_t size = strcspn(names, " ");

        /* For a role, 0 means that the term or the leader is not known. */
        if (effect->probe.id == PROBE_ROLE && i > 0 &&
            effect->probe.values[i] == 0) {
            names += size + (names[size] == ' ');
            continue;
        }
        g_string_append(out, first ? ": " : ", ");
        first = false;
        if (words != NULL && i + 1 == effect->probe.count &&
            effect->probe.values[i] < g_strv_length((char **)words)) {
            g_string_append(out, words[effect->probe.values[i]]);
            break;
        }
        print_probe_value(out, size > 0 ? names : "value", size > 0 ? size : 5,
                          effect->probe.values[i]);
        names += size + (names[size] == ' ');
    }
    if (effect->part_count > 0 && effect->parts[0].size > 0) {
        g_string_append(out, first ? ": " : ", ");
        if (!companion_payload(out, effect->probe.id, effect->probe.values,
                               effect->parts[0])) {
            trace_words_bytes(out, effect->parts[0].data,
                              effect->parts[0].size);
        }
    }
}

static void
print_log(TraceLine *line, const Effect *effect, NodeId self)
{
    g_autofree char *text = log_line_text(effect);

    trace_line_cell(line, self, '*');
    g_string_append_printf(line->out, "log %s: %s\n",
                           log_line_level_name(log_line_level(effect)), text);
}

/* Prints ": index 7, voters n1 n3, learners n4". Empty sets are left out. */
static void
print_members(GString *out, const Effect *effect, const char *names)
{
    g_auto(GStrv) words = g_strsplit(names, " ", -1);
    const uint64_t *values = effect->probe.values;
    uint64_t first = effect->probe.id == PROBE_RAFT_MEMBERS ? 1 : values[0];

    g_string_append_printf(out, ": %s %" PRIu64, words[0], values[0]);
    for (unsigned i = 1; i < effect->probe.count && words[i] != NULL; i++) {
        if (values[i] != 0) {
            g_string_append_printf(out, ", %s", words[i]);
        }
        for (uint64_t left = values[i]; left != 0; left &= left - 1) {
            g_string_append_printf(out, " n%" PRIu64,
                                   first + (unsigned)__builtin_ctzll(left));
        }
    }
    g_string_append_c(out, '\n');
}

/* Returns the size of the colour code at the start of @text, or 0. */
static size_t
colour_size(Slice text)
{
    size_t size = 2;

    if (text.size <= size || text.data[0] != '\033' || text.data[1] != '[') {
        return 0;
    }
    while (size + 1 < text.size &&
           (g_ascii_isdigit(text.data[size]) || text.data[size] == ';')) {
        size++;
    }
    return text.data[size] == 'm' ? size + 1 : 0;
}

/* Prints each line unchanged, except for characters that would control a
 * terminal. */
static void
print_printed(TraceLine *line, const Effect *effect, NodeId self)
{
    Slice text = record_payload(effect);
    bool readable =
        g_utf8_validate((const char *)text.data, (gssize)text.size, NULL);
    bool fresh = true;

    if (effect->probe.values[0] > 0) {
        trace_line_cell(line, self, '|');
        g_string_append_printf(line->out, "... (%" PRIu64 " bytes left out)\n",
                               effect->probe.values[0]);
    }
    for (size_t i = 0; i < text.size; i++) {
        char byte = (char)text.data[i];
        size_t colour = colour_size(slice_sub(text, i, text.size));

        if (fresh) {
            trace_line_cell(line, self, '|');
        }
        fresh = byte == '\n';
        if (colour > 0) {
            i += colour - 1;
            continue;
        }
        if (!fresh && byte != '\t' &&
            (g_ascii_iscntrl(byte) || (!readable && text.data[i] > 0x7e))) {
            byte = '?';
        }
        g_string_append_c(line->out, byte);
    }
    if (!fresh) {
        g_string_append_c(line->out, '\n');
    }
}

/* Prints an operation of a client, see nodes/client.h. */
static void
print_client(TraceLine *line, const Effect *effect, NodeId self)
{
    static const char *const outcomes[] = {"open", "ok", "fail", "info",
                                           "mismatch"};
    const uint64_t *values = effect->probe.values;
    bool invoke = effect->probe.id == PROBE_CLIENT_INVOKE;
    const CompanionOperation *operation = companion_operation(
        (invoke ? values[1] : values[2]) & CLIENT_OPERATION_MAX);
    bool swaps = operation->value == COMPANION_VALUE_SWAPPED;
    Slice payload = record_payload(effect);
    GString *out = line->out;

    trace_line_cell(line, self, '*');
    if (!invoke) {
        g_string_append_printf(out, "%s ",
                               outcomes[values[1] % G_N_ELEMENTS(outcomes)]);
    }
    if (invoke && operation->number == SCRIPT_OPERATION) {
        Slice name =
            script_operation_word(payload, values[2] + values[3], SCRIPT_NAME);

        trace_words_text(out, (const char *)name.data, name.size);
    } else {
        g_string_append(out, operation->name);
    }
    if (operation->number == SCRIPT_OPERATION_CALL) {
        size_t name = invoke ? values[2] : 0;

        g_string_append(out, payload.size > 0 ? " " : "");
        trace_words_json(out, slice_sub(payload, 0, name));
        trace_words_json(g_string_append(out, invoke ? " " : ""),
                         slice_sub(payload, name, payload.size));
    } else if (invoke) {
        Slice key = slice_sub(payload, 0, values[2]);
        Slice value = slice_sub(payload, values[2], values[3]);
        Slice expected =
            slice_sub(payload, key.size + value.size, payload.size);

        if (key.size > 0) {
            g_string_append_c(out, ' ');
            trace_words_bytes(out, key.data, key.size);
        }
        if (swaps) {
            g_string_append(out, " from ");
            if ((values[1] & CLIENT_EXPECTS_ABSENT) != 0) {
                g_string_append(out, "absent");
            } else {
                trace_words_bytes(out, expected.data, expected.size);
            }
        }
        if (swaps || operation->value == COMPANION_VALUE_SENT) {
            g_string_append(out, swaps ? " to " : " = ");
            trace_words_bytes(out, value.data, value.size);
        }
    } else if (values[1] == CLIENT_OK && values[3] != 0 &&
               operation->value == COMPANION_VALUE_TOLD) {
        g_string_append(out, ", absent");
    } else if (payload.size > 0) {
        g_string_append(out, ", ");
        trace_words_bytes(out, payload.data, payload.size);
    }
    g_string_append_printf(out, ", process %" PRIu64 "\n", values[0]);
}

static void
print_probe_value(GString *out, const char *name, size_t size, uint64_t value)
{
    static const char *const roles[] = {"follower", "pre-candidate",
                                        "candidate", "leader"};
    static const char *const facts[] = {
#define SOMETIMES_ROW(name, text, manual) text,
#include "nodes/sometimes.def"
#undef SOMETIMES_ROW
    };
    static const struct {
        const char *name;
        unsigned count;
        const char *const *words;
    } tables[] = {
        {"role", G_N_ELEMENTS(roles), roles},
        {"fact", G_N_ELEMENTS(facts), facts},
    };

    for (unsigned i = 0; i < G_N_ELEMENTS(tables); i++) {
        if (strlen(tables[i].name) == size &&
            memcmp(tables[i].name, name, size) == 0 &&
            value < tables[i].count) {
            g_string_append(out, tables[i].words[value]);
            return;
        }
    }
    g_string_append_len(out, name, (gssize)size);
    if ((size == 4 && memcmp(name, "hash", 4) == 0) ||
        (size == 6 && memcmp(name, "digest", 6) == 0)) {
        g_string_append_printf(out, " %016" PRIx64, value);
    } else if (value == PROBE_VIEW_UNORDERED &&
               g_str_has_prefix(name, "incarnation ")) {
        g_string_append(out, " none");
    } else {
        g_string_append_printf(out, " %" PRIu64, value);
    }
}
