/* SPDX-License-Identifier: Apache-2.0 */
/* Compares what a run printed with what its seed prints without faults. */
#ifndef SEEDBED_REPORT_LOG_COMPARE_H
#define SEEDBED_REPORT_LOG_COMPARE_H

#include "sim/report/report_log.h"

/* Both arrays hold ReportLogLine; @calm is of the run without faults. Printed
 * @lines without a partner there become REPORT_LOG_EXTRA. Lines of @calm
 * without a partner are added as REPORT_LOG_MISSING, unless they come after the
 * end of the run. */
void report_log_compare(const ReportData *data, GArray *lines, GArray *calm);

#endif
