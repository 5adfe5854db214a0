/* SPDX-License-Identifier: Apache-2.0 */
/* The record of `seedbed test`: what earlier tests have seen and tried. It only
 * changes the order of tries, so its errors are warnings on standard error. */
#ifndef SEEDBED_TRY_HISTORY_H
#define SEEDBED_TRY_HISTORY_H

#include <glib.h>
#include <stdbool.h>
#include <stdint.h>

/* About a route, a request or a try. Tests count from 1. For the shape of
 * routes, `tried` is their number. */
typedef struct TryHistoryEntry {
    uint64_t key;
    uint32_t seen;       /* the latest test that had it, or 0 */
    uint32_t tried : 31; /* the latest test that got to the try, or 0 */
    uint32_t urgent : 1; /* it is still new, or the try shows an open finding */
} TryHistoryEntry;

typedef struct TryHistory {
    char *path; /* NULL: nothing is written */
    GTree *entries;
    uint32_t now; /* the number of this test; 1 without a record */
    int lock;
} TryHistory;

/* Reads @path, or else the record of @scenario in the cache. There, other
 * processes wait until try_history_close(). */
TryHistory try_history_open(const char *path, const char *scenario, bool warns);
/* Adds the entry if it is missing. Borrowed. */
TryHistoryEntry *try_history_entry(TryHistory *self, uint64_t key);
void try_history_close(TryHistory *self, bool saves);

#endif
