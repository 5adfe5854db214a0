/* SPDX-License-Identifier: Apache-2.0 */
/* The broker's channel, client programs and checks. */
#include "sim/protocols/broker/broker_companion.h"

#include "nodes/broker/settings/broker_settings.h"
#include "nodes/broker/traffic/traffic_admin.h"
#include "nodes/broker/traffic/traffic_consumer.h"
#include "nodes/broker/traffic/traffic_lister.h"
#include "nodes/broker/traffic/traffic_producer.h"
#include "sim/protocols/broker/message_checks.h"
#include "sim/scenario/manual/scenario_manual.h"

static const CompanionClient clients[] = {{.name = "producer",
                                           .program = &traffic_producer_program,
                                           .needs = "broker",
                                           .own_loop = true},
                                          {.name = "consumer",
                                           .program = &traffic_consumer_program,
                                           .needs = "broker",
                                           .own_loop = true},
                                          {.name = "lister",
                                           .program = &traffic_lister_program,
                                           .needs = "broker",
                                           .own_loop = true},
                                          {.name = "admin",
                                           .program = &traffic_admin_program,
                                           .needs = "broker",
                                           .own_loop = true},
                                          {0}};

static const ScenarioManualSettings node_settings = {
    .count = BROKER_KEYS + BROKER_TOPIC_KEYS, .keys = broker_settings_keys};

static const ScenarioManualSettings admin_settings = {
    .program = "admin",
    .about = "More keys of clients[].config; the keys of the broker's clients "
             "also apply. After each `downtime`, the client draws one name "
             "from `purge`, `delete` and delete_group_from, and makes that "
             "request. Offsets and order are no longer checked in the "
             "affected topics, so give this client its own topics.",
    .count = TRAFFIC_ADMIN_KEYS,
    .keys = traffic_admin_keys,
    .next = &node_settings};

static const ScenarioManualSettings consumer_settings = {
    .program = "consumer",
    .about = "More keys of clients[].config. A consumer processes one message "
             "at a time. It leaves at clients[].stop, and has no rate.",
    .count = TRAFFIC_CONSUMER_KEYS,
    .keys = traffic_consumer_keys,
    .next = &admin_settings};

static const ScenarioManualSettings producer_settings = {
    .program = "producer",
    .about = "More keys of clients[].config; `topics` or `types` is required. "
             "clients[].rate counts messages. While the client library blocks "
             "a batch, later batches are skipped. Without a rate, "
             "clients[].outstanding batches are under way. After each outcome, "
             "the producer pauses for clients[].think. After clients[].stop, "
             "the producer waits for its outcomes and leaves. It does not "
             "repeat a refused message.",
    .count = TRAFFIC_PRODUCER_KEYS,
    .keys = traffic_producer_keys,
    .next = &consumer_settings};

static void
shared_keys(ConfigKey *keys)
{
    static Traffic defaults;

    traffic_keys(&defaults, keys);
}

static const ScenarioManualSettings shared_settings = {
    .program = "the broker's clients",
    .about =
        "seedbed-broker(7) has the keys of nodes.config for the program "
        "broker. Its client programs are `producer`, `consumer` and `lister`. "
        "expect.safety checks each message's level, bytes, topic, offset, "
        "order, time, deliveries and acknowledgements. expect.drained_within "
        "checks that each message arrives. The clients connect at "
        "clients[].start, and give up an attempt after clients[].timeout. "
        "After each `downtime`, a `lister` lists the topics that match its "
        "setting `pattern` (default: all). All three take these keys of "
        "clients[].config.",
    .count = TRAFFIC_KEYS,
    .keys = shared_keys,
    .next = &producer_settings};

const Companion broker_companion = {
    .name = "broker",
    .settings = &shared_settings,
    .checks = &tracker_checks,
    .check_names = tracker_names,
    .clients = clients,
};
