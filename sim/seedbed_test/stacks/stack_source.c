/* SPDX-License-Identifier: Apache-2.0 */
/* A file of the container is matched by its content, so it does not matter how
 * it got there. If only a compiler has named it, its name must do. */
#include "sim/seedbed_test/stacks/stack_source.h"

#include <string.h>
#include <sys/stat.h>

#include "sim/linux/containers/exchange_log.h"
#include "sim/linux/containers/world_visit.h"
#include "sim/linux/run/visit.h"
#include "sim/util/command_words.h"
#include "sim/util/git_ignore.h"
#include "sim/util/json_text.h"

#define AROUND     4u /* lines on each side */
#define FRAMES_MAX 200u
#define FILES_MAX  200000u
#define TAR_BLOCK  ((size_t)512)
#define LIBRARY                                                                \
    "^<|^node:|@v\\d|^/usr/share/(php|nodejs)/|(^|/)(node_modules|vendor|gems" \
    "|(site|dist)-packages|lib(64)?/(python\\d[.\\d]*|ruby)|\\.yarn)(/|$)"
/* A frame that calls such a function of a library only starts a server, or
 * passes a request on. It is not the reason for the library's own requests. */
#define PASSES                                                                 \
    "(^|\\.)([nN]ext|ServeHTTP|doFilter|__call__|call|handle|main|run|serve"   \
    "|serve_forever|execute_from_command_line|perform)$"
#define MATCHES(pattern, text)                                                 \
    g_regex_match_simple(pattern, text, G_REGEX_RAW, 0)

enum { FILE_NAME, LINE, FUNCTION, PATTERN };

typedef struct Sources {
    World *world;
    NodeId host;
    char *service;    /* its name between slashes */
    char *root;       /* of the repository */
    GPtrArray *files; /* absolute paths */
} Sources;

static char *
root_of(const char *scenario)
{
    g_autofree char *file = g_canonicalize_filename(scenario, NULL);
    g_autofree char *home = g_path_get_dirname(file);
    g_autofree char *here = g_canonicalize_filename("file", NULL);
    /* A Compose file may lie above the repository in which Seedbed runs. */
    g_autofree char *folder =
        g_strdup(g_str_has_prefix(here, home) ? here : file);

    for (char *end; (end = strrchr(folder, '/')) != folder;) {
        g_autofree char *git = NULL;

        *end = '\0';
        git = g_strconcat(folder, "/.git", NULL);
        if (g_file_test(git, G_FILE_TEST_EXISTS)) {
            return g_steal_pointer(&folder);
        }
    }
    return g_steal_pointer(&home);
}

static void
list_files(Sources *self, const char *folder)
{
    g_autoptr(GDir) entries = g_dir_open(folder, 0, NULL);

    for (const char *name; entries != NULL && self->files->len < FILES_MAX &&
                           (name = g_dir_read_name(entries));) {
        g_autofree char *path = g_build_filename(folder, name, NULL);
        struct stat facts;

        if (name[0] == '.' || lstat(path, &facts) != 0) {
            continue;
        }
        if (S_ISREG(facts.st_mode)) {
            g_ptr_array_add(self->files, g_steal_pointer(&path));
        } else if (S_ISDIR(facts.st_mode) && !MATCHES(LIBRARY, name) &&
                   !git_ignore_has(path, true)) {
            list_files(self, path);
        }
    }
}

static bool
on_output(void *user, int fd, Slice bytes, GError **error G_GNUC_UNUSED)
{
    g_string_append_len(user, (const char *)bytes.data,
                        fd == 1 ? (gssize)bytes.size : 0);
    return true;
}

/* Returns the text of @file in the container, or NULL. In the archive, it
 * follows two headers and the name. */
static char *
read_inside(const Sources *self, const char *file)
{
    g_autofree char *pattern = g_strdelimit(g_strdup(file), "[*", '?');
    g_autofree char *command =
        command_words_join((char *[]){(char *)"", pattern, NULL});
    g_autoptr(GString) tar = g_string_new(NULL);
    size_t start = (3 + (strlen(file) - 1) / TAR_BLOCK) * TAR_BLOCK;
    Visit visit = {self->world,
                   self->host,
                   world_visit_now(self->world),
                   VISIT_LIMIT,
                   command,
                   .alone = true,
                   .no_input = true,
                   .output = on_output,
                   .user = tar};

    return file[0] == '/' && visit_run(&visit, NULL) == 0 && tar->len > start &&
                   strchr(tar->str + start, '\n') != NULL
               ? g_strdup(tar->str + start)
               : NULL;
}

/* Returns the lines from @before lines before @line to @after after it, or NULL
 * if @text is too short. */
static char *
excerpt(const char *text, unsigned line, unsigned before, unsigned after)
{
    const char *start = text, *end = text;
    unsigned at = 1;

    for (; end != NULL && *end != '\0' && at <= line + after; at++) {
        start = at + before == line ? end : start;
        end = strchrnul(end, '\n');
        end += *end != '\0';
    }
    return line > 0 && at > line ? g_strndup(start, (size_t)(end - start))
                                 : NULL;
}

/* Returns how many names the paths share at their ends. */
static unsigned
shared_names(const char *path, const char *file)
{
    size_t i = strlen(path), k = strlen(file);
    unsigned count = 0;

    while (i > 0 && k > 0 && path[i - 1] == file[k - 1]) {
        count += path[--i] == '/';
        k--;
    }
    return count + (k == 0 && i > 0 && file[0] != '/' && path[i - 1] == '/');
}

/* Returns how well @path fits @frame, whose text is @inside; 0: not at all. */
static unsigned
fit_of(const Sources *self, const char *path, char **frame, unsigned line,
       const char *inside)
{
    const char *own = path + strlen(self->root);
    unsigned names = shared_names(own, frame[FILE_NAME]);
    g_autofree char *text = NULL, *head = NULL, *other = NULL;
    struct stat facts;

    if ((names == 0 && (inside == NULL || stat(path, &facts) != 0 ||
                        (size_t)facts.st_size != strlen(inside))) ||
        !g_file_get_contents(path, &text, NULL, NULL)) {
        return 0;
    }
    head = excerpt(text, line, inside != NULL && names > 0 ? AROUND : line, 0);
    other = excerpt(inside, line, names > 0 ? AROUND : line, 0);
    if (head == NULL || !(inside != NULL   ? g_strcmp0(head, other) == 0
                          : frame[PATTERN] ? MATCHES(frame[PATTERN], head)
                                           : names > 1)) {
        return 0;
    }
    return 1 + 1000u * (g_strcmp0(text, inside) == 0) + 2 * names +
           (strstr(own, self->service) != NULL);
}

/* Returns the one file of the repository that fits best, "" if several do, or
 * NULL. */
static const char *
match(const Sources *self, char **frame, unsigned line, const char *inside)
{
    const char *found = NULL;

    for (unsigned i = 0, best = 0; i < self->files->len; i++) {
        unsigned fit = fit_of(self, self->files->pdata[i], frame, line, inside);

        if (fit > 0 && fit >= best) {
            found = fit > best ? self->files->pdata[i] : "";
            best = fit;
        }
    }
    return found;
}

/* `pip install .` puts the user's package among the libraries. */
static bool
is_library(const Sources *self, char **frame)
{
    const char *packages = strstr(frame[FILE_NAME], "-packages/");
    const char *name = packages != NULL ? strchr(packages, '/') : "/";

    for (unsigned i = 0; strchr(name + 1, '/') && i < self->files->len; i++) {
        if (g_str_has_suffix(self->files->pdata[i], name)) {
            return false;
        }
    }
    return MATCHES(LIBRARY, frame[FILE_NAME]) ||
           (frame[PATTERN] != NULL && frame[PATTERN][0] == '-');
}

/* Returns true if @frame is the user's. */
static bool
add_frame(const Sources *self, JsonBuilder *json, char **frame)
{
    const char *file = frame[FILE_NAME];
    unsigned line = (unsigned)g_ascii_strtoull(frame[LINE], NULL, 10);
    bool library = line == 0 || is_library(self, frame);
    g_autofree char *text = library ? NULL : read_inside(self, file);
    const char *path = library ? NULL : match(self, frame, line, text);
    /* Only the repository tells the user's classes from others. */
    bool own = path != NULL ||
               (!library && (file[0] == '/' || g_str_has_suffix(file, ".go")));
    g_autofree char *around = NULL;

    json_text_member(json, "file", file);
    json_text_number(json, "line", line);
    json_text_member(json, "function", frame[FUNCTION]);
    json_text_number(json, "own", own);
    if (path != NULL &&
        (text ? *path != '\0' : g_file_get_contents(path, &text, NULL, NULL))) {
        json_text_member(json, "path", path + strlen(self->root) + 1);
    }
    around = excerpt(text, line, AROUND, AROUND);
    if (around != NULL && strlen(around) < 4096) { /* else it is minified */
        json_text_number(json, "first_line", line - MIN(line - 1, AROUND));
        json_text_member(json, "text", around);
    }
    return own;
}

char *
stack_source_json(World *world, const Scenario *scenario, NodeId host,
                  const char *frames)
{
    g_auto(GStrv) lines = g_strsplit(frames, "\n", -1);
    g_autoptr(GPtrArray) files = g_ptr_array_new_with_free_func(g_free);
    g_autofree char *root = root_of(scenario->path);
    g_autofree char *service =
        g_strdup_printf("/%s/", scenario_host_name(scenario, host));
    Sources self = {world, host, service, root, files};
    g_autoptr(JsonBuilder) json = json_builder_begin_array(json_builder_new());
    g_autoptr(JsonNode) stack = NULL;
    bool seeks = true, passes = false;

    list_files(&self, root);
    /* Beyond a hook for marks, the frames are those of the test. */
    for (unsigned i = 0; i < FRAMES_MAX && lines[i] != NULL &&
                         !g_str_has_prefix(lines[i], "/.seedbed/");
         i++) {
        g_auto(GStrv) frame = g_strsplit(lines[i], "\t", PATTERN + 1);

        if (g_strv_length(frame) > FUNCTION) {
            bool own = add_frame(&self, json_builder_begin_object(json), frame);

            if (own && seeks && !passes) {
                json_text_number(json, "is_source", 1);
            }
            seeks &= !own;
            passes = !own && MATCHES(PASSES, frame[FUNCTION]);
            json_builder_end_object(json);
        }
    }
    stack = json_builder_get_root(json_builder_end_array(json));
    return json_to_string(stack, FALSE);
}
