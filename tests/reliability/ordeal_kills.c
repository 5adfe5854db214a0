/* SPDX-License-Identifier: Apache-2.0 */
/* Kills nodes under load, and then looks for all that they have confirmed. */
#include <unistd.h>

#include "tests/reliability/ordeal.h"
#include "tests/reliability/steady.h"

#define KILLS       200u
#define AUDIT_EVERY 10u /* kills */

typedef struct Siege {
    Fleet fleet;
    Steady *steady;
    GRand *random;
    uint64_t audited, settled;
    unsigned busy; /* kills while a message was unconfirmed */
} Siege;

static unsigned
draw(Siege *siege, unsigned limit)
{
    return (unsigned)g_rand_int_range(siege->random, 0, (gint32)limit);
}

/* An election on a busy machine can lose acknowledgements, even without a kill.
 * So a message may come again until they are durable. */
static void
audit_one(Siege *siege, SeedbedClient *client, const SeedbedMessage *message)
{
    uint64_t number = steady_check(message);

    DEMAND(number <= siege->audited && number >= siege->settled &&
               number < siege->steady->begun,
           "the audit found message %" PRIu64 ", expected %" PRIu64, number,
           siege->audited);
    siege->audited += number == siege->audited;
    seedbed_consumer_ack(client, message->id);
}

/* The group `audit` has no member during the kills. So it gets the messages
 * from what the nodes have recovered. After the @last ones, none may come. */
static void
audit(Siege *siege, uint64_t count, bool last)
{
    SeedbedClient *client = steady_consumer(&siege->fleet, "audit");
    const SeedbedMessage *message;

    while (siege->audited < count) {
        DEMAND(seedbed_consumer_receive(client, &message, PATIENCE_MS) ==
                   SEEDBED_OK,
               "message %" PRIu64 " was confirmed, and is missing: %s",
               siege->audited, seedbed_client_error());
        audit_one(siege, client, message);
    }
    while (last &&
           seedbed_consumer_receive(client, &message, 100) == SEEDBED_OK) {
        audit_one(siege, client, message);
    }
    if (seedbed_client_close(client, PATIENCE_MS) == SEEDBED_OK) {
        siege->settled = siege->audited;
    }
}

static void
kill_all(Fleet *fleet)
{
    for (unsigned node = 1; node <= fleet->count; node++) {
        kill(fleet->nodes[node].pid, SIGKILL);
    }
    for (unsigned node = 1; node <= fleet->count; node++) {
        actor_kill(&fleet->nodes[node]);
    }
}

static void
await_progress(Siege *siege)
{
    Steady *steady = siege->steady;

    steady_await(steady, steady->confirmed + 1500 + draw(siege, 5000));
}

/* The victims are in turn the leader, a follower, the leader and all nodes.
 * Every third victim is killed once more while it starts. */
static void
strike(Siege *siege, unsigned round)
{
    Fleet *fleet = &siege->fleet;
    unsigned victim;

    await_progress(siege);
    victim = fleet_leader(fleet);
    if (round % 4 == 1) {
        victim = victim % fleet->count + 1;
    }
    g_usleep(draw(siege, 1000));
    siege->busy += siege->steady->confirmed < siege->steady->begun;
    if (round % 4 == 3) {
        kill_all(fleet);
    } else {
        actor_kill(&fleet->nodes[victim]);
        if (fleet->count > 1 && round % 8 < 2) {
            await_progress(siege); /* the victim falls behind */
        }
    }
    fleet_revive(fleet);
    if (round % 3 == 2) {
        g_usleep(draw(siege, 40000));
        actor_kill(&fleet->nodes[victim]);
        fleet_revive(fleet);
    }
}

/* Small files and early retention let the kills also hit their removal. */
static void
besiege(Site *site, unsigned count, unsigned rate)
{
    Siege siege = {.fleet.count = count, .random = g_rand_new_with_seed(1)};
    unsigned kills = site->full ? KILLS : 4;
    Steady *steady;

    fleet_start(&siege.fleet, "config.retention_size = 1 MiB\n"
                              "config.log_segment_size = 4 MiB\n");
    demand_close(steady_consumer(&siege.fleet, "work"));
    demand_close(steady_consumer(&siege.fleet, "audit"));
    steady = siege.steady =
        steady_start(&siege.fleet, site->full ? rate : 20000, true);
    for (unsigned round = 0; round < kills; round++) {
        uint64_t confirmed = steady->confirmed;

        strike(&siege, round);
        if (round % AUDIT_EVERY == AUDIT_EVERY - 1) {
            audit(&siege, confirmed, false);
        }
    }
    await_progress(&siege);
    steady_stop(steady);
    kill_all(&siege.fleet);
    fleet_revive(&siege.fleet);
    audit(&siege, steady->confirmed, true);
    printf("  %u kills in %.0f s: %" PRIu64 " messages confirmed, delivered in "
           "order, and stored once\n",
           kills, demand_ms_since(steady->start_ns) / 1000, siege.audited);
    printf("  %" PRIu64 " sent again and recognised, %" PRIu64
           " delivered again, none after a durable acknowledgement\n",
           (uint64_t)steady->duplicates, (uint64_t)steady->repeated);
    DEMAND(steady->settled > 0, "no acknowledgement has become durable");
    site_figure(site, "kills amid a publication", siege.busy, '>', KILLS / 2.0,
                "");
    fleet_stop(&siege.fleet);
    steady_free(steady);
    g_rand_free(siege.random);
}

void
ordeal_kill_broker(Site *site)
{
    besiege(site, 1, 200000);
}

void
ordeal_kill_cluster(Site *site)
{
    besiege(site, 3, 30000);
}

/* `make check` runs the short form as a unit test of its own. */
void
ordeal_kill_kv(Site *site)
{
    g_autofree char *program =
        g_build_filename(g_getenv("SEEDBED_PROGRAMS") ?: ".",
                         "tests/nodes/live/test_live_kill", NULL);
    g_autofree char *kills = g_strdup_printf("%u", KILLS);

    if (!site->full) {
        puts("  its short form is test_live_kill");
        exit(ORDEAL_SKIPPED);
    }
    execl(program, program, kills, (char *)NULL);
    err(1, "cannot run %s", program);
}
