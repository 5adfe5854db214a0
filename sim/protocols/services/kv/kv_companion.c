/* SPDX-License-Identifier: Apache-2.0 */
/* The companion of nodes/services/kv. */
#include "sim/protocols/services/kv/kv_companion.h"

#include "nodes/client.h"
#include "nodes/service/members_client.h"
#include "nodes/service/service_settings.h"
#include "sim/scenario/manual/scenario_manual.h"
#include "sim/linearizability/linear_models.h"
#include "sim/protocols/services/kv/kv_words.h"
#include "sim/protocols/services/kv/kv_workload.h"

static const CompanionChannel channels[] = {{CHANNEL_CLIENT, "kv",
                                             COMPANION_FRAMING_LENGTH,
                                             .message = kv_words_message},
                                            {0}};

static const CompanionClient clients[] = {
    {.name = "kv",
     .program = &kv_workload_program,
     .settings = kv_workload_settings,
     .model = &linear_models_kv},
    {.name = "members", .program = &members_client_program},
    {0}};

static const CompanionOperation operations[] = {
    {CLIENT_READ, "read", COMPANION_VALUE_TOLD},
    {CLIENT_WRITE, "write", COMPANION_VALUE_SENT},
    {CLIENT_CAS, "cas", COMPANION_VALUE_SWAPPED},
    {CLIENT_APPEND, "append", COMPANION_VALUE_SENT},
    {CLIENT_DELETE, "delete", COMPANION_VALUE_NONE},
    {CLIENT_MEMBERS, "members", COMPANION_VALUE_NONE},
    {0}};

static void
setting_keys(ConfigKey *keys)
{
    static ServiceSettings defaults;

    service_settings_keys(&defaults, keys);
}

static const char *
setting_note(const char *name)
{
    if (g_str_equal(name, "founders")) {
        return "It must never change after the first start.";
    }
    return service_settings_may_change(name)
               ? NULL
               : "A change takes effect at the next start.";
}

static const ScenarioManualSettings settings = {
    .program = "raft-kv",
    .about = "Keys of nodes.config for the program raft-kv, and for all other "
             "replicated services. In the configuration of seedbed-node(1) "
             "they are written config.KEY. A running node applies changes, "
             "unless the entry says otherwise.",
    .count = SERVICE_SETTINGS_KEYS,
    .keys = setting_keys,
    .note = setting_note};

const Companion kv_companion = {.name = "kv",
                                .settings = &settings,
                                .channels = channels,
                                .clients = clients,
                                .operations = operations};
