/* SPDX-License-Identifier: Apache-2.0 */
/* The header, both forms of items, and chunks. */
#include "nodes/tlv/tlv.h"

#include <libdeflate.h>

#include "nodes/tlv/tlv_wire.h"

enum {
    AT_DOMAIN = 4,
    AT_VERSION = 5,
    AT_SOURCE = 6,
    AT_FLAGS = 7,
    AT_SEQUENCE = 8,
    AT_TIMESTAMP = 16,
    AT_PAYLOAD_SIZE = 24,
    AT_CHECKSUM = 28,
};

#define EXTENDED      255u
#define STANDARD_HEAD 2u
#define EXTENDED_HEAD 5u
#define INDEX_SIZE    4u
#define CHECKSUM_SIZE 4u
#define SHORT_PAYLOAD 64u

static const TlvTypeInfo types[256] = {
#define TLV_TYPE(number, constant, name, least, most)                          \
    [number] = {name, least, most},
#include "nodes/tlv/tlv_types.def"
#undef TLV_TYPE
};

const char *
tlv_error_text(TlvError error)
{
    static const char *const texts[] = {
        [TLV_OK] = "no error",
        [TLV_TRUNCATED] = "the TLV message is incomplete",
        [TLV_TRAILING_BYTES] = "the message is longer than its header says",
        [TLV_BAD_MAGIC] = "the message does not begin with EF BE AD DE",
        [TLV_BAD_VERSION] = "the version in the header is not 1",
        [TLV_BAD_DOMAIN] = "the domain in the header is not 1 to 4",
        [TLV_BAD_CHECKSUM] = "the checksum is wrong",
        [TLV_TRUNCATED_ITEM] = "a TLV goes past the end of the message",
        [TLV_BAD_EXTENDED] = "the second byte of an extended TLV is not 0",
        [TLV_BAD_TYPE] = "the type of a TLV is not 1 to 254",
        [TLV_SIZE_MISMATCH] = "a TLV has the wrong size for its type",
        [TLV_BAD_CHUNKS] = "chunks are missing or out of order",
        [TLV_NOT_FOUND] = "the message has no TLV of this type",
        [TLV_BUFFER_TOO_SMALL] = "the buffer is too small",
        [TLV_TOO_LARGE] = "the message or one of its values is too large",
        [TLV_INVALID_INPUT] = "a value is not valid",
        [TLV_OVERFLOW] = "the amount does not fit into 64 bits",
        [TLV_INEXACT] = "the amount has too many decimal places",
        [TLV_WRONG_DOMAIN] = "the first TLV belongs to another domain",
        [TLV_TOO_OLD] = "the timestamp is too old",
        [TLV_IN_FUTURE] = "the timestamp is too far in the future",
        [TLV_DUPLICATE] = "the sequence number of the source did not rise",
        [TLV_SEQUENCE_GAP] = "the source skipped too many sequence numbers",
    };

    return (size_t)error < sizeof texts / sizeof *texts ? texts[error]
                                                        : "unknown error";
}

const TlvTypeInfo *
tlv_type_info(uint8_t type)
{
    return types[type].name != NULL ? &types[type] : NULL;
}

TlvDomain
tlv_type_domain(uint8_t type)
{
    static const TlvDomain by_twenty[] = {
        TLV_DOMAIN_MARKET_DATA, TLV_DOMAIN_SIGNAL, TLV_DOMAIN_EXECUTION,
        TLV_DOMAIN_SIGNAL,      TLV_DOMAIN_SYSTEM, TLV_DOMAIN_SYSTEM,
    };

    return type == 0 || type >= 120 ? TLV_DOMAIN_NONE : by_twenty[type / 20];
}

static bool
is_domain(unsigned domain)
{
    return domain >= TLV_DOMAIN_MARKET_DATA && domain <= TLV_DOMAIN_SYSTEM;
}

static TlvError
check_item(uint8_t type, size_t size)
{
    const TlvTypeInfo *info = &types[type];

    if (type == 0 || type == EXTENDED) {
        return TLV_BAD_TYPE;
    }
    if (info->name != NULL && info->least == info->most && size != info->most) {
        return TLV_SIZE_MISMATCH;
    }
    return TLV_OK;
}

/* For a short message, most of the cost is in the end of each call of
 * libdeflate. So it is faster to join the bytes around the checksum. */
static uint32_t
checksum(const uint8_t *message, size_t size)
{
    const uint8_t *payload = message + TLV_HEADER_SIZE;
    size_t payload_size = size - TLV_HEADER_SIZE;
    uint8_t joined[AT_CHECKSUM + SHORT_PAYLOAD];

    if (payload_size > SHORT_PAYLOAD) {
        return libdeflate_crc32(libdeflate_crc32(0, message, AT_CHECKSUM),
                                payload, payload_size);
    }
    memcpy(joined, message, AT_CHECKSUM);
    memcpy(joined + AT_CHECKSUM, payload, payload_size);
    return libdeflate_crc32(0, joined, AT_CHECKSUM + payload_size);
}

/* @at must be before @end. */
static inline TlvError
read_item(const uint8_t *at, const uint8_t *end, TlvItem *item)
{
    size_t left = (size_t)(end - at);
    size_t head = at[0] == EXTENDED ? EXTENDED_HEAD : STANDARD_HEAD;

    if (left < head) {
        return TLV_TRUNCATED_ITEM;
    }
    if (head == STANDARD_HEAD) {
        *item = (TlvItem){at[0], at + head, at[1]};
    } else if (at[1] == 0) {
        *item = (TlvItem){at[2], at + head, tlv_wire_get(at + 3, 2)};
    } else {
        return TLV_BAD_EXTENDED;
    }
    return item->size > left - head ? TLV_TRUNCATED_ITEM
                                    : check_item(item->type, item->size);
}

static inline TlvError
measure(const uint8_t *at, size_t size, size_t *message_size)
{
    if (size < TLV_HEADER_SIZE) {
        return TLV_TRUNCATED;
    }
    if (tlv_wire_get(at, 4) != TLV_MAGIC) {
        return TLV_BAD_MAGIC;
    }
    if (at[AT_VERSION] != TLV_VERSION) {
        return TLV_BAD_VERSION;
    }
    if (!is_domain(at[AT_DOMAIN])) {
        return TLV_BAD_DOMAIN;
    }
    uint64_t total = TLV_HEADER_SIZE + tlv_wire_get(at + AT_PAYLOAD_SIZE, 4);

    if (total > TLV_MESSAGE_MAX) {
        return TLV_TOO_LARGE;
    }
    *message_size = total;
    return TLV_OK;
}

TlvError
tlv_measure(const void *bytes, size_t size, size_t *message_size)
{
    return measure(bytes, size, message_size);
}

static inline TlvError
parse(const uint8_t *bytes, size_t size, bool trusted, TlvMessage *message)
{
    size_t declared = 0;
    TlvError error = measure(bytes, size, &declared);
    TlvItem item;

    *message = (TlvMessage){0};
    if (error != TLV_OK) {
        return error;
    }
    if (size != declared) {
        return size < declared ? TLV_TRUNCATED : TLV_TRAILING_BYTES;
    }
    if (!trusted &&
        checksum(bytes, size) != tlv_wire_get(bytes + AT_CHECKSUM, 4)) {
        return TLV_BAD_CHECKSUM;
    }
    for (const uint8_t *at = bytes + TLV_HEADER_SIZE; at < bytes + size;
         at = item.value + item.size) {
        error = read_item(at, bytes + size, &item);
        if (error != TLV_OK) {
            return error;
        }
    }
    message->header.domain = bytes[AT_DOMAIN];
    message->header.source = bytes[AT_SOURCE];
    message->header.flags = bytes[AT_FLAGS];
    message->header.sequence = tlv_wire_get(bytes + AT_SEQUENCE, 8);
    message->header.timestamp_ns = tlv_wire_get(bytes + AT_TIMESTAMP, 8);
    message->payload = bytes + TLV_HEADER_SIZE;
    message->payload_size = size - TLV_HEADER_SIZE;
    return TLV_OK;
}

TlvError
tlv_parse(const void *bytes, size_t size, TlvMessage *message)
{
    return parse(bytes, size, false, message);
}

TlvError
tlv_parse_trusted(const void *bytes, size_t size, TlvMessage *message)
{
    return parse(bytes, size, true, message);
}

bool
tlv_next(const TlvMessage *message, TlvItem *item)
{
    if (message->payload_size == 0) {
        return false;
    }
    const uint8_t *end = message->payload + message->payload_size;
    const uint8_t *at =
        item->value != NULL ? item->value + item->size : message->payload;

    return at < end && read_item(at, end, item) == TLV_OK;
}

static bool
next_of_type(const TlvMessage *message, uint8_t type, TlvItem *item)
{
    while (tlv_next(message, item)) {
        if (item->type == type) {
            return true;
        }
    }
    return false;
}

bool
tlv_find(const TlvMessage *message, uint8_t type, TlvItem *item)
{
    *item = (TlvItem){0};
    return next_of_type(message, type, item);
}

/* The items of @message must be well formed. */
static TlvDomain
first_domain(const uint8_t *message, size_t size)
{
    const uint8_t *at = message + TLV_HEADER_SIZE;

    return size == TLV_HEADER_SIZE
               ? TLV_DOMAIN_NONE
               : tlv_type_domain(at[0] == EXTENDED ? at[2] : at[0]);
}

const char *
tlv_topic(const void *message, size_t size)
{
    static const char *const topics[] = {NULL, "market_data", "signals",
                                         "execution", "system"};
    TlvMessage parsed;

    if (parse(message, size, true, &parsed) != TLV_OK) {
        return NULL;
    }
    return topics[first_domain(message, size)];
}

TlvError
tlv_join(const TlvMessage *message, uint8_t type, void *out, size_t capacity,
         size_t *size)
{
    TlvItem item;

    *size = 0;
    if (!tlv_find(message, type, &item)) {
        return TLV_NOT_FOUND;
    }
    /* The format has no mark for chunks. A single item is a whole value. */
    TlvItem second = item;
    size_t skip = next_of_type(message, type, &second) ? INDEX_SIZE : 0;
    uint32_t index = 0;

    do {
        if (skip > 0 && (item.size < skip ||
                         tlv_wire_get(item.value, INDEX_SIZE) != index)) {
            return TLV_BAD_CHUNKS;
        }
        size_t part = item.size - skip;

        if (part > 0 && *size + part <= capacity) {
            memcpy((uint8_t *)out + *size, item.value + skip, part);
        }
        *size += part;
        index++;
    } while (next_of_type(message, type, &item));
    return *size <= capacity ? TLV_OK : TLV_BUFFER_TOO_SMALL;
}

TlvBuilder
tlv_begin(void *buffer, size_t capacity)
{
    return (TlvBuilder){buffer, capacity, TLV_HEADER_SIZE,
                        capacity < TLV_HEADER_SIZE ? TLV_BUFFER_TOO_SMALL
                                                   : TLV_OK};
}

uint8_t *
tlv_reserve(TlvBuilder *builder, uint8_t type, size_t size)
{
    size_t head = size > UINT8_MAX ? EXTENDED_HEAD : STANDARD_HEAD;
    size_t total = builder->size + head + size;

    if (builder->error != TLV_OK) {
        return NULL;
    }
    if (size > TLV_VALUE_MAX || total > TLV_MESSAGE_MAX) {
        builder->error = TLV_TOO_LARGE;
    } else if (total > builder->capacity) {
        builder->error = TLV_BUFFER_TOO_SMALL;
    } else {
        builder->error = check_item(type, size);
    }
    if (builder->error != TLV_OK) {
        return NULL;
    }
    uint8_t *at = builder->buffer + builder->size;

    if (head == STANDARD_HEAD) {
        at[0] = type;
        at[1] = (uint8_t)size;
    } else {
        at[0] = EXTENDED;
        at[1] = 0;
        at[2] = type;
        tlv_wire_put(at + 3, 2, size);
    }
    builder->size = total;
    return at + head;
}

void
tlv_add(TlvBuilder *builder, uint8_t type, const void *value, size_t size)
{
    uint8_t *at = tlv_reserve(builder, type, size);

    if (at != NULL && size > 0) {
        memcpy(at, value, size);
    }
}

void
tlv_add_large(TlvBuilder *builder, uint8_t type, const void *value, size_t size)
{
    if (size <= TLV_VALUE_MAX) {
        tlv_add(builder, type, value, size);
        return;
    }
    for (size_t done = 0; done < size; done += TLV_CHUNK_MAX) {
        size_t part = size - done < TLV_CHUNK_MAX ? size - done : TLV_CHUNK_MAX;
        uint8_t *at = tlv_reserve(builder, type, INDEX_SIZE + part);

        if (at == NULL) {
            return;
        }
        tlv_wire_put(at, INDEX_SIZE, done / TLV_CHUNK_MAX);
        memcpy(at + INDEX_SIZE, (const uint8_t *)value + done, part);
    }
}

/* Writes the header up to its checksum. */
static inline void
put_header(uint8_t *at, const TlvHeader *header, uint8_t domain, size_t size)
{
    tlv_wire_put(at, 4, TLV_MAGIC);
    at[AT_DOMAIN] = domain;
    at[AT_VERSION] = TLV_VERSION;
    at[AT_SOURCE] = header->source;
    at[AT_FLAGS] = header->flags;
    tlv_wire_put(at + AT_SEQUENCE, 8, header->sequence);
    tlv_wire_put(at + AT_TIMESTAMP, 8, header->timestamp_ns);
    tlv_wire_put(at + AT_PAYLOAD_SIZE, 4, size - TLV_HEADER_SIZE);
}

TlvError
tlv_finish(TlvBuilder *builder, const TlvHeader *header)
{
    uint8_t *at = builder->buffer;
    size_t size = builder->size;

    if (builder->error != TLV_OK) {
        return builder->error;
    }
    uint8_t domain = header->domain != TLV_DOMAIN_NONE
                         ? header->domain
                         : (uint8_t)first_domain(at, size);

    if (!is_domain(domain)) {
        return TLV_BAD_DOMAIN;
    }
    /* The header first stands next to the payload, so that the checksum needs
     * neither two calls nor a copy. */
    put_header(at + CHECKSUM_SIZE, header, domain, size);
    uint32_t sum =
        libdeflate_crc32(0, at + CHECKSUM_SIZE, size - CHECKSUM_SIZE);

    put_header(at, header, domain, size);
    tlv_wire_put(at + AT_CHECKSUM, CHECKSUM_SIZE, sum);
    return TLV_OK;
}
