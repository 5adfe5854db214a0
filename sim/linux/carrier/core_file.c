/* SPDX-License-Identifier: Apache-2.0 */
/* The format is that of Linux (elf(5), <sys/procfs.h>). gdb finds the libraries
 * through the auxiliary vector and the dynamic loader's list. */
#include "sim/linux/carrier/core_file.h"

#include <elf.h>
#include <fcntl.h>
#include <glib.h>
#include <inttypes.h>
#include <link.h>
#include <stdio.h>
#include <string.h>
#include <sys/procfs.h>
#include <sys/stat.h>
#include <ucontext.h>
#include <unistd.h>

#include "sim/carriers/debugger.h"
#include "sim/linux/carrier/call_frame.h"
#include "sim/linux/carrier/function_table.h"
#include "sim/linux/carrier/go_symbols.h"
#include "sim/linux/util/pinned_copies.h"
#include "sim/util/backtrace.h"

#ifdef __x86_64__
#define PAGE          4096u
#define PAGE_HAS_DATA ((uint64_t)3 << 62) /* in pagemap: present or swapped */
#define FRAMES_MAX    32u
/* Functions of a runtime that is linked statically, and those that only report
 * a failure. */
#define NOT_OWN                                                                \
    "^(_|(std|core|alloc)::|runtime\\.|pthread_|(raise|gsignal|c?free|die|"    \
    "(m|c|re)alloc|malloc_\\w+|\\w*printf|(mem|str)[a-z]{3,4})$)|\\+0x|"       \
    "(?i)(assert(ion)?(_?fail(ed)?)?|abort|panic|fatal)$"

typedef struct Mapping {
    uint64_t start, end, inode;
    char rights[5];
    const char *path; /* "": it has no file */
} Mapping;

typedef struct Target {
    pid_t pid;
    int memory, pages;
    char **lines;
    GArray *mappings;
} Target;

static int
open_proc(pid_t pid, const char *name)
{
    g_autofree char *path = g_strdup_printf("/proc/%d/%s", (int)pid, name);

    return open(path, O_RDONLY | O_CLOEXEC);
}

static Target
target_open(pid_t pid)
{
    g_autofree char *path = g_strdup_printf("/proc/%d/maps", (int)pid);
    g_autofree char *text = NULL;
    Target self = {pid, open_proc(pid, "mem"), open_proc(pid, "pagemap"), NULL,
                   g_array_new(FALSE, FALSE, sizeof(Mapping))};

    g_file_get_contents(path, &text, NULL, NULL);
    self.lines = g_strsplit(text ?: "", "\n", -1);
    for (char **line = self.lines; *line != NULL; line++) {
        Mapping one = {.path = strchr(*line, '/') ?: ""};

        /* NOLINTNEXTLINE(cert-err34-c) */
        if (sscanf(*line, "%" SCNx64 "-%" SCNx64 " %4s %*s %*s %" SCNu64,
                   &one.start, &one.end, one.rights, &one.inode) == 4 &&
            one.end <= MAILBOX_KERNEL && one.rights[0] == 'r') {
            g_array_append_val(self.mappings, one);
        }
    }
    return self;
}

static void
target_close(Target *self)
{
    close(self->memory);
    close(self->pages);
    g_strfreev(self->lines);
    g_array_free(self->mappings, TRUE);
}

static bool
peek(const Target *self, uint64_t address, void *to, size_t size)
{
    return pread(self->memory, to, size, (off_t)address) == (ssize_t)size;
}

/* Returns the first mapping of the file that is mapped at @address, or NULL. */
static const Mapping *
file_at(const Target *self, uint64_t address)
{
    const Mapping *all = (const void *)self->mappings->data;

    for (unsigned i = 0; i < self->mappings->len; i++) {
        if (all[i].start <= address && address < all[i].end && all[i].inode) {
            while (i > 0 && all[i - 1].inode == all[i].inode) {
                i--;
            }
            return &all[i];
        }
    }
    return NULL;
}

/* Returns a path to read @file by. A file of the virtual disk has only a
 * descriptor. The caller owns it. */
static char *
path_of(const Target *self, const Mapping *file)
{
    g_autofree char *folder = g_strdup_printf("/proc/%d/fd", (int)self->pid);
    g_autoptr(GDir) entries = g_str_has_prefix(file->path, "/memfd:")
                                  ? g_dir_open(folder, 0, NULL)
                                  : NULL;
    const char *name;

    while (entries != NULL && (name = g_dir_read_name(entries)) != NULL) {
        g_autofree char *path = g_build_filename(folder, name, NULL);
        struct stat facts;

        if (stat(path, &facts) == 0 && facts.st_ino == file->inode) {
            return g_steal_pointer(&path);
        }
    }
    return g_strdup(file->path);
}

/* A stripped file has few symbols, so the nearest one would mislead. */
static bool
has_symbols(const char *path, const Elf64_Ehdr *header)
{
    int file = open(path, O_RDONLY | O_CLOEXEC);
    Elf64_Shdr section = {0};

    for (unsigned i = 0;
         i < header->e_shnum && section.sh_type != SHT_SYMTAB &&
         pread(file, &section, sizeof section,
               (off_t)(header->e_shoff + i * sizeof section)) > 0;
         i++) {
    }
    close(file);
    return section.sh_type == SHT_SYMTAB;
}

/* Returns how far @file is from the address that it was linked for. */
static uint64_t
load_bias(const Target *self, const Mapping *file, const Elf64_Ehdr *header)
{
    Elf64_Phdr segment = {0};

    for (unsigned i = 0; i < header->e_phnum && segment.p_type != PT_LOAD;
         i++) {
        peek(self, file->start + header->e_phoff + i * sizeof segment, &segment,
             sizeof segment);
    }
    return file->start - (segment.p_vaddr - segment.p_offset);
}

/* Returns the function at the linked @address of @file, or NULL. The caller
 * owns it. With @go it is from Go's table, and else from the symbols, if it is
 * the user's. So it depends on no debugging information, and on no tool. */
static char *
function_at(Slice file, uint64_t address, bool go)
{
    g_autoptr(GArray) all = g_array_new(FALSE, FALSE, sizeof(CodeFunction));
    uint64_t linked;
    Slice text = code_scan_section(file, ".text", &linked);
    uint64_t offset = address - linked + (uint64_t)(text.data - file.data);
    char *name = NULL;

    if (go) {
        go_symbols_functions(file, all);
    } else {
        code_scan_functions(file, "", all);
    }
    for (unsigned i = 0; i < all->len; i++) {
        CodeFunction *one = &g_array_index(all, CodeFunction, i);

        if (name == NULL && offset - one->offset < one->size &&
            (go || !g_regex_match_simple(NOT_OWN, one->name, G_REGEX_RAW, 0))) {
            name = g_steal_pointer(&one->name);
        }
        g_free(one->name);
    }
    return name;
}

/* Returns the innermost function of the user on a thread's stack, or NULL. The
 * libraries of the system have no symbols. The caller owns the name. */
static char *
own_frame(const Target *self, const gregset_t general)
{
    uint64_t rip = (uint64_t)general[REG_RIP], rsp = (uint64_t)general[REG_RSP];
    uint64_t rbp = (uint64_t)general[REG_RBP];
    const Mapping *file;
    Elf64_Ehdr header;

    for (unsigned i = 0;
         i < FRAMES_MAX && (file = file_at(self, rip)) != NULL &&
         peek(self, file->start, &header, sizeof header);
         i++) {
        g_autofree char *path = path_of(self, file);
        g_autoptr(GMappedFile) mapped = g_mapped_file_new(path, FALSE, NULL);
        /* A return address may be behind the end of its function. */
        uint64_t linked = rip - (i > 0) - load_bias(self, file, &header);
        Slice bytes = code_scan_contents(mapped);
        char *name = has_symbols(path, &header)
                         ? function_at(bytes, linked, false)
                         : NULL;
        CallFrame frame;

        if (name != NULL || !call_frame_find(bytes, linked, &frame)) {
            return name;
        }
        rsp = (frame.from_rbp ? rbp : rsp) + frame.offset;
        if (!peek(self, rsp - 8, &rip, 8) ||
            (frame.saved_rbp != 0 &&
             !peek(self, rsp - frame.saved_rbp, &rbp, 8))) {
            break;
        }
    }
    return NULL;
}

/* Like own_frame() for Go, whose frames are a list that begins at rbp. */
static char *
own_go_frame(const Target *self, const gregset_t general)
{
    uint64_t frame[2] = {(uint64_t)general[REG_RBP]}; /* the next, and rip */
    const Mapping *file;
    Elf64_Ehdr header;

    for (unsigned i = 0;
         i < FRAMES_MAX && peek(self, frame[0], frame, sizeof frame) &&
         (file = file_at(self, frame[1])) != NULL &&
         peek(self, file->start, &header, sizeof header);
         i++) {
        g_autofree char *path = path_of(self, file);
        g_autoptr(GMappedFile) mapped = g_mapped_file_new(path, FALSE, NULL);
        g_autofree char *name =
            function_at(code_scan_contents(mapped),
                        frame[1] - 1 - load_bias(self, file, &header), true);

        if (name != NULL && !function_table_is_runtime(name)) {
            return g_path_get_basename(name);
        }
    }
    return NULL;
}

void
core_file_name_caller(pid_t pid, MailboxView *view)
{
    Target self = target_open(pid);
    gregset_t general = {0};
    g_autofree char *name = NULL;

    peek(&self, view->threads[0].general, general, sizeof general);
    name = own_go_frame(&self, general) ?: own_frame(&self, general);
    g_strlcpy(view->place, name ?: "", sizeof view->place);
    target_close(&self);
}

void
core_file_name_place(pid_t pid, MailboxView *view)
{
    Target self = target_open(pid);
    gregset_t general = {0};
    g_autofree char *path = NULL, *name = NULL;
    const Mapping *file;
    Elf64_Ehdr header;
    uint64_t address;

    peek(&self, view->threads[0].general, general, sizeof general);
    address = (uint64_t)general[REG_RIP];
    file = file_at(&self, address);
    if (file != NULL && peek(&self, file->start, &header, sizeof header)) {
        uint64_t linked = address - load_bias(&self, file, &header);

        path = path_of(&self, file);
        if (has_symbols(path, &header)) {
            g_autofree char *symbol = backtrace_function(path, linked);

            name = symbol != NULL ? code_scan_plain_name(symbol) : NULL;
        } else {
            g_autoptr(GMappedFile) mapped =
                g_mapped_file_new(path, FALSE, NULL);

            name = function_at(code_scan_contents(mapped), linked, true);
        }
        if (name == NULL && strstr(path, ".so") != NULL) {
            name = g_path_get_basename(path);
        }
    }
    snprintf(view->place, sizeof view->place, "%s%.100s%sat 0x%" PRIx64,
             name != NULL ? "in " : "", name ?: "", name != NULL ? " " : "",
             address);
    if (view->signal != 0 &&
        (name == NULL || strstr(name, ".so") != NULL ||
         g_regex_match_simple(NOT_OWN, name, G_REGEX_RAW, 0))) {
        g_autofree char *caller = own_frame(&self, general);

        if (caller != NULL) {
            g_strlcat(view->place, CORE_FILE_CALLER, sizeof view->place);
            g_strlcat(view->place, caller, sizeof view->place);
        }
    }
    target_close(&self);
}

static void
add_note(GByteArray *notes, uint32_t type, const void *bytes, size_t size)
{
    const Elf64_Nhdr header = {sizeof "CORE", (uint32_t)size, type};

    g_assert(size % 4 == 0);
    g_byte_array_append(notes, (const void *)&header, sizeof header);
    g_byte_array_append(notes, (const void *)"CORE\0\0\0", 8);
    g_byte_array_append(notes, bytes, (guint)size);
}

static void
add_thread(GByteArray *notes, const Target *self, const MailboxThread *thread,
           int signal)
{
    /* The order of struct user_regs_struct; -1: it is not saved. */
    static const int order[] = {REG_R15, REG_R14, REG_R13, REG_R12, REG_RBP,
                                REG_RBX, REG_R11, REG_R10, REG_R9,  REG_R8,
                                REG_RAX, REG_RCX, REG_RDX, REG_RSI, REG_RDI,
                                -1,      REG_RIP, -1,      REG_EFL, REG_RSP};
    struct elf_prstatus status = {.pr_cursig = (short)signal,
                                  .pr_pid = thread->id};
    elf_fpregset_t vector = {0};
    gregset_t general = {0};

    peek(self, thread->general, general, sizeof general);
    peek(self, thread->vector, &vector, sizeof vector);
    for (size_t i = 0; i < G_N_ELEMENTS(order); i++) {
        status.pr_reg[i] = order[i] < 0 ? 0 : (elf_greg_t)general[order[i]];
    }
    status.pr_reg[offsetof(struct user_regs_struct, fs_base) / 8] =
        thread->thread_pointer;
    add_note(notes, NT_PRSTATUS, &status, sizeof status);
    add_note(notes, NT_FPREGSET, &vector, sizeof vector);
}

/* Copies the pages of @mapping to @offset of @core. Those that the program has
 * never touched stay holes. */
static bool
copy_pages(const Target *self, const Mapping *mapping, int core,
           uint64_t offset)
{
    for (uint64_t at = mapping->start; at < mapping->end; at += PAGE) {
        uint64_t state = PAGE_HAS_DATA;
        char page[PAGE];

        if (mapping->inode == 0 &&
            pread(self->pages, &state, 8, (off_t)(at / PAGE * 8)) != 8) {
            state = PAGE_HAS_DATA;
        }
        if ((state & PAGE_HAS_DATA) == 0) {
            continue;
        }
        if (!peek(self, at, page, PAGE)) {
            break; /* the mapped file ends here */
        }
        if (pwrite(core, page, PAGE, (off_t)(offset + at - mapping->start)) !=
            PAGE) {
            return false;
        }
    }
    return true;
}

/* gdb reads code from its files, where it has no yield points. */
static bool
write_core(const Target *self, const GByteArray *notes, int core)
{
    unsigned count = MIN(self->mappings->len + 1, PN_XNUM - 1);
    const Elf64_Ehdr header = {
        .e_ident = {0x7f, 'E', 'L', 'F', ELFCLASS64, ELFDATA2LSB, EV_CURRENT},
        .e_type = ET_CORE,
        .e_machine = EM_X86_64,
        .e_version = EV_CURRENT,
        .e_phoff = sizeof header,
        .e_ehsize = sizeof header,
        .e_phentsize = sizeof(Elf64_Phdr),
        .e_phnum = (uint16_t)count};
    g_autofree Elf64_Phdr *parts = g_new0(Elf64_Phdr, count);
    uint64_t offset = sizeof header + count * sizeof *parts;
    bool ok = true;

    parts[0] = (Elf64_Phdr){
        .p_type = PT_NOTE, .p_offset = offset, .p_filesz = notes->len};
    offset = (offset + notes->len + PAGE) / PAGE * PAGE;
    for (unsigned i = 1; ok && i < count; i++) {
        const Mapping *one = &g_array_index(self->mappings, Mapping, i - 1);
        bool code = one->inode != 0 && one->rights[2] == 'x';
        uint64_t size = one->end - one->start;

        parts[i] = (Elf64_Phdr){PT_LOAD, PF_R | (code ? PF_X : PF_W),
                                offset,  one->start,
                                0,       code ? 0 : size,
                                size,    PAGE};
        ok = code || copy_pages(self, one, core, offset);
        offset += parts[i].p_filesz;
    }
    return ok && write(core, &header, sizeof header) > 0 &&
           write(core, parts, count * sizeof *parts) > 0 &&
           write(core, notes->data, notes->len) > 0 &&
           ftruncate(core, (off_t)offset) == 0;
}

/* Makes @file available as @name in @folder. */
static bool
provide(const Target *self, const Mapping *file, const char *folder,
        const char *name)
{
    g_autofree char *from = path_of(self, file), *bytes = NULL;
    g_autofree char *to = g_build_filename(folder, name, NULL);
    gsize size;

    return strcmp(from, file->path) == 0 && !strstr(from, PINNED_COPIES_NAME)
               ? symlink(from, to) == 0
               : g_file_get_contents(from, &bytes, &size, NULL) &&
                     g_file_set_contents(to, bytes, (gssize)size, NULL);
}

/* Returns the address of the first item in the dynamic loader's list, or 0. */
static uint64_t
first_library(const Target *self, const Mapping *program)
{
    Elf64_Ehdr header = {0};
    Elf64_Phdr part;
    Elf64_Dyn item = {0};
    struct r_debug list = {0};

    peek(self, program->start, &header, sizeof header);
    for (unsigned i = 0;
         i < header.e_phnum &&
         peek(self, program->start + header.e_phoff + i * sizeof part, &part,
              sizeof part);
         i++) {
        uint64_t at =
            part.p_vaddr + (header.e_type == ET_DYN ? program->start : 0);

        while (part.p_type == PT_DYNAMIC &&
               peek(self, at, &item, sizeof item) && item.d_tag != DT_NULL &&
               item.d_tag != DT_DEBUG) {
            at += sizeof item;
        }
    }
    return item.d_tag == DT_DEBUG &&
                   peek(self, item.d_un.d_ptr, &list, sizeof list)
               ? (uint64_t)list.r_map
               : 0;
}

/* The files of an image have only numbers on this machine, so their names come
 * from the dynamic loader. */
static void
provide_from_image(const Target *self, const Mapping *program,
                   const char *folder)
{
    g_autofree char *root = g_build_filename(folder, DEBUGGER_CORE_ROOT, NULL);
    uint64_t at = first_library(self, program);
    struct link_map item;

    for (unsigned i = 0;
         i < self->mappings->len && peek(self, at, &item, sizeof item); i++) {
        const Mapping *file = file_at(self, (uint64_t)item.l_ld);
        char name[1024] = "";

        peek(self, (uint64_t)item.l_name, name, sizeof name - 1);
        if (file != NULL && strstr(file->path, "/images/layers/") != NULL &&
            strchr(name, '/') != NULL &&
            g_mkdir_with_parents(root, 0700) == 0) {
            provide(self, file, root, strrchr(name, '/') + 1);
        }
        at = (uint64_t)item.l_next;
    }
}

void
core_file_write(pid_t pid, const MailboxView *view, const char *folder)
{
    Target self = target_open(pid);
    g_autoptr(GByteArray) notes = g_byte_array_new();
    g_autofree char *path = g_build_filename(folder, "core", NULL);
    int core = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    Elf64_auxv_t facts[32];
    const Mapping *program = NULL;
    size_t count = 0;

    for (; count < G_N_ELEMENTS(facts) &&
           peek(&self, view->auxiliary + count * sizeof *facts, &facts[count],
                sizeof *facts) &&
           (count == 0 || facts[count - 1].a_type != AT_NULL);
         count++) {
        if (facts[count].a_type == AT_ENTRY) {
            program = file_at(&self, facts[count].a_un.a_val);
        } else if (facts[count].a_type == AT_SYSINFO_EHDR) {
            facts[count].a_type = AT_IGNORE;
        }
    }
    for (unsigned i = 0; i < MIN(view->thread_count, MAILBOX_THREADS_MAX);
         i++) {
        add_thread(notes, &self, &view->threads[i], view->signal);
    }
    add_note(notes, NT_AUXV, facts, count * sizeof *facts);
    if (core >= 0 && (program == NULL || !write_core(&self, notes, core) ||
                      !provide(&self, program, folder, "program"))) {
        unlink(path);
    }
    for (unsigned i = 0; i < self.mappings->len; i++) {
        const Mapping *one = &g_array_index(self.mappings, Mapping, i);

        if (one->rights[2] == 'x' && strstr(one->path, ".so") != NULL) {
            provide(&self, one, folder, strrchr(one->path, '/') + 1);
        }
    }
    if (program != NULL) {
        provide_from_image(&self, program, folder);
    }
    close(core);
    target_close(&self);
}

void
core_file_list_symbols(pid_t pid, int file)
{
    Target self = target_open(pid);

    for (unsigned i = 0; i < self.mappings->len; i++) {
        const Mapping *one = &g_array_index(self.mappings, Mapping, i);
        Elf64_Ehdr header;

        if (file_at(&self, one->start) == one &&
            peek(&self, one->start, &header, sizeof header) &&
            memcmp(header.e_ident, ELFMAG, SELFMAG) == 0) {
            g_autofree char *path = path_of(&self, one);
            g_autofree char *quoted = g_shell_quote(path);

            dprintf(file, "add-symbol-file %s -o 0x%" PRIx64 "\n", quoted,
                    load_bias(&self, one, &header));
        }
    }
    target_close(&self);
}
#else
void
core_file_list_symbols(G_GNUC_UNUSED pid_t pid, G_GNUC_UNUSED int file)
{
}

void
core_file_name_place(G_GNUC_UNUSED pid_t pid, G_GNUC_UNUSED MailboxView *view)
{
}

void
core_file_name_caller(G_GNUC_UNUSED pid_t pid, G_GNUC_UNUSED MailboxView *view)
{
}

void
core_file_write(G_GNUC_UNUSED pid_t pid, G_GNUC_UNUSED const MailboxView *view,
                G_GNUC_UNUSED const char *folder)
{
}
#endif
