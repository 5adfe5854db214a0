/* SPDX-License-Identifier: Apache-2.0 */
/* Uses memory as its arguments say. Each is a letter and a number of MiB. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#define MIB ((size_t)1 << 20)

static char *
map(size_t size, int flags)
{
    char *bytes = mmap(NULL, size, PROT_READ | PROT_WRITE,
                       flags | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);

    madvise(bytes, size, MADV_HUGEPAGE);
    return bytes;
}

int
main(int argc, char **argv)
{
    char *heap = map(65536 * MIB, MAP_PRIVATE);

    for (int i = 1; i < argc; i++) {
        size_t count = strtoul(argv[i] + 1, NULL, 10), size = count * MIB;

        switch (argv[i][0]) {
        case 'w': /* writes */
            memset(heap, i, size);
            break;
        case 'r': /* reads, and writes one page in each MiB */
            for (size_t at = 0; at < size; at += 4096) {
                heap[at / MIB * MIB] = ((volatile char *)heap)[at];
            }
            break;
        case 'd': /* discards */
            madvise(heap, size, MADV_FREE);
            break;
        case 's': /* writes shared memory */
            memset(map(size, MAP_SHARED), 1, size);
            break;
        case 'l': /* leaks a page in each millisecond */
            for (char *at = map(size, MAP_PRIVATE); size > 0; size -= 4096) {
                at[size - 1] = 1;
                usleep(1000);
            }
            break;
        case 'f': /* forks so many children */
            while (count-- > 0 && fork() > 0) {
            }
            break;
        case 'c': /* computes so many million rounds */
            for (volatile size_t round = 0; round < size; round++) {
            }
            break;
        default: /* pauses for so many seconds */
            sleep((unsigned)count);
        }
    }
    puts("survived");
    return 0;
}
