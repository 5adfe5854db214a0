/* SPDX-License-Identifier: Apache-2.0 */
/* Reads Compose files into one map, as `docker compose config` does. */
#ifndef SEEDBED_COMPOSE_PROJECT_H
#define SEEDBED_COMPOSE_PROJECT_H

#include "sim/linux/compose/compose_tree.h"

typedef struct ComposeProject {
    const YamlNode *files;
    const YamlNode *root;      /* in the forms of compose_keys_read() */
    const YamlNode *variables; /* see compose_variables.h */
    const char *name;          /* the names of built images begin with it */
    bool renamed;              /* by --project-name */
} ComposeProject;

/* Reads and merges the files of the list @files, which is not empty. Resolves
 * variables, extends and include. @settings is the key `compose`, or NULL. */
ComposeProject compose_project_read(Compose *compose, const YamlNode *files,
                                    const YamlNode *settings);
/* Returns true if Compose accepts @text as the name of a project. */
bool compose_project_is_name(const char *text);
/* Returns the list in COMPOSE_FILE, which may be empty. Its paths start at the
 * current folder. @env_files is a list, or NULL for .env. */
const YamlNode *compose_project_listed(Compose *compose,
                                       const YamlNode *env_files);
/* Returns the file that Compose reads first if no option names one, or NULL.
 * @env_files ends with NULL. The caller owns the path. */
char *compose_project_find(char *const *env_files);
/* Returns a map of the services that run: those without profiles, those with
 * one of the list @profiles, and those with a profile of the service @tests.
 * Both may be NULL. */
YamlNode *compose_project_services(Compose *compose,
                                   const ComposeProject *project,
                                   const YamlNode *profiles,
                                   const YamlNode *tests);

#endif
