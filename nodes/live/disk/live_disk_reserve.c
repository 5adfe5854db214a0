/* SPDX-License-Identifier: Apache-2.0 */
/* Makes and removes the file RESERVE. */
#include "nodes/live/disk/live_disk_reserve.h"

#include <fcntl.h>
#include <glib.h>
#include <unistd.h>

/* DURABLE takes 128 bytes for each file, so this is enough for 8000 files. */
#define RESERVE_SIZE (1 << 20)
#define STEP_SIZE    (16 << 10)

void
live_reserve_release(const char *directory)
{
    g_autofree char *path = g_build_filename(directory, "RESERVE", NULL);

    unlink(path);
}

void
live_reserve_take(const char *directory)
{
    g_autofree char *path = g_build_filename(directory, "RESERVE", NULL);
    int fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
    off_t size = 0;

    if (fd < 0) {
        return;
    }
    while (size < RESERVE_SIZE && posix_fallocate(fd, size, STEP_SIZE) == 0) {
        size += STEP_SIZE;
    }
    close(fd);
}
