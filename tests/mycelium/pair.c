/* SPDX-License-Identifier: Apache-2.0 */
/* Gives commands to two processes, and checks their answers. */
#include "tests/mycelium/pair.h"

Pair
pair_start(const char *topic, unsigned size)
{
    return (Pair){actor_start("traffic send %s %u", topic, size),
                  actor_start("traffic receive %s %u", topic, size)};
}

void
pair_send(Pair *pair, uint64_t count, unsigned rate)
{
    g_autofree char *command = g_strdup_printf("%" PRIu64 " %u", count, rate);

    actor_tell(&pair->sender, command);
}

void
pair_begin(Pair *pair, uint64_t count, unsigned rate)
{
    actor_tell(&pair->receiver, "go");
    pair_send(pair, count, rate);
}

uint64_t
pair_wait(Pair *pair, uint64_t count)
{
    if (count == PAIR_ENDLESS) {
        actor_tell(&pair->sender, "stop");
    }
    actor_listen(&pair->receiver);
    actor_listen(&pair->sender);
    if (count == PAIR_ENDLESS) {
        count = (uint64_t)actor_value(&pair->sender, "count");
    }
    DEMAND_EQUAL(actor_value(&pair->sender, "count"), count);
    DEMAND_EQUAL(actor_value(&pair->receiver, "count"), count);
    DEMAND_EQUAL(actor_value(&pair->receiver, "repeated"), 0);
    DEMAND_EQUAL(actor_value(&pair->sender, "connections"), 1);
    DEMAND_EQUAL(actor_value(&pair->receiver, "connections"), 1);
    return count;
}

void
pair_print(const Pair *pair)
{
    const Actor *in = &pair->receiver, *out = &pair->sender;

    printf("  %.3f s: sent %.0f (%.0f msg/s), received %.0f (%.0f msg/s)\n",
           actor_value(in, "seconds"), actor_value(out, "count"),
           actor_value(out, "rate"), actor_value(in, "count"),
           actor_value(in, "rate"));
    printf(
        "  latency in us: mean %.1f, P50 %.1f, P95 %.1f, P99 %.1f, max %.1f\n",
        actor_value(in, "mean"), actor_value(in, "p50"), actor_value(in, "p95"),
        actor_value(in, "p99"), actor_value(in, "max"));
}

void
pair_finish(Pair *pair)
{
    actor_finish(&pair->sender);
    actor_finish(&pair->receiver);
}
