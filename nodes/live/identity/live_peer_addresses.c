/* SPDX-License-Identifier: Apache-2.0 */
/* Learns, stores and passes on the addresses of nodes. */
#include "nodes/live/identity/live_peer_addresses.h"

#include <string.h>

#include "nodes/live/util/live_text_file.h"
#include "nodes/live/util/live_log.h"

/* The nodes of a file or a note. */
typedef struct List {
    unsigned count;
    NodeSet witnesses;
    LiveAddress addresses[NODE_SET_MAX + 1];
} List;

static char *
line_start(NodeId id, bool witness)
{
    return g_strdup_printf("%u %s ", id, witness ? "witness" : "node");
}

static void
print(GString *out, unsigned count, const LiveAddress *addresses,
      const NodeSet *witnesses)
{
    for (NodeId id = 1; id <= MIN(count, NODE_SET_MAX); id++) {
        g_autofree char *start = line_start(id, node_set_has(witnesses, id));

        g_string_append_printf(out, "%s%s\n", start, addresses[id].text);
    }
}

/* Returns NULL if @text is malformed. The caller frees the result. */
static List *
parse(const char *text)
{
    g_auto(GStrv) lines = g_strsplit(text, "\n", -1);
    g_autofree List *list = g_new0(List, 1);

    for (char **line = lines; *line != NULL && **line != '\0'; line++) {
        NodeId id = ++list->count;
        bool witness =
            g_str_has_prefix(*line + strcspn(*line, " "), " witness");
        g_autofree char *start = line_start(id, witness);

        if (id > NODE_SET_MAX || !g_str_has_prefix(*line, start) ||
            !live_address_parse(&list->addresses[id], *line + strlen(start),
                                NULL)) {
            return NULL;
        }
        if (witness) {
            node_set_add(&list->witnesses, id);
        }
    }
    return g_steal_pointer(&list);
}

/* Takes the addresses of the nodes up to @count that have no peer line yet. */
static void
take(LivePeers *peers, unsigned count, const LiveAddress *addresses,
     const NodeSet *witnesses)
{
    LiveConfig *config = peers->config;

    for (NodeId id = peers->line_count + 1; id <= count; id++) {
        if (strcmp(config->peers[id].text, addresses[id].text) != 0) {
            config->peers[id] = addresses[id];
            live_log("node %u is at %s", id, addresses[id].text);
        }
        if (id > config->node_count) {
            config->founders = live_config_founders(config);
            config->node_count = peers->shown.node_count = id;
            if (node_set_has(witnesses, id)) {
                node_set_add(&config->witnesses, id);
                peers->nodes[id].witness = true;
            }
        }
    }
}

/* Takes a @list, with the witnesses that the configuration need not name. */
static void
take_list(LivePeers *peers, const List *list)
{
    LiveConfig *config = peers->config;

    take(peers, list->count, list->addresses, &list->witnesses);
    for (NodeId id = live_config_founders(config) + 1; id <= list->count;
         id++) {
        if (id != config->self && node_set_has(&list->witnesses, id)) {
            node_set_add(&config->witnesses, id);
            peers->nodes[id].witness = true;
        }
    }
}

static char *
file_path(const LivePeers *peers)
{
    return g_build_filename(peers->config->data, "ADDRESSES", NULL);
}

bool
live_peers_load(LivePeers *peers, GError **error)
{
    g_autofree char *path = file_path(peers);
    g_autofree char *text = NULL;
    g_autofree List *list = NULL;

    if (!g_file_test(path, G_FILE_TEST_EXISTS)) {
        return true; /* live_disk_open() reports a folder that is unusable */
    }
    text = live_lines_load(path, false, error);
    if (text == NULL) {
        return false;
    }
    list = parse(text);
    if (list == NULL) {
        g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_INVAL,
                    "%s was damaged or cut; see LOST DATA in seedbed-node(1)",
                    path);
        return false;
    }
    take_list(peers, list);
    return true;
}

unsigned
live_peers_take_lines(LivePeers *peers, const LiveConfig *fresh)
{
    unsigned before = peers->line_count;

    /* New nodes could not reach a node that has no socket for peers. */
    if (peers->config->listen_peer_count > 0 && fresh->node_count > before &&
        fresh->node_count <= NODE_SET_MAX) {
        take(peers, fresh->node_count, fresh->peers, &fresh->witnesses);
        peers->line_count = fresh->node_count;
    }
    return peers->line_count - before;
}

GString *
live_peers_note(const LivePeers *peers)
{
    const LiveConfig *config = peers->config;
    GString *note = g_string_new(peers->clients[config->self].preferred.text);

    g_string_append_c(note, '\n');
    print(note, config->node_count, config->peers, &config->witnesses);
    g_string_append_printf(note, "\n%s\n", peers->clients[config->self].all);
    return note;
}

bool
live_peers_agree(const LiveConfig *config, NodeId newcomer, NodeId id,
                 const NodeSet *witnesses)
{
    bool here = node_set_has(&config->witnesses, id);
    bool there = node_set_has(witnesses, id);

    return here == there || (newcomer != 0 && id != newcomer &&
                             id > live_config_founders(config) &&
                             (newcomer == config->self ? there : here));
}

/* Corrects and completes the @list of node @from by the known nodes. Returns
 * false if they disagree about a witness. */
static bool
merge(const LivePeers *peers, NodeId from, NodeId newcomer, List *list)
{
    const LiveConfig *config = peers->config;

    for (NodeId id = 1; id <= config->node_count; id++) {
        bool witness = peers->nodes[id].witness;

        if (id <= list->count &&
            !live_peers_agree(config, newcomer, id, &list->witnesses)) {
            return false;
        }
        if (witness) {
            node_set_add(&list->witnesses, id);
        }
        if (id != from || id <= peers->line_count) {
            list->addresses[id] = config->peers[id];
        }
    }
    list->count = MAX(list->count, config->node_count);
    return true;
}

static bool
store(const LivePeers *peers, const List *list)
{
    g_autofree char *path = file_path(peers);
    g_autoptr(GString) text = g_string_new(NULL);

    print(text, list->count, list->addresses, &list->witnesses);
    return live_lines_try_store(path, false, text, NULL);
}

/* Reads the @first line of a note, and the end of its @rest. */
static void
take_client_addresses(LivePeers *peers, NodeId from, const char *first,
                      const char *rest)
{
    LiveClientAddresses *known = &peers->clients[from];
    const char *gap = strstr(rest, "\n\n");

    g_strlcpy(known->all, gap != NULL ? gap + 2 : "", sizeof known->all);
    known->all[strcspn(known->all, "\n")] = '\0';
    peers->nodes[from].client_addresses =
        known->all[0] != '\0' ? known->all : NULL;
    peers->nodes[from].client_address =
        live_address_parse(&known->preferred, first, NULL)
            ? known->preferred.text
            : NULL;
}

LiveFolderVerdict
live_peers_learn(LivePeers *peers, NodeId from, NodeId newcomer,
                 const char *note)
{
    g_auto(GStrv) parts = g_strsplit(note, "\n", 2);
    g_autofree List *list = g_strv_length(parts) == 2 ? parse(parts[1]) : NULL;

    if (peers->config->node_count > NODE_SET_MAX) {
        return LIVE_FOLDER_GOOD; /* such a cluster cannot grow */
    }
    if (list == NULL || from > list->count) {
        return LIVE_FOLDER_BAD_NOTE;
    }
    if (!merge(peers, from, newcomer, list)) {
        return LIVE_FOLDER_OTHER_WITNESSES;
    }
    if ((list->count > peers->line_count ||
         memcmp(&list->witnesses, &peers->config->witnesses, sizeof(NodeSet)) !=
             0) &&
        !store(peers, list)) {
        return LIVE_FOLDER_NOT_STORED;
    }
    take_list(peers, list);
    take_client_addresses(peers, from, parts[0], parts[1]);
    return LIVE_FOLDER_GOOD;
}

/* Chooses the first address of each kind that suits the clients of others. */
static void
choose_client_addresses(const LiveConfig *config, LiveClientAddresses *own)
{
    g_autoptr(GString) all = g_string_new(NULL);

    for (unsigned i = 0; i < config->listen_client_count; i++) {
        LiveAddress address;
        char kind[sizeof ",tcp"];

        if (!live_address_for_others(&address, &config->listen_clients[i],
                                     &config->peers[config->self])) {
            continue;
        }
        /* A plain address is preferred, because older tools have no TLS. */
        if (own->preferred.text[0] == '\0' ||
            (own->preferred.tls && !address.tls)) {
            own->preferred = address;
        }
        g_snprintf(kind, sizeof kind, ",%.3s", address.text);
        if (strstr(all->str, kind) == NULL &&
            strchr(address.text, ',') == NULL) {
            g_string_append_printf(all, ",%s", address.text);
        }
    }
    g_strlcpy(own->all, all->len > 0 ? all->str + 1 : "", sizeof own->all);
}

void
live_peers_init(LivePeers *peers, LiveConfig *config)
{
    unsigned size = live_config_capacity(config->node_count) + 1;
    const LiveAddress *lines = config->peers;

    peers->config = config;
    peers->line_count = config->node_count;
    peers->nodes = g_new0(NodePeer, size);
    peers->clients = g_new0(LiveClientAddresses, size);
    peers->shown =
        (NodePeers){.node_count = config->node_count, .nodes = peers->nodes};
    config->peers = g_new0(LiveAddress, size);
    for (NodeId id = 1; id <= config->node_count; id++) {
        config->peers[id] = lines[id];
        peers->nodes[id].witness = node_set_has(&config->witnesses, id);
    }
    choose_client_addresses(config, &peers->clients[config->self]);
}

void
live_peers_clear(LivePeers *peers)
{
    g_free(peers->config->peers);
    g_free(peers->nodes);
    g_free(peers->clients);
}
