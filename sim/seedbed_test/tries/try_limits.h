/* SPDX-License-Identifier: Apache-2.0 */
/* Lists all that the tries of a baseline cannot show. */
#ifndef SEEDBED_TRY_LIMITS_H
#define SEEDBED_TRY_LIMITS_H

#include "sim/seedbed_test/tries/run/try_runs.h"

/* The types with which --strict does not pass. */
#define TRY_LIMITS_NOT_STARTED  "not-started"
#define TRY_LIMITS_UNREAD_STORE "unread-store"
/* The text about a store or table; its arguments are a name and a reason. */
#define TRY_LIMITS_USE_SERVICES                                                \
    "point their settings, such as DATABASE_URL, at a service"
#define TRY_LIMITS_STATE_OF "the state of %s: %s"

/* Appends a limit, and returns it, borrowed. @service may be "". */
JsonObject *try_limits_add(JsonArray *limits, const char *type,
                           const char *service, const char *format, ...)
    G_GNUC_PRINTF(4, 5);
/* Appends a limit that has a @count and no service. */
#define TRY_LIMITS_COUNT(limits, type, count, ...)                             \
    json_object_set_int_member(try_limits_add(limits, type, "", __VA_ARGS__),  \
                               "count", (gint64)(count))
/* Adds `unjudged`, `experiments`, `limits` and `unread` of TRIES_BASELINE. */
void try_limits_write(JsonBuilder *json, const TryRuns *runs);

#endif
