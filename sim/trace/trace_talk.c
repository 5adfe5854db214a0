/* SPDX-License-Identifier: Apache-2.0 */
/* Describes messages that arrive, that leave (with their fate in the network),
 * and that wait. */
#include "sim/trace/trace_talk.h"

#include <inttypes.h>

#include "nodes/ports.h"
#include "sim/companion/trace_words.h"
#include "sim/engine/tcp.h"
#include "sim/trace/first_words.h"
#include "sim/util/mask.h"

/* What to print about the messages of one link. */
typedef struct Talk {
    TraceLine *line;
    NodeId self, peer;
    LinkId link;
    Channel channel;
    char sign;        /* '<' or '>' */
    bool to_opener;   /* the stream's opener receives it */
    const Fate *fate; /* or NULL */
    uint64_t message; /* its id */
    unsigned count;   /* messages printed */
} Talk;

static void print_control(const Talk *talk, const Fact *fact);
static void print_sent(Talk *talk, Slice bytes);
static void print_stream(Talk *talk, LinkId link, Slice bytes);
static void print_talk(void *data, const uint8_t *bytes, size_t size);
static void print_fate(TraceLine *line, const Fate *fate);

void
trace_talk_message(TraceLine *line, const Record *record, NodeId self)
{
    const Input *input = record->input;
    LinkId link = input->message.link;
    Talk talk = {
        .line = line,
        .self = self,
        .peer = record->peer != 0 ? record->peer : link_peer(link),
        .link = link,
        .channel = input->message.channel,
        .message = record->message,
        .sign = '<',
        .to_opener = (link & LINK_ACCEPTED) == 0,
    };

    if (link_is_stream(link)) {
        print_stream(&talk, link, input->message.bytes);
    } else {
        print_talk(&talk, input->message.bytes.data, input->message.bytes.size);
    }
}

void
trace_talk_send(TraceLine *line, const Fact *fact)
{
    Talk talk = {
        .line = line,
        .self = fact->node,
        .peer = link_peer(fact->link),
        .link = fact->link,
        .channel = fact->channel,
        .message = fact->message,
        .sign = '>',
        .to_opener = (fact->link & LINK_ACCEPTED) != 0,
    };

    talk.fate = &fact->fate;
    if (!link_is_stream(fact->link)) {
        print_talk(&talk, fact->bytes.data, fact->bytes.size);
    } else if (fact->value != 0 && fact->value != CHUNK_DATA) {
        print_control(&talk, fact);
    } else {
        print_sent(&talk, fact->bytes);
    }
}

/* Prints only the name of a message that waits, because its content is printed
 * when it leaves. */
void
trace_talk_held(TraceLine *line, const Effect *effect, NodeId self)
{
    LinkId link = effect->send.link;
    size_t size = effects_parts_size(effect);
    size_t prefix =
        link_is_stream(link) && trace_words_framing(effect->send.channel) ==
                                    COMPANION_FRAMING_LENGTH
            ? 4
            : 0;
    g_autofree uint8_t *bytes = g_malloc(size + 1);

    effects_parts_gather(effect, bytes);
    g_string_truncate(line->name, 0);
    g_string_truncate(line->says, 0);
    if (size >= prefix) {
        trace_words_message(line->name, line->says, effect->send.channel,
                            (link & LINK_ACCEPTED) != 0, bytes + prefix,
                            size - prefix);
    }
    trace_line_open(line, trace_words_channel(effect->send.channel), self, '>');
    g_string_append_printf(line->out, "%s to ",
                           line->name->len > 0 ? line->name->str : "bytes");
    trace_line_peer(line, link_peer(link));
}

/* Prints a control chunk, which keeps its order with the bytes of the
 * stream. */
static void
print_control(const Talk *talk, const Fact *fact)
{
    static const char *const names[] = {
        [CHUNK_SYN] = "syn",     [CHUNK_SYN_ACK] = "syn-ack",
        [CHUNK_FIN] = "fin",     [CHUNK_ACK] = "ack",
        [CHUNK_PROBE] = "probe", [CHUNK_RESET] = "reset"};
    TraceLine *line = talk->line;

    trace_line_open(line, trace_words_channel(talk->channel), talk->self, '>');
    g_string_append_printf(line->out, "%s of stream %s to ",
                           names[MIN(fact->value, CHUNK_RESET)],
                           trace_line_stream(fact->link).text);
    trace_line_peer_message(line, talk->peer, talk->message);
    print_fate(line, talk->fate);
    g_string_append_c(line->out, '\n');
}

/* Prints the text at the start of HTTP, or of a server's WebSocket message. Of
 * TCP it prints the ports, and the first words or bytes. */
static void
print_first_line(const Talk *talk, Slice bytes)
{
    g_autofree char *copy = NULL;
    size_t size = 0;

    bytes = mask_message(bytes, &copy);
    if (talk->channel == CHANNEL_TCP || talk->channel == CHANNEL_URGENT) {
        g_string_append_printf(talk->line->out, " on stream %s: ",
                               trace_line_stream(talk->link).text);
        if (first_words(talk->line->out, bytes, talk->to_opener)) {
            return;
        }
        trace_words_text(talk->line->out, (const char *)bytes.data,
                         MIN(bytes.size, 60));
        g_string_append(talk->line->out, bytes.size > 60 ? "..." : "");
    }
    if (talk->channel != CHANNEL_HTTP) {
        return;
    }
    if (talk->to_opener && bytes.size > 2 && bytes.data[0] == 0x81) {
        bytes = slice_sub(bytes, bytes.data[1] == 126 ? 4 : 2, SIZE_MAX);
    }
    while (size < MIN(bytes.size, 100) && g_ascii_isprint(bytes.data[size])) {
        size++;
    }
    if (size > 0) {
        g_string_append_printf(talk->line->out, ": %.*s", (int)size,
                               bytes.data);
    }
}

/* Prints the bytes of a stream as the program wrote them. Usually these are
 * complete messages. Lost bytes are sent and printed again, so nothing needs to
 * be remembered. */
static void
print_sent(Talk *talk, Slice bytes)
{
    TraceLine *line = talk->line;

    if (trace_words_framing(talk->channel) == COMPANION_FRAMING_LENGTH &&
        frames_whole(bytes.data, bytes.size, print_talk, talk)) {
        return;
    }
    trace_line_open(line, trace_words_channel(talk->channel), talk->self, '>');
    g_string_append_printf(line->out, "%zu bytes to ", bytes.size);
    trace_line_peer_message(line, talk->peer, talk->message);
    print_first_line(talk, bytes);
    print_fate(line, talk->fate);
    g_string_append_c(line->out, '\n');
}

static void
print_stream(Talk *talk, LinkId link, Slice bytes)
{
    TraceLine *line = talk->line;
    long waiting = -1;

    if (trace_words_framing(talk->channel) == COMPANION_FRAMING_LENGTH) {
        waiting = frames_push(line->frames, talk->self, link, bytes.data,
                              bytes.size, print_talk, talk);
        if (waiting >= 0 && talk->count > 0) {
            return;
        }
    }
    trace_line_open(line, trace_words_channel(talk->channel), talk->self, '<');
    g_string_append_printf(line->out, "%zu bytes from ", bytes.size);
    trace_line_peer_message(line, talk->peer, talk->message);
    print_first_line(talk, bytes);
    if (waiting > 0) {
        g_string_append_printf(line->out, ": part of a message, %ld so far",
                               waiting);
    }
    g_string_append_c(line->out, '\n');
}

static void
print_talk(void *data, const uint8_t *bytes, size_t size)
{
    Talk *talk = data;
    TraceLine *line = talk->line;
    Slice message = slice_of(bytes, size);
    uint16_t source = 0, target = 0;
    bool has_ports = ports_take_udp(talk->channel, &message, &source, &target);

    g_string_truncate(line->name, 0);
    g_string_truncate(line->says, 0);
    trace_words_message(line->name, line->says, talk->channel, talk->to_opener,
                        message.data, message.size);
    if (has_ports) {
        g_string_append_printf(line->name, " %u>%u", source, target);
    }
    trace_line_open(line, trace_words_channel(talk->channel), talk->self,
                    talk->sign);
    g_string_append_printf(line->out, "%s %s ", line->name->str,
                           talk->sign == '<' ? "from" : "to");
    trace_line_peer_message(line, talk->peer, talk->message);
    if (line->says->len > 0) {
        g_string_append_printf(line->out, ": %s", line->says->str);
    }
    if (talk->fate != NULL) {
        print_fate(line, talk->fate);
    }
    g_string_append_c(line->out, '\n');
    talk->count++;
}

/* Prints the decision of the network after the content of the message. */
static void
print_fate(TraceLine *line, const Fate *fate)
{
    GString *out = line->out;
    unsigned count = MIN(fate->copy_count, FATE_COPIES_MAX);

    if (fate->drop != FATE_NOT_DROPPED) {
        g_string_append_printf(out, "; lost: %s", fate_drop_text(fate->drop));
    }
    for (unsigned i = 0; i < count; i++) {
        const FateCopy *copy = &fate->copies[i];

        g_string_append(out, i == 0 ? "; at +" : ", again at +");
        trace_words_duration(out,
                             copy->at > line->at ? copy->at - line->at : 0);
        if (copy->corrupt) {
            g_string_append_printf(out, " with bit %" PRIu64 " flipped",
                                   copy->bit);
        }
    }
    if (fate->reordered) {
        g_string_append(out, ", overtaking");
    }
    if (fate->fragments > 1) {
        g_string_append_printf(out, ", in %u fragments", fate->fragments);
    }
}
