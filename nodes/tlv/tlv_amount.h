/* SPDX-License-Identifier: Apache-2.0 */
/* Money as integers with a fixed number of decimal places. A function that
 * returns an error leaves its result unchanged. */
#ifndef SEEDBED_TLV_AMOUNT_H
#define SEEDBED_TLV_AMOUNT_H

#include "nodes/tlv/tlv.h"

#ifdef __cplusplus
extern "C" {
#endif
#pragma GCC visibility push(default)

#define TLV_PRICE_DECIMALS   8u
#define TLV_PRICE_ONE        INT64_C(100000000)
#define TLV_BASIS_POINTS     10000
#define TLV_DECIMALS_MAX     18u /* more give TLV_INVALID_INPUT */
#define TLV_AMOUNT_TEXT_SIZE 22u

/* Reads a text such as "-45000.25". Returns TLV_INEXACT instead of rounding. */
TlvError tlv_amount_parse(const char *text, unsigned decimals, int64_t *amount);
/* Writes all decimal places. */
TlvError tlv_amount_format(int64_t amount, unsigned decimals,
                           char text[TLV_AMOUNT_TEXT_SIZE]);
/* Changes the number of decimal places. Returns TLV_INEXACT instead of
 * rounding. */
TlvError tlv_amount_convert(int64_t amount, unsigned from, unsigned to,
                            int64_t *result);
TlvError tlv_amount_add(int64_t a, int64_t b, int64_t *result);
TlvError tlv_amount_subtract(int64_t a, int64_t b, int64_t *result);
/* Computes @amount * @factor / @divisor, rounded towards zero. Only the result
 * has to fit. Divide by TLV_PRICE_ONE for a price times a volume, and by
 * TLV_BASIS_POINTS for a fee. */
TlvError tlv_amount_scale(int64_t amount, int64_t factor, int64_t divisor,
                          int64_t *result);

#pragma GCC visibility pop
#ifdef __cplusplus
}
#endif

#endif
