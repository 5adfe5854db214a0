/* SPDX-License-Identifier: Apache-2.0 */
/* Tests when a node of three may carry out reads. If planted bugs are compiled
 * in, each of them is switched on, and the row that names it must fail. */
#include <check.h>
#include <glib.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "nodes/bugs.h"
#include "nodes/raft/raft_read.h"
#include "nodes/raft/raft_replication.h"
#include "nodes/raft/raft_transfer.h"

static Raft *raft;
static Effects fx;
static GString *text; /* what has happened to reads */
static SimTime now;
static Token last_sync;
static uint64_t before; /* the last AppendRequest before the last read */

static void
apply(void *self, uint64_t index, const RaftEntry *entry, Effects *effects)
{
    (void)self, (void)index, (void)entry, (void)effects;
}

static void
role(void *self, Effects *effects)
{
    (void)self, (void)effects;
}

static void
carry_out(void *self, uint64_t number, bool good, Effects *effects)
{
    (void)self, (void)effects;
    g_string_append_printf(text, " %s %u", good ? "read" : "fail",
                           (unsigned)number);
}

static const RaftMachine machine = {
    .apply = apply, .role = role, .read = carry_out};

static void
begin(Input *input)
{
    effects_reset(&fx);
    input->now = now;
    input->dice = (Dice){1, now};
    raft_begin(raft, input);
}

static void
text_message(const Effect *effect)
{
    uint8_t bytes[RAFT_WIRE_SMALL + 64];
    RaftMessage m;

    g_assert(effects_parts_size(effect) <= sizeof(bytes));
    effects_parts_gather(effect, bytes);
    g_assert(raft_wire_decode(slice_of(bytes, effects_parts_size(effect)), &m));
    if (m.kind == RAFT_READ_REQUEST) {
        g_string_append_printf(text, " ask %u.%u",
                               (unsigned)m.read_request.incarnation,
                               (unsigned)m.read_request.number);
    } else if (m.kind == RAFT_READ_REPLY) {
        g_string_append_printf(
            text, " tell %u.%u %u", (unsigned)m.read_reply.incarnation,
            (unsigned)m.read_reply.number, (unsigned)m.read_reply.index);
    } else if (m.kind == RAFT_VOTE_REPLY && m.vote_reply.granted) {
        g_string_append(text, " vote");
    }
}

/* Returns how many messages the step has sent. */
static unsigned
end(void)
{
    unsigned sent = 0;

    raft_end(raft, &fx);
    for (unsigned i = 0; i < fx.count; i++) {
        if (fx.items[i].kind == EFFECT_SYNC) {
            last_sync = fx.items[i].sync.token;
        } else if (fx.items[i].kind == EFFECT_SEND) {
            text_message(&fx.items[i]);
            sent++;
        }
    }
    return sent;
}

static void
give(Input input)
{
    begin(&input);
    raft_handle(raft, &input, &fx);
    end();
}

static void
synced(void)
{
    Input input = {.kind = INPUT_SYNCED};

    input.synced.token = last_sync;
    give(input);
}

static void
message(NodeId from, const RaftMessage *m)
{
    const RaftEntry entry = {
        .term = 1,
        .kind = RAFT_NOOP,
        .hash = raft_wire_entry_hash(RAFT_NOOP, slice_of(NULL, 0))};
    const RaftSpan span = {&entry, 1};
    Bytes *bytes = raft_wire_encode(m, &span, m->kind == RAFT_APPEND_REQUEST);
    Input input = {.kind = INPUT_MESSAGE};

    input.message.link = link_datagram(from);
    input.message.channel = CHANNEL_RAFT;
    input.message.bytes = slice_bytes(bytes);
    give(input);
    bytes_unref(bytes);
}

static void
answer(NodeId from, uint64_t term, uint64_t sequence, uint64_t match)
{
    RaftMessage m = {.kind = RAFT_APPEND_REPLY, .term = term};

    m.append_reply.success = true;
    m.append_reply.match_index = m.append_reply.last_index = match;
    m.append_reply.sequence = sequence;
    message(from, &m);
}

/* Node 1 becomes leader of term 1. Its first entry is not committed. */
static void
lead(void)
{
    Input input = {.kind = INPUT_TIMER};

    now += SIM_S;
    input.timer.id = RAFT_TIMER_ELECTION;
    give(input);
    message(2, &(RaftMessage){.kind = RAFT_VOTE_REPLY,
                              .term = 1,
                              .vote_reply = {true, true}});
    synced();
    message(2, &(RaftMessage){.kind = RAFT_VOTE_REPLY,
                              .term = 1,
                              .vote_reply = {true, false}});
    synced();
    g_assert(raft->role == RAFT_LEADER);
}

/* Three reads in one step. */
static void
begin_reads(void)
{
    Input input = {.kind = INPUT_ROOM};
    uint64_t number;

    before = raft->sequence;
    begin(&input);
    number = raft_read(raft);
    ck_assert_uint_eq(raft_read(raft), number);
    ck_assert_uint_eq(raft_read(raft), number);
    g_string_append_printf(text, " begin %u", (unsigned)number);
    g_string_append_printf(text, ", %u messages", end());
}

/* Node 2 leads, and sends the next entry with the commit index @commit. */
static void
follow(uint64_t commit)
{
    RaftMessage m = {.kind = RAFT_APPEND_REQUEST, .term = 1};
    uint64_t last = raft->log.last_index;

    m.append_request.previous_index = last;
    m.append_request.previous_term = last > 0;
    m.append_request.commit_index = commit;
    m.append_request.sequence = 1;
    message(2, &m);
}

/* The leader answers question @number of incarnation @incarnation. */
static void
tell(uint64_t incarnation, uint64_t number, uint64_t index)
{
    message(2, &(RaftMessage){.kind = RAFT_READ_REPLY,
                              .term = 1,
                              .read_reply = {incarnation, number, index}});
}

static void
time_out(TimerId timer)
{
    Input input = {.kind = INPUT_TIMER};

    now += raft->settings.heartbeat;
    input.timer.id = timer;
    give(input);
}

static void
act(const char *word)
{
    unsigned n[3];

    if (strcmp(word, "lead") == 0) {
        lead();
    } else if (strcmp(word, "commit") == 0) {
        answer(2, 1, raft->sequence, raft->log.last_index);
    } else if (strcmp(word, "reads") == 0) {
        begin_reads();
    } else if (strcmp(word, "answer") == 0) {
        answer(3, 1, raft->sequence, 0);
    } else if (strcmp(word, "old-answer") == 0) {
        answer(3, 1, before, 0);
    } else if (strcmp(word, "next-answer") == 0) {
        answer(2, 1, before + 1, 0);
    } else if (strcmp(word, "probe") == 0) {
        raft_replication_probe(raft, 2, raft->peers[2].match_index);
    } else if (strcmp(word, "new-term") == 0) {
        answer(3, 2, 0, 0);
    } else if (strcmp(word, "lease") == 0) {
        raft->settings.reads.chosen = RAFT_READS_LEASE;
    } else if (strcmp(word, "follow") == 0) {
        raft->settings.follower_reads = true;
        follow(0);
    } else if (strcmp(word, "entry") == 0) {
        follow(raft->log.last_index + 1);
    } else if (sscanf(word, "told-%u.%u-%u", &n[0], &n[1], &n[2]) == 3) {
        tell(n[0], n[1], n[2]);
    } else if (strcmp(word, "again") == 0) {
        time_out(RAFT_TIMER_READ);
    } else if (strcmp(word, "asked") == 0) {
        message(3, &(RaftMessage){.kind = RAFT_READ_REQUEST,
                                  .term = 1,
                                  .read_request = {7, 9}});
    } else if (strcmp(word, "synced") == 0) {
        synced();
    } else if (strcmp(word, "candidate") == 0) {
        message(3, &(RaftMessage){.kind = RAFT_VOTE_REQUEST,
                                  .term = raft->term + 1,
                                  .vote_request = {.last_log_index = 9,
                                                   .last_log_term = 9}});
    } else if (strcmp(word, "drop") == 0) {
        raft_read_drop_lease(raft, &fx);
    } else if (strcmp(word, "transfer") == 0) {
        ck_assert_ptr_null(raft_transfer_begin(raft, 2));
        give((Input){.kind = INPUT_ROOM});
    } else if (g_ascii_isdigit(word[0])) { /* the node is paused */
        now += g_ascii_strtoull(word, NULL, 10) * SIM_MS;
    } else {
        ck_assert_str_eq(word, "beat");
        time_out(RAFT_TIMER_HEARTBEAT);
    }
}

static const struct {
    const char *words; /* what happens */
    const char *want;
    int bug; /* the planted bug for which this row must fail, or -1 */
} rows[] = {
    {"reads", " begin 0, 0 messages", -1},
    {"lead commit reads answer", " begin 1, 2 messages read 1", -1},
    {"lead commit reads old-answer", " begin 1, 2 messages",
     BUG_RAFT_READ_OLD_ROUND},
    /* Without an entry of its own term, the leader does not know yet what is
     * committed. */
    {"lead reads answer", " begin 1, 2 messages", BUG_RAFT_READ_BEFORE_COMMIT},
    {"lead reads answer commit", " begin 1, 2 messages read 1", -1},
    /* The first message of the step may also look for the end of the
     * follower's log. */
    {"lead commit probe reads next-answer", " begin 1, 3 messages read 1", -1},
    /* A later round confirms earlier reads. */
    {"lead commit reads reads answer",
     " begin 1, 2 messages begin 2, 2 messages read 2", -1},
    {"lead commit reads reads old-answer answer",
     " begin 1, 2 messages begin 2, 2 messages read 1 read 2", -1},
    /* A lost message is replaced by the next heartbeat. */
    {"lead commit reads beat answer", " begin 1, 2 messages read 1", -1},
    /* A lease lasts 150 ms, minus the margin of 15 ms, from when the message
     * was sent. */
    {"lead lease commit reads", " begin 1 read 1, 0 messages", -1},
    {"lead lease commit 134 reads", " begin 1 read 1, 0 messages", -1},
    {"lead lease commit 135 reads", " begin 1, 2 messages", -1},
    {"lead lease 100 commit 40 reads", " begin 1, 2 messages",
     BUG_RAFT_LEASE_OVER_PAUSE},
    {"lead lease commit beat 100 reads", " begin 1, 2 messages", -1},
    {"lead lease commit beat answer 100 reads", " begin 1 read 1, 0 messages",
     -1},
    {"lead lease commit 135 reads answer reads",
     " begin 1, 2 messages read 1 begin 2 read 2, 0 messages", -1},
    {"lead lease commit drop reads answer reads",
     " begin 1, 2 messages read 1 begin 2, 2 messages", -1},
    /* A transfer ends the lease. It does not come back when the leader gives
     * up, because the TimeoutNow may still arrive. */
    {"lead lease commit transfer reads", " begin 1, 2 messages", -1},
    {"lead lease commit transfer 300 beat answer reads", " begin 1, 2 messages",
     -1},
    /* A node that has just started may have promised to vote for nobody. So has
     * one that hears of another term, but not yet of its leader. */
    {"candidate", "", BUG_RAFT_PROMISE_FORGOTTEN},
    {"149 candidate", "", BUG_RAFT_PROMISE_FORGOTTEN},
    {"150 candidate", " vote", -1},
    {"follow synced 149 new-term synced candidate", "",
     BUG_RAFT_PROMISE_FORGOTTEN},
    {"follow synced 150 new-term synced candidate", " vote", -1},
    /* A lease says nothing about what is committed. */
    {"lead lease answer reads", " begin 1, 0 messages", -1},
    /* A follower asks the leader, and waits for the entry that it names. */
    {"follow reads told-1.1-1 entry", " begin 1 ask 1.1, 1 messages read 1",
     -1},
    {"follow reads told-1.1-1", " begin 1 ask 1.1, 1 messages",
     BUG_RAFT_READ_BEFORE_APPLIED},
    {"follow entry reads reads told-1.1-1",
     " begin 1 ask 1.1, 1 messages begin 2 ask 1.2, 1 messages read 1", -1},
    {"follow entry reads reads told-1.2-1",
     " begin 1 ask 1.1, 1 messages begin 2 ask 1.2, 1 messages read 2", -1},
    /* An answer that comes twice, and one to the node before it restarted. */
    {"follow entry reads told-1.1-1 reads told-1.1-1",
     " begin 1 ask 1.1, 1 messages read 1 begin 2 ask 1.2, 1 messages",
     BUG_RAFT_READ_NUMBER_REUSED},
    {"follow entry reads told-0.1-1", " begin 1 ask 1.1, 1 messages", -1},
    /* The question or the answer is lost, and then all of them. */
    {"follow entry reads again told-1.2-1",
     " begin 1 ask 1.1, 1 messages ask 1.2 read 1", -1},
    {"follow entry reads 250 again again",
     " begin 1 ask 1.1, 1 messages fail 1", -1},
    {"follow reads new-term", " begin 1 ask 1.1, 1 messages fail 1", -1},
    /* The leader confirms such a read as its own. */
    {"lead commit asked answer", " tell 7.9 1", -1},
    {"lead commit asked old-answer", "", -1},
    {"lead lease commit asked", " tell 7.9 1", -1},
    {"lead asked answer", "", -1},
    {"asked", "", -1},
    {"lead commit reads new-term reads",
     " begin 1, 2 messages fail 1 begin 0, 0 messages", -1},
};

static void
run(unsigned number)
{
    g_auto(GStrv) words = g_strsplit(rows[number].words, " ", -1);
    RaftSettings settings;
    Input input = {.kind = INPUT_START};

    now = SIM_S;
    text = g_string_new(NULL);
    effects_init(&fx);
    raft_settings_init(&settings);
    settings.reads.chosen = RAFT_READS_INDEX;
    raft = raft_new(1, 3, &settings, &machine, NULL);
    input.start.incarnation = 1;
    give(input);
    synced();
    for (unsigned i = 0; words[i] != NULL; i++) {
        act(words[i]);
    }
}

static void
clean_up(void)
{
    raft_free(raft);
    effects_clear(&fx);
    g_string_free(text, TRUE);
}

START_TEST(row)
{
    run((unsigned)_i);
    ck_assert_msg(strcmp(text->str, rows[_i].want) == 0, "%s:%s\nwanted:%s",
                  rows[_i].words, text->str, rows[_i].want);
    clean_up();
}
END_TEST

#if SEEDBED_BUGS
START_TEST(bug_is_noticed)
{
    if (rows[_i].bug < 0) {
        return;
    }
    bugs_on[rows[_i].bug] = true;
    run((unsigned)_i);
    ck_assert_msg(strcmp(text->str, rows[_i].want) != 0,
                  "%s: %s goes unnoticed", rows[_i].words,
                  bugs_row(rows[_i].bug)->name);
    clean_up();
    bugs_on[rows[_i].bug] = false;
}
END_TEST
#endif

int
main(void)
{
    Suite *suite = suite_create("raft_read");
    TCase *reads = tcase_create("reads");
    SRunner *runner;
    int failed;

    tcase_add_loop_test(reads, row, 0, G_N_ELEMENTS(rows));
#if SEEDBED_BUGS
    tcase_add_loop_test(reads, bug_is_noticed, 0, G_N_ELEMENTS(rows));
#endif
    suite_add_tcase(suite, reads);
    runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
