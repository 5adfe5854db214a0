/* SPDX-License-Identifier: Apache-2.0 */
/* Little-endian numbers of 1 to 8 bytes, at any address. */
#ifndef SEEDBED_TLV_WIRE_H
#define SEEDBED_TLV_WIRE_H

#include <endian.h>
#include <stdint.h>
#include <string.h>

static inline uint64_t
tlv_wire_get(const uint8_t *at, size_t width)
{
    uint64_t number = 0;

    memcpy(&number, at, width);
    return le64toh(number);
}

static inline void
tlv_wire_put(uint8_t *at, size_t width, uint64_t number)
{
    number = htole64(number);
    memcpy(at, &number, width);
}

#endif
