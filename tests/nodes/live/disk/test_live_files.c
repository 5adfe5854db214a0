/* SPDX-License-Identifier: Apache-2.0 */
/* The live disk with many logs: few descriptors, a full disk, and files that
 * the program checks itself. Every test runs with one and with two threads. */
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/resource.h>

#include "nodes/live/util/live_sync.h"
#include "tests/nodes/live/disk/disk_rig.h"

/* Returns the former limit. */
static rlim_t
set_limit(unsigned resource, rlim_t value)
{
    struct rlimit limit;
    rlim_t before;

    getrlimit(resource, &limit);
    before = limit.rlim_cur;
    limit.rlim_cur = value;
    setrlimit(resource, &limit);
    return before;
}

static unsigned
descriptors(void)
{
    unsigned count = 0;

    for (int fd = 0; fd < 256; fd++) {
        count += fcntl(fd, F_GETFD) >= 0;
    }
    return count;
}

static void
put(LiveDisk *disk, const char *file, uint64_t offset, const char *text)
{
    Effects fx;

    effects_init(&fx);
    write_text(&fx, file, offset, text);
    submit(disk, &fx);
    effects_clear(&fx);
}

/* Writes a byte to each of 100 files, and syncs it if @sync. */
static void
put_many(LiveDisk *disk, uint64_t offset, bool sync)
{
    g_autoptr(GArray) answers = NULL;
    Effects fx;

    effects_init(&fx);
    for (unsigned i = 0; i < 100; i++) {
        g_autofree char *name = g_strdup_printf("f%u", i);

        put(disk, name, offset, "x");
        if (sync) {
            effects_sync(&fx, i + 1, (const char *[]){name}, 1);
            submit(disk, &fx);
        }
    }
    effects_clear(&fx);
    answers = await(disk, sync ? 100 : 0);
    for (unsigned i = 0; i < answers->len; i++) {
        ck_assert_int_eq(g_array_index(answers, LiveDiskDone, i).error, 0);
    }
}

/* Replaces the content of @file. NULL removes it. */
static void
damage(const char *file, const char *text)
{
    g_autofree char *path = path_of(file);

    ck_assert(text == NULL ? g_unlink(path) == 0
                           : g_file_set_contents(path, text, -1, NULL));
}

static void
assert_refused(const char *why)
{
    g_autoptr(GError) error = NULL;

    ck_assert_ptr_null(
        live_disk_open(directory, 1, &traits, false, notify, NULL, &error));
    ck_assert_msg(strstr(error->message, why) != NULL, "%s", error->message);
}

START_TEST(test_few_descriptors)
{
    rlim_t limit = set_limit(RLIMIT_NOFILE, 256);
    LiveDisk *disk = open_disk(_i);
    unsigned before = descriptors();

    put(disk, "bad", 0, "1");
    put(disk, "replaced", 0, "1");
    g_atomic_int_set(&sync_error, EIO); /* when the first file is closed */
    put_many(disk, 0, false);
    put_many(disk, 1, true);
    ck_assert_uint_eq(descriptors() - before, 256 / 8);
    ck_assert_int_eq(sync_one(disk, 101, "bad"), EIO);
    ck_assert_int_eq(sync_one(disk, 102, "f1"), 0);
    assert_content(disk, "f0", "xx");
    damage("replaced", "2");
    assert_content(disk, "replaced", "error 2");
    live_disk_close(disk);
    live_disk_close(open_disk(_i));
    damage("f70", "xy");
    assert_refused("f70 was changed");
    set_limit(RLIMIT_NOFILE, limit);
}
END_TEST

START_TEST(test_traits)
{
    LiveDisk *disk = open_disk(_i);

    put(disk, "checked-1", 0, "abc");
    put(disk, "scratch-1", 0, "abc");
    ck_assert_int_eq(sync_one(disk, 1, "checked-1"), 0);
    ck_assert_int_eq(sync_one(disk, 2, "scratch-1"), 0);
    live_disk_close(disk);
    damage("checked-1", "abb");
    damage("scratch-1", NULL);
    live_disk_close(open_disk(_i));
    damage("checked-1", "ab");
    assert_refused("checked-1 was cut");
    damage("checked-1", NULL);
    assert_refused("checked-1 was removed");
}
END_TEST

START_TEST(test_space_returns)
{
    const rlim_t size = 1 << 20;
    LiveDisk *disk = open_disk(_i);
    g_autofree char *path = path_of("log");
    rlim_t limit = set_limit(RLIMIT_FSIZE, size);
    GStatBuf status;

    signal(SIGXFSZ, SIG_IGN);
    put(disk, "log", size - 1, "12");
    ck_assert_int_eq(sync_one(disk, 1, "log"), EFBIG);
    set_limit(RLIMIT_FSIZE, limit);
    put(disk, "log", size + 1, "3");
    put(disk, "next", 0, "1");
    ck_assert_int_eq(sync_one(disk, 2, "next"), 0);
    ck_assert_int_eq(g_stat(path, &status), 0);
    ck_assert_uint_eq((rlim_t)status.st_size, size);
    live_disk_close(disk);
}
END_TEST

START_TEST(test_failed_creation)
{
    LiveDisk *disk = open_disk(_i);
    rlim_t limit = set_limit(RLIMIT_NOFILE, 0);
    Effects fx;

    put(disk, "a", 0, "1");
    put(disk, "b", 0, "1");
    ck_assert_int_eq(sync_one(disk, 1, "a"), EMFILE);
    set_limit(RLIMIT_NOFILE, limit);
    assert_content(disk, "a", "error 24");
    effects_init(&fx);
    effects_remove(&fx, "a");
    write_text(&fx, "a", 0, "2");
    effects_rename(&fx, "b", "c");
    submit(disk, &fx);
    ck_assert_int_eq(sync_one(disk, 2, "a"), 0);
    ck_assert_int_eq(sync_one(disk, 3, "c"), EMFILE);
    effects_clear(&fx);
    live_disk_close(disk);
}
END_TEST

/* A READ does not wait for a later SYNC, and READs do not starve a SYNC. */
START_TEST(test_reads_and_syncs)
{
    LiveDisk *disk = open_disk(_i);
    g_autoptr(GArray) first = NULL;
    g_autoptr(GArray) rest = NULL;
    int before = g_atomic_int_get(&sync_count);
    Effects fx;

    effects_init(&fx);
    g_atomic_int_set(&sync_held, 1);
    write_text(&fx, "a", 0, "12");
    effects_read(&fx, 1, "a", 1, 1);
    effects_sync(&fx, 2, (const char *[]){"a"}, 1);
    submit(disk, &fx);
    first = await(disk, 1);
    ck_assert_uint_eq(g_array_index(first, LiveDiskDone, 0).bytes->size, 1);
    bytes_unref(g_array_index(first, LiveDiskDone, 0).bytes);
    while (g_atomic_int_get(&sync_count) == before) {
        g_usleep(500);
    }
    effects_sync(&fx, 3, NULL, 0);
    for (unsigned i = 0; i < 2000; i++) {
        effects_read(&fx, 4, "missing", 0, 1);
    }
    submit(disk, &fx);
    g_atomic_int_set(&sync_held, 0);
    rest = await(disk, 2002);
    ck_assert(_i == 2 || g_array_index(rest, LiveDiskDone, 2001).token == 4);
    effects_clear(&fx);
    live_disk_close(disk);
}
END_TEST

static int whole_count, whole_result; /* of syncfs() */

int __wrap_syncfs(int fd);

int
__wrap_syncfs(int fd G_GNUC_UNUSED)
{
    whole_count++;
    return whole_result;
}

/* Returns the syncs of a start that reads @count files which nobody synced. */
static int
syncs_of_start(unsigned count)
{
    const FileInfo *files;
    LiveDisk *disk;

    for (unsigned i = 0; i < count; i++) {
        g_autofree char *path = g_strdup_printf("%s/log-%u", directory, i);

        ck_assert(g_file_set_contents_full(
            path, "x", 1, G_FILE_SET_CONTENTS_NONE, 0600, NULL));
    }
    sync_count = whole_count = 0;
    disk = open_disk(1);
    files = live_disk_files(disk, &count);
    for (unsigned i = 0; i < count; i++) {
        assert_content(disk, files[i].name, "x");
    }
    live_disk_close(disk);
    return sync_count;
}

START_TEST(test_syncs_of_start)
{
    int few, many;

    syncs_of_start(2);
    ck_assert_int_eq(whole_count, 0);
    few = syncs_of_start(40);
    many = syncs_of_start(140);
    ck_assert_int_le(whole_count, 1);
    /* The file system of this test may be one that needs single syncs. */
    ck_assert_int_eq(
        many - few, live_sync_file_system(open(directory, O_RDONLY)) ? 0 : 100);
    whole_result = -1;
    ck_assert_int_gt(syncs_of_start(140), 140);
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("live_files");
    TCase *cases = tcase_create("live_files");

    tcase_add_checked_fixture(cases, set_up, tear_down);
    tcase_add_loop_test(cases, test_few_descriptors, 1, 3);
    tcase_add_loop_test(cases, test_traits, 1, 3);
    tcase_add_loop_test(cases, test_space_returns, 1, 3);
    tcase_add_loop_test(cases, test_failed_creation, 1, 3);
    tcase_add_loop_test(cases, test_reads_and_syncs, 1, 3);
    tcase_add_test(cases, test_syncs_of_start);
    suite_add_tcase(suite, cases);

    SRunner *runner = srunner_create(suite);

    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
