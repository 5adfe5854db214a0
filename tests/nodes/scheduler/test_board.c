/* SPDX-License-Identifier: Apache-2.0 */
/* Tests the rules of seedbed-cluster(1) with the default settings, command by
 * command. A twin is restored from a snapshot before each command, and has to
 * reach the same state and the same placement. */
#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "nodes/scheduler/fit.h"
#include "nodes/scheduler/dispatch.h"
#include "nodes/scheduler/scheduler.h"
#include "nodes/scheduler/task_options.h"

static const Service *const service = &scheduler_service;
static Board *board, *twin;
static TaskRules rules;
static SimTime now;
static GString *answer, *choices;

/* Returns what the leader would place, as "task:node ...". */
static const char *
plan(const Board *state)
{
    Dispatch dispatch;
    const Card *card;
    NodeId node;

    g_string_truncate(choices, 0);
    dispatch_begin(&dispatch, state, now);
    while ((card = dispatch_next(&dispatch, &node)) != NULL) {
        g_string_append_printf(choices, "%s%u:%u", choices->len > 0 ? " " : "",
                               (unsigned)card->task->id, node);
    }
    return choices->str;
}

static ServiceStatus
apply(TaskRequest request)
{
    static uint8_t picture[65536];
    ServiceCommand command = {.request =
                                  slice_bytes(service_message_pack(&request)),
                              .time = now,
                              .steady = now};
    void *frozen = service->freeze(board);
    g_autofree char *planned = NULL;
    ServiceReply reply;

    ck_assert(service->restore(
        twin, slice_of(picture, service->frozen_read(frozen, picture,
                                                     sizeof(picture)))));
    service->frozen_free(frozen);
    for (unsigned i = 0; i < 2; i++) {
        reply = (ServiceReply){0};
        service->apply(i == 0 ? twin : board, &command, &reply);
        g_string_append_len(g_string_truncate(answer, 0),
                            (const char *)reply.value.data,
                            (gssize)reply.value.size);
        slice_drop(&reply.value);
        bytes_unref(reply.event);
    }
    slice_drop(&command.request);
    ck_assert_uint_eq(service->digest(board), service->digest(twin));
    planned = g_strdup(plan(twin));
    ck_assert_str_eq(plan(board), planned);
    return reply.status;
}

static void
set_rules(void)
{
    TaskRequest request = task_wire_ask(TASK_RULES, 0);

    request.rules = &rules;
    ck_assert_int_eq(apply(request), SERVICE_OK);
}

/* The node has 100 bytes of memory, and a GPU if it is node 2. */
static void
set_worker(NodeId node, uint64_t cpus, const char *tags, TaskMode mode)
{
    TaskResources capacity = SEEDBED__SCHEDULER__RESOURCES__INIT;
    TaskWorker worker = SEEDBED__SCHEDULER__WORKER__INIT;
    TaskRequest request = task_wire_ask(TASK_WORKER, 0);

    capacity.cpus = cpus;
    capacity.memory = 100;
    capacity.gpus = node == 2;
    capacity.slots = 10;
    worker.node = node;
    worker.mode = mode;
    worker.tags = (char *)tags;
    worker.capacity = &capacity;
    request.worker = &worker;
    ck_assert_int_eq(apply(request), SERVICE_OK);
}

/* Returns the id, or 0 with the reason in `answer`. */
static uint64_t
submit(const char *options)
{
    g_autofree char *line = g_strconcat(options, " -- true", NULL);
    TaskRequest request = task_wire_ask(TASK_SUBMIT, 0);
    g_autoptr(TaskReceipt) receipt = NULL;
    g_autoptr(TaskSpec) spec = NULL;
    g_auto(GStrv) words = NULL;
    char error[256] = "";

    ck_assert(g_shell_parse_argv(line, NULL, &words, NULL));
    request.spec = spec = task_options_read(words, NULL, error, sizeof(error));
    g_string_assign(answer, error);
    if (spec != NULL && apply(request) == SERVICE_OK) {
        receipt = task_wire_receipt(slice_of(answer->str, answer->len));
    }
    return receipt != NULL ? receipt->task : 0;
}

static ServiceStatus
from_node(TaskVerb verb, uint64_t task, uint64_t token, int code)
{
    TaskRequest request = task_wire_ask(verb, task);

    request.node = 1;
    request.life = request.result = 1;
    request.stamp = now;
    request.token = token;
    request.cause = TASK_CAUSE_EXIT;
    request.exit = code;
    return apply(request);
}

/* Starts @task on node 1, and returns the token. */
static uint64_t
start(uint64_t task)
{
    ck_assert_int_eq(from_node(TASK_ASSIGN, task, 0, 0), SERVICE_OK);
    ck_assert_int_eq(from_node(TASK_START, task, board->head->last_token, 0),
                     SERVICE_OK);
    return board->head->last_token;
}

/* Lets @time pass, and returns the state of @task after a TASK_DUE. */
static TaskState
after(SimTime time, uint64_t task)
{
    now += time;
    ck_assert_int_eq(apply(task_wire_ask(TASK_DUE, task)), SERVICE_OK);
    return board_find(board, task)->task->state;
}

static void
expect_change(SimTime time, uint64_t task, TaskState state)
{
    ck_assert_int_ne(after(time - 1, task), state);
    ck_assert_int_eq(after(1, task), state);
}

static void
expect_answer(const char *part)
{
    ck_assert_msg(memmem(answer->str, answer->len, part, strlen(part)) != NULL,
                  "no '%s' in '%s'", part, answer->str);
}

static void
begin(void)
{
    ConfigKey keys[SCHEDULER_KEYS];

    board = service->make();
    twin = service->make();
    answer = g_string_new(NULL);
    choices = g_string_new(NULL);
    now = 3600 * SIM_S;
    scheduler_keys(&rules, keys);
    set_rules();
    set_worker(1, 4, "n1,ssd", TASK_MODE_OPEN);
}

static void
finish(void)
{
    service->free(board);
    service->free(twin);
    g_string_free(answer, TRUE);
    g_string_free(choices, TRUE);
}

/* A report for this attempt would end the task a second time. */
START_TEST(a_snapshot_with_an_open_attempt_of_an_ended_task_is_refused)
{
    TaskListing listing = SEEDBED__SCHEDULER__LISTING__INIT;
    Task task;

    set_worker(1, 4, "", TASK_MODE_OPEN);
    start(submit(""));
    task = *board_find(board, 1)->task;
    listing.head = board->head;
    listing.n_tasks = 1;
    listing.tasks = (Task *[]){&task};
    for (unsigned ended = 0; ended < 2; ended++) {
        Bytes *bytes;

        task.state = ended ? TASK_COMPLETED : TASK_RUNNING;
        bytes = service_message_pack(&listing);
        ck_assert_int_eq(service->restore(twin, slice_bytes(bytes)), !ended);
        bytes_unref(bytes);
    }
}
END_TEST

START_TEST(a_snapshot_cannot_claim_resources_that_no_task_uses)
{
    TaskListing listing = SEEDBED__SCHEDULER__LISTING__INIT;
    TaskResources *used;
    Bytes *bytes;

    set_worker(1, 4, "", TASK_MODE_OPEN);
    start(submit(""));
    used = board->desks[1].worker->used;
    listing.head = board->head;
    listing.n_tasks = 1;
    listing.tasks = &board_find(board, 1)->task;
    used->slots += 9;
    bytes = service_message_pack(&listing);
    used->slots -= 9;
    ck_assert(service->restore(twin, slice_bytes(bytes)));
    ck_assert_uint_eq(service->digest(twin), service->digest(board));
    bytes_unref(bytes);
}
END_TEST

START_TEST(retries_end_as_a_dead_letter)
{
    submit("");
    for (unsigned i = 0; i < 3; i++) {
        from_node(TASK_FINISH, 1, start(1), 7);
        expect_change(SIM_S << i, 1, TASK_QUEUED);
    }
    from_node(TASK_FINISH, 1, start(1), 7);
    ck_assert_int_eq(after(0, 1), TASK_DEAD_LETTER);
    ck_assert_int_eq(apply(task_wire_ask(TASK_CANCEL, 1)), SERVICE_MISMATCH);
}
END_TEST

START_TEST(an_old_token_is_refused_on_the_same_node)
{
    uint64_t old = start(submit("")), fresh;

    now += 5 * SIM_S;
    from_node(TASK_RENEW, 0, 0, 0);
    expect_change(15 * SIM_S, 1, TASK_WAITING);
    after(SIM_S, 1);
    fresh = start(1);
    ck_assert_int_eq(from_node(TASK_FINISH, 1, old, 0), SERVICE_MISMATCH);
    ck_assert_int_eq(after(0, 1), TASK_RUNNING);
    from_node(TASK_FINISH, 1, fresh, 0);
    ck_assert_int_eq(after(0, 1), TASK_COMPLETED);
}
END_TEST

START_TEST(the_leader_enforces_times)
{
    expect_change(60 * SIM_S, submit("--at 1970-01-01T02:01:00+01:00"),
                  TASK_QUEUED);
    expect_change(3 * SIM_S, submit("--delay 3s --start-timeout=2s"),
                  TASK_QUEUED);
    expect_change(2 * SIM_S, 2, TASK_FAILED);
    start(submit("--run-timeout 1s --retries 0"));
    expect_change(7 * SIM_S, 3, TASK_FAILED);
}
END_TEST

START_TEST(a_drained_task_keeps_its_retries_and_its_place)
{
    submit("--retries 0");
    submit("");
    for (unsigned i = 0; i < 2 * TASK_ATTEMPTS_KEPT; i++) {
        start(1);
        set_worker(1, 4, "", TASK_MODE_DRAINING);
        expect_change(15 * SIM_S, 1, TASK_QUEUED);
        ck_assert_str_eq(plan(board), "");
        set_worker(1, 4, "", TASK_MODE_OPEN);
        ck_assert_str_eq(plan(board), "1:1 2:1");
    }
}
END_TEST

START_TEST(a_minute_is_worth_a_level)
{
    submit("--priority 4");
    now += 59 * SIM_S;
    submit("");
    now += 2 * SIM_S;
    submit("");
    submit("--priority 9");
    ck_assert_str_eq(plan(board), "4:1 2:1 1:1 3:1");
    rules.ageing = 0;
    set_rules();
    ck_assert_str_eq(plan(board), "4:1 2:1 3:1 1:1");
}
END_TEST

START_TEST(small_tasks_pass_a_large_one_for_a_minute)
{
    uint64_t token = start(submit("--memory 50"));

    submit("--cpus 5");
    submit("--memory 100");
    submit("--memory 50");
    ck_assert_str_eq(plan(board), "4:1");
    now += 60 * SIM_S;
    ck_assert_str_eq(plan(board), "");
    apply(task_wire_ask(TASK_LIST, 0));
    expect_answer("offers enough");
    expect_answer("are busy");
    expect_answer("node 1 is reserved for task 3");
    from_node(TASK_FINISH, 1, token, 0);
    set_worker(2, 5, "", TASK_MODE_OPEN);
    ck_assert_str_eq(plan(board), "2:2 3:1");
}
END_TEST

START_TEST(a_task_that_waits_elsewhere_takes_no_reservation_away)
{
    TaskRequest assign = task_wire_ask(TASK_ASSIGN, submit(""));

    assign.node = 2;
    set_worker(2, 4, "n2", TASK_MODE_OPEN);
    apply(assign);
    start(submit(""));
    submit("--on n1 --cpus 4");
    now += SIM_S;
    submit("--cpus 4");
    submit("");
    now += 59 * SIM_S;
    ck_assert_str_eq(plan(board), "5:2");
    now += SIM_S;
    ck_assert_str_eq(plan(board), "");
}
END_TEST

/* Node 1 has 27.5 points, and the nodes 2 and 3 have 60. */
static const char *const placements[][2] = {{"", "2:2"},
                                            {"--prefer n1", "2:1"},
                                            {"--from 1 --prefer-local", "2:1"},
                                            {"--from 1", "2:2"},
                                            {"--avoid big", "2:1"},
                                            {"--exclude n2", "2:3"},
                                            {"--require big,ssd", "2:3"},
                                            {"--require ss", ""},
                                            {"--on n1,n3", "2:3"},
                                            {"--gpus 1 --prefer n3", "2:2"},
                                            {"--on n1 --cpus 4", ""}};

START_TEST(the_best_suitable_node_wins)
{
    const TaskWorker *first = board->desks[1].worker;

    set_worker(2, 8, "n2,big", TASK_MODE_OPEN);
    set_worker(3, 8, "n3,ssd,big", TASK_MODE_OPEN);
    start(submit("--memory 50"));
    ck_assert_int_eq(fit_score(board_find(board, 1)->task, first, first->used,
                               TASK_FIRST_FIT),
                     27500 - 40000);
    ck_assert_uint_eq(submit(placements[_i][0]), 2);
    ck_assert_str_eq(plan(board), placements[_i][1]);
}
END_TEST

START_TEST(children_follow_their_conditions)
{
    submit("");
    submit("--retries 0");
    submit("--after 1 --after-failure 2");
    submit("--after 1,2");
    submit("--after-end 4");
    submit("--after-failure 4");
    from_node(TASK_FINISH, 1, start(1), 0);
    ck_assert_int_eq(after(0, 3), TASK_WAITING);
    from_node(TASK_FINISH, 2, start(2), 1);
    for (unsigned task = 3; task <= 6; task++) {
        ck_assert_int_eq(after(0, task),
                         task % 2 == 1 ? TASK_QUEUED : TASK_SKIPPED);
    }
    ck_assert_int_eq(after(0, submit("--after 2")), TASK_SKIPPED);
}
END_TEST

/* Two times are missed, and the third is only 5 s late. */
START_TEST(missed_times_follow_their_rule)
{
    static const char *const options[] = {"--missed skip", "--missed once",
                                          "--missed all",
                                          "--missed all --unique k"};
    g_autofree char *line =
        g_strconcat("--cron '* * * * *' ", options[_i], NULL);

    submit(line);
    now += 185 * SIM_S;
    for (unsigned i = 0; i < 5; i++) {
        ck_assert_int_eq(after(0, 1), TASK_RECURRING);
    }
    ck_assert_uint_eq(board->head->counts[TASK_QUEUED], (unsigned)_i % 3 + 1);
    ck_assert_uint_eq(board_find(board, 1)->task->fire, now + 55 * SIM_S);
}
END_TEST

/* The clock goes from 01:00 to the first number of hours, and back. */
static const struct {
    const char *options;
    unsigned ahead, next_hour;
} jumps[] = {{"--cron @hourly", 24, 2},
             {"--cron @daily", 24, 24},
             {"--cron '0 2 * * *'", 2, 26},
             {"--cron '0 9 * * *'", 2, 9}};

START_TEST(a_cron_goes_on_when_the_time_is_set_back)
{
    const SimTime hour = 3600 * SIM_S;

    submit(jumps[_i].options);
    after((jumps[_i].ahead - 1) * hour, 1);
    service->rewind(board, now, hour);
    now = hour;
    ck_assert_int_eq(after(0, 1), TASK_RECURRING);
    ck_assert_uint_eq(board_find(board, 1)->task->fire,
                      jumps[_i].next_hour * hour);
}
END_TEST

START_TEST(only_the_last_ended_tasks_keep_long_output)
{
    static uint8_t text[TASK_LINE_MAX];
    TaskLine line = SEEDBED__SCHEDULER__LINE__INIT, *lines[] = {&line};

    line.text = (ProtobufCBinaryData){sizeof(text), text};
    rules.output_max = TASK_LINE_MAX + TASK_LINE_HEAD;
    rules.tasks_kept = 8;
    set_rules();
    for (uint64_t task = 1; task <= 3; task++) {
        TaskRequest request = task_wire_ask(TASK_OUTPUT, task);

        request.node = 1;
        request.token = start(submit("--long-output"));
        request.n_lines = 1;
        request.lines = lines;
        for (line.number = 1; line.number <= 9; line.number++) {
            apply(request);
        }
        from_node(TASK_FINISH, task, request.token, 0);
    }
    ck_assert_uint_eq(board_find(board, 1)->task->n_output, 1);
    ck_assert_uint_eq(board_find(board, 2)->task->n_output, 8);
}
END_TEST

START_TEST(limits_hold_and_results_are_kept)
{
    rules.queue_max = rules.tasks_kept = 1;
    set_rules();
    ck_assert_uint_eq(submit("--unique k --from 1"), 1);
    ck_assert_uint_eq(submit("--unique k"), 1);
    ck_assert_uint_eq(submit(""), 0);
    expect_answer("the queue is full");
    for (unsigned task = 1; task <= 3; task++) {
        apply(task_wire_ask(TASK_CANCEL, task));
        ck_assert_uint_eq(submit("--unique k"), task + 1);
    }
    apply(task_wire_ask(TASK_GET, 2));
    expect_answer("is forgotten");
    ck_assert_ptr_nonnull(board_find(board, 1));
    from_node(TASK_DELIVER, 0, 0, 0);
    ck_assert_ptr_null(board_find(board, 1));
}
END_TEST

static const char *const mistakes[][2] = {
    {"--priority 10", "--priority"},
    {"--cpu 1", "unknown"},
    {"--cpus 1 --cpus 2", "twice"},
    {"--name", "--name"},
    {"--after 1", "does not exist"},
    {"--after 1,", "--after"},
    {"--env 1=2", "--env"},
    {"--on 'a b'", "tags"},
    {"--at 2030-01-01T00:00:00", "zone"},
    {"--cron @daily --delay 1s", "at most one"},
    {"--missed all", "--cron"},
    {"A=1", "--env"}};

START_TEST(mistakes_are_explained)
{
    ck_assert_uint_eq(submit(mistakes[_i][0]), 0);
    expect_answer(mistakes[_i][1]);
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("board");
    TCase *tests = tcase_create("board");
    SRunner *runner;
    int failed;

    tcase_set_timeout(tests, 120);
    tcase_add_checked_fixture(tests, begin, finish);
    tcase_add_test(tests,
                   a_snapshot_with_an_open_attempt_of_an_ended_task_is_refused);
    tcase_add_test(tests, retries_end_as_a_dead_letter);
    tcase_add_test(tests, a_snapshot_cannot_claim_resources_that_no_task_uses);
    tcase_add_test(tests, an_old_token_is_refused_on_the_same_node);
    tcase_add_test(tests, the_leader_enforces_times);
    tcase_add_test(tests, a_drained_task_keeps_its_retries_and_its_place);
    tcase_add_test(tests, a_minute_is_worth_a_level);
    tcase_add_test(tests, small_tasks_pass_a_large_one_for_a_minute);
    tcase_add_loop_test(tests, the_best_suitable_node_wins, 0,
                        G_N_ELEMENTS(placements));
    tcase_add_test(tests,
                   a_task_that_waits_elsewhere_takes_no_reservation_away);
    tcase_add_test(tests, children_follow_their_conditions);
    tcase_add_loop_test(tests, missed_times_follow_their_rule, 0, 4);
    tcase_add_loop_test(tests, a_cron_goes_on_when_the_time_is_set_back, 0,
                        G_N_ELEMENTS(jumps));
    tcase_add_test(tests, only_the_last_ended_tasks_keep_long_output);
    tcase_add_test(tests, limits_hold_and_results_are_kept);
    tcase_add_loop_test(tests, mistakes_are_explained, 0,
                        G_N_ELEMENTS(mistakes));
    suite_add_tcase(suite, tests);
    runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
