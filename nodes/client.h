/* SPDX-License-Identifier: Apache-2.0 */
/* What a client program states about its operations, with PROBE_CLIENT_INVOKE
 * and PROBE_CLIENT_OUTCOME. Histories, latencies and criteria are made of it.
 *
 * The simulated clients of a run have processes, numbered from 0 on. A process
 * has one operation under way at a time.
 *
 * An invocation has the values {process, operation, size of the key, size of
 * the value}. Its payload is the key, the value and, for a CAS, the expected
 * value. An outcome has the values {process, ClientOutcome, operation, 1 if the
 * answer is that there is no value}. Its payload is the value that was read.
 * A fifth value may give an index, as client_loop_end_at() does. */
#ifndef SEEDBED_CLIENT_H
#define SEEDBED_CLIENT_H

#include <stdbool.h>
#include <stdint.h>

/* Operations. A protocol may have others, up to CLIENT_OPERATION_MAX; those
 * from 128 on are free for your own. List yours in NodeCompanion.operations:
 * histories show an operation that is not listed as "?", without its value. */
typedef enum ClientOperation {
    CLIENT_READ = 0,
    CLIENT_WRITE = 1,
    CLIENT_CAS = 2, /* compare and set */
    CLIENT_APPEND = 3,
    CLIENT_DELETE = 4,
    CLIENT_GREET = 5, /* of the example, nodes/examples/echo */
    /* Of the counter with a lease, nodes/services/counter. */
    CLIENT_ADD = 6,
    CLIENT_ACQUIRE = 7,
    CLIENT_NEXT = 8,
    CLIENT_MEMBERS = 9, /* of every replicated service: a change of members */
    CLIENT_TASK = 10,   /* of the scheduler; the key is the verb */
} ClientOperation;

#define CLIENT_OPERATION_MAX 255u

typedef enum ClientOutcome {
    CLIENT_OK = 1,
    CLIENT_FAIL,     /* it certainly did not happen */
    CLIENT_INFO,     /* it may or may not have happened */
    CLIENT_MISMATCH, /* it did not happen, because its condition did not hold,
                      * such as that of a CAS: a valid answer */
} ClientOutcome;

/* Returns true if the service has answered. Then it counts as alive. */
static inline bool
client_answered(uint64_t outcome)
{
    return outcome == CLIENT_OK || outcome == CLIENT_MISMATCH;
}

/* Added to the operation of an invocation: a CAS expects that the key is
 * absent. */
#define CLIENT_EXPECTS_ABSENT 256u

/* Added to the operation of an invocation: the values that the client sends,
 * expects and is told are JSON, such as 5, "five" or [1,2]. Without it they are
 * strings. The models `counter` and `set` need it, because their reads are told
 * a number and a list. The key is always a string. */
#define CLIENT_JSON 512u

/* Added to the operation of an invocation: the user has not asked for it, as
 * with a poll. It is in the history, but in no metric or criterion. */
#define CLIENT_FILLER 2048u

/* Added to the operation of an invocation: it has no condition. So
 * CLIENT_MISMATCH is a refusal, and counts as a failure. */
#define CLIENT_UNCONDITIONAL 4096u

#endif
