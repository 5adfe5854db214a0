/* SPDX-License-Identifier: Apache-2.0 */
/* The three volumes that every node has, and the right to change a volume. */
#include "sim/linux/kernel/files/volume.h"

#include "sim/linux/kernel/files/content.h"
#include "sim/linux/kernel/files/folder_log.h"
#include "sim/linux/kernel/files/mirror.h"
#include "sim/linux/kernel/files/overlay.h"

/* The disk gets the time of the first change in each second. */
static void
disk_touched(const Inode *inode, SimTime before)
{
    if (inode->modified / SIM_S != before / SIM_S) {
        folder_log_attributes(inode);
    }
}

static void
disk_closed(Inode *inode, int flags)
{
    (void)flags;
    if (inode->emptied) {
        inode->emptied = false;
        mirror_order(inode);
    }
}

static const VolumeOperations system_operations = {.read_only = true};
static const VolumeOperations memory_operations = {.in_memory = true};
static const VolumeOperations disk_operations = {
    .refuses_space = mirror_refuses_space,
    .load = content_fetch,
    .copy_up = overlay_copy_up,
    .named = folder_log_entries,
    .changed = folder_log_attributes,
    .written = content_store,
    .resized = mirror_resize,
    .touched = disk_touched,
    .closed = disk_closed,
    .freed = mirror_remove,
};

Volume volume_system = {.operations = &system_operations,
                        .capacity = VOLUME_MEMORY_CAPACITY};
Volume volume_memory = {.operations = &memory_operations,
                        .capacity = VOLUME_MEMORY_CAPACITY};
Volume volume_disk = {.operations = &disk_operations};
bool volume_repeats_call;

bool
volume_claim(Inode *inode)
{
    return VOLUME_CALL(inode, claim, inode);
}

void
volume_claim_firmly(Inode *inode)
{
    assert(inode->references > 0);
    while (volume_claim(inode)) {
    }
}

void
volume_claim_or_repeat(Inode *inode)
{
    if (inode != NULL && volume_claim(inode)) {
        volume_repeats_call = true;
        user_fail(EINTR);
    }
}
