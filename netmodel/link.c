/* SPDX-License-Identifier: Apache-2.0 */
/* What a link does to a packet, step by step, in netem's order. */
#include "netmodel/link.h"

#include <string.h>

/* Each packet has 2^DRAWS_SHIFT random numbers in each stream. */
#define DRAWS_SHIFT 16
/* The largest packet in bytes. Products with it fit into 64 bits. */
#define PACKET_MAX ((size_t)1 << 30)

/* The packets that are not sent yet, in the order of leaving: a ring buffer. */
typedef struct LinkQueue {
    uint32_t capacity; /* a power of two */
    uint32_t head;
    uint32_t count;
    uint64_t bytes;
    struct {
        SimTime gone; /* when its last bit has been sent */
        uint64_t bytes;
    } items[];
} LinkQueue;

static void settle(const Link *link, Rates *rates);
static void begin_account(Link *link);
static uint8_t chain_state(const Link *link, RatesKind kind);
static inline void count(Link *link, RatesKind kind, bool hit);
static uint64_t draw(const Stream *stream, uint64_t index);
static bool event(Chance chance, Chance correlation, bool *last, uint64_t word);
static bool duplicate(Link *link, const LinkStreams *streams, uint64_t first);
static bool lose(Link *link, const LinkStreams *streams, uint64_t first,
                 Fate *fate);
static void corrupt(FateCopy *copy, size_t bytes, uint64_t word, Fate *fate);
static bool overtakes(Link *link, const LinkStreams *streams, uint64_t first);
static bool queue_admits(Link *link, SimTime now, size_t bytes, Fate *fate);
static void queue_drain(LinkQueue *queue, SimTime now);
static void queue_push(Link *link, SimTime gone, size_t bytes);
static SimTime wire_time(const Link *link, uint64_t rate, size_t bytes,
                         size_t packets);
static void use_uplink(Link *link, SimTime now, size_t bytes, size_t packets);
static SimTime transmit(Link *link, SimTime now, size_t bytes, size_t packets,
                        bool first_out, Fate *fate);
static SimTime delay_of(const NetemConfig *config, const Stream *stream,
                        uint64_t index, uint32_t *last);
static void send_copy(Link *link, SimTime now, size_t bytes, SimTime delay,
                      bool overtaking, Fate *fate);
static void send_second(Link *link, SimTime now, size_t bytes,
                        const LinkStreams *streams, uint64_t first, Fate *fate);

static inline SimTime
draw_delay(Link *link, const LinkStreams *streams, uint64_t index)
{
    SimTime delay =
        delay_of(link->config, &streams->delay, index, &link->delay_last);

    if (link->account.median != 0) {
        count(link, RATES_DELAY, delay > link->account.median);
    }
    return delay;
}

void
link_send(Link *link, SimTime now, size_t bytes, const LinkStreams *streams,
          Fate *fate)
{
    const NetemConfig *config = link->config;
    uint64_t first = link->packet_count++ << DRAWS_SHIFT;
    unsigned copies = 1;

    g_assert(bytes <= PACKET_MAX);
    memset(fate, 0, sizeof *fate);
    fate->fragments = 1;
    if (config->mtu != 0 && bytes > config->mtu) {
        fate->fragments = (unsigned)((bytes + config->mtu - 1) / config->mtu);
        g_assert(fate->fragments < 1u << DRAWS_SHIFT);
        if (config->mtu_drop) {
            fate->drop = FATE_MTU;
            fate->mattered = NETEM_MTU;
            return;
        }
    }
    if (link->uplink != NULL) {
        if (link->uplink->busy_until >
            now + NETEM_LIMIT_DEFAULT * wire_time(link, link->uplink->rate,
                                                  LINK_SEGMENT_SIZE, 1)) {
            fate->drop = FATE_QUEUE_FULL;
            return;
        }
        use_uplink(link, now, bytes, link_packets(bytes));
    }
    /* Draw everything before any of it decides, even for a packet that will be
     * lost. So if the fate of one packet changes, the next one still has the
     * same correlations. */
    SimTime delay = draw_delay(link, streams, first);
    uint64_t damage = 0;
    bool damaged = false;

    for (unsigned i = 1; i < fate->fragments; i++) {
        SimTime own = draw_delay(link, streams, first + i);

        delay = MAX(delay, own);
    }
    if (config->words & NETEM_CORRUPT) {
        damage = draw(&streams->corrupt, first);
        damaged = event(config->corrupt, config->corrupt_correlation,
                        &link->corrupt_last, damage);
        count(link, RATES_CORRUPT, damaged);
        damaged = damaged && bytes > 0;
    }
    if ((config->words & NETEM_DUPLICATE) && duplicate(link, streams, first)) {
        fate->mattered |= NETEM_DUPLICATE;
        copies++;
    }
    if ((config->words & NETEM_LOSS) && lose(link, streams, first, fate)) {
        fate->mattered |= NETEM_LOSS;
        copies--;
        if (copies == 0) {
            fate->drop = FATE_LOSS;
            return;
        }
    }
    if (config->rate != 0 && !queue_admits(link, now, bytes, fate)) {
        fate->drop = FATE_QUEUE_FULL;
        return;
    }
    bool overtaking =
        (config->words & NETEM_REORDER) && overtakes(link, streams, first);

    send_copy(link, now, bytes, delay, overtaking, fate);
    if (damaged) {
        corrupt(&fate->copies[0], bytes, damage, fate);
    }
    if (copies == 2) {
        send_second(link, now, bytes, streams, first, fate);
    }
}

/* Decides which segments of @burst are lost. Returns how many arrive, and takes
 * the others from *@bytes. TCP discards duplicates. */
static unsigned
judge_segments(Link *link, LinkBurst *burst, const LinkStreams *streams,
               uint64_t first, size_t *bytes, Fate *fate)
{
    const NetemConfig *config = link->config;
    unsigned arriving = burst->count;

    for (unsigned i = 0; i < burst->count; i++) {
        uint32_t size =
            link_burst_offset(burst, i + 1) - link_burst_offset(burst, i);
        uint32_t causes =
            config->mtu_drop && size + LINK_IP_AND_TCP > config->mtu ? NETEM_MTU
                                                                     : 0;

        if (config->words & NETEM_CORRUPT) {
            bool hit =
                event(config->corrupt, config->corrupt_correlation,
                      &link->corrupt_last, draw(&streams->corrupt, first + i));

            count(link, RATES_CORRUPT, hit);
            causes |= hit ? NETEM_CORRUPT : 0;
        }
        if ((config->words & NETEM_LOSS) &&
            lose(link, streams, first + i, fate)) {
            causes |= NETEM_LOSS;
        }
        if ((config->words & NETEM_DUPLICATE) &&
            duplicate(link, streams, first + i)) {
            fate->mattered |= NETEM_DUPLICATE;
        }
        if (causes != 0) {
            fate->mattered |= causes;
            fate->drop = causes & NETEM_MTU    ? FATE_MTU
                         : causes & NETEM_LOSS ? FATE_LOSS
                                               : FATE_CHECKSUM;
            burst->lost |= (uint64_t)1 << i;
            *bytes -= size;
            arriving--;
        }
    }
    if (config->mtu != 0 && !config->mtu_drop &&
        burst->size >= burst->segment_size && burst->size > 0) {
        fate->mattered |= NETEM_MTU;
    }
    return arriving;
}

void
link_send_burst(Link *link, SimTime now, LinkBurst *burst,
                const LinkStreams *streams, Fate *fate)
{
    const NetemConfig *config = link->config;
    uint64_t first = link->packet_count++ << DRAWS_SHIFT;
    unsigned arriving = burst->count;
    size_t bytes = burst->size;

    g_assert(burst->count <= LINK_BURST_MAX &&
             burst->count + burst->joined > 0);
    memset(fate, 0, sizeof *fate);
    fate->fragments = 1;
    burst->lost = 0;
    if (burst->count > 0 || link->burst_delay == SIM_NEVER) {
        bool varies = config->jitter != 0 || (config->words & NETEM_REORDER);
        unsigned draws = varies ? MAX(burst->count, 1) : 1;

        link->burst_delay = 0;
        for (unsigned i = 0; i < draws; i++) {
            SimTime own = draw_delay(link, streams, first + i);

            if ((config->words & NETEM_REORDER) &&
                overtakes(link, streams, first + i)) {
                fate->mattered |= own != 0 ? NETEM_REORDER : 0;
                own = 0;
            }
            link->burst_delay = MAX(link->burst_delay, own);
        }
    }
    if (config->words &
        (NETEM_LOSS | NETEM_CORRUPT | NETEM_DUPLICATE | NETEM_MTU)) {
        arriving = judge_segments(link, burst, streams, first, &bytes, fate);
    }
    if (link->uplink != NULL) {
        use_uplink(link, now, burst->size, burst->count);
    }
    if (link->queue != NULL) {
        queue_drain(link->queue, now);
    }
    burst->left_at = transmit(link, now, bytes, arriving, false, fate);
    if (arriving + bytes > 0) {
        fate->copy_count = 1;
        fate->copies[0].at =
            burst->left_at + config->distance + link->burst_delay;
        fate->mattered |= link->burst_delay != 0 ? NETEM_DELAY : 0;
    }
}

void
link_refuse(Link *link, FateDrop drop, Fate *fate)
{
    g_assert(drop == FATE_PARTITION || drop == FATE_NO_LINK ||
             drop == FATE_NODE_DOWN);

    link->packet_count++;
    memset(fate, 0, sizeof *fate);
    fate->drop = drop;
    fate->fragments = 1;
}

void
link_configure(Link *link, const NetemConfig *config)
{
    if (link->account.earlier == NULL) {
        link->account.earlier = g_new0(Rates, 1);
    }
    settle(link, link->account.earlier);
    link->config = config;
    begin_account(link);
}

void
link_rates(const Link *link, Rates *rates)
{
    if (link->account.earlier != NULL) {
        rates_sum(rates, link->account.earlier);
    }
    settle(link, rates);
}

/* Adds what was counted under the current configuration to @rates. */
static void
settle(const Link *link, Rates *rates)
{
    const LinkAccount *account = &link->account;

    for (unsigned i = 0; i < RATES_COUNT; i++) {
        if (account->trials[i] > 0) {
            RatesLaw law = rates_law(link->config, (RatesKind)i);

            rates_add(&rates->of[i], &law, account->trials[i], account->hits[i],
                      account->began[i], chain_state(link, (RatesKind)i));
        }
    }
}

static void
begin_account(Link *link)
{
    LinkAccount *account = &link->account;

    link->burst_delay = SIM_NEVER;
    account->median = rates_median(link->config);
    for (unsigned i = 0; i < RATES_COUNT; i++) {
        account->trials[i] = account->hits[i] = 0;
        account->began[i] = chain_state(link, (RatesKind)i);
    }
}

/* Returns the state of the Markov chain for @kind now. If the loss
 * model is another one than before, it is at its beginning. */
static uint8_t
chain_state(const Link *link, RatesKind kind)
{
    switch (kind) {
    case RATES_LOSS:
        return link->loss.model == link->config->loss.model
                   ? (uint8_t)link->loss.state
                   : 0;
    case RATES_DUPLICATE:
        return link->duplicate_last;
    case RATES_CORRUPT:
        return link->corrupt_last;
    case RATES_REORDER:
        return link->reorder_last;
    default:
        return 0;
    }
}

static inline void
count(Link *link, RatesKind kind, bool hit)
{
    link->account.trials[kind]++;
    link->account.hits[kind] += hit;
}

static uint64_t
draw(const Stream *stream, uint64_t index)
{
    Stream at = {stream->key, index};

    return stream_u64(&at);
}

/* Decides by the high half of @word whether a correlated event happens. */
static bool
event(Chance chance, Chance correlation, bool *last, uint64_t word)
{
    if (correlation != 0) {
        chance = chance_after(chance, correlation, *last);
    }
    *last = chance_hit(chance, (uint32_t)(word >> 32));
    return *last;
}

static bool
duplicate(Link *link, const LinkStreams *streams, uint64_t first)
{
    bool hit =
        event(link->config->duplicate, link->config->duplicate_correlation,
              &link->duplicate_last, draw(&streams->duplicate, first));

    count(link, RATES_DUPLICATE, hit);
    return hit;
}

/* Judges every fragment, even after one was lost: the network does not know
 * which fragments belong together. */
static bool
lose(Link *link, const LinkStreams *streams, uint64_t first, Fate *fate)
{
    bool first_lost = false, any_lost = false;

    for (unsigned i = 0; i < fate->fragments; i++) {
        bool lost = loss_draw(&link->config->loss, &link->loss,
                              draw(&streams->loss, first + i)) != LOSS_KEPT;

        count(link, RATES_LOSS, lost);
        first_lost |= i == 0 && lost;
        any_lost |= lost;
    }
    if (any_lost && !first_lost) {
        fate->mattered |= NETEM_MTU; /* without fragments the packet would have
                                      * arrived */
    }
    return any_lost;
}

/* Flips a bit. The low half of @word chooses it; its high half has decided that
 * there is damage. */
static void
corrupt(FateCopy *copy, size_t bytes, uint64_t word, Fate *fate)
{
    copy->corrupt = true;
    copy->bit = dice_below(word << 32, (uint64_t)bytes * 8);
    fate->mattered |= NETEM_CORRUPT;
}

/* Decides whether a packet is reordered. As `gap` says in netem, that is
 * possible only after at least gap - 1 packets that were not. */
static bool
overtakes(Link *link, const LinkStreams *streams, uint64_t first)
{
    const NetemConfig *config = link->config;

    if (link->reorder_count + 1 >= config->gap) {
        bool hit = event(config->reorder, config->reorder_correlation,
                         &link->reorder_last, draw(&streams->reorder, first));

        count(link, RATES_REORDER, hit);
        if (hit) {
            link->reorder_count = 0;
            return true;
        }
    }
    if (link->reorder_count < NETEM_LIMIT_MAX) {
        link->reorder_count++;
    }
    return false;
}

/* Returns true if the packet may join the queue. An empty queue has room for
 * any packet. */
static bool
queue_admits(Link *link, SimTime now, size_t bytes, Fate *fate)
{
    const NetemConfig *config = link->config;
    LinkQueue *queue = link->queue;

    if (queue == NULL) {
        return true;
    }
    queue_drain(queue, now);
    if (queue->count >= config->limit) {
        fate->mattered |= NETEM_LIMIT;
        return false;
    }
    if (config->limit_bytes != 0 && queue->count > 0 &&
        queue->bytes + bytes > config->limit_bytes) {
        fate->mattered |= NETEM_LIMIT_BYTES;
        return false;
    }
    return true;
}

static void
queue_drain(LinkQueue *queue, SimTime now)
{
    while (queue->count > 0 && queue->items[queue->head].gone <= now) {
        queue->bytes -= queue->items[queue->head].bytes;
        queue->head = (queue->head + 1) & (queue->capacity - 1);
        queue->count--;
    }
}

static void
queue_push(Link *link, SimTime gone, size_t bytes)
{
    LinkQueue *queue = link->queue;

    if (queue == NULL || queue->count == queue->capacity) {
        uint32_t capacity = queue == NULL ? 16 : 2 * queue->capacity;
        LinkQueue *larger =
            g_malloc0(sizeof *larger + capacity * sizeof larger->items[0]);

        larger->capacity = capacity;
        for (uint32_t i = 0; queue != NULL && i < queue->count; i++) {
            larger->items[i] =
                queue->items[(queue->head + i) & (queue->capacity - 1)];
        }
        if (queue != NULL) {
            larger->count = queue->count;
            larger->bytes = queue->bytes;
        }
        g_free(queue);
        link->queue = queue = larger;
    }
    uint32_t slot = (queue->head + queue->count) & (queue->capacity - 1);

    queue->items[slot].gone = gone;
    queue->items[slot].bytes = bytes;
    queue->count++;
    queue->bytes += bytes;
}

static SimTime
wire_time(const Link *link, uint64_t rate, size_t bytes, size_t packets)
{
    return ((bytes + packets * link->header_size) * 8 * SIM_S + rate - 1) /
           rate;
}

static void
use_uplink(Link *link, SimTime now, size_t bytes, size_t packets)
{
    LinkUplink *uplink = link->uplink;
    SimTime start = MAX(now, uplink->busy_until);

    uplink->busy_until = start + wire_time(link, uplink->rate, bytes, packets);
    usage_add(&uplink->usage, start, uplink->busy_until);
}

/* Returns when the last bit of the packet has been sent. That is after the
 * packets in the queue. If @first_out, the packet goes before them, and they
 * leave later by that time. Of link and uplink, the slower one decides. */
static SimTime
transmit(Link *link, SimTime now, size_t bytes, size_t packets, bool first_out,
         Fate *fate)
{
    uint64_t rate = link->config->rate;
    SimTime soonest = link->uplink != NULL ? link->uplink->busy_until : now;

    if (rate == 0) {
        /* Packets left over from a time with a rate do not delay this one. */
        return soonest;
    }
    SimTime time = wire_time(link, rate, bytes, packets);
    SimTime start = MAX(now, link->busy_until);

    link->busy_until = start + time;
    usage_add(&link->usage, start, link->busy_until);
    queue_push(link, link->busy_until, bytes);
    if (time > 0 || start > now) {
        fate->mattered |= NETEM_RATE;
    }
    return MAX(soonest, first_out ? now + time : start + time);
}

static SimTime
delay_of(const NetemConfig *config, const Stream *stream, uint64_t index,
         uint32_t *last)
{
    Stream at = {stream->key, index};

    return config->words & NETEM_DELAY
               ? distribution_draw(config->distribution, &at, config->delay,
                                   config->jitter, config->delay_correlation,
                                   last)
               : 0;
}

static void
send_copy(Link *link, SimTime now, size_t bytes, SimTime delay, bool overtaking,
          Fate *fate)
{
    FateCopy *copy = &fate->copies[fate->copy_count++];
    bool waits = link->config->rate != 0 && link->busy_until > now;

    copy->at =
        transmit(link, now, bytes, link_packets(bytes), overtaking, fate);
    copy->at += link->config->distance;
    if (overtaking) {
        fate->reordered = true;
        if (waits || delay != 0) {
            fate->mattered |= NETEM_REORDER;
        }
        return;
    }
    copy->at += delay;
    if (delay != 0) {
        fate->mattered |= NETEM_DELAY;
    }
}

/* Sends the second copy. It draws from the stream for duplicates only and does
 * not touch correlations, so other packets are the same as without it. */
static void
send_second(Link *link, SimTime now, size_t bytes, const LinkStreams *streams,
            uint64_t first, Fate *fate)
{
    const NetemConfig *config = link->config;
    uint32_t last = link->delay_last;
    SimTime delay = delay_of(config, &streams->duplicate, first + 1, &last);
    uint64_t damage = draw(&streams->duplicate, first + 2);

    if (config->rate != 0 && !queue_admits(link, now, bytes, fate)) {
        return;
    }
    send_copy(link, now, bytes, delay, false, fate);
    if ((config->words & NETEM_CORRUPT) && bytes > 0 &&
        chance_hit(config->corrupt, (uint32_t)(damage >> 32))) {
        corrupt(&fate->copies[1], bytes, damage, fate);
    }
}

void
link_init(Link *link, const NetemConfig *config)
{
    memset(link, 0, sizeof *link);
    link->config = config;
    link->delay_last = DISTRIBUTION_MEDIAN;
    begin_account(link);
}

void
link_clear(Link *link)
{
    usage_clear(&link->usage);
    g_free(link->queue);
    link->queue = NULL;
    g_clear_pointer(&link->account.earlier, g_free);
}
