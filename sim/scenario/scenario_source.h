/* SPDX-License-Identifier: Apache-2.0 */
/* Gets the YAML of a scenario from a file, which may be a Compose file. After
 * an error, the functions return NULL and set @error to one line. */
#ifndef SEEDBED_SCENARIO_SOURCE_H
#define SEEDBED_SCENARIO_SOURCE_H

#include "sim/scenario/yaml/yaml_tree.h"

/* The end of a message about something that this build lacks. */
#define SCENARIO_NEEDS_LINUX "which needs a build without --disable-linux"
#define SCENARIO_FOUND_TEST                                                    \
    "%s: found a result of `seedbed test`, " SCENARIO_NEEDS_LINUX

/* Makes scenarios of Compose projects. The headers of sim/linux/compose
 * describe the functions. */
typedef struct ScenarioTranslator {
    YamlTree *(*translate)(const YamlTree *tree, const char *path,
                           const char *const *sets, unsigned set_count,
                           GError **error);
    /* For the command line: */
    void (*describe_options)(GOptionContext *context);
    void (*take_command)(GPtrArray *words);
    char *(*take_options)(GPtrArray *words, bool has_plan);
    /* About the last translation: */
    const char *(*warning)(void);
    char *(*build_warning)(const char *folder);
    const char *(*stale)(void);
} ScenarioTranslator;

/* A plugin sets it before main(). May be NULL. */
extern const ScenarioTranslator *scenario_source_translator;

/* Returns true if @tree needs the translator. */
bool scenario_source_is_compose(const YamlTree *tree);
/* Returns true if the --set option @set is for the translation, and not for its
 * result. */
bool scenario_source_takes_set(const char *set);
/* Applies @sets to @tree, except those that are for a translation. */
bool scenario_source_apply(YamlTree *tree, const char *const *sets,
                           unsigned set_count, GError **error);
/* Returns a text that names each image in use that is older than one of its
 * sources, or NULL. The variable keeps it for summaries. */
const char *scenario_source_stale(void);
extern const char *scenario_source_old_images;
#define SCENARIO_SOURCE_OLD "old code may run, so build again"

/* Returns the scenario of @path with all @sets. The caller owns it. */
YamlTree *scenario_source_tree(const char *path, const char *const *sets,
                               unsigned set_count, GError **error);
/* Returns a text for scenario_parse(), which needs the same @sets: the file
 * itself, or its translation. @sets may be NULL. The caller owns the text. */
char *scenario_source_text(const char *path, char **sets, size_t *size,
                           GError **error);

#endif
