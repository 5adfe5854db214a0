/* SPDX-License-Identifier: Apache-2.0 */
/* Causes of events in records made by hand, and the words of a bisection of
 * two traces that part in one known thing. */
#include "sim/trace/cause.h"

#include <check.h>
#include <stdlib.h>
#include <unistd.h>

#include "sim/engine/tcp.h"
#include "sim/run/bisect.h"
#include "sim/trace/trace.h"
#include "sim/trace/trace_record.h"
#include "tests/helpers/maker.h"

/* Node 1 tells node 2, which writes, syncs and answers when that is durable;
 * the answer says 7, or 8 on the @other side. */
static void
make_talk(Maker *maker, bool other)
{
    static const uint8_t question[] = {1, 2, 3};
    uint8_t answer[] = {4, other ? 8 : 7};
    const char *const files[] = {"log"};
    Fact *fact;
    uint64_t asked, answered;

    maker_begin(maker, 1 * SIM_MS, 1); /* 1 */
    maker_start(maker, 1, NULL, 0);
    effects_timer(&maker->fx, 5, 3 * SIM_MS);
    maker_end(maker);
    maker_begin(maker, 1 * SIM_MS, 2); /* 2 */
    maker_start(maker, 1, NULL, 0);
    effects_timer(&maker->fx, 5, 9 * SIM_MS);
    maker_end(maker);
    maker_begin(maker, 3 * SIM_MS, 1); /* 3 */
    maker_timer(maker, 5);
    fact = maker_send(maker, 2, CHANNEL_ECHO,
                      slice_of(question, sizeof(question)), SIM_MS);
    asked = fact->message;
    maker_end(maker);
    maker_begin(maker, 4 * SIM_MS, 2); /* 4 */
    maker_message(maker, 1, link_datagram(1), CHANNEL_ECHO,
                  slice_of(question, sizeof(question)));
    maker->message = asked;
    effects_sync(&maker->fx, 12, files, 1);
    effects_timer(&maker->fx, 5, SIM_NEVER);
    maker_end(maker);
    maker_begin(maker, 5 * SIM_MS, 2); /* 5 */
    maker_synced(maker, 12, 0);
    fact = maker_send(maker, 1, CHANNEL_ECHO, slice_of(answer, sizeof(answer)),
                      SIM_MS);
    answered = fact->message;
    maker_end(maker);
    maker_begin(maker, 6 * SIM_MS, 1); /* 6 */
    maker_message(maker, 2, link_datagram(2), CHANNEL_ECHO,
                  slice_of(answer, sizeof(answer)));
    maker->message = answered;
    maker_end(maker);
}

/* A fault and its end, a crash and what comes after it. */
static void
make_trouble(Maker *maker, bool other)
{
    Fact *fact;

    (void)other;
    maker_begin(maker, 1 * SIM_MS, 0); /* 1 */
    fact = maker_fact(maker, FACT_FAULT);
    fact->value = 3;
    maker_end(maker);
    maker_begin(maker, 2 * SIM_MS, 0); /* 2: another line's */
    fact = maker_fact(maker, FACT_FAULT);
    fact->value = 4;
    fact = maker_fact(maker, FACT_CRASH);
    fact->node = 2;
    maker_end(maker);
    maker_begin(maker, 3 * SIM_MS, 0); /* 3 */
    fact = maker_fact(maker, FACT_HEAL);
    fact->value = 3;
    maker_end(maker);
    maker_begin(maker, 4 * SIM_MS, 2); /* 4 */
    maker_start(maker, 2, NULL, 0);
    maker_end(maker);
}

/* A packet of a stream of the record's cell, which may be lost. */
static void
make_chunk(Maker *maker, LinkId link, ChunkKind kind, bool lost)
{
    Fact *fact = maker_fact(maker, FACT_SEND);

    fact->link = link;
    fact->value = kind;
    fact->fate.copy_count = lost ? 0 : 1;
}

/* Node 1 opens a stream to node 2 and sends, until node 2 closes it. Another
 * stream is reset when node 2 dies, and a third when node 1 gives up. */
static void
make_streams(Maker *maker, bool other)
{
    LinkId link = link_stream(2, CHANNEL_CLIENT, 1);
    LinkId far = link_far_end(link, 1);
    LinkId broken = link_stream(2, CHANNEL_CLIENT, 2);

    (void)other;
    maker_begin(maker, 1 * SIM_MS, 1); /* 1 */
    maker_start(maker, 1, NULL, 0);
    effects_open(&maker->fx, link);
    make_chunk(maker, link, CHUNK_SYN, true);
    maker_end(maker);
    maker_begin(maker, 2 * SIM_MS, 1); /* 2: the same packet again */
    make_chunk(maker, link, CHUNK_SYN, false);
    maker_end(maker);
    maker_begin(maker, 3 * SIM_MS, 2); /* 3 */
    maker_link(maker, far, LINK_UP);
    make_chunk(maker, far, CHUNK_SYN_ACK, false);
    maker_end(maker);
    maker_begin(maker, 4 * SIM_MS, 2); /* 4 */
    make_chunk(maker, far, CHUNK_DATA, false);
    maker_end(maker);
    maker_begin(maker, 5 * SIM_MS, 1); /* 5 */
    maker_link(maker, link, LINK_UP);
    make_chunk(maker, link, CHUNK_DATA, false);
    maker_end(maker);
    maker_begin(maker, 6 * SIM_MS, 1); /* 6 */
    maker->has_input = true;
    maker->input.kind = INPUT_ROOM;
    maker->input.room.link = link;
    maker_end(maker);
    maker_begin(maker, 7 * SIM_MS, 2); /* 7 */
    maker_timer(maker, 1);
    effects_close(&maker->fx, far);
    make_chunk(maker, far, CHUNK_FIN, false);
    maker_end(maker);
    maker_begin(maker, 8 * SIM_MS, 1); /* 8 */
    maker_link(maker, link, LINK_DOWN);
    make_chunk(maker, broken, CHUNK_DATA, true);
    maker_end(maker);
    maker_begin(maker, 9 * SIM_MS, 2); /* 9 */
    maker_fact(maker, FACT_CRASH);
    maker_end(maker);
    maker_begin(maker, 10 * SIM_MS, 1); /* 10 */
    maker->event.order1 = (maker->event.order1 & ~(uint64_t)0xffffffff) | 2;
    maker->event.kind = EVENT_STREAM_RESET;
    maker_link(maker, broken, LINK_RESET);
    maker_end(maker);
    maker_begin(maker, 11 * SIM_MS, 1); /* 11 */
    maker->event.kind = EVENT_STREAM_RESET;
    maker_link(maker, broken, LINK_RESET);
    maker_end(maker);
}

static const struct {
    void (*make)(Maker *maker, bool other);
    unsigned event;
    CauseKind kind;
    unsigned cause; /* 0: none */
} causes[] = {
    {make_talk, 1, CAUSE_NONE, 0},      {make_talk, 3, CAUSE_TIMER, 1},
    {make_talk, 4, CAUSE_SEND, 3},      {make_talk, 5, CAUSE_SYNC, 4},
    {make_talk, 6, CAUSE_SEND, 5},      {make_trouble, 1, CAUSE_NONE, 0},
    {make_trouble, 3, CAUSE_FAULT, 1},  {make_trouble, 4, CAUSE_CRASH, 2},
    {make_streams, 2, CAUSE_RETRY, 1},  {make_streams, 3, CAUSE_UP, 2},
    {make_streams, 4, CAUSE_RETRY, 3},  {make_streams, 5, CAUSE_UP, 3},
    {make_streams, 6, CAUSE_SENT, 5},   {make_streams, 8, CAUSE_DOWN, 7},
    {make_streams, 10, CAUSE_RESET, 9}, {make_streams, 11, CAUSE_SENT, 8},
};

static const char parted[] =
    "4 events are alike; event 5 at 0.005000000 s differs:\n"
    "  what happens differs: number 1\n"
    "  what was sent: byte 1 is 0x07 in A, 0x08 in B\n"
    "\n"
    "A  event 5\n"
    "     [  0.005000000] node 2 < synced #12\n"
    "   * [  0.005000000] echo 2 > message to 1 m2.5: 2 bytes: 04 07; at +1ms\n"
    "   sync issued by event 4\n"
    "     [  0.004000000] echo 2 < message from 1 m1.3: 3 bytes: 01 02 03\n"
    "     [  0.004000000] node 2 > timer 5 off\n"
    "   sent by event 3\n"
    "     [  0.003000000] node 1 < timer 5\n"
    "     [  0.003000000] echo 1 > message to 2 m1.3: 3 bytes: 01 02 03; at "
    "+1ms\n"
    "   timer set by event 1\n"
    "     [  0.001000000] node 1 < start, incarnation 1\n"
    "     [  0.001000000] node 1 > timer 5 in 2ms\n"
    "   with no earlier cause in the trace\n"
    "\n"
    "B  event 5\n"
    "     [  0.005000000] node 2 < synced #12\n"
    "   * [  0.005000000] echo 2 > message to 1 m2.5: 2 bytes: 04 08; at +1ms\n"
    "   with the same causes as in A\n";

static void
keep(void *data, const Record *record)
{
    GPtrArray *kept = data;
    GByteArray *bytes = g_byte_array_new();

    trace_record_encode(bytes, record, true);
    g_ptr_array_add(kept, bytes);
}

static const Record *
kept_record(GPtrArray *kept, unsigned number, TraceRecordBuffer *buffer)
{
    const GByteArray *bytes = kept->pdata[number - 1];
    const Record *record = trace_record_decode(buffer, bytes->data, bytes->len);

    ck_assert_ptr_nonnull(record);
    ck_assert_uint_eq(record->number, number);
    return record;
}

START_TEST(test_cause)
{
    GPtrArray *kept =
        g_ptr_array_new_with_free_func((GDestroyNotify)g_byte_array_unref);
    TraceRecordBuffer *buffer = trace_record_buffer_new();
    unsigned found = 0;
    Maker maker;
    Cause cause;

    maker_init(&maker, keep, kept);
    causes[_i].make(&maker, false);
    cause = cause_of(kept_record(kept, causes[_i].event, buffer));
    ck_assert_int_eq(cause.kind, causes[_i].kind);
    for (unsigned i = 1; i < causes[_i].event; i++) {
        if (cause_match(&cause, kept_record(kept, i, buffer))) {
            found = i;
        }
    }
    ck_assert_uint_eq(found, causes[_i].cause);
    maker_clear(&maker);
    trace_record_buffer_free(buffer);
    g_ptr_array_unref(kept);
}
END_TEST

static void
observe(void *trace, const Record *record)
{
    trace_observe(trace, record);
}

static char *
write_trace(const char *folder, const char *name, bool other)
{
    const TraceAbout about = {"made-up", 1, 2, 0, {0}};
    char *path = g_build_filename(folder, name, NULL);
    Trace *trace = trace_new_binary(path, &about, NULL);
    Maker maker;

    ck_assert_ptr_nonnull(trace);
    maker_init(&maker, observe, trace);
    make_talk(&maker, other);
    maker_clear(&maker);
    ck_assert(trace_finish(trace, NULL));
    return path;
}

START_TEST(test_words)
{
    g_autofree char *folder = g_dir_make_tmp("bisect-XXXXXX", NULL);
    g_autofree char *a = write_trace(folder, "a", false);
    g_autofree char *b = write_trace(folder, "b", true);
    g_autofree char *c = write_trace(folder, "c", false);
    g_autoptr(GString) words = g_string_new(NULL);
    BisectPlace place = {0};

    ck_assert_int_eq(bisect_traces(a, c, words, &place, NULL), BISECT_SAME);
    ck_assert_str_eq(words->str, "");
    ck_assert_int_eq(bisect_traces(a, b, words, &place, NULL),
                     BISECT_DIFFERENT);
    ck_assert_uint_eq(place.event, 5);
    ck_assert_uint_eq(place.at, 5 * SIM_MS);
    ck_assert_uint_eq(place.node, 2);
    ck_assert_str_eq(words->str, parted);
    for (unsigned i = 0; i < 2; i++) {
        const BisectSide *side = &place.sides[i];

        ck_assert_uint_ge(side->step_count, 2);
        ck_assert_uint_eq(side->steps[0].event, 5);
        ck_assert_ptr_null(side->steps[0].how);
        ck_assert_ptr_nonnull(side->steps[1].how);
        ck_assert_uint_lt(side->steps[1].event, 5);
    }
    bisect_place_clear(&place);
    ck_assert_uint_eq(place.event + place.sides[0].step_count, 0);
    unlink(a);
    unlink(b);
    unlink(c);
    rmdir(folder);
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("cause");
    TCase *tcase = tcase_create("cause");
    SRunner *runner = srunner_create(suite);
    int failed;

    tcase_add_loop_test(tcase, test_cause, 0, G_N_ELEMENTS(causes));
    tcase_add_test(tcase, test_words);
    suite_add_tcase(suite, tcase);
    srunner_run_all(runner, CK_NORMAL);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
