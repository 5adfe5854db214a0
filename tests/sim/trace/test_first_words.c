/* SPDX-License-Identifier: Apache-2.0 */
/* Pieces of TCP streams, and their first words. */
#include <check.h>
#include <stdlib.h>

#include "sim/trace/first_words.h"

#define BYTES(text) text, sizeof(text) - 1

static const struct {
    const char *bytes;
    size_t size;
    bool to_opener;
    const char *want;
} pieces[] = {
    {BYTES("POST /a HTTP/1.1\r\nHost: b\r\n\r\n{\n }"), false, "POST /a { }"},
    {BYTES("HTTP/1.1 404 Not Found\r\nA: b\r\n"), true, "HTTP 404 Not Found"},
    {BYTES("*3\r\n$3\r\nSET\r\n$1\r\na\r\n$2\r\n\1\2\r\n"), false,
     "SET a (2 bytes)"},
    {BYTES("-ERR no\r\n$-1\r\n*0\r\n:7\r\n"), true, "ERR no (nil) (empty) 7"},
    {BYTES("\0\0\0\22\0\3\0\0user\0ann\0\0"), false, "logs in: user ann"},
    {BYTES("p\0\0\0\7pw\0"), false, "password ***"},
    {BYTES("*2\r\n$4\r\nAUTH\r\n$2\r\npw\r\n"), false, "AUTH **"},
    {BYTES("*4\r\n$6\r\nconfig\r\n$3\r\nset\r\n$10\r\nmasterauth\r\n$"
           "2\r\npw\r\n"),
     false, "config set masterauth **"},
    {BYTES("AUTH LOGIN\r\n"), false, "AUTH LOGIN"},
    {BYTES("Q\0\0\0\13COMMIT\0"), false, "COMMIT"},
    {BYTES("P\0\0\0\17\0CALL $1\0\0\0"
           "B\0\0\0\25\0\0\0\0\0\2\0\0\0\1a\377\377\377\377\0\0S\0\0\0\4"),
     false, "CALL $1 (a, NULL)"},
    {BYTES("D\0\0\0\14\0\1\0\0\0\2\0*C\0\0\0\15SELECT 1\0Z\0\0\0\5I"), true,
     "row (0x002a); SELECT 1"},
    {BYTES("E\0\0\0\25SERROR\0C42\0Mbad\0\0"), true, "ERROR: bad"},
    {BYTES("put caf\303\251\n"), false, "put caf??"},
    {BYTES("\27\3\3\0\2\377\376"), false, ""},
};

START_TEST(test_pieces)
{
    g_autoptr(GString) out = g_string_new(NULL);
    bool known = first_words(out, slice_of(pieces[_i].bytes, pieces[_i].size),
                             pieces[_i].to_opener);

    ck_assert_str_eq(out->str, pieces[_i].want);
    ck_assert(known == (out->len > 0));
    /* A piece may end anywhere. */
    for (size_t size = 0; size < pieces[_i].size; size++) {
        g_autofree void *cut = g_memdup2(pieces[_i].bytes, size);

        (void)first_words(out, slice_of(cut, size), pieces[_i].to_opener);
    }
    for (size_t i = 0; i < out->len; i++) {
        ck_assert(g_ascii_isprint(out->str[i]));
    }
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("first_words");
    TCase *words = tcase_create("words");
    SRunner *runner = srunner_create(suite);
    int failed;

    tcase_add_loop_test(words, test_pieces, 0, G_N_ELEMENTS(pieces));
    suite_add_tcase(suite, words);
    srunner_run_all(runner, CK_NORMAL);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
