/* SPDX-License-Identifier: Apache-2.0 */
/* What a kernel and the world tell each other about requests within the host of
 * the tests. A tap is a TCP connection within that host, or an opening of the
 * marks file. Taps are numbered from 1. */
#ifndef SEEDBED_TAP_WIRE_H
#define SEEDBED_TAP_WIRE_H

#include "nodes/node.h"

#define TAP_PROBE   935               /* its values are a TapReport */
#define TAP_CHANNEL (CHANNEL_MAX - 9) /* an INPUT_LOCAL with a TapOrder */

typedef enum TapNews {
    TAP_SENDS,   /* the next effects on the network are of this process */
    TAP_WRITES,  /* the caller, or a hook; the payload has the bytes */
    TAP_READS,   /* the server */
    TAP_ANSWERS, /* the server; no bytes: it has closed */
    TAP_LEAVES,  /* the caller has closed */
    TAP_REFUSED, /* TAP_RESEND has found no server */
    TAP_DEAF,    /* the listener of the held tap is closed */
} TapNews;

enum {
    TAP_OF_SERVER = 1, /* the process is of the application, and has no tests */
    TAP_LISTENS = 2,   /* the caller has a listener, so it must not be frozen */
    TAP_HOLDS = 4,     /* the tests are held at an answer */
    TAP_TWO_WAYS = 8,  /* the tap can take TAP_RESEND */
    /* The request can overlap with its twin. From the kernel: it is a twin. */
    TAP_TWINS = 16,
    /* A hook serves twins in two threads, and this one of them sends. */
    TAP_OF_FIRST = 32,
    TAP_OF_COPY = 64,
};

typedef struct TapReport {
    uint64_t news, tap, flags;
    uint64_t process; /* 0: the kernel */
    uint64_t thread;  /* 0 unless the tap is the marks file */
} TapReport;

typedef enum TapOrderKind {
    TAP_RELEASE,
    TAP_HOLD_REQUEST, /* the application does not get it */
    TAP_HOLD_ANSWER,  /* the test does not get it */
    /* A request for the held tap's server follows the order. Without one, the
     * connection of the last such request is closed. */
    TAP_RESEND,
    /* The test does not get the answer of `tap` until TAP_TWIN_ENDS. A request
     * for that tap's server may follow the order. */
    TAP_TWIN,
    TAP_TWIN_ENDS,
    TAP_END_TESTS, /* the fault end-tests */
} TapOrderKind;

typedef struct TapOrder {
    uint32_t kind, tap;
    /* Unless this is 0, processes with tests are frozen. TAP_HOLD_REQUEST finds
     * it out by itself. */
    int32_t caller;
    uint16_t spares; /* not 0: the caller goes on */
    uint16_t alone;  /* not 0: only the caller and its descendants go on */
} TapOrder;

#endif
