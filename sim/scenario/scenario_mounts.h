/* SPDX-License-Identifier: Apache-2.0 */
/* The key `mounts` of nodes and clients. */
#ifndef SEEDBED_SCENARIO_MOUNTS_H
#define SEEDBED_SCENARIO_MOUNTS_H

#include "sim/util/mount_wire.h"
#include "sim/scenario/scenario.h"

typedef struct ScenarioMount {
    char *path;
    unsigned flags;             /* see mount_wire.h */
    uint64_t mode, user, group; /* or MOUNT_UNSET */
    uint64_t size;              /* of a tmpfs; 0: no limit */
    char *volume;               /* the name of a shared one, or NULL */
    char *inner; /* that name, and the path within the volume; or NULL */
} ScenarioMount;

/* Returns the ScenarioMount of each item of ScenarioCommand.mounts. If one is
 * wrong and @problem is not NULL, stores a message there. The caller owns
 * both. */
GArray *scenario_mounts_parse(char **items, char **problem);
/* Returns the names of all shared volumes, by number. The caller owns them. */
GPtrArray *scenario_mounts_volumes(const Scenario *scenario);

#endif
