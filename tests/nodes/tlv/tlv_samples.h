/* SPDX-License-Identifier: Apache-2.0 */
/* TLV messages for any test. */
#ifndef SEEDBED_TLV_SAMPLES_H
#define SEEDBED_TLV_SAMPLES_H

#include "nodes/tlv/tlv.h"

#define TLV_SAMPLES_TIME_NS  UINT64_C(1700000000000000000)
#define TLV_SAMPLES_SIZE_MAX 2560u

typedef struct TlvSample {
    const char *description;
    const char *topic; /* NULL if its type has none */
    uint8_t type;      /* of the first item */
    unsigned item_count;
    const uint8_t *bytes;
    size_t size;
} TlvSample;

/* Messages in the format of the old relays. All have TLV_SAMPLES_TIME_NS, so
 * the security policy refuses them at the real time. */
extern const TlvSample tlv_samples[];
extern const size_t tlv_samples_count;

/* Returns NULL if @bytes parse, have the structure of @sample and equal it.
 * Otherwise returns a line with its description, which the caller frees. */
char *tlv_samples_check(const TlvSample *sample, const void *bytes,
                        size_t size);
/* Builds a valid message of any @type from 1 to 254, and returns its size. The
 * domain in @header may be 0. */
size_t tlv_samples_build(uint8_t type, TlvHeader header,
                         uint8_t out[TLV_SAMPLES_SIZE_MAX]);

#endif
