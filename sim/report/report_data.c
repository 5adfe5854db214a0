/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the files of a run folder. Only those that every run writes are
 * required. */
#include "sim/report/report_data.h"

#include <string.h>

#include "sim/report/report.h"
#include "sim/report/report_tests.h"
#include "sim/scenario/scenario_secrets.h"
#include "sim/metrics/metrics.h"
#include "sim/trace/story.h"
#include "sim/util/compare.h"
#include "sim/util/json_text.h"

#define DATA_ERROR (g_quark_from_static_string("seedbed-report-data"))

/* The part of a complete trace that is read if there is no last_events.txt. */
#define TAIL_BYTES ((size_t)96 * 1024)

#define ROLES_COLUMNS  "node,role,term,start_ns,end_ns"
#define FAULTS_COLUMNS "line,kind,start_ns,end_ns,whom"

static bool read_run(ReportData *data, const char *folder, GError **error);
static bool are_whole(const char *folder, GError **error);
static void read_onset(ReportData *data);
static char *read_title(const ReportData *data);
static bool read_rows(ReportData *data, const char *folder, const char *name,
                      const char *columns,
                      bool (*row)(ReportData *data, char **fields),
                      GError **error);
static bool role_row(ReportData *data, char **fields);
static bool fault_row(ReportData *data, char **fields);
static void add_hits(ReportData *data, const ReportFault *fault);
static void name_rests(ReportData *data);
static void read_members(ReportData *data, const char *folder);
static void read_clocks(ReportData *data, const char *folder);
static bool number(const char *text, uint64_t high, uint64_t *value);
static char *read_text(const char *folder, const char *name, bool tail);
static bool has_file(const char *folder, const char *name);
static void find_pictures(ReportData *data, const char *folder);
static void clear_fault(gpointer fault);

ReportData *
report_data_load(const char *folder, GError **error)
{
    g_autoptr(ReportData) data = g_new0(ReportData, 1);

    data->roles = g_array_new(FALSE, FALSE, sizeof(ReportRole));
    data->hits = g_array_new(FALSE, FALSE, sizeof(ReportHit));
    data->faults = g_array_new(FALSE, FALSE, sizeof(ReportFault));
    g_array_set_clear_func(data->faults, clear_fault);
    data->clocks = g_array_new(FALSE, FALSE, sizeof(ReportClock));
    data->tests = report_tests_load(folder);
    data->pictures = g_ptr_array_new_with_free_func(g_free);
    if (!g_file_test(folder, G_FILE_TEST_IS_DIR)) {
        g_set_error(error, DATA_ERROR, 0,
                    "%s: found no folder, expected a run folder", folder);
        return NULL;
    }
    /* Folders of older builds have only the second file. */
    data->has_commands = has_file(folder, REPORT_MESSAGES_FILE) ||
                         has_file(folder, "host_files.txt");
    if (!read_run(data, folder, error) ||
        !read_rows(data, folder, "roles.csv", ROLES_COLUMNS, role_row, error) ||
        !read_rows(data, folder, "faults.csv", FAULTS_COLUMNS, fault_row,
                   error) ||
        !are_whole(folder, error)) {
        return NULL;
    }
    data->charts =
        charts_load(folder, json_read_count(data->run, "chart_rows"), error);
    if (data->charts == NULL) {
        return NULL;
    }
    read_clocks(data, folder);
    read_members(data, folder);
    data->scenario = read_text(folder, "scenario.yaml", false);
    if (data->has_commands) {
        scenario_secrets_mask_run(folder);
    }
    data->plan = read_text(folder, "plan.yaml", false);
    data->story = read_text(folder, "story.txt", false);
    name_rests(data);
    data->crash = read_text(folder, "crash.txt", false);
    data->title = read_title(data);
    data->events = read_text(folder, "last_events.txt", false);
    if (data->events == NULL) {
        data->events = read_text(folder, "trace.txt", true);
    }
    find_pictures(data, folder);
    return g_steal_pointer(&data);
}

static bool
read_run(ReportData *data, const char *folder, GError **error)
{
    static const char *const texts[] = {"scenario", "seed",  "verdict",
                                        "digest",   "build", "replay"};
    g_autofree char *path = g_build_filename(folder, "run.json", NULL);

    if (!g_file_test(path, G_FILE_TEST_IS_REGULAR)) {
        g_set_error(error, DATA_ERROR, 0,
                    "%s: found no run.json in it, expected a run folder",
                    folder);
        return false;
    }
    data->run = json_text_load(path, error);
    if (data->run == NULL) {
        return false;
    }
    for (unsigned i = 0; i < G_N_ELEMENTS(texts); i++) {
        if (json_read_text_or(data->run, texts[i], NULL) == NULL) {
            g_set_error(error, DATA_ERROR, 0,
                        "%s: found no valid key \"%s\", expected the JSON "
                        "object of a run",
                        path, texts[i]);
            return false;
        }
    }
    data->end = json_read_count(data->run, "virtual_ns");
    read_onset(data);
    return true;
}

/* Returns false if a table ends within a line. A table may be missing. */
static bool
are_whole(const char *folder, GError **error)
{
    static const char *const names[] = {"roles.csv", "faults.csv",
                                        "metrics.csv", "operations.csv",
                                        "clocks.csv"};

    for (unsigned i = 0; i < G_N_ELEMENTS(names); i++) {
        g_autofree char *path = g_build_filename(folder, names[i], NULL);
        g_autoptr(GMappedFile) file = g_mapped_file_new(path, FALSE, NULL);
        size_t size = file != NULL ? g_mapped_file_get_length(file) : 0;

        if (file != NULL &&
            (size == 0 || g_mapped_file_get_contents(file)[size - 1] != '\n')) {
            g_set_error(error, DATA_ERROR, 0,
                        "%s: found %s, expected a whole file", path,
                        size == 0 ? "nothing" : "half a line at the end");
            return false;
        }
    }
    return true;
}

static void
read_onset(ReportData *data)
{
    JsonNode *first =
        json_read_item(json_read_member(data->run, "violations"), 0);

    data->onset = json_read_text(first, "onset");
    data->since = json_read_count(first, "since_ns");
}

/* Reads the title from scenario.yaml. scenario_text() writes it as `title:
 * "..."` with JSON's escapes. */
static char *
read_title(const ReportData *data)
{
    const char *at = data->scenario;
    const char *end;

    while (at != NULL && !g_str_has_prefix(at, "title: \"")) {
        at = strchr(at, '\n');
        at += at != NULL;
    }
    if (at != NULL && (end = strstr(at, "\"\n")) != NULL && end > at + 8) {
        g_autofree char *quoted = g_strndup(at + 8, (gsize)(end - at - 8));

        return g_strcompress(quoted);
    }
    return g_strdup(json_read_text(data->run, "scenario"));
}

static bool
read_rows(ReportData *data, const char *folder, const char *name,
          const char *columns, bool (*row)(ReportData *data, char **fields),
          GError **error)
{
    g_autofree char *path = g_build_filename(folder, name, NULL);
    g_autofree char *text = NULL;
    g_auto(GStrv) lines = NULL;
    gsize size;

    if (!g_file_get_contents(path, &text, &size, NULL)) {
        g_set_error(error, DATA_ERROR, 0,
                    "%s: found no %s in it, expected a run folder", folder,
                    name);
        return false;
    }
    if (strlen(text) != size) {
        g_set_error(error, DATA_ERROR, 0, "%s: found a NUL byte, expected text",
                    path);
        return false;
    }
    lines = g_strsplit(text, "\n", -1);
    if (lines[0] == NULL || !g_str_has_prefix(lines[0], columns)) {
        g_set_error(error, DATA_ERROR, 0,
                    "%s: found other columns, expected %s", path, columns);
        return false;
    }
    for (unsigned i = 1; lines[i] != NULL && lines[i][0] != '\0'; i++) {
        g_auto(GStrv) fields = g_strsplit(lines[i], ",", -1);

        /* Later columns are not needed here. */
        if (g_strv_length(fields) < 5 || !row(data, fields)) {
            g_set_error(error, DATA_ERROR, 0,
                        "%s:%u: found '%.60s', expected %s", path, i + 1,
                        lines[i], columns);
            return false;
        }
    }
    return true;
}

static bool
role_row(ReportData *data, char **fields)
{
    ReportRole role = {0};
    uint64_t node, kind;

    if (!number(fields[0], NODE_ID_SIMULATED_MAX, &node) || node == 0 ||
        !number(fields[1], REPORT_ROLE_COUNT - 1, &kind) ||
        !number(fields[2], UINT64_MAX, &role.term) ||
        !number(fields[3], SIM_NEVER, &role.start) ||
        !number(fields[4], SIM_NEVER, &role.end) || role.end < role.start) {
        return false;
    }
    role.node = (NodeId)node;
    role.role = (unsigned)kind;
    data->has_roles |= kind != REPORT_ROLE_DOWN && kind != REPORT_ROLE_UP;
    data->node_count = MAX(data->node_count, role.node);
    g_array_append_val(data->roles, role);
    return true;
}

static bool
fault_row(ReportData *data, char **fields)
{
    ReportFault fault = {0};

    if (!number(fields[0], UINT64_MAX, &fault.line) ||
        !number(fields[2], SIM_NEVER, &fault.start) ||
        !number(fields[3], SIM_NEVER, &fault.end) || fault.end < fault.start) {
        return false;
    }
    fault.kind = g_strdup(fields[1]);
    fault.whom = g_strdup(fields[4]);
    g_array_append_val(data->faults, fault);
    if (strcmp(fault.kind, "pause") == 0 || strcmp(fault.kind, "stall") == 0 ||
        (data->has_commands && strcmp(fault.kind, "partition") == 0)) {
        add_hits(data, &fault);
    }
    return true;
}

/* Only the first side of a partition counts. A hit ends if its node goes
 * down. */
static void
add_hits(ReportData *data, const ReportFault *fault)
{
    g_auto(GStrv) words = g_strsplit_set(fault->whom, " :", -1);

    for (char **word = words; *word != NULL && **word != '|'; word++) {
        ReportHit hit = {.paused = strcmp(fault->kind, "partition") != 0,
                         .start = fault->start,
                         .end = fault->end};
        uint64_t node;

        if (**word != 'n' || !number(*word + 1, data->node_count, &node)) {
            continue;
        }
        hit.node = (NodeId)node;
        for (unsigned i = 0; i < data->roles->len; i++) {
            const ReportRole *role = &g_array_index(data->roles, ReportRole, i);

            if (role->node == node && role->role == REPORT_ROLE_DOWN &&
                role->start > 0 && role->end > hit.start) {
                hit.end = MIN(hit.end, role->start);
            }
        }
        g_array_append_vals(data->hits, &hit, node > 0 && hit.end > hit.start);
    }
}

/* A Linux program that has not started, or has ended well, has not failed. */
static void
name_rests(ReportData *data)
{
    for (unsigned i = 0; data->has_commands && i < data->roles->len; i++) {
        ReportRole *role = &g_array_index(data->roles, ReportRole, i);
        unsigned ms = (unsigned)((role->start + SIM_MS / 2) / SIM_MS);
        g_autofree char *ended =
            g_strdup_printf(" %u.%03u s  node %u\\b\\S*( \\S+:)? its command "
                            "ended with status 0",
                            ms / 1000, ms % 1000, role->node);

        role->rest = role->role != REPORT_ROLE_DOWN ? NULL
                     : role->start == 0             ? "waiting"
                     : role->end >= data->end &&
                             g_regex_match_simple(ended, data->story ?: "",
                                                  G_REGEX_RAW, 0)
                         ? "done"
                         : NULL;
    }
}

/* Folders of older builds don't have this file. */
static void
read_clocks(ReportData *data, const char *folder)
{
    g_autofree char *text = read_text(folder, "clocks.csv", false);
    g_auto(GStrv) lines = g_strsplit(text != NULL ? text : "", "\n", -1);

    for (unsigned i = 1; i < g_strv_length(lines); i++) {
        g_auto(GStrv) fields = g_strsplit(lines[i], ",", -1);
        ReportClock clock = {0};
        uint64_t node;

        if (g_strv_length(fields) == 4 &&
            number(fields[0], data->node_count, &node) &&
            number(fields[1], SIM_NEVER, &clock.at) &&
            g_ascii_string_to_signed(fields[2], 10, INT64_MIN + 1, INT64_MAX,
                                     &clock.ahead_ns, NULL) &&
            g_ascii_string_to_signed(fields[3], 10, INT64_MIN + 1, INT64_MAX,
                                     &clock.drift_ppb, NULL)) {
            clock.node = (NodeId)node;
            g_array_append_val(data->clocks, clock);
        }
    }
}

static bool
number(const char *text, uint64_t high, uint64_t *value)
{
    return g_ascii_string_to_unsigned(text, 10, 0, high, value, NULL);
}

/* Returns the text of a file, or only its last lines if @tail. Returns NULL if
 * there is no such file. */
static char *
read_text(const char *folder, const char *name, bool tail)
{
    g_autofree char *path = g_build_filename(folder, name, NULL);
    char *text;
    gsize size;
    char *from;

    if (!tail) {
        return g_file_get_contents(path, &text, NULL, NULL) ? text : NULL;
    }

    g_autoptr(GMappedFile) file = g_mapped_file_new(path, FALSE, NULL);

    if (file == NULL || g_mapped_file_get_length(file) == 0) {
        return NULL;
    }
    text = g_mapped_file_get_contents(file);
    size = g_mapped_file_get_length(file);
    if (size <= TAIL_BYTES) {
        return g_strndup(text, size);
    }
    from = memchr(text + size - TAIL_BYTES, '\n', TAIL_BYTES);
    return from != NULL ? g_strndup(from + 1, (gsize)(text + size - from - 1))
                        : NULL;
}

static bool
has_file(const char *folder, const char *name)
{
    g_autofree char *path = g_build_filename(folder, name, NULL);

    return g_file_test(path, G_FILE_TEST_IS_REGULAR);
}

/* Pictures of checks come first, then the series in the order in which they
 * explain each other. */
static void
find_pictures(ReportData *data, const char *folder)
{
    static const char *const series[] = {"latency.svg", "rate.svg",
                                         "roles.svg"};
    g_autoptr(GDir) dir = g_dir_open(folder, 0, NULL);
    const char *name;

    while (dir != NULL && (name = g_dir_read_name(dir)) != NULL) {
        /* The page draws charts itself. */
        bool known = g_str_has_prefix(name, CHARTS_PICTURE);

        for (unsigned i = 0; i < G_N_ELEMENTS(series); i++) {
            known = known || strcmp(name, series[i]) == 0;
        }
        if (!known && g_str_has_suffix(name, ".svg")) {
            g_ptr_array_add(data->pictures, g_strdup(name));
        }
    }
    g_ptr_array_sort(data->pictures, compare_texts);
    /* For Linux programs, the timeline says more than roles.svg. */
    for (unsigned i = 0; i + data->has_commands < G_N_ELEMENTS(series); i++) {
        if (has_file(folder, series[i])) {
            g_ptr_array_add(data->pictures, g_strdup(series[i]));
        }
    }
}

const char *
report_role_name(unsigned role)
{
    static const char *const names[REPORT_ROLE_COUNT] = {
        "follower", "pre-candidate", "candidate", "leader", "down",
        "up",       "not a member"};

    return names[MIN(role, REPORT_ROLE_COUNT - 1)];
}

const ReportRole *
report_role_at(const ReportData *data, NodeId node, SimTime at)
{
    const ReportRole *found = NULL;

    for (unsigned i = 0; i < data->roles->len; i++) {
        const ReportRole *role = &g_array_index(data->roles, ReportRole, i);

        if (role->node == node && role->start <= at) {
            found = role;
        }
    }
    return found;
}

ChartRun
report_json_times(JsonNode *run)
{
    ChartRun times = {json_read_count(run, "virtual_ns"), SIM_NEVER, SIM_NEVER};
    JsonNode *first = json_read_item(json_read_member(run, "violations"), 0);

    if (first != NULL) {
        times.failed = json_read_count(first, "at_ns");
        times.began = json_read_member(first, "since_ns") != NULL
                          ? json_read_count(first, "since_ns")
                          : times.failed;
    }
    return times;
}

void
report_data_free(ReportData *data)
{
    if (data == NULL) {
        return;
    }
    g_clear_pointer(&data->run, json_node_unref);
    g_free(data->title);
    charts_free(data->charts);
    for (NodeId host = 0; host <= NODE_ID_SIMULATED_MAX; host++) {
        g_free(data->members[host]);
        g_free(data->names[host]);
    }
    g_array_unref(data->roles);
    g_array_unref(data->hits);
    g_array_unref(data->faults);
    g_array_unref(data->clocks);
    g_ptr_array_unref(data->tests);
    g_free(data->scenario);
    g_free(data->plan);
    g_free(data->story);
    g_free(data->crash);
    g_free(data->events);
    g_ptr_array_unref(data->pictures);
    g_free(data);
}

static void
clear_fault(gpointer fault)
{
    g_free(((ReportFault *)fault)->kind);
    g_free(((ReportFault *)fault)->whom);
}

bool
report_data_has_operations(const ReportData *data)
{
    JsonNode *metrics = json_read_member(data->run, "metrics");

    return json_read_count(metrics, METRIC(operations_ok)) +
               json_read_count(metrics, METRIC(operations_fail)) +
               json_read_count(metrics, METRIC(operations_info)) +
               json_read_count(metrics, METRIC(operations_open)) >
           0;
}

static void
read_members(ReportData *data, const char *folder)
{
    g_autofree char *text = read_text(folder, "groups.csv", false);
    g_auto(GStrv) lines = g_strsplit(text != NULL ? text : "", "\n", -1);

    for (char **line = lines; *line != NULL; line++) {
        g_auto(GStrv) fields =
            g_strsplit(g_strdelimit(*line, "\t", ' '), ",", -1);
        uint64_t host;

        if (g_strv_length(fields) == 3 &&
            number(fields[0], NODE_ID_SIMULATED_MAX, &host) && host > 0 &&
            data->members[host] == NULL) {
            bool alone = strcmp(fields[2], "1") == 0 &&
                         !g_str_has_suffix(line[1] ?: "", ",2");

            data->members[host] =
                g_strdup_printf("%.24s:%.4s", fields[1], fields[2]);
            data->names[host] =
                alone ? g_strdup(fields[1])
                      : g_strjoin(":", fields[1], fields[2], NULL);
        }
    }
    data->names[0] = g_strdup("");
    for (NodeId host = 1; host <= NODE_ID_SIMULATED_MAX; host++) {
        if (data->names[host] == NULL) {
            data->names[host] = g_strdup_printf(
                "%c%u", host <= data->node_count ? 'n' : 'c', host);
        }
    }
}

char *
report_data_fault(const ReportData *data, const ReportFault *fault)
{
    g_auto(GStrv) words = g_strsplit(fault->whom, " ", -1);
    GString *text;

    if (!data->has_commands) {
        return story_fault(data->story ?: "", (unsigned)fault->line)
                   ?: g_strjoin(" ", fault->kind, fault->whom, NULL);
    }
    text = g_string_new(fault->kind);
    for (char **word = words; *word != NULL; word++) {
        char *rest = *word;
        guint64 host = (**word == 'n' || **word == 'c')
                           ? g_ascii_strtoull(*word + 1, &rest, 10)
                           : 0;
        bool named = host > 0 && host <= NODE_ID_SIMULATED_MAX;

        g_string_append_printf(text, " %s%s", named ? data->names[host] : "",
                               named ? rest : *word);
    }
    return g_string_free(text, FALSE);
}

const char *
report_data_member(const ReportData *data, NodeId node)
{
    return node <= data->node_count ? data->members[node] : NULL;
}
