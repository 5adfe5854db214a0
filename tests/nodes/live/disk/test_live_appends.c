/* SPDX-License-Identifier: Apache-2.0 */
/* What makes appends to a log cheap on a live disk: joined WRITEs, padding, and
 * removals that hold up nothing.
 * Every test runs with one and with two threads. */
#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

#include "tests/nodes/live/disk/disk_rig.h"

ssize_t __wrap_pwritev(int fd, const struct iovec *parts, int count, off_t at);
ssize_t __wrap_pwritev64(int fd, const struct iovec *parts, int count,
                         off_t at);
int __real_close(int fd);
int __wrap_close(int fd);

static gint write_count;
static gint close_held;  /* closing a removed file waits while this is set */
static gint close_count; /* of removed files */

int
__wrap_close(int fd)
{
    struct stat status;

    if (fstat(fd, &status) == 0 && status.st_nlink == 0) {
        while (g_atomic_int_get(&close_held)) {
            g_usleep(500);
        }
        g_atomic_int_inc(&close_count);
    }
    return __real_close(fd);
}

ssize_t
__wrap_pwritev(int fd, const struct iovec *parts, int count, off_t at)
{
    g_atomic_int_inc(&write_count);
    return pwritev2(fd, parts, count, at, 0);
}

ssize_t
__wrap_pwritev64(int fd, const struct iovec *parts, int count, off_t at)
{
    return __wrap_pwritev(fd, parts, count, at);
}

START_TEST(test_joined_writes)
{
    LiveDisk *disk = open_disk(_i);
    int before = g_atomic_int_get(&write_count);
    Effects fx;

    effects_init(&fx);
    write_text(&fx, "a", 0, "one ");
    write_text(&fx, "a", 4, "two ");
    write_text(&fx, "a", 8, "three");
    write_text(&fx, "b", 13, "another file");
    write_text(&fx, "c", 0, "in place");
    write_text(&fx, "c", 3, "tr");
    effects_truncate(&fx, "c", 7);
    write_text(&fx, "c", 7, "k");
    submit(disk, &fx);
    assert_content(disk, "a", "one two three");
    assert_content(disk, "c", "in track");
    ck_assert_int_eq(g_atomic_int_get(&write_count) - before, 5);
    effects_clear(&fx);
    live_disk_close(disk);
}
END_TEST

/* Parts of all sizes, copied and referenced, fill many buffers and jobs. */
START_TEST(test_joined_parts)
{
    LiveDisk *disk = open_disk(_i);
    Bytes *all = bytes_new(1000000);
    g_autofree char *text = NULL;
    size_t at = 0;
    Effects fx;

    for (size_t i = 0; i < all->size; i++) {
        all->data[i] = (uint8_t)(1 + i % 251);
    }
    effects_init(&fx);
    for (size_t i = 0; at < all->size; i++) {
        Slice part =
            slice_sub(slice_bytes(all), at, i % 31 == 30 ? 20000 : i % 5 * 500);

        part.owner = i % 29 == 3 ? all : NULL;
        effects_write(&fx, "a", at, &part, 1);
        at += part.size;
    }
    submit(disk, &fx);
    text = content(disk, "a");
    ck_assert_uint_eq(strlen(text), all->size);
    ck_assert(memcmp(text, all->data, all->size) == 0);
    effects_clear(&fx);
    live_disk_close(disk);
    ck_assert_int_eq(all->ref_count, 1);
    bytes_unref(all);
}
END_TEST

static off_t
size_of(const char *file)
{
    g_autofree char *path = path_of(file);
    GStatBuf status;

    ck_assert_int_eq(g_stat(path, &status), 0);
    return status.st_size;
}

/* Appends records of 1,000 bytes, each with a SYNC. They end with 10 zeros. */
static void
append(LiveDisk *disk, const char *file, unsigned from, unsigned to)
{
    char record[1000] = "";
    Slice part = slice_of(record, sizeof record);
    Effects fx;

    memset(record, 'x', sizeof record - 10);
    effects_init(&fx);
    for (uint64_t i = from; i < to; i++) {
        effects_write(&fx, file, i * sizeof record, &part, 1);
        submit(disk, &fx);
        ck_assert_int_eq(sync_one(disk, 1, file), 0);
    }
    effects_clear(&fx);
}

START_TEST(test_padding)
{
    LiveDisk *disk = open_disk(_i);
    g_autofree char *text = NULL;

    append(disk, "other", 0, 5);
    ck_assert_int_eq(size_of("other"), 5000);
    append(disk, "padded-log", 0, 4);
    ck_assert_int_eq(size_of("padded-log"), 4000);
    append(disk, "padded-log", 4, 65);
    ck_assert_int_eq(size_of("padded-log"), 65536);
    append(disk, "padded-log", 65, 66);
    ck_assert_int_eq(size_of("padded-log"), 66000);
    append(disk, "padded-log", 66, 67);
    ck_assert_int_eq(size_of("padded-log"), 131072);
    text = content(disk, "padded-log");
    ck_assert_uint_eq(strlen(text), 990);
    live_disk_close(disk);
}
END_TEST

/* After a restart the claim still covers the last record, and not only zeros.
 */
START_TEST(test_claims_of_padded_files)
{
    g_autofree char *path = path_of("padded-log");
    bool cuts = _i >= 2;
    unsigned threads = 1 + (unsigned)_i % 2;
    LiveDisk *disk = open_disk((int)threads);
    g_autoptr(GError) error = NULL;
    int fd;

    append(disk, "padded-log", 0, 5);
    live_disk_close(disk);
    disk = open_disk((int)threads);
    g_free(content(disk, "padded-log"));
    ck_assert_int_eq(sync_one(disk, 1, "padded-log"), 0);
    live_disk_close(disk);
    live_disk_close(open_disk((int)threads));

    fd = open(path, O_WRONLY | O_CLOEXEC);
    ck_assert(cuts ? ftruncate(fd, 4999) == 0 : pwrite(fd, "", 1, 4500) == 1);
    close(fd);
    ck_assert_ptr_null(live_disk_open(directory, threads, &traits, false,
                                      notify, NULL, &error));
    ck_assert_ptr_nonnull(
        strstr(error->message, cuts ? "log was cut" : "log was changed"));
}
END_TEST

/* Appends a byte. Returns the result of its SYNC if this thread did that, or
 * else -1. */
static int
try_here(LiveDisk *disk, const char *file, uint64_t offset)
{
    g_autoptr(GArray) answers = NULL;
    Effects fx;

    g_usleep(2000); /* the disk's thread goes to sleep */
    effects_init(&fx);
    write_text(&fx, file, offset, "x");
    effects_sync(&fx, 1, &file, 1);
    live_disk_submit(disk, &fx.items[0]);
    live_disk_submit(disk, &fx.items[1]);
    effects_clear(&fx);
    live_disk_try_here(disk);
    answers = live_disk_take(disk);
    if (answers != NULL) {
        return g_array_index(answers, LiveDiskDone, 0).error;
    }
    live_disk_begin(disk);
    g_array_unref(await(disk, 1));
    return -1;
}

/* A SYNC of nothing counts as a fast one, unless the machine is very busy. */
START_TEST(test_sync_in_the_caller)
{
    LiveDisk *disk = open_disk(1);
    unsigned size = 0;
    Effects fx;

    do {
        ck_assert_uint_lt(size, 1000);
        sync_one(disk, 1, NULL);
        ck_assert_int_eq(try_here(disk, "other", size), -1);
        sync_one(disk, 1, NULL);
    } while (try_here(disk, "padded-log", size++) != 0);

    effects_init(&fx);
    g_atomic_int_set(&sync_held, 1);
    write_text(&fx, "padded-log", size++, "x");
    effects_sync(&fx, 1, (const char *[]){"padded-log"}, 1);
    for (int before = g_atomic_int_get(&sync_count);
         g_atomic_int_get(&sync_count) == before; g_usleep(1000)) {
        submit(disk, &fx);
    }
    g_usleep(2000);
    g_atomic_int_set(&sync_held, 0);
    g_array_unref(await(disk, 1));
    ck_assert_int_eq(try_here(disk, "padded-log", size++), -1);
    effects_clear(&fx);

    g_autofree char *text = content(disk, "padded-log");

    ck_assert_uint_eq(strspn(text, "x"), size);
    live_disk_close(disk);
}
END_TEST

START_TEST(test_slow_removal)
{
    LiveDisk *disk = open_disk(_i);
    int before = g_atomic_int_get(&close_count);
    Effects fx;

    effects_init(&fx);
    g_atomic_int_set(&close_held, 1);
    write_text(&fx, "old", 1000000, "end");
    effects_remove(&fx, "old");
    submit(disk, &fx);
    append(disk, "new", 0, 1);
    assert_content(disk, "old", "error 2");
    g_atomic_int_set(&close_held, 0);
    effects_clear(&fx);
    live_disk_close(disk);
    ck_assert_int_eq(g_atomic_int_get(&close_count) - before, 1);
}
END_TEST

/* Removals in a row share one fdatasync of the claims. Other claims stay. */
START_TEST(test_many_removals)
{
    static const char *const names[] = {"a", "b", "c", "d", "kept"};
    g_autofree char *path = path_of("kept");
    LiveDisk *disk = open_disk(_i);
    g_autoptr(GError) error = NULL;
    Effects fx;
    int before;

    effects_init(&fx);
    for (unsigned i = 0; i < G_N_ELEMENTS(names); i++) {
        append(disk, names[i], 0, 1);
    }
    for (unsigned i = 0; i < 4; i++) {
        effects_remove(&fx, names[i]);
    }
    write_text(&fx, "kept", 1000, "more");
    before = g_atomic_int_get(&sync_count);
    submit(disk, &fx);
    assert_content(disk, "d", "error 2");
    ck_assert_int_eq(g_atomic_int_get(&sync_count) - before, 1);
    effects_clear(&fx);
    live_disk_close(disk);
    live_disk_close(open_disk(_i));

    ck_assert_int_eq(g_unlink(path), 0);
    ck_assert_ptr_null(
        live_disk_open(directory, 1, &traits, false, notify, NULL, &error));
    ck_assert_ptr_nonnull(strstr(error->message, "kept was removed"));
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("live_appends");
    TCase *cases = tcase_create("live_appends");
    SRunner *runner;
    int failed;

    tcase_add_checked_fixture(cases, set_up, tear_down);
    tcase_set_timeout(cases, 60);
    tcase_add_loop_test(cases, test_joined_writes, 1, 3);
    tcase_add_loop_test(cases, test_joined_parts, 1, 3);
    tcase_add_loop_test(cases, test_padding, 1, 3);
    tcase_add_loop_test(cases, test_claims_of_padded_files, 0, 4);
    tcase_add_test(cases, test_sync_in_the_caller);
    tcase_add_loop_test(cases, test_slow_removal, 1, 3);
    tcase_add_loop_test(cases, test_many_removals, 1, 3);
    suite_add_tcase(suite, cases);
    runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
