/* SPDX-License-Identifier: Apache-2.0 */
/* A line is refused if Maelstrom refuses it. The body travels as it was
 * printed. */
#include "sim/linux/verdicts/maelstrom_message.h"

#include <inttypes.h>
#include <setjmp.h>
#include <string.h>

#include "nodes/tables/json_tokens.h"
#include "sim/companion/trace_words.h"
#include "sim/engine/record.h"
#include "sim/linux/verdicts/commands_companion.h"

#define TEXT(slice) (int)(slice).size, (const char *)(slice).data

/* Parts of a line. Those that it lacks have no data. */
typedef struct Message {
    Slice src, dest, body, type, in_reply_to;
    jmp_buf escape;
    char problem[200];
} Message;

static bool
is(Slice token, const char *text)
{
    return token.size == strlen(text) &&
           memcmp(token.data, text, token.size) == 0;
}

static void
escape(void *context, const char *error)
{
    Message *message = context;

    g_snprintf(message->problem, sizeof message->problem,
               "standard output is only for messages (%s)", error);
    longjmp(message->escape, 1);
}

/* Reads a whole value. Notes the members of an object if it @is_body. */
static TokenKind
read_value(JsonTokens *reader, Slice *text, bool is_body)
{
    Message *message = reader->context;
    TokenKind kind = json_tokens_value(reader, text);
    const char *start = reader->at - 1;
    Slice name = {0}, value;

    if (kind != TOKEN_LIST && kind != TOKEN_OBJECT) {
        return kind;
    }
    for (bool first = true;
         json_tokens_more(reader, first, kind == TOKEN_OBJECT ? &name : NULL);
         first = false) {
        read_value(reader, &value, false);
        if (is_body && is(name, "type")) {
            message->type = value;
        } else if (is_body && is(name, "in_reply_to")) {
            message->in_reply_to = value;
        }
    }
    *text = slice_of(start, (size_t)(reader->at - start));
    return kind;
}

static bool
read_envelope(JsonTokens *reader, Message *message)
{
    Slice name, value;
    bool good = true;

    json_tokens_expect(
        reader, json_tokens_value(reader, &value) == TOKEN_OBJECT, "an object");
    for (bool first = true; json_tokens_more(reader, first, &name);
         first = false) {
        TokenKind kind = read_value(reader, &value, is(name, "body"));

        if (kind == TOKEN_STRING && is(name, "src")) {
            message->src = value;
        } else if (kind == TOKEN_STRING && is(name, "dest")) {
            message->dest = value;
        } else if (kind == TOKEN_OBJECT && is(name, "body")) {
            message->body = value;
        } else {
            good = good && kind == TOKEN_NUMBER && is(name, "id");
        }
    }
    json_tokens_end(reader);
    return good && message->src.data != NULL && message->dest.data != NULL &&
           message->body.data != NULL;
}

/* Returns NULL, or what is wrong with @line. @message is all zero before. */
static const char *
parse(Slice line, Message *message)
{
    JsonTokens reader = {.start = line.size > 0 ? (const char *)line.data : "",
                         .fail = escape,
                         .context = message};

    reader.at = reader.start;
    reader.end = reader.start + line.size;
    if (setjmp(message->escape) != 0) {
        return message->problem;
    }
    return read_envelope(&reader, message)
               ? NULL
               : "a message must have the strings src and dest, the object "
                 "body, and nothing else";
}

/* Returns the host that receives for @name, or 0 if there is none. */
static NodeId
host_of(const Scenario *scenario, Slice name)
{
    static const char *const services[] = {"lin-kv", "seq-kv", "lww-kv",
                                           "lin-tso", NULL};
    char text[16] = "";
    guint64 number;

    memcpy(text, name.data, MIN(name.size, sizeof text - 1));
    if (g_strv_contains(services, text)) {
        const NodeGroup *last =
            &scenario->hosts[scenario->host_group_count - 1];

        return last->first + last->count - 1;
    }
    if (!g_ascii_string_to_unsigned(text + 1, 10, 0, G_MAXINT, &number, NULL) ||
        (text[1] == '0' && text[2] != '\0')) {
        return 0;
    }
    if (text[0] == 'n' && number < scenario->cluster_count) {
        return number == 0 ? scenario->cluster_count : (NodeId)number;
    }
    return text[0] == 'c' ? scenario->node_count + 1 : 0;
}

char *
maelstrom_message_init(const Scenario *scenario, NodeId id)
{
    GString *line = g_string_new(NULL);
    unsigned number = id % scenario->cluster_count;

    g_assert(id >= 1 && id <= scenario->cluster_count);
    g_string_printf(line,
                    "{\"id\":%u,\"src\":\"c0\",\"dest\":\"n%u\",\"body\":{"
                    "\"type\":\"init\",\"node_id\":\"n%u\",\"node_ids\":[",
                    id, number, number);
    for (unsigned i = 0; i < scenario->cluster_count; i++) {
        g_string_append_printf(line, "%s\"n%u\"", i > 0 ? "," : "", i);
    }
    return g_string_free(g_string_append(line, "],\"msg_id\":1}}\n"), FALSE);
}

static void
set_payload(Effects *fx, Effect *effect, const char *text)
{
    size_t size = strlen(text);

    effect->part_count = 1;
    effect->parts = effects_alloc(fx, sizeof(Slice));
    effect->parts[0] =
        slice_of(memcpy(effects_alloc(fx, size + 1), text, size + 1), size);
}

void
maelstrom_message_send(const Scenario *scenario, Effects *fx, unsigned index)
{
    Effect *effect = &fx->items[index];
    Slice line = record_payload(effect);
    Message message = {0};
    const char *wrong = parse(line, &message);
    NodeId to = wrong == NULL ? host_of(scenario, message.dest) : 0;
    g_autofree char *text = NULL;

    g_assert(effect->kind == EFFECT_PROBE && scenario->client_group_count > 0);
    if (to == 0 || host_of(scenario, message.src) == 0) {
        text = g_strdup_printf(
            "%s: %.*s", wrong ?: "src or dest is no node, client or service",
            (int)MIN(line.size, 200), line.size > 0 ? (char *)line.data : "");
        *effect = (Effect){.kind = EFFECT_PROBE,
                           .probe.id = COMMANDS_PROBE_BAD_MESSAGE};
        set_payload(fx, effect, text);
        return;
    }
    text = g_strdup_printf("{\"src\":\"%.*s\",\"dest\":\"%.*s\",\"body\":%.*s}",
                           TEXT(message.src), TEXT(message.dest),
                           TEXT(message.body));
    *effect = (Effect){.kind = EFFECT_SEND};
    effect->send.link = link_datagram(to);
    effect->send.channel =
        message.src.data[0] == 'c' || message.dest.data[0] == 'c'
            ? CHANNEL_MAELSTROM_CLIENTS
            : CHANNEL_MAELSTROM_SERVERS;
    set_payload(fx, effect, text);
    if (is(message.dest, "c0") && is(message.type, "init_ok") &&
        is(message.in_reply_to, "1")) {
        effects_probe(fx, PROBE_READY, NULL, 0, slice_text(""));
    }
}

void
maelstrom_message_line(GString *line, Slice datagram, uint64_t id)
{
    Slice members = slice_sub(datagram, 1, datagram.size);

    g_string_printf(line, "{\"id\":%" PRIu64 ",", id);
    g_string_append_len(line, (const char *)members.data, (gssize)members.size);
    g_string_append_c(line, '\n');
}

bool
maelstrom_message_words(G_GNUC_UNUSED Channel channel, GString *name,
                        GString *says, G_GNUC_UNUSED bool to_opener,
                        const uint8_t *data, size_t size)
{
    Message message = {0};

    if (parse(slice_of(data, size), &message) != NULL) {
        return false;
    }
    message.type = message.type.size > 0 ? message.type : slice_text("json");
    trace_words_text(name, (const char *)message.type.data,
                     MIN(message.type.size, 40));
    trace_words_json(says, message.src);
    trace_words_json(g_string_append(says, " to "), message.dest);
    trace_words_json(g_string_append_c(says, ' '), message.body);
    return true;
}
