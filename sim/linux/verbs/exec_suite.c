/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/linux/verbs/exec_suite.h"

#include <stdlib.h>
#include <string.h>

#include "sim/linux/run/node_files.h"
#include "sim/scenario/yaml/yaml_tree.h"
#include "sim/util/mount_wire.h"

#define EXEC_ERROR (g_quark_from_static_string("seedbed-exec"))
/* For a program that lies outside of the project. */
#define PROGRAM_FOLDER "/opt/tests/"
/* Its place in the command, after its working folder. */
#define PROGRAM_WORD 4u
#define GO_PROFILE   "-test.coverprofile="
#define GO_COUNTERS  "-test.gocoverdir="

/* What runtimes and test runners read or set. None has a secret. */
static const char *const usual_variables[] = {
    "GODEBUG",         "GOGC",          "GOMAXPROCS",       "GOMEMLIMIT",
    "GORACE",          "GOTRACEBACK",   "RUST_BACKTRACE",   "RUST_LOG",
    "RUST_MIN_STACK",  "RUST_TEST_*",   "CARGO_MANIFEST_*", "CARGO_PKG_*",
    "CARGO_BIN_EXE_*", "OUT_DIR",       "GTEST_*",          "CK_*",
    "?SAN_OPTIONS",    "UBSAN_OPTIONS", "LD_LIBRARY_PATH",  "srcdir"};

static char *
real_path(const char *file)
{
    char path[PATH_MAX];

    return g_canonicalize_filename(realpath(file, path) ?: file, NULL);
}

/* Returns the nearest folder from @here upwards that has the file @name, or
 * NULL. A home folder is no project. */
static char *
folder_with(const char *here, const char *name)
{
    g_autofree char *file = g_build_filename(here, name, NULL);
    g_autofree char *above = g_path_get_dirname(here);

    if (strcmp(here, "/") == 0 || strcmp(here, g_get_home_dir()) == 0) {
        return NULL;
    }
    return g_file_test(file, G_FILE_TEST_EXISTS) ? g_strdup(here)
                                                 : folder_with(above, name);
}

static void
add_item(GString *items, const char *name, const char *value)
{
    yaml_tree_quote(g_string_append(items, items->len > 0 ? ", " : ""), name);
    if (value != NULL) {
        yaml_tree_quote(g_string_append(items, ": "), value);
    }
}

static char *
list_set(const char *key, const GPtrArray *texts)
{
    g_autoptr(GString) items = g_string_new(NULL);

    for (unsigned i = 0; i < texts->len; i++) {
        add_item(items, texts->pdata[i], NULL);
    }
    return g_strdup_printf("clients.tests.%s=[%s]", key, items->str);
}

static int
by_text(const void *left, const void *right, G_GNUC_UNUSED void *user)
{
    return strcmp(left, right);
}

static gboolean
add_variable(void *name, void *value, void *items)
{
    add_item(items, name, value);
    return FALSE;
}

/* In the order of their names, so that the shell's order makes no
 * difference. */
static char *
variables_set(char **named)
{
    g_auto(GStrv) names = g_listenv();
    g_autoptr(GTree) passed = g_tree_new_full(by_text, NULL, g_free, NULL);
    g_autoptr(GString) items = g_string_new(NULL);

    /* Seedbed reads the results of GoogleTest from its report. */
    g_tree_insert(passed, g_strdup("GTEST_OUTPUT"), "xml:/tmp/gtest.xml");
    for (char **name = names; *name != NULL; name++) {
        bool passes = false;

        for (unsigned i = 0; i < G_N_ELEMENTS(usual_variables); i++) {
            passes |= g_pattern_match_simple(usual_variables[i], *name);
        }
        for (char **one = named; one != NULL && *one != NULL; one++) {
            passes |= g_pattern_match_simple(*one, *name);
        }
        if (passes) {
            g_tree_insert(passed, g_strdup(*name), (void *)g_getenv(*name));
        }
    }
    for (char **one = named; one != NULL && *one != NULL; one++) {
        char *sign = strchr(*one, '=');

        if (sign != NULL) {
            g_tree_insert(passed, g_strndup(*one, (size_t)(sign - *one)),
                          sign + 1);
        }
    }
    g_tree_foreach(passed, add_variable, items);
    return g_strdup_printf("clients.tests.variables={%s}", items->str);
}

/* The project's files are lent. The program is shared, so that a run folder has
 * a copy of it. Returns its path in the client. */
static char *
add_files(ExecSuite *suite, const ExecGiven *given, const char *here,
          const char *program)
{
    g_autoptr(GPtrArray) lent = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GString) shared = g_string_new(NULL);
    bool is_lent = false;
    char *inside;

    g_ptr_array_add(lent, folder_with(here, ".git")
                              ?: folder_with(here, "go.mod")
                              ?: g_strdup(here));
    for (char **path = given->lent; path != NULL && *path != NULL; path++) {
        g_ptr_array_add(lent, real_path(*path));
    }
    g_ptr_array_add(suite->sets, list_set("lend", lent));
    if (mount_path_below(program, "/usr") &&
        !mount_path_below(program, "/usr/local")) {
        return g_strdup(program); /* every client sees it */
    }
    for (unsigned i = 0; i < lent->len; i++) {
        is_lent |= mount_path_below(program, lent->pdata[i]) != NULL;
    }
    inside = is_lent ? g_strdup(program)
                     : g_strconcat(PROGRAM_FOLDER, suite->name, NULL);
    add_item(shared, inside, program);
    g_ptr_array_add(suite->sets,
                    g_strdup_printf("clients.tests.share={%s}", shared->str));
    return inside;
}

/* Without its folder for counters, a test of Go makes one by itself. */
static void
add_argument(ExecSuite *suite, const char *word)
{
    static const char profile[] = "/tmp/cover.out";

    if (g_str_has_prefix(word, GO_PROFILE)) {
        g_ptr_array_add(suite->words, g_strconcat(GO_PROFILE, profile, NULL));
        g_ptr_array_add(suite->inside, g_strdup(profile));
        g_ptr_array_add(suite->outside, g_strdup(word + strlen(GO_PROFILE)));
    } else if (!g_str_has_prefix(word, GO_COUNTERS)) {
        g_ptr_array_add(suite->words, g_strdup(word));
    }
}

/* Returns true if `go test` has made the arguments @words, without -v. */
static bool
lacks_verbose(char **words)
{
    bool is_go = false;

    for (; *words != NULL; words++) {
        if (g_str_has_prefix(*words, "-test.v=")) {
            return false;
        }
        is_go |= strcmp(*words, "-test.paniconexit0") == 0;
    }
    return is_go;
}

ExecSuite *
exec_suite_new(const ExecGiven *given, GError **error)
{
    g_autofree char *found = g_find_program_in_path(given->words[0]);
    g_autofree char *here = real_path("."), *folder = NULL, *program = NULL;
    ExecSuite *suite;

    if (found == NULL) {
        g_set_error(error, EXEC_ERROR, 0,
                    "found '%s', expected an executable file", given->words[0]);
        return NULL;
    }
    for (char **path = given->lent; path != NULL && *path != NULL; path++) {
        if (!g_file_test(*path, G_FILE_TEST_EXISTS)) {
            g_set_error(error, EXEC_ERROR, 0,
                        "--lend: found '%s', expected a folder", *path);
            return NULL;
        }
    }
    /* A later error would show the values of all variables. */
    for (char **one = given->variables; one != NULL && *one != NULL; one++) {
        if (!g_regex_match_simple("^[A-Za-z_*?][\\w*?]*(=|$)", *one,
                                  G_REGEX_RAW, 0)) {
            g_set_error(error, EXEC_ERROR, 0,
                        "--env: found '%.*s', expected the name of a variable",
                        (int)strcspn(*one, "="), *one);
            return NULL;
        }
    }
    suite = g_new0(ExecSuite, 1);
    suite->name = g_path_get_basename(found);
    /* A link keeps its name, which may tell the program what to do. */
    program = g_path_get_dirname(found);
    folder = real_path(program);
    g_free(program);
    program = g_build_filename(folder, suite->name, NULL);
    suite->words = g_ptr_array_new_with_free_func(g_free);
    suite->sets = g_ptr_array_new_with_free_func(g_free);
    suite->inside = g_ptr_array_new_with_free_func(g_free);
    suite->outside = g_ptr_array_new_with_free_func(g_free);
    g_ptr_array_add(suite->words, g_strdup("sh"));
    g_ptr_array_add(suite->words, g_strdup("-c"));
    /* No test runs right after a boot, with a monotonic clock near 0. */
    g_ptr_array_add(suite->words,
                    g_strdup("sleep 100; cd \"$0\" && exec \"$@\""));
    g_ptr_array_add(suite->words, g_strdup(here));
    g_ptr_array_add(suite->words, add_files(suite, given, here, program));
    g_assert(suite->words->len == PROGRAM_WORD + 1);
    suite->places = suite->sets->len;
    for (char **word = given->words + 1; *word != NULL; word++) {
        add_argument(suite, *word);
    }
    if (given->names_tests && lacks_verbose(given->words)) {
        add_argument(suite, "-test.v=true");
    }
    for (char **path = given->kept; path != NULL && *path != NULL; path++) {
        g_ptr_array_add(suite->inside, g_canonicalize_filename(*path, here));
        g_ptr_array_add(suite->outside, g_canonicalize_filename(*path, here));
    }
    g_ptr_array_add(suite->sets, list_set("keep", suite->inside));
    g_ptr_array_add(suite->sets, variables_set(given->variables));
    for (char **set = given->sets; set != NULL && *set != NULL; set++) {
        g_ptr_array_add(suite->sets, g_strdup(*set));
    }
    return suite;
}

char **
exec_suite_sets(const ExecSuite *suite, char **more)
{
    g_autoptr(GPtrArray) words = g_ptr_array_copy(suite->words, NULL, NULL);
    GPtrArray *sets = g_ptr_array_new();

    g_ptr_array_set_free_func(words, NULL);
    for (; more != NULL && *more != NULL; more++) {
        g_ptr_array_add(words, *more);
    }
    g_ptr_array_add(sets, list_set("command", words));
    for (unsigned i = 0; i < suite->sets->len; i++) {
        g_ptr_array_add(sets, g_strdup(suite->sets->pdata[i]));
    }
    g_ptr_array_add(sets, NULL);
    return (char **)g_ptr_array_free(sets, FALSE);
}

char **
exec_suite_places(const ExecSuite *suite)
{
    GPtrArray *sets = g_ptr_array_new();

    for (unsigned i = 0; i < suite->places; i++) {
        g_ptr_array_add(sets, g_strdup(suite->sets->pdata[i]));
    }
    for (unsigned i = PROGRAM_WORD - 1; i <= PROGRAM_WORD; i++) {
        GString *set = g_string_new(NULL);

        g_string_printf(set, "clients.tests.command.%u=", i);
        yaml_tree_quote(set, suite->words->pdata[i]);
        g_ptr_array_add(sets, g_string_free(set, FALSE));
    }
    g_ptr_array_add(sets, NULL);
    return (char **)g_ptr_array_free(sets, FALSE);
}

bool
exec_suite_return_files(const ExecSuite *suite, const char *folder,
                        GError **error)
{
    for (unsigned i = 0; i < suite->inside->len; i++) {
        g_autofree char *kept = g_build_filename(
            folder, NODE_FILES_FOLDER, "c2", suite->inside->pdata[i], NULL);
        char *words[] = {"cp", "-RT", "--", kept, suite->outside->pdata[i],
                         NULL};
        int status;

        if (g_file_test(kept, G_FILE_TEST_EXISTS) &&
            (!g_spawn_sync(NULL, words, NULL, G_SPAWN_SEARCH_PATH, NULL, NULL,
                           NULL, NULL, &status, NULL) ||
             status != 0)) {
            g_set_error(error, EXEC_ERROR, 0, "cannot write %s", words[4]);
            return false;
        }
    }
    return true;
}

void
exec_suite_free(ExecSuite *suite)
{
    g_free(suite->name);
    g_ptr_array_unref(suite->words);
    g_ptr_array_unref(suite->sets);
    g_ptr_array_unref(suite->inside);
    g_ptr_array_unref(suite->outside);
    g_free(suite);
}
