/* SPDX-License-Identifier: Apache-2.0 */
/* Namespaces, a tmpfs, and a switch between TUN devices. */
#include "tests/reliability/sandbox.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/magic.h>
#include <sys/vfs.h>
#include <linux/if_tun.h>
#include <net/if.h>
#include <poll.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>

#include "tests/mycelium/demand.h"

#define MTU 60000

static int spaces[SANDBOX_HOSTS];
static struct pollfd devices[SANDBOX_HOSTS];
static gint cut_hosts, dropped; /* atomic */

static bool
put_text(const char *path, const char *text)
{
    int fd = open(path, O_WRONLY | O_CLOEXEC);
    bool good = fd >= 0 && dprintf(fd, "%s", text) > 0;

    if (fd >= 0) {
        close(fd);
    }
    return good;
}

/* A user other than root first needs a namespace of users. */
static bool
isolate(int kind)
{
    g_autofree char *user = g_strdup_printf("0 %u 1", geteuid());
    g_autofree char *group = g_strdup_printf("0 %u 1", getegid());

    return unshare(kind) == 0 || (unshare(CLONE_NEWUSER | kind) == 0 &&
                                  put_text("/proc/self/setgroups", "deny") &&
                                  put_text("/proc/self/uid_map", user) &&
                                  put_text("/proc/self/gid_map", group));
}

bool
sandbox_mount(const char *folder, unsigned megabytes)
{
    g_autofree char *options = g_strdup_printf("size=%um", megabytes);

    return isolate(CLONE_NEWNS) &&
           mount("none", "/", NULL, MS_REC | MS_PRIVATE, NULL) == 0 &&
           mkdir(folder, 0700) == 0 &&
           mount("test", folder, "tmpfs", 0, options) == 0;
}

void
sandbox_fill(const char *path)
{
    static const char block[1 << 16];
    int fd = open(path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
    struct statfs disk;

    DEMAND(fd >= 0 && fstatfs(fd, &disk) == 0 && disk.f_type == TMPFS_MAGIC,
           "%s is not on a tmpfs", path);
    while (write(fd, block, sizeof block) > 0) {
    }
    DEMAND(errno == ENOSPC, "cannot fill the disk: %s", g_strerror(errno));
    close(fd);
}

/* Makes a namespace for @host, and in it a device with its address. */
static bool
plug(unsigned host)
{
    g_autofree char *text = g_strdup_printf(SANDBOX_NET "%u", 10 + host);
    struct sockaddr_in address = {AF_INET, 0, {inet_addr(text)}, {0}};
    struct sockaddr_in mask = {AF_INET, 0, {htonl(0xffffff00)}, {0}};
    struct ifreq request = {.ifr_name = "wire",
                            .ifr_flags = IFF_TUN | IFF_NO_PI};
    int device, control;
    bool good;

    if (!isolate(CLONE_NEWNET) ||
        (device = open("/dev/net/tun", O_RDWR | O_CLOEXEC)) < 0) {
        return false;
    }
    devices[host] = (struct pollfd){device, POLLIN, 0};
    spaces[host] = open("/proc/thread-self/ns/net", O_RDONLY | O_CLOEXEC);
    control = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    good = spaces[host] >= 0 && ioctl(device, TUNSETIFF, &request) == 0;
    memcpy(&request.ifr_addr, &address, sizeof address);
    good = good && ioctl(control, SIOCSIFADDR, &request) == 0;
    memcpy(&request.ifr_netmask, &mask, sizeof mask);
    good = good && ioctl(control, SIOCSIFNETMASK, &request) == 0;
    request.ifr_mtu = MTU;
    good = good && ioctl(control, SIOCSIFMTU, &request) == 0;
    request.ifr_flags = IFF_UP;
    good = good && ioctl(control, SIOCSIFFLAGS, &request) == 0;
    close(control);
    return good;
}

/* Byte 19 of an IPv4 packet is the last of its destination. */
static void
forward(unsigned from)
{
    static uint8_t packet[MTU];
    ssize_t size = read(devices[from].fd, packet, sizeof packet);
    unsigned to = packet[19] - 10u;

    if (size < 20 || packet[0] >> 4 != 4 || to >= SANDBOX_HOSTS) {
        return;
    }
    if (g_atomic_int_get(&cut_hosts) & (1 << from | 1 << to)) {
        g_atomic_int_inc(&dropped);
    } else {
        DEMAND(write(devices[to].fd, packet, (size_t)size) == size,
               "cannot pass a packet on");
    }
}

static void *
run_switch(void *unused)
{
    while (poll(devices, SANDBOX_HOSTS, -1) != 0) {
        for (unsigned host = 0; host < SANDBOX_HOSTS; host++) {
            if (devices[host].revents & POLLIN) {
                forward(host);
            }
        }
    }
    return unused;
}

bool
sandbox_wire(void)
{
    for (unsigned host = 0; host < SANDBOX_HOSTS; host++) {
        if (!plug(host)) {
            return false;
        }
    }
    sandbox_enter(0);
    g_thread_unref(g_thread_new("switch", run_switch, NULL));
    return true;
}

void
sandbox_enter(unsigned host)
{
    DEMAND(setns(spaces[host], CLONE_NEWNET) == 0, "cannot enter host %u",
           host);
}

void
sandbox_cut(unsigned hosts)
{
    g_atomic_int_set(&cut_hosts, (gint)hosts);
}

unsigned
sandbox_dropped(void)
{
    return (unsigned)g_atomic_int_get(&dropped);
}
