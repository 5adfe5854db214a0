/* SPDX-License-Identifier: Apache-2.0 */
/* The node program, and what its two services share. */
#include "team.h"

static void *
make(const NodeSetup *setup, char *error, size_t error_size)
{
    static const Service *const services[] = {&team_roster, &team_captain};

    return service_make_all(services, G_N_ELEMENTS(services), setup, error,
                            error_size);
}

NODE_EXPORT const NodeProgram *
seedbed_node_program(void)
{
    static const NodeProgram program = {
        .abi = NODE_ABI,
        .name = "team",
        .summary = "a roster and a captain on Raft",
        .make = make,
        .step = service_step,
        .free = service_free,
    };

    return &program;
}

void
team_pack(GByteArray *out, TeamRequest request)
{
    service_words_put(out, request.verb);
    service_words_put(out, request.id);
    service_words_put(out, request.who);
    service_words_put(out, request.value);
}

TeamRequest
team_unpack(Slice bytes)
{
    TeamRequest request = {0};

    if (!service_words_take(&bytes, &request.verb) ||
        !service_words_take(&bytes, &request.id) ||
        !service_words_take(&bytes, &request.who) ||
        !service_words_take(&bytes, &request.value) || bytes.size > 0) {
        request.verb = 0;
    }
    return request;
}

void
team_propose(ServiceLead *lead, uint64_t verb, uint64_t who)
{
    g_autoptr(GByteArray) bytes = g_byte_array_new();

    team_pack(bytes, (TeamRequest){.verb = verb, .who = who});
    service_lead_propose(lead, slice_of(bytes->data, bytes->len));
}

Bytes *
team_text(const char *format, ...)
{
    char text[64];
    va_list values;

    va_start(values, format);
    g_vsnprintf(text, sizeof(text), format, values);
    va_end(values);
    return bytes_copy(text, strlen(text));
}

bool
team_decode(Slice bytes, ServiceRequest *request)
{
    TeamRequest own = team_unpack(bytes);

    request->id = own.id;
    request->reads = own.verb == TEAM_READ;
    if (own.verb == TEAM_NEXT) {
        request->subscribes = true;
        request->session = own.who;
        request->after = own.value;
    }
    return own.verb == TEAM_READ || own.verb == TEAM_NEXT ||
           own.verb == TEAM_BEAT;
}

/* The first call has room for all. */
size_t
team_frozen_read(void *frozen, uint8_t *out, size_t size)
{
    const GByteArray *picture = frozen;

    g_assert(size > picture->len);
    memcpy(out, picture->data, picture->len);
    return picture->len;
}

void
team_frozen_free(void *frozen)
{
    g_byte_array_unref(frozen);
}
