/* SPDX-License-Identifier: Apache-2.0 */
/* Shared memory of System V. A segment is a memory file without a name, so it
 * lasts until a power loss or ipc_renew(). */
#include "sim/linux/kernel/base/calls.h"

#include <sys/mman.h>

#include "sim/linux/kernel/base/real.h"
#include "sim/linux/kernel/base/real_file.h"
#include "sim/linux/kernel/calls/areas.h"
#include "sim/linux/kernel/calls/call_site.h"
#include "sim/linux/kernel/calls/code_watch.h"
#include "sim/linux/kernel/calls/ipc.h"
#include "sim/linux/kernel/files/content.h"

#define SEGMENTS_MAX 4096 /* kernel.shmmni */

typedef struct Segment {
    IpcObject object; /* has a reference for each attachment */
    Inode *inode;
    struct shmid_ds facts;
} Segment;

static void
segment_detached(File *file, Process *process)
{
    ((Segment *)file)->facts.shm_dtime = ipc_now();
    ((Segment *)file)->facts.shm_lpid = process->id;
}

static void
segment_free(File *file)
{
    Segment *segment = (Segment *)file;

    assert(segment->object.rights.mode & SHM_DEST);
    inode_unref(segment->inode);
    ipc_free(file);
}

static const FileKind segment_kind = {
    .name = "SYSV", .closed = segment_detached, .free = segment_free};

static IpcObject *
create(size_t size, int flags)
{
    Segment *segment;

    if (size > CONTENT_SIZE_MAX || (flags & SHM_HUGETLB)) {
        user_fail(size > INT64_MAX ? EINVAL : ENOMEM);
    }
    segment = descriptor_file(&segment_kind, sizeof *segment, O_RDWR);
    segment->inode = inode_ref(inode_new(VOLUME_MEMORY, S_IFREG));
    segment->inode->size = base_page_up(size);
    segment->facts.shm_segsz = size;
    segment->facts.shm_cpid = thread_current->process->id;
    return &segment->object;
}

static IpcTable segments = {.create = create, .room = SEGMENTS_MAX};

long
sys_shmget(int key, size_t size, int flags)
{
    return ipc_get(&segments, key, size, flags);
}

long
sys_shmat(int id, char *address, int flags)
{
    bool writes = (flags & SHM_RDONLY) == 0, runs = (flags & SHM_EXEC) != 0;
    Segment *segment =
        ipc_find(&segments, id, R_OK | (writes ? W_OK : 0) | (runs ? X_OK : 0));
    size_t size = segment->inode->size;
    int placing = address == NULL     ? 0
                  : flags & SHM_REMAP ? MAP_FIXED
                                      : MAP_FIXED_NOREPLACE;
    int protection =
        PROT_READ | (writes ? PROT_WRITE : 0) | (runs ? PROT_EXEC : 0);
    long start;

    if (address == NULL && (flags & SHM_REMAP)) {
        return -EINVAL;
    }
    /* The new attachment may replace the last one. */
    descriptor_hold(descriptor_ref(&segment->object.file));
    address -= flags & SHM_RND ? (uintptr_t)address % BASE_PAGE : 0;
    start = sys_mmap(address, size, PROT_NONE,
                     MAP_PRIVATE | MAP_ANONYMOUS | placing, -1, 0);
    if (start < 0) {
        return start == -EEXIST ? -EINVAL : start;
    }
    call_site_avoid((uintptr_t)start, size);
    real_file_mapping(content_descriptor(segment->inode), true);
    if (REAL(mmap, start, size, protection, MAP_SHARED | MAP_FIXED,
             content_descriptor(segment->inode), 0) != start) {
        border_defeat(MAILBOX_DEFEAT_LIMIT, 0,
                      "the machine refuses %zu bytes of shared memory", size);
    }
    code_watch_map((uintptr_t)start, size, runs ? PROT_EXEC : 0, true, -1, 0);
    mappings_add(&areas_current()->mappings,
                 (Mapping){(uintptr_t)start, (uintptr_t)start + size,
                           protection, true, NULL, 0, false});
    areas_attach(areas_current(),
                 &(AreasAttachment){.start = (uintptr_t)start,
                                    .end = (uintptr_t)start + size,
                                    .origin = (uintptr_t)start,
                                    .file = &segment->object.file});
    segment->facts.shm_atime = ipc_now();
    segment->facts.shm_lpid = thread_current->process->id;
    return start;
}

long
sys_shmdt(char *address)
{
    Areas *areas = areas_current();
    AreasAttachment *one = LIST_FIRST(&areas->attachments), *next;
    ino_t number = 0; /* of the segment that was attached there last */

    for (; one != NULL; one = next) {
        next = LIST_NEXT(one, link);
        if (one->file->kind == &segment_kind &&
            one->origin == (uintptr_t)address &&
            (number == 0 || number == one->file->number)) {
            number = one->file->number;
            sys_munmap((char *)one->start, one->end - one->start);
        }
    }
    return number != 0 ? 0 : -EINVAL;
}

long
sys_shmctl(int id, int command, struct shmid_ds *facts)
{
    struct ipc_perm *rights;
    Segment *segment;
    bool removed;

    if (command == IPC_INFO ||
        (command >= SHM_STAT && command <= SHM_STAT_ANY)) {
        return refusal_error(EINVAL, "the command %d of shmctl()", command);
    }
    segment = ipc_find(&segments, id, command == IPC_STAT ? R_OK : 0);
    rights = &segment->object.rights;
    removed = (rights->mode & SHM_DEST) != 0;
    switch (command) {
    case IPC_STAT:
        segment->facts.shm_perm = *rights;
        segment->facts.shm_ctime = segment->object.changed_at;
        segment->facts.shm_nattch = segment->object.file.references - !removed;
        user_write(facts, &segment->facts, sizeof *facts);
        return 0;
    case IPC_SET:
        return ipc_set(&segment->object, &facts->shm_perm);
    case SHM_LOCK:
    case SHM_UNLOCK:
        ipc_check_owner(&segment->object);
        rights->mode &= ~(mode_t)SHM_LOCKED;
        rights->mode |= command == SHM_LOCK ? SHM_LOCKED : 0;
        return 0;
    case IPC_RMID:
        ipc_check_owner(&segment->object);
        rights->mode |= SHM_DEST;
        rights->__key = IPC_PRIVATE;
        if (!removed) {
            descriptor_unref(&segment->object.file);
        }
        return 0;
    default:
        return -EINVAL;
    }
}
