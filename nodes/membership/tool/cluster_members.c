/* SPDX-License-Identifier: Apache-2.0 */
/* Lists and changes members. */
#include <inttypes.h>
#include <stdio.h>

#include "nodes/membership/tool/cluster_tool.h"
#include "nodes/quantity.h"

static const char *const raft_words[] = {"none", "learner", "voter"};
static const char *const swim_words[] = {PROBE_VIEW_NAMES};

/* Each poll adds two entries to the log, so the pauses grow up to this. */
#define POLL_MAX_US 2000000ul

/* Returns true if the scheduler neither has nor places an attempt on @node. */
static bool
is_idle(const TaskHead *head, NodeId node)
{
    for (size_t i = 0; i < head->n_workers; i++) {
        const TaskWorker *worker = head->workers[i];

        if (worker->node == node) {
            return worker->mode != TASK_MODE_OPEN && worker->used->slots == 0;
        }
    }
    return true;
}

/* Waits until the last process of the draining @node has ended, also while
 * there is no leader. @answer gets the outcome. */
static void
await_drained(const Steward *steward, NodeId node, KvAnswer *answer)
{
    TaskRequest request = task_wire_ask(TASK_LIST, INT64_MAX);

    request.node = node;
    for (gulong pause = 20000;;
         g_usleep(pause), pause = MIN(2 * pause, POLL_MAX_US)) {
        g_autoptr(TaskListing) listing =
            task_wire_listing(steward_ask_scheduler(steward, request, answer));
        g_autoptr(Roster) roster =
            answer->outcome != KV_OK
                ? NULL
                : roster_wire_roster(steward_ask(
                      steward, roster_wire_ask(ROSTER_LIST, 0), answer));
        const RosterMember *member =
            roster != NULL ? roster_find(roster, node) : NULL;

        if (answer->outcome == KV_UNAVAILABLE ||
            answer->outcome == KV_UNKNOWN) {
            continue;
        }
        if (answer->outcome == KV_OK &&
            (member == NULL ||
             (member->status == ROSTER_ACTIVE && !member->draining))) {
            *answer = (KvAnswer){.outcome = KV_INVALID,
                                 .why = "it was resumed meanwhile"};
        }
        if (answer->outcome != KV_OK || (listing != NULL && !listing->more &&
                                         is_idle(listing->head, node))) {
            return;
        }
    }
}

int
steward_change(const Steward *steward)
{
    NodeId node = (NodeId)g_array_index(steward->numbers, uint64_t, 0);
    KvAnswer answer;

    steward_ask(steward, roster_wire_ask(steward->verb, node), &answer);
    if (answer.outcome == KV_INVALID && steward->verb == ROSTER_CORDON) {
        answer.why = STEWARD_TOO_OLD;
    }
    if (answer.outcome == KV_OK && steward->wait) {
        await_drained(steward, node, &answer);
    }
    if (answer.outcome != KV_OK) {
        return steward_fail(steward, node, &answer);
    }
    if (steward->json) {
        printf("{\"outcome\":\"ok\",\"node\":%u,\"index\":%" PRIu64 "}\n", node,
               answer.index);
    }
    return STEWARD_OK;
}

static const char *
status_of(const RosterMember *member)
{
    if (member->status == ROSTER_ACTIVE &&
        (member->offline || member->draining)) {
        return member->offline    ? "offline"
               : member->cordoned ? "cordoned"
                                  : "draining";
    }
    return roster_wire_statuses[member->status];
}

/* Returns the milliseconds between two times, or 0 if @to is earlier. */
static uint64_t
span_ms(SimTime from, SimTime to)
{
    return (to - MIN(from, to)) / SIM_MS;
}

static void
print_json(const Roster *roster, const RosterMember *member)
{
    const RosterOffer *offer = member->offer;
    g_auto(GStrv) tags = g_strsplit(offer->tags, ",", -1);

    printf("{\"node\":%u,\"status\":\"%s\",\"role\":\"%s\",\"raft\":\"%s\","
           "\"swim\":\"%s\",",
           member->node, status_of(member), offer->worker ? "worker" : "voter",
           raft_words[member->raft], swim_words[member->swim]);
    printf("\"draining\":%s,\"takes_work\":%s,\"silent_ms\":%" PRIu64 ",",
           member->draining ? "true" : "false",
           roster_takes_work(member) ? "true" : "false",
           span_ms(member->heard, roster->now));
    printf("\"cordoned\":%s,", member->cordoned ? "true" : "false");
    if (member->status == ROSTER_PENDING) {
        printf("\"expires_in_ms\":%" PRIu64 ",",
               span_ms(roster->now, roster_deadline(roster, member)));
    } else if (member->status == ROSTER_ACTIVE) {
        printf("\"joined_ms\":%" PRIu64 ",", member->joined / SIM_MS);
    }
    printf("\"cpus\":%" PRIu64 ",\"memory_bytes\":%" PRIu64 ",\"gpus\":%" PRIu64
           ",\"slots\":%" PRIu64 ",\"tags\":[",
           offer->cpus, offer->memory, offer->gpus, offer->slots);
    for (unsigned i = 0; tags[i] != NULL; i++) {
        printf("%s\"%s\"", i > 0 ? "," : "", tags[i]);
    }
    printf("]}");
}

static void
print_row(const Roster *roster, const RosterMember *member)
{
    const RosterOffer *offer = member->offer;
    g_autofree char *memory = quantity_text_size(offer->memory);

    printf("%4u  %-8s  %-6s  %-7s  %-7s  %4" PRIu64 " s  %4" PRIu64
           "  %9s  %4" PRIu64 "  %5" PRIu64 "  %s",
           member->node, status_of(member), offer->worker ? "worker" : "voter",
           member->node == roster->leader ? "leader" : raft_words[member->raft],
           swim_words[member->swim], span_ms(member->heard, roster->now) / 1000,
           offer->cpus, memory, offer->gpus, offer->slots,
           offer->tags[0] != '\0' ? offer->tags : "-");
    if (member->status == ROSTER_PENDING) {
        printf("  (expires in %" PRIu64 " s)",
               span_ms(roster->now, roster_deadline(roster, member)) / 1000);
    }
    if (member->draining &&
        (member->offline || member->status != ROSTER_ACTIVE)) {
        printf("  (%s)", member->cordoned ? "cordoned" : "draining");
    }
    printf("\n");
}

int
steward_members(const Steward *steward)
{
    KvAnswer answer;
    g_autoptr(Roster) roster = roster_wire_roster(
        steward_ask(steward, roster_wire_ask(ROSTER_LIST, 0), &answer));
    unsigned count = 0;

    if (answer.outcome != KV_OK || roster == NULL) {
        return steward_fail(steward, 0, &answer);
    }
    if (steward->json) {
        printf("{\"outcome\":\"ok\",\"index\":%" PRIu64
               ",\"leader\":%u,\"term\":%" PRIu64 ",\"members\":[",
               answer.index, roster->leader, roster->term);
    } else {
        printf("NODE  STATUS    ROLE    RAFT     SWIM     SILENT  CPUS     "
               "MEMORY  GPUS  SLOTS  TAGS\n");
    }
    for (size_t i = 0; i < roster->n_members; i++) {
        if (roster->members[i]->status == ROSTER_UNKNOWN) {
            continue;
        }
        if (steward->json) {
            fputs(count++ > 0 ? "," : "", stdout);
            print_json(roster, roster->members[i]);
        } else {
            print_row(roster, roster->members[i]);
        }
    }
    fputs(steward->json ? "]}\n" : "", stdout);
    return STEWARD_OK;
}
