/* SPDX-License-Identifier: Apache-2.0 */
/* Searches for the bytes of the opcodes, and decodes only around them.
 *
 * Text sections also hold data. So a site is proven only if the flow of control
 * reaches it from the start of a function. The starts come from the unwind
 * table, which stripped programs keep, or else from the entry point and direct
 * calls, as in Go. A site also counts as proven amid the instructions that
 * compilers put around it. Other sites that look like code are left for the
 * kernel to watch. */
#include "sim/linux/carrier/code_scan.h"

#include <Zydis/Zydis.h>
#include <elf.h>

#include "sim/linux/kernel/opcode.h"

/* Decoding from any byte finds the true instructions within this distance. */
#define RUN_UP 128u
/* So many ordinary instructions in a row are taken for code. */
#define ROW  24u
#define NEAR 12u /* bytes */
#define CALL 0xe8

typedef struct Range {
    size_t start, end;
} Range;

typedef struct Scan {
    Slice text;
    size_t offset; /* of the text in its file */
    bool generated;
    uint8_t *reached; /* a bit for each byte of the text */
    GArray *sites;
} Scan;

typedef struct Instruction {
    size_t end, target, site; /* SIZE_MAX: none */
    bool odd;                 /* invalid, or not found in ordinary programs */
    bool calls, stops, vector;
} Instruction;

/* Copies from @bytes. Gives zeros for the part that is beyond their end. */
static void *
fetch(Slice bytes, size_t at, void *out, size_t size)
{
    memset(out, 0, size);
    return at < bytes.size
               ? memcpy(out, bytes.data + at, MIN(size, bytes.size - at))
               : out;
}

static Slice
part_of(Slice bytes, size_t at, size_t size)
{
    at = MIN(at, bytes.size);
    return slice_of(bytes.data + at, MIN(size, bytes.size - at));
}

static Instruction
decode(const Scan *scan, size_t at)
{
    uint8_t bytes[OPCODE_ROOM];
    Opcode op = opcode_decode(fetch(scan->text, at, bytes, sizeof bytes));
    Instruction out = {.end = at + 1, .target = SIZE_MAX, .site = SIZE_MAX};
    ZydisDecodedInstruction found;
    ZydisInstructionCategory category;
    ZydisDecoder decoder;

    if (op.kind != OPCODE_OTHER) {
        out.end = at + op.size;
        out.site = op.disarmed || !opcode_matters(op.kind, scan->generated)
                       ? SIZE_MAX
                       : at + op.prefix_size;
        return out;
    }
    ZydisDecoderInit(&decoder, ZYDIS_MACHINE_MODE_LONG_64,
                     ZYDIS_STACK_WIDTH_64);
    if (!ZYAN_SUCCESS(ZydisDecoderDecodeInstruction(&decoder, NULL, bytes,
                                                    sizeof bytes, &found)) ||
        (bytes[0] | bytes[1]) == 0) {
        out.odd = out.stops = true;
        return out;
    }
    category = found.meta.category;
    out.end = at + found.length;
    if (found.raw.imm[0].is_relative) {
        out.target = out.end + found.raw.imm[0].value.u;
    }
    out.vector = found.meta.isa_ext == ZYDIS_ISA_EXT_SSE ||
                 found.meta.isa_ext == ZYDIS_ISA_EXT_SSE2 ||
                 found.meta.isa_ext == ZYDIS_ISA_EXT_AVX ||
                 found.meta.isa_ext == ZYDIS_ISA_EXT_AVX2;
    out.calls =
        category == ZYDIS_CATEGORY_CALL || category == ZYDIS_CATEGORY_SYSCALL;
    out.stops = category == ZYDIS_CATEGORY_RET ||
                category == ZYDIS_CATEGORY_UNCOND_BR ||
                category == ZYDIS_CATEGORY_INTERRUPT ||
                found.mnemonic == ZYDIS_MNEMONIC_UD2 ||
                found.mnemonic == ZYDIS_MNEMONIC_HLT;
    out.odd = bytes[0] == 0 ||
              found.meta.branch_type == ZYDIS_BRANCH_TYPE_FAR ||
              (found.attributes & ZYDIS_ATTRIB_IS_PRIVILEGED) != 0 ||
              category == ZYDIS_CATEGORY_IO ||
              category == ZYDIS_CATEGORY_IOSTRINGOP ||
              (category == ZYDIS_CATEGORY_RET && found.opcode != 0xc3);
    return out;
}

static bool
is_reached(const Scan *scan, size_t at)
{
    g_assert(at < scan->text.size);
    return scan->reached[at / 8] >> at % 8 & 1;
}

static void
add_site(Scan *scan, size_t at, bool proven)
{
    g_array_append_vals(scan->sites, &(MailboxSite){scan->offset + at, proven},
                        1);
}

/* Follows all direct branches from @entry. A call may never return. So if the
 * @function is unknown (NULL), the bytes behind a call may be data. */
static void
follow(Scan *scan, size_t entry, const Range *function)
{
    g_autoptr(GArray) starts = g_array_new(FALSE, FALSE, sizeof(size_t));
    Range within = function != NULL ? *function : (Range){0, scan->text.size};

    g_array_append_val(starts, entry);
    for (unsigned i = 0; i < starts->len; i++) {
        size_t at = g_array_index(starts, size_t, i);

        while (at >= within.start && at < within.end && !is_reached(scan, at)) {
            Instruction one = decode(scan, at);
            bool local = one.target > within.start && one.target < within.end;

            if (one.site < within.end) {
                add_site(scan, one.site, true);
            }
            for (; at < MIN(one.end, within.end); at++) {
                scan->reached[at / 8] |= (uint8_t)(1 << at % 8);
            }
            if (local) {
                g_array_append_val(starts, one.target);
            }
            if (one.stops || (one.calls && local) ||
                (function == NULL && (one.calls || one.odd))) {
                break;
            }
        }
    }
}

/* Returns the instruction that most likely has the byte @at. It is odd if one
 * of the few before it is. */
static Instruction
guess(const Scan *scan, size_t at)
{
    Instruction one = {.end = at - MIN(at, RUN_UP)};
    bool odd = false;

    while (one.end <= at) {
        size_t start = one.end;

        one = decode(scan, start);
        one.end = one.odd ? start + 1 : one.end;
        odd |= one.odd && start + NEAR > at;
    }
    one.odd = odd;
    return one;
}

/* Jump tables often resemble the rare kinds, such as those of the x87. */
static bool
looks_like_site(const Scan *scan, size_t at, OpcodeKind kind)
{
    Instruction one = {.end = at};

    for (unsigned i = 0; i < ROW && !one.odd && !one.stops && !one.calls; i++) {
        one = decode(scan, one.end);
    }
    if (one.odd) {
        return false;
    }
    one = guess(scan, at);
    return one.site == at &&
           !(one.odd && kind > OPCODE_RDPID && kind != OPCODE_ESTIMATE);
}

/* Vector code follows an estimate. Before cpuid and xgetbv, compilers clear eax
 * or ecx, or save rbx. Data hardly ever resembles either. */
static bool
has_usual_company(const Scan *scan, size_t at, OpcodeKind kind)
{
    Instruction one = {.end = at};
    unsigned vectors = 0;
    uint8_t before[3];

    fetch(scan->text, at - sizeof before, before, sizeof before);
    if (kind == OPCODE_CPUID || kind == OPCODE_XGETBV) {
        return !scan->generated &&
               ((before[1] == 0x31 &&
                 (before[2] == 0xc0 || before[2] == 0xc9)) ||
                ((before[0] & ~5) == 0x48 && before[1] == 0x87)) &&
               looks_like_site(scan, at, kind) && !guess(scan, at).odd;
    }
    for (unsigned i = 0; kind == OPCODE_ESTIMATE && i < ROW && !one.odd; i++) {
        one = decode(scan, one.end);
        vectors += one.vector;
    }
    return vectors >= ROW / 3 && guess(scan, at).site == at;
}

static int
by_start(const void *one, const void *other)
{
    const Range *a = one, *b = other;

    return a->start != b->start ? (a->start > b->start) - (a->start < b->start)
                                : (a->end > b->end) - (a->end < b->end);
}

/* Returns a range of the sorted @ranges that has @at, or NULL. */
static const Range *
find(const GArray *ranges, size_t at)
{
    for (unsigned low = 0, high = ranges->len; low < high;) {
        unsigned middle = (low + high) / 2;
        const Range *range = &g_array_index(ranges, Range, middle);

        if (at < range->start) {
            high = middle;
        } else if (at >= range->end) {
            low = middle + 1;
        } else {
            return range;
        }
    }
    return NULL;
}

/* Follows the functions that begin in @ranges and are called directly. */
static void
follow_calls(Scan *scan, const GArray *ranges)
{
    for (size_t at = 0; ranges->len > 0 && at + 5 <= scan->text.size; at++) {
        if (scan->text.data[at] == CALL) {
            int32_t distance;
            size_t target;

            memcpy(&distance, scan->text.data + at + 1, sizeof distance);
            target = at + 5 + (size_t)distance;
            if (find(ranges, target) != NULL && !is_reached(scan, target) &&
                guess(scan, at).target == target) {
                follow(scan, target, NULL);
            }
        }
    }
}

/* Follows the generated functions in @range that begin by saving rbp. */
static void
follow_prologues(Scan *scan, Range range)
{
    static const char *const prologues[] = {"\x55\x48\x89", "\x55\x48\x8b",
                                            "\x55\x53\x56"};

    for (size_t at = range.start; at + 3 < range.end; at++) {
        for (size_t i = 0; i < G_N_ELEMENTS(prologues); i++) {
            if (memcmp(scan->text.data + at, prologues[i], 3) == 0) {
                follow(scan, at, NULL);
            }
        }
    }
}

/* @functions are sorted, or NULL for memory. @entry may be outside the text. */
static void
scan_text(Scan *scan, const GArray *functions, size_t entry)
{
    /* Each of these ranges ends with a site that is not yet proven. */
    g_autoptr(GArray) open = g_array_new(FALSE, FALSE, sizeof(Range));
    uint8_t bytes[OPCODE_ROOM];

    scan->reached = g_malloc0(scan->text.size / 8 + 1);
    for (size_t at = 0; at < scan->text.size; at++) {
        size_t left = scan->text.size - at;
        const Range *function;
        OpcodeKind kind;

        at += opcode_find(scan->text.data + at, left - MIN(left, OPCODE_ROOM),
                          scan->generated);
        if (!opcode_is_candidate(fetch(scan->text, at, bytes, sizeof bytes),
                                 scan->generated)) {
            continue;
        }
        kind = opcode_decode(bytes).kind;
        if (functions == NULL) {
            follow(scan, entry, NULL);
        } else if ((function = find(functions, at)) != NULL) {
            follow(scan, function->start, function);
        }
        if (is_reached(scan, at)) {
            continue;
        }
        if (has_usual_company(scan, at, kind)) {
            add_site(scan, at, true);
        } else if (looks_like_site(scan, at, kind)) {
            g_array_append_vals(open, &(Range){at - MIN(at, RUN_UP), at + 1},
                                1);
        }
    }
    if (functions != NULL) {
        follow(scan, entry, NULL);
        follow_calls(scan, open);
    }
    for (unsigned i = 0; i < open->len; i++) {
        size_t at = g_array_index(open, Range, i).end - 1;

        if (scan->generated) {
            follow_prologues(scan, g_array_index(open, Range, i));
        }
        if (!is_reached(scan, at)) {
            add_site(scan, at, false);
        }
    }
    g_free(scan->reached);
}

/* Returns the sorted Ranges of the functions in @text_size bytes that are
 * linked for @address. @unwind is the section .eh_frame, in which compilers
 * write relative addresses of 32 bits. */
static GArray *
functions_of(Slice file, const Elf64_Shdr *unwind, size_t text_size,
             uint64_t address)
{
    Slice table = part_of(file, unwind->sh_offset, unwind->sh_size);
    GArray *functions = g_array_new(FALSE, FALSE, sizeof(Range));
    struct {
        uint32_t length, parent;
        int32_t start;
        uint32_t size;
    } entry;

    for (size_t at = 0; at < table.size; at += (size_t)entry.length + 4) {
        size_t start;

        fetch(table, at, &entry, sizeof entry);
        start = unwind->sh_addr + at + 8 + (size_t)entry.start - address;
        if (entry.length >= 12 && entry.parent != 0 && start < text_size &&
            entry.size <= text_size - start) {
            g_array_append_vals(functions, &(Range){start, start + entry.size},
                                1);
        }
    }
    g_array_sort(functions, by_start);
    return functions;
}

/* Scans @size bytes at @offset, which are linked for @address. */
static void
scan_part(GArray *sites, Slice file, const Elf64_Shdr *unwind, size_t offset,
          size_t size, uint64_t address)
{
    Scan scan = {
        .text = part_of(file, offset, size), .offset = offset, .sites = sites};
    g_autoptr(GArray) functions =
        functions_of(file, unwind, scan.text.size, address);
    Elf64_Ehdr header;

    fetch(file, 0, &header, sizeof header);
    scan_text(&scan, functions, header.e_entry - address);
}

static Elf64_Shdr
section_at(Slice file, const Elf64_Ehdr *header, unsigned index)
{
    Elf64_Shdr section;

    fetch(file, header->e_shoff + index * sizeof section, &section,
          sizeof section);
    return section;
}

/* Returns an empty section if there is none. */
static Elf64_Shdr
section_named(Slice file, const Elf64_Ehdr *header, const char *wanted)
{
    size_t names = section_at(file, header, header->e_shstrndx).sh_offset;

    for (unsigned i = header->e_shnum; i-- > 0;) {
        Elf64_Shdr section = section_at(file, header, i);
        char name[16];

        if (strncmp(fetch(file, names + section.sh_name, name, sizeof name),
                    wanted, sizeof name) == 0) {
            return section;
        }
    }
    return (Elf64_Shdr){0};
}

Slice
code_scan_contents(GMappedFile *mapped)
{
    return mapped == NULL ? slice_text("")
                          : slice_of(g_mapped_file_get_contents(mapped),
                                     g_mapped_file_get_length(mapped));
}

Slice
code_scan_section(Slice file, const char *name, uint64_t *address)
{
    Elf64_Ehdr header;
    Elf64_Shdr section =
        section_named(file, fetch(file, 0, &header, sizeof header), name);

    *address = section.sh_addr;
    return part_of(file, section.sh_offset, section.sh_size);
}

char *
code_scan_plain_name(const char *symbol)
{
    const char *at = g_str_has_prefix(symbol, "_Z") ? symbol + 2 : "";
    bool nested = *at == 'N';
    GString *out = g_string_new(NULL);
    char *end;
    size_t size;

    at += strspn(at, "NKL");
    while (g_ascii_isdigit(*at) && (nested || out->len == 0) &&
           !g_str_has_prefix(at, "17h") &&
           (size = strtoul(at, &end, 10), size <= strlen(end))) {
        g_string_append_printf(out, "%s%.*s", out->len > 0 ? "::" : "",
                               (int)size, end);
        at = end + size;
    }
    if (out->len == 0) {
        g_string_append_len(out, symbol, (gssize)strcspn(symbol, "."));
    }
    return g_string_free(out, FALSE);
}

/* Of the names of a function, users know the shortest, such as malloc. */
static size_t
name_size(Slice file, size_t offset)
{
    char bytes[256] = "";

    return strlen(fetch(file, offset, bytes, sizeof bytes - 1));
}

void
code_scan_functions(Slice file, const char *name, GArray *out)
{
    Elf64_Ehdr header;
    Elf64_Shdr text =
        section_named(file, fetch(file, 0, &header, sizeof header), ".text");
    Elf64_Shdr unwind = section_named(file, &header, ".eh_frame");
    Elf64_Shdr all = section_named(file, &header, ".symtab");
    Elf64_Shdr table =
        all.sh_size > 0 ? all : section_named(file, &header, ".dynsym");
    Slice symbols = part_of(file, table.sh_offset, table.sh_size);
    g_autoptr(GArray) ranges = functions_of(
        file, &unwind, part_of(file, text.sh_offset, text.sh_size).size,
        text.sh_addr);
    g_autofree uint32_t *names = g_new0(uint32_t, ranges->len + 1);
    size_t texts = section_at(file, &header, table.sh_link).sh_offset;
    const Range *first = (const void *)ranges->data;
    Elf64_Sym symbol;

    for (size_t at = 0; at < symbols.size; at += sizeof symbol) {
        const Range *range;

        fetch(symbols, at, &symbol, sizeof symbol);
        range = find(ranges, symbol.st_value - text.sh_addr);
        if (range != NULL && ELF64_ST_TYPE(symbol.st_info) == STT_FUNC &&
            (names[range - first] == 0 ||
             name_size(file, texts + symbol.st_name) <
                 name_size(file, texts + names[range - first]))) {
            names[range - first] = symbol.st_name;
        }
    }
    for (unsigned i = 0; i < ranges->len; i++) {
        char bytes[256] = "";
        CodeFunction one = {
            text.sh_offset + first[i].start, first[i].end - first[i].start,
            names[i] != 0 ? code_scan_plain_name(fetch(file, texts + names[i],
                                                       bytes, sizeof bytes - 1))
                          : g_strdup_printf("%s+0x%zx", name,
                                            text.sh_addr + first[i].start)};

        g_array_append_val(out, one);
    }
}

GArray *
code_scan_file(Slice file)
{
    Elf64_Ehdr header;
    Elf64_Shdr unwind;
    bool has_text = false;
    GArray *sites;

    if (memcmp(fetch(file, 0, &header, sizeof header), ELFMAG "\2",
               SELFMAG + 1) != 0) {
        return NULL;
    }
    sites = g_array_new(FALSE, FALSE, sizeof(MailboxSite));
    unwind = section_named(file, &header, ".eh_frame");
    for (unsigned i = 0; i < header.e_shnum; i++) {
        Elf64_Shdr section = section_at(file, &header, i);

        if (section.sh_type == SHT_PROGBITS &&
            (section.sh_flags & SHF_EXECINSTR)) {
            has_text = true;
            scan_part(sites, file, &unwind, section.sh_offset, section.sh_size,
                      section.sh_addr);
        }
    }
    for (unsigned i = 0; !has_text && i < header.e_phnum; i++) {
        Elf64_Phdr segment;

        fetch(file, header.e_phoff + i * sizeof segment, &segment,
              sizeof segment);
        if (segment.p_type == PT_LOAD && (segment.p_flags & PF_X)) {
            scan_part(sites, file, &unwind, segment.p_offset, segment.p_filesz,
                      segment.p_vaddr);
        }
    }
    return sites;
}

GArray *
code_scan_memory(Slice memory, size_t entry, bool generated)
{
    Scan scan = {.text = memory,
                 .generated = generated,
                 .sites = g_array_new(FALSE, FALSE, sizeof(MailboxSite))};

    scan_text(&scan, NULL, entry);
    return scan.sites;
}
