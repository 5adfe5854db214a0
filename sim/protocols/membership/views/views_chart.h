/* SPDX-License-Identifier: Apache-2.0 */
/* The chart "views": for each member, the truth and what the others believe. */
#ifndef SEEDBED_VIEWS_CHART_H
#define SEEDBED_VIEWS_CHART_H

#include "sim/protocols/membership/views/views_past.h"

/* Adds the chart of a run that ended at @end. */
void views_chart(ViewsPast *past, Charts *charts, SimTime end);

#endif
