/* SPDX-License-Identifier: Apache-2.0 */
/* Writes the files of the nodes, starts them, and finds their leader. */
#include "tests/reliability/fleet.h"

#include "nodes/services/kv/tool/kv_client.h"
#include "tests/reliability/sandbox.h"

static char *
address(const Fleet *fleet, unsigned node, unsigned port)
{
    return fleet->wired
               ? g_strdup_printf("tcp:" SANDBOX_NET "%u:%u", 10 + node, port)
               : g_strdup_printf("unix:%u.%u", node, port);
}

static void
configure(Fleet *fleet, unsigned node, const char *more)
{
    g_autoptr(GString) text = g_string_new(more);
    g_autofree char *path = g_strdup_printf("%u.conf", node);
    g_autofree char *clients = address(fleet, node, 8000);

    g_string_append_printf(text,
                           "founding = auto\npermit = anyone all\n"
                           "self = %u\nprogram = %s\ndata = %u.data\n"
                           "founding_wait = 0 s\nstop_timeout = 60\n"
                           "listen.clients = %s\n",
                           node, fleet->kv ? "raft-kv" : "broker", node,
                           clients);
    if (!fleet->kv) {
        g_string_append_printf(text,
                               "listen.http = unix:%u.http\n"
                               "config.topic." FLEET_TOPIC ".durable = yes\n"
                               "config.topic." FLEET_TOPIC ".routing = queue\n",
                               node);
    }
    for (unsigned peer = 1; fleet->count > 1 && peer <= fleet->count; peer++) {
        g_autofree char *at = address(fleet, peer, 7000);

        g_string_append_printf(text, "peer.%u = %s\n", peer, at);
    }
    DEMAND(g_file_set_contents(path, text->str, -1, NULL), "cannot write %s",
           path);
    g_strlcat(fleet->servers, node > 1 ? "," : "", sizeof fleet->servers);
    g_strlcat(fleet->servers, clients, sizeof fleet->servers);
}

void
fleet_start(Fleet *fleet, const char *more)
{
    for (unsigned node = 1; node <= fleet->count; node++) {
        configure(fleet, node, more);
    }
    fleet_revive(fleet);
    fleet_leader(fleet);
}

void
fleet_revive(Fleet *fleet)
{
    for (unsigned node = 1; node <= fleet->count; node++) {
        g_autofree char *command = g_strdup_printf(
            "env SLOW_SYNC=%u.slow seedbed-node --config %u.conf", node, node);

        if (fleet->nodes[node].pid != 0) {
            continue;
        }
        if (fleet->wired) {
            sandbox_enter(node);
        }
        fleet->nodes[node] = site_spawn(command);
    }
    if (fleet->wired) {
        sandbox_enter(0);
    }
}

static bool
serves(unsigned node)
{
    g_autofree char *socket_path = g_strdup_printf("%u.http", node);
    g_autofree char *page = site_get_from(socket_path, "/metrics");

    return page != NULL && strstr(page, "\nseedbed_broker_serving 1") != NULL;
}

/* Returns 0 if there is no leader at present. */
static unsigned
find_leader(const Fleet *fleet)
{
    KvQuestion question = {.operation = KV_GET, .key = "x", .key_size = 1};
    KvClient *client;
    KvAnswer answer;

    for (unsigned node = 1; node <= fleet->count; node++) {
        if (fleet->nodes[node].pid != 0) {
            actor_check(&fleet->nodes[node]);
            if (!fleet->kv && serves(node)) {
                return node;
            }
        }
    }
    if (!fleet->kv) {
        return 0;
    }
    client = kv_client_new(fleet->servers, 1000, NULL);
    kv_client_ask(client, &question, &answer);
    kv_client_free(client);
    return answer.outcome == KV_ABSENT ? answer.node : 0;
}

unsigned
fleet_leader(Fleet *fleet)
{
    unsigned leader;

    DEMAND_SOON((leader = find_leader(fleet)) != 0);
    return leader;
}

/* A node handles SIGTERM once it listens. */
static bool
listens(const Fleet *fleet, unsigned node)
{
    g_autofree char *socket_path = g_strdup_printf("%u.http", node);
    g_autofree char *page = site_get_from(socket_path, "/health");

    return fleet->kv || page != NULL;
}

void
fleet_stop(Fleet *fleet)
{
    for (unsigned node = 1; node <= fleet->count; node++) {
        actor_check(&fleet->nodes[node]);
        DEMAND_SOON(listens(fleet, node));
    }
    for (unsigned node = 1; node <= fleet->count; node++) {
        kill(fleet->nodes[node].pid, SIGTERM);
        actor_finish(&fleet->nodes[node]);
    }
}
