/* SPDX-License-Identifier: Apache-2.0 */
/* Shared memory of System V. A segment is a memory file without a name, so it
 * lasts until a power loss. */
#include "sim/linux/base/calls.h"

#include <sys/mman.h>

#include "sim/linux/base/real.h"
#include "sim/linux/files/content.h"
#include "sim/linux/kernel/areas.h"
#include "sim/linux/kernel/code_watch.h"

#define SEGMENTS_MAX 4096 /* kernel.shmmni */

typedef struct Segment {
    /* Has a reference for each attachment, and one more until IPC_RMID. */
    File file;
    int id;
    Inode *inode;
    struct shmid_ds facts;
    LIST_ENTRY(Segment) link;
} Segment;

static LIST_HEAD(, Segment) segments;
static int segment_count, next_id;

static time_t
seconds(void)
{
    return (time_t)(border_wall() / SIM_S);
}

static void
segment_detached(File *file, Process *process)
{
    ((Segment *)file)->facts.shm_dtime = seconds();
    ((Segment *)file)->facts.shm_lpid = process->id;
}

static void
segment_free(File *file)
{
    Segment *segment = (Segment *)file;

    assert(segment->facts.shm_perm.mode & SHM_DEST);
    LIST_REMOVE(segment, link);
    segment_count--;
    inode_unref(segment->inode);
    base_free(segment);
}

static const FileKind segment_kind = {
    .name = "SYSV", .closed = segment_detached, .free = segment_free};

/* Fails unless the segment exists and its owner has the @rights, such as
 * S_IRUSR. */
static Segment *
segment_of(int id, mode_t rights)
{
    Segment *segment;

    LIST_FOREACH (segment, &segments, link) {
        if (segment->id != id) {
            continue;
        }
        if ((rights & S_IRWXU & ~segment->facts.shm_perm.mode) != 0) {
            user_fail(EACCES);
        }
        return segment;
    }
    user_fail(EINVAL);
}

static long
create(int key, size_t size, int flags)
{
    Segment *segment;

    if (size == 0 || size > INT64_MAX) {
        return -EINVAL;
    }
    if (size > CONTENT_SIZE_MAX || (flags & SHM_HUGETLB)) {
        return -ENOMEM;
    }
    if (segment_count == SEGMENTS_MAX) {
        return -ENOSPC;
    }
    segment = descriptor_file(&segment_kind, sizeof *segment, O_RDWR);
    segment->id = next_id++;
    segment->inode = inode_ref(inode_new(VOLUME_MEMORY, S_IFREG));
    segment->inode->size = base_page_up(size);
    segment->facts.shm_perm.__key = key;
    segment->facts.shm_perm.uid = segment->facts.shm_perm.cuid = THREAD_USER;
    segment->facts.shm_perm.gid = segment->facts.shm_perm.cgid = THREAD_USER;
    segment->facts.shm_perm.mode = flags & ACCESSPERMS;
    segment->facts.shm_segsz = size;
    segment->facts.shm_ctime = seconds();
    segment->facts.shm_cpid = thread_current->process->id;
    LIST_INSERT_HEAD(&segments, segment, link);
    segment_count++;
    return segment->id;
}

long
sys_shmget(int key, size_t size, int flags)
{
    mode_t mode = flags & ACCESSPERMS;
    Segment *segment;

    if (key == IPC_PRIVATE) {
        return create(key, size, flags);
    }
    LIST_FOREACH (segment, &segments, link) {
        if (segment->facts.shm_perm.__key != key) {
            continue;
        }
        if ((flags & IPC_CREAT) && (flags & IPC_EXCL)) {
            return -EEXIST;
        }
        return size > segment->facts.shm_segsz
                   ? -EINVAL
                   : segment_of(segment->id, mode | mode << 3 | mode << 6)->id;
    }
    return flags & IPC_CREAT ? create(key, size, flags) : -ENOENT;
}

long
sys_shmat(int id, char *address, int flags)
{
    bool writes = (flags & SHM_RDONLY) == 0, runs = (flags & SHM_EXEC) != 0;
    Segment *segment =
        segment_of(id, S_IRUSR | (writes ? S_IWUSR : 0) | (runs ? S_IXUSR : 0));
    size_t size = segment->inode->size;
    int placing = address == NULL     ? 0
                  : flags & SHM_REMAP ? MAP_FIXED
                                      : MAP_FIXED_NOREPLACE;
    long start;

    if (address == NULL && (flags & SHM_REMAP)) {
        return -EINVAL;
    }
    /* The new attachment may replace the last one. */
    descriptor_hold(descriptor_ref(&segment->file));
    address -= flags & SHM_RND ? (uintptr_t)address % BASE_PAGE : 0;
    start = sys_mmap(address, size, PROT_NONE,
                     MAP_PRIVATE | MAP_ANONYMOUS | placing, -1, 0);
    if (start < 0) {
        return start == -EEXIST ? -EINVAL : start;
    }
    if (REAL(mmap, start, size,
             PROT_READ | (writes ? PROT_WRITE : 0) | (runs ? PROT_EXEC : 0),
             MAP_SHARED | MAP_FIXED, content_descriptor(segment->inode),
             0) != start) {
        border_defeat(MAILBOX_DEFEAT_LIMIT, 0,
                      "the machine refuses %zu bytes of shared memory", size);
    }
    code_watch_map((uintptr_t)start, size, runs ? PROT_EXEC : 0, true, -1, 0);
    areas_attach(thread_current->process->space->areas,
                 &(AreasAttachment){.start = (uintptr_t)start,
                                    .end = (uintptr_t)start + size,
                                    .origin = (uintptr_t)start,
                                    .file = &segment->file});
    segment->facts.shm_atime = seconds();
    segment->facts.shm_lpid = thread_current->process->id;
    return start;
}

long
sys_shmdt(char *address)
{
    Areas *areas = thread_current->process->space->areas;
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
    struct ipc_perm *rights, given;
    Segment *segment;
    bool removed;

    if (command == IPC_INFO ||
        (command >= SHM_LOCK && command <= SHM_STAT_ANY)) {
        user_unsupported("the command %d of shmctl", command);
    }
    segment = segment_of(id, command == IPC_STAT ? S_IRUSR : 0);
    rights = &segment->facts.shm_perm;
    removed = (rights->mode & SHM_DEST) != 0;
    switch (command) {
    case IPC_STAT:
        segment->facts.shm_nattch = segment->file.references - !removed;
        user_write(facts, &segment->facts, sizeof *facts);
        return 0;
    case IPC_SET:
        given = USER_GET(facts).shm_perm;
        rights->uid = given.uid;
        rights->gid = given.gid;
        rights->mode = (rights->mode & SHM_DEST) | (given.mode & ACCESSPERMS);
        segment->facts.shm_ctime = seconds();
        return 0;
    case IPC_RMID:
        rights->mode |= SHM_DEST;
        rights->__key = IPC_PRIVATE;
        if (!removed) {
            descriptor_unref(&segment->file);
        }
        return 0;
    default:
        return -EINVAL;
    }
}
