/* SPDX-License-Identifier: Apache-2.0 */
/* Prints events. The request for the next event acknowledges the last one, so
 * an event is acknowledged only after it was written. */
#include <inttypes.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>

#include "nodes/membership/tool/task_text.h"
#include "nodes/membership/tool/safe_text.h"
#include "nodes/membership/tool/cluster_tool.h"
#include "nodes/hash.h"

/* Each request is an entry of the log, so pauses grow while nothing happens. */
#define PAUSE_MIN_MS 100
#define PAUSE_MAX_MS 1000

typedef struct Subscription {
    uint64_t subscriber, after;
} Subscription;

static volatile sig_atomic_t interrupted;

static void
on_signal(G_GNUC_UNUSED int number)
{
    interrupted = 1;
}

static Slice
ask(const Steward *steward, Subscription subscription, KvAnswer *answer)
{
    RosterRequest members = roster_wire_ask(ROSTER_NEXT, 0);
    TaskRequest tasks = task_wire_ask(TASK_NEXT, 0);

    members.subscriber = tasks.session = subscription.subscriber;
    members.after = tasks.after = subscription.after;
    return steward->tasks ? steward_ask_scheduler(steward, tasks, answer)
                          : steward_ask(steward, members, answer);
}

static void
print_member_event(const Steward *steward, uint64_t id,
                   const RosterEvent *event)
{
    const RosterWords *words = &roster_wire_kinds[event->kind];
    g_autoptr(GDateTime) time =
        g_date_time_new_from_unix_utc((gint64)(event->time / SIM_S));
    g_autofree char *date = g_date_time_format_iso8601(time);

    if (steward->json) {
        printf("{\"id\":%" PRIu64
               ",\"event\":\"%s\",\"node\":%u,\"term\":%" PRIu64
               ",\"time_ms\":%" PRIu64 "}\n",
               id, words->name, event->node, event->term, event->time / SIM_MS);
    } else {
        printf("%" PRIu64 "  %s  node %u %s\n", id, date, event->node,
               words->text);
    }
}

static void
print_task_json(uint64_t id, const TaskEvent *event)
{
    printf("{\"id\":%" PRIu64 ",\"event\":\"%s\"", id,
           task_wire_kinds[event->kind]);
    if (event->task != 0) {
        printf(",\"task\":%" PRIu64 ",\"state\":\"%s\"", event->task,
               task_wire_states[event->state]);
    }
    if (event->node != 0) {
        printf(",\"node\":%u", event->node);
    }
    if (event->attempt != 0) {
        printf(",\"attempt\":%u,\"token\":%" PRIu64, event->attempt,
               event->token);
    }
    if (event->cause != TASK_CAUSE_NONE) {
        printf(",\"cause\":\"%s\"", task_wire_causes[event->cause]);
    }
    if (event->exit != TASK_EXIT_UNKNOWN) {
        printf(",\"exit\":%d", event->exit);
    }
    if (event->recurring != 0) {
        printf(",\"recurring\":%" PRIu64, event->recurring);
    }
    if (event->result != 0) {
        printf(",\"result\":%" PRIu64, event->result);
    }
    printf(",\"time_ms\":%" PRIu64 "}\n", event->time / SIM_MS);
}

static void
print_task_text(uint64_t id, const TaskEvent *event)
{
    g_autoptr(GString) out = g_string_new(NULL);

    legible_time(out, event->time);
    g_string_append_printf(out, "  %-9s  ", task_wire_kinds[event->kind]);
    if (event->kind == TASK_EVENT_DELIVERED) {
        g_string_append_printf(out,
                               "node %u has its results up to number %" PRIu64,
                               event->node, event->result);
    } else {
        g_string_append_printf(out, "task %" PRIu64 " %s", event->task,
                               task_wire_states[event->state]);
    }
    if (event->kind == TASK_EVENT_FIRED) {
        g_string_append_printf(out, ", made by task %" PRIu64,
                               event->recurring);
    }
    if (event->attempt != 0) {
        g_string_append_printf(out, ", attempt %u on node %u", event->attempt,
                               event->node);
    }
    if (event->cause != TASK_CAUSE_NONE) {
        dossier_cause(g_string_append(out, ": "), event->cause, event->exit);
    }
    printf("%" PRIu64 "  %s\n", id, out->str);
}

/* Returns false if @bytes are malformed. */
static bool
print_event(const Steward *steward, uint64_t id, Slice bytes)
{
    g_autoptr(TaskEvent) task = steward->tasks ? task_wire_event(bytes) : NULL;
    g_autoptr(RosterEvent) member =
        steward->tasks ? NULL : roster_wire_event(bytes);

    if (member != NULL) {
        print_member_event(steward, id, member);
    } else if (task != NULL) {
        (steward->json ? print_task_json : print_task_text)(id, task);
    }
    return member != NULL || task != NULL;
}

static bool
is_answered(const KvAnswer *answer)
{
    return answer->outcome == KV_OK || answer->outcome == KV_ABSENT;
}

static int
fail(const Steward *steward, KvAnswer *answer)
{
    if (answer->outcome == KV_MISMATCH && steward->after == 0) {
        answer->why =
            answer->absent
                ? "the subscription has expired, so events may be lost; "
                  "run watch again"
                : "another watch with this name has taken events; "
                  "give each its own --name";
    } else if (answer->outcome == KV_MISMATCH) {
        answer->why =
            answer->absent
                ? "the subscription has expired or never began, so events may "
                  "be lost; begin a new one without --after"
                : "later events were acknowledged under this name and are "
                  "gone; go on without --after";
    } else if (answer->outcome == KV_INVALID && answer->why == NULL) {
        answer->why = "--after is beyond the end of the log";
    }
    return steward_fail(steward, 0, answer);
}

/* Resumes the subscription, or begins it. */
static int
subscribe(const Steward *steward, Subscription request)
{
    KvAnswer answer;

    ask(steward, request, &answer);
    if (answer.outcome == KV_MISMATCH && steward->after == 0) {
        request.after = 0;
        ask(steward, request, &answer);
        if (is_answered(&answer)) {
            fputs("seedbed-cluster: watch: a new subscription begins; it has "
                  "no earlier events\n",
                  stderr);
        }
    }
    return is_answered(&answer) ? STEWARD_OK : fail(steward, &answer);
}

static int
follow(const Steward *steward, Subscription *request)
{
    uint64_t left = steward->count != 0 ? steward->count : UINT64_MAX;
    int pause_ms = PAUSE_MIN_MS;
    bool waits = false;

    while (!interrupted && left > 0) {
        KvAnswer answer;
        Slice event = ask(steward, *request, &answer);

        if (answer.outcome == KV_OK &&
            print_event(steward, answer.index, event)) {
            if (fflush(stdout) != 0 || ferror(stdout)) {
                break; /* main() reports it */
            }
            request->after = answer.index;
            left--;
            pause_ms = PAUSE_MIN_MS;
        } else if (answer.outcome == KV_ABSENT) {
            poll(NULL, 0, pause_ms);
            pause_ms = MIN(pause_ms * 5 / 4, PAUSE_MAX_MS);
        } else if (answer.outcome != KV_UNAVAILABLE) {
            return fail(steward, &answer);
        } else if (!waits) {
            steward_say(steward, "%s; still trying", answer.why);
        }
        waits = answer.outcome == KV_UNAVAILABLE;
    }
    return STEWARD_OK;
}

/* Acknowledges the last event, or ends a subscription without a name. */
static int
finish(const Steward *steward, Subscription request)
{
    g_autofree char *why = g_strdup_printf(
        "the last event may come again; go on with --after %" PRIu64,
        request.after);
    KvAnswer answer;

    request.after = steward->name != NULL ? request.after : UINT64_MAX;
    ask(steward, request, &answer);
    if (is_answered(&answer) || steward->name == NULL ||
        request.after == SERVICE_RESUME) {
        return STEWARD_OK;
    }
    return steward_fail(steward, 0,
                        &(KvAnswer){.outcome = KV_UNKNOWN, .why = why});
}

int
steward_watch(const Steward *steward)
{
    const struct sigaction action = {.sa_handler = on_signal,
                                     .sa_flags = SA_RESTART};
    g_autofree char *name = steward->name != NULL ? g_strdup(steward->name)
                                                  : g_uuid_string_random();
    Subscription request = {0};
    int code;

    sigaction(SIGINT, &action, NULL);
    sigaction(SIGTERM, &action, NULL);
    signal(SIGPIPE, SIG_IGN);
    request.subscriber = hash_bytes(name, strlen(name), 0);
    request.after = MAX(steward->after, SERVICE_RESUME);
    code = subscribe(steward, request);
    if (code == STEWARD_OK) {
        code = follow(steward, &request);
    }
    return code == STEWARD_OK ? finish(steward, request) : code;
}
