/* SPDX-License-Identifier: Apache-2.0 */
/* Scripts set, clear and test the variables that load hooks. So a runtime gets
 * our text at its own start, and other programs get the user's value back. */
#include "sim/linux/kernel/calls/hook_files.h"

#include "sim/linux/kernel/base/setting_readers.h"
#include "sim/linux/kernel/files/content.h"
#include "sim/linux/kernel/tap_wire.h"
#include "sim/scenario/hook_names.h"

#define HOOK(...) {__VA_ARGS__},

typedef struct Hook {
    const char *program, *name, *alone, *before, *after;
} Hook;

static const Hook hooks[] = {
#include "sim/linux/hooks/hooks.def"
};

/* Each file has its name, a size of four bytes, and its content. */
extern const char hook_files_bytes[];
__asm__(".pushsection .rodata; hook_files_bytes:\n"
        ".include \"hook_files.inc\"\n"
        ".byte 0; .popsection");

static void
fill(Inode *folder, const char *name)
{
    uint32_t size;

    (void)name;
    folder->refresh = NULL;
    for (const char *at = hook_files_bytes; *at != '\0'; at += size) {
        Inode *file =
            inode_add_fixed(folder, at, VOLUME_SYSTEM, S_IFREG | 0755);
        UserBytes bytes;

        at += strlen(at) + 1 + sizeof size;
        memcpy(&size, at - sizeof size, sizeof size);
        bytes = user_bytes(at, size);
        content_write(file, &bytes, 0);
        assert(file->size == size);
    }
}

void
hook_files_show(void)
{
    static Inode *folder;

    if (folder == NULL) {
        folder = inode_add_fixed(inode_root, ".seedbed", VOLUME_SYSTEM,
                                 S_IFDIR | 0755);
        folder->refresh = fill;
    }
}

static bool
host_has(const char *variable)
{
    const char *at = NULL;

    while ((at = settings_variable(at)) != NULL && strcmp(at, variable) != 0) {
    }
    return at != NULL;
}

const char *
hook_files_marks(void)
{
    return host_has(HOOK_NAMES_MARKS) ? HOOK_NAMES_MARKS_FILE : NULL;
}

/* @value is the one that the program would inherit, or NULL. */
static void
add_hook(const Hook *hook, const char *value, bool loads,
         void (*add)(const char *))
{
    size_t before = strlen(hook->before), after = strlen(hook->after);
    bool given = value != NULL && strcmp(value, hook->alone) != 0;
    size_t size = given ? strlen(value) : 0;
    Fifo text = {0};

    if (size > before + after && base_has_prefix(value, hook->before) &&
        strcmp(value + size - after, hook->after) == 0) {
        value += before;
        size -= before + after;
    }
    fifo_print(&text, "%s=%s", hook->name,
               !loads     ? ""
               : size > 0 ? hook->before
                          : hook->alone);
    fifo_push(&text, value ?: "", size);
    fifo_print(&text, "%s", loads && size > 0 ? hook->after : "");
    fifo_push(&text, "", 1);
    if (loads || given) {
        add((const char *)fifo_bytes(&text));
    }
    fifo_clear(&text);
    if (loads) { /* a runtime may fail before its hook can write a note */
        static const char note[] = "#hook loader";
        TapReport report = {TAP_READS, .thread = 1};

        border_probe(TAP_PROBE, (const uint64_t *)&report,
                     sizeof report / sizeof(uint64_t), note, sizeof note - 1);
    }
}

void
hook_files_load(const char *program, const char *variables, size_t size,
                void (*add)(const char *variable))
{
    const Process *process = thread_current->process;
    bool tests = !process->is_visitor && !process->is_check &&
                 (process->is_exec || settings_exec() == NULL) &&
                 hook_files_marks() != NULL;
    bool loads = tests && !host_has(HOOK_NAMES_OFF);
    bool caches = tests && host_has("SEEDBED_HASHES=1");
    char *copy = memcpy(base_alloc(size + 1), variables, size);
    const char *values[COUNT_OF(hooks)] = {NULL};
    const char *slash = strrchr(program, '/');

    if (loads || caches || process->is_visitor) {
        hook_files_show();
    }
    for (const char *at = copy; at < copy + size; at += strlen(at) + 1) {
        bool ours = strcmp(at, HOOK_NAMES_MARKS) == 0;

        loads &= strcmp(at, HOOK_NAMES_OFF) != 0;
        for (size_t i = 0; tests && i < COUNT_OF(hooks); i++) {
            size_t length = strlen(hooks[i].name);

            if (base_has_prefix(at, hooks[i].name) && at[length] == '=') {
                values[i] = at + length + 1;
                ours = true;
            }
        }
        if (!ours) {
            add(at);
        }
    }
    if (tests) {
        add(HOOK_NAMES_MARKS);
    }
    for (size_t i = 0; tests && i < COUNT_OF(hooks); i++) {
        add_hook(
            &hooks[i], values[i],
            (loads || (caches && strcmp(hooks[i].program, "python") == 0)) &&
                slash != NULL && base_has_prefix(slash + 1, hooks[i].program),
            add);
    }
    base_free(copy);
}
