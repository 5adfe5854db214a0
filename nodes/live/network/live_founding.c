/* SPDX-License-Identifier: Apache-2.0 */
/* Looks for an existing cluster before the program may found one. If all
 * founders have lost their folders, only later members know of it. */
#include "nodes/live/identity/live_found_mark.h"
#include "nodes/live/network/live_network_private.h"

/* The program itself waits for the founders. */
static bool
awaits_spare(const LiveNetwork *net, NodeId id)
{
    return id > live_config_founders(net->config) && !net->peers[id].greeted &&
           !node_set_has(&net->config->absent, id);
}

static bool
has_listened(const LiveNetwork *net)
{
    return net->config->founds_at_once ||
           net->listened >= net->config->founding_wait;
}

void
live_founding_judge(LiveNetwork *net, SimTime passed)
{
    bool may;

    if (net->known == NULL) {
        return;
    }
    if (live_folders_cluster(net->folders) != 0) {
        net->known->shown.may_found = false;
        return;
    }
    if (net->member != 0) {
        /* At the next start, that member may be down. */
        live_mark_remove(net->config);
    } else if (net->unmarked != live_mark_missing(net->config)) {
        net->unmarked = !net->unmarked;
        live_network_tell_cluster(net);
    }
    net->listened += passed;
    may = has_listened(net) && net->member == 0;
    for (NodeId id = 1; may && id <= net->config->node_count; id++) {
        may = !awaits_spare(net, id);
    }
    net->known->shown.may_found = may && !net->unmarked;
}

static bool
awaits_founder(const LiveNetwork *net, NodeId id)
{
    const LivePeer *peer = &net->peers[id];

    return id <= live_config_founders(net->config) && id != net->config->self &&
           (peer->conn == NULL || !peer->conn->connected || peer->told);
}

static void
name_unmarked(const LiveNetwork *net, GString *line)
{
    const char *before = "; a new cluster still needs --found on";

    for (NodeId id = 1; id <= live_config_founders(net->config); id++) {
        if (net->peers[id].unmarked) {
            g_string_append_printf(line, "%s node %u", before, id);
            before = ",";
        }
    }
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
    if (live_mark_missing(net->config) &&
        !live_mark_has_data(net->config->data)) {
        g_string_append(line,
                        "; the folder has no data: if the cluster is new, use "
                        "--found, or else see LOST DATA in seedbed-node(1)");
        return;
    }
    for (NodeId id = 1; id <= net->config->node_count; id++) {
        if (awaits_founder(net, id) || awaits_spare(net, id)) {
            g_string_append_printf(line, "%s node %u", before, id);
            before = ",";
        }
    }
    if (line->len == size && !has_listened(net)) {
        g_string_append(line,
                        "; a new cluster first listens for an existing one");
    } else if (line->len == size) {
        name_unmarked(net, line);
    }
}
