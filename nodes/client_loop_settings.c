/* SPDX-License-Identifier: Apache-2.0 */
/* The settings of a ClientLoop with their limits and defaults. Makes a loop
 * from them, and frees it. */
#include "nodes/client_loop.h"

#include <string.h>

#include "nodes/client_loop_private.h"

#define OWN_KEYS 10u
#define TIME_MAX (UINT64_MAX / 64)

ClientLoop *
client_loop_new(const NodeSetup *setup, const ClientProtocol *protocol,
                void *client, const ConfigKey *keys, unsigned key_count,
                char *error, size_t error_size)
{
    ClientLoop *loop = g_new0(ClientLoop, 1);
    uint64_t retry = CLIENT_LOOP_RETRY;
    ConfigChoice policy = {client_pace_policies, RETRY_ADAPTIVE};
    ConfigKey all[OWN_KEYS + 48] = {
        {"clients", CONFIG_COUNT, &loop->clients, 1, NODE_ID_SIMULATED_MAX, ""},
        {"timeout", CONFIG_DURATION, &loop->timeout, 1, TIME_MAX, ""},
        {"start", CONFIG_DURATION, &loop->start, 0, TIME_MAX, ""},
        {"stop", CONFIG_DURATION, &loop->stop, 0, TIME_MAX, ""},
        {"interval", CONFIG_DURATION, &loop->interval, 1, TIME_MAX, ""},
        {"think", CONFIG_DURATION, &loop->think, 0, TIME_MAX, ""},
        {"outstanding", CONFIG_COUNT, &loop->outstanding, 1, 100000, ""},
        {"retry", CONFIG_DURATION, &retry, 1, TIME_MAX, ""},
        {"retry_policy", CONFIG_CHOICE, &policy, 0, 0, ""},
        {"insists", CONFIG_SWITCH, &loop->insists, 0, 0, ""},
    };

    g_assert(key_count <= G_N_ELEMENTS(all) - OWN_KEYS);
    if (key_count > 0) {
        memcpy(all + OWN_KEYS, keys, key_count * sizeof(*keys));
    }
    loop->clients = loop->outstanding = 1;
    loop->timeout = SIM_S;
    loop->stop = loop->wake_at = loop->asked_at = SIM_NEVER;
    if (!config_parse(setup->config, all, OWN_KEYS + key_count, error,
                      error_size)) {
        g_free(loop);
        return NULL;
    }
    loop->protocol = protocol;
    loop->client = client;
    loop->self = setup->self;
    loop->search = (LeaderSearch){.count = setup->node_count,
                                  .pause_min = CLIENT_PACE_PAUSE,
                                  .shuffles = true};
    client_pace_init(&loop->pace, (RetryPolicy)policy.chosen, retry,
                     loop->timeout);
    loop->processes = g_array_new(FALSE, FALSE, sizeof(Process));
    loop->order = g_array_new(FALSE, FALSE, sizeof(unsigned));
    loop->idle = g_array_new(FALSE, FALSE, sizeof(unsigned));
    loop->waiting = g_array_new(FALSE, FALSE, sizeof(unsigned));
    loop->parts = g_array_new(FALSE, FALSE, sizeof(Slice));
    for (unsigned i = 0; loop->interval == 0 && i < loop->outstanding; i++) {
        (void)add_process(loop);
    }
    return loop;
}

void
client_loop_free(ClientLoop *loop)
{
    for (unsigned i = 0; i < loop->processes->len; i++) {
        slice_drop(&process_at(loop, i)->request);
    }
    g_array_free(loop->processes, TRUE);
    g_array_free(loop->order, TRUE);
    g_array_free(loop->idle, TRUE);
    g_array_free(loop->waiting, TRUE);
    g_array_free(loop->parts, TRUE);
    g_free(loop);
}

void
client_loop_on_demand(ClientLoop *loop, ClientEnded *ended, ClientLane lane)
{
    g_assert(lane.number < CLIENT_LOOP_LANES &&
             lane.node <= loop->search.count);
    g_assert(loop->interval > 0 && loop->processes->len == 0);
    loop->ended = ended;
    loop->lane = lane;
    loop->pace.waits = lane.waits;
    loop->due = SIM_NEVER;
}
