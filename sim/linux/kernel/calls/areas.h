/* SPDX-License-Identifier: Apache-2.0 */
/* Which addresses of a space are mapped. The kernel chooses every address
 * itself, because the choices of the real Linux differ from run to run. */
#ifndef SEEDBED_AREAS_H
#define SEEDBED_AREAS_H

#include "sim/linux/kernel/calls/mappings.h"

/* Mappings are placed below this address, and the first stack above it. */
#define AREAS_TOP         ((uintptr_t)0x7eef00000000)
#define AREAS_STACK_END   ((uintptr_t)0x7eeffffff000)
#define AREAS_STACK_SIZE  ((uintptr_t)8 << 20)
#define AREAS_BREAKPOINTS 16u
#define AREAS_CALL_SITES  48u

typedef struct Area {
    uintptr_t start, end;
} Area;

/* A yield point (yield_point.h). */
typedef struct AreasBreakpoint {
    uintptr_t address;   /* 0: unused */
    unsigned steps;      /* as in Loop */
    unsigned hits;       /* since the loop was examined */
    uint64_t registers;  /* their hash at the first of those */
    unsigned last_alike; /* the latest hit with that hash */
    uint8_t byte;        /* of the program, which the breakpoint has replaced */
} AreasBreakpoint;

/* A breakpoint of the fault stall (stall.h). */
typedef struct AreasStall {
    uintptr_t address; /* 0: lifted */
    uint64_t rank;
    uint8_t byte; /* of the program */
} AreasStall;

/* A syscall instruction that has become a jump (call_site.h). */
typedef struct AreasCallSite {
    uintptr_t address;
    uintptr_t hop;     /* of a second short jump; 0: none */
    uintptr_t landing; /* of the long jump */
    uint8_t filler;    /* the value of each byte that the long jump replaces */
} AreasCallSite;

/* A range that shows a segment of shared memory or a shared mapping of a file,
 * or a part of one. */
typedef struct AreasAttachment {
    uintptr_t start, end;
    uintptr_t origin; /* the address of the file's first byte, modulo 2^64 */
    File *file;       /* owned */
    Inode *inode;     /* NULL for a segment and for anonymous memory */
    int protection;   /* of a file, as the program has set it */
    bool unprotected; /* some pages may be really writable (store_watch.h) */
    LIST_ENTRY(AreasAttachment) link;
} AreasAttachment;

/* Sets of mapped pages. A new mapping is in none of them. */
typedef enum AreasSet {
    AREAS_WATCHED,  /* the program takes them for executable (code_watch.h) */
    AREAS_OPEN,     /* watched, and not scanned since they could change */
    AREAS_DOUBTFUL, /* watched, and the last scan has left a site */
    AREAS_SHARED,
    AREAS_EXECUTABLE, /* for the program, whether or not they are watched */
    AREAS_LOCKED,     /* by mlock() */
    AREAS_NOT_FORKED, /* by MADV_DONTFORK */
    AREAS_WIPED,      /* by MADV_WIPEONFORK */
    AREAS_SETS,
} AreasSet;

typedef struct Areas {
    uintptr_t heap_start, heap_end; /* of brk() */
    uintptr_t first_stack_pointer;
    /* Where the loader has put the texts and the auxiliary vector. */
    uintptr_t arguments, variables, variables_end, auxiliary, auxiliary_end;
    Mappings mappings;
    uint64_t resident_peak;
    uint64_t inherited; /* bytes written before the fork (memory_limit.h) */
    AreasBreakpoint breakpoints[AREAS_BREAKPOINTS];
    AreasCallSite call_sites[AREAS_CALL_SITES];
    unsigned call_site_count;
    AreasStall *stalls; /* owned */
    unsigned stall_count;
    uint64_t stall_phase;     /* for which they were set; 0: none */
    SimTime code_mapped_at;   /* when a file was last mapped as code */
    unsigned stub_pages;      /* a bit for each that call_site.c has mapped */
    uint8_t call_counts[251]; /* by the address of the instruction */
    size_t count;
    Area *mapped;                             /* in order; no two touch */
    LIST_HEAD(, AreasAttachment) attachments; /* the latest is first */
    struct Areas *sets[AREAS_SETS];           /* NULL: empty */
    unsigned unprotected; /* ranges that store_watch.c has made writable */
    uint64_t flushes;     /* mapped_file_flushes when it last did so */
    bool has_copies;      /* of counted_code.h */
    bool locks_future;    /* after mlockall() with MCL_FUTURE */
    int barriers;         /* registered commands of sys_membarrier() */
} Areas;

static inline Areas *
areas_current(void)
{
    return thread_current->process->space->areas;
}

/* Returns a copy of @areas, or none if it is NULL. */
Areas *areas_copy(const Areas *areas);
/* Frees @areas. @process is the last one that has used them. */
void areas_free(Areas *areas, Process *process);
/* Notes that @size bytes from @start on are now mapped, or no longer. */
void areas_mark(Areas *areas, uintptr_t start, size_t size, bool mapped);
/* Adds a copy of @model, which has a reference to its file while the range
 * stays mapped. A segment's `closed` is called when a part of it is
 * unmapped. */
void areas_attach(Areas *areas, const AreasAttachment *model);
/* Returns the lowest attachment with bytes from @start to @end, or NULL. */
AreasAttachment *areas_attachment(const Areas *areas, uintptr_t start,
                                  uintptr_t end);
/* Divides attachments, so that none reaches across @start or @end. */
void areas_split(Areas *areas, uintptr_t start, uintptr_t end);
/* Joins the parts of a file's attachment that no longer differ. */
void areas_join(Areas *areas);
bool areas_are_mapped(const Areas *areas, uintptr_t start, size_t size);
bool areas_are_free(const Areas *areas, uintptr_t start, size_t size);
void areas_change_set(Areas *areas, AreasSet set, uintptr_t start, size_t size,
                      bool member);
/* Returns true if any page of the range is in @set. */
bool areas_meet_set(const Areas *areas, AreasSet set, uintptr_t start,
                    size_t size);
/* Returns true if @address of the current process is in @set. */
bool areas_has(AreasSet set, uintptr_t address);
/* Call it when code of the current process may change or vanish. If the process
 * has copies, it calls areas_on_code_change(). */
void areas_change_code(uintptr_t start, size_t size);
extern void (*areas_on_code_change)(uintptr_t start, size_t size);
/* Returns the number of mapped bytes outside a range. @areas may be NULL. */
size_t areas_size_outside(const Areas *areas, uintptr_t start, size_t size);
/* Returns the highest free place for @size bytes, or 0. */
uintptr_t areas_place(const Areas *areas, size_t size);

#endif
