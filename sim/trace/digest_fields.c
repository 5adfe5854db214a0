/* SPDX-License-Identifier: Apache-2.0 */
/* Turns an event into bytes. Each field is written separately, so the padding
 * of structs is never hashed. */
#include "sim/trace/digest_fields.h"

#include <string.h>

#define XXH_STATIC_LINKING_ONLY
#include <xxhash.h>

#include "nodes/hash.h"
#include "sim/carriers/mailbox_words.h"

/* Enough for all of an effect except its parts. */
#define EFFECT_ROOM ((size_t)64 + FILE_NAME_MAX)

static void put_input(Digest *digest, const Input *input);
static void put_effect(Digest *digest, const Effect *effect);
static void put_rare(Digest *digest, const Effect *effect);
static void put_fact(Digest *digest, const Fact *fact);
static void put_slice(Digest *digest, const Slice *slice);
static void put_parts(Digest *digest, const Effect *effect);
static void put_pieces(Digest *digest, const Effect *effect);
static void put_name(Digest *digest, const char *name);

void
digest_fields_add(Digest *digest, const Record *record)
{
    const Event *event = record->event;
    uint8_t *out = digest_room(digest, 28);

    out = digest_put_u64(out, event->at);
    out = digest_put_u64(out, event->order1);
    out = digest_put_u64(out, event->order2);
    out = digest_put_u32(out, event->kind);
    digest_wrote(digest, out);
    if (record->input != NULL) {
        put_input(digest, record->input);
        for (unsigned i = 0; i < record->fx->count; i++) {
            const Effect *effect = &record->fx->items[i];

            if (effect->kind != EFFECT_PROBE) {
                put_effect(digest, effect);
            } else if (G_UNLIKELY(effect->probe.id == MAILBOX_PROBE_CALLS)) {
                digest_u64(digest, effect->probe.values[0]);
                digest_u64(digest, effect->probe.values[1]);
            }
        }
    }
    /* Only events of the world that follow from nothing else: effects are
     * hashed above, and facts for people follow from the rest. */
    for (unsigned i = 0; !record->plain_facts && i < record->fact_count; i++) {
        if (record->facts[i].kind >= FACT_LOST &&
            record->facts[i].kind < FACT_RELEASE) {
            put_fact(digest, &record->facts[i]);
        }
    }
    digest_event(digest, event->at);
}

static void
put_input(Digest *digest, const Input *input)
{
    uint8_t *out = digest_room(digest, 36);

    out = digest_put_u32(out, (uint32_t)input->kind);
    out = digest_put_u64(out, input->now);
    out = digest_put_u64(out, input->wall);
    out = digest_put_u64(out, input->dice.key);
    out = digest_put_u64(out, input->dice.counter);
    digest_wrote(digest, out);
    switch (input->kind) {
    case INPUT_START:
        digest_u64(digest, input->start.incarnation);
        digest_u32(digest, input->start.file_count);
        for (unsigned i = 0; i < input->start.file_count; i++) {
            put_name(digest, input->start.files[i].name);
            digest_u64(digest, input->start.files[i].size);
        }
        break;
    case INPUT_MESSAGE:
        digest_u64(digest, input->message.link);
        digest_u32(digest, input->message.channel);
        put_slice(digest, &input->message.bytes);
        break;
    case INPUT_TIMER:
        digest_u64(digest, input->timer.id);
        break;
    case INPUT_SYNCED:
        digest_u64(digest, input->synced.token);
        digest_u32(digest, (uint32_t)input->synced.error);
        break;
    case INPUT_READ:
        digest_u64(digest, input->read.token);
        digest_u32(digest, (uint32_t)input->read.error);
        put_slice(digest, &input->read.bytes);
        break;
    case INPUT_LINK:
        digest_u64(digest, input->link.link);
        digest_u32(digest, (uint32_t)input->link.state);
        break;
    case INPUT_ROOM:
        digest_u64(digest, input->room.link);
        break;
    case INPUT_CHILD:
        digest_u64(digest, input->child.token);
        digest_u8(digest, input->child.exited);
        digest_u32(digest, (uint32_t)input->child.status);
        put_slice(digest, &input->child.bytes);
        break;
    case INPUT_CONFIG:
        put_slice(digest, &input->config.bytes);
        break;
    case INPUT_MEMORY:
        digest_u64(digest, input->memory.budget);
        break;
    case INPUT_LOCAL:
        digest_u32(digest, input->local.from);
        put_slice(digest, &input->local.bytes);
        break;
    case INPUT_STOP:
        break;
    }
}

static void
put_effect(Digest *digest, const Effect *effect)
{
    uint8_t *out = digest_room(digest, EFFECT_ROOM);

    out = digest_put_u32(out, (uint32_t)effect->kind);
    out = digest_put_u64(out, effect->after);
    /* The next three are in nearly every step, so they are written at once. */
    if (effect->kind == EFFECT_SEND) {
        out = digest_put_u64(out, effect->send.link);
        out = digest_put_u32(out, effect->send.channel);
        digest_wrote(digest, out);
        put_parts(digest, effect);
        return;
    }
    if (effect->kind == EFFECT_TIMER) {
        out = digest_put_u64(out, effect->timer.id);
        out = digest_put_u64(out, effect->timer.at);
        digest_wrote(digest, out);
        return;
    }
    if (effect->kind == EFFECT_WRITE) {
        size_t size = strlen(effect->disk.file);

        g_assert(size <= FILE_NAME_MAX);
        out = digest_put_u64(out, size);
        memcpy(out, effect->disk.file, size);
        out = digest_put_u64(out + size, effect->disk.offset);
        digest_wrote(digest, out);
        put_parts(digest, effect);
        return;
    }
    digest_wrote(digest, out);
    put_rare(digest, effect);
}

static void
put_rare(Digest *digest, const Effect *effect)
{
    switch (effect->kind) {
    case EFFECT_TRUNCATE:
    case EFFECT_ALLOCATE:
        put_name(digest, effect->disk.file);
        digest_u64(digest, effect->disk.size);
        break;
    case EFFECT_RENAME:
        put_name(digest, effect->disk.file);
        put_name(digest, effect->disk.to);
        break;
    case EFFECT_REMOVE:
        put_name(digest, effect->disk.file);
        break;
    case EFFECT_SYNC:
        digest_u64(digest, effect->sync.token);
        digest_u32(digest, effect->part_count);
        for (unsigned i = 0; i < effect->part_count; i++) {
            put_slice(digest, &effect->parts[i]);
        }
        break;
    case EFFECT_READ:
        digest_u64(digest, effect->disk.token);
        put_name(digest, effect->disk.file);
        digest_u64(digest, effect->disk.offset);
        digest_u64(digest, effect->disk.size);
        break;
    case EFFECT_OPEN:
    case EFFECT_CLOSE:
        digest_u64(digest, effect->stream.link);
        break;
    case EFFECT_PAUSE:
        digest_u64(digest, effect->stream.link);
        digest_u8(digest, effect->stream.paused);
        break;
    case EFFECT_SPAWN:
        digest_u64(digest, effect->child.token);
        digest_u32(digest, effect->part_count);
        for (unsigned i = 0; i < effect->part_count; i++) {
            put_slice(digest, &effect->parts[i]);
        }
        break;
    case EFFECT_SIGNAL:
        digest_u64(digest, effect->child.token);
        digest_u32(digest, (uint32_t)effect->child.number);
        break;
    case EFFECT_LOCAL:
        digest_u32(digest, effect->local.to);
        digest_u32(digest, effect->local.from);
        /* fall through */
    case EFFECT_HALT:
        put_parts(digest, effect);
        break;
    case EFFECT_SEND:
    case EFFECT_TIMER:
    case EFFECT_WRITE:
    case EFFECT_PROBE:
        break;
    }
}

static void
put_fact(Digest *digest, const Fact *fact)
{
    digest_u32(digest, 1000u + (uint32_t)fact->kind);
    digest_u32(digest, fact->node);
    digest_u64(digest, fact->message);
    digest_u64(digest, fact->size);
    digest_u64(digest, fact->value);
}

/* Passed by its address: the slice has just been written word by word, and the
 * processor could not load it as a whole before these words have left the store
 * buffer. */
static void
put_slice(Digest *digest, const Slice *slice)
{
    uint8_t *out = digest_room(digest, 16);

    out = digest_put_u64(out, slice->size);
    if (slice->size > 0) {
        out = digest_put_u64(out, hash_slice(slice));
    }
    digest_wrote(digest, out);
}

/* Hashes the parts as if they were one. */
static inline void
put_parts(Digest *digest, const Effect *effect)
{
    if (effect->part_count == 1) {
        put_slice(digest, &effect->parts[0]);
    } else {
        put_pieces(digest, effect);
    }
}

/* The streaming hash gives the same value as a single call, so it does not
 * matter how the bytes are divided. */
static void
put_pieces(Digest *digest, const Effect *effect)
{
    uint8_t small[512];
    size_t size = effects_parts_size(effect);
    Slice whole = slice_of(small, size);
    XXH3_state_t state;

    if (size <= sizeof(small)) {
        effects_parts_gather(effect, small);
        put_slice(digest, &whole);
        return;
    }
    XXH3_INITSTATE(&state);
    XXH3_64bits_reset(&state);
    for (unsigned i = 0; i < effect->part_count; i++) {
        XXH3_64bits_update(&state, effect->parts[i].data,
                           effect->parts[i].size);
    }
    digest_u64(digest, size);
    digest_u64(digest, XXH3_64bits_digest(&state));
}

static void
put_name(Digest *digest, const char *name)
{
    digest_slice(digest, slice_of(name, strlen(name)));
}
