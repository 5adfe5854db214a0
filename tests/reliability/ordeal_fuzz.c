/* SPDX-License-Identifier: Apache-2.0 */
/* Plays the dialogues of babble.c on many connections at once. */
#include <errno.h>
#include <sys/socket.h>
#include <unistd.h>

#include "tests/reliability/babble.h"
#include "tests/reliability/ordeal.h"
#include "tests/reliability/raw.h"

#define TALKS 48u

/* One connection. */
typedef struct Talk {
    int fd;
    GByteArray *out, *in; /* NULL while there is no connection */
    size_t sent;
    unsigned piece; /* the most bytes of one write */
    unsigned turns; /* without progress, until it gives up */
    bool deaf;
} Talk;

typedef struct Fuzzer {
    Site *site;
    GRand *random;
    uint32_t seed, dialogues;
    uint16_t port;
    uint64_t start_ns;
    double seconds;
    Talk talks[TALKS];
    uint64_t bytes, pages;
    uint64_t kinds[64], statuses[BROKER_LIMIT + 1];
} Fuzzer;

static unsigned
draw(Fuzzer *fuzzer, unsigned limit)
{
    return (unsigned)g_rand_int_range(fuzzer->random, 0, (gint32)limit);
}

static void
begin_talk(Fuzzer *fuzzer, Talk *talk)
{
    static const unsigned pieces[] = {3, 20, 60, 60, 300, 1 << 20};

    *talk = (Talk){.out = babble_make(fuzzer->seed, fuzzer->dialogues++),
                   .in = g_byte_array_new()};
    talk->fd = raw_connect(draw(fuzzer, 4) == 0 ? fuzzer->port : 0);
    talk->piece = pieces[draw(fuzzer, G_N_ELEMENTS(pieces))];
    talk->piece = MAX(talk->piece, talk->out->len / 50);
    talk->turns = draw(fuzzer, 20) == 0 ? 300 : 10;
    talk->turns = draw(fuzzer, talk->turns);
    talk->deaf = draw(fuzzer, 10) == 0;
}

static void
end_talk(Fuzzer *fuzzer, Talk *talk)
{
    if (draw(fuzzer, 8) > 0) {
        raw_reset(talk->fd);
    } else {
        close(talk->fd);
    }
    g_clear_pointer(&talk->out, g_byte_array_unref);
    g_clear_pointer(&talk->in, g_byte_array_unref);
}

/* Counts the answers, which must be well-formed whatever the question was.
 * Returns false if the connection has ended. */
static bool
hear(Fuzzer *fuzzer, Talk *talk)
{
    static uint8_t bytes[1 << 18];
    ssize_t size = recv(talk->fd, bytes, sizeof bytes, MSG_DONTWAIT);
    BrokerPacket packet;
    Slice rest;

    if (size <= 0) {
        return size < 0 && errno == EAGAIN;
    }
    g_byte_array_append(talk->in, bytes, (guint)size);
    if (talk->in->data[0] == 'H') {
        fuzzer->pages++;
        return false;
    }
    for (rest = slice_of(talk->in->data, talk->in->len);
         raw_next(&rest, &packet);) {
        DEMAND(packet.kind > 0 && packet.kind < BABBLE_KINDS &&
                   packet.status <= BROKER_LIMIT &&
                   (packet.kind != BROKER_DELIVER ||
                    topic_frames_check(packet.body, packet.count)),
               "the broker has sent a malformed packet of the kind %" PRIu64,
               packet.kind);
        fuzzer->kinds[packet.kind]++;
        fuzzer->statuses[packet.status]++;
    }
    g_byte_array_remove_range(talk->in, 0, talk->in->len - (guint)rest.size);
    return true;
}

/* Returns false if the talk is over. */
static bool
speak(Fuzzer *fuzzer, Talk *talk)
{
    size_t piece = 1 + draw(fuzzer, talk->piece);
    size_t left = talk->out->len - talk->sent;
    ssize_t size = left == 0 ? 0
                             : send(talk->fd, talk->out->data + talk->sent,
                                    MIN(piece, left), MSG_DONTWAIT);

    if (size <= 0) {
        return talk->turns-- > 0;
    }
    talk->sent += (size_t)size;
    fuzzer->bytes += (size_t)size;
    if ((size_t)size == left && draw(fuzzer, 10) == 0) {
        shutdown(talk->fd, draw(fuzzer, 2) == 0 ? SHUT_WR : SHUT_RD);
    }
    return true;
}

/* Returns true if the answers show that the fuzzer has got into all parts of
 * the protocol. */
static bool
is_deep(const Fuzzer *fuzzer)
{
    static const BrokerKind kinds[] = {
        BROKER_WELCOME,    BROKER_BYE,     BROKER_CONFIRM,
        BROKER_SUBSCRIBED, BROKER_DELIVER, BROKER_SETTLED,
        BROKER_DELETED,    BROKER_EXPIRED, BROKER_LISTED};
    static const BrokerStatus statuses[] = {
        BROKER_DUPLICATE, BROKER_TOO_LARGE,   BROKER_INVALID,
        BROKER_NOT_FOUND, BROKER_UNSUPPORTED, BROKER_FENCED};
    bool deep = fuzzer->pages > 0 && fuzzer->dialogues >= 2000;

    for (size_t i = 0; i < G_N_ELEMENTS(kinds); i++) {
        deep &= fuzzer->kinds[kinds[i]] > 0;
    }
    for (size_t i = 0; i < G_N_ELEMENTS(statuses); i++) {
        deep &= fuzzer->statuses[statuses[i]] > 0;
    }
    return deep;
}

/* Gives each connection one turn. Then it waits for an answer of the broker, so
 * that the pieces arrive apart and the fuzzer does not run ahead. */
static bool
take_turns(void *context)
{
    Fuzzer *fuzzer = context;
    double overtime_ms =
        demand_ms_since(fuzzer->start_ns) - fuzzer->seconds * 1000;

    for (Talk *talk = fuzzer->talks; talk < fuzzer->talks + TALKS; talk++) {
        if (talk->out == NULL) {
            begin_talk(fuzzer, talk);
        }
        if ((!talk->deaf && !hear(fuzzer, talk)) || !speak(fuzzer, talk)) {
            end_talk(fuzzer, talk);
        }
    }
    DEMAND(site_healthy(), "the broker has failed near dialogue %u",
           fuzzer->dialogues);
    DEMAND(overtime_ms < PATIENCE_MS, "some kinds of answers never came");
    return overtime_ms > 0 && is_deep(fuzzer);
}

static void
print_counts(const Fuzzer *fuzzer)
{
    const uint64_t *kinds = fuzzer->kinds;

    printf("  %u dialogues with %.0f MB in %.0f s; %" PRIu64 " HTTP answers\n",
           fuzzer->dialogues, (double)fuzzer->bytes / 1e6,
           demand_ms_since(fuzzer->start_ns) / 1000, fuzzer->pages);
    printf("  %" PRIu64 " WELCOME, %" PRIu64 " CONFIRM, %" PRIu64
           " DELIVER, %" PRIu64 " SETTLED, %" PRIu64 " EXPIRED, %" PRIu64
           " BYE\n",
           kinds[BROKER_WELCOME], kinds[BROKER_CONFIRM], kinds[BROKER_DELIVER],
           kinds[BROKER_SETTLED], kinds[BROKER_EXPIRED], kinds[BROKER_BYE]);
}

void
ordeal_fuzz(Site *site)
{
    g_autofree char *topics = babble_settings();
    g_autofree char *settings =
        g_strconcat(RAW_SETTINGS ORDEAL_WITNESS_SETTINGS, topics, NULL);
    Fuzzer fuzzer = {.site = site, .seed = ordeal_setting("FUZZ_SEED", 1)};
    OrdealWitness witness;

    g_assert(BABBLE_KINDS <= G_N_ELEMENTS(fuzzer.kinds));
    /* The sanitizer has to see each block, and to keep freed ones for long. */
    g_setenv("G_SLICE", "always-malloc", true);
    ordeal_tell_sanitizer("quarantine_size_mb=256");
    site_use_node(site, settings);
    witness = ordeal_start(site);
    ordeal_set_timeout(site, 6);
    printf("  seed %u, %s\n", fuzzer.seed,
           ordeal_is_sanitized(site)
               ? "with sanitizers"
               : "WITHOUT sanitizers; configure with --enable-sanitize");
    fuzzer.random = g_rand_new_with_seed(fuzzer.seed);
    fuzzer.port = raw_port();
    fuzzer.seconds = site->full ? ordeal_setting("FUZZ_SECONDS", 30) : 0;
    fuzzer.start_ns = demand_now_ns();
    ordeal_during(&witness, take_turns, &fuzzer);
    for (Talk *talk = fuzzer.talks; talk < fuzzer.talks + TALKS; talk++) {
        if (talk->out != NULL) {
            end_talk(&fuzzer, talk);
        }
    }
    g_rand_free(fuzzer.random);
    print_counts(&fuzzer);
    ordeal_finish(site, &witness);
    DEMAND_SOON(site_metric("clients", NULL) == 0);
    DEMAND_SOON(site_usage(site).descriptors <= site->idle_descriptors);
    /* A leak changes the exit code. The second start reads the logs. */
    site_stop(site);
    site_start(site);
    DEMAND_EQUAL(site_metric("topic_damaged_total", NULL), 0);
}
