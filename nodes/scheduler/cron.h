/* SPDX-License-Identifier: Apache-2.0 */
/* The times of a recurring task, in UTC. A text is one of
 *
 * - the five fields of crontab(5), with an optional field for seconds first;
 * - `@hourly`, `@daily`, `@weekly`, `@monthly` or `@yearly`;
 * - `@every` and a duration: all its multiples since 1970. */
#ifndef SEEDBED_CRON_H
#define SEEDBED_CRON_H

#include "nodes/node.h"

enum {
    CRON_SECOND,
    CRON_MINUTE,
    CRON_HOUR,
    CRON_DAY,
    CRON_MONTH,
    CRON_WEEKDAY,
    CRON_FIELDS
};

typedef struct Cron {
    SimTime every;                /* or 0 */
    uint64_t fields[CRON_FIELDS]; /* bit n for the value n */
    bool either;                  /* the day or the weekday has to match */
} Cron;

/* Returns what is wrong with @text, or NULL. */
const char *cron_parse(Cron *cron, const char *text);
/* Returns the first time after @time, or SIM_NEVER. */
SimTime cron_next(const Cron *cron, SimTime time);

#endif
