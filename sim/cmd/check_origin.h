/* SPDX-License-Identifier: Apache-2.0 */
/* What the run.json beside a history says about how to judge it. */
#ifndef SEEDBED_CHECK_ORIGIN_H
#define SEEDBED_CHECK_ORIGIN_H

#include "sim/history/history.h"

typedef struct CheckOrigin {
    char *model;           /* NULL: not known */
    GPtrArray *unmodelled; /* names of operations, ended by NULL */
    uint64_t lines;        /* the history has at least so many */
} CheckOrigin;

/* The result is empty unless @path is the history.jsonl of a run folder. */
CheckOrigin check_origin_read(const char *path);
/* Returns true if the run left @event out in case its model refused it. */
bool check_origin_excuses(const CheckOrigin *origin, const HistoryEvent *event);
void check_origin_clear(CheckOrigin *origin);
G_DEFINE_AUTO_CLEANUP_CLEAR_FUNC(CheckOrigin, check_origin_clear)

#endif
