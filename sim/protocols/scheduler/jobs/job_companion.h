/* SPDX-License-Identifier: Apache-2.0 */
/* The companion of nodes/scheduler/jobs. */
#ifndef SEEDBED_JOB_COMPANION_H
#define SEEDBED_JOB_COMPANION_H

#include "sim/companion/companion.h"

extern const Companion job_companion;

#endif
