/* SPDX-License-Identifier: Apache-2.0 */
/* Starts child processes, and talks to them through pipes. */
#include "tests/mycelium/actor.h"

#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

static void
die_with_parent(void *parent)
{
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (getppid() != *(pid_t *)parent) {
        _exit(1);
    }
}

Actor
actor_spawn(const char *command, int log_fd)
{
    g_auto(GStrv) words = g_strsplit(command, " ", -1);
    GError *error = NULL;
    Actor actor = {.answer = " "};
    pid_t self = getpid();
    int answers;

    if (!g_spawn_async_with_pipes_and_fds(
            NULL, (const char *const *)words, NULL,
            G_SPAWN_SEARCH_PATH | G_SPAWN_DO_NOT_REAP_CHILD, die_with_parent,
            &self, -1, -1, log_fd, NULL, NULL, 0, &actor.pid, &actor.commands,
            &answers, NULL, &error)) {
        errx(1, "%s", error->message);
    }
    actor.answers = fdopen(answers, "r");
    g_strlcpy(actor.name, command, sizeof actor.name);
    return actor;
}

Actor
actor_start(const char *format, ...)
{
    g_autofree char *command = NULL;
    va_list arguments;
    Actor actor;

    va_start(arguments, format);
    command = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    actor = actor_spawn(command, -1);
    actor_listen(&actor);
    DEMAND_EQUAL(actor_value(&actor, "health"), SEEDBED_HEALTH_READY);
    return actor;
}

Actor
actor_fork(const char *name, void (*run)(void *context), void *context)
{
    pid_t self = getpid();
    Actor actor = {.pid = fork(), .commands = -1};

    DEMAND(actor.pid >= 0, "cannot start %s", name);
    if (actor.pid == 0) {
        die_with_parent(&self);
        run(context);
        _exit(0);
    }
    g_strlcpy(actor.name, name, sizeof actor.name);
    return actor;
}

void
actor_tell(Actor *actor, const char *command)
{
    DEMAND(dprintf(actor->commands, "%s\n", command) > 0, "%s has ended",
           actor->name);
}

void
actor_listen(Actor *actor)
{
    DEMAND(fgets(actor->answer + 1, sizeof actor->answer - 1, actor->answers),
           "%s has ended without an answer", actor->name);
}

void
actor_ask(Actor *actor, const char *command)
{
    actor_tell(actor, command);
    actor_listen(actor);
}

double
actor_value(const Actor *actor, const char *key)
{
    g_autofree char *word = g_strdup_printf(" %s=", key);
    const char *found = strstr(actor->answer, word);

    DEMAND(found != NULL, "the answer of %s has no %s", actor->name, key);
    return g_ascii_strtod(found + strlen(word), NULL);
}

static void
reap(Actor *actor, int expected)
{
    int status;

    if (actor->commands >= 0) {
        close(actor->commands);
    }
    DEMAND_SOON(waitpid(actor->pid, &status, WNOHANG) == actor->pid);
    DEMAND(status == expected, "%s has ended with %s %d", actor->name,
           WIFEXITED(status) ? "exit code" : "signal",
           WIFEXITED(status) ? WEXITSTATUS(status) : WTERMSIG(status));
    g_clear_pointer(&actor->answers, fclose);
    actor->pid = 0;
}

void
actor_finish(Actor *actor)
{
    reap(actor, 0);
}

void
actor_kill(Actor *actor)
{
    kill(actor->pid, SIGKILL);
    reap(actor, W_EXITCODE(0, SIGKILL));
}

void
actor_pause(Actor *actor)
{
    int status;

    kill(actor->pid, SIGSTOP);
    DEMAND(waitpid(actor->pid, &status, WUNTRACED) == actor->pid &&
               WIFSTOPPED(status),
           "%s has ended", actor->name);
}

void
actor_check(const Actor *actor)
{
    DEMAND(waitpid(actor->pid, NULL, WNOHANG) == 0, "%s has ended",
           actor->name);
}

bool
actor_has_halted(Actor *actor)
{
    siginfo_t end = {0};

    waitid(P_PID, (id_t)actor->pid, &end, WEXITED | WNOHANG | WNOWAIT);
    if (end.si_pid != 0) {
        reap(actor, end.si_code == CLD_EXITED ? W_EXITCODE(1, 0)
                                              : W_EXITCODE(0, SIGKILL));
    }
    return end.si_pid != 0;
}
