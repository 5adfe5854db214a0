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
        dependent, unique, recurring, dated, noisy, estimated, reading,
        inspecting, verbose, calendar, mistaken;
    char tags[TAGS_MAX + 1];
    uint64_t submitted, latest;
    SimTime wall; /* of this step */
} Load;

/* A spec and what it points to. */
typedef struct Drawn {
    TaskSpec spec;
    char script[768], noise[1280], key[8], node[8], cron[96], rule[96];
    TaskZone zone;
    uint64_t zone_end;
    int32_t zone_offset;
    char *command[3], *environment[1];
    TaskParent edges[PARENTS_MAX], *parents[PARENTS_MAX];
} Drawn;

static bool
happens(uint64_t chance, Stream *dice)
{
    return stream_below(dice, QUANTITY_ONE) < chance;
}

/* Draws no number if @chance is 0, so that older scenarios keep their runs. */
static bool
is_chosen(uint64_t chance, Stream *dice)
{
    return chance > 0 && happens(chance, dice);
}

#define FIVE(text)          text text text text text
#define ONE_OF(items, dice) ((items)[stream_below(dice, G_N_ELEMENTS(items))])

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
    if (is_chosen(load->estimated, dice)) {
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
    bool noisy = is_chosen(load->noisy, dice);
    const char *noise = noisy ? draw_noise(drawn, dice) : "";
    unsigned failures = 0;

    if (noisy && is_chosen(load->verbose, dice)) {
        /* One request cannot hold this much. */
        noise = "echo " FIVE(FIVE("$NOISE")) FIVE("$NOISE$NOISE") "; ";
        drawn->spec.long_output = stream_below(dice, 4) != 0;
    }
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

/* Draws a zone whose offset changes within the next seconds. */
static void
draw_zone(const Load *load, Drawn *drawn, Stream *dice)
{
    static const struct {
        const char *text;
        int offsets[2];
    } zones[] = {{"CET-1CEST", {3600, 7200}},
                 {"<-0330>+3:30<-0230>", {-12600, -9000}},
                 {"IST-1GMT0", {3600, 0}},
                 {"AAA-10:13:10BBB-10:13:15", {36790, 36795}}};
    static const char *const others[] = {"M3.5.0", "M10.1.6/-1:30", "J60/26",
                                         "300"};
    unsigned zone = (unsigned)stream_below(dice, G_N_ELEMENTS(zones));
    unsigned ends = (unsigned)stream_below(dice, 2); /* summer time ends */
    uint64_t at = load->wall / SIM_S + stream_below(dice, 10);
    g_autoptr(GDateTime) local =
        g_date_time_new_from_unix_utc((int64_t)at + zones[zone].offsets[ends]);
    int day = g_date_time_get_day_of_year(local);
    uint64_t form = stream_below(dice, 3);
    g_autofree char *date =
        form == 0 ? g_strdup_printf("J%d", MIN(day, 365))
        : form == 1
            ? g_strdup_printf("%d", day - 1)
            : g_strdup_printf("M%d.%d.%d", g_date_time_get_month(local),
                              (g_date_time_get_day_of_month(local) + 6) / 7,
                              g_date_time_get_day_of_week(local) % 7);
    g_autofree char *change = g_strdup_printf(
        "%s/%d:%d:%d", date, g_date_time_get_hour(local),
        g_date_time_get_minute(local), g_date_time_get_second(local));
    const char *other = ONE_OF(others, dice);

    g_snprintf(drawn->rule, sizeof(drawn->rule), "%s,%s,%s", zones[zone].text,
               ends ? other : change, ends ? change : other);
    drawn->zone = (TaskZone)SEEDBED__SCHEDULER__ZONE__INIT;
    drawn->zone.name = drawn->zone.rule =
        stream_below(dice, 8) == 0 ? (char *)"UTC" : drawn->rule;
    if (stream_below(dice, 4) == 0) {
        drawn->zone_end = at + stream_below(dice, 10);
        drawn->zone_offset = ONE_OF(zones, dice).offsets[0];
        drawn->zone.ends = &drawn->zone_end;
        drawn->zone.offsets = &drawn->zone_offset;
        drawn->zone.n_ends = drawn->zone.n_offsets = 1;
    }
    drawn->spec.zone = &drawn->zone;
}

/* Most fields match all values, so that many crons fire during a run. */
static void
draw_calendar(const Load *load, Drawn *drawn, Stream *dice)
{
    static const char *const seconds[] = {"*/2", "1/3", "0-20/2,41-59/3",
                                          "7,43,49,55", ""};
    static const char *const fields[][6] = {
        {"*", "0-59", "*/2", "47", "15-46", "0,16/30"},
        {"*", "0-23", "*/2", "14", "0,13,15", "2"},
        {"*", "1-31", "*/2", "12", "13-29", "29"},
        {"*", "jan-DEC", "*/3", "feb", "3,oct", "2/2"},
        {"*", "mon-sun", "*/2", "7", "mon/2", "tue-6"}};
    static const char *const shorthands[] = {"@hourly", "@daily", "@yearly"};
    char *end = g_stpcpy(drawn->cron, ONE_OF(seconds, dice));

    for (unsigned i = 0; i < G_N_ELEMENTS(fields); i++) {
        uint64_t choices =
            stream_below(dice, 4) == 0 ? G_N_ELEMENTS(fields[i]) : 2;

        end = g_stpcpy(g_stpcpy(end, " "),
                       fields[i][stream_below(dice, choices)]);
    }
    drawn->spec.cron = stream_below(dice, 16) == 0
                           ? (char *)ONE_OF(shorthands, dice)
                           : drawn->cron;
    if (stream_below(dice, 4) != 0) {
        draw_zone(load, drawn, dice);
    }
}

/* Changes the spec so that the scheduler must refuse it. */
static void
draw_mistake(Drawn *drawn, Stream *dice)
{
    static const char *const crons[] = {
        "* * * *",      "* * * * * * *", "60 * * * *",   "* * 0 * *",
        "1-x * * * *",  "5-1 * * * *",   "*/0 * * * *",  "1x * * * *",
        "0 0 30 feb *", "@every 1 ms",   "@every 367 d", "@every day"};
    static const char *const rules[] = {"Europe/Berlin",
                                        "A1",
                                        "<AAA1",
                                        "AAA25",
                                        "AAA1:60",
                                        "AAA1:0:60",
                                        "AAA1BBB",
                                        "AAA1BBB,M13.1.0,1",
                                        "AAA1BBB,M1.6.0,1",
                                        "AAA1BBB,M1.1.7,1",
                                        "AAA1BBB,J0,1",
                                        "AAA1BBB,1,366",
                                        "AAA1BBB,1/168,2",
                                        "AAA1BBB,1,2x"};
    static const char *const variables[] = {"A", "=a", "1A=a"};
    TaskSpec *spec = &drawn->spec;
    char **texts[] = {&spec->name,  &spec->unique,  &spec->require,
                      &spec->allow, &spec->exclude, &spec->prefer,
                      &spec->avoid};
    uint32_t *small[] = {&spec->submitter, &spec->nodes, &spec->priority,
                         &spec->retries, &spec->missed};
    uint64_t *large[] = {&spec->cpus,        &spec->gpus,  &spec->memory,
                         &spec->backoff,     &spec->lease, &spec->start_timeout,
                         &spec->run_timeout, &spec->delay, &spec->at};
    uint64_t kind = stream_below(dice, 10);

    if (kind == 0) {
        *ONE_OF(texts, dice) = (char *)"two\nlines";
    } else if (kind == 1) {
        *ONE_OF(small, dice) = UINT32_MAX;
    } else if (kind == 2) {
        *ONE_OF(large, dice) = UINT64_MAX;
    } else if (kind == 3) {
        spec->command[0] = (char *)(stream_below(dice, 2) == 0 ? "" : "A=a");
    } else if (kind == 4) {
        drawn->environment[0] = (char *)ONE_OF(variables, dice);
        spec->environment = drawn->environment;
        spec->n_environment = 1;
    } else if (kind == 5) {
        spec->cron = (char *)"@daily";
        spec->delay = spec->n_parents == 0;
    } else {
        spec->delay = spec->at = spec->n_parents = 0;
        spec->cron = (char *)(kind < 8 ? ONE_OF(crons, dice) : "@daily");
        drawn->zone = (TaskZone)SEEDBED__SCHEDULER__ZONE__INIT;
        drawn->zone.rule = (char *)ONE_OF(rules, dice);
        spec->zone = kind < 8 ? NULL : &drawn->zone;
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
        if (is_chosen(load->calendar, dice)) {
            draw_calendar(load, drawn, dice);
        }
        return;
    }
    if (happens(load->delayed, dice)) {
        spec->delay = draw_duration(load, dice);
    } else if (is_chosen(load->dated, dice)) {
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
    if (is_chosen(load->inspecting, dice)) {
        request.redact = stream_below(dice, 2) == 0;
        request.node = (NodeId)stream_below(dice, load->node_count + 1);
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
        call->operation = CLIENT_FILLER;
    } else if (load->latest > 0 && is_chosen(load->reading, dice)) {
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
        if (is_chosen(load->mistaken, dice)) {
            draw_mistake(&drawn, dice);
            /* The checks share this function with the scheduler. */
            g_assert(task_wire_mistake(&drawn.spec) != NULL);
        } else {
            g_assert(load->mistaken == 0 ||
                     task_wire_mistake(&drawn.spec) == NULL);
        }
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
        CHANCE(recurring),
        CHANCE(inspecting),
        CHANCE(verbose),
        CHANCE(calendar),
        CHANCE(mistaken)};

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
