/* SPDX-License-Identifier: Apache-2.0 */
/* Starts a program of the tarball with the tarball's own dynamic loader.
 *
 * Linux finds a loader only by a fixed path. So tarball.sh hides the program's
 * PT_INTERP, and makes tarball_start its entry point, which maps the loader as
 * Linux would. Unlike a wrapper, this keeps /proc/self/exe, the arguments and
 * the variables as they are. Other installations never run this code.
 *
 * Nothing is relocated yet: use no library, and no pointer in static data. */
#include <elf.h>
#include <fcntl.h>
#include <linux/limits.h>
#include <stdbool.h>
#include <sys/mman.h>
#include <sys/syscall.h>

#define LOADER "../lib/seedbed/ld-linux-x86-64.so.2"
#define PAGE   4096ul

typedef unsigned long Word;

__asm__(".text\n"
        "tarball_start:\n"
        "    mov %rsp, %rdi\n"
        "    lea _start(%rip), %rsi\n"
        "    call prepare\n"
        "    jmp *%rax\n");

static Word
call(Word number, const Word arguments[6])
{
    register Word r10 __asm__("r10") = arguments[3];
    register Word r8 __asm__("r8") = arguments[4];
    register Word r9 __asm__("r9") = arguments[5];

    __asm__ volatile("syscall"
                     : "+a"(number)
                     : "D"(arguments[0]), "S"(arguments[1]), "d"(arguments[2]),
                       "r"(r10), "r"(r8), "r"(r9)
                     : "rcx", "r11", "memory");
    return number;
}

static void
require(bool good)
{
    static const char text[] =
        "seedbed: cannot load " LOADER "; keep the program in its unpacked "
        "folder (a symbolic link works), and mount /proc\n";

    if (!good) {
        call(SYS_write, (Word[6]){2, (Word)text, sizeof text - 1});
        call(SYS_exit_group, (Word[6]){255});
    }
}

static Word
checked(Word result)
{
    require((long)result >= 0);
    return result;
}

#define MUST(name, ...) checked(call(SYS_##name, (Word[6]){__VA_ARGS__}))

static Word
open_loader(void)
{
    static char path[PATH_MAX + sizeof LOADER];
    Word end = MUST(readlink, (Word) "/proc/self/exe", (Word)path, PATH_MAX);

    while (end > 0 && path[end - 1] != '/') {
        end--;
    }
    for (Word i = 0; i < sizeof LOADER; i++) {
        path[end + i] = LOADER[i];
    }
    return MUST(open, (Word)path, O_RDONLY);
}

/* Returns the address of the loader, which begins with its ELF header. */
static Word
map_loader(void)
{
    static struct {
        Elf64_Ehdr file;
        Elf64_Phdr parts[32];
    } head;
    Word file = open_loader(), size = 0, base;

    require(MUST(read, file, (Word)&head, sizeof head) == sizeof head &&
            head.file.e_phoff == sizeof head.file && head.file.e_phnum <= 32);
    for (unsigned i = 0; i < head.file.e_phnum; i++) {
        if (head.parts[i].p_type == PT_LOAD) {
            size = head.parts[i].p_vaddr + head.parts[i].p_memsz;
        }
    }
    base = MUST(mmap, 0, size, PROT_READ | PROT_WRITE,
                MAP_PRIVATE | MAP_ANONYMOUS);
    for (unsigned i = 0; i < head.file.e_phnum; i++) {
        const Elf64_Phdr *part = &head.parts[i];
        Word start = base + part->p_vaddr, before = start % PAGE;

        if (part->p_type != PT_LOAD) {
            continue;
        }
        MUST(mmap, start - before, before + part->p_filesz,
             PROT_READ | (part->p_flags & PF_W ? PROT_WRITE : 0u) |
                 (part->p_flags & PF_X ? PROT_EXEC : 0u),
             MAP_PRIVATE | MAP_FIXED, file, part->p_offset - before);
        /* The loader uses the rest of this page, and expects zeros. */
        for (Word at = start + part->p_filesz;
             part->p_memsz > part->p_filesz && at % PAGE != 0; at++) {
            *(char *)at = 0;
        }
    }
    MUST(close, file);
    return base;
}

/* Returns the place of a value in the auxiliary vector, which follows the
 * arguments and the variables on the @stack. */
static Word *
auxiliary(Word *stack, Word type)
{
    Word *at = stack + stack[0] + 2;

    while (*at != 0) {
        at++;
    }
    for (at++; *at != type; at += 2) {
        require(*at != AT_NULL);
    }
    return at + 1;
}

/* Returns the loader's entry point. The loader later jumps to @start. */
static __attribute__((used)) Word
prepare(Word *stack, Word start)
{
    Elf64_Phdr *parts = (Elf64_Phdr *)*auxiliary(stack, AT_PHDR);
    Word base = map_loader();

    /* The loader insists on a PT_INTERP, but does not open its path. */
    for (Word i = 0; i < *auxiliary(stack, AT_PHNUM); i++) {
        if (parts[i].p_type == PT_NULL) {
            Word page = (Word)&parts[i] / PAGE * PAGE;

            MUST(mprotect, page, PAGE, PROT_READ | PROT_WRITE);
            parts[i].p_type = PT_INTERP;
        }
    }
    *auxiliary(stack, AT_BASE) = base;
    *auxiliary(stack, AT_ENTRY) = start;
    return base + ((const Elf64_Ehdr *)base)->e_entry;
}
