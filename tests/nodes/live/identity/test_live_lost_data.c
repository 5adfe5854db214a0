/* SPDX-License-Identifier: Apache-2.0 */
/* Two nodes that know each other's data folders, and what is noticed when one
 * of them has another folder, or an older copy of its own. */
#include <check.h>
#include <glib/gstdio.h>
#include <stdio.h>
#include <string.h>

#include "nodes/live/identity/live_lost_data.h"

static const char *const files[] = {"IDENTITY", "PEERS", "PEER-STARTS",
                                    "STARTS", "CLUSTER"};
static char *folder;

static void
setup(void)
{
    folder = g_dir_make_tmp("seedbed-test-XXXXXX", NULL);
    ck_assert_ptr_nonnull(folder);
}

static void
teardown(void)
{
    static const char *const places[] = {"1/", "2/", "3/", "old-"};

    for (unsigned i = 0; i < G_N_ELEMENTS(places); i++) {
        for (unsigned j = 0; j < G_N_ELEMENTS(files); j++) {
            g_autofree char *path =
                g_strdup_printf("%s/%s%s", folder, places[i], files[j]);

            g_remove(path);
        }
    }
    for (NodeId id = 1; id <= 3; id++) {
        g_autofree char *path = g_strdup_printf("%s/%u", folder, id);

        g_remove(path);
    }
    ck_assert_int_eq(g_rmdir(folder), 0);
    g_free(folder);
}

static LiveFolders *
open_node(NodeId id, GError **error)
{
    g_autofree char *path = g_strdup_printf("%s/%u", folder, id);

    ck_assert_int_eq(g_mkdir_with_parents(path, 0700), 0);
    return live_folders_open(path, id, 3, 0, error);
}

static LiveFolderVerdict
tell(const LiveFolders *from, NodeId from_id, LiveFolders *to, NodeId to_id)
{
    uint8_t note[LIVE_FOLDER_NOTE_SIZE];

    live_folders_note(from, to_id, note);
    return live_folders_judge(to, from_id, slice_of(note, sizeof note));
}

static LiveFolderVerdict
tell_starts(const LiveFolders *from, NodeId from_id, LiveFolders *to,
            NodeId to_id)
{
    uint8_t note[LIVE_STARTS_NOTE_SIZE];

    live_folders_note_starts(from, to_id, note);
    return live_folders_judge_starts(to, from_id, slice_of(note, sizeof note));
}

/* Both notes, as on a connection. */
static LiveFolderVerdict
meet(const LiveFolders *from, NodeId from_id, LiveFolders *to, NodeId to_id)
{
    LiveFolderVerdict verdict = tell(from, from_id, to, to_id);

    return verdict == LIVE_FOLDER_GOOD ? tell_starts(from, from_id, to, to_id)
                                       : verdict;
}

/* Starts node 1, which meets @peer unless that is NULL, and ends it. Returns
 * what the peer said. */
static LiveFolderVerdict
start_one(LiveFolders *peer)
{
    LiveFolders *one = open_node(1, NULL);
    LiveFolderVerdict verdict = LIVE_FOLDER_GOOD;

    ck_assert_ptr_nonnull(one);
    if (peer != NULL) {
        verdict = meet(one, 1, peer, 2);
    }
    live_folders_free(one);
    return verdict;
}

/* Copies the files of node 1's folder: away, or back. */
static void
copy_folder(const char *from, const char *to)
{
    for (unsigned i = 0; i < G_N_ELEMENTS(files); i++) {
        g_autofree char *source =
            g_strdup_printf("%s/%s%s", folder, from, files[i]);
        g_autofree char *target =
            g_strdup_printf("%s/%s%s", folder, to, files[i]);
        g_autofree char *text = NULL;
        gsize size;

        ck_assert(g_file_get_contents(source, &text, &size, NULL));
        ck_assert(g_file_set_contents(target, text, (gssize)size, NULL));
    }
}

static void
forget(const char *name)
{
    g_autofree char *path = g_build_filename(folder, name, NULL);

    ck_assert_int_eq(g_remove(path), 0);
}

START_TEST(test_a_lost_folder_is_noticed_on_both_sides)
{
    LiveFolders *one = open_node(1, NULL), *two = open_node(2, NULL);

    ck_assert_int_eq(tell(one, 1, two, 2), LIVE_FOLDER_GOOD);
    ck_assert_int_eq(tell(two, 2, one, 1), LIVE_FOLDER_GOOD);
    live_folders_free(one);
    live_folders_free(two);

    /* Both remember after a restart. */
    one = open_node(1, NULL);
    two = open_node(2, NULL);
    ck_assert_int_eq(tell(one, 1, two, 2), LIVE_FOLDER_GOOD);
    ck_assert_int_eq(tell(two, 2, one, 1), LIVE_FOLDER_GOOD);
    live_folders_free(one);

    forget("1/CLUSTER");
    forget("1/IDENTITY");
    forget("1/PEERS");
    one = open_node(1, NULL);
    ck_assert_int_eq(tell(one, 1, two, 2), LIVE_FOLDER_PEER_LOST);
    ck_assert_int_eq(tell(two, 2, one, 1), LIVE_FOLDER_SELF_LOST);
    live_folders_free(one);
    live_folders_free(two);
}
END_TEST

/* It knows another node 2, and says so. */
START_TEST(test_a_node_of_another_cluster_stops_nobody)
{
    LiveFolders *one = open_node(1, NULL), *two = open_node(2, NULL);
    LiveFolders *foreign = open_node(3, NULL);

    ck_assert_int_eq(meet(one, 1, two, 2), LIVE_FOLDER_GOOD);
    ck_assert_int_eq(meet(one, 2, foreign, 1), LIVE_FOLDER_GOOD);
    ck_assert_int_eq(meet(foreign, 1, two, 2), LIVE_FOLDER_PEER_LOST);
    ck_assert_int_eq(meet(one, 1, two, 2), LIVE_FOLDER_GOOD);
    live_folders_free(one);
    live_folders_free(two);
    live_folders_free(foreign);
}
END_TEST

/* The copy is started 1 to 4 times before it meets its peer, which remembers
 * the third start. So the number of the copy's start is smaller, equal or
 * larger. */
START_TEST(test_an_older_copy_is_noticed_on_both_sides)
{
    LiveFolders *one = open_node(1, NULL), *two = open_node(2, NULL);

    ck_assert_int_eq(meet(two, 2, one, 1), LIVE_FOLDER_GOOD);
    ck_assert_int_eq(meet(one, 1, two, 2), LIVE_FOLDER_GOOD);
    live_folders_free(one);
    copy_folder("1/", "old-");
    ck_assert_int_eq(start_one(two), LIVE_FOLDER_GOOD);
    ck_assert_int_eq(start_one(two), LIVE_FOLDER_GOOD);
    live_folders_free(two);
    two = open_node(2, NULL); /* it remembers after a restart */

    copy_folder("old-", "1/");
    for (int i = 0; i < _i; i++) {
        start_one(NULL);
    }
    one = open_node(1, NULL);
    ck_assert_int_eq(meet(one, 1, two, 2), LIVE_FOLDER_PEER_OLD);
    ck_assert_int_eq(meet(two, 2, one, 1), LIVE_FOLDER_SELF_OLD);
    live_folders_free(one);

    /* It stays excluded, even after more starts than are listed. */
    for (unsigned i = 0; i < 2 * LIVE_STARTS_KEPT; i++) {
        start_one(NULL);
    }
    ck_assert_int_eq(start_one(two), LIVE_FOLDER_PEER_LOST);
    live_folders_free(two);
}
END_TEST

/* A peer that was away for long is no reason to stop. */
START_TEST(test_many_starts_without_a_peer)
{
    LiveFolders *two = open_node(2, NULL);

    ck_assert_int_eq(start_one(two), LIVE_FOLDER_GOOD);
    for (unsigned i = 0; i < 2 * LIVE_STARTS_KEPT; i++) {
        start_one(NULL);
    }
    ck_assert_int_eq(start_one(two), LIVE_FOLDER_GOOD);
    live_folders_free(two);
}
END_TEST

/* Folders of a version that had no starts. */
START_TEST(test_folders_without_starts)
{
    LiveFolders *one = open_node(1, NULL), *two = open_node(2, NULL);

    ck_assert_int_eq(tell(one, 1, two, 2), LIVE_FOLDER_GOOD);
    ck_assert_int_eq(tell(two, 2, one, 1), LIVE_FOLDER_GOOD);
    live_folders_free(one);
    live_folders_free(two);
    forget("1/STARTS");
    forget("2/STARTS");
    forget("1/CLUSTER");
    forget("2/CLUSTER");
    one = open_node(1, NULL);
    two = open_node(2, NULL);
    ck_assert_int_eq(meet(one, 1, two, 2), LIVE_FOLDER_GOOD);
    ck_assert_int_eq(meet(two, 2, one, 1), LIVE_FOLDER_GOOD);
    live_folders_free(one);
    live_folders_free(two);
}
END_TEST

/* Later connections of the same start write nothing. */
START_TEST(test_a_start_is_stored_once)
{
    LiveFolders *one = open_node(1, NULL), *two = open_node(2, NULL);

    ck_assert_int_eq(meet(one, 1, two, 2), LIVE_FOLDER_GOOD);
    forget("2/PEER-STARTS");
    ck_assert_int_eq(meet(one, 1, two, 2), LIVE_FOLDER_GOOD);

    g_autofree char *starts = g_build_filename(folder, "2/PEER-STARTS", NULL);

    ck_assert(!g_file_test(starts, G_FILE_TEST_EXISTS));
    live_folders_free(one);
    ck_assert_int_eq(start_one(two), LIVE_FOLDER_GOOD);
    ck_assert(g_file_test(starts, G_FILE_TEST_EXISTS));
    live_folders_free(two);
}
END_TEST

START_TEST(test_a_new_peer_is_stored_or_refused)
{
    LiveFolders *one = open_node(1, NULL), *two = open_node(2, NULL);
    g_autofree char *peers = g_build_filename(folder, "2/PEERS", NULL);
    g_autofree char *starts = g_build_filename(folder, "2/PEER-STARTS", NULL);

    ck_assert_int_eq(tell_starts(one, 1, two, 2), LIVE_FOLDER_BAD_NOTE);
    ck_assert_int_eq(g_mkdir(peers, 0700), 0); /* in the way */
    ck_assert_int_eq(tell(one, 1, two, 2), LIVE_FOLDER_NOT_STORED);
    ck_assert_int_eq(g_rmdir(peers), 0);
    ck_assert_int_eq(tell(one, 1, two, 2), LIVE_FOLDER_GOOD);
    ck_assert_int_eq(live_folders_judge(two, 1, slice_of("short", 5)),
                     LIVE_FOLDER_BAD_NOTE);
    ck_assert_int_eq(live_folders_judge_starts(two, 1, slice_of("short", 5)),
                     LIVE_FOLDER_BAD_NOTE);
    ck_assert_int_eq(g_mkdir(starts, 0700), 0);
    ck_assert_int_eq(tell_starts(one, 1, two, 2), LIVE_FOLDER_NOT_STORED);
    ck_assert_int_eq(g_rmdir(starts), 0);
    ck_assert_int_eq(tell_starts(one, 1, two, 2), LIVE_FOLDER_GOOD);
    live_folders_free(one);
    live_folders_free(two);
}
END_TEST

/* Returns the text without its checksums, as earlier versions wrote it. */
static char *
plain(const char *text)
{
    g_autoptr(GRegex) checksum =
        g_regex_new(" =[0-9a-f]{16}$", G_REGEX_MULTILINE, 0, NULL);

    return g_regex_replace_literal(checksum, text, -1, 0, "", 0, NULL);
}

/* Does not wait for the disk. */
static void
put_file(const char *path, const char *text, gsize size)
{
    FILE *file = fopen(path, "we");

    ck_assert_ptr_nonnull(file);
    ck_assert_uint_eq(fwrite(text, 1, size, file), size);
    ck_assert_int_eq(fclose(file), 0);
}

/* Each file is damaged and cut everywhere. Only whole lines of the lists of
 * peers may be missing at the end. */
START_TEST(test_every_damage_is_noticed)
{
    g_autofree char *path = g_strdup_printf("%s/1/%s", folder, files[_i]);
    bool editable = g_str_has_prefix(files[_i], "PEER");
    LiveFolders *one = open_node(1, NULL), *two = open_node(2, NULL);
    g_autofree char *text = NULL;
    GError *error = NULL;
    gsize size;

    ck_assert_int_eq(meet(two, 2, one, 1), LIVE_FOLDER_GOOD);
    live_folders_free(one);
    live_folders_free(two);
    live_folders_free(open_node(1, NULL));
    ck_assert(g_file_get_contents(path, &text, &size, NULL));
    for (gsize bit = 0; bit < 8 * (size - 1); bit += 3) {
        char before = text[bit / 8];

        text[bit / 8] = (char)(before ^ (1 << bit % 8));
        put_file(path, text, size);
        ck_assert_msg(open_node(1, NULL) == NULL, "%s: bit %zu", files[_i],
                      bit);
        text[bit / 8] = before;
    }
    for (gsize left = 0; left < size; left++) {
        bool whole = left == 0 || text[left - 1] == '\n';

        put_file(path, text, left);
        one = open_node(1, &error);
        ck_assert_msg((one != NULL) == (editable && whole), "%s: %zu bytes: %s",
                      files[_i], left,
                      error == NULL ? "opened" : error->message);
        g_clear_error(&error);
        live_folders_free(one);
    }
}
END_TEST

/* Files without checksums get them. */
START_TEST(test_files_of_earlier_versions)
{
    LiveFolders *one = open_node(1, NULL), *two = open_node(2, NULL);

    ck_assert_int_eq(meet(two, 2, one, 1), LIVE_FOLDER_GOOD);
    ck_assert_int_eq(meet(one, 1, two, 2), LIVE_FOLDER_GOOD);
    live_folders_free(one);
    forget("1/CLUSTER");
    for (unsigned i = 0; i < 4; i++) {
        g_autofree char *path = g_strdup_printf("%s/1/%s", folder, files[i]);
        g_autofree char *text = NULL, *before = NULL;

        ck_assert(g_file_get_contents(path, &text, NULL, NULL));
        before = plain(text);
        ck_assert_str_ne(before, text);
        ck_assert(g_file_set_contents(path, before, -1, NULL));
    }
    one = open_node(1, NULL);
    ck_assert_int_eq(meet(two, 2, one, 1), LIVE_FOLDER_GOOD);
    ck_assert_int_eq(meet(one, 1, two, 2), LIVE_FOLDER_GOOD);
    live_folders_free(one);
    live_folders_free(two);
    for (unsigned i = 0; i < G_N_ELEMENTS(files); i++) {
        g_autofree char *path = g_strdup_printf("%s/1/%s", folder, files[i]);
        g_autofree char *text = NULL, *before = NULL;

        ck_assert(g_file_get_contents(path, &text, NULL, NULL));
        before = plain(text);
        ck_assert_str_ne(before, text);
    }
}
END_TEST

START_TEST(test_damaged_files_are_refused)
{
    static const struct {
        const char *name, *text, *error;
    } rows[] = {
        {"1/IDENTITY", "0123\n", "IDENTITY: expected 32 hexadecimal digits"},
        {"1/PEERS", "2 0123\n", "PEERS:1: expected a node's number and"},
        {"1/PEERS", "\nx\n", "PEERS:2: expected a node's number and"},
        {"1/PEER-STARTS", "00112233445566778899aabbccddeeff 1 12\n",
         "PEER-STARTS:1: expected an identity and a start"},
        {"1/STARTS", "1 0011223344556677\n3 0011223344556677\n",
         "STARTS:2: expected the number of the next start"},
        {"1/STARTS", "0 0011223344556677\n", "STARTS:1: expected the number"},
    };
    g_autofree char *path = g_build_filename(folder, rows[_i].name, NULL);
    g_autoptr(GError) error = NULL;

    live_folders_free(open_node(1, NULL));
    ck_assert(g_file_set_contents(path, rows[_i].text, -1, NULL));
    ck_assert_ptr_null(open_node(1, &error));
    ck_assert_ptr_nonnull(strstr(error->message, rows[_i].error));
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("live_folders");
    TCase *cases = tcase_create("live_folders");
    SRunner *runner;
    int failed;

    tcase_add_checked_fixture(cases, setup, teardown);
    tcase_add_test(cases, test_a_lost_folder_is_noticed_on_both_sides);
    tcase_add_test(cases, test_a_node_of_another_cluster_stops_nobody);
    tcase_add_loop_test(cases, test_an_older_copy_is_noticed_on_both_sides, 0,
                        4);
    tcase_add_test(cases, test_many_starts_without_a_peer);
    tcase_add_test(cases, test_folders_without_starts);
    tcase_add_test(cases, test_a_start_is_stored_once);
    tcase_add_test(cases, test_a_new_peer_is_stored_or_refused);
    tcase_add_loop_test(cases, test_every_damage_is_noticed, 0,
                        G_N_ELEMENTS(files));
    tcase_add_test(cases, test_files_of_earlier_versions);
    tcase_add_loop_test(cases, test_damaged_files_are_refused, 0, 6);
    suite_add_tcase(suite, cases);
    runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? 0 : 1;
}
