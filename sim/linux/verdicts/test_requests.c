/* SPDX-License-Identifier: Apache-2.0 */
/* Goes through the requests as they began, and then as they ended. */
#include "sim/linux/verdicts/test_requests.h"

#include <string.h>

#include "nodes/hash.h"
#include "sim/linux/verdicts/test_faults.h"

#define WORD_LETTERS G_CSET_A_2_Z G_CSET_a_2_z G_CSET_DIGITS "-_"
#define WORDS_MAX    (1u << 20)
/* A key of a retry that is no port. */
#define ANY_READ (1u << 16)

/* Returns true if @words has all those at the start of @text. With @learn, it
 * has them now. */
static bool
look_up_words(GHashTable *words, const char *text, bool learn)
{
    const char *end = text + strnlen(text, READER_CONTENT_SIZE);
    bool known = true;

    while ((text += strcspn(text, WORD_LETTERS)) < end) {
        size_t size = strspn(text, WORD_LETTERS);
        void *key = GSIZE_TO_POINTER(hash_bytes(text, size, 0));

        known &= g_hash_table_contains(words, key);
        if (learn && g_hash_table_size(words) < WORDS_MAX) {
            g_hash_table_add(words, key);
        }
        text += size;
    }
    return known;
}

/* Returns the time of the next success with @key, or SIM_NEVER. */
static SimTime
next_success(GHashTable *next, uint64_t key)
{
    return (SimTime)g_hash_table_lookup(next, (void *)key) ?: SIM_NEVER;
}

/* Takes the requests from the last to end. A retry may go to another host. If a
 * request was not sent or cannot be read, any request to its port is a retry.
 * If a repeated write is rejected, the first one may be the reason. That is a
 * repair only once the client goes on to read. */
static void
mark_repair(GHashTable *next, Exchange *one)
{
    uint64_t port = ports_target(one->link), key = one->hash ?: port;
    bool rejected = one->writes && (one->status == READER_REJECTED ||
                                    one->status == READER_MISSING);
    SimTime at = rejected ? next_success(next, ANY_READ) : one->ended;

    if (exchange_log_failed(one) && one->end != EXCHANGE_UNRESOLVED) {
        one->repaired =
            next_success(next, one->status == READER_UNKNOWN ? port : key);
    } else if (one->end == EXCHANGE_ANSWERED && one->service != 0) {
        g_hash_table_insert(next, (void *)key, (void *)at);
        g_hash_table_insert(next, (void *)port, (void *)at);
        if (!one->writes && one->target[0] != '\0') {
            g_hash_table_insert(next, GSIZE_TO_POINTER(ANY_READ), (void *)at);
        }
    }
}

/* @calm is an equal request far from faults, or NULL. It had other data, so it
 * can only show that an error is usual. */
static bool
admits(const Exchange *one, const Exchange *calm)
{
    Answer got = exchange_log_answer(one),
           usual = exchange_log_answer(calm ?: one);

    return answer_admits(&got, NULL) && (!calm || answer_admits(&got, &usual));
}

static int
by_end(const void *a, const void *b)
{
    const Exchange *one = *(Exchange *const *)a, *other = *(Exchange *const *)b;

    return one->ended != other->ended ? (one->ended < other->ended ? -1 : 1)
                                      : (int)one->number - (int)other->number;
}

const GPtrArray *
test_requests_mark(ExchangeLog *log, const GArray *faults, SimTime recovery)
{
    const GPtrArray *all = exchange_log_all(log);
    g_autoptr(GPtrArray) ended = g_ptr_array_new();
    g_autoptr(GHashTable) stored = g_hash_table_new(g_str_hash, g_str_equal);
    g_autoptr(GHashTable) calm = g_hash_table_new(g_int64_hash, g_int64_equal);
    g_autoptr(GHashTable) words = g_hash_table_new(NULL, NULL);
    g_autoptr(GHashTable) next = g_hash_table_new(NULL, NULL);

    for (unsigned i = 0; i < all->len; i++) {
        Exchange *one = all->pdata[i];

        one->stored = g_hash_table_lookup(stored, one->target);
        if (one->write != NULL) {
            one->target = one->write->target;
            one->hash = hash_pair(one->write->hash, 0);
            one->writes = true;
        } else if (one->writes) {
            g_hash_table_insert(stored, (char *)one->target,
                                one->stores ? one : NULL);
        }
        g_ptr_array_add(ended, one);
    }
    g_ptr_array_sort(ended, by_end);
    for (unsigned i = 0; i < ended->len; i++) {
        Exchange *one = ended->pdata[i];

        if (one->end != EXCHANGE_ANSWERED) {
            continue;
        }
        if (!test_faults_near(faults, one->began, one->ended, recovery,
                              one->service)) {
            g_hash_table_insert(calm, &one->hash, one);
        } else if (admits(one, g_hash_table_lookup(calm, &one->hash))) {
            one->status = READER_UNAVAILABLE;
        }
        one->known = look_up_words(words, one->target, false);
        if (one->status == READER_OK || one->status == READER_LATER) {
            (void)look_up_words(words, one->content, true);
            (void)look_up_words(words, one->answer_content, true);
        }
    }
    for (unsigned i = ended->len; i-- > 0;) {
        mark_repair(next, ended->pdata[i]);
    }
    return all;
}
