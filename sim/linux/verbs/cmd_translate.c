/* SPDX-License-Identifier: Apache-2.0 */
/* `seedbed translate`: prints the scenario that a Compose file stands for. */
#include <stdio.h>

#include "sim/cmd/command.h"
#include "sim/scenario/catalogue.h"
#include "sim/scenario/scenario_source.h"

static int
cmd_translate(int argc, char **argv)
{
    g_auto(CommandOptions) given = {0};
    const GOptionEntry entries[] = {
        {"set", 0, 0, G_OPTION_ARG_FILENAME_ARRAY, &given.sets,
         "set any key of the scenario; may be repeated", "path.to.key=VALUE"},
        {NULL, 0, 0, 0, NULL, NULL, NULL}};
    g_autoptr(GError) error = NULL;
    g_autofree char *path = NULL, *text = NULL;
    char *operands[1];
    YamlTree *tree;
    int status;

    if (!command_parse(&argc, &argv, "FILE",
                       "seedbed translate compose.yaml --tests tests", entries,
                       NULL, 1, 1, operands, &status)) {
        return status;
    }
    path = catalogue_find(operands[0]);
    tree = scenario_source_tree(path, (const char *const *)given.sets,
                                given.sets ? g_strv_length(given.sets) : 0,
                                &error);
    if (tree == NULL) {
        command_complain("translate", "%s", error->message);
        return RUN_BAD_ARGUMENTS;
    }
    text = yaml_tree_text(tree);
    fputs(text, stdout);
    yaml_tree_free(tree);
    return 0;
}

COMMAND_PROVIDE("translate", cmd_translate)
