/* SPDX-License-Identifier: Apache-2.0 */
/* Runs the client program of a container engine. */
#ifndef SEEDBED_IMAGE_CLIENT_H
#define SEEDBED_IMAGE_CLIENT_H

#include <glib.h>

/* Runs the words of @command. A word that ends with % is repeated for each of
 * @names. Returns the output, which the caller owns. If @file is not NULL, the
 * output goes there instead, and the user sees the progress of exporting @what.
 * If the program is missing or fails, returns NULL and appends any message to
 * @errors, after "; ". */
char *image_client_run(const char *command, char **names, const char *file,
                       const char *what, GString *errors);

#endif
