/* SPDX-License-Identifier: Apache-2.0 */
/* Dates the files of bind mounts, so that make rebuilds what is stale. */
#ifndef SEEDBED_BIND_DATES_H
#define SEEDBED_BIND_DATES_H

#include "sim/linux/util/bind_index.h"

/* Returns true if the file @inner of a mount must be newer than the images.
 * @inner is NULL for folders and packages. The dates of such files end at
 * UINT16_MAX, which is just before the run; others end below INT16_MAX. */
typedef bool (*BindDatesNew)(const void *data, const BindIndex *index,
                             const char *inner);

/* Sets MountEntry.date in each BindIndex of @indexes that is no stored copy.
 * They share one scale, on which an older file never gets a later date. */
void bind_dates_set(const GSList *indexes, BindDatesNew is_new,
                    const void *data);

#endif
