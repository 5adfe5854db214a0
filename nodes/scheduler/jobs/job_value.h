/* SPDX-License-Identifier: Apache-2.0 */
/* Numbers and times as job traces have them. Each function returns false if the
 * whole text is not such a value, or if the value is too large. */
#ifndef SEEDBED_JOB_VALUE_H
#define SEEDBED_JOB_VALUE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* A number is multiplied by `factor` and by 10 to the power of `exponent`. */
typedef struct JobScale {
    int64_t factor;
    int exponent;
} JobScale;

/* The @size bytes at @text are "12", "-1.5" or "1e+06". The scaled value is
 * rounded away from 0. */
bool job_value_number(const char *text, size_t size, JobScale scale,
                      int64_t *value);
/* "2024-05-01 12:00:00" or another form of ISO 8601, in milliseconds since
 * 1970. Without a zone it is UTC. */
bool job_value_date(const char *text, int64_t *ms);
/* "01:30:00", or with days "2-01:30:00", in milliseconds. */
bool job_value_clock(const char *text, int64_t *ms);

#endif
