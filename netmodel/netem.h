/* SPDX-License-Identifier: Apache-2.0 */
/* Reads and writes what a link does to packets, in the words of tc-netem(8):
 * "delay 100ms 10ms 25% distribution normal loss gemodel 1% 10%".
 *
 * A text becomes a NetemConfig, which consists of integers. Each configuration
 * is printed in one way only. The words of a fault can be laid over those of a
 * link. */
#ifndef SEEDBED_NETEM_H
#define SEEDBED_NETEM_H

#include <glib.h>

#include "netmodel/chance.h"
#include "netmodel/distribution.h"
#include "netmodel/loss.h"
#include "nodes/node.h"

/* A set of words: which ones a text has (NetemConfig.words), or which ones made
 * a difference to a packet (Fate.mattered). */
typedef enum NetemWord {
    NETEM_DELAY = 1 << 0,
    NETEM_LOSS = 1 << 1,
    NETEM_DUPLICATE = 1 << 2,
    NETEM_CORRUPT = 1 << 3,
    NETEM_REORDER = 1 << 4,
    NETEM_RATE = 1 << 5,
    NETEM_LIMIT = 1 << 6,
    NETEM_LIMIT_BYTES = 1 << 7,
    NETEM_MTU = 1 << 8,
} NetemWord;
#define NETEM_WORDS 9u

/* The limit if the text has none, as in netem. */
#define NETEM_LIMIT_DEFAULT 1000u
/* The largest `limit`, and the smallest `mtu` (RFC 791). */
#define NETEM_LIMIT_MAX 1000000u
#define NETEM_MTU_MIN   68u

/* What a link does to packets. Begin with netem_none(), not with zeroes. It may
 * be copied freely. @distribution is borrowed and never NULL. */
typedef struct NetemConfig {
    uint32_t words;   /* NetemWord bits */
    bool delay_added; /* `delay +50ms`: is added to the delay below it */
    bool mtu_drop;    /* `mtu 1500 drop`: larger packets are lost */
    SimTime distance; /* between regions; no word changes or skips it */
    SimTime delay;
    SimTime jitter;
    Chance delay_correlation;
    const Distribution *distribution; /* uniform if the text has none */
    LossConfig loss;
    Chance duplicate;
    Chance duplicate_correlation;
    Chance corrupt;
    Chance corrupt_correlation;
    Chance reorder;
    Chance reorder_correlation;
    uint32_t gap;         /* reorder at most one packet in `gap`; at least 1 */
    uint32_t limit;       /* the most packets that wait for the rate */
    uint64_t limit_bytes; /* the most bytes that wait; 0: no limit */
    uint64_t rate;        /* bits per second; 0: no limit */
    uint32_t mtu;         /* bytes of a fragment; 0: no fragments */
} NetemConfig;

/* Reads a text with these words, in any order, each at most once:
 *
 *     delay [+]TIME [JITTER [CORRELATION]] [distribution NAME|FILE.dist]
 *     loss [random] PERCENT [CORRELATION]
 *     loss state P13 [P31 [P32 [P23 [P14]]]]
 *     loss gemodel P [R [1-H [1-K]]]
 *     duplicate PERCENT [CORRELATION]
 *     corrupt PERCENT [CORRELATION]
 *     reorder PERCENT [CORRELATION] [gap N]
 *     rate RATE        limit PACKETS        limit-bytes SIZE
 *     mtu BYTES [drop]
 *
 * - TIME: a number with ns, us, ms, s, m or min, or 0.
 * - PERCENT: 0% to 100%, with up to seven decimals.
 * - RATE: at least 1kbit. bit, kbit, mbit, gbit and tbit are bits per second,
 *   in powers of 1000; kibit, mibit and gibit in powers of 1024. As in tc, bps,
 *   kbps, mbps and gbps are bytes per second.
 * - SIZE: a number with b, kb, mb or gb, which are powers of 1024, as in tc.
 *
 * A number may have decimals if the result is whole. There may be a blank
 * before the unit, and its case does not matter. Missing values are those of
 * netem: p31 = 1 - p13, p32 = 0, p23 = 100%, p14 = 0; r = 1 - p, 1-h = 100%,
 * 1-k = 0; gap 1; limit 1000. An empty text is a perfect link.
 *
 * @files reads `.dist` files; if it is NULL, they are an error. On an error,
 * returns false, leaves @config as it was, and sets @error to one line that
 * says what was found and what was expected. */
bool netem_parse(const char *text, DistributionFiles *files,
                 NetemConfig *config, GError **error);

/* Returns the text of a configuration; netem_parse() reads it as the same one.
 * The caller frees it. */
char *netem_text(const NetemConfig *config);

/* Returns the configuration of a perfect link. */
NetemConfig netem_none(void);
bool netem_equal(const NetemConfig *a, const NetemConfig *b);

/* Lays @over on @config: each word in @over replaces the same word in @config,
 * and the other words stay. But `delay +TIME` is added: time and jitter are
 * summed, and its correlation and distribution count only if they are not 0 and
 * not uniform. */
void netem_merge(NetemConfig *config, const NetemConfig *over);

/* Makes @way one @link longer. Times add up, each link may lose or change a
 * packet, and the lowest rate and mtu count. */
void netem_chain(NetemConfig *way, const NetemConfig *link);

/* Removes @word from @config, as if it had never been there. */
void netem_remove(NetemConfig *config, NetemWord word);

#define NETEM_ERROR (netem_error_quark())
GQuark netem_error_quark(void);

#endif
