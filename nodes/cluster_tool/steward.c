/* SPDX-License-Identifier: Apache-2.0 */
/* Asks the roster, and prints members. */
#include "nodes/cluster_tool/steward.h"

#include <inttypes.h>
#include <stdio.h>

#include "nodes/quantity.h"

static const char *const raft_words[] = {"none", "learner", "voter"};
static const char *const swim_words[] = {PROBE_VIEW_NAMES};

Slice
steward_ask(const Steward *steward, RosterRequest request, KvAnswer *answer)
{
    uint8_t bytes[ROSTER_REQUEST_MAX] = {SERVICE_ADDRESS, SERVICE_CLUSTER};
    KvQuestion question = {
        .operation =
            request.verb <= ROSTER_NEXT ? KV_OTHER_READ : KV_OTHER_WRITE,
        .value = bytes,
        .value_size = 2 + protobuf_c_message_pack(&request.base, bytes + 2)};

    kv_client_ask(steward->client, &question, answer);
    if (answer->value == NULL || g_bytes_get_size(answer->value) == 0) {
        return slice_text("");
    }
    return slice_of(g_bytes_get_data(answer->value, NULL),
                    g_bytes_get_size(answer->value));
}

int
steward_fail(const Steward *steward, const char *command,
             const KvAnswer *answer)
{
    static const char *const outcomes[] = {"ok", "refused", "unknown",
                                           "unavailable"};
    int code = answer->outcome == KV_UNKNOWN       ? STEWARD_UNKNOWN
               : answer->outcome == KV_UNAVAILABLE ? STEWARD_UNAVAILABLE
                                                   : STEWARD_REFUSED;
    g_autofree char *why = g_strdup(
        answer->why != NULL ? answer->why : "the answer cannot be read");

    for (char *at = why; *at != '\0'; at++) {
        if (!g_ascii_isprint(*at) || *at == '"' || *at == '\\') {
            *at = '?';
        }
    }
    if (steward->json) {
        printf("{\"outcome\":\"%s\",\"why\":\"%s\"}\n", outcomes[code], why);
    } else {
        fprintf(stderr, "seedbed-cluster: %s: %s: %s\n", command,
                outcomes[code], why);
    }
    return code;
}

int
steward_change(const Steward *steward, RosterVerb verb, NodeId node)
{
    KvAnswer answer;
    Slice value = steward_ask(steward, roster_wire_ask(verb, node), &answer);
    g_autofree char *why = g_strndup((const char *)value.data, value.size);
    g_autofree char *command =
        g_strdup_printf("%s %u", roster_wire_verbs[verb], node);

    if (answer.outcome != KV_OK) {
        answer.why = answer.outcome == KV_MISMATCH ? why : answer.why;
        return steward_fail(steward, command, &answer);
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
        return member->offline ? "offline" : "draining";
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
    if (member->status == ROSTER_PENDING) {
        printf("\"expires_in_ms\":%" PRIu64 ",",
               span_ms(roster->now, roster_deadline(roster, member)));
    } else if (member->status == ROSTER_ACTIVE) {
        printf("\"joined_ms\":%" PRIu64 ",", member->joined / SIM_MS);
    }
    printf("\"cpus\":%" PRIu64 ",\"memory_bytes\":%" PRIu64 ",\"gpus\":%" PRIu64
           ",\"tags\":[",
           offer->cpus, offer->memory, offer->gpus);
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
           "  %9s  %4" PRIu64 "  %s",
           member->node, status_of(member), offer->worker ? "worker" : "voter",
           member->node == roster->leader ? "leader" : raft_words[member->raft],
           swim_words[member->swim], span_ms(member->heard, roster->now) / 1000,
           offer->cpus, memory, offer->gpus,
           offer->tags[0] != '\0' ? offer->tags : "-");
    if (member->status == ROSTER_PENDING) {
        printf("  (expires in %" PRIu64 " s)",
               span_ms(roster->now, roster_deadline(roster, member)) / 1000);
    }
    if (member->draining &&
        (member->offline || member->status != ROSTER_ACTIVE)) {
        printf("  (draining)");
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
        return steward_fail(steward, "members", &answer);
    }
    if (steward->json) {
        printf("{\"outcome\":\"ok\",\"index\":%" PRIu64
               ",\"leader\":%u,\"term\":%" PRIu64 ",\"members\":[",
               answer.index, roster->leader, roster->term);
    } else {
        printf("NODE  STATUS    ROLE    RAFT     SWIM     SILENT  CPUS     "
               "MEMORY  GPUS  TAGS\n");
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
