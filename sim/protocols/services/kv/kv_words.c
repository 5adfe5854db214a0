/* SPDX-License-Identifier: Apache-2.0 */
/* Describes the messages of kv.proto. Fields without content, such as an empty
 * value, are left out. */
#include "sim/protocols/services/kv/kv_words.h"

#include <inttypes.h>

#include "nodes/service/service_members.h"
#include "nodes/service/service_wire.h"
#include "proto/kv.pb-c.h"
#include "sim/companion/trace_words.h"

static bool members_request(GString *name, GString *says, Slice bytes);
static bool kv_request(GString *name, GString *says, const uint8_t *data,
                       size_t size);
static bool kv_reply(GString *name, GString *says, const uint8_t *data,
                     size_t size);

bool
kv_words_message(Channel channel, GString *name, GString *says, bool to_opener,
                 const uint8_t *data, size_t size)
{
    (void)channel;
    if (!to_opener && service_members_asked(slice_of(data, size))) {
        return members_request(name, says, slice_of(data, size));
    }
    return to_opener ? kv_reply(name, says, data, size)
                     : kv_request(name, says, data, size);
}

/* Appends the key and the values of a request. */
static void
request_values(GString *says, const Seedbed__Kv__Request *request)
{
    Seedbed__Kv__Operation operation = request->operation;

    if (operation == SEEDBED__KV__OPERATION__OPEN) {
        return;
    }
    g_string_append_c(says, ' ');
    trace_words_bytes(says, request->key.data, request->key.len);
    if (operation == SEEDBED__KV__OPERATION__READ ||
        operation == SEEDBED__KV__OPERATION__DELETE) {
        return;
    }
    if (operation == SEEDBED__KV__OPERATION__CAS) {
        g_string_append(says, " from ");
        if (request->expect_absent) {
            g_string_append(says, "absent");
        } else {
            trace_words_bytes(says, request->expected.data,
                              request->expected.len);
        }
    }
    g_string_append(says,
                    operation == SEEDBED__KV__OPERATION__CAS ? " to " : " = ");
    trace_words_bytes(says, request->value.data, request->value.len);
}

static bool
members_request(GString *name, GString *says, Slice bytes)
{
    ServiceAdminister ask;

    if (!service_members_decode(bytes, &ask)) {
        return false;
    }
    g_string_append(name, "members_request");
    g_string_append_printf(says, "#%" PRIu64, ask.id);
    if (ask.verb == SERVICE_LIST) {
        g_string_append(says, " list");
    } else if (ask.verb == SERVICE_TRANSFER) {
        g_string_append_printf(says, " hand over to %u", ask.to);
    }
    if (ask.add != 0) {
        g_string_append_printf(says, " add %u", ask.add);
    }
    if (ask.remove != 0) {
        g_string_append_printf(says, " remove %u", ask.remove);
    }
    return true;
}

static bool
kv_request(GString *name, GString *says, const uint8_t *data, size_t size)
{
    static const char *const verbs[] = {"read",   "write",  "cas",
                                        "append", "delete", "open a session"};
    Seedbed__Kv__Request *request =
        seedbed__kv__request__unpack(NULL, size, data);
    bool known = request != NULL && request->base.n_unknown_fields == 0 &&
                 (unsigned)request->operation < G_N_ELEMENTS(verbs) &&
                 (request->key.len > 0 ||
                  request->operation == SEEDBED__KV__OPERATION__OPEN);

    if (known) {
        g_string_append(name, "request");
        g_string_append_printf(says, "#%" PRIu64 " %s", request->id,
                               verbs[request->operation]);
        request_values(says, request);
        if (request->session != 0) {
            g_string_append_printf(says,
                                   ", session %" PRIu64 " serial %" PRIu64,
                                   request->session, request->serial);
        }
    }
    if (request != NULL) {
        seedbed__kv__request__free_unpacked(request, NULL);
    }
    return known;
}

static bool
kv_reply(GString *name, GString *says, const uint8_t *data, size_t size)
{
    Seedbed__Kv__Reply *reply = seedbed__kv__reply__unpack(NULL, size, data);
    bool known = reply != NULL && reply->base.n_unknown_fields == 0 &&
                 (unsigned)reply->status <= SERVICE_EXPIRED;

    if (known) {
        g_string_append(name, "reply");
        g_string_append_printf(says, "#%" PRIu64 " %s", reply->id,
                               service_wire_statuses[reply->status]);
        if (reply->absent) {
            g_string_append(says, ", absent");
        } else if (reply->value.len > 0 &&
                   (unsigned)reply->status == SERVICE_BUSY) {
            trace_words_text(g_string_append(says, ", "),
                             (const char *)reply->value.data, reply->value.len);
        } else if (reply->value.len > 0) {
            g_string_append(says, ", ");
            trace_words_bytes(says, reply->value.data, reply->value.len);
        }
        if (reply->leader != 0) {
            g_string_append_printf(says, ", leader %" PRIu32, reply->leader);
        }
        if (reply->index != 0) {
            g_string_append_printf(says, ", index %" PRIu64, reply->index);
        }
    }
    if (reply != NULL) {
        seedbed__kv__reply__free_unpacked(reply, NULL);
    }
    return known;
}
