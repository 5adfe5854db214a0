/* SPDX-License-Identifier: Apache-2.0 */
/* The companion of nodes/services/counter. */
#include "sim/protocols/services/counter/counter_companion.h"

#include <inttypes.h>

#include "nodes/client.h"
#include "nodes/services/counter/counter_client.h"
#include "nodes/services/counter/counter_wire.h"
#include "nodes/service/service_wire.h"
#include "sim/companion/trace_words.h"
#include "sim/linearizability/linear_models.h"

static bool
reply_words(GString *name, GString *says, Slice bytes)
{
    ServiceReply reply;

    if (!service_wire_decode(bytes, &reply)) {
        return false;
    }
    g_string_append(name, "reply");
    g_string_append_printf(says, "#%" PRIu64 " %s", reply.id,
                           service_wire_statuses[reply.status]);
    if (reply.value.size > 0) {
        g_string_append(says, ", ");
        trace_words_bytes(says, reply.value.data, reply.value.size);
    }
    return true;
}

static bool
message_words(Channel channel, GString *name, GString *says, bool to_opener,
              const uint8_t *data, size_t size)
{
    static const char *const verbs[] = {"read", "add", "acquire", "next",
                                        "open"};
    CounterRequest request;

    (void)channel;
    if (to_opener) {
        return reply_words(name, says, slice_of(data, size));
    }
    if (!counter_wire_decode(slice_of(data, size), &request)) {
        return false;
    }
    g_string_append(name, "request");
    g_string_append_printf(says, "#%" PRIu64 " %s", request.id,
                           verbs[request.verb]);
    if (request.verb == COUNTER_ACQUIRE) {
        g_string_append(says, " for ");
        trace_words_duration(says, request.lease);
    }
    return true;
}

static const CompanionChannel channels[] = {{CHANNEL_COUNTER, "counter",
                                             COMPANION_FRAMING_LENGTH,
                                             .message = message_words},
                                            {0}};

static char *
subscriber_settings(const struct ClientGroup *group)
{
    (void)group;
    return g_strdup("subscribe=on\n");
}

static const CompanionClient clients[] = {{.name = "counter",
                                           .program = &counter_client_program,
                                           .model = &linear_models_lease},
                                          {.name = "counter-events",
                                           .program = &counter_client_program,
                                           .settings = subscriber_settings},
                                          {0}};

static const CompanionOperation operations[] = {
    {CLIENT_ADD, "add", COMPANION_VALUE_SENT},
    {CLIENT_ACQUIRE, "acquire", COMPANION_VALUE_SENT},
    {CLIENT_NEXT, "next", COMPANION_VALUE_TOLD},
    {0}};

const Companion counter_companion = {.name = "counter",
                                     .channels = channels,
                                     .clients = clients,
                                     .operations = operations};
