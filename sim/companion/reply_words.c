/* SPDX-License-Identifier: Apache-2.0 */
/* The value of a refusal is its reason. */
#include "sim/companion/reply_words.h"

#include <inttypes.h>

#include "nodes/service/service_wire.h"

bool
reply_words(GString *name, GString *says, Slice bytes,
            bool (*value_words)(GString *says, Slice value))
{
    ServiceReply reply;

    if (!service_wire_decode(bytes, &reply)) {
        return false;
    }
    g_string_append(name, "reply");
    g_string_append_printf(says, "#%" PRIu64 " %s", reply.id,
                           service_wire_statuses[reply.status]);
    if (reply.leader != 0) {
        g_string_append_printf(says, ", %s n%u",
                               reply.status == SERVICE_NOT_LEADER ? "ask"
                                                                  : "leader",
                               reply.leader);
    }
    if (reply.value.size > 0) {
        g_string_append(says, ", ");
        if (reply.status != SERVICE_OK) {
            trace_words_text(says, (const char *)reply.value.data,
                             reply.value.size);
        } else if (!value_words(says, reply.value)) {
            trace_words_bytes(says, reply.value.data, reply.value.size);
        }
    }
    return true;
}
