/* SPDX-License-Identifier: Apache-2.0 */
/* Packs requests of the key-value store, and repeats writes. */
#include "tests/nodes/raft/raft_net_kv.h"

uint64_t
raft_net_ask(RaftNet *net, NodeId to, KvVerb verb, const char *key, Slice value)
{
    KvRequest request = {.id = raft_net_next_id(net),
                         .verb = verb,
                         .key = slice_text(key),
                         .value = value};
    Bytes *bytes = bytes_new(kv_wire_request_size(&request));

    kv_wire_put_request(&request, bytes->data);
    raft_net_ask_bytes(net, to, slice_bytes(bytes));
    bytes_unref(bytes);
    return request.id;
}

static bool
has_leader(RaftNet *net)
{
    return raft_net_leader(net) != 0;
}

bool
raft_net_write(RaftNet *net, const char *key, Slice value)
{
    RaftNetAnswer answer;

    for (unsigned i = 0; i < 50; i++) {
        if (raft_net_leader(net) == 0 &&
            !raft_net_run_until(net, 5 * SIM_S, has_leader)) {
            return false;
        }
        if (raft_net_await(net,
                           raft_net_ask(net, raft_net_leader(net),
                                        KV_VERB_WRITE, key, value),
                           &answer) &&
            answer.reply.status == SERVICE_OK) {
            return true;
        }
    }
    return false;
}
