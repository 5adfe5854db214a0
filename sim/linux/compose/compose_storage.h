/* SPDX-License-Identifier: Apache-2.0 */
/* Finds out which files the mounts of services stand for, and which mounts have
 * files in common. */
#ifndef SEEDBED_COMPOSE_STORAGE_H
#define SEEDBED_COMPOSE_STORAGE_H

#include "sim/linux/compose/compose_service.h"

/* Returns the mounts of @service by their targets, with those of volumes_from.
 * Each has the long form of `volumes`, and these further keys:
 *
 *   type     always; also bind or tmpfs for a volume whose driver_opts say so
 *   options  those of such a tmpfs
 *   named    the key of a top-level volume
 *   storage  an absolute path of this machine, or NAME[/PATH] of a volume
 *   shared   NAME[/PATH] for the scenario, if another mount has the files */
const YamlNode *compose_storage_mounts(const ComposeService *service);
/* Returns the absolute path of a file that the project names. */
const char *compose_storage_host_path(Compose *compose, const char *path);

#endif
