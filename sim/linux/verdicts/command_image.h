/* SPDX-License-Identifier: Apache-2.0 */
/* Combines the keys of a command with the configuration of its image, as Docker
 * does. Except in command_image_check(), the image must have been found. */
#ifndef SEEDBED_COMMAND_IMAGE_H
#define SEEDBED_COMMAND_IMAGE_H

#include "sim/linux/image/image.h"
#include "sim/scenario/scenario.h"

/* Returns NULL if @command has no image, or if that is missing. */
const Image *command_image_of(const ScenarioCommand *command);
/* Returns NULL if @command, which has an image, can run. Otherwise returns the
 * reason, which the caller owns, and sets *@key to the key that is wrong. */
char *command_image_check(const Scenario *scenario,
                          const ScenarioCommand *command, const char **key);
/* Returns what the kernel runs for @text, which the caller owns. It begins with
 * the entry point. @command need not have an image. */
char *command_image_text(const ScenarioCommand *command, const char *text);
/* Returns the node's folder; borrowed. @command need not have an image. */
const char *command_image_home(const ScenarioCommand *command);
/* Adds the kernel's settings for the image, its user, and the shared files and
 * volumes. Takes @variables, and returns them with those of the image. */
char **command_image_add(GPtrArray *settings, const ScenarioCommand *command,
                         char **variables);
/* Returns a shallow copy of @command, with @image unless that is NULL. */
ScenarioCommand command_image_replace(const ScenarioCommand *command,
                                      const char *image);
/* Returns a copy of ScenarioCommand.images with the digest of each image. The
 * caller owns it. */
char **command_image_references(char **images);

#endif
