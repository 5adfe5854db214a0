/* SPDX-License-Identifier: Apache-2.0 */
/* The real disk of a live node: order, errors, group commit, incarnations.
 * fdatasync() and fsync() go through wrappers here (the linker's --wrap), so
 * that they can fail, be counted and be held up. Every test runs with one and
 * with two threads. */
#include "nodes/live/disk/live_disk.h"

#include <check.h>
#include <errno.h>
#include <fcntl.h>
#include <glib/gstdio.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

#include "tests/nodes/live/disk/disk_rig.h"

START_TEST(test_order)
{
    LiveDisk *disk = open_disk(_i);
    Effects fx;

    effects_init(&fx);
    write_text(&fx, "a", 0, "hello");
    write_text(&fx, "a", 3, "p me");
    effects_truncate(&fx, "a", 6);
    effects_rename(&fx, "a", "b");
    write_text(&fx, "a", 2, "new");
    effects_remove(&fx, "nothing");
    effects_rename(&fx, "nothing", "b");
    submit(disk, &fx);
    assert_content(disk, "b", "help m");
    assert_content(disk, "nothing", "error 2");

    effects_read(&fx, 5, "a", 0, 100);
    write_text(&fx, "a", 0, "later");
    effects_read(&fx, 6, "a", 1, 2);
    effects_read(&fx, 7, "a", 77, 2);
    submit(disk, &fx);

    g_autoptr(GArray) answers = await(disk, 3);
    const LiveDiskDone *done = &g_array_index(answers, LiveDiskDone, 0);

    ck_assert_uint_eq(done[0].bytes->size, 5);
    ck_assert_mem_eq(done[0].bytes->data, "\0\0new", 5);
    ck_assert_uint_eq(done[1].bytes->size, 2);
    ck_assert_mem_eq(done[1].bytes->data, "at", 2);
    ck_assert_uint_eq(done[2].bytes->size, 0);
    for (unsigned i = 0; i < 3; i++) {
        ck_assert_uint_eq(done[i].token, 5 + i);
        bytes_unref(done[i].bytes);
    }
    effects_allocate(&fx, "c", 5);
    effects_remove(&fx, "b");
    submit(disk, &fx);
    assert_content(disk, "b", "error 2");
    ck_assert_int_eq(sync_one(disk, 1, "c"), 0);
    effects_clear(&fx);
    live_disk_close(disk);
}
END_TEST

/* Many parts, more than one system call takes. */
START_TEST(test_parts)
{
    LiveDisk *disk = open_disk(_i);
    Slice parts[300];
    char want[901];
    Effects fx;

    for (unsigned i = 0; i < 300; i++) {
        memcpy(want + 3 * (size_t)i, i % 2 == 0 ? "abc" : "xyz", 3);
        parts[i] = slice_of(want + 3 * (size_t)i, i == 7 ? 0 : 3);
    }
    memmove(want + 21, want + 24, 900 - 24);
    want[897] = '\0';
    for (unsigned i = 8; i < 300; i++) {
        parts[i].data -= 3;
    }
    effects_init(&fx);
    effects_write(&fx, "parts", 0, parts, 300);
    submit(disk, &fx);
    assert_content(disk, "parts", want);
    effects_clear(&fx);
    live_disk_close(disk);
}
END_TEST

START_TEST(test_survives)
{
    LiveDisk *disk = open_disk(_i);
    const FileInfo *files;
    unsigned count;
    Effects fx;

    ck_assert_uint_eq(live_disk_incarnation(disk), 1);
    live_disk_files(disk, &count);
    ck_assert_uint_eq(count, 0);
    effects_init(&fx);
    write_text(&fx, "z-log", 0, "12345");
    write_text(&fx, "a.meta", 0, "1");
    submit(disk, &fx);
    ck_assert_int_eq(sync_one(disk, 1, "z-log"), 0);
    effects_clear(&fx);
    live_disk_close(disk);

    disk = open_disk(_i);
    ck_assert_uint_eq(live_disk_incarnation(disk), 2);
    files = live_disk_files(disk, &count);
    ck_assert_uint_eq(count, 2); /* not LOCK, not INCARNATION */
    ck_assert_str_eq(files[0].name, "a.meta");
    ck_assert_uint_eq(files[0].size, 1);
    ck_assert_str_eq(files[1].name, "z-log");
    ck_assert_uint_eq(files[1].size, 5);
    assert_content(disk, "z-log", "12345");
    live_disk_close(disk);
}
END_TEST

START_TEST(test_second_opening)
{
    LiveDisk *disk = open_disk(_i);
    GError *error = NULL;

    ck_assert_ptr_null(live_disk_open(directory, (unsigned)_i, NULL, false,
                                      notify, NULL, &error));
    ck_assert(g_str_has_suffix(error->message, "in use by another process"));
    g_error_free(error);
    live_disk_close(disk);
    live_disk_close(open_disk(_i));
}
END_TEST

/* After a failed sync no later one of the file succeeds, even when the kernel
 * would say so; other files live on. */
START_TEST(test_failed_sync)
{
    LiveDisk *disk = open_disk(_i);
    Effects fx;

    effects_init(&fx);
    write_text(&fx, "bad", 0, "1");
    write_text(&fx, "good", 0, "1");
    submit(disk, &fx);
    ck_assert_int_eq(sync_one(disk, 1, NULL), 0); /* the directory */
    g_atomic_int_set(&sync_error, EIO);
    ck_assert_int_eq(sync_one(disk, 2, "bad"), EIO);
    ck_assert_str_eq(culprit, "bad");

    int before = g_atomic_int_get(&sync_count);

    ck_assert_int_eq(sync_one(disk, 3, "bad"), EIO);
    ck_assert_int_eq(g_atomic_int_get(&sync_count), before); /* no retry */
    write_text(&fx, "bad", 0, "2");
    submit(disk, &fx);
    ck_assert_int_eq(sync_one(disk, 4, "bad"), EIO);
    ck_assert_int_eq(sync_one(disk, 5, "good"), 0);
    effects_rename(&fx, "bad", "worse");
    submit(disk, &fx);
    ck_assert_int_eq(sync_one(disk, 6, "worse"), EIO);
    effects_remove(&fx, "worse");
    write_text(&fx, "worse", 0, "3");
    submit(disk, &fx);
    ck_assert_int_eq(sync_one(disk, 7, "worse"), 0); /* another file */
    effects_clear(&fx);
    live_disk_close(disk);
}
END_TEST

START_TEST(test_failed_directory)
{
    LiveDisk *disk = open_disk(_i);
    Effects fx;

    effects_init(&fx);
    write_text(&fx, "a", 0, "1");
    submit(disk, &fx);
    g_atomic_int_set(&sync_error, EIO);
    ck_assert_int_eq(sync_one(disk, 1, NULL), EIO);
    ck_assert_int_eq(sync_one(disk, 2, "a"), EIO);
    ck_assert_str_eq(culprit, "");
    effects_clear(&fx);
    live_disk_close(disk);
}
END_TEST

/* A write that finds no room fails the sync that covers it and those behind,
 * not the one before. */
START_TEST(test_failed_write)
{
    LiveDisk *disk = open_disk(_i);
    struct rlimit limit = {1000, 1000};
    Effects fx;

    signal(SIGXFSZ, SIG_IGN);
    ck_assert_int_eq(setrlimit(RLIMIT_FSIZE, &limit), 0);
    effects_init(&fx);
    write_text(&fx, "a", 0, "1");
    effects_sync(&fx, 1, (const char *[]){"a"}, 1);
    write_text(&fx, "a", 998, "12345"); /* 2 bytes fit */
    effects_sync(&fx, 2, (const char *[]){"a"}, 1);
    effects_sync(&fx, 3, (const char *[]){"a"}, 1);
    write_text(&fx, "b", 0, "1");
    effects_sync(&fx, 4, (const char *[]){"b"}, 1);
    submit(disk, &fx);

    g_autoptr(GArray) answers = await(disk, 4);
    const LiveDiskDone *done = &g_array_index(answers, LiveDiskDone, 0);

    for (unsigned i = 0; i < 4; i++) {
        ck_assert_uint_eq(done[i].token, i + 1);
    }
    ck_assert_int_eq(done[0].error, 0);
    ck_assert_int_eq(done[1].error, EFBIG);
    ck_assert_str_eq(done[1].file, "a");
    ck_assert_int_eq(done[2].error, EFBIG);
    ck_assert_int_eq(done[3].error, 0);
    effects_clear(&fx);
    live_disk_close(disk);
}
END_TEST

/* SYNCs that queue up while one is under way share a fdatasync; a submitting
 * loop never waits. */
START_TEST(test_group_commit)
{
    LiveDisk *disk = open_disk(_i);
    Effects fx;

    effects_init(&fx);
    write_text(&fx, "a", 0, "x");
    submit(disk, &fx);
    ck_assert_int_eq(sync_one(disk, 1, "a"), 0);
    g_atomic_int_set(&sync_held, 1);
    write_text(&fx, "a", 1, "y");
    effects_sync(&fx, 2, (const char *[]){"a"}, 1);
    submit(disk, &fx);

    int before = g_atomic_int_get(&sync_count);

    while (g_atomic_int_get(&sync_count) == before && before < 4) {
        g_usleep(500);
    }
    before = g_atomic_int_get(&sync_count);
    for (unsigned i = 0; i < 100; i++) {
        write_text(&fx, "a", 2 + i, "z");
        effects_sync(&fx, 3 + i, (const char *[]){"a"}, 1);
    }
    submit(disk, &fx); /* returns although the device is stuck */
    ck_assert_ptr_null(live_disk_take(disk));
    if (_i == 2) {
        /* Reads go on beside a sync. */
        assert_content(disk, "a",
                       "xyzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzz"
                       "zzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzz"
                       "zzzzzzzzzzzzzzzzzzzz");
    }
    g_atomic_int_set(&sync_held, 0);

    g_autoptr(GArray) answers = await(disk, 101);

    for (unsigned i = 0; i < 101; i++) {
        const LiveDiskDone *done = &g_array_index(answers, LiveDiskDone, i);

        ck_assert_uint_eq(done->token, 2 + i);
        ck_assert_int_eq(done->error, 0);
    }
    ck_assert_int_le(g_atomic_int_get(&sync_count) - before, 3);
    effects_clear(&fx);
    live_disk_close(disk);
}
END_TEST

/* Somebody else changes a file of the stopped node. */
START_TEST(test_lost_files)
{
    static const struct {
        const char *text; /* NULL: none */
        const char *error;
    } rows[] = {
        {NULL, "log was removed; see LOST DATA"},
        {"durabl", "log was cut; see LOST DATA"},
        {"durab\0\0", "log was changed; see LOST DATA"},
        {"durable, and more", NULL},
    };

    for (unsigned i = 0; i < G_N_ELEMENTS(rows); i++) {
        LiveDisk *disk = open_disk(_i);
        g_autofree char *path = path_of("log");
        Effects fx;

        effects_init(&fx);
        write_text(&fx, "log", 0, "dura");
        submit(disk, &fx);
        ck_assert_int_eq(sync_one(disk, 1, "log"), 0);
        write_text(&fx, "log", 4, "ble");
        submit(disk, &fx);
        ck_assert_int_eq(sync_one(disk, 1, "log"), 0);
        effects_clear(&fx);
        live_disk_close(disk);

        ck_assert_int_eq(g_unlink(path), 0);
        if (rows[i].text != NULL) {
            ck_assert(
                g_file_set_contents(path, rows[i].text, i == 2 ? 7 : -1, NULL));
        }
        for (unsigned tries = 0; tries < 2 && rows[i].error != NULL; tries++) {
            g_autoptr(GError) error = NULL;

            ck_assert_ptr_null(live_disk_open(directory, (unsigned)_i, NULL,
                                              false, notify, NULL, &error));
            ck_assert_ptr_nonnull(strstr(error->message, rows[i].error));
        }
        if (rows[i].error == NULL) {
            live_disk_close(open_disk(_i));
        }
        tear_down();
        set_up();
    }
}
END_TEST

/* Files stay on the list after a write in place, a cut and a rename, and get
 * there when they are read after a start. */
START_TEST(test_changed_files_stay_listed)
{
    static const char *const names[] = {"vote", "log", "snapshot", "unsynced"};
    LiveDisk *disk = open_disk(_i);
    Effects fx;

    effects_init(&fx);
    for (unsigned offset = 0; offset < 3; offset++) {
        write_text(&fx, "vote", offset % 2 * 4, "vote");
        submit(disk, &fx);
        ck_assert_int_eq(sync_one(disk, 1, "vote"), 0);
    }
    write_text(&fx, "log", 0, "entries that are cut");
    submit(disk, &fx);
    ck_assert_int_eq(sync_one(disk, 1, "log"), 0);
    effects_truncate(&fx, "log", 7);
    submit(disk, &fx);
    ck_assert_int_eq(sync_one(disk, 1, "log"), 0);
    write_text(&fx, "saving", 0, "snapshot");
    submit(disk, &fx);
    ck_assert_int_eq(sync_one(disk, 1, "saving"), 0);
    effects_rename(&fx, "saving", "snapshot");
    effects_remove(&fx, "former"); /* no SYNC follows */
    submit(disk, &fx);
    write_text(&fx, "unsynced", 0, "text");
    submit(disk, &fx);
    assert_content(disk, "unsynced", "text");
    effects_clear(&fx);
    live_disk_close(disk);

    for (unsigned i = 0; i < G_N_ELEMENTS(names); i++) {
        g_autofree char *text = NULL;
        g_autoptr(GError) error = NULL;
        g_autofree char *want = g_strconcat(names[i], " was cut", NULL);
        g_autofree char *path = path_of(names[i]);

        if (i == 3) { /* no SYNC covered it: on the list since this read */
            disk = open_disk(_i);
            assert_content(disk, "unsynced", "text");
            live_disk_close(disk);
        }
        ck_assert(g_file_get_contents(path, &text, NULL, NULL));
        ck_assert_int_eq(truncate(path, 2), 0);
        ck_assert_ptr_null(live_disk_open(directory, (unsigned)_i, NULL, false,
                                          notify, NULL, &error));
        ck_assert_msg(strstr(error->message, want) != NULL, "%s, expected %s",
                      error->message, want);
        ck_assert(g_file_set_contents(path, text, -1, NULL));
    }
    live_disk_close(open_disk(_i));
}
END_TEST

/* After a restart, a file that was allocated earlier is filled. The list must
 * not cost more than one fdatasync. */
START_TEST(test_claims_are_cheap)
{
    LiveDisk *disk = open_disk(_i);
    Effects fx;
    int before;

    effects_init(&fx);
    effects_allocate(&fx, "log", 100000);
    submit(disk, &fx);
    ck_assert_int_eq(sync_one(disk, 1, "log"), 0);
    live_disk_close(disk);
    disk = open_disk(_i);
    before = g_atomic_int_get(&sync_count);
    for (unsigned i = 0; i < 20; i++) {
        write_text(&fx, "log", 5 * i, "entry");
        submit(disk, &fx);
        ck_assert_int_eq(sync_one(disk, 1, "log"), 0);
    }
    ck_assert_int_le(g_atomic_int_get(&sync_count) - before, 21);
    effects_clear(&fx);
    live_disk_close(disk);
}
END_TEST

/* A folder of an earlier version has no list of files. The node starts, but the
 * log says what that means. */
START_TEST(test_missing_claims)
{
    g_autofree char *claims = path_of("DURABLE");
    g_autofree char *count = path_of("INCARNATION");
    g_autofree char *log = path_of("log");
    int before = dup(STDERR_FILENO);

    for (unsigned start = 0; start < 4; start++) {
        int fd = open(log, O_RDWR | O_CREAT | O_TRUNC, 0600);
        g_autofree char *text = NULL;
        bool missing = start == 2;

        if (missing) {
            ck_assert_int_eq(g_unlink(claims), 0);
            ck_assert(g_file_set_contents(count, "2\n", -1, NULL));
        }
        ck_assert_int_eq(dup2(fd, STDERR_FILENO), STDERR_FILENO);
        live_disk_close(open_disk(_i));
        ck_assert_int_eq(dup2(before, STDERR_FILENO), STDERR_FILENO);
        close(fd);
        ck_assert(g_file_get_contents(log, &text, NULL, NULL));
        ck_assert((strstr(text, "DURABLE is missing") != NULL) == missing);
    }
    close(before);
}
END_TEST

/* What the node itself does to its files is no loss. */
START_TEST(test_own_changes)
{
    static const char *const names[] = {"cut", "moved", "old", "replaced",
                                        "rewritten"};
    LiveDisk *disk = open_disk(_i);
    Effects fx;

    effects_init(&fx);
    for (unsigned i = 0; i < G_N_ELEMENTS(names); i++) {
        write_text(&fx, names[i], 0, "before");
    }
    submit(disk, &fx);
    for (unsigned i = 0; i < G_N_ELEMENTS(names); i++) {
        ck_assert_int_eq(sync_one(disk, 1, names[i]), 0);
    }
    effects_truncate(&fx, "cut", 2);
    effects_rename(&fx, "moved", "replaced");
    effects_remove(&fx, "old");
    write_text(&fx, "rewritten", 0, "after!");
    submit(disk, &fx);
    assert_content(disk, "rewritten", "after!");
    live_disk_close(disk);

    disk = open_disk(_i);
    write_text(&fx, "rewritten", 6, "!");
    submit(disk, &fx);
    ck_assert_int_eq(sync_one(disk, 1, "rewritten"), 0);
    effects_clear(&fx);
    live_disk_close(disk);
    live_disk_close(open_disk(_i));
}
END_TEST

/* A file stays until it is durable that nothing is claimed about it, and that
 * the file which replaces it has its name. */
START_TEST(test_removal_waits)
{
    for (unsigned claimed = 0; claimed < 2; claimed++) {
        g_autofree char *path = path_of("old"), *text = NULL;
        LiveDisk *disk = open_disk(_i);
        Effects fx;

        effects_init(&fx);
        write_text(&fx, "old", 0, "1");
        write_text(&fx, "tmp", 0, "2");
        submit(disk, &fx);
        ck_assert_int_eq(sync_one(disk, 1, claimed ? "old" : NULL), 0);
        if (!claimed) {
            effects_rename(&fx, "tmp", "new");
            submit(disk, &fx);
        }
        assert_content(disk, "old", "1");
        g_atomic_int_set(&sync_stays, 1);
        g_atomic_int_set(&sync_error, EIO);
        effects_remove(&fx, "old");
        write_text(&fx, "old", 0, "again");
        effects_rename(&fx, "old", "last");
        submit(disk, &fx);
        assert_content(disk, "old", "error 5");
        ck_assert_int_eq(sync_one(disk, 2, NULL), EIO);
        ck_assert_int_eq(sync_one(disk, 3, NULL), EIO);
        ck_assert(g_file_get_contents(path, &text, NULL, NULL));
        ck_assert_str_eq(text, "1");
        /* Only a failed sync of the directory is final. */
        g_atomic_int_set(&sync_error, 0);
        g_atomic_int_set(&sync_stays, 0);
        ck_assert_int_eq(sync_one(disk, 4, NULL), claimed ? 0 : EIO);
        assert_content(disk, "last", claimed ? "again" : "error 5");
        effects_clear(&fx);
        live_disk_close(disk);
        tear_down();
        set_up();
    }
}
END_TEST

START_TEST(test_names)
{
    static const struct {
        const char *name;
        bool good;
    } names[] = {
        {"log-000001", true},
        {"a.b_c-d9", true},
        {"1234567890123456789012345678901", true},
        {"12345678901234567890123456789012", false},
        {"", false},
        {".", false},
        {"..", false},
        {"...", true},
        {"LOCK", false},
        {"a/b", false},
        {"a b", false},
        {"\xc3\xa4", false},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(names); i++) {
        ck_assert_msg(live_disk_name_check(names[i].name) == names[i].good,
                      "'%s'", names[i].name);
    }
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("live_disk");
    TCase *cases = tcase_create("live_disk");

    tcase_add_checked_fixture(cases, set_up, tear_down);
    tcase_add_loop_test(cases, test_order, 1, 3);
    tcase_add_loop_test(cases, test_parts, 1, 3);
    tcase_add_loop_test(cases, test_survives, 1, 3);
    tcase_add_loop_test(cases, test_second_opening, 1, 3);
    tcase_add_loop_test(cases, test_failed_sync, 1, 3);
    tcase_add_loop_test(cases, test_failed_directory, 1, 3);
    tcase_add_loop_test(cases, test_failed_write, 1, 3);
    tcase_add_loop_test(cases, test_group_commit, 1, 3);
    tcase_add_loop_test(cases, test_lost_files, 1, 3);
    tcase_add_loop_test(cases, test_changed_files_stay_listed, 1, 3);
    tcase_add_loop_test(cases, test_claims_are_cheap, 1, 3);
    tcase_add_loop_test(cases, test_own_changes, 1, 3);
    tcase_add_loop_test(cases, test_missing_claims, 1, 3);
    tcase_add_loop_test(cases, test_removal_waits, 1, 3);
    tcase_add_test(cases, test_names);
    suite_add_tcase(suite, cases);

    SRunner *runner = srunner_create(suite);

    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
