/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/protocols/raft/duties/duty_kv.h"

#include <glib.h>
#include <string.h>

#include "nodes/services/kv/kv_wire.h"
#include "proto/kv.pb-c.h"

#define IS(request, name)                                                      \
    ((request)->operation == SEEDBED__KV__OPERATION__##name)

static bool
decode(Slice bytes, ServiceRequest *request)
{
    Seedbed__Kv__Request *own =
        seedbed__kv__request__unpack(NULL, bytes.size, bytes.data);
    bool valid;

    if (own == NULL) {
        return false;
    }
    request->id = own->id;
    request->reads = IS(own, READ);
    request->once = IS(own, OPEN) || (own->session != 0 && !request->reads);
    request->session = IS(own, OPEN) ? 0 : own->session;
    request->serial = own->serial;
    request->acknowledged = own->acknowledged;
    valid = IS(own, OPEN) ||
            ((unsigned)own->operation < SEEDBED__KV__OPERATION__OPEN &&
             own->key.len >= 1 && own->key.len <= KV_KEY_MAX &&
             MAX(own->value.len, own->expected.len) <= KV_VALUE_MAX);
    seedbed__kv__request__free_unpacked(own, NULL);
    return valid;
}

static bool
matches(const Seedbed__Kv__Request *cas, const GByteArray *value)
{
    if (value == NULL || cas->expect_absent) {
        return value == NULL && cas->expect_absent;
    }
    return value->len == cas->expected.len &&
           (value->len == 0 ||
            memcmp(value->data, cas->expected.data, value->len) == 0);
}

static void
apply(void *state, const ServiceCommand *command, ServiceReply *reply)
{
    Seedbed__Kv__Request *own = seedbed__kv__request__unpack(
        NULL, command->request.size, command->request.data);
    g_autoptr(GBytes) key = g_bytes_new(own->key.data, own->key.len);
    GByteArray *value = g_hash_table_lookup(state, key);
    bool appends = IS(own, APPEND) && value != NULL;

    if (IS(own, READ) || (IS(own, CAS) && !matches(own, value))) {
        reply->status = IS(own, READ) ? SERVICE_OK : SERVICE_MISMATCH;
        reply->absent = value == NULL;
        if (value != NULL) {
            reply->value = slice_keep(slice_of(value->data, value->len));
        }
    } else if (IS(own, DELETE)) {
        reply->absent = !g_hash_table_remove(state, key);
    } else if (appends && value->len + own->value.len > KV_VALUE_MAX) {
        reply->status = SERVICE_INVALID;
    } else {
        if (!appends) {
            value = g_byte_array_new();
            g_hash_table_replace(state, g_bytes_ref(key), value);
        }
        g_byte_array_append(value, own->value.data, (guint)own->value.len);
    }
    seedbed__kv__request__free_unpacked(own, NULL);
}

static void *
make(void)
{
    return g_hash_table_new_full(g_bytes_hash, g_bytes_equal,
                                 (GDestroyNotify)g_bytes_unref,
                                 (GDestroyNotify)g_byte_array_unref);
}

static void
destroy(void *state)
{
    g_hash_table_unref(state);
}

const Service duty_kv_service = {.name = "raft-kv",
                                 .number = SERVICE_KV,
                                 .channel = CHANNEL_CLIENT,
                                 .request_max = KV_REQUEST_MAX,
                                 .make = make,
                                 .free = destroy,
                                 .decode = decode,
                                 .apply = apply,
                                 .rewind = service_rewind_nothing};
