/* SPDX-License-Identifier: Apache-2.0 */
/* As --set options they reach shards, merges and printed commands, which need
 * to know nothing of Compose. */
#include "sim/linux/compose/compose_options.h"

#include <string.h>

#include "sim/linux/compose/compose_project.h"
#include "sim/scenario/catalogue.h"
#include "sim/util/arguments.h"

/* The options from LISTS on have one value, which is quoted before NAMES. */
enum { FILES, ENV_FILES, LISTS = 6, NAMES = 9 };

static const struct {
    const char *name, *key, *value, *help;
} options[] = {
    {"file", "more_files", "FILE",
     "read this Compose file or workflow; may be repeated"},
    {"env-file", "env_files", "FILE",
     "read Compose's variables from FILE, not from .env"},
    {"profile", "profiles", "NAME", "also start the services of this profile"},
    {"without", "without", "SERVICE",
     "leave out this service; may be repeated"},
    {"setup", "setup", "SERVICE=COMMAND",
     "run this before the tests; may be repeated"},
    {"matrix", "matrix", "KEY=VALUE",
     "choose this value of a workflow's matrix"},
    {"job", "job", "NAME", "take the services of this job of a workflow"},
    {"step", "step", "NAME", "take the variables of this step of the job"},
    {"entrypoint", "entrypoint", "COMMAND",
     "replace the entry point for --run"},
    {"project-name", "project_name", "NAME",
     "the project's name, as with Compose's -p"},
    {"tests", "tests", "SERVICE",
     "run this service of a Compose file as the tests"},
    {"run", "run", "SERVICE",
     "run the tests behind -- as `docker compose run` does"},
    {"exec", "exec", "SERVICE",
     "run the tests behind -- as `docker compose exec` does"},
};

void
compose_options_describe(GOptionContext *context)
{
    static char *unused;

    for (unsigned i = 0; i < G_N_ELEMENTS(options); i++) {
        const GOptionEntry entries[2] = {{options[i].name, i == FILES ? 'f' : 0,
                                          0, G_OPTION_ARG_FILENAME, &unused,
                                          options[i].help, options[i].value}};

        g_option_context_add_main_entries(context, entries, NULL);
    }
    g_option_context_set_description(
        context, "With a Compose file, \"-- COMMAND...\" at the end runs this "
                 "machine's COMMAND as the tests.\n");
}

static char *
set_list(const char *key, char *const *values, unsigned count)
{
    GString *set = g_string_new(NULL);

    g_assert(count > 0);
    g_string_printf(set, "--set=compose.%s=", key);
    for (unsigned i = 0; i < count; i++) {
        yaml_tree_quote(g_string_append_c(set, i == 0 ? '[' : ','), values[i]);
    }
    return g_string_free(g_string_append_c(set, ']'), FALSE);
}

/* Returns the index of "--", or the number of words. */
static unsigned
end_of_options(GPtrArray *words)
{
    unsigned at = words->len;

    g_ptr_array_find_with_equal_func(words, "--", g_str_equal, &at);
    return at;
}

/* Returns true if @word names a scenario or, with @folder, a folder. */
static bool
is_operand(const char *word, bool folder)
{
    g_autofree char *path = catalogue_find(word);

    if (g_file_test(path, G_FILE_TEST_IS_DIR)) {
        return folder;
    }
    return g_regex_match_simple("\\.(ya?ml|json)$", path, G_REGEX_RAW, 0) ||
           (g_file_test(path, G_FILE_TEST_EXISTS) &&
            !g_str_has_suffix(path, ".sh") &&
            !g_file_test(path, G_FILE_TEST_IS_EXECUTABLE));
}

void
compose_options_take_command(GPtrArray *words)
{
    unsigned at = end_of_options(words),
             count = words->len - MIN(at + 1, words->len);
    char **command = count > 0 ? (char **)words->pdata + at + 1 : NULL;
    char *set;

    if (count == 0 ||
        (count == 1 &&
         is_operand(*command, strcmp(words->pdata[0], "retest") == 0))) {
        return;
    }
    set = set_list("command", command, count);
    g_ptr_array_set_size(words, (int)at);
    g_ptr_array_insert(words, MIN(1, (int)at), set);
}

/* A program often has its project's name. On some disks, all files are
 * executable. */
static bool
is_plan(const char *word)
{
    bool found = g_file_test(word, G_FILE_TEST_IS_REGULAR);

    if (found && g_file_test(word, G_FILE_TEST_IS_EXECUTABLE)) {
        YamlTree *tree = yaml_tree_load(word, NULL);

        found = tree != NULL && yaml_tree_root(tree)->text == NULL;
        g_clear_pointer(&tree, yaml_tree_free);
    }
    return found || !compose_project_is_name(word);
}

char *
compose_options_take(GPtrArray *words, bool has_plan)
{
    g_autoptr(GPtrArray) sets = g_ptr_array_new();
    char *first = NULL;
    unsigned end;

    for (unsigned i = 1; i < words->len; i++) {
        char **word = (char **)&words->pdata[i - 1];

        if (strcmp(*word, "-p") == 0 && (!has_plan || !is_plan(word[1]))) {
            g_free(*word);
            *word = g_strdup("--project-name");
        }
    }
    for (unsigned i = 0; i < G_N_ELEMENTS(options); i++) {
        g_auto(GStrv) values =
            arguments_take_all(words, options[i].name, i == FILES ? 'f' : 0);

        if (i < LISTS && *values != NULL) {
            g_ptr_array_add(
                sets, set_list(options[i].key, values, g_strv_length(values)));
        }
        for (char **value = values; i >= LISTS && *value != NULL; value++) {
            GString *set = g_string_new(NULL);

            g_string_printf(set, "--set=compose.%s=%s", options[i].key,
                            i < NAMES ? "" : *value);
            if (i < NAMES) {
                yaml_tree_quote(set, *value);
            }
            g_ptr_array_add(sets, g_string_free(set, FALSE));
        }
        if (i == FILES) {
            first = g_strdup(*values);
        } else if (i == ENV_FILES && first == NULL) {
            first = compose_project_find(values);
        }
    }
    end = end_of_options(words);
    /* The last option may lack its value. */
    end -= end > 1 && g_regex_match_simple("^-[a-z-]+$", words->pdata[end - 1],
                                           G_REGEX_RAW, 0);
    for (unsigned i = 0; i < sets->len; i++) {
        g_ptr_array_insert(words, (int)(end + i), sets->pdata[i]);
    }
    return first;
}
