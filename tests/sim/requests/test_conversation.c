/* SPDX-License-Identifier: Apache-2.0 */
/* The readers of protocols: whole, byte by byte, and with damaged bytes. */
#include <check.h>
#include <stdlib.h>

#include "sim/requests/conversation.h"

#define ASK(text)                                                              \
    {                                                                          \
        false, text, sizeof(text) - 1                                          \
    }
#define ANSWER(text)                                                           \
    {                                                                          \
        true, text, sizeof(text) - 1                                           \
    }

typedef struct Piece {
    bool from_server;
    const char *bytes;
    size_t size;
} Piece;

static const struct {
    unsigned whole; /* so many pieces at the start are never cut */
    Piece pieces[10];
    const char *want;
} talks[] = {
    {1,
     {ASK("HEAD /a?b HTTP/1.1\r\n\r\n"),
      ANSWER("HTTP/1.1 404 No\r\nContent-Length: 9\r\n\r\n"),
      ASK("POST /b HTTP/1.1\r\nContent-Length: 2\r\n\r\nhi"),
      ANSWER(
          "HTTP/1.1 100 Go\r\n\r\nHTTP/1.1 202 OK\r\n"
          "Transfer-Encoding: chunked\r\n\r\nc\r\nHTTP/1.1 500\r\n0\r\n\r\n"),
      ASK("GET /c HTTP/1.1\r\n\r\n"), ANSWER("HTTP/1.0 503 Away\r\n\r\nsorry")},
     "reads /a;missing 404;writes /b;later 202;reads /c;unavailable 503;"},
    {1,
     {ASK("GET / HTTP/1.1\r\n\r\n"),
      ANSWER("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\ncut")},
     "reads /;"},
    {1,
     {ASK("GET / HTTP/1.1\r\nConnection: Upgrade\r\nUpgrade: "
          "websocket\r\n\r\n"),
      ANSWER("HTTP/1.1 101 OK\r\n\r\n"), ASK("\201\200"), ANSWER("\201")},
     "reads /;ok 101;writes ;unknown ;"},
    {1,
     {ASK("*2\r\n$3\r\nget\r\n$1\r\na\r\n"), ANSWER("$-1\r\n"),
      ASK("*2\r\n$4\r\nINCR\r\n$1\r\nb\r\n*2\r\n$7\r\nHGETALL\r\n$1\r\nc\r\n"),
      ANSWER("-LOADING wait\r\n%1\r\n$7\r\n-BUSY\r\n\r\n*1\r\n_\r\n"),
      ASK("*2\r\n$5\r\nBLPOP\r\n$1\r\nq\r\n"), ANSWER("*-1\r\n-ERR no\r\n")},
     "reads a;missing ;writes b;reads c;unavailable LOADING;ok ;writes q;later "
     ";"
     "rejected ERR;"},
    {3,
     {ASK("\0\0\0\10\4\322\26\57"), ANSWER("N"), ASK("\0\0\0\11\0\3\0\0\0"),
      ANSWER("R\0\0\0\10\0\0\0\0Z\0\0\0\5I"),
      ASK("P\0\0\0\26s\0DELETE FROM "
          "t\0\0\0B\0\0\0\15\0s\0\0\0\0\0\0\0S\0\0\0\4"),
      ANSWER("E\0\0\0\14C23505\0\0Z\0\0\0\5I"),
      ASK("Q\0\0\0\26select * from \"u\"\0"),
      ANSWER("E\0\0\0\23VFATAL\0C57P01\0\0"), ASK("X\0\0\0\4")},
     "reads ;ok ;writes t;rejected 23505;reads u;unavailable 57P01;"},
    {1,
     {ANSWER("\2\0\0\0\n8"), ASK("\2\0\0\1\0\2"), ANSWER("\1\0\0\2\0"),
      ASK("\11\0\0\0\26UPDATE t"), ANSWER("\5\0\0\1\0\7\0\0\0"),
      ASK("\5\0\0\0\27\7\0\0\0"), ANSWER("\3\0\0\1\377\27\4"),
      ASK("\1\0\0\0\1")},
     "ok ;reads ;ok ;reads ;ok ;writes t;unavailable 1047;"},
    {1,
     {ASK("\26\3\1"), ASK("more"), ANSWER("\26"), ASK("\27")},
     "writes ;unknown ;writes ;"},
};

typedef struct Heard {
    GString *text;
    uint64_t hashes;
} Heard;

static void
hear(void *data, bool from_server, const ReaderMessage *message)
{
    static const char *const statuses[] = {
        "ok", "later", "missing", "rejected", "unavailable", "unknown"};
    Heard *heard = data;

    g_string_append_printf(heard->text, "%s %s;",
                           from_server       ? statuses[message->status]
                           : message->writes ? "writes"
                                             : "reads",
                           from_server ? message->title : message->target);
    heard->hashes += message->status != READER_UNKNOWN ? message->hash : 0;
}

/* With @damage, about one byte of each second piece is changed. */
static uint64_t
play(int talk, size_t step, GRand *damage, GString *text)
{
    Heard heard = {g_string_truncate(text, 0), 0};
    Conversation *conversation = conversation_new(hear, &heard);

    for (unsigned i = 0; talks[talk].pieces[i].bytes != NULL; i++) {
        const Piece *piece = &talks[talk].pieces[i];
        g_autofree uint8_t *bytes = g_memdup2(piece->bytes, piece->size);
        size_t size = i < talks[talk].whole ? piece->size : step;

        while (damage != NULL && g_rand_int(damage) % 3 == 0) {
            size_t at = g_rand_int(damage) % piece->size;

            bytes[at] = (uint8_t)g_rand_int(damage);
        }
        for (size_t at = 0; at < piece->size; at += size) {
            conversation_feed(
                conversation, piece->from_server,
                slice_sub(slice_of(bytes, piece->size), at, size));
        }
    }
    conversation_end(conversation);
    conversation_free(conversation);
    return heard.hashes;
}

START_TEST(test_talks)
{
    g_autoptr(GString) text = g_string_new(NULL);
    g_autoptr(GRand) damage = g_rand_new_with_seed(1);
    uint64_t hashes = play(_i, 1000, NULL, text);

    ck_assert_str_eq(text->str, talks[_i].want);
    ck_assert_uint_eq(play(_i, 1, NULL, text), hashes);
    ck_assert_str_eq(text->str, talks[_i].want);
    for (unsigned i = 0; i < 3000; i++) {
        play(_i, 1 + i % 40, damage, text);
        ck_assert(g_str_is_ascii(text->str));
    }
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("conversation");
    TCase *readers = tcase_create("readers");
    SRunner *runner = srunner_create(suite);
    int failed;

    tcase_add_loop_test(readers, test_talks, 0, G_N_ELEMENTS(talks));
    suite_add_tcase(suite, readers);
    srunner_run_all(runner, CK_NORMAL);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
