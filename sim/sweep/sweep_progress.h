/* SPDX-License-Identifier: Apache-2.0 */
/* Shows the progress of a sweep on standard error, if that is a terminal. */
#ifndef SEEDBED_SWEEP_PROGRESS_H
#define SEEDBED_SWEEP_PROGRESS_H

#include "sim/sweep/sweep.h"

typedef struct SweepProgressView {
    unsigned width; /* of the terminal; 0: show nothing */
    double last;    /* time of the last update, in seconds since the start */
    bool drawn;     /* a bar is on the terminal */
    bool logs;      /* without a terminal, prints a line each minute */
} SweepProgressView;

void sweep_progress_init(SweepProgressView *view, bool quiet);
/* For SweepOptions.progress. @view is a SweepProgressView. */
void sweep_progress_show(void *view, const SweepProgress *progress);
/* Removes the progress bar. */
void sweep_progress_clear(SweepProgressView *view);

#endif
