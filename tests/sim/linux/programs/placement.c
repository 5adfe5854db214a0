/* SPDX-License-Identifier: Apache-2.0 */
/* Locked pages, advice, barriers and the limits of memory. */
#include <fcntl.h>
#include <linux/membarrier.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "probe.h"

#define PAGE ((size_t)4096)

static char *
map(size_t size, int flags)
{
    return mmap(NULL, size, PROT_READ | PROT_WRITE, flags,
                open("/dev/zero", O_RDWR), 0);
}

static void
locks(char *area)
{
    SHOW(setrlimit(RLIMIT_MEMLOCK, &(struct rlimit){2 * PAGE, 2 * PAGE}));
    SHOW(mlock(area + 1, PAGE));
    SHOW(mlock(area, 1));
    SHOW(mlock(area + 2 * PAGE, 1));
    SHOW(map(PAGE, MAP_PRIVATE | MAP_LOCKED));
    SHOW(mlockall(MCL_CURRENT));
    SHOW(mlockall(0));
    SHOW(madvise(area, PAGE, MADV_DONTNEED));
    SHOW(madvise(area, PAGE, 6));
    SHOW(madvise(area + PAGE, PAGE, MADV_DONTFORK));
    if (fork() == 0) {
        SHOW(madvise(area, PAGE, MADV_DONTNEED));
        SHOW(madvise(area + PAGE, PAGE, MADV_NORMAL));
        SHOW(mlock(area + PAGE, 1));
        *area = 7;
        _exit(0);
    }
    wait(NULL);
    SHOW(munlockall() ?: madvise(area, PAGE, MADV_DONTNEED) ?: *area);
}

/* Linux may be built without NUMA, and containers may refuse its calls. */
static int
keeps_policy(void)
{
    unsigned long nodes[16];
    int policy = 0;

    return syscall(SYS_get_mempolicy, NULL, nodes, 1024, NULL, 4) != 0 ||
           (syscall(SYS_set_mempolicy, 2, NULL, 0) != 0 &&
            syscall(SYS_set_mempolicy, 2, nodes, 1024) == 0 &&
            syscall(SYS_get_mempolicy, &policy, NULL, 0, NULL, 0) == 0 &&
            policy == 2);
}

static int
recurse(int depth)
{
    volatile char page[PAGE] = {1};

    return depth > 0 ? recurse(depth - 1) + page[0] : 0;
}

int
main(void)
{
    char *low = map(PAGE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_32BIT);

    SHOW(getuid() == 0 ? setuid(65534) : 0);
    SHOW((size_t)low >> 30);
    locks(map(3 * PAGE, MAP_SHARED));
    SHOW(keeps_policy());
    SHOW(syscall(SYS_membarrier, MEMBARRIER_CMD_PRIVATE_EXPEDITED, 0));
    SHOW(syscall(SYS_membarrier, MEMBARRIER_CMD_REGISTER_PRIVATE_EXPEDITED, 0));
    SHOW(syscall(SYS_membarrier, MEMBARRIER_CMD_PRIVATE_EXPEDITED, 0));
    SHOW(setrlimit(RLIMIT_AS, &(struct rlimit){1 << 26, 1 << 26}));
    SHOW(map(1 << 25, MAP_PRIVATE) != MAP_FAILED);
    SHOW(map(1 << 25, MAP_PRIVATE));
    SHOW(mremap(low, PAGE, 1 << 25, MREMAP_MAYMOVE));
    SHOW(setrlimit(RLIMIT_STACK, &(struct rlimit){1 << 24, 1 << 24})
             ? 3000
             : recurse(3000));
    SHOW(setrlimit(RLIMIT_DATA, &(struct rlimit){1 << 25, 1 << 25}));
    SHOW(map(PAGE, MAP_PRIVATE));
    SHOW(map(PAGE, MAP_SHARED) != MAP_FAILED);
    return 0;
}
