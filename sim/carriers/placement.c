/* SPDX-License-Identifier: Apache-2.0 */
/* A trial measures a number of hand-offs with all processes on one core, then
 * the same number with the busiest ones on cores of their own. It keeps the
 * faster arrangement for some time. */
#include "sim/carriers/placement.h"

#include <glib.h>
#include <sched.h>

/* Hand-offs in one measurement. They take about 10 ms on one core. */
#define MEASURED 1000u
/* The time until the next trial, counted in measurements. It doubles each time
 * the result is the same. The first trial comes when the nodes have started. */
#define KEEP_FIRST 16u
#define KEEP_MAX   256u

typedef enum Phase { TOGETHER, APART, KEPT } Phase;

struct Placement {
    int *cores;
    unsigned core_count;
    GPtrArray *processes; /* Placed */
    GMutex mutex;         /* for adding and removing them */
    unsigned workers;     /* above 1: no trials */
    Phase phase;
    unsigned asked;      /* hand-offs in this phase */
    unsigned keep;       /* measurements */
    bool apart;          /* the result of the last trial */
    uint64_t now, began; /* real time: of the last hand-off; of the phase */
    uint64_t together_took;
};

static void begin(Placement *placement, Phase phase, bool apart);
static void decide(Placement *placement, bool apart);
static void arrange(Placement *placement, bool apart);
static gint compare_busy(gconstpointer a, gconstpointer b);
static int home(const Placement *placement, const Placed *placed);
static void move(const Placed *placed, int core, bool apart);

void
placement_ask(Placement *placement, Placed *placed, uint64_t now)
{
    uint64_t took = now - placement->began;

    if (placement->workers > 1) {
        return;
    }
    placement->now = now;
    if (placement->phase == KEPT) {
        if (placement->asked == placement->keep * MEASURED) {
            begin(placement, TOGETHER, false);
        }
    } else if (placement->phase == APART && took >= placement->together_took) {
        decide(placement, false);
    } else if (placement->asked == MEASURED && placement->phase == APART) {
        decide(placement, true);
    } else if (placement->asked == MEASURED) {
        placement->together_took = took;
        begin(placement, APART, true);
    }
    placement->asked++;
    placed->asked++;
}

void
placement_spread(Placement *placement, unsigned workers)
{
    if (workers == placement->workers) {
        return;
    }
    g_assert(workers <= placement->core_count);
    placement->workers = workers;
    if (placement->phase != KEPT) { /* repeat the interrupted trial */
        placement->phase = KEPT;
        placement->asked = placement->keep * MEASURED;
    }
    arrange(placement, workers == 1 && placement->apart);
}

static void
decide(Placement *placement, bool apart)
{
    placement->keep = apart == placement->apart
                          ? CLAMP(placement->keep * 2, KEEP_FIRST, KEEP_MAX)
                          : KEEP_FIRST;
    placement->apart = apart;
    begin(placement, KEPT, apart);
}

static void
begin(Placement *placement, Phase phase, bool apart)
{
    arrange(placement, apart);
    placement->phase = phase;
    placement->asked = 0;
    placement->began = placement->now;
}

/* Gives each free core to one of the busiest processes, if they are to be
 * @apart. */
static void
arrange(Placement *placement, bool apart)
{
    GPtrArray *processes = placement->processes;

    if (apart && placement->phase == TOGETHER) {
        g_ptr_array_sort(processes, compare_busy);
    }
    for (unsigned i = 0; i < processes->len; i++) {
        Placed *placed = processes->pdata[i];
        bool own =
            apart && placed->ring != NULL && i + 1 < placement->core_count;

        move(placed, own ? placement->cores[i + 1] : home(placement, placed),
             own);
        placed->asked = 0;
    }
}

static gint
compare_busy(gconstpointer a, gconstpointer b)
{
    const Placed *x = *(Placed *const *)a;
    const Placed *y = *(Placed *const *)b;

    return x->asked > y->asked ? -1 : x->asked < y->asked;
}

/* Returns the core of the worker that runs @placed. */
static int
home(const Placement *placement, const Placed *placed)
{
    return placement->cores[(placed->node - 1) % placement->workers];
}

static void
move(const Placed *placed, int core, bool apart)
{
    cpu_set_t one;

    CPU_ZERO(&one);
    CPU_SET((size_t)core, &one);
    /* This fails if the process has just ended. Its carrier will notice
     * that. */
    sched_setaffinity(placed->process, sizeof one, &one);
    if (placed->ring != NULL) {
        ring_part(placed->ring, apart);
    }
}

void
placement_add(Placement *placement, Placed *placed)
{
    move(placed, home(placement, placed), false);
    g_mutex_lock(&placement->mutex);
    g_ptr_array_add(placement->processes, placed);
    g_mutex_unlock(&placement->mutex);
}

void
placement_remove(Placement *placement, Placed *placed)
{
    g_mutex_lock(&placement->mutex);
    g_ptr_array_remove(placement->processes, placed);
    g_mutex_unlock(&placement->mutex);
}

Placement *
placement_new(const int *cores, unsigned core_count)
{
    Placement *placement = g_new0(Placement, 1);

    placement->cores = g_memdup2(cores, core_count * sizeof *cores);
    placement->core_count = core_count;
    placement->processes = g_ptr_array_new();
    placement->phase = KEPT;
    placement->keep = 1;
    placement->workers = 1;
    g_mutex_init(&placement->mutex);
    return placement;
}

void
placement_free(Placement *placement)
{
    g_mutex_clear(&placement->mutex);
    g_free(placement->cores);
    g_ptr_array_unref(placement->processes);
    g_free(placement);
}
