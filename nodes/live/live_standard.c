/* SPDX-License-Identifier: Apache-2.0 */
/* Standard streams that are closed or full. */
#include "nodes/live/live_standard.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>

#include "nodes/live/live.h"

void
live_standard_hold(void)
{
    for (int fd = 0; fd <= 2; fd++) {
        if (fcntl(fd, F_GETFD) < 0) {
            /* The lowest free number is this one. Input cannot be read, and
             * output not be written. */
            int held = open("/dev/null", fd == 0 ? O_WRONLY : O_RDONLY);

            (void)held;
        }
    }
    signal(SIGXFSZ, SIG_IGN); /* then a write fails instead */
}

void
live_standard_hold_hangup(bool held)
{
    sigset_t hangup;

    sigemptyset(&hangup);
    sigaddset(&hangup, SIGHUP);
    pthread_sigmask(held ? SIG_BLOCK : SIG_UNBLOCK, &hangup, NULL);
}

int
live_standard_end(const char *program, int code)
{
    errno = 0;
    if (fflush(stdout) == 0 && ferror(stdout) == 0) {
        return code;
    }
    fprintf(stderr, "%s: cannot write to standard output%s%s\n", program,
            errno != 0 ? ": " : "", errno != 0 ? strerror(errno) : "");
    return LIVE_FAILED;
}
