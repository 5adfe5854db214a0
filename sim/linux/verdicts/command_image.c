/* SPDX-License-Identifier: Apache-2.0 */
/* The fields of an image are those of the OCI Image Format Specification,
 * "Image Configuration". */
#include "sim/linux/verdicts/command_image.h"

#include <string.h>

#include "sim/linux/image/image.h"
#include "sim/linux/verdicts/command_container.h"
#include "sim/linux/verdicts/command_users.h"
#include "sim/linux/verdicts/kernel_settings.h"
#include "sim/scenario/scenario_command.h"
#include "sim/util/command_words.h"
#include "sim/util/shell_word.h"

const Image *
command_image_of(const ScenarioCommand *command)
{
    return command->image != NULL ? image_get(command->image, NULL) : NULL;
}

ScenarioCommand
command_image_replace(const ScenarioCommand *command, const char *image)
{
    ScenarioCommand copy = *command;

    if (image != NULL) {
        copy.image = (char *)image;
        copy.build = NULL;
    }
    return copy;
}

char **
command_image_references(char **images)
{
    char **copy = g_strdupv(images);

    for (char **at = copy; at != NULL && *at != NULL; at++) {
        g_auto(GStrv) pair = g_strsplit(*at, "\n", 2);
        const Image *image = image_get(pair[1], NULL);

        g_free(*at);
        *at =
            g_strjoin("\n", pair[0], image ? image->reference : pair[1], NULL);
    }
    return copy;
}

/* If the image @reference is missing, adds its name to @names, and the command
 * that gets it to @commands. */
static void
add_missing(const char *reference, const char *build, GString *names,
            GString *commands)
{
    g_autoptr(GError) error = NULL;
    g_autofree char *name = image_name(reference);
    g_autofree char *item = g_strconcat(" ", reference, ",", NULL);

    if (image_get(reference, &error) == NULL &&
        g_error_matches(error, IMAGE_ERROR, IMAGE_ERROR_MISSING) &&
        strstr(names->str, item) == NULL) {
        g_string_append(names, item);
        if (name[0] == '/') {
            return;
        }
        /* A new build would not have the digest that a run folder asks for. */
        build = strcmp(name, reference) == 0 ? build : NULL;
        g_string_append_printf(commands, "%s%s", commands->len > 0 ? "; " : "",
                               build ?: "docker pull");
        if (build == NULL) {
            shell_word(commands, name);
        }
    }
}

/* Returns the message for @error, by which the image of @command is missing. */
static char *
describe_missing(const Scenario *scenario, const ScenarioCommand *command,
                 const GError *error)
{
    g_autoptr(GString) names = g_string_new(NULL),
                       commands = g_string_new(NULL);
    const ScenarioCommand *one;
    bool several;

    for (unsigned i = 0; (one = scenario_command_at(scenario, i)); i++) {
        if (one->image != NULL) {
            add_missing(one->image, one->build, names, commands);
        }
        for (char **at = one->images; at != NULL && *at != NULL; at++) {
            add_missing(strchr(*at, '\n') + 1, NULL, names, commands);
        }
    }
    g_assert(names->len > 0);
    several =
        strchr(g_string_truncate(names, names->len - 1)->str, ',') != NULL;
    if (commands->len > 0) {
        g_string_append(g_string_prepend(commands, "; try `"), "`");
    }
    return g_strdup_printf(
        "%s: this machine lacks the image%s%s%s%s", names->str + 1,
        several ? "s" : "",
        strchr(command->image, ' ') != NULL
            ? "; `seedbed pack --images` includes those of a run"
            : "",
        commands->str, image_obstacles(error));
}

char *
command_image_check(const Scenario *scenario, const ScenarioCommand *command,
                    const char **key)
{
    g_autoptr(GPtrArray) unused = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GError) error = NULL;
    const Image *image = image_get(command->image, &error);
    g_autofree char *text = NULL, *home = NULL, *shown = NULL;
    const char *user;

    *key = "image";
    if (g_error_matches(error, IMAGE_ERROR, IMAGE_ERROR_MISSING)) {
        return describe_missing(scenario, command, error);
    }
    if (image == NULL) {
        return g_strdup(error->message);
    }
    text = command_image_text(command, command->text);
    if (strcmp(text, COMMAND_WORDS_MARK) == 0) {
        return g_strdup(
            "found no command in the image, expected the key command");
    }
    *key = command_container_add(unused, command);
    if (*key != NULL) {
        return g_strdup("found an unknown user or group, expected numbers, or "
                        "names that the image has");
    }
    user = command->user ?: image->user;
    *key = command->user != NULL ? "user" : "image";
    home = command_users_add_of_image(unused, image->folder, user);
    shown = g_strescape(user, NULL);
    return home != NULL
               ? NULL
               : g_strdup_printf("found the user \"%.80s\", expected "
                                 "numbers, or names that the image has",
                                 shown);
}

/* Entry points look at their first argument. So text reaches them as words,
 * unless it needs a shell. */
char *
command_image_text(const ScenarioCommand *command, const char *text)
{
    const Image *image = command_image_of(command);
    g_autofree char *entrypoint =
        command->entrypoint != NULL || image == NULL
            ? g_strdup(command->entrypoint ?: COMMAND_WORDS_MARK)
            : command_words_join(image->entrypoint);
    g_autofree char *words = NULL;

    if (strcmp(text, COMMAND_WORDS_MARK) == 0 && image != NULL &&
        command->entrypoint == NULL) {
        words = command_words_join(image->command);
    } else if (text[0] == '\0' || strcmp(entrypoint, COMMAND_WORDS_MARK) == 0) {
        return g_strdup(text);
    } else if (g_str_has_prefix(text, COMMAND_WORDS_MARK) ||
               !g_regex_match_simple("[$`;&|<>()*?~#]|\\n.|^\\s*(\\w+=|exec )",
                                     text, G_REGEX_RAW, 0)) {
        words = command_words_parse(text);
    }
    words = words
                ?: command_words_join(
                       (char *[]){"/bin/sh", "-c", (char *)text, NULL});
    return g_strconcat(entrypoint, words + 1, NULL);
}

const char *
command_image_home(const ScenarioCommand *command)
{
    const Image *image = command_image_of(command);

    if (image == NULL || command->workdir != NULL) {
        return command->workdir ?: COMMAND_USERS_HOME;
    }
    return image->workdir[0] == '/' ? image->workdir : "/";
}

char **
command_image_add(GPtrArray *settings, const ScenarioCommand *command,
                  char **variables)
{
    const Image *image = command_image_of(command);
    g_autofree char *home = command_users_add_of_image(
        settings, image->folder, command->user ?: image->user);

    kernel_settings_image(settings, "%s", image->folder);
    kernel_settings_container(settings);
    if (command->init) {
        kernel_settings_init(settings);
    }
    for (unsigned i = g_strv_length(image->variables); i-- > 0;) {
        g_auto(GStrv) pair = g_strsplit(image->variables[i], "=", 2);

        if (g_strv_length(pair) == 2) {
            variables = g_environ_setenv(variables, pair[0], pair[1], FALSE);
        }
    }
    variables = g_environ_setenv(
        variables, "HOSTNAME",
        command->hostname ?: g_environ_getenv(variables, "NODE_NAME"), FALSE);
    return g_environ_setenv(variables, "HOME", home, FALSE);
}
