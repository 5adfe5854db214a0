/* SPDX-License-Identifier: Apache-2.0 */
/* The key `command` of nodes and clients, and the keys that go with it. After
 * an error, functions with a reader have reported it and return false. */
#ifndef SEEDBED_SCENARIO_COMMAND_H
#define SEEDBED_SCENARIO_COMMAND_H

#include "sim/scenario/scenario_read.h"

/* Bytes of the disk of a client that has a command. */
#define SCENARIO_COMMAND_CLIENT_DISK ((uint64_t)8 << 30)

/* Reads a value of the type SCENARIO_TYPE_FILES or SCENARIO_TYPE_TEXTS. Paths
 * of the host become absolute. */
bool scenario_command_read_files(ScenarioReader *reader,
                                 const ScenarioField *field, const char *key,
                                 const YamlNode *node, char ***into);
/* Appends such a value as a map. Returns false if @files is NULL. */
bool scenario_command_append_files(GString *out, char **files);
/* The same two for SCENARIO_TYPE_COMMAND. */
bool scenario_command_read_text(ScenarioReader *reader, const char *key,
                                const YamlNode *node, char **into);
bool scenario_command_append_text(GString *out, const char *text);
/* These check and complete the commands, once the programs are known. */
bool scenario_command_read_nodes(ScenarioReader *reader, const YamlNode *root,
                                 Scenario *scenario);
bool scenario_command_read_client(ScenarioReader *reader,
                                  const Scenario *scenario,
                                  const YamlNode *item, ClientGroup *group);
/* Frees what @command owns, and sets its members to 0. */
void scenario_command_clear(ScenarioCommand *command);

/* Returns the command of the node or client @id, or NULL if it has none. */
const ScenarioCommand *scenario_command_of(const Scenario *scenario, NodeId id);
/* Returns the keys below `health`; those that are missing come from the image,
 * or else are Docker's defaults. The result's command is borrowed, or NULL.
 * This looks for the image, which only a run may do. */
ImageHealth scenario_command_health(const ScenarioCommand *command);
/* Returns true if a pattern or a health check tells when @command is ready.
 * This also looks for the image. */
bool scenario_command_gets_ready(const ScenarioCommand *command);
/* Returns the name of the key that has the text of @command. */
const char *scenario_command_key(const ScenarioCommand *command);
/* Returns the key `date` in nanoseconds since 1970, or 0 if it is wrong. */
SimTime scenario_command_date(const Scenario *scenario);
/* Returns `start` for a client with a command, and 0 for any other host. */
SimTime scenario_command_start(const Scenario *scenario, NodeId id);
/* Returns the commands of all groups by @number from 0, and then NULL. */
ScenarioCommand *scenario_command_at(const Scenario *scenario, unsigned number);
/* Returns the value of @name in a list of ScenarioCommand, or NULL. */
const char *scenario_command_find(char **list, const char *name);
/* Compiles a pattern of ScenarioCommand.log. Returns NULL if it is wrong. */
GRegex *scenario_command_pattern(const char *pattern, GError **error);
/* Returns true if Linux programs get the whole interface of Antithesis.
 * Otherwise they get only its assertions, unless the key is false. */
bool scenario_command_has_antithesis(const Scenario *scenario);

#endif
