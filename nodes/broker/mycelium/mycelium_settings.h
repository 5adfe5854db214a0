/* SPDX-License-Identifier: Apache-2.0 */
/* The user's settings: those of the file, overridden by the environment. */
#ifndef SEEDBED_MYCELIUM_SETTINGS_H
#define SEEDBED_MYCELIUM_SETTINGS_H

#include "nodes/broker/mycelium/settings_file.h"

/* Returns an outline in which each entry has a value, and the keys of topics
 * are "topics.NAME.KEY". The caller owns it. The end of @path selects the
 * format. Returns NULL and sets @error after a mistake. */
GPtrArray *mycelium_settings_read(const char *path, const char *text,
                                  char *const *environment, GError **error);
/* Returns the first entry with @key, or NULL. */
const OutlineEntry *mycelium_settings_find(const GPtrArray *settings,
                                           const char *key);

#endif
