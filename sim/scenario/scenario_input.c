/* SPDX-License-Identifier: Apache-2.0 */
/* Finds and reads the file of an input, and refuses one that is not text. */
#include "sim/scenario/scenario_input.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "nodes/hash.h"
#include "nodes/scheduler/jobs/job_trace.h"
#include "nodes/text_start.h"

#define FILE_SIZE_MAX (256 << 20)

typedef struct InputFile {
    char *text;
    size_t size;
    uint64_t hash;
} InputFile;

/* Returns why @file is not text, or NULL if it is. */
static const char *
judge_text(const InputFile *file)
{
    static const char *const packed[] = {"\x1f\x8b", "\x28\xb5\x2f\xfd",
                                         "\3757zXZ", "BZh9", "PK\3\4"};

    for (unsigned i = 0; i < G_N_ELEMENTS(packed); i++) {
        if (g_str_has_prefix(file->text, packed[i])) {
            return "found a compressed file, expected text; unpack it first";
        }
    }
    if (text_start_is_utf16(file->text, file->size)) {
        return TEXT_START_UTF16;
    }
    return strlen(file->text) != file->size ? "found a NUL byte, expected text"
                                            : NULL;
}

/* Returns why @path cannot be used, or NULL if @file has its text. */
static const char *
read_file(const char *path, InputFile *file)
{
    g_autoptr(GError) error = NULL;
    struct stat status;
    const char *wrong;
    size_t mark;

    if (stat(path, &status) != 0 || access(path, R_OK) != 0) {
        return g_strerror(errno);
    }
    if (!S_ISREG(status.st_mode)) {
        return "found a folder, a pipe or a device, expected a file";
    }
    if (status.st_size > FILE_SIZE_MAX) {
        return "found more than 256 MiB, expected a smaller file";
    }
    if (!g_file_get_contents(path, &file->text, &file->size, &error)) {
        if (g_error_matches(error, G_FILE_ERROR, G_FILE_ERROR_NOMEM)) {
            errno = ENOMEM;
            g_error("out of memory");
        }
        return "cannot be read";
    }
    wrong = judge_text(file);
    if (wrong != NULL) {
        g_free(file->text);
        return wrong;
    }
    while ((mark = text_start_mark(file->text, file->size)) > 0) {
        file->size -= mark;
        memmove(file->text, file->text + mark, file->size + 1);
    }
    file->hash = hash_bytes(file->text, file->size, 0);
    return NULL;
}

const char *
scenario_input_load(ScenarioInput *input)
{
    static GHashTable *files; /* InputFile, by path */
    g_autofree char *name = g_path_get_basename(input->source);
    InputFile *file;

    if (files == NULL) {
        files = g_hash_table_new(g_str_hash, g_str_equal);
    }
    file = g_hash_table_lookup(files, input->source);
    if (file == NULL) {
        InputFile fresh = {0};
        const char *wrong = read_file(input->source, &fresh);

        if (wrong != NULL) {
            return wrong;
        }
        file = g_memdup2(&fresh, sizeof(fresh));
        g_hash_table_insert(files, g_strdup(input->source), file);
    }
    input->text = file->text;
    input->hash = file->hash;
    return scenario_input_is_copy(name) &&
                   g_ascii_strtoull(strchr(name, '-') + 1, NULL, 16) !=
                       file->hash
               ? "this copy was edited after its run; to use it, rename it"
               : NULL;
}

static bool
take_file(ScenarioReader *reader, const Scenario *scenario,
          const YamlNode *node, ScenarioInput *input)
{
    g_autofree char *folder = g_path_get_dirname(scenario->path);
    g_autofree char *what = NULL;
    const char *wrong;

    /* A sweep has to know its files before it draws anything. */
    if (node->kind != YAML_KIND_SCALAR || input->file[0] == '\0') {
        return scenario_read_fail(reader, node, "input_file", "one path");
    }
    input->source = node->line == 0 || g_path_is_absolute(input->file) ||
                            strcmp(folder, ".") == 0
                        ? g_strdup(input->file)
                        : g_build_filename(folder, input->file, NULL);
    input->first_line = 1;
    wrong = scenario_input_load(input);
    if (wrong == NULL) {
        return true;
    }
    what = g_strdup_printf("%s: %s", input->source, wrong);
    return scenario_read_refuse(reader, node, false, "input_file", what);
}

bool
scenario_input_read(ScenarioReader *reader, const Scenario *scenario,
                    const YamlNode *group, ScenarioInput *input)
{
    const YamlNode *written = scenario_read_find(group, "input");
    const YamlNode *file = scenario_read_find(group, "input_file");
    g_autofree char *place = NULL;

    if (input->written != NULL && input->file != NULL) {
        if ((written->line == 0) == (file->line == 0)) {
            return scenario_read_refuse(
                reader, file, true, "input_file",
                "found it beside input, expected one or the other");
        }
        /* The key of --set replaces that of the scenario. */
        g_clear_pointer(file->line == 0 ? &input->written : &input->file,
                        g_free);
    }
    if (input->file != NULL) {
        place = yaml_tree_place(file, false);
        input->place =
            g_strconcat(place, reader->path->str, "input_file: ", NULL);
        return take_file(reader, scenario, file, input);
    }
    if (input->written != NULL) {
        place = yaml_tree_place(written, false);
        input->place = g_strconcat(place, reader->path->str, "input: ", NULL);
        input->text = input->written;
        if (written->literal && written->line != 0) {
            input->source = g_strdup(written->source);
            input->first_line = written->line + 1;
        }
    }
    return true;
}

static void
size_machine(const Scenario *scenario, ScenarioGroup *group)
{
    static const char mark[] = "=MaxProcs or ";
    uint64_t cpus = 0;
    char *at;

    while (group->config != NULL &&
           (at = strstr(group->config, mark)) != NULL) {
        g_autofree char *before = group->config;
        const char *rest = at + strlen(mark);

        for (unsigned i = 0; cpus == 0 && i < scenario->client_group_count;
             i++) {
            cpus = job_trace_cpus(scenario->clients[i].input.text ?: "");
        }
        *at = '\0';
        group->config =
            cpus > 0 ? g_strdup_printf("%s=%" G_GUINT64_FORMAT "%s", before,
                                       cpus, rest + strcspn(rest, "\n"))
                     : g_strconcat(before, "=", rest, NULL);
    }
}

void
scenario_input_size_machine(Scenario *scenario)
{
    for (unsigned i = 0; i < scenario->group_count; i++) {
        size_machine(scenario, &scenario->groups[i]);
    }
}

void
scenario_input_clear(ScenarioInput *input)
{
    g_free(input->written);
    g_free(input->file);
    g_free(input->place);
    g_free(input->source);
}

char *
scenario_input_place(const ScenarioInput *input, unsigned line)
{
    if (line == 0) {
        return input->file != NULL ? g_strconcat(input->source, ": ", NULL)
                                   : g_strdup(input->place);
    }
    return input->source != NULL
               ? g_strdup_printf("%s:%u: ", input->source,
                                 input->first_line + line - 1)
               : g_strdup_printf("%sline %u: ", input->place, line);
}

char *
scenario_input_copy_name(const ScenarioInput *input)
{
    return g_strdup_printf("input-%016" PRIx64 ".txt", input->hash);
}

bool
scenario_input_is_copy(const char *name)
{
    bool script = g_str_has_prefix(name, "script-");
    const char *hash =
        script || g_str_has_prefix(name, "input-") ? strchr(name, '-') + 1 : "";

    return strspn(hash, "0123456789abcdef") == 16 &&
           strcmp(hash + 16, script ? ".lua" : ".txt") == 0;
}

const char *
scenario_input_text(const Scenario *scenario, NodeId id)
{
    const ClientGroup *clients = scenario_client_group(scenario, id);

    if (clients == NULL) {
        return scenario_node_group(scenario, id)->script.text;
    }
    return clients->script.text != NULL ? clients->script.text
                                        : clients->input.text;
}
