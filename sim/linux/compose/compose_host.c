/* SPDX-License-Identifier: Apache-2.0 */
/* The project is a bind mount, so a run folder stores it. Toolchains are
 * too large for that, and are only lent. */
#include "sim/linux/compose/compose_host.h"

#include <stdlib.h>
#include <string.h>

#include "sim/linux/compose/compose_variables.h"
#include "sim/scenario/scenario_mounts.h"

/* Other variables would make a seed depend on the terminal or the CI job, and
 * put its secrets into run folders. */
#define OF_TOOLS                                                               \
    "^(PATH|HOME|CI|CC|CXX|LD_LIBRARY_PATH|CLASSPATH|"                         \
    "\\w+_(HOME|ROOT|OPTS)|CONDA_PREFIX|NODE_(PATH|OPTIONS)|GO[A-Z0-9]+|"      \
    "(CGO_|PYTHON|PYENV_|RUBY|RBENV_|GEM_|BUNDLE_|RUST|CARGO_|ASDF_|PERL|PHP|" \
    "DOTNET_|PLAYWRIGHT_|DJANGO_|SPRING_|MAVEN_ARGS|JDK_JAVA_)\\w*|\\w+_ENV|"  \
    "(\\w+_|PY)?(TEST|INTEGRATION|E2E)\\w*|(RUN|SKIP|JAVA)_\\w+)$"
#define OF_STORES                                                              \
    "^(PG[A-Z]+|(DB|DATABASE|POSTGRES|MYSQL|REDIS|MONGO(DB)?)_\\w+)$"
#define SECRET "TOKEN|SECRET|KEY|AUTH|CREDENTIAL|__"
#define OF_SESSION                                                             \
    "^(GITHUB|GITLAB|CI|RUNNER|SSH|SEEDBED|DOCKER|BASH)_|DISPLAY|(?i:proxy)"
#define LOCAL "\\b(localhost|127\\.0\\.0\\.1)\\b"

/* The kernel shows or makes up these folders. */
#define OF_KERNEL                                                              \
    "^/((bin|sbin|lib|lib32|lib64|usr|etc|dev|proc|sys|run)(/"                 \
    ".*)?|tmp|var|var/tmp|)$"

static bool
matches(const char *pattern, const char *text)
{
    return g_regex_match_simple(pattern, text, G_REGEX_RAW, 0);
}

static bool
is_passed(const char *name, const char *value)
{
    return matches("^[A-Za-z]\\w*$", name) && !matches(OF_SESSION, name) &&
           g_utf8_validate(value, -1, NULL) && !matches(SECRET, name) &&
           (matches(LOCAL, value) || !matches("://", value)) &&
           (matches(OF_STORES, name) ||
            (!matches("PASSW", name) &&
             (matches(OF_TOOLS, name) || matches(LOCAL, value))));
}

/* Adds @path and the place that it leads to, unless the tests see them. */
static void
lend(Compose *compose, YamlNode *lent, const char *here, const char *path)
{
    g_autofree char *real = path[0] == '/' ? realpath(path, NULL) : NULL;
    g_autofree char *plain = g_canonicalize_filename(path, "/");

    for (unsigned i = 0; real != NULL && i < 2; i++) {
        const char *one = i == 0 ? real : plain;
        bool seen = matches(OF_KERNEL, one) ||
                    mount_path_below(one, here) != NULL ||
                    !g_utf8_validate(one, -1, NULL);

        COMPOSE_EACH (other, lent) {
            seen |= mount_path_below(one, other->text) != NULL;
        }
        if (!seen) {
            compose_tree_set(compose, lent, NULL, one);
        }
    }
}

/* A program in PREFIX/bin needs the rest of PREFIX. In a virtual environment,
 * python is a link to another prefix. */
static void
lend_tools(Compose *compose, YamlNode *lent, const char *here, const char *path)
{
    g_autofree char *python =
        realpath(compose_tree_path(compose, path, "python"), NULL);
    const char *const places[] = {path, python};

    for (unsigned i = 0; i < 2 && places[i] != NULL; i++) {
        g_auto(GStrv) parts = g_regex_split_simple(
            "/(?:s?bin|shims)(?:/[^/]*)?$", places[i], G_REGEX_RAW, 0);

        lend(compose, lent, here, parts[0] ?: "");
        lend(compose, lent, here, places[i]);
    }
}

/* Links in @folder, such as .env or node_modules, may leave the project. */
static void
lend_links(Compose *compose, YamlNode *lent, const char *top,
           const char *folder)
{
    g_autoptr(GDir) entries = g_dir_open(folder, 0, NULL);
    g_autoptr(GSList) links = NULL;

    for (const char *name; entries && (name = g_dir_read_name(entries));) {
        char *path = compose_tree_printf(compose, "%s/%s", folder, name);

        if (g_file_test(path, G_FILE_TEST_IS_SYMLINK)) {
            links = g_slist_insert_sorted(links, path, (GCompareFunc)strcmp);
        }
    }
    for (const GSList *at = links; at != NULL; at = at->next) {
        lend(compose, lent, top, at->data);
    }
}

static void
lend_all(Compose *compose, YamlNode *lent, const char *here,
         const YamlNode *variables, const char *program)
{
    const char *const usual[] = {"/usr/local", "/etc/ld.so.cache", "/opt",
                                 "/nix", "/snap"};
    g_autofree char *real = realpath(program, NULL),
                    *folder = g_path_get_dirname(program);

    for (unsigned i = 0; i < G_N_ELEMENTS(usual); i++) {
        if (g_file_test(usual[i], G_FILE_TEST_EXISTS)) {
            compose_tree_set(compose, lent, NULL, usual[i]);
        }
    }
    lend(compose, lent, here, compose_tree_text(variables, "HOME") ?: "");
    COMPOSE_EACH (variable, variables) {
        g_auto(GStrv) paths = g_strsplit(variable->text, ":", -1);

        for (char **path = paths; *path != NULL; path++) {
            lend_tools(compose, lent, here, *path);
        }
    }
    lend_tools(compose, lent, here, folder);
    lend_tools(compose, lent, here, real ?: "");
}

static int
by_text(gconstpointer one, gconstpointer other, gpointer unused)
{
    (void)unused;
    return strcmp(*(char *const *)one, *(char *const *)other);
}

/* Returns the absolute path of the program @word, or NULL. */
static const char *
find_program(Compose *compose, const char *word, const char *search)
{
    const char *list = search ?: "/usr/bin:/bin";
    g_auto(GStrv) folders = g_strsplit(strchr(word, '/') ? "." : list, ":", -1);

    for (char **folder = folders; *folder != NULL; folder++) {
        const char *path =
            compose_tree_path(compose, **folder ? *folder : ".", word);

        if (g_file_test(path, G_FILE_TEST_IS_EXECUTABLE) &&
            !g_file_test(path, G_FILE_TEST_IS_DIR)) {
            return compose_tree_keep(compose,
                                     g_canonicalize_filename(path, NULL));
        }
    }
    return NULL;
}

/* Returns the value of the last line "@name=..." in @file, or NULL. */
static const char *
stored_setting(Compose *compose, const char *file, const char *name)
{
    const char *start = compose_tree_printf(compose, "\n%s=", name);
    g_autofree char *text = NULL;
    char *at =
        g_file_test(file, G_FILE_TEST_IS_REGULAR) &&
                g_file_get_contents(file, &text, NULL, NULL)
            ? g_strrstr(compose_tree_printf(compose, "\n%s", text), start)
            : NULL;

    return at != NULL
               ? g_strdelimit(
                     compose_tree_keep(
                         compose, g_utf8_make_valid(at + strlen(start), -1)),
                     "\n", '\0')
               : NULL;
}

/* Returns the variable @name, or @fallback if it is missing or empty. */
static const char *
value_or(const YamlNode *variables, const char *name, const char *fallback)
{
    const char *value = compose_tree_text(variables, name);

    return value != NULL && *value != '\0' ? value : fallback;
}

/* Returns the setting @name as Go finds it: in a variable, in the file of
 * `go env -w`, or in that of the installation. Returns "" if there is none. */
static const char *
go_setting(Compose *compose, const YamlNode *variables, const char *name)
{
    const char *config =
        value_or(variables, "XDG_CONFIG_HOME",
                 compose_tree_printf(compose, "%s/.config",
                                     value_or(variables, "HOME", "")));
    const char *own = value_or(variables, "GOENV",
                               compose_tree_path(compose, config, "go/env"));
    g_autofree char *go = realpath(
        find_program(compose, "go", compose_tree_text(variables, "PATH")) ?: "",
        NULL);
    const char *root =
        value_or(variables, "GOROOT",
                 compose_tree_keep(
                     compose, g_canonicalize_filename("../..", go ?: "/")));
    const char *installed = compose_tree_path(compose, root, "go.env");

    return value_or(variables, name, stored_setting(compose, own, name))
               ?: stored_setting(compose, installed, name) ?: "";
}

/* Some projects ask for "127.0.0.1 postgres" in /etc/hosts. The name of this
 * machine is left out, so that other machines have the same scenario. */
static void
add_local_names(Compose *compose, const YamlNode *hosts)
{
    g_autoptr(GRegex) pattern =
        g_regex_new("(?:^[ \\t]*127\\.0\\.0\\.1|\\G(?!^))[ \\t]+(\\w[\\w.-]*)",
                    G_REGEX_RAW | G_REGEX_MULTILINE, 0, NULL);
    g_autoptr(GMatchInfo) match = NULL;
    g_autofree char *text = NULL;

    g_regex_match(pattern,
                  g_file_get_contents("/etc/hosts", &text, NULL, NULL) ? text
                                                                       : "",
                  0, &match);
    for (; g_match_info_matches(match); g_match_info_next(match, NULL)) {
        g_autofree char *name = g_match_info_fetch(match, 1);

        if (!g_str_has_prefix(name, "localhost") &&
            strcmp(name, g_get_host_name()) != 0) {
            compose_tree_set(compose, hosts, name, "127.0.0.1");
        }
    }
}

/* Returns the top of the Git repository around @here, or else @here. */
static const char *
top_of(Compose *compose, const char *here)
{
    char *top = compose_tree_printf(compose, "%s", here);

    for (; mount_path_below(g_get_home_dir(), top) == NULL && *top != '\0';
         *strrchr(top, '/') = '\0') {
        if (g_file_test(compose_tree_path(compose, top, ".git"),
                        G_FILE_TEST_EXISTS)) {
            return top;
        }
    }
    return here;
}

/* Returns the path after @key in the file @name of the folder @in, or @in. */
static const char *
follow(Compose *compose, const char *in, const char *name, const char *key)
{
    char *text = NULL;

    g_file_get_contents(compose_tree_path(compose, in, name), &text, 0, NULL);
    return text && g_str_has_prefix(compose_tree_keep(compose, text), key)
               ? compose_tree_path(compose, in, g_strchomp(text + strlen(key)))
               : in;
}

YamlNode *
compose_host_service(Compose *compose, const YamlNode *command,
                     const YamlNode *job)
{
    YamlNode *node =
        compose_tree_yaml(compose, command,
                          "{command: [], environment: {LANG: C.UTF-8}, "
                          "volumes: [{type: bind}], user: node, "
                          "network_mode: host, extra_hosts: {}, "
                          "x-seedbed: {lend: [], mounts: {}}}");
    YamlNode *words = node->items[0], *variables = node->items[1];
    YamlNode *lent = (YamlNode *)compose_tree_get(node, "x-seedbed.lend");
    const char *here = compose_tree_keep(compose, realpath(".", NULL)) ?: "/";
    g_auto(GStrv) names = g_listenv();
    const char *top = top_of(compose, here);
    const char *git = compose_tree_path(compose, top, ".git"), *program;

    g_assert(command->count > 0);
    g_qsort_with_data(names, (int)g_strv_length(names), sizeof *names, by_text,
                      NULL);
    for (char **name = names; *name != NULL; name++) {
        if (is_passed(*name, compose_variables_get(NULL, *name) ?: "")) {
            compose_tree_set(compose, variables, *name,
                             compose_variables_get(NULL, *name));
        }
    }
    COMPOSE_EACH (item, compose_tree_get(job, "env")) {
        compose_tree_set(compose, variables, item->key ?: "", item->text);
    }
    if (compose_tree_get(job, "container")) { /* it calls services by name */
        compose_tree_put(compose, node, "network_mode", NULL);
    }
    COMPOSE_EACH (word, command) {
        g_auto(GStrv) pair = g_strsplit(word->text, "=", 2);

        if (words->count == 0 && matches("^[A-Za-z_]\\w*=", word->text)) {
            compose_tree_set(compose, variables, pair[0], pair[1]);
        } else {
            compose_tree_set(compose, words, NULL, word->text);
        }
    }
    /* Go would print the results of a real run from its cache. */
    compose_tree_set(compose, variables, "GOFLAGS",
                     g_strchomp(compose_tree_printf(
                         compose, "-count=1 %s",
                         go_setting(compose, variables, "GOFLAGS"))));
    compose_tree_set(compose, variables, "PWD", here);
    add_local_names(compose, compose_tree_get(node, "extra_hosts"));
    compose_tree_set(compose, node, "working_dir", here);
    compose_tree_set(compose, node->items[2]->items[0], "source", top);
    compose_tree_set(compose, node->items[2]->items[0], "target", top);
    program = words->count > 0
                  ? find_program(compose, words->items[0]->text,
                                 compose_tree_text(variables, "PATH"))
                  : NULL;
    if (program == NULL) {
        compose_tree_expect(
            compose, words->count > 0 ? words->items[0] : command,
            "a program of this machine, or --run SERVICE for one of an image");
    } else if (strcmp(g_get_home_dir(), here) == 0) {
        compose_tree_fail(
            compose, command,
            "found %s as the current folder, expected that of a project; "
            "run folders would store all your files",
            here);
    } else {
        const char *const of_go[] = {"GOPATH", "GOMODCACHE", "GOCACHE"};

        lend_all(compose, lent, top, variables, program);
        lend_links(compose, lent, top, top);
        lend_links(compose, lent, top, here);
        for (unsigned i = 0; i < G_N_ELEMENTS(of_go); i++) {
            lend(compose, lent, top, go_setting(compose, variables, of_go[i]));
        }
    }
    if (g_file_test(git, G_FILE_TEST_IS_REGULAR)) { /* as in a worktree */
        git = follow(compose, top, ".git", "gitdir: ");
        lend(compose, lent, top, follow(compose, git, "commondir", ""));
        lend(compose, lent, top, git);
    } else if (g_file_test(git, G_FILE_TEST_EXISTS)) { /* with all settings */
        compose_tree_set(compose, lent, NULL, git);
        compose_tree_set(compose, compose_tree_get(node, "x-seedbed.mounts"),
                         git, "noexec");
    }
    return node;
}
