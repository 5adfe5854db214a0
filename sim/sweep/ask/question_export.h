/* SPDX-License-Identifier: Apache-2.0 */
/* Writes the answer to a question as data, for programs and spreadsheets. */
#ifndef SEEDBED_QUESTION_EXPORT_H
#define SEEDBED_QUESTION_EXPORT_H

#include "sim/sweep/ask/question_answer.h"
#include "sim/sweep/summary/sweep_summary.h"

/* Adds the answer to the @summary of a question, whose runs are in @table, and
 * returns it. The caller owns it. On an error, returns NULL and sets @error. */
QuestionAnswer *question_export_summary(SweepSummary *summary,
                                        const SweepTable *table,
                                        GError **error);
/* Writes the figures of each value as answer.csv into @folder. On an error,
 * returns false and sets @error. */
bool question_export_csv(const QuestionAnswer *answer, const char *folder,
                         GError **error);

#endif
