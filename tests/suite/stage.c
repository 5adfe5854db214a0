/* SPDX-License-Identifier: Apache-2.0 */
/* stage SEEDBED-NODE SCENARIO [KEY=VALUE...]
 *
 * Runs the steps of a scenario against live nodes, in the current folder. It is
 * the host of the client program, which has one stream and two timers. Exits
 * with 1 and one line if the steps fail. */
#include <err.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include "nodes/frame.h"
#include "nodes/probes.h"
#include "nodes/service/service.h"
#include "nodes/membership/steps/steps.h"
#include "sim/engine/client_program.h"
#include "tests/suite/troupe.h"

#define SETTINGS "slack=20 s\nthink=30 ms\ntimeout=4 s\n"
#define OVERTIME (60 * SIM_S) /* beyond the duration of the scenario */
#define TIMERS   2u

typedef struct Stage {
    Jury *jury;
    Troupe *troupe;
    void *client;
    SimTime timers[TIMERS];
    LinkId link;
    int fd;      /* of the link, or -1 */
    bool opened; /* the client has not been told the result */
} Stage;

static SimTime
now(void)
{
    return (SimTime)g_get_monotonic_time() * SIM_US;
}

static void
hang_up(Stage *stage)
{
    if (stage->fd >= 0) {
        close(stage->fd);
    }
    stage->fd = -1;
}

/* Live clients have no channel, so each request gets an address. If it cannot
 * be sent, the next read fails. */
static void
send_request(const Stage *stage, const Effect *effect)
{
    size_t size = effects_parts_size(effect) + 2;
    g_autofree uint8_t *bytes = g_malloc(size);

    effects_parts_gather(effect, bytes + 2);
    frame_header(bytes, size - FRAME_HEADER);
    bytes[FRAME_HEADER] = SERVICE_ADDRESS;
    bytes[FRAME_HEADER + 1] = effect->send.channel == CHANNEL_CLUSTER
                                  ? SERVICE_CLUSTER
                                  : SERVICE_SCHEDULER;
    if (stage->fd >= 0) {
        (void)send(stage->fd, bytes, size, MSG_NOSIGNAL);
    }
}

static void
apply(Stage *stage, const Effect *effect)
{
    switch (effect->kind) {
    case EFFECT_TIMER:
        g_assert(effect->timer.id < TIMERS);
        stage->timers[effect->timer.id] = effect->timer.at;
        break;
    case EFFECT_OPEN:
        stage->link = effect->stream.link;
        stage->fd = troupe_connect(stage->troupe, link_peer(stage->link));
        stage->opened = true;
        break;
    case EFFECT_CLOSE:
        hang_up(stage);
        break;
    case EFFECT_SEND:
        send_request(stage, effect);
        break;
    case EFFECT_PROBE:
        if (effect->probe.id == PROBE_FAULT) {
            troupe_fault(stage->troupe, effect);
        } else if (effect->probe.id == PROBE_STEP) {
            troupe_testify(stage->troupe);
            jury_claim(stage->jury, NODE_ID_MAX, effect, now());
        }
        break;
    default:
        g_assert_not_reached();
    }
}

static void
deliver(Stage *stage, Input input)
{
    Effects fx;

    effects_init(&fx);
    input.now = now();
    steps_program.step(stage->client, &input, &fx);
    for (unsigned i = 0; i < fx.count; i++) {
        apply(stage, &fx.items[i]);
    }
    effects_clear(&fx);
}

static void
tell_link(Stage *stage)
{
    stage->opened = false;
    deliver(stage, (Input){.kind = INPUT_LINK,
                           .link = {stage->link,
                                    stage->fd >= 0 ? LINK_UP : LINK_RESET}});
}

static void
receive(Stage *stage)
{
    uint8_t bytes[16384];
    ssize_t size = read(stage->fd, bytes, sizeof(bytes));

    if (size > 0) {
        deliver(stage,
                (Input){.kind = INPUT_MESSAGE,
                        .message = {stage->link, link_channel(stage->link),
                                    slice_of(bytes, (size_t)size)}});
    } else {
        hang_up(stage);
        tell_link(stage);
    }
}

static void
take_turn(Stage *stage)
{
    TimerId first = stage->timers[1] < stage->timers[0];
    SimTime time = now(),
            wake = CLAMP(stage->timers[first], time, time + 100 * SIM_MS);
    struct pollfd stream = {.fd = stage->fd, .events = POLLIN};

    if (stage->opened) {
        tell_link(stage);
    } else if (poll(&stream, 1, (int)((wake - time) / SIM_MS) + 1) > 0) {
        receive(stage);
    } else if (stage->timers[first] <= now()) {
        stage->timers[first] = SIM_NEVER;
        deliver(stage, (Input){.kind = INPUT_TIMER, .timer = {first}});
    } else {
        troupe_testify(stage->troupe);
    }
}

static void *
make_client(const Scenario *scenario)
{
    g_autofree char *own = client_program_config(scenario, scenario->clients);
    g_autofree char *config = plan_settings(own, SETTINGS);
    NodeInput input = {.text = scenario->clients->input.text};
    NodeSetup setup = {.self = NODE_ID_MAX,
                       .node_count = scenario->node_count,
                       .config = config,
                       .input = input.text != NULL ? &input : NULL};
    char error[256];
    void *client = steps_program.make(&setup, error, sizeof(error));

    if (client == NULL) {
        errx(254, "%s", error);
    }
    return client;
}

static bool
play(const char *program, const Scenario *scenario)
{
    SimTime end = now() + scenario->duration + OVERTIME;
    Stage stage = {.jury = jury_new(scenario->node_count),
                   .client = make_client(scenario),
                   .timers = {SIM_NEVER, SIM_NEVER},
                   .fd = -1};
    bool good;

    stage.troupe = troupe_new(program, scenario, stage.jury);
    deliver(&stage, (Input){.kind = INPUT_START});
    troupe_start(stage.troupe);
    while (!jury_judge(stage.jury, now()) && jury_failure(stage.jury) == NULL &&
           now() < end) {
        take_turn(&stage);
    }
    troupe_testify(stage.troupe);
    jury_finish(stage.jury, now());
    good = jury_failure(stage.jury) == NULL;
    if (!good) {
        warnx("%s", jury_failure(stage.jury));
    }
    hang_up(&stage);
    troupe_free(stage.troupe);
    steps_program.free(stage.client);
    jury_free(stage.jury);
    return good;
}

int
main(int count, char **words)
{
    GError *error = NULL;
    Scenario *scenario;
    bool good;

    if (count < 3) {
        errx(254, "expected SEEDBED-NODE SCENARIO [KEY=VALUE...]");
    }
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    scenario = scenario_load(words[2], (const char *const *)words + 3,
                             (unsigned)count - 3, 1, &error);
    if (scenario == NULL) {
        errx(254, "%s", error->message);
    }
    if (scenario->client_group_count != 1 || scenario->clients->count != 1 ||
        strcmp(scenario->clients->program, steps_program.name) != 0 ||
        scenario->timed->count + scenario->rate_count > 0) {
        errx(254, "expected one client with steps, and no other faults");
    }
    good = play(words[1], scenario);
    scenario_free(scenario);
    return good ? 0 : 1;
}
