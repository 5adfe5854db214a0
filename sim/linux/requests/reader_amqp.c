/* SPDX-License-Identifier: Apache-2.0 */
/* Reads AMQP 0-9-1. A message's id is its channel. A publication that the
 * broker confirms also has its number there. */
#include <string.h>

#include "nodes/hash.h"
#include "sim/linux/requests/reader.h"

#define GREETING        "AMQP\0\0\11\1"
#define FRAMING_SIZE    8u /* also the size of the greeting */
#define FRAME_END       0xce
#define CHANNELS_MAX    2048u
#define UNCONFIRMED_MAX 16384u
/* A forced close, a lack of resources, and an internal error. */
#define UNAVAILABLE "320 506 541"

enum { FRAME_METHOD = 1, FRAME_HEADER, FRAME_BODY };
/* A method's code is 1000 times its class, plus its number. */
enum {
    CONNECTION_CLOSE = 10050,
    CHANNEL_OPEN = 20010,
    CHANNEL_CLOSE = 20040,
    CONSUME_OK = 60021,
    CANCEL = 60030,
    PUBLISH = 60040,
    RETURN = 60050,
    DELIVER = 60060,
    GET_OK = 60071,
    GET_EMPTY,
    ACK = 60080,
    REJECT = 60090,
    NACK = 60120,
    CONFIRM = 85010,
    TX_SELECT = 90010
};

typedef struct Method {
    unsigned code;
    const char *name;
    ReaderRole role; /* inside a transaction */
    /* A digit skips so many bytes, "s" skips a string, and "n" is a name. */
    const char *arguments;
    unsigned no_wait; /* that flag in the next byte */
} Method;

/* The other methods are answers, or need none. */
static const Method methods[] = {
    {10011, "the login", READER_PREPARES, "", 0},
    {10021, "the login", READER_PREPARES, "", 0},
    {10040, "connection.open", READER_PREPARES, "", 0},
    {CONNECTION_CLOSE, "connection.close", READER_PREPARES, "", 0},
    {CHANNEL_OPEN, "channel.open", READER_PREPARES, "", 0},
    {CHANNEL_CLOSE, "channel.close", READER_PREPARES, "", 0},
    {40010, "exchange.declare", READER_PREPARES, "2ns", 16},
    {40020, "exchange.delete", READER_WRITES, "2n", 2},
    {40030, "exchange.bind", READER_PREPARES, "2nnn", 1},
    {40040, "exchange.unbind", READER_PREPARES, "2nnn", 1},
    {50010, "queue.declare", READER_PREPARES, "2n", 16},
    {50020, "queue.bind", READER_PREPARES, "2nnn", 1},
    {50030, "queue.purge", READER_WRITES, "2n", 1},
    {50040, "queue.delete", READER_WRITES, "2n", 4},
    {50050, "queue.unbind", READER_PREPARES, "2nnn", 0},
    {60010, "basic.qos", READER_PREPARES, "", 0},
    {60020, "basic.consume", READER_PREPARES, "2ns", 8},
    {CANCEL, "basic.cancel", READER_PREPARES, "s", 1},
    {PUBLISH, "basic.publish", READER_WRITES, "2nn", 0},
    {RETURN, "basic.return", READER_COMMITS, "2snn", 0},
    {DELIVER, "basic.deliver", READER_COMMITS, "s9nn", 0},
    {60070, "basic.get", READER_READS, "2n", 0},
    {ACK, "basic.ack", READER_WRITES, "", 0},
    {REJECT, "basic.reject", READER_WRITES, "", 0},
    {60110, "basic.recover", READER_PREPARES, "", 0},
    {NACK, "basic.nack", READER_WRITES, "", 0},
    {CONFIRM, "confirm.select", READER_PREPARES, "", 1},
    {TX_SELECT, "tx.select", READER_PREPARES, "", 0},
    {90020, "tx.commit", READER_COMMITS, "", 0},
    {90030, "tx.rollback", READER_PREPARES, "", 0},
};

typedef struct AmqpChannel {
    ReaderMessage messages[2]; /* those that wait for their bodies */
    uint64_t missing[2];       /* bytes of these bodies */
    bool confirms, transacts;
    size_t published;
    GQueue unconfirmed; /* the numbers of publications */
} AmqpChannel;

typedef struct Amqp {
    GHashTable *channels; /* NULL before the greeting */
} Amqp;

static bool
knows(Slice bytes, bool from_server)
{
    return !from_server && bytes.size >= FRAMING_SIZE &&
           memcmp(bytes.data, GREETING, FRAMING_SIZE) == 0;
}

/* Returns false if @code is not among the methods. */
static bool
name_method(unsigned code, Slice body, ReaderMessage *message)
{
    const Method *method = methods;

    while (method->code != code) {
        if (++method == methods + G_N_ELEMENTS(methods)) {
            return false;
        }
    }
    reader_name(message, method->role, "%s", method->name);
    reader_add(message, slice_text(method->name));
    for (const char *at = method->arguments; *at != '\0'; at++) {
        Slice value = reader_take(&body, g_ascii_isdigit(*at)
                                             ? (size_t)(*at - '0')
                                             : reader_take_big(&body, 1));

        if (*at == 'n' && value.size > 0) {
            g_strlcat(message->name, " ", sizeof message->name);
            reader_append_masked(message->name, value);
            reader_add_value(message, " ", value);
            message->target[0] = '\0';
            reader_append(message->target, sizeof message->target, value);
        }
    }
    g_strlcpy(message->title, message->content, sizeof message->title);
    message->one_way = (reader_take_big(&body, 1) & method->no_wait) != 0;
    return true;
}

static void
read_request(AmqpChannel *channel, unsigned code, Slice body,
             ReaderMessage *message)
{
    if (code == CHANNEL_OPEN) {
        g_queue_clear(&channel->unconfirmed);
        *channel = (AmqpChannel){0};
    }
    message->complete = name_method(code, body, message);
    message->writes = message->role == READER_WRITES;
    message->commits = message->role == READER_COMMITS;
    message->publishes = code == PUBLISH;
    message->one_way |= code == ACK || code == NACK || code == REJECT ||
                        (code == PUBLISH && !channel->confirms);
    if (message->writes && !channel->transacts) {
        message->role = READER_COMMITS;
    }
    if (code == PUBLISH && channel->confirms) {
        message->id |= ++channel->published << 16;
        g_queue_push_tail(&channel->unconfirmed,
                          GSIZE_TO_POINTER(channel->published));
    }
    channel->confirms |= code == CONFIRM;
    channel->transacts |= code == TX_SELECT;
}

/* Returns true if the same frame may answer a further publication. */
static bool
read_answer(AmqpChannel *channel, unsigned code, Slice body,
            ReaderMessage *message)
{
    size_t number = GPOINTER_TO_SIZE(g_queue_peek_head(&channel->unconfirmed));
    bool again = false;

    if (code == ACK || code == NACK) {
        size_t tag = reader_take_big(&body, 8);

        again = (reader_take_big(&body, 1) & 1) != 0 && number != 0 &&
                (number < tag || tag == 0);
        number = again ? number : tag;
        g_strlcpy(message->title, code == ACK ? "ack" : "nack",
                  sizeof message->title);
        message->status = code == ACK ? READER_OK : READER_UNAVAILABLE;
    } else if (code == CHANNEL_CLOSE || code == CONNECTION_CLOSE) {
        unsigned reply = (unsigned)reader_take_big(&body, 2);

        again = number != 0;
        g_snprintf(message->title, sizeof message->title, "%u", reply);
        reader_add(message, reader_take(&body, reader_take_big(&body, 1)));
        message->status = word_list_has(message->title, UNAVAILABLE)
                              ? READER_UNAVAILABLE
                          : reply == 404 ? READER_MISSING
                                         : READER_REJECTED;
    } else {
        number = 0;
        message->one_way = name_method(code, body, message);
        message->idle = code == GET_EMPTY;
        message->status =
            message->idle || code == CONSUME_OK ? READER_LATER : READER_OK;
    }
    if (number != 0) {
        g_queue_remove(&channel->unconfirmed, GSIZE_TO_POINTER(number));
    }
    message->id |= number << 16;
    message->complete = true;
    return again;
}

static void
free_channel(void *data)
{
    g_queue_clear(&((AmqpChannel *)data)->unconfirmed);
    g_free(data);
}

/* Returns a hash of the ninth of the @properties, message-id, or 0. */
static uint64_t
identity_of(Slice properties)
{
    static const uint8_t length_sizes[] = {1, 1, 4, 0, 0, 1, 1, 1, 1};
    uint64_t flags = reader_take_big(&properties, 2);
    Slice value = {0};

    for (unsigned i = 0; i < sizeof length_sizes; i++) {
        value = reader_take(
            &properties, (flags & 0x8000u >> i) == 0 ? 0
                         : length_sizes[i] == 0
                             ? 1
                             : reader_take_big(&properties, length_sizes[i]));
    }
    return value.size > 0 ? hash_slice(&value) | 1 : 0;
}

/* Returns true if the frame has to be read again. */
static bool
read_frame(AmqpChannel *channel, bool from_server, uint64_t type, Slice body,
           ReaderMessage *message)
{
    ReaderMessage *waiting = &channel->messages[from_server];
    uint64_t *missing = &channel->missing[from_server];

    if (type == FRAME_METHOD) {
        unsigned both = (unsigned)reader_take_big(&body, 4);
        unsigned code = (both >> 16) * 1000 + (both & 0xffff);

        if (!from_server) {
            read_request(channel, code, body, message);
        } else if (read_answer(channel, code, body, message)) {
            return true;
        }
        if (message->complete && (code == PUBLISH || code == RETURN ||
                                  code == DELIVER || code == GET_OK)) {
            message->complete = false;
            *waiting = *message;
            reader_add_value(waiting, " ", slice_text(""));
        }
    } else if (waiting->begun && (type == FRAME_HEADER || type == FRAME_BODY)) {
        if (type == FRAME_HEADER) {
            *missing = reader_take_big(&body, 12); /* the last 8 bytes count */
            waiting->once = identity_of(body);
        } else {
            reader_add(waiting, body);
            *missing -= MIN(*missing, body.size);
        }
        *message = *waiting;
        message->complete = *missing == 0;
        waiting->begun = !message->complete;
    }
    if (!message->complete) {
        *message = (ReaderMessage){0};
    }
    return false;
}

static size_t
read_part(void *state, bool from_server, Slice bytes, ReaderMessage *message)
{
    Amqp *amqp = state;
    uint64_t type = reader_take_big(&bytes, 1);
    size_t id = reader_take_big(&bytes, 2);
    Slice body = reader_take(&bytes, reader_take_big(&bytes, 4));
    AmqpChannel *channel;

    if (amqp->channels == NULL) {
        amqp->channels = g_hash_table_new_full(NULL, NULL, NULL, free_channel);
        reader_name(message, READER_PREPARES, "the handshake");
        message->complete = true;
        return FRAMING_SIZE;
    }
    if (bytes.size == 0) {
        return 0;
    }
    channel = g_hash_table_lookup(amqp->channels, GSIZE_TO_POINTER(id));
    if (channel == NULL) {
        channel = g_new0(AmqpChannel, 1);
        g_hash_table_insert(amqp->channels, GSIZE_TO_POINTER(id), channel);
    }
    if (bytes.data[0] != FRAME_END ||
        channel->unconfirmed.length > UNCONFIRMED_MAX ||
        g_hash_table_size(amqp->channels) > CHANNELS_MAX) {
        return READER_STRANGE;
    }
    message->id = id;
    return read_frame(channel, from_server, type, body, message)
               ? 0
               : FRAMING_SIZE + body.size;
}

static void
clear(void *state)
{
    g_clear_pointer(&((Amqp *)state)->channels, g_hash_table_unref);
}

const Reader reader_amqp = {knows, sizeof(Amqp), clear, read_part, "amqp"};
