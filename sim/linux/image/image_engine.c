/* SPDX-License-Identifier: Apache-2.0 */
/* An engine is first asked to describe an image. The cache remembers the digest
 * for that description, so an image is exported only once. The id is not
 * enough: in Docker's containerd store it is the digest of an index, which each
 * build changes. */
#include "sim/linux/image/image_engine.h"

#include <string.h>

#include "sim/linux/image/image_cache.h"
#include "sim/linux/image/image_client.h"
#include "sim/linux/util/file_cache.h"
#include "sim/util/json_read.h"
#include "sim/util/whole_dir.h"

/* How the programs say that they lack an image, which needs no mention. */
#define LACKS                                                                  \
    "(?i)no such image|image not known|does not resolve|invalid reference"
/* The most images without a name that one search for a digest exports. */
#define UNNAMED_MAX 8u

/* Commands for image_client_run(). */
typedef struct Engine {
    const char *inspect, *save, *list;
} Engine;

static const Engine engines[] = {
    {"docker image inspect %", "docker save %", "docker images -q --no-trunc"},
    {"podman image inspect %", "podman save -m %", NULL},
    {"skopeo inspect --config --raw containers-storage:%",
     "skopeo copy --quiet containers-storage:% docker-archive:/dev/stdout",
     NULL},
};

/* An image of an engine that may end a search. */
typedef struct Candidate {
    ImageSearch *search;
    char *id;      /* a name would export all its tags; skopeo has only that */
    char *digest;  /* the id in the form of a digest */
    char *keys[2]; /* for the cache: by the id, and by the content */
    char *promise; /* from essence(); NULL if the engine names no layers */
    bool exported;
} Candidate;

static void
free_candidate(gpointer data)
{
    Candidate *self = data;

    g_free(self->id);
    g_free(self->digest);
    g_free(self->keys[0]);
    g_free(self->keys[1]);
    g_free(self->promise);
    g_free(self);
}

/* Returns the description of the image @name, or NULL. */
static char *
inspect(const Engine *engine, ImageSearch *search, const char *name)
{
    g_autoptr(GString) said = g_string_new(NULL);
    char *text =
        name == NULL || strchr("/-", name[0]) != NULL
            ? NULL
            : image_client_run(engine->inspect, (char *[]){(char *)name, NULL},
                               NULL, NULL, said);

    if (text != NULL ||
        g_regex_match_simple(LACKS, said->str, G_REGEX_RAW, 0)) {
        search->answered = true;
    } else if (said->len > 0 && name != search->digest) {
        search->closed |= !search->answered;
        g_string_append(search->obstacles, said->str);
    }
    return text;
}

static char *
content_key(JsonNode *facts)
{
    static const char *const parts[] = {"RootFS", "Config", "Created",
                                        "Architecture", "Os"};
    GString *key = g_string_new(NULL);

    for (unsigned i = 0; i < G_N_ELEMENTS(parts); i++) {
        g_autofree char *part =
            json_to_string(json_read_member(facts, parts[i]) ?: facts, FALSE);

        g_string_append(key, part);
    }
    return g_string_free(key, FALSE);
}

/* Returns the layers and main settings in a description or a configuration, or
 * NULL without layers. Engines differ in how they write empty settings. */
static char *
essence(JsonNode *json)
{
    static const char *const lists[] = {"Layers", "diff_ids", "Env",
                                        "Entrypoint", "Cmd"};
    JsonNode *root =
        json_read_member(json, "RootFS") ?: json_read_member(json, "rootfs");
    JsonNode *config =
        json_read_member(json, "Config") ?: json_read_member(json, "config");
    GString *all = g_string_new(json_read_text(config, "User"));

    for (unsigned i = 0; i < G_N_ELEMENTS(lists); i++) {
        g_auto(GStrv) items = json_read_texts(i < 2 ? root : config, lists[i]);
        g_autofree char *text = g_strjoinv("\t", items);

        g_string_append_printf(all, "%s%s", text, i > 0 ? "\n" : "");
    }
    g_string_append(all, json_read_text(config, "WorkingDir"));
    return g_string_free(all, root == NULL);
}

static void
remember(const Candidate *self, const char *digest)
{
    file_cache_save(self->keys[0], digest, strlen(digest) + 1);
    file_cache_save(self->keys[1], digest, strlen(digest) + 1);
}

/* Takes the image that @facts describe from the cache, or adds it to @exports,
 * unless it is known to be the wrong one. skopeo has only a @text. */
static void
consider(ImageSearch *search, JsonNode *facts, const char *text,
         GPtrArray *exports)
{
    const char *id = facts != NULL ? json_read_text(facts, "Id") : search->name;
    Candidate *self = g_memdup2(
        &(Candidate){search,
                     g_strdup(id),
                     g_strconcat(strchr(id, ':') ? "" : "sha256:", id, NULL),
                     {facts ? g_strconcat(id, "\n", NULL) : g_strdup(text),
                      facts ? content_key(facts) : g_strdup(text)},
                     essence(facts),
                     false},
        sizeof *self);
    g_autofree char *by_id = file_cache_load(self->keys[0], &(size_t){0});
    g_autofree char *alike = file_cache_load(self->keys[1], &(size_t){0});

    if (search->digest == NULL) {
        /* CI may restore only the images. An id is often the digest. */
        search->image = image_cache_load(by_id ?: self->digest)
                            ?: image_cache_load(alike ?: "");
    }
    if (search->image != NULL && alike == NULL) {
        remember(self, search->image->digest);
    }
    if (search->image != NULL ||
        (search->digest && by_id && strcmp(search->digest, by_id) != 0)) {
        free_candidate(self);
    } else {
        g_ptr_array_add(exports, self);
    }
}

/* Looks for @self among the @manifests of the archive @file. */
static void
take(Candidate *self, const char *file, GPtrArray *manifests, bool alone,
     GError **error)
{
    g_autoptr(GPtrArray) own = g_ptr_array_new();
    const char *wanted = self->search->digest;
    const ImageManifest *one;

    for (unsigned i = 0; i < manifests->len; i++) {
        one = manifests->pdata[i];
        if (alone || strcmp(one->digest, self->digest) == 0 ||
            g_strv_contains((const char *const *)one->names, self->digest)) {
            g_ptr_array_add(own, manifests->pdata[i]);
        }
    }
    one = own->len > 0 ? image_source_choose(own, wanted ? NULL : error) : NULL;
    if (one != NULL) {
        g_autoptr(JsonNode) json = json_read_parse(one->configuration);
        g_autofree char *found = essence(json);

        if (self->promise != NULL && g_strcmp0(self->promise, found) != 0) {
            g_set_error(error, IMAGE_ERROR, 0,
                        "the engine exported other layers or settings than it "
                        "described; pull or build the image again");
            return;
        }
        remember(self, one->digest);
        self->exported =
            (wanted != NULL && strcmp(wanted, one->digest) != 0) ||
            (self->search->image = image_cache_add(file, one, error)) != NULL;
    }
}

/* Exports the images in one call, which has each layer once. An image that
 * fails is exported again alone, so that the error is its own. */
static void
save(const Engine *engine, Candidate **all, unsigned count)
{
    g_autoptr(GString) said = g_string_new(NULL);
    g_autofree char *place = image_cache_path("saved");
    g_autofree char *several = g_strdup_printf("%u images", count);
    g_autofree char **ids = g_new0(char *, count + 1);
    g_autofree char *file = NULL, *output = NULL;
    g_autoptr(GPtrArray) manifests = NULL;
    GError **error = count == 1 ? &all[0]->search->error : NULL;
    /* The archive may be large, so it is written beside the cache's images. */
    WholeDir *dir = count > 0 ? whole_dir_new(place, "image.tar", error) : NULL;

    for (unsigned i = 0; i < count; i++) {
        if (!g_strv_contains((const char *const *)ids, all[i]->id)) {
            ids[g_strv_length(ids)] = all[i]->id;
        }
    }
    if (dir != NULL) {
        file = g_build_filename(whole_dir_path(dir), "image.tar", NULL);
        output =
            image_client_run(engine->save, ids, file,
                             ids[1] ? several : all[0]->search->name, said);
        manifests = output != NULL ? image_source_list(file, error) : NULL;
        if (output == NULL) {
            g_set_error(error, IMAGE_ERROR, 0, "cannot save it%s", said->str);
        }
    }
    for (unsigned i = 0; manifests != NULL && i < count; i++) {
        take(all[i], file, manifests, ids[1] == NULL, error);
    }
    whole_dir_free(dir);
    for (unsigned i = 0; count > 1 && i < count; i++) {
        if (!all[i]->exported) {
            save(engine, &all[i], 1);
        }
    }
}

/* Returns true if @facts have another tag of @name, or the settings of the
 * image that has the name @today. */
static bool
is_related(JsonNode *facts, const char *name, JsonNode *today)
{
    g_auto(GStrv) tags = json_read_texts(facts, "RepoTags");
    JsonNode *own = json_read_member(facts, "Config");
    JsonNode *other = json_read_member(today, "Config");
    g_autofree char *base = g_path_get_basename(name);
    size_t length = strcspn(base, ":@");
    bool found = own != NULL && other != NULL && json_node_equal(own, other);

    for (char **tag = tags; *tag != NULL; tag++) {
        g_autofree char *last = g_path_get_basename(*tag);

        found |= strncmp(last, base, length) == 0 && last[length] == ':';
    }
    return found;
}

/* The containerd store cannot be asked for a digest, so this exports the likely
 * images until one has it. The other store has data of a graph driver. */
static void
find_earlier(const Engine *engine, ImageSearch *search)
{
    g_autoptr(GString) said = g_string_new(NULL);
    g_autofree char *list =
        image_client_run(engine->list, NULL, NULL, NULL, said);
    g_auto(GStrv) ids = g_strsplit(list ? g_strstrip(list) : "", "\n", -1);
    g_autofree char *text =
        *ids ? image_client_run(engine->inspect, ids, NULL, NULL, said) : NULL;
    g_autofree char *named =
        *ids ? inspect(engine, search, search->name) : NULL;
    g_autoptr(JsonNode) all = json_read_parse(text);
    g_autoptr(JsonNode) today = json_read_parse(named);
    unsigned unnamed = 0;
    JsonNode *one;

    for (unsigned i = 0; !search->image && (one = json_read_item(all, i));
         i++) {
        g_autoptr(GPtrArray) next =
            g_ptr_array_new_with_free_func(free_candidate);
        g_auto(GStrv) driver =
            json_read_texts(json_read_member(one, "GraphDriver"), "Data");
        g_auto(GStrv) tags = json_read_texts(one, "RepoTags");

        if (*driver == NULL &&
            (*tags ? is_related(one, search->name, json_read_item(today, 0))
                   : unnamed < UNNAMED_MAX)) {
            consider(search, one, NULL, next);
            unnamed += *tags == NULL ? next->len : 0;
            save(engine, (Candidate **)next->pdata, next->len);
        }
        if (search->error != NULL) {
            g_string_append_printf(search->obstacles, "; %.19s: %s",
                                   json_read_text(one, "Id"),
                                   search->error->message);
            g_clear_error(&search->error);
        }
    }
}

static void
find_in(const Engine *engine, GPtrArray *searches)
{
    g_autoptr(GPtrArray) exports =
        g_ptr_array_new_with_free_func(free_candidate);

    for (unsigned i = 0; i < searches->len; i++) {
        ImageSearch *search = searches->pdata[i];
        g_autofree char *text = NULL;

        if (search->image == NULL && search->error == NULL) {
            text = inspect(engine, search, search->digest);
            text = text ?: inspect(engine, search, search->name);
        }
        if (text != NULL) {
            g_autoptr(JsonNode) json = json_read_parse(text);

            consider(search, json_read_item(json, 0), text, exports);
        }
    }
    save(engine, (Candidate **)exports->pdata, exports->len);
    for (unsigned i = 0; engine->list != NULL && i < searches->len; i++) {
        ImageSearch *search = searches->pdata[i];

        if (search->digest != NULL && !search->image && !search->error) {
            find_earlier(engine, search);
        }
    }
}

void
image_engine_find(GPtrArray *searches)
{
    for (unsigned i = 0; i < G_N_ELEMENTS(engines); i++) {
        find_in(&engines[i], searches);
    }
}

char *
image_engine_created(const char *name)
{
    g_autoptr(GString) unused = g_string_new(NULL);

    for (unsigned i = 0; i < G_N_ELEMENTS(engines); i++) {
        g_autofree char *text =
            inspect(&engines[i], &(ImageSearch){.obstacles = unused}, name);
        g_autoptr(JsonNode) json = json_read_parse(text);
        JsonNode *facts = json_read_item(json, 0);

        if (json != NULL) {
            return g_strdup(facts != NULL ? json_read_text(facts, "Created")
                                          : json_read_text(json, "created"));
        }
    }
    return NULL;
}
