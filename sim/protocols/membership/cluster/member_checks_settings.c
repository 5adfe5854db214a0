/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the settings of each node, and judges whether they take effect. */
#include "sim/protocols/membership/cluster/member_checks.h"

/* A leader needs about three rounds to notice and commit a change. */
#define ROUNDS_MAX 10u

void
audit_settings_read(Audit *audit, NodeId id, const Record *record)
{
    bool reloads = record->input->kind == INPUT_CONFIG;
    Slice bytes =
        reloads ? record->input->config.bytes : slice_text(record->config);
    g_autofree char *text =
        g_strndup(bytes.size > 0 ? (const char *)bytes.data : "", bytes.size);
    g_autoptr(GString) rest = g_string_new(NULL);
    NodeSetup setup = {.self = id,
                       .node_count = checks_node_count(audit->checks),
                       .config = text};
    AuditNode *node = &audit->nodes[id];
    RosterSettings settings;
    char error[1];

    if (!roster_settings_read(&settings, &setup, rest, error, sizeof(error))) {
        return;
    }
    node->settings = settings;
    node->configured = checks_now(audit->checks);
}

void
audit_settings_round(Audit *audit, NodeId leader)
{
    const AuditNode *node = &audit->nodes[leader];
    const RosterSettings *own = &node->settings;
    const RosterRules *rules = audit->rules;
    bool stale = rules != NULL && node->configured < audit->round_began &&
                 (rules->approval != own->approval.chosen ||
                  rules->approval_timeout != own->approval_timeout ||
                  rules->pending_max != own->pending_max ||
                  rules->offline_after != own->offline_after ||
                  strcmp(rules->approve_tags, own->approve_tags) != 0);

    audit->stale_rounds = stale ? audit->stale_rounds + 1 : 0;
    if (audit->stale_rounds == ROUNDS_MAX) {
        checks_violate(
            audit->checks, "member-settings", leader,
            "the cluster does not follow the settings of its leader, node %u",
            leader);
    }
}
