/* SPDX-License-Identifier: Apache-2.0 */
/* Records all inputs and effects of the nodes in a simulated run. Afterwards,
 * without the engine, it feeds the inputs to the executable seedbed-node, with
 * a new process for each start. Every step must have the recorded effects, byte
 * for byte. SEEDBED_NODE names another executable, such as the installed one.
 *
 * This proves that both have the same program, and that it depends only on its
 * inputs. Real sockets and files take no part. */
#include <check.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "nodes/host/control.h"
#include "sim/engine/engine.h"
#include "sim/engine/world_private.h"

/* In each of them, a node must restart and read its files. */
static const char *const scenarios[] = {"raft-power", "raft-disk",
                                        "broker-chaos", "broker-cluster"};

typedef struct Step {
    NodeId node;
    Wire input, effects;
    char *config; /* of a start; else NULL */
    uint64_t buggify;
    int read_error; /* if not 0, the replay gives it to this READ */
} Step;

static GArray *steps;
static Step next; /* has the setup until INPUT_START comes */
static const CarrierOps *plain;
static unsigned restarts, syncs, first_read, first_write;

static Step *
step_at(unsigned number)
{
    return &g_array_index(steps, Step, number);
}

static bool
record_start(Carrier *carrier, const NodeSetup *setup, GError **error)
{
    g_assert(next.config == NULL);
    next.config = g_strdup(setup->config);
    next.buggify = setup->buggify;
    return plain->start(carrier, setup, error);
}

static unsigned
record_step(Carrier *carrier, const Input *input, unsigned count, Effects *fx,
            unsigned *done, CarrierDeath *death)
{
    g_assert((input->kind == INPUT_START) == (next.config != NULL));
    next.node = carrier->node;
    control_put_input(&next.input, input);
    if (plain->step(carrier, input, count, fx, done, death) != 1) {
        ck_abort_msg("node %u died: %s", carrier->node, death->text);
    }
    control_put_effects(&next.effects, fx);
    restarts += input->kind == INPUT_START && input->start.file_count > 0;
    syncs += input->kind == INPUT_SYNCED;
    if (first_read == 0 && restarts > 0 && input->kind == INPUT_READ &&
        input->read.bytes.size > 0) {
        first_read = steps->len;
    }
    for (unsigned i = 0; i < fx->count && first_write == 0; i++) {
        first_write = fx->items[i].kind == EFFECT_WRITE ? steps->len : 0;
    }
    g_array_append_val(steps, next);
    next = (Step){0};
    return 1;
}

static bool
go_on(void *user, const Record *record)
{
    (void)user;
    (void)record;
    return true;
}

static void
step_clear(void *data)
{
    Step *step = data;

    wire_clear(&step->input);
    wire_clear(&step->effects);
    g_free(step->config);
}

static void
record_run(const Scenario *scenario)
{
    Plan *plan = scenario_plan(scenario, 1);
    EngineConfig config = {.scenario = scenario, .plan = plan, .seed = 1};
    g_autoptr(GError) error = NULL;
    Engine *engine = engine_new(&config, &error);
    CarrierOps recording;
    Cell **cells;

    ck_assert_msg(engine != NULL, "%s", error->message);
    steps = g_array_new(FALSE, FALSE, sizeof(Step));
    g_array_set_clear_func(steps, step_clear);
    restarts = syncs = first_read = first_write = 0;
    cells = engine_world(engine)->shared->cells;
    plain = cells[1]->carrier->ops;
    recording = *plain;
    recording.start = record_start;
    recording.step = record_step;
    for (NodeId id = 1; id <= scenario->node_count; id++) {
        cells[id]->carrier->ops = &recording;
    }
    engine_run(engine, go_on, NULL);
    engine_free(engine);
    plan_free(plan);
}

/* Returns true if the process of @carrier has the effects of @step. */
static bool
repeats(Carrier *carrier, const Step *step)
{
    ControlInputs inputs = {0};
    ControlError error;
    CarrierDeath death;
    Wire got = {0};
    unsigned done;
    Effects fx;
    bool same;

    if (!control_get_request(slice_of(step->input.data, step->input.size),
                             &inputs, &error)) {
        ck_abort_msg("%s", error.text);
    }
    if (step->read_error != 0) {
        inputs.items->read.error = step->read_error;
        inputs.items->read.bytes.size = 0;
    }
    effects_init(&fx);
    same =
        carrier->ops->step(carrier, inputs.items, 1, &fx, &done, &death) == 1;
    control_put_effects(&got, &fx);
    same = same && got.size == step->effects.size &&
           memcmp(got.data, step->effects.data, got.size) == 0;
    wire_clear(&got);
    effects_clear(&fx);
    control_inputs_clear(&inputs);
    return same;
}

/* Returns the first step of node @id that has other effects than recorded, or
 * the number of all steps. */
static unsigned
replay(const Scenario *scenario, NodeId id)
{
    const char *binary = g_getenv("SEEDBED_NODE");
    CarrierConfig config = {.program = scenario->groups->program,
                            .node_binary =
                                binary != NULL ? binary : "./seedbed-node",
                            .time_limit_scale = 10,
                            .cpu = -1,
                            .socket_only = true};
    g_autoptr(GError) error = NULL;
    Carrier *carrier = cluster_process_new(&config, id, &error);
    unsigned number;

    ck_assert_msg(carrier != NULL, "%s", error->message);
    for (number = 0; number < steps->len; number++) {
        const Step *step = step_at(number);
        NodeSetup setup = {.self = id,
                           .node_count = scenario->node_count,
                           .config = step->config,
                           .buggify = step->buggify};

        if (step->node == id && step->config != NULL) {
            carrier->ops->kill(carrier);
            ck_assert_msg(carrier->ops->start(carrier, &setup, &error), "%s",
                          error->message);
        }
        if (step->node == id && !repeats(carrier, step)) {
            break;
        }
    }
    carrier->ops->free(carrier);
    return number;
}

/* The comparison must notice one other input, and one other bit of an
 * effect. */
static void
spoil(const Scenario *scenario)
{
    Step *reading = step_at(first_read), *writing = step_at(first_write);
    unsigned differs;

    reading->read_error = EIO;
    differs = replay(scenario, reading->node);
    ck_assert_uint_ge(differs, first_read);
    ck_assert_uint_lt(differs, steps->len);
    reading->read_error = 0;
    writing->effects.data[writing->effects.size - 1] ^= 1;
    ck_assert_uint_eq(replay(scenario, writing->node), first_write);
}

START_TEST(test_same_effects)
{
    const char *source = g_getenv("srcdir");
    g_autofree char *path =
        g_strdup_printf("%s/tests/scenarios/%s.yaml",
                        source != NULL ? source : "..", scenarios[_i]);
    g_autoptr(GError) error = NULL;
    Scenario *scenario = scenario_load(path, NULL, 0, 1, &error);

    ck_assert_msg(scenario != NULL, "%s", error->message);
    record_run(scenario);
    g_print("%s: %u steps, %u restarts, %u syncs\n", scenarios[_i], steps->len,
            restarts, syncs);
    ck_assert_msg(syncs > 0 && first_read > 0 && first_write > 0,
                  "%s: no node restarts and reads its files", scenarios[_i]);
    for (NodeId id = 1; id <= scenario->node_count; id++) {
        unsigned differs = replay(scenario, id);

        ck_assert_msg(differs == steps->len,
                      "%s: node %u has other effects in step %u", scenarios[_i],
                      id, differs);
    }
    spoil(scenario);
    g_array_unref(steps);
    scenario_free(scenario);
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("live_replay");
    TCase *cases = tcase_create("live_replay");
    SRunner *runner = srunner_create(suite);
    int failed;

    tcase_set_timeout(cases, 600);
    tcase_add_loop_test(cases, test_same_effects, 0, G_N_ELEMENTS(scenarios));
    suite_add_tcase(suite, cases);
    srunner_run_all(runner, CK_ENV);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
