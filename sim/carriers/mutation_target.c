/* SPDX-License-Identifier: Apache-2.0 */
/* Names the targets of mutations. */
#include "sim/carriers/mutation_target.h"

#include <json-glib/json-glib.h>

#include "nodes/member.h"
#include "nodes/ports.h"
#include "sim/companion/trace_words.h"

#define TARGET_MAX 80u /* bytes */
/* Timers from this id on share a name: there may be one for each request. */
#define TIMERS_NAMED 16u

/* Takes @name, and returns its text without special characters. */
static char *
finish(GString *name)
{
    g_string_truncate(name, TARGET_MAX);
    return g_strcanon(g_string_free(name, FALSE),
                      G_CSET_a_2_z G_CSET_A_2_Z G_CSET_DIGITS "-./", '_');
}

/* Appends @text with N for each decimal number and hexadecimal word. Such a
 * word needs a digit, or a hyphen before it. */
static void
append_without_numbers(GString *name, const char *text)
{
    for (const char *at = text; *at != '\0';) {
        size_t digits = strspn(at, G_CSET_DIGITS);
        size_t hex = strspn(at, G_CSET_DIGITS "abcdefABCDEF");

        if ((at == text || !g_ascii_isalnum(at[-1])) &&
            !g_ascii_isalnum(at[hex]) &&
            (strcspn(at, G_CSET_DIGITS) < hex ||
             (at != text && at[-1] == '-'))) {
            digits = hex;
        }
        g_string_append_len(name, digits > 0 ? "N" : at, 1);
        at += MAX(digits, 1);
    }
}

char *
mutation_target_file(Slice path)
{
    g_autofree char *text = g_strndup((const char *)path.data, path.size);
    g_autofree char *base = g_path_get_basename(text ?: "");
    GString *name = g_string_new(NULL);

    append_without_numbers(name, base);
    return finish(name);
}

/* Appends the type of a script's message, or else the names of its fields. */
static void
append_json_kind(GString *name, Slice message)
{
    static const char *const tags[] = {"type", "kind", "op"};
    g_autofree char *text = g_strndup((const char *)message.data, message.size);
    g_autoptr(JsonNode) root = json_from_string(text ?: "", NULL);
    g_autoptr(GList) fields = NULL;

    if (root == NULL || !JSON_NODE_HOLDS_OBJECT(root)) {
        g_string_append(name, "message");
        return;
    }
    for (unsigned i = 0; i < G_N_ELEMENTS(tags); i++) {
        JsonNode *tag =
            json_object_get_member(json_node_get_object(root), tags[i]);

        if (tag != NULL && json_node_get_value_type(tag) == G_TYPE_STRING) {
            g_string_append(name, json_node_get_string(tag));
            return;
        }
    }
    fields = json_object_get_members(json_node_get_object(root));
    for (const GList *field = fields; field != NULL; field = field->next) {
        g_string_append(name, field != fields ? "." : "");
        append_without_numbers(name, field->data);
    }
}

char *
mutation_target_message(const Effect *send, Slice message)
{
    Channel channel = send->send.channel;
    bool reply = (send->send.link & LINK_ACCEPTED) != 0;
    GString *name = g_string_new(NULL);
    uint16_t source = 0, target = 0;

    g_assert(send->kind == EFFECT_SEND);
    if (channel == CHANNEL_TCP) {
        g_string_printf(name, "tcp/%s-%u", reply ? "from" : "to",
                        ports_target(send->send.link));
    } else if (ports_take_udp(channel, &message, &source, &target)) {
        /* The port of a client is random, and usually the higher one. */
        g_string_printf(name, "udp/%s-%u", source < target ? "from" : "to",
                        MIN(source, target));
    } else if (channel == CHANNEL_SCRIPT) {
        g_string_assign(name, "script/");
        append_json_kind(name, message);
    } else {
        g_autoptr(GString) kind = g_string_new(NULL);
        g_autoptr(GString) says = g_string_new(NULL);

        trace_words_message(kind, says, channel, reply, message.data,
                            message.size);
        g_string_printf(name, "%s/%s", trace_words_channel(channel), kind->str);
    }
    return finish(name);
}

char *
mutation_target_timer(TimerId id)
{
    Channel channel = member_timer_channel(id);
    GString *name = g_string_new(NULL);

    id -= member_timer(channel, 0);
    if (channel != 0) {
        g_string_printf(name, "%s/", trace_words_channel(channel));
    }
    if (id < TIMERS_NAMED) {
        g_string_append_printf(name, "%u", (unsigned)id);
    } else {
        g_string_append_c(name, 'N');
    }
    return finish(name);
}
