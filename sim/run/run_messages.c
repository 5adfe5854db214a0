/* SPDX-License-Identifier: Apache-2.0 */
/* Each message waits in a ring before it is kept or left out. Meanwhile it may
 * turn out to be dropped, or to come shortly before a fault. */
#include "sim/run/run_messages.h"

#include <inttypes.h>

#include "nodes/hash.h"
#include "nodes/ports.h"
#include "sim/engine/tcp.h"
#include "sim/report/report.h"
#include "sim/trace/first_words.h"
#include "sim/trace/trace_line.h"

#define RING  500u   /* so many are kept on each side of a fault, and last */
#define FIRST 10000u /* so many are kept in any case */
#define MOST  50000u /* after so many, only the last ones are kept */

typedef struct Message {
    SimTime at;
    uint64_t id;
    NodeId from, to;
    LinkId link;
    size_t size;  /* 0: it opens the connection */
    Bytes *start; /* enough for first_words(); NULL: the place is empty */
    const char *trouble; /* static: why it did not arrive at once; or NULL */
} Message;

struct RunMessages {
    TraceLine line; /* `out` is the text of the file */
    Message ring[RING];
    uint64_t count;      /* all messages so far */
    uint64_t keep_until; /* messages with a lower number are kept */
    uint64_t kept, left_out;
    GHashTable *lost; /* hashes of lost pieces, which TCP will send again */
    bool paused[NODE_ID_SIMULATED_MAX + 1];
};

static void add(RunMessages *messages, const Fact *fact, SimTime at);
static void settle(RunMessages *messages, Message *message, bool keep);

void
run_messages_observe(RunMessages *messages, const Record *record)
{
    for (unsigned i = 0; i < record->fact_count; i++) {
        const Fact *fact = &record->facts[i];

        if (fact->kind == FACT_SEND && fact->channel == CHANNEL_TCP &&
            (fact->value == CHUNK_DATA || fact->value == CHUNK_SYN)) {
            add(messages, fact, event_at(record->event));
        } else if (fact->kind == FACT_FAULT || fact->kind == FACT_HEAL) {
            messages->keep_until = MAX(messages->count + RING, FIRST);
        } else if (fact->kind == FACT_PAUSE || fact->kind == FACT_RESUME ||
                   fact->kind == FACT_CRASH) {
            messages->paused[fact->node] = fact->kind == FACT_PAUSE;
        }
        for (unsigned k = 0; fact->kind == FACT_DROP && k < RING; k++) {
            if (messages->ring[k].id == fact->message) {
                messages->ring[k].trouble = "the receiver is down";
            }
        }
    }
}

static void
add(RunMessages *messages, const Fact *fact, SimTime at)
{
    Message *message = &messages->ring[messages->count % RING];
    bool lost = fact->fate.drop != FATE_NOT_DROPPED;
    gpointer key =
        !lost && g_hash_table_size(messages->lost) == 0
            ? NULL
            : GSIZE_TO_POINTER(hash_bytes(
                  fact->bytes.data, MIN(fact->bytes.size, LINK_SEGMENT_SIZE),
                  hash_bytes(&fact->link, sizeof(fact->link), fact->node)));
    bool again = lost ? !g_hash_table_add(messages->lost, key)
                      : g_hash_table_remove(messages->lost, key);
    Slice start = first_words_part(fact->bytes);

    /* A reader would take TCP's repetitions for those of the program. */
    if (lost && again) {
        return;
    }
    settle(messages, message,
           messages->count < messages->keep_until + RING &&
               messages->kept < MOST);
    messages->count++;
    *message =
        (Message){.at = at,
                  .id = fact->message,
                  .from = fact->node,
                  .to = link_peer(fact->link),
                  .link = fact->link,
                  .size = fact->value == CHUNK_SYN ? 0 : fact->bytes.size,
                  .start = bytes_copy(start.data, start.size)};
    message->trouble = lost    ? "lost in the network"
                       : again ? "TCP sends it again"
                       : messages->paused[message->to]
                           ? "the receiver is paused"
                           : NULL;
}

/* Empties a place of the ring. */
static void
settle(RunMessages *messages, Message *message, bool keep)
{
    Bytes *start = g_steal_pointer(&message->start);
    TraceLine *line = &messages->line;

    if (start == NULL || !keep) {
        messages->left_out += start != NULL;
        bytes_unref(start);
        return;
    }
    if (messages->left_out > 0) {
        g_string_append_printf(line->out, "%" PRIu64 " messages left out\n",
                               messages->left_out);
        messages->left_out = 0;
    }
    line->at = message->at;
    trace_line_cell(line, message->from, message->trouble != NULL ? '!' : '>');
    g_string_append_printf(line->out, "to %u: ", message->to);
    if (message->trouble != NULL) {
        g_string_append_printf(line->out, "(%s) ", message->trouble);
    }
    if (message->size == 0) {
        g_string_append_printf(line->out, "connects to port %u",
                               ports_target(message->link));
    } else if (!first_words(line->out, slice_bytes(start),
                            (message->link & LINK_ACCEPTED) != 0)) {
        g_string_append_printf(line->out, "%zu bytes", message->size);
    }
    g_string_append_c(line->out, '\n');
    bytes_unref(start);
    messages->kept++;
}

bool
run_messages_close(RunMessages *messages, const char *folder, GError **error)
{
    g_autofree char *path = NULL;
    g_autoptr(GString) text = NULL;

    if (messages == NULL) {
        return true;
    }
    for (unsigned i = 0; i < RING; i++) {
        settle(messages, &messages->ring[(messages->count + i) % RING], true);
    }
    text = messages->line.out;
    g_hash_table_unref(messages->lost);
    g_free(messages);
    path = g_build_filename(folder, REPORT_MESSAGES_FILE, NULL);
    return g_file_set_contents(path, text->str, (gssize)text->len, error);
}

RunMessages *
run_messages_new(const TraceAbout *about)
{
    RunMessages *messages = g_new0(RunMessages, 1);

    messages->line.out = g_string_new(NULL);
    messages->line.node_count = about->node_count;
    messages->line.groups = about->groups;
    messages->keep_until = FIRST;
    messages->lost = g_hash_table_new(NULL, NULL);
    return messages;
}
