/* SPDX-License-Identifier: Apache-2.0 */
/* Puts the last messages between the hosts of a stall into words. */
#include "sim/run/stall_private.h"

#include <inttypes.h>
#include <string.h>

#include "nodes/ports.h"
#include "sim/capture/frames.h"
#include "sim/engine/tcp.h"
#include "sim/run/run_observer.h"
#include "sim/trace/first_words.h"

static void
keep_frame(void *last, const uint8_t *bytes, size_t size)
{
    *(Slice *)last = slice_of(bytes, size);
}

Slice
stall_talk_frame(const Fact *fact)
{
    Slice last = fact->bytes;

    if (fact->value != 0 &&
        trace_words_framing(fact->channel) == COMPANION_FRAMING_LENGTH) {
        (void)frames_whole(last.data, last.size, keep_frame, &last);
    }
    return last;
}

char *
stall_talk_message(const Fact *fact)
{
    g_autoptr(GString) says = g_string_new(NULL);
    g_autoptr(GString) out = g_string_new(NULL);
    Slice bytes = stall_talk_frame(fact);
    bool reply = (fact->link & LINK_ACCEPTED) != 0;
    uint16_t source, target;

    if (fact->value == CHUNK_SYN || fact->value == CHUNK_RESET) {
        return g_strdup(fact->value == CHUNK_SYN ? "a request to connect"
                                                 : "a reset of the connection");
    }
    (void)ports_take_udp(fact->channel, &bytes, &source, &target);
    if (fact->value == 0 || !first_words(out, bytes, reply)) {
        trace_words_message(out, says, fact->channel, reply, bytes.data,
                            bytes.size);
    }
    if (g_str_equal(out->str, "noise")) {
        g_string_printf(out, "%zu bytes", fact->bytes.size);
    } else if (says->len > 0) {
        /* The number of a request tells nothing here. */
        const char *words = says->str[0] == '#'
                                ? says->str + strcspn(says->str, " ")
                                : says->str;

        g_string_append_printf(out, " %.120s%s", words + (*words == ' '),
                               strlen(words) > 120 ? "..." : "");
    }
    if (g_str_has_suffix(out->str, "...") && says->len == 0) {
        g_string_append_printf(out, " (%zu bytes)", fact->bytes.size);
    }
    return g_strchomp(g_strdup(out->str));
}

char *
stall_talk_line(const Stall *stall, const StallTalk *talk)
{
    g_autofree char *count =
        g_strdup_printf(", the last of %" PRIu64, talk->count);

    return g_strdup_printf(
        "%s to %s at %.3f s%s: %s", stall_name(stall, talk->from).text,
        stall_name(stall, talk->to).text, SECONDS(talk->at),
        talk->count > 1 && stall->now >= stall_time(stall, STALL_LOOKS) ? count
                                                                        : "",
        talk->words);
}

/* Returns true if @talk has ended long ago: about when the progress ended, or
 * with an answer that a client still waits for. */
static bool
fell_silent(const StallWriter *writer, const StallTalk *talk)
{
    const Stall *stall = writer->stall;
    const StallRequest *request = writer->typical;
    bool owes = request != NULL && talk->from == request->target &&
                talk->to == request->client;

    return talk->at < (writer->from + stall->until) / 2 &&
           (owes || talk->at + SIM_S >= MIN(stall->from, stall->progress_at));
}

/* Returns true if @talk opens connections, and is old or followed by data. */
static bool
is_prelude(const Stall *stall, const StallTalk *talk)
{
    StallTalk key = {talk->from, talk->to, talk->channel, .chunk = CHUNK_DATA};
    const StallTalk *data = g_hash_table_lookup(stall->talk_of, &key);

    return talk->chunk == CHUNK_SYN &&
           (talk->at < stall->from || (data != NULL && data->at >= talk->at));
}

/* Returns true if node @id is down, and a majority has to do without it. */
static bool
is_gone(const StallWriter *writer, NodeId id)
{
    const ClusterView *view = writer->stall->view;

    return writer->stall->has_roles && id <= view->node_count &&
           !view->nodes[id].up;
}

static int
by_interest(const void *left, const void *right, void *writer)
{
    const StallTalk *one = *(StallTalk *const *)left;
    const StallTalk *other = *(StallTalk *const *)right;

    return fell_silent(writer, other) - fell_silent(writer, one)
               ?: (other->at > one->at) - (other->at < one->at)
               ?: memcmp(one, other, offsetof(StallTalk, count));
}

void
stall_talk_write(const StallWriter *writer, NodeId host, NodeId peer)
{
    const Stall *stall = writer->stall;
    g_autoptr(GPtrArray) talks = g_ptr_array_new();
    bool of_nodes =
        writer->stall->has_roles && (writer->entry || !writer->leader);
    unsigned shown = 0;
    NodeSet quiet = {0};

    EACH (StallTalk, talk, stall->talks) {
        NodeId other = talk->from == host ? talk->to : talk->from;

        if ((host == 0 || talk->from == host || talk->to == host) &&
            (peer == 0 || other == peer) && !is_gone(writer, talk->from) &&
            !is_gone(writer, talk->to) && !is_prelude(stall, talk) &&
            !(of_nodes &&
              MAX(talk->from, talk->to) > stall->view->node_count)) {
            g_ptr_array_add(talks, talk);
        }
    }
    g_ptr_array_sort_with_data(talks, by_interest, (void *)writer);
    EACH (StallTalk, talk, talks) {
        bool silent = fell_silent(writer, talk);
        g_autofree char *line = NULL;

        if (shown >= (silent ? SHOWN : 2 * SHOWN)) {
            continue;
        }
        stall_add_host(&quiet, silent ? talk->from : 0);
        line = stall_talk_line(stall, talk);
        g_string_append_printf(writer->out, "%-9s %s%s%s%s\n",
                               shown++ ? "" : "last sent", line,
                               talk->drop ? "; lost: " : "",
                               !talk->drop    ? ""
                               : talk->why[0] ? talk->why
                                              : talk->drop,
                               silent ? "; nothing since" : "");
    }
    for (NodeId id = 0; (id = node_set_next(&quiet, id)) != 0;) {
        if (run_observer_plugin != NULL && id <= stall->view->node_count &&
            !stall->view->nodes[id].paused) {
            run_observer_plugin->write_waits(
                engine_leave(stall->engine), id, stall->now,
                stall_name(stall, id).text, writer->out);
        }
    }
}
