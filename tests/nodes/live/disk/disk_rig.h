/* SPDX-License-Identifier: Apache-2.0 */
/* A live disk in a temporary folder, for tests that wrap fdatasync() and
 * fsync(). */
#ifndef SEEDBED_TESTS_DISK_RIG_H
#define SEEDBED_TESTS_DISK_RIG_H

#include <check.h>
#include <errno.h>
#include <glib/gstdio.h>
#include <string.h>

#include "nodes/live/disk/live_disk.h"

int __real_fdatasync(int fd);
int __wrap_fdatasync(int fd);
int __real_fsync(int fd);
int __wrap_fsync(int fd);

static gint sync_error; /* errno of the next fdatasync or fsync, once */
static gint sync_stays; /* sync_error is for all later ones */
static gint sync_count;
static gint sync_held; /* fdatasync waits while this is set */

static const NodeTraits traits = {.checked_files = "checked-",
                                  .scratch_files = "scratch-",
                                  .padded_files = "padded-",
                                  .padding = 65536};
static char *directory;
static char culprit[FILE_NAME_MAX + 1]; /* of the last SYNC; see LiveDiskDone */

static int
wrapped(int fd, int (*real)(int))
{
    int error = g_atomic_int_get(&sync_error);

    g_atomic_int_inc(&sync_count);
    while (g_atomic_int_get(&sync_held)) {
        g_usleep(500);
    }
    if (error != 0) {
        g_atomic_int_set(&sync_error,
                         g_atomic_int_get(&sync_stays) ? error : 0);
        errno = error;
        return -1;
    }
    return real(fd);
}

int
__wrap_fdatasync(int fd)
{
    return wrapped(fd, __real_fdatasync);
}

int
__wrap_fsync(int fd)
{
    return wrapped(fd, __real_fsync);
}

static void
set_up(void)
{
    directory = g_dir_make_tmp("seedbed-disk-XXXXXX", NULL);
    ck_assert_ptr_nonnull(directory);
}

static void
tear_down(void)
{
    GDir *entries = g_dir_open(directory, 0, NULL);

    for (const char *name; (name = g_dir_read_name(entries)) != NULL;) {
        g_autofree char *path = g_build_filename(directory, name, NULL);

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

static LiveDisk *
open_disk(int variant)
{
    GError *error = NULL;
    LiveDisk *disk = live_disk_open(directory, (unsigned)variant, &traits,
                                    false, notify, NULL, &error);

    ck_assert_msg(disk != NULL, "%s", error == NULL ? "" : error->message);
    ck_assert(live_disk_count_first(disk, NULL));
    return disk;
}

static void
submit(LiveDisk *disk, Effects *fx)
{
    for (unsigned i = 0; i < fx->count; i++) {
        live_disk_submit(disk, &fx->items[i]);
    }
    live_disk_begin(disk);
    effects_reset(fx);
}

/* The next @count answers. */
static GArray *
await(LiveDisk *disk, unsigned count)
{
    GArray *all = g_array_new(FALSE, FALSE, sizeof(LiveDiskDone));

    for (unsigned tries = 0; all->len < count && tries < 240000; tries++) {
        g_autoptr(GArray) some = live_disk_take(disk);

        if (some == NULL) {
            g_usleep(500);
        } else {
            g_array_append_vals(all, some->data, some->len);
        }
    }
    ck_assert_uint_eq(all->len, count);
    return all;
}

static void
write_text(Effects *fx, const char *file, uint64_t offset, const char *text)
{
    Slice part = slice_of(text, strlen(text));

    effects_write(fx, file, offset, &part, 1);
}

/* The answer to a READ of everything, as text. */
static char *
content(LiveDisk *disk, const char *file)
{
    Effects fx;
    char *text;

    effects_init(&fx);
    effects_read(&fx, 99, file, 0, 1u << 30);
    submit(disk, &fx);
    effects_clear(&fx);

    g_autoptr(GArray) answers = await(disk, 1);
    const LiveDiskDone *done = &g_array_index(answers, LiveDiskDone, 0);

    ck_assert_int_eq(done->kind, EFFECT_READ);
    ck_assert_uint_eq(done->token, 99);
    if (done->error != 0) {
        ck_assert_ptr_null(done->bytes);
        return g_strdup_printf("error %d", done->error);
    }
    text = g_strndup((const char *)done->bytes->data, done->bytes->size);
    bytes_unref(done->bytes);
    return text;
}

static void
assert_content(LiveDisk *disk, const char *file, const char *want)
{
    g_autofree char *text = content(disk, file);

    ck_assert_str_eq(text, want);
}

/* SYNC @token of @file, and its outcome. If that is an error, it is the file's
 * or the directory's. */
static int
sync_one(LiveDisk *disk, Token token, const char *file)
{
    Effects fx;

    effects_init(&fx);
    effects_sync(&fx, token, &file, file == NULL ? 0 : 1);
    submit(disk, &fx);
    effects_clear(&fx);

    g_autoptr(GArray) answers = await(disk, 1);
    const LiveDiskDone *done = &g_array_index(answers, LiveDiskDone, 0);

    ck_assert_int_eq(done->kind, EFFECT_SYNC);
    ck_assert_uint_eq(done->token, token);
    ck_assert(done->file[0] == '\0' ||
              (done->error != 0 && strcmp(done->file, file) == 0));
    g_strlcpy(culprit, done->file, sizeof culprit);
    return done->error;
}

static char *
path_of(const char *file)
{
    return g_build_filename(directory, file, NULL);
}

#endif
