/* SPDX-License-Identifier: Apache-2.0 */
/* The message of an assertion is its name, as in Antithesis's reports. */
#include "sim/linux/verdicts/sdk_line.h"

#include <string.h>

#include "nodes/probes.h"
#include "sim/history/form.h"
#include "sim/linux/verdicts/commands_companion.h"
#include "sim/util/json_read.h"

const char *
sdk_line_kind(uint64_t kind)
{
    static const char *const names[] = {"always", "always-or-unreachable",
                                        "sometimes", "reachable",
                                        "unreachable"};

    return names[MIN(kind, SDK_UNREACHABLE)];
}

/* Replaces @pattern outside of strings. Takes @json. */
static char *
replace(char *json, const char *pattern, const char *by)
{
    g_autofree char *old = json;
    g_autofree char *whole =
        g_strconcat("\"(?:[^\"\\\\]++|\\\\.)*+\"(*SKIP)(*F)|", pattern, NULL);
    g_autoptr(GRegex) regex = g_regex_new(whole, 0, 0, NULL);

    return g_regex_replace(regex, old, -1, 0, by, 0, NULL) ?: g_strdup("");
}

/* Returns NULL if @line is no JSON. form_read() limits the depth. Python writes
 * NaN and Infinity, which JSON lacks. json-glib wraps numbers at 2^63. */
static JsonNode *
parse(Slice line)
{
    g_autofree char *valid =
        g_utf8_make_valid((const char *)line.data, (gssize)line.size);
    g_autoptr(GString) text = g_string_new(NULL);
    size_t digits = 0;
    FormReader reader;

    if (strstr(valid, "NaN") != NULL || strstr(valid, "Infinity") != NULL) {
        valid = replace(valid, "NaN|-?Infinity", "null");
    }
    for (const char *at = valid; *at != '\0' && digits < 19; at++) {
        digits = g_ascii_isdigit(*at) ? digits + 1 : 0;
    }
    if (digits == 19) {
        valid = replace(valid, "(?<![-+.\\w])-?(9|\\d\\d)\\d{18,}+(?![.eE])",
                        "\"\\0\"");
    }
    reader = (FormReader){.at = valid, .end = valid + strlen(valid)};
    if (!form_read(&reader, text)) {
        return NULL;
    }
    form_skip(&reader);
    return reader.at == reader.end ? json_from_string(text->str, NULL) : NULL;
}

/* Returns 0 or 1, or @otherwise if the member is no Boolean. */
static int
flag_of(JsonNode *node, const char *name, int otherwise)
{
    node = json_read_member(node, name);
    return node != NULL && json_node_get_value_type(node) == G_TYPE_BOOLEAN
               ? json_node_get_boolean(node) != FALSE
               : otherwise;
}

/* Appends the details and the place of an assertion. */
static void
append_details(GString *out, JsonNode *assertion)
{
    JsonNode *details = json_read_member(assertion, "details");
    JsonNode *place = json_read_member(assertion, "location");
    JsonNode *line = json_read_member(place, "begin_line");
    const char *file = json_read_text(place, "file");
    g_autofree char *text = details != NULL && !JSON_NODE_HOLDS_NULL(details)
                                ? json_to_string(details, FALSE)
                                : NULL;

    g_string_append(out,
                    text != NULL && strcmp(text, "{}") != 0 ? text : "failed");
    if (*file != '\0' && line != NULL && JSON_NODE_HOLDS_VALUE(line)) {
        g_string_append_printf(out, " at %s:%d", file,
                               (int)json_node_get_int(line));
    }
}

/* Returns false if @assertion lacks what is needed to judge it. */
static bool
state_assertion(JsonNode *assertion, Effects *fx)
{
    const char *type = json_read_text(assertion, "assert_type");
    const char *name = json_read_text(assertion, "message");
    bool must_hit = flag_of(assertion, "must_hit", 1);
    bool hit = flag_of(assertion, "hit", 1);
    int condition = flag_of(assertion, "condition", hit ? -1 : 0);
    g_autoptr(GString) text =
        g_string_new(*name != '\0' ? name : json_read_text(assertion, "id"));
    uint64_t kind;

    if (strcmp(type, "always") == 0) {
        kind = must_hit ? SDK_ALWAYS : SDK_ALWAYS_OR_UNREACHABLE;
    } else if (strcmp(type, "sometimes") == 0) {
        kind = SDK_SOMETIMES;
    } else if (strcmp(type, "reachability") == 0) {
        kind = must_hit ? SDK_REACHABLE : SDK_UNREACHABLE;
        condition = must_hit;
    } else {
        return false;
    }
    if (condition < 0) {
        return false;
    }
    g_string_append(text, text->len == 0 ? "without a name" : "");
    g_string_append_c(text, '\0');
    if (hit && condition == 0) {
        append_details(text, assertion);
    }
    effects_probe(
        fx, COMMANDS_PROBE_PROPERTY,
        (uint64_t[]){kind, !hit        ? SDK_DECLARED
                           : condition ? SDK_HELD
                                       : SDK_FAILED},
        2,
        slice_of(memcpy(effects_alloc(fx, text->len), text->str, text->len),
                 text->len));
    return true;
}

void
sdk_line_state(Slice line, Effects *fx)
{
    g_autoptr(JsonNode) root = NULL;
    JsonNode *assertion;

    if (line.size == 0 || (line.size == 1 && line.data[0] == '\r')) {
        return;
    }
    root = parse(line);
    assertion = json_read_member(root, "antithesis_assert");
    if (root == NULL ||
        (assertion != NULL && !state_assertion(assertion, fx))) {
        effects_probe(fx, COMMANDS_PROBE_BAD_SDK, NULL, 0, line);
    } else if (strcmp(json_read_text(json_read_member(root, "antithesis_setup"),
                                     "status"),
                      "complete") == 0) {
        effects_probe(fx, MAILBOX_PROBE_TEMPLATE,
                      (uint64_t[]){MAILBOX_TEMPLATE_SETUP, 0}, 2,
                      slice_text(""));
    } else if (assertion == NULL &&
               json_read_member(root, "antithesis_sdk") == NULL &&
               json_read_member(root, "antithesis_guidance") == NULL) {
        effects_probe(fx, PROBE_PRINTED, (uint64_t[]){0}, 1, line);
    }
}
