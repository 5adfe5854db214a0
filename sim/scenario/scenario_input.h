/* SPDX-License-Identifier: Apache-2.0 */
/* The text that a group of clients gets: clients[].input or input_file. */
#ifndef SEEDBED_SCENARIO_INPUT_H
#define SEEDBED_SCENARIO_INPUT_H

#include "sim/scenario/scenario_read.h"

/* Completes @input, whose keys were read from the map @group of @scenario.
 * Returns false after an error.
 *
 * A process reads each file only once, and keeps it. So all runs of a sweep get
 * the same text, even if the file changes meanwhile. */
bool scenario_input_read(ScenarioReader *reader, const Scenario *scenario,
                         const YamlNode *group, ScenarioInput *input);
/* Replaces each value "MaxProcs or N" of nodes.config by the number that the
 * header of the clients' job trace has, or else by N. */
void scenario_input_size_machine(Scenario *scenario);
/* Gives @input the text and hash of the file input->source. Returns NULL, or
 * why that is not possible. */
const char *scenario_input_load(ScenarioInput *input);
/* Frees what @input owns. */
void scenario_input_clear(ScenarioInput *input);

/* Returns the beginning of an error about @line of the text, such as
 * "jobs.swf:7: ". Line 0 is the whole text. The caller owns the result. */
char *scenario_input_place(const ScenarioInput *input, unsigned line);

/* Returns the name for a copy of the file in a run folder. It contains the hash
 * of the text. The caller owns it. */
char *scenario_input_copy_name(const ScenarioInput *input);
/* Returns true if @name has the form of such a name, or of one from
 * scenario_script_copy_name(). */
bool scenario_input_is_copy(const char *name);

#endif
