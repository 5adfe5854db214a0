/* SPDX-License-Identifier: Apache-2.0 */
/* The libraries for coverage are static, and a shared object exports none of
 * their functions. But its destructors call them. */
#include "nodes/host/line_counts.h"

#include <dlfcn.h>
#include <link.h>
#include <string.h>

#include <glib.h>

typedef void (*Destructor)(void);

/* These are NULL unless the program itself was built for coverage. */
extern void gcc_write(void) __asm__("__gcov_exit") __attribute__((weak));
extern void clang_write(void) __asm__("__gcov_dump") __attribute__((weak));
extern int clang_write_profile(void) __asm__("__llvm_profile_write_file")
    __attribute__((weak));

static GSList *objects; /* of struct link_map */
static GSList *seen;    /* those, and the ones without counts */

/* Each of these libraries reads a variable for the place of its files. The
 * names are in parts, so that this code does not find itself. */
static bool
has_counts(const char *path)
{
    static const char *const variables[][2] = {{"GCOV", "PREFIX_STRIP"},
                                               {"LLVM", "PROFILE_FILE"}};
    g_autoptr(GMappedFile) file = g_mapped_file_new(path, FALSE, NULL);
    bool found = false;

    for (unsigned i = 0; file != NULL && i < G_N_ELEMENTS(variables); i++) {
        g_autofree char *name =
            g_strjoin("_", variables[i][0], variables[i][1], NULL);

        found |=
            memmem(g_mapped_file_get_contents(file),
                   g_mapped_file_get_length(file), name, strlen(name)) != NULL;
    }
    return found;
}

void
line_counts_watch(const char *path)
{
    void *handle = dlopen(path, RTLD_NOW | RTLD_NOLOAD);
    struct link_map *object = NULL;

    if (handle == NULL) {
        return;
    }
    if (dlinfo(handle, RTLD_DI_LINKMAP, (void *)&object) == 0 &&
        g_slist_find(seen, object) == NULL) {
        seen = g_slist_prepend(seen, object);
        objects = has_counts(path) ? g_slist_prepend(objects, object) : objects;
    }
    dlclose(handle);
}

bool
line_counts_exist(void)
{
    return objects != NULL || gcc_write != NULL || clang_write != NULL ||
           clang_write_profile != NULL;
}

static void
run_destructors(const struct link_map *object)
{
    const Destructor *all = NULL;
    size_t count = 0;

    for (const ElfW(Dyn) *tag = object->l_ld; tag->d_tag != DT_NULL; tag++) {
        if (tag->d_tag == DT_FINI_ARRAY) {
            /* NOLINTNEXTLINE(performance-no-int-to-ptr) */
            all = (const Destructor *)(object->l_addr + tag->d_un.d_ptr);
        } else if (tag->d_tag == DT_FINI_ARRAYSZ) {
            count = tag->d_un.d_val / sizeof *all;
        }
    }
    while (all != NULL && count > 0) {
        all[--count]();
    }
}

void
line_counts_write(void)
{
    g_clear_slist(&seen, NULL);
    for (; objects != NULL; objects = objects->next) {
        run_destructors(objects->data);
    }
    if (gcc_write != NULL) {
        gcc_write();
    } else if (clang_write != NULL) {
        clang_write();
    }
    if (clang_write_profile != NULL) {
        (void)clang_write_profile();
    }
}
