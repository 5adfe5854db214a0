/* SPDX-License-Identifier: Apache-2.0 */
/* The table of requests against faults. */
#ifndef SEEDBED_FINDINGS_OVERVIEW_H
#define SEEDBED_FINDINGS_OVERVIEW_H

#include "sim/seedbed_test/findings/findings.h"

/* Returns a sentence that explains @fault, such as "lost-answer"; or "". */
const char *findings_overview_fault(const char *fault);
/* Appends the section. On an error, returns false and sets @error. */
bool findings_overview(GString *out, const Findings *findings, Results *results,
                       GError **error);

#endif
