/* SPDX-License-Identifier: Apache-2.0 */
/* Messages and facts in words, the names of checks, and the clients. */
#include "sim/protocols/membership/cluster/roster_companion.h"

#include <inttypes.h>

#include "nodes/membership/cluster/roster_client.h"
#include "nodes/membership/cluster/roster_settings.h"
#include "sim/scenario/manual/scenario_manual.h"
#include "sim/companion/reply_words.h"
#include "sim/protocols/membership/cluster/member_checks.h"

static bool
event_words(GString *says, Slice bytes)
{
    g_autoptr(RosterEvent) event = roster_wire_event(bytes);

    if (event != NULL) {
        g_string_append_printf(says, "node %u %s", event->node,
                               roster_wire_kinds[event->kind].text);
    }
    return event != NULL;
}

static bool
request_words(GString *name, GString *says, Slice bytes)
{
    g_autoptr(RosterRequest) request = roster_wire_request(bytes);

    if (request == NULL) {
        return false;
    }
    g_string_append(name, roster_wire_verbs[request->verb]);
    g_string_append_printf(says, "#%" PRIu64, request->id);
    if (request->verb == ROSTER_NEXT) {
        g_string_append_printf(says, " subscriber %" PRIu64 ", after %" PRIu64,
                               request->subscriber, request->after);
    } else if (request->verb != ROSTER_LIST) {
        g_string_append_printf(says, " n%u", request->node);
    }
    if (request->verb == ROSTER_JOIN) {
        g_string_append_printf(says, " as %s, tags [%s]",
                               request->offer->worker ? "worker" : "voter",
                               request->offer->tags);
    }
    return true;
}

static bool
message_words(Channel channel, GString *name, GString *says, bool to_opener,
              const uint8_t *data, size_t size)
{
    g_autoptr(RosterDatagram) datagram = NULL;
    Slice bytes = slice_of(data, size);

    if (channel == CHANNEL_AGENT) {
        datagram = roster_wire_datagram(bytes);
        if (datagram == NULL) {
            return false;
        }
        to_opener = datagram->request.len == 0;
        bytes = to_opener
                    ? slice_of(datagram->reply.data, datagram->reply.len)
                    : slice_of(datagram->request.data, datagram->request.len);
    }
    return to_opener ? reply_words(name, says, bytes, event_words)
                     : request_words(name, says, bytes);
}

static bool
command_payload(GString *out, const uint64_t *values, Slice bytes)
{
    g_autoptr(GString) says = g_string_new(" ");

    if (values[0] != SERVICE_CLUSTER || !request_words(out, says, bytes)) {
        return false;
    }
    g_string_append(out, says->str);
    return true;
}

static bool
event_payload(GString *out, const uint64_t *values, Slice bytes)
{
    return values[0] == SERVICE_CLUSTER && event_words(out, bytes);
}

static const CompanionChannel channels[] = {
    {CHANNEL_CLUSTER, "cluster", COMPANION_FRAMING_LENGTH,
     .message = message_words},
    {CHANNEL_AGENT, "agent", COMPANION_FRAMING_NONE, .message = message_words},
    {0}};

static const CompanionProbe probes[] = {
    {.probe = PROBE_SERVICE_COMMAND, .payload = command_payload},
    {.probe = PROBE_SERVICE_EVENT, .payload = event_payload},
    {.probe = PROBE_EVENT_PROCESSED, .payload = event_payload},
    {0}};

#define MANUAL "seedbed-cluster(1)"

static const CompanionCheck check_names[] = {
    {"offline-early",
     "a member is offline only after offline_after without a heartbeat, in "
     "true time with a leader",
     MANUAL},
    {"offline-late",
     "a member is offline when leaders have worked for offline_after without "
     "its heartbeat",
     MANUAL},
    {"approval-limit", "at most approvals_max nodes wait for approval", MANUAL},
    {"approval-expiry",
     "a request to join expires after approval_timeout, and not before",
     MANUAL},
    {"member-approved",
     "only approved nodes are members or in Raft, and removed or rejected ones "
     "do not come back by themselves",
     MANUAL},
    {"member-role",
     "a new voter was a learner before, and a worker never votes",
     "Raft thesis section 4.2.1"},
    {"member-raft",
     "approved members are added to Raft, and leaving ones are taken out",
     MANUAL},
    {"member-quorum",
     "a voter is taken out of Raft only if most other voters have led or "
     "reached a leader since it began to leave",
     MANUAL},
    {"member-event",
     "each change of a member and each new leader has one event, and there are "
     "no others",
     MANUAL},
    {"member-answer",
     "a list shows the members as they were at its place in the log, and a "
     "command succeeds exactly if its aim is reached",
     MANUAL},
    {"member-health",
     "the leader logs that its SWIM suspects a member, and that a voter does "
     "not answer",
     MANUAL},
    {"member-request", "a node asks to join, stay or leave as its settings say",
     MANUAL},
    {"member-settings", "the cluster follows the settings of its leader",
     MANUAL},
    {"event-once",
     "a subscriber processes each event once and in order, until it is told "
     "that its subscription has expired",
     MANUAL},
    {0}};

static const CompanionClient clients[] = {{.name = "cluster-operator",
                                           .program = &roster_client_operator,
                                           .needs = "cluster"},
                                          {.name = "cluster-events",
                                           .program = &roster_client_subscriber,
                                           .needs = "cluster"},
                                          {0}};

static void
setting_keys(ConfigKey *keys)
{
    static RosterSettings defaults;

    roster_settings_keys(&defaults, keys);
}

static const ScenarioManualSettings settings = {
    .program = "cluster",
    .about = "Keys of nodes.config for the program cluster, which "
             "seedbed-cluster(1) describes. It also takes the keys of swim "
             "and raft-kv, except `names` and `witnesses`. To override a key "
             "below for some nodes, add a suffix, as in `role-n4` or "
             "`tags-n4-n6`. A running node applies changes of these keys, "
             "except `role`.",
    .count = ROSTER_SETTINGS_KEYS,
    .keys = setting_keys};

const Companion roster_companion = {
    .name = "cluster",
    .settings = &settings,
    .channels = channels,
    .probes = probes,
    .checks = &audit_checks,
    .check_names = check_names,
    .metrics = audit_metrics,
    .clients = clients,
};
