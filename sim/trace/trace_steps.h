/* SPDX-License-Identifier: Apache-2.0 */
/* Writes the steps of a run for its page, as text in gzip. The first
 * character of each line says what it is:
 *
 *     #STEP HOST TIME CLOCK CAUSE   begins a step. TIME is the true time and
 *                                   CLOCK that of the host, in seconds. CAUSE
 *                                   counts the steps since the one that sent
 *                                   the message, set the timer or asked the
 *                                   disk. An unknown value is "-".
 *      LINE                         a line of the text trace, without its time
 *     =HOST NAME<tab>VALUE          a value of host_states.h changes
 *     -HOST NAME                    it ends
 *     ^HOST                         the host starts
 *     ~HOST                         its program ends
 *     !TEXT                         a note for the reader
 *
 * If the first steps are left out, step 0 has the values before the others. */
#ifndef SEEDBED_TRACE_STEPS_H
#define SEEDBED_TRACE_STEPS_H

#include "sim/trace/trace_text.h"

#define TRACE_STEPS_FILE "trace.steps.gz"
#define TRACE_STEPS_MAX  100000u

typedef struct TraceSteps TraceSteps;

/* Steps before the time @from only count for the values. Of too many steps,
 * those before the time @around are kept. @note may be NULL. */
TraceSteps *trace_steps_new(const TraceAbout *about, SimTime from,
                            SimTime around, const char *note);
void trace_steps_observe(TraceSteps *steps, const Record *record);
/* Writes TRACE_STEPS_FILE into @folder. On an error, returns false and sets
 * @error. */
bool trace_steps_write(TraceSteps *steps, const char *folder, GError **error);
/* NULL is allowed. */
void trace_steps_free(TraceSteps *steps);

#endif
