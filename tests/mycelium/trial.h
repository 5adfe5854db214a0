/* SPDX-License-Identifier: Apache-2.0 */
/* The tests, which README.md describes. Each starts the broker, and closes all
 * its clients before it returns. */
#ifndef SEEDBED_TRIAL_H
#define SEEDBED_TRIAL_H

#include "tests/mycelium/pair.h"
#include "tests/mycelium/site.h"

typedef struct Trial {
    const char *name;
    void (*run)(Site *site);
} Trial;

/* The tests of this program. The last row has no name. */
extern const Trial trial_table[];

void trial_flow(Site *site);
void trial_routing(Site *site);
void trial_throughput(Site *site);
void trial_scaling(Site *site);
void trial_restart(Site *site);
void trial_isolation(Site *site);
void trial_format(Site *site);
void trial_interfaces(Site *site);
void trial_sustained(Site *site);
void trial_memory(Site *site);
void trial_limits(Site *site);
void trial_reload(Site *site);
void trial_shutdown(Site *site);
void trial_crash(Site *site);
void trial_slow(Site *site);
void trial_circuit(Site *site);
void trial_monitoring(Site *site);

#endif
