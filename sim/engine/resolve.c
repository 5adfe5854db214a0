/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the hosts that a selector means. */
#include "sim/engine/resolve.h"

#include <string.h>

static void resolve_term(const SelectorTerm *term, const ResolveView *view,
                         Stream *stream, uint8_t *set);
static bool is_meant(const SelectorTerm *term, const ResolveView *view,
                     NodeId id);
static void choose(const ResolveView *view, Stream *stream, SelectorRange range,
                   uint8_t *set);

void
resolve_selector(const char *text, const ResolveView *view, Stream *stream,
                 uint8_t *set)
{
    Selector selector;

    if (!selector_parse(text, NULL, &selector, NULL)) {
        return;
    }
    for (unsigned i = 0; i < selector.count; i++) {
        resolve_term(&selector.terms[i], view, stream, set);
    }
    selector_clear(&selector);
}

/* Each group is a selector inside the outer brackets. */
void
resolve_groups(const char *text, const ResolveView *view, Stream *stream,
               uint8_t *set)
{
    g_autofree uint8_t *one = g_new0(uint8_t, view->host_count + 1);
    const char *open = strchr(text, '[');
    const char *start = open != NULL ? open + 1 : text + strlen(text);
    unsigned depth = 0;
    uint8_t group = 1;

    for (const char *c = start; *c != '\0'; c++) {
        bool end = *c == ']' && depth == 0;

        if (*c == '[') {
            depth++;
        } else if (*c == ']' && depth > 0) {
            depth--;
        }
        if (!end && !(*c == ',' && depth == 0)) {
            continue;
        }
        {
            g_autofree char *word = g_strndup(start, (size_t)(c - start));

            /* `rest` means the nodes that are in no group yet. */
            memcpy(one, set, view->host_count + 1);
            resolve_selector(g_strstrip(word), view, stream, one);
            for (unsigned id = 1; id <= view->host_count; id++) {
                if (one[id] && set[id] == 0) {
                    set[id] = group;
                }
            }
        }
        group++;
        start = c + 1;
        if (end) {
            break;
        }
    }
}

static void
resolve_term(const SelectorTerm *term, const ResolveView *view, Stream *stream,
             uint8_t *set)
{
    SelectorRange range = selector_range(term, view->scenario);
    NodeId end = MIN(range.first + range.count, view->host_count + 1);

    if (range.drawn) {
        choose(view, stream, range, set);
        return;
    }
    for (NodeId id = range.first; id < end; id++) {
        if (set[id] == 0 && is_meant(term, view, id)) {
            set[id] = 1;
        }
    }
}

/* @id is in the range of @term. */
static bool
is_meant(const SelectorTerm *term, const ResolveView *view, NodeId id)
{
    switch (term->kind) {
    case SELECTOR_LEADER:
        return id == view->leader;
    case SELECTOR_FOLLOWERS:
        return id != view->leader;
    case SELECTOR_REGION:
        return selector_region_has(term->region,
                                   scenario_region(view->scenario, id));
    default:
        return true;
    }
}

/* Draws hosts of @range that are not set yet, by a partial Fisher-Yates
 * shuffle. */
static void
choose(const ResolveView *view, Stream *stream, SelectorRange range,
       uint8_t *set)
{
    g_autofree NodeId *left = g_new(NodeId, range.count + 1);
    unsigned left_count = 0;

    g_assert(range.first + range.count <= view->host_count + 1);
    for (NodeId id = range.first; id < range.first + range.count; id++) {
        if (set[id] == 0 && (view->unfit == NULL || !view->unfit[id])) {
            left[left_count++] = id;
        }
    }
    for (unsigned i = 0; i < range.most && left_count > 0; i++) {
        uint64_t pick = stream_below(stream, left_count);

        set[left[pick]] = 1;
        left[pick] = left[--left_count];
    }
}

void
resolve_guests(const ResolveView *view, uint8_t *set)
{
    for (NodeId id = view->scenario->node_count + 1; id <= view->host_count;
         id++) {
        set[id] |= set[scenario_machine(view->scenario, id)];
    }
}
