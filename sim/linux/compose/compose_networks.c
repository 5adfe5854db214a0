/* SPDX-License-Identifier: Apache-2.0 */
/* The reader of scenarios checks the ports and addresses. */
#include "sim/linux/compose/compose_networks.h"

#include <arpa/inet.h>
#include <string.h>

#include "sim/linux/compose/compose_keys.h"
#include "sim/scenario/scenario_addresses.h"

/* Appends a copy of @text to the list @key, unless it is there or NULL. */
static void
add_word(ComposeService *service, const char *key, const YamlNode *place,
         const char *text)
{
    if (text != NULL && text[0] != '\0' &&
        !compose_tree_has(compose_tree_get(service->group, key), text)) {
        compose_tree_put(service->compose,
                         compose_service_part(service, key, YAML_KIND_LIST),
                         NULL,
                         compose_tree_scalar(service->compose, place, text));
    }
}

static void
add_alias(ComposeService *service, const YamlNode *place, const char *text)
{
    if (g_strcmp0(text, compose_tree_text(service->group, "name")) != 0) {
        add_word(service, "aliases", place, text);
    }
}

/* Returns the network that network_mode of the service @node names, or NULL. */
static const char *
mode_of(const YamlNode *node)
{
    const char *mode = compose_tree_text(node, "network_mode") ?: "";

    return mode[0] == '\0' ? NULL : strcmp(mode, "default") ? mode : "bridge";
}

const char *
compose_networks_owner(const YamlNode *node)
{
    const char *mode = mode_of(node) ?: "";

    return g_str_has_prefix(mode, "service:") ? strchr(mode, ':') + 1 : NULL;
}

/* Returns the networks of the service by their keys; NULL with network_mode. */
static const YamlNode *
networks_of(const ComposeService *service)
{
    const YamlNode *own = compose_tree_get(service->node, "networks");

    return mode_of(service->node) != NULL ? NULL
           : own != NULL && own->count > 0
               ? own
               : compose_tree_yaml(service->compose, service->node,
                                   "{default: {}}");
}

static const YamlNode *
definition_of(const ComposeService *service, const char *key)
{
    return compose_tree_named(
        compose_tree_get(service->project->root, "networks"), key);
}

/* Returns the scenario's name for the network @key. Two keys with one `name`
 * are one network. */
static const char *
network_name(const ComposeService *service, const char *key)
{
    const char *name = compose_tree_text(definition_of(service, key), "name");

    if (name != NULL && name[0] != '\0') {
        return name;
    }
    return g_regex_match_simple("^(host|none|bridge)$", key, 0, 0)
               ? compose_tree_printf(service->compose, "%s_%s",
                                     service->project->name, key)
               : key;
}

/* Adds NAME.NETWORK, with Docker's name for @network, if DNS allows that. */
static void
add_full_name(ComposeService *service, const YamlNode *network,
              const char *name)
{
    const YamlNode *definition = definition_of(service, network->key);
    const char *full = compose_tree_printf(
        service->compose, "%s.%s", name ?: "",
        compose_tree_text(definition, "name")
            ?: g_strcmp0(compose_tree_text(definition, "external"), "true") == 0
               ? network->key
               : compose_tree_printf(service->compose, "%s_%s",
                                     service->project->name, network->key));

    if (scenario_addresses_is_alias(full)) {
        add_alias(service, network,
                  networks_of(service)->count > 1
                      ? compose_tree_printf(service->compose, "%s@%s", full,
                                            network_name(service, network->key))
                      : full);
    }
}

/* Returns true if a service asks for the address @text. */
static bool
is_reserved(const ComposeService *service, const char *text)
{
    bool found = false;

    COMPOSE_EACH (other, service->services) {
        COMPOSE_EACH (network, compose_tree_get(other, "networks")) {
            found |= g_strcmp0(compose_tree_text(network, "ipv4_address"),
                               text) == 0;
        }
    }
    return found;
}

/* Gives each replica an address in the @subnet of the network @key, because a
 * server may allow only these. The services take them in their order. */
static void
add_subnet(ComposeService *service, const char *key, const YamlNode *subnet)
{
    ComposeService other = *service;
    struct in_addr first;
    g_auto(GStrv) parts =
        g_strsplit(compose_tree_text(subnet, "") ?: "", "/", 2);
    guint64 prefix;
    uint32_t at = 1; /* the gateway */

    /* Hosts have their first addresses in 10.0.0.0/16. */
    if (g_strv_length(parts) < 2 || inet_pton(AF_INET, parts[0], &first) != 1 ||
        g_str_has_prefix(parts[0], "10.0.0.") ||
        !g_ascii_string_to_unsigned(parts[1], 10, 1, 30, &prefix, NULL)) {
        return;
    }
    COMPOSE_EACH (node, service->services) {
        unsigned left = 0;

        other.node = node;
        COMPOSE_EACH (network, networks_of(&other)) {
            if (strcmp(network->key, key) == 0 &&
                !compose_tree_get(network, "ipv4_address")) {
                left = MIN(compose_service_count(service->compose, node),
                           NODE_ID_MAX);
            }
        }
        while (left > 0 && ++at < UINT32_MAX >> prefix) {
            char text[INET_ADDRSTRLEN];

            inet_ntop(AF_INET,
                      &(struct in_addr){htonl(ntohl(first.s_addr) + at)}, text,
                      sizeof text);
            if (is_reserved(service, text)) {
                continue;
            }
            left--;
            if (node == service->node) {
                add_word(service, "addresses", subnet,
                         compose_tree_printf(service->compose, "%s/%s", text,
                                             parts[1]));
            }
        }
    }
}

static void
add_networks(ComposeService *service)
{
    const YamlNode *networks = networks_of(service);
    bool divided = false;

    COMPOSE_EACH (other, service->services) {
        divided |= compose_tree_get(other, "networks") != NULL ||
                   g_strcmp0(mode_of(other), "bridge") == 0;
    }
    if (compose_networks_owner(service->node) == NULL) {
        add_word(service, "networks", service->node, mode_of(service->node));
    }
    COMPOSE_EACH (network, networks) {
        compose_keys_refuse(
            service->compose, "networks", definition_of(service, network->key),
            compose_tree_printf(service->compose, "networks.%s", network->key));
        COMPOSE_EACH (pool,
                      compose_tree_get(definition_of(service, network->key),
                                       "ipam.config")) {
            add_subnet(service, network->key, compose_tree_get(pool, "subnet"));
        }
    }
    COMPOSE_EACH (network, divided ? networks : NULL) {
        const char *name = network_name(service, network->key);

        add_word(service, "networks", network, name);
        COMPOSE_EACH (item, network) {
            if (g_regex_match_simple("^ipv._address$", item->key, 0, 0)) {
                add_word(service, "addresses", item, item->text);
            }
        }
        COMPOSE_EACH (alias, compose_tree_get(network, "aliases")) {
            add_alias(service, alias,
                      networks->count > 1 && alias->text[0] != '\0'
                          ? compose_tree_printf(service->compose, "%s@%s",
                                                alias->text, name)
                          : alias->text);
        }
    }
}

static void
add_names(ComposeService *service)
{
    const YamlNode *node = service->node;
    const YamlNode *hostname = compose_tree_get(node, "hostname");
    const char *numbered = compose_tree_printf(
        service->compose, "%s-%s-#", service->project->name, node->key);
    /* DNS has no longer labels. */
    const char *container = compose_tree_text(node, "container_name")
                                ?: strlen(numbered) <= 63 ? numbered
                                                          : NULL;
    size_t length = strlen(node->key);

    if (hostname != NULL && hostname->text[0] != '\0') {
        compose_tree_put(service->compose, service->group, "hostname",
                         hostname);
    }
    /* A reverse look-up gives the first alias. */
    COMPOSE_EACH (network, networks_of(service)) {
        add_full_name(service, network, container);
        add_full_name(service, network, node->key);
        COMPOSE_EACH (alias, compose_tree_get(network, "aliases")) {
            add_full_name(service, network, alias->text);
        }
    }
    add_alias(service, node, node->key);
    add_alias(service, node, container);
    COMPOSE_EACH (other, service->services) {
        COMPOSE_EACH (link, compose_tree_get(other, "links")) {
            if (g_str_has_prefix(link->text, node->key) &&
                link->text[length] == ':') {
                add_alias(service, link, link->text + length + 1);
            }
        }
    }
}

/* Docker publishes ports only through a network that is not internal. */
static bool
may_publish(const ComposeService *service)
{
    bool may = g_strcmp0(mode_of(service->node), "bridge") == 0;

    COMPOSE_EACH (network, networks_of(service)) {
        may |= !compose_tree_flag(definition_of(service, network->key),
                                  "internal", false);
    }
    return may;
}

/* Leaves out the ports that Docker chooses, since no program knows them. */
static void
add_ports(ComposeService *service)
{
    COMPOSE_EACH (port, compose_tree_get(service->node, "ports")) {
        const char *ip = compose_tree_text(port, "host_ip");
        const char *published = compose_tree_text(port, "published");
        const char *protocol = compose_tree_text(port, "protocol") ?: "";
        g_autoptr(GString) text = g_string_new(NULL);

        if (ip != NULL) {
            g_string_printf(text, "%s:", ip);
        }
        if (ip != NULL || published != NULL) {
            g_string_append_printf(text, "%s:", published ?: "");
        }
        /* With the short syntax, `target` has the whole text. */
        g_string_append_printf(text, "%s%s%s",
                               compose_tree_text(port, "target") ?: "",
                               protocol[0] != '\0' ? "/" : "", protocol);
        if (!g_regex_match_simple("^((.*:)?0?:)?[\\d-]+(/\\w+)?$|/sctp$",
                                  g_string_ascii_down(text)->str, G_REGEX_RAW,
                                  0)) {
            add_word(service, "ports", port, text->str);
        }
    }
}

/* The text of @place has addresses with commas between them. Unless @name is
 * given, it begins with the name and = or :. */
static void
add_host(ComposeService *service, const char *name, const YamlNode *place)
{
    char *text = compose_tree_printf(service->compose, "%s", place->text ?: "");

    name = name ?: strsep(&text, strchr(text, '=') != NULL ? "=" : ":");
    do {
        add_word(service, "hosts", place,
                 compose_tree_printf(service->compose, "%s=%s", name,
                                     strsep(&text, ",") ?: ""));
    } while (text != NULL);
}

static void
add_hosts(ComposeService *service)
{
    const YamlNode *hosts = compose_tree_get(service->node, "extra_hosts");

    if (hosts != NULL && hosts->kind == YAML_KIND_SCALAR) {
        add_host(service, NULL, hosts);
    }
    COMPOSE_EACH (host, hosts) {
        if (host->kind == YAML_KIND_SCALAR) {
            add_host(service, host->key, host);
        }
        COMPOSE_EACH (address, host) {
            add_host(service, host->key ?: address->key, address);
        }
    }
}

void
compose_networks_translate(ComposeService *service)
{
    g_assert(compose_tree_text(service->group, "name") != NULL);
    add_names(service);
    add_networks(service);
    if (may_publish(service)) {
        add_ports(service);
    }
    add_hosts(service);
}
