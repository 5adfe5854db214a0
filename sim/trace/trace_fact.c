/* SPDX-License-Identifier: Apache-2.0 */
/* Describes facts, except for sent messages, which are in trace_talk.c. */
#include "sim/trace/trace_fact.h"

#include <inttypes.h>
#include <string.h>

#include "sim/trace/fault_names.h"
#include "sim/companion/trace_words.h"
#include "sim/engine/tcp.h"
#include "sim/trace/trace_talk.h"

/* A dropped packet, by ChunkKind; 0: a datagram. */
static const char *const pieces[] = {"what",
                                     [CHUNK_SYN] = "a syn that",
                                     [CHUNK_SYN_ACK] = "a syn-ack that",
                                     [CHUNK_DATA] = "what",
                                     [CHUNK_FIN] = "a fin that",
                                     [CHUNK_ACK] = "an ack that",
                                     [CHUNK_PROBE] = "a probe that",
                                     [CHUNK_RESET] = "a reset that"};

static const char *const blocks[] = {
    [FACT_BLOCK_NONE] = "unblocked",
    [FACT_BLOCK_SEND] = "blocked: sending",
    [FACT_BLOCK_RECEIVE] = "blocked: receiving",
    [FACT_BLOCK_BOTH] = "blocked: sending and receiving",
};

static void print_fault(TraceLine *line, const Fact *fact);

/* These facts come before the node's input that reports them. */
bool
trace_fact_is_of_the_world(FactKind kind)
{
    switch (kind) {
    case FACT_DURABLE:
    case FACT_LOST:
    case FACT_CRASH:
    case FACT_RESTART:
    case FACT_PAUSE:
    case FACT_RESUME:
    case FACT_FAULT:
    case FACT_HEAL:
    case FACT_DAMAGE:
    case FACT_RELEASE:
    case FACT_CLOCK:
    case FACT_BLOCK:
        return true;
    default:
        return false;
    }
}

void
trace_fact_print(TraceLine *line, const Fact *fact)
{
    GString *out = line->out;
    const char *file = fact->file != NULL ? fact->file : "";

    if (fact->kind == FACT_SEND) {
        trace_talk_send(line, fact);
        return;
    }
    if (fact->kind == FACT_RESTART && fact->value == 1) {
        return; /* the first start has its own line */
    }
    if (fact->kind == FACT_SYNC || fact->kind == FACT_DURABLE) {
        trace_line_token(line, fact->node, fact->kind == FACT_SYNC ? '>' : '!',
                         fact->kind == FACT_SYNC ? "sync" : "durable",
                         fact->token);
        trace_line_names(out, fact->files, fact->file_count);
        g_string_append_c(out, '\n');
        return;
    }
    if (fact->kind == FACT_DROP || fact->kind == FACT_HELD) {
        trace_line_open(line, trace_words_channel(fact->channel), fact->node,
                        '!');
    } else {
        trace_line_cell(line, fact->node,
                        trace_fact_is_of_the_world(fact->kind) ||
                                fact->kind == FACT_HALT
                            ? '!'
                            : '>');
    }
    switch (fact->kind) {
    case FACT_WRITE:
        g_string_append_printf(out, "write %s @%" PRIu64 " +%zu", file,
                               fact->offset, fact->bytes.size);
        break;
    case FACT_TRUNCATE:
        g_string_append_printf(out, "truncate %s to %" PRIu64, file,
                               fact->size);
        break;
    case FACT_ALLOCATE:
        g_string_append_printf(out, "allocate %s to %" PRIu64, file,
                               fact->size);
        break;
    case FACT_RENAME:
        g_string_append_printf(out, "rename %s to %s", file,
                               fact->to != NULL ? fact->to : "");
        break;
    case FACT_REMOVE:
        g_string_append_printf(out, "remove %s", file);
        break;
    case FACT_LOST:
        g_string_append_printf(out, "lost %" PRIu64 " un-synced bytes%s%s",
                               fact->size, file[0] != '\0' ? " of " : "", file);
        break;
    case FACT_CRASH:
        g_string_append(out, "crash");
        break;
    case FACT_RESTART:
        g_string_append_printf(out, "restart, incarnation %" PRIu64,
                               fact->value);
        break;
    case FACT_PAUSE:
        g_string_append(out, "pause");
        break;
    case FACT_RESUME:
        g_string_append(out, "resume");
        break;
    case FACT_BLOCK:
        g_string_append(out, blocks[fact->value & FACT_BLOCK_BOTH]);
        break;
    case FACT_DROP:
        g_string_append_printf(out, "drop %s came from ",
                               pieces[MIN(fact->chunk_kind, CHUNK_RESET)]);
        trace_line_peer_message(line, link_peer(fact->link), fact->message);
        break;
    case FACT_HELD:
        g_string_append(out, "hold what goes to ");
        trace_line_peer_message(line, link_peer(fact->link), fact->message);
        break;
    case FACT_FAULT:
    case FACT_HEAL:
    case FACT_RELEASE:
        print_fault(line, fact);
        return;
    case FACT_HALT:
        g_string_append(out, "halt");
        break;
    case FACT_DAMAGE:
        g_string_append(out, "damage");
        break;
    case FACT_CLOCK:
        g_string_append(out, "clock ");
        trace_words_clock(out, fact->ahead_ns, fact->drift_ppb);
        break;
    default:
        g_string_append_printf(out, "fact %u", (unsigned)fact->kind);
        break;
    }
    if (fact->text != NULL && fact->text[0] != '\0') {
        g_string_append(out, ": ");
        trace_words_text(out, fact->text, strlen(fact->text));
    }
    g_string_append_c(out, '\n');
}

/* Prints "partition #3: n1 n2 | n3 n4 n5", "heal partition #3" or "rest of
 * crash #4: n2". The text of the fact begins with the kind. */
static void
print_fault(TraceLine *line, const Fact *fact)
{
    GString *out = line->out;
    g_autofree char *words =
        fault_names_add(line->groups, fact->text != NULL ? fact->text : "");
    size_t kind = strcspn(words, " :");
    const char *rest = words + kind + strspn(words + kind, " :");

    g_string_append(out, fact->kind == FACT_FAULT ? ""
                         : fact->kind == FACT_HEAL || fact->fault_kind == 0
                             ? "heal "
                             : "rest of ");
    trace_words_text(out, words, kind);
    g_string_append_printf(out, "%s#%" PRIu64 "%s", kind > 0 ? " " : "",
                           fact->value, rest[0] != '\0' ? ": " : "");
    trace_words_text(out, rest, strlen(rest));
    g_string_append_c(out, '\n');
}
