/* SPDX-License-Identifier: Apache-2.0 */
/* Values in a line of a history: numbers, strings, words, lists and pairs. */
#include "sim/history/history_value.h"

#include <string.h>

#include "sim/history/form.h"
#include "sim/history/history_token.h"

#define SHORT_DIGITS 18 /* always fit 64 bits */

static bool parse_tuple(HistoryLine *cursor, HistoryEvent *event);
static bool parse_number(HistoryLine *cursor, HistoryValue *value);
static bool is_integer(Slice text, int64_t *number);
static bool unify(HistoryLine *cursor, const char *start, Slice *bytes);

bool
history_value_parse_pair(HistoryLine *cursor, HistoryEvent *event)
{
    HistoryValue value;
    char close = ']';

    if (cursor->tuples) {
        return parse_tuple(cursor, event);
    }
    if (cursor->form && take_word(cursor, "#{")) {
        close = '}';
    } else if (!take(cursor, '[')) {
        return history_value_parse(cursor, &event->value);
    }
    g_array_set_size(cursor->items, 0);
    skip_space(cursor);
    if (!take(cursor, close)) {
        do {
            value = (HistoryValue){0};
            skip_space(cursor);
            if (!history_value_parse(cursor, &value)) {
                return false;
            }
            g_array_append_val(cursor->items, value);
            skip_space(cursor);
        } while (take(cursor, ','));
        if (!take(cursor, close)) {
            return fail(cursor, "expected , or %c", close);
        }
    }
    event->items = (const HistoryValue *)(const void *)cursor->items->data;
    event->item_count = cursor->items->len;
    if (event->item_count == 2) {
        event->pair = true;
        event->expected = event->items[0];
        event->value = event->items[1];
    } else {
        event->list = true;
    }
    return true;
}

/* Reads [key, value], or null for an operation without an answer. */
static bool
parse_tuple(HistoryLine *cursor, HistoryEvent *event)
{
    cursor->tuples = false;
    if (take_word(cursor, "null")) {
        return true;
    }
    if (!take(cursor, '[')) {
        return fail(cursor, "expected [key, value]");
    }
    skip_space(cursor);
    if (!history_value_parse(cursor, &event->key)) {
        return false;
    }
    skip_space(cursor);
    if (!take(cursor, ',')) {
        return fail(cursor, "expected [key, value]");
    }
    skip_space(cursor);
    if (!history_value_parse_pair(cursor, event)) {
        return false;
    }
    skip_space(cursor);
    return take(cursor, ']') || fail(cursor, "expected [key, value]");
}

bool
history_value_parse(HistoryLine *cursor, HistoryValue *value)
{
    const char *start = cursor->at;

    if (cursor->at < cursor->end && *cursor->at == '"') {
        value->kind = HISTORY_BYTES;
        return history_token_bytes(cursor, "a value", &value->bytes);
    }
    if (take_word(cursor, "null")) {
        value->kind = HISTORY_NULL;
        return true;
    }
    if (cursor->at < cursor->end &&
        (*cursor->at == '-' || g_ascii_isdigit(*cursor->at))) {
        return parse_number(cursor, value);
    }
    value->kind = HISTORY_WORD;
    return history_token_skip_value(cursor, 0) &&
           unify(cursor, start, &value->bytes);
}

/* Reads a number. What is no integer of 64 bits is kept as text. */
static bool
parse_number(HistoryLine *cursor, HistoryValue *value)
{
    const char *start = cursor->at;
    bool negative = take(cursor, '-');
    const char *first = cursor->at;
    Slice text;

    value->kind = HISTORY_NUMBER;
    value->number = 0;
    while (cursor->at < cursor->end && g_ascii_isdigit(*cursor->at) &&
           cursor->at - first < SHORT_DIGITS) {
        value->number = value->number * 10 + (*cursor->at++ - '0');
    }
    value->number = negative ? -value->number : value->number;
    if (cursor->at > first && (*first != '0' || cursor->at - first == 1) &&
        (cursor->at == cursor->end ||
         strchr("0123456789+-.eE", *cursor->at) == NULL)) {
        return true;
    }
    cursor->at = start;
    if (!history_token_skip_value(cursor, 0) || !unify(cursor, start, &text)) {
        return false;
    }
    if (!is_integer(text, &value->number)) {
        value->kind = HISTORY_WORD;
        value->bytes = text;
    }
    return true;
}

/* Returns true if @text, a number in its one spelling, is an integer of 64
 * bits. */
static bool
is_integer(Slice text, int64_t *number)
{
    char digits[24];

    if (text.size >= sizeof(digits)) {
        return false;
    }
    memcpy(digits, text.data, text.size);
    digits[text.size] = '\0';
    return g_ascii_string_to_signed(digits, 10, INT64_MIN, INT64_MAX, number,
                                    NULL);
}

/* Writes the value from @start on in the one way that form.h describes. */
static bool
unify(HistoryLine *cursor, const char *start, Slice *bytes)
{
    g_autoptr(GString) text = g_string_new(NULL);
    FormReader reader = {.at = start, .end = cursor->at};

    if (cursor->form) {
        *bytes = slice_of(start, (size_t)(cursor->at - start));
        return true;
    }
    if (!form_read(&reader, text)) {
        cursor->at = reader.at;
        return fail(cursor, "%s", reader.wrong);
    }
    memcpy(cursor->scratch, text->str, text->len);
    *bytes = slice_of(cursor->scratch, text->len);
    cursor->scratch += text->len;
    return true;
}
