/* SPDX-License-Identifier: Apache-2.0 */
/* Watches a node process, and finds out why it failed. Real clocks are read
 * here, but only to notice that a node hangs. */
#include "sim/carriers/process.h"

#include <config.h>
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>
#include <time.h>

#include "sim/carriers/crash_box.h"
#include "sim/carriers/death_cause.h"
#include "sim/carriers/diversion.h"
#include "sim/util/mask.h"
#include "sim/util/real_clock.h"

/* How long a child may take to end by itself after an invalid reply, or to
 * write its backtrace after a hang. */
#define GRACE_NS (2 * SIM_S)
/* How long a child may take to end after process_goodbye(). */
#define GOODBYE_NS (SEEDBED_SANITIZE ? 10 * SIM_S : SIM_S)

static const char died_mark[] = "--- died\n";

static void look_at_clock(Process *process);
static bool over_limit(const Process *process);
static bool wait_a_while(Process *process, SimTime time);
static bool has_ended(const Process *process);
static void tell_printed(char *printed, CarrierDeath *death);
static void tell_line(const char *line, size_t size, CarrierDeath *death);

void
process_watch(Process *process)
{
    process->timed = false;
    process->hang = false;
}

bool
process_patience(void *data)
{
    Process *process = data;

    if (process->ended || has_ended(process)) {
        process->ended = true;
        return false;
    }
    look_at_clock(process);
    process->hang = over_limit(process);
    return !process->hang;
}

/* The first call only starts the clocks: the time before was short. */
static void
look_at_clock(Process *process)
{
    SimTime cpu = real_clock_cpu(process->pid);
    SimTime now = real_clock_now();

    if (!process->timed) {
        process->timed = true;
        process->cpu_before = cpu;
        process->asleep = 0;
    } else if (cpu - process->last_cpu < (now - process->last_look) / 100) {
        process->asleep += now - process->last_look;
    }
    process->last_cpu = cpu;
    process->last_look = now;
}

static bool
over_limit(const Process *process)
{
    const CarrierConfig *config = &process->config;
    SimTime scale = config->time_limit_scale;
    SimTime cpu =
        config->cpu_limit != 0 ? config->cpu_limit : CARRIER_CPU_LIMIT;
    SimTime wait =
        config->wait_limit != 0 ? config->wait_limit : CARRIER_WAIT_LIMIT;

    return scale != 0 &&
           (process->last_cpu - process->cpu_before > cpu * scale ||
            process->asleep > wait * scale);
}

void
process_bury(Process *process, TransportResult result, CarrierDeath *death)
{
    bool killed = false;
    int status;

    memset(death, 0, sizeof *death);
    death->died = true;
    death->hang = process->hang;
    if (process->hang) {
        kill(process->pid, SIGXCPU); /* it writes its backtrace */
    }
    if (result == TRANSPORT_NONSENSE || !wait_a_while(process, GRACE_NS)) {
        killed = true;
    }
    g_free(process->last_words);
    process->last_words = printed_text(&process->printed);
    if (process->last_words != NULL) {
        tell_printed(process->last_words, death);
        death->printed = process->last_words;
    }
    if (result == TRANSPORT_NONSENSE ||
        (result == TRANSPORT_CLOSED && killed)) {
        death->nonsense = true;
        g_strlcpy(death->text,
                  result == TRANSPORT_NONSENSE
                      ? process->transport.error.text
                      : "closed its end of the conversation",
                  sizeof death->text);
    }
    if (process->debugged && !death->nonsense) {
        g_strlcpy(death->text, "ended under gdb", sizeof death->text);
    }
    status = process_end(process);
    if (!death->nonsense && !death->hang) {
        death->signal = WIFSIGNALED(status) ? WTERMSIG(status) : 0;
        death->status = WIFEXITED(status) ? WEXITSTATUS(status) : 0;
    }
    death_cause_find(death, process->kills);
    if (death_cause_is_memory(death)) {
        crash_box_no_memory(process->carrier.node, death);
    }
    carrier_death_text(death);
}

/* Waits for the child to end. Returns false if it still runs after @time. */
static bool
wait_a_while(Process *process, SimTime time)
{
    SimTime end = real_clock_now() + time;

    while (!process->debugged && !has_ended(process)) {
        struct timespec nap = {0, 200000};

        if (real_clock_now() > end) {
            return false;
        }
        nanosleep(&nap, NULL);
    }
    return true;
}

static bool
has_ended(const Process *process)
{
    siginfo_t info = {0};

    return waitid(P_PID, (id_t)process->pid, &info,
                  WEXITED | WNOHANG | WNOWAIT) == 0 &&
           info.si_pid == process->pid;
}

/* Finds out from the output why the process ended, and cuts off the report that
 * fatal_describe() wrote behind the mark. If there is none, takes the last
 * line. */
static void
tell_printed(char *printed, CarrierDeath *death)
{
    char *mark = g_strrstr(printed, died_mark);

    if (mark != NULL) {
        carrier_death_describe(death, mark + sizeof died_mark - 1);
        *mark = '\0';
        return;
    }
    for (const char *line = printed; *(line += strspn(line, "\n")) != '\0';
         line += strcspn(line, "\n")) {
        tell_line(line, strcspn(line, "\n"), death);
    }
}

static void
tell_line(const char *line, size_t size, CarrierDeath *death)
{
    size = MIN(size, sizeof death->text - 1);
    for (size_t i = 0; i < size; i++) {
        death->text[i] = (char)(g_ascii_iscntrl(line[i]) ? ' ' : line[i]);
    }
    death->text[size] = '\0';
}

void
process_goodbye(Process *process)
{
    g_autofree char *printed = NULL;
    Wire nothing = {0};
    int status;

    if (transport_send(&process->transport, CONTROL_BYE, &nothing, true, -1) ==
        TRANSPORT_DONE) {
        wait_a_while(process, GOODBYE_NS);
    }
    printed = mask_text(printed_text(&process->printed) ?: g_strdup(""));
    status = process_end(process);
    if (WIFEXITED(status) && WEXITSTATUS(status) != 0) {
        fprintf(diversion_error(), "node %u: %s\n", process->carrier.node,
                printed);
    }
}

int
process_end(Process *process)
{
    int status = 0;

    if (!process->debugged) {
        kill(process->pid, SIGKILL);
        while (waitpid(process->pid, &status, 0) < 0 && errno == EINTR) {
        }
    }
    process->pid = 0;
    process->needs_bye = false;
    if (process->config.placement != NULL) {
        placement_remove(process->config.placement, &process->placed);
    }
    transport_clear(&process->transport);
    printed_close(&process->printed);
    return status;
}
