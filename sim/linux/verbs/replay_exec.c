/* SPDX-License-Identifier: Apache-2.0 */
/* The visit takes place in the child process of the run. The parent restores
 * the terminal, because it also outlives a child that is killed. */
#include "sim/cmd/replay_visit.h"

#include <errno.h>
#include <signal.h>
#include <sys/mman.h>
#include <termios.h>
#include <unistd.h>

#include "sim/carriers/diversion.h"
#include "sim/companion/trace_words.h"
#include "sim/linux/containers/world_visit.h"
#include "sim/linux/run/node_files.h"
#include "sim/scenario/scenario_command.h"
#include "sim/util/command_words.h"
#include "sim/util/shell_word.h"

#define SHELL     "test -x /bin/bash && exec /bin/bash; exec /bin/sh"
#define NOT_BEGUN (-1) /* in place of an exit code */

/* It is in memory that parent and child share. */
typedef struct Shared {
    const ReplayVisit *given;
    Scenario *scenario;
    SimTime until;
    bool terminal;
    struct termios modes;
    int status;
    char error[512];
} Shared;

/* If the reader of a pipe has gone, ends like any program that writes to it. */
static bool
print(void *user, int fd, Slice bytes, GError **error)
{
    FILE *out = fd == 1 ? diversion_output() : diversion_error();

    if (fwrite(bytes.data, 1, bytes.size, out) == bytes.size &&
        fflush(out) == 0) {
        return true;
    }
    if (errno == EPIPE) {
        ((Shared *)user)->status = 128 + SIGPIPE;
    } else {
        g_set_error(error, RUN_ERROR, 0, "cannot write the output: %s",
                    g_strerror(errno));
    }
    return false;
}

static int
execute(Shared *self, Visit *visit, GError **error)
{
    g_autoptr(GString) command = g_string_new(NULL);
    char **word = self->given->words;
    g_autofree char *list = command_words_join(word);
    struct termios raw = self->modes;
    int status;

    if (self->terminal) {
        g_autofree char *kind = g_shell_quote(g_getenv("TERM") ?: "dumb");

        g_string_printf(command, "export TERM=%s; ", kind);
        cfmakeraw(&raw);
        tcsetattr(STDIN_FILENO, TCSADRAIN, &raw);
        visit->limit = self->given->limit ?: SIM_NEVER;
    }
    g_string_append(command, *word != NULL ? "exec" : SHELL);
    for (; *word != NULL; word++) {
        shell_word(command, *word);
    }
    /* An image may have no shell. */
    visit->command =
        scenario_command_of(self->scenario, visit->host)->image != NULL &&
                !self->terminal && *self->given->words != NULL
            ? list
            : command->str;
    visit->terminal = self->terminal;
    visit->notes = self->given->quiet ? NULL : diversion_error();
    visit->output = print;
    visit->user = self;
    signal(SIGPIPE, SIG_IGN);
    status = visit_run(visit, error);
    return self->status == 128 + SIGPIPE ? self->status : status;
}

static int
copy(const Shared *self, const Visit *visit, GError **error)
{
    g_autoptr(GString) problems = g_string_new(NULL);
    int status = node_files_copy(visit, self->scenario, self->given->words,
                                 self->given->out, problems, error);

    fputs(problems->str, diversion_error());
    return *error != NULL ? status : status != 0;
}

static void
say_moment(const Shared *self, const Visit *visit)
{
    const Scenario *scenario = self->scenario;
    TraceGroups groups = {scenario->hosts, scenario->host_group_count};
    g_autofree char *faults = world_visit_faults(visit->world);

    fprintf(diversion_error(), "[%s %u%s at %.9f s%s%s%s]\n",
            trace_words_host(visit->host, scenario->node_count), visit->host,
            trace_words_member(groups, visit->host), (double)visit->at / 1e9,
            visit->at < self->given->folder->virtual_ns
                ? ""
                : ", the end of the run",
            faults[0] != '\0' ? "; in force: " : "", faults);
    fflush(diversion_error());
}

/* If a node program crashes the child, the run is repeated. The command must
 * not run twice. */
static void
on_stop(const RunOptions *options, World *world, const RunResult *result)
{
    Shared *self = options->visit_user;
    const ReplayVisit *given = self->given;
    Visit visit = {world, given->host,
                   MIN(self->until, given->folder->virtual_ns),
                   .limit = given->limit ?: VISIT_LIMIT};
    g_autoptr(GError) error = NULL;

    if (self->status != NOT_BEGUN ||
        !run_folder_is_same(given->folder, result, self->until)) {
        return;
    }
    self->status = RUN_INTERNAL;
    g_strlcpy(self->error, "a step program crashed while the command ran",
              sizeof self->error);
    if (!given->quiet) {
        say_moment(self, &visit);
    }
    self->status = given->out != NULL ? copy(self, &visit, &error)
                                      : execute(self, &visit, &error);
    g_snprintf(self->error, sizeof self->error, "%s%s",
               error != NULL ? error->message : "",
               error != NULL && self->status == VISIT_TIMED_OUT
                   ? "; --limit gives it longer"
                   : "");
}

static int
replay_and_visit(const ReplayVisit *visit, const RunOptions *options,
                 RunResult *result, GError **error)
{
    Shared *self = mmap(NULL, sizeof *self, PROT_READ | PROT_WRITE,
                        MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    RunOptions visited = *options;
    int status = RUN_BAD_ARGUMENTS;

    g_assert(self != MAP_FAILED);
    *self = (Shared){visit, run_folder_scenario(visit->folder, error),
                     options->stop_at, .status = NOT_BEGUN};
    self->terminal = visit->out == NULL && isatty(STDOUT_FILENO) &&
                     isatty(STDERR_FILENO) &&
                     tcgetattr(STDIN_FILENO, &self->modes) == 0;
    visited.workers = 1;
    if (visited.stop_at >= visit->folder->virtual_ns) {
        visited.stop_at = SIM_NEVER; /* so that the end is judged, too */
    }
    visited.visit = on_stop;
    visited.visit_user = self;
    if (self->scenario != NULL &&
        scenario_command_of(self->scenario, visit->host) == NULL) {
        g_set_error(error, RUN_ERROR, 0,
                    "--%s: found %u, expected a node or a client with a Linux "
                    "program",
                    visit->out != NULL ? "copy" : "exec", visit->host);
    } else if (self->scenario != NULL) {
        status = run_scenario(&visited, result, error);
    }
    if (self->terminal) {
        tcsetattr(STDIN_FILENO, TCSADRAIN, &self->modes);
    }
    if (*error == NULL) {
        status = self->status != NOT_BEGUN ? self->status : RUN_INTERNAL;
    }
    if (*error == NULL && self->error[0] != '\0') {
        g_set_error_literal(error, RUN_ERROR, 0, self->error);
    }
    g_clear_pointer(&self->scenario, scenario_free);
    munmap(self, sizeof *self);
    return status;
}

__attribute__((constructor)) static void
plug_in(void)
{
    cmd_replay_visitor = replay_and_visit;
}
