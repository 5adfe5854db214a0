/* SPDX-License-Identifier: Apache-2.0 */
/* Each process lists the topics and groups once. The next one begins after
 * `downtime`. */
#include "nodes/broker/traffic/traffic_lister.h"

#include "nodes/broker/pubsub/pubsub_request.h"
#include "nodes/broker/traffic/traffic.h"

typedef struct Lister {
    Traffic traffic;
    char pattern[TOPIC_NAME_SIZE];
} Lister;

/* The checks read the rows from the packets. */
static void
skip_row(G_GNUC_UNUSED void *user, G_GNUC_UNUSED const BrokerPacket *row)
{
}

static Pubsub *
begin(Traffic *traffic, const PubsubSettings *settings)
{
    return pubsub_request_new(
        settings, (PubsubRequest){.kind = BROKER_LIST,
                                  .topic = ((Lister *)traffic)->pattern,
                                  .visit = skip_row});
}

static SimTime
work(Traffic *traffic)
{
    traffic->finished = traffic->now >= traffic->stop;
    return traffic->finished ? SIM_NEVER : traffic->stop;
}

static void
destroy(void *node)
{
    traffic_clear(node);
    g_free(node);
}

static bool
check_settings(Lister *lister, char *error, size_t error_size)
{
    char *patterns[] = {lister->pattern[0] != '\0' ? lister->pattern : NULL,
                        NULL};

    if (lister->traffic.interval > 0) {
        g_strlcpy(error, "a lister has no rate; set downtime instead",
                  error_size);
        return false;
    }
    return traffic_check_names("pattern", patterns, TOPIC_NAME_PATTERN, error,
                               error_size);
}

static void *
make(const NodeSetup *setup, char *error, size_t error_size)
{
    static const TrafficRole role = {.begin = begin, .work = work};
    Lister *lister = g_new0(Lister, 1);
    ConfigKey key = {"pattern", CONFIG_TEXT,         lister->pattern,
                     0,         TOPIC_NAME_SIZE - 1, NULL};

    lister->traffic.role = &role;
    if (!traffic_init(&lister->traffic, setup, &key, 1, error, error_size) ||
        !check_settings(lister, error, error_size)) {
        g_clear_pointer(&lister, destroy);
    }
    return lister;
}

const NodeProgram traffic_lister_program = {
    .abi = NODE_ABI,
    .name = "lister",
    .summary = "lists the topics and groups of the broker",
    .make = make,
    .step = traffic_step,
    .free = destroy,
};
