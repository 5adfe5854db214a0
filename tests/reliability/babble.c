/* SPDX-License-Identifier: Apache-2.0 */
/* Dialogues of producers and consumers, and mutations of fields and bytes. */
#include "tests/reliability/babble.h"

#include "nodes/tlv/tlv.h"
#include "tests/reliability/raw.h"

/* Mutated groups and delays clog a topic for good. So the dialogues move on to
 * fresh topics, and only later come back. */
#define GENERATIONS     40u
#define GENERATION_SIZE 10000u /* dialogues */

#define PICK(babble, array) ((array)[below(babble, G_N_ELEMENTS(array))])

static const char *const topic_kinds[][3] = {
    {"routing = fanout", "when_full = block", "durable = no"},
    {"routing = queue", "when_full = reject", "durable = no"},
    {"routing = fanout", "when_full = drop_oldest", "durable = no"},
    {"routing = queue", "when_full = spill", "durable = no"},
    {"routing = queue", "when_full = drop_oldest", "durable = yes"},
    {"routing = fanout", "when_full = block", "durable = yes"},
    {"routing = queue", "when_full = drop_oldest", "validation = reliability"},
};
static const char *const topic_limits[] = {
    "buffer_size = 200",        "ack_timeout = 20 ms",
    "max_deliveries = 3",       "retention_size = 64 KiB",
    "dedup_window = 1 s",       "log_segment_size = 256 KiB",
    "max_message_size = 70000", "slow_consumer_timeout = 20 ms",
};
static const char *const groups[] = {"", "", "", "g", "h", "default"};

typedef struct Babble {
    GRand *random;
    uint32_t number;
    bool mutates; /* the fields of packets */
    GByteArray *out;
    char topic[32];
} Babble;

char *
babble_settings(void)
{
    GString *text = g_string_new("config.buffer_bytes = 256 KiB\n"
                                 "config.max_groups = 16\n"
                                 "config.cache_size = 256 KiB\n"
                                 "config.topic.dead.>.buffer_size = 200\n"
                                 "config.topic.dead.>.when_full = drop_oldest\n"
                                 "config.topic.dead.>.retention_size = 0\n");

    for (size_t i = 0; i < G_N_ELEMENTS(topic_limits); i++) {
        g_string_append_printf(text, "config.topic.f.>.%s\n", topic_limits[i]);
    }
    /* A topic that a setting names is created even at max_topics. */
    for (unsigned age = 0; age < GENERATIONS; age++) {
        for (size_t kind = 0; kind < G_N_ELEMENTS(topic_kinds); kind++) {
            for (size_t i = 0; i < G_N_ELEMENTS(topic_kinds[0]); i++) {
                g_string_append_printf(text, "config.topic.f.%u.%zu.%s\n", age,
                                       kind, topic_kinds[kind][i]);
            }
        }
    }
    return g_string_free(text, false);
}

static unsigned
below(Babble *babble, size_t limit)
{
    return (unsigned)g_rand_int_range(babble->random, 0, (gint32)limit);
}

static bool
one_in(Babble *babble, unsigned count)
{
    return below(babble, count) == 0;
}

/* Returns a small number, or one near a power of two. */
static uint64_t
odd_number(Babble *babble)
{
    static const unsigned bits[] = {7, 8, 16, 20, 31, 32, 62, 63};
    uint64_t base = one_in(babble, 2) ? 0 : UINT64_C(1) << PICK(babble, bits);

    return base + below(babble, 8) - 3;
}

static void
fill(Babble *babble, uint8_t *bytes, size_t size)
{
    for (size_t i = 0; i < size; i++) {
        bytes[i] = (uint8_t)below(babble, 256);
    }
}

static Slice
odd_text(Babble *babble, uint8_t *room, size_t size)
{
    static const char *const texts[] = {
        "",       ".",      "f.", "f..1",       "*",    "f.>.>",  "dead.f",
        "dead.>", "f.*.* ", " ",  "%s%n\"\\\n", "\xff", "system", "execution"};

    if (one_in(babble, 2)) {
        return slice_text(PICK(babble, texts));
    }
    size = below(babble, size);
    memset(room, 'n', size);
    if (one_in(babble, 2)) {
        fill(babble, room, size);
    }
    return slice_of(room, size);
}

static void
put(Babble *babble, BrokerPacket packet)
{
    uint8_t room[300];

    while (babble->mutates && one_in(babble, 4)) {
        unsigned field = below(babble, BROKER_PACKET_NUMBERS + FLAT_SLICES);

        if (field < BROKER_PACKET_NUMBERS) {
            packet.numbers[field] = odd_number(babble);
        } else {
            packet.slices[field - BROKER_PACKET_NUMBERS] =
                odd_text(babble, room, sizeof room);
        }
    }
    raw_put(babble->out, packet);
}

static Slice
some_topic(Babble *babble)
{
    g_snprintf(babble->topic, sizeof babble->topic, "f.%u.%u",
               babble->number / GENERATION_SIZE % GENERATIONS,
               below(babble, G_N_ELEMENTS(topic_kinds)));
    return slice_text(babble->topic);
}

/* Appends a frame with a TLV message, which may be damaged. */
static void
put_typed(Babble *babble, GByteArray *body, uint64_t sequence)
{
    uint8_t bytes[512] = {0}, value[64], header[TOPIC_FRAME_HEADER];
    TlvBuilder builder = tlv_begin(bytes, sizeof bytes);
    TlvHeader fields = {.source = 1, .sequence = sequence};
    size_t size;

    do {
        TlvBuilder before = builder;
        uint8_t type = (uint8_t)(1 + below(babble, 120));

        fill(babble, value, sizeof value);
        tlv_add(&builder, type, value, 4 * (size_t)below(babble, 17));
        if (builder.error != TLV_OK) {
            builder = before;
        }
    } while (builder.size <= TLV_HEADER_SIZE || one_in(babble, 3));
    fields.timestamp_ns = odd_number(babble);
    tlv_finish(&builder, &fields);
    size = builder.size;
    if (one_in(babble, 3)) {
        fill(babble, bytes + below(babble, size), 1);
    }
    topic_frames_header(header, size);
    g_byte_array_append(body, header, sizeof header);
    g_byte_array_append(body, bytes, (guint)size);
}

static void
put_batch(Babble *babble, uint64_t *sequence)
{
    static const unsigned large[] = {66000, 71000, TOPIC_MESSAGE_MAX,
                                     TOPIC_MESSAGE_MAX + 1};
    g_autoptr(GByteArray) body = g_byte_array_new();
    BrokerPacket packet = {.kind = BROKER_PUBLISH, .sequence = *sequence};

    packet.count = 1 + below(babble, one_in(babble, 20) ? 300 : 5);
    packet.topic = some_topic(babble);
    if (one_in(babble, 500)) {
        packet.count = 1;
        raw_put_frames(body, 1, PICK(babble, large));
    } else if (one_in(babble, 5)) {
        packet.topic.size *= below(babble, 2);
        for (unsigned i = 0; i < packet.count; i++) {
            put_typed(babble, body, *sequence + i);
        }
    } else {
        raw_put_frames(body, (unsigned)packet.count, below(babble, 40));
    }
    packet.body = slice_of(body->data, body->len);
    packet.round = one_in(babble, 4) ? below(babble, 2) : 100;
    packet.level = one_in(babble, 3) ? below(babble, 5) : 0;
    packet.priority = one_in(babble, 3) ? below(babble, 10) : 0;
    packet.delay = one_in(babble, 8) ? below(babble, 50000000) : 0;
    put(babble, packet);
    *sequence += one_in(babble, 8) ? below(babble, 3) : packet.count;
}

/* Appends DELETE, sometimes LIST, and rarely any other kind, such as PURGE. */
static void
put_administration(Babble *babble)
{
    BrokerPacket packet = {.kind = BROKER_DELETE, .topic = some_topic(babble)};

    packet.name = slice_text(PICK(babble, groups));
    if (one_in(babble, 4)) {
        packet.kind =
            one_in(babble, 2) ? BROKER_LIST : below(babble, BABBLE_KINDS);
        packet.body = slice_of(packet.topic.data, below(babble, 6));
    }
    put(babble, packet);
}

static void
put_subscription(Babble *babble)
{
    static const char *const wide[] = {"dead.f.>", "f.>", "*", "* *.* signals"};
    BrokerPacket packet = {.kind = BROKER_POSITION};

    packet.topic = some_topic(babble);
    while (one_in(babble, 3)) {
        packet.floor = below(babble, 1000);
        packet.offset = packet.floor + below(babble, 50);
        packet.count = below(babble, 20);
        put(babble, packet);
    }
    packet = (BrokerPacket){.kind = BROKER_SUBSCRIBE, .body = packet.topic};
    if (one_in(babble, 200)) {
        packet.body = slice_text(PICK(babble, wide));
    } else if (one_in(babble, 10)) {
        babble->topic[packet.body.size - 1] = '*';
    }
    packet.name = slice_text(PICK(babble, groups));
    packet.watch = packet.name.size == 0 && one_in(babble, 4);
    packet.start = below(babble, BROKER_START_TIME + 1);
    packet.offset = below(babble, 1000);
    packet.count = one_in(babble, 6) ? 0 : 1 + below(babble, 300);
    put(babble, packet);
}

static void
put_reaction(Babble *babble)
{
    static const BrokerKind kinds[] = {BROKER_SETTLE, BROKER_SETTLE,
                                       BROKER_SETTLE, BROKER_CREDIT,
                                       BROKER_RESUME, BROKER_PING};
    BrokerPacket packet = {.kind = PICK(babble, kinds), .tag = 1};

    packet.count = 1000;
    if (one_in(babble, 2)) {
        packet.tag = below(babble, 20);
        packet.count = below(babble, 5);
    }
    packet.action = one_in(babble, 2) ? below(babble, BROKER_TOUCH + 1) : 0;
    packet.delay = one_in(babble, 3) ? below(babble, 50000000) : 0;
    packet.size = below(babble, 100000);
    put(babble, packet);
}

/* Few identities are shared, so that connections replace each other. */
static void
put_dialogue(Babble *babble)
{
    bool produces = one_in(babble, 2);
    BrokerPacket hello = {.kind = BROKER_HELLO, .name = slice_text("fuzzer")};
    uint64_t sequence = 1;

    hello.instance = one_in(babble, 10) ? below(babble, 3) : 0;
    hello.round = below(babble, 3);
    if (produces) {
        hello.producer = 1 + (one_in(babble, 5) ? 0 : babble->number);
    }
    put(babble, hello);
    if (!produces) {
        put_subscription(babble);
    }
    for (unsigned left = below(babble, 16); left > 0; left--) {
        if (one_in(babble, 15)) {
            put_administration(babble);
        } else if (produces != one_in(babble, 100)) {
            put_batch(babble, &sequence);
        } else {
            put_reaction(babble);
        }
    }
    if (one_in(babble, 3)) {
        put(babble,
            (BrokerPacket){.kind = BROKER_BYE, .tag = below(babble, 20)});
    }
}

static void
put_text(Babble *babble, const char *text)
{
    g_byte_array_append(babble->out, (const uint8_t *)text,
                        (guint)strlen(text));
}

static void
put_http(Babble *babble)
{
    static const char *const verbs[] = {"GET ", "GET ", "HEAD ", "POST ", "G"};
    static const char *const paths[] = {"/health", "/health?a=b", "/", "",
                                        "/../%00"};
    static const char *const ends[] = {"\r\n\r\n", "\n\n", "\r\n"};

    put_text(babble, PICK(babble, verbs));
    put_text(babble, one_in(babble, 200) ? "/metrics" : PICK(babble, paths));
    put_text(babble, " HTTP/1.1");
    for (unsigned i = below(babble, one_in(babble, 20) ? 2000 : 3); i > 0;
         i--) {
        put_text(babble, "\r\nHost: broker");
    }
    put_text(babble, PICK(babble, ends));
}

static void
put_garbage(Babble *babble)
{
    GByteArray *out = babble->out;

    g_byte_array_set_size(out, FRAME_HEADER + below(babble, 2000));
    fill(babble, out->data, out->len);
    if (one_in(babble, 2)) {
        frame_header(out->data, below(babble, out->len));
    }
}

/* @out is not empty, and does not become so. */
static void
mutate_bytes(Babble *babble, GByteArray *out)
{
    unsigned at = below(babble, out->len);
    unsigned size = 1 + below(babble, MIN(out->len - at, 64));
    uint8_t part[64];

    switch (below(babble, 6)) {
    case 0:
        out->data[at] ^= (uint8_t)(1u << below(babble, 8));
        break;
    case 1:
        fill(babble, out->data + at, MIN(size, 4));
        break;
    case 2:
        memset(out->data + at, 0xff, MIN(size, 12));
        break;
    case 3:
        g_byte_array_remove_range(out, at, MIN(size, out->len - 1));
        break;
    case 4:
        memcpy(part, out->data + at, size);
        g_array_insert_vals((GArray *)out, below(babble, out->len), part, size);
        break;
    default:
        g_byte_array_set_size(out, at + 1);
        break;
    }
}

/* The broker has no accounts, so every client may join the groups of the
 * correct ones. This removes the patterns that could match their topics. */
static void
spare_other_topics(GByteArray *out)
{
    Slice rest = slice_of(out->data, out->len);
    BrokerPacket packet;

    while (raw_next(&rest, &packet)) {
        for (size_t i = 0;
             packet.kind == BROKER_SUBSCRIBE && i < packet.body.size; i++) {
            uint8_t *at = out->data + (packet.body.data - out->data) + i;

            if (*at == '>' && (i < 2 || at[-2] == '*' || at[-1] == ' ')) {
                *at = '*';
            }
        }
    }
}

GByteArray *
babble_make(uint32_t seed, uint32_t number)
{
    g_autoptr(GRand) random =
        g_rand_new_with_seed_array((guint32[]){seed, number}, 2);
    Babble babble = {
        .random = random, .number = number, .out = g_byte_array_new()};
    unsigned kind = below(&babble, 20);

    babble.mutates = one_in(&babble, 2);
    if (kind == 0) {
        put_garbage(&babble);
    } else if (kind < 3) {
        put_http(&babble);
    } else {
        put_dialogue(&babble);
    }
    while (one_in(&babble, 3)) {
        mutate_bytes(&babble, babble.out);
    }
    spare_other_topics(babble.out);
    return babble.out;
}
