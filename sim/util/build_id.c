/* SPDX-License-Identifier: Apache-2.0 */
/* The build id contains everything that can change a run: version, compiler,
 * switches, and a hash of the program itself. The linker has stored this hash
 * in a note. Hashing the file would take a twentieth of a short run. */
#include "sim/util/build_id.h"

#include <elf.h>
#include <glib.h>
#include <link.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <xxhash.h>

#include "config.h"
#include "folders.h"
#include "nodes/host/stamp.h"

static char *
own_path(void)
{
    g_autofree char *link = g_file_read_link("/proc/self/exe", NULL);

    return link != NULL ? g_steal_pointer(&link) : g_strdup("seedbed");
}

/* Finds NT_GNU_BUILD_ID in the notes of @info. The program itself is the first
 * object. A note has a header, a name and a content, each padded to words. */
static int
find_note(struct dl_phdr_info *info, size_t size, void *data)
{
    (void)size;
    for (unsigned i = 0; i < info->dlpi_phnum; i++) {
        const ElfW(Phdr) *part = &info->dlpi_phdr[i];
        const char *at = (const char *)(info->dlpi_addr + part->p_vaddr);
        const char *end = at + part->p_memsz;

        while (part->p_type == PT_NOTE && at + sizeof(ElfW(Nhdr)) < end) {
            const ElfW(Nhdr) *note = (const void *)at;
            const char *content =
                at + sizeof(*note) + (note->n_namesz + 3) / 4 * 4;

            if (note->n_type == NT_GNU_BUILD_ID &&
                note->n_descsz >= sizeof(uint64_t)) {
                memcpy(data, content, sizeof(uint64_t));
                return 1;
            }
            at = content + (note->n_descsz + 3) / 4 * 4;
        }
    }
    return 1;
}

const char *
build_id_text(void)
{
    static char *text;
    uint64_t id = 0;

    if (text != NULL) {
        return text;
    }
    dl_iterate_phdr(find_note, &id);
    text = g_strdup_printf("seedbed %s %016" G_GINT64_MODIFIER "x (%s%s%s)",
                           PACKAGE_VERSION, GUINT64_FROM_BE(id), SEEDBED_CC,
                           SEEDBED_BUGS ? ", bugs" : "",
                           SEEDBED_SANITIZE ? ", sanitize" : "");
    return text;
}

uint64_t
build_id_file(const char *path)
{
    g_autoptr(GMappedFile) file = g_mapped_file_new(path, FALSE, NULL);

    return file != NULL ? build_id_bytes(g_mapped_file_get_contents(file),
                                         g_mapped_file_get_length(file))
                        : 0;
}

uint64_t
build_id_bytes(const char *data, size_t size)
{
    const char *stamp = stamp_find(data, size);
    size_t before;

    if (stamp == NULL) {
        return XXH3_64bits(data, size);
    }
    before = (size_t)(stamp - data);
    return XXH3_64bits_withSeed(stamp + STAMP_SIZE, size - before - STAMP_SIZE,
                                XXH3_64bits(data, before));
}

char *
build_id_data(const char *installed, const char *source)
{
    g_autofree char *self = own_path();
    g_autofree char *moved =
        g_build_filename(self, "../../share/seedbed", installed, NULL);
    g_autofree char *near = g_canonicalize_filename(moved, NULL);
    g_autofree char *tree = g_build_filename(SEEDBED_SOURCEDIR, source, NULL);

    if (access(near, F_OK) == 0) {
        return g_steal_pointer(&near);
    }
    /* For a package, the source tree's path belongs to another machine. */
    if (!g_str_has_prefix(self, SEEDBED_BINDIR "/") &&
        access(tree, F_OK) == 0) {
        return g_steal_pointer(&tree);
    }
    return g_build_filename(SEEDBED_PKGDATADIR, installed, NULL);
}

const char *
build_id_node_binary(void)
{
    static char *path;
    g_autofree char *self = NULL;
    g_autofree char *folder = NULL;

    if (path != NULL) {
        return path;
    }
    if (getenv("SEEDBED_NODE") != NULL) {
        path = g_strdup(getenv("SEEDBED_NODE"));
        return path;
    }
    self = own_path();
    folder = g_path_get_dirname(self);
    path = g_build_filename(folder, "seedbed-node", NULL);
    if (access(path, X_OK) != 0) {
        g_free(path);
        path = g_build_filename(SEEDBED_BINDIR, "seedbed-node", NULL);
    }
    return path;
}

char *
build_id_helper(const char *name)
{
    g_autofree char *self = own_path();
    g_autofree char *folder = g_path_get_dirname(self);
    /* The second path is for an installation that was moved. */
    const char *const places[][2] = {{folder, ""},
                                     {folder, "../libexec/seedbed"},
                                     {SEEDBED_PKGLIBEXECDIR, ""}};

    for (size_t i = 0; i < G_N_ELEMENTS(places); i++) {
        char *path = g_build_filename(places[i][0], places[i][1], name, NULL);

        if (access(path, R_OK) == 0) {
            return path;
        }
        g_free(path);
    }
    return NULL;
}

const char *
build_id_kernel(void)
{
    static char *path;

    return path = path ?: build_id_helper("seedbed-linux");
}
