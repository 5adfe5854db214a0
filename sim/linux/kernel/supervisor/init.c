/* SPDX-License-Identifier: Apache-2.0 */
/* The command has ended when its first process has. The others are then killed,
 * unless a server without an image has put itself into the background. After
 * that the command runs again, or the node halts, or a client stays idle. The
 * kernel goes on in each case. */
#include "sim/linux/kernel/supervisor/init.h"

#include <sys/wait.h>

#include "sim/linux/kernel/base/calls.h"
#include "sim/linux/kernel/base/setting_readers.h"
#include "sim/linux/kernel/calls/life.h"
#include "sim/linux/kernel/calls/loader.h"
#include "sim/linux/kernel/calls/trap.h"
#include "sim/linux/kernel/files/filesystem.h"
#include "sim/linux/kernel/files/procfs.h"
#include "sim/linux/kernel/network/network.h"
#include "sim/linux/kernel/supervisor/console.h"
#include "sim/linux/kernel/supervisor/container.h"
#include "sim/linux/kernel/supervisor/health.h"
#include "sim/linux/kernel/supervisor/test_template.h"
#include "sim/util/command_words.h"

#define SHELL "/bin/sh"
/* After so long a life, Docker's delay for restarts begins anew. */
#define LONG_LIFE (10 * SIM_S)

typedef enum State {
    DOWN,       /* no process is left, and only the simulator can start one */
    RUNNING,    /* the first process lives */
    DETACHED,   /* the first process has left daemons, which take its place */
    COMPLETING, /* a test template is done, and has killed the processes */
    ENDING,     /* the command has ended by itself; the rest are being killed */
    RESTARTING, /* as ENDING, and then the delay before the next start */
    STOPPING,   /* the first process has got the stop signal */
    STOPPING_DETACHED, /* the daemons have got the stop signal */
    DYING, /* the command was stopped or killed; the rest have yet to end */
} State;

#define BIT(state)     (1u << (state))
#define SERVING_STATES (BIT(RUNNING) | BIT(DETACHED))
#define STOPPED_STATES (BIT(STOPPING) | BIT(STOPPING_DETACHED) | BIT(DYING))

/* A kill also leads from each state to DYING. */
static const unsigned successors[] = {
    [DOWN] = BIT(RUNNING),
    [RUNNING] = BIT(DETACHED) | BIT(COMPLETING) | BIT(ENDING) |
                BIT(RESTARTING) | BIT(STOPPING),
    [DETACHED] = BIT(ENDING) | BIT(RESTARTING) | BIT(STOPPING_DETACHED),
    [COMPLETING] = BIT(ENDING) | BIT(STOPPING),
    [ENDING] = BIT(DOWN),
    [RESTARTING] = BIT(RUNNING) | BIT(ENDING),
    [DYING] = BIT(DOWN),
};

static void begin_again(ThreadAlarm *alarm);
static void begin_post_start(ThreadAlarm *alarm);
static void complete(void);

static ThreadAlarm restart = {.ring = begin_again};
static ThreadAlarm post_start = {.ring = begin_post_start};
static State state;
static int post_start_id, pre_stop_id; /* of their processes; 0: none runs */
static SimTime began, delay; /* of the last start, and before the next one */
/* Compose starts the command next, and so runs post_start. After a crash, the
 * engine does. */
static bool composed;
static int first_id, first_status, exec_id;
static uint64_t restarts; /* since the simulator last started the command */

static bool
is_in(unsigned states)
{
    return (BIT(state) & states) != 0;
}

static void
enter(State next)
{
    assert(next == DYING || (successors[state] & BIT(next)) != 0);
    state = next;
    network_stopped = settings_namespaces() && settings_exec() == NULL &&
                      is_in(BIT(DOWN) | BIT(RESTARTING));
}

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
        variable = settings_variable(variable);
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
    if (!thread_current->process->is_visitor) {
        container_enter();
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
    container_set_sysctls();
    test_template_start(complete);
    init_run_shell(settings_command());
}

static void
run_hook(void)
{
    Process *process = thread_current->process;

    process->folder = filesystem_home();
    console_open(process);
    init_run_shell(container_enter_hook(process->id == pre_stop_id
                                            ? settings_pre_stop()
                                            : settings_post_start()));
}

/* Starts a process beside the command, and stores its id in *@id. */
static Process *
begin_beside(int *id, void (*run)(void))
{
    Process *process = life_begin(NULL, life_new_id());

    assert(*id == 0);
    *id = process->id;
    thread_new(process, process->id, run);
    thread_fork_space(life_new_space(process));
    return process;
}

static void
begin_post_start(ThreadAlarm *alarm)
{
    assert(alarm == &post_start);
    if (is_in(SERVING_STATES)) {
        begin_beside(&post_start_id, run_hook);
    }
}

static void
run_exec(void)
{
    thread_current->process->folder = filesystem_home();
    console_open(thread_current->process);
    init_run_shell(settings_exec());
}

/* Tests outlive a restart of their server, so that they can be judged. */
static bool
outlives(const Process *process)
{
    return process->is_visitor || (process->is_exec && state == RESTARTING);
}

static bool
all_ended(void)
{
    const Thread *thread = TAILQ_FIRST(&thread_all);

    while (thread != NULL &&
           (outlives(thread->process) || thread->process->is_check)) {
        thread = TAILQ_NEXT(thread, link);
    }
    return thread == NULL;
}

static Space *
begin(void)
{
    bool is_init = settings_container() && !settings_init();
    Process *process = life_begin(NULL, is_init ? 1 : life_new_id());

    /* PAM gives each session the limits of process 1. */
    memcpy(procfs_init.limits, process->limits, sizeof process->limits);
    console_reader = first_id = process->id;
    began = border_now;
    enter(RUNNING);
    BORDER_PROBE(MAILBOX_PROBE_SERVICE, service, NULL, 0,
                 .news = MAILBOX_SERVICE_BEGINS);
    if (composed && settings_post_start() != NULL) {
        thread_alarm(&post_start, thread_after(SIM_MS));
    } else {
        if (settings_post_start() != NULL) {
            BORDER_PROBE(MAILBOX_PROBE_SERVICE, service, NULL, 0,
                         .news = MAILBOX_SERVICE_POST_START);
        }
        health_start();
    }
    filesystem_remount();
    thread_new(process, process->id, run_first_thread);
    return life_new_space(process);
}

static void
begin_again(ThreadAlarm *alarm)
{
    assert(!alarm->set && all_ended());
    container_renew();
    thread_fork_space(begin());
}

static void
signal_all(int number)
{
    Process *process;

    TAILQ_FOREACH (process, &thread_processes, link) {
        /* An engine sends the stop signal only to the first process. */
        bool spared = is_in(STOPPED_STATES) && number != SIGKILL &&
                      number != SIGCONT && settings_container() &&
                      process->id != first_id;

        if (process->space != NULL && !outlives(process) && !spared) {
            thread_signal(process, NULL, number, SI_USER, 1, 0);
        }
    }
}

static void
complete(void)
{
    enter(COMPLETING);
    signal_all(SIGKILL);
}

static void
halt(const char *reason)
{
    enter(DOWN);
    thread_paused = false;
    thread_alarm(&restart, SIM_NEVER);
    border_effect(EFFECT_HALT, reason, strlen(reason));
}

static void
on_all_ended(void)
{
    char reason[64];

    assert(is_in(BIT(DYING) | BIT(RESTARTING) | BIT(ENDING)));
    if (state == DYING) {
        halt("stopped");
    } else if (state == RESTARTING) {
        restarts++;
        thread_alarm(&restart, thread_after(delay));
    } else if (!settings_client()) {
        base_format(reason, sizeof reason, "its command ended %s %d",
                    WIFEXITED(first_status) ? "with status" : "by signal",
                    WTERMSIG(first_status) ?: WEXITSTATUS(first_status));
        halt(reason);
    } else {
        enter(DOWN);
    }
}

/* The shell has left servers in the background, and they are the command
 * now. */
static void
detach(void)
{
    Process *process;

    enter(DETACHED);
    TAILQ_FOREACH (process, &thread_processes, link) {
        process->is_daemon = process->parent == NULL;
    }
}

static bool
is_server(void)
{
    return !settings_client() && !settings_job();
}

static bool
restarts_after(int status)
{
    return settings_restart() != 0 &&
           (status != 0 || !settings_restart_on_failure()) &&
           restarts < settings_restart_limit();
}

/* Returns true if the end of @process is the end of the command. */
static bool
ends_command(const Process *process)
{
    if (process->is_exec) {
        return process->id == exec_id && is_in(BIT(RUNNING) | BIT(RESTARTING));
    }
    /* Nobody else would see that a daemon has failed. */
    if (is_in(SERVING_STATES) && is_server() && process->is_daemon &&
        WIFEXITED(process->status) && process->status != 0) {
        return true;
    }
    if (is_in(BIT(DETACHED) | BIT(STOPPING_DETACHED))) {
        return all_ended();
    }
    return is_in(BIT(RUNNING) | BIT(COMPLETING) | BIT(STOPPING)) &&
           process->id == first_id;
}

static void
on_node_ended(const Process *process)
{
    bool last = all_ended(), first = ends_command(process);
    int status = first && state == COMPLETING ? 0 : process->status;

    if (first && !last && state == RUNNING && is_server() && status == 0 &&
        !settings_container()) {
        detach();
        first = false;
    }
    test_template_ended(process);
    if (first) {
        enter(is_in(STOPPED_STATES) ? DYING
              : state != COMPLETING && !process->is_exec &&
                      restarts_after(status)
                  ? RESTARTING
                  : ENDING);
    }
    if (first && state == RESTARTING) {
        delay = border_now - began < LONG_LIFE
                    ? MIN(2 * delay, settings_restart_max())
                    : 0;
        delay = MAX(delay, settings_restart());
    }
    if (settings_exec() != NULL) {
        last = all_ended() && !outlives(process);
        /* The end of the server kills the tests, which is no success. */
        status = status ?: first && !process->is_exec ? SIGKILL : 0;
    }
    BORDER_PROBE(
        MAILBOX_PROBE_EXIT, exit, process->program, strlen(process->program),
        .process = (uint64_t)process->id, .status = (uint64_t)status,
        .is_command = first && !(settings_client() && state == RESTARTING),
        .parent = process->parent ? (uint64_t)process->parent->id : 0,
        .end = is_in(STOPPED_STATES) ? MAILBOX_END_STOPPED
               : state == RESTARTING ? MAILBOX_END_AGAIN
                                     : MAILBOX_END_STAYS,
        .delay = state == RESTARTING ? delay : 0);
    if (first) {
        first_status = status;
        thread_alarm(&restart, SIM_NEVER);
        test_template_stop();
        health_stop();
    }
    /* A shell ends at once with SIGTERM, but its children may need time. */
    if (first && (state != DYING || settings_container())) {
        signal_all(SIGKILL);
    }
    if (last) {
        on_all_ended();
    }
}

/* A hook that was killed with the command has not failed. */
static void
on_hook_ended(const Process *process)
{
    bool starts = process->id == post_start_id;

    *(starts ? &post_start_id : &pre_stop_id) = 0;
    if (!is_in(starts ? SERVING_STATES : STOPPED_STATES & ~BIT(DYING))) {
        return;
    }
    BORDER_PROBE(MAILBOX_PROBE_SERVICE, service, NULL, 0,
                 .news = starts ? MAILBOX_SERVICE_POST_START
                                : MAILBOX_SERVICE_PRE_STOP,
                 .value = (uint64_t)process->status);
    if (starts) {
        composed = false;
        health_start();
    } else {
        signal_all((int)settings_stop_signal());
    }
}

static void
on_ended(const Process *process)
{
    if (process->id == post_start_id || process->id == pre_stop_id) {
        on_hook_ended(process);
    }
    (process->is_check ? health_ended : on_node_ended)(process);
}

Space *
init_start(void)
{
    Space *space;

    composed = border_first_boot;
    space = *settings_command() != '\0' ? begin() : base_new(Space);

    life_ended = on_ended;
    space->born = true;
    return space;
}

/* Sends the signal @number unless it is 0. Halts when all processes have
 * ended. */
static void
stop(int number)
{
    assert(is_in(STOPPED_STATES));
    test_template_stop();
    health_stop();
    if (number != 0) {
        signal_all(number);
    }
    if (all_ended()) {
        on_all_ended();
    }
}

void
init_stop(void)
{
    bool hooks = is_in(SERVING_STATES) && settings_pre_stop() != NULL;

    composed = true;
    if (!is_in(STOPPED_STATES)) {
        enter(is_in(BIT(RUNNING) | BIT(COMPLETING)) ? STOPPING
              : state == DETACHED                   ? STOPPING_DETACHED
                                                    : DYING);
    }
    if (hooks) {
        begin_beside(&pre_stop_id, run_hook);
    }
    stop(hooks ? 0 : (int)settings_stop_signal());
}

void
init_restart(Slice settings)
{
    assert(state == DOWN);
    border_replace_settings(settings);
    filesystem_restart();
    network_restart();
    restarts = delay = 0;
    exec_id = 0;
    begin_again(&restart);
}

void
init_obey(MailboxOrder order)
{
    Process *process;

    if (order.kind == MAILBOX_ORDER_KILL) {
        thread_paused = false;
        enter(DYING);
        stop(SIGKILL);
    } else if (order.kind == MAILBOX_ORDER_LOOK && is_in(SERVING_STATES) &&
               !post_start.set && post_start_id == 0) {
        health_look();
    } else if (order.kind == MAILBOX_ORDER_EXEC &&
               is_in(BIT(RUNNING) | BIT(RESTARTING))) {
        assert(settings_client());
        begin_beside(&exec_id, run_exec)->is_exec = true;
    } else if (order.kind == MAILBOX_ORDER_PAUSE) {
        thread_paused = true;
        TAILQ_FOREACH (process, &thread_processes, link) {
            thread_interrupt_for_stop(process);
        }
    } else if (order.kind == MAILBOX_ORDER_RESUME && thread_paused) {
        thread_paused = false;
        signal_all(SIGCONT);
    }
}
