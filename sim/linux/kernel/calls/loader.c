/* SPDX-License-Identifier: Apache-2.0 */
/* Maps a program and its interpreter, and builds its stack (System V ABI for
 * AMD64, section 3.4). The real process stays, and with it the filter. */
#include "sim/linux/kernel/calls/loader.h"

#include <asm/prctl.h>
#include <elf.h>
#include <limits.h>
#include <sys/mman.h>

#include "sim/linux/kernel/base/calls.h"
#include "sim/linux/kernel/base/real.h"
#include "sim/linux/kernel/base/real_file.h"
#include "sim/linux/kernel/calls/areas.h"
#include "sim/linux/kernel/calls/code_watch.h"
#include "sim/linux/kernel/calls/cpu_model.h"
#include "sim/linux/kernel/calls/hook_files.h"
#include "sim/linux/kernel/calls/life.h"
#include "sim/linux/kernel/calls/sys_credentials.h"
#include "sim/linux/kernel/calls/sys_time.h"
#include "sim/linux/kernel/calls/vdso.h"
#include "sim/linux/kernel/files/filesystem.h"
#include "sim/linux/kernel/files/opened.h"

#define MOVABLE_BASE ((uintptr_t)0x555555554000)
#define SCRIPTS_MAX  4u /* that name each other after #! */
#define SEGMENTS_MAX 64u
#define TEXTS_SIZE   (AREAS_STACK_SIZE / 4)

/* An ELF file. */
typedef struct Image {
    File *file;
    int real;
    char path[PATH_MAX];
    union {
        Elf64_Ehdr header;
        char start[256];
    };
    Elf64_Phdr segments[SEGMENTS_MAX];
    uintptr_t bias, end; /* when it is mapped */
} Image;

/* The arguments and then the variables, while no program has them. */
static struct {
    char bytes[TEXTS_SIZE];
    size_t size, count;
    size_t arguments_size, argument_count;
} texts;

/* The call keeps the file, so that every failure releases it. */
static long
open_image(Image *image, const char *path, unsigned slot)
{
    Thread *self = thread_current;
    long error = filesystem_open_program(path, &image->file, image->path);

    if (error != 0) {
        return error;
    }
    if (self->held_count > slot) {
        descriptor_unref(self->held[--self->held_count]);
    }
    self->held[self->held_count++] = image->file;
    image->real = image->file->kind->map(image->file);
    memset(image->start, 0, sizeof image->start);
    error = image->real < 0 ? image->real
                            : REAL(pread64, image->real, image->start,
                                   sizeof image->start - 1, 0);
    return MIN(error, 0);
}

static long
read_segments(Image *image)
{
    const Elf64_Ehdr *header = &image->header;
    long size = header->e_phnum * (long)sizeof(Elf64_Phdr);

    if (memcmp(header->e_ident, ELFMAG, SELFMAG) != 0 ||
        header->e_ident[EI_CLASS] != ELFCLASS64 ||
        header->e_machine != EM_X86_64 ||
        (header->e_type != ET_EXEC && header->e_type != ET_DYN) ||
        header->e_phnum > SEGMENTS_MAX ||
        REAL(pread64, image->real, image->segments, size, header->e_phoff) !=
            size) {
        return -ENOEXEC;
    }
    return 0;
}

static const Elf64_Phdr *
find_segment(const Image *image, uint32_t type)
{
    for (unsigned i = 0; i < image->header.e_phnum; i++) {
        if (image->segments[i].p_type == type) {
            return &image->segments[i];
        }
    }
    return NULL;
}

/* Opens the dynamic loader that @program names, if it does. */
static long
open_interpreter(const Image *program, Image *interpreter)
{
    const Elf64_Phdr *name = find_segment(program, PT_INTERP);
    char path[PATH_MAX] = "";
    long error;

    interpreter->file = NULL;
    interpreter->bias = 0;
    if (name == NULL) {
        return 0;
    }
    REAL(pread64, program->real, path, MIN(name->p_filesz, sizeof path - 1),
         name->p_offset);
    error = open_image(interpreter, path, 1);
    return error != 0 ? error : read_segments(interpreter);
}

/* Splits "#! PROGRAM ARGUMENT" in place. The argument may be empty. */
static void
split_script_line(char *line, const char *words[2])
{
    char *end = strchr(line, '\n');

    end = end != NULL ? end : line + strlen(line);
    while (end[-1] == ' ' || end[-1] == '\t') {
        end--;
    }
    *end = '\0';
    line[0] = line[1] = ' ';
    for (int i = 0; i < 2; i++) {
        while (*line == ' ' || *line == '\t') {
            *line++ = '\0';
        }
        words[i] = line;
        while (*line != '\0' && *line != ' ' && *line != '\t') {
            line++;
        }
    }
}

static void
add_text(const char *text)
{
    size_t room = TEXTS_SIZE - texts.size;

    if (room < 8 * texts.count + BASE_PAGE * 32) {
        user_fail(E2BIG);
    }
    texts.size += user_text(texts.bytes + texts.size, text, BASE_PAGE * 32) + 1;
    texts.count++;
}

static void
add_texts(char *const *list, size_t from)
{
    const char *text;

    for (size_t i = 0; list != NULL && (text = USER_GET(list + i)) != NULL;
         i++) {
        if (i >= from) {
            add_text(text);
        }
    }
}

/* Nothing is left to return to, so a broken file ends the process. */
static void
map_or_die(uintptr_t start, size_t size, int protection, const Image *image,
           off_t offset)
{
    Areas *areas = areas_current();
    int real = image != NULL ? image->real : -1;

    if (start < 16 * BASE_PAGE || start >= BASE_KERNEL ||
        size > BASE_KERNEL - start ||
        real_file_map(start, size, protection, false, real, offset) < 0) {
        life_end_process(SIGSEGV);
    }
    areas_mark(areas, start, size, true);
    mappings_add(&areas->mappings,
                 (Mapping){start, start + size, protection, false,
                           image != NULL ? opened_inode(image->file) : NULL,
                           (uint64_t)offset, false});
    code_watch_map(start, size, protection, false, real, offset);
}

static void
map_segment(const Image *image, const Elf64_Phdr *segment)
{
    static const char zeros[BASE_PAGE];
    uintptr_t address = image->bias + segment->p_vaddr;
    uintptr_t start = address & ~(BASE_PAGE - 1);
    uintptr_t filled = address + segment->p_filesz;
    uintptr_t end = base_page_up(address + segment->p_memsz);
    int protection = (segment->p_flags & PF_R ? PROT_READ : 0) |
                     (segment->p_flags & PF_W ? PROT_WRITE : 0) |
                     (segment->p_flags & PF_X ? PROT_EXEC : 0);

    if (segment->p_filesz > 0) {
        map_or_die(start, base_page_up(filled) - start, protection, image,
                   (off_t)(segment->p_offset - (address - start)));
        start = base_page_up(filled);
        if (segment->p_memsz > segment->p_filesz) {
            user_try_copy((void *)filled, zeros, start - filled);
        }
    }
    if (end > start) {
        map_or_die(start, end - start, protection, NULL, 0);
    }
}

/* Maps a movable image at @base, or at a free place if that is 0. */
static void
map_image(Image *image, uintptr_t base)
{
    const Elf64_Phdr *first = image->segments;
    const Elf64_Phdr *last = first + image->header.e_phnum;
    uintptr_t end = 0, alignment = BASE_PAGE;

    for (const Elf64_Phdr *segment = first; segment < last; segment++) {
        if (segment->p_type == PT_LOAD) {
            end = MAX(end, base_page_up(segment->p_vaddr + segment->p_memsz));
            alignment = MAX(alignment, segment->p_align);
        }
    }
    if (base == 0) {
        base = areas_place(areas_current(), end);
    }
    image->bias = image->header.e_type == ET_DYN ? base - base % alignment : 0;
    image->end = image->bias + end;
    for (const Elf64_Phdr *segment = first; segment < last; segment++) {
        if (segment->p_type == PT_LOAD) {
            map_segment(image, segment);
        }
    }
}

static uintptr_t
push(uintptr_t *stack, const void *bytes, size_t size)
{
    *stack -= size;
    memcpy((void *)*stack, bytes, size);
    return *stack;
}

/* Returns the stack pointer. */
static uintptr_t
build_stack(const char *path, const Image *program, const Image *interpreter,
            bool secure)
{
    const Credentials *ids = credentials_current();
    const Elf64_Phdr *first = find_segment(program, PT_LOAD);
    uint8_t random[16] = {0};
    uintptr_t stack = AREAS_STACK_END - 8;
    uintptr_t name = push(&stack, path, strlen(path) + 1);
    uintptr_t text = push(&stack, texts.bytes, texts.size);
    uintptr_t platform = push(&stack, "x86_64", sizeof "x86_64");
    const uintptr_t facts[][2] = {
        {AT_SYSINFO_EHDR, vdso_address()},
        {AT_MINSIGSTKSZ, sizeof(Registers) + 640},
        {AT_HWCAP, CPU_MODEL_BASICS},
        {AT_PAGESZ, BASE_PAGE},
        {AT_CLKTCK, 100},
        {AT_PHDR, program->bias + first->p_vaddr - first->p_offset +
                      program->header.e_phoff},
        {AT_PHENT, sizeof(Elf64_Phdr)},
        {AT_PHNUM, program->header.e_phnum},
        {AT_BASE, interpreter->bias},
        {AT_ENTRY, program->bias + program->header.e_entry},
        {AT_UID, ids->user.real},
        {AT_EUID, ids->user.effective},
        {AT_GID, ids->group.real},
        {AT_EGID, ids->group.effective},
        {AT_SECURE, secure},
        {AT_RANDOM, push(&stack, random, sizeof random)},
        {AT_EXECFN, name},
        {AT_PLATFORM, platform},
        {AT_NULL, 0},
    };
    Areas *areas = areas_current();
    uintptr_t *word;

    areas->arguments = text;
    areas->variables = text + texts.arguments_size;
    areas->variables_end = text + texts.size;
    border_random_fill((void *)stack, sizeof random);
    stack = (stack - sizeof facts - 8 * (texts.count + 3)) & ~(uintptr_t)15;
    word = (uintptr_t *)stack;
    *word++ = texts.argument_count;
    for (size_t i = 0; i < texts.count; i++) {
        word[i + (i >= texts.argument_count)] = text;
        text += strlen((const char *)text) + 1;
    }
    areas->auxiliary =
        (uintptr_t)memcpy(word + texts.count + 2, facts, sizeof facts);
    areas->auxiliary_end = areas->auxiliary + sizeof facts;
    return stack;
}

/* Leaves the process with one thread and no memory. */
static void
forget_old_program(Process *process)
{
    Thread *self = thread_current;

    life_end_other_threads();
    life_abandon_mutexes(self);
    sys_time_end_timers(process, false);
    if (process->space->users > 1) {
        thread_fork_space(life_new_space(process));
    }
    life_end_vfork(process);
    real_need(REAL(munmap, 0, BASE_KERNEL));
    areas_free(process->space->areas, process);
    process->space->areas = areas_copy(NULL);
    descriptor_close_on_exec(process);
    life_clear_handlers(process);
    self->id = process->id;
    process->has_executed = true;
    process->generates_code = false;
    process->exit_signal = SIGCHLD;
    self->clear_id = NULL;
    self->signal_stack = (stack_t){.ss_flags = SS_DISABLE};
    sys_arch_prctl(ARCH_SET_FS, NULL);
}

static void
replace(const char *path, Image *program, Image *interpreter)
{
    Thread *self = thread_current;
    Process *process = self->process;
    const Image *first = interpreter->file != NULL ? interpreter : program;
    const char *slash = strrchr(path, '/');
    Areas *areas;
    bool secure;

    forget_old_program(process);
    secure = sys_credentials_execute(opened_inode(program->file));
    base_format(self->name, sizeof self->name, "%s",
                slash != NULL ? slash + 1 : path);
    base_free(process->program);
    process->program = base_strdup(program->path);

    map_or_die(AREAS_STACK_END - AREAS_STACK_SIZE, AREAS_STACK_SIZE,
               PROT_READ | PROT_WRITE, NULL, 0);
    map_image(program, MOVABLE_BASE);
    if (interpreter->file != NULL) {
        map_image(interpreter, 0);
    }
    areas = process->space->areas;
    areas->heap_start = areas->heap_end = program->end;
    areas->first_stack_pointer =
        build_stack(path, program, interpreter, secure);

    cpu_model_reset(self->registers);
    self->registers->general[REG_RSP] = (greg_t)areas->first_stack_pointer;
    self->registers->general[REG_RIP] =
        (greg_t)first->bias + (greg_t)first->header.e_entry;
    life_fit_stack();
}

long
loader_run(const char *path, char *const *arguments, char *const *variables)
{
    Image program, interpreter;
    char lines[SCRIPTS_MAX][sizeof program.start];
    const char *words[SCRIPTS_MAX][2];
    unsigned depth = 0;
    size_t size;
    long error = open_image(&program, path, 0);

    for (; error == 0 && memcmp(program.start, "#!", 2) == 0; depth++) {
        if (depth == SCRIPTS_MAX) {
            return -ELOOP;
        }
        memcpy(lines[depth], program.start, sizeof program.start);
        split_script_line(lines[depth], words[depth]);
        error = open_image(&program, words[depth][0], 0);
    }
    if (error != 0 || (error = read_segments(&program)) != 0 ||
        (error = open_interpreter(&program, &interpreter)) != 0) {
        return error;
    }
    if (find_segment(&program, PT_LOAD) == NULL) {
        return -ENOEXEC;
    }
    texts.size = texts.count = 0;
    for (unsigned i = depth; i-- > 0;) {
        add_text(words[i][0]);
        if (words[i][1][0] != '\0') {
            add_text(words[i][1]);
        }
    }
    if (depth > 0) {
        add_text(path);
    }
    add_texts(arguments, depth > 0);
    texts.argument_count = texts.count;
    texts.arguments_size = texts.size;
    add_texts(variables, 0);
    size = texts.size - texts.arguments_size;
    texts.size = texts.arguments_size;
    texts.count = texts.argument_count;
    hook_files_load(program.path, texts.bytes + texts.size, size, add_text);
    replace(path, &program, &interpreter);
    return 0;
}
