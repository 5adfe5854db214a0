/* SPDX-License-Identifier: Apache-2.0 */
/* Writes the copies of code in which counted_code.c runs threads. */
#ifndef SEEDBED_CODE_COPY_H
#define SEEDBED_CODE_COPY_H

#include "sim/linux/kernel/base/thread.h"

#define LOCK_GRAIN   256
#define BUCKETS      65536u
#define PAGE_BUCKETS 4096u
#define BLOCK_LENGTH 32u   /* instructions */
#define BLOCK_ROOM   8192u /* bytes of its copy, at most */
#define STALE        BASE_COPIES
#define IN_RAX       ((uintptr_t)1 << 63) /* no jump has this target */
#define LINK_SIZE    5u
#define OPEN_GATE    "\x0f\x1f\x44\0\0"
#define EXIT_SAVES   (1u << RAX | 1u << RCX | 1u << RDX)

enum { RAX, RCX, RDX, RBP = 5 };

/* Stands before the check of each block. */
typedef struct Header {
    uintptr_t original;        /* or STALE */
    uint32_t size, sum;        /* of the original */
    uint32_t other, neighbour; /* the next checks in its two buckets */
    uint32_t gate;
    bool compares;
} __attribute__((packed)) Header;

/* The copy of an instruction, a link, or the check at the start of a block. */
typedef struct Site {
    uintptr_t original; /* or IN_RAX, for a check */
    uint32_t offset;    /* in Copies.code */
    unsigned saves;     /* a bit for each register that is in Copies.saved */
} Site;

/* Each real process has its own. */
typedef struct Copies {
    int64_t work_left;
    greg_t saved[8];
    /* By work_left / LOCK_GRAIN, in 16 bits: a locked instruction came
     * there. */
    bool locks[1 << 16];
    _Alignas(4096) uint32_t size;
    uint32_t site_count, stale_count;
    /* Offsets in `code`, by the low bits of an address. At offset 0 is a
     * breakpoint. */
    uint32_t blocks[BUCKETS];
    uint32_t pages[PAGE_BUCKETS];
    Site sites[4 << 20];
    _Alignas(4096) uint8_t code[128 << 20];
} Copies;

static Copies *const copies = (Copies *)BASE_COPIES;

Header *code_copy_header(uint32_t check);
/* Returns the newest copy of the block at @address, or NULL. */
Header *code_copy_find(uintptr_t address);
/* At the offset @at is a breakpoint, and then the end of a conditional jump to
 * it, or 0. Both get a direct way to @block. */
void code_copy_link(uint32_t at, const Header *block);
/* Returns a checksum of the aligned words that have the original of @block. */
uint32_t code_copy_sum(const Header *block);
/* Returns false if @address has no instruction, or a special one. */
bool code_copy_accepts(uintptr_t address);
/* Copies the block at @address. Returns NULL if there is no code. */
Header *code_copy_block(uintptr_t address);
/* Drops all blocks, but keeps the first @kept bytes of Copies. */
void code_copy_forget(size_t kept);

#endif
