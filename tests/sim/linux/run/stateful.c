/* SPDX-License-Identifier: Apache-2.0 */
/* A node for tests of snapshots. Its processes change every kind of state at
 * random, and print a checksum of all of it. So the digest of a run differs if
 * a future sees anything that another one has left. */
#include <assert.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <sys/shm.h>
#include <sys/wait.h>
#include <unistd.h>

#define PAGE  4096
#define FILES 6

enum { PRIVATE, WIPED, SHARED, SEGMENT, MAPPED, COPIED, KINDS };

static uint8_t *pages[KINDS];
static const char *const names[FILES] = {"a",      "b",      "c",
                                         "/tmp/a", "/tmp/b", "/dev/shm/a"};

static unsigned
draw(unsigned bound)
{
    unsigned number;

    getrandom(&number, sizeof number, 0);
    return number % bound;
}

static uint8_t *
map(int flags, const char *name)
{
    int fd = name != NULL ? open(name, O_RDWR | O_CREAT, 0600) : -1;
    uint8_t *page;

    assert(fd < 0 || ftruncate(fd, PAGE) == 0);
    page = mmap(NULL, PAGE, PROT_READ | PROT_WRITE,
                flags | (fd < 0 ? MAP_ANONYMOUS : 0), fd, 0);
    assert(page != MAP_FAILED);
    return page;
}

static void
change_file(void)
{
    const char *name = names[draw(FILES)];
    int fd = open(name, O_RDWR | O_CREAT, 0600);
    off_t at = draw(5 * PAGE);

    switch (draw(8)) {
    case 0:
        unlink(name);
        break;
    case 1:
        assert(ftruncate(fd, at) == 0);
        break;
    case 2:
        fallocate(fd, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, at, 6000);
        break;
    case 3:
        fsync(fd);
        break;
    default:
        assert(pwrite(fd, &at, sizeof at, at) > 0);
    }
    close(fd);
}

static uint64_t
add(uint64_t sum, const uint8_t *bytes, ssize_t size)
{
    for (ssize_t i = 0; i < size; i++) {
        sum = sum * 31 + bytes[i];
    }
    return sum;
}

static void
tick(void)
{
    uint8_t *page = pages[draw(KINDS)], bytes[6 * PAGE];
    uint64_t sum = 0;

    page[draw(PAGE)]++;
    change_file();
    for (int i = 0; i < KINDS; i++) {
        sum = add(sum, pages[i], PAGE);
    }
    for (int i = 0; i < FILES; i++) {
        int fd = open(names[i], O_RDONLY);

        sum = add(sum, bytes, read(fd, bytes, sizeof bytes));
        close(fd);
    }
    dprintf(1, "%d has %lx\n", getpid(), sum);
    usleep(draw(100000));
}

int
main(void)
{
    pages[PRIVATE] = map(MAP_PRIVATE, NULL);
    pages[WIPED] = map(MAP_PRIVATE, NULL);
    pages[SHARED] = map(MAP_SHARED, NULL);
    pages[SEGMENT] = shmat(shmget(IPC_PRIVATE, PAGE, 0600), NULL, 0);
    pages[MAPPED] = map(MAP_SHARED, "mapped");
    pages[COPIED] = map(MAP_PRIVATE, "copied");
    pages[WIPED][0] = pages[COPIED][0] = 1;
    assert(madvise(pages[WIPED], PAGE, MADV_WIPEONFORK) == 0);
    if (getenv("HOLDS") != NULL) {
        int kind = *(getenv("HOLDS") ?: "") == 's' ? MAP_SHARED : MAP_PRIVATE;

        memset(mmap(NULL, 32 << 20, PROT_READ | PROT_WRITE,
                    kind | MAP_ANONYMOUS, -1, 0),
               1, 32 << 20);
    }
    usleep(100000 + draw(100000));
    dprintf(1, "ready\n");
    for (unsigned round = 0;; round++) {
        if (fork() == 0) {
            for (unsigned left = draw(12); left > 0; left--) {
                tick();
            }
            return 0;
        }
        tick();
        tick();
        while (waitpid(-1, NULL, WNOHANG) > 0) {
        }
        /* Linux drops the private pages of all processes at a truncation. */
        if (getenv("TRUNCATES") != NULL && round == 12) {
            while (wait(NULL) > 0) {
            }
            assert(truncate("copied", 0) == 0 && truncate("copied", PAGE) == 0);
        }
    }
}
