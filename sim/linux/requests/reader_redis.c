/* SPDX-License-Identifier: Apache-2.0 */
/* Reads Redis's RESP 2 and 3, one value at a time. */
#include <string.h>

#include "sim/linux/requests/reader.h"

#define UNAVAILABLE                                                            \
    "LOADING BUSY READONLY MASTERDOWN CLUSTERDOWN TRYAGAIN NOREPLICAS "        \
    "MISCONF OOM UNBLOCKED"
#define KEYLESS                                                                \
    "AUTH CLIENT CLUSTER COMMAND CONFIG ECHO HELLO INFO PING QUIT SELECT "     \
    "SCRIPT SENTINEL READONLY ROLE TIME MULTI DISCARD UNWATCH"
#define SUBSCRIBES                                                             \
    "SUBSCRIBE PSUBSCRIBE SSUBSCRIBE UNSUBSCRIBE PUNSUBSCRIBE SUNSUBSCRIBE"
#define PUBLISHES "PUBLISH SPUBLISH XADD LPUSH RPUSH LPUSHX RPUSHX"
#define SCRIPTS   "EVAL EVALSHA FCALL EVAL_RO EVALSHA_RO FCALL_RO"
/* These writes answer 0 if they have changed nothing. */
#define COUNTS                                                                 \
    "DEL UNLINK HDEL SADD SREM ZREM LREM XDEL XACK SETNX HSETNX EXPIRE "       \
    "PEXPIRE ZREMRANGEBYSCORE"
#define READS                                                                  \
    "GET MGET EXISTS TYPE TTL PTTL KEYS SCAN DBSIZE STRLEN HGET HMGET "        \
    "HGETALL HEXISTS HKEYS HVALS HLEN LRANGE LINDEX LLEN SMEMBERS SISMEMBER "  \
    "SCARD ZRANGE ZREVRANGE ZRANGEBYSCORE ZSCORE ZRANK ZCARD ZCOUNT XRANGE "   \
    "XREVRANGE XLEN XREAD XPENDING XINFO HSCAN SSCAN ZSCAN GETRANGE GETBIT "   \
    "BITCOUNT PFCOUNT LPOS SMISMEMBER SRANDMEMBER SINTER SUNION SDIFF "        \
    "ZMSCORE "                                                                 \
    "ZREVRANK ZREVRANGEBYSCORE ZRANGEBYLEX EVAL_RO EVALSHA_RO FCALL_RO"

#define LINE_SIZE     16384u
#define PIPELINE_SIZE 1024u

typedef enum Expected {
    EXPECTS_ANY,
    EXPECTS_COUNT,
    EXPECTS_DATA,
    EXPECTS_CONFIRMATION
} Expected;

typedef struct Redis {
    /* The values of the request and of the answer: those that were read, and
     * those that their arrays have announced. */
    uint64_t read[2], announced[2];
    char first[2][24]; /* the command, and the first value of the answer */
    uint64_t key;      /* the index of the request's key among its values */
    uint64_t asked, answered;
    uint8_t
        expected[PIPELINE_SIZE]; /* a ring with an Expected for each request */
    bool subscribed;
    ReaderTransaction transaction;
} Redis;

static bool
knows(Slice bytes, bool from_server)
{
    return !from_server && bytes.size >= 2 && bytes.data[0] == '*' &&
           g_ascii_isdigit(bytes.data[1]);
}

static void
note_command(Redis *redis, const char *command, ReaderMessage *message)
{
    bool subscribes = word_list_has(command, SUBSCRIBES);
    ReaderRole role = subscribes || word_list_has(command, KEYLESS " WATCH")
                          ? READER_PREPARES
                      : word_list_has(command, READS)  ? READER_READS
                      : word_list_has(command, "EXEC") ? READER_COMMITS
                                                       : READER_WRITES;
    g_autofree char *upper = g_ascii_strup(command, -1);

    g_strlcpy(message->title, command, sizeof message->title);
    reader_name(message, reader_role(&redis->transaction, role), "%s", upper);
    message->writes = role <= READER_WRITES;
    message->commits = role == READER_COMMITS;
    message->replaces = word_list_has(command, "SET");
    message->publishes = word_list_has(command, PUBLISHES);
    if (word_list_has(command, "MULTI DISCARD")) {
        redis->transaction = (ReaderTransaction){.open = upper[0] == 'M'};
    }
    redis->subscribed |= subscribes;
    redis->key = word_list_has(command, KEYLESS " XREAD XREADGROUP")  ? 0
                 : word_list_has(command, SCRIPTS " BLMPOP")          ? 4
                 : word_list_has(command, "XGROUP XINFO LMPOP ZMPOP") ? 3
                                                                      : 2;
    redis->expected[redis->asked++ % PIPELINE_SIZE] =
        subscribes                                      ? EXPECTS_CONFIRMATION
        : word_list_has(command, READER_REDIS_BLOCKING) ? EXPECTS_DATA
        : role == READER_READS || word_list_has(command, COUNTS) ? EXPECTS_COUNT
                                                                 : EXPECTS_ANY;
}

/* The values of a request are its array, the command, and the arguments. */
static void
note_request(Redis *redis, Slice value, ReaderMessage *message)
{
    char *command = redis->first[0], word[READER_TITLE_SIZE] = "";
    uint64_t index = redis->read[0];

    reader_append(word, sizeof word, value);
    if (index == 1) {
        note_command(redis, command, message);
    } else if (word_list_has(command, "AUTH HELLO ACL CONFIG MIGRATE")) {
        reader_add_hidden(message, value);
        return;
    } else if (index == redis->key) {
        g_strlcpy(message->target, word, sizeof message->target);
        g_snprintf(message->title, sizeof message->title, "%s %s", command,
                   word);
        g_strlcat(message->name, " ", sizeof message->name);
        reader_append_masked(message->name, value);
    } else if (index == 2 && word_list_has(command, SCRIPTS)) {
        /* A script goes by the start of its SHA-1, as in EVALSHA. */
        g_autofree char *sum =
            word_list_has(command, "EVAL EVAL_RO")
                ? g_compute_checksum_for_data(G_CHECKSUM_SHA1, value.data,
                                              value.size)
                : NULL;

        g_snprintf(strchr(message->name, '\0'), 32, " %.*s",
                   message->name[0] == 'E' ? 7 : 30, sum ?: word);
        value = slice_sub(value, 0, 80);
        reader_add_hidden(message, slice_text(sum ?: ""));
    } else if (index == 3 && strcmp(word, "0") == 0) {
        redis->key = 0; /* a script without keys */
    } else if (redis->key == 0 && word_list_has(word, "STREAMS")) {
        redis->key = index + 1;
    }
    reader_add_value(message, " ", value);
}

static void
note_error(Slice value, ReaderMessage *message)
{
    reader_append(message->title, sizeof message->title, value);
    message->title[strcspn(message->title, " ")] = '\0';
    message->status = word_list_has(message->title, UNAVAILABLE)
                          ? READER_UNAVAILABLE
                          : READER_REJECTED;
}

static void
note_answer(Redis *redis, int type, int64_t count, Slice value,
            ReaderMessage *message)
{
    Expected expected = redis->expected[redis->answered % PIPELINE_SIZE];
    bool nil = type == '_' || count < 0, array = strchr("*%~>", type) != NULL;

    if (redis->read[1] == 0) {
        message->one_way = type == '>';
        message->idle = nil || (array && count == 0) ||
                        (expected == EXPECTS_COUNT && type == ':' &&
                         value.size == 1 && value.data[0] == '0');
        if (type == '-' || type == '!') {
            note_error(value, message);
        } else if (nil) {
            message->status =
                expected == EXPECTS_DATA ? READER_LATER : READER_MISSING;
        }
    } else if (redis->read[1] == 2 && redis->subscribed &&
               word_list_has(redis->first[1], "message pmessage smessage")) {
        message->one_way = true;
        reader_name(message, READER_COMMITS, "message ");
        reader_append_masked(message->name, value);
    }
    if (!array || count <= 0) {
        reader_add_value(message, " ",
                         nil     ? slice_text("(nil)")
                         : array ? slice_text("(empty)")
                                 : value);
    }
}

static void
finish(Redis *redis, bool from_server, ReaderMessage *message)
{
    message->complete = true;
    if (from_server && redis->subscribed &&
        word_list_has(redis->first[1], SUBSCRIBES)) {
        /* Each channel is confirmed, and the first one is the answer. */
        message->one_way = false;
        if (redis->answered == redis->asked ||
            redis->expected[redis->answered % PIPELINE_SIZE] !=
                EXPECTS_CONFIRMATION) {
            *message = (ReaderMessage){0};
        }
    } else if (message->name[0] == '\0' && (!from_server || message->one_way)) {
        reader_name(message, READER_PREPARES, "a message");
    }
    redis->answered += from_server && message->complete && !message->one_way &&
                       redis->answered < redis->asked;
    redis->read[from_server] = redis->announced[from_server] = 0;
    redis->first[from_server][0] = '\0';
}

static size_t
read_part(void *state, bool from_server, Slice bytes, ReaderMessage *message)
{
    Redis *redis = state;
    const uint8_t *end =
        memmem(bytes.data, MIN(bytes.size, LINE_SIZE), "\r\n", 2);
    int type = bytes.data[0];
    char digits[16] = "";
    gint64 count = 0;
    size_t size;
    Slice value;

    if (type == '\0' || strchr("$=!*%~>+-:_,#(", type) == NULL) {
        return READER_STRANGE;
    }
    if (end == NULL) {
        return bytes.size < LINE_SIZE ? 0 : READER_STRANGE;
    }
    size = (size_t)(end - bytes.data) + 2;
    value = slice_sub(bytes, 1, size - 3);
    reader_append(digits, sizeof digits, value);
    if (strchr("$=!*%~>", type) != NULL &&
        !g_ascii_string_to_signed(digits, 10, -1, G_MAXINT32, &count, NULL)) {
        return READER_STRANGE;
    }
    if (count >= 0 && strchr("$=!", type) != NULL) {
        value = slice_sub(bytes, size, (size_t)count);
        size += (size_t)count + 2;
        if (size > bytes.size) {
            return 0;
        }
    } else if (count > 0) {
        redis->announced[from_server] += (uint64_t)count << (type == '%');
    }
    if (redis->read[from_server] == 1) {
        reader_append(redis->first[from_server], sizeof redis->first[0], value);
    }
    reader_add_hidden(message, slice_sub(bytes, 0, (size_t)(end - bytes.data)));
    if (from_server) {
        note_answer(redis, type, count, value, message);
    } else if (redis->read[0] > 0) {
        note_request(redis, value, message);
    }
    if (redis->read[from_server]++ == redis->announced[from_server]) {
        finish(redis, from_server, message);
    }
    return size;
}

const Reader reader_redis = {knows, sizeof(Redis), NULL, read_part, "redis"};
