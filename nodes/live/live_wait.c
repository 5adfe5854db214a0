/* SPDX-License-Identifier: Apache-2.0 */
/* Effects that wait for a SYNC, by token. */
#include "nodes/live/live_wait.h"

#include <string.h>

#define TOKEN_CLASS_SHIFT 48

/* The tokens above `before`, up to `last`. A SYNC stands for those since the
 * SYNC before it, so that failures in a row take the memory of one. */
typedef struct Span {
    Token last; /* first, because it is the key of a table */
    Token before;
} Span;

struct LiveWait {
    GHashTable *waiting; /* pending Span -> GPtrArray of Effect */
    GArray *failed;      /* Span, in order */
    GHashTable *issued;  /* upper 16 bits -> highest token issued */
};

static Effect *effect_keep(const Effect *effect);
static void effect_drop(gpointer data);

/* Returns the number of failed spans that end before @token. */
static unsigned
failed_before(const LiveWait *wait, Token token)
{
    unsigned low = 0, high = wait->failed->len;

    while (low < high) {
        unsigned middle = low + (high - low) / 2;

        if (g_array_index(wait->failed, Span, middle).last < token) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

static bool
has_failed(const LiveWait *wait, Token token)
{
    unsigned i = failed_before(wait, token);

    return i < wait->failed->len &&
           g_array_index(wait->failed, Span, i).before < token;
}

static void
add_failed(LiveWait *wait, const Span *span)
{
    unsigned i = failed_before(wait, span->last);

    if (i > 0 &&
        g_array_index(wait->failed, Span, i - 1).last == span->before) {
        g_array_index(wait->failed, Span, i - 1).last = span->last;
    } else {
        g_array_insert_vals(wait->failed, i, span, 1);
    }
}

/* Returns the pending entry of @token, and creates it if it is missing. */
static GPtrArray *
entry(LiveWait *wait, Token token)
{
    GPtrArray *effects = g_hash_table_lookup(wait->waiting, &token);

    if (effects == NULL) {
        Span span = {token, token - 1};

        effects = g_ptr_array_new_with_free_func(effect_drop);
        g_hash_table_insert(wait->waiting, g_memdup2(&span, sizeof span),
                            effects);
    }
    return effects;
}

void
live_wait_announce(LiveWait *wait, const Effects *fx)
{
    for (unsigned i = 0; i < fx->count; i++) {
        Token token = fx->items[i].sync.token;
        Token class = token >> TOKEN_CLASS_SHIFT;
        const Token *highest;
        gpointer span;

        if (fx->items[i].kind != EFFECT_SYNC) {
            continue;
        }
        g_assert(token != 0);
        entry(wait, token);
        highest = g_hash_table_lookup(wait->issued, &class);
        if (highest != NULL && *highest < token &&
            g_hash_table_lookup_extended(wait->waiting, &token, &span, NULL)) {
            ((Span *)span)->before = *highest;
        }
        g_hash_table_insert(wait->issued, g_memdup2(&class, sizeof class),
                            g_memdup2(&token, sizeof token));
    }
}

LiveWaitState
live_wait_state(const LiveWait *wait, Token token)
{
    Token class = token >> TOKEN_CLASS_SHIFT;
    const Token *highest;

    if (token == 0) {
        return LIVE_WAIT_DURABLE;
    }
    highest = g_hash_table_lookup(wait->issued, &class);
    if (has_failed(wait, token)) {
        return LIVE_WAIT_FAILED;
    }
    if (g_hash_table_contains(wait->waiting, &token) || highest == NULL ||
        token > *highest) {
        return LIVE_WAIT_PENDING;
    }
    return LIVE_WAIT_DURABLE;
}

void
live_wait_hold(LiveWait *wait, const Effect *effect)
{
    g_assert(live_wait_state(wait, effect->after) == LIVE_WAIT_PENDING);
    g_ptr_array_add(entry(wait, effect->after), effect_keep(effect));
}

void
live_wait_drop_stream(LiveWait *wait, LinkId link)
{
    GHashTableIter iter;
    gpointer value;

    g_assert(link_is_stream(link));
    g_hash_table_iter_init(&iter, wait->waiting);
    while (g_hash_table_iter_next(&iter, NULL, &value)) {
        GPtrArray *effects = value;

        for (unsigned i = effects->len; i-- > 0;) {
            if (effects_uses_link(effects->pdata[i], link)) {
                g_ptr_array_remove_index(effects, i);
            }
        }
    }
}

GPtrArray *
live_wait_settle(LiveWait *wait, Token token, int error)
{
    gpointer key = NULL;
    gpointer value = NULL;
    GPtrArray *effects;

    if (!g_hash_table_steal_extended(wait->waiting, &token, &key, &value)) {
        return NULL;
    }
    effects = value;
    if (error == 0) {
        g_free(key);
        if (effects->len == 0) {
            g_ptr_array_unref(effects);
            return NULL;
        }
        return effects;
    }
    add_failed(wait, key);
    g_free(key);
    for (unsigned i = 0; i < effects->len; i++) {
        const Effect *effect = effects->pdata[i];

        if (effect->kind == EFFECT_SYNC) {
            live_wait_settle(wait, effect->sync.token, error);
        }
    }
    g_ptr_array_unref(effects);
    return NULL;
}

/* Returns a copy that stays valid after the step. */
static Effect *
effect_keep(const Effect *effect)
{
    Effect *kept = g_memdup2(effect, sizeof *effect);

    kept->after = 0;
    kept->parts = g_new(Slice, effect->part_count);
    for (unsigned i = 0; i < effect->part_count; i++) {
        kept->parts[i] = slice_keep(effect->parts[i]);
    }
    if (effect->kind >= EFFECT_WRITE && effect->kind <= EFFECT_READ &&
        effect->kind != EFFECT_SYNC) {
        kept->disk.file = g_strdup(effect->disk.file);
        kept->disk.to =
            effect->kind == EFFECT_RENAME ? g_strdup(effect->disk.to) : NULL;
    }
    return kept;
}

static void
effect_drop(gpointer data)
{
    Effect *effect = data;

    for (unsigned i = 0; i < effect->part_count; i++) {
        slice_drop(&effect->parts[i]);
    }
    if (effect->kind >= EFFECT_WRITE && effect->kind <= EFFECT_READ &&
        effect->kind != EFFECT_SYNC) {
        g_free((void *)(uintptr_t)effect->disk.file);
        g_free((void *)(uintptr_t)effect->disk.to);
    }
    g_free(effect->parts);
    g_free(effect);
}

LiveWait *
live_wait_new(void)
{
    LiveWait *wait = g_new0(LiveWait, 1);

    wait->waiting = g_hash_table_new_full(g_int64_hash, g_int64_equal, g_free,
                                          (GDestroyNotify)g_ptr_array_unref);
    wait->failed = g_array_new(FALSE, FALSE, sizeof(Span));
    wait->issued =
        g_hash_table_new_full(g_int64_hash, g_int64_equal, g_free, g_free);
    return wait;
}

void
live_wait_free(LiveWait *wait)
{
    if (wait == NULL) {
        return;
    }
    g_hash_table_unref(wait->waiting);
    g_array_unref(wait->failed);
    g_hash_table_unref(wait->issued);
    g_free(wait);
}
