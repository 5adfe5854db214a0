/* SPDX-License-Identifier: Apache-2.0 */
/* Surroundings that must not change a run, so `seedbed verify` varies them:
 * language, time zone, the size of the environment (which moves the stack), the
 * contents of fresh memory, and the date. */
#ifndef SEEDBED_SURROUNDINGS_H
#define SEEDBED_SURROUNDINGS_H

#include <glib.h>

typedef enum Surroundings {
    SURROUNDINGS_PLAIN,
    SURROUNDINGS_TOKYO, /* and 500 days later: clock_ahead.c */
    SURROUNDINGS_TURKEY,
} Surroundings;

/* Returns a name such as "tokyo". */
const char *surroundings_name(Surroundings surroundings);
/* Returns a remark to print after the name, or "". */
const char *surroundings_remark(Surroundings surroundings);
/* Returns the environment variables for a process in these surroundings. Fresh
 * memory is filled with @fill; 0: not filled. The caller frees them. Returns
 * NULL and sets @error if clock-ahead.so is missing. */
char **surroundings_environment(Surroundings surroundings, unsigned fill,
                                GError **error);

#endif
