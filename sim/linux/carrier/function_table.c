/* SPDX-License-Identifier: Apache-2.0 */
/* Functions come from the unwind table and from Go's table, which stripped
 * files keep. Symbols only give names. That leaves out code which no compiler
 * has made, such as the builtins that V8 copies.
 *
 * A rank is a hash of the name, divided by a weight. So a stall keeps its
 * function if other faults are removed, or if the program is built again. */
#include "sim/linux/carrier/function_table.h"

#include <inttypes.h>
#include <sys/stat.h>
#include <xxhash.h>

#include "sim/linux/carrier/code_scan.h"
#include "sim/linux/carrier/go_symbols.h"
#include "sim/util/compare.h"

/* Unwinders know the shorter function that ends a signal by its bytes. */
#define SIZE_MIN 11u
#define CALL     0xe8
#define RUNTIME_FILES                                                          \
    "^(ld-|lib(c|m|pthread|stdc..|c...?|gcc_s|ssl|crypto)[-.])"
/* A module's name may begin like go.etcd.io. */
#define RUNTIME_NAMES                                                          \
    "^(_|go[:/]|(runtime|internal|vendor|type|reflect|sync|syscall|os|io|"     \
    "net|time|fmt|log|bufio|bytes|strings|strconv|unicode|math|sort|slices|"   \
    "maps|errors|context|encoding|hash|crypto|compress|regexp|std|core|"       \
    "alloc)[./:])"

typedef struct Function {
    CodeFunction code; /* owns its name */
    uint64_t hash;
    unsigned weight;
    bool own, atomic; /* see weight_of() */
    uint8_t bytes[sizeof((MailboxEntry){0}.code)];
} Function;

typedef struct Choice {
    uint64_t rank, address;
    const Function *function;
} Choice;

/* Looks for the bytes of a locked cmpxchg or xadd. */
static bool
is_atomic(const uint8_t *at, const uint8_t *end)
{
    while ((at = memchr(at, 0xf0, (size_t)(end - at))) != NULL &&
           ++at + 3 < end) {
        const uint8_t *code = at + (*at >> 4 == 4);

        if (code[0] == 0x0f && ((code[1] | 1) == 0xb1 || code[1] == 0xc1)) {
            return true;
        }
    }
    return false;
}

/* A race needs shared data. So the program's own functions weigh more than
 * those of its language, and more with each step that synchronizes threads: an
 * atomic instruction, or a call of an own function that has one. */
static unsigned
weight_of(const GArray *all, const uint8_t *file, const Function *one)
{
    static const unsigned weights[] = {32, 256, 1024, 4096};
    unsigned steps = one->atomic;

    for (size_t at = one->code.offset;
         one->own && at + 5 <= one->code.offset + one->code.size; at++) {
        const Function *target;
        int32_t distance;

        memcpy(&distance, file + at + 1, sizeof distance);
        steps +=
            file[at] == CALL &&
            (target = bsearch(&(uint64_t){at + 5 + (size_t)distance}, all->data,
                              all->len, sizeof *one, compare_u64)) != NULL &&
            target->atomic;
    }
    return one->own ? weights[MIN(steps, G_N_ELEMENTS(weights) - 1)] : 1;
}

bool
function_table_is_runtime(const char *name)
{
    return g_regex_match_simple(RUNTIME_NAMES, name, G_REGEX_RAW, 0);
}

static GArray *
read_table(const char *path, const char *name)
{
    g_autoptr(GMappedFile) mapped = g_mapped_file_new(path, FALSE, NULL);
    g_autoptr(GRegex) runtime =
        g_regex_new(RUNTIME_NAMES, G_REGEX_RAW, 0, NULL);
    g_autoptr(GArray) found = g_array_new(FALSE, FALSE, sizeof(CodeFunction));
    GArray *all = g_array_new(FALSE, FALSE, sizeof(Function));
    bool own = !g_regex_match_simple(RUNTIME_FILES, name, G_REGEX_RAW, 0);
    Slice file = code_scan_contents(mapped);

    code_scan_functions(file, name, found);
    go_symbols_functions(file, found);
    for (unsigned i = 0; i < found->len; i++) {
        Function one = {.code = g_array_index(found, CodeFunction, i)};
        const uint8_t *start = file.data + one.code.offset;

        one.hash = XXH3_64bits(one.code.name, strlen(one.code.name));
        one.own = own && !g_regex_match(runtime, one.code.name, 0, NULL);
        one.atomic = one.own && is_atomic(start, start + one.code.size);
        memcpy(one.bytes, start, MIN(one.code.size, sizeof one.bytes));
        g_array_append_val(all, one);
    }
    g_array_sort(all, compare_u64); /* by the first member */
    for (unsigned i = 0; i < all->len; i++) {
        Function *one = &g_array_index(all, Function, i);

        one->weight = weight_of(all, file.data, one);
    }
    return all;
}

/* Returns borrowed Functions, which stay until the process ends. */
static const GArray *
table_of(pid_t pid, const MailboxCode *code)
{
    static GMutex lock;
    static GHashTable *known;
    G_GNUC_UNUSED g_autoptr(GMutexLocker) locker = g_mutex_locker_new(&lock);
    g_autofree char *path =
        code->descriptor < 0
            ? g_strdup(code->path)
            : g_strdup_printf("/proc/%d/fd/%d", (int)pid, code->descriptor);
    g_autofree char *key = NULL;
    struct stat facts = {0};

    (void)stat(path, &facts);
    key = g_strdup_printf("%ju %ju %jd %jd.%ld %s", (uintmax_t)facts.st_dev,
                          (uintmax_t)facts.st_ino, (intmax_t)facts.st_size,
                          (intmax_t)facts.st_mtime, facts.st_mtim.tv_nsec,
                          code->name);
    known = known ?: g_hash_table_new(g_str_hash, g_str_equal);
    if (!g_hash_table_contains(known, key)) {
        g_hash_table_insert(known, g_strdup(key), read_table(path, code->name));
    }
    return g_hash_table_lookup(known, key);
}

/* The pattern may also match what follows a dot or a colon. */
static bool
matches(GPatternSpec *pattern, const char *name)
{
    while (!g_pattern_match_string(pattern, name)) {
        if ((name = strpbrk(name, ".:")) == NULL) {
            return false;
        }
        name++;
    }
    return true;
}

void
function_table_answer(pid_t pid, MailboxEntries *request)
{
    g_autoptr(GArray) choices = g_array_new(FALSE, FALSE, sizeof(Choice));
    g_autoptr(GPatternSpec) pattern = g_pattern_spec_new(
        *request->stall.function != '\0' ? request->stall.function : "*");

    for (unsigned i = 0; i < MIN(request->file_count, MAILBOX_CODES_MAX); i++) {
        const MailboxCode *code = &request->files[i];
        const GArray *all = table_of(pid, code);

        for (unsigned k = 0; k < all->len; k++) {
            const Function *one = &g_array_index(all, Function, k);
            uint64_t at = one->code.offset - code->offset;
            uint64_t hash = XXH3_64bits_withSeed(&one->hash, sizeof one->hash,
                                                 request->stall.salt);

            if (at < code->size && one->code.size >= SIZE_MIN &&
                matches(pattern, one->code.name)) {
                g_array_append_vals(
                    choices,
                    &(Choice){hash / one->weight, code->start + at, one}, 1);
            }
        }
    }
    g_array_sort(choices, compare_u64); /* it is stable */
    request->count = MIN(choices->len, MAILBOX_ENTRIES_MAX);
    for (unsigned i = 0; i < request->count; i++) {
        const Choice *choice = &g_array_index(choices, Choice, i);
        MailboxEntry *out = &request->entries[i];

        out->address = choice->address;
        out->rank = choice->rank;
        memcpy(out->code, choice->function->bytes, sizeof out->code);
        g_strlcpy(out->name, choice->function->code.name, sizeof out->name);
    }
}
