/* SPDX-License-Identifier: Apache-2.0 */
/* The latest starts of a data folder. Each start has a number and a random
 * word. An older copy of the folder lacks starts that others remember, or has
 * other words for them.
 *
 * The newest number alone does not show that. If a copy is started a few times
 * while no peer is running, its number may be the larger one.
 *
 * As text, a start is a number and 16 hexadecimal digits. The file STARTS has a
 * line for each of them, the newest at the end. As bytes, a start is two
 * integers of 8 bytes, big-endian; the starts are the newest number, then the
 * words from the newest to the oldest. */
#ifndef SEEDBED_LIVE_START_HISTORY_H
#define SEEDBED_LIVE_START_HISTORY_H

#include <glib.h>
#include <stdbool.h>
#include <stdint.h>

#define LIVE_STARTS_KEPT 64u
#define LIVE_START_SIZE  16u
#define LIVE_STARTS_SIZE (8u * (1u + LIVE_STARTS_KEPT))

typedef struct LiveStart {
    uint64_t number; /* from 1 on; 0: unknown */
    uint64_t word;
} LiveStart;

typedef struct LiveStarts {
    uint64_t newest;                  /* number; 0: none */
    uint64_t words[LIVE_STARTS_KEPT]; /* of newest, newest - 1, ... */
} LiveStarts;

/* The newest start. */
LiveStart live_starts_newest(const LiveStarts *starts);
/* Adds a start with this word. */
void live_starts_add(LiveStarts *starts, uint64_t word);
/* Returns false if the folder certainly never had @start. Returns true for an
 * unknown start, and for one that is too old to be listed. */
bool live_starts_include(const LiveStarts *starts, LiveStart start);

void live_start_print(LiveStart start, GString *out);
/* Reads a start, which a line end may follow. Returns false if @text is
 * anything else. */
bool live_start_parse(const char *text, LiveStart *start);
void live_starts_print(const LiveStarts *starts, GString *out);
/* Returns 0, or the number of the first line that is wrong. */
unsigned live_starts_parse(const char *text, LiveStarts *starts);

void live_start_put(LiveStart start, uint8_t out[LIVE_START_SIZE]);
LiveStart live_start_get(const uint8_t data[LIVE_START_SIZE]);
void live_starts_put(const LiveStarts *starts, uint8_t out[LIVE_STARTS_SIZE]);
void live_starts_get(const uint8_t data[LIVE_STARTS_SIZE], LiveStarts *starts);

#endif
