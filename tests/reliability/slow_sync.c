/* SPDX-License-Identifier: Apache-2.0 */
/* A library for LD_PRELOAD. While the file exists that the variable SLOW_SYNC
 * names, each sync takes 300 ms longer, and adds a byte to that file. */
#include <fcntl.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

static int
sync_slowly(long call, int fd)
{
    const char *path = getenv("SLOW_SYNC");
    int mark = path != NULL ? open(path, O_WRONLY | O_APPEND | O_CLOEXEC) : -1;

    if (mark >= 0) {
        if (write(mark, ".", 1) == 1) {
            usleep(300000);
        }
        close(mark);
    }
    return (int)syscall(call, fd);
}

int
fsync(int fd)
{
    return sync_slowly(SYS_fsync, fd);
}

int
fdatasync(int fd)
{
    return sync_slowly(SYS_fdatasync, fd);
}
