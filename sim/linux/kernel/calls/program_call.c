/* SPDX-License-Identifier: Apache-2.0 */
/* The function gets its own Registers, further down the thread's stack in the
 * kernel. So its system calls do not harm the frames of the caller. */
#include "sim/linux/kernel/calls/program_call.h"

#include <elf.h>

#include "sim/linux/kernel/calls/areas.h"
#include "sim/linux/kernel/calls/trap.h"

#define RETURN_ADDRESS (BASE_END + 0x5eed) /* nothing is mapped there */
#define RED_ZONE       128

typedef struct Nested {
    Registers registers;
    void **back;
} Nested;

static unsigned calls; /* that have not returned */
static long result;    /* of the function that has just returned */

/* @table is that of DT_GNU_HASH. */
static uintptr_t
look_up(const uint32_t *table, const Elf64_Sym *symbols, const char *names,
        const char *name)
{
    const uint32_t *buckets = table + 4 + 2 * (size_t)USER_GET(table + 2);
    uint32_t count = USER_GET(table) ?: 1, hash = 5381, link = 0;
    uint32_t first = USER_GET(table + 1);
    char found[256];

    for (const char *at = name; *at != '\0'; at++) {
        hash = hash * 33 + (uint8_t)*at;
    }
    for (uint32_t i = USER_GET(buckets + hash % count); i && !(link & 1); i++) {
        Elf64_Sym symbol = USER_GET(symbols + i);

        link = USER_GET(buckets + count + i - first);
        if ((link | 1) == (hash | 1) &&
            user_text(found, names + symbol.st_name, sizeof found) > 0 &&
            strcmp(found, name) == 0) {
            return symbol.st_value;
        }
    }
    return 0;
}

static uintptr_t
find_in(uintptr_t start, const char *name)
{
    const Elf64_Dyn *at = NULL;
    void *table = NULL, *symbols = NULL, *names = NULL;
    uintptr_t base, value;
    Elf64_Ehdr file;

    if (!user_try_copy(&file, (void *)start, sizeof file) ||
        memcmp(file.e_ident, ELFMAG, SELFMAG) != 0) {
        return 0;
    }
    base = file.e_type == ET_DYN ? start : 0;
    for (unsigned i = 0; i < file.e_phnum; i++) {
        Elf64_Phdr part = USER_GET((Elf64_Phdr *)(start + file.e_phoff) + i);

        at = part.p_type == PT_DYNAMIC ? (void *)(base + part.p_vaddr) : at;
    }
    for (Elf64_Dyn one; user_try_copy(&one, at, sizeof one) && one.d_tag;
         at++) {
        /* glibc relocates these addresses, and musl does not. */
        value = one.d_un.d_ptr + (one.d_un.d_ptr < base ? base : 0);
        table = one.d_tag == DT_GNU_HASH ? (void *)value : table;
        symbols = one.d_tag == DT_SYMTAB ? (void *)value : symbols;
        names = one.d_tag == DT_STRTAB ? (void *)value : names;
    }
    value = table != NULL ? look_up(table, symbols, names, name) : 0;
    return value != 0 ? base + value : 0;
}

long
program_call_find(const char *name)
{
    const Mappings *all = &thread_current->process->space->areas->mappings;
    uintptr_t address = 0;

    for (size_t i = 0; address == 0 && i < all->count; i++) {
        if (all->items[i].inode != NULL && all->items[i].offset == 0) {
            address = find_in(all->items[i].start, name);
        }
    }
    return (long)address;
}

/* Later entries into the kernel overwrite the stack below `nested`. */
__attribute__((noinline)) _Noreturn static void
depart(long function, const long *arguments, void **back)
{
    static const int places[] = {REG_RDI, REG_RSI, REG_RDX, REG_RCX};
    Nested nested = {*thread_current->registers, back};
    greg_t *general = nested.registers.general;

    for (size_t i = 0; i < COUNT_OF(places); i++) {
        general[places[i]] = arguments[i];
    }
    general[REG_RSP] = ((general[REG_RSP] - RED_ZONE) & -16) - 8;
    general[REG_RIP] = function;
    general[REG_RAX] = 0;
    USER_PUT((uintptr_t *)general[REG_RSP], RETURN_ADDRESS);
    thread_current->registers = &nested.registers;
    calls++;
    trap_leave();
}

long
program_call(long function, const long arguments[4])
{
    Registers *outer = thread_current->registers;
    void *escape[5], *back[5];

    if (function == 0) {
        user_fail(ENOENT);
    }
    memcpy(escape, thread_current->escape, sizeof escape);
    if (__builtin_setjmp(back) == 0) {
        depart(function, arguments, back);
    }
    memcpy(thread_current->escape, escape, sizeof escape);
    thread_current->registers = outer;
    return result;
}

void
program_call_catch(void)
{
    if (calls > 0 &&
        thread_current->registers->general[REG_RIP] == RETURN_ADDRESS) {
        calls--;
        result = thread_current->registers->general[REG_RAX];
        __builtin_longjmp(((Nested *)thread_current->registers)->back, 1);
    }
}
