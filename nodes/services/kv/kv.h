/* SPDX-License-Identifier: Apache-2.0 */
/* The state of the key-value service: keys with values, and the operations
 * read, write, compare-and-set, append and delete. After the same commands
 * every node has the same state and the same digest.
 *
 * A value that somebody reads is never changed in place. So a picture of the
 * state (kv_freeze) is only a list of references. */
#ifndef SEEDBED_KV_H
#define SEEDBED_KV_H

#include "nodes/node_inspect.h"
#include "nodes/services/kv/kv_wire.h"
#include "nodes/service/service_wire.h"

typedef struct Kv Kv;
typedef struct KvFrozen KvFrozen;

Kv *kv_new(void);
void kv_free(Kv *kv);

/* Carries out @request, which kv_wire_valid() has accepted. Returns the answer
 * without `id` and `index`, which the caller fills in. The caller releases its
 * value with slice_drop(). */
ServiceReply kv_apply(Kv *kv, const KvRequest *request);

/* Returns a picture of the state as it is now. Later commands do not change it.
 * Takes two references for each key, copies nothing. The caller frees it. */
KvFrozen *kv_freeze(Kv *kv);
/* Writes the next bytes of the picture to @out, at most @size, and returns how
 * many. They are fewer than @size only at its end. The first call needs a @size
 * of 8 or more. */
size_t kv_frozen_read(KvFrozen *frozen, uint8_t *out, size_t size);
void kv_frozen_free(KvFrozen *frozen);
/* Replaces the state by the one in the bytes of a picture. Returns false if
 * they are damaged; the state is then empty. */
bool kv_restore(Kv *kv, Slice bytes);

/* Returns a hash of all keys and values. Their order does not matter. Computes
 * only what has changed since the last call. */
uint64_t kv_digest(Kv *kv);
/* An InspectFunction; @data is a Kv. It shows the keys if they are few. */
void kv_inspect(const void *data, NodeInspector *out);

#endif
