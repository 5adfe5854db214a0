/* SPDX-License-Identifier: Apache-2.0 */
/* The companion of nodes/declared. JSON is shown as it is. Only the nodes know
 * the types of packed messages, so these are shown as bytes. */
#include "sim/protocols/services/declared/declared_companion.h"

#include <inttypes.h>

#include "nodes/declared/call_cluster.h"
#include "nodes/declared/settings.h"
#include "nodes/declared/gateway/gateway.h"
#include "nodes/platform/platform.h"
#include "nodes/service/call_facts.h"
#include "nodes/service/service.h"
#include "sim/companion/reply_words.h"
#include "sim/protocols/services/declared/call_checks.h"
#include "sim/scenario/manual/scenario_manual.h"

#define SETTINGS_MAX 128u

static bool
request_words(GString *name, GString *says, Slice bytes)
{
    static const char *const verbs[] = {"call", "open", "expire", "settings",
                                        "room"};
    Envelope request;

    if (!envelope_read(bytes, &request) ||
        request.verb >= G_N_ELEMENTS(verbs)) {
        return false;
    }
    trace_words_json(name, request.operation.size > 0
                               ? request.operation
                               : slice_text(verbs[request.verb]));
    g_string_append_printf(says, "#%" PRIu64 "%s", request.id,
                           request.body.size > 0 ? " " : "");
    if (request.json) {
        trace_words_json(says, request.body);
    } else if (request.body.size > 0) {
        trace_words_bytes(says, request.body.data, request.body.size);
    }
    if (request.tenant.size > 0) {
        trace_words_json(g_string_append(says, ", tenant "), request.tenant);
    }
    g_string_append(says, request.stale ? ", stale" : "");
    if (request.wait > 0) {
        trace_words_duration(g_string_append(says, ", wait "), request.wait);
    }
    return true;
}

static bool
answer_words(GString *says, Slice value)
{
    if (value.data[0] == '{') {
        trace_words_json(says, value);
    }
    return value.data[0] == '{';
}

static bool
message_words(G_GNUC_UNUSED Channel channel, GString *name, GString *says,
              bool to_opener, const uint8_t *data, size_t size)
{
    if (size == 1 && data[0] <= 1) { /* the datagram of front_forward.c */
        g_string_append(name, "hurry");
        return true;
    }
    return to_opener
               ? reply_words(name, says, slice_of(data, size), answer_words)
               : request_words(name, says, slice_of(data, size));
}

static bool
command_payload(GString *out, const uint64_t *values, Slice bytes)
{
    g_autoptr(GString) says = g_string_new(" ");

    if (values[0] != SERVICE_DECLARED || !request_words(out, says, bytes)) {
        return false;
    }
    g_string_append(out, says->str);
    return true;
}

static void
call_words(GString *out, const uint64_t *values, Slice bytes)
{
    static const char *const kinds[] = {"sent",
                                        "answered",
                                        "failed",
                                        "unknown",
                                        "reply to a command",
                                        "reply to a query",
                                        "reply of this node",
                                        "applied"};

    if (values[CALL_KIND] == CALL_FACT_FIRST) {
        trace_words_json(g_string_append(out, "first of "), bytes);
        return;
    }
    g_string_append_printf(out, "%s, session %" PRIu64 ", #%" PRIu64,
                           kinds[values[CALL_KIND] % G_N_ELEMENTS(kinds)],
                           values[CALL_SESSION], values[CALL_SERIAL]);
    if (values[CALL_INDEX] != 0) {
        g_string_append_printf(out, ", index %" PRIu64, values[CALL_INDEX]);
    }
}

static void
invariant_words(GString *out, G_GNUC_UNUSED const uint64_t *values, Slice bytes)
{
    trace_words_json(out, bytes);
}

/* Adds @setting to @keys, with its default in a static target. */
static ConfigKey *
add_key(ConfigKey *keys, const char *service, const DeclaredSetting *setting)
{
    g_autofree char *name =
        g_strconcat(service, *service ? "_" : "", setting->name, NULL);
    g_autofree char *line = g_strconcat(name, "=", setting->standard, NULL);
    static uint64_t numbers[SETTINGS_MAX];
    static unsigned count;
    char error[160];

    *keys = (ConfigKey){
        g_intern_string(name), setting->kind, (char *)setting->standard,
        setting->min,          setting->max,  setting->about};
    if (setting->kind != CONFIG_TEXT) {
        keys->target = &numbers[count++ % SETTINGS_MAX];
        (void)config_parse(line, keys, 1, error, sizeof(error));
    }
    return keys + 1;
}

static void
setting_keys(ConfigKey *keys)
{
    const Declared *const *next = platform_services;
    const ConfigKey *end = keys + SETTINGS_MAX - GATEWAY_KEYS;
    static GatewaySettings gateway;

    keys = add_key(keys, "", &settings_services);
    for (const Declared *at = &call_cluster; at != NULL; at = *next++) {
        for (unsigned i = 0;
             i < G_N_ELEMENTS(at->settings) && at->settings[i].name != NULL;
             i++) {
            g_assert(keys < end);
            keys = add_key(keys, at->name, &at->settings[i]);
        }
    }
    gateway_keys(keys, &gateway);
}

static const ScenarioManualSettings settings = {
    .program = "platform",
    .about = "Keys of nodes.config for the program platform, beside those of "
             "raft-kv. The leader's values apply on all nodes, except for the "
             "gateway's keys. The first five keys and those of the gateway "
             "exist in every program with declared services.",
    .count = SETTINGS_MAX,
    .keys = setting_keys};

static const CompanionChannel channels[] = {
    {CHANNEL_CALLS, "calls", COMPANION_FRAMING_LENGTH,
     .message = message_words},
    {CHANNEL_FORWARD, "forward", COMPANION_FRAMING_LENGTH,
     .message = message_words},
    {0}};

static const CompanionProbe probes[] = {
    {.probe = PROBE_SERVICE_COMMAND, .payload = command_payload},
    {.probe = PROBE_CALL, .says = call_words},
    {.probe = PROBE_INVARIANT_BROKEN, .says = invariant_words},
    {0}};

static const CheckFamily *const families[] = {&call_checks_family, NULL};
static const CheckGroup group = {.families = families};

#define MANUAL "docs/simulate/services.md"

static const CompanionCheck check_names[] = {
    {"invariant",
     "the invariant of a declared service holds after each command", MANUAL},
    {"call-once",
     "a command takes effect at most once, and never if it has failed", MANUAL},
    {"call-answer", "an answer is the result of this request in the log",
     MANUAL},
    {"call-order", "a call sees all that was answered before it began", MANUAL},
    {"call-results", "a command has the same result on all nodes", MANUAL},
    {"call-snapshot", "a restored snapshot has the same rows and indexes",
     MANUAL},
    {"call-tenants",
     "with private_rows, no answer to a tenant depends on the rows of another",
     MANUAL},
    {0}};

const Companion declared_companion = {.name = "declared",
                                      .settings = &settings,
                                      .channels = channels,
                                      .probes = probes,
                                      .checks = &group,
                                      .check_names = check_names};
