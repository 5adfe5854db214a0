/* SPDX-License-Identifier: Apache-2.0 */
/* Catches the two signals with which GLib and assertions end a process. */
#include "sim/cmd/no_memory.h"

#include <signal.h>
#include <string.h>
#include <unistd.h>

#include "nodes/host/fatal.h"
#include "sim/run/run.h"

static char last_line[200];

static void
on_signal(int number)
{
    if (fatal_lacks_memory()) {
        (void)!write(STDERR_FILENO, last_line, strlen(last_line));
        _exit(RUN_INTERNAL);
    }
    raise(number);
}

void
no_memory_catch(const char *verb, const char *advice)
{
    struct sigaction action = {.sa_handler = on_signal,
                               .sa_flags = (int)SA_RESETHAND};

    g_snprintf(last_line, sizeof last_line, "seedbed %s: out of memory; %s\n",
               verb, advice);
    fatal_watch_glib();
    sigaction(SIGABRT, &action, NULL);
    sigaction(SIGTRAP, &action, NULL);
}
