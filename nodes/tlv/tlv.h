/* SPDX-License-Identifier: Apache-2.0 */
/* Builds and parses messages of the format in seedbed-tlv(3): a header of 32
 * bytes, then items with a type, a length and a value. No function allocates
 * memory, and buffers may have any alignment. */
#ifndef SEEDBED_TLV_H
#define SEEDBED_TLV_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif
#pragma GCC visibility push(default)

#define TLV_MAGIC       0xDEADBEEFu
#define TLV_VERSION     1u
#define TLV_HEADER_SIZE 32u
#define TLV_VALUE_MAX   65535u
#define TLV_CHUNK_MAX   65531u /* the data in one chunk of a large value */
#define TLV_MESSAGE_MAX 1048576u

typedef enum TlvError {
    TLV_OK = 0,
    TLV_TRUNCATED,
    TLV_TRAILING_BYTES,
    TLV_BAD_MAGIC,
    TLV_BAD_VERSION,
    TLV_BAD_DOMAIN,
    TLV_BAD_CHECKSUM,
    TLV_TRUNCATED_ITEM,
    TLV_BAD_EXTENDED,
    TLV_BAD_TYPE,
    TLV_SIZE_MISMATCH,
    TLV_BAD_CHUNKS,
    TLV_NOT_FOUND,
    TLV_BUFFER_TOO_SMALL,
    TLV_TOO_LARGE,
    TLV_INVALID_INPUT,
    TLV_OVERFLOW,
    TLV_INEXACT,
    TLV_WRONG_DOMAIN,
    TLV_TOO_OLD,
    TLV_IN_FUTURE,
    TLV_DUPLICATE,
    TLV_SEQUENCE_GAP,
} TlvError;

typedef enum TlvDomain {
    TLV_DOMAIN_NONE = 0, /* never in a message */
    TLV_DOMAIN_MARKET_DATA,
    TLV_DOMAIN_SIGNAL,
    TLV_DOMAIN_EXECUTION,
    TLV_DOMAIN_SYSTEM,
} TlvDomain;

typedef enum TlvType {
#define TLV_TYPE(number, constant, name, least, most)                          \
    TLV_TYPE_##constant = (number),
#include "nodes/tlv/tlv_types.def"
#undef TLV_TYPE
} TlvType;

/* Other numbers are valid, too. */
typedef enum TlvSource {
    TLV_SOURCE_BINANCE = 1,
    TLV_SOURCE_KRAKEN = 2,
    TLV_SOURCE_COINBASE = 3,
    TLV_SOURCE_POLYGON = 4,
    TLV_SOURCE_GEMINI = 5,
    TLV_SOURCE_STRATEGY_FIRST = 20,
    TLV_SOURCE_STRATEGY_LAST = 23,
    TLV_SOURCE_PORTFOLIO = 40,
    TLV_SOURCE_RISK = 41,
    TLV_SOURCE_EXECUTION = 42,
    TLV_SOURCE_DASHBOARD = 60,
    TLV_SOURCE_METRICS = 61,
    TLV_SOURCE_STATE = 62,
    TLV_SOURCE_RELAY_FIRST = 80,
    TLV_SOURCE_RELAY_LAST = 82,
} TlvSource;

typedef struct TlvTypeInfo {
    const char *name;
    uint16_t least, most; /* enforced only if they are equal */
} TlvTypeInfo;

/* The fields of the header that the sender chooses. */
typedef struct TlvHeader {
    uint8_t domain; /* to build with 0 takes the domain of the first type */
    uint8_t source;
    uint8_t flags;
    uint64_t sequence;     /* counts from 1 for each source */
    uint64_t timestamp_ns; /* since the Unix epoch */
} TlvHeader;

/* A message and its items point into the bytes that were parsed. */
typedef struct TlvMessage {
    TlvHeader header;
    const uint8_t *payload;
    size_t payload_size;
} TlvMessage;

typedef struct TlvItem {
    uint8_t type;
    const uint8_t *value;
    size_t size;
} TlvItem;

typedef struct TlvBuilder {
    uint8_t *buffer;
    size_t capacity;
    size_t size;    /* of the message so far */
    TlvError error; /* the first one; later calls do nothing */
} TlvBuilder;

/* Returns a constant text, never NULL. */
const char *tlv_error_text(TlvError error);
/* Returns NULL if the type is unknown. */
const TlvTypeInfo *tlv_type_info(uint8_t type);
/* Returns TLV_DOMAIN_NONE for type 0 and from 120 on. */
TlvDomain tlv_type_domain(uint8_t type);
/* Returns the constant name of the topic for the first item's type. Returns
 * NULL if the message is malformed or the type has no topic. The checksum is
 * not tested. */
const char *tlv_topic(const void *message, size_t size);

/* Reads the size of a message from its header, to split a stream. Returns
 * TLV_TRUNCATED if @size is less than TLV_HEADER_SIZE. */
TlvError tlv_measure(const void *bytes, size_t size, size_t *message_size);
/* Checks the header, the checksum and all items. The bytes must be exactly one
 * message. After an error, @message has no items. */
TlvError tlv_parse(const void *bytes, size_t size, TlvMessage *message);
/* The same without the checksum. It is safe for any input, too. */
TlvError tlv_parse_trusted(const void *bytes, size_t size, TlvMessage *message);
/* Moves @item to the next item, or to the first if it is all zero. Returns
 * false at the end. */
bool tlv_next(const TlvMessage *message, TlvItem *item);
/* Finds the first item of @type. Returns false if there is none. */
bool tlv_find(const TlvMessage *message, uint8_t type, TlvItem *item);
/* Copies the value that tlv_add_large() has added. Sets @size also if it
 * returns TLV_BUFFER_TOO_SMALL. */
TlvError tlv_join(const TlvMessage *message, uint8_t type, void *out,
                  size_t capacity, size_t *size);

/* Begins a message in @buffer, which the caller owns. */
TlvBuilder tlv_begin(void *buffer, size_t capacity);
/* Adds an item, and returns the place where the caller has to write its value.
 * Returns NULL after an error. */
uint8_t *tlv_reserve(TlvBuilder *builder, uint8_t type, size_t size);
void tlv_add(TlvBuilder *builder, uint8_t type, const void *value, size_t size);
/* Like tlv_add(), but splits a value above TLV_VALUE_MAX into chunks. The
 * message must have no other item of @type. */
void tlv_add_large(TlvBuilder *builder, uint8_t type, const void *value,
                   size_t size);
/* Writes the header with its checksum. Returns the builder's first error. */
TlvError tlv_finish(TlvBuilder *builder, const TlvHeader *header);

#pragma GCC visibility pop
#ifdef __cplusplus
}
#endif

#endif
