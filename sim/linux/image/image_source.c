/* SPDX-License-Identifier: Apache-2.0 */
/* An archive can only be read from its start. One pass collects its JSON files
 * and links, which the cache remembers, and a second one unpacks layers. */
#include "sim/linux/image/image_source.h"

#include <archive_entry.h>
#include <errno.h>
#include <string.h>

#include "sim/linux/image/image.h"
#include "sim/linux/image/image_layer.h"
#include "sim/linux/util/file_cache.h"
#include "sim/util/json_read.h"

#define BLOCK         ((size_t)1 << 16)
#define JSON_MAX      (4 << 20)
#define ALL_JSON_MAX  (64 << 20)
#define MANIFESTS_MAX 4096u
#define NESTING_MAX   4u /* of indexes */
#define LINK          "link:"

typedef struct Source {
    const char *path;
    GVariant *texts; /* of an archive, by path; NULL for a folder */
    GPtrArray *manifests;
    unsigned visited;
    bool damaged; /* a configuration does not have the digest in its name */
} Source;

static ImageReader *
open_reader(const char *path, bool raw, GError **error)
{
    g_autoptr(ImageReader) reader = NULL;

    if (!libarchive_load(error)) {
        return NULL;
    }
    reader = image_layer_reader(raw);
    if (!g_file_test(path, G_FILE_TEST_IS_REGULAR)) {
        g_set_error(error, IMAGE_ERROR, 0, "the file %s is missing", path);
    } else if (LIBARCHIVE(read_open_filename)(reader, path, BLOCK) !=
               ARCHIVE_OK) {
        g_set_error(error, IMAGE_ERROR, 0, "cannot read %s: %s", path,
                    LIBARCHIVE(error_string)(reader));
    } else {
        return g_steal_pointer(&reader);
    }
    return NULL;
}

/* Returns the path of the next entry, from "/", or NULL at the end. */
static char *
next_entry(ImageReader *reader, struct archive_entry **entry, GError **error)
{
    int status = LIBARCHIVE(read_next_header)(reader, entry);

    if (status == ARCHIVE_OK || status == ARCHIVE_WARN) {
        return g_canonicalize_filename(LIBARCHIVE(entry_pathname)(*entry) ?: "",
                                       "/");
    }
    if (status != ARCHIVE_EOF) {
        g_set_error(error, IMAGE_ERROR, 0, "the archive is damaged: %s",
                    LIBARCHIVE(error_string)(reader) ?: "it ends too early");
    }
    return NULL;
}

/* Returns the text of a JSON file, LINK and the target of a link, or NULL. */
static char *
text_of_entry(ImageReader *reader, struct archive_entry *entry,
              const char *path)
{
    int64_t size = LIBARCHIVE(entry_size)(entry);
    const char *hard = LIBARCHIVE(entry_hardlink)(entry);
    const char *link = hard ?: LIBARCHIVE(entry_symlink)(entry);
    g_autofree char *text = NULL;

    if (link != NULL) {
        g_autofree char *folder = g_path_get_dirname(hard != NULL ? "/" : path);

        text = g_canonicalize_filename(link, folder);
        return g_strconcat(LINK, text, NULL);
    }
    if (size <= 0 || size > JSON_MAX) {
        return NULL;
    }
    text = g_malloc0((size_t)size + 1);
    return LIBARCHIVE(read_data)(reader, text, (size_t)size) == size &&
                   strlen(text) == (size_t)size &&
                   strchr("{[", text[strspn(text, " \t\r\n")]) != NULL
               ? g_steal_pointer(&text)
               : NULL;
}

static GVariant *
scan_archive(const char *path, GError **error)
{
    g_autoptr(ImageReader) reader = open_reader(path, false, error);
    g_autoptr(GVariantBuilder) texts =
        g_variant_builder_new(G_VARIANT_TYPE("a{ss}"));
    struct archive_entry *entry;
    GError *problem = NULL;
    size_t size = 0;

    while (reader != NULL && size <= ALL_JSON_MAX) {
        g_autofree char *name = next_entry(reader, &entry, &problem);
        g_autofree char *text =
            name ? text_of_entry(reader, entry, name) : NULL;

        if (problem != NULL) {
            g_propagate_error(error, problem);
            return NULL;
        }
        if (name == NULL) {
            return g_variant_ref_sink(g_variant_builder_end(texts));
        }
        if (text != NULL && g_utf8_validate(name, -1, NULL) &&
            g_utf8_validate(text, -1, NULL)) {
            g_variant_builder_add(texts, "{ss}", name, text);
            size += strlen(name) + strlen(text);
        }
    }
    if (reader != NULL) {
        g_set_error(error, IMAGE_ERROR, 0, "it has more than 64 MiB of JSON");
    }
    return NULL;
}

static bool
open_source(Source *source, GError **error)
{
    g_autofree char *key = NULL;
    struct stat facts;
    size_t size;
    void *bytes;

    if (stat(source->path, &facts) != 0) {
        g_set_error(error, IMAGE_ERROR, 0, "cannot read it: %s",
                    g_strerror(errno));
        return false;
    }
    if (S_ISDIR(facts.st_mode)) {
        return true;
    }
    key = g_strdup_printf("archive %s %lu %ld %ld.%ld", source->path,
                          facts.st_ino, facts.st_size, facts.st_ctim.tv_sec,
                          facts.st_ctim.tv_nsec);
    if ((bytes = file_cache_load(key, &size)) != NULL) {
        source->texts = g_variant_ref_sink(g_variant_new_from_data(
            G_VARIANT_TYPE("a{ss}"), bytes, size, FALSE, g_free, bytes));
    } else if ((source->texts = scan_archive(source->path, error)) != NULL) {
        file_cache_save(key, g_variant_get_data(source->texts) ?: "",
                        g_variant_get_size(source->texts));
    }
    return source->texts != NULL;
}

/* Returns the path from "/" that @name leads to. */
static char *
resolve(const Source *source, const char *name)
{
    g_autofree char *path = g_canonicalize_filename(name, "/");
    const char *text = "";

    if (source->texts != NULL) {
        g_variant_lookup(source->texts, path, "&s", &text);
    }
    return g_strdup(g_str_has_prefix(text, LINK) ? text + strlen(LINK) : path);
}

/* Returns the JSON file @name, or NULL. */
static char *
read_text(const Source *source, const char *name)
{
    g_autofree char *inside = resolve(source, name);
    g_autofree char *path = g_strconcat(source->path, inside, NULL);
    struct stat facts;
    char *text = NULL;

    if (source->texts != NULL) {
        g_variant_lookup(source->texts, inside, "s", &text);
    } else if (stat(path, &facts) == 0 && S_ISREG(facts.st_mode) &&
               facts.st_size <= JSON_MAX) {
        g_file_get_contents(path, &text, NULL, NULL);
    }
    return text;
}

static JsonNode *
read_json(const Source *source, const char *name)
{
    g_autofree char *text = read_text(source, name);

    return json_read_parse(text);
}

static char *
blob_of(JsonNode *descriptor)
{
    return g_strdelimit(
        g_strconcat("blobs/", json_read_text(descriptor, "digest"), NULL), ":",
        '/');
}

/* Takes @names and @layers. */
static void
add_manifest(Source *source, const char *configuration, char **names,
             char **layers)
{
    g_autofree char *text = read_text(source, configuration), *hash = NULL;
    g_autoptr(JsonNode) json = json_read_parse(text);
    ImageManifest *manifest;

    if (json == NULL) {
        g_strfreev(names);
        g_strfreev(layers);
        return;
    }
    for (char **layer = layers; *layer != NULL; layer++) {
        g_autofree char *name = *layer;

        *layer = resolve(source, name);
    }
    hash = g_compute_checksum_for_string(G_CHECKSUM_SHA256, text, -1);
    source->damaged |= g_regex_match_simple("\\b[0-9a-f]{64}(\\.json)?$",
                                            configuration, G_REGEX_RAW, 0) &&
                       strstr(configuration, hash) == NULL;
    manifest = g_new(ImageManifest, 1);
    *manifest = (ImageManifest){
        g_strconcat("sha256:", hash, NULL), g_steal_pointer(&text),
        g_strdup_printf("%s/%s", json_read_text(json, "os"),
                        json_read_text(json, "architecture")),
        names, layers};
    g_ptr_array_add(source->manifests, manifest);
}

/* Adds the images of an OCI index or manifest. A layout often lacks the blobs
 * of other platforms. @names has a line for each name of @json. */
static void
add_oci(Source *source, JsonNode *json, const char *names, unsigned depth)
{
    JsonNode *list = json_read_member(json, "manifests"), *item;

    if (json_read_member(json, "config") != NULL) {
        g_autofree char *blob = blob_of(json_read_member(json, "config"));
        g_autoptr(GStrvBuilder) layers = g_strv_builder_new();

        list = json_read_member(json, "layers");
        for (unsigned i = 0; (item = json_read_item(list, i)) != NULL; i++) {
            g_autofree char *layer = blob_of(item);

            g_strv_builder_add(layers, layer);
        }
        add_manifest(source, blob, g_strsplit(names, "\n", -1),
                     g_strv_builder_end(layers));
        return;
    }
    for (unsigned i = 0;
         (item = json_read_item(list, i)) != NULL && depth < NESTING_MAX &&
         ++source->visited < MANIFESTS_MAX;
         i++) {
        JsonNode *notes = json_read_member(item, "annotations");
        g_autofree char *blob = blob_of(item);
        g_autoptr(JsonNode) below = read_json(source, blob);
        g_autofree char *more = g_strjoin(
            "\n", names, json_read_text(notes, "io.containerd.image.name"),
            json_read_text(notes, "org.opencontainers.image.ref.name"),
            json_read_text(item, "digest"), NULL);

        add_oci(source, below, more, depth + 1);
    }
}

static void
free_manifest(gpointer data)
{
    ImageManifest *manifest = data;

    g_free(manifest->digest);
    g_free(manifest->configuration);
    g_free(manifest->platform);
    g_strfreev(manifest->names);
    g_strfreev(manifest->layers);
    g_free(manifest);
}

GPtrArray *
image_source_list(const char *path, GError **error)
{
    g_autoptr(GPtrArray) manifests =
        g_ptr_array_new_with_free_func(free_manifest);
    g_autoptr(JsonNode) docker = NULL, index = NULL;
    g_autofree char *listing = g_build_filename(path, "index.json", NULL);
    Source source = {.path = path, .manifests = manifests};
    JsonNode *item;

    if (!open_source(&source, error)) {
        return NULL;
    }
    docker = read_json(&source, "manifest.json");
    for (unsigned i = 0;
         (item = json_read_item(docker, i)) != NULL && i < MANIFESTS_MAX; i++) {
        add_manifest(&source, json_read_text(item, "Config"),
                     json_read_texts(item, "RepoTags"),
                     json_read_texts(item, "Layers"));
    }
    index = read_json(&source, "index.json");
    add_oci(&source, index, "", 0);
    g_clear_pointer(&source.texts, g_variant_unref);
    if (source.damaged) {
        g_set_error(error, IMAGE_ERROR, 0,
                    "it is damaged: a configuration has another digest than "
                    "its name says; save the image again");
        return NULL;
    }
    if (manifests->len == 0 && access(listing, R_OK) != 0 && errno == EACCES) {
        g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_ACCES,
                    "cannot read it: %s", g_strerror(errno));
        return NULL;
    }
    if (manifests->len == 0) {
        g_set_error(error, IMAGE_ERROR, 0,
                    "found no image in it, expected an OCI layout or an "
                    "archive of `docker save`");
        return NULL;
    }
    return g_steal_pointer(&manifests);
}

static bool
unpack_archive(const char *path, char **layers, char **folders, GError **error)
{
    g_autoptr(ImageReader) reader = open_reader(path, false, error);
    struct archive_entry *entry;
    GError *problem = NULL;
    char *name;

    while (reader != NULL && problem == NULL &&
           (name = next_entry(reader, &entry, &problem)) != NULL) {
        for (unsigned i = 0; layers[i] != NULL; i++) {
            if (strcmp(layers[i], name) == 0 &&
                !image_layer_exists(folders[i])) {
                image_layer_unpack(folders[i], reader, &problem);
                break;
            }
        }
        g_free(name);
    }
    if (problem != NULL) {
        g_propagate_error(error, problem);
    }
    return reader != NULL && problem == NULL;
}

bool
image_source_unpack(const char *path, const ImageManifest *manifest,
                    char **folders, GError **error)
{
    bool is_folder = g_file_test(path, G_FILE_TEST_IS_DIR);

    g_assert(g_strv_length(folders) == g_strv_length(manifest->layers));
    if (!is_folder && !unpack_archive(path, manifest->layers, folders, error)) {
        return false;
    }
    for (unsigned i = 0; folders[i] != NULL; i++) {
        g_autofree char *blob = g_strconcat(path, manifest->layers[i], NULL);
        g_autoptr(ImageReader) reader = NULL;

        if (image_layer_exists(folders[i])) {
            continue;
        }
        if (!is_folder) {
            g_set_error(error, IMAGE_ERROR, 0,
                        "it was exported without its layer %.12s, as Docker's "
                        "containerd store may do; get it with `skopeo copy`, "
                        "and name the copy in SEEDBED_IMAGES",
                        strrchr(folders[i], '/') + 1);
            return false;
        }
        if ((reader = open_reader(blob, true, error)) == NULL) {
            return false;
        }
        LIBARCHIVE(read_next_header)(reader, &(struct archive_entry *){0});
        if (!image_layer_unpack(folders[i], reader, error)) {
            return false;
        }
    }
    return true;
}

const ImageManifest *
image_source_choose(const GPtrArray *manifests, GError **error)
{
    const ImageManifest *chosen = NULL, *first = manifests->pdata[0];

    for (unsigned i = 0; i < manifests->len; i++) {
        const ImageManifest *manifest = manifests->pdata[i];

        if (strcmp(manifest->platform, "linux/amd64") != 0) {
            continue;
        }
        if (chosen != NULL && strcmp(chosen->digest, manifest->digest) != 0) {
            g_set_error(error, IMAGE_ERROR, 0,
                        "found several images, expected one; choose it with "
                        "PATH:NAME");
            return NULL;
        }
        chosen = chosen ?: manifest;
    }
    if (chosen == NULL) {
        g_set_error(error, IMAGE_ERROR, 0,
                    "found an image for %.40s, expected linux/amd64; pull or "
                    "build it with --platform linux/amd64",
                    first->platform);
    }
    return chosen;
}
