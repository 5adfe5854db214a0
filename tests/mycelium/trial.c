/* SPDX-License-Identifier: Apache-2.0 */
/* trial short|full NAME: runs one test in the working directory. Exits with 1
 * if it fails, and with 2 if only a figure misses its requirement. Without
 * arguments, it lists the names. */
#include "tests/mycelium/trial.h"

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
        for (const Trial *trial = trial_table; trial->name != NULL; trial++) {
            puts(trial->name);
        }
        return 0;
    }
    DEMAND(site.full || (argc == 3 && strcmp(argv[1], "short") == 0),
           "usage: trial short|full NAME");
    setlinebuf(stdout);
    signal(SIGPIPE, ignore);
    for (const Trial *trial = trial_table; trial->name != NULL; trial++) {
        if (strcmp(argv[2], trial->name) == 0) {
            site_configure("");
            trial->run(&site);
            site_finish(&site);
            return site.unmet > 0 ? 2 : 0;
        }
    }
    errx(1, "no test is called %s", argv[2]);
}
