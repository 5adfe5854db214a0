/* SPDX-License-Identifier: Apache-2.0 */
/* Preloaded into seedbed. If ODD_DISK_KILL is N, the process is killed before
 * its N-th call that changes a file or a folder. If ODD_DISK_NFS is set, all
 * files seem to be on NFS, and SQLite cannot map its shared memory. */
#include <dlfcn.h>
#include <errno.h>
#include <linux/magic.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>

#define EXPORTED __attribute__((visibility("default")))
/* The function of the C library. */
#define NEXT(name) ((__typeof__(name) *)dlsym(RTLD_NEXT, #name))

static void
count(void)
{
    static long calls;
    const char *last = getenv("ODD_DISK_KILL");

    if (last != NULL && ++calls == strtol(last, NULL, 10)) {
        raise(SIGKILL);
    }
}

EXPORTED ssize_t
pwrite64(int file, const void *data, size_t size, off64_t at)
{
    count();
    return NEXT(pwrite64)(file, data, size, at);
}

EXPORTED int
fsync(int file)
{
    count();
    return NEXT(fsync)(file);
}

EXPORTED int
mkdir(const char *path, mode_t mode)
{
    count();
    return NEXT(mkdir)(path, mode);
}

EXPORTED int
rename(const char *from, const char *to)
{
    count();
    return NEXT(rename)(from, to);
}

EXPORTED int
remove(const char *path)
{
    count();
    return NEXT(remove)(path);
}

EXPORTED int
statfs(const char *path, struct statfs *status)
{
    int result = NEXT(statfs)(path, status);

    if (getenv("ODD_DISK_NFS") != NULL) {
        status->f_type = NFS_SUPER_MAGIC;
    }
    return result;
}

EXPORTED void *
mmap64(void *at, size_t size, int access, int flags, int file, off64_t offset)
{
    if (getenv("ODD_DISK_NFS") != NULL && file >= 0 && (flags & MAP_SHARED)) {
        errno = ENODEV;
        return MAP_FAILED;
    }
    return NEXT(mmap64)(at, size, access, flags, file, offset);
}
