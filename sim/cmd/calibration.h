/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the costs of a CPU with which simulated loads take the CPU time that
 * they took live. The costs change how inputs are batched, so the loads are
 * simulated again with each estimate. */
#ifndef SEEDBED_CALIBRATION_H
#define SEEDBED_CALIBRATION_H

#include "sim/run/run.h"

#define CALIBRATION_LOADS_MAX 8u

typedef struct CalibrationLoad {
    char **sets;         /* that make the scenario this load; owned */
    uint64_t operations; /* of a run; 0: those that its clients state */
    double live_ns;      /* CPU time of an operation */
    double counts[3];    /* of an operation: inputs, bytes and calls */
    double simulated_ns; /* with the costs that were found */
} CalibrationLoad;

typedef struct Calibration {
    RunOptions run;
    unsigned group;   /* the index of the measured nodes */
    const char *path; /* of their keys, as in ScenarioGroup */
    bool fits_call;   /* the loads tell a call from an input */
    CalibrationLoad loads[CALIBRATION_LOADS_MAX];
    unsigned count;
    ScenarioCpu costs; /* the first estimate, and then the result */
} Calibration;

/* On an error, these return false and set @error. */
bool calibration_solve(Calibration *self, GError **error);
/* Runs a live node of the built-in @program in the empty @folder, and adds its
 * loads and their scenario, whose path lives as long as the process. */
bool calibration_live_measure(Calibration *self, const char *program,
                              const char *folder, GError **error);
/* Returns @costs as the value of nodes.cpu. The caller owns the text. */
char *calibration_text(const ScenarioCpu *costs);

#endif
