/* SPDX-License-Identifier: Apache-2.0 */
/* Finds two causes of a death that a signal or an exit status does not show: a
 * sanitizer's report, and a lack of real memory. */
#ifndef SEEDBED_DEATH_CAUSE_H
#define SEEDBED_DEATH_CAUSE_H

#include "sim/carriers/carrier.h"

/* By default, UBSan goes on after a report, and names no function. */
#define DEATH_CAUSE_UBSAN "halt_on_error=1:print_stacktrace=1"

/* Returns how many processes Linux has killed for lack of memory, on the whole
 * machine. Returns 0 if that is unknown. */
uint64_t death_cause_kills(void);
/* Replaces the text of @death if it has one of the two causes. @kills is the
 * result of death_cause_kills() before the process started. */
void death_cause_find(CarrierDeath *death, uint64_t kills);
/* Returns true if the process died for lack of real memory. */
bool death_cause_is_memory(const CarrierDeath *death);

#endif
