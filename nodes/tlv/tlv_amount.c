/* SPDX-License-Identifier: Apache-2.0 */
/* Computes with 128 bits, and checks that the result fits into 64. */
#include "nodes/tlv/tlv_amount.h"

#include <string.h>

#define DIGITS "0123456789"

static TlvError
narrow(__int128_t wide, int64_t *result)
{
    if (wide < INT64_MIN || wide > INT64_MAX) {
        return TLV_OVERFLOW;
    }
    *result = (int64_t)wide;
    return TLV_OK;
}

static int64_t
power_of_ten(unsigned exponent)
{
    int64_t power = 1;

    for (unsigned i = 0; i < exponent; i++) {
        power *= 10;
    }
    return power;
}

TlvError
tlv_amount_parse(const char *text, unsigned decimals, int64_t *amount)
{
    const char *whole = text + (text[0] == '-' || text[0] == '+');
    size_t whole_size = strspn(whole, DIGITS);
    bool has_point = whole[whole_size] == '.';
    const char *fraction = whole + whole_size + has_point;
    size_t places = strspn(fraction, DIGITS);
    __int128_t wide = 0;

    if (decimals > TLV_DECIMALS_MAX || whole_size == 0 ||
        (has_point && places == 0) || fraction[places] != '\0') {
        return TLV_INVALID_INPUT;
    }
    if (places > decimals &&
        strspn(fraction + decimals, "0") < places - decimals) {
        return TLV_INEXACT;
    }
    for (size_t i = 0; i < whole_size; i++) {
        wide = wide * 10 + (whole[i] - '0');
        if (wide > UINT64_MAX) {
            return TLV_OVERFLOW;
        }
    }
    for (size_t i = 0; i < decimals; i++) {
        wide = wide * 10 + (i < places ? fraction[i] - '0' : 0);
    }
    return narrow(text[0] == '-' ? -wide : wide, amount);
}

TlvError
tlv_amount_format(int64_t amount, unsigned decimals,
                  char text[TLV_AMOUNT_TEXT_SIZE])
{
    uint64_t rest = amount < 0 ? -(uint64_t)amount : (uint64_t)amount;
    size_t at = TLV_AMOUNT_TEXT_SIZE;

    if (decimals > TLV_DECIMALS_MAX) {
        return TLV_INVALID_INPUT;
    }
    text[--at] = '\0';
    for (unsigned place = 0; rest > 0 || place <= decimals; place++) {
        if (place > 0 && place == decimals) {
            text[--at] = '.';
        }
        text[--at] = DIGITS[rest % 10];
        rest /= 10;
    }
    if (amount < 0) {
        text[--at] = '-';
    }
    memmove(text, text + at, TLV_AMOUNT_TEXT_SIZE - at);
    return TLV_OK;
}

TlvError
tlv_amount_convert(int64_t amount, unsigned from, unsigned to, int64_t *result)
{
    if (from > TLV_DECIMALS_MAX || to > TLV_DECIMALS_MAX) {
        return TLV_INVALID_INPUT;
    }
    if (from > to && amount % power_of_ten(from - to) != 0) {
        return TLV_INEXACT;
    }
    return tlv_amount_scale(amount, power_of_ten(to), power_of_ten(from),
                            result);
}

TlvError
tlv_amount_add(int64_t a, int64_t b, int64_t *result)
{
    return narrow((__int128_t)a + b, result);
}

TlvError
tlv_amount_subtract(int64_t a, int64_t b, int64_t *result)
{
    return narrow((__int128_t)a - b, result);
}

TlvError
tlv_amount_scale(int64_t amount, int64_t factor, int64_t divisor,
                 int64_t *result)
{
    return divisor == 0 ? TLV_INVALID_INPUT
                        : narrow((__int128_t)amount * factor / divisor, result);
}
