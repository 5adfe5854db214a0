/* SPDX-License-Identifier: Apache-2.0 */
/* What an answer tells its caller. `test`, `run` and `sweep` all ask here
 * whether a service has admitted its trouble. */
#ifndef SEEDBED_ANSWER_H
#define SEEDBED_ANSWER_H

#include <stdbool.h>
#include <stdint.h>

/* Its texts are borrowed, and not NULL. */
typedef struct Answer {
    const char *status, *location, *content;
    uint64_t shape; /* as in ReaderMessage */
    bool trouble;   /* a 5xx, a 429, a reset or nothing */
    bool readable;
    const char *headers; /* may be NULL */
} Answer;

/* How an answer differs from the one without the fault. */
typedef enum AnswerClaim {
    ANSWER_SAME,
    ANSWER_ALIKE,       /* other numbers, or less, but it says nothing new */
    ANSWER_OTHER_WORDS, /* or another redirect */
    ANSWER_OTHER_STATUS,
    ANSWER_ADMITS,
    ANSWER_UNREADABLE,
} AnswerClaim;

/* @usual is the answer without the fault. If it is NULL, only a plain report of
 * an error counts, because any page may have that word. */
bool answer_admits(const Answer *got, const Answer *usual);
AnswerClaim answer_claim(const Answer *got, const Answer *usual);

#endif
