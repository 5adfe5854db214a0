/* SPDX-License-Identifier: Apache-2.0 */
/* Prints events. The request for the next event acknowledges the last one, so
 * an event is acknowledged only after it was written. */
#include <inttypes.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>

#include "nodes/cluster_tool/steward.h"
#include "nodes/hash.h"

#define POLL_MS 250

static volatile sig_atomic_t interrupted;

static void
on_signal(G_GNUC_UNUSED int number)
{
    interrupted = 1;
}

/* Returns false if the line could not be written. */
static bool
print_event(const Steward *steward, uint64_t id, const RosterEvent *event)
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
    return fflush(stdout) == 0 && !ferror(stdout);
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
    return steward_fail(steward, "watch", answer);
}

/* Resumes the subscription, or begins it. */
static int
subscribe(const Steward *steward, RosterRequest request)
{
    KvAnswer answer;

    steward_ask(steward, request, &answer);
    if (answer.outcome == KV_MISMATCH && steward->after == 0) {
        request.after = 0;
        steward_ask(steward, request, &answer);
        if (is_answered(&answer)) {
            fputs("seedbed-cluster: watch: a new subscription begins; it has "
                  "no earlier events\n",
                  stderr);
        }
    }
    return is_answered(&answer) ? STEWARD_OK : fail(steward, &answer);
}

static int
follow(const Steward *steward, RosterRequest *request)
{
    uint64_t left = steward->count != 0 ? steward->count : UINT64_MAX;
    bool waits = false;

    while (!interrupted && left > 0) {
        KvAnswer answer;
        g_autoptr(RosterEvent) event =
            roster_wire_event(steward_ask(steward, *request, &answer));

        if (answer.outcome == KV_OK && event != NULL) {
            if (!print_event(steward, answer.index, event)) {
                break; /* main() reports it */
            }
            request->after = answer.index;
            left--;
        } else if (answer.outcome == KV_ABSENT) {
            poll(NULL, 0, POLL_MS);
        } else if (answer.outcome != KV_UNAVAILABLE) {
            return fail(steward, &answer);
        } else if (!waits) {
            fprintf(stderr, "seedbed-cluster: watch: %s; still trying\n",
                    answer.why);
        }
        waits = answer.outcome == KV_UNAVAILABLE;
    }
    return STEWARD_OK;
}

/* Acknowledges the last event, or ends a subscription without a name. */
static int
finish(const Steward *steward, RosterRequest request)
{
    g_autofree char *why = g_strdup_printf(
        "the last event may come again; go on with --after %" PRIu64,
        request.after);
    KvAnswer answer;

    request.after = steward->name != NULL ? request.after : UINT64_MAX;
    steward_ask(steward, request, &answer);
    if (is_answered(&answer) || steward->name == NULL ||
        request.after == SERVICE_RESUME) {
        return STEWARD_OK;
    }
    return steward_fail(steward, "watch",
                        &(KvAnswer){.outcome = KV_UNKNOWN, .why = why});
}

int
steward_watch(const Steward *steward)
{
    const struct sigaction action = {.sa_handler = on_signal,
                                     .sa_flags = SA_RESTART};
    g_autofree char *name = steward->name != NULL ? g_strdup(steward->name)
                                                  : g_uuid_string_random();
    RosterRequest request = roster_wire_ask(ROSTER_NEXT, 0);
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
