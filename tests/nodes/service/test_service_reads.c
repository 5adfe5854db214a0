/* SPDX-License-Identifier: Apache-2.0 */
/* Tests reads that need no entry in the log, in the world of raft_net.h. */
#include <check.h>
#include <stdlib.h>

#include "tests/nodes/raft/raft_net_kv.h"

static uint64_t
ask(RaftNet *net, NodeId to)
{
    return raft_net_ask(net, to, KV_VERB_READ, "k", slice_text(""));
}

/* Checks the answer to request @id. @value is NULL if it was refused. */
static void
expect(RaftNet *net, uint64_t id, const char *value)
{
    RaftNetAnswer answer;

    ck_assert(raft_net_answer(net, id, &answer));
    if (value == NULL) {
        ck_assert_uint_eq(answer.reply.status, SERVICE_NOT_LEADER);
        return;
    }
    ck_assert_uint_eq(answer.reply.status, SERVICE_OK);
    ck_assert_uint_eq(answer.reply.value.size, 1);
    ck_assert_int_eq(answer.reply.value.data[0], value[0]);
}

static RaftNet *
make(const char *config)
{
    RaftNet *net = raft_net_new(&raft_kv_program, 3, config);

    ck_assert(raft_net_write(net, "k", slice_text("a")));
    raft_net_run(net, 200 * SIM_MS);
    return net;
}

static void
done(RaftNet *net)
{
    ck_assert_msg(raft_net_violation(net) == NULL, "%s",
                  raft_net_violation(net));
    raft_net_free(net);
}

/* With @_i = 0, each read becomes an entry. */
START_TEST(writes_nothing)
{
    RaftNet *net = make(_i == 0 ? "" : "reads=index\n");
    NodeId leader = raft_net_leader(net);
    uint64_t commit = raft_net_commit(net, leader);
    uint64_t ids[10];

    for (unsigned i = 0; i < 10; i++) {
        ids[i] = ask(net, leader);
    }
    raft_net_run(net, 10 * SIM_MS);
    for (unsigned i = 0; i < 10; i++) {
        expect(net, ids[i], "a");
    }
    ck_assert_uint_eq(raft_net_commit(net, leader),
                      commit + (_i == 0 ? 10 : 0));
    done(net);
}
END_TEST

/* A client that restarts uses the ids of its stream and its requests again. */
START_TEST(a_new_stream_gets_no_old_answer)
{
    RaftNet *net = make(_i == 0 ? "" : "reads=index\n");
    NodeId leader = raft_net_leader(net);
    Input input = {.kind = INPUT_LINK,
                   .link = {link_stream(4, CHANNEL_CLIENT, CLIENT_LINK_NUMBER) |
                                LINK_ACCEPTED,
                            LINK_RESET}};
    uint64_t old = ask(net, leader), fresh;
    RaftNetAnswer answer;

    raft_net_run(net, 3 * SIM_MS / 2);
    raft_net_tell(net, leader, input);
    input.link.state = LINK_UP;
    raft_net_tell(net, leader, input);
    fresh = ask(net, leader);
    raft_net_run(net, 10 * SIM_MS);
    ck_assert(!raft_net_answer(net, old, &answer));
    expect(net, fresh, "a");
    done(net);
}
END_TEST

/* A leader that is cut off does not know of later writes. */
START_TEST(old_leader_refuses)
{
    RaftNet *net = make("reads=index\n");
    NodeId old = raft_net_leader(net);
    RaftNetAnswer answer;
    uint64_t id;

    raft_net_isolate(net, old, true);
    id = ask(net, old);
    raft_net_run(net, 200 * SIM_MS);
    ck_assert(!raft_net_answer(net, id, &answer));
    raft_net_run(net, SIM_S);
    expect(net, id, NULL);
    ck_assert(raft_net_write(net, "k", slice_text("b")));
    raft_net_isolate(net, old, false);
    raft_net_run(net, SIM_S);
    id = ask(net, raft_net_leader(net));
    raft_net_run(net, 10 * SIM_MS);
    expect(net, id, "b");
    done(net);
}
END_TEST

/* Every node answers, also right after a write, and also when messages are
 * lost. With @_i = 1, the leader has a lease. */
START_TEST(followers_answer)
{
    RaftNet *net = make(_i == 0 ? "follower_reads=on\n"
                                : "follower_reads=on\nreads=lease\n");
    char value[2] = "b";

    raft_net_trouble(net, 5);
    for (; value[0] <= 'z'; value[0]++) {
        uint64_t ids[3];

        ck_assert(raft_net_write(net, "k", slice_text(value)));
        for (unsigned i = 0; i < 3; i++) {
            ids[i] = ask(net, i + 1);
        }
        raft_net_run(net, 250 * SIM_MS);
        for (unsigned i = 0; i < 3; i++) {
            expect(net, ids[i], value);
        }
    }
    done(net);
}
END_TEST

START_TEST(lonely_follower_refuses)
{
    RaftNet *net = make("follower_reads=on\n");
    NodeId follower = raft_net_leader(net) % 3 + 1;
    uint64_t id;

    raft_net_isolate(net, follower, true);
    id = ask(net, follower);
    raft_net_run(net, 350 * SIM_MS); /* election_timeout, and a heartbeat */
    expect(net, id, NULL);
    id = ask(net, follower);
    raft_net_run(net, 2 * SIM_MS);
    expect(net, id, NULL);
    done(net);
}
END_TEST

/* A leader that is asked to stop answers the reads that wait. */
START_TEST(leader_stops)
{
    RaftNet *net = make("reads=index\n");
    NodeId leader = raft_net_leader(net);
    uint64_t id = ask(net, leader), late;

    raft_net_run(net, SIM_MS); /* the request has arrived */
    raft_net_tell(net, leader, (Input){.kind = INPUT_STOP});
    ck_assert_ptr_null(raft_net_halted(net, leader));
    late = ask(net, leader);
    raft_net_run(net, 5 * SIM_MS);
    ck_assert_str_eq(raft_net_halted(net, leader), "stopped");
    expect(net, id, "a");
    expect(net, late, NULL);
    done(net);
}
END_TEST

/* A follower that is asked to stop refuses them. */
START_TEST(follower_stops)
{
    RaftNet *net = make("follower_reads=on\n");
    NodeId follower = raft_net_leader(net) % 3 + 1;
    uint64_t id = ask(net, follower);

    raft_net_run(net, SIM_MS); /* the request has arrived */
    raft_net_tell(net, follower, (Input){.kind = INPUT_STOP});
    expect(net, id, NULL);
    done(net);
}
END_TEST

/* A read that waits counts as much as a command. */
START_TEST(many_wait)
{
    RaftNet *net = make("reads=index\npending_max_bytes=100 B\n");
    NodeId leader = raft_net_leader(net);
    uint64_t first = ask(net, leader), last = first;
    RaftNetAnswer answer;

    for (unsigned i = 0; i < 50; i++) {
        last = ask(net, leader);
    }
    raft_net_run(net, 10 * SIM_MS);
    expect(net, first, "a");
    ck_assert(raft_net_answer(net, last, &answer));
    ck_assert_uint_eq(answer.reply.status, SERVICE_BUSY);
    last = ask(net, leader);
    raft_net_run(net, 10 * SIM_MS);
    expect(net, last, "a");
    done(net);
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("service_reads");
    TCase *reads = tcase_create("reads");
    SRunner *runner;
    int failed;

    tcase_add_loop_test(reads, writes_nothing, 0, 2);
    tcase_add_loop_test(reads, a_new_stream_gets_no_old_answer, 0, 2);
    tcase_add_test(reads, old_leader_refuses);
    tcase_add_loop_test(reads, followers_answer, 0, 2);
    tcase_add_test(reads, lonely_follower_refuses);
    tcase_add_test(reads, leader_stops);
    tcase_add_test(reads, follower_stops);
    tcase_add_test(reads, many_wait);
    suite_add_tcase(suite, reads);
    runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
