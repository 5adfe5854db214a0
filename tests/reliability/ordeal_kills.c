/* SPDX-License-Identifier: Apache-2.0 */
/* Kills nodes under load, or makes them halt. Then looks for all that they have
 * confirmed. */
#include <unistd.h>

#include "tests/reliability/ordeal.h"
#include "tests/reliability/sandbox.h"
#include "tests/reliability/steady.h"

#define KILLS       200
#define AUDIT_EVERY 10u /* kills */
#define ALL_NODES   0xeu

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

/* Small files and early retention let the faults also hit their removal. */
static void
begin(Siege *siege, unsigned rate)
{
    siege->random = g_rand_new_with_seed(1);
    fleet_start(&siege->fleet, "config.retention_size = 1 MiB\n"
                               "config.log_segment_size = 4 MiB\n");
    demand_close(steady_consumer(&siege->fleet, "work"));
    demand_close(steady_consumer(&siege->fleet, "audit"));
    siege->steady = steady_start(&siege->fleet, rate, true);
}

static void
finish(Siege *siege, unsigned count, const char *faults)
{
    Steady *steady = siege->steady;

    await_progress(siege);
    steady_stop(steady);
    kill_all(&siege->fleet);
    fleet_revive(&siege->fleet);
    audit(siege, steady->confirmed, true);
    printf("  %u %s in %.0f s: %" PRIu64 " messages confirmed, delivered in "
           "order, and stored once\n",
           count, faults, demand_ms_since(steady->start_ns) / 1000,
           siege->audited);
    printf("  %" PRIu64 " sent again and recognised, %" PRIu64
           " delivered again, none after a durable acknowledgement\n",
           (uint64_t)steady->duplicates, (uint64_t)steady->repeated);
    DEMAND(steady->settled > 0, "no acknowledgement has become durable");
    fleet_stop(&siege->fleet);
    steady_free(steady);
    g_rand_free(siege->random);
}

static void
besiege(Site *site, unsigned count, unsigned rate)
{
    Siege siege = {.fleet.count = count};
    unsigned kills = site->full ? KILLS : 4;

    begin(&siege, site->full ? rate : 20000);
    for (unsigned round = 0; round < kills; round++) {
        uint64_t confirmed = siege.steady->confirmed;

        strike(&siege, round);
        if (round % AUDIT_EVERY == AUDIT_EVERY - 1) {
            audit(&siege, confirmed, false);
        }
    }
    finish(&siege, kills, "kills");
    site_figure(site, "kills amid a publication", siege.busy, '>', KILLS / 2.0,
                "");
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

/* Fills the disks of the nodes whose bits are set. They must halt with the
 * reason, and come back when there is space again. */
static void
fill_disks(Siege *siege, unsigned nodes)
{
    Fleet *fleet = &siege->fleet;
    unsigned reasons = site_logged("halt: "), halted = 0;
    char paths[4][32];

    for (unsigned node = 1; node <= fleet->count; node++) {
        g_snprintf(paths[node], sizeof paths[node], "%u.data/BALLAST", node);
    }
    /* A node frees space when it removes an old file. */
    for (uint64_t start = demand_now_ns(); halted == 0; g_usleep(2000)) {
        DEMAND(demand_ms_since(start) < PATIENCE_MS, "no node has halted");
        for (unsigned node = 1; node <= fleet->count; node++) {
            if (nodes & 1u << node) {
                sandbox_fill(paths[node]);
                halted += actor_has_halted(&fleet->nodes[node]);
            }
        }
    }
    DEMAND(site_logged("halt: ") > reasons, "the node has given no reason");
    if (nodes != ALL_NODES) {
        await_progress(siege);
    }
    for (unsigned node = 1; node <= fleet->count; node++) {
        Actor *actor = &fleet->nodes[node];

        /* It may be about to halt, too. */
        if (nodes == ALL_NODES && actor->pid != 0) {
            kill(actor->pid, SIGKILL);
            DEMAND_SOON(actor_has_halted(actor));
        }
        unlink(paths[node]);
    }
    fleet_revive(fleet);
    await_progress(siege);
}

void
ordeal_full_cluster(Site *site)
{
    Siege siege = {.fleet.count = 3};
    unsigned rounds = site->full ? 20 : 1;

    ordeal_mount("1.data", 200);
    ordeal_mount("2.data", 200);
    ordeal_mount("3.data", 200);
    begin(&siege, site->full ? 20000 : 10000);
    for (unsigned round = 0; round < rounds; round++) {
        unsigned leader = fleet_leader(&siege.fleet);
        unsigned victims[] = {1u << leader, 2u << leader % 3, ALL_NODES};

        fill_disks(&siege, victims[round % 3]);
        audit(&siege, siege.steady->confirmed, false);
    }
    finish(&siege, rounds, "full disks");
}

/* `make check` runs the short form as a unit test of its own. */
void
ordeal_kill_kv(Site *site)
{
    if (!site->full) {
        puts("  its short form is test_live_kill");
        exit(ORDEAL_SKIPPED);
    }
    DEMAND(chdir(g_getenv("SEEDBED_PROGRAMS") ?: ".") == 0,
           "cannot go to the build folder");
    execl("tests/nodes/live/test_live_kill", "test_live_kill",
          G_STRINGIFY(KILLS), (char *)NULL);
    err(1, "cannot run test_live_kill");
}

void
ordeal_kill_platform(Site *site)
{
    g_autofree char *script = g_build_filename(
        g_getenv("srcdir") ?: ".", "tests/reliability/kill_platform.sh", NULL);

    fflush(stdout);
    execl(script, script, site->full ? "100" : "3", (char *)NULL);
    err(1, "cannot run %s", script);
}
