/* SPDX-License-Identifier: Apache-2.0 */
/* Tests that client programs are found by name, get their settings, and can
 * refuse them with one line that has file, line and key. */
#include <check.h>
#include <string.h>

#include "nodes/config.h"
#include "sim/engine/client_program.h"
#include "sim/linearizability/linear_models.h"

static void *make(const NodeSetup *setup, char *error, size_t error_size);
static void step(void *node, const Input *input, Effects *fx);
static char *settings(const struct ClientGroup *group);
static Scenario *parse(const char *text);

static const NodeProgram program = {.abi = NODE_ABI,
                                    .name = "picky",
                                    .summary = "a client for tests",
                                    .make = make,
                                    .step = step,
                                    .free = g_free};

static const LinearModel other_model = {.name = "other"};

static const CompanionClient clients[] = {
    {.name = "picky", .program = &program},
    {.name = "judged", .program = &program, .model = &other_model},
    {.name = "plain", .program = &program, .settings = settings},
    {0}};

static const Companion companion = {.name = "test", .clients = clients};

static const struct {
    const char *clients;
    const char *want; /* NULL: accepted */
} groups[] = {
    {"[{count: 3}]", NULL},
    {"[{program: picky, config: {size: 5}}]", NULL},
    {"[{program: plain, config: {size: 5}}]", NULL},
    {"[{program: picky, config: {size: 5}}, {rate: 5/s}]", NULL},
    {"[{program: picki}]",
     "x.yaml:1:21: clients.0.program: found \"picki\", expected one of kv, "
     "*, picky, judged, plain; a companion can bring others "
     "(nodes.companion)"},
    {"[{count: 2}, {program: picky,\n  config: {size: 11}}]",
     "x.yaml:2:18: clients.1.config.size: found \"11\", expected 1 to 10"},
    {"[{program: picky, config: {seize: 11}}]",
     "x.yaml:1:44: clients.0.config.seize: found an unknown key, did you mean "
     "\"size\"?"},
    {"[{program: picky, config: {timeout: 1 s}}]",
     "x.yaml:1:46: clients.0.config.timeout: given twice"},
    {"[{program: picky, config: {}}]",
     "x.yaml:1:21: clients.0.config: needs a size"},
    {"[{config: {size: 5}}]",
     "x.yaml:1:27: clients.0.config.size: found an unknown key"},
    {"[{config: {retry: 90 ms}}]", NULL},
    {"[{config: {keys: 5}}]",
     "x.yaml:1:27: clients.0.config.keys: given twice"},
    {"[{rate: 5/s}, {program: judged, config: {size: 1}}]",
     "x.yaml:1:34: clients.1.program: found \"judged\", whose history needs "
     "the model other, beside a program that needs kv; set "
     "expect.linearizable to false"},
};

START_TEST(settings_are_judged_before_the_run)
{
    g_autofree char *text =
        g_strdup_printf("clients: %s\n", groups[_i].clients);
    Scenario *scenario = parse(text);
    GError *error = NULL;
    const char *said;
    bool good;

    g_log_set_always_fatal(G_LOG_FATAL_MASK | G_LOG_LEVEL_CRITICAL);
    good = client_program_check(scenario, &error);
    said = error != NULL ? error->message : "taken";
    ck_assert_msg(
        g_pattern_match_simple(
            groups[_i].want != NULL ? groups[_i].want : "taken", said),
        "%s", said);
    ck_assert_int_eq(good, groups[_i].want == NULL);
    g_clear_error(&error);
    scenario_free(scenario);
}
END_TEST

START_TEST(a_program_gets_its_settings)
{
    Scenario *scenario = parse(
        "nodes: {count: 3}\n"
        "clients:\n"
        "  - {program: picky, count: 2, think: 5 ms, stop: 9 s,\n"
        "     config: {size: 5, name: a b}}\n"
        "  - {program: picky, rate: 20/s, start: 1 s, timeout: 100 ms}\n");
    g_autofree char *closed =
        client_program_config(scenario, scenario_client_group(scenario, 5));
    g_autofree char *open =
        client_program_config(scenario, scenario_client_group(scenario, 6));

    ck_assert_str_eq(closed, "clients=3\ntimeout=1000000000 ns\nstart=0 ns\n"
                             "stop=9000000000 ns\nthink=5000000 ns\n"
                             "outstanding=1\nsize=5\nname=a b\n");
    ck_assert_str_eq(open, "clients=3\ntimeout=100000000 ns\n"
                           "start=1000000000 ns\ninterval=50000000 ns\n");
    ck_assert_ptr_null(scenario_client_group(scenario, 3));
    ck_assert_ptr_null(scenario_client_group(scenario, 7));
    scenario_free(scenario);
}
END_TEST

START_TEST(the_first_model_judges)
{
    Scenario *none = parse("clients: [{program: picky}]\n");
    Scenario *kv = parse("clients: [{program: picky}, {rate: 5/s}]\n");

    ck_assert_ptr_null(client_program_model(none));
    ck_assert_ptr_eq(client_program_model(kv), &linear_models_kv);
    scenario_free(none);
    scenario_free(kv);
}
END_TEST

static void *
make(const NodeSetup *setup, char *error, size_t error_size)
{
    uint64_t size = 0, ignored;
    const ConfigKey keys[] = {
        {"size", CONFIG_COUNT, &size, 1, 10, ""},
        {"clients", CONFIG_COUNT, &ignored, 0, UINT64_MAX, ""},
        {"timeout", CONFIG_DURATION, &ignored, 0, UINT64_MAX, ""},
        {"start", CONFIG_DURATION, &ignored, 0, UINT64_MAX, ""},
        {"think", CONFIG_DURATION, &ignored, 0, UINT64_MAX, ""},
        {"outstanding", CONFIG_COUNT, &ignored, 0, UINT64_MAX, ""},
    };

    if (!config_parse(setup->config, keys, G_N_ELEMENTS(keys), error,
                      error_size)) {
        return NULL;
    }
    if (size == 0) {
        g_strlcpy(error, "needs a size", error_size);
        return NULL;
    }
    return g_new0(char, 1);
}

/* This group has no settings. */
static char *
settings(const struct ClientGroup *group)
{
    (void)group;
    return NULL;
}

static void
step(void *node, const Input *input, Effects *fx)
{
    (void)node, (void)input, (void)fx;
}

static Scenario *
parse(const char *text)
{
    GError *error = NULL;
    Scenario *scenario =
        scenario_parse(text, strlen(text), "x.yaml", NULL, 0, 1, &error);

    ck_assert_msg(error == NULL, "%s", error != NULL ? error->message : "");
    return scenario;
}

static Suite *
client_program_suite(void)
{
    Suite *suite = suite_create("client_program");
    TCase *tcase = tcase_create("client_program");

    tcase_add_loop_test(tcase, settings_are_judged_before_the_run, 0,
                        G_N_ELEMENTS(groups));
    tcase_add_test(tcase, a_program_gets_its_settings);
    tcase_add_test(tcase, the_first_model_judges);
    suite_add_tcase(suite, tcase);
    return suite;
}

int
main(void)
{
    SRunner *runner = srunner_create(client_program_suite());
    int failed;

    companion_add(&companion);
    srunner_run_all(runner, CK_NORMAL);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? 0 : 1;
}
