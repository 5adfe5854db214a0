/* SPDX-License-Identifier: Apache-2.0 */
/* The users and groups of a machine with Linux programs. */
#ifndef SEEDBED_COMMAND_USERS_H
#define SEEDBED_COMMAND_USERS_H

#include <glib.h>

#define COMMAND_USERS_HOME "/home/node"

/* Adds the kernel's settings for the value @user of the key `user`, which may
 * be NULL. Returns the user's name (owned), or NULL if @user is unknown. */
char *command_users_add(GPtrArray *settings, const char *user,
                        const char *home /* or NULL */);
/* The same for the @value USER or USER:GROUP, with the files passwd and group
 * in @folder. Empty means root. Returns the user's home folder (owned), or NULL
 * if a name is unknown. */
char *command_users_add_of_image(GPtrArray *settings, const char *folder,
                                 const char *value);

/* Returns the ids "USER GROUP" for such a @value, or NULL if the image lacks
 * one. The caller owns the text. */
char *command_users_ids(const char *folder, const char *value);

#endif
