/* SPDX-License-Identifier: Apache-2.0 */
/* A small example of a replicated service. All nodes agree on whether a lease
 * has ended, because they compare it with the time of the command, and not with
 * their own clocks. */
#include "nodes/services/counter/raft_counter.h"

#include <glib.h>
#include <string.h>

#include "nodes/services/counter/counter_wire.h"
#include "nodes/hash.h"

/* In pictures, these are little-endian words. */
typedef struct Counter {
    uint64_t count;
    uint64_t holder; /* CounterRequest.session that got the last lease */
    SimTime until;   /* when that ends */
} Counter;

#define WORDS (sizeof(Counter) / 8)

static void *
make(void)
{
    return g_new0(Counter, 1);
}

static bool
decode(Slice bytes, ServiceRequest *request)
{
    CounterRequest own;
    bool valid = counter_wire_decode(bytes, &own);
    bool writes = own.verb == COUNTER_ADD || own.verb == COUNTER_ACQUIRE;

    request->id = own.id;
    request->serial = own.id;
    request->reads = own.verb == COUNTER_READ;
    request->once = own.verb == COUNTER_OPEN || (own.once != 0 && writes);
    request->session = request->once ? own.once : own.session;
    request->acknowledged = request->once ? own.acknowledged : 0;
    request->subscribes = own.verb == COUNTER_NEXT;
    request->after = own.after;
    return valid;
}

/* Returns the count in decimal digits. */
static Bytes *
text(uint64_t count)
{
    char digits[24];
    int size = g_snprintf(digits, sizeof(digits), "%" G_GUINT64_FORMAT, count);

    return bytes_copy(digits, (size_t)size);
}

static void
apply(void *state, const ServiceCommand *command, ServiceReply *reply)
{
    Counter *counter = state;
    bool held = command->time < counter->until;
    CounterRequest request;
    bool valid = counter_wire_decode(command->request, &request);
    bool ours = counter->holder == request.session;

    if (!valid || request.verb > COUNTER_ACQUIRE) {
        reply->status = SERVICE_INVALID;
    } else if (request.verb == COUNTER_READ) {
        reply->value = slice_bytes(text(counter->count));
    } else if (request.verb == COUNTER_ADD && held && ours) {
        reply->event = text(++counter->count);
    } else if (request.verb == COUNTER_ACQUIRE && (!held || ours)) {
        counter->holder = request.session;
        counter->until = command->time + request.lease;
    } else {
        reply->status = SERVICE_MISMATCH;
    }
}

/* The lease keeps the time that it has left. */
static void
rewind_lease(void *state, SimTime from, SimTime to)
{
    Counter *counter = state;

    counter->until -= MIN(counter->until, from - to);
}

static uint64_t
digest(void *state)
{
    return hash_words(state, WORDS, 0);
}

static void *
freeze(void *state)
{
    return g_memdup2(state, sizeof(Counter));
}

/* The first call has room for all. */
static size_t
frozen_read(void *frozen, uint8_t *out, size_t size)
{
    const uint64_t *words = frozen;

    g_assert(size > sizeof(Counter));
    for (unsigned i = 0; i < WORDS; i++) {
        uint64_t word = GUINT64_TO_LE(words[i]);

        memcpy(out + (size_t)i * 8, &word, 8);
    }
    return sizeof(Counter);
}

static bool
restore(void *state, Slice bytes)
{
    uint64_t *words = state;

    if (bytes.size != sizeof(Counter)) {
        return false;
    }
    memcpy(words, bytes.data, sizeof(Counter));
    for (unsigned i = 0; i < WORDS; i++) {
        words[i] = GUINT64_FROM_LE(words[i]);
    }
    return true;
}

const Service raft_counter_service = {
    .name = "raft-counter",
    .number = SERVICE_COUNTER,
    .channel = CHANNEL_COUNTER,
    .request_max = COUNTER_WIRE_MAX,
    .make = make,
    .free = g_free,
    .decode = decode,
    .apply = apply,
    .digest = digest,
    .freeze = freeze,
    .frozen_read = frozen_read,
    .frozen_free = g_free,
    .restore = restore,
    .rewind = rewind_lease,
};

static void *
program_make(const NodeSetup *setup, char *error, size_t error_size)
{
    return service_make(&raft_counter_service, setup, error, error_size);
}

const NodeProgram raft_counter_program = {
    .abi = NODE_ABI,
    .name = "raft-counter",
    .summary = "a counter with a lease on Raft",
    .make = program_make,
    .step = service_step,
    .free = service_free,
};
