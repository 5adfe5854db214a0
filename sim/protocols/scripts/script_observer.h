/* SPDX-License-Identifier: Apache-2.0 */
/* Runs the script under `expect`. It gets the facts that it asks for, and its
 * errors violate the run. It reads only records, so it changes no digest. */
#ifndef SEEDBED_SCRIPT_OBSERVER_H
#define SEEDBED_SCRIPT_OBSERVER_H

#include "sim/checks/checks.h"

/* Must come after script_checks_family, which keeps its metrics. */
extern const CheckFamily script_observer_family;

#endif
