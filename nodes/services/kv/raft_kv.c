/* SPDX-License-Identifier: Apache-2.0 */
/* Makes a replicated service of keys and values, and a node program of that. */
#include "nodes/services/kv/raft_kv.h"

#include <glib.h>

#include "nodes/services/kv/kv.h"
#include "nodes/service/service.h"

static void *
make(void)
{
    return kv_new();
}

static void
destroy(void *state)
{
    kv_free(state);
}

static bool
decode(Slice bytes, ServiceRequest *request)
{
    static const char *const acts[] = {"get", "put", "cas", "append", "delete"};
    KvRequest own;

    if (!kv_wire_decode_request(bytes, &own)) {
        return false;
    }
    if (own.verb < G_N_ELEMENTS(acts)) {
        /* A compare-and-set that fails returns the value. */
        request->permit.needs =
            own.verb == KV_VERB_CAS ? PERMIT_READ | PERMIT_WRITE : 0;
        request->permit.act = acts[own.verb];
        request->permit.scope = PERMIT_KEY;
        request->permit.name = own.key;
    }
    request->id = own.id;
    request->reads = own.verb == KV_VERB_READ;
    request->blind = own.verb == KV_VERB_WRITE || own.verb == KV_VERB_APPEND;
    if (own.verb == KV_VERB_OPEN) {
        request->once = true;
        return true;
    }
    if (own.session != 0 && !request->reads) {
        request->once = true;
        request->session = own.session;
        request->serial = own.serial;
        request->acknowledged = own.acknowledged;
    }
    return kv_wire_valid(&own);
}

static void
apply(void *state, const ServiceCommand *command, ServiceReply *reply)
{
    KvRequest request;

    /* A command that no correct leader proposes changes nothing, on any
     * node. */
    if (kv_wire_decode_request(command->request, &request) &&
        kv_wire_valid(&request)) {
        *reply = kv_apply(state, &request);
    } else {
        reply->status = SERVICE_INVALID;
    }
}

static uint64_t
digest(void *state)
{
    return kv_digest(state);
}

static void *
freeze(void *state)
{
    return kv_freeze(state);
}

static size_t
frozen_read(void *frozen, uint8_t *out, size_t size)
{
    return kv_frozen_read(frozen, out, size);
}

static void
frozen_free(void *frozen)
{
    kv_frozen_free(frozen);
}

static bool
restore(void *state, Slice bytes)
{
    return kv_restore(state, bytes);
}

const Service raft_kv_service = {
    .name = "raft-kv",
    .number = SERVICE_KV,
    .channel = CHANNEL_CLIENT,
    .request_max = KV_REQUEST_MAX,
    .make = make,
    .free = destroy,
    .decode = decode,
    .apply = apply,
    .digest = digest,
    .freeze = freeze,
    .frozen_read = frozen_read,
    .frozen_free = frozen_free,
    .restore = restore,
    .rewind = service_rewind_nothing,
    .inspect = kv_inspect,
};

static const char *
check_scope(G_GNUC_UNUSED const void *context, unsigned permission,
            const char *scope)
{
    if (g_str_has_suffix(scope, "*")) {
        return "a prefix of keys such as app/, not a pattern";
    }
    return permission == PERMIT_READ || permission == PERMIT_WRITE
               ? NULL
               : "no scope with administer or run; give them a line of their "
                 "own";
}

void
raft_kv_take_scopes(const NodeSetup *setup)
{
    if (setup->permits != NULL) {
        setup->permits->check_scope = check_scope;
    }
}

static void *
program_make(const NodeSetup *setup, char *error, size_t error_size)
{
    if (setup->traits != NULL) {
        setup->traits->followers_may_wait = true;
        setup->traits->busy_poll = 400 * SIM_US;
    }
    raft_kv_take_scopes(setup);
    return service_make(&raft_kv_service, setup, error, error_size);
}

const NodeProgram raft_kv_program = {
    .abi = NODE_ABI,
    .name = "raft-kv",
    .summary = "a key-value store on Raft",
    .make = program_make,
    .step = service_step,
    .free = service_free,
};
