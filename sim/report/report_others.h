/* SPDX-License-Identifier: Apache-2.0 */
/* Chooses the nodes of a large run that get a row in a picture of roles, and
 * sums up the roles of the others. */
#ifndef SEEDBED_REPORT_OTHERS_H
#define SEEDBED_REPORT_OTHERS_H

#include "sim/report/report_data.h"

#define REPORT_OTHERS_ABOVE 30u /* up to this many nodes, each has a row */
#define REPORT_OTHERS_SHOWN 8u

/* A time in which some of the other nodes have a role. */
typedef struct ReportShare {
    unsigned role;
    SimTime start, end;
    unsigned low, high; /* in percent of the height of their row */
} ReportShare;

/* Sets REPORT_OTHERS_SHOWN items of @shown, which is by node and all false.
 * Returns the ReportShare of all other nodes, which the caller owns. */
GArray *report_others(const ReportData *data, bool *shown);

#endif
