/* SPDX-License-Identifier: Apache-2.0 */
/* The addresses of a client, and which node is at each. */
#include "nodes/services/kv/tool/kv_route.h"

#include <string.h>

typedef struct Place {
    LiveAddress address;
    NodeId node;
    bool confirmed; /* the node said its number on the last connection */
    bool tried;     /* in this round */
} Place;

struct KvRoute {
    Place *places;
    unsigned count;
    unsigned current;
};

static void
add(KvRoute *route, const LiveAddress *address, NodeId node)
{
    route->places = g_renew(Place, route->places, route->count + 1);
    route->places[route->count++] = (Place){.address = *address, .node = node};
}

static bool
parse_plain(LiveAddress *address, const char *text, GError **error)
{
    if (g_str_has_prefix(text, "tls:")) {
        g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_INVAL,
                    "found '%s', but this tool does not speak TLS; use a tcp: "
                    "or unix: address of listen.clients",
                    text);
        return false;
    }
    return live_address_parse(address, text, error);
}

KvRoute *
kv_route_new(const char *addresses, GError **error)
{
    g_auto(GStrv) list = g_strsplit(addresses, ",", -1);
    KvRoute *route;

    if (list[0] == NULL) {
        g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_INVAL,
                    "found no address, expected ADDR[,ADDR...]");
        return NULL;
    }
    route = g_new0(KvRoute, 1);
    for (unsigned i = 0; list[i] != NULL; i++) {
        LiveAddress address;

        if (!parse_plain(&address, g_strstrip(list[i]), error)) {
            kv_route_free(route);
            return NULL;
        }
        add(route, &address, i + 1);
    }
    return route;
}

void
kv_route_free(KvRoute *route)
{
    if (route != NULL) {
        g_free(route->places);
        g_free(route);
    }
}

unsigned
kv_route_count(const KvRoute *route)
{
    return route->count;
}

void
kv_route_begin(KvRoute *route)
{
    for (unsigned i = 0; i < route->count; i++) {
        route->places[i].tried = false;
    }
}

const LiveAddress *
kv_route_dial(KvRoute *route)
{
    route->places[route->current].confirmed = false;
    return &route->places[route->current].address;
}

void
kv_route_answered(KvRoute *route, NodeId node)
{
    if (node != 0) {
        route->places[route->current].node = node;
        route->places[route->current].confirmed = true;
    }
}

NodeId
kv_route_node(const KvRoute *route)
{
    return route->places[route->current].node;
}

void
kv_route_learn(KvRoute *route, NodeId node, Slice text)
{
    g_autofree char *copy = g_strndup((const char *)text.data, text.size);
    LiveAddress address;

    if (node == 0 || copy == NULL || route->count >= NODE_ID_MAX ||
        !parse_plain(&address, copy, NULL)) {
        return;
    }
    for (unsigned i = 0; i < route->count; i++) {
        Place *place = &route->places[i];

        if (strcmp(place->address.text, address.text) == 0) {
            place->node = place->confirmed ? place->node : node;
            return;
        }
    }
    add(route, &address, node);
}

void
kv_route_next(KvRoute *route, NodeId hint)
{
    unsigned last = route->current;

    route->places[last].tried = true;
    for (unsigned i = 0; i < route->count; i++) {
        const Place *place = &route->places[i];

        /* A node that has refused in this round may lead by now. */
        if (place->node == hint &&
            (!place->tried ||
             (place->confirmed && hint != kv_route_node(route)))) {
            route->current = i;
            return;
        }
    }
    for (unsigned step = 1; step < route->count; step++) {
        route->current = (last + step) % route->count;
        if (!route->places[route->current].tried) {
            return;
        }
    }
    kv_route_begin(route);
    route->current = last + 1 < route->count ? last + 1 : 0;
}
