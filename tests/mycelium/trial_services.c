/* SPDX-License-Identifier: Apache-2.0 */
/* The tests with the five services, each in its own process. */
#include "tests/mycelium/market.h"
#include "tests/mycelium/trial.h"

#define COMMAND_SIZE 64

typedef struct Services {
    Actor actors[MARKET_ROLES];
    unsigned sequences[MARKET_ROLES]; /* the last one of each producer */
} Services;

static void
start(Services *services, MarketRole role)
{
    services->actors[role] = actor_start("trader %s", market_names[role]);
}

/* Injects an event, and waits for its consumers, if they are running. */
static void
pass_event(Services *services, unsigned index, char command[COMMAND_SIZE])
{
    const MarketEvent *event = &market_events[index];

    g_snprintf(command, COMMAND_SIZE, "%u %u %" PRIu64, index,
               ++services->sequences[event->producer], demand_wall_ns());
    actor_ask(&services->actors[event->producer], command);
    for (MarketRole role = MARKET_ARBITRAGE; role < MARKET_ROLES; role++) {
        if (market_expects(role, event) && services->actors[role].pid != 0) {
            actor_ask(&services->actors[role], command);
        }
    }
}

static void
start_and_pass_all(Site *site, Services *services)
{
    double slowest = 0;

    site_start(site);
    for (MarketRole role = 0; role < MARKET_ROLES; role++) {
        start(services, role);
    }
    for (unsigned i = 0; i < market_event_count; i++) {
        uint64_t begin = demand_now_ns();
        char command[COMMAND_SIZE];

        pass_event(services, i, command);
        slowest = MAX(slowest, demand_ms_since(begin));
    }
    site_figure(site, "slowest event", slowest, '<', 5000, "ms");
}

static void
check_producer(const Actor *actor, const char *name, unsigned count)
{
    DEMAND_EQUAL(actor_value(actor, "published"), count);
    DEMAND_EQUAL(actor_value(actor, "confirmed"), count);
    DEMAND_EQUAL(actor_value(actor, "refused"), 0);
    DEMAND_EQUAL(site_metric("connection_published_total", name), count);
    DEMAND_EQUAL(site_metric("connection_confirm_seconds_count", name), count);
}

static void
check_consumer(Actor *actor, const char *name, unsigned count,
               unsigned filtered)
{
    unsigned all = count + filtered;

    actor_ask(actor, "silence");
    DEMAND_EQUAL(actor_value(actor, "received"), count);
    DEMAND_EQUAL(actor_value(actor, "filtered"), filtered);
    DEMAND_EQUAL(actor_value(actor, "acknowledged"), all);
    DEMAND_EQUAL(actor_value(actor, "redelivered"), 0);
    DEMAND_EQUAL(actor_value(actor, "missed"), 0);
    DEMAND_EQUAL(site_metric("connection_delivered_total", name), all);
    DEMAND_EQUAL(site_metric("connection_acknowledged_total", name), all);
    DEMAND_EQUAL(site_metric("group_backlog", name), 0);
}

static void
check_topic(const char *topic, uint64_t count, uint64_t groups)
{
    DEMAND_EQUAL(site_metric("topic_published_total", topic), count);
    DEMAND_EQUAL(site_metric("topic_refused_total", topic), 0);
    DEMAND_EQUAL(site_metric("topic_delivered_total", topic), count * groups);
    DEMAND_EQUAL(site_metric("topic_acknowledged_total", topic),
                 count * groups);
}

static void
finish_all(Services *services)
{
    for (MarketRole role = 0; role < MARKET_ROLES; role++) {
        Actor *actor = &services->actors[role];

        DEMAND_EQUAL(actor_value(actor, "health"), SEEDBED_HEALTH_READY);
        DEMAND_EQUAL(actor_value(actor, "connections"), 1);
        actor_finish(actor);
    }
}

void
trial_flow(Site *site)
{
    Services services = {0};
    Actor *actors = services.actors;

    start_and_pass_all(site, &services);
    check_producer(&actors[MARKET_POLYGON], "polygon_adapter", 5);
    check_producer(&actors[MARKET_KRAKEN], "kraken_collector", 6);
    check_consumer(&actors[MARKET_ARBITRAGE], "flash_arbitrage", 6, 4);
    check_consumer(&actors[MARKET_PORTFOLIO], "portfolio", 8, 0);
    check_consumer(&actors[MARKET_DASHBOARD], "dashboard", 10, 0);
    check_topic("market_data", 6, 3);
    check_topic("signals", 2, 2);
    check_topic("execution", 2, 3);
    check_topic("system", 1, 0);
    DEMAND_EQUAL(site_metric("clients", NULL), MARKET_ROLES);
    finish_all(&services);
}

void
trial_interfaces(Site *site)
{
    Services services = {0};

    site_configure(NULL);
    start_and_pass_all(site, &services);
    /* A consumer gets the event that it has missed while it was down. */
    for (MarketRole role = MARKET_ARBITRAGE; role < MARKET_ROLES; role++) {
        char command[COMMAND_SIZE];

        actor_kill(&services.actors[role]);
        actor_kill(&services.actors[MARKET_KRAKEN]);
        start(&services, MARKET_KRAKEN);
        pass_event(&services, 0, command);
        start(&services, role);
        actor_ask(&services.actors[role], command);
        actor_ask(&services.actors[role], "silence");
    }
    finish_all(&services);
}
