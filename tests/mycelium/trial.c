/* SPDX-License-Identifier: Apache-2.0 */
/* trial short|full NAME: runs one test in the working directory. Exits with 1
 * if it fails, and with 2 if only a figure misses its requirement. Without
 * arguments, it lists the names. */
#include "tests/mycelium/trial.h"

static const struct {
    const char *name;
    void (*run)(Site *site);
} trials[] = {
    {"flow", trial_flow},
    {"routing", trial_routing},
    {"throughput", trial_throughput},
    {"scaling", trial_scaling},
    {"restart", trial_restart},
    {"isolation", trial_isolation},
    {"format", trial_format},
    {"interfaces", trial_interfaces},
    {"sustained", trial_sustained},
    {"memory", trial_memory},
    {"limits", trial_limits},
    {"reload", trial_reload},
    {"shutdown", trial_shutdown},
    {"crash", trial_crash},
    {"slow", trial_slow},
    {"circuit", trial_circuit},
    {"monitoring", trial_monitoring},
};

/* Unlike SIG_IGN, a handler is not passed on to the programs under test. */
static void
ignore(int number)
{
    (void)number;
}

int
main(int argc, char **argv)
{
    Site site = {.full = argc == 3 && strcmp(argv[1], "full") == 0};

    if (argc == 1) {
        for (size_t i = 0; i < G_N_ELEMENTS(trials); i++) {
            puts(trials[i].name);
        }
        return 0;
    }
    DEMAND(site.full || (argc == 3 && strcmp(argv[1], "short") == 0),
           "usage: trial short|full NAME");
    setlinebuf(stdout);
    signal(SIGPIPE, ignore);
    for (size_t i = 0; i < G_N_ELEMENTS(trials); i++) {
        if (strcmp(argv[2], trials[i].name) == 0) {
            site_configure("");
            trials[i].run(&site);
            site_finish(&site);
            return site.unmet > 0 ? 2 : 0;
        }
    }
    errx(1, "no test is called %s", argv[2]);
}
