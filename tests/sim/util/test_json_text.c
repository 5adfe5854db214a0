/* SPDX-License-Identifier: Apache-2.0 */
/* The layout and the escapes of --json. */
#include <check.h>

#include "sim/util/json_text.h"

/* Each is printed again as it is. */
static const char *const texts[] = {
    "[\n  -1,\n  0.5,\n  true,\n  null\n]",
    "[\n  {\n    \"z\" : [],\n    \"a\" : {}\n  }\n]",
    "[\n  {\n    \"\\\"\" : \"\\n\\u001f\\u009b/\xc3\xa9\"\n  }\n]",
};

START_TEST(same_text)
{
    g_autoptr(JsonNode) list = json_from_string(texts[_i], NULL);
    JsonArray *items = json_node_get_array(list);
    JsonBuilder *json = json_builder_begin_array(json_builder_new());
    g_autofree char *text = NULL;

    for (unsigned i = 0; i < json_array_get_length(items); i++) {
        json_builder_add_value(json, json_array_dup_element(items, i));
    }
    text = json_text(json_builder_end_array(json));
    ck_assert_str_eq(text, texts[_i]);
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("json_text");
    TCase *tests = tcase_create("print");
    SRunner *runner = srunner_create(suite);
    int failed;

    tcase_add_loop_test(tests, same_text, 0, G_N_ELEMENTS(texts));
    suite_add_tcase(suite, tests);
    srunner_run_all(runner, CK_ENV);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
