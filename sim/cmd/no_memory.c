/* SPDX-License-Identifier: Apache-2.0 */
/* GLib logs an error if an allocation fails. If there is no memory for that
 * message either, it aborts. */
#include "sim/cmd/no_memory.h"

#include <errno.h>
#include <signal.h>
#include <string.h>
#include <unistd.h>

#include "sim/run/run.h"

static const char *last_line;

static void
give_up(void)
{
    G_GNUC_UNUSED ssize_t written =
        write(STDERR_FILENO, last_line, strlen(last_line));

    _exit(RUN_INTERNAL);
}

static void
on_error(const char *domain, GLogLevelFlags level, const char *message,
         void *data)
{
    if (strstr(message, "failed to allocate") != NULL) {
        give_up();
    }
    g_log_default_handler(domain, level, message, data);
}

/* If this returns, abort() ends the process. */
static void
on_abort(G_GNUC_UNUSED int number)
{
    if (errno == ENOMEM) {
        give_up();
    }
}

void
no_memory_catch(const char *line)
{
    struct sigaction action = {.sa_handler = on_abort,
                               .sa_flags = (int)SA_RESETHAND};

    last_line = line;
    g_log_set_handler("GLib", G_LOG_LEVEL_ERROR | G_LOG_FLAG_FATAL, on_error,
                      NULL);
    sigaction(SIGABRT, &action, NULL);
}
