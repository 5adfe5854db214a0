/* SPDX-License-Identifier: Apache-2.0 */
/* The logic of the broker's clients. The test plays the host and the broker. */
#include <check.h>

#include "nodes/broker/pubsub/pubsub_consumer.h"
#include "nodes/broker/pubsub/pubsub_request.h"
#include "nodes/broker/pubsub/pubsub_producer.h"
#include "nodes/tlv/tlv.h"

#define SECOND   (1000 * PUBSUB_MS)
#define EQ       ck_assert_uint_eq
#define SAY(...) say(&(BrokerPacket){.kind = __VA_ARGS__})
/* The next packet has exactly these numbers. */
#define EXPECT(...)                                                            \
    ck_assert(hear() && is(&(BrokerPacket){.kind = __VA_ARGS__}))

static const PubsubSettings one = {.seed = 1, .server_count = 1};
static Pubsub *client;
static uint64_t now, outcomes, stored_at;
static PubsubOutcome outcome;
static BrokerPacket heard;
static Slice written;
static Frame frame;

static void
set_up(void)
{
    now = outcomes = stored_at = 0;
    outcome = (PubsubOutcome){0};
    frame_init(&frame, BROKER_PACKET_MAX);
}

static void
tear_down(void)
{
    pubsub_free(client);
    slice_drop(&written);
}

static void
say(const BrokerPacket *packet)
{
    uint8_t head[1024];

    pubsub_feed(client, now, slice_of(head, broker_packet_head(packet, head)));
    pubsub_feed(client, now, packet->body);
}

static bool
hear(void)
{
    Slice packet;

    if (frame.input.size == 0) {
        slice_drop(&written);
        if (!pubsub_output(client, now, &written)) {
            return false;
        }
        frame_feed(&frame, written);
    }
    EQ(frame_next(&frame, &packet), FRAME_READY);
    return broker_packet_read(packet, &heard);
}

static bool
is(const BrokerPacket *packet)
{
    return memcmp(heard.numbers, packet->numbers, sizeof heard.numbers) == 0;
}

/* Waits for the next attempt. Returns the length of the pause. */
static uint64_t
attempt(void)
{
    uint64_t before = now;

    while (pubsub_step(client, now) != PUBSUB_OPEN) {
        now = MAX(now, pubsub_deadline(client, true));
        ck_assert(now != PUBSUB_NEVER);
    }
    pubsub_opened(client, now);
    EXPECT(BROKER_HELLO, .instance = client->instance,
           .round = client->metrics.attempts, .producer = client->producer);
    return now - before;
}

static void
reconnect(void)
{
    pubsub_closed(client, now, "cut");
    attempt();
    SAY(BROKER_WELCOME, .timeout = 3 * SECOND, .size = 400);
}

static void
on_outcome(void *context G_GNUC_UNUSED, const PubsubOutcome *next)
{
    ck_assert_uint_ge(next->sequence, outcome.sequence + outcome.count);
    outcome = *next;
    outcomes += next->count;
}

static void
producer(PubsubProducerSettings own)
{
    own.outcome = on_outcome;
    client = pubsub_producer_new(&one, &own);
    reconnect();
}

#define PUBLISH(text, ...)                                                     \
    pubsub_producer_publish(client, now,                                       \
                            &(PubsubEnvelope){.topic = __VA_ARGS__},           \
                            slice_text(text))

static void
consumer(uint64_t max_unacked)
{
    client = pubsub_consumer_new(
        &one,
        &(PubsubConsumerSettings){.patterns = "t", .max_unacked = max_unacked});
    reconnect();
    EXPECT(BROKER_SUBSCRIBE, .count = max_unacked);
    SAY(BROKER_SUBSCRIBED);
}

/* Returns a bit for each offset from @floor on that the client is done with. */
static unsigned
resubscribe(uint64_t max_unacked, uint64_t floor, uint64_t epoch)
{
    unsigned done = 0;

    reconnect();
    EXPECT(BROKER_POSITION, .epoch = 7, .floor = floor);
    while (hear() && heard.kind == BROKER_POSITION) {
        done |= ((1u << heard.count) - 1) << (heard.offset - floor);
    }
    ck_assert(is(&(BrokerPacket){.kind = BROKER_SUBSCRIBE,
                                 .count = max_unacked,
                                 .start = BROKER_START_OFFSET}));
    SAY(BROKER_POSITION, .topic = slice_text("t"), .epoch = epoch,
        .floor = floor);
    SAY(BROKER_SUBSCRIBED);
    return done;
}

/* Each message is one byte, its offset. */
static void
deliver(uint64_t tag, uint64_t offset, uint64_t count, uint64_t deliveries)
{
    uint8_t body[500];

    for (uint64_t i = 0; i < count; i++) {
        topic_frames_header(body + 5 * i, 1);
        body[5 * i + 4] = (uint8_t)(offset + i);
    }
    SAY(BROKER_DELIVER, .tag = tag, .offset = offset, .count = count,
        .epoch = 7, .floor = 10, .deliveries = deliveries, .time = stored_at,
        .topic = slice_text("t"), .body = slice_of(body, 5 * count));
}

static PubsubMessage
take(uint64_t offset)
{
    PubsubMessage message;

    ck_assert(pubsub_consumer_take(client, now, &message));
    EQ(message.offset, offset);
    EQ(message.data.data[0], offset);
    return message;
}

static bool
ack(uint64_t id)
{
    return pubsub_consumer_settle(client, now, id, BROKER_ACK, 0);
}

START_TEST(back_off_and_circuit)
{
    producer((PubsubProducerSettings){0});
    EQ(PUBLISH("a", "t"), PUBSUB_ACCEPTED);
    for (uint64_t i = 0, most = 10 * PUBSUB_MS; i < 100; i++) {
        bool open = now >= 5 * SECOND;
        uint64_t pause;

        pubsub_closed(client, now, "cut");
        EQ(client->circuit, open ? PUBSUB_CIRCUIT_OPEN : PUBSUB_CIRCUIT_CLOSED);
        pause = attempt();
        ck_assert(pause >= most / 2 && pause < most);
        most = MIN(2 * most, SECOND);
    }
    EQ(client->circuit, PUBSUB_CIRCUIT_HALF_OPEN);
    EQ(PUBLISH("b", "t"), PUBSUB_OUTAGE);
    reconnect();
    EQ(PUBLISH("c", "t"), PUBSUB_ACCEPTED);
    EXPECT(BROKER_PUBLISH, .sequence = 1, .count = 2);
    EQ(client->metrics.circuit_opens, 1);
}
END_TEST

START_TEST(heartbeats)
{
    producer((PubsubProducerSettings){0});
    now = pubsub_deadline(client, true);
    EQ(now, SECOND);
    EXPECT(BROKER_PING);
    SAY(BROKER_PING);
    EQ(pubsub_deadline(client, false), 4 * SECOND);
    EQ(pubsub_step(client, 4 * SECOND - 1), PUBSUB_IDLE);
    EQ(pubsub_step(client, 4 * SECOND), PUBSUB_CLOSE);
}
END_TEST

/* A stream that opens in 1.5 s leaves too little of the 2 s for WELCOME. */
START_TEST(distant_broker)
{
    producer((PubsubProducerSettings){0});
    for (uint64_t took = 100; took <= 1500; took += 1400) {
        uint64_t began;

        pubsub_closed(client, now, "cut");
        began = now = pubsub_deadline(client, true);
        EQ(pubsub_step(client, now), PUBSUB_OPEN);
        now += took * PUBSUB_MS;
        pubsub_opened(client, now);
        EQ(pubsub_deadline(client, false) - began,
           (took == 100 ? 2000 : 4500) * PUBSUB_MS);
    }
}
END_TEST

START_TEST(silent_leader)
{
    client = pubsub_producer_new(
        &(PubsubSettings){.server_count = 3, .by_node = true},
        &(PubsubProducerSettings){0});
    attempt();
    SAY(BROKER_BYE, .status = BROKER_NOT_LEADER, .node = 2);
    attempt();
    SAY(BROKER_WELCOME, .timeout = 30 * SECOND, .silence = 2 * SECOND);
    EQ(pubsub_deadline(client, true), 2 * SECOND);
    /* A late host gets one chance to read. */
    now = 9 * SECOND;
    EQ(pubsub_step(client, now), PUBSUB_IDLE);
    SAY(BROKER_PING);
    EQ(pubsub_step(client, 20 * SECOND), PUBSUB_IDLE);
    EQ(pubsub_step(client, 21 * SECOND), PUBSUB_CLOSE);
    ck_assert(!client->target.hinted && client->target.server == 0);
}
END_TEST

START_TEST(explanation_lasts_one_round)
{
    client =
        pubsub_request_new(&(PubsubSettings){.server_count = 3},
                           (PubsubRequest){BROKER_DELETE, "t", .group = "g"});
    attempt();
    SAY(BROKER_BYE, .status = BROKER_NOT_LEADER, .body = slice_text("why"));
    for (unsigned i = 0; i < 3; i++) {
        attempt();
        pubsub_closed(client, now, "cut");
        ck_assert_str_eq(client->reason, i < 2 ? "why" : "cut");
    }
}
END_TEST

START_TEST(named_producer_stops)
{
    producer((PubsubProducerSettings){.name = "a"});
    for (unsigned i = 1; i <= 3; i++) {
        PUBLISH("a", "t", .sequence = i);
    }
    EXPECT(BROKER_PUBLISH, .sequence = 1, .count = 3);
    PUBLISH("a", "u", .sequence = 4);
    SAY(BROKER_CONFIRM, .sequence = 1, .count = 1);
    SAY(BROKER_CONFIRM, .sequence = 2, .count = 1, .status = BROKER_FULL);
    ck_assert(!hear() && outcomes == 4 && client->metrics.refused == 3);
    ck_assert(outcome.status == BROKER_FULL && !outcome.abandoned);
    EQ(PUBLISH("a", "t", .sequence = 5), PUBSUB_OUTAGE);
}
END_TEST

START_TEST(hints_and_deletion)
{
    client = pubsub_request_new(
        &(PubsubSettings){.server_count = 3, .by_node = true},
        (PubsubRequest){BROKER_DELETE, "t", .group = "g"});
    for (unsigned i = 0; i < 4; i++) {
        EQ(attempt(), 0);
        SAY(BROKER_BYE, .status = BROKER_NOT_LEADER, .node = 5);
        EQ(client->target.hinted && client->target.node == 5, i < 3);
    }
    ck_assert(attempt() > 0 && client->target.server == 1);
    reconnect();
    EXPECT(BROKER_DELETE);
    SAY(BROKER_DELETED, .status = BROKER_IN_USE, .body = slice_text("a\nb"));
    ck_assert(client->state == PUBSUB_ENDED && client->status == BROKER_IN_USE);
    ck_assert_str_eq(client->reason, "a?b");
}
END_TEST

START_TEST(purge_is_sent_once)
{
    client = pubsub_request_new(&(PubsubSettings){.server_count = 1},
                                (PubsubRequest){BROKER_PURGE, .topic = "t"});
    attempt();
    reconnect();
    EXPECT(BROKER_PURGE);
    reconnect();
    ck_assert(!hear());
    EQ(client->status, BROKER_UNAVAILABLE);
}
END_TEST

START_TEST(batches)
{
    producer((PubsubProducerSettings){.max_bytes = 25});
    PUBLISH("a", "t");
    EXPECT(BROKER_PUBLISH, .sequence = 1, .count = 1);
    PUBLISH("b", "t");
    PUBLISH("c", "t");
    ck_assert(!hear());
    PUBLISH("d", "t", .priority = 3);
    PUBLISH("e", "u", .priority = 3);
    EXPECT(BROKER_PUBLISH, .sequence = 2, .count = 2);
    EXPECT(BROKER_PUBLISH, .sequence = 4, .count = 1, .priority = 3);
    EQ(pubsub_deadline(client, true), PUBSUB_MS);
    EQ(PUBLISH("f", "t"), PUBSUB_NO_ROOM);
    SAY(BROKER_CONFIRM, .sequence = 1, .count = 2, .offset = 40);
    ck_assert(outcomes == 2 && outcome.offset == 41);
    EQ(PUBLISH("f", "t"), PUBSUB_ACCEPTED);
    SAY(BROKER_CONFIRM, .sequence = 2, .count = 1);
    EQ(client->state, PUBSUB_WAITING);
    reconnect();
    EXPECT(BROKER_PUBLISH, .sequence = 3, .count = 1);
    ck_assert(heard.body.size == 5 && heard.body.data[4] == 'c');
    SAY(BROKER_BYE, .status = BROKER_FENCED);
    ck_assert(outcomes == 6 && outcome.abandoned);
    EQ(client->metrics.unconfirmed_bytes, 0);
}
END_TEST

START_TEST(an_idle_producer_sends_early)
{
    producer((PubsubProducerSettings){0});
    PUBLISH("a", "t");
    EXPECT(BROKER_PUBLISH, .sequence = 1, .count = 1);
    PUBLISH("b", "t");
    pubsub_producer_idle_at(client, now + 30);
    EQ(pubsub_deadline(client, true), now + 30);
    pubsub_producer_idle_at(client, PUBSUB_NEVER);
    EQ(pubsub_deadline(client, true), now + PUBSUB_LINGER);
    pubsub_producer_idle_at(client, now);
    EXPECT(BROKER_PUBLISH, .sequence = 2, .count = 1);
}
END_TEST

START_TEST(names_and_types)
{
    static const uint8_t types[] = {3, 4, 31, 31};

    producer((PubsubProducerSettings){.name = "a"});
    EQ(client->producer, 0xaf63dc4c8601ec8c);
    EQ(PUBLISH("a", "t"), PUBSUB_BAD_SEQUENCE);
    EQ(PUBLISH("a", NULL, .sequence = 1), PUBSUB_BAD_TOPIC);
    for (unsigned i = 0; i < 4; i++) {
        uint8_t bytes[64];
        TlvBuilder builder = tlv_begin(bytes, sizeof bytes);

        tlv_add(&builder, types[i], "x", 1);
        EQ(tlv_finish(&builder, &(TlvHeader){0}), TLV_OK);
        pubsub_producer_publish(
            client, now, &(PubsubEnvelope){.sequence = i < 3 ? 5 + i : 20},
            slice_of(bytes, builder.size));
    }
    EQ(PUBLISH("a", "t", .sequence = 20), PUBSUB_BAD_SEQUENCE);
    pubsub_producer_flush(client);
    EXPECT(BROKER_PUBLISH, .sequence = 5, .count = 2);
    EXPECT(BROKER_PUBLISH, .sequence = 7, .count = 1);
    EXPECT(BROKER_PUBLISH, .sequence = 20, .count = 1);
    EQ(heard.topic.size, 0);
}
END_TEST

START_TEST(refusals_cost_linear_time)
{
    producer((PubsubProducerSettings){.batch_bytes = 500});
    for (unsigned i = 0; i < 1000; i++) {
        PUBLISH(((char[]){(char)('a' + i % 26), 0}), "t");
    }
    for (unsigned i = 0; i < 1000; i++) {
        ck_assert(hear() && heard.sequence == i + 1);
        do {
            EQ(heard.round, i);
            EQ(heard.body.data[4], 'a' + (heard.sequence - 1) % 26);
            ck_assert(topic_frames_check(heard.body, heard.count));
        } while (hear());
        SAY(BROKER_CONFIRM, .sequence = i + 1, .count = 1,
            .status = BROKER_INVALID);
    }
    ck_assert(outcomes == 1000 && client->metrics.refused == 1000);
    ck_assert_uint_le(client->metrics.resent, 2000);
}
END_TEST

START_TEST(acknowledgements)
{
    consumer(100);
    deliver(1, 10, 4, 1);
    deliver(5, 14, 3, 2);
    ck_assert(ack(take(10).id) && ack(take(11).id) && !ack(3) && !hear());
    take(12);
    ack(take(13).id);
    now += PUBSUB_MS;
    EXPECT(BROKER_SETTLE, .tag = 1, .count = 2);
    EXPECT(BROKER_SETTLE, .tag = 4, .count = 1);
    ck_assert(hear() && heard.kind == BROKER_CREDIT);
    ack(take(14).id);
    EXPECT(BROKER_SETTLE, .tag = 5, .count = 1);
    pubsub_consumer_settle(client, now, 3, BROKER_NACK, 9);
    pubsub_consumer_ack_through(client, now, take(15).id);
    pubsub_leave(client, now);
    EXPECT(BROKER_SETTLE, .tag = 3, .count = 1, .action = BROKER_NACK,
           .delay = 9);
    EXPECT(BROKER_SETTLE, .tag = 1, .count = 6);
    EXPECT(BROKER_BYE, .tag = 6);
    SAY(BROKER_SETTLED, .tag = 1, .count = 2);
    ck_assert(client->metrics.acknowledged == 2 &&
              client->metrics.unsettled == 4);
    pubsub_closed(client, now, "cut");
    ck_assert(client->state == PUBSUB_ENDED &&
              client->metrics.settles_lost == 5);
}
END_TEST

START_TEST(expiry)
{
    uint64_t before, size;

    consumer(100);
    before = client->metrics.bytes_received;
    deliver(1, 10, 20, 1);
    size = client->metrics.bytes_received - before - FRAME_HEADER;
    deliver(21, 30, 4, 1);
    take(10);
    SAY(BROKER_EXPIRED, .tag = 21);
    EXPECT(BROKER_CREDIT, .size = size);
    ck_assert(!pubsub_consumer_settle(client, now, 1, BROKER_TOUCH, 0));
    ck_assert(!hear() && !ack(1));
    EXPECT(BROKER_RESUME, .tag = 21);
    SAY(BROKER_EXPIRED, .tag = 22);
    ck_assert(ack(take(32).id));
    EXPECT(BROKER_RESUME, .tag = 22);
    SAY(BROKER_EXPIRED, .tag = 25);
    EQ(client->state, PUBSUB_WAITING);
}
END_TEST

START_TEST(no_acknowledgement_waits_after_an_expiry)
{
    consumer(100);
    deliver(1, 10, 3, 1);
    SAY(BROKER_EXPIRED, .tag = 3);
    ck_assert(!pubsub_consumer_take(client, now, &(PubsubMessage){0}));
    EXPECT(BROKER_RESUME, .tag = 3);
    while (hear()) {
    }
    deliver(4, 11, 2, 1);
    ack(take(11).id);
    EXPECT(BROKER_SETTLE, .tag = 4, .count = 1);
}
END_TEST

START_TEST(slow_work_is_acknowledged_at_once)
{
    consumer(100);
    deliver(1, 10, 2, 1);
    take(10);
    now += PUBSUB_LINGER;
    ack(1);
    EXPECT(BROKER_SETTLE, .tag = 1, .count = 1);
}
END_TEST

START_TEST(credit_and_missed)
{
    uint64_t before;

    consumer(0);
    SAY(BROKER_POSITION, .topic = slice_text("t"), .epoch = 7, .count = 3);
    before = client->metrics.bytes_received;
    deliver(1, 10, 20, 1);
    for (unsigned i = 10; i < 30; i++) {
        ck_assert(!hear());
        EQ(take(i).missed, i == 10 ? 3 : 0);
    }
    EXPECT(BROKER_CREDIT, .size = client->metrics.bytes_received - before - 4);
}
END_TEST

START_TEST(resuming_with_acks)
{
    uint64_t old;

    consumer(100);
    SAY(BROKER_POSITION, .topic = slice_text("t"), .epoch = 7,
        .name = slice_text("default"));
    deliver(1, 10, 3, 1);
    old = take(10).id;
    ack(old);
    resubscribe(100, 10, 7);
    deliver(1, 10, 3, 2);
    ck_assert(ack(take(10).id) && !ack(old));
    EXPECT(BROKER_SETTLE, .tag = 1, .count = 1);
    /* The broker has lost the topic, so the old copies are the only ones. */
    resubscribe(100, 10, 8);
    ck_assert(!ack(take(11).id) && !ack(take(12).id));
    now += 100 * PUBSUB_MS;
    ck_assert(!pubsub_consumer_has_message(client) && !hear());
}
END_TEST

START_TEST(resuming_a_private_group)
{
    consumer(100);
    deliver(1, 10, 8, 1);
    for (unsigned offset = 10; offset < 17; offset++) {
        take(offset);
    }
    pubsub_consumer_settle(client, now, 1, BROKER_NACK, 0);
    ack(4);
    pubsub_consumer_ack_through(client, now, 2);
    EQ(resubscribe(100, 10, 7), 0xa);
    /* Late acknowledgements, before and after the new copy arrives. */
    ack(3);
    deliver(1, 12, 1, 1);
    deliver(2, 14, 4, 1);
    ack(6);
    EXPECT(BROKER_SETTLE, .tag = 1, .count = 1);
    EXPECT(BROKER_SETTLE, .tag = 3, .count = 1);
    take(14);
    pubsub_consumer_ack_through(client, now, 7);
    take(17);
    ck_assert(!pubsub_consumer_has_message(client));
}
END_TEST

/* After damage, the broker gives the offset 10 to a new message. The old one is
 * acknowledged before (0) or after (1) it arrives, or needs no ack (2). */
START_TEST(a_new_message_at_an_old_offset)
{
    uint64_t max_unacked = _i == 2 ? 0 : 100;

    consumer(max_unacked);
    deliver(1, 10, 1, 1);
    take(10);
    if (_i == 0) {
        ack(1);
    }
    resubscribe(max_unacked, 10, 7);
    stored_at = SECOND;
    deliver(1, 10, 1, 1);
    if (_i == 1) {
        ack(1);
    }
    EQ(take(10).time, SECOND);
}
END_TEST

START_TEST(late_acks_of_removed_messages)
{
    consumer(100);
    deliver(1, 10, 2, 1);
    take(10);
    take(11);
    resubscribe(100, 10, 7);
    deliver(1, 10, 2, 1);
    reconnect();
    ack(1);
    SAY(BROKER_POSITION, .topic = slice_text("t"), .epoch = 7, .floor = 13,
        .count = 3);
    SAY(BROKER_SUBSCRIBED);
    ack(2);
    ck_assert(!pubsub_consumer_has_message(client));
    EQ(client->metrics.missed, 1);
}
END_TEST

/* The broker ends the topic, or has not got it on the next connection. */
START_TEST(forgetting_a_topic)
{
    consumer(0);
    deliver(1, 10, 1, 1);
    if (_i == 0) {
        SAY(BROKER_FORGET, .topic = slice_text("t"));
    } else {
        reconnect();
        SAY(BROKER_SUBSCRIBED);
    }
    ck_assert_str_eq(take(10).topic, "t");
    reconnect();
    EXPECT(BROKER_SUBSCRIBE, .start = BROKER_START_OFFSET);
}
END_TEST

START_TEST(resuming_without_acks)
{
    consumer(0);
    deliver(1, 11, 2, 1);
    take(11);
    EQ(resubscribe(0, 10, 7), 0x6);
    deliver(1, 10, 4, 1);
    take(12);
    take(10);
    take(13);
    ck_assert(!pubsub_consumer_has_message(client));
    SAY(BROKER_DELIVER, .tag = 5, .count = 2, .topic = slice_text("t"),
        .body = slice_text("short"));
    EQ(client->state, PUBSUB_WAITING);
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("pubsub");
    TCase *t = tcase_create("pubsub");
    SRunner *runner = srunner_create(suite);
    int failed;

    tcase_add_checked_fixture(t, set_up, tear_down);
    tcase_add_test(t, back_off_and_circuit);
    tcase_add_test(t, heartbeats);
    tcase_add_test(t, hints_and_deletion);
    tcase_add_test(t, purge_is_sent_once);
    tcase_add_test(t, distant_broker);
    tcase_add_test(t, silent_leader);
    tcase_add_test(t, explanation_lasts_one_round);
    tcase_add_test(t, named_producer_stops);
    tcase_add_test(t, batches);
    tcase_add_test(t, an_idle_producer_sends_early);
    tcase_add_test(t, names_and_types);
    tcase_add_test(t, refusals_cost_linear_time);
    tcase_add_test(t, acknowledgements);
    tcase_add_test(t, credit_and_missed);
    tcase_add_test(t, resuming_with_acks);
    tcase_add_test(t, resuming_without_acks);
    tcase_add_test(t, resuming_a_private_group);
    tcase_add_loop_test(t, forgetting_a_topic, 0, 2);
    tcase_add_loop_test(t, a_new_message_at_an_old_offset, 0, 3);
    tcase_add_test(t, late_acks_of_removed_messages);
    tcase_add_test(t, expiry);
    tcase_add_test(t, no_acknowledgement_waits_after_an_expiry);
    tcase_add_test(t, slow_work_is_acknowledged_at_once);
    suite_add_tcase(suite, t);
    srunner_run_all(runner, CK_ENV);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
