/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the latest records of a run in memory, so that the events of a failure
 * can be printed without another run. A record costs about a microsecond: that
 * is little only beside the step of a Linux program. */
#ifndef SEEDBED_RECENT_RECORDS_H
#define SEEDBED_RECENT_RECORDS_H

#include "sim/engine/record.h"

typedef struct RecentRecords RecentRecords;

/* Forgets the oldest records when all take more than @room bytes in compressed
 * form. The caller owns the result. */
RecentRecords *recent_records_new(size_t room);
/* NULL is allowed. */
void recent_records_free(RecentRecords *recent);
void recent_records_add(RecentRecords *recent, const Record *record);
/* Returns true if no record from the time @at on has been forgotten. */
bool recent_records_reach(const RecentRecords *recent, SimTime at);
/* Calls @see for the kept records from the time @from on, in order, until it
 * returns false. They have the brief form of trace_record.h. */
void recent_records_each(RecentRecords *recent, SimTime from,
                         bool (*see)(void *user, const Record *record),
                         void *user);

#endif
