/* SPDX-License-Identifier: Apache-2.0 */
/* Prints the output of a task. Each answer has all lines that the cluster still
 * keeps. Their numbers tell which ones are new, and how many are missing. */
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>

#include "nodes/membership/tool/task_text.h"
#include "nodes/membership/tool/safe_text.h"
#include "nodes/membership/tool/cluster_tool.h"

/* Executors send output less often than this. */
#define PAUSE_MAX_MS 200

typedef struct Reader {
    const Steward *steward;
    uint32_t attempt; /* of the last line that was printed or missed */
    uint64_t numbers[NODE_SET_MAX]; /* by rank: the last such line there */
    uint32_t ended;  /* the last attempt whose end was reported */
    SimTime give_up; /* monotonic: when to stop waiting for last lines */
    bool cut;        /* lines were dropped */
} Reader;

static void
print_json(const TaskLine *line, bool ranked)
{
    g_autoptr(GString) out = g_string_new(NULL);

    if (!json_tokens_quote(out, slice_of(line->text.data, line->text.len))) {
        g_autofree char *exact =
            g_base64_encode(line->text.data, line->text.len);

        g_string_append_printf(out, ",\"base64\":\"%s\"", exact);
    }
    if (ranked) {
        g_string_append_printf(out, ",\"rank\":%u", line->rank);
    }
    printf("{\"attempt\":%u,\"line\":%" PRIu64 ",\"time_ms\":%" PRIu64
           ",\"stream\":\"%s\",\"text\":%s}\n",
           line->attempt, line->number, line->time / SIM_MS,
           line->error ? "stderr" : "stdout", out->str);
}

static void
print_text(const TaskLine *line, bool bare, bool ranked)
{
    g_autoptr(GString) out = g_string_new(NULL);

    if (!bare) {
        legible_time(out, line->time);
        g_string_append_printf(out, "  %u", line->attempt);
        if (ranked) {
            g_string_append_printf(out, ".%u", line->rank);
        }
        g_string_append_printf(out, "  %s  ",
                               line->error ? "stderr" : "stdout");
    }
    legible_text(out, slice_of(line->text.data, line->text.len));
    fflush(stdout);
    fprintf(bare && line->error ? stderr : stdout, "%s\n", out->str);
}

/* Moves on to line @number of a part, and reports the lines on the way as
 * dropped. Returns false if the reader is already past that line. */
static bool
skip_to(Reader *reader, uint32_t attempt, uint32_t rank, uint64_t number)
{
    uint64_t last = attempt == reader->attempt ? reader->numbers[rank] : 0;

    if (attempt < reader->attempt || number < last) {
        return false;
    }
    if (number > last && reader->steward->json) {
        printf("{\"attempt\":%u,\"dropped\":%" PRIu64 "}\n", attempt,
               number - last);
    } else if (number > last) {
        steward_say(reader->steward,
                    "attempt %u: %" PRIu64
                    " %s dropped; see the setting output_max",
                    attempt, number - last,
                    number - last == 1 ? "line was" : "lines were");
    }
    reader->cut |= number > last;
    if (attempt != reader->attempt) {
        memset(reader->numbers, 0, sizeof(reader->numbers));
    }
    reader->attempt = attempt;
    reader->numbers[rank] = number;
    return true;
}

static void
report_end(Reader *reader, const TaskAttempt *attempt)
{
    g_autoptr(GString) cause = g_string_new(NULL);

    dossier_cause(cause, attempt->cause, attempt->exit);
    steward_say(reader->steward, "attempt %u on node %u ended: %s",
                attempt->number, attempt->node, cause->str);
    reader->ended = attempt->number;
}

static void
print_new(Reader *reader, const Task *task)
{
    const Steward *steward = reader->steward;
    size_t next = 0, width = task_wire_width(task->spec);
    bool ranked = task->spec->nodes != 0;

    for (size_t i = 0; i < task->n_attempts; i++) {
        const TaskAttempt *attempt = task->attempts[i];
        /* The last part tells why an attempt has ended. */
        bool is_past = (i + 1) % width == 0 &&
                       (i + 1 < task->n_attempts || task->state <= TASK_QUEUED);

        while (next < task->n_output &&
               task->output[next]->attempt <= attempt->number) {
            const TaskLine *line = task->output[next++];

            if (!skip_to(reader, line->attempt, line->rank, line->number - 1)) {
                continue;
            }
            reader->numbers[line->rank]++;
            if (steward->json) {
                print_json(line, ranked);
            } else {
                print_text(line, steward->wait, ranked);
            }
        }
        skip_to(reader, attempt->number, attempt->rank, attempt->lines);
        if (steward->wait && is_past && attempt->number > reader->ended) {
            report_end(reader, attempt);
        }
    }
}

/* The process of a cancelled part sends its last lines when it has ended. */
static bool
is_over(Reader *reader, const TaskListing *listing)
{
    const Task *task = listing->tasks[0];
    SimTime now = (SimTime)g_get_monotonic_time() * SIM_US;
    bool awaited = false;

    for (size_t i = 0; i < task->n_attempts; i++) {
        const TaskAttempt *part = task->attempts[i];

        awaited |= part->number == task_wire_last(task)->number &&
                   task_wire_lingers(part);
    }
    if (!awaited || !task_wire_is_final(task->state)) {
        return task_wire_is_final(task->state);
    }
    reader->give_up =
        MIN(reader->give_up, now + listing->head->rules->kill_after + SIM_S);
    return now >= reader->give_up;
}

static int
print_result(const Reader *reader, const Task *task)
{
    const Steward *steward = reader->steward;
    g_autoptr(GString) out = g_string_new(NULL);

    if (steward->json) {
        dossier_details(out, task, true);
        printf("{\"outcome\":\"ok\",%s}\n", out->str);
    } else if (task->state != TASK_COMPLETED) {
        dossier_reason(out, task);
        steward_say(steward, "task %" PRIu64 " ended as %s%s%s", task->id,
                    task_wire_states[task->state], out->len > 0 ? ": " : "",
                    out->str);
    }
    if (task->state != TASK_COMPLETED) {
        return STEWARD_TASK_FAILED + (int)task->state - TASK_FAILED;
    }
    return reader->cut ? STEWARD_OUTPUT_CUT : STEWARD_OK;
}

static int
follow(Reader *reader, uint64_t id)
{
    const Steward *steward = reader->steward;
    bool waits = false;
    int pause_ms = 2;

    while (fflush(stdout) == 0 && !ferror(stdout)) {
        KvAnswer answer;
        g_autoptr(TaskListing) listing =
            steward_get(steward, id, true, &answer);

        if (listing != NULL) {
            print_new(reader, listing->tasks[0]);
            if (is_over(reader, listing)) {
                return steward->wait ? print_result(reader, listing->tasks[0])
                                     : STEWARD_OK;
            }
        } else if (answer.outcome != KV_UNAVAILABLE) {
            answer.why = answer.outcome == KV_MISMATCH
                             ? "the task has ended and is forgotten; see the "
                               "setting tasks_kept"
                             : answer.why;
            answer.outcome = KV_UNKNOWN;
            return steward_fail(steward, id, &answer);
        } else if (!waits) {
            steward_say(steward, "%s; still trying", answer.why);
        }
        waits = listing == NULL;
        poll(NULL, 0, pause_ms);
        pause_ms = MIN(pause_ms * 3 / 2, PAUSE_MAX_MS);
    }
    return STEWARD_OK; /* main() reports that it cannot write */
}

int
steward_logs_wait(const Steward *steward, uint64_t id)
{
    return follow(&(Reader){.steward = steward, .give_up = SIM_NEVER}, id);
}

int
steward_logs(const Steward *steward)
{
    uint64_t id = g_array_index(steward->numbers, uint64_t, 0);
    Reader reader = {.steward = steward, .give_up = SIM_NEVER};
    KvAnswer answer;
    g_autoptr(TaskListing) listing = steward_get(steward, id, false, &answer);

    if (listing == NULL) {
        return steward_fail(steward, id, &answer);
    }
    if (listing->tasks[0]->spec->cron[0] != '\0') {
        answer.outcome = KV_INVALID;
        answer.why = "a recurring task has no output; name a task that it made "
                     "(see 'tasks ID')";
        return steward_fail(steward, id, &answer);
    }
    print_new(&reader, listing->tasks[0]);
    return steward->follow && !is_over(&reader, listing) ? follow(&reader, id)
                                                         : STEWARD_OK;
}
