/* SPDX-License-Identifier: Apache-2.0 */
/* Clients that vanish, fall silent or never read. */
#include <errno.h>
#include <linux/filter.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include "tests/reliability/ordeal.h"
#include "tests/reliability/raw.h"

#define CROWD_MOST 5000u /* more than the broker's host can have */

typedef struct Crowd {
    Site *site;
    uint16_t port;
    unsigned opened, goal;
    unsigned held; /* connections in `fds` */
    int fds[CROWD_MOST];
    SiteUsage before; /* with only the correct clients */
    uint64_t start_ns;
} Crowd;

static OrdealWitness
begin(Site *site, Crowd *crowd, const char *more)
{
    g_autofree char *settings =
        g_strconcat(RAW_SETTINGS ORDEAL_WITNESS_SETTINGS, more, NULL);
    OrdealWitness witness;

    site_use_node(site, settings);
    witness = ordeal_start(site);
    *crowd = (Crowd){.site = site,
                     .port = raw_port(),
                     .before = site_usage(site),
                     .start_ns = demand_now_ns()};
    return witness;
}

/* Returns true when only the correct clients are connected. */
static bool
is_gone(void *context)
{
    Crowd *crowd = context;

    g_usleep(10000);
    DEMAND(demand_ms_since(crowd->start_ns) < PATIENCE_MS,
           "the broker keeps connections of clients that are gone");
    return site_usage(crowd->site).descriptors <= crowd->before.descriptors &&
           site_metric("clients", NULL) == 4;
}

static void
drop_all(Crowd *crowd)
{
    for (; crowd->held > 0; crowd->held--) {
        if (crowd->held % 3 == 0) {
            close(crowd->fds[crowd->held - 1]);
        } else {
            raw_reset(crowd->fds[crowd->held - 1]);
        }
    }
}

static double
growth_mb(const Crowd *crowd)
{
    return (site_usage(crowd->site).memory - crowd->before.memory) / 1e6;
}

/* The host keeps up to 16 MiB of free memory, and the topics retain some. */
static void
finish(Crowd *crowd, OrdealWitness *witness)
{
    Site *site = crowd->site;

    drop_all(crowd);
    ordeal_finish(site, witness);
    if (!ordeal_is_sanitized(site)) {
        DEMAND_SOON(growth_mb(crowd) < 32);
        site_figure(site, "memory grew by", growth_mb(crowd), '<', 32, "MB");
    }
}

static void
subscribe(int fd, const char *topic, const char *group, uint64_t count)
{
    raw_send(fd, (BrokerPacket){.kind = BROKER_HELLO});
    raw_send(fd, (BrokerPacket){.kind = BROKER_SUBSCRIBE,
                                .body = slice_text(topic),
                                .name = slice_text(group),
                                .count = count});
    raw_await(fd, BROKER_SUBSCRIBED);
}

/* Opens a connection, and takes it to one of five stages. */
static int
open_one(Crowd *crowd)
{
    static const uint8_t unfinished[20000] = {0, 0x0f, 0, 0};
    unsigned number = crowd->opened++, stage = number % 5;
    int fd = raw_connect(number % 2 == 0 ? crowd->port : 0);

    if (stage == 1) {
        DEMAND(dprintf(fd, "GET /met") > 0, "cannot send");
    } else if (stage == 2) {
        subscribe(fd, "crowd", "", 10);
    } else if (stage > 2) {
        raw_send(fd,
                 (BrokerPacket){.kind = BROKER_HELLO, .producer = number + 1});
        raw_await(fd, BROKER_WELCOME);
    }
    if (stage == 3) {
        DEMAND(write(fd, unfinished, sizeof unfinished) > 0, "cannot send");
    } else if (stage == 4) {
        raw_send(fd, (BrokerPacket){.kind = BROKER_PUBLISH,
                                    .topic = slice_text("crowd"),
                                    .sequence = 1,
                                    .count = 1,
                                    .body = slice_of("\1\0\0\0m", 5)});
    }
    crowd->fds[crowd->held++] = fd;
    return fd;
}

static bool
churn(void *context)
{
    Crowd *crowd = context;

    open_one(crowd);
    if (crowd->held == 250) {
        drop_all(crowd);
    }
    return crowd->opened == crowd->goal;
}

static bool
pile_up(void *context)
{
    Crowd *crowd = context;

    crowd->fds[crowd->held] = raw_connect(crowd->held % 2 ? crowd->port : 0);
    return ++crowd->held == CROWD_MOST;
}

/* Returns false if this process may not have so many descriptors. */
static bool
allow_descriptors(unsigned count)
{
    struct rlimit files;

    getrlimit(RLIMIT_NOFILE, &files);
    files.rlim_cur = files.rlim_max;
    return setrlimit(RLIMIT_NOFILE, &files) == 0 && files.rlim_cur >= count;
}

void
ordeal_churn(Site *site)
{
    Crowd crowd;
    /* The broker has to notice each end, and not just time the client out. */
    OrdealWitness witness =
        begin(site, &crowd, "config.connection_timeout = 1 h\n");
    uint64_t before = site_metric("connections_total", NULL);

    crowd.goal = site->full ? 10000 : 1000;
    ordeal_during(&witness, churn, &crowd);
    printf("  %u connections opened and dropped\n", crowd.opened);
    DEMAND_SOON(site_metric("connections_total", NULL) > before + crowd.goal);
    DEMAND(site_metric("topic_published_total", "crowd") > 0,
           "the crowd has published nothing");
    if (site->full && allow_descriptors(CROWD_MOST + 100)) {
        ordeal_during(&witness, pile_up, &crowd);
        DEMAND_SOON(site_logged("there are too many") > 0);
        printf("  %u at once, which is too many\n", crowd.held);
        drop_all(&crowd);
    } else if (site->full) {
        printf("skipped: %u clients at once; see ulimit -Hn\n", CROWD_MOST);
    }
    crowd.start_ns = demand_now_ns();
    ordeal_during(&witness, is_gone, &crowd);
    finish(&crowd, &witness);
}

/* From now on, the kernel drops all packets for @fd and acknowledges none. To
 * the broker, the other machine has lost its power. Returns false and sets
 * errno if that is not allowed. */
static bool
vanish(int fd)
{
    struct sock_filter drop = BPF_STMT(BPF_RET | BPF_K, 0);
    struct sock_fprog program = {1, &drop};

    return setsockopt(fd, SOL_SOCKET, SO_ATTACH_FILTER, &program,
                      sizeof program) == 0;
}

/* The connections on the Unix socket stay open and silent. */
static bool
open_and_vanish(void *context)
{
    Crowd *crowd = context;
    bool tcp = crowd->opened % 2 == 0;
    int fd = open_one(crowd);

    if (tcp) {
        vanish(fd);
    }
    return crowd->opened == crowd->goal;
}

/* A consumer vanishes while it holds a message. Another one must get that. */
void
ordeal_half_open(Site *site)
{
    Crowd crowd;
    OrdealWitness witness = begin(site, &crowd,
                                  "config.topic.jobs.routing = queue\n"
                                  "config.topic.jobs.ack_timeout = 1 h\n");
    SeedbedClient *client = demand_producer("producer");
    int holder;

    DEMAND_OK(demand_answer(client, "jobs", "job", 3));
    demand_close(client);
    ordeal_set_timeout(site, 2);
    holder = raw_connect(crowd.port);
    subscribe(holder, "jobs", "", 10);
    raw_await(holder, BROKER_DELIVER);
    if (!vanish(holder)) {
        printf("skipped: the loss of packets; the clients are only silent: "
               "cannot attach a filter to a socket: %s\n",
               g_strerror(errno));
    }
    crowd.fds[crowd.held++] = holder;
    crowd.goal = site->full ? 900 : 50;
    ordeal_during(&witness, open_and_vanish, &crowd);
    crowd.start_ns = demand_now_ns();
    ordeal_during(&witness, is_gone, &crowd);
    printf("  %u connections were half-open or silent\n", crowd.held);
    /* The host waits 5 s for the other side to take the last bytes. */
    site_figure(site, "all closed after", demand_ms_since(crowd.start_ns), '<',
                8000, "ms");
    DEMAND(site_logged("the client was silent") > 0, "nobody has timed out");
    ordeal_set_timeout(site, 30);
    client = demand_consumer("heir", "jobs", NULL);
    demand_message(client, "jobs", "job", 3);
    demand_close(client);
    finish(&crowd, &witness);
}

/* ---- clients that never read ---- */

/* A client that sends the same bytes again and again. */
typedef struct Pest {
    int fd;
    GByteArray *out;
    uint64_t sent;
    bool closed; /* by the broker */
} Pest;

typedef struct Plague {
    Pest pests[4];
    Pair flood;
    uint64_t start_ns;
} Plague;

static Pest
make_pest(int fd, BrokerPacket packet, unsigned copies)
{
    Pest pest = {.fd = fd, .out = g_byte_array_new()};

    for (unsigned i = 0; i < copies; i++) {
        raw_put(pest.out, packet);
    }
    return pest;
}

static void
pester(Pest *pest)
{
    size_t at = pest->sent % pest->out->len;
    ssize_t size =
        send(pest->fd, pest->out->data + at, pest->out->len - at, MSG_DONTWAIT);

    pest->sent += size > 0 ? (size_t)size : 0;
    pest->closed |= size < 0 && errno != EAGAIN;
}

/* The first pest keeps to its window, so it stays and misses messages. The
 * others ask for ever more bytes, so the broker has to close them. */
static bool
pester_all(void *context)
{
    Plague *plague = context;
    bool done = true;

    for (size_t i = 0; i < G_N_ELEMENTS(plague->pests); i++) {
        pester(&plague->pests[i]);
        done &= i == 0 || plague->pests[i].closed;
    }
    g_usleep(1000);
    DEMAND(demand_ms_since(plague->start_ns) < PATIENCE_MS,
           "the broker keeps a client that never reads");
    return done && site_metric("topic_missed_total", "flood") > 0;
}

static void
make_pests(Pest *pests, uint16_t port)
{
    int fds[] = {raw_connect(0), raw_connect(port), raw_connect(0),
                 raw_connect(port)};

    subscribe(fds[0], "flood", "", 100000);
    pests[0] = make_pest(fds[0], (BrokerPacket){.kind = BROKER_PING}, 1);
    subscribe(fds[1], "flood", "", 0);
    pests[1] = make_pest(
        fds[1], (BrokerPacket){.kind = BROKER_CREDIT, .size = 1 << 30}, 1);
    /* Each of these messages is refused with a line of text. */
    for (unsigned i = 2; i < 4; i++) {
        raw_send(fds[i], (BrokerPacket){.kind = BROKER_HELLO, .producer = i});
        pests[i] = make_pest(fds[i],
                             (BrokerPacket){.kind = BROKER_PUBLISH,
                                            .topic = slice_text("dead.end"),
                                            .round = UINT64_MAX,
                                            .sequence = 1,
                                            .count = 1,
                                            .body = slice_of("\0\0\0\0", 4)},
                             500);
    }
}

void
ordeal_deaf(Site *site)
{
    Crowd crowd;
    OrdealWitness witness =
        begin(site, &crowd,
              "config.connection_timeout = 1 h\n"
              "config.topic.flood.buffer_size = 20000\n"
              "config.topic.flood.slow_consumer_timeout = 200 ms\n");
    Plague plague = {.flood = pair_start("flood", 1024),
                     .start_ns = demand_now_ns()};

    make_pests(plague.pests, crowd.port);
    pair_begin(&plague.flood, PAIR_ENDLESS, site->full ? 200000 : 50000);
    ordeal_during(&witness, pester_all, &plague);
    g_usleep(site->full ? 5 * G_USEC_PER_SEC : 0);
    DEMAND(!plague.pests[0].closed, "the broker has closed a slow consumer");
    printf("  a consumer of the same topic got all %" PRIu64 " messages\n",
           pair_wait(&plague.flood, PAIR_ENDLESS));
    pair_finish(&plague.flood);
    if (!ordeal_is_sanitized(site)) {
        site_figure(site, "peak of memory", site_usage(site).peak_memory / 1e6,
                    '<', 150, "MB");
    }
    for (size_t i = 0; i < G_N_ELEMENTS(plague.pests); i++) {
        crowd.fds[crowd.held++] = plague.pests[i].fd;
        g_byte_array_unref(plague.pests[i].out);
    }
    finish(&crowd, &witness);
}
