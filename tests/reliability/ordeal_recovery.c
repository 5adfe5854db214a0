/* SPDX-License-Identifier: Apache-2.0 */
/* Measures how soon the latency of a steady load is normal after a fault. */
#include <errno.h>
#include <glib/gstdio.h>

#include "tests/reliability/ordeal.h"
#include "tests/reliability/sandbox.h"
#include "tests/reliability/steady.h"

#define WINDOW_MS  50u
#define GIVE_UP_MS 10000u

typedef enum Harm { CUT, STOP, SLOW } Harm;
typedef enum Victim { LEADER, FOLLOWER, FOLLOWERS, ALL, CONSUMER } Victim;

typedef struct Fault {
    const char *name;
    Harm harm;
    Victim victim;
    unsigned ms;
    bool brief; /* the short form has it, too */
} Fault;

/* TCP sends a lost packet again after 0.2, 0.6, 1.4, 3.0 and 6.2 s. So an
 * interruption is worst if it ends just after one of these times. */
static const Fault single_faults[] = {
    {"network cut for 1.6 s", CUT, ALL, 1600, true},
    {"network cut for 3.5 s", CUT, ALL, 3500, false},
    {"network cut for 7.5 s", CUT, ALL, 7500, false},
    {"broker stopped", STOP, LEADER, 3000, true},
    {"consumer stopped", STOP, CONSUMER, 3000, true},
    {"disk slow", SLOW, ALL, 3000, true},
    {NULL, 0, 0, 0, false},
};
static const Fault cluster_faults[] = {
    {"network cut for 1.6 s", CUT, ALL, 1600, false},
    {"network cut for 3.5 s", CUT, ALL, 3500, false},
    {"network cut for 7.5 s", CUT, ALL, 7500, false},
    {"leader cut off", CUT, LEADER, 3500, true},
    {"leader stopped", STOP, LEADER, 3000, true},
    {"follower stopped", STOP, FOLLOWER, 2000, false},
    {"both followers stopped", STOP, FOLLOWERS, 3000, false},
    {"all disks slow", SLOW, ALL, 3000, true},
    {NULL, 0, 0, 0, false},
};

typedef struct Course {
    Site *site;
    Fleet fleet;
    Steady *steady;
    double normal_ms; /* the most for the P90 of a normal window */
} Course;

static int
ascending(const void *a, const void *b)
{
    float left = *(const float *)a, right = *(const float *)b;

    return (left > right) - (left < right);
}

/* Waits for the operations from @first to before @end, and returns a percentile
 * of their latencies. */
static double
latency_ms(Steady *steady, uint64_t first, uint64_t end, unsigned percent)
{
    g_autofree float *sorted = g_new(float, end - first);

    steady_await(steady, end);
    for (uint64_t i = first; i < end; i++) {
        sorted[i - first] = steady->latencies_ms[i % STEADY_KEPT];
    }
    qsort(sorted, end - first, sizeof *sorted, ascending);
    return sorted[(end - first - 1) * percent / 100];
}

/* Returns true if the window from operation @first on is normal, and so is the
 * whole second. Single slow syncs happen without a fault, too. */
static bool
is_normal(Course *course, uint64_t first)
{
    Steady *steady = course->steady;
    uint64_t window = steady->rate * WINDOW_MS / 1000;

    return latency_ms(steady, first, first + window, 90) <= course->normal_ms &&
           latency_ms(steady, first, first + steady->rate, 90) <=
               course->normal_ms;
}

/* Returns the time from operation @healed until latencies are normal, and all
 * operations that were due earlier are done. */
static double
recovery_ms(Course *course, uint64_t harmed, uint64_t healed)
{
    Steady *steady = course->steady;
    uint64_t first = healed;
    unsigned waited_ms = 0;
    double ms;

    while (waited_ms < GIVE_UP_MS && !is_normal(course, first)) {
        first += steady->rate * WINDOW_MS / 1000;
        waited_ms += WINDOW_MS;
    }
    ms = waited_ms;
    for (uint64_t i = harmed; i < first; i++) {
        ms = MAX(ms, ((double)i - (double)healed) * 1000 / steady->rate +
                         steady->latencies_ms[i % STEADY_KEPT]);
    }
    return ms;
}

/* Returns a bit for each node. Bit 0 is the consumer. */
static unsigned
choose(Fleet *fleet, Victim victim)
{
    unsigned leader = fleet_leader(fleet), all = (2u << fleet->count) - 2;
    const unsigned sets[] = {[LEADER] = 1u << leader,
                             [FOLLOWER] = 2u << leader % fleet->count,
                             [FOLLOWERS] = all & ~(1u << leader),
                             [ALL] = all,
                             [CONSUMER] = 1};

    return sets[victim];
}

/* Begins or ends a fault that is not one of the network. */
static void
harm_one(Course *course, Harm harm, unsigned node, bool begins)
{
    g_autofree char *mark = g_strdup_printf("%u.slow", node);
    Actor *actor =
        node > 0 ? &course->fleet.nodes[node] : &course->steady->receiver;
    GStatBuf status;

    if (harm == STOP && begins) {
        actor_pause(actor);
    } else if (harm == STOP) {
        kill(actor->pid, SIGCONT);
    } else if (begins) {
        DEMAND(g_file_set_contents(mark, "", 0, NULL), "cannot make %s", mark);
    } else {
        DEMAND_SOON(g_stat(mark, &status) == 0 && status.st_size > 0);
        g_unlink(mark);
    }
}

/* Returns only when the fault has really happened, and has ended. */
static void
inflict(Course *course, Harm harm, unsigned victims, unsigned ms)
{
    unsigned dropped = sandbox_dropped();

    if (harm == CUT) {
        sandbox_cut(victims);
        g_usleep(ms * 1000ul);
        DEMAND_SOON(sandbox_dropped() > dropped);
        sandbox_cut(0);
        return;
    }
    for (int begins = 1; begins >= 0; begins--) {
        for (unsigned node = 0; node <= course->fleet.count; node++) {
            if (victims & 1u << node) {
                harm_one(course, harm, node, begins);
            }
        }
        g_usleep(begins ? ms * 1000ul : 0);
    }
}

static void
try_fault(Course *course, const Fault *fault)
{
    Steady *steady = course->steady;
    unsigned victims = choose(&course->fleet, fault->victim);
    uint64_t harmed = steady_due(steady), healed;
    double worst_ms;

    inflict(course, fault->harm, victims, course->site->full ? fault->ms : 300);
    healed = steady_due(steady);
    worst_ms = latency_ms(steady, harmed, healed, 100);
    if (!course->site->full) {
        steady_await(steady, healed + 100);
        return;
    }
    DEMAND(worst_ms > 100 || fault->victim == FOLLOWER,
           "%s: the load has not noticed it", fault->name);
    site_figure(course->site, fault->name, recovery_ms(course, harmed, healed),
                '<', 2000, "ms");
}

static void
find_normal(Course *course)
{
    Steady *steady = course->steady;
    uint64_t first = steady_due(steady) + steady->rate;
    uint64_t end = first + 2 * (uint64_t)steady->rate;
    double p90 = latency_ms(steady, first, end, 90);

    course->normal_ms = 2 * p90 + 2;
    printf("  %u operations a second: P50 %.2f ms, P90 %.2f ms. Time from the "
           "end of\n  each fault until the P90 is below %.2f ms:\n",
           steady->rate, latency_ms(steady, first, end, 50), p90,
           course->normal_ms);
    /* On an overloaded machine, any latency would count as normal. */
    if (p90 >= 20) {
        site_figure(course->site, "P90 without faults", p90, '<', 20, "ms");
    }
}

static void
run_course(Site *site, Fleet fleet, unsigned rate)
{
    g_autofree char *library =
        g_build_filename(g_getenv("SEEDBED_PROGRAMS") ?: ".",
                         "tests/reliability/slow_sync.so", NULL);
    Course course = {.site = site, .fleet = fleet};

    course.fleet.wired = sandbox_wire();
    if (!course.fleet.wired) {
        printf(
            "skipped: the network's faults; the nodes use Unix sockets: cannot "
            "make namespaces with /dev/net/tun: %s\n",
            g_strerror(errno));
    }
    g_setenv("LD_PRELOAD", library, true);
    ordeal_tell_sanitizer("verify_asan_link_order=0");
    fleet_start(&course.fleet, "");
    course.steady =
        steady_start(&course.fleet, site->full ? rate : rate / 5, false);
    steady_await(course.steady, 100);
    if (site->full) {
        find_normal(&course);
    }
    for (const Fault *fault = fleet.count > 1 ? cluster_faults : single_faults;
         fault->name != NULL; fault++) {
        if ((site->full || fault->brief) &&
            (course.fleet.wired || fault->harm != CUT)) {
            try_fault(&course, fault);
        }
    }
    steady_stop(course.steady);
    printf("  all %" PRIu64 " operations have succeeded\n",
           (uint64_t)course.steady->done);
    steady_free(course.steady);
    fleet_stop(&course.fleet);
}

void
ordeal_recover_broker(Site *site)
{
    run_course(site, (Fleet){.count = 1}, 20000);
}

void
ordeal_recover_cluster(Site *site)
{
    run_course(site, (Fleet){.count = 3}, 10000);
}

void
ordeal_recover_kv(Site *site)
{
    run_course(site, (Fleet){.count = 3, .kv = true}, 1000);
}
