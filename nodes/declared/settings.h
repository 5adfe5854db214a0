/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the settings of declared services from a node's configuration. */
#ifndef SEEDBED_SETTINGS_H
#define SEEDBED_SETTINGS_H

#include "nodes/declared/catalog.h"

/* The setting "services". */
extern const DeclaredSetting settings_services;

/* Returns all settings as packed Variables of proto/call.proto, and appends the
 * other lines of @config to @rest. If a value is wrong, returns NULL with one
 * line in @error. */
Bytes *settings_pack(const Catalog *catalog, const char *config, GString *rest,
                     char *error, size_t error_size);
/* Returns the default of the setting @name as a Variable in @arena. */
void *settings_default(const Declared *service, const char *name, Arena *arena);
/* Sets the bit in @disabled of each service that the setting "services" leaves
 * out. Returns NULL, or an unknown name for the caller to free. */
char *settings_disabled(const Catalog *catalog, const char *services,
                        uint64_t *disabled);

#endif
