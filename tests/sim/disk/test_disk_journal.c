/* SPDX-License-Identifier: Apache-2.0 */
/* What the disks of Linux programs promise, and what they don't. Each story
 * ends with a power loss and is told with many seeds. All outcomes that are
 * allowed must occur, and no others. */
#include "sim/disk/disk.h"
#include "sim/disk/disk_names.h"

#include <check.h>
#include <errno.h>
#include <glib.h>
#include <stdlib.h>
#include <string.h>

#define SEEDS 4000u
#define LOG   DISK_NAMES_LOG

typedef void Story(Disk *disk);

static void
put(Disk *disk, const char *file, uint64_t offset, const char *text)
{
    Slice part = slice_text(text);

    disk_write(disk, file, offset, &part, 1);
}

static void
fill(Disk *disk, const char *file, uint64_t offset, char byte, size_t size)
{
    g_autofree char *text = g_strnfill(size, byte);

    put(disk, file, offset, text);
}

/* Syncs @file, and @log unless it is NULL. */
static int
sync_with(Disk *disk, const char *file, const char *log)
{
    Slice names[] = {slice_text(file), slice_text(log != NULL ? log : "")};
    bool durable;

    disk_sync(disk, 0, 1, names, log != NULL ? 2 : 1);
    return disk_sync_done(disk, 1, &durable);
}

/* Returns a disk with two empty files, and two empty logs. */
static Disk *
new_disk(DiskModel model, uint64_t seed)
{
    Disk *disk = disk_new(&(DiskConfig){.size = 1, .model = model}, seed);

    put(disk, DISK_NAMES_PATH, 1, "/home/node/wal/first");
    put(disk, DISK_NAMES_PATH, 2, "/var/second");
    disk_truncate(disk, LOG, 0);
    disk_truncate(disk, LOG ".2", 0);
    put(disk, DISK_NAMES_INSTALLED, 0, "");
    return disk;
}

/* Appends the durable content of @file: "a3" for aaa, a dot for zero, and a
 * minus if it is missing. */
static void
describe(const Disk *disk, const char *file, GString *out)
{
    uint8_t bytes[16384];
    uint64_t size;

    if (!disk_durable_size(disk, file, &size)) {
        g_string_append_c(out, '-');
        return;
    }
    ck_assert(size <= sizeof bytes);
    ck_assert(disk_durable_read(disk, file, 0, size, bytes));
    for (uint64_t at = 0, end = 0; at < size; at = end) {
        while (end < size && bytes[end] == bytes[at]) {
            end++;
        }
        g_string_append_c(out, bytes[at] != 0 ? (char)bytes[at] : '.');
        if (end - at > 1) {
            g_string_append_printf(out, "%u", (unsigned)(end - at));
        }
    }
}

/* @outcomes are those of the two @files, as "first/second", with blanks. */
static void
check_outcomes(DiskModel model, Story *story, const char *first,
               const char *second, const char *outcomes)
{
    g_auto(GStrv) allowed = g_strsplit(outcomes, " ", 0);
    g_autoptr(GString) outcome = g_string_new(NULL);
    uint64_t seen = 0;

    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        Disk *disk = new_disk(model, seed);
        unsigned i = 0;

        story(disk);
        disk_crash(disk, NULL);
        g_string_truncate(outcome, 0);
        describe(disk, first, outcome);
        g_string_append_c(outcome, '/');
        describe(disk, second, outcome);
        disk_free(disk);
        while (allowed[i] != NULL && strcmp(allowed[i], outcome->str) != 0) {
            i++;
        }
        ck_assert_msg(allowed[i] != NULL, "found %s, expected one of %s",
                      outcome->str, outcomes);
        seen |= UINT64_C(1) << i;
    }
    for (unsigned i = 0; allowed[i] != NULL; i++) {
        ck_assert_msg(seen >> i & 1, "%s never occurs", allowed[i]);
    }
}

static void
append(Disk *disk)
{
    put(disk, "1", 0, "a");
    fill(disk, "1", 1, 'b', 9000);
    put(disk, "1", 9001, "c");
}

static void
append_pages(Disk *disk)
{
    fill(disk, "1", 0, 'a', 4096);
    fill(disk, "1", 4096, 'b', 9000);
}

static void
overwrite_sectors(Disk *disk)
{
    fill(disk, "1", 0, 'a', 1024);
    sync_with(disk, "1", LOG);
    fill(disk, "1", 0, 'b', 1024);
}

static void
write_within_sector(Disk *disk)
{
    disk_truncate(disk, "1", 3);
    sync_with(disk, "1", LOG);
    put(disk, "1", 0, "a");
    put(disk, "1", 1, "b");
    put(disk, "1", 2, "c");
}

START_TEST(data_in_both_models)
{
    check_outcomes((DiskModel)_i, append_pages, "1", "2",
                   "/ a4096/ a4096b4096/ a4096b8192/ a4096b9000/");
    check_outcomes((DiskModel)_i, overwrite_sectors, "1", "2",
                   "a1024/ b512a512/ a512b512/ b1024/");
    check_outcomes((DiskModel)_i, write_within_sector, "1", "2",
                   ".3/ a.2/ ab./ abc/");
}
END_TEST

static void
log_twice(Disk *disk)
{
    fill(disk, LOG, 0, 'r', 5000);
    put(disk, LOG, 0, "s");
}

static void
log_then_append(Disk *disk)
{
    put(disk, LOG, 0, "r");
    put(disk, "1", 0, "a");
}

static void
append_then_log(Disk *disk)
{
    put(disk, "1", 0, "a");
    put(disk, LOG, 0, "r");
}

static void
order_then_log(Disk *disk)
{
    put(disk, "1", 0, "a");
    put(disk, "1", 0, "");
    put(disk, LOG, 0, "r");
}

static void
log_then_remove(Disk *disk)
{
    put(disk, "1", 0, "a");
    sync_with(disk, "1", LOG);
    put(disk, LOG, 0, "r");
    disk_remove(disk, "1");
    sync_with(disk, "2", NULL);
}

static void
replace_by_truncate(Disk *disk)
{
    put(disk, "1", 0, "a");
    sync_with(disk, "1", LOG);
    disk_truncate(disk, "1", 0);
    put(disk, "1", 0, "bb");
}

START_TEST(ext4_keeps_the_order_of_its_journal)
{
    check_outcomes(DISK_MODEL_EXT4, append, "1", "2",
                   "/ a/ ab4095/ ab8191/ ab9000/ ab9000c/");
    check_outcomes(DISK_MODEL_EXT4, log_twice, "1", LOG, "/ /r5000 /r5000s");
    check_outcomes(DISK_MODEL_EXT4, log_then_append, "1", LOG, "/ /r a/r");
    check_outcomes(DISK_MODEL_EXT4, append_then_log, "1", LOG, "/ a/ /r a/r");
    check_outcomes(DISK_MODEL_EXT4, order_then_log, "1", LOG, "/ a/ a/r");
    check_outcomes(DISK_MODEL_EXT4, log_then_remove, "1", LOG, "a/ a/r -/r");
    check_outcomes(DISK_MODEL_EXT4, replace_by_truncate, "1", LOG, "a/ / b2/");
}
END_TEST

static void
commit_for_another(Disk *disk)
{
    disk_truncate(disk, "1", 2);
    put(disk, "1", 0, "a");
    put(disk, LOG, 2, "r");
    sync_with(disk, "2", LOG);
}

static void
sync_all(Disk *disk)
{
    append_then_log(disk);
    sync_with(disk, DISK_NAMES_ALL, NULL);
}

static void
kill_and_start(Disk *disk)
{
    append_then_log(disk);
    disk_kill(disk);
    disk_reopen(disk);
}

START_TEST(syncs_and_kills)
{
    check_outcomes(DISK_MODEL_EXT4, commit_for_another, "1", LOG, ".2/r a./r");
    check_outcomes(DISK_MODEL_EXT4, sync_all, "1", LOG, "a/r");
    check_outcomes(DISK_MODEL_STRICT, sync_all, "1", LOG, "a/r");
    check_outcomes(DISK_MODEL_EXT4, kill_and_start, "1", LOG, "/ a/ /r a/r");
}
END_TEST

static SimTime waited;

static void
write_and_wait(Disk *disk)
{
    disk_age(disk, 100 * SIM_S);
    append_then_log(disk);
    disk_age(disk, 100 * SIM_S + waited);
}

START_TEST(ext4_writes_back_after_some_time)
{
    waited = 5 * SIM_S;
    check_outcomes(DISK_MODEL_EXT4, write_and_wait, "1", LOG, "/ a/ /r a/r");
    waited = 6 * SIM_S;
    check_outcomes(DISK_MODEL_EXT4, write_and_wait, "1", LOG, "/r a/r");
    waited = 35 * SIM_S;
    check_outcomes(DISK_MODEL_EXT4, write_and_wait, "1", LOG, "/r a/r");
    waited = 36 * SIM_S;
    check_outcomes(DISK_MODEL_EXT4, write_and_wait, "1", LOG, "a/r");
    waited = 1000 * SIM_S;
    check_outcomes(DISK_MODEL_EXT4, write_and_wait, "1", LOG, "a/r");
    check_outcomes(DISK_MODEL_STRICT, write_and_wait, "1", LOG, "/ a/ /r a/r");
}
END_TEST

static void
two_folders(Disk *disk)
{
    put(disk, LOG, 0, "r");
    put(disk, LOG ".2", 0, "s");
    sync_with(disk, LOG ".2", NULL);
}

START_TEST(strict_keeps_no_order)
{
    check_outcomes(DISK_MODEL_STRICT, two_folders, LOG, LOG ".2", "/s r/s");
    check_outcomes(DISK_MODEL_STRICT, log_twice, "1", LOG, "/ /r5000 /r5000s");
    check_outcomes(DISK_MODEL_STRICT, log_then_append, "1", LOG, "/ a/ /r a/r");
    check_outcomes(DISK_MODEL_STRICT, log_then_remove, "1", LOG, "a/ a/r");
}
END_TEST

static void
fail_and_retry(Disk *disk)
{
    Slice name = slice_text("1");
    bool durable;

    put(disk, "1", 0, "aa");
    sync_with(disk, "1", LOG);
    put(disk, "1", 1, "bb");
    disk_set_eio(disk, "");
    ck_assert_int_eq(sync_with(disk, "2", NULL), 0); /* it is clean */
    disk_sync(disk, 0, 1, &name, 1);
    put(disk, "1", 3, "c");
    ck_assert_int_eq(disk_sync_done(disk, 1, &durable), EIO);
    disk_set_eio(disk, NULL);
    ck_assert_int_eq(sync_with(disk, "1", LOG), 0);
}

START_TEST(failed_sync_drops_its_writes)
{
    check_outcomes((DiskModel)_i, fail_and_retry, "1", "2", "a2.c/");
}
END_TEST

/* Compares a sync of one page, after random changes, with a plain copy. */
START_TEST(sync_of_a_range_keeps_other_writes)
{
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        Disk *disk = new_disk((DiskModel)_i, seed);
        uint8_t copy[16384] = {0}, found[sizeof copy];
        Stream dice = {seed, 0};

        disk_truncate(disk, "1", seed % 2 * sizeof copy);
        sync_with(disk, "1", NULL);
        for (char byte = 'a'; byte != 'i'; byte++) {
            uint64_t at = stream_below(&dice, 10000);
            uint64_t size = stream_below(&dice, seed % 3 == 0 ? 6000 : 600);

            if (size % 4 == 0) {
                disk_truncate(disk, "1", at);
                memset(copy + at, 0, sizeof copy - at);
            } else {
                fill(disk, "1", at, byte, size);
                memset(copy + at, byte, size);
            }
        }
        disk_truncate(disk, "1", sizeof copy);
        sync_with(disk, "1", DISK_NAMES_PAGES "1-2");
        ck_assert(disk_durable_read(disk, "1", 0, sizeof found, found));
        ck_assert_mem_eq(found + 4096, copy + 4096, 4096);
        ck_assert(found[4095] == 0 && found[8192] == 0);
        sync_with(disk, "1", NULL);
        ck_assert(disk_durable_read(disk, "1", 0, sizeof found, found));
        ck_assert_mem_eq(found, copy, sizeof copy);
        disk_free(disk);
    }
}
END_TEST

START_TEST(faults_go_by_paths)
{
    static const struct {
        const char *prefix;
        bool hits;
    } cases[] = {
        {"", true},        {"wal/", true},  {"fir", true},
        {"/home/n", true}, {"/wal", false}, {"irst", false},
        {"1", false},      {LOG, false},    {"second", false},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        Disk *disk = new_disk(DISK_MODEL_EXT4, 1);

        sync_all(disk);
        ck_assert(disk_bit_flip(disk, cases[i].prefix, 1) == cases[i].hits);
        append_then_log(disk);
        disk_set_eio(disk, cases[i].prefix);
        ck_assert_int_eq(sync_with(disk, "1", LOG), cases[i].hits ? EIO : 0);
        disk_free(disk);
    }
}
END_TEST

START_TEST(lost_sync_is_noticed)
{
    unsigned lies = 0;

    for (uint64_t seed = 1; seed <= 100; seed++) {
        Disk *disk = new_disk(DISK_MODEL_EXT4, seed);
        DiskLoss loss;

        disk_set_lost_sync(disk, true);
        sync_all(disk);
        disk_age(disk, 100 * SIM_S);
        disk_crash(disk, &loss);
        ck_assert(loss.lied == (loss.bytes > 0 || loss.records > 0));
        lies += loss.lied;
        disk_free(disk);
    }
    ck_assert_uint_gt(lies, 0);
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("disk_journal");
    TCase *tcase = tcase_create("disk_journal");
    SRunner *runner;
    int failed;

    tcase_set_timeout(tcase, 120);
    tcase_add_loop_test(tcase, data_in_both_models, DISK_MODEL_EXT4,
                        DISK_MODEL_STRICT + 1);
    tcase_add_test(tcase, ext4_keeps_the_order_of_its_journal);
    tcase_add_test(tcase, syncs_and_kills);
    tcase_add_test(tcase, ext4_writes_back_after_some_time);
    tcase_add_test(tcase, strict_keeps_no_order);
    tcase_add_loop_test(tcase, failed_sync_drops_its_writes, DISK_MODEL_EXT4,
                        DISK_MODEL_STRICT + 1);
    tcase_add_loop_test(tcase, sync_of_a_range_keeps_other_writes,
                        DISK_MODEL_EXT4, DISK_MODEL_STRICT + 1);
    tcase_add_test(tcase, faults_go_by_paths);
    tcase_add_test(tcase, lost_sync_is_noticed);
    suite_add_tcase(suite, tcase);
    runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
