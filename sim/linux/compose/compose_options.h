/* SPDX-License-Identifier: Apache-2.0 */
/* The options of verbs that take a Compose file. Each stands for a --set of the
 * key `compose`. @words is a command line of sim/util/arguments.h. */
#ifndef SEEDBED_COMPOSE_OPTIONS_H
#define SEEDBED_COMPOSE_OPTIONS_H

#include <glib.h>
#include <stdbool.h>

/* Adds them to the help of @context. */
void compose_options_describe(GOptionContext *context);
/* Replaces "-- COMMAND..." with a --set, so that no word of the command is
 * taken for an option. A scenario alone behind "--" stays an operand. */
void compose_options_take_command(GPtrArray *words);
/* Replaces the other options. Returns the first file that Compose would read
 * with them in this folder, or NULL. The caller owns it. If the verb @has_plan,
 * -p stays if its value may be a plan, or is no name for a project. */
char *compose_options_take(GPtrArray *words, bool has_plan);

#endif
