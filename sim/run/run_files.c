/* SPDX-License-Identifier: Apache-2.0 */
/* A table says which option writes which file. All files are made from the same
 * records. */
#include "sim/run/run_files.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "netmodel/regions.h"
#include "sim/capture/capture.h"
#include "sim/trace/recent_records.h"
#include "sim/trace/trace.h"
#include "sim/trace/trace_perfetto.h"
#include "sim/trace/trace_shiviz.h"
#include "sim/trace/trace_steps.h"
#include "sim/util/json_read.h"
#include "sim/util/json_text.h"
#include "sim/util/own_files.h"

/* The number of records shown for a failure. */
#define TAIL_RECORDS 200u
/* The last events before a failure are searched in the time that this many
 * events take on average. */
#define TAIL_EVENTS 50000u
/* This many records are kept after the beginning of a slow failure. */
#define TAIL_MORE 300u
#define TAIL_FILE "last_events.txt"
/* Bytes for RunFiles.recent: some millions of events. */
#define RECENT_ROOM ((size_t)128 << 20)

struct RunFiles {
    const RunOptions *options;
    const char *folder;
    TraceAbout about;
    Trace *text, *binary, *tail;
    RunTail wanted;        /* its `more` counts down */
    RecentRecords *recent; /* or NULL */
    TraceSteps *steps;
    TracePerfetto *perfetto;
    TraceShiviz *shiviz;
    Capture *pcap, *pcapng;
    bool none; /* nothing to write, the usual case */
};

static const struct {
    glong asked; /* the offset of a bool in RunOptions */
    const char *name;
} forms[] = {
    {offsetof(RunOptions, trace_text), "trace.txt"},
    {offsetof(RunOptions, trace_binary), "trace.sbt.zst"},
    {offsetof(RunOptions, trace_perfetto), "trace.perfetto-trace"},
    {offsetof(RunOptions, trace_shiviz), "trace.shiviz"},
    {offsetof(RunOptions, trace_steps), TRACE_STEPS_FILE},
    {offsetof(RunOptions, capture_pcap), "capture.pcap"},
    {offsetof(RunOptions, capture_pcapng), "capture.pcapng"},
};

static bool is_same_run(const char *one, const char *other);
static bool see_tail(void *files, const Record *record);
static bool recall_tail(RunFiles *files, const RunResult *result,
                        GError **error);
static bool open_tail(RunFiles *files, RunTail wanted, GError **error);
static bool open_traces(RunFiles *files, const TraceAbout *about,
                        const char *folder, GError **error);
static bool open_captures(RunFiles *files, const Scenario *scenario,
                          const TraceAbout *about, const char *folder,
                          GError **error);
static uint8_t *host_regions(const Scenario *scenario);
static uint8_t region_number(const char *name);

bool
run_files_asked(const RunOptions *options)
{
    return options->trace_text || options->trace_binary ||
           options->trace_perfetto || options->trace_shiviz ||
           options->trace_steps || options->capture_pcap ||
           options->capture_pcapng;
}

bool
run_files_move(const RunOptions *options, const char *folder,
               RunFilesStanding standing, GString *paths, GError **error)
{
    g_autofree char *apart = g_build_filename(folder, RUN_FILES_REPLAYED, NULL);

    g_assert(options->files != NULL);
    for (unsigned i = 0; i < G_N_ELEMENTS(forms); i++) {
        const char *name = forms[i].name;
        g_autofree char *from = g_build_filename(options->files, name, NULL);
        g_autofree char *to = g_build_filename(folder, name, NULL);

        if (access(from, F_OK) != 0) {
            continue;
        }
        if (standing == RUN_FILES_OTHER ||
            (standing == RUN_FILES_ALIKE && access(to, F_OK) == 0)) {
            (void)g_mkdir_with_parents(apart, 0777); /* rename() reports it */
            own_files_add(apart, NULL, NULL);
            g_free(to);
            to = g_build_filename(apart, name, NULL);
        }
        if (!own_files_replace(from, to) || rename(from, to) != 0) {
            g_set_error(error, RUN_ERROR, 0, "cannot write %s: %s", to,
                        g_strerror(errno));
            return false;
        }
        g_string_append_printf(paths, "%s\n", to);
    }
    return true;
}

void
run_files_keep(const char *earlier, const char *folder)
{
    if (!is_same_run(earlier, folder)) {
        return;
    }
    for (unsigned i = 0; i < G_N_ELEMENTS(forms); i++) {
        g_autofree char *from = g_build_filename(earlier, forms[i].name, NULL);
        g_autofree char *to = g_build_filename(folder, forms[i].name, NULL);

        /* A link leaves the earlier folder complete. Some file systems have no
         * links. */
        if (link(from, to) != 0 && errno != EEXIST && errno != ENOENT) {
            (void)rename(from, to);
        }
    }
}

static bool
is_same_run(const char *one, const char *other)
{
    static const char *const keys[] = {
        "digest",       "seed",          "explore_order", "isolation",
        "bugs",         "build",         "scenario_hash", "plan_hash",
        "program_hash", "companion_hash"};
    g_autoptr(JsonNode) first = json_text_load_in(one, "run.json");
    g_autoptr(JsonNode) second = json_text_load_in(other, "run.json");
    bool same = true;

    for (unsigned i = 0; same && i < G_N_ELEMENTS(keys); i++) {
        JsonNode *was = json_read_member(first, keys[i]);
        JsonNode *is = json_read_member(second, keys[i]);

        same = was != NULL && is != NULL && json_node_equal(was, is);
    }
    return same;
}

void
run_files_see(RunFiles *files, const Record *record)
{
    if (files->none) {
        return;
    }
    if (files->text != NULL) {
        trace_observe(files->text, record);
    }
    if (files->binary != NULL) {
        trace_observe(files->binary, record);
    }
    if (files->tail != NULL && event_at(record->event) >= files->wanted.from) {
        (void)see_tail(files, record);
    }
    if (files->recent != NULL) {
        recent_records_add(files->recent, record);
    }
    if (files->steps != NULL) {
        trace_steps_observe(files->steps, record);
    }
    if (files->perfetto != NULL) {
        trace_perfetto_observe(files->perfetto, record);
    }
    if (files->shiviz != NULL) {
        trace_shiviz_observe(files->shiviz, record);
    }
    if (files->pcap != NULL) {
        capture_observe(files->pcap, record);
    }
    if (files->pcapng != NULL) {
        capture_observe(files->pcapng, record);
    }
}

/* Returns false if the tail is complete without @record. */
static bool
see_tail(void *data, const Record *record)
{
    RunFiles *files = data;

    if (event_at(record->event) > files->wanted.until) {
        if (files->wanted.more == 0) {
            return false;
        }
        files->wanted.more--;
    }
    trace_observe(files->tail, record);
    return true;
}

/* If the violation was found late, these are the events at its beginning. If
 * something should have happened then, the events after that moment show why it
 * did not. */
RunTail
run_files_tail(const RunResult *result)
{
    const RunViolation *violation = &result->violations[0];
    SimTime until = MAX(violation->since, 1);
    SimTime part = result->virtual_ns / MAX(result->events / TAIL_EVENTS, 1);

    g_assert(result->violation_count > 0);
    return (RunTail){.from = until > part ? until - part : 0,
                     .until = until,
                     .more = violation->onset[0] != '\0' ? TAIL_MORE : 0};
}

SimTime
run_files_steps_from(uint64_t events, SimTime length, SimTime until)
{
    /* Twice the average time of the steps that are kept. */
    SimTime part = length / MAX(events / (2 * TRACE_STEPS_MAX), 1);

    return MIN(until, length) > part ? MIN(until, length) - part : 0;
}

bool
run_files_have_tail(const char *folder)
{
    g_autofree char *path = g_build_filename(folder, TAIL_FILE, NULL);

    return g_file_test(path, G_FILE_TEST_EXISTS);
}

/* Fills the tail of a violated run, if its records are still there. */
static bool
recall_tail(RunFiles *files, const RunResult *result, GError **error)
{
    RunTail wanted;

    if (files->recent == NULL || result->violation_count == 0) {
        return true;
    }
    wanted = run_files_tail(result);
    if (!recent_records_reach(files->recent, wanted.until)) {
        return true;
    }
    if (!open_tail(files, wanted, error)) {
        return false;
    }
    recent_records_each(files->recent, wanted.from, see_tail, files);
    return true;
}

static bool
open_tail(RunFiles *files, RunTail wanted, GError **error)
{
    g_autofree char *path = g_build_filename(files->folder, TAIL_FILE, NULL);

    files->wanted = wanted;
    files->tail =
        trace_new_tail(path, &files->about, TAIL_RECORDS + wanted.more, error);
    return files->tail != NULL;
}

bool
run_files_finish(RunFiles *files, const RunResult *result, const Charts *charts,
                 GError **error)
{
    bool good = recall_tail(files, result, error);

    recent_records_free(files->recent);
    if (files->text != NULL) {
        good = trace_finish(files->text, good ? error : NULL) && good;
    }
    if (files->binary != NULL) {
        good = trace_finish(files->binary, good ? error : NULL) && good;
    }
    if (files->tail != NULL) {
        good = trace_finish(files->tail, good ? error : NULL) && good;
    }
    if (files->steps != NULL) {
        good = good && trace_steps_write(files->steps, files->folder, error);
        trace_steps_free(files->steps);
    }
    if (files->perfetto != NULL) {
        for (unsigned i = 0;
             i < MIN(result->violation_count, RUN_VIOLATIONS_MAX); i++) {
            const RunViolation *violation = &result->violations[i];

            trace_perfetto_violation(files->perfetto, violation->at,
                                     violation->node, violation->check,
                                     violation->message);
        }
        trace_perfetto_charts(files->perfetto, charts);
        good =
            trace_perfetto_finish(files->perfetto, good ? error : NULL) && good;
    }
    if (files->shiviz != NULL) {
        good = trace_shiviz_finish(files->shiviz, good ? error : NULL) && good;
    }
    if (files->pcap != NULL) {
        good = capture_finish(files->pcap, good ? error : NULL) && good;
    }
    if (files->pcapng != NULL) {
        good = capture_finish(files->pcapng, good ? error : NULL) && good;
    }
    g_free(files);
    return good;
}

RunFiles *
run_files_new(const RunOptions *options, const Scenario *scenario,
              const TraceAbout *about, const char *folder, GError **error)
{
    RunFiles *files = g_new0(RunFiles, 1);

    files->options = options;
    files->folder = folder;
    files->about = *about;
    if (folder != NULL &&
        (!open_traces(files, about, folder, error) ||
         !open_captures(files, scenario, about, folder, error))) {
        trace_free(files->text);
        trace_free(files->binary);
        trace_free(files->tail);
        trace_perfetto_free(files->perfetto);
        trace_shiviz_free(files->shiviz);
        capture_free(files->pcap);
        capture_free(files->pcapng);
        g_free(files);
        return NULL;
    }
    if (folder != NULL && scenario->expect.commands && files->tail == NULL) {
        files->recent = recent_records_new(RECENT_ROOM);
    }
    if (folder != NULL && options->trace_steps) {
        files->steps = trace_steps_new(
            about, options->steps_from, options->steps_around ?: SIM_NEVER,
            options->steps_lack_state
                ? "The nodes' fields are missing, because the run differed or "
                  "crashed while they were shown."
                : NULL);
    }
    files->none = files->steps == NULL && files->text == NULL &&
                  files->binary == NULL && files->recent == NULL &&
                  files->tail == NULL && files->perfetto == NULL &&
                  files->shiviz == NULL && files->pcap == NULL &&
                  files->pcapng == NULL;
    return files;
}

static bool
open_traces(RunFiles *files, const TraceAbout *about, const char *folder,
            GError **error)
{
    const RunOptions *options = files->options;
    g_autofree char *text = g_build_filename(folder, "trace.txt", NULL);
    g_autofree char *binary = g_build_filename(folder, "trace.sbt.zst", NULL);
    g_autofree char *perfetto =
        g_build_filename(folder, "trace.perfetto-trace", NULL);
    g_autofree char *shiviz = g_build_filename(folder, "trace.shiviz", NULL);

    return (!options->trace_text ||
            (files->text = trace_new_text(text, about, error)) != NULL) &&
           (!options->trace_binary ||
            (files->binary = trace_new_binary(binary, about, error)) != NULL) &&
           (options->tail.until == 0 ||
            open_tail(files, options->tail, error)) &&
           (!options->trace_perfetto ||
            (files->perfetto = trace_perfetto_new(perfetto, about, error)) !=
                NULL) &&
           (!options->trace_shiviz ||
            (files->shiviz = trace_shiviz_new(shiviz, about, error)) != NULL);
}

static bool
open_captures(RunFiles *files, const Scenario *scenario,
              const TraceAbout *about, const char *folder, GError **error)
{
    const RunOptions *options = files->options;
    g_autofree char *pcap = g_build_filename(folder, "capture.pcap", NULL);
    g_autofree char *pcapng = g_build_filename(folder, "capture.pcapng", NULL);
    g_autofree uint8_t *regions = host_regions(scenario);
    CaptureAbout capture = {.node_count = about->node_count,
                            .client_count = about->client_count,
                            .regions = regions,
                            .mtu = scenario->links.mtu,
                            .scenario = about->scenario,
                            .seed = about->seed,
                            .groups = about->groups};

    if (options->capture_pcap &&
        (files->pcap = capture_new(pcap, &capture, error)) == NULL) {
        return false;
    }
    capture.form = CAPTURE_PCAPNG;
    return !options->capture_pcapng ||
           (files->pcapng = capture_new(pcapng, &capture, error)) != NULL;
}

/* Returns one number for each host: 0 if it has no region, otherwise the
 * region's number plus one. */
static uint8_t *
host_regions(const Scenario *scenario)
{
    uint8_t *regions = g_new0(uint8_t, NODE_ID_SIMULATED_MAX + 1);

    for (NodeId host = 1; host <= NODE_ID_SIMULATED_MAX; host++) {
        regions[host] = region_number(scenario_region(scenario, host));
    }
    return regions;
}

static uint8_t
region_number(const char *name)
{
    RegionId region = name != NULL ? regions_find(name) : REGIONS_NONE;

    return region < CAPTURE_REGION_MAX ? (uint8_t)(region + 1) : 0;
}
