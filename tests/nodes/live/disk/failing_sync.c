/* SPDX-License-Identifier: Apache-2.0 */
/* A library for LD_PRELOAD. It appends the path of each synced file or folder
 * to the file `syncs`. The sync whose number is in FAILING_SYNC, from 1 on,
 * fails with EIO. No sync reaches the disk. */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

int
fsync(int fd)
{
    static _Atomic long count;
    const char *failing = getenv("FAILING_SYNC");
    int fails = failing != NULL && ++count == strtol(failing, NULL, 10);
    int list = open("syncs", O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0600);
    char link[32], path[4096] = "";

    snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
    if (readlink(link, path, sizeof path - 1) > 0) {
        dprintf(list, "%s%s\n", path, fails ? " failed" : "");
    }
    close(list);
    errno = EIO;
    return fails ? -1 : 0;
}

int
fdatasync(int fd)
{
    return fsync(fd);
}
