/* SPDX-License-Identifier: Apache-2.0 */
/* All requests may work although a worker is dead. It has stopped polling or
 * lost its subscription, and a restart brings that back. */
#include "sim/run/run_aftermath.h"

#define SUBSCRIBES "SUBSCRIBE PSUBSCRIBE SSUBSCRIBE LISTEN basic.consume"
#define CANCELS                                                                \
    "UNSUBSCRIBE PUNSUBSCRIBE SUNSUBSCRIBE UNLISTEN basic.cancel "             \
    "channel.close"

/* Any worker may take over a poll. The subscriptions of one host count as one,
 * since they may come back merged, or with other names. */
static int
by_duty(const void *left, const void *right)
{
    const Exchange *one = left, *other = right;
    int listener =
        (int)one->caller * exchange_log_does(one, SUBSCRIBES " " CANCELS);

    return listener - (int)other->caller *
                          exchange_log_does(other, SUBSCRIBES " " CANCELS)
               ?: listener != 0 ? strcmp(one->protocol, other->protocol)
                                : strcmp(one->name, other->name);
}

static bool
may_poll(const Exchange *one)
{
    return one->parent == NULL && one->role != READER_PREPARES &&
           (one->idle || exchange_log_does(one, READER_REDIS_BLOCKING));
}

/* Returns true if @one has asked for work @since then, or still does. */
static bool
is_alive(const World *world, const Exchange *one, SimTime since)
{
    return one->status != READER_REJECTED && !exchange_log_does(one, CANCELS) &&
           (one->began > since || ((one->end == EXCHANGE_WAITS ||
                                    exchange_log_does(one, SUBSCRIBES)) &&
                                   world_visit_is_open(world, one->number)));
}

/* Lets the world go on for @time, and removes those of the @duties that are
 * seen. Without @patient, returns as soon as none is left. */
static void
await(RunObserver *observer, World *world, GTree *duties, SimTime time,
      bool patient)
{
    const GPtrArray *all = world_requests_all(world);
    SimTime began = world_visit_now(world);
    unsigned i = 0;

    for (SimTime until = began + SIM_S;; until += SIM_S) {
        for (; i < all->len; i++) {
            const Exchange *one = all->pdata[i];

            if (g_tree_lookup(duties, one) != NULL &&
                is_alive(world, one, began)) {
                g_tree_remove(duties, one);
            }
        }
        if ((g_tree_nnodes(duties) == 0 && !patient) || observer->interrupted ||
            until >= began + time + SIM_S) {
            return;
        }
        run_aftermath_wait(observer, world, SIM_S);
    }
}

/* Returns true if the subscriber @lost polls its service from @first on. */
static bool
polls_instead(const GPtrArray *all, unsigned first, const Exchange *lost)
{
    unsigned count = 0;

    for (unsigned i = first; i < all->len; i++) {
        const Exchange *one = all->pdata[i];

        count += one->caller == lost->caller && one->service == lost->service &&
                         one->parent == NULL &&
                         (one->role == READER_READS || may_poll(one))
                     ? 1u + (one->end == EXCHANGE_WAITS)
                     : 0;
    }
    return count > 1 && exchange_log_does(lost, SUBSCRIBES);
}

/* Returns true if the connection of @cancel keeps a channel of Redis or
 * PostgreSQL that no cancellation has named. */
static bool
keeps_channel(const GPtrArray *all, const Exchange *cancel)
{
    g_autoptr(GString) named = g_string_new(NULL);

    for (unsigned i = cancel->number + 1; i-- > 0;) {
        const Exchange *one = all->pdata[i];
        g_auto(GStrv) words = NULL;

        if (one->began < cancel->opened || named->len > 4096) {
            break;
        }
        if (one->caller != cancel->caller || one->link != cancel->link ||
            !exchange_log_does(one, SUBSCRIBES " " CANCELS)) {
            continue;
        }
        words = g_strsplit_set(one->content, " ;", 3);
        if (g_strv_length(words) < 2 || strchr("*", words[1][0]) != NULL ||
            g_str_equal(one->protocol, "amqp")) {
            break;
        }
        if (exchange_log_does(one, CANCELS)) {
            g_string_append(named, one->content);
        } else if (one->parent == NULL && !strcasestr(named->str, words[1])) {
            return true;
        }
    }
    return false;
}

/* Returns the statements with which workers wait for jobs, each with its last
 * exchange. The caller owns the tree. */
static GTree *
duties_of(const GPtrArray *all, const Scenario *scenario)
{
    g_autoptr(GHashTable) seen = g_hash_table_new(g_str_hash, g_str_equal);
    GTree *duties = g_tree_new(by_duty);

    for (unsigned i = 0; i < all->len; i++) {
        Exchange *one = all->pdata[i];
        const Exchange *old;

        if (one->caller > scenario->node_count) {
            continue;
        }
        if (may_poll(one)
                ? !one->idle || !g_hash_table_add(seen, (char *)one->name)
                : one->parent == NULL && exchange_log_does(one, SUBSCRIBES)) {
            g_tree_insert(duties, one, one);
        } else if (exchange_log_does(one, CANCELS) &&
                   (old = g_tree_lookup(duties, one)) &&
                   old->link == one->link && !keeps_channel(all, one)) {
            g_tree_remove(duties, one);
        }
    }
    return duties;
}

/* The first wait after the restart skips the work of the start. */
void
run_workers_check(RunObserver *observer, World *world)
{
    const Scenario *scenario = observer->scenario;
    const GPtrArray *all = world_requests_all(world);
    unsigned first = all->len;
    g_autoptr(GTree) gone = duties_of(all, scenario);
    g_autoptr(GTree) left = g_tree_new(by_duty);

    await(observer, world, gone, scenario->expect.back_within, false);
    for (GTreeNode *at = g_tree_node_first(gone); at != NULL;) {
        const Exchange *one = g_tree_node_value(at);

        if (polls_instead(all, first, one)) {
            g_tree_remove(gone, one);
        }
        at = g_tree_upper_bound(gone, one);
    }
    for (unsigned turn = 0; turn < 2 && g_tree_nnodes(gone) > 0; turn++) {
        for (GTreeNode *at = g_tree_node_first(gone); at;
             at = g_tree_node_next(at)) {
            Exchange *one = g_tree_node_value(at);

            g_tree_insert(left, one, one);
            if (turn == 0) {
                world_visit_restart(world, one->caller);
            }
        }
        await(observer, world, left,
              turn == 0 ? 120 * SIM_S
                        : MIN(EXCHANGE_LOG_IDLE, scenario->expect.back_within),
              turn == 0);
    }
    for (GTreeNode *at = g_tree_node_first(gone); at && !observer->interrupted;
         at = g_tree_node_next(at)) {
        const Exchange *one = g_tree_node_value(at);

        if (g_tree_lookup(left, one) == NULL) {
            g_autofree char *text = g_strdup_printf(
                "%.80s stays away for all of expect.back_within, and a restart "
                "brings it back",
                one->name);

            checks_tell(observer->checks, text);
            checks_violate(
                observer->checks, "service-works", one->caller,
                exchange_log_does(one, SUBSCRIBES)
                    ? "%s no longer listens to %s after the faults"
                    : "%s no longer asks %s for work after the faults",
                exchange_log_host(scenario, one->caller),
                exchange_log_host(scenario, one->service));
            return;
        }
    }
}
