/* SPDX-License-Identifier: Apache-2.0 */
/* `seedbed verify`: repeats a run while everything that must not matter
 * differs: isolation, workers, contents of fresh memory, language, time zone
 * and date. Every repetition (a cell of the matrix) is a new process of this
 * program, so that its addresses differ as well. */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>

#include "sim/cmd/command.h"
#include "sim/cmd/surroundings.h"
#include "sim/run/bisect.h"
#include "sim/run/stored_code.h"
#include "sim/scenario/catalogue.h"
#include "sim/util/build_id.h"
#include "sim/util/json_read.h"
#include "sim/util/json_text.h"
#include "sim/util/pinned_file.h"
#include "sim/util/pinned_names.h"
#include "sim/util/real_clock.h"
#include "sim/util/scratch.h"

/* How often two different cells are repeated to find the difference. */
#define ATTEMPTS 3u

#define CELLS_MAX 8u

typedef struct VerifyCell {
    EngineIsolation isolation;
    unsigned workers;
    unsigned fill; /* glibc.malloc.perturb; 0: not set */
    Surroundings surroundings;
    /* The results: */
    bool ran, interrupted;
    char changed_file[RUN_FILE_SIZE]; /* since the first cell began */
    char *name;                       /* of the scenario */
    char *digest, *verdict;
    char *out; /* its run folder, or "" */
    uint64_t events;
    uint64_t wall_ns;
} VerifyCell;

static const VerifyCell matrix[] = {
    {.isolation = ENGINE_INLINE, .workers = 1},
    {.isolation = ENGINE_INLINE,
     .workers = 1,
     .fill = 165,
     .surroundings = SURROUNDINGS_TURKEY},
    {.isolation = ENGINE_INLINE,
     .workers = 2,
     .fill = 90,
     .surroundings = SURROUNDINGS_TOKYO},
    {.isolation = ENGINE_INLINE,
     .workers = 4,
     .surroundings = SURROUNDINGS_TURKEY},
    {.isolation = ENGINE_PROCESS,
     .workers = 1,
     .surroundings = SURROUNDINGS_TOKYO},
    {.isolation = ENGINE_PROCESS, .workers = 2, .fill = 165},
    {.isolation = ENGINE_PROCESS,
     .workers = 4,
     .fill = 255,
     .surroundings = SURROUNDINGS_TURKEY},
};
G_STATIC_ASSERT(G_N_ELEMENTS(matrix) <= CELLS_MAX);

typedef struct Verify {
    const CommandOptions *given;
    const char *scenario;
    RunOptions options; /* as judged; passed on as they were given */
    VerifyCell cells[CELLS_MAX];
    unsigned cell_count;
    unsigned odd;   /* the first cell that differs from cell 0; 0: none */
    bool keeps;     /* this is the run with the requested files */
    GString *words; /* describes the difference */
    BisectPlace place;
} Verify;

static int verify(Verify *verify);
static int keep_run(Verify *verify);
static bool judge_options(const CommandOptions *given);
static void choose_cells(Verify *verify);
static void watch_files(const Verify *verify);
static int run_cell(const Verify *verify, VerifyCell *cell, const char *out);
static void complain(const VerifyCell *cell, const char *complaint);
static char *own_path(void);
static GPtrArray *arguments(const Verify *verify, const VerifyCell *cell,
                            const char *out);
static void add_each(GPtrArray *words, const char *option, char **values);
static bool read_cell(VerifyCell *cell, const char *json);
static void cell_clear(VerifyCell *cell);
static bool alike(const VerifyCell *a, const VerifyCell *b);
static int find_difference(Verify *verify);
static int compare_again(Verify *verify, const char *folder, bool *different);
static void print_head(const Verify *verify);
static void print_cell(const VerifyCell *cell);
static void print_side(char name, const VerifyCell *cell);
static void print_json(const Verify *verify);

int
cmd_verify(int argc, char **argv)
{
    g_auto(CommandOptions) given = {0};
    Verify work = {.given = &given};
    g_autofree char *path = NULL;
    char *operands[1];
    int status;

    if (!command_parse(&argc, &argv, "SCENARIO",
                       "seedbed verify raft-partition "
                       "--seed 7",
                       NULL, &given, 1, 1, operands, &status)) {
        return status;
    }
    if (!judge_options(&given) || !command_run_options(&given, &work.options)) {
        return RUN_BAD_ARGUMENTS;
    }
    path = catalogue_find(operands[0]);
    if (!command_can_guide(&given, &work.options, path) ||
        !command_read_known(&given, &work.options, path)) {
        return RUN_BAD_ARGUMENTS;
    }
    work.scenario = path;
    work.words = g_string_new(NULL);
    choose_cells(&work);
    watch_files(&work);
    work.options.files_since = real_clock_date();
    status = verify(&work);
    for (unsigned i = 0; i < work.cell_count; i++) {
        cell_clear(&work.cells[i]);
    }
    g_string_free(work.words, TRUE);
    bisect_place_clear(&work.place);
    return status;
}

static int
verify(Verify *work)
{
    bool words = !work->given->json && !work->given->quiet;
    int status = 0;

    for (unsigned i = 0; i < work->cell_count && status == 0; i++) {
        status = run_cell(work, &work->cells[i], NULL);
        if (status == 0 && words) {
            if (i == 0) {
                print_head(work);
            }
            print_cell(&work->cells[i]);
        }
        if (status == 0 && work->odd == 0 &&
            !alike(&work->cells[0], &work->cells[i])) {
            work->odd = i;
        }
    }
    if (status == 0 && work->odd == 0 &&
        (work->given->traces != NULL || work->given->captures != NULL)) {
        status = keep_run(work);
    }
    if (status == 0 && work->odd != 0) {
        status = find_difference(work);
    }
    if (status == RUN_BAD_ARGUMENTS || status == RUN_INTERNAL) {
        return status;
    }
    if (work->given->json) {
        print_json(work);
    } else if (words && work->odd == 0) {
        printf("\none digest %s\n", work->cells[0].digest);
        if (work->keeps) {
            printf("run folder %s\n", work->cells[0].out);
        }
    } else if (words) {
        printf("\n");
        print_side('A', &work->cells[0]);
        print_side('B', &work->cells[work->odd]);
        printf("%s", work->words->str);
    }
    return work->odd == 0 ? 0 : 1;
}

/* For --trace and --capture: repeats the run and writes a run folder. Its
 * digest must be the same again. */
static int
keep_run(Verify *work)
{
    int status;

    work->keeps = true;
    status = run_cell(work, &work->cells[0], work->given->out);
    if (status == 0 && !alike(&work->cells[0], &work->cells[1])) {
        work->odd = 1;
        work->keeps = false;
    }
    return status;
}

static bool
judge_options(const CommandOptions *given)
{
    if (given->no_out) {
        command_complain("verify",
                         "--no-out: found it, expected nothing: verify writes "
                         "no folder without --out, --trace or --capture");
        return false;
    }
    return true;
}

/* Chooses the cells of the matrix that --isolation and --workers allow. */
static void
choose_cells(Verify *work)
{
    for (unsigned i = 0; i < G_N_ELEMENTS(matrix); i++) {
        VerifyCell cell = matrix[i];

        if (work->given->isolation != NULL &&
            cell.isolation != work->options.isolation) {
            continue;
        }
        if (work->given->workers != NULL) {
            cell.workers = work->options.workers;
        }
        work->cells[work->cell_count++] = cell;
    }
    g_assert(work->cell_count >= 2);
}

/* Each run reads the files again. If one of them changed, the next digest would
 * differ although the program is deterministic. */
static void
watch_files(const Verify *work)
{
    char **sets = work->options.sets;
    g_autofree char *self = own_path();
    Scenario *scenario = scenario_load(
        work->scenario, (const char *const *)sets,
        sets != NULL ? g_strv_length(sets) : 0, work->options.seed, NULL);

    pinned_file_use(NULL); /* the runs are not forked from this process */
    pinned_file_add(self, PINNED_WATCHED);
    pinned_file_add(build_id_node_binary(), PINNED_WATCHED);
    pinned_file_add(build_id_kernel() ?: self, PINNED_WATCHED);
    if (scenario != NULL) {
        stored_code_watch(scenario, work->options.plan);
        scenario_free(scenario);
    }
}

/* Returns 0 if the run was made, whatever its verdict, else an exit code. */
static int
run_cell(const Verify *work, VerifyCell *cell, const char *out)
{
    g_autoptr(GPtrArray) words = arguments(work, cell, out);
    g_autoptr(GError) error = NULL;
    g_auto(GStrv) variables =
        surroundings_environment(cell->surroundings, cell->fill, &error);
    g_autofree char *json = NULL;
    g_autofree char *complaint = NULL;
    g_autofree char *since =
        g_strdup_printf("%" PRIu64, work->options.files_since);
    int status = 0;

    if (variables != NULL) {
        variables = g_environ_setenv(variables, RUN_ALL_WORKERS, "1", TRUE);
        variables = g_environ_setenv(variables, RUN_FILES_SINCE, since, TRUE);
        variables = g_environ_setenv(variables, PINNED_NAMES_VARIABLE,
                                     pinned_names_start(), TRUE);
    }
    fflush(stdout);
    if (variables == NULL ||
        !g_spawn_sync(NULL, (char **)words->pdata, variables, G_SPAWN_DEFAULT,
                      NULL, NULL, &json, &complaint, &status, &error)) {
        command_complain("verify", "%s", error->message);
        return RUN_INTERNAL;
    }
    if (!pinned_file_check(&error)) {
        command_complain("verify", "%s", error->message);
        return RUN_BAD_ARGUMENTS;
    }
    status = WIFEXITED(status) ? WEXITSTATUS(status) : RUN_INTERNAL;
    if (status != RUN_PASS && status != RUN_VIOLATED && status != RUN_UNKNOWN) {
        complain(cell, g_strchomp(complaint));
        return status == RUN_BAD_ARGUMENTS ? status : RUN_INTERNAL;
    }
    if (!read_cell(cell, json)) {
        command_complain("verify",
                         "`seedbed run --json` printed no JSON object");
        return RUN_INTERNAL;
    }
    if (cell->interrupted) {
        command_complain("verify", "a run was interrupted");
        return RUN_INTERNAL;
    }
    return 0;
}

/* Prints the error line of `seedbed run` as an error of this verb. */
static void
complain(const VerifyCell *cell, const char *complaint)
{
    const char *own = "seedbed run: ";

    if (g_str_has_prefix(complaint, own)) {
        command_complain("verify", "%s", complaint + strlen(own));
    } else {
        command_complain(
            "verify",
            "the run with --isolation %s --workers %u "
            "died%s%s",
            cell->isolation == ENGINE_PROCESS ? "process" : "inline",
            cell->workers, complaint[0] != '\0' ? ": " : "", complaint);
    }
}

/* Returns the path behind /proc/self/exe, which would be another one in the
 * child. */
static char *
own_path(void)
{
    char *path = g_file_read_link("/proc/self/exe", NULL);

    return path != NULL ? path : g_strdup("seedbed");
}

static GPtrArray *
arguments(const Verify *work, const VerifyCell *cell, const char *out)
{
    const CommandOptions *given = work->given;
    const char *const options[][2] = {{"--seed", given->seed},
                                      {"--plan", given->plan},
                                      {"--explore-order", given->explore}};
    GPtrArray *words = g_ptr_array_new_with_free_func(g_free);

    g_ptr_array_add(words, own_path());
    g_ptr_array_add(words, g_strdup("run"));
    g_ptr_array_add(words, g_strdup("--json"));
    if (work->keeps) {
        add_each(words, "--trace", given->traces);
        add_each(words, "--capture", given->captures);
    } else {
        g_ptr_array_add(words,
                        g_strdup(out != NULL ? "--trace=binary" : "--no-out"));
    }
    if (out != NULL) {
        g_ptr_array_add(words, g_strdup_printf("--out=%s", out));
    }
    g_ptr_array_add(words, g_strdup(cell->isolation == ENGINE_PROCESS
                                        ? "--isolation=process"
                                        : "--isolation=inline"));
    g_ptr_array_add(words, g_strdup_printf("--workers=%u", cell->workers));
    for (unsigned i = 0; i < G_N_ELEMENTS(options); i++) {
        if (options[i][1] != NULL) {
            g_ptr_array_add(
                words, g_strdup_printf("%s=%s", options[i][0], options[i][1]));
        }
    }
    add_each(words, "--set", given->sets);
    add_each(words, "--bug", given->bugs);
    if (work->scenario[0] == '-') {
        g_ptr_array_add(words, g_strdup("--"));
    }
    g_ptr_array_add(words, g_strdup(work->scenario));
    g_ptr_array_add(words, NULL);
    return words;
}

static void
add_each(GPtrArray *words, const char *option, char **values)
{
    for (unsigned i = 0; values != NULL && values[i] != NULL; i++) {
        g_ptr_array_add(words, g_strdup_printf("%s=%s", option, values[i]));
    }
}

static bool
read_cell(VerifyCell *cell, const char *json)
{
    g_autoptr(JsonNode) object = json_read_parse(json);

    if (object == NULL || !JSON_NODE_HOLDS_OBJECT(object)) {
        return false;
    }
    cell_clear(cell);
    cell->name = g_strdup(json_read_text(object, "scenario"));
    cell->digest = g_strdup(json_read_text(object, "digest"));
    cell->verdict = g_strdup(json_read_text(object, "verdict"));
    cell->out = g_strdup(json_read_text(object, "out"));
    cell->events = (uint64_t)json_read_number(object, "events");
    cell->wall_ns = (uint64_t)json_read_number(object, "wall_ns");
    g_strlcpy(cell->changed_file, json_read_text(object, "changed_file"),
              sizeof(cell->changed_file));
    cell->interrupted = json_read_member(object, "interrupted") != NULL;
    cell->ran = true;
    return cell->digest[0] != '\0';
}

static void
cell_clear(VerifyCell *cell)
{
    g_clear_pointer(&cell->name, g_free);
    g_clear_pointer(&cell->digest, g_free);
    g_clear_pointer(&cell->verdict, g_free);
    g_clear_pointer(&cell->out, g_free);
}

static bool
alike(const VerifyCell *a, const VerifyCell *b)
{
    return strcmp(a->digest, b->digest) == 0 &&
           strcmp(a->verdict, b->verdict) == 0 && a->events == b->events;
}

/* Repeats both runs with traces until they differ again. */
static int
find_difference(Verify *work)
{
    char *scratch = NULL;
    g_autoptr(GError) error = NULL;
    bool different = false;
    int status = 0;

    for (unsigned i = 0; i <= work->odd; i++) {
        if (work->cells[i].changed_file[0] != '\0') {
            g_string_printf(work->words, RUN_FILE_CHANGED "\n",
                            work->cells[i].changed_file);
            return 0;
        }
    }
    if (work->given->out == NULL) {
        scratch = scratch_new(&error);
        if (scratch == NULL) {
            command_complain("verify", "%s", error->message);
            return RUN_INTERNAL;
        }
    }
    for (unsigned i = 0; i < ATTEMPTS && !different && status == 0; i++) {
        status = compare_again(
            work, scratch != NULL ? scratch : work->given->out, &different);
    }
    if (status == 0 && !different) {
        g_string_append_printf(work->words,
                               "the digests differed, but were the same when "
                               "both runs were repeated %u times\n",
                               ATTEMPTS);
    }
    scratch_free(scratch);
    return status;
}

static int
compare_again(Verify *work, const char *folder, bool *different)
{
    VerifyCell cells[2] = {work->cells[0], work->cells[work->odd]};
    RunFolder *sides[2] = {NULL, NULL};
    g_autoptr(GError) error = NULL;
    int status = 0;

    for (unsigned i = 0; i < 2 && status == 0; i++) {
        g_autofree char *out =
            g_build_filename(folder, i == 0 ? "a" : "b", NULL);

        cells[i].name = cells[i].digest = NULL;
        cells[i].verdict = cells[i].out = NULL;
        status = run_cell(work, &cells[i], out);
        if (status == 0) {
            sides[i] = run_folder_load(out, NULL, &error);
        }
        cell_clear(&cells[i]);
        if (status == 0 && sides[i] == NULL) {
            status = RUN_INTERNAL;
        }
    }
    if (status == 0) {
        g_string_assign(work->words, "");
        switch (bisect_folders(sides[0], sides[1], work->words, &work->place,
                               &error)) {
        case BISECT_FAILED:
            status = RUN_INTERNAL;
            break;
        case BISECT_DIFFERENT:
            *different = true;
            break;
        case BISECT_SAME:
            break;
        }
    }
    if (error != NULL) {
        command_complain("verify", "%s", error->message);
    }
    run_folder_free(sides[0]);
    run_folder_free(sides[1]);
    return status;
}

static void
print_head(const Verify *work)
{
    printf("%s, seed %" PRIu64 "\n\n"
           "  isolation  workers  malloc fill  environment  digest             "
           "               verdict      events  seconds\n",
           work->cells[0].name, work->options.seed);
}

static void
print_cell(const VerifyCell *cell)
{
    g_autofree char *fill =
        cell->fill != 0 ? g_strdup_printf("%u", cell->fill) : g_strdup("-");

    printf("  %-9s  %7u  %11s  %-11s  %-32s  %-8s %10" PRIu64 " %8.3f\n",
           cell->isolation == ENGINE_PROCESS ? "process" : "inline",
           cell->workers, fill, surroundings_name(cell->surroundings),
           cell->digest, cell->verdict, cell->events,
           (double)cell->wall_ns / 1e9);
    fflush(stdout);
}

/* Prints how @cell was run, as in its row of the table. */
static void
print_side(char name, const VerifyCell *cell)
{
    printf("%c: %s, %u worker%s, ", name,
           cell->isolation == ENGINE_PROCESS ? "process" : "inline",
           cell->workers, cell->workers == 1 ? "" : "s");
    if (cell->fill != 0) {
        printf("malloc fill %u, ", cell->fill);
    }
    printf("environment %s%s\n", surroundings_name(cell->surroundings),
           surroundings_remark(cell->surroundings));
}

static void
print_json(const Verify *work)
{
    JsonBuilder *json = json_builder_new();
    g_autofree char *seed = g_strdup_printf("%" PRIu64, work->options.seed);

    json_builder_begin_object(json);
    MEMBER("scenario", string, work->cells[0].name);
    MEMBER("seed", string, seed);
    MEMBER("same", boolean, work->odd == 0);
    MEMBER("digest", string, work->cells[0].digest);
    MEMBER("out", string, work->keeps ? work->cells[0].out : "");
    json_text_array(json, "cells");
    for (unsigned i = 0; i < work->cell_count; i++) {
        const VerifyCell *cell = &work->cells[i];

        json_builder_begin_object(json);
        MEMBER("isolation", string,
               cell->isolation == ENGINE_PROCESS ? "process" : "inline");
        MEMBER("workers", int, cell->workers);
        MEMBER("malloc_fill", int, cell->fill);
        MEMBER("environment", string, surroundings_name(cell->surroundings));
        MEMBER("digest", string, cell->digest);
        MEMBER("verdict", string, cell->verdict);
        MEMBER("events", int, (gint64)cell->events);
        MEMBER("wall_ns", int, (gint64)cell->wall_ns);
        json_builder_end_object(json);
    }
    json_builder_end_array(json);
    json_builder_set_member_name(json, "first_difference");
    if (work->odd == 0) {
        json_builder_add_null_value(json);
    } else {
        json_builder_begin_object(json);
        MEMBER("a", int, 0); /* which cells */
        MEMBER("b", int, work->odd);
        MEMBER("event", int, (gint64)work->place.event);
        MEMBER("at_ns", int, (gint64)work->place.at);
        MEMBER("node", int, work->place.node);
        MEMBER("words", string, work->words->str);
        json_builder_end_object(json);
    }
    json_builder_end_object(json);
    json_text_print(json);
}
