/* SPDX-License-Identifier: Apache-2.0 */
/* Adds system calls and signals to the digest, and if a trace is wanted, prints
 * them in the manner of strace. Notes the errors that a summary may name. */
#ifndef SEEDBED_STRACE_H
#define SEEDBED_STRACE_H

#include "sim/linux/kernel/base/thread.h"

/* A row of calls.def. */
typedef struct Call {
    const char *name;
    const char *parameters; /* as they are declared */
    void (*function)(void);
    int error; /* the result without a function */
    enum {
        CALL_REFUSED,
        CALL_OPTIONAL,
        CALL_PRIVILEGED,
        CALL_OBSOLETE,
    } kind; /* of a call without a function */
} Call;

/* The current thread has made a call. One that does not return has the result
 * STRACE_NO_RESULT. */
#define STRACE_NO_RESULT INT64_MIN
void strace_call(long number, const Call *call, const long *arguments,
                 long result);
void strace_signal(const siginfo_t *info);

#endif
