/* SPDX-License-Identifier: Apache-2.0 */
/* Reads all journals at a start, one file after the other, and removes scratch
 * files. Records that may not be durable stay pending. */
#ifndef SEEDBED_JOURNAL_RECOVERY_H
#define SEEDBED_JOURNAL_RECOVERY_H

#include "nodes/broker/topics/journal.h"

typedef struct JournalRecovery {
    JournalShelf *shelf;
    /* Takes @journal, which belongs to the topic of @record, and sets its
     * `topic` and `owner`. Returns false if that topic has a journal. */
    bool (*adopt)(void *user, Journal *journal, const TopicRecord *record);
    void *user;
    GQueue files;     /* FileInfo; empty when it is done */
    Journal *journal; /* the last one that was adopted */
    bool failed;      /* the last READ has to be repeated */
    unsigned failures;
} JournalRecovery;

/* The caller has set the first three members, and the others are zero. */
void journal_recovery_begin(JournalRecovery *recovery, const Input *start);
/* Handles INPUT_READ. Returns NULL, or a reason to halt. */
const char *journal_recovery_read(JournalRecovery *recovery,
                                  const Input *input);
/* Repeats a READ that has failed. Call it now and then. */
void journal_recovery_retry(JournalRecovery *recovery);
void journal_recovery_clear(JournalRecovery *recovery);

#endif
