/* SPDX-License-Identifier: Apache-2.0 */
/* Simulates each load, and fits the costs to the work that was counted. */
#include "sim/cmd/calibration.h"

#include <math.h>

#include "sim/scenario/scenario_value.h"

#define ROUNDS 3u

enum { INPUT, BYTE, CALL, COSTS };

char *
calibration_text(const ScenarioCpu *costs)
{
    g_autofree char *byte =
        scenario_value_text(SCENARIO_TYPE_FINE_TIME, (int64_t)costs->byte_ps);

    return g_strdup_printf("{input: %" G_GUINT64_FORMAT " ns, byte: %s, "
                           "call: %" G_GUINT64_FORMAT " ns}",
                           costs->input, byte, costs->call);
}

static bool
count_work(const Calibration *self, CalibrationLoad *load, GError **error)
{
    static RunResult result;
    g_autofree char *costs = calibration_text(&self->costs);
    g_autofree char *own = g_strconcat(self->path, "cpu=", costs, NULL);
    g_autoptr(GPtrArray) sets = g_ptr_array_new();
    RunOptions run = self->run;
    const CpuWork *work = &result.cpu_work[self->group];
    double operations;
    int status;

    for (char **set = run.sets; set != NULL && *set != NULL; set++) {
        g_ptr_array_add(sets, *set);
    }
    for (char **set = load->sets; *set != NULL; set++) {
        g_ptr_array_add(sets, *set);
    }
    g_ptr_array_add(sets, own);
    g_ptr_array_add(sets, NULL);
    run.sets = (char **)sets->pdata;
    run.no_folder = true;
    status = run_scenario(&run, &result, error);
    if (status == RUN_BAD_ARGUMENTS || status == RUN_INTERNAL) {
        return false;
    }
    operations = (double)(load->operations ?: result.loaded
                              ?: run_metric(&result, METRIC(operations_ok)));
    if (status != RUN_PASS || operations == 0 || work->inputs == 0) {
        g_set_error(
            error, G_OPTION_ERROR, 0, "with %s and %s: %s", load->sets[0], own,
            status == RUN_VIOLATED ? result.violations[0].message
            : status != RUN_PASS   ? result.unknown
            : work->inputs == 0    ? "no client talks to these nodes"
                                : "no operation succeeds; if a Linux program "
                                  "makes them, give --operations");
        return false;
    }
    load->counts[INPUT] = (double)work->inputs / operations;
    load->counts[BYTE] = (double)work->bytes / operations;
    load->counts[CALL] = (double)work->calls / operations;
    return true;
}

static double
spent(const CalibrationLoad *load, const double *costs)
{
    return load->counts[INPUT] * costs[INPUT] +
           load->counts[BYTE] * costs[BYTE] + load->counts[CALL] * costs[CALL];
}

/* Minimises the squares of the relative errors, one cost at a time. The cost
 * @fixed stays, and none becomes negative. */
static void
descend(const Calibration *self, double *costs, unsigned fixed)
{
    for (unsigned step = 0; step < 100'000; step++) {
        unsigned cost = step % COSTS;
        double slope = 0, curve = 0;

        for (unsigned i = 0; cost != fixed && i < self->count; i++) {
            const CalibrationLoad *load = &self->loads[i];
            double share = load->counts[cost] / load->live_ns;

            slope += share * (1 - spent(load, costs) / load->live_ns);
            curve += share * share;
        }
        costs[cost] =
            curve > 0 ? MAX(costs[cost] + slope / curve, 0) : costs[cost];
    }
}

/* Two sizes cannot tell a call from an input. But a server spends about a tenth
 * of its time outside of calls, or more, and a batch does not save that. */
static double
least_input(const Calibration *self)
{
    double least = INFINITY;

    for (unsigned i = 0; i < self->count; i++) {
        least =
            MIN(least, self->loads[i].live_ns / self->loads[i].counts[INPUT]);
    }
    return least / 10;
}

bool
calibration_solve(Calibration *self, GError **error)
{
    double usual_call = (double)self->costs.call;

    g_assert(self->count >= 2 && self->count <= CALIBRATION_LOADS_MAX);
    for (unsigned turn = 0; turn < ROUNDS; turn++) {
        double costs[COSTS] = {[CALL] = usual_call};

        for (unsigned i = 0; i < self->count; i++) {
            if (!count_work(self, &self->loads[i], error)) {
                return false;
            }
        }
        descend(self, costs, self->fits_call ? COSTS : CALL);
        if (!self->fits_call && costs[INPUT] < least_input(self)) {
            costs[INPUT] = least_input(self); /* the calls must be faster */
            descend(self, costs, INPUT);
        }
        self->costs =
            (ScenarioCpu){(SimTime)round(MIN(costs[INPUT], 6e10)),
                          (uint64_t)round(MIN(1e3 * costs[BYTE], 1e9)),
                          (SimTime)round(MIN(costs[CALL], 6e10))};
        for (unsigned i = 0; i < self->count; i++) {
            self->loads[i].simulated_ns = spent(&self->loads[i], costs);
        }
    }
    return true;
}
