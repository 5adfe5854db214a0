/* SPDX-License-Identifier: Apache-2.0 */
/* The table of settings. */
#include "nodes/membership/swim/swim_settings.h"

#include <string.h>

#include "nodes/node.h"
#include "nodes/quantity.h"

#define HOUR (3600 * SIM_S)
#define KEY(name, kind, min, max, about)                                       \
    {                                                                          \
        {#name, CONFIG_##kind, NULL, min, max, about},                         \
            offsetof(SwimSettings, name)                                       \
    }

static const char *const logarithms[] = {"log10", "ln", NULL};

static const SwimSettings defaults = {
    .probe_period = SIM_S,
    .probe_timeout = 500 * SIM_MS,
    .helpers = 3,
    .retransmit_factor = 4,
    .piggyback_max = 100,
    .gossip_interval = 200 * SIM_MS,
    .gossip_fanout = 3,
    .gossip_to_dead = 30 * SIM_S,
    .suspicion_factor = 4,
    .suspicion_max_factor = 6,
    .confirmations = 2,
    .health_max = 7,
    .nack_after = QUANTITY_ONE / 100 * 80,
    .exchange_interval = 30 * SIM_S,
    .reconnect_interval = 30 * SIM_S,
    .logarithm = {logarithms, SWIM_LOG10},
    .local_health = true,
    .dynamic_suspicion = true,
    .buddy = true,
    .nacks = true,
    .suspicion = true,
    .rejoin = true,
};

static const struct {
    ConfigKey key;
    size_t offset;
} table[] = {
    KEY(probe_period, DURATION, SIM_MS, HOUR,
        "Each member begins one probe in this time."),
    KEY(probe_timeout, DURATION, SIM_US, HOUR,
        "If a ping has no answer after this time, helpers are asked. It must "
        "be shorter than probe_period."),
    KEY(helpers, COUNT, 0, SWIM_CHOSEN_MAX,
        "Number of members that are asked to ping a silent one (k)."),
    KEY(retransmit_factor, COUNT, 1, 100,
        "Lambda: a member sends each update lambda * ceil(log(n + 1)) times. n "
        "counts the members that it considers alive or suspect."),
    KEY(piggyback_max, COUNT, 1, SWIM_PIGGYBACK_MAX,
        "The most updates that a message carries as gossip. An update takes 6 "
        "to 14 bytes, unless its numbers are large."),
    KEY(gossip_interval, DURATION, SIM_MS, HOUR,
        "Interval between gossip messages, which carry updates in addition to "
        "the probes."),
    KEY(gossip_fanout, COUNT, 0, SWIM_CHOSEN_MAX,
        "Number of members that get each gossip message. 0: updates travel "
        "only with probes, as in the SWIM paper."),
    KEY(gossip_to_dead, DURATION, 0, HOUR,
        "A dead member gets gossip for this long, so that it can refute its "
        "death."),
    KEY(suspicion, SWITCH, 0, 0,
        "With `off`, a member is declared dead as soon as a probe of it "
        "fails."),
    KEY(suspicion_factor, COUNT, 1, 100,
        "Alpha: a suspicion lasts at least alpha * log(n) periods."),
    KEY(logarithm, CHOICE, 0, 0,
        "The logarithm for retransmit_factor and suspicion_factor. `log10` "
        "follows memberlist, and is at least 1. `ln` follows the SWIM paper: "
        "both factors multiply ln(n + 1), rounded up."),
    KEY(dynamic_suspicion, SWITCH, 0, 0,
        "Lifeguard: a suspicion lasts longer unless other members confirm it."),
    KEY(suspicion_max_factor, COUNT, 1, 100,
        "Beta: without a confirmation, a suspicion lasts beta times as long as "
        "the shortest one."),
    KEY(confirmations, COUNT, 0, SWIM_CONFIRMATIONS_MAX,
        "K: after this many confirmations, a suspicion has its shortest "
        "time-out. Groups of fewer than K + 2 members always use the shortest "
        "time. memberlist uses suspicion_factor - 2."),
    KEY(local_health, SWITCH, 0, 0,
        "Lifeguard: a member that misses answers or is accused probes more "
        "slowly."),
    KEY(health_max, COUNT, 0, 100,
        "S: local_health lengthens probe_period and probe_timeout by a factor "
        "of at most S + 1."),
    KEY(nacks, SWITCH, 0, 0,
        "Lifeguard: a helper that gets no answer sends a negative "
        "acknowledgement (nack). Then only silent helpers count against local "
        "health."),
    KEY(nack_after, FRACTION, 0, QUANTITY_ONE,
        "Share of probe_timeout after which a helper sends a nack."),
    KEY(buddy, SWITCH, 0, 0,
        "Lifeguard: each ping to a suspect tells it of the suspicion."),
    KEY(exchange_interval, DURATION, 0, HOUR,
        "Interval at which a member exchanges its whole member table with a "
        "peer. Each doubling of the group beyond 32 members adds this value to "
        "the interval. 0: never."),
    KEY(reconnect_interval, DURATION, 0, HOUR,
        "Time between a member's attempts to reach a node that is dead, has "
        "left or is unknown. A member tries sooner if it has just joined, or "
        "has evidence that the node runs. 0: never; the two sides of a long "
        "partition then stay apart."),
    KEY(multicast, SWITCH, 0, 0,
        "No gossip: a member sends its own news once to all others, as in the "
        "paper's basic SWIM."),
    KEY(rejoin, SWITCH, 0, 0,
        "With `off`, death is final, as in the SWIM paper. A member stops "
        "sending when it learns that it was declared dead."),
    KEY(acquainted, COUNT, 0, NODE_ID_SIMULATED_MAX,
        "Number of nodes, counted from node 1, that know each other at their "
        "first start. The others join: they ask node 1, and then a random "
        "node in each period."),
    KEY(join_interval, DURATION, 0, HOUR,
        "Interval between the first joins of the nodes that are not "
        "`acquainted`."),
    KEY(names, COUNT, 0, NODE_ID_SIMULATED_MAX,
        "Number of different names. With 5, node 6 calls itself member 1, node "
        "7 member 2, and so on. 0: each node has its own name."),
    KEY(reclaim_after, DURATION, 0, 24 * HOUR,
        "Another node may take the name of a member that has been dead for "
        "this long. 0: only if that member has left."),
    KEY(metadata, COUNT, 0, UINT32_MAX,
        "A number that all members learn about this one."),
};

G_STATIC_ASSERT(G_N_ELEMENTS(table) == SWIM_SETTINGS_KEYS);

void
swim_settings_keys(SwimSettings *settings, ConfigKey *keys)
{
    *settings = defaults;
    for (unsigned i = 0; i < SWIM_SETTINGS_KEYS; i++) {
        keys[i] = table[i].key;
        keys[i].target = (uint8_t *)settings + table[i].offset;
    }
}

bool
swim_settings_may_change(const char *name)
{
    return strcmp(name, "metadata") == 0;
}

bool
swim_settings_read(SwimSettings *settings, const char *text, GString *rest,
                   char *error, size_t error_size)
{
    ConfigKey keys[SWIM_SETTINGS_KEYS];
    const char *wrong = NULL;

    swim_settings_keys(settings, keys);
    if (!config_take(text, keys, SWIM_SETTINGS_KEYS, rest, error, error_size)) {
        return false;
    }
    if (settings->probe_timeout >= settings->probe_period) {
        wrong = "probe_timeout: expected less than probe_period (defaults: 500 "
                "ms and 1 s)";
    } else if (settings->exchange_interval != 0 &&
               settings->exchange_interval < SIM_MS) {
        wrong = "exchange_interval: expected 0 (never), or at least 1 ms";
    } else if (settings->reconnect_interval != 0 &&
               settings->reconnect_interval < SIM_MS) {
        wrong = "reconnect_interval: expected 0 (never), or at least 1 ms";
    } else if (settings->names != 0 && settings->acquainted > settings->names) {
        wrong = "acquainted: expected no more nodes than there are names";
    }
    if (wrong != NULL) {
        g_strlcpy(error, wrong, error_size);
    }
    return wrong == NULL;
}

bool
swim_settings_pick(SwimSettings *settings, Slice bytes)
{
    g_autofree char *text =
        g_strndup(bytes.size > 0 ? (const char *)bytes.data : "", bytes.size);
    g_autoptr(GString) rest = g_string_new(NULL);
    char error[1];

    return swim_settings_read(settings, text, rest, error, sizeof(error));
}
