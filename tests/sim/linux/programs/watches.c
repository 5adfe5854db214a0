/* SPDX-License-Identifier: Apache-2.0 */
/* The events of inotify. */
#include <dirent.h>
#include <fcntl.h>
#include <poll.h>
#include <sys/inotify.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "probe.h"

#define STEP(...) (SHOW(__VA_ARGS__), events())

static _Alignas(8) char buffer[4096];
static int queue;

static void
events(void)
{
    ssize_t size = read(queue, buffer, sizeof buffer);
    const struct inotify_event *event;
    uint32_t cookie = 0;

    for (char *at = buffer; at < buffer + size;
         at += sizeof *event + event->len) {
        event = (void *)at;
        printf("  %d %x %u '%s' %d\n", event->wd, event->mask, event->len,
               event->len > 0 ? event->name : "", event->cookie == cookie);
        cookie = event->cookie;
    }
}

int
main(void)
{
    int fd, size;

    queue = inotify_init1(IN_NONBLOCK);
    SHOW(inotify_init1(1));
    SHOW(inotify_add_watch(queue, ".", 0));
    SHOW(inotify_add_watch(1, ".", IN_OPEN));
    SHOW(inotify_add_watch(queue, "none", IN_OPEN));
    SHOW(inotify_add_watch(queue, ".", IN_ALL_EVENTS));
    SHOW(inotify_add_watch(queue, ".", IN_OPEN | IN_MASK_ADD));
    SHOW(inotify_add_watch(queue, ".", IN_OPEN | IN_MASK_CREATE));
    fd = open("a", O_RDWR | O_CREAT, 0600);
    SHOW(poll(&(struct pollfd){queue, POLLIN, 0}, 1, 0));
    SHOW(ioctl(queue, FIONREAD, &size) ?: size);
    STEP(read(queue, buffer, 20));
    STEP(write(fd, "a", 1) + write(fd, "b", 1));
    SHOW(inotify_add_watch(queue, "a", IN_OPEN | IN_ONLYDIR));
    SHOW(inotify_add_watch(queue, "a", IN_ALL_EVENTS));
    STEP(pread(fd, buffer, 1, 0));
    STEP(ftruncate(fd, 1));
    STEP(fchmod(fd, 0644));
    STEP(futimens(fd, NULL));
    STEP(link("a", "sixteen-letters-"));
    STEP(unlink("sixteen-letters-"));
    STEP(write(fd, "c", 1));
    STEP(rename("a", "b"));
    STEP(unlink("b"));
    STEP(close(fd));
    STEP(mkdir("d", 0700));
    SHOW(inotify_add_watch(queue, "d", IN_ALL_EVENTS));
    STEP(scandir("d", &(struct dirent **){0}, NULL, NULL));
    STEP(close(creat("d/old", 0600)));
    STEP(symlink("x", "new"));
    SHOW(inotify_add_watch(queue, "d/old", IN_ALL_EVENTS));
    SHOW(inotify_add_watch(queue, "new", IN_ALL_EVENTS | IN_DONT_FOLLOW));
    STEP(renameat2(AT_FDCWD, "new", AT_FDCWD, "d/old", RENAME_EXCHANGE));
    STEP(rename("new", "d/old"));
    STEP(unlink("d/old"));
    STEP(rename("d", "e"));
    STEP(rmdir("e"));
    SHOW(inotify_add_watch(queue, ".", IN_MODIFY | IN_EXCL_UNLINK));
    fd = creat("a", 0600);
    STEP(unlink("a") ?: write(fd, "x", 1));
    STEP(inotify_rm_watch(queue, 1));
    SHOW(inotify_rm_watch(queue, 1));
    SHOW(inotify_add_watch(queue, ".", IN_CREATE | IN_ONESHOT));
    STEP(mkdir("f", 0700) ?: mkdir("g", 0700));
    return 0;
}
