/* SPDX-License-Identifier: Apache-2.0 */
/* The table of built-in programs, and the loader of all others. */
#include "nodes/host/programs.h"

#include <gmodule.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "nodes/broker/broker_program.h"
#include "nodes/host/line_counts.h"
#include "nodes/membership/cluster/roster_program.h"
#include "nodes/services/counter/raft_counter.h"
#include "nodes/examples/echo/echo.h"
#include "nodes/services/kv/raft_kv.h"
#include "nodes/membership/swim/swim_program.h"
#include "nodes/platform/platform.h"
#include "nodes/scripts/modules/script_program.h"

static const NodeProgram *load(const char *path, const char *advice,
                               char *error, size_t error_size);
static void tell(const char *path, const char *reason, const char *advice,
                 char *error, size_t error_size);

static const struct {
    const NodeProgram *program;
    bool wall_clock;     /* it reads Input.wall */
    const char *bugs[6]; /* BugRow.protocol of the bugs that it may have */
} builtin[] = {
    {&echo_program, false, {NULL}},
    {&raft_kv_program, false, {"raft", "kv"}},
    {&raft_counter_program, true, {"raft", "kv"}},
    {&swim_program, false, {"swim"}},
    {&roster_program, true, {"raft", "kv", "swim", "cluster", "scheduler"}},
    {&broker_program, true, {"raft", "broker"}},
    {&script_program, false, {NULL}},
    {&platform_program, true, {"raft", "kv", "platform"}},
};

static bool
is_script_file(const char *name)
{
    return g_str_has_suffix(name, ".lua") &&
           !g_file_test(name, G_FILE_TEST_IS_EXECUTABLE);
}

/* @advice says what to do if @name is an executable. */
static const NodeProgram *
find(const char *name, const char *advice, char *error, size_t error_size)
{
    if (is_script_file(name)) {
        snprintf(error, error_size,
                 "found a script, expected a program; only the key script_file "
                 "takes scripts");
        return NULL;
    }
    if (strchr(name, '/') != NULL) {
        return load(name, advice, error, error_size);
    }
    for (size_t i = 0; i < G_N_ELEMENTS(builtin); i++) {
        if (strcmp(builtin[i].program->name, name) == 0) {
            return builtin[i].program;
        }
    }
    snprintf(error, error_size,
             "found no program '%s', expected one listed by `seedbed list "
             "programs` or the path of a shared object, with a '/'",
             name);
    return NULL;
}

const NodeProgram *
programs_find(const char *name, char *error, size_t error_size)
{
    return find(name, "add --isolation process", error, error_size);
}

const NodeProgram *
programs_find_live(const char *name, char *error, size_t error_size)
{
    if (is_script_file(name) || strcmp(name, script_program.name) == 0) {
        snprintf(error, error_size,
                 "found a script, expected a program; a script runs live only "
                 "as a client, with `seedbed script`");
        return NULL;
    }
    return find(name, "only shared objects can run live", error, error_size);
}

const NodeProgram *
programs_builtin(unsigned number)
{
    return number < G_N_ELEMENTS(builtin) ? builtin[number].program : NULL;
}

bool
programs_may_read_wall_clock(const char *name)
{
    for (size_t i = 0; i < G_N_ELEMENTS(builtin); i++) {
        if (strcmp(builtin[i].program->name, name) == 0) {
            return builtin[i].wall_clock;
        }
    }
    return true;
}

bool
programs_may_run(const char *name, const char *protocol)
{
    for (size_t i = 0; i < G_N_ELEMENTS(builtin); i++) {
        if (strcmp(builtin[i].program->name, name) == 0) {
            return g_strv_contains(builtin[i].bugs, protocol);
        }
    }
    return true;
}

bool
programs_needs_cluster(const char *name)
{
    for (size_t i = 0; i < G_N_ELEMENTS(builtin); i++) {
        if (strcmp(builtin[i].program->name, name) == 0) {
            return programs_may_run(name, "raft") ||
                   programs_may_run(name, "swim");
        }
    }
    return false;
}

unsigned
programs_stop_timeout(const char *name)
{
    /* Its executor gives processes 5 s to end. */
    return strcmp(name, roster_program.name) == 0 ? 10 : 5;
}

const char *
programs_refusal(char *text, size_t size)
{
    text[size - 1] = '\0';
    g_strstrip(text);
    for (char *at = text; *at != '\0'; at++) {
        if (g_ascii_iscntrl(*at)) {
            *at = ' ';
        }
    }
    return text[0] != '\0' ? text
                           : "refused by the program, which does not say why";
}

static const NodeProgram *
load(const char *path, const char *advice, char *error, size_t error_size)
{
    GModule *module = g_module_open(path, G_MODULE_BIND_LOCAL);
    const NodeProgram *(*get)(void) = NULL;
    const NodeProgram *program;

    if (module == NULL) {
        tell(path, g_module_error(), advice, error, error_size);
        return NULL;
    }
    if (!g_module_symbol(module, "seedbed_node_program",
                         (gpointer *)(void *)&get) ||
        get == NULL || (program = get()) == NULL) {
        snprintf(error, error_size,
                 "%s: does not export seedbed_node_program()", path);
    } else if (program->abi < NODE_ABI_OLDEST || program->abi > NODE_ABI) {
        snprintf(error, error_size, "%s: built for ABI %u, this is ABI %u",
                 path, program->abi, NODE_ABI);
    } else if (program->make == NULL || program->step == NULL ||
               program->free == NULL || program->name == NULL) {
        snprintf(error, error_size,
                 "%s: its program has no name, make, step or free", path);
    } else {
        g_module_make_resident(module);
        line_counts_watch(path);
        return program;
    }
    g_module_close(module);
    return NULL;
}

/* Writes why @path cannot be loaded. An executable can only run as a
 * process. */
static void
tell(const char *path, const char *reason, const char *advice, char *error,
     size_t error_size)
{
    if (access(path, X_OK) == 0 &&
        (strstr(reason, ": cannot dynamically load") != NULL ||
         strstr(reason, ": invalid ELF header") != NULL)) {
        snprintf(error, error_size,
                 "%s is an executable, not a shared object: %s", path, advice);
    } else {
        g_autofree char *text = programs_load_error(path);

        snprintf(error, error_size, "%s", text);
    }
}

/* If the file is missing, GLib's message names another one, with .so at the
 * end. */
char *
programs_load_error(const char *path)
{
    return g_file_test(path, G_FILE_TEST_IS_REGULAR)
               ? g_strdup_printf("cannot load %s", g_module_error())
               : g_strdup_printf("cannot load %s: %s", path,
                                 g_file_test(path, G_FILE_TEST_EXISTS)
                                     ? "not a regular file"
                                     : "no such file");
}
