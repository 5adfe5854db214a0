/* SPDX-License-Identifier: Apache-2.0 */
/* Looks in this order: the cache if the digest is known, the path of the
 * reference, the folders of $SEEDBED_IMAGES, the engines. */
#include "sim/linux/image/image.h"

#include <string.h>

#include "sim/linux/image/certificate_date.h"
#include "sim/linux/image/image_cache.h"
#include "sim/linux/image/image_engine.h"

#define VARIABLE "SEEDBED_IMAGES"
#define LACKS    "this machine lacks the image"

static GMutex lock;
static GHashTable *searches; /* by reference; all are over */
static GSList *expected;     /* interned references */

/* Returns @name as NAME:TAG, without the defaults that engines add. Of
 * NAME@DIGEST, returns the digest. */
static char *
short_name(const char *name)
{
    static const char *const defaults[] = {"docker.io/", "library/",
                                           "localhost/"};

    if (strchr(name, '@') != NULL) {
        return g_strdup(strchr(name, '@') + 1);
    }
    for (unsigned i = 0; i < G_N_ELEMENTS(defaults); i++) {
        name += g_str_has_prefix(name, defaults[i]) ? strlen(defaults[i]) : 0;
    }
    return g_strconcat(
        name, strchr(strrchr(name, '/') ?: name, ':') ? "" : ":latest", NULL);
}

static bool
is_same(const char *name, const char *other)
{
    g_autofree char *first = short_name(name), *second = short_name(other);

    return strcmp(first, second) == 0;
}

/* A layout often has only tags, and its folder has the rest of the name. An
 * archive may have no name but its own. */
static bool
has_name(const char *path, const ImageManifest *manifest, const char *name)
{
    g_autofree char *base = g_path_get_basename(path);
    g_auto(GStrv) stem =
        g_regex_split_simple("\\.(tar|tgz)\\b", base, G_REGEX_RAW, 0);
    bool found = strcmp(manifest->digest, name) == 0, named = false;

    for (char **own = manifest->names; *own != NULL; own++) {
        g_autofree char *tagged = g_strconcat(stem[0], ":", *own, NULL);

        found |= is_same(*own, name) || is_same(tagged, name);
        named |= **own != '\0' && !g_str_has_prefix(*own, "sha256:");
    }
    return found || (!named && is_same(stem[0], name));
}

/* Returns NULL without an error if @path lacks the image @name. If that is
 * NULL, any name will do. */
static Image *
from_source(const char *path, GPtrArray *manifests, const char *name,
            GError **error)
{
    g_autoptr(GPtrArray) named = g_ptr_array_new();
    const ImageManifest *chosen;

    for (unsigned i = 0; i < manifests->len; i++) {
        if (name == NULL || has_name(path, manifests->pdata[i], name)) {
            g_ptr_array_add(named, manifests->pdata[i]);
        }
    }
    chosen = named->len > 0 ? image_source_choose(named, error) : NULL;
    return chosen != NULL ? image_cache_add(path, chosen, error) : NULL;
}

static Image *
from_path(const char *reference, const char *digest, GError **error)
{
    g_autofree char *path = g_strdup(reference);
    g_autoptr(GPtrArray) manifests = NULL;
    const char *name = NULL;
    Image *image = NULL;

    for (char *colon; !g_file_test(path, G_FILE_TEST_EXISTS) &&
                      (colon = strrchr(path, ':')) != NULL;) {
        *colon = '\0';
        name = reference + (colon - path) + 1;
    }
    if ((manifests = image_source_list(path, error)) != NULL) {
        image = from_source(path, manifests, digest ?: name, error);
    }
    if (image == NULL && *error == NULL) {
        g_set_error(error, IMAGE_ERROR, 0, "%s has no image %s", path,
                    digest ?: name);
    }
    return image;
}

/* Looks in the source @path, or else in the sources in this folder. */
static Image *
from_folder(const char *path, const char *name, bool descend, GString *answers,
            GError **error)
{
    g_autoptr(GError) problem = NULL;
    g_autoptr(GPtrArray) manifests = image_source_list(path, &problem);
    g_autoptr(GDir) dir = descend ? g_dir_open(path, 0, NULL) : NULL;
    GSList *entries = NULL;
    Image *image = NULL;

    if (manifests != NULL) {
        return from_source(path, manifests, name, error);
    }
    if (problem->domain == G_FILE_ERROR ||
        (dir == NULL && (descend || strstr(strrchr(path, '/'), ".tar")))) {
        g_string_append_printf(answers, "; %s: %s", path, problem->message);
    }
    for (const char *entry; dir != NULL && (entry = g_dir_read_name(dir));) {
        entries = g_slist_insert_sorted(
            entries, g_build_filename(path, entry, NULL), (GCompareFunc)strcmp);
    }
    for (const GSList *at = entries; at && image == NULL && *error == NULL;
         at = at->next) {
        image = from_folder(at->data, name, false, answers, error);
    }
    g_slist_free_full(entries, g_free);
    return image;
}

static Image *
from_variable(const char *name, GString *answers, GError **error)
{
    g_auto(GStrv) folders = g_strsplit(g_getenv(VARIABLE) ?: "", ":", -1);
    Image *image = NULL;

    for (char **at = folders; *at && image == NULL && *error == NULL; at++) {
        g_autofree char *path = g_canonicalize_filename(*at, NULL);

        image =
            **at != '\0' ? from_folder(path, name, true, answers, error) : NULL;
    }
    return image;
}

const char *
image_obstacles(const GError *error)
{
    const char *end = strstr(error->message, LACKS);

    g_assert(end != NULL);
    return end + strlen(LACKS);
}

char *
image_name(const char *reference)
{
    const char *end = g_strrstr(reference, " sha256:");

    return end != NULL ? g_strndup(reference, (size_t)(end - reference))
                       : g_strdup(reference);
}

/* Looks everywhere but in the engines. @reference is interned. */
static ImageSearch *
begin(const char *reference)
{
    ImageSearch *self = g_new0(ImageSearch, 1);
    const char *name = self->name = image_name(reference);
    const char *rest = reference + strlen(name);
    const char *digest = self->digest = *rest != '\0' ? rest + 1 : NULL;

    self->obstacles = g_string_new(NULL);
    self->image = image_cache_load(digest ?: name);
    if (self->image == NULL && name[0] == '/') {
        self->image = from_path(name, digest, &self->error);
        if (digest != NULL) {
            g_clear_error(&self->error);
        }
    }
    self->image =
        self->image
            ?: from_variable(digest ?: name, self->obstacles, &self->error);
    g_hash_table_insert(searches, (char *)reference, self);
    return self;
}

static void
finish(ImageSearch *self)
{
    if (self->image != NULL) {
        self->image->certificate_date =
            certificate_date_of_image(self->image->folder);
        self->image->reference =
            g_strconcat(self->name, " ", self->image->digest, NULL);
        return;
    }
    if (self->error == NULL && self->closed) {
        g_set_error(&self->error, IMAGE_ERROR, IMAGE_ERROR_CLOSED,
                    "cannot use the container engine%s; check that it runs, "
                    "and that you may use it",
                    self->obstacles->str);
    } else if (self->error == NULL) {
        g_set_error(&self->error, IMAGE_ERROR, IMAGE_ERROR_MISSING, LACKS "%s",
                    self->obstacles->str);
    }
    g_prefix_error(&self->error, "%s%s%s: ", self->name,
                   self->digest ? " " : "", self->digest ?: "");
    g_strdelimit(self->error->message, "\r\n\033", ' ');
}

static ImageSearch *
find(const char *reference)
{
    g_autoptr(GPtrArray) all = g_ptr_array_new();
    ImageSearch *first = begin(g_intern_string(reference));

    g_ptr_array_add(all, first);
    /* `retest` reads the digests of an old run, but needs only the names. */
    for (const GSList *at = expected; at != NULL && !first->image;
         at = at->next) {
        if (!g_hash_table_contains(searches, at->data) &&
            (strstr(at->data, " sha256:") != NULL) == (first->digest != NULL)) {
            g_ptr_array_add(all, begin(at->data));
        }
    }
    image_engine_find(all);
    for (unsigned i = 0; i < all->len; i++) {
        finish(all->pdata[i]);
    }
    return first;
}

const Image *
image_get(const char *reference, GError **error)
{
    G_GNUC_UNUSED g_autoptr(GMutexLocker) locker = g_mutex_locker_new(&lock);
    const ImageSearch *search;

    searches = searches ?: g_hash_table_new(g_str_hash, g_str_equal);
    search = g_hash_table_lookup(searches, reference) ?: find(reference);
    g_assert((search->image == NULL) != (search->error == NULL));
    if (search->image == NULL) {
        g_propagate_error(error, g_error_copy(search->error));
    }
    return search->image;
}

void
image_expect(const char *reference)
{
    G_GNUC_UNUSED g_autoptr(GMutexLocker) locker = g_mutex_locker_new(&lock);

    reference = g_intern_string(reference);
    if (reference != NULL && g_slist_find(expected, reference) == NULL) {
        expected = g_slist_append(expected, (char *)reference);
    }
}

/* Returns NULL if none of @names is found. */
static const char *
newest_of(const char *const *names, bool in_engines)
{
    g_autoptr(GString) unused = g_string_new(NULL);
    const char *newest = NULL;
    int64_t latest = INT64_MIN;

    for (; *names != NULL; names++) {
        g_autoptr(GError) error = NULL;
        Image *image =
            in_engines ? NULL : from_variable(*names, unused, &error);
        g_autofree char *text = in_engines
                                    ? image_engine_created(*names)
                                    : g_strdup(image ? image->created : NULL);
        g_autoptr(GDateTime) date =
            g_date_time_new_from_iso8601(text ?: "", NULL);
        int64_t time;

        g_clear_pointer(&image, image_cache_free);
        time = date == NULL ? 0
                            : g_date_time_to_unix(date) * G_USEC_PER_SEC +
                                  g_date_time_get_microsecond(date);
        if ((text != NULL || error != NULL) && time > latest) {
            newest = *names;
            latest = time;
        }
    }
    return newest;
}

const char *
image_newest(const char *const *names)
{
    G_GNUC_UNUSED g_autoptr(GMutexLocker) locker = g_mutex_locker_new(&lock);
    static GData *chosen;

    if (g_datalist_get_data(&chosen, names[0]) == NULL) {
        const char *name = newest_of(names, false) ?: newest_of(names, true);

        g_datalist_set_data(&chosen, names[0], g_strdup(name ?: names[0]));
    }
    return g_datalist_get_data(&chosen, names[0]);
}
