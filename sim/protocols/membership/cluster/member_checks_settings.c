/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the settings of each node, and judges whether they take effect. */
#include "sim/protocols/membership/cluster/member_checks.h"

/* A leader needs about three rounds to notice and commit a change. */
#define ROUNDS_MAX 10u

/* Applies lines such as "role-n4-n6=worker" again, without the code that the
 * nodes use for that. */
static void
apply_own_lines(const ConfigKey *keys, NodeId id, const char *text)
{
    for (const char *end; *text != '\0'; text = end + (*end != '\0')) {
        int size = (int)strcspn(text, "-=\n");
        uint64_t first, last;
        char *rest, error[1];

        end = text + strcspn(text, "\n");
        if (text[size] != '-' || text[size + 1] != 'n') {
            continue;
        }
        first = g_ascii_strtoull(text + size + 2, &rest, 10);
        last = g_str_has_prefix(rest, "-n")
                   ? g_ascii_strtoull(rest + 2, &rest, 10)
                   : first;
        if (first <= id && id <= last) {
            g_autofree char *line = g_strdup_printf("%.*s%.*s", size, text,
                                                    (int)(end - rest), rest);

            config_parse(line, keys, ROSTER_SETTINGS_KEYS, error,
                         sizeof(error));
        }
    }
}

static bool
always(G_GNUC_UNUSED const char *name)
{
    return true;
}

/* The node's fact also counts the settings of its other protocols. */
static void
judge_reload(Audit *audit, NodeId id, const RosterSettings *fresh,
             const ConfigKey *fresh_keys, const Record *record)
{
    unsigned at = 0;
    const Effect *said = record_next_probe(record, PROBE_BIT(CONFIG), &at);
    const AuditNode *node = &audit->nodes[id];
    bool keeps_role = (fresh->role.chosen != 0) != node->agent.worker;
    Slice kept =
        said != NULL && said->part_count > 0 ? said->parts[0] : slice_text("");
    g_autoptr(GString) unused = g_string_new(NULL);
    ConfigKey keys[ROSTER_SETTINGS_KEYS];
    uint64_t counts[2] = {0};
    RosterSettings old;

    roster_settings_keys(&old, keys);
    old = node->settings;
    old.role = fresh->role;
    config_change(keys, fresh_keys, ROSTER_SETTINGS_KEYS, always, counts,
                  unused);
    if (said == NULL || (int64_t)said->probe.values[0] < (int64_t)counts[0] ||
        ((int64_t)said->probe.values[1] > 0) != (kept.size > 0) ||
        (kept.size > 0 && memmem(kept.data, kept.size, "role", 4) != NULL) !=
            keeps_role) {
        checks_violate(
            audit->checks, "member-settings", id,
            "node %u does not report which of its new settings take effect",
            id);
    }
}

bool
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
    ConfigKey keys[ROSTER_SETTINGS_KEYS];
    RosterSettings settings;
    char error[1];

    roster_settings_keys(&settings, keys);
    if (!roster_settings_read(&settings, &setup, rest, error, sizeof(error))) {
        return false;
    }
    apply_own_lines(keys, id, text);
    settings.join_after *= id > settings.founders;
    if (reloads && !node->agent.stopping && record->death == NULL) {
        judge_reload(audit, id, &settings, keys, record);
    }
    node->settings = settings;
    node->configured = checks_now(audit->checks);
    return true;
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
