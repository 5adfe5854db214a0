/* SPDX-License-Identifier: Apache-2.0 */
/* Looks in this order: the cache if the digest is known, the path of the
 * reference, the folders of $SEEDBED_IMAGES, the engines. */
#include "sim/image/image.h"

#include <string.h>

#include "sim/image/certificate_date.h"
#include "sim/image/image_cache.h"
#include "sim/image/image_engine.h"
#include "sim/util/shell_word.h"

#define VARIABLE   "SEEDBED_IMAGES"
#define ADVICE_END "` and " VARIABLE "=images"

typedef struct Answer {
    Image *image;
    GError *error;
} Answer;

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

static void
set_missing(const char *name, const char *digest, const char *answers,
            GError **error)
{
    g_autoptr(GString) pull = shell_word_begin("docker");
    g_autoptr(GString) copy = shell_word_begin("skopeo");
    g_autofree char *from = g_strconcat("docker://", name, NULL);
    g_autofree char *to = g_strconcat("oci:images:", name, NULL);

    shell_word(g_string_append(pull, " pull"), name);
    if (digest != NULL) {
        g_string_append(g_string_prepend(pull, "; or try `"), "`");
        g_set_error(
            error, IMAGE_ERROR, IMAGE_ERROR_MISSING,
            "this machine lacks the image with this digest; get it "
            "with `docker save -o image.tar %s` where the run was made, "
            "and set " VARIABLE "=image.tar%s%s",
            digest, name[0] != '/' ? pull->str : "", answers);
        return;
    }
    shell_word(g_string_append(copy, " copy"), from);
    shell_word(copy, to);
    g_set_error(
        error, IMAGE_ERROR, IMAGE_ERROR_MISSING,
        "this machine lacks it; get it with `%s`, or with `%s" ADVICE_END "%s",
        pull->str, copy->str, answers);
}

const char *
image_obstacles(const GError *error)
{
    const char *end = strstr(error->message, ADVICE_END);

    g_assert(end != NULL);
    return end + strlen(ADVICE_END);
}

static Image *
find(const char *name, const char *digest, GError **error)
{
    g_auto(GStrv) folders = g_strsplit(g_getenv(VARIABLE) ?: "", ":", -1);
    g_autoptr(GString) answers = g_string_new(NULL);
    Image *image = image_cache_load(digest ?: name);

    if (image == NULL && name[0] == '/') {
        image = from_path(name, digest, error);
        if (digest != NULL) {
            g_clear_error(error);
        }
    }
    for (char **at = folders; *at && image == NULL && *error == NULL; at++) {
        g_autofree char *path = g_canonicalize_filename(*at, NULL);

        image = **at != '\0'
                    ? from_folder(path, digest ?: name, true, answers, error)
                    : NULL;
    }
    if (image == NULL && *error == NULL && name[0] != '/') {
        image = image_engine_find(name, digest, answers, error);
    }
    if (image == NULL && *error == NULL && digest != NULL) {
        g_autoptr(GString) again = g_string_new(NULL);

        image = image_engine_find(digest, digest, again, error);
    }
    if (image == NULL && *error == NULL) {
        set_missing(name, digest, answers->str, error);
    }
    return image;
}

char *
image_name(const char *reference)
{
    const char *end = g_strrstr(reference, " sha256:");

    return end != NULL ? g_strndup(reference, (size_t)(end - reference))
                       : g_strdup(reference);
}

static Answer *
answer_new(const char *reference)
{
    g_autofree char *name = image_name(reference);
    const char *rest = reference + strlen(name);
    Answer *answer = g_new0(Answer, 1);

    answer->image = find(name, *rest != '\0' ? rest + 1 : NULL, &answer->error);
    if (answer->image != NULL) {
        answer->image->certificate_date =
            certificate_date_of_image(answer->image->folder);
        answer->image->reference =
            g_strconcat(name, " ", answer->image->digest, NULL);
    } else {
        g_prefix_error(&answer->error, "%s: ", reference);
        g_strdelimit(answer->error->message, "\r\n\033", ' ');
    }
    return answer;
}

const Image *
image_get(const char *reference, GError **error)
{
    static GMutex lock;
    static GHashTable *answers;
    Answer *answer;

    g_mutex_lock(&lock);
    answers = answers ?: g_hash_table_new(g_str_hash, g_str_equal);
    if ((answer = g_hash_table_lookup(answers, reference)) == NULL) {
        answer = answer_new(reference);
        g_hash_table_insert(answers, g_strdup(reference), answer);
    }
    g_mutex_unlock(&lock);
    if (answer->image == NULL) {
        g_propagate_error(error, g_error_copy(answer->error));
    }
    return answer->image;
}
