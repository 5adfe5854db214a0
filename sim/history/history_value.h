/* SPDX-License-Identifier: Apache-2.0 */
/* Parses the key and the value of an operation in a history. The functions
 * return false after a mistake, and set the message of @cursor. */
#ifndef SEEDBED_HISTORY_VALUE_H
#define SEEDBED_HISTORY_VALUE_H

#include "sim/history/history_line.h"

/* Reads one value. */
bool history_value_parse(HistoryLine *cursor, HistoryValue *value);
/* Reads a value, a list of values, or [expected, value]. */
bool history_value_parse_pair(HistoryLine *cursor, HistoryEvent *event);

#endif
