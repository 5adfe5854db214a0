/* SPDX-License-Identifier: Apache-2.0 */
/* Measures `seedbed run` as a user starts it: in a new process, with a run
 * folder. */
#ifndef SEEDBED_BENCH_LAUNCH_H
#define SEEDBED_BENCH_LAUNCH_H

typedef struct Launch {
    double seconds; /* from its start to its exit */
    double cpu_seconds;
    double kib; /* the largest resident set of its processes */
    double events, messages, virtual_seconds;
    char digest[33];
} Launch;

/* Runs @scenario with the seedbed of the build that has the benchmark @self.
 * @options end with NULL. If bench_tiny(), the option @tiny follows them,
 * unless it is NULL. Ends the benchmark if the run does not pass. */
Launch launch_run(const char *self, const char *scenario,
                  const char *const *options, const char *tiny);
/* The same for a command of the shell. It measures only time and memory. */
Launch launch_shell(const char *script);

#endif
