/* SPDX-License-Identifier: Apache-2.0 */
/* Images are packed as the cache has them. Their digests cannot be checked in
 * that form, so they never enter the cache of another machine. */
#include "sim/run/run_archive.h"

#include <archive_entry.h>
#include <errno.h>
#include <gio/gio.h>

#include "sim/run/capsule.h"
#include "sim/run/run_host_files.h"
#include "sim/scenario/scenario_command.h"
#include "sim/util/build_id.h"
#include "sim/util/git_ignore.h"
#include "sim/util/libarchive.h"
#include "sim/util/own_files.h"
#include "sim/util/untar.h"
#include "sim/util/whole_dir.h"
#include "sim/util/whole_file.h"

#define IMAGES "packed-images"
#define INPUTS "/(" HOST_FILES_FOLDER "|" IMAGES ")/|(yaml|source.json)$"

typedef struct Packing {
    struct archive *tar;
    mode_t mode;
    bool no_secrets, *has_history;
    GHashTable *names; /* of the entries so far; images share layers */
    GError **error;
} Packing;

static bool
fail(Packing *self, const char *path)
{
    g_set_error(self->error, G_FILE_ERROR, G_FILE_ERROR_FAILED,
                "cannot pack %s: %s", path, g_strerror(errno));
    return false;
}

/* Adds @path and all below it to the archive's folder @above. */
static bool
add(Packing *self, const char *path, const char *above)
{
    char *name = g_build_filename(above, strrchr(path, '/') + 1, NULL);
    g_autofree char *target = g_file_read_link(path, NULL);
    g_autoptr(GMappedFile) file = NULL;
    g_autoptr(GDir) entries = NULL;
    g_autoptr(GBytes) bytes = NULL;
    const char *last = strrchr(name, '/') ?: "/";
    bool is_output =
        (capsule_made(last + 1) || g_str_equal(last, "/messages.txt")) &&
        !g_regex_match_simple(INPUTS, name, G_REGEX_RAW, 0);
    struct archive_entry *entry;
    struct stat status;
    bool good;

    /* Traces and captures compress or split secrets. A replay makes them. */
    if (!g_hash_table_add(self->names, name) ||
        (self->no_secrets && is_output &&
         (strstr(last, "/trace.") || strstr(last, "/capture.")))) {
        return true;
    }
    if (lstat(path, &status) != 0 ||
        (S_ISDIR(status.st_mode) && !(entries = g_dir_open(path, 0, NULL))) ||
        (S_ISREG(status.st_mode) &&
         !(file = g_mapped_file_new(path, FALSE, NULL)))) {
        return fail(self, path);
    }
    if ((status.st_mode & S_IROTH) == 0) {
        self->mode = 0600;
    }
    *self->has_history |= g_pattern_match_simple("*/objects/?\?/*", name) ||
                          g_pattern_match_simple("*/objects/pack/*.pack", name);
    if (file != NULL) {
        bytes = run_secrets_take(g_mapped_file_get_bytes(file),
                                 self->no_secrets, is_output);
        status.st_size = (off_t)g_bytes_get_size(bytes);
    }
    entry = LIBARCHIVE(entry_new)();
    LIBARCHIVE(entry_copy_stat)(entry, &status);
    LIBARCHIVE(entry_copy_pathname)(entry, name);
    LIBARCHIVE(entry_copy_symlink)(entry, target);
    good = (LIBARCHIVE(write_header)(self->tar, entry) >= ARCHIVE_WARN);
    for (ssize_t at = 0, count = 0; good && file && at < status.st_size;
         at += count) {
        count = LIBARCHIVE(write_data)(
            self->tar, (const char *)g_bytes_get_data(bytes, NULL) + at,
            (size_t)(status.st_size - at));
        good = count > 0;
    }
    good = good || fail(self, path);
    LIBARCHIVE(entry_free)(entry);
    for (const char *one;
         good && entries && (one = g_dir_read_name(entries));) {
        g_autofree char *inner = g_build_filename(path, one, NULL);

        good = (*above == '\0' && (g_str_equal(one, IMAGES) ||
                                   g_str_equal(one, HOST_FILES_CACHES))) ||
               g_str_equal(one, CAPSULE_SCRIPTS) ||
               g_str_equal(one, OWN_FILES_RECORD) || add(self, inner, name);
    }
    return good;
}

static bool
add_image(Packing *self, const char *reference, const char *top)
{
    const Image *image = scenario_images->get(reference, self->error);
    g_auto(GStrv) layers =
        image != NULL ? scenario_images->layers(image) : NULL;
    g_autofree char *place = g_build_filename(top, IMAGES, NULL);
    g_autofree char *below = g_build_filename(place, "layers", NULL);
    bool good = image != NULL && add(self, image->folder, place);

    for (char **layer = layers; good && *layer != NULL; layer++) {
        good = add(self, *layer, below);
    }
    return good;
}

static bool
add_images(Packing *self, const RunFolder *folder, const char *top)
{
    Scenario *scenario = run_folder_scenario(folder, self->error);
    const ScenarioCommand *one;
    bool good = scenario != NULL;

    for (unsigned i = 0; good && (one = scenario_command_at(scenario, i));
         i++) {
        good = one->image == NULL || add_image(self, one->image, top);
        for (char **at = one->images; good && at != NULL && *at != NULL; at++) {
            good = add_image(self, strchr(*at, '\n') + 1, top);
        }
    }
    scenario_free(scenario);
    return good;
}

bool
run_archive_write(const RunFolder *folder, bool images, bool no_secrets,
                  const char *path, bool *has_history, GError **error)
{
    g_autofree char *real = realpath(folder->path, NULL);
    g_autoptr(GHashTable) names =
        g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    mode_t usual = umask(077); /* until all files are known to be public */
    WholeFile *file =
        libarchive_load(error) ? whole_file_new(path, error) : NULL;
    Packing self = {NULL, 0666 & ~usual, no_secrets, has_history, names, error};
    struct stat status;
    bool good;
    int fd;

    umask(usual);
    if (file == NULL) {
        return false;
    }
    g_assert(real != NULL);
    fd = fileno(whole_file_stream(file));
    self.tar = LIBARCHIVE(write_new)();
    LIBARCHIVE(write_set_format_gnutar)(self.tar);
    LIBARCHIVE(write_add_filter_gzip)(self.tar);
    /* Without the time, an unchanged folder gives the same bytes again. */
    LIBARCHIVE(write_set_options)(self.tar, "compression-level=3,!timestamp");
    LIBARCHIVE(write_open_fd)(self.tar, fd);
    good = add(&self, real, "") &&
           (!images || add_images(&self, folder, strrchr(real, '/') + 1)) &&
           (LIBARCHIVE(write_close)(self.tar) == 0 || fail(&self, real));
    LIBARCHIVE(write_free)(self.tar);
    if (fstat(fd, &status) == 0 && S_ISREG(status.st_mode)) {
        (void)fchmod(fd, self.mode); /* a device keeps its mode */
    }
    if (!good) {
        whole_file_free(file);
    }
    return good && whole_file_finish(file, error);
}

/* Unlike libarchive, GLib compares the checksum of gzip. */
static bool
unpack(GMappedFile *file, const char *target, GError **error)
{
    g_autoptr(GBytes) bytes = g_mapped_file_get_bytes(file);
    g_autoptr(GInputStream) packed =
        g_memory_input_stream_new_from_bytes(bytes);
    g_autoptr(GZlibDecompressor) gzip =
        g_zlib_decompressor_new(G_ZLIB_COMPRESSOR_FORMAT_GZIP);
    g_autoptr(GInputStream) plain =
        g_converter_input_stream_new(packed, G_CONVERTER(gzip));
    g_autoptr(Untar) untar = untar_new(target, error);
    char block[1 << 16];
    gssize size = 1;

    while (untar != NULL &&
           (size = g_input_stream_read(plain, block, sizeof block, NULL,
                                       NULL)) > 0 &&
           untar_add(untar, block, (size_t)size, error)) {
    }
    if (size < 0) {
        g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_INVAL,
                    "found a damaged archive or another file, expected a run "
                    "folder or an archive of `seedbed pack`");
    }
    return size == 0;
}

char *
run_archive_open(const char *path, GError **error)
{
    g_autofree char *place =
        g_strdup_printf("out/unpacked/%08x", (unsigned)build_id_file(path));
    g_autoptr(GDir) entries = g_dir_open(place, 0, NULL);
    const char *name = NULL;

    if (entries == NULL) {
        g_autoptr(GMappedFile) file = g_mapped_file_new(path, FALSE, error);
        WholeDir *dir = file ? whole_dir_new(place, "run.json", error) : NULL;

        if (dir == NULL || !unpack(file, whole_dir_path(dir), error)) {
            whole_dir_free(dir);
        } else if (whole_dir_finish(dir, error)) {
            git_ignore_folder(place);
            entries = g_dir_open(place, 0, error);
        }
    }
    /* `seedbed pack` may have put an archive beside the folder. */
    while (entries != NULL && (name = g_dir_read_name(entries)) != NULL &&
           (strstr(name, RUN_ARCHIVE_SUFFIX) != NULL ||
            g_str_equal(name, GIT_IGNORE_FILE))) {
    }
    return entries ? g_build_filename(place, name, NULL) : NULL;
}

void
run_archive_use_images(const char *path)
{
    g_autofree char *folder = g_canonicalize_filename(path, NULL);
    struct stat status;

    for (; scenario_images != NULL && *folder != '\0';
         *strrchr(folder, '/') = '\0') {
        g_autofree char *images = g_build_filename(folder, IMAGES, NULL);

        /* Anybody could have put it into a folder such as /tmp. */
        if (stat(folder, &status) == 0 && (status.st_mode & S_ISVTX) == 0 &&
            g_file_test(images, G_FILE_TEST_IS_DIR)) {
            scenario_images->borrow(images);
        }
    }
}
