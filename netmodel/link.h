/* SPDX-License-Identifier: Apache-2.0 */
/* One link in one direction: what it remembers between packets, and what it
 * does to the next one. The steps are in netem's order: duplicate, lose,
 * corrupt, check the queue limit, reorder or delay, and apply the rate.
 *
 * Packet number n draws at fixed places of the link's random streams, from n x
 * 2^16 on. So whatever happens to one packet never changes the random numbers
 * of another one. For example, all delays stay the same if duplicates are
 * switched on for a while. */
#ifndef SEEDBED_LINK_H
#define SEEDBED_LINK_H

#include "netmodel/fate.h"
#include "netmodel/loss.h"
#include "netmodel/netem.h"
#include "netmodel/rates.h"
#include "netmodel/usage.h"
#include "nodes/node.h"

/* One random stream for each purpose. Only the keys are used, because the
 * packet's number takes the place of the counter. So the simulator may share
 * streams between links and give them new keys. */
typedef struct LinkStreams {
    Stream delay;
    Stream loss;
    Stream duplicate; /* also for delay and damage of the second copy */
    Stream corrupt;
    Stream reorder;
} LinkStreams;

/* The random events since the current configuration is in force, and how often
 * they hit. */
typedef struct LinkAccount {
    SimTime median;
    uint8_t began[RATES_COUNT]; /* the state of each Markov chain then */
    uint64_t trials[RATES_COUNT], hits[RATES_COUNT];
    Rates *earlier; /* under other configurations; owned; may be NULL */
} LinkAccount;

/* Bytes of data in a full packet, and of Ethernet, IP and TCP around them. */
#define LINK_SEGMENT_SIZE 1448u
#define LINK_HEADER_SIZE  66u
#define LINK_IP_AND_TCP   52u /* the part of the headers that an MTU counts */
#define LINK_BURST_MAX    64u /* segments */

/* Returns how many packets a datagram of @bytes needs. */
static inline size_t
link_packets(size_t bytes)
{
    return MAX((bytes + LINK_SEGMENT_SIZE - 1) / LINK_SEGMENT_SIZE, 1);
}

/* Segments of one stream that leave together. They count as arrived with the
 * latest of them. */
typedef struct LinkBurst {
    uint64_t start;  /* the position in the stream */
    uint32_t size;   /* bytes */
    uint32_t joined; /* its first bytes, which fill up the previous segment */
    uint32_t segment_size, count; /* of the segments with the other bytes */
    uint64_t lost;                /* bit n: segment n is lost */
    SimTime left_at;              /* when its last bit has been sent */
} LinkBurst;

/* Returns where segment @index begins in @burst, or else its size. */
static inline uint32_t
link_burst_offset(const LinkBurst *burst, unsigned index)
{
    return MIN(burst->joined + index * burst->segment_size, burst->size);
}

/* The wire that all links of a host share. */
typedef struct LinkUplink {
    uint64_t rate; /* bits per second; 0: no limit */
    SimTime busy_until;
    Usage usage;
} LinkUplink;

/* Initialise it with link_init(); zeroes are not enough. A link is large,
 * so make it when the first packet is sent. */
typedef struct Link {
    const NetemConfig *config; /* the configuration in force; borrowed */
    uint64_t packet_count;     /* packets so far; the number of the next one */
    LossState loss;
    uint32_t delay_last;    /* for correlated delay: the last random number */
    uint32_t reorder_count; /* packets since the last reordered one */
    bool duplicate_last;
    bool corrupt_last;
    bool reorder_last;
    SimTime busy_until;      /* when the last packet in the queue has been
                                  * sent */
    uint64_t backlog_bytes;  /* bytes in the queue when the last packet
                                  * came */
    struct LinkQueue *queue; /* packets in the queue; owned; may be NULL */
    LinkAccount account;     /* for link_rates() */
    Usage usage;             /* of its `rate` */
    SimTime burst_delay;     /* what the latest burst drew, or SIM_NEVER */
    /* The owner may set these after link_init(). */
    LinkUplink *uplink;   /* borrowed; NULL: no limit */
    uint32_t header_size; /* bytes that a rate counts for each packet */
} Link;

/* @config must stay valid as long as it is in force. */
void link_init(Link *link, const NetemConfig *config);
void link_clear(Link *link);

/* Puts @config in force. Packets in the queue stay there and leave when they
 * would have left. The loss model keeps its state if the new configuration has
 * the same model. The old configuration may be freed after this call. */
void link_configure(Link *link, const NetemConfig *config);

/* Sends a packet of @bytes at @now, which is not before the previous packet,
 * and fills in @fate.
 *
 * - The packet arrives when its transmission at `rate` has ended, plus the
 *   delay.
 * - Packets that wait for the `rate` or are being sent make up the queue, which
 *   `limit` and `limit-bytes` bound. Without a `rate` there is no queue. (netem
 *   also counts packets that are being delayed.)
 * - A packet larger than `mtu` has several fragments. Each has its own delay
 *   and loss. The packet arrives with the latest, and is lost if one is.
 * - A reordered packet skips the queue and the delay, but not the distance.
 * - Each packet takes its time on the uplink, even if it is lost later.
 *
 * Takes about 17 ns with delay and jitter only, and 50 ns with everything but a
 * rate. Allocates memory only for a rate. */
void link_send(Link *link, SimTime now, size_t bytes,
               const LinkStreams *streams, Fate *fate);

/* Like link_send(), but delays, loses or damages each segment by itself, and
 * fills in `lost` and `left_at`. @fate has a copy if anything arrives, and a
 * reason if anything is lost. No limit drops a burst: the caller waits for
 * `left_at`. */
void link_send_burst(Link *link, SimTime now, LinkBurst *burst,
                     const LinkStreams *streams, Fate *fate);

/* Returns the lower rate of @link and its uplink, or 0 if neither has one. */
static inline uint64_t
link_rate(const Link *link)
{
    uint64_t own = link->config->rate;

    return link->uplink != NULL ? MIN(link->uplink->rate, own ?: UINT64_MAX)
                                : own;
}

/* Records a packet that something else has dropped: @drop is one of the reasons
 * "by the simulator" in fate.h. It is counted, so that later packets have the
 * same random numbers as without the drop. Correlations and the loss model do
 * not see it. Fills in @fate. */
void link_refuse(Link *link, FateDrop drop, Fate *fate);

/* Adds to @rates what this link should have done so far according to its
 * configuration, and what it did. */
void link_rates(const Link *link, Rates *rates);

#endif
