/* SPDX-License-Identifier: Apache-2.0 */
/* The list DURABLE of a live node's files and the count of its starts: damage
 * of these files, those of earlier versions, and starts that ended early. */
#include <check.h>
#include <fcntl.h>
#include <glib/gstdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "nodes/hash.h"
#include "nodes/live/disk/live_disk.h"

static char *directory;

static char *
path_of(const char *file)
{
    return g_build_filename(directory, file, NULL);
}

static void
set_up(void)
{
    directory = g_dir_make_tmp("seedbed-claims-XXXXXX", NULL);
    ck_assert_ptr_nonnull(directory);
}

static void
tear_down(void)
{
    GDir *entries = g_dir_open(directory, 0, NULL);

    for (const char *name; (name = g_dir_read_name(entries)) != NULL;) {
        g_autofree char *path = path_of(name);

        g_unlink(path);
    }
    g_dir_close(entries);
    ck_assert_int_eq(g_rmdir(directory), 0);
    g_free(directory);
}

static void
notify(void *user)
{
    (void)user;
}

/* Starts and stops. Fails unless the error contains @want; NULL: none. */
static void
try_open(const char *want)
{
    g_autoptr(GError) error = NULL;
    LiveDisk *disk =
        live_disk_open(directory, 1, NULL, false, notify, NULL, &error);
    const char *got = error == NULL ? "no error" : error->message;

    ck_assert_msg(want == NULL ? disk != NULL : strstr(got, want) != NULL,
                  "expected %s, found %s", want == NULL ? "no error" : want,
                  got);
    live_disk_close(disk);
}

/* A start that makes @count files durable: f0, f1, ... */
static void
make_files(unsigned count)
{
    LiveDisk *disk =
        live_disk_open(directory, 1, NULL, false, notify, NULL, NULL);
    Slice part = slice_text("text");
    Effects fx;

    ck_assert_ptr_nonnull(disk);
    ck_assert(live_disk_count_first(disk, NULL));
    effects_init(&fx);
    for (unsigned i = 0; i < count; i++) {
        char name[FILE_NAME_MAX + 1];
        const char *names = name;

        g_snprintf(name, sizeof name, "f%u", i);
        effects_write(&fx, name, 0, &part, 1);
        effects_sync(&fx, i + 1, &names, 1);
        live_disk_submit(disk, &fx.items[0]);
        live_disk_submit(disk, &fx.items[1]);
        effects_reset(&fx);
    }
    live_disk_begin(disk);
    effects_clear(&fx);
    for (unsigned done = 0, tries = 0; done < count; tries++) {
        g_autoptr(GArray) answers = live_disk_take(disk);

        ck_assert_uint_lt(tries, 120000);
        done += answers == NULL ? 0 : answers->len;
        g_usleep(500);
    }
    live_disk_close(disk);
}

START_TEST(test_flipped_bits)
{
    static const struct {
        const char *file, *error;
        gsize step;
    } rows[] = {
        {"DURABLE", "the list DURABLE was damaged", 37},
        {"INCARNATION", "INCARNATION was damaged", 1},
    };
    g_autofree char *path = path_of(rows[_i].file);
    g_autofree char *text = NULL;
    gsize size;
    int fd;

    make_files(3);
    ck_assert(g_file_get_contents(path, &text, &size, NULL));
    g_strchomp(text); /* a line end does not matter */
    size = strlen(text);
    ck_assert_uint_gt(size, 40);
    fd = open(path, O_WRONLY | O_CLOEXEC);
    for (gsize bit = 0; bit < 8 * size; bit += rows[_i].step) {
        char flipped = (char)(text[bit / 8] ^ (1 << bit % 8));

        ck_assert_int_eq(pwrite(fd, &flipped, 1, (off_t)(bit / 8)), 1);
        try_open(rows[_i].error);
        ck_assert_int_eq(pwrite(fd, &text[bit / 8], 1, (off_t)(bit / 8)), 1);
    }
    close(fd);
    try_open(NULL);
}
END_TEST

/* The number has no checksum in folders of earlier versions. They can still
 * read a new one: they take the first 31 bytes, and ignore blanks. But a number
 * that does not fit the list must not switch its claims off. */
START_TEST(test_count)
{
    static const char *const wrong[] = {"9\n", "9", "", "0\n", "x\n"};
    g_autofree char *count = path_of("INCARNATION");
    g_autofree char *claims = path_of("DURABLE");
    g_autofree char *text = NULL;

    make_files(2);
    ck_assert(g_file_set_contents(count, "1\n", -1, NULL));
    try_open(NULL);
    ck_assert(g_file_get_contents(count, &text, NULL, NULL));
    ck_assert_uint_gt(strlen(text), 31);
    text[31] = '\0';
    ck_assert_str_eq(g_strchomp(text), "2");
    for (unsigned i = 0; i < G_N_ELEMENTS(wrong); i++) {
        ck_assert(g_file_set_contents(count, wrong[i], -1, NULL));
        try_open(i < 2 ? "INCARNATION was changed" : "INCARNATION was damaged");
    }
    /* An earlier version has used the folder, and the user says so. */
    ck_assert(g_file_set_contents(count, "9\n", -1, NULL));
    ck_assert_int_eq(g_unlink(claims), 0);
    try_open(NULL);
}
END_TEST

START_TEST(test_cut)
{
    static const off_t sizes[] = {4096, 4095, 1000, 128, 127, 1, 0};
    g_autofree char *path = path_of("DURABLE");
    g_autofree char *last = path_of("f39");
    g_autofree char *text = NULL;
    gsize size;

    make_files(40);
    ck_assert(g_file_get_contents(path, &text, &size, NULL));
    ck_assert_uint_gt(size, 4096);
    for (unsigned i = 0; i < G_N_ELEMENTS(sizes); i++) {
        ck_assert_int_eq(truncate(path, sizes[i]), 0);
        try_open("the list DURABLE was cut");
    }
    ck_assert(g_file_set_contents(path, text, (gssize)size, NULL));
    try_open(NULL);
    ck_assert_int_eq(g_unlink(last), 0);
    try_open("f39 was removed");
}
END_TEST

/* Power was lost while the list grew: the new lines are there, and were never
 * written. */
START_TEST(test_unwritten_lines)
{
    g_autofree char *path = path_of("DURABLE");
    g_autofree char *file = path_of("f2");

    make_files(3);
    ck_assert_int_eq(truncate(path, 8192), 0);
    try_open(NULL);
    ck_assert_int_eq(g_unlink(file), 0);
    try_open("f2 was removed");
}
END_TEST

/* The new list was there, but the start was not counted any more. */
START_TEST(test_between)
{
    g_autofree char *count = path_of("INCARNATION");
    g_autofree char *file = path_of("f1");

    make_files(2);
    try_open(NULL);
    ck_assert(g_file_set_contents(count, "1\n", -1, NULL));
    ck_assert_int_eq(g_unlink(file), 0);
    try_open("f1 was removed");
}
END_TEST

/* A list without checksums and number of lines, with a free line and one that
 * was never written. */
START_TEST(test_earlier_list)
{
    g_autofree char *path = path_of("DURABLE");
    g_autofree char *count = path_of("INCARNATION");
    g_autofree char *file = path_of("log");
    g_autofree char *text =
        g_strdup_printf("%-31s %20u %016x%58s\n%-31s %20u %016x%58s\n"
                        "%128s%-31s %20u %016llx%58s\n",
                        "INCARNATION", 7, 0, "", "", 0, 0, "", "", "log", 4,
                        (unsigned long long)hash_bytes("text", 4, 4), "");

    ck_assert_uint_eq(strlen(text), 4 * 128);
    memset(text + 2 * 128, 0, 128);
    ck_assert(g_file_set_contents(count, "7\n", -1, NULL));
    ck_assert(g_file_set_contents(file, "text", -1, NULL));
    ck_assert(g_file_set_contents(path, text, 4 * 128, NULL));
    try_open(NULL);
    ck_assert(g_file_set_contents(count, "7\n", -1, NULL));
    ck_assert(g_file_set_contents(path, text, 4 * 128, NULL));
    ck_assert_int_eq(g_unlink(file), 0);
    try_open("log was removed");
    text[3 * 128] = 'L'; /* cannot be the name of a file */
    ck_assert(g_file_set_contents(path, text, 4 * 128, NULL));
    try_open("the list DURABLE was damaged");
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("live_claims");
    TCase *cases = tcase_create("live_claims");

    tcase_add_checked_fixture(cases, set_up, tear_down);
    tcase_add_loop_test(cases, test_flipped_bits, 0, 2);
    tcase_add_test(cases, test_count);
    tcase_add_test(cases, test_cut);
    tcase_add_test(cases, test_unwritten_lines);
    tcase_add_test(cases, test_between);
    tcase_add_test(cases, test_earlier_list);
    suite_add_tcase(suite, cases);

    SRunner *runner = srunner_create(suite);

    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
