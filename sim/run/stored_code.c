/* SPDX-License-Identifier: Apache-2.0 */
/* scenario.yaml goes on naming the original files. So `seedbed run` with that
 * scenario tests today's program, and never runs a copy by accident. */
#include "sim/run/stored_code.h"

#include <elf.h>
#include <errno.h>
#include <fcntl.h>
#include <glib/gstdio.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "sim/run/run_host_files.h"
#include "sim/run/stored_files.h"
#include "sim/scenario/scenario_command.h"
#include "sim/scenario/scenario_programs.h"
#include "sim/scenario/scenario_script.h"
#include "sim/util/build_id.h"
#include "sim/util/pinned_file.h"

/* Copies are read-only, because several folders may share one. */
#define COPY_MODE 0555
/* The most folders in which an equal copy is looked for. */
#define NEIGHBOURS_MAX 16u

static const char *kind_of(StoredCodePart part);
static const ScenarioGroup *group_of(const Scenario *scenario,
                                     StoredCodePart part);
static bool is_program(StoredCodePart part);
static StoredCodePart part_named(const char *name);
static void watch_files(const Scenario *scenario);
static bool write_part(const Scenario *scenario, const char *folder,
                       StoredCodePart part, GError **error);
static char *copy_name(const Scenario *scenario, StoredCodePart part);
static char *copy_path(const Scenario *scenario, const char *folder,
                       StoredCodePart part);
static unsigned depth_of(const Scenario *scenario, StoredCodePart part);
static bool write_copy(const char *file, const char *folder, const char *name,
                       GError **error);
static bool share_copy(const char *file, const char *folder, const char *name,
                       const char *copy);
static bool is_copy(const char *path);
static char *folder_above(const char *path, unsigned depth);
static char *judge_copy(const char *copy, const char *folder, bool intact);
static unsigned machine_of(const char *path);
static const char *machine_name(unsigned machine);

void
stored_code_pin(const Scenario *scenario, EngineIsolation isolation)
{
    for (unsigned i = 0; i < scenario->group_count; i++) {
        const ScenarioGroup *group = &scenario->groups[i];
        const char *program = stored_code_file(scenario, i * STORED_CODE_KINDS);
        bool process =
            scenario_group_in_process(group, isolation == ENGINE_PROCESS);
        bool executable =
            program != NULL && process && !g_str_has_suffix(program, ".so");

        if (program != NULL) {
            pinned_file_add(program,
                            executable ? PINNED_EXECUTABLE : PINNED_MODULE);
        }
        if (group->companion != NULL) {
            pinned_file_add(group->companion, PINNED_MODULE);
        }
        if (process && !executable && group->command.text == NULL) {
            pinned_file_add(build_id_node_binary(), PINNED_HELPER);
        }
    }
    for (char **at = scenario->programs; at != NULL && *at != NULL; at++) {
        bool file = strchr(*at, '/') != NULL;
        bool executable = file && !g_str_has_suffix(*at, ".so");

        if (file) {
            pinned_file_add(*at,
                            executable ? PINNED_EXECUTABLE : PINNED_MODULE);
        }
        if (!executable &&
            scenario_has_processes(scenario, isolation == ENGINE_PROCESS)) {
            pinned_file_add(build_id_node_binary(), PINNED_HELPER);
        }
    }
    if (scenario_command_at(scenario, 0) != NULL && build_id_kernel() != NULL) {
        pinned_file_add(build_id_kernel(), PINNED_HELPER);
    }
    watch_files(scenario);
}

void
stored_code_watch(const Scenario *scenario, const char *plan)
{
    g_autofree char *folder = g_path_get_dirname(scenario->path);
    const Distribution *table;
    const ScenarioScript *script;

    pinned_file_add(scenario->path, PINNED_WATCHED);
    if (plan != NULL) {
        pinned_file_add(plan, PINNED_WATCHED);
    }
    for (StoredCodePart part = 0; part < STORED_CODE_PARTS; part++) {
        if (stored_code_file(scenario, part) != NULL) {
            pinned_file_add(stored_code_file(scenario, part), PINNED_WATCHED);
        }
    }
    watch_files(scenario);
    for (unsigned i = 0; i < scenario->client_group_count; i++) {
        if (scenario->clients[i].input.file != NULL) {
            pinned_file_add(scenario->clients[i].input.source, PINNED_WATCHED);
        }
    }
    for (unsigned i = 0; (script = scenario_script_at(scenario, i)) != NULL;
         i++) {
        for (char **path = script->sources; *path != NULL; path++) {
            pinned_file_add(*path, PINNED_WATCHED);
        }
    }
    for (unsigned i = 0;
         (table = distribution_files_at(scenario->files, i)) != NULL; i++) {
        g_autofree char *path =
            g_path_is_absolute(table->name)
                ? g_strdup(table->name)
                : g_build_filename(folder, table->name, NULL);

        pinned_file_add(path, PINNED_WATCHED);
    }
}

bool
stored_code_write(const Scenario *scenario, const char *folder, GError **error)
{
    for (StoredCodePart part = 0; part < STORED_CODE_PARTS; part++) {
        if (stored_code_file(scenario, part) != NULL &&
            !write_part(scenario, folder, part, error)) {
            return false;
        }
    }
    return run_host_files == NULL ||
           run_host_files->store(scenario, folder, error);
}

const char *
stored_code_file(const Scenario *scenario, StoredCodePart part)
{
    const ScenarioGroup *group;

    if (part >= STORED_CODE_UPGRADE) {
        const char *file =
            scenario_programs_at(scenario, part - STORED_CODE_UPGRADE);

        return file != NULL && strchr(file, '/') != NULL ? file : NULL;
    }
    if (part / STORED_CODE_KINDS >= scenario->group_count) {
        return NULL;
    }
    group = group_of(scenario, part);
    if (!is_program(part)) {
        return group->companion;
    }
    return strchr(group->program, '/') != NULL ? group->program : NULL;
}

const char *
stored_code_name(StoredCodePart part)
{
    bool upgrade = part >= STORED_CODE_UPGRADE;
    const char *kind = upgrade ? "upgrade" : kind_of(part);
    char name[32];

    g_snprintf(
        name, sizeof(name), "%s-%u", kind,
        1u + (upgrade ? part - STORED_CODE_UPGRADE : part / STORED_CODE_KINDS));
    return part < STORED_CODE_KINDS ? kind : g_intern_string(name);
}

static const ScenarioGroup *
group_of(const Scenario *scenario, StoredCodePart part)
{
    g_assert(part / STORED_CODE_KINDS < scenario->group_count);
    return &scenario->groups[part / STORED_CODE_KINDS];
}

/* Returns true for the program of a group. */
static bool
is_program(StoredCodePart part)
{
    return part < STORED_CODE_UPGRADE &&
           part % STORED_CODE_KINDS == STORED_CODE_PROGRAM;
}

static const char *
kind_of(StoredCodePart part)
{
    return part >= STORED_CODE_UPGRADE || is_program(part) ? "program"
                                                           : "companion";
}

/* Returns the part whose folder is called @name, or STORED_CODE_PARTS. */
static StoredCodePart
part_named(const char *name)
{
    StoredCodePart part = 0;

    while (part < STORED_CODE_PARTS &&
           strcmp(name, stored_code_name(part)) != 0) {
        part++;
    }
    return part;
}

static void
watch_files(const Scenario *scenario)
{
    if (run_host_files != NULL) {
        run_host_files->watch(scenario);
    }
    for (unsigned i = 0; i < scenario->group_count; i++) {
        const ScenarioGroup *group = &scenario->groups[i];
        g_auto(GStrv) names = stored_files_list(group, group->program, NULL);
        g_autofree char *base = g_path_get_dirname(group->program);

        for (char **name = names; *name != NULL; name++) {
            g_autofree char *path = g_canonicalize_filename(*name, base);
            bool is_code = false;

            /* A pattern may match a program or a companion. */
            for (StoredCodePart part = 0; part < STORED_CODE_PARTS; part++) {
                is_code |=
                    g_strcmp0(path, stored_code_file(scenario, part)) == 0;
            }
            if (!is_code) {
                pinned_file_add(path, PINNED_WATCHED);
            }
        }
    }
}

static bool
write_part(const Scenario *scenario, const char *folder, StoredCodePart part,
           GError **error)
{
    const char *file = stored_code_file(scenario, part);
    g_autofree char *copy = copy_name(scenario, part);
    g_autofree char *from = g_path_get_dirname(file);
    g_autofree char *to = g_path_get_dirname(copy);
    g_auto(GStrv) libraries = stored_files_libraries(pinned_file_intact(file));
    g_auto(GStrv) files =
        is_program(part)
            ? stored_files_list(group_of(scenario, part), file, NULL)
            : NULL;
    bool good = write_copy(file, folder, copy, error);

    for (char **at = files; good && at != NULL && *at != NULL; at++) {
        g_autofree char *path = g_build_filename(from, *at, NULL);
        g_autofree char *name = g_build_filename(to, *at, NULL);

        good = write_copy(path, folder, name, error);
    }
    for (char **at = libraries; good && *at != NULL; at++) {
        g_autofree char *base = g_path_get_basename(*at);
        g_autofree char *name =
            g_build_filename(STORED_FILES_LIBRARIES, base, NULL);

        good = write_copy(*at, folder, name, error);
    }
    return good;
}

/* Returns the path of a copy in its run folder. A copy keeps its name, which
 * tells a shared object from an executable, and as many of its folders as
 * nodes.files goes up. */
static char *
copy_name(const Scenario *scenario, StoredCodePart part)
{
    g_autofree char *path =
        g_canonicalize_filename(stored_code_file(scenario, part), NULL);
    g_auto(GStrv) words = g_strsplit(path + strspn(path, "/"), "/", 0);
    GString *name = g_string_new(stored_code_name(part));
    unsigned count = g_strv_length(words);

    for (unsigned up = depth_of(scenario, part) + 1; up > 0; up--) {
        g_string_append_printf(name, "/%s",
                               up <= count ? words[count - up] : "root");
    }
    return g_string_free(name, FALSE);
}

static char *
copy_path(const Scenario *scenario, const char *folder, StoredCodePart part)
{
    g_autofree char *name = copy_name(scenario, part);

    return g_build_filename(folder, name, NULL);
}

static unsigned
depth_of(const Scenario *scenario, StoredCodePart part)
{
    return is_program(part) ? stored_files_depth(group_of(scenario, part)) : 0;
}

/* Does nothing if @folder has the file @name already. */
static bool
write_copy(const char *file, const char *folder, const char *name,
           GError **error)
{
    g_autofree char *copy = g_build_filename(folder, name, NULL);
    g_autofree char *place = g_path_get_dirname(copy);
    const char *source = pinned_file_copy(file);
    g_autofree char *bytes = NULL;
    gsize size;

    if (!g_file_test(source, G_FILE_TEST_IS_REGULAR) ||
        g_file_test(copy, G_FILE_TEST_EXISTS) ||
        !g_file_get_contents(source, &bytes, &size, NULL)) {
        return true;
    }
    (void)g_mkdir_with_parents(place,
                               0777); /* if it fails, so does the write */
    return share_copy(file, folder, name, copy) ||
           g_file_set_contents_full(copy, bytes, (gssize)size,
                                    G_FILE_SET_CONTENTS_NONE, COPY_MODE, error);
}

/* Returns true if @copy is now a link to an equal copy in a folder beside
 * @folder. So the failures of a sweep take the room for one program. */
static bool
share_copy(const char *file, const char *folder, const char *name,
           const char *copy)
{
    g_autofree char *parent = g_path_get_dirname(folder);
    g_autoptr(GDir) entries = g_dir_open(parent, 0, NULL);
    uint64_t hash = build_id_file(pinned_file_copy(file));

    for (unsigned i = 0; entries != NULL && i < NEIGHBOURS_MAX; i++) {
        const char *neighbour = g_dir_read_name(entries);
        g_autofree char *other = NULL;

        if (neighbour == NULL) {
            break;
        }
        other = g_build_filename(parent, neighbour, name, NULL);
        if (is_copy(other) && build_id_file(other) == hash &&
            link(other, copy) == 0) {
            return true;
        }
    }
    return false;
}

/* A file that may be written could be a user's own, which the next build
 * changes. */
static bool
is_copy(const char *path)
{
    GStatBuf status;

    return g_lstat(path, &status) == 0 && S_ISREG(status.st_mode) &&
           (status.st_mode & 0222) == 0 && (status.st_mode & S_IXUSR) != 0;
}

uint64_t
stored_code_hash(const Scenario *scenario, const char *folder,
                 StoredCodePart part)
{
    g_autofree char *copy = stored_code_file(scenario, part) != NULL
                                ? copy_path(scenario, folder, part)
                                : NULL;

    return copy != NULL ? build_id_file(copy) : 0;
}

uint64_t
stored_code_files_hash(const Scenario *scenario, const char *folder,
                       StoredCodePart part)
{
    g_autofree char *copy =
        is_program(part) && stored_code_file(scenario, part) != NULL
            ? copy_path(scenario, folder, part)
            : NULL;

    return copy != NULL ? stored_files_hash(group_of(scenario, part), copy) : 0;
}

uint64_t
stored_code_sum(const Scenario *scenario, StoredCodePart part, const char *path)
{
    return build_id_file(pinned_file_copy(path)) +
           (is_program(part) ? stored_files_hash(group_of(scenario, part), path)
                             : 0);
}

bool
stored_code_exists(const Scenario *scenario, StoredCodePart part,
                   const char *path)
{
    const char *missing = NULL;

    if (is_program(part)) {
        g_strfreev(stored_files_list(group_of(scenario, part), path, &missing));
    }
    return missing == NULL && g_file_test(path, G_FILE_TEST_EXISTS);
}

bool
stored_code_is_part(const char *name)
{
    return part_named(name) < STORED_CODE_PARTS ||
           strcmp(name, STORED_FILES_LIBRARIES) == 0;
}

void
stored_code_find(StoredCode *code, const Scenario *scenario, const char *folder,
                 StoredCodePart part, uint64_t hash, bool exact)
{
    const char *file = stored_code_file(scenario, part);
    g_autofree char *copy = NULL;
    g_autofree char *problem = NULL;
    bool there;

    if (file == NULL || hash == 0 ||
        stored_code_sum(scenario, part, file) == hash) {
        return;
    }
    there = stored_code_exists(scenario, part, file);
    copy = copy_path(scenario, folder, part);
    problem = g_file_test(copy, G_FILE_TEST_IS_REGULAR)
                  ? judge_copy(copy, folder,
                               stored_code_sum(scenario, part, copy) == hash)
                  : g_strdup_printf("%s: cannot load its %s %s: no such file",
                                    folder, kind_of(part), file);
    if (problem == NULL) {
        /* ZIP files and the artifacts of CI servers lose permissions. */
        if (access(copy, X_OK) != 0) {
            (void)g_chmod(copy, COPY_MODE);
        }
        if (!there || exact) {
            stored_code_choose(code, scenario, part, copy);
            code->copies[part] = g_steal_pointer(&copy);
        } else if ((is_program(part) || part >= STORED_CODE_UPGRADE) &&
                   code->unused == NULL) {
            code->unused = g_steal_pointer(&copy);
        }
    } else if (!there && code->problem == NULL) {
        code->problem = g_steal_pointer(&problem);
    }
}

char *
stored_code_original(const Scenario *scenario, StoredCodePart part)
{
    const char *file = stored_code_file(scenario, part);
    g_autofree char *place = file != NULL
                                 ? folder_above(file, depth_of(scenario, part))
                                 : g_strdup("");
    g_autofree char *name = g_path_get_basename(place);
    g_autofree char *folder = g_path_get_dirname(place);
    g_autofree char *mark = g_build_filename(folder, "run.json", NULL);
    g_autofree char *path = g_build_filename(folder, "scenario.yaml", NULL);
    Scenario *stored;
    char *original;

    if (part_named(name) == STORED_CODE_PARTS ||
        !g_file_test(mark, G_FILE_TEST_EXISTS)) {
        return NULL;
    }
    stored = scenario_load(path, NULL, 0, 0, NULL);
    if (stored == NULL) {
        return NULL;
    }
    original = g_strdup(stored_code_file(stored, part_named(name)));
    scenario_free(stored);
    return original;
}

/* Returns the folder of @path, or the one @depth levels above that. */
static char *
folder_above(const char *path, unsigned depth)
{
    g_autofree char *folder = g_path_get_dirname(path);

    return depth == 0 ? g_steal_pointer(&folder)
                      : folder_above(folder, depth - 1);
}

/* Returns why @copy cannot run here, or NULL if it can. */
static char *
judge_copy(const char *copy, const char *folder, bool intact)
{
    unsigned machine = machine_of(copy);
    unsigned own = machine_of("/proc/self/exe");

    if (machine != EM_NONE && own != EM_NONE && machine != own) {
        return g_strdup_printf("%s: found code for %s, expected %s; build it "
                               "here, and put it under this name into %s",
                               copy, machine_name(machine), machine_name(own),
                               folder);
    }
    if (!intact) {
        return g_strdup_printf("%s: found a damaged copy, expected the hash in "
                               "run.json; fetch the folder again, or put a "
                               "build of this name into %s",
                               copy, folder);
    }
    return NULL;
}

/* Returns the processor of an ELF file, or EM_NONE for others, such as
 * scripts. */
static unsigned
machine_of(const char *path)
{
    int file = open(path, O_RDONLY | O_CLOEXEC);
    Elf64_Ehdr header;
    bool elf;

    if (file < 0) {
        return EM_NONE;
    }
    elf = read(file, &header, sizeof(header)) == (ssize_t)sizeof(header) &&
          memcmp(header.e_ident, ELFMAG, SELFMAG) == 0;
    close(file);
    return elf ? header.e_machine : EM_NONE;
}

static const char *
machine_name(unsigned machine)
{
    return machine == EM_X86_64    ? "x86-64"
           : machine == EM_AARCH64 ? "64-bit Arm"
                                   : "another processor";
}

void
stored_code_choose(StoredCode *code, const Scenario *scenario,
                   StoredCodePart part, const char *path)
{
    if (code->sets == NULL) {
        code->sets = g_new0(char *, STORED_CODE_PARTS + 1);
    }
    code->sets[g_strv_length(code->sets)] =
        stored_code_set(scenario, part, path);
}

/* The value of a set is YAML, so the path is quoted. */
char *
stored_code_set(const Scenario *scenario, StoredCodePart part, const char *path)
{
    g_autofree char *whole = g_canonicalize_filename(path, NULL);
    g_autoptr(GString) quoted = g_string_new(whole);

    g_string_replace(quoted, "\\", "\\\\", 0);
    g_string_replace(quoted, "\"", "\\\"", 0);
    if (part >= STORED_CODE_UPGRADE) {
        return g_strdup_printf("faults.programs.%u=\"%s\"",
                               (unsigned)(part - STORED_CODE_UPGRADE),
                               quoted->str);
    }
    return g_strdup_printf("%s%s=\"%s\"", group_of(scenario, part)->path,
                           kind_of(part), quoted->str);
}

bool
stored_code_runs_copy(const StoredCode *code)
{
    for (StoredCodePart part = 0; part < STORED_CODE_PARTS; part++) {
        if ((is_program(part) || part >= STORED_CODE_UPGRADE) &&
            code->copies[part] != NULL) {
            return true;
        }
    }
    return false;
}

void
stored_code_warn(const StoredCode *code)
{
    for (StoredCodePart part = 0; part < STORED_CODE_PARTS; part++) {
        if (code->copies[part] != NULL) {
            fprintf(stderr,
                    "seedbed: running the stored %s %s with your rights; use "
                    "only folders that you trust\n",
                    kind_of(part), code->copies[part]);
        }
    }
}

void
stored_code_clear(StoredCode *code)
{
    for (StoredCodePart part = 0; part < STORED_CODE_PARTS; part++) {
        g_free(code->copies[part]);
    }
    g_free(code->unused);
    g_free(code->problem);
    g_strfreev(code->sets);
}
