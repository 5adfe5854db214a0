/* SPDX-License-Identifier: Apache-2.0 */
/* A pidfd holds only an id, because ids are never used again. */
#include "sim/linux/kernel/calls/pidfd.h"

#include "sim/linux/kernel/base/calls.h"
#include "sim/linux/kernel/calls/life.h"
#include "sim/linux/kernel/files/opened.h"

typedef struct Pidfd {
    File file;
    int id;
    LIST_ENTRY(Pidfd) link;
} Pidfd;

static LIST_HEAD(, Pidfd) all;

static unsigned
pidfd_poll(File *file)
{
    const Process *process = life_find(((Pidfd *)file)->id);

    return process == NULL || process->space == NULL ? POLLIN : 0;
}

static void
pidfd_free(File *file)
{
    LIST_REMOVE((Pidfd *)file, link);
    base_free(file);
}

static const FileKind kind = {
    .name = "anon_inode:[pidfd]", .poll = pidfd_poll, .free = pidfd_free};

int
pidfd_new(int id, int flags)
{
    Pidfd *pidfd = descriptor_file(&kind, sizeof *pidfd, O_RDWR | flags);

    pidfd->id = id;
    LIST_INSERT_HEAD(&all, pidfd, link);
    return descriptor_add(&pidfd->file, O_CLOEXEC);
}

int
pidfd_id(int fd)
{
    File *file = descriptor_get(fd);

    if (file->kind != &kind) {
        user_fail(EBADF);
    }
    return ((Pidfd *)file)->id;
}

void
pidfd_ended(const Process *process)
{
    Pidfd *pidfd;

    LIST_FOREACH (pidfd, &all, link) {
        if (pidfd->id == process->id) {
            descriptor_changed(&pidfd->file, POLLIN);
        }
    }
}

long
sys_pidfd_open(int id, int flags)
{
    const Process *process = life_find(id);

    if (id <= 0 || (flags & ~O_NONBLOCK) != 0) {
        return -EINVAL;
    }
    return process == NULL     ? -ESRCH
           : process->id != id ? -EINVAL
                               : pidfd_new(id, flags);
}

long
sys_pidfd_send_signal(int fd, int number, const siginfo_t *info, unsigned flags)
{
    /* The folder /proc/ID serves as a pidfd, too. */
    const Inode *inode = opened_inode(descriptor_get(fd));
    int id = (inode != NULL && S_ISDIR(inode->mode) ? inode->process_id : 0)
                 ?: pidfd_id(fd);

    return flags != 0 ? -EINVAL : sys_rt_sigqueueinfo(id, number, info);
}

long
sys_pidfd_getfd(int fd, int wanted, unsigned flags)
{
    const Process *process = life_find(pidfd_id(fd));
    File *file;

    if (flags != 0 || process == NULL) {
        return flags != 0 ? -EINVAL : -ESRCH;
    }
    if (!life_may_control(process, CAP_SYS_PTRACE)) {
        return -EPERM;
    }
    file = descriptor_peek(process, wanted);
    return file != NULL ? descriptor_add(descriptor_ref(file), O_CLOEXEC)
                        : -EBADF;
}
