/* SPDX-License-Identifier: Apache-2.0 */
/* Judges scripts by their PROBE_SCRIPT: an error violates the run, and a script
 * that has not finished makes its verdict unknown. Collects their metrics. */
#ifndef SEEDBED_SCRIPT_CHECKS_H
#define SEEDBED_SCRIPT_CHECKS_H

#include "sim/checks/checks.h"

/* A setting is wrong. This violation ends the run, which is then refused. */
#define SCRIPT_CHECKS_SETTING "setting"

extern const CheckFamily script_checks_family;

/* Sets the metric @name to @value, or with @add increases it. If the name is
 * taken or there are too many, reports a violation of @host. @family is the
 * state of script_checks_family. Adding 0 to "NAME BETTER TITLE" declares a
 * metric; BETTER is more, less, harm, safe or -. */
void script_checks_metric(void *family, NodeId host, const char *name,
                          uint64_t value, bool add);
/* Reports that @host violates @check. @error is a line and a traceback. */
void script_checks_fail(void *family, const char *check, NodeId host,
                        Slice error);
/* Returns true if the script of host @id has finished. */
bool script_checks_finished(const Checks *checks, NodeId id);

#endif
