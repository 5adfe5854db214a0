/* SPDX-License-Identifier: Apache-2.0 */
/* Dates the files of bind mounts, so that make rebuilds what is stale. */
#ifndef SEEDBED_BIND_DATES_H
#define SEEDBED_BIND_DATES_H

#include "sim/util/bind_index.h"

/* Sets MountEntry.date in each BindIndex of @indexes that is no stored copy.
 * They share one scale, on which an older file never gets a later date. */
void bind_dates_set(const GSList *indexes);

#endif
