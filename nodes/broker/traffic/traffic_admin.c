/* SPDX-License-Identifier: Apache-2.0 */
/* Each process makes one request, which it draws from its settings. The next
 * process begins after `downtime`, whatever the answer was. */
#include "nodes/broker/traffic/traffic_admin.h"

#include "nodes/broker/pubsub/pubsub_request.h"

enum { PURGE, DROP, DELETE, KINDS };

typedef struct Admin {
    Traffic traffic;
    char texts[KINDS][TRAFFIC_TEXT_MAX + 1], group[TOPIC_GROUP_MAX + 1];
    char **names[KINDS];
    unsigned name_count; /* of all kinds */
} Admin;

static Pubsub *
begin(Traffic *traffic, const PubsubSettings *settings)
{
    static const BrokerKind kinds[] = {BROKER_PURGE, BROKER_DROP,
                                       BROKER_DELETE};
    const Admin *admin = (Admin *)traffic;
    uint64_t place = stream_below(&traffic->dice, admin->name_count);
    unsigned kind = 0;

    while (place >= g_strv_length(admin->names[kind])) {
        place -= g_strv_length(admin->names[kind++]);
        g_assert(kind < G_N_ELEMENTS(kinds));
    }
    return pubsub_request_new(
        settings,
        (PubsubRequest){.kind = kinds[kind],
                        .topic = admin->names[kind][place],
                        .group = kind == DELETE ? admin->group : NULL});
}

static SimTime
work(Traffic *traffic)
{
    traffic->finished = traffic->now >= traffic->stop;
    return traffic->finished ? SIM_NEVER : traffic->stop;
}

static void
list_keys(Admin *to, ConfigKey *keys)
{
    const ConfigKey table[TRAFFIC_ADMIN_KEYS] = {
        {"purge", CONFIG_TEXT, to->texts[PURGE], 0, TRAFFIC_TEXT_MAX,
         "topics to purge, with spaces between them"},
        {"delete", CONFIG_TEXT, to->texts[DROP], 0, TRAFFIC_TEXT_MAX,
         "topics to delete"},
        {"delete_group_from", CONFIG_TEXT, to->texts[DELETE], 0,
         TRAFFIC_TEXT_MAX, "topics or patterns from which to delete `group`"},
        {"group", CONFIG_TEXT, to->group, 0, TOPIC_GROUP_MAX,
         "the group to delete"},
    };

    memcpy(keys, table, sizeof table);
}

void
traffic_admin_keys(ConfigKey *keys)
{
    static Admin defaults;

    list_keys(&defaults, keys);
}

static bool
check_settings(Admin *admin, const ConfigKey *keys, char *error,
               size_t error_size)
{
    char *group[] = {admin->group[0] != '\0' ? admin->group : NULL, NULL};
    const char *wrong = NULL;

    for (unsigned kind = 0; kind < KINDS; kind++) {
        admin->names[kind] = traffic_words(admin->texts[kind]);
        admin->name_count += g_strv_length(admin->names[kind]);
        if (!traffic_check_names(keys[kind].name, admin->names[kind],
                                 kind == DELETE ? TOPIC_NAME_PATTERN
                                                : TOPIC_NAME_TOPIC,
                                 error, error_size)) {
            return false;
        }
    }
    if (admin->name_count == 0) {
        wrong = "an admin needs purge, delete or delete_group_from";
    } else if (admin->traffic.interval > 0) {
        wrong = "an admin has no rate; set downtime instead";
    } else if ((admin->names[DELETE][0] == NULL) != (group[0] == NULL)) {
        wrong = "expected both group and delete_group_from, or neither";
    }
    g_strlcpy(error, wrong ?: "", error_size);
    return wrong == NULL &&
           traffic_check_names("group", group, TOPIC_NAME_GROUP, error,
                               error_size);
}

static void
destroy(void *node)
{
    Admin *admin = node;

    traffic_clear(&admin->traffic);
    for (unsigned kind = 0; kind < KINDS; kind++) {
        g_strfreev(admin->names[kind]);
    }
    g_free(admin);
}

static void *
make(const NodeSetup *setup, char *error, size_t error_size)
{
    static const TrafficRole role = {
        .begin = begin, .work = work, .ignores_refusals = true};
    Admin *admin = g_new0(Admin, 1);
    ConfigKey keys[TRAFFIC_ADMIN_KEYS];

    list_keys(admin, keys);
    admin->traffic.role = &role;
    if (!traffic_init(&admin->traffic, setup, keys, G_N_ELEMENTS(keys), error,
                      error_size) ||
        !check_settings(admin, keys, error, error_size)) {
        g_clear_pointer(&admin, destroy);
    }
    return admin;
}

const NodeProgram traffic_admin_program = {
    .abi = NODE_ABI,
    .name = "admin",
    .summary = "purges and deletes topics of the broker, and deletes groups",
    .make = make,
    .step = traffic_step,
    .free = destroy,
};
