/* SPDX-License-Identifier: Apache-2.0 */
/* A single client uses the blocking calls, and several share an event loop. */
#include "tests/bench/broker_load.h"

#include <err.h>
#include <glib.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "nodes/broker/library/seedbed_client.h"

#define PATIENCE_MS 20000
#define SECOND_NS   UINT64_C(1000000000)

/* The first bytes of a message. */
typedef struct Head {
    uint64_t index, sent_ns;
} Head;

/* In memory that the processes share. */
typedef struct Board {
    bool subscribed;
    uint64_t start_ns, confirmed_ns, delivered_ns;
    double p50_us, p99_us;
} Board;

/* The producers or the consumers. */
typedef struct Side Side;
struct Side {
    const BrokerLoad *load;
    Board *board;
    SeedbedOptions options;
    unsigned count;
    SeedbedClient *clients[BROKER_LOAD_CLIENTS_MAX];
    uint64_t done[BROKER_LOAD_CLIENTS_MAX]; /* messages */
    uint8_t message[BROKER_LOAD_SIZE_MAX];
    uint64_t *latencies;
    /* Handles the next message of a client. Returns false at a time-out. */
    bool (*next)(Side *side, unsigned client, int timeout_ms);
};

static uint64_t
now_ns(void)
{
    struct timespec now;

    clock_gettime(CLOCK_MONOTONIC, &now);
    return (uint64_t)now.tv_sec * SECOND_NS + (uint64_t)now.tv_nsec;
}

static void
demand(SeedbedStatus status)
{
    if (status != SEEDBED_OK) {
        errx(1, "%s", seedbed_client_error());
    }
}

static void
sleep_until(uint64_t ns)
{
    struct timespec at = {(time_t)(ns / SECOND_NS), (long)(ns % SECOND_NS)};

    clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &at, NULL);
}

static bool
publish(Side *side, unsigned client, int timeout_ms)
{
    static const SeedbedPublishOptions synced = {.size = sizeof synced,
                                                 .level = SEEDBED_LEVEL_SYNCED};
    const BrokerLoad *load = side->load;
    Head head = {.index = side->done[client]};
    SeedbedStatus status;

    if (load->rate > 0) {
        sleep_until(side->board->start_ns +
                    head.index * SECOND_NS / load->rate);
        head.sent_ns = now_ns();
    }
    memcpy(side->message, &head, sizeof head);
    status = seedbed_producer_publish(
        side->clients[client], load->topic, side->message, load->size,
        load->synced ? &synced : NULL, timeout_ms);
    if (status != SEEDBED_TIMEOUT) {
        demand(status);
    }
    return status == SEEDBED_OK;
}

static bool
receive(Side *side, unsigned client, int timeout_ms)
{
    const SeedbedMessage *message;
    SeedbedStatus status =
        seedbed_consumer_receive(side->clients[client], &message, timeout_ms);
    Head head;

    if (status == SEEDBED_TIMEOUT) {
        return false;
    }
    demand(status);
    memcpy(&head, message->data, sizeof head);
    if (message->size != side->load->size || head.index != side->done[client]) {
        errx(1, "message %" G_GUINT64_FORMAT " is missing or damaged",
             side->done[client]);
    }
    if (side->latencies != NULL) {
        side->latencies[head.index] = now_ns() - head.sent_ns;
    }
    if (side->load->acks) {
        demand(seedbed_consumer_ack(side->clients[client], message->id));
    }
    return true;
}

/* Returns true if the client has handled all its messages. */
static bool
work(Side *side, unsigned client, int timeout_ms)
{
    while (side->done[client] < side->load->count) {
        if (!side->next(side, client, timeout_ms)) {
            return false;
        }
        side->done[client]++;
    }
    return true;
}

static void
run_event_loop(Side *side)
{
    struct epoll_event events[BROKER_LOAD_CLIENTS_MAX];
    int epoll = epoll_create1(0), ready = (int)side->count;
    unsigned left = side->count;

    for (unsigned i = 0; i < side->count; i++) {
        events[i] = (struct epoll_event){.events = EPOLLIN, .data.u32 = i};
        epoll_ctl(epoll, EPOLL_CTL_ADD, seedbed_client_fd(side->clients[i]),
                  &events[i]);
    }
    for (unsigned idle_ms = 0; left > 0;
         idle_ms = ready > 0 ? 0 : idle_ms + 1) {
        /* No time-out of a client is shorter than a millisecond. */
        for (unsigned i = 0; i < (ready > 0 ? (unsigned)ready : side->count);
             i++) {
            unsigned client = ready > 0 ? events[i].data.u32 : i;

            if (side->done[client] == side->load->count) {
                demand(seedbed_client_process(side->clients[client]));
            } else if (work(side, client, 0)) {
                left--;
            }
        }
        if (idle_ms > PATIENCE_MS) {
            errx(1, "the broker has stopped");
        }
        ready = epoll_wait(epoll, events, (int)side->count, left > 0);
    }
    close(epoll);
}

static void
run_side(Side *side)
{
    if (side->count > 1) {
        run_event_loop(side);
    } else if (!work(side, 0, PATIENCE_MS)) {
        demand(SEEDBED_TIMEOUT);
    }
}

static void
close_side(Side *side)
{
    for (unsigned i = 0; i < side->count; i++) {
        demand(seedbed_client_close(side->clients[i], PATIENCE_MS));
    }
}

static void
produce(Side *side)
{
    SeedbedProducerOptions own = {.size = sizeof own,
                                  .max_unconfirmed = side->load->unconfirmed};

    for (unsigned i = 0; i < side->count; i++) {
        demand(seedbed_producer_open(&side->clients[i], &side->options, &own));
        demand(seedbed_client_wait_ready(side->clients[i], PATIENCE_MS));
    }
    prctl(PR_SET_TIMERSLACK, 1);
    memset(side->message, 'x', sizeof side->message);
    side->next = publish;
    side->board->start_ns = now_ns();
    run_side(side);
    for (unsigned i = 0; i < side->count; i++) {
        demand(seedbed_client_flush(side->clients[i], PATIENCE_MS));
    }
    side->board->confirmed_ns = now_ns();
    close_side(side);
}

static int
ascending(const void *left, const void *right)
{
    uint64_t a = *(const uint64_t *)left, b = *(const uint64_t *)right;

    return (a > b) - (a < b);
}

static void
consume(Side *side)
{
    const BrokerLoad *load = side->load;
    SeedbedConsumerOptions own = {.size = sizeof own, .no_ack = !load->acks};

    for (unsigned i = 0; i < side->count; i++) {
        demand(seedbed_consumer_open(&side->clients[i], &side->options,
                                     load->topic, &own));
        demand(seedbed_client_wait_ready(side->clients[i], PATIENCE_MS));
    }
    side->latencies = load->rate > 0 ? g_new0(uint64_t, load->count) : NULL;
    side->next = receive;
    __atomic_store_n(&side->board->subscribed, true, __ATOMIC_RELEASE);
    run_side(side);
    side->board->delivered_ns = now_ns();
    if (side->latencies != NULL) {
        unsigned median = load->count / 2, p99 = load->count * 99 / 100;

        qsort(side->latencies, load->count, sizeof(uint64_t), ascending);
        side->board->p50_us = (double)side->latencies[median] / 1e3;
        side->board->p99_us = (double)side->latencies[p99] / 1e3;
    }
    close_side(side);
}

static void
start(Side side, unsigned count, void (*run)(Side *side))
{
    pid_t pid = fork();

    if (pid < 0) {
        err(1, "cannot start a client");
    }
    if (pid == 0) {
        prctl(PR_SET_PDEATHSIG, SIGKILL);
        side.count = count;
        side.options.event_loop = count > 1;
        run(&side);
        _exit(0);
    }
}

/* Returns false if no child has ended. */
static bool
reap(int options)
{
    int status = 0;
    pid_t pid = waitpid(-1, &status, options);

    if (status != 0) {
        errx(1, "a client or a server has failed");
    }
    return pid > 0;
}

BrokerLoadResult
broker_load_run(const char *servers, const BrokerLoad *load)
{
    Board *board = mmap(NULL, sizeof *board, PROT_READ | PROT_WRITE,
                        MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    Side side = {.load = load,
                 .board = board,
                 .options = {.size = sizeof side.options, .servers = servers}};
    BrokerLoadResult result;

    g_assert(board != MAP_FAILED);
    if (load->consumers > 0) {
        start(side, load->consumers, consume);
        while (!__atomic_load_n(&board->subscribed, __ATOMIC_ACQUIRE) &&
               !reap(WNOHANG)) {
            g_usleep(1000);
        }
    }
    start(side, load->producers, produce);
    reap(0);
    if (load->consumers > 0) {
        reap(0);
    }
    result = (BrokerLoadResult){
        .seconds = (double)(MAX(board->confirmed_ns, board->delivered_ns) -
                            board->start_ns) /
                   1e9,
        .p50_us = board->p50_us,
        .p99_us = board->p99_us};
    munmap(board, sizeof *board);
    return result;
}
