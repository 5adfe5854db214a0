/* SPDX-License-Identifier: Apache-2.0 */
/* Opens, reads and writes the socket as the core asks. */
#include "nodes/broker/library/client_io.h"

#include <config.h>
#include <errno.h>
#include <inttypes.h>
#include <sys/epoll.h>
#include <unistd.h>

#define BLOCK_BYTES  ((size_t)640 << 10)
#define READ_MIN     ((size_t)16 << 10)
#define GATHER_BYTES ((size_t)32 << 10)
#define GATHER_COUNT 256u

uint64_t
pump_now(void)
{
    struct timespec now;

    clock_gettime(CLOCK_MONOTONIC, &now);
    return (uint64_t)now.tv_sec * 1000 * PUBSUB_MS + (uint64_t)now.tv_nsec;
}

uint64_t
pump_deadline(const Pump *pump)
{
    return pubsub_deadline(pump->core, pump->unsent.size == 0);
}

struct pollfd
pump_events(const Pump *pump)
{
    bool writes = pump->dial.wants_write || pump->unsent.size > 0;

    return (struct pollfd){pump->dial.fd, writes ? POLLIN | POLLOUT : POLLIN,
                           0};
}

/* Returns false if the event loop cannot be told about @events. */
static bool
watch(Pump *pump, short events)
{
    int operation = pump->watched == 0 ? EPOLL_CTL_ADD
                    : events == 0      ? EPOLL_CTL_DEL
                                       : EPOLL_CTL_MOD;
    struct epoll_event event = {.events = (uint32_t)events};

    if (pump->epoll < 0 || pump->dial.fd < 0 || events == pump->watched) {
        return true;
    }
    pump->watched = events;
    return epoll_ctl(pump->epoll, operation, pump->dial.fd, &event) == 0;
}

static void
hang_up(Pump *pump)
{
    watch(pump, 0);
    dial_close(&pump->dial);
    slice_drop(&pump->unsent);
    pump->filled = pump->fed;
    if (pump->core != NULL &&
        pump->core->reason_attempt == pump->core->metrics.attempts) {
        pump->failed = pump->dial.address;
    }
}

static void
fail(Pump *pump)
{
    pubsub_closed(pump->core, pump_now(), pump->dial.error);
    hang_up(pump);
}

static void
open_target(Pump *pump)
{
    const PubsubTarget *target = &pump->core->target;
    DialAddress address = pump->servers->list[target->server];

    if (target->hinted &&
        !dial_choose_hint(pump->servers, pump->dial.address.kind,
                          target->addresses, &address)) {
        /* A longer list may have the leader under another address. */
        g_snprintf(pump->dial.error, sizeof pump->dial.error,
                   "node %" PRIu64
                   " leads, but announces no address of this kind, only %s%s",
                   target->node, target->addresses,
                   pump->core->settings.server_count == 1
                       ? "; add the leader to the servers"
                       : "");
        fail(pump);
    } else if (!dial_open(&pump->dial, &address)) {
        fail(pump);
    }
}

/* Returns the size of the packet at @at with its header, as far as known. A
 * size above the limit counts as a header only, which the core refuses. */
static size_t
packet_size(const Pump *pump, size_t at)
{
    uint32_t size = 0;

    if (pump->filled - at >= FRAME_HEADER) {
        memcpy(&size, pump->block->data + at, sizeof size);
        size = GUINT32_FROM_BE(size);
    }
    return FRAME_HEADER + (size <= BROKER_PACKET_MAX ? size : 0);
}

/* Returns a block of at least @size bytes in exchange for @old. A new block
 * would cost a page fault for each 4 KiB, so old ones are used again when their
 * messages are gone. A sanitizer has to see each release. */
static Bytes *
exchange(Pump *pump, Bytes *old, size_t size)
{
    for (unsigned i = 0; i < PUMP_SPARES && !SEEDBED_SANITIZE; i++) {
        Bytes *spare = pump->spares[i];

        if (spare == NULL || (spare->ref_count == 1 && size <= spare->size)) {
            pump->spares[i] = bytes_ref(old);
            return spare ?: bytes_new(MAX(size, BLOCK_BYTES));
        }
    }
    return bytes_new(MAX(size, BLOCK_BYTES));
}

/* Makes room for the rest of the incomplete packet. A block without messages in
 * use is filled from its start again, where it is still in the cache. */
static void
make_room(Pump *pump)
{
    Bytes *old = pump->block;
    size_t held = pump->filled - pump->fed, need;

    if (old == NULL) {
        pump->block = bytes_new(BLOCK_BYTES);
        return;
    }
    need = packet_size(pump, pump->fed) + READ_MIN;
    if (pump->fed + need <= old->size &&
        (old->ref_count > 1 || held > READ_MIN)) {
        return;
    }
    pump->block = old->ref_count == 1 && need <= old->size
                      ? bytes_ref(old)
                      : exchange(pump, old, need);
    memmove(pump->block->data, old->data + pump->fed, held);
    bytes_unref(old);
    pump->fed = 0;
    pump->filled = held;
}

/* Feeds only whole packets, so that the core copies nothing. Returns the result
 * of the last dial_read(). */
static ssize_t
receive(Pump *pump)
{
    ssize_t count;

    do {
        size_t from, size;

        make_room(pump);
        count = dial_read(&pump->dial, pump->block->data + pump->filled,
                          pump->block->size - pump->filled);
        if (count <= 0) {
            break;
        }
        pump->filled += (size_t)count;
        from = pump->fed;
        while ((size = packet_size(pump, pump->fed)) <=
               pump->filled - pump->fed) {
            pump->fed += size;
        }
        /* The process may have been stopped since it last read the clock. */
        pubsub_feed(
            pump->core, pump_now(),
            slice_sub(slice_bytes(pump->block), from, pump->fed - from));
    } while (dial_tls_pending(&pump->dial));
    return count;
}

/* Sets `unsent` to the next output. Small packets are joined, to save system
 * calls. Returns false if there is none. */
static bool
gather(Pump *pump, uint64_t now)
{
    Slice parts[GATHER_COUNT];
    size_t count = 0, size = 0;

    slice_drop(&pump->unsent);
    while (count < GATHER_COUNT && size < GATHER_BYTES &&
           pubsub_output(pump->core, now, &parts[count])) {
        size += parts[count++].size;
    }
    if (count == 1) {
        pump->unsent = parts[0];
    } else if (count > 1) {
        pump->unsent = slice_bytes(bytes_new(size));
        for (size_t i = 0, at = 0; i < count; i++) {
            memcpy(pump->unsent.owner->data + at, parts[i].data, parts[i].size);
            at += parts[i].size;
            slice_drop(&parts[i]);
        }
    }
    return count > 0;
}

static void
transmit(Pump *pump, uint64_t now)
{
    while (pump->unsent.size > 0 || gather(pump, now)) {
        ssize_t count = dial_write(&pump->dial, pump->unsent);

        if (count < 0) {
            /* Messages, outcomes and the broker's BYE may still be unread. */
            while (receive(pump) > 0) {
            }
            fail(pump);
            return;
        }
        pump->unsent = slice_sub(pump->unsent, (size_t)count, SIZE_MAX);
        if (pump->unsent.size > 0) {
            return;
        }
    }
}

void
pump_read(Pump *pump)
{
    if (pump->dial.established && receive(pump) < 0) {
        fail(pump);
    }
}

void
pump_run(Pump *pump, uint64_t now, bool read)
{
    Dial *dial = &pump->dial;
    PubsubStep step;

    if (read || now >= pubsub_deadline(pump->core, false)) {
        pump_read(pump);
        if (pump->core->state == PUBSUB_WAITING) {
            now = pump_now(); /* so that a hint is followed in this call */
        }
    }
    while ((step = pubsub_step(pump->core, now)) != PUBSUB_IDLE) {
        if (step == PUBSUB_OPEN) {
            open_target(pump);
        } else {
            hang_up(pump);
        }
    }
    if (dial->fd >= 0 && !dial->established) {
        watch(pump, 0);
        if (!dial_advance(dial)) {
            fail(pump);
        } else if (dial->established) {
            pubsub_opened(pump->core, now);
        }
    }
    if (dial->established) {
        transmit(pump, now);
    }
    if (!watch(pump, pump_events(pump).events)) {
        dial_fail(dial, errno);
        fail(pump);
    }
}

void
pump_catch_up(Pump *pump, uint64_t now)
{
    ssize_t count;

    if (!pump->dial.established || now - pump->caught_up < PUBSUB_LINGER) {
        return;
    }
    pump->caught_up = now;
    do {
        count = receive(pump);
    } while (count > 0 && pump->core->state == PUBSUB_READY);
    if (count < 0) {
        fail(pump);
    }
}

void
pump_clear(Pump *pump)
{
    hang_up(pump);
    g_clear_pointer(&pump->core, pubsub_free);
    bytes_unref(pump->block);
    for (unsigned i = 0; i < PUMP_SPARES; i++) {
        bytes_unref(pump->spares[i]);
    }
    dial_servers_unref(pump->servers);
    if (pump->epoll >= 0) {
        close(pump->epoll);
    }
}
