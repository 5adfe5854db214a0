/* SPDX-License-Identifier: Apache-2.0 */
/* The requests that one Linux host has sent to other hosts, and how each has
 * ended. It keeps the first REQUEST_LOG_MAX of them. */
#ifndef SEEDBED_REQUEST_LOG_H
#define SEEDBED_REQUEST_LOG_H

#include "sim/engine/record.h"
#include "sim/requests/reader.h"

#define REQUEST_LOG_MAX 200000u

typedef enum RequestEnd {
    REQUEST_SILENCE, /* it still waits, or its host has given up */
    REQUEST_REFUSED,
    REQUEST_RESET, /* the connection broke or was closed before the answer */
    REQUEST_UNRESOLVED, /* a look-up of the peer has failed; the port is 0 */
    REQUEST_STALE,      /* it went to an address that the peer has left */
    REQUEST_ANSWERED,
    /* The next two are about a connection without a request. */
    REQUEST_CONNECTED,
    REQUEST_DROPPED, /* the server has closed or reset it */
} RequestEnd;

/* The first request of a connection begins with its handshake. Datagrams and
 * accepted connections appear as answers with READER_UNKNOWN. */
typedef struct LoggedRequest {
    NodeId peer;
    uint16_t port;
    SimTime opened;       /* its connection */
    SimTime began, ended; /* SIM_NEVER: it still waits */
    SimTime repaired;     /* when a retry succeeded, or SIM_NEVER */
    RequestEnd end;
    ReaderStatus status;
    /* As in ReaderMessage; "" and 0 if the request was not sent. */
    const char *title, *target, *answer;
    uint64_t hash, answer_hash;
    bool writes;
    /* The last earlier write to its target, if that replaces it; else NULL. */
    const struct LoggedRequest *stored;
    bool known; /* earlier successes have had all words of its target */
} LoggedRequest;

typedef struct RequestLog RequestLog;

RequestLog *request_log_new(void);
void request_log_free(RequestLog *log);
/* Takes each step of the host. */
void request_log_observe(RequestLog *log, const Record *record);
/* Returns the LoggedRequest pointers, sorted by `began`. They are borrowed.
 * Most bytes are only read now, so call it only if the requests matter. */
const GPtrArray *request_log_all(RequestLog *log);

/* Returns true if @request has ended with an error, or has not ended. */
static inline bool
request_log_failed(const LoggedRequest *request)
{
    return request->end < REQUEST_ANSWERED ||
           request->status == READER_UNAVAILABLE;
}

#endif
