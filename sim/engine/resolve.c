/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the hosts that a selector means. */
#include "sim/engine/resolve.h"

#include <string.h>

/* A selector may have only one choice. */
#define REDRAWS_MAX 32u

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

static bool
has_term(const char *text, SelectorKind kind)
{
    Selector selector;
    bool found = selector_parse(text, NULL, &selector, NULL) &&
                 selector_has(&selector, kind);

    selector_clear(&selector);
    return found;
}

void
resolve_sides(const char *nodes_text, const char *peers_text,
              const ResolveView *view, Stream *stream, uint8_t *nodes,
              uint8_t *peers)
{
    bool swap = has_term(nodes_text, SELECTOR_REST);
    ResolveView second = *view;

    second.other = swap ? peers : nodes;
    resolve_selector(swap ? peers_text : nodes_text, view, stream,
                     swap ? peers : nodes);
    resolve_selector(swap ? nodes_text : peers_text, &second, stream,
                     swap ? nodes : peers);
    /* A draw of the same nodes on both sides would hit nobody. */
    for (unsigned i = 0; !swap && i < REDRAWS_MAX &&
                         memcmp(nodes, peers, view->host_count + 1) == 0 &&
                         (has_term(peers_text, SELECTOR_ONE) ||
                          has_term(peers_text, SELECTOR_RANDOM) ||
                          has_term(peers_text, SELECTOR_MINORITY) ||
                          has_term(peers_text, SELECTOR_MAJORITY));
         i++) {
        memset(peers, 0, view->host_count + 1);
        resolve_selector(peers_text, &second, stream, peers);
    }
}

bool
resolve_needs_leader(const LinkRule *rule)
{
    return has_term(rule->from, SELECTOR_LEADER) ||
           has_term(rule->from, SELECTOR_FOLLOWERS) ||
           has_term(rule->to, SELECTOR_LEADER) ||
           has_term(rule->to, SELECTOR_FOLLOWERS);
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
    g_autoptr(GArray) places =
        selector_places(term, view->scenario, set, view->unfit);

    if (places != NULL) {
        if (places->len == 0) {
            return;
        }
        term = &g_array_index(places, SelectorTerm,
                              stream_below(stream, places->len));
    }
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
    case SELECTOR_REST:
        return view->other == NULL || !view->other[id];
    default:
        return selector_place_has(term, view->scenario, id);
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

bool
resolve_names_client(const char *text, const Scenario *scenario, NodeId id)
{
    Selector selector;
    bool found = false;

    g_assert(id == 0 || id > scenario->node_count);
    if (text == NULL || !selector_parse(text, scenario, &selector, NULL)) {
        return false;
    }
    for (unsigned i = 0; i < selector.count; i++) {
        SelectorRange range = selector_range(&selector.terms[i], scenario);

        found |=
            range.first > scenario->node_count &&
            (id == 0 || (id >= range.first && id < range.first + range.count));
    }
    selector_clear(&selector);
    return found;
}

void
resolve_guests(const ResolveView *view, uint8_t *set)
{
    for (NodeId id = view->scenario->node_count + 1; id <= view->host_count;
         id++) {
        set[id] |= set[scenario_machine(view->scenario, id)];
    }
}
