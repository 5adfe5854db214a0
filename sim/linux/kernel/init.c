/* SPDX-License-Identifier: Apache-2.0 */
/* The command has ended when its first process has. The others are then killed,
 * unless a server without an image has put itself into the background. After
 * that the command runs again, or the node halts, or a client stays idle. The
 * kernel goes on in each case. */
#include "sim/linux/kernel/init.h"

#include <sys/wait.h>

#include "sim/linux/base/calls.h"
#include "sim/linux/files/filesystem.h"
#include "sim/linux/files/image_view.h"
#include "sim/linux/files/procfs.h"
#include "sim/linux/kernel/console.h"
#include "sim/linux/kernel/health.h"
#include "sim/linux/kernel/life.h"
#include "sim/linux/kernel/loader.h"
#include "sim/linux/kernel/test_template.h"
#include "sim/linux/kernel/trap.h"
#include "sim/util/command_words.h"

#define SHELL "/bin/sh"

static void begin_again(ThreadAlarm *alarm);
static void complete(void);

static ThreadAlarm restart = {.ring = begin_again};
static int first_id; /* 0: the command has ended, or a fault has killed it */
static int first_status;
static bool again;        /* the command that has ended runs again */
static uint64_t restarts; /* since the simulator last started the command */
static bool completed;    /* a test template has ended the command */
static bool stopping;
static bool detached; /* the last process takes the place of the first */

/* Looks for the program in the folders @search, as execvp() does. */
static long
load_words(char *const *words, char *const *variables, const char *search)
{
    char path[PATH_MAX];
    long result = -ENOENT;

    if (strchr(words[0], '/') != NULL) {
        return loader_run(words[0], words, variables);
    }
    while (*search != '\0' && (result == -ENOENT || result == -EACCES)) {
        const char *end = strchr(search, ':') ?: search + strlen(search);
        long error;

        base_format(path, sizeof path, "%.*s%s/%s", (int)(end - search), search,
                    end == search ? "." : "", words[0]);
        error = loader_run(path, words, variables);
        result = error == -ENOENT || error == -ENOTDIR ? result : error;
        search = end + (*end == ':');
    }
    return result;
}

/* Returns 0, or the exit status with which a shell would give up. */
static int
load(const char *command)
{
    char **words = init_words(command);
    char *shell[] = {"sh", "-c", (char *)command, NULL};
    const char *variable = NULL, *search = "";
    Fifo list = {0}, message = {0};
    char *const *variables;
    long error;

    do {
        variable = border_setting("variable", variable);
        fifo_push(&list, &variable, sizeof variable);
        search = variable && base_has_prefix(variable, "PATH=") ? variable + 5
                                                                : search;
    } while (variable != NULL);
    variables = (char *const *)fifo_bytes(&list);
    error = words == NULL      ? loader_run(SHELL, shell, variables)
            : words[0] == NULL ? -ENOENT
                               : load_words(words, variables, search);
    if (error != 0) {
        fifo_print(&message, "%.*s: %s\n", 200, words ? words[0] ?: "" : SHELL,
                   error == -ENOENT ? "not found, or its interpreter is missing"
                   : error == -EACCES
                       ? "permission denied"
                       : "not a program for x86-64, or a script without #!");
        sys_write(2, fifo_bytes(&message), message.size);
    }
    fifo_clear(&message);
    fifo_clear(&list);
    base_free(words);
    return error == 0 ? 0 : error == -ENOENT ? 127 : 126;
}

char **
init_words(const char *command)
{
    size_t size = strlen(command), count = 0;
    char **words, *text, *end;

    if (command[0] != COMMAND_WORDS_MARK[0]) {
        return NULL;
    }
    words = base_alloc(size * sizeof *words + size);
    text = memcpy(words + size, command + 1, size);
    for (; (end = strchr(text, COMMAND_WORDS_MARK[0])) != NULL;
         text = end + 1) {
        *end = '\0';
        words[count++] = text;
    }
    return words;
}

void
init_run_shell(const char *command)
{
    int status;

    if (__builtin_setjmp(thread_current->escape) != 0) {
        border_defeat(MAILBOX_DEFEAT_LIMIT, 0,
                      SHELL " cannot be run, or its command or a variable has "
                            "more than 128 KiB");
    }
    status = load(command);
    descriptor_release(thread_current);
    if (status != 0) {
        life_end_process(W_EXITCODE(status, 0));
    }
    trap_leave();
}

static void
run_first_thread(void)
{
    thread_current->process->folder = filesystem_home();
    console_open(thread_current->process);
    test_template_start(complete);
    init_run_shell(border_setting("command", NULL));
}

static bool
all_ended(void)
{
    const Thread *thread = TAILQ_FIRST(&thread_all);

    while (thread != NULL &&
           (thread->process->is_visitor || thread->process->is_check)) {
        thread = TAILQ_NEXT(thread, link);
    }
    return thread == NULL;
}

static Space *
begin(void)
{
    bool is_init = image_view_is_on() && border_setting("init", NULL) == NULL;
    Process *process = life_begin(NULL, is_init ? 1 : life_new_id());

    /* PAM gives each session the limits of process 1. */
    memcpy(procfs_init.limits, process->limits, sizeof process->limits);
    first_id = process->id;
    detached = stopping = completed = false;
    health_start();
    thread_new(process, process->id, run_first_thread);
    return life_new_space(process);
}

static void
begin_again(ThreadAlarm *alarm)
{
    assert(!alarm->set && all_ended());
    thread_fork_space(begin());
}

static void
signal_all(int number)
{
    Process *process;

    TAILQ_FOREACH (process, &thread_processes, link) {
        /* An engine sends the stop signal only to the first process. */
        bool spared = stopping && number != SIGKILL && number != SIGCONT &&
                      !detached && image_view_is_on() &&
                      process->id != first_id;

        if (process->space != NULL && !process->is_visitor && !spared) {
            thread_signal(process, NULL, number, SI_USER, 1, 0);
        }
    }
}

static void
complete(void)
{
    completed = true;
    signal_all(SIGKILL);
}

static void
halt(const char *reason)
{
    thread_paused = false;
    thread_alarm(&restart, SIM_NEVER);
    border_effect(EFFECT_HALT, reason, strlen(reason));
}

static void
on_all_ended(void)
{
    char reason[64];

    if (stopping) {
        halt("stopped");
    } else if (again) {
        restarts++;
        thread_alarm(&restart, thread_after(base_number(
                                   border_setting("restart", NULL))));
    } else if (border_setting("client", NULL) == NULL) {
        base_format(reason, sizeof reason, "its command ended %s %d",
                    WIFEXITED(first_status) ? "with status" : "by signal",
                    WTERMSIG(first_status) ?: WEXITSTATUS(first_status));
        halt(reason);
    }
}

/* The shell has left servers in the background, and they are the command
 * now. */
static void
detach(void)
{
    Process *process;

    detached = true;
    TAILQ_FOREACH (process, &thread_processes, link) {
        process->is_daemon = process->parent == NULL;
    }
}

static bool
restarts_after(int status)
{
    const char *limit = border_setting("restart_limit", NULL);

    return border_setting("restart", NULL) != NULL &&
           (status != 0 ||
            border_setting("restart_on_failure", NULL) == NULL) &&
           (limit == NULL || restarts < base_number(limit));
}

static void
on_node_ended(const Process *process)
{
    bool last = all_ended();
    bool serves = !stopping && border_setting("client", NULL) == NULL &&
                  border_setting("job", NULL) == NULL;
    /* Nobody else would see that a daemon has failed. */
    bool failed = serves && first_id != 0 && process->is_daemon &&
                  WIFEXITED(process->status) && process->status != 0;
    bool first = process->id == first_id || (detached && last) || failed;
    int status = first && completed ? 0 : process->status;

    if (first && !last && serves && process->status == 0 &&
        !image_view_is_on()) {
        detach();
        first = false;
    }
    test_template_ended(process);
    again = first ? !completed && restarts_after(status) : again;
    border_probe(MAILBOX_PROBE_EXIT,
                 (uint64_t[]){(uint64_t)process->id, (uint64_t)status, first,
                              process->parent != NULL
                                  ? (uint64_t)process->parent->id
                                  : 0,
                              stopping ? MAILBOX_END_STOPPED
                              : again  ? MAILBOX_END_AGAIN
                                       : MAILBOX_END_STAYS},
                 5, process->program, strlen(process->program));
    if (first) {
        first_id = 0;
        detached = false;
        first_status = status;
        test_template_stop();
        health_stop();
    }
    /* A shell ends at once with SIGTERM, but its children may need time. */
    if (first && (!stopping || image_view_is_on())) {
        signal_all(SIGKILL);
    }
    if (last) {
        on_all_ended();
    }
}

static void
on_ended(const Process *process)
{
    (process->is_check ? health_ended : on_node_ended)(process);
}

Space *
init_start(void)
{
    Space *space =
        *border_setting("command", NULL) != '\0' ? begin() : base_new(Space);

    life_ended = on_ended;
    space->born = true;
    return space;
}

/* Sends a signal to all processes, and halts when they have ended. */
static void
stop(int number)
{
    stopping = true;
    test_template_stop();
    health_stop();
    signal_all(number);
    if (all_ended()) {
        on_all_ended();
    }
}

void
init_input(const Input *input)
{
    if (input->kind == INPUT_STOP) {
        stop((int)base_number(border_setting("stop_signal", NULL) ?: "0")
                 ?: SIGTERM);
    } else if (input->kind == INPUT_CONFIG) {
        border_replace_settings(input->config.bytes);
        filesystem_restart();
        restarts = 0;
        begin_again(&restart);
    } else if (input->timer.id == MAILBOX_TIMER_KILL) {
        first_id = 0;
        detached = thread_paused = false;
        stop(SIGKILL);
    } else if (input->timer.id == MAILBOX_TIMER_LOOK) {
        if (first_id != 0 && !stopping) {
            health_look();
        }
    } else if (input->timer.id == MAILBOX_TIMER_PAUSE) {
        Process *process;

        thread_paused = true;
        TAILQ_FOREACH (process, &thread_processes, link) {
            thread_interrupt_for_stop(process);
        }
    } else if (input->timer.id == MAILBOX_TIMER_RESUME && thread_paused) {
        thread_paused = false;
        signal_all(SIGCONT);
    }
}
