/* SPDX-License-Identifier: Apache-2.0 */
/* seedbed-cluster(1) lists the settings. */
#include "nodes/scheduler/task_load.h"

#include <inttypes.h>

#include "nodes/node_set.h"
#include "nodes/quantity.h"
#include "nodes/scheduler/task_client.h"
#include "nodes/tags.h"

#define PARENTS_MAX 3u
/* Parents and cancelled tasks are among this many of the latest. */
#define RECENT 8u

typedef struct Load {
    TaskClient client;
    unsigned node_count;
    uint64_t tasks, cpus, memory, gpus, nodes, retries;
    QuantityRange duration;
    SimTime start_timeout, run_timeout;
    /* Chances, in parts per billion. */
    uint64_t failing, stubborn, cancelled, prioritised, constrained, delayed,
        dependent, unique, recurring, dated, noisy, estimated, reading;
    char tags[TAGS_MAX + 1];
    uint64_t submitted, latest;
    SimTime wall; /* of this step */
} Load;

/* A spec and what it points to. */
typedef struct Drawn {
    TaskSpec spec;
    char script[320], noise[1280], key[8], node[8];
    char *command[3], *environment[1];
    TaskParent edges[PARENTS_MAX], *parents[PARENTS_MAX];
} Drawn;

static bool
happens(uint64_t chance, Stream *dice)
{
    return stream_below(dice, QUANTITY_ONE) < chance;
}

static uint64_t
draw_recent(const Load *load, Stream *dice)
{
    return load->latest - stream_below(dice, MIN(load->latest, RECENT));
}

static SimTime
draw_duration(const Load *load, Stream *dice)
{
    return load->duration.low +
           stream_below(dice, load->duration.high - load->duration.low + 1);
}

/* Returns commands that write lines of about TASK_LINE_MAX bytes. */
static const char *
draw_noise(Drawn *drawn, Stream *dice)
{
    char *end = g_stpcpy(drawn->noise, "NOISE=");
    const char *limit = end + TASK_LINE_MAX - 10 + stream_below(dice, 20);

    while (end < limit) {
        end = g_stpcpy(end, stream_below(dice, 2) == 0 ? "e" : "\u20ac");
    }
    drawn->environment[0] = drawn->noise;
    drawn->spec.environment = drawn->environment;
    drawn->spec.n_environment = 1;
    return "echo $NOISE; echo; echo $NOISE$NOISE >&2; ";
}

/* Half of the estimates are right. The others may be too long or too short. */
static void
draw_estimate(const Load *load, Drawn *drawn, SimTime duration, Stream *dice)
{
    if (load->estimated > 0 && happens(load->estimated, dice)) {
        drawn->spec.estimate =
            stream_below(dice, 2) == 0 ? duration : draw_duration(load, dice);
    }
}

/* Of a task on several nodes, only the rank 1 fails. */
static void
draw_command(const Load *load, Drawn *drawn, Stream *dice)
{
    SimTime duration = draw_duration(load, dice);
    bool stubborn = happens(load->stubborn, dice);
    bool noisy = load->noisy > 0 && happens(load->noisy, dice);
    const char *noise = noisy ? draw_noise(drawn, dice) : "";
    unsigned failures = 0;

    while (failures <= TASK_RETRIES_MAX && happens(load->failing, dice)) {
        failures++;
    }
    draw_estimate(load, drawn, duration, dice);
    if (load->nodes > 1) {
        drawn->spec.nodes = (uint32_t)stream_below(dice, load->nodes + 1);
    }
    g_snprintf(drawn->script, sizeof(drawn->script),
               "%s%secho begun; sleep %" PRIu64 ".%06" PRIu64
               "; %s%stest $SEEDBED_ATTEMPT -gt %u && echo done",
               stubborn ? "trap '' TERM; " : "", noise, duration / SIM_S,
               duration % SIM_S / SIM_US, noise,
               drawn->spec.nodes > 1 ? "test $SEEDBED_RANK -ne 1 || " : "",
               failures);
    drawn->command[0] = (char *)"sh";
    drawn->command[1] = (char *)"-c";
    drawn->command[2] = drawn->script;
    drawn->spec.command = drawn->command;
    drawn->spec.n_command = G_N_ELEMENTS(drawn->command);
}

static void
draw_place(const Load *load, Drawn *drawn, Stream *dice)
{
    TaskSpec *spec = &drawn->spec;
    char **lists[] = {&spec->require, &spec->allow, &spec->exclude,
                      &spec->prefer, &spec->avoid};

    spec->submitter = 1 + (NodeId)stream_below(dice, load->node_count);
    spec->cpus = 1 + stream_below(dice, load->cpus);
    spec->memory = stream_below(dice, load->memory + 1);
    spec->gpus = stream_below(dice, load->gpus + 1);
    if (happens(load->prioritised, dice)) {
        spec->priority = (uint32_t)stream_below(dice, TASK_PRIORITY_MAX + 1);
    }
    if (happens(load->constrained, dice)) {
        char **list = lists[stream_below(dice, G_N_ELEMENTS(lists))];

        g_snprintf(drawn->node, sizeof(drawn->node), "n%u",
                   1 + (NodeId)stream_below(dice, load->node_count));
        *list = load->tags[0] != '\0' && stream_below(dice, 2) == 0
                    ? (char *)load->tags
                    : drawn->node;
        spec->prefer_local = stream_below(dice, 2) == 0;
    }
}

static void
draw_start(const Load *load, Drawn *drawn, Stream *dice)
{
    TaskSpec *spec = &drawn->spec;

    if (happens(load->unique, dice)) {
        g_snprintf(drawn->key, sizeof(drawn->key), "key%u",
                   (unsigned)stream_below(dice, 3));
        spec->unique = drawn->key;
    }
    if (happens(load->recurring, dice)) {
        spec->cron = (char *)(stream_below(dice, 2) == 0 ? "@every 1500 ms"
                                                         : "*/2 * * * * *");
        spec->missed = (uint32_t)stream_below(dice, TASK_MISSED_RULES);
        return;
    }
    if (happens(load->delayed, dice)) {
        spec->delay = draw_duration(load, dice);
    } else if (load->dated > 0 && happens(load->dated, dice)) {
        spec->at = load->wall + draw_duration(load, dice);
    }
    spec->parents = drawn->parents;
    while (load->latest > 0 && spec->n_parents < PARENTS_MAX &&
           happens(load->dependent, dice)) {
        TaskParent *edge = &drawn->edges[spec->n_parents];

        *edge = (TaskParent)SEEDBED__SCHEDULER__PARENT__INIT;
        edge->task = draw_recent(load, dice);
        if (stream_below(dice, 2) == 0) {
            edge->condition = (uint32_t)stream_below(dice, TASK_CONDITIONS);
        }
        spec->parents[spec->n_parents++] = edge;
    }
}

static TaskRequest
draw_read(const Load *load, Stream *dice)
{
    TaskRequest request =
        task_wire_ask(TASK_GET, stream_below(dice, load->latest + 2));

    if (stream_below(dice, 3) == 0) {
        request.verb = TASK_LIST;
        if (stream_below(dice, 2) == 0) {
            request.states = (uint32_t)stream_below(dice, 1u << TASK_STATES);
        }
    }
    return request;
}

static void
next(void *self, ClientCall *call, Stream *dice)
{
    Load *load = self;
    TaskRequest request = task_wire_ask(TASK_SUBMIT, 0);
    Drawn drawn = {.spec = task_wire_spec()};

    if (load->submitted == load->tasks) {
        request = task_wire_ask(TASK_GET, load->latest);
    } else if (load->latest > 0 && load->reading > 0 &&
               happens(load->reading, dice)) {
        request = draw_read(load, dice);
    } else if (load->latest > 0 && happens(load->cancelled, dice)) {
        request = task_wire_ask(TASK_CANCEL, draw_recent(load, dice));
    } else {
        draw_command(load, &drawn, dice);
        draw_place(load, &drawn, dice);
        draw_start(load, &drawn, dice);
        drawn.spec.retries = (uint32_t)load->retries;
        drawn.spec.start_timeout = load->start_timeout;
        drawn.spec.run_timeout = load->run_timeout;
        task_wire_attach(&request, &drawn.spec);
        load->submitted++;
    }
    task_client_ask(&load->client, call, request);
}

static void
answer(void *self, const ServiceReply *reply, G_GNUC_UNUSED Effects *fx)
{
    g_autoptr(TaskReceipt) receipt = task_wire_receipt(reply->value);
    Load *load = self;

    if (reply->status == SERVICE_OK && receipt != NULL) {
        load->latest = MAX(load->latest, receipt->task);
    }
}

static void
step(void *self, const Input *input, Effects *fx)
{
    ((Load *)self)->wall = input->wall;
    service_client_step(self, input, fx);
}

static void
destroy(void *self)
{
    task_client_clear(self);
    g_free(self);
}

#define CHANCE(name)                                                           \
    {                                                                          \
#name, CONFIG_FRACTION, &load->name, 0, QUANTITY_ONE, NULL             \
    }

static void *
make(const NodeSetup *setup, char *error, size_t error_size)
{
    Load *load = g_new(Load, 1);
    const ConfigKey keys[] = {
        {"tasks", CONFIG_COUNT, &load->tasks, 1, UINT32_MAX, NULL},
        {"duration", CONFIG_RANGE, &load->duration, 0, TASK_DURATION_MAX, NULL},
        {"cpus", CONFIG_COUNT, &load->cpus, 1, TASK_COUNT_MAX, NULL},
        {"memory", CONFIG_SIZE, &load->memory, 0, TASK_MEMORY_MAX, NULL},
        {"gpus", CONFIG_COUNT, &load->gpus, 0, TASK_COUNT_MAX, NULL},
        {"nodes", CONFIG_COUNT, &load->nodes, 1, NODE_SET_MAX, NULL},
        {"retries", CONFIG_COUNT, &load->retries, 0, TASK_RETRIES_MAX, NULL},
        {"start_timeout", CONFIG_DURATION, &load->start_timeout, 0,
         TASK_DURATION_MAX, NULL},
        {"run_timeout", CONFIG_DURATION, &load->run_timeout, 0,
         TASK_DURATION_MAX, NULL},
        {"tags", CONFIG_TEXT, load->tags, 0, TAGS_MAX, NULL},
        CHANCE(failing),
        CHANCE(stubborn),
        CHANCE(cancelled),
        CHANCE(reading),
        CHANCE(prioritised),
        CHANCE(constrained),
        CHANCE(delayed),
        CHANCE(dated),
        CHANCE(noisy),
        CHANCE(estimated),
        CHANCE(dependent),
        CHANCE(unique),
        CHANCE(recurring)};

    *load = (Load){.client = {.next = next, .answer = answer},
                   .node_count = setup->node_count,
                   .tasks = UINT32_MAX,
                   .cpus = 1,
                   .retries = task_wire_spec().retries,
                   .duration = {100 * SIM_MS, 2 * SIM_S}};
    if (!task_client_init(&load->client, setup, keys, G_N_ELEMENTS(keys), error,
                          error_size)) {
        g_clear_pointer(&load, g_free);
    } else if (!tags_valid(load->tags)) {
        g_strlcpy(error, "tags: " TAGS_EXPECTED, error_size);
        g_clear_pointer(&load, destroy);
    }
    return load;
}

const NodeProgram task_load_program = {
    .abi = NODE_ABI,
    .name = "cluster-tasks",
    .summary = "submits random tasks to cluster",
    .make = make,
    .step = step,
    .free = destroy,
};
