/* SPDX-License-Identifier: Apache-2.0 */
/* A broker's files with damage at every byte, torn at every byte, and their
 * removal. */
#include <check.h>
#include <stdlib.h>

#include "nodes/broker/topics/journal_entry.h"
#include "nodes/broker/topics/range_tree.h"
#include "nodes/broker/topics/topic_starts.h"
#include "tests/helpers/broker_rig.h"

#define PUB   "1 publish topic=t body="
#define GROUP "3 subscribe body=t name=g count=99"

/* Returns byte @place of all files together, or NULL behind them. */
static uint8_t *
byte_at(const BrokerRig *rig, unsigned place)
{
    LADDER_EACH (node, rig->files) {
        const GByteArray *file = ladder_item(node);

        if (place < file->len) {
            return &file->data[place];
        }
        place -= file->len;
    }
    return NULL;
}

/* With _i 1, the damage is found by a start, and otherwise by a consumer. */
START_TEST(a_flipped_bit_costs_at_most_one_record)
{
    static const char *const messages[] = {"t@0 A", "t@1 B", "t@2 C",
                                           "t@3 D", "t@4 E", "t@5 F"};
    unsigned losses = 0;
    uint8_t *byte = NULL;

    for (unsigned place = 0; place == 0 || byte != NULL; place++) {
        BrokerRig *rig =
            broker_rig_new("durable=yes log_segment_size=512 cache_size=0");
        unsigned lost = 0;
        const char *said;

        broker_rig_do(rig,
                      GROUP "; 3 drop; " PUB "A; " PUB "B; " PUB "C; hold; " PUB
                            "D; " PUB "E; " PUB "F; release");
        ck_assert_int_ge(g_tree_nnodes(rig->files), 2);
        if ((byte = byte_at(rig, place)) != NULL) {
            *byte ^= (uint8_t)(1u << place % 8);
        }
        said = broker_rig_do(rig, _i == 1 ? "restart; " GROUP "; " PUB "G"
                                          : GROUP "; " PUB "G");
        for (unsigned i = 0; i < G_N_ELEMENTS(messages); i++) {
            lost += strstr(said, messages[i]) == NULL;
        }
        ck_assert_msg(
            lost <= 1 && strstr(said, "t@6 G") != NULL &&
                (strstr(said, "missed 1") != NULL) == lost &&
                (lost == 0 || strstr(rig->log->str, "damaged bytes") != NULL),
            "byte %u: %s\n%s", place, said, rig->log->str);
        losses += lost;
        broker_rig_free(rig);
    }
    ck_assert_uint_gt(losses, 300);
}
END_TEST

/* If C survived without B, a repeated B would look like a duplicate. */
START_TEST(a_torn_write_loses_nothing_that_is_repeated)
{
    bool inside = true;

    for (unsigned place = 0; inside; place++) {
        BrokerRig *rig = broker_rig_new("durable=yes");
        GByteArray *file;
        unsigned durable;

        broker_rig_do(rig, PUB "A");
        file = ladder_first(rig->files);
        durable = file->len;
        broker_rig_do(rig,
                      "hold; " PUB "B level=written; " PUB "C level=written");
        ck_assert_uint_gt(file->len, durable + 100);
        inside = durable + place < file->len;
        memset(file->data + durable + place, 0,
               MIN(8, file->len - durable - place));
        broker_rig_do(rig, "restart; restart; release; " PUB
                           "B sequence=2; " PUB "C");
        ck_assert_str_eq(broker_rig_do(rig, "restart; " GROUP " start=oldest"),
                         "3 t@0 A; 3 t@1 B; 3 t@2 C");
        ck_assert_ptr_null(strstr(rig->log->str, "damaged"));
        broker_rig_free(rig);
    }
}
END_TEST

/* B is damaged, and the mark behind it is lost. C shows that B was durable. */
START_TEST(damage_before_a_torn_write_frees_no_offset)
{
    BrokerRig *rig = broker_rig_new("durable=yes");
    GByteArray *file;
    unsigned mark;

    broker_rig_do(rig, PUB "A; " PUB "B");
    file = ladder_first(rig->files);
    mark = file->len - JOURNAL_ENTRY_HEADER;
    broker_rig_do(rig, "hold; " PUB "C level=written");
    memset(file->data + mark - 1, 0, 1 + JOURNAL_ENTRY_HEADER);
    broker_rig_do(rig, "restart; release; " PUB "C sequence=3");
    ck_assert_str_eq(broker_rig_do(rig, "restart; " GROUP " start=oldest"),
                     "3 t@0 A; 3 missed 1; 3 t@2 C");
    ck_assert_ptr_nonnull(strstr(rig->log->str, "damaged bytes"));
    broker_rig_free(rig);
}
END_TEST

/* Release f72ba251 ignored C in such a file, and gave B's offsets again. */
START_TEST(offsets_that_a_release_gave_again_stay_valid)
{
    BrokerRig *rig = broker_rig_new("durable=yes");
    GByteArray *file;
    unsigned mark;

    broker_rig_do(rig, PUB "A; " PUB "BBBB");
    file = ladder_first(rig->files);
    mark = file->len - JOURNAL_ENTRY_HEADER;
    broker_rig_do(rig, "hold; " PUB "C level=written");
    memset(file->data + mark - 1, 0, 1 + JOURNAL_ENTRY_HEADER);
    file->data[file->len - 1] ^= 1; /* hides C for one start */
    broker_rig_do(rig, "restart; " PUB "D level=written");
    file->data[file->len - 1] ^= 1;
    ck_assert_str_eq(broker_rig_do(rig, "restart; release; " GROUP
                                        " start=oldest; " PUB "E"),
                     "3 t@0 A; 3 t@1 D; 3 t@2 E; 1 synced 1");
    broker_rig_free(rig);
}
END_TEST

/* The consumer was done with all but C, and the log loses BCD. The bits of _i
 * say: the file is shortened, not damaged; the consumer's position is from a
 * start that wrote nothing; more starts follow than the log remembers. */
START_TEST(a_consumer_gets_offsets_that_are_given_again)
{
    BrokerRig *rig = broker_rig_new("durable=yes");
    GByteArray *file;
    unsigned kept;

    broker_rig_do(rig, "3 subscribe body=t; " PUB "A; restart; " PUB "a");
    file = ladder_item(g_tree_node_last(rig->files));
    kept = file->len;
    broker_rig_do(rig, _i & 2 ? PUB "BCD; restart" : PUB "BCD");
    broker_rig_do(rig, "3 subscribe body=t");
    memset(file->data + kept, 0, file->len - kept);
    g_byte_array_set_size(file, _i & 1 ? kept : file->len);
    broker_rig_do(rig, "restart; restart; " PUB "EFGH");
    for (unsigned i = 0; i < (_i & 4 ? TOPIC_STARTS_MAX : 1); i++) {
        broker_rig_do(rig, "restart; " PUB "x delay=9000");
    }
    ck_assert_str_eq(
        broker_rig_do(rig, "3 position topic=t floor=3 offset=4 count=1; "
                           "3 subscribe body=t"),
        _i & 4 ? "3 t@1 a; 3 t@2 EFGH" : "3 t@2 EFGH");
    ck_assert_str_eq(broker_rig_do(rig, "restart; 3 position topic=t floor=5; "
                                        "3 subscribe body=t"),
                     "3 t@5 H");
    broker_rig_free(rig);
}
END_TEST

/* No later entry says that the description in the only file was durable. */
START_TEST(a_flipped_bit_in_a_lone_description_costs_nothing)
{
    uint8_t *byte = NULL;

    for (unsigned place = 0; place == 0 || byte != NULL; place++) {
        BrokerRig *rig = broker_rig_new(
            "durable=yes log_segment_size=4096 retention_size=0");

        broker_rig_do(rig, GROUP
                      "; " PUB "AB; 3 settle tag=1 count=2; 3 drop; wait 200");
        ck_assert_int_eq(g_tree_nnodes(rig->files), 1);
        ck_assert_ptr_null(
            g_tree_lookup(rig->files, "broker-00000001-000000000001"));
        if ((byte = byte_at(rig, place)) != NULL) {
            *byte ^= (uint8_t)(1u << place % 8);
        }
        ck_assert_str_eq(
            broker_rig_do(rig, "restart; " PUB "a; restart; " GROUP),
            "1 synced 1; 3 t@2 a");
        broker_rig_free(rig);
    }
}
END_TEST

/* Older releases skip the number 0. With _i 1, a first file is unreadable. */
START_TEST(patterns_share_one_log)
{
    BrokerRig *rig = broker_rig_new("durable=yes");

    if (_i == 1) {
        GByteArray *file;

        broker_rig_do(rig, "3 subscribe body=c.* name=g");
        file = ladder_first(rig->files);
        memset(file->data, 0, file->len);
        broker_rig_do(rig, "restart");
    }
    broker_rig_do(rig, "3 subscribe body=a.*,b.> name=g; 3 drop; "
                       "4 delete topic=b.> name=g");
    ck_assert_int_eq(g_tree_nnodes(rig->files), 1 + _i);
    LADDER_EACH (node, rig->files) {
        ck_assert(g_str_has_prefix(g_tree_node_key(node), "broker-00000000-"));
    }
    broker_rig_do(rig, "restart");
    ck_assert_ptr_nonnull(strstr(broker_rig_metrics(rig), "\"a.*\",group=\"g"));
    ck_assert_ptr_null(strstr(broker_rig_metrics(rig), "b.>"));
    broker_rig_free(rig);
}
END_TEST

START_TEST(files_go_when_their_messages_are_acknowledged)
{
    BrokerRig *rig =
        broker_rig_new("topic.t.durable=yes routing=queue durable=no "
                       "when_full=spill buffer_size=1 "
                       "log_segment_size=512 cache_size=0 retention_size=0");
    const char *said;

    for (unsigned i = 0; i < 40; i++) {
        broker_rig_do(rig, PUB "A; 2 publish topic=u body=B; wait 50");
    }
    ck_assert_int_gt(g_tree_nnodes(rig->files), 12);
    said = broker_rig_do(rig, "3 subscribe body=*; wait 500");
    ck_assert_msg(strstr(said, "t@39 A") != NULL &&
                      strstr(said, "u@39 B") != NULL &&
                      strstr(said, "missed") == NULL,
                  "%s", said);
    ck_assert_int_eq(g_tree_nnodes(rig->files), 1);
    ck_assert_str_eq(broker_rig_do(rig, "restart; 3 subscribe body=*; " PUB
                                        "AC sequence=40"),
                     "1 DUPLICATE 1; 3 t@40 C; 1 synced 1");
    broker_rig_free(rig);
}
END_TEST

START_TEST(acknowledged_spills_free_a_full_disk)
{
    BrokerRig *rig = broker_rig_new(
        "routing=queue durable=no when_full=spill buffer_size=1");

    broker_rig_do(rig, PUB "A; " PUB "B; wait 50; full; " PUB "C; wait 500");
    ck_assert_int_gt(g_tree_nnodes(rig->files), 0);
    ck_assert_str_eq(broker_rig_do(rig, "3 subscribe body=t; wait 500"),
                     "3 t@0 A; 3 t@1 B; 3 t@2 C");
    ck_assert_int_eq(g_tree_nnodes(rig->files), 0);
    broker_rig_free(rig);
}
END_TEST

/* The record that deletes the group h is in a file that goes. */
START_TEST(a_delayed_message_keeps_only_its_own_file)
{
    BrokerRig *rig =
        broker_rig_new("durable=yes log_segment_size=512 retention_size=0");

    broker_rig_do(
        rig,
        "4 subscribe body=t name=h; 4 drop; 3 subscribe body=t name=g; " PUB
        "A delay=9000");
    for (unsigned i = 0; i < 80; i++) {
        broker_rig_do(rig,
                      i == 40 ? "4 delete topic=t name=h" : PUB "B; wait 50");
    }
    ck_assert_int_le(g_tree_nnodes(rig->files), 3);
    ck_assert_str_eq(
        broker_rig_do(rig, "restart; 4 delete topic=t name=h; " GROUP
                           "; wait 6000; " PUB "BC sequence=80"),
        "4 NOT_FOUND; 3 t@0 A; 1 DUPLICATE 1; 3 t@80 C; 1 synced 1");
    ck_assert_ptr_null(strstr(rig->log->str, "damage"));
    broker_rig_free(rig);
}
END_TEST

#define DURABLE "durable=yes"
#define PURGE   "9 purge topic=t"
#define DROP    "9 drop topic=t"

/* Settings, lines, the last lines and their packets, and the files left. */
/* clang-format off */
static const struct {
    const char *config, *before, *lines, *said;
    int files;
} removals[] = {
    {DURABLE, GROUP "; " PUB "AB; hold; " PUB "C", PURGE, "", 1},
    {DURABLE, GROUP "; 3 drop; " PUB "AB; hold; " PUB "C; " PURGE "; release",
     "restart; " PUB "CD sequence=3; " GROUP,
     "1 DUPLICATE 1; 1 synced 1; 3 t@3 D", 1},
    {DURABLE, PUB "AB; hold; " PURGE "; restart; release", GROUP, "", 1},
    {"routing=queue durable=no when_full=spill buffer_size=1", PUB "A; " PUB "B; wait 50",
     PURGE "; wait 500; " PUB "C; " GROUP, "9 OK; 1 received 1; 3 t@2 C", 0},
    {"routing=queue durable=no buffer_size=1", PUB "A; " PUB "B", PURGE "; " GROUP,
     "9 OK; 1 received 1; 1 resumed; 3 t@1 B", 0},
    {DURABLE, GROUP "; " PUB "A", DROP "; 9 drop topic=u",
     "9 IN_USE; 9 NOT_FOUND", 1},
    {DURABLE, "3 subscribe body=* name=g count=2; " PUB "ABC; hold; " PUB "D; "
     DROP "; 2 publish topic=t body=E", "release; wait 100; 3 settle tag=1 count=3",
     "1 synced 1; 9 OK; 9 resumed; 2 resumed; 3 t@0 E; 2 synced 1; "
     "3 settled 1", 2},
    {DURABLE, PUB "AB; " DROP, "restart; " DROP, "9 NOT_FOUND", 0},
    {DURABLE, PUB "AB; full; " PUB "C", DROP, "1 UNAVAILABLE; 9 OK", 0},
    {DURABLE, PUB "AB; 4 subscribe body=* start=oldest; 4 drop; " DROP "; "
     PUB "CDE", "4 position topic=t floor=2; 4 subscribe body=t",
     "4 t@0 CDE", 1},
};
/* clang-format on */

START_TEST(purges_and_deletes)
{
    BrokerRig *rig = broker_rig_new(removals[_i].config);

    broker_rig_do(rig, removals[_i].before);
    ck_assert_str_eq(broker_rig_do(rig, removals[_i].lines), removals[_i].said);
    ck_assert_int_eq(g_tree_nnodes(rig->files), removals[_i].files);
    broker_rig_free(rig);
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("broker_files");
    TCase *tests = tcase_create("broker_files");
    SRunner *runner;
    int failed;

    tcase_set_timeout(tests, 120);
    tcase_add_loop_test(tests, a_flipped_bit_costs_at_most_one_record, 0, 2);
    tcase_add_test(tests, a_torn_write_loses_nothing_that_is_repeated);
    tcase_add_test(tests, offsets_that_a_release_gave_again_stay_valid);
    tcase_add_loop_test(tests, a_consumer_gets_offsets_that_are_given_again, 0,
                        8);
    tcase_add_test(tests, damage_before_a_torn_write_frees_no_offset);
    tcase_add_test(tests, a_flipped_bit_in_a_lone_description_costs_nothing);
    tcase_add_loop_test(tests, patterns_share_one_log, 0, 2);
    tcase_add_test(tests, files_go_when_their_messages_are_acknowledged);
    tcase_add_test(tests, acknowledged_spills_free_a_full_disk);
    tcase_add_test(tests, a_delayed_message_keeps_only_its_own_file);
    tcase_add_loop_test(tests, purges_and_deletes, 0, G_N_ELEMENTS(removals));
    suite_add_tcase(suite, tests);
    runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
