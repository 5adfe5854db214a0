/* SPDX-License-Identifier: Apache-2.0 */
/* Starts seedbed, and reads its figures from the kernel and from run.json. */
#include "tests/bench/launch.h"

#include <errno.h>
#include <json-glib/json-glib.h>
#include <spawn.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "tests/bench/bench.h"

/* Returns true if the command succeeds. */
static bool
execute(const char *const *words, Launch *launch)
{
    double start = bench_seconds();
    struct rusage usage = {0};
    int status = -1;
    pid_t child;

    if (posix_spawnp(&child, words[0], NULL, NULL, (char **)(uintptr_t)words,
                     environ) != 0) {
        return false;
    }
    while (wait4(child, &status, 0, &usage) < 0 && errno == EINTR) {
    }
    launch->seconds = bench_seconds() - start;
    launch->kib = (double)usage.ru_maxrss;
    launch->cpu_seconds =
        (double)(usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) +
        (double)(usage.ru_utime.tv_usec + usage.ru_stime.tv_usec) / 1e6;
    return status == 0;
}

static bool
read_result(const char *out, Launch *launch)
{
    g_autofree char *path = g_build_filename(out, "run.json", NULL);
    g_autoptr(JsonParser) parser = json_parser_new();
    JsonObject *run;

    if (!json_parser_load_from_file(parser, path, NULL)) {
        return false;
    }
    run = json_node_get_object(json_parser_get_root(parser));
    launch->events = json_object_get_double_member(run, "events");
    launch->messages = json_object_get_double_member(
        json_object_get_object_member(run, "messages"), "sent");
    launch->virtual_seconds =
        json_object_get_double_member(run, "virtual_ns") / 1e9;
    g_strlcpy(launch->digest, json_object_get_string_member(run, "digest"),
              sizeof(launch->digest));
    return true;
}

Launch
launch_run(const char *self, const char *scenario, const char *const *options,
           const char *tiny)
{
    g_autofree char *here = g_path_get_dirname(self);
    g_autofree char *program = g_build_filename(here, "../../seedbed", NULL);
    g_autofree char *folder = g_dir_make_tmp("seedbed-bench-XXXXXX", NULL);
    g_autofree char *out = g_build_filename(folder, "run", NULL);
    const char *words[32] = {program, "run", scenario, "-q", "--out", out};
    const char *const remove[] = {"rm", "-rf", "--", folder, NULL};
    Launch launch = {0};
    unsigned count = 6;
    bool good;

    while (*options != NULL) {
        g_assert(count + 2 < G_N_ELEMENTS(words));
        words[count++] = *options++;
    }
    words[count] = bench_tiny() ? tiny : NULL;
    good =
        folder != NULL && execute(words, &launch) && read_result(out, &launch);
    (void)execute(remove, &(Launch){0});
    if (!good) {
        fprintf(stderr, "%s: %s run %s did not pass\n", self, program,
                scenario);
        exit(EXIT_FAILURE);
    }
    return launch;
}

Launch
launch_shell(const char *script)
{
    Launch launch = {0};

    if (!execute((const char *[]){"sh", "-ec", script, NULL}, &launch)) {
        fprintf(stderr, "'%s' has failed\n", script);
        exit(EXIT_FAILURE);
    }
    return launch;
}
