/* SPDX-License-Identifier: Apache-2.0 */
/* Reads any bytes as a connection. Each piece begins with two bytes: a bit that
 * is set for the server, and the size. Cuts must not change the messages. */
#include <string.h>

#include "nodes/hash.h"
#include "sim/linux/requests/conversation.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void
hear(void *data, bool from_server, const ReaderMessage *message)
{
    const char *texts[] = {message->name, message->title, message->target,
                           message->content,
                           message->whole != NULL ? message->whole->str : ""};
    uint64_t words[] = {from_server,     message->id,   message->hash,
                        message->shape,  message->once, message->role,
                        message->status, message->idle, message->cut};
    uint64_t *sum = data;

    *sum = hash_words(words, G_N_ELEMENTS(words), *sum);
    for (unsigned i = 0; i < G_N_ELEMENTS(texts); i++) {
        for (const char *at = texts[i]; *at != '\0'; at++) {
            g_assert_true(g_ascii_isprint(*at));
        }
        *sum = hash_bytes(texts[i], strlen(texts[i]), *sum);
    }
}

/* Returns a hash of the messages, or 0 if no reader has read them all. */
static uint64_t
play(Slice bytes, size_t step)
{
    uint64_t sum = 0;
    Conversation *conversation = conversation_new(hear, &sum);

    while (bytes.size > 0) {
        uint64_t head = reader_take_big(&bytes, 2);
        Slice piece = reader_take(&bytes, head & 0x7fff);

        while (piece.size > 0) {
            conversation_feed(
                conversation, head > 0x7fff,
                reader_take(&piece, *conversation_protocol(conversation) != '\0'
                                        ? step
                                        : SIZE_MAX));
        }
    }
    conversation_end(conversation);
    sum = *conversation_protocol(conversation) != '\0' ? sum : 0;
    conversation_free(conversation);
    return sum;
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    uint64_t whole, cut;

    g_log_set_always_fatal(G_LOG_LEVEL_CRITICAL | G_LOG_LEVEL_WARNING);
    whole = play(slice_of(data, size), SIZE_MAX);
    cut = play(slice_of(data, size), 1 + size % 23);
    g_assert_true(whole == cut || whole == 0 || cut == 0);
    return 0;
}
