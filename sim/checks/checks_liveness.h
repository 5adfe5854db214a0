/* SPDX-License-Identifier: Apache-2.0 */
/* Checks the progress of a healed core: it must get a leader, commit an entry
 * and complete an operation, each within expect.liveness.within. */
#ifndef SEEDBED_CHECKS_LIVENESS_H
#define SEEDBED_CHECKS_LIVENESS_H

#include "sim/checks/checks.h"

extern const CheckFamily checks_liveness_family;

/* Returns true if the run is excused because the core was no quorum. The
 * scenario must have expect.liveness. */
bool checks_liveness_lacked_quorum(const Checks *checks);

#endif
