/* SPDX-License-Identifier: Apache-2.0 */
/* Says the answer to a question in sentences. The caller owns all texts. */
#ifndef SEEDBED_QUESTION_WORDS_H
#define SEEDBED_QUESTION_WORDS_H

#include "sim/sweep/ask/question_answer.h"
#include "sim/sweep/summary/sweep_answer.h"

/* Returns all SweepAnswerLine of @answer: violations, and then the decision of
 * each case with its evidence and its costs. The caller owns the array. */
GArray *question_words_lines(const QuestionAnswer *answer);
/* Returns one sentence with the decisions of all cases. */
char *question_words_title(const QuestionAnswer *answer);
/* Returns the sentence about violations, or NULL if no run has one. */
char *question_words_violations(const QuestionAnswer *answer);

/* Returns "p99 latency ≤ 50 ms" for the limit @number. */
char *question_words_limit(const QuestionAnswer *answer, unsigned number);
/* Returns @value with all its digits, and its unit. */
char *question_words_exact(CriterionUnit unit, double value);
/* Returns @value with three digits and its unit, or with as many digits as tell
 * it from @apart, which may be NAN. */
char *question_words_value(CriterionUnit unit, double value, double apart);
/* Returns a sentence if work piles up with the answer of @one, or else NULL. */
char *question_words_pile_up(const QuestionAnswer *answer,
                             const QuestionCase *one);

#endif
