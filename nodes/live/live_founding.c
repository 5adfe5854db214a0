/* SPDX-License-Identifier: Apache-2.0 */
/* Looks for an existing cluster before the program may found one. If all
 * founders have lost their folders, only later members know of it. */
#include "nodes/live/live_network_private.h"

/* The program itself waits for the founders. */
static bool
awaits_spare(const LiveNetwork *net, NodeId id)
{
    return id > live_config_founders(net->config) && !net->peers[id].greeted &&
           !node_set_has(&net->config->absent, id);
}

void
live_founding_judge(LiveNetwork *net, SimTime passed)
{
    bool may;

    net->listened += passed;
    may = net->listened >= net->config->founding_wait && net->member == 0;
    for (NodeId id = 1; may && id <= net->config->node_count; id++) {
        may = !awaits_spare(net, id);
    }
    if (net->known != NULL) {
        net->known->shown.may_found = may;
    }
}

static bool
awaits_founder(const LiveNetwork *net, NodeId id)
{
    const LivePeer *peer = &net->peers[id];

    return id <= live_config_founders(net->config) && id != net->config->self &&
           (peer->conn == NULL || !peer->conn->connected || peer->told);
}

void
live_founding_explain(const LiveNetwork *net, GString *line)
{
    const char *before = "; a new cluster needs all its nodes (see FOUNDING in "
                         "seedbed-node(1)) and waits for";
    gsize size = line->len;

    if (net->member != 0) {
        g_string_append_printf(
            line, "; this node founds no cluster, because node %u has one",
            net->member);
        return;
    }
    for (NodeId id = 1; id <= net->config->node_count; id++) {
        if (awaits_founder(net, id) || awaits_spare(net, id)) {
            g_string_append_printf(line, "%s node %u", before, id);
            before = ",";
        }
    }
    if (line->len == size && net->listened < net->config->founding_wait) {
        g_string_append(line,
                        "; a new cluster first listens for an existing one");
    }
}
