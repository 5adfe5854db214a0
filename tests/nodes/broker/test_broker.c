/* SPDX-License-Identifier: Apache-2.0 */
/* The promises of seedbed-broker(7), one dialogue each. */
#include <check.h>
#include <stdlib.h>

#include "nodes/broker/broker_program.h"
#include "tests/helpers/broker_rig.h"

#define PUB   "1 publish topic=t body="
#define SUB   " subscribe body=t"
#define GROUP " subscribe body=t name=g count=9"

/* Settings; then lines of broker_rig.h, each with what the clients get. */
static const struct {
    const char *name, *config, *steps[9][2];
} dialogues[] = {
    {"fanout and groups",
     "",
     {{PUB "x; 3" SUB "; 4" GROUP "; 5" GROUP, "1 received 1"},
      {PUB "abcd", "1 received 4; 3 t@1 abcd; 4 t@1 ab; 5 t@3 cd"},
      {"4 drop", "5 t@1 ab #2"}}},
    {"a queue is durable by default",
     "topic.t.routing=queue",
     {{PUB "a; 1 publish topic=u body=b", "1 synced 1; 1 received 1"}}},
    {"a queue waits for its first group",
     "routing=queue durable=no retention_size=0",
     {{PUB "a; wait 100; 3" SUB "; 4" SUB, "1 received 1; 3 t@0 a"},
      {PUB "bc", "1 received 2; 4 t@1 b; 3 t@2 c"}}},
    {"patterns",
     "",
     {{"3 subscribe body=a.*; 4 subscribe body=a.>,*.b", ""},
      {"1 publish topic=a body=x", "1 received 1"},
      {"1 publish topic=a.b body=x", "1 received 1; 3 a.b@0 x; 4 a.b@0 x"},
      {"1 publish topic=a.b.c body=x", "1 received 1; 4 a.b.c@0 x"},
      {"5 subscribe body=a.>.b; 1 publish topic=a.* body=x",
       "5 INVALID; 1 INVALID 1"}}},
    {"patterns that overlap",
     "",
     {{"3 subscribe body=a.*,*.b,>,a.>,>; 4 subscribe body=a.*.c,a.b.*.d", ""},
      {"1 publish topic=a.b body=x", "1 received 1; 3 a.b@0 x"},
      {"3 drop; 1 publish topic=a.b.c body=x", "1 received 1; 4 a.b.c@0 x"}}},
    {"topics take turns",
     "routing=queue durable=no",
     {{PUB "ab; 1 publish topic=u body=xy; 3 subscribe body=* count=1",
       "1 received 2; 1 received 2; 3 t@0 a"},
      {"3 settle tag=1 count=1; 3 settle tag=2 count=1",
       "3 settled 1; 3 t@1 b; 3 settled 1; 3 u@0 x"}}},
    {"the most exact setting counts",
     "topic.a.b.durable=yes topic.a.*.durable=no topic.>.durable=yes",
     {{"1 publish topic=a.b body=x; 1 publish topic=a.c body=x; " PUB "x",
       "1 synced 1; 1 received 1; 1 synced 1"}}},
    {"a topic that is made while its group is away",
     "",
     {{"3" GROUP "; 3 drop; 1 publish topic=u body=x", "1 received 1"},
      {"3 subscribe body=* name=g start=new; 4 subscribe body=* name=h",
       "3 u@0 x"}}},
    {"a pattern remembers its group",
     "retention_size=0",
     {{"3 subscribe body=a.*,*.b name=g; 3 drop; 1 publish topic=a.b body=x",
       "1 received 1"},
      {"wait 99000; 3 subscribe body=a.* name=g", "1 UNAVAILABLE; 3 a.b@0 x"}}},
    {"a durable pattern remembers its group",
     "topic.*.b.durable=yes retention_size=0",
     {{"hold; 3 subscribe body=a.> name=g; restart; 1 publish topic=a.b body=x",
       ""},
      {"release; restart; 1 publish topic=a.c body=y; wait 500",
       "1 synced 1; 1 received 1"},
      {"4 subscribe body=dead.>,> name=h start=oldest; 4 drop",
       "4 a.c@0 y; 4 a.b@0 x"},
      {"3 subscribe body=a.> name=g", "3 a.b@0 x; 3 a.c@0 y"},
      {"4 subscribe body=(patterns)", "4 INVALID"}}},
    {"deleting the group of a pattern",
     "durable=yes",
     {{"3 subscribe body=* name=g; 4 delete topic=* name=g", "4 IN_USE"},
      {"3 drop; 4 delete topic=* name=g; restart; " PUB "a",
       "4 OK; 1 synced 1"},
      {"4 delete topic=* name=g; 3 subscribe body=* name=g; 3 drop",
       "4 NOT_FOUND"},
      {"1 publish topic=u body=x; 4 delete topic=* name=g", "1 synced 1; 4 OK"},
      {"4 delete topic=u name=g; 3 subscribe body=* name=g; 3 drop",
       "4 NOT_FOUND"},
      {"4 delete topic=t name=g; restart; 1 publish topic=v body=x",
       "4 OK; 1 synced 1"},
      {"4 delete topic=v name=g; 4 delete topic=u name=g",
       "4 NOT_FOUND; 4 OK"}}},
    {"levels",
     "durable=yes",
     {{"3" SUB "; hold; " PUB "a level=received", "1 received 1"},
      {"release; hold; " PUB "b level=written; " PUB "c", "3 t@0 a"},
      {"release", "3 t@1 b; 1 written 1; 3 t@2 c; 1 synced 1"},
      {"hold; " PUB "d level=written", "1 written 1"},
      {PUB "e level=majority", "1 UNSUPPORTED 1"}}},
    {"duplicates",
     "durable=yes dedup_window=1s",
     {{"hold; " PUB "ab; 1 drop; " PUB "ab sequence=1", ""},
      {"release; wait 900; restart; wait 900; " PUB "abc sequence=1",
       "1 DUPLICATE 2; 1 DUPLICATE 2; 1 synced 1"},
      {"wait 1000; " PUB "c sequence=3", "1 DUPLICATE 1"},
      {"wait 1100; " PUB "c sequence=3", "1 synced 1"}}},
    {"a refusal must be read first",
     "routing=queue durable=no buffer_size=2 when_full=reject",
     {{PUB "abc", "1 received 2; 1 FULL 1"},
      {"3" SUB "; " PUB "d", "3 t@0 ab"},
      {PUB "d sequence=4 round=1", "1 received 1; 3 t@2 d"}}},
    {"block, and reload",
     "routing=queue durable=no buffer_size=2",
     {{PUB "abcd", "1 received 2; 1 paused"},
      {"config routing=queue durable=no buffer_size=3; wait 40000",
       "1 received 1"},
      {"3" SUB, "3 t@0 ab; 3 t@2 c; 1 received 1; 1 resumed; 3 t@3 d"}}},
    {"drop_oldest",
     "durable=yes buffer_size=3 when_full=drop_oldest",
     {{"3" GROUP "; 3 drop; " PUB "abc; " PUB "de", "1 synced 3; 1 synced 2"},
      {"3" GROUP, "3 missed 2; 3 t@2 c; 3 t@3 de"}}},
    {"a slow consumer",
     "buffer_size=2",
     {{"3" SUB " count=1; " PUB "ab; 4" SUB, "1 received 2; 3 t@0 a"},
      {PUB "c; wait 1900", "1 paused"},
      {"wait 200", "1 received 1; 1 resumed; 4 t@2 c"},
      {PUB "d", "3 missed 1; 1 received 1; 4 t@3 d"}}},
    {"priorities and times",
     "routing=queue durable=no",
     {{PUB "a delay=70; " PUB "b time=30; " PUB "c; " PUB "d priority=9",
       "1 received 1; 1 received 1; 1 received 1; 1 received 1"},
      {"3" SUB "; wait 29", "3 t@3 d; 3 t@2 c"},
      {"wait 40", "3 t@1 b"},
      {"wait 1", "3 t@0 a"}}},
    {"failures survive a restart",
     "durable=yes max_deliveries=2",
     {{"3" GROUP "; " PUB "abc", "3 t@0 abc; 1 synced 3"},
      {"3 settle tag=2 count=1 action=nack delay=500; 3 settle tag=1 count=3",
       "3 settled 1; 3 settled 2"},
      {"restart; 3" GROUP "; wait 499", ""},
      {"wait 1; 3 settle tag=1 count=1 action=nack; wait 100",
       "3 t@1 b #2; 3 settled 1"},
      {"restart; 3" GROUP "; 4 subscribe body=>; 5 subscribe body=dead.>",
       "5 dead.t.g@0 b"}}},
    {"only the oldest is guilty",
     "max_deliveries=1 ack_timeout=1s",
     {{"3" GROUP "; 5 subscribe body=dead.>; " PUB "abc",
       "1 received 3; 3 t@0 abc"},
      {"wait 900; 3 settle tag=1 count=1; wait 900", "3 settled 1"},
      {"3 settle tag=2 count=1 action=touch; wait 900", "3 settled 1"},
      {"wait 200", "3 expired 3; 5 dead.t.g@0 b"},
      {"3 credit size=999", ""},
      {"3 resume tag=3", "3 t@2 c"}}},
    {"after a time-out, a last delivery goes out alone",
     "max_deliveries=2 ack_timeout=1s",
     {{"3" GROUP "; " PUB "abc; wait 1100; 3 resume tag=3",
       "1 received 3; 3 t@0 abc; 3 expired 3; 3 t@0 a #2"},
      {"3 settle tag=4 count=1", "3 settled 1; 3 t@1 bc"}}},
    {"after a crash, last deliveries go out alone",
     "max_deliveries=2",
     {{"3" GROUP "; 5 subscribe body=dead.>; " PUB "abc; 3 drop; " PUB "de",
       "1 received 3; 3 t@0 abc; 1 received 2"},
      {"3" GROUP, "3 t@0 a #2"},
      {"3 settle tag=1 count=1", "3 settled 1; 3 t@1 b #2"},
      {"3 drop; 3" GROUP, "5 dead.t.g@0 b; 3 t@2 c #2"},
      {"3 settle tag=1 count=1", "3 settled 1; 3 t@3 de"}}},
    {"a crash with several last deliveries blames none",
     "max_deliveries=1",
     {{"3" GROUP "; 5 subscribe body=dead.>; " PUB "ab; 3 drop; 3" GROUP,
       "1 received 2; 3 t@0 ab; 3 t@0 a"}}},
    {"a message that the consumer has passed over holds up no other",
     "max_deliveries=2 ack_timeout=1s",
     {{"3" GROUP "; " PUB "abc; 3 settle tag=2 count=1; wait 1100",
       "1 received 3; 3 t@0 abc; 3 settled 1; 3 expired 3"},
      {"3 resume tag=3", "3 t@0 a #2; 3 t@2 c"}}},
    {"a busy consumer fails only once",
     "ack_timeout=1s",
     {{"3" GROUP "; " PUB "ab; wait 500; " PUB "c",
       "1 received 2; 3 t@0 ab; 1 received 1; 3 t@2 c"},
      {"wait 5000; 3 resume tag=2", "3 expired 2; 3 expired 3"},
      {"3 resume tag=3", "3 t@0 a #2; 3 t@1 b; 3 t@2 c"}}},
    {"unseen messages have not failed",
     "",
     {{"3" GROUP "; " PUB "abc; 3 bye tag=1", "1 received 3; 3 t@0 abc"},
      {"4" GROUP, "4 t@0 a #2; 4 t@1 bc"}}},
    {"replay",
     "",
     {{PUB "ab; wait 100; " PUB "c", "1 received 2; 1 received 1"},
      {"3" SUB " start=offset offset=1; 4" SUB " start=time time=50",
       "3 t@1 b; 3 t@2 c; 4 t@2 c"},
      {"5" SUB " start=offset offset=4", "5 NOT_FOUND"},
      {"5" SUB " start=time time=99000", "5 NOT_FOUND"}}},
    {"retention",
     "retention_age=1s",
     {{"3" GROUP "; " PUB "a; " PUB "b; 3 settle tag=2 count=1; wait 2000",
       "1 received 1; 3 t@0 a; 1 received 1; 3 t@1 b; 3 settled 1"},
      {"4" SUB " start=oldest", "4 t@0 a; 4 missed 1"},
      {"4 delete topic=t name=g; 3 drop; 4 delete topic=t name=g",
       "4 IN_USE; 4 OK"},
      {"5" SUB " start=offset", "5 missed 1; 5 missed 1"}}},
    {"a full disk",
     "topic.t.durable=yes",
     {{PUB "a; full; " PUB "b; wait 1000", "1 synced 1"},
      {"2 publish topic=u body=x; 2 publish topic=t body=y",
       "2 received 1; 2 DISK 1"},
      {"free; wait 300", "1 synced 1"},
      {"restart; 3" SUB " start=oldest", "3 t@0 a; 3 t@1 b"}}},
    {"limits",
     "max_connections=2 max_topics=1 max_groups=1 connection_timeout=1s",
     {{"3" GROUP "; 4" SUB " name=h; 1 publish topic=u body=x; 4 ping",
       "4 NOT_FOUND; 1 NOT_FOUND 1; 4 LIMIT"},
      {"wait 900; 4 hello producer=1; wait 200", "1 FENCED; 3 UNAVAILABLE"}}},
    {"an idle topic makes room",
     "max_topics=2 topic.q.routing=queue durable=no",
     {{"1 publish topic=q body=x; " PUB "a; wait 9000; 3 subscribe body=u",
       "1 received 1; 1 received 1; 3 NOT_FOUND"},
      {"wait 2000; 3 subscribe body=u; 4 subscribe body=v; 5 subscribe body=q",
       "4 NOT_FOUND; 5 q@0 x"}}},
    {"a refused message drops nothing",
     "routing=queue durable=no buffer_size=2 when_full=drop_oldest",
     {{PUB "ab; config routing=queue durable=no buffer_size=2 "
           "when_full=drop_oldest "
           "validation=performance",
       "1 received 2"},
      {PUB "cd; 3" SUB, "1 INVALID 1; 3 t@0 ab"}}},
    {"delayed messages make no consumer slow",
     "buffer_size=2",
     {{"3" SUB "; " PUB "ab delay=5000; 4" SUB "; " PUB "c; wait 4900",
       "1 received 2; 1 paused"}}},
    {"a wildcard keeps only topics with a backlog",
     "max_topics=1",
     {{"3 subscribe body=> count=9; " PUB "a; wait 11000; 4 subscribe body=u",
       "1 received 1; 3 t@0 a; 4 NOT_FOUND"},
      {"3 settle tag=1 count=1; 4 subscribe body=u", "3 settled 1; 3 forget t"},
      {"wait 11000; 5" SUB, "5 NOT_FOUND"}}},
    {"an unused topic ends under a wildcard",
     "connection_timeout=1h dedup_window=1s retention_size=0",
     {{"3 subscribe body=>; " PUB "a; wait 59000", "1 received 1; 3 t@0 a"},
      {"wait 3000; " PUB "b", "3 forget t; 1 received 1; 3 t@0 b"}}},
    {"a private group resumes with its ranges",
     "durable=yes",
     {{"3" SUB "; " PUB "abcde; restart", "3 t@0 abcde; 1 synced 5"},
      {"3 position topic=t offset=1 count=2; 3 position topic=t offset=4 "
       "count=99; 3" SUB,
       "3 t@0 a; 3 t@3 d"},
      {PUB "f", "3 t@5 f; 1 synced 1"}}},
    {"acknowledged messages are not missed",
     "retention_size=0",
     {{"3" SUB "; " PUB "abcde; 3 drop", "1 received 5; 3 t@0 abcde"},
      {"3 position topic=t offset=1 count=3; 3 position topic=t offset=1 "
       "count=3; 3" SUB,
       "3 missed 2"}}},
    {"a watcher is not the first group of a queue",
     "routing=queue durable=no retention_size=0 buffer_size=2 when_full=reject",
     {{PUB "a; 3" SUB " watch=1; " PUB "b",
       "1 received 1; 1 received 1; 3 t@1 b"},
      {"wait 500; " PUB "c; 4" SUB, "1 FULL 1; 4 t@0 a; 4 t@1 b"},
      {"5" GROUP " watch=1", "5 INVALID"}}},
    {"a stalled watcher does not block",
     "buffer_size=2",
     {{"3" SUB " watch=1 count=1; " PUB "ab", "1 received 2; 3 t@0 a"},
      {PUB "c", "1 received 1"}}},
    {"a watcher makes nobody slow, and no dead letters",
     "buffer_size=2 max_deliveries=1",
     {{"3" SUB " count=1; 4" SUB
       " watch=1 count=9; 5 subscribe body=dead.>; " PUB "ab",
       "1 received 2; 3 t@0 a; 4 t@0 ab"},
      {"4 settle tag=1 count=1 action=nack", "4 settled 1; 4 t@0 a #2"},
      {"4 settle tag=1 count=3 action=reject; " PUB "c; wait 3000",
       "4 settled 2; 1 paused"}}},
    {"a group that was away is told what it has missed",
     "retention_size=0",
     {{"3" GROUP "; 3 drop; 1 publish topic=u body=x", "1 received 1"},
      {"3 subscribe body=* name=g; 4" GROUP " start=offset offset=9",
       "3 missed 1"}}},
    {"a new group gets nothing that retention is removing",
     "durable=yes retention_size=0",
     {{"3" GROUP "; " PUB "a; " PUB "b; 3 settle tag=2 count=1",
       "3 t@0 a; 1 synced 1; 3 t@1 b; 1 synced 1; 3 settled 1"},
      {"hold; wait 60; 4" SUB " start=oldest count=9; release",
       "4 t@0 a; 4 missed 1"}}},
    {"retention goes on after the clock was ahead",
     "durable=yes retention_age=1s",
     {{"clock 9000; " PUB "a; clock 0; wait 100; " PUB "b; restart; wait 800",
       "1 synced 1; 1 synced 1"},
      {PUB "c; 3" SUB " start=time time=500", "1 synced 1; 3 t@2 c"},
      {"wait 500; 4" SUB " start=oldest", "4 t@2 c"}}},
    {"duplicates after the clock was ahead",
     "durable=yes dedup_window=1s",
     {{"clock 9000; " PUB "a; wait 1100; 2 publish topic=t body=x; clock 0",
       "1 synced 1; 2 synced 1"},
      {"wait 500; " PUB "b; wait 900; " PUB "b sequence=2",
       "1 synced 1; 1 DUPLICATE 1"},
      {"2 publish topic=t body=x sequence=1", "2 DUPLICATE 1"},
      {"wait 2000; 2 publish topic=t body=x sequence=1", "2 synced 1"}}},
    {"stop",
     "",
     {{"3" SUB " count=1; " PUB "ab; stop; " PUB "c", "1 received 2; 3 t@0 a"},
      {"3 settle tag=1 count=1; wait 1900", "3 settled 1; 3 t@1 b"},
      {"wait 200", "1 UNAVAILABLE; 3 UNAVAILABLE; 0 stopped"}}},
};

START_TEST(keeps_its_promises)
{
    BrokerRig *rig = broker_rig_new(dialogues[_i].config);

    for (unsigned i = 0; dialogues[_i].steps[i][0] != NULL; i++) {
        const char *const *step = dialogues[_i].steps[i];
        const char *said = broker_rig_do(rig, step[0]);

        ck_assert_msg(strcmp(said, step[1]) == 0,
                      "%s: after \"%s\": found \"%s\", expected \"%s\"",
                      dialogues[_i].name, step[0], said, step[1]);
    }
    broker_rig_free(rig);
}
END_TEST

START_TEST(sends_a_batch_from_the_block_that_it_came_in)
{
    BrokerRig *rig = broker_rig_new(_i == 0 ? "" : "durable=yes");

    broker_rig_do(rig, "3" SUB "; " PUB "abcdefgh");
    ck_assert_ptr_eq(rig->delivered.owner, rig->sent);
    ck_assert_uint_eq(rig->delivered.size, 40);
    ck_assert_ptr_eq(rig->delivered.data + 40,
                     rig->sent->data + rig->sent->size);
    broker_rig_free(rig);
}
END_TEST

/* A tick visits only some of the quiet topics. */
START_TEST(keeps_time_among_many_topics)
{
    BrokerRig *rig = broker_rig_new("retention_age=1s");

    for (unsigned i = 0; i < 900; i++) {
        g_autofree char *line =
            g_strdup_printf("1 publish topic=n%u body=x", i);

        broker_rig_do(rig, line);
    }
    ck_assert_str_eq(
        broker_rig_do(rig, "3" SUB "; " PUB "a delay=222; wait 222"),
        "1 received 1; 3 t@0 a");
    broker_rig_do(rig, "wait 1600; 4 subscribe body=* start=oldest");
    ck_assert_ptr_null(strchr(rig->said->str, '@'));
    broker_rig_free(rig);
}
END_TEST

START_TEST(counts_the_memory_of_groups_with_members)
{
    BrokerRig *rig = broker_rig_new("");

    broker_rig_do(rig, "3" GROUP "; 3 drop; 4" SUB "; " PUB "a delay=5; " PUB
                       "b delay=9");
    /* One producer, two batches of 5 bytes, and two runs of client 4. */
    ck_assert_ptr_nonnull(
        strstr(broker_rig_metrics(rig), "\nseedbed_broker_memory_bytes 970\n"));
    broker_rig_free(rig);
}
END_TEST

static uint64_t
metric(BrokerRig *rig, const char *name)
{
    g_autofree char *start = g_strdup_printf("\nseedbed_broker_%s ", name);
    const char *line = strstr(broker_rig_metrics(rig), start);

    ck_assert_msg(line != NULL, "there is no metric %s", name);
    return g_ascii_strtoull(line + strlen(start), NULL, 10);
}

START_TEST(shows_what_piles_up)
{
    BrokerRig *rig = broker_rig_new("durable=yes routing=queue "
                                    "log_segment_size=512 retention_size=0");
    uint64_t size = 0;

    broker_rig_do(rig, "1 publish topic=u body=xyz; 3" GROUP "; " PUB
                       "ab; 3 settle tag=1 count=2 action=reject");
    for (unsigned i = 0; i < 20; i++) {
        broker_rig_do(rig, PUB "c delay=99000; wait 50");
    }
    for (GTreeNode *at = g_tree_node_first(rig->files); at != NULL;
         at = g_tree_node_next(at)) {
        size += ((const GByteArray *)g_tree_node_value(at))->len;
    }
    ck_assert_uint_eq(metric(rig, "disk_bytes"), size);
    ck_assert_int_eq((int)metric(rig, "files"), g_tree_nnodes(rig->files));
    ck_assert_uint_gt(metric(rig, "topic_files{topic=\"t\"}"), 2);
    ck_assert_uint_eq(metric(rig, "topic_backlog{topic=\"t\"}"), 20);
    ck_assert_uint_eq(metric(rig, "topic_backlog{topic=\"u\"}"), 3);
    ck_assert_uint_eq(metric(rig, "dead_letters"), 2);
    broker_rig_free(rig);
}
END_TEST

START_TEST(a_deleted_group_leaves_a_trace)
{
    BrokerRig *rig = broker_rig_new("durable=yes");

    broker_rig_do(rig, "3 subscribe body=* name=g; 3 drop; " PUB "abc");
    ck_assert_uint_eq(metric(rig, "pattern_group{pattern=\"*\",group=\"g\"}"),
                      1);
    ck_assert_uint_eq(metric(rig, "topics"), 1);
    broker_rig_do(rig, "4 hello name=admin; 4 delete topic=t name=g");
    ck_assert_msg(strstr(rig->log->str,
                         "(admin) deleted the group g with a backlog of 3\n"),
                  "%s", rig->log->str);
    ck_assert_uint_eq(metric(rig, "topic_discarded_total{topic=\"t\"}"), 3);
    broker_rig_free(rig);
}
END_TEST

START_TEST(writes_many_metrics_in_pieces)
{
    BrokerRig *rig = broker_rig_new("");
    g_auto(GStrv) lines = NULL;
    const char *page, *family = "";
    int topics = 0;

    for (unsigned i = 0; i < 900; i++) {
        g_autofree char *line =
            g_strdup_printf("1 publish topic=n%u body=x", i);

        broker_rig_do(rig, line);
    }
    rig->steps = 0;
    page = broker_rig_metrics(rig);
    ck_assert_uint_gt(rig->steps, 6);
    ck_assert_uint_eq(
        g_ascii_strtoull(strstr(page, "Content-Length: ") + 16, NULL, 10),
        strlen(strstr(page, "\r\n\r\n") + 4));
    lines = g_strsplit_set(strstr(page, "# HELP"), "\n", -1);
    for (char **line = lines; **line != '\0'; line++) {
        if (g_str_has_prefix(*line, "# TYPE ")) {
            *strrchr(*line, ' ') = '\0';
            family = *line + strlen("# TYPE ");
        } else if (**line != '#' && !g_str_has_prefix(*line, family)) {
            ck_abort_msg("%s stands under %s", *line, family);
        }
        topics += g_str_has_prefix(*line, "seedbed_broker_topic_durable{");
    }
    ck_assert_int_eq(topics, 900);
    broker_rig_free(rig);
}
END_TEST

/* In each case, the broker has to send or store something for each topic. */
static const char *const long_work[][2] = {
    {"3 subscribe body=>,*.n start=oldest", "3 n999.n@0 x"},
    {"3 subscribe body=> name=g start=oldest; restart; 3 subscribe body=> "
     "start=oldest",
     "3 n999.n@0 x"},
    {"3 subscribe body=> name=g; 3 drop; 4 delete topic=> name=g; "
     "5 subscribe body=n999.n name=g start=oldest",
     "5 n999.n@0 x"},
};

START_TEST(does_long_work_in_pieces)
{
    BrokerRig *rig = broker_rig_new("durable=yes max_topics=9999");

    for (unsigned i = 0; i < 5000; i++) {
        g_autofree char *line =
            g_strdup_printf("1 publish topic=n%u.n body=x", i);

        broker_rig_do(rig, line);
    }
    ck_assert_ptr_nonnull(
        strstr(broker_rig_do(rig, long_work[_i][0]), long_work[_i][1]));
    /* The positions and SUBSCRIBED leave together. */
    ck_assert_uint_lt(rig->most_effects, 14000);
    broker_rig_free(rig);
}
END_TEST

/* A preparation; the long work; a request that follows at once, and what the
 * clients get then. */
static const char *const unfinished[][4] = {
    {"", "config routing=queue max_topics=9999",
     "1 publish topic=n999.n body=x; 3 subscribe body=n999.n", "3 n999.n@0 x"},
    {"", "3 subscribe body=*.a,*.b,*.c,n999.n,o.* start=oldest",
     "1 publish topic=a.b body=y", "3 a.b@0 y"},
    {"", "4 delete topic=*.m name=g", "", "4 NOT_FOUND"},
    {"3 subscribe body=> name=g start=oldest count=9999", "3 drop",
     "4 subscribe body=n999.n name=g", "4 n999.n@0 x #2"},
    {"3 subscribe body=> name=g", "3 drop", "4 delete topic=n999.n name=g",
     "4 OK"},
    {"3 subscribe body=> start=oldest count=9999", "3 drop", "restart", ""},
    {"3 subscribe body=>; 4 subscribe body=>", "3 drop; 4 drop", "stop",
     "0 stopped"},
    {"3 subscribe body=> name=g; 4 subscribe body=>", "3 drop",
     "wait 70000; 1 publish topic=z body=x", "1 received 1"},
};

START_TEST(serves_between_the_pieces)
{
    BrokerRig *rig = broker_rig_new("max_topics=9999");
    g_autoptr(GString) said = g_string_new(NULL);

    for (unsigned i = 0; i < 5000; i++) {
        g_autofree char *line =
            g_strdup_printf("1 publish topic=n%u.n body=x", i);

        broker_rig_do(rig, line);
    }
    broker_rig_do(rig, "wait 60");
    broker_rig_do(rig, unfinished[_i][0]);
    rig->interrupts = true;
    rig->most_effects = 0;
    g_string_append(said, broker_rig_do(rig, unfinished[_i][1]));
    ck_assert_uint_ne(rig->instant_id, 0);
    ck_assert_uint_lt(rig->most_effects, 3000);
    rig->interrupts = false;
    g_string_append(said, broker_rig_do(rig, unfinished[_i][2]));
    g_string_append(said, broker_rig_do(rig, "wait 60"));
    ck_assert_ptr_nonnull(strstr(said->str, unfinished[_i][3]));
    broker_rig_free(rig);
}
END_TEST

START_TEST(frees_many_messages_in_pieces)
{
    BrokerRig *rig = broker_rig_new("max_topics=1 retention_size=1GiB");

    for (unsigned i = 0; i < 10000; i++) {
        broker_rig_do(rig, PUB "a");
    }
    broker_rig_do(rig, "wait 11000");
    rig->interrupts = true;
    ck_assert_str_eq(broker_rig_do(rig, "3 subscribe body=u"), "");
    ck_assert_uint_ne(rig->instant_id, 0);
    ck_assert_uint_eq(metric(rig, "memory_bytes"), 0);
    broker_rig_free(rig);
}
END_TEST

/* The first piece of a reload names the topics; the last counts the rest. */
START_TEST(a_long_reload_tells_what_it_kept)
{
    BrokerRig *rig = broker_rig_new("max_topics=9999");

    for (unsigned i = 0; i < 3000; i++) {
        g_autofree char *line =
            g_strdup_printf("1 publish topic=n%u body=x", i);

        broker_rig_do(rig, line);
    }
    broker_rig_do(rig, "config topic.n998.durable=yes topic.n999.durable=yes");
    ck_assert_ptr_nonnull(strstr(rig->log->str, "only after a restart: 2\n"));
    broker_rig_free(rig);
}
END_TEST

/* With _i 1, there are too many groups for one piece of work. */
START_TEST(a_reload_makes_the_groups_of_patterns_durable)
{
    BrokerRig *rig = broker_rig_new("max_topics=9999");

    for (unsigned i = 0; i < (_i == 1 ? 2000 : 0); i++) {
        g_autofree char *line = g_strdup_printf(
            "3 subscribe body=p.%u.* name=g%u; 3 drop", i / 7, i % 7);

        broker_rig_do(rig, line);
    }
    broker_rig_do(rig, "3 subscribe body=p.>,q.> name=g; 3 drop");
    rig->interrupts = true;
    broker_rig_do(rig, "config max_topics=9999 topic.p.>.durable=yes");
    ck_assert_int_eq(rig->instant_id != 0, _i);
    rig->interrupts = false;
    broker_rig_do(rig, "wait 60; restart; 1 publish topic=p.a body=x");
    ck_assert_str_eq(broker_rig_do(rig, "3 subscribe body=p.> name=g"),
                     "3 p.a@0 x");
    ck_assert_str_eq(broker_rig_do(rig, "4 delete topic=q.> name=g"),
                     "4 NOT_FOUND");
    for (unsigned i = 0; i < (_i == 1 ? 2000 : 0); i++) {
        g_autofree char *line =
            g_strdup_printf("4 delete topic=p.%u.* name=g%u", i / 7, i % 7);

        ck_assert_str_eq(broker_rig_do(rig, line), "4 OK");
    }
    broker_rig_free(rig);
}
END_TEST

/* With _i 1, the last line is wrong. With _i 2, a short reload overtakes. */
START_TEST(reads_many_settings_in_pieces)
{
    BrokerRig *rig = broker_rig_new("");
    g_autoptr(GString) line = g_string_new("config topic.t.durable=yes");

    for (unsigned i = 0; i < 3000; i++) {
        g_string_append_printf(line, " topic.n%u.routing=queue", i);
    }
    g_string_append(line, _i == 1 ? " topic.n7.routing=queue" : "");
    rig->interrupts = true;
    broker_rig_do(rig, line->str);
    ck_assert_uint_ne(rig->instant_id, 0);
    broker_rig_do(rig, _i == 2 ? "config routing=queue durable=no" : "");
    rig->interrupts = false;
    ck_assert_str_eq(broker_rig_do(rig, PUB "a"),
                     _i == 0 ? "1 synced 1" : "1 received 1");
    broker_rig_free(rig);
}
END_TEST

/* If each packet cost work for all consumers, the broker would need more steps
 * to get it done. With _i 1, they share a group. */
START_TEST(a_packet_concerns_only_its_consumer)
{
    BrokerRig *rig = broker_rig_new("");

    for (unsigned client = 3; client < BROKER_RIG_CLIENTS; client++) {
        broker_rig_send(rig, client,
                        &(BrokerPacket){.kind = BROKER_SUBSCRIBE,
                                        .name = slice_text(_i == 1 ? "g" : ""),
                                        .body = slice_text("t"),
                                        .count = 1});
    }
    ck_assert_uint_lt(rig->steps, 3 * BROKER_RIG_CLIENTS + 20);
    for (unsigned i = 0; i < (_i == 1 ? 2 * BROKER_RIG_CLIENTS : 2); i++) {
        broker_rig_do(rig, PUB "a");
    }
    rig->steps = 0;
    for (unsigned client = 3; client < BROKER_RIG_CLIENTS; client++) {
        g_string_truncate(rig->said, 0);
        broker_rig_send(
            rig, client,
            &(BrokerPacket){.kind = BROKER_SETTLE, .tag = 1, .count = 1});
        ck_assert_ptr_nonnull(strstr(rig->said->str, " t@"));
    }
    ck_assert_uint_lt(rig->steps, BROKER_RIG_CLIENTS + 20);
    rig->packets = 0;
    broker_rig_do(rig, "wait 60");
    ck_assert_uint_lt(rig->packets, 100);
    broker_rig_free(rig);
}
END_TEST

START_TEST(a_large_backlog_keeps_its_priorities)
{
    BrokerRig *rig = broker_rig_new("routing=queue durable=no");

    for (unsigned i = 0; i < 20000; i++) {
        broker_rig_do(rig, PUB "a");
    }
    broker_rig_do(rig, PUB "b priority=9");
    rig->steps = 0;
    ck_assert(g_str_has_prefix(broker_rig_do(rig, "3" SUB), "3 t@20000 b; "));
    ck_assert_ptr_nonnull(strstr(rig->said->str, "t@19999 a"));
    ck_assert_uint_lt(rig->most_effects, 9000);
    broker_rig_free(rig);
}
END_TEST

static const char *const waits[][2] = {
    {"3" GROUP "; " PUB "abc", "1 waits: the topic t is full"},
    {"full; " PUB "b", "1 waits: cannot write the topic t"},
    {"full; 3" GROUP, "3 waits: cannot write the topic t"},
};

START_TEST(says_why_a_client_waits)
{
    BrokerRig *rig = broker_rig_new("durable=yes buffer_size=2");

    broker_rig_do(rig, PUB "a");
    broker_rig_do(rig, waits[_i][0]);
    broker_rig_do(rig, "wait 300");
    ck_assert_msg(strstr(rig->log->str, waits[_i][1]), "%s", rig->log->str);
    broker_rig_free(rig);
}
END_TEST

static const char *const mistakes[][2] = {
    {"topic.t.routing=ring", "topic.t.routing: found \"ring\""},
    {"topic.t.max_topics=1",
     "topic.t.max_topics: found an unknown key for a topic"},
    {"topic.durable=yes", "topic.durable: expected topic.NAME.KEY"},
    {"topic.a..b.durable=yes", "topic.a..b.durable: expected a topic"},
    {"buffersize=1", "buffersize: found an unknown key"},
};

START_TEST(names_a_wrong_setting)
{
    NodeSetup setup = {.self = 1, .node_count = 1, .config = mistakes[_i][0]};
    char error[256];

    ck_assert_ptr_null(broker_program.make(&setup, error, sizeof error));
    ck_assert_msg(g_str_has_prefix(error, mistakes[_i][1]), "%s", error);
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("broker");
    TCase *tests = tcase_create("broker");
    SRunner *runner;
    int failed;

    tcase_set_timeout(tests, 120);
    tcase_add_loop_test(tests, keeps_its_promises, 0, G_N_ELEMENTS(dialogues));
    tcase_add_loop_test(tests, sends_a_batch_from_the_block_that_it_came_in, 0,
                        2);
    tcase_add_loop_test(tests, names_a_wrong_setting, 0,
                        G_N_ELEMENTS(mistakes));
    tcase_add_test(tests, frees_many_messages_in_pieces);
    tcase_add_test(tests, keeps_time_among_many_topics);
    tcase_add_test(tests, counts_the_memory_of_groups_with_members);
    tcase_add_test(tests, shows_what_piles_up);
    tcase_add_test(tests, a_deleted_group_leaves_a_trace);
    tcase_add_test(tests, writes_many_metrics_in_pieces);
    tcase_add_loop_test(tests, does_long_work_in_pieces, 0,
                        G_N_ELEMENTS(long_work));
    tcase_add_loop_test(tests, serves_between_the_pieces, 0,
                        G_N_ELEMENTS(unfinished));
    tcase_add_loop_test(tests, reads_many_settings_in_pieces, 0, 3);
    tcase_add_test(tests, a_long_reload_tells_what_it_kept);
    tcase_add_loop_test(tests, a_reload_makes_the_groups_of_patterns_durable, 0,
                        2);
    tcase_add_loop_test(tests, a_packet_concerns_only_its_consumer, 0, 2);
    tcase_add_test(tests, a_large_backlog_keeps_its_priorities);
    tcase_add_loop_test(tests, says_why_a_client_waits, 0, G_N_ELEMENTS(waits));
    suite_add_tcase(suite, tests);
    runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
