/* SPDX-License-Identifier: Apache-2.0 */
/* The world's part in shared volumes (sim/util/mount_wire.h). It passes each
 * change on after network.floor, before any packet of the same step arrives. */
#ifndef SEEDBED_WORLD_VOLUMES_H
#define SEEDBED_WORLD_VOLUMES_H

#include "sim/engine/cell.h"

typedef struct WorldVolumes WorldVolumes;

/* Returns NULL if the scenario has no shared volume. Otherwise no window may be
 * longer than network.floor. */
WorldVolumes *world_volumes_new(const CellWorld *shared, Queue *queue);
void world_volumes_observe(WorldVolumes *volumes, const Record *record);
void world_volumes_free(WorldVolumes *volumes);

#endif
