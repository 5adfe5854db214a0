/* SPDX-License-Identifier: Apache-2.0 */
/* Tests what Raft does only for a live host: health, backups, and folders that
 * are older copies. */
#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "nodes/raft/raft.h"
#include "nodes/web/monitor.h"
#include "tests/nodes/raft/raft_net_kv.h"

static const char *const prefixes[2] = {"raft-vote", "raft-log-"};
static RaftNet *net;
static NodeId first, other, copied; /* the first leader, and its followers */
static GBytes *copy[2];
static Monitor monitors[4];

static void *
make_with_host(const NodeSetup *setup, char *error, size_t size)
{
    static const NodePeer nodes[4];
    static const NodePeers peers = {3, nodes, true};
    NodeSetup live = *setup;

    live.peers = &peers;
    live.monitor = &monitors[setup->self];
    return raft_kv_program.make(&live, error, size);
}

static GByteArray *
file_of(NodeId node, const char *prefix)
{
    return raft_net_file(net, node, raft_net_last_file(net, node, prefix));
}

static void
tell(NodeId node, RaftNote note)
{
    raft_net_tell(net, node,
                  (Input){.kind = INPUT_MESSAGE,
                          .message = {link_datagram(node), CHANNEL_RAFT,
                                      slice_of(&note, sizeof note)}});
}

static void
set_up(void)
{
    static NodeProgram program;

    program = raft_kv_program;
    program.make = make_with_host;
    net = raft_net_new(&program, 3,
                       "check_quorum = off\nsnapshot_chunk = 1 KiB\n");
    raft_net_run(net, 2 * SIM_S);
    ck_assert(raft_net_write(net, "k", slice_text("old")));
    raft_net_run(net, SIM_S);
    first = raft_net_leader(net);
    other = first % 3 + 1;
    copied = other % 3 + 1;
    for (unsigned i = 0; i < 2; i++) {
        const GByteArray *file = file_of(copied, prefixes[i]);

        copy[i] = g_bytes_new(file->data, file->len);
    }
}

static void
tear_down(void)
{
    g_bytes_unref(copy[0]);
    g_bytes_unref(copy[1]);
    raft_net_free(net);
}

static void
restart_with_copy(void)
{
    raft_net_crash(net, copied);
    for (unsigned i = 0; i < 2; i++) {
        g_byte_array_append(
            g_byte_array_set_size(file_of(copied, prefixes[i]), 0),
            g_bytes_get_data(copy[i], NULL), (guint)g_bytes_get_size(copy[i]));
    }
    raft_net_restart(net, copied);
}

START_TEST(copy_does_not_serve_a_deposed_leader)
{
    uint64_t commit = raft_net_commit(net, first);

    raft_net_isolate(net, first, true);
    raft_net_run(net, 2 * SIM_S);
    ck_assert(raft_net_write(net, "k", slice_text("new")));
    raft_net_isolate(net, first, false);
    raft_net_isolate(net, other, true);
    restart_with_copy();
    tell(copied, (RaftNote){.kind = RAFT_NOTE_DOUBT});
    raft_net_ask(net, first, KV_VERB_WRITE, "k", slice_text("lost"));
    raft_net_run(net, 3 * SIM_S);
    ck_assert_uint_eq(raft_net_commit(net, first), commit);

    raft_net_isolate(net, other, false);
    raft_net_run(net, 3 * SIM_S);
    raft_net_crash(net, first);
    raft_net_run(net, 2 * SIM_S);
    ck_assert(raft_net_write(net, "k", slice_text("newer")));
    ck_assert_pstr_eq(raft_net_violation(net), NULL);
}
END_TEST

START_TEST(copy_follows_the_present_leader)
{
    uint64_t term = raft_net_term(net, first);

    ck_assert(raft_net_write(net, "k", slice_text("new")));
    restart_with_copy();
    tell(copied, (RaftNote){.kind = RAFT_NOTE_DOUBT});
    raft_net_run(net, SIM_S);
    ck_assert_uint_eq(raft_net_applied(net, copied),
                      raft_net_applied(net, first));
    ck_assert_uint_eq(raft_net_term(net, first), term);
}
END_TEST

/* Nobody tells the copy to doubt, as after a snapshot of a volume. */
START_TEST(node_with_a_lost_write_halts)
{
    raft_net_isolate(net, other, true);
    ck_assert(raft_net_write(net, "k", slice_text("new")));
    raft_net_isolate(net, other, false);
    raft_net_isolate(net, first, true);
    restart_with_copy();
    raft_net_run(net, 2 * SIM_S);
    raft_net_isolate(net, first, false);
    raft_net_run(net, 2 * SIM_S);
    ck_assert_ptr_nonnull(raft_net_halted(net, first));
    ck_assert(strstr(raft_net_halted(net, first), "lacks committed writes"));
}
END_TEST

START_TEST(backup_stays_within_its_room)
{
    static const uint64_t rooms[] = {0, 3000, 9000};
    static const char value[5000];

    ck_assert(raft_net_write(net, "k", slice_of(value, sizeof value)));
    for (unsigned i = 0; i < G_N_ELEMENTS(rooms); i++) {
        tell(first, (RaftNote){RAFT_NOTE_BACKUP, i + 1, rooms[i]});
        raft_net_run(net, SIM_S);
        ck_assert_int_eq(raft_net_last_file(net, first, "raft-snapshot-") !=
                             NULL,
                         rooms[i] > sizeof value);
        ck_assert(raft_net_write(net, "small", slice_text("v")));
    }
    ck_assert_pstr_eq(raft_net_halted(net, first), NULL);
}
END_TEST

/* A follower that always hears a leader, for 20 s. */
static const struct {
    unsigned stored, lacked; /* entries beyond its commit index */
    unsigned commit_seconds, new_terms;
    const char *health;
} stalls[] = {
    {0, 0, 99, 0, "ok"},  /* idle */
    {50, 50, 7, 0, "ok"}, /* busy and slow */
    {1, 0, 99, 0, "entries have waited"},
    {1, 0, 7, 1, "entries have waited"}, /* each leader commits only once */
    {0, 1, 99, 0, "the node has not caught up"},
};

START_TEST(only_a_stall_is_unhealthy)
{
    Raft raft = *(Raft *)monitors[other].raft;
    const char *health = NULL;

    ck_assert_uint_eq(raft.live.leader_commit, raft_net_commit(net, first));
    for (unsigned second = 1; second <= 20; second++) {
        if (second % stalls[_i].commit_seconds == 0) {
            raft.commit_index++;
            raft.term += stalls[_i].new_terms;
        }
        raft.log.last_index = raft.commit_index + stalls[_i].stored;
        raft.live.leader_commit = raft.commit_index + stalls[_i].lacked;
        raft.leader_heard_at += SIM_S;
        health = monitors[other].raft_trouble(&raft, raft.leader_heard_at);
    }
    ck_assert(g_str_has_prefix(health ?: "ok", stalls[_i].health));
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("raft_live");
    TCase *cases = tcase_create("live");
    SRunner *runner;
    int failed;

    tcase_add_checked_fixture(cases, set_up, tear_down);
    tcase_add_test(cases, copy_does_not_serve_a_deposed_leader);
    tcase_add_test(cases, copy_follows_the_present_leader);
    tcase_add_test(cases, node_with_a_lost_write_halts);
    tcase_add_test(cases, backup_stays_within_its_room);
    tcase_add_loop_test(cases, only_a_stall_is_unhealthy, 0,
                        G_N_ELEMENTS(stalls));
    suite_add_tcase(suite, cases);
    runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
