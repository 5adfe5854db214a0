/* SPDX-License-Identifier: Apache-2.0 */
/* A copy is an open file, which all processes reach through /proc.
 *
 * The copy of an executable is made in the folder of the original, and removed
 * from it at once. /proc/self/exe and $ORIGIN still lead to that folder. For a
 * shared object they follow the path that was loaded, so one that asks for its
 * own place gets no copy. Neither does a script, nor a file with separate
 * debug symbols, which are needed to tell crashes apart. */
#include "sim/util/pinned_file.h"

#include <elf.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sim/util/build_id.h"
#include "sim/util/mount_wire.h"

#define PINNED_ERROR  (g_quark_from_static_string("seedbed-pinned"))
#define FLAGS_AT_ONCE 65536u

typedef struct Pin {
    char *path;
    char *real;         /* without symbolic links; only for a copy */
    struct stat status; /* when it was pinned */
    char *copy;         /* "/proc/PID/fd/N"; NULL: the file is watched */
    char *copy_name;    /* the target of that link */
    uint64_t library;   /* its hash, if it is a library; else 0 */
    uint64_t id;        /* as for pinned_file_watch() */
    bool *used;         /* shared with forked processes; NULL: it is not lazy */
    struct Pin *next;
} Pin;

static Pin *pins;
static bool all_used;
static GHashTable *by_path; /* of the pins; NULL: there are none */

static Pin *find(const char *path);
static Pin *watch(const char *path);
static Pin *add(const char *path, const struct stat *status);
static bool may_copy(PinnedUse use, const char *bytes, size_t size);
static void make_copy(Pin *pin, PinnedUse use, const char *bytes, size_t size);
static int open_beside(const char *path);
static char *path_of(int file);
static void watch_libraries(const char *path);
static bool has_changed(const Pin *pin);

void
pinned_file_add(const char *path, PinnedUse use)
{
    Pin *pin = watch(path);
    g_autofree char *bytes = NULL;
    gsize size;

    if (pin == NULL || !g_file_get_contents(path, &bytes, &size, NULL) ||
        size < SELFMAG || memcmp(bytes, ELFMAG, SELFMAG) != 0) {
        return;
    }
    if (!has_changed(pin) && may_copy(use, bytes, size)) {
        pin->real = realpath(path, NULL);
        make_copy(pin, use, bytes, size);
    }
    if (use != PINNED_HELPER) {
        watch_libraries(path);
    }
}

void
pinned_file_watch(const char *path, const struct stat *status, uint64_t id,
                  bool lazy)
{
    static bool *flags;
    static unsigned left;
    Pin *pin = lazy && find(path) ? NULL : add(path, status);

    if (lazy && left == 0) {
        flags = mmap(NULL, FLAGS_AT_ONCE, PROT_READ | PROT_WRITE,
                     MAP_SHARED | MAP_ANONYMOUS, -1, 0);
        left = flags != MAP_FAILED ? FLAGS_AT_ONCE : 0;
    }
    if (pin != NULL) {
        pin->id = id;
        pin->used = lazy && left > 0 ? &flags[--left] : NULL;
    }
}

void
pinned_file_use(const char *path)
{
    const Pin *pin = path != NULL ? find(path) : NULL;

    all_used |= path == NULL;
    if (pin != NULL && pin->used != NULL) {
        *pin->used = true;
    }
}

static Pin *
find(const char *path)
{
    return by_path != NULL ? g_hash_table_lookup(by_path, path) : NULL;
}

/* Returns NULL if it adds no pin. */
static Pin *
watch(const char *path)
{
    struct stat status;

    return stat(path, &status) == 0 ? add(path, &status) : NULL;
}

static Pin *
add(const char *path, const struct stat *status)
{
    Pin pin = {.status = *status, .next = pins};

    pinned_file_use(path); /* an earlier pin may be lazy */
    if (find(path) != NULL || !S_ISREG(status->st_mode)) {
        return NULL;
    }
    pin.path = g_strdup(path);
    pins = g_memdup2(&pin, sizeof(pin));
    by_path = by_path ?: g_hash_table_new(g_str_hash, g_str_equal);
    g_hash_table_insert(by_path, pins->path, pins);
    return pins;
}

static bool
may_copy(PinnedUse use, const char *bytes, size_t size)
{
    static const char *const places[] = {"$ORIGIN", "${ORIGIN}", "dladdr",
                                         "dlinfo", "/proc/self/maps"};
    /* As in the table of section names. Rust programs have the bare text. */
    static const char link[] = "\0.gnu_debuglink";

    if (use == PINNED_WATCHED || use == PINNED_HELPER) {
        return use == PINNED_HELPER;
    }
    for (unsigned i = 0; use == PINNED_MODULE && i < G_N_ELEMENTS(places);
         i++) {
        if (memmem(bytes, size, places[i], strlen(places[i])) != NULL) {
            return false;
        }
    }
    return memmem(bytes, size, link, sizeof link) == NULL;
}

/* If this fails, the file stays watched. The copy is opened again, because a
 * file that is open for writing cannot be executed. */
static void
make_copy(Pin *pin, PinnedUse use, const char *bytes, size_t size)
{
    int file = use == PINNED_EXECUTABLE ? open_beside(pin->real)
                                        : memfd_create("pinned", MFD_CLOEXEC);
    g_autofree char *path = path_of(file);
    int kept = -1;

    if (file < 0) {
        return;
    }
    if (write(file, bytes, size) == (ssize_t)size &&
        fchmod(file, S_IRUSR | (pin->status.st_mode & 0111 ? S_IXUSR : 0)) ==
            0) {
        kept = open(path, O_RDONLY | O_CLOEXEC);
    }
    if (close(file) == 0 && kept >= 0) {
        pin->copy = path_of(kept);
        pin->copy_name = g_file_read_link(pin->copy, NULL);
    }
}

/* Returns a new file without a name in the folder of @path, or -1. */
static int
open_beside(const char *path)
{
    g_autofree char *name = g_strconcat(path, ".XXXXXX", NULL);
    int file = g_mkstemp_full(name, O_RDWR | O_CLOEXEC, 0600);

    if (file >= 0) {
        (void)unlink(name);
    }
    return file;
}

static char *
path_of(int file)
{
    return g_strdup_printf("/proc/%d/fd/%d", (int)getpid(), file);
}

/* An update of the system must not end a night's sweep. */
static void
watch_libraries(const char *path)
{
    g_auto(GStrv) libraries = pinned_file_needs(path);

    for (char **library = libraries; *library != NULL; library++) {
        if (watch(*library) != NULL) {
            pins->library = build_id_file(*library);
        }
    }
}

char **
pinned_file_needs(const char *path)
{
    char *words[] = {(char *)"ldd", (char *)path, NULL};
    g_autoptr(GStrvBuilder) libraries = g_strv_builder_new();
    g_autofree char *output = NULL;
    g_auto(GStrv) lines = NULL;

    (void)g_spawn_sync(NULL, words, NULL,
                       G_SPAWN_SEARCH_PATH | G_SPAWN_STDERR_TO_DEV_NULL, NULL,
                       NULL, &output, NULL, NULL, NULL);
    lines = g_strsplit(output != NULL ? output : "", "\n", 0);
    for (char **line = lines; *line != NULL; line++) {
        /* "NAME => PATH (ADDRESS)", or "PATH (ADDRESS)" */
        char *arrow = strstr(*line, " => "), *end = g_strrstr(*line, " (0x");
        char *library = arrow != NULL ? arrow + strlen(" => ") : *line;

        if (end != NULL) {
            *end = '\0';
            g_strchug(library);
            if (!g_str_has_prefix(library, "/lib") &&
                !g_str_has_prefix(library, "/usr/lib") &&
                g_file_test(library, G_FILE_TEST_IS_REGULAR)) {
                g_strv_builder_add(libraries, library);
            }
        }
    }
    return g_strv_builder_end(libraries);
}

static bool
has_changed(const Pin *pin)
{
    const struct stat *was = &pin->status;
    struct stat is;

    return stat(pin->path, &is) != 0 || is.st_ino != was->st_ino ||
           is.st_size != was->st_size ||
           is.st_mtim.tv_sec != was->st_mtim.tv_sec ||
           is.st_mtim.tv_nsec != was->st_mtim.tv_nsec;
}

bool
pinned_file_has(const char *path)
{
    return find(path) != NULL;
}

uint64_t
pinned_file_libraries(void)
{
    uint64_t sum = 0; /* so their order does not matter */

    for (const Pin *pin = pins; pin != NULL; pin = pin->next) {
        sum += pin->library;
    }
    return sum;
}

bool
pinned_file_check_names(GError **error)
{
    for (const Pin *one = pins; one != NULL; one = one->next) {
        g_autofree char *name =
            one->library != 0 ? g_path_get_basename(one->path) : NULL;

        for (const Pin *other = one->next; name != NULL && other != NULL;
             other = other->next) {
            g_autofree char *other_name = g_path_get_basename(other->path);

            if (other->library != 0 && other->library != one->library &&
                strcmp(name, other_name) == 0) {
                g_set_error(error, PINNED_ERROR, 0,
                            "%s and %s: found two different libraries with one "
                            "name, but a process loads only the first; use "
                            "--isolation process",
                            other->path, one->path);
                return false;
            }
        }
    }
    return true;
}

const char *
pinned_file_copy(const char *path)
{
    const Pin *pin = find(path);

    return pin != NULL && pin->copy != NULL ? pin->copy : path;
}

const char *
pinned_file_intact(const char *path)
{
    const Pin *pin = find(path);

    return pin != NULL && pin->copy != NULL && has_changed(pin) ? pin->copy
                                                                : path;
}

const char *
pinned_file_original(const char *object)
{
    for (const Pin *pin = pins; pin != NULL; pin = pin->next) {
        g_autofree char *removed = g_strconcat(pin->real, " (deleted)", NULL);
        const char *names[] = {pin->copy, pin->copy_name, pin->real, removed};

        for (unsigned i = 0; pin->copy != NULL && i < G_N_ELEMENTS(names);
             i++) {
            if (g_strcmp0(names[i], object) == 0) {
                return pin->path;
            }
        }
    }
    return object;
}

void
pinned_file_reword(GError *error)
{
    GString *text = g_string_new(error->message);

    for (const Pin *pin = pins; pin != NULL; pin = pin->next) {
        if (pin->copy != NULL) {
            g_string_replace(text, pin->copy, pin->path, 0);
        }
    }
    g_free(error->message);
    error->message = g_string_free(text, FALSE);
}

/* A build writes many files again that it does not change. */
static bool
renew(Pin *pin)
{
    g_autofree char *bytes = NULL;
    struct stat status;
    gsize size, old = (gsize)pin->status.st_size;
    bool same = pin->id != 0 && stat(pin->path, &status) == 0 &&
                S_ISREG(status.st_mode) &&
                g_file_get_contents(pin->path, &bytes, &size, NULL) &&
                mount_size_fits(pin->path, old, size) &&
                build_id_bytes(bytes, old) == pin->id;

    status.st_size = (off_t)old;
    pin->status = same ? status : pin->status;
    return same;
}

bool
pinned_file_is_stale(const char *path)
{
    Pin *pin = find(path);

    return pin != NULL && pin->copy == NULL && has_changed(pin) && !renew(pin);
}

bool
pinned_file_check(GError **error)
{
    for (Pin *pin = pins; pin != NULL; pin = pin->next) {
        if ((all_used || !pin->used || *pin->used) &&
            pinned_file_is_stale(pin->path)) {
            g_set_error(error, PINNED_ERROR, 0,
                        "%s: the file changed while it was in use, so no more "
                        "runs are made",
                        pin->path);
            return false;
        }
    }
    return true;
}
