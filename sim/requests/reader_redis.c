/* SPDX-License-Identifier: Apache-2.0 */
/* Reads Redis's RESP 2 and 3, one value at a time. */
#include <string.h>

#include "sim/requests/reader.h"

#define UNAVAILABLE                                                            \
    "LOADING BUSY READONLY MASTERDOWN CLUSTERDOWN TRYAGAIN NOREPLICAS "        \
    "MISCONF OOM UNBLOCKED"
#define KEYLESS                                                                \
    "AUTH CLIENT CLUSTER COMMAND CONFIG ECHO HELLO INFO PING QUIT SELECT"
#define BLOCKING                                                               \
    "BLPOP BRPOP BLMOVE BLMPOP BRPOPLPUSH BZPOPMIN BZPOPMAX XREAD XREADGROUP"
#define READS                                                                  \
    "GET MGET EXISTS TYPE TTL PTTL KEYS SCAN DBSIZE STRLEN HGET HMGET "        \
    "HGETALL HEXISTS HKEYS HVALS HLEN LRANGE LINDEX LLEN SMEMBERS SISMEMBER "  \
    "SCARD ZRANGE ZREVRANGE ZRANGEBYSCORE ZSCORE ZRANK ZCARD ZCOUNT XRANGE "   \
    "XREVRANGE XLEN XREAD XPENDING"

typedef struct Redis {
    /* The values of the request and of the answer: those that were read, and
     * those that their arrays have announced. */
    uint64_t read[2], announced[2];
    bool blocks; /* the last request waits for data */
} Redis;

static bool
knows(Slice bytes, bool from_server)
{
    return !from_server && bytes.size >= 2 && bytes.data[0] == '*' &&
           g_ascii_isdigit(bytes.data[1]);
}

/* The values of a request are its array, the command, the key, and more. */
static void
note_request(Redis *redis, Slice value, ReaderMessage *message)
{
    if (redis->read[0] == 1) {
        reader_append(message->title, sizeof message->title, value);
        message->writes = !reader_is_among(message->title, READS " " KEYLESS);
        message->replaces = reader_is_among(message->title, "SET");
        redis->blocks = reader_is_among(message->title, BLOCKING);
    } else if (redis->read[0] == 2 &&
               !reader_is_among(message->title, KEYLESS)) {
        reader_append(message->target, sizeof message->target, value);
        reader_append(message->title, sizeof message->title, slice_text(" "));
        reader_append(message->title, sizeof message->title, value);
    }
}

static void
note_error(Slice value, ReaderMessage *message)
{
    reader_append(message->title, sizeof message->title, value);
    message->title[strcspn(message->title, " ")] = '\0';
    message->status = reader_is_among(message->title, UNAVAILABLE)
                          ? READER_UNAVAILABLE
                          : READER_REJECTED;
}

static size_t
read_part(void *state, bool from_server, Slice bytes, ReaderMessage *message)
{
    Redis *redis = state;
    const uint8_t *end = memmem(bytes.data, bytes.size, "\r\n", 2);
    int type = bytes.data[0];
    char digits[16] = "";
    gint64 count = 0;
    size_t size;
    Slice value;

    if (type == '\0' || strchr("$=!*%~>+-:_,#(", type) == NULL) {
        return READER_STRANGE;
    }
    if (end == NULL) {
        return 0;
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
    if (!from_server) {
        note_request(redis, value, message);
    } else if (!message->begun && (type == '-' || type == '!')) {
        note_error(value, message);
    } else if (!message->begun && (type == '_' || count < 0)) {
        message->status = redis->blocks ? READER_LATER : READER_MISSING;
    }
    reader_add(message, slice_sub(bytes, 0, size));
    if (redis->read[from_server]++ == redis->announced[from_server]) {
        redis->read[from_server] = redis->announced[from_server] = 0;
        message->complete = true;
    }
    return size;
}

const Reader reader_redis = {knows, sizeof(Redis), NULL, read_part, "redis"};
