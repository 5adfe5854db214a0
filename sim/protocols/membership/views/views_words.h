/* SPDX-License-Identifier: Apache-2.0 */
/* Views and accusations in sentences. */
#ifndef SEEDBED_VIEWS_WORDS_H
#define SEEDBED_VIEWS_WORDS_H

#include "sim/protocols/membership/views/views_past.h"

/* By ViewsBelief: "falsely suspect". */
extern const char *const views_words_beliefs[];

/* Returns what the fault of @fact does to a node. The first word can stand
 * alone. Borrowed from @fact. */
const char *views_words_fault(const Fact *fact);
/* Appends how an accusation of @member began, spread and ended. */
void views_words_case(GString *out, NodeId member, const ViewsCase *told);
/* Appends lines about the current views; none if no node has stated any. */
void views_words_now(GString *out, const Views *views);
/* Reports the first members about which some view is wrong. */
void views_words_waiting(const Views *views, CheckWaitEach each, void *data);

#endif
