/* SPDX-License-Identifier: Apache-2.0 */
/* Writes the resolved scenario: maps in block style, and one line for each item
 * of a list. */
#include "sim/scenario/scenario_text.h"
#include "sim/scenario/plan_read.h"

#include <inttypes.h>
#include <string.h>

#include "sim/scenario/scenario_command.h"
#include "sim/scenario/scenario_read.h"
#include "sim/scenario/scenario_value.h"
#include "sim/scenario/yaml/yaml_tree.h"

/* Its absence means neither true nor false. */
#define DATAGRAMS "network.stream.datagrams"

const char *const scenario_text_operations[5] = {"read", "write", "cas",
                                                 "append", "delete"};

static void append_key(GString *out, const char *before, const char *key);
static bool says(const ClientGroup *group, const char *key);
static bool is_asked(const Scenario *scenario, const char *path);
static bool is_replaced(const Scenario *scenario, const ScenarioField *field);
static void append_block(GString *out, const Scenario *scenario,
                         const ScenarioField *field, unsigned depth);
static bool append_value(GString *out, const ScenarioField *field,
                         const void *from, FaultKind kind);
static bool append_number(GString *out, const ScenarioField *field,
                          const void *member, FaultKind kind);
static bool append_pair(GString *out, const ScenarioField *field,
                        const void *member, FaultKind kind);
static void append_settings(GString *out, char **lines);
static bool append_lines(GString *out, char **lines);
static void append_mix(GString *out, const unsigned *weight);
static void append_list(GString *out, const char *section, const void *items,
                        size_t size, unsigned count, unsigned depth);

char *
scenario_text(const Scenario *scenario)
{
    GString *out = g_string_new(NULL);
    const ScenarioField *field = NULL;
    unsigned at = 0;
    g_auto(GStrv) open = g_new0(char *, 1);

    while ((field = scenario_keys_next("", &at)) != NULL) {
        g_auto(GStrv) words = g_strsplit(field->path, ".", -1);
        unsigned depth = g_strv_length(words) - 1, same = 0;

        if (!is_asked(scenario, field->path) || is_replaced(scenario, field) ||
            (g_str_has_prefix(field->path, "nodes.health.") &&
             scenario->plain.command.health.command == NULL &&
             scenario->plain.command.image == NULL) ||
            ((g_str_has_prefix(field->path, "nodes.log.") ||
              g_str_has_prefix(field->path, "nodes.post_start.") ||
              g_str_has_prefix(field->path, "nodes.pre_stop.")) &&
             G_STRUCT_MEMBER(const char *, scenario, field->offset) == NULL)) {
            continue;
        }
        while (same < depth && same < g_strv_length(open) &&
               strcmp(open[same], words[same]) == 0) {
            same++;
        }
        for (unsigned i = same; i < depth; i++) {
            g_string_append_printf(out, "%*s%s:\n", (int)(2 * i), "", words[i]);
        }
        g_strfreev(open);
        open = g_strdupv(words);
        g_free(open[depth]);
        open[depth] = NULL;
        append_block(out, scenario, field, depth);
    }
    return g_string_free(out, FALSE);
}

void
scenario_text_flow(GString *out, const char *section, const void *from)
{
    const ScenarioField *field = NULL;
    unsigned at = 0;
    FaultKind kind = FAULT_NONE;
    const char *before = NULL;

    g_string_append_c(out, '{');
    while ((field = scenario_keys_next(section, &at)) != NULL) {
        g_autoptr(GString) value = g_string_new(NULL);
        const char *key = scenario_keys_tail(field, section);

        if (field->type == SCENARIO_TYPE_KIND) {
            kind = *(const FaultKind *)G_STRUCT_MEMBER_P(from, field->offset);
        }
        if (!append_value(value, field, from, kind) ||
            (kind != FAULT_NONE && !plan_read_fits(kind, key))) {
            continue;
        }
        if (strcmp(section, SCENARIO_CLIENTS) == 0 && !says(from, key)) {
            continue;
        }
        append_key(out, before, key);
        g_string_append(out, value->str);
        before = key;
    }
    g_string_append(out,
                    before != NULL && strchr(before, '.') != NULL ? "}}" : "}");
}

/* Appends @key after the value of the key @before, which may be NULL. Keys with
 * a dot, such as "disk.sync", stand in a map of their first word. */
static void
append_key(GString *out, const char *before, const char *key)
{
    const char *dot = strchr(key, '.');
    int length = dot != NULL ? (int)(dot - key) : 0;
    bool same = dot != NULL && before != NULL &&
                strncmp(before, key, (size_t)length + 1) == 0;

    if (before != NULL) {
        g_string_append(out,
                        !same && strchr(before, '.') != NULL ? "}, " : ", ");
    }
    if (dot != NULL && !same) {
        g_string_append_printf(out, "%.*s: {", length, key);
    }
    g_string_append_printf(out, "%s: ", dot != NULL ? dot + 1 : key);
}

/* Returns true if the text of @group has @key. The default program is left out,
 * because older versions do not know that key. */
static bool
says(const ClientGroup *group, const char *key)
{
    return scenario_keys_unfit(group, key) == NULL &&
           (strcmp(key, "program") != 0 ||
            strcmp(group->program, CLIENT_GROUP_KV) != 0);
}

/* Returns false if @path is a key that the user has not set and that must not
 * be written: a run does not pass if an expectation in its scenario cannot be
 * judged, unless that depends on what the seed draws. */
static bool
is_asked(const Scenario *scenario, const char *path)
{
    const Expect *expect = &scenario->expect;

    return (strcmp(path, "expect.safety") != 0 || expect->safety_asked) &&
           (strcmp(path, "experiments") != 0 ||
            scenario->experiments != NULL) &&
           (!g_str_has_prefix(path, "question.") ||
            (g_str_equal(path, "question.limits") &&
             scenario->limits.lines != NULL)) &&
           (strcmp(path, DATAGRAMS) != 0 || scenario->datagrams_asked) &&
           (!g_str_has_prefix(path, "nodes.cpu.") ||
            scenario->plain.cpu.call != SCENARIO_CPU_UNKNOWN) &&
           (strcmp(path, "faults.guided") != 0 || scenario->guided) &&
           (!g_str_has_prefix(path, "shared_start.") ||
            scenario->shared_start != NULL) &&
           (strcmp(path, "expect.duties") != 0 || expect->duties) &&
           (strcmp(path, "expect.drained_allows_loss") != 0 ||
            expect->drained_loss_asked) &&
           (strcmp(path, "expect.linearizable") != 0 ||
            expect->linearizable_asked) &&
           (!g_str_has_prefix(path, "faults.swarm.") || scenario->swarm_asked);
}

/* Returns true if the text has nodes.groups in place of @field, or the other
 * way round. The groups have all their keys, so they need no defaults. */
static bool
is_replaced(const Scenario *scenario, const ScenarioField *field)
{
    return scenario->groups == &scenario->plain
               ? field->type == SCENARIO_TYPE_NODE_GROUPS
               : scenario_keys_is_default(field) ||
                     field->offset == offsetof(ScenarioGroup, count);
}

static void
append_block(GString *out, const Scenario *scenario, const ScenarioField *field,
             unsigned depth)
{
    g_autoptr(GString) value = g_string_new(NULL);
    const char *word = strrchr(field->path, '.');

    word = word == NULL ? field->path : word + 1;
    switch (field->type) {
    case SCENARIO_TYPE_RULES:
        append_list(value, SCENARIO_RULES, scenario->rules, sizeof(LinkRule),
                    scenario->rule_count, depth);
        break;
    case SCENARIO_TYPE_NODE_GROUPS:
        append_list(value, SCENARIO_GROUPS, scenario->groups,
                    sizeof(ScenarioGroup), scenario->group_count, depth);
        break;
    case SCENARIO_TYPE_CLIENTS:
        append_list(value, SCENARIO_CLIENTS, scenario->clients,
                    sizeof(ClientGroup), scenario->client_group_count, depth);
        break;
    case SCENARIO_TYPE_RANDOM:
        append_list(value, SCENARIO_RANDOM, scenario->rates, sizeof(FaultRate),
                    scenario->rate_count, depth);
        break;
    case SCENARIO_TYPE_NEMESIS:
        return; /* its entries are in faults.random */
    case SCENARIO_TYPE_TIMED:
        for (const Plan *part = scenario->timed; part != NULL;
             part = part->ignored) {
            if (part->count > 0 || part->ignored == NULL) {
                append_list(value, SCENARIO_TIMED, part->faults, sizeof(Fault),
                            part->count, depth);
            }
        }
        break;
    default:
        if (!append_value(value, field, scenario, FAULT_NONE)) {
            return;
        }
        break;
    }
    g_string_append_printf(out, "%*s%s:%s%s\n", (int)(2 * depth), "", word,
                           value->str[0] == '\n' ? "" : " ", value->str);
}

/* Returns false if the value may be missing and is zero. */
static bool
append_value(GString *out, const ScenarioField *field, const void *from,
             FaultKind kind)
{
    const void *member = (const uint8_t *)from + field->offset;
    const char *text = NULL;
    g_autofree char *netem = NULL;
    g_auto(GStrv) lines = NULL;

    if (strcmp(field->path, "nodes.command") == 0 &&
        ((const ScenarioGroup *)from)->command.maelstrom != NULL) {
        return false;
    }
    /* A workload has become a script. */
    if (strcmp(field->path, "clients[].workload") == 0) {
        return false;
    }
    if (field->words == SCENARIO_READY &&
        ((const Scenario *)from)->faults_wait) {
        g_string_append(out, "ready");
        return true;
    }
    switch (field->type) {
    case SCENARIO_TYPE_KIND:
        g_string_append(out, fault_kind_name(kind));
        return true;
    case SCENARIO_TYPE_BOUNDS:
    case SCENARIO_TYPE_DURATION_RANGE:
    case SCENARIO_TYPE_AMOUNT_RANGE:
    case SCENARIO_TYPE_DECIMAL_RANGE:
        return append_pair(out, field, member, kind);
    case SCENARIO_TYPE_TEXT:
    case SCENARIO_TYPE_LINES:
    case SCENARIO_TYPE_NAME:
    case SCENARIO_TYPE_GROUP_NAME:
    case SCENARIO_TYPE_ISOLATION:
    case SCENARIO_TYPE_TOPOLOGY:
    case SCENARIO_TYPE_REGION:
    case SCENARIO_TYPE_PRESET:
    case SCENARIO_TYPE_NETEM_TEXT:
        text = *(char *const *)member;
        if (text != NULL) {
            yaml_tree_quote(out, text);
        }
        return text != NULL;
    case SCENARIO_TYPE_SELECTOR:
    case SCENARIO_TYPE_GROUPS:
        text = *(char *const *)member;
        g_string_append(out, text != NULL ? text : "");
        return text != NULL;
    case SCENARIO_TYPE_CONFIG:
        lines = g_strsplit(
            *(char *const *)member != NULL ? *(char *const *)member : "", "\n",
            -1);
        append_settings(out, lines);
        return *(char *const *)member != NULL || kind == FAULT_NONE;
    case SCENARIO_TYPE_SETTINGS:
        if (*(char **const *)member != NULL) {
            append_settings(out, *(char **const *)member);
        }
        return *(char **const *)member != NULL;
    case SCENARIO_TYPE_NETEM:
        netem = netem_text(member);
        yaml_tree_quote(out, netem);
        return true;
    case SCENARIO_TYPE_REGIONS:
        if (*(char **const *)member != NULL) {
            netem = g_strjoinv(", ", *(char **const *)member);
            g_string_append_printf(out, "[%s]", netem);
        }
        return netem != NULL;
    case SCENARIO_TYPE_PROGRAMS:
    case SCENARIO_TYPE_PATHS:
    case SCENARIO_TYPE_WORDS:
    case SCENARIO_TYPE_CRITERIA:
        return append_lines(out, *(char **const *)member);
    case SCENARIO_TYPE_COMMAND:
        return scenario_command_append_text(out, *(char *const *)member);
    case SCENARIO_TYPE_FILES:
    case SCENARIO_TYPE_TEXTS:
        return scenario_command_append_files(out, *(char **const *)member);
    case SCENARIO_TYPE_MIX:
        append_mix(out, member);
        return true;
    default:
        return append_number(out, field, member, kind);
    }
}

static bool
has_amount(FaultKind kind, const int64_t *amount)
{
    return fault_kind_is(kind, FAULT_AMOUNT) &&
           (*amount != 0 || !fault_kind_is(kind, FAULT_CYCLES));
}

static bool
append_number(GString *out, const ScenarioField *field, const void *member,
              FaultKind kind)
{
    ScenarioType type = field->type;
    int64_t value = 0;
    g_autofree char *text = NULL;

    if (type == SCENARIO_TYPE_AMOUNT) {
        if (!has_amount(kind, member)) {
            return false;
        }
        type = scenario_read_amount_type(kind);
    }
    if (type == SCENARIO_TYPE_BOOL || type == SCENARIO_TYPE_BUDGET) {
        value = *(const bool *)member;
    } else if (type == SCENARIO_TYPE_COUNT || type == SCENARIO_TYPE_DECIMAL) {
        value = *(const unsigned *)member;
    } else {
        value = *(const int64_t *)member;
    }
    if ((field->words == SCENARIO_EMPTY ||
         field->words == SCENARIO_EMPTY_OR_NEVER) &&
        value == 0 && field->type != SCENARIO_TYPE_AMOUNT &&
        !g_str_equal(field->path, DATAGRAMS)) {
        return false;
    }
    if (field->words == SCENARIO_AUTO && value == -1) {
        return false;
    }
    if (field->words == SCENARIO_NONE && value == 0) {
        g_string_append(out, "none");
        return true;
    }
    if ((field->words == SCENARIO_NEVER ||
         field->words == SCENARIO_EMPTY_OR_NEVER) &&
        value == -1) {
        g_string_append(out, "never");
        return true;
    }
    text = scenario_value_text(type, value);
    if (scenario_value_is_bare(type)) {
        g_string_append(out, text);
    } else {
        yaml_tree_quote(out, text);
    }
    return true;
}

static bool
append_pair(GString *out, const ScenarioField *field, const void *member,
            FaultKind kind)
{
    ScenarioType type = field->type;
    const int64_t *pair = member;
    g_autofree char *low = NULL, *high = NULL;

    if (type == SCENARIO_TYPE_AMOUNT_RANGE) {
        if (!has_amount(kind, member)) {
            return false;
        }
        type = scenario_read_amount_type(kind);
    } else if (type == SCENARIO_TYPE_BOUNDS && pair[1] == -1) {
        g_string_append_printf(out, pair[0] == 0 ? "none" : "\"%" PRIi64 "..\"",
                               pair[0]);
        return true;
    } else if (type == SCENARIO_TYPE_DURATION_RANGE && pair[1] == 0) {
        return false;
    }
    low = scenario_value_text(type, pair[0]);
    high = scenario_value_text(type, pair[1]);
    if (pair[0] == pair[1]) {
        g_string_append_printf(out, "\"%s\"", low);
    } else {
        g_string_append_printf(out, "\"%s..%s\"", low, high);
    }
    return true;
}

static void
append_settings(GString *out, char **lines)
{
    bool first = true;

    g_string_append_c(out, '{');
    for (char **line = lines; *line != NULL; line++) {
        char *equals = strchr(*line, '=');
        const char *quote = **line == '*' || **line == '>' ? "\"" : "";

        if (equals == NULL) {
            continue;
        }
        g_string_append_printf(out, "%s%s%.*s%s: ", first ? "" : ", ", quote,
                               (int)(equals - *line), *line, quote);
        yaml_tree_quote(out, equals + 1);
        first = false;
    }
    g_string_append_c(out, '}');
}

static bool
append_lines(GString *out, char **lines)
{
    for (unsigned i = 0; lines != NULL && lines[i] != NULL; i++) {
        g_string_append(out, i == 0 ? "[" : ", ");
        yaml_tree_quote(out, lines[i]);
    }
    if (lines != NULL) {
        g_string_append(out, lines[0] == NULL ? "[]" : "]");
    }
    return lines != NULL;
}

static void
append_mix(GString *out, const unsigned *weight)
{
    bool first = true;

    g_string_append_c(out, '{');
    for (unsigned i = 0; i < 5; i++) {
        if (weight[i] != 0) {
            g_string_append_printf(out, "%s%s: %u", first ? "" : ", ",
                                   scenario_text_operations[i], weight[i]);
            first = false;
        }
    }
    g_string_append_c(out, '}');
}

static void
append_list(GString *out, const char *section, const void *items, size_t size,
            unsigned count, unsigned depth)
{
    if (count == 0) {
        g_string_append(out, "[]");
    }
    for (unsigned i = 0; i < count; i++) {
        g_string_append_printf(out, "\n%*s- ", (int)(2 * depth + 2), "");
        scenario_text_flow(out, section, (const uint8_t *)items + i * size);
    }
}
