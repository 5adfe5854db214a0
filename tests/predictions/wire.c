/* SPDX-License-Identifier: Apache-2.0 */
/* wire HOSTS DELAY[,JITTER] LOSS, in ms and %: for kernels without netem.
 *
 * Makes the TUN devices w1, w2 and so on, and prints its process id. Move each
 * into a network namespace, with an IPv4 address that ends with its number.
 * A packet is lost by chance, or leaves its receiver's device after the delay.
 * SIGUSR1 begins or ends a cut between all hosts but the last.
 */
#include <err.h>
#include <fcntl.h>
#include <linux/if_tun.h>
#include <net/if.h>
#include <poll.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <time.h>
#include <unistd.h>

enum { HOSTS_MAX = 16, MTU = 1500, SLOTS = 8192, SECOND = 1000000000 };
enum { RECEIVER = 19 }; /* the last byte of the destination in an IP header */

/* Sorted by `due`. */
static struct Packet {
    int64_t due;
    ssize_t size;
    unsigned char bytes[MTU];
} ring[SLOTS];
static unsigned head, tail;
static double delay_ms, jitter_ms, loss;
static int64_t lossy_at; /* simulated nodes begin connected, too */
static volatile sig_atomic_t cut;

static void
toggle_cut(int number)
{
    (void)number;
    cut = !cut;
}

static int64_t
now(void)
{
    struct timespec at;

    clock_gettime(CLOCK_MONOTONIC, &at);
    return at.tv_sec * SECOND + at.tv_nsec;
}

/* Queues what one host has sent. A full ring would add loss, so it is fatal. */
static void
take(int fd, int from, int hosts)
{
    struct Packet packet;

    while ((packet.size = read(fd, packet.bytes, MTU)) > RECEIVER) {
        int version = packet.bytes[0] >> 4, to = packet.bytes[RECEIVER];
        double ms = delay_ms + jitter_ms * (2 * drand48() - 1);
        unsigned at = tail;

        if (version == 4 && to >= 1 && to <= hosts &&
            (drand48() >= loss || now() < lossy_at) &&
            (!cut || from == hosts || to == hosts)) {
            packet.due = now() + (int64_t)(ms * 1e6);
            for (; at != head && ring[(at - 1) % SLOTS].due > packet.due;
                 at = (at - 1) % SLOTS) {
                ring[at] = ring[(at - 1) % SLOTS];
            }
            ring[at] = packet;
            tail = (tail + 1) % SLOTS;
            if (tail == head) {
                errx(1, "too many packets under way");
            }
        }
    }
}

int
main(int argc, char **argv)
{
    int hosts = argc == 4 ? atoi(argv[1]) : 0;
    struct pollfd devices[HOSTS_MAX] = {0};

    if (hosts < 2 || hosts > HOSTS_MAX ||
        sscanf(argv[2], "%lf,%lf", &delay_ms, &jitter_ms) < 1) {
        errx(2, "usage: wire HOSTS DELAY_MS LOSS_PERCENT, with 2 to 16 hosts");
    }
    loss = atof(argv[3]) / 100;
    signal(SIGUSR1, toggle_cut);
    for (int i = 0; i < hosts; i++) {
        struct ifreq request = {.ifr_flags = IFF_TUN | IFF_NO_PI};
        int fd = open("/dev/net/tun", O_RDWR | O_NONBLOCK);

        snprintf(request.ifr_name, IFNAMSIZ, "w%d", i + 1);
        if (fd < 0 || ioctl(fd, TUNSETIFF, &request) < 0) {
            err(1, "cannot make %s", request.ifr_name);
        }
        devices[i] = (struct pollfd){fd, POLLIN, 0};
    }
    srand48(now());
    lossy_at = now() + 3 * (int64_t)SECOND;
    printf("%d\n", getpid());
    fflush(stdout);
    for (;;) {
        int64_t left = head == tail ? SECOND : ring[head].due - now();

        left = left > 0 ? left : 0;
        ppoll(devices, (nfds_t)hosts,
              &(struct timespec){left / SECOND, left % SECOND}, NULL);
        for (int i = 0; i < hosts; i++) {
            if (devices[i].revents & POLLERR) {
                usleep(1000); /* the device is being moved */
            } else if (devices[i].revents & POLLIN) {
                take(devices[i].fd, i + 1, hosts);
            }
        }
        while (head != tail && ring[head].due <= now()) {
            int fd = devices[ring[head].bytes[RECEIVER] - 1].fd;

            if (write(fd, ring[head].bytes, (size_t)ring[head].size) < 0) {
                err(1, "cannot deliver a packet");
            }
            head = (head + 1) % SLOTS;
        }
    }
}
