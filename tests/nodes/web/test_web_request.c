/* SPDX-License-Identifier: Apache-2.0 */
#include <check.h>

#include "nodes/web/web_request.h"

#define GET  "GET / HTTP/1.1\r\n"
#define POST "POST /a?b=c HTTP/1.1\r\nX:  y \r\nE:\r\n"

/* "%s" stands for so many letters. */
static const struct {
    const char *text;
    unsigned letters, status;
} cases[] = {
    {GET "\r\n", 0, 200},
    {GET, 0, 0},
    {POST "Content-Length: 3\r\n\r\nabc", 0, 200},
    {POST "Transfer-Encoding: chunked\r\n\r\n1\r\na\r\n2\r\nbc\r\n0\r\nT: "
          "1\r\n\r\n",
     0, 200},
    {POST "Content-Length: 4\r\n\r\n", 0, 413},
    {POST "Transfer-Encoding: chunked\r\n\r\n4\r\nabcd", 0, 413},
    {POST "Content-Length: 1\r\nTransfer-Encoding: chunked\r\n\r\n", 0, 400},
    {POST "Content-Length: 1\r\nContent-Length: 2\r\n\r\n", 0, 400},
    {POST "Content-Length : 1\r\n\r\n", 0, 400},
    {"hello\r\n", 0, 400},
    {"GET / HTTP/2.0\r\n\r\n", 0, 505},
    {"GET /%s HTTP/1.1\r\n\r\n", WEB_TARGET_MAX - 1, 200},
    {"GET /%s HTTP/1.1\r\n\r\n", WEB_TARGET_MAX, 414},
    {GET "A: %s\r\n\r\n", WEB_HEAD_MAX - 23, 200},
    {GET "A: %s\r\n\r\n", WEB_HEAD_MAX - 22, 431},
};

START_TEST(judges_a_request_in_any_pieces)
{
    g_autofree char *letters = g_strnfill(cases[_i].letters, 'a');
    g_autoptr(GString) text = g_string_new(cases[_i].text);

    g_string_replace(text, "%s", letters, 1);
    for (size_t piece = 1; piece < 100000; piece *= 7) {
        WebRequest *request = web_request_new(3);
        size_t used = 0;

        while (used < text->len && request->status == 0) {
            used += web_request_feed(
                request,
                slice_sub(slice_of(text->str, text->len), used, piece));
        }
        ck_assert_uint_eq(request->status, cases[_i].status);
        if (request->status == 200 && text->str[0] == 'P') {
            ck_assert_uint_eq(used, text->len);
            ck_assert_str_eq(request->path, "/a");
            ck_assert_str_eq(request->query, "b=c");
            ck_assert_str_eq(request->body->str, "abc");
            ck_assert_str_eq(web_request_header(request, "x"), "y");
            ck_assert_str_eq(web_request_header(request, "E"), "");
            ck_assert_ptr_null(web_request_header(request, "T"));
        }
        web_request_free(request);
    }
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("web_request");
    TCase *tcase = tcase_create("pieces");
    SRunner *runner = srunner_create(suite);
    int failed;

    tcase_add_loop_test(tcase, judges_a_request_in_any_pieces, 0,
                        G_N_ELEMENTS(cases));
    suite_add_tcase(suite, tcase);
    srunner_run_all(runner, CK_ENV);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
