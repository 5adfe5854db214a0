/* SPDX-License-Identifier: Apache-2.0 */
/* Tests how a node uses its files: which of them it accepts after a restart, in
 * which order it removes the others, and what must wait until a name is
 * durable. */
#include <check.h>
#include <glib.h>
#include <stdlib.h>
#include <string.h>

#include "nodes/hash.h"
#include "nodes/probes.h"
#include "nodes/raft/raft.h"
#include "nodes/raft/raft_record.h"
#include "nodes/raft/raft_snapshot.h"

#define FILES_MAX 16u

typedef struct File {
    char name[FILE_NAME_MAX + 1];
    GByteArray *bytes;
} File;

static File files[FILES_MAX]; /* by name, as in INPUT_START */
static unsigned file_count;
static uint32_t last_epoch; /* of the last log file added, or 0 */
static Raft *raft;
static Effects fx;
static GString *said; /* removals, appended indexes, reason of a halt */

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

static bool
restore(void *self, Slice bytes)
{
    (void)self, (void)bytes;
    return true;
}

static uint64_t
digest(void *self)
{
    (void)self;
    return 0;
}

static const RaftMachine machine = {
    .apply = apply, .role = role, .restore = restore, .digest = digest};

/* Keeps the list sorted by name. */
static GByteArray *
add_file(const char *name)
{
    unsigned place = file_count;

    ck_assert_uint_lt(file_count, FILES_MAX);
    while (place > 0 && strcmp(files[place - 1].name, name) > 0) {
        files[place] = files[place - 1];
        place--;
    }
    g_strlcpy(files[place].name, name, sizeof(files[place].name));
    files[place].bytes = g_byte_array_new();
    file_count++;
    return files[place].bytes;
}

/* Adds a log file with the entries @first..@last of @term. Its offset is
 * computed as if each earlier entry took one record. The entry before it has
 * @term if the last file added has the same @epoch, and otherwise term 1. */
static GByteArray *
add_log(uint64_t first, uint64_t last, uint64_t term, uint32_t epoch,
        bool starts_log)
{
    RaftFileHeader header = {.first_index = first,
                             .offset = (first - 1) * RAFT_LOG_RECORD,
                             .durable = (first - 1) * RAFT_LOG_RECORD,
                             .epoch = epoch,
                             .starts_log = starts_log,
                             .base_term = first == 1 ? 0 : 1};
    RaftEntry entry = {
        .term = term, .kind = RAFT_NOOP, .data = slice_of(NULL, 0)};
    uint8_t head[RAFT_LOG_HEADER];
    char name[RAFT_LOG_NAME_MAX];
    GByteArray *bytes;

    if (epoch == last_epoch) {
        header.base_term = term;
    }
    last_epoch = epoch;
    raft_record_name(name, first, epoch);
    bytes = add_file(name);
    raft_record_file_header(head, &header);
    g_byte_array_append(bytes, head, RAFT_LOG_HEADER);
    entry.hash = raft_wire_entry_hash(RAFT_NOOP, entry.data);
    for (uint64_t i = first; i <= last; i++) {
        raft_record_head(head, i, (i - 1) * RAFT_LOG_RECORD, epoch, &entry);
        g_byte_array_append(bytes, head, RAFT_LOG_RECORD);
    }
    return bytes;
}

/* Appends the bytes of a snapshot with an empty picture. Node 1 is the only
 * member. */
static void
put_snapshot(GByteArray *out, uint64_t index, uint64_t term)
{
    uint64_t words[8] = {UINT64_C(0x3130504e53464152), 1, index, term, 0, 1, 0};

    for (unsigned i = 0; i < 6; i++) {
        words[i] = GUINT64_TO_LE(words[i]);
    }
    words[7] = GUINT64_TO_LE(hash_bytes((const uint8_t *)words, 56, 0));
    g_byte_array_append(out, (const guint8 *)words, sizeof(words));
}

static void
add_snapshot(uint64_t index, uint64_t term)
{
    char name[RAFT_SNAPSHOT_NAME_MAX];

    raft_snapshot_name(name, index);
    put_snapshot(add_file(name), index, term);
}

/* Adds a vote file in the format of the node. */
static void
add_vote(uint64_t term)
{
    uint64_t words[5] = {UINT64_C(0x313045544f564152), 1, term, 0, 0};

    words[4] = hash_words(words, 4, words[0]);
    for (unsigned i = 0; i < 5; i++) {
        words[i] = GUINT64_TO_LE(words[i]);
    }
    g_byte_array_append(add_file("raft-vote"), (const guint8 *)words,
                        sizeof(words));
}

static void
note(const Effect *effect)
{
    if (effect->kind == EFFECT_REMOVE) {
        g_string_append_printf(said, "remove %s\n", effect->disk.file);
    } else if (effect->kind == EFFECT_WRITE) {
        g_string_append_printf(said, "write %s\n", effect->disk.file);
    } else if (effect->kind == EFFECT_HALT) {
        g_string_append(said, "halt\n");
    } else if (effect->kind == EFFECT_PROBE &&
               effect->probe.id == PROBE_RAFT_RECOVER) {
        g_string_append_printf(said, "recover %u..%u\n",
                               (unsigned)effect->probe.values[2],
                               (unsigned)effect->probe.values[3]);
    }
}

static void
give(Input input)
{
    effects_reset(&fx);
    input.now = SIM_S;
    raft_step(raft, &input, &fx);
    for (unsigned i = 0; i < fx.count; i++) {
        note(&fx.items[i]);
    }
}

static bool
answer_read(const Effect *effect)
{
    Input input = {.kind = INPUT_READ};

    for (unsigned i = 0; i < file_count; i++) {
        if (strcmp(files[i].name, effect->disk.file) == 0) {
            input.read.token = effect->disk.token;
            input.read.bytes =
                slice_sub(slice_of(files[i].bytes->data, files[i].bytes->len),
                          effect->disk.offset, effect->disk.size);
            give(input);
            return true;
        }
    }
    ck_abort_msg("read of %s", effect->disk.file);
    return false;
}

/* Answers the READs and SYNCs of the recovery until it has ended. */
static void
start(void)
{
    FileInfo infos[FILES_MAX];
    RaftSettings settings;
    Input input = {.kind = INPUT_START};
    bool again = true;

    raft_settings_init(&settings);
    settings.snapshot_trailing = 10;
    raft = raft_new(1, 3, &settings, &machine, NULL);
    effects_init(&fx);
    said = g_string_new("");
    memset(infos, 0, sizeof(infos));
    for (unsigned i = 0; i < file_count; i++) {
        g_strlcpy(infos[i].name, files[i].name, sizeof(infos[i].name));
        infos[i].size = files[i].bytes->len;
    }
    input.start.incarnation = 1;
    input.start.files = infos;
    input.start.file_count = file_count;
    give(input);
    while (again) {
        again = false;
        for (unsigned i = 0; i < fx.count; i++) {
            const Effect effect = fx.items[i];

            if (effect.kind == EFFECT_READ) {
                again = answer_read(&effect);
                break;
            }
            if (effect.kind == EFFECT_SYNC) {
                input = (Input){.kind = INPUT_SYNCED};
                input.synced.token = effect.sync.token;
                give(input);
                break;
            }
        }
    }
}

static void
stop(void)
{
    raft_free(raft);
    effects_clear(&fx);
    g_string_free(said, TRUE);
}

static void
clear_files(void)
{
    for (unsigned i = 0; i < file_count; i++) {
        g_byte_array_unref(files[i].bytes);
    }
    file_count = last_epoch = 0;
}

/* A compaction removed the file before this one, and then the node crashed.
 * Entries that a later file has replaced must not return. */
START_TEST(superseded_first)
{
    add_vote(2);
    add_snapshot(130, 2);
    add_log(157, 160, 1, 1, false);
    add_log(125, 140, 2, 2, false);
    start();
    ck_assert_str_eq(said->str, "remove raft-log-0000000000157-00000001\n"
                                "recover 125..140\n");
    ck_assert_uint_eq(raft_log_term(&raft->log, 140), 2);
    stop();
    clear_files();
}
END_TEST

/* Files are removed in the order in which they were made, also those that were
 * kept. So a crash always leaves the latest ones. */
START_TEST(removed_as_made)
{
    add_vote(2);
    add_snapshot(200, 2);
    add_log(100, 156, 1, 1, false);
    add_log(157, 160, 1, 1, false);
    add_log(125, 140, 2, 2, false);
    add_log(141, 210, 2, 2, false);
    start();
    ck_assert_str_eq(said->str, "remove raft-log-0000000000100-00000001\n"
                                "remove raft-log-0000000000157-00000001\n"
                                "remove raft-log-0000000000125-00000002\n"
                                "recover 191..210\n");
    stop();
    clear_files();
}
END_TEST

/* A file stays until the next one is durable. Otherwise a power loss could tear
 * the header of the oldest file, and a start would take that for damage. */
START_TEST(kept_until_the_next_is_durable)
{
    RaftEntry entry = {.term = 1, .kind = RAFT_NOOP, .data = slice_of(NULL, 0)};
    RaftLog *log;

    add_vote(1);
    add_log(1, 10, 1, 1, true);
    start();
    log = &raft->log;
    raft_log_append(log, &entry);
    raft_log_write(log, &fx);
    raft_log_compact(log, 11, &fx);
    ck_assert_uint_eq(log->segments->len, 2);
    raft_log_durable(log, 11, log->end_offset);
    raft_log_remove_files(log, &fx);
    ck_assert_uint_eq(log->segments->len, 1);
    stop();
    clear_files();
}
END_TEST

/* A log that ends before the snapshot is ignored. */
START_TEST(below_the_snapshot)
{
    add_vote(2);
    add_snapshot(300, 2);
    add_log(100, 156, 1, 1, false);
    add_log(157, 160, 1, 1, false);
    start();
    ck_assert_str_eq(said->str, "remove raft-log-0000000000157-00000001\n"
                                "remove raft-log-0000000000100-00000001\n"
                                "recover 301..300\n");
    stop();
    clear_files();
}
END_TEST

/* A power loss tore the first of two files that replace entries. The second has
 * the index and the offset to continue the old entries, but must not. */
START_TEST(torn_replacement)
{
    add_vote(2);
    add_log(1, 30, 1, 1, true);
    add_log(31, 40, 1, 1, false);
    g_byte_array_set_size(add_log(11, 20, 2, 2, false), 0);
    add_log(21, 21, 2, 2, false);
    start();
    ck_assert_str_eq(said->str, "remove raft-log-0000000000011-00000002\n"
                                "remove raft-log-0000000000021-00000002\n"
                                "remove raft-log-0000000000031-00000001\n"
                                "recover 1..20\n");
    stop();
    clear_files();
}
END_TEST

/* A torn first file goes last: the next start would refuse the second alone. */
START_TEST(torn_beginning)
{
    add_vote(1);
    g_byte_array_set_size(add_log(1, 10, 1, 1, true), 0);
    add_log(11, 11, 1, 1, false);
    start();
    ck_assert_str_eq(said->str, "remove raft-log-0000000000011-00000001\n"
                                "remove raft-log-0000000000001-00000001\n"
                                "recover 1..0\n");
    stop();
    clear_files();
}
END_TEST

/* A node that refuses its files must refuse them again, so it may not remove
 * any before that, whatever it finds first. */
START_TEST(refusal_removes_nothing)
{
    GByteArray *bytes;

    add_vote(2);
    add_snapshot(20, 1);
    add_snapshot(30, 1);
    add_file("raft-snapshot-tmp");
    add_log(1, 10, 1, 1, true); /* before the log that the next begins */
    add_log(21, 40, 1, 2, true);
    bytes = add_log(41, 60, 1, 2, false);
    add_log(61, 80, 1, 3, false);
    bytes->data[RAFT_LOG_HEADER + 5 * RAFT_LOG_RECORD] ^= 1;
    for (unsigned i = 0; i < 2; i++) {
        start();
        ck_assert_str_eq(said->str, "halt\n");
        stop();
    }
    clear_files();
}
END_TEST

/* After a crash, the disk has an entry but not the vote of the same SYNC. The
 * node keeps the term, and makes it durable before anything else. */
START_TEST(entry_without_its_term)
{
    add_vote(2);
    add_log(1, 1, 3, 1, true);
    start();
    ck_assert_str_eq(said->str, "write raft-vote\nrecover 1..1\n");
    ck_assert_uint_eq(raft->term, 3);
    ck_assert_uint_eq(raft->vote, 0);
    stop();
    clear_files();
}
END_TEST

/* Later records show that the entry was durable, so its term was durable,
 * too. */
START_TEST(vote_file_lost_a_term)
{
    add_vote(2);
    add_log(1, 5, 3, 1, true);
    start();
    ck_assert_str_eq(said->str, "halt\n");
    stop();
    clear_files();
}
END_TEST

static Token
sync_of(unsigned after)
{
    for (unsigned i = after; i < fx.count; i++) {
        if (fx.items[i].kind == EFFECT_SYNC) {
            return fx.items[i].sync.token;
        }
    }
    return 0;
}

static const Effect *
answer(void)
{
    for (unsigned i = 0; i < fx.count; i++) {
        if (fx.items[i].kind == EFFECT_SEND) {
            return &fx.items[i];
        }
    }
    return NULL;
}

static uint64_t
match_of(const Effect *effect)
{
    g_autofree uint8_t *bytes = g_malloc(effects_parts_size(effect));
    RaftMessage m;

    effects_parts_gather(effect, bytes);
    ck_assert(
        raft_wire_decode(slice_of(bytes, effects_parts_size(effect)), &m));
    ck_assert_int_eq(m.kind, RAFT_APPEND_REPLY);
    ck_assert(m.append_reply.success);
    return m.append_reply.match_index;
}

static void
tell(const RaftMessage *m)
{
    Bytes *bytes = raft_wire_encode(m, NULL, 0);
    Input input = {.kind = INPUT_MESSAGE};

    input.message.link = link_datagram(2);
    input.message.channel = CHANNEL_RAFT;
    input.message.bytes = slice_bytes(bytes);
    give(input);
    bytes_unref(bytes);
}

static void
synced(Token token)
{
    Input input = {.kind = INPUT_SYNCED};

    input.synced.token = token;
    give(input);
}

/* An installed snapshot has replaced the log. No answer may rely on it before
 * its name is durable, because a crash could lose both. */
START_TEST(answers_wait_for_the_name)
{
    GByteArray *bytes = g_byte_array_new();
    RaftMessage offer = {.kind = RAFT_SNAPSHOT_REQUEST, .term = 2};
    RaftMessage beat = {.kind = RAFT_APPEND_REQUEST, .term = 2};
    uint64_t words[2];
    Token name;

    put_snapshot(bytes, 50, 2);
    memcpy(words, bytes->data + bytes->len - 16, 16);
    offer.snapshot_request.last_index = 50;
    offer.snapshot_request.last_term = 2;
    offer.snapshot_request.size = bytes->len;
    offer.snapshot_request.checksum = GUINT64_FROM_LE(words[1]);
    offer.snapshot_request.data = slice_of(bytes->data, bytes->len);
    offer.snapshot_request.done = true;
    beat.append_request.previous_index = 50;
    beat.append_request.previous_term = 2;

    add_vote(2);
    add_log(1, 8, 1, 1, true);
    start();
    tell(&offer);
    ck_assert_ptr_null(answer());
    synced(sync_of(0));
    name = sync_of(0);
    ck_assert_uint_ne(name, 0);
    ck_assert_uint_eq(answer()->after, name); /* installed */
    tell(&beat);
    ck_assert_ptr_nonnull(answer());
    ck_assert(answer()->after == name || match_of(answer()) < 50);
    synced(name);
    tell(&beat);
    ck_assert_ptr_nonnull(answer());
    ck_assert_uint_eq(answer()->after, 0);
    ck_assert_uint_eq(match_of(answer()), 50);
    stop();
    clear_files();
    g_byte_array_unref(bytes);
}
END_TEST

START_TEST(log_names)
{
    static const char *const wrong[] = {
        "",
        "raft-log-",
        "raft-log-0000000000012-000000a",
        "raft-log-0000000000012-000000af0",
        "raft-lug-0000000000012-000000af",
        "raft-log_0000000000012-000000af",
        "raft-log-0000000000012_000000af",
        "raft-log-000000000012-0000000af",
        "raft-log-000000000001a-000000af",
        "raft-log-+000000000012-000000af",
        "raft-log- 000000000012-000000af",
        "raft-log-000000000001:-000000af",
        "raft-log-000000000001/-000000af",
        "raft-log-0000000000012-000000AF",
        "raft-log-0000000000012-000000ag",
        "raft-log-0000000000012-0x0000af",
        "raft-log-0000000000012-000000a`",
        "raft-log-0000000000012-000000a:",
    };
    uint64_t index;
    uint32_t epoch;

    ck_assert(raft_record_parse_name("raft-log-9000000000012-f00000a9", &index,
                                     &epoch));
    ck_assert_uint_eq(index, 9000000000012);
    ck_assert_uint_eq(epoch, 0xf00000a9);
    for (unsigned i = 0; i < G_N_ELEMENTS(wrong); i++) {
        ck_assert_msg(!raft_record_parse_name(wrong[i], &index, &epoch),
                      "accepted '%s'", wrong[i]);
    }
}
END_TEST

static Suite *
suite(void)
{
    Suite *s = suite_create("raft_files");
    TCase *t = tcase_create("files");

    tcase_add_test(t, superseded_first);
    tcase_add_test(t, removed_as_made);
    tcase_add_test(t, kept_until_the_next_is_durable);
    tcase_add_test(t, below_the_snapshot);
    tcase_add_test(t, torn_replacement);
    tcase_add_test(t, torn_beginning);
    tcase_add_test(t, refusal_removes_nothing);
    tcase_add_test(t, entry_without_its_term);
    tcase_add_test(t, vote_file_lost_a_term);
    tcase_add_test(t, answers_wait_for_the_name);
    tcase_add_test(t, log_names);
    suite_add_tcase(s, t);
    return s;
}

int
main(void)
{
    SRunner *runner = srunner_create(suite());
    int failed;

    srunner_run_all(runner, CK_ENV);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
