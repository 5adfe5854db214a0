/* SPDX-License-Identifier: Apache-2.0 */
/* A program is first asked what it knows the image by. The cache remembers the
 * digest for that answer, so an image is saved only once. */
#include "sim/image/image_engine.h"

#include <string.h>

#include "sim/image/image_cache.h"
#include "sim/util/file_cache.h"
#include "sim/util/whole_dir.h"

/* How the programs say that they lack an image, which needs no mention. */
#define LACKS "no such image|image not known|does not resolve"

/* In a command, NAME and FILE at the end of a word are replaced. */
static const struct {
    const char *inspect, *save;
} engines[] = {
    {"docker image inspect --format {{.Id}} NAME", "docker save -o FILE NAME"},
    {"podman image inspect --format {{.Id}} NAME", "podman save -o FILE NAME"},
    {"skopeo inspect --config --raw containers-storage:NAME",
     "skopeo copy --quiet containers-storage:NAME docker-archive:FILE"},
};

/* Returns the output, or NULL if the program is missing or fails. */
static char *
ask(const char *command, const char *name, const char *file, GString *answers)
{
    g_auto(GStrv) words = g_strsplit(command, " ", -1);
    g_autofree char *output = NULL, *errors = NULL;
    int status;

    for (char **word = words; *word != NULL; word++) {
        bool is_name = g_str_has_suffix(*word, "NAME");

        if (is_name || g_str_has_suffix(*word, "FILE")) {
            g_autofree char *old = *word;

            *word = g_strdup_printf("%.*s%s", (int)strlen(old) - 4, old,
                                    is_name ? name : file);
        }
    }
    if (!g_spawn_sync(NULL, words, NULL, G_SPAWN_SEARCH_PATH, NULL, NULL,
                      &output, &errors, &status, NULL)) {
        return NULL;
    }
    if (status != 0 && *errors != '\0' &&
        (file != NULL ||
         !g_regex_match_simple(LACKS, errors, G_REGEX_RAW | G_REGEX_CASELESS,
                               0))) {
        g_string_append_printf(answers, "; %s says: %.200s", words[0],
                               g_strdelimit(g_strstrip(errors), "\r\n", ' '));
    }
    return status == 0 ? g_steal_pointer(&output) : NULL;
}

/* The archive may be large, so it is written beside the cache's images. */
static Image *
save(const char *command, const char *name, GError **error)
{
    g_autofree char *place = image_cache_path("saved");
    WholeDir *dir = whole_dir_new(place, "image.tar", error);
    g_autoptr(GString) answer = g_string_new(NULL);
    g_autoptr(GPtrArray) manifests = NULL;
    g_autofree char *file = NULL, *output = NULL;
    Image *image = NULL;

    if (dir == NULL) {
        return NULL;
    }
    file = g_build_filename(whole_dir_path(dir), "image.tar", NULL);
    output = ask(command, name, file, answer);
    if (output == NULL) {
        g_set_error(error, IMAGE_ERROR, 0, "cannot save it%s", answer->str);
    } else if ((manifests = image_source_list(file, error)) != NULL) {
        const ImageManifest *manifest = image_source_choose(manifests, error);

        image =
            manifest != NULL ? image_cache_add(file, manifest, error) : NULL;
    }
    whole_dir_free(dir);
    return image;
}

Image *
image_engine_find(const char *name, const char *digest, GString *answers,
                  GError **error)
{
    g_assert(name[0] != '-');
    for (unsigned i = 0; i < G_N_ELEMENTS(engines); i++) {
        g_autofree char *key = ask(engines[i].inspect, name, NULL, answers);
        g_autofree char *known = NULL;
        Image *image;
        size_t size;

        if (key == NULL) {
            continue;
        }
        known = file_cache_load(key, &size);
        /* CI may restore only the images. Docker's id is often the digest. */
        known = known ?: g_strchomp(g_strdup(key));
        image = image_cache_load(known);
        if (image == NULL && (image = save(engines[i].save, name, error))) {
            file_cache_save(key, image->digest, strlen(image->digest) + 1);
        }
        if (image == NULL || digest == NULL ||
            strcmp(image->digest, digest) == 0) {
            return image;
        }
        image_cache_free(image);
    }
    return NULL;
}
