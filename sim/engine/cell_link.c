/* SPDX-License-Identifier: Apache-2.0 */
/* The links that a host has used. */
#include "sim/engine/cell_private.h"
#include "sim/engine/tcp.h"
#include "sim/scenario/scenario_networks.h"
#include "sim/util/streams.h"

static void draw(const Cell *cell, NodeId peer, CellLink *link);
static bool is_local(const Cell *cell, NodeId peer);

SimTime
cell_link_delay(const Cell *cell, NodeId from, NodeId to)
{
    const NetemConfig *config = ways_between(cell->world->ways, from, to);

    return MAX(cell->world->scenario->floor,
               config != NULL ? config->distance + config->delay : 0);
}

CellLink *
cell_link(Cell *cell, NodeId peer)
{
    CellLink ***block = &cell->links[peer / CELL_LINK_BLOCK];
    CellLink *link = *block != NULL ? (*block)[peer % CELL_LINK_BLOCK] : NULL;
    const NetemConfig *config;

    if (link != NULL) {
        return link;
    }
    config = ways_between(cell->world->ways, cell->id, peer);
    if (config == NULL) {
        return NULL;
    }
    if (*block == NULL) {
        *block = g_new0(CellLink *, CELL_LINK_BLOCK);
    }
    link = (*block)[peer % CELL_LINK_BLOCK] = g_new0(CellLink, 1);
    link_init(&link->link, config);
    link->link.header_size = LINK_HEADER_SIZE;
    if (cell->uplink.rate != 0 && cell_link_is_remote(cell, peer)) {
        link->link.uplink = &cell->uplink;
    }
    link->downlink = cell_downlink_rate(cell->world->scenario, peer);
    if (link->downlink != 0 && !cell_link_is_remote(cell, peer)) {
        link->downlink = 0;
    }
    link->delay_back = cell_link_delay(cell, peer, cell->id);
    link->back = ways_between(cell->world->ways, peer, cell->id);
    draw(cell, peer, link);
    return link;
}

/* No partition divides a network namespace. */
static bool
is_local(const Cell *cell, NodeId peer)
{
    const Scenario *scenario = cell->world->scenario;

    return scenario->expect.commands &&
           scenario_networks_owner(scenario, cell->id) ==
               scenario_networks_owner(scenario, peer);
}

bool
cell_link_is_remote(const Cell *cell, NodeId peer)
{
    return !is_local(cell, peer) &&
           scenario_machine(cell->world->scenario, peer) !=
               scenario_machine(cell->world->scenario, cell->id);
}

void
cell_drop_datagram(Cell *cell, const Event *event, const char *reason)
{
    Fact *fact = cell_fact(cell, FACT_DROP);

    fact->message = event->datagram.message;
    fact->link = link_datagram(event->flags);
    fact->channel = (Channel)event->datagram.channel;
    fact->bytes = slice_bytes(event->data);
    fact->text = reason;
    cell_scrap(cell, event->data);
}

PartitionVerdict
cell_link_check(const Cell *cell, NodeId peer, CellLink *link)
{
    const Partition *partition = cell->world->partition;

    if (RARE(link == NULL)) {
        return partition_check(partition, cell->id, peer);
    }
    if (RARE(link->checked != partition_version(partition))) {
        link->checked = partition_version(partition);
        link->verdict =
            is_local(cell, peer)
                ? PARTITION_OPEN
                : MAX(partition_check(partition, cell->id, peer),
                      ways_check(cell->world->ways, cell->id, peer));
    }
    return link->verdict;
}

bool
cell_link_cut_back(const Cell *cell, NodeId peer, CellLink *link)
{
    const Partition *partition = cell->world->partition;

    if (RARE(link->checked_back != partition_version(partition))) {
        link->checked_back = partition_version(partition);
        link->cut_back =
            !is_local(cell, peer) &&
            MAX(partition_check(partition, peer, cell->id),
                ways_check(cell->world->ways, peer, cell->id)) == PARTITION_CUT;
    }
    return link->cut_back;
}

bool
cell_link_loses(CellLink *link, const NetemConfig *config)
{
    uint64_t number;

    if (config == NULL || !(config->words & NETEM_LOSS)) {
        return false;
    }
    number = stream_u64(&link->unseen);
    return loss_draw(&config->loss, &link->unseen_loss, number) != LOSS_KEPT;
}

CellLink *
cell_link_next(const Cell *cell, NodeId *peer)
{
    while (++*peer <= cell->world->host_count) {
        CellLink **block = cell->links[*peer / CELL_LINK_BLOCK];

        if (block == NULL) {
            *peer |= CELL_LINK_BLOCK - 1;
        } else if (block[*peer % CELL_LINK_BLOCK] != NULL) {
            return block[*peer % CELL_LINK_BLOCK];
        }
    }
    return NULL;
}

void
cell_links_changed(Cell *cell)
{
    CellLink *link;

    tcp_dial_update(cell);
    for (NodeId peer = 0; (link = cell_link_next(cell, &peer)) != NULL;) {
        const NetemConfig *config =
            ways_between(cell->world->ways, cell->id, peer);
        SimTime before = link->delay_back;

        link->delay_back = cell_link_delay(cell, peer, cell->id);
        if (link->delay_back < before && cell->only_link == 0) {
            tcp_burst_hasten(cell, peer, before);
        }
        link->back = ways_between(cell->world->ways, peer, cell->id);
        link->checked = link->checked_back = link->blamed = 0;
        if (config != link->link.config) {
            link_configure(&link->link, config);
        }
    }
}

void
cell_links_redraw(Cell *cell)
{
    CellLink *link;

    for (NodeId peer = 0; (link = cell_link_next(cell, &peer)) != NULL;) {
        draw(cell, peer, link);
    }
}

static void
draw(const Cell *cell, NodeId peer, CellLink *link)
{
    uint64_t seed = cell->world->seed ^ cell->world->salt;

    link->unseen = streams_make(seed, "link.unseen", cell->id, peer);
    link->streams = (LinkStreams){
        .delay = streams_make(seed, "link.delay", cell->id, peer),
        .loss = streams_make(seed, "link.loss", cell->id, peer),
        .duplicate = streams_make(seed, "link.duplicate", cell->id, peer),
        .corrupt = streams_make(seed, "link.corrupt", cell->id, peer),
        .reorder = streams_make(seed, "link.reorder", cell->id, peer),
    };
}

void
cell_links_free(Cell *cell)
{
    CellLink *link;

    for (NodeId peer = 0; (link = cell_link_next(cell, &peer)) != NULL;) {
        link_clear(&link->link);
        g_free(link);
    }
    for (unsigned i = 0; i < G_N_ELEMENTS(cell->links); i++) {
        g_free(cell->links[i]);
    }
    usage_clear(&cell->uplink.usage);
    usage_clear(&cell->downlink_usage);
    g_clear_pointer(&cell->downlink, cell_downlink_free);
}
