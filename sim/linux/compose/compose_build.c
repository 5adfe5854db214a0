/* SPDX-License-Identifier: Apache-2.0 */
/* The rules are in Docker's manuals "Build context" and "Dockerfile reference".
 * A source with a variable may be any path. */
#include "sim/linux/compose/compose_build.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "sim/linux/image/image.h"
#include "sim/scenario/scenario_source.h"
#include "sim/util/git_ignore.h"

#define YEAR_2000 946684800 /* reproducible builds give images earlier dates */

typedef struct Build {
    const char *context, *file, *text, *target; /* interned */
    const char *image; /* interned; NULL if the service does not run */
} Build;

static GSList *builds;

void
compose_build_note(const ComposeService *all)
{
    Compose *compose = all->compose;

    g_clear_slist(&builds, g_free);
    COMPOSE_EACH (service, compose_tree_get(all->project->root, "services")) {
        const YamlNode *node = compose_tree_get(service, "build");
        const char *path = compose_tree_text(node, "context")
                               ?: compose_tree_text(node, "x-folder");
        g_autofree char *context = realpath(
            path ? compose_tree_path(compose, compose->folder, path) : "",
            NULL);
        g_autofree char *file = g_canonicalize_filename(
            compose_tree_text(node, "dockerfile") ?: "Dockerfile", context);
        Build build = {
            g_intern_string(context), g_intern_string(file),
            g_intern_string(compose_tree_text(node, "dockerfile_inline")),
            g_intern_string(compose_tree_text(node, "target") ?: ""),
            compose_tree_named(all->services, service->key)
                ? g_intern_string(compose_tree_text(
                      compose_service_image(all, service), ""))
                : NULL};

        if (context != NULL) {
            builds = g_slist_append(builds, g_memdup2(&build, sizeof build));
        }
    }
}

/* Returns true if @pattern matches @path or a folder above it. Both begin with
 * a slash. */
static bool
matches(const char *pattern, const char *path)
{
    const char *stars = strstr(pattern, "/**/");
    g_autofree char *start =
        g_strndup(pattern, stars ? (size_t)(stars - pattern) : 0);

    for (const char *at = path; stars && at != NULL; at = strchr(at + 1, '/')) {
        g_autofree char *above = g_strndup(path, (size_t)(at - path));

        if (matches(start, above) && matches(stars + 3, at)) {
            return true;
        }
    }
    return fnmatch(pattern, path, FNM_PATHNAME | FNM_LEADING_DIR) == 0;
}

static bool
covers(const char *pattern, const char *path)
{
    g_autofree char *clean = g_canonicalize_filename(pattern, "/");

    return clean[1] == '\0' || matches(clean, path);
}

/* The last pattern of @file that matches decides. */
static bool
is_ignored(const char *file, const char *path)
{
    g_autofree char *text = NULL;
    g_auto(GStrv) lines = g_regex_split_simple(
        "^\xef\xbb\xbf|\n",
        g_file_get_contents(file, &text, NULL, NULL) ? text : "", G_REGEX_RAW,
        0);
    bool ignored = false;

    for (char **line = lines; *line != NULL; line++) {
        char *pattern = g_strstrip(*line);

        if (pattern[strspn(pattern, "!./")] != '\0' &&
            covers(pattern + (*pattern == '!'), path)) {
            ignored = *pattern != '!';
        }
    }
    return ignored;
}

/* @words follow COPY or ADD. The last one is the destination. */
static bool
copies(char **words, const char *path)
{
    bool found = false;

    for (; words[1] != NULL && words[1][0] != '\0'; words++) {
        if (g_str_has_prefix(*words, "--from=") ||
            (g_str_has_prefix(*words, "--exclude=") &&
             covers(strchr(*words, '=') + 1, path))) {
            return false;
        }
        found |= covers(*words, path) ||
                 (**words != '-' && strchr(*words, '$') != NULL);
    }
    return found;
}

static bool
takes_in(const Build *build, const char *path)
{
    g_autofree char *text = g_strdup(build->text);
    g_auto(GStrv) lines = g_regex_split_simple(
        "(?<![\\\\\r])\r?\n",
        text || g_file_get_contents(build->file, &text, NULL, NULL) ? text : "",
        G_REGEX_RAW, 0);
    bool found = false, last = false;

    for (char **line = lines; *line != NULL && !found; line++) {
        g_auto(GStrv) words = g_regex_split_simple(
            "[][\\s\",\\\\]+", g_strstrip(*line), G_REGEX_RAW, 0);
        unsigned count = g_strv_length(words);

        if (count > 1 && g_ascii_strcasecmp(*words, "FROM") == 0) {
            if (last) {
                break;
            }
            last = count > 3 &&
                   g_ascii_strcasecmp(words[count - 1], build->target) == 0;
        }
        found =
            count > 2 &&
            g_regex_match_simple("(?i)^(COPY|ADD)$", *words, G_REGEX_RAW, 0) &&
            copies(words + 1, path);
    }
    return found;
}

static char *
ignore_file(const Build *build)
{
    g_autofree char *own = g_strconcat(build->file, ".dockerignore", NULL);

    return g_file_test(own, G_FILE_TEST_EXISTS)
               ? g_steal_pointer(&own)
               : g_strconcat(build->context, "/.dockerignore", NULL);
}

/* Returns a source at or below @path that has changed after @time, or NULL. */
static char *
newer_source(const Build *build, const char *ignore, const char *path,
             int64_t time)
{
    static const char *const caches[] = {"/.git",          "/.venv",
                                         "/.pytest_cache", "/__pycache__",
                                         "/node_modules",  NULL};
    g_autoptr(GDir) entries = NULL;
    char *found = NULL;
    struct stat facts;

    if (lstat(path, &facts) != 0 ||
        g_strv_contains(caches, strrchr(path, '/'))) {
        return NULL;
    }
    if (!S_ISDIR(facts.st_mode)) {
        size_t skip = strlen(build->context);

        return facts.st_mtime > time && (path == build->file ||
                                         (!is_ignored(ignore, path + skip) &&
                                          takes_in(build, path + skip) &&
                                          !git_ignore_names(path)))
                   ? g_strdup(path)
                   : NULL;
    }
    entries = path == build->file || git_ignore_is_own(path, "\n*\n")
                  ? NULL
                  : g_dir_open(path, 0, NULL);
    for (const char *name;
         entries && !found && (name = g_dir_read_name(entries));) {
        g_autofree char *below = g_strconcat(path, "/", name, NULL);

        found = newer_source(build, ignore, below, time);
    }
    return found;
}

const char *
compose_build_stale(void)
{
    g_autoptr(GString) text = g_string_new(NULL);

    for (const GSList *at = builds; at != NULL; at = at->next) {
        const Build *build = at->data;
        const Image *image =
            build->image ? image_get(build->image, NULL) : NULL;
        g_autoptr(GDateTime) date =
            g_date_time_new_from_iso8601(image ? image->created : "", NULL);
        int64_t time = date != NULL ? g_date_time_to_unix(date) : 0;
        g_autofree char *ignore = ignore_file(build);
        g_autofree char *source = NULL;

        if (time > YEAR_2000) {
            source = newer_source(build, ignore, build->context, time);
            source = source ?: newer_source(build, ignore, build->file, time);
        }
        if (source != NULL) {
            g_string_append_printf(text, "%sthe image %s is older than %s",
                                   text->len > 0 ? ", " : "", build->image,
                                   source);
        }
    }
    return scenario_source_old_images =
               text->len > 0 ? g_intern_string(text->str) : NULL;
}

char *
compose_build_warning(const char *folder)
{
    g_autofree char *real = realpath(folder, NULL);
    g_autofree char *inside = g_strconcat(real, "/scenario.yaml", NULL);

    for (const GSList *at = builds; real != NULL && at; at = at->next) {
        const Build *build = at->data;
        size_t skip = strlen(build->context);
        g_autofree char *file = ignore_file(build);

        if (g_str_has_prefix(real, build->context) && real[skip] == '/' &&
            takes_in(build, inside + skip) &&
            !is_ignored(file, inside + skip)) {
            return g_strdup_printf(
                "warning: the next build would copy the results, with the "
                "values of your variables, into an image; add the line `%s` to "
                "%s",
                real + skip + 1, file);
        }
    }
    return NULL;
}
