/* SPDX-License-Identifier: Apache-2.0 */
/* The configuration names each layer by the digest of its tar archive. So the
 * digest of the configuration covers all bytes of the image. */
#include "sim/linux/image/image_cache.h"

#include <string.h>

#include "sim/linux/image/image_index.h"
#include "sim/linux/image/image_layer.h"
#include "sim/linux/image/image_tree.h"
#include "sim/linux/util/file_cache.h"
#include "sim/util/command_words.h"
#include "sim/util/json_read.h"
#include "sim/util/whole_dir.h"

#define CONFIGURATION "config.json"
#define PREFIX        "sha256:"

static GSList *borrowed; /* the folders of image_cache_borrow() */

char *
image_cache_path(const char *name)
{
    g_autofree char *cache = file_cache_folder();

    /* Nothing can be made below a device. */
    return g_build_filename(cache ?: "/dev/null", "images", name, NULL);
}

static bool
is_digest(const char *text)
{
    return g_regex_match_simple("^" PREFIX "[0-9a-f]{64}\\z", text, G_REGEX_RAW,
                                0);
}

/* Returns the folders of the layers below @start, or NULL if a digest is
 * wrong. */
static char **
layers_of(JsonNode *configuration, const char *start)
{
    g_auto(GStrv) layers =
        json_read_texts(json_read_member(configuration, "rootfs"), "diff_ids");

    for (char **layer = layers; *layer != NULL; layer++) {
        g_autofree char *digest = NULL;

        if (!is_digest(*layer)) {
            return NULL;
        }
        digest = *layer;
        *layer = g_build_filename(start, digest + strlen(PREFIX), NULL);
    }
    return g_steal_pointer(&layers);
}

/* Returns 0 if the number is missing or below @min. */
static uint64_t
number_of(JsonNode *check, const char *name, int64_t min)
{
    JsonNode *node = json_read_member(check, name);
    int64_t number =
        node && JSON_NODE_HOLDS_VALUE(node) ? json_node_get_int(node) : 0;

    return number < min ? 0 : (uint64_t)MIN(number, min * 1000000000);
}

static ImageHealth
health_of(JsonNode *config)
{
    JsonNode *check = json_read_member(config, "Healthcheck");
    g_auto(GStrv) test = json_read_texts(check, "Test");
    g_auto(GStrv) shell = json_read_texts(config, "Shell");
    g_autofree char *start = command_words_join(shell);
    const char *kind = g_strv_length(test) > 1 ? test[0] : "NONE";

    return (ImageHealth){
        strcmp(kind, "CMD") == 0         ? command_words_join(test + 1)
        : strcmp(kind, "CMD-SHELL") != 0 ? NULL
        : shell[0] == NULL
            ? g_strdup(test[1])
            : g_strconcat(start, test[1], COMMAND_WORDS_MARK, NULL),
        number_of(check, "Interval", 1000000),
        number_of(check, "Timeout", 1000000),
        number_of(check, "StartPeriod", 1000000),
        number_of(check, "StartInterval", 1000000),
        (unsigned)number_of(check, "Retries", 1)};
}

static JsonNode *
read_configuration(const char *folder)
{
    g_autofree char *path = g_build_filename(folder, CONFIGURATION, NULL);
    g_autofree char *text = NULL;

    return g_file_get_contents(path, &text, NULL, NULL) ? json_read_parse(text)
                                                        : NULL;
}

char **
image_cache_layers(const Image *image)
{
    g_autoptr(JsonNode) json = read_configuration(image->folder);
    g_autofree char *start = g_build_filename(image->folder, "../layers", NULL);

    return layers_of(json, start);
}

static Image *
load_from(const char *cache, const char *digest)
{
    g_autofree char *folder = g_build_filename(
        cache, is_digest(digest) ? digest + strlen(PREFIX) : "none", NULL);
    g_autofree char *index = g_build_filename(folder, IMAGE_INDEX_FILE, NULL);
    g_autofree char *start = g_build_filename(cache, "layers", NULL);
    g_autoptr(JsonNode) json = read_configuration(folder);
    g_auto(GStrv) layers = layers_of(json, start);
    JsonNode *config = json_read_member(json, "config");
    bool complete = json != NULL && layers != NULL &&
                    g_file_test(index, G_FILE_TEST_EXISTS);

    for (char **layer = layers; complete && *layer != NULL; layer++) {
        complete = image_layer_exists(*layer);
    }
    if (!complete) {
        return NULL;
    }
    return g_memdup2(
        &(Image){.digest = g_strdup(digest),
                 .folder = g_steal_pointer(&folder),
                 .entrypoint = json_read_texts(config, "Entrypoint"),
                 .command = json_read_texts(config, "Cmd"),
                 .variables = json_read_texts(config, "Env"),
                 .volumes = json_read_texts(config, "Volumes"),
                 .ports = json_read_texts(config, "ExposedPorts"),
                 .user = g_strdup(json_read_text(config, "User")),
                 .workdir = g_strdup(json_read_text(config, "WorkingDir")),
                 .stop_signal = g_strdup(json_read_text(config, "StopSignal")),
                 .created = g_strdup(json_read_text(json, "created")),
                 .health = health_of(config)},
        sizeof(Image));
}

void
image_cache_borrow(const char *folder)
{
    borrowed = g_slist_append(borrowed, g_strdup(folder));
}

Image *
image_cache_load(const char *digest)
{
    g_autofree char *cache = image_cache_path("");
    Image *image = load_from(cache, digest);

    for (const GSList *at = borrowed; at && image == NULL; at = at->next) {
        image = load_from(at->data, digest);
    }
    return image;
}

static bool
write_folder(const ImageManifest *manifest, JsonNode *json, GError **error)
{
    g_autofree char *folder =
        image_cache_path(manifest->digest + strlen(PREFIX));
    g_auto(GStrv) layers = layers_of(json, "../layers");
    WholeDir *dir = whole_dir_new(folder, CONFIGURATION, error);
    g_autofree char *path =
        dir ? g_build_filename(whole_dir_path(dir), CONFIGURATION, NULL) : NULL;

    if (dir == NULL || !image_tree_write(whole_dir_path(dir), layers, error) ||
        !g_file_set_contents(path, manifest->configuration, -1, error)) {
        whole_dir_free(dir);
        return false;
    }
    return whole_dir_finish(dir, error);
}

Image *
image_cache_add(const char *path, const ImageManifest *manifest, GError **error)
{
    g_autoptr(JsonNode) json = json_read_parse(manifest->configuration);
    g_autofree char *start = image_cache_path("layers");
    g_auto(GStrv) layers = layers_of(json, start);
    Image *image = image_cache_load(manifest->digest);

    if (image != NULL) {
        return image;
    }
    if (layers == NULL ||
        g_strv_length(layers) != g_strv_length(manifest->layers)) {
        g_set_error(error, IMAGE_ERROR, 0,
                    "its configuration lacks a SHA-256 digest for each layer");
    } else if (image_source_unpack(path, manifest, layers, error) &&
               write_folder(manifest, json, error) &&
               (image = image_cache_load(manifest->digest)) == NULL) {
        g_set_error(error, IMAGE_ERROR, 0, "it has vanished from %s", start);
    }
    return image;
}

void
image_cache_free(Image *image)
{
    g_free(image->digest);
    g_free(image->reference);
    g_free(image->folder);
    g_strfreev(image->entrypoint);
    g_strfreev(image->command);
    g_strfreev(image->variables);
    g_strfreev(image->volumes);
    g_strfreev(image->ports);
    g_free(image->created);
    g_free(image->user);
    g_free(image->workdir);
    g_free(image->stop_signal);
    g_free(image->health.command);
    g_free(image);
}
