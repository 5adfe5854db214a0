/* SPDX-License-Identifier: Apache-2.0 */
/* The settings of SWIM. The table in swim_settings.c explains them. */
#ifndef SEEDBED_SWIM_SETTINGS_H
#define SEEDBED_SWIM_SETTINGS_H

#include <glib.h>

#include "nodes/config.h"
#include "nodes/node.h"

#define SWIM_CONFIRMATIONS_MAX 15u
#define SWIM_CHOSEN_MAX        64u /* the most helpers or receivers of gossip */
#define SWIM_PIGGYBACK_MAX     256u
#define SWIM_SETTINGS_KEYS     28u

enum { SWIM_LOG10, SWIM_LN };

/* Times are nanoseconds, nack_after is parts per billion. */
typedef struct SwimSettings {
    uint64_t probe_period, probe_timeout, helpers;
    uint64_t retransmit_factor, piggyback_max;
    uint64_t gossip_interval, gossip_fanout, gossip_to_dead;
    uint64_t suspicion_factor, suspicion_max_factor, confirmations;
    uint64_t health_max, nack_after;
    uint64_t exchange_interval, reconnect_interval;
    uint64_t acquainted, join_interval, names, reclaim_after, metadata;
    ConfigChoice logarithm;
    bool local_health, dynamic_suspicion, buddy, nacks;
    bool suspicion, multicast, rejoin;
} SwimSettings;

/* Sets @settings to the defaults. Fills @keys, which has SWIM_SETTINGS_KEYS
 * elements, with the table for config_parse(). */
void swim_settings_keys(SwimSettings *settings, ConfigKey *keys);
/* Returns false if a running node keeps its old value of the setting @name. */
bool swim_settings_may_change(const char *name);
/* Reads "key=value" lines. Lines with other keys are appended to @rest; if that
 * is NULL, they are an error. Returns false on an error, with one line in
 * @error. */
bool swim_settings_read(SwimSettings *settings, const char *text, GString *rest,
                        char *error, size_t error_size);
/* The same for the settings of a whole node: ignores other keys, and gives no
 * reason. */
bool swim_settings_pick(SwimSettings *settings, Slice bytes);

/* Returns the name under which @node is a member. */
static inline NodeId
swim_settings_name(const SwimSettings *settings, NodeId node)
{
    return settings->names == 0 ? node
                                : (node - 1) % (NodeId)settings->names + 1;
}

#endif
