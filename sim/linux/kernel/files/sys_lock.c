/* SPDX-License-Identifier: Apache-2.0 */
/* Advisory locks. Those of flock() and those of fcntl() don't see each other. A
 * POSIX lock belongs to a process, any other to an open file. */
#include "sim/linux/kernel/files/sys_lock.h"

#include <sys/file.h>
#include <unistd.h>

#include "sim/linux/kernel/base/calls.h"
#include "sim/linux/kernel/files/mounts.h"
#include "sim/linux/kernel/files/opened.h"

#define END_OF_ANY_FILE INT64_MAX

typedef struct FileLock {
    const void *owner; /* NULL for a lock of another replica */
    uint32_t author;   /* that replica, or 0 */
    int process_id;    /* -1 unless it is a POSIX lock */
    bool of_flock;
    short type;        /* F_RDLCK or F_WRLCK; in a request also F_UNLCK */
    off_t first, last; /* bytes */
    const Inode *inode;
    int taker; /* the process that has taken it */
    LIST_ENTRY(FileLock) link, all_link;
} FileLock;

typedef struct ExportedLock {
    off_t first, last;
    int type, of_flock;
} ExportedLock;

/* The process for whose POSIX lock a thread waits. */
typedef struct LockWait {
    int waiter, holder;
    LIST_ENTRY(LockWait) link;
} LockWait;

/* Releases the lock of a file without an inode when the file ends. */
typedef struct LockWatch {
    FileWatcher watcher;
    const File *file;
} LockWatch;

/* Has the locks of pipes and other files without an inode. Each such file is
 * one byte of it, at the file's number. */
static Inode nameless = {.volume = VOLUME_SYSTEM};
static LIST_HEAD(, LockWait) waits;
static LIST_HEAD(, FileLock) all_locks;

static bool
overlap(const FileLock *a, const FileLock *b)
{
    return a->of_flock == b->of_flock && a->first <= b->last &&
           b->first <= a->last;
}

/* Returns the lowest lock that is in the way of @wanted, or NULL. */
static const FileLock *
find_conflict(const Inode *inode, const FileLock *wanted)
{
    const FileLock *lock, *found = NULL;

    LIST_FOREACH (lock, &inode->locks, link) {
        if (lock->owner != wanted->owner && overlap(lock, wanted) &&
            (lock->type == F_WRLCK || wanted->type == F_WRLCK) &&
            (found == NULL || lock->first <= found->first)) {
            found = lock;
        }
    }
    return found;
}

static void
add(Inode *inode, const FileLock *like, off_t first, off_t last)
{
    FileLock *lock = base_new(FileLock);

    assert(0 <= first && first <= last && like->type != F_UNLCK);
    *lock = *like;
    lock->first = first;
    lock->last = last;
    lock->inode = inode;
    lock->taker = like->taker ?: thread_current->process->id;
    LIST_INSERT_HEAD(&inode->locks, lock, link);
    LIST_INSERT_HEAD(&all_locks, lock, all_link);
}

static void
drop(Inode *inode, FileLock *lock)
{
    LIST_REMOVE(lock, link);
    LIST_REMOVE(lock, all_link);
    base_free(lock);
    thread_wake(&inode->locks);
}

/* Gives a range the type of @wanted. The owner's other locks are cut, or joined
 * with it if they have this type. */
static void
apply(Inode *inode, FileLock wanted)
{
    bool changes = wanted.type != F_UNLCK;
    FileLock *next;

    for (FileLock *lock = LIST_FIRST(&inode->locks); lock != NULL;
         lock = next) {
        next = LIST_NEXT(lock, link);
        if (lock->owner != wanted.owner || lock->of_flock != wanted.of_flock) {
            continue;
        }
        if (lock->type == wanted.type && lock->first - 1 <= wanted.last &&
            wanted.first - 1 <= lock->last) {
            wanted.first = MIN(wanted.first, lock->first);
            wanted.last = MAX(wanted.last, lock->last);
        } else if (!overlap(lock, &wanted)) {
            continue;
        }
        if (lock->first < wanted.first) {
            add(inode, lock, lock->first, wanted.first - 1);
        }
        if (lock->last > wanted.last) {
            add(inode, lock, wanted.last + 1, lock->last);
        }
        drop(inode, lock);
        changes = true;
    }
    if (wanted.type != F_UNLCK) {
        add(inode, &wanted, wanted.first, wanted.last);
    }
    if (changes) {
        VOLUME_CALL(inode, locked, inode);
    }
}

void
sys_lock_export(const Inode *inode, Fifo *out)
{
    const FileLock *lock;

    LIST_FOREACH (lock, &inode->locks, link) {
        if (lock->owner != NULL) {
            fifo_push(out,
                      &(ExportedLock){lock->first, lock->last, lock->type,
                                      lock->of_flock},
                      sizeof(ExportedLock));
        }
    }
}

void
sys_lock_drop_foreign(Inode *inode, uint32_t first, uint32_t last)
{
    for (FileLock *lock = LIST_FIRST(&inode->locks), *next; lock; lock = next) {
        next = LIST_NEXT(lock, link);
        if (lock->owner == NULL && first <= lock->author &&
            lock->author <= last) {
            drop(inode, lock);
        }
    }
}

void
sys_lock_import(Inode *inode, uint32_t author, const void *bytes, size_t size)
{
    assert(size % sizeof(ExportedLock) == 0);
    sys_lock_drop_foreign(inode, author, author);
    for (const ExportedLock *one = bytes; size > 0;
         one++, size -= sizeof *one) {
        add(inode,
            &(FileLock){.author = author,
                        .of_flock = one->of_flock,
                        .type = (short)one->type,
                        .taker = -1},
            one->first, one->last);
    }
}

void
sys_lock_release(Inode *inode, const void *owner)
{
    FileLock all = {.owner = owner, .type = F_UNLCK, .last = END_OF_ANY_FILE};

    apply(inode, all);
    all.of_flock = true;
    apply(inode, all);
}

const Process *
sys_lock_holder(const Inode *inode, const Process *waiter)
{
    const FileLock *lock;

    LIST_FOREACH (lock, &inode->locks, link) {
        if (lock->taker != waiter->id) {
            return thread_find_process(lock->taker);
        }
    }
    return waiter;
}

/* Returns true if the process @holder waits for @waiter, maybe through others.
 * Like Linux, it gives up after ten. */
static bool
would_deadlock(int waiter, int holder)
{
    for (unsigned i = 0; i < 10 && holder != waiter; i++) {
        const LockWait *wait = LIST_FIRST(&waits);

        while (wait != NULL && wait->waiter != holder) {
            wait = LIST_NEXT(wait, link);
        }
        if (wait == NULL) {
            return false;
        }
        holder = wait->holder;
    }
    return holder == waiter;
}

static long
await(Inode *inode, int waiter, int holder)
{
    LockWait *wait = NULL;
    ThreadWoken woken;

    if (waiter > 0 && holder > 0) {
        if (would_deadlock(waiter, holder)) {
            return -EDEADLK;
        }
        wait = base_new(LockWait);
        wait->waiter = waiter;
        wait->holder = holder;
        LIST_INSERT_HEAD(&waits, wait, link);
    }
    woken = thread_wait(&inode->locks, SIM_NEVER);
    if (wait != NULL) {
        LIST_REMOVE(wait, link);
        base_free(wait);
    }
    return woken == THREAD_INTERRUPTED ? USER_RESTART : 0;
}

static long
acquire(Inode *inode, const FileLock *wanted, bool blocks)
{
    const FileLock *other;

    while (wanted->type != F_UNLCK &&
           (other = find_conflict(inode, wanted)) != NULL) {
        long error = blocks
                         ? await(inode, wanted->process_id, other->process_id)
                         : -EAGAIN;

        if (error != 0) {
            return error;
        }
    }
    if (wanted->type != F_UNLCK) {
        volume_claim_or_repeat(inode);
    }
    apply(inode, *wanted);
    return 0;
}

static void
on_change(FileWatcher *watcher, unsigned events)
{
    if (events == 0) {
        sys_lock_release(&nameless, ((LockWatch *)watcher)->file);
        LIST_REMOVE(watcher, link);
        base_free(watcher);
    }
}

static void
watch(File *file)
{
    FileWatcher *watcher;
    LockWatch *added;

    LIST_FOREACH (watcher, &file->watchers, link) {
        if (watcher->hear == on_change) {
            return;
        }
    }
    added = base_new(LockWatch);
    *added = (LockWatch){{.hear = on_change}, file};
    LIST_INSERT_HEAD(&file->watchers, &added->watcher, link);
}

long
sys_flock(int fd, int operation)
{
    int how = operation & ~LOCK_NB;
    Opened *opened = opened_get(fd);
    File *file = opened != NULL ? &opened->file : descriptor_get(fd);
    Inode *inode = opened != NULL ? opened->inode : &nameless;
    FileLock wanted = {
        .owner = file,
        .process_id = -1,
        .of_flock = true,
        .type = (short)(how == LOCK_SH   ? F_RDLCK
                        : how == LOCK_EX ? F_WRLCK
                                         : F_UNLCK),
        .last = END_OF_ANY_FILE,
    };

    if (how != LOCK_SH && how != LOCK_EX && how != LOCK_UN) {
        return -EINVAL;
    }
    if (opened == NULL) {
        /* On Linux, event counters, timers and the like share one inode. */
        wanted.first = wanted.last =
            file->kind->type != 0 ? (off_t)file->number : 0;
        watch(file);
    }
    /* A conversion that has to wait gives up the old lock first. */
    if (find_conflict(inode, &wanted) != NULL) {
        FileLock none = wanted;

        none.type = F_UNLCK;
        apply(inode, none);
    }
    return acquire(inode, &wanted, (operation & LOCK_NB) == 0);
}

/* Returns the type and range of @asked. */
static FileLock
read_request(const Opened *opened, const struct flock *asked)
{
    FileLock lock = {.type = asked->l_type, .last = END_OF_ANY_FILE};
    off_t base = asked->l_whence == SEEK_CUR   ? opened->offset
                 : asked->l_whence == SEEK_END ? (off_t)opened->inode->size
                                               : 0;

    if (asked->l_whence < SEEK_SET || asked->l_whence > SEEK_END ||
        lock.type < F_RDLCK || lock.type > F_UNLCK) {
        user_fail(EINVAL);
    }
    if (__builtin_add_overflow(base, asked->l_start, &lock.first) ||
        (asked->l_len > 0 &&
         __builtin_add_overflow(lock.first, asked->l_len - 1, &lock.last))) {
        user_fail(EOVERFLOW);
    }
    if (asked->l_len < 0 && lock.first >= 0) {
        lock.last = lock.first - 1;
        lock.first += asked->l_len;
    }
    if (lock.first < 0) {
        user_fail(EINVAL);
    }
    return lock;
}

static long
test(const Inode *inode, const FileLock *wanted, struct flock *asked)
{
    const FileLock *other = find_conflict(inode, wanted);

    if (wanted->type == F_UNLCK) {
        return -EINVAL;
    }
    if (other == NULL) {
        USER_PUT(&asked->l_type, F_UNLCK);
        return 0;
    }
    USER_PUT(&asked->l_type, other->type);
    USER_PUT(&asked->l_whence, SEEK_SET);
    USER_PUT(&asked->l_start, other->first);
    USER_PUT(&asked->l_len, other->last == END_OF_ANY_FILE
                                ? 0
                                : other->last - other->first + 1);
    USER_PUT(&asked->l_pid, other->process_id);
    return 0;
}

long
sys_lock_fcntl(File *file, int command, void *argument)
{
    bool of_file = command >= F_OFD_GETLK && command <= F_OFD_SETLKW;
    Process *process = thread_current->process;
    Opened *opened = (Opened *)file;
    int access = file->flags & O_ACCMODE;
    struct flock asked;
    FileLock wanted;

    if (!of_file && (command < F_GETLK || command > F_SETLKW)) {
        return -EINVAL;
    }
    user_read(&asked, argument, sizeof asked);
    wanted = read_request(opened, &asked);
    wanted.owner = of_file ? (void *)file : (void *)process;
    wanted.process_id = of_file ? -1 : process->id;
    if (of_file && asked.l_pid != 0) {
        return -EINVAL;
    }
    if (command == F_GETLK || command == F_OFD_GETLK) {
        return test(opened->inode, &wanted, argument);
    }
    if ((wanted.type == F_RDLCK && access == O_WRONLY) ||
        (wanted.type == F_WRLCK && access == O_RDONLY)) {
        return -EBADF;
    }
    return acquire(opened->inode, &wanted,
                   command == F_SETLKW || command == F_OFD_SETLKW);
}

void
sys_lock_print(ProcfsFile *file)
{
    const FileLock *lock;
    int line = 0;

    LIST_FOREACH (lock, &all_locks, all_link) {
        bool has_inode = lock->inode != &nameless;
        dev_t device =
            has_inode ? mounts_device(lock->inode) : DESCRIPTOR_DEVICE;

        PROCFS_PRINT(
            file, "%d: %-6s ADVISORY  %s %d %02lx:%02lx:%lu %ld ", ++line,
            lock->of_flock         ? "FLOCK"
            : lock->process_id < 0 ? "OFDLCK"
                                   : "POSIX",
            lock->type == F_WRLCK ? "WRITE" : "READ",
            lock->of_flock ? lock->taker : lock->process_id, device >> 8,
            device & 255, has_inode ? lock->inode->number : (ino_t)lock->first,
            lock->of_flock ? 0 : lock->first);
        PROCFS_PRINT(file,
                     lock->of_flock || lock->last == END_OF_ANY_FILE ? "EOF\n"
                                                                     : "%ld\n",
                     lock->last);
    }
}
