/* SPDX-License-Identifier: Apache-2.0 */
/* The links that a host has used. */
#include "sim/engine/cell_private.h"
#include "sim/engine/tcp_private.h"
#include "sim/scenario/scenario_networks.h"
#include "sim/util/streams.h"

/* A trim is due after so many new links, and a quarter of the old ones. */
#define TRIM_AFTER 4u
/* A link that has been busy for so long may be the busiest part of the run. */
#define NOTABLE_USAGE (50 * SIM_MS)

static void draw(const Cell *cell, uint64_t owner, CellLink *link);
static bool is_local(const Cell *cell, NodeId peer);

SimTime
cell_link_delay(const Cell *cell, NodeId from, NodeId to)
{
    const NetemConfig *config = ways_between(cell->world->ways, from, to);

    return MAX(cell->world->scenario->floor,
               config != NULL ? config->distance + config->delay : 0);
}

static inline CellLink **
slot_of(const CellLinks *links, NodeId peer)
{
    unsigned at = peer & links->mask;

    while (links->slots[at] != NULL && RARE(links->slots[at]->peer != peer)) {
        at = (at + 1) & links->mask;
    }
    return &links->slots[at];
}

/* Moves the links into a table with room for @count. */
static void
resize(CellLinks *links, unsigned count)
{
    g_autofree CellLink **old = links->slots;
    unsigned old_size = old != NULL ? links->mask + 1 : 0;

    links->mask = (1u << g_bit_storage(2 * count)) - 1;
    links->slots = g_new0(CellLink *, links->mask + 1);
    for (unsigned i = 0; i < old_size; i++) {
        if (old[i] != NULL) {
            *slot_of(links, old[i]->peer) = old[i];
        }
    }
}

static bool
is_large(const Cell *cell)
{
    return cell->world->scenario->node_count > CELL_LINKS_SMALL;
}

void
cell_links_init(Cell *cell)
{
    /* In a small run, the links are in the order of their peers. */
    resize(&cell->links,
           is_large(cell) ? 0 : MIN(cell->world->host_count, 64) / 2 + 1);
    cell->links.limit = is_large(cell) ? TRIM_AFTER : UINT_MAX;
}

static CellLink *
make(const NetemConfig *config)
{
    CellLink *link = g_new0(CellLink, 1);

    link_init(&link->link, config);
    link->link.header_size = LINK_HEADER_SIZE;
    return link;
}

COLD static CellLink *
add(Cell *cell, NodeId peer)
{
    const NetemConfig *config = ways_between(cell->world->ways, cell->id, peer);
    CellLinks *links = &cell->links;
    CellLink *link;

    if (config == NULL) {
        return NULL;
    }
    if (2 * ++links->count > links->mask) {
        resize(links, links->count);
    }
    links->crowded = links->count > links->limit;
    link = *slot_of(links, peer) = make(config);
    link->peer = peer;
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

CellLink *
cell_link_find(const Cell *cell, NodeId peer)
{
    return *slot_of(&cell->links, peer);
}

CellLink *
cell_link(Cell *cell, NodeId peer)
{
    return cell_link_find(cell, peer) ?: add(cell, peer);
}

/* Returns true if the fate of a packet depends on earlier ones, apart from a
 * queue. */
static bool
remembers(const NetemConfig *config)
{
    return config->loss.model > LOSS_MODEL_RANDOM || config->gap > 1 ||
           (config->loss.correlation | config->delay_correlation |
            config->duplicate_correlation | config->corrupt_correlation |
            config->reorder_correlation) != 0;
}

/* Returns NULL if a datagram of @size to @peer needs a link of its own. */
static CellLink *
common_link(Cell *cell, NodeId peer, size_t size, bool as_live)
{
    const NetemConfig *config = ways_between(cell->world->ways, cell->id, peer);
    GSList *at = cell->links.common;
    CellLink *link;

    if (config == NULL || config->rate != 0 || remembers(config) ||
        size > LINK_SEGMENT_SIZE || cell->uplink.rate != 0 ||
        (as_live && (cell_link_is_rough(config) ||
                     cell_downlink_rate(cell->world->scenario, peer) != 0)) ||
        partition_check(cell->world->partition, cell->id, peer) !=
            PARTITION_OPEN ||
        ways_check(cell->world->ways, cell->id, peer) != PARTITION_OPEN) {
        return NULL;
    }
    while (at != NULL && ((CellLink *)at->data)->link.config != config) {
        at = at->next;
    }
    if (RARE(at == NULL)) {
        link = make(config);
        draw(cell, (uint64_t)g_slist_length(cell->links.common) << 24, link);
        at = cell->links.common = g_slist_prepend(cell->links.common, link);
    }
    link = at->data;
    link->checked = partition_version(cell->world->partition);
    return link;
}

CellLink *
cell_link_for_datagram(Cell *cell, NodeId peer, size_t size, bool as_live)
{
    CellLink *link = cell_link_find(cell, peer);

    if (link == NULL && is_large(cell)) {
        link = common_link(cell, peer, size, as_live);
    }
    return link ?: add(cell, peer);
}

static void
link_free(void *data)
{
    CellLink *link = data;

    link_clear(&link->link);
    g_free(link);
}

static void
retire(Cell *cell, CellLink *link)
{
    cell->links.gone = cell->links.gone ?: g_new0(Rates, 1);
    link_rates(&link->link, cell->links.gone);
    link_free(link);
}

/* A link stays while it has a state, or sends packets between two trims. */
static bool
is_idle(Cell *cell, CellLink *link)
{
    bool rests = link->packets_at_trim == link->link.packet_count;

    link->packets_at_trim = link->link.packet_count;
    if (link->dial != NULL) {
        (void)tcp_dial_waits(cell, link);
    }
    return rests && link->dial == NULL && link->link.busy_until <= cell->now &&
           link->link.usage.busy_ns < NOTABLE_USAGE &&
           !remembers(link->link.config);
}

void
cell_links_trim(Cell *cell)
{
    CellLinks *links = &cell->links;

    for (unsigned i = cell->streams->len; i-- > 0;) {
        StreamEnd *end = cell->streams->pdata[i];
        CellLink *link = cell_link_find(cell, link_peer(end->link));

        if (link != NULL && link->packets_at_trim == link->link.packet_count &&
            tcp_datagram_is_idle(cell, end)) {
            tcp_drop(cell, end);
        } else if (link != NULL && !tcp_datagram_is_idle(cell, end)) {
            link->packets_at_trim = UINT64_MAX; /* it does not rest */
        }
    }
    for (unsigned i = 0; i <= links->mask; i++) {
        if (links->slots[i] != NULL && is_idle(cell, links->slots[i])) {
            retire(cell, g_steal_pointer(&links->slots[i]));
            links->count--;
        }
    }
    links->limit = links->count + links->count / 4 + TRIM_AFTER;
    links->crowded = false;
    links->trims++;
    resize(links, links->limit);
}

void
cell_links_rates(const Cell *cell, Rates *rates)
{
    const CellLink *link;

    for (unsigned at = 0; (link = cell_link_next(cell, &at)) != NULL;) {
        link_rates(&link->link, rates);
    }
    for (const GSList *at = cell->links.common; at != NULL; at = at->next) {
        link_rates(&((const CellLink *)at->data)->link, rates);
    }
    if (cell->links.gone != NULL) {
        rates_sum(rates, cell->links.gone);
    }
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
cell_link_next(const Cell *cell, unsigned *place)
{
    while (*place <= cell->links.mask) {
        CellLink *link = cell->links.slots[(*place)++];

        if (link != NULL) {
            return link;
        }
    }
    return NULL;
}

static void
retire_common(Cell *cell)
{
    for (GSList *at = cell->links.common; at != NULL; at = at->next) {
        retire(cell, at->data);
    }
    cell->links.trims += cell->links.common != NULL;
    g_clear_pointer(&cell->links.common, g_slist_free);
}

void
cell_links_changed(Cell *cell)
{
    CellLink *link;

    retire_common(cell);
    tcp_dial_update(cell);
    for (unsigned at = 0; (link = cell_link_next(cell, &at)) != NULL;) {
        NodeId peer = link->peer;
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

    retire_common(cell);
    for (unsigned at = 0; (link = cell_link_next(cell, &at)) != NULL;) {
        draw(cell, link->peer, link);
    }
}

static void
draw(const Cell *cell, uint64_t owner, CellLink *link)
{
    uint64_t seed = cell->world->seed ^ cell->world->salt;
    uint64_t peer = (uint64_t)cell->links.trims << 40 | owner;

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

    for (unsigned at = 0; (link = cell_link_next(cell, &at)) != NULL;) {
        link_free(link);
    }
    g_slist_free_full(cell->links.common, link_free);
    g_free(cell->links.slots);
    g_free(cell->links.gone);
    usage_clear(&cell->uplink.usage);
    usage_clear(&cell->downlink_usage);
    g_clear_pointer(&cell->downlink, cell_downlink_free);
}
