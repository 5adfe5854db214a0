/* SPDX-License-Identifier: Apache-2.0 */
/* exchanges SCENARIO...
 *
 * Simulates the scenarios with seed 1, and prints a line "FROM TO EVENT" each
 * time that one component passes something to another. An entry of the log
 * counts once, although all nodes apply it. */
#include <err.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>

#include "nodes/scheduler/executor/result_file.h"
#include "nodes/frame.h"
#include "nodes/service/service.h"
#include "nodes/membership/steps/steps_parser.h"
#include "sim/engine/engine.h"

typedef struct Seen {
    unsigned node_count;
    uint64_t command, configuration; /* the index of the last one */
    uint32_t swim[NODE_SET_MAX + 1], raft[NODE_SET_MAX + 1];
    SimTime now, answered[NODE_SET_MAX + 1]; /* each agent, the last time */
} Seen;

static void
say(const char *pair, const char *event)
{
    printf("%s %s\n", pair, event);
}

static void
on_member_command(Seen *seen, Slice bytes)
{
    static const char *const views[] = {PROBE_VIEW_NAMES};
    g_autoptr(RosterRequest) request = roster_wire_request(bytes);
    RosterVerb verb = request->verb;

    say("Raft membership", "commit");
    say(verb == ROSTER_NEXT  ? "subscriber membership"
        : verb < ROSTER_JOIN ? "client membership"
        : verb < ROSTER_LEAD ? "agent membership"
                             : "membership Raft",
        roster_wire_verbs[verb]);
    if (verb != ROSTER_OBSERVE) {
        return;
    }
    if (request->swim != seen->swim[request->node]) {
        say("SWIM membership", views[request->swim]);
    }
    if (request->raft != seen->raft[request->node]) {
        say("Raft membership", recipe_roles[request->raft]);
    }
    seen->swim[request->node] = request->swim;
    seen->raft[request->node] = request->raft;
}

static void
on_task_command(Slice bytes)
{
    g_autoptr(TaskRequest) request = task_wire_request(bytes);
    TaskVerb verb = request->verb;

    say("Raft scheduler", "commit");
    say(verb == TASK_NEXT   ? "subscriber scheduler"
        : verb < TASK_START ? "client scheduler"
        : verb < TASK_RULES ? "executor scheduler"
                            : "scheduler Raft",
        task_wire_verbs[verb]);
    if (verb == TASK_WORKER) {
        say("membership scheduler", task_wire_modes[request->worker->mode]);
    }
}

static void
on_task_event(NodeId id, const Effect *probe)
{
    g_autoptr(TaskEvent) event = task_wire_event(probe->parts[0]);
    const char *name = event->kind == TASK_EVENT_ENDED
                           ? task_wire_states[event->state]
                           : task_wire_kinds[event->kind];

    if (probe->probe.id == PROBE_EVENT_PROCESSED) {
        say("scheduler subscriber", name);
    } else if (event->node == id) {
        say("scheduler executor", name);
    }
}

static void
on_probe(Seen *seen, NodeId id, const Effect *effect)
{
    const uint64_t *values = effect->probe.values;
    uint32_t probe = effect->probe.id;

    if (probe == PROBE_SERVICE_COMMAND && values[1] > seen->command) {
        seen->command = values[1];
        if (values[0] == SERVICE_CLUSTER) {
            on_member_command(seen, effect->parts[0]);
        } else {
            on_task_command(effect->parts[0]);
        }
    } else if ((probe == PROBE_SERVICE_EVENT ||
                probe == PROBE_EVENT_PROCESSED) &&
               values[0] == SERVICE_SCHEDULER) {
        on_task_event(id, effect);
    } else if (probe == PROBE_EVENT_PROCESSED) {
        g_autoptr(RosterEvent) event = roster_wire_event(effect->parts[0]);

        say("membership subscriber", roster_wire_kinds[event->kind].name);
    } else if (probe == PROBE_VIEW && values[0] == id &&
               seen->answered[id] != 0 &&
               seen->now - seen->answered[id] < SIM_US) {
        /* Records lack the agent's local message, but SWIM acts at once. */
        say("agent SWIM", values[5] == PROBE_VIEW_LEFT ? "leave" : "begin");
    } else if (probe == PROBE_RAFT_MEMBERS && values[0] > seen->configuration) {
        /* The first configuration has the founders. */
        if (seen->configuration != 0) {
            say("membership Raft", "configuration");
        }
        seen->configuration = values[0];
    }
}

static void
on_agent_message(Seen *seen, NodeId id, const Input *input)
{
    g_autoptr(RosterDatagram) datagram =
        roster_wire_datagram(input->message.bytes);
    ServiceReply reply;

    if (datagram->reply.len > 0 &&
        service_wire_decode(slice_of(datagram->reply.data, datagram->reply.len),
                            &reply) &&
        reply.status == SERVICE_OK) {
        g_autofree char *status =
            g_strndup((const char *)reply.value.data, reply.value.size);

        say("membership agent", status);
        seen->answered[id] = seen->now;
    }
}

static void
on_answer(const Input *input)
{
    const char *pair = input->message.channel == CHANNEL_CLUSTER
                           ? "membership client"
                           : "scheduler client";
    ServiceReply reply;

    if (!service_wire_decode(
            slice_sub(input->message.bytes, FRAME_HEADER, SIZE_MAX), &reply)) {
        errx(1, "a client got a part of an answer");
    }
    if (reply.status == SERVICE_NOT_LEADER) {
        say("Raft client", "not-leader");
    } else {
        say(pair, service_wire_statuses[reply.status]);
    }
}

static bool
observe(void *user, const Record *record)
{
    const Input *input = record->input;
    NodeId id = event_cell(record->event);
    Seen *seen = user;

    seen->now = event_at(record->event);
    if (input == NULL) {
        return true;
    }
    if (input->kind == INPUT_CHILD) {
        say("process executor", input->child.exited        ? "exit"
                                : input->child.status == 1 ? "stdout"
                                                           : "stderr");
    } else if (input->kind == INPUT_MESSAGE && id > seen->node_count) {
        on_answer(input);
    } else if (input->kind == INPUT_MESSAGE &&
               input->message.channel == CHANNEL_AGENT) {
        on_agent_message(seen, id, input);
    }
    for (unsigned i = 0; i < record->fx->count; i++) {
        const Effect *effect = &record->fx->items[i];

        if (effect->kind == EFFECT_PROBE) {
            on_probe(seen, id, effect);
        } else if (effect->kind == EFFECT_SPAWN) {
            say("executor process", "spawn");
        } else if (effect->kind == EFFECT_SIGNAL) {
            say("executor process", sigabbrev_np(effect->child.number));
        } else if (effect->kind == EFFECT_WRITE &&
                   strcmp(effect->disk.file, INBOX_FILE) == 0) {
            say("scheduler executor", "result");
        }
    }
    return true;
}

int
main(int count, char **words)
{
    for (int i = 1; i < count; i++) {
        GError *error = NULL;
        Scenario *scenario = scenario_load(words[i], NULL, 0, 1, &error);
        Plan *plan = scenario != NULL ? scenario_plan(scenario, 1) : NULL;
        EngineConfig config = {.scenario = scenario, .plan = plan, .seed = 1};
        Engine *engine = scenario != NULL ? engine_new(&config, &error) : NULL;

        if (engine == NULL) {
            errx(254, "%s", error->message);
        }
        engine_run(engine, observe,
                   &(Seen){.node_count = scenario->node_count});
        engine_free(engine);
        plan_free(plan);
        scenario_free(scenario);
    }
    return 0;
}
