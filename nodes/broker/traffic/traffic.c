/* SPDX-License-Identifier: Apache-2.0 */
/* The processes, the stream and the timer of a producer or consumer. */
#include "nodes/broker/traffic/traffic.h"

/* A time that no run reaches. */
#define LATEST (UINT64_MAX / 64)

void
traffic_keys(Traffic *traffic, ConfigKey *keys)
{
    const ConfigKey table[TRAFFIC_KEYS] = {
        {"crash_every", CONFIG_DURATION, &traffic->crash_every, 0,
         TRAFFIC_TIME_MAX,
         "mean time until the process crashes, which closes its connection; 0: "
         "never"},
        {"vanish_every", CONFIG_DURATION, &traffic->vanish_every, 0,
         TRAFFIC_TIME_MAX,
         "like crash_every, but the connection stays open and silent"},
        {"leave_every", CONFIG_DURATION, &traffic->leave_every, 0,
         TRAFFIC_TIME_MAX,
         "like crash_every, but the client tells the broker that it leaves"},
        {"downtime", CONFIG_RANGE, &traffic->downtime, SIM_US, TRAFFIC_TIME_MAX,
         "time until the client restarts, without its state"},
        {"calm", CONFIG_DURATION, &traffic->calm, 0, TRAFFIC_TIME_MAX,
         "from this time on, the settings that end in _every have no effect; "
         "0: never"},
        {"backoff", CONFIG_DURATION, &traffic->backoff, 10 * SIM_MS,
         TRAFFIC_TIME_MAX,
         "longest pause between two attempts to connect to a node"},
    };

    traffic->downtime = (QuantityRange){10 * SIM_MS, 200 * SIM_MS};
    traffic->backoff = SIM_S;
    memcpy(keys, table, sizeof table);
}

bool
traffic_init(Traffic *traffic, const NodeSetup *setup, const ConfigKey *keys,
             unsigned key_count, char *error, size_t error_size)
{
    enum { OWN = 7 };
    uint64_t clients;
    ConfigKey all[64] = {
        {"clients", CONFIG_COUNT, &clients, 1, NODE_ID_MAX, ""},
        {"timeout", CONFIG_DURATION, &traffic->timeout, 1, TRAFFIC_TIME_MAX,
         ""},
        {"start", CONFIG_DURATION, &traffic->start, 0, LATEST, ""},
        {"stop", CONFIG_DURATION, &traffic->stop, 0, LATEST, ""},
        {"interval", CONFIG_DURATION, &traffic->interval, 1, TRAFFIC_TIME_MAX,
         ""},
        {"think", CONFIG_DURATION, &traffic->think, 0, TRAFFIC_TIME_MAX, ""},
        {"outstanding", CONFIG_COUNT, &traffic->outstanding, 1, 100000, ""},
    };

    traffic->self = setup->self;
    traffic->node_count = setup->node_count;
    traffic->stop = LATEST;
    traffic->outstanding = 1;
    traffic->timer_at = SIM_NEVER;
    traffic->kept = g_ptr_array_new_with_free_func((GDestroyNotify)bytes_unref);
    traffic_keys(traffic, all + OWN);
    memcpy(all + OWN + TRAFFIC_KEYS, keys, key_count * sizeof *keys);
    return config_parse(setup->config, all, OWN + TRAFFIC_KEYS + key_count,
                        error, error_size);
}

void
traffic_clear(Traffic *traffic)
{
    g_clear_pointer(&traffic->client, pubsub_free);
    g_ptr_array_unref(traffic->kept);
}

char **
traffic_words(const char *text)
{
    char **words = g_strsplit_set(text, " ,", -1), **to = words;

    for (char **word = words; *word != NULL; word++) {
        if (**word == '\0') {
            g_free(*word);
        } else {
            *to++ = *word;
        }
    }
    *to = NULL;
    return words;
}

bool
traffic_check_names(const char *key, char **names, TopicNameKind kind,
                    char *error, size_t error_size)
{
    for (; *names != NULL; names++) {
        const char *wrong = topic_name_check(slice_text(*names), kind);

        if (wrong != NULL) {
            g_snprintf(error, error_size, "%s: found \"%.64s\", %s", key,
                       *names, wrong);
            return false;
        }
    }
    return true;
}

uint64_t
traffic_draw(Traffic *traffic, QuantityRange range)
{
    return range.low + stream_below(&traffic->dice, range.high - range.low + 1);
}

bool
traffic_chance(Traffic *traffic, uint64_t share)
{
    return share > 0 && stream_below(&traffic->dice, TRAFFIC_ALWAYS) < share;
}

SimTime
traffic_next_mishap(Traffic *traffic, SimTime every)
{
    SimTime at = traffic->now + 1 + stream_below(&traffic->dice, 2 * every);

    return every > 0 && at < traffic->calm ? at : SIM_NEVER;
}

void
traffic_state(Traffic *traffic, uint32_t probe, const char *text,
              const uint64_t *values, unsigned count)
{
    size_t size = strlen(text);
    void *copy = memcpy(effects_alloc(traffic->fx, size + 1), text, size + 1);

    if (traffic->connection != 0) {
        effects_probe(traffic->fx, PROBE_TRAFFIC,
                      (uint64_t[]){TRAFFIC_CONNECTION, traffic->connection}, 2,
                      slice_text(""));
    }
    effects_probe(traffic->fx, probe, values, count, slice_of(copy, size));
}

static void
begin(Traffic *traffic)
{
    char label[32];
    PubsubSettings settings = {.seed = stream_u64(&traffic->dice),
                               .server_count = traffic->node_count,
                               .by_node = true,
                               .label = label,
                               .connect_timeout = traffic->timeout,
                               .backoff_max = traffic->backoff};

    g_snprintf(label, sizeof label, "c%u", traffic->self - traffic->node_count);
    traffic->client = traffic->role->begin(traffic, &settings);
    traffic->crash_at = traffic_next_mishap(traffic, traffic->crash_every);
    traffic->vanish_at = traffic_next_mishap(traffic, traffic->vanish_every);
    traffic->leave_at = traffic_next_mishap(traffic, traffic->leave_every);
    TRAFFIC_STATE(traffic, TRAFFIC, "", TRAFFIC_BEGAN);
}

void
traffic_end(Traffic *traffic, TrafficEvent event)
{
    bool refused = event == TRAFFIC_REFUSED;

    g_strlcpy(traffic->refusal, refused ? traffic->client->reason : "",
              sizeof traffic->refusal);
    TRAFFIC_STATE(traffic, TRAFFIC, traffic->refusal, event);
    if (traffic->link != 0 && event != TRAFFIC_VANISHED) {
        effects_close(traffic->fx, traffic->link);
    }
    traffic->link = 0;
    traffic->ready = false;
    g_clear_pointer(&traffic->client, pubsub_free);
    traffic->begin_at =
        traffic->finished || refused
            ? SIM_NEVER
            : traffic->now + traffic_draw(traffic, traffic->downtime);
}

static void
note_readiness(Traffic *traffic)
{
    bool ready = traffic->client->state == PUBSUB_READY;

    if (ready != traffic->ready) {
        traffic->ready = ready;
        TRAFFIC_STATE(traffic, TRAFFIC, ready ? "" : traffic->client->reason,
                      ready ? TRAFFIC_READY : TRAFFIC_LOST);
    }
}

static void
on_link(Traffic *traffic, LinkId link, LinkState state)
{
    if (state == LINK_DOWN) {
        effects_close(traffic->fx, link);
    }
    if (link == traffic->link && state == LINK_UP) {
        pubsub_opened(traffic->client, traffic->now);
    } else if (link == traffic->link) {
        traffic->link = 0;
        pubsub_closed(traffic->client, traffic->now,
                      state == LINK_DOWN ? "the broker closed the connection"
                                         : "the connection broke");
    }
}

static uint32_t
next_stream(Traffic *traffic)
{
    uint32_t number = ++traffic->streams;

    return traffic->connection == 0
               ? number % TRAFFIC_NUMBERED
               : TRAFFIC_NUMBERED | traffic->connection << TRAFFIC_STREAM_BITS |
                     number % (1u << TRAFFIC_STREAM_BITS);
}

/* The loop of pubsub.h. */
static void
serve_client(Traffic *traffic)
{
    Pubsub *client = traffic->client;
    const PubsubTarget *target = &client->target;
    PubsubStep step;
    Slice bytes;

    while ((step = pubsub_step(client, traffic->now)) != PUBSUB_IDLE) {
        uint64_t node = target->hinted ? target->node : target->server + 1;

        if (step == PUBSUB_CLOSE) {
            effects_close(traffic->fx, traffic->link);
            traffic->link = 0;
        } else if (node > traffic->node_count) {
            pubsub_closed(client, traffic->now, "the leader is unknown");
        } else {
            traffic->link =
                link_stream((NodeId)node, CHANNEL_BROKER, next_stream(traffic));
            effects_open(traffic->fx, traffic->link);
        }
    }
    while (pubsub_output(client, traffic->now, &bytes)) {
        g_ptr_array_add(traffic->kept, bytes.owner);
        effects_send(traffic->fx, traffic->link, CHANNEL_BROKER, &bytes, 1);
    }
}

/* Returns when the process has more to do, if it goes on. */
static SimTime
run_process(Traffic *traffic)
{
    Pubsub *client = traffic->client;
    SimTime end = MIN(traffic->crash_at, traffic->vanish_at), due = SIM_NEVER;

    if (traffic->now >= end) {
        traffic_end(traffic, end == traffic->crash_at ? TRAFFIC_CRASHED
                                                      : TRAFFIC_VANISHED);
        return SIM_NEVER;
    }
    note_readiness(traffic);
    if (client->state < PUBSUB_LEAVING) {
        due = traffic->role->work(traffic);
    }
    if (traffic->client == NULL) {
        return SIM_NEVER;
    }
    if (traffic->finished || traffic->now >= traffic->leave_at) {
        traffic->leave_at = SIM_NEVER;
        pubsub_leave(client, traffic->now);
    }
    serve_client(traffic);
    note_readiness(traffic);
    if (client->state == PUBSUB_ENDED) {
        bool left =
            client->status == BROKER_OK || traffic->role->ignores_refusals;

        traffic_end(traffic, left ? TRAFFIC_LEFT : TRAFFIC_REFUSED);
        return SIM_NEVER;
    }
    due = MIN(due, pubsub_deadline(client, true));
    end = MIN(end, traffic->leave_at);
    return MIN(due, end);
}

void
traffic_step(void *node, const Input *input, Effects *fx)
{
    Traffic *traffic = node;
    SimTime due;

    traffic->fx = fx;
    traffic->now = input->now;
    traffic->wall = input->wall;
    traffic->dice = (Stream){dice_u64(&input->dice, 0), 0};
    if (input->kind != INPUT_LOCAL) { /* which may share another input's step */
        g_ptr_array_set_size(traffic->kept, 0);
    }
    if (input->kind == INPUT_START) {
        /* The clock of a client goes on while a fault holds it down. */
        SimTime first = input->start.incarnation == 1 ? input->now : 0;

        traffic->streams = (uint32_t)(input->start.incarnation - 1)
                           << (traffic->connection == 0 ? 16 : 9);
        traffic->begin_at = traffic->start += first;
        traffic->stop += first;
        traffic->calm = traffic->calm > 0 ? traffic->calm + first : SIM_NEVER;
    } else if (input->kind == INPUT_TIMER) {
        traffic->timer_at = SIM_NEVER;
    } else if (input->kind == INPUT_LINK) {
        on_link(traffic, input->link.link, input->link.state);
    } else if (input->kind == INPUT_MESSAGE &&
               input->message.link == traffic->link) {
        pubsub_feed(traffic->client, input->now, input->message.bytes);
    }
    if (traffic->client == NULL && input->now >= traffic->begin_at) {
        begin(traffic);
    }
    due = traffic->client != NULL ? run_process(traffic) : SIM_NEVER;
    due = traffic->client != NULL ? due : traffic->begin_at;
    /* A timer that comes too early costs less than moving it in each step. */
    if (due < traffic->timer_at) {
        traffic->timer_at = MAX(due, input->now);
        effects_timer(fx, traffic->connection, traffic->timer_at);
    }
}
