/* SPDX-License-Identifier: Apache-2.0 */
/* Any packets, settings and faults in any order. Afterwards the broker must
 * still pass a message on. */
#include "tests/helpers/broker_rig.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

#define COMMON "topic.a.durable=yes log_segment_size=512 ack_timeout=100ms "

static const char *const lines[] = {
    "wait 60",
    "wait 300",
    "hold",
    "release",
    "full",
    "free",
    "restart",
    "stop",
    "1 drop",
    "3 drop",
    "4 drop",
    "5 drop",
    ("config " COMMON "buffer_size=4 slow_consumer_timeout=50ms"),
    ("config " COMMON "buffer_size=4 when_full=drop_oldest cache_size=0"),
    ("config " COMMON
     "buffer_size=2 when_full=spill retention_size=0 cache_size=0"),
    ("config " COMMON "memory_limit=4KiB when_full=reject routing=queue"),
    ("config " COMMON "buffer_bytes=4KiB max_deliveries=1 retention_age=50ms "
     "topic.dead.>.buffer_size=1 dedup_window=100ms consumer_window=256")};

static uint8_t
next(Slice *input)
{
    uint8_t byte = input->size > 0 ? input->data[0] : 0;

    *input = slice_sub(*input, 1, SIZE_MAX);
    return byte;
}

/* Small numbers and few names make packets that the broker takes. */
static void
send_packet(BrokerRig *rig, Slice *input)
{
    static const char *const names[] = {"a", "b", "> dead.>", ""};
    static const uint8_t empty_frames[32];
    uint8_t first = next(input), second = next(input), third = next(input);
    unsigned client = first % 5u + 1;
    BrokerPacket packet = {.kind = client <= 2 ? BROKER_PUBLISH : first / 16u,
                           .topic = slice_text(names[second % 2]),
                           .body = slice_text(names[second % 3]),
                           .name = slice_text(names[third % 4]),
                           .count = second / 32u,
                           .tag = third / 8u,
                           .action = third % 4u,
                           .priority = third % 2u,
                           .level = third / 64u,
                           .start = third % 5u,
                           .delay = second % 5 == 0 ? 100 * SIM_MS : 0,
                           .sequence = rig->sequences[client] += 6,
                           .round = 9999,
                           .size = 9999};

    if (packet.kind == BROKER_PUBLISH) {
        packet.body = slice_of(empty_frames, packet.count * TOPIC_FRAME_HEADER);
    }
    if (third % 7 == 0) {
        uint8_t field = next(input);

        packet.numbers[field % BROKER_PACKET_NUMBERS] =
            (uint64_t)next(input) - 8;
    }
    broker_rig_send(rig, client, &packet);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    BrokerRig *rig = broker_rig_new(COMMON);
    Slice input = slice_of(data, MIN(size, 600));

    while (input.size > 0) {
        uint8_t choice = next(&input);

        if (choice < 64) {
            broker_rig_do(rig, lines[choice % G_N_ELEMENTS(lines)]);
        } else if (choice < 72) {
            size_t count = next(&input);

            broker_rig_bytes(rig, choice % 5u + 1, slice_sub(input, 0, count));
            input = slice_sub(input, count, SIZE_MAX);
        } else {
            send_packet(rig, &input);
        }
    }
    broker_rig_do(
        rig, "free; release; config durable=yes; restart; 6 subscribe body=a; "
             "7 hello producer=7777777777");
    g_assert(strstr(broker_rig_do(rig, "7 publish topic=a body=Z"),
                    " Z; 7 synced 1") != NULL);
    g_assert(strstr(rig->log->str, "damaged bytes") == NULL);
    g_assert(strstr(rig->log->str, "damaged or missing") == NULL);
    broker_rig_free(rig);
    return 0;
}
