/* SPDX-License-Identifier: Apache-2.0 */
/* Hands the tries to workers in batches, and then the run folders. */
#include "sim/seedbed_test/tries/tries.h"

#include <signal.h>
#include <string.h>

#include "sim/linux/verdicts/commands_companion.h"
#include "sim/seedbed_test/tries/run/try_lines.h"
#include "sim/seedbed_test/tries/run/try_trial.h"
#include "sim/seedbed_test/tries/try_queue.h"
#include "sim/seedbed_test/tries/try_rows.h"
#include "sim/sweep/database/results_known.h"
#include "sim/sweep/database/results_private.h"
#include "sim/sweep/database/results_symptoms.h"
#include "sim/sweep/sweep_private.h"
#include "sim/util/json_read.h"
#include "sim/util/mask.h"
#include "sim/util/pinned_file.h"
#include "sim/util/real_clock.h"

#define TICK_MS 100
/* A batch reports after the try that ends this time. */
#define BATCH_TIME (3 * SIM_S)
/* A try that still runs so long after the deadline is given up. */
#define GRACE (5 * SIM_S)
/* SQL. The failures without faults are of one run, and share its folder. */
#define GETS_FOLDER "(request <> 0 OR fault = 'none-1')"

typedef struct Tries {
    const SweepOptions *options;
    Results *results;
    TriesGoOn go_on;
    void *user;
    TryRuns *runs;
    TryQueue *queue;
    Pool *pool;
    JsonObject *memory;
    TriesProgress progress;
    unsigned bug_folders;
    unsigned bugs_kept, suspects_kept; /* findings that have their folders */
    uint64_t began, deadline;
    uint64_t cpu_ns;  /* at the start, plus that of the tries */
    uint64_t stop_at; /* no try begins later */
    /* The next job: tries, or a row with a kind and a detail, and its
     * folder. */
    const Try *batch[TRY_QUEUE_BATCH];
    unsigned batch_size;
    JsonNode *example;
    bool covered;  /* each request is tried or inferred */
    bool replayed; /* a finding has been run from the beginning */
    bool unsteady; /* a run has not repeated */
    bool stopped;
    bool searches; /* tries are still being made */
    bool found;    /* since the folders were last made */
    bool hurried;  /* a folder was made during the search */
    unsigned told; /* 1 after the news of a suspect, 2 after that of a bug */
    GError *error;
} Tries;

static void
reply_with(GByteArray *reply, JsonNode *row)
{
    g_autofree char *text = json_to_string(row, FALSE);

    g_byte_array_append(reply, (const guint8 *)text, (guint)strlen(text) + 1);
}

static void
work_on(void *data, GByteArray *reply)
{
    Tries *self = data;
    uint64_t end = MIN(self->stop_at, real_clock_now() + BATCH_TIME);

    signal(SIGINT, SIG_IGN);
    signal(SIGTERM, SIG_IGN);
    for (unsigned i = 0;
         i < self->batch_size && (i == 0 || real_clock_now() < end); i++) {
        g_autoptr(JsonNode) row = try_trial_one(
            self->runs, self->batch[i], self->progress.thorough, self->memory);

        /* Such a result must not replace the try's earlier row. */
        if (self->batch[i]->effort == TRY_PROVE
                ? word_list_has(json_read_text(row, "outcome"), "error missed")
                : self->progress.thorough &&
                      !word_list_has(json_read_text(row, "outcome"),
                                     "bug suspect unconfirmed")) {
            json_object_set_int_member(json_node_get_object(row), "needless",
                                       1);
        }
        try_trial_remember(self->memory, row);
        reply_with(reply, row);
        end = json_read_member(row, "kind") != NULL ? 0 : end;
    }
}

/* Only the first of equal symptoms gets a detail, but an entry may accept just
 * that one. Then this judges the try of @example again. The caller owns the
 * detail, which is NULL if the symptom does not show. */
static JsonNode *
detail_of(Tries *self, JsonNode *example)
{
    JsonNode *detail = json_read_parse(json_read_text(example, "detail")), *one;
    g_autoptr(JsonObject) memory = json_object_new();
    g_autoptr(JsonNode) row = NULL;

    for (unsigned i = 0; !detail && !row && i < self->runs->tries->len; i++) {
        Try *try = &g_array_index(self->runs->tries, Try, i);

        try->effort = TRY_CONFIRM;
        if ((int64_t)try->request->key ==
                json_read_number(example, "request") &&
            g_str_equal(try->fault->name, json_read_text(example, "fault"))) {
            row = try_trial_one(self->runs, try, true, memory);
        }
    }
    for (unsigned i = 0;
         !detail &&
         (one = json_read_item(json_read_member(row, "symptoms"), i));
         i++) {
        if (g_str_equal(json_read_text(one, "kind"),
                        json_read_text(example, "kind"))) {
            detail = json_read_parse(json_read_text(one, "detail"));
        }
    }
    return detail;
}

/* Returns true if another run of the suite would end much too late. */
static bool
is_overdue(const Tries *self)
{
    return real_clock_now() + self->runs->baseline.wall_ns >
           self->deadline + self->options->for_ns / 10;
}

/* One run from the beginning vouches for the snapshots of all others. */
static bool
hurries(const Tries *self)
{
    return !self->unsteady &&
           (self->replayed || self->searches || is_overdue(self));
}

static void
work_on_folder(void *data, GByteArray *reply)
{
    Tries *self = data;
    JsonNode *example = self->example;
    g_autoptr(JsonNode) detail = NULL;
    bool hurry = hurries(self);
    g_autoptr(GError) error = NULL;

    signal(SIGINT, SIG_IGN);
    signal(SIGTERM, SIG_IGN);
    detail = detail_of(self, example);
    if (detail == NULL && json_read_number(example, "request") != 0) {
        return;
    }
    if (detail != NULL && json_read_member(detail, "stack") == NULL) {
        try_lines_add(self->runs, detail);
    }
    if (!try_runs_keep(self->runs, json_read_text(example, "kind"), detail,
                       json_read_text(example, "out"), hurry, &error)) {
        json_object_set_string_member(json_node_get_object(example), "failure",
                                      error->message);
        reply_with(reply, example);
    } else if (detail != NULL) {
        g_autofree char *text = json_to_string(detail, FALSE);

        json_object_set_boolean_member(
            json_node_get_object(example), TRIES_UNREPEATED,
            json_read_member(detail, TRIES_UNREPEATED) != NULL);
        json_object_set_string_member(json_node_get_object(example), "detail",
                                      text);
        reply_with(reply, example);
    }
}

/* Tells the first finding that is not accepted, and the first bug. */
static void
tell(Tries *self, JsonNode *row)
{
    JsonNode *one;

    for (unsigned i = 0;
         (one = json_read_item(json_read_member(row, "symptoms"), i)); i++) {
        const char *level = json_read_text(one, "level");
        unsigned weight = g_str_equal(level, "bug") ? 2 : 1;

        self->found |= json_read_text(one, "detail")[0] != '\0';
        if (weight > self->told && json_read_number(one, "rank") >= 0 &&
            !try_trial_accepts(self->runs, one, json_read_text(one, "route"))) {
            g_autofree char *text = mask_text(g_strdup_printf(
                "first %s: %s", level, json_read_text(one, "what")));
            g_autofree char *news =
                commands_companion_clean(slice_of(text, strnlen(text, 500)));
            TriesProgress progress = self->progress;

            progress.news = news;
            self->stopped |= !self->go_on(self->user, &progress);
            self->told = weight;
        }
    }
}

static void
count_routes(Tries *self)
{
    (void)results_numbers(self->results,
                          "SELECT sum(surveyed), count(*) FROM " TRIES_ROUTES,
                          self->progress.routes, 2, NULL);
}

static void
take(Tries *self, const PoolAnswer *answer)
{
    const char *text = (const char *)answer->reply->data;
    uint64_t counts[3] = {0}, done = self->progress.done;

    if (!answer->good) {
        g_set_error(&self->error, SWEEP_ERROR, 0,
                    "a worker has died (status %d); go on with --resume",
                    answer->status);
    } else if (self->example == NULL) {
        /* Tries must not mix two versions of a file. */
        (void)pinned_file_check(&self->error);
    }
    for (size_t at = 0; self->error == NULL && at < answer->reply->len;
         at += strlen(text + at) + 1) {
        g_autoptr(JsonNode) row = json_from_string(text + at, NULL);

        if (json_read_member(row, "failure") != NULL) {
            g_set_error_literal(&self->error, SWEEP_ERROR, 0,
                                json_read_text(row, "failure"));
        } else if (json_read_member(row, "out") != NULL) {
            self->unsteady |= json_read_number(row, TRIES_UNREPEATED) != 0;
            (void)try_rows_set_detail(self->results, row, &self->error);
        } else if (json_read_member(row, "needless") != NULL ||
                   try_rows_add(self->results, row, &self->error)) {
            try_trial_remember(self->memory, row);
            self->progress.done++;
            self->cpu_ns += (uint64_t)json_read_number(row, "cpu_ns");
            tell(self, row);
        }
    }
    if (self->example == NULL) {
        if (self->error == NULL && try_queue_is_long(self->queue)) {
            (void)results_known_match_tries(
                self->results, self->options->run->known, &self->error);
        }
        try_queue_end(self->queue, answer->id,
                      (unsigned)(self->progress.done - done));
        self->progress.total =
            self->progress.done + try_queue_left(self->queue, TRY_LAST);
        count_routes(self);
    }
    (void)results_numbers(
        self->results,
        RESULTS_SYMPTOMS
        "SELECT sum(bug AND open), sum(NOT bug AND open AND top >= 0),"
        "  sum(bug AND folder) FROM (SELECT max(rank) AS top,"
        "  max(request > 0 AND entry = 0) AS open,"
        "  max(level = 'bug') AS bug, max" GETS_FOLDER " AS folder"
        "  FROM symptoms GROUP BY finding)",
        counts, 3, NULL);
    self->progress.bugs = (unsigned)counts[0];
    self->progress.suspects = (unsigned)counts[1];
    self->bug_folders = (unsigned)counts[2];
}

/* Waits until fewer than @count jobs run. Returns false if all must stop. */
static bool
await_fewer(Tries *self, unsigned count)
{
    PoolAnswer answer;

    for (;;) {
        self->stopped = self->stopped || self->error != NULL ||
                        !self->go_on(self->user, &self->progress);
        if (self->stopped || pool_running(self->pool) < count) {
            return !self->stopped;
        }
        if (self->example == NULL &&
            real_clock_now() > self->deadline + GRACE) {
            pool_free(self->pool);
            self->pool = pool_new(self->options->jobs);
        } else if (pool_wait(self->pool, TICK_MS, &answer)) {
            take(self, &answer);
            g_byte_array_unref(answer.reply);
        }
    }
}

static void make_folders(Tries *self);

/* In a long suite, a finding gets its folder while its snapshot is there. Else
 * this leaves time for them: a run for each bug, and one for all suspects. */
static void
make_tries(Tries *self, uint64_t deadline)
{
    unsigned jobs = pool_jobs(self->pool), room = jobs;

    self->searches = true;
    for (uint64_t job = 1; room > 0 && await_fewer(self, room); job++) {
        unsigned bugs, turns;
        uint64_t now;

        if (self->found && try_queue_is_long(self->queue)) {
            make_folders(self);
        }
        bugs = self->bug_folders - MIN(self->bug_folders, self->bugs_kept);
        turns = try_queue_is_long(self->queue)
                    ? 0
                    : (bugs + jobs - 1) / jobs +
                          (self->progress.suspects > self->suspects_kept);
        self->stop_at =
            deadline - MIN(deadline, turns * self->runs->baseline.wall_ns);
        if ((now = real_clock_now()) >= self->stop_at || self->stopped) {
            break;
        }
        self->batch_size =
            try_queue_next(self->queue, job, self->stop_at - now, self->batch);
        room = self->batch_size > 0 ? jobs : pool_running(self->pool);
        if (self->batch_size > 0) {
            pool_start(self->pool, job, work_on, self);
        }
        if (!self->covered && try_queue_left(self->queue, TRY_COMMON) == 0) {
            self->covered = results_execute(
                self->results,
                "INSERT OR IGNORE INTO sweep SELECT 'test_covered', "
                "json_object("
                "'tries', count(*), 'cpu_ns', sum(cpu_ns)) FROM request_tries",
                &self->error);
        }
    }
    (void)await_fewer(self, 1);
    self->searches = false;
}

/* Starts the job for @example, unless its folder is there. After a run that did
 * not repeat, only a folder that says so counts. */
static void
make_folder(Tries *self, JsonNode *example, unsigned id)
{
    g_autofree char *out = NULL, *path = NULL, *stored = NULL;
    const char *text = json_read_text(example, "detail");
    g_autoptr(JsonNode) detail = json_read_parse(text);
    char slug[SIGNATURE_SLUG_SIZE];

    /* A rough edge of the survey waits for its sequel, or for spare time. */
    if (json_read_number(detail, "rank") < 0 &&
        json_read_number(json_read_member(detail, "evidence"), "hasty") &&
        (self->searches || is_overdue(self))) {
        return;
    }

    signature_slug(json_read_text(example, "kind"), slug);
    out =
        g_build_filename(self->options->out, SWEEP_FINDINGS_FOLDER, slug, NULL);
    path = g_build_filename(out, TRIES_FINDING_FILE, NULL);
    (void)g_file_get_contents(path, &stored, NULL, NULL);
    if (g_strcmp0(stored, text) != 0 ||
        (self->hurried && !self->replayed && !hurries(self)) ||
        (self->unsteady &&
         json_read_member(detail, TRIES_UNREPEATED) == NULL)) {
        json_object_set_string_member(json_node_get_object(example), "out",
                                      out);
        self->example = example;
        pool_start(self->pool, id, work_on_folder, self);
        self->replayed |= detail != NULL && !self->searches;
        self->hurried |= self->searches;
    }
}

static void
make_folders(Tries *self)
{
    g_autoptr(GPtrArray) examples =
        g_ptr_array_new_with_free_func((GDestroyNotify)json_node_unref);
    sqlite3_stmt *rows;

    (void)await_fewer(self, 1);
    self->found = false;
    if (self->error != NULL ||
        !results_known_match_tries(self->results, self->options->run->known,
                                   &self->error) ||
        self->stopped || self->options->no_capsules) {
        return;
    }
    rows =
        results_prepare(self->results,
                        RESULTS_SYMPTOMS
                        "SELECT json_object('kind', kind, 'detail', detail,"
                        "  'request', request, 'fault', fault)"
                        "  FROM examples WHERE entry = 0 AND " GETS_FOLDER
                        "  ORDER BY level <> 'bug', (SELECT at_ns FROM requests"
                        "    WHERE requests.request = examples.request)",
                        &self->error);

    while (rows != NULL && sqlite3_step(rows) == SQLITE_ROW) {
        g_autofree char *text = g_utf8_make_valid(results_column(rows, 0), -1);

        g_ptr_array_add(examples, json_from_string(text, NULL));
    }
    (void)results_end(self->results, rows, &self->error);
    for (unsigned i = 0;
         i < examples->len && await_fewer(self, pool_jobs(self->pool)); i++) {
        /* The run without faults is long, and needs no snapshot. */
        if (!self->searches ||
            json_read_number(examples->pdata[i], "request") != 0) {
            make_folder(self, examples->pdata[i], i + 1);
        }
    }
    (void)await_fewer(self, 1);
    self->example = NULL;
}

static void
begin_pass(Tries *self, TryQueue *queue)
{
    self->queue = queue;
    self->progress.done = 0;
    self->progress.total = try_queue_left(queue, TRY_LAST);
    count_routes(self);
}

/* If the folders leave time over, the tries go on. */
static void
search(Tries *self, const char *record)
{
    const SweepOptions *options = self->options;
    TriesProgress *progress = &self->progress;
    g_autoptr(TryQueue) first = NULL, second = NULL;

    if (try_failures_obstacle(self->runs)[0] == '\0') {
        first = try_queue_new(self->runs, options, self->results, record, false,
                              &self->error);
        begin_pass(self, first);
    }
    do {
        if (first != NULL) {
            make_tries(self, self->deadline);
        }
        if (first != NULL && !self->stopped &&
            try_queue_left(first, TRY_LAST) == 0) {
            progress->thorough = true;
            second = try_queue_new(self->runs, options, self->results, record,
                                   true, &self->error);
            begin_pass(self, second);
            /* Random faults get half of the spare time. */
            make_tries(self, options->seed_count == 0
                                 ? self->deadline
                                 : real_clock_now() / 2 + self->deadline / 2);
        }
        make_folders(self);
        if (self->unsteady) {
            make_folders(self); /* some may have come from a snapshot */
        }
        self->bugs_kept = self->bug_folders;
        self->suspects_kept = progress->suspects;
    } while (first != NULL && second == NULL && !self->stopped &&
             real_clock_now() < self->deadline);
    if (first != NULL) {
        try_queue_save(first);
    }
}

static bool
baseline_goes_on(void *data)
{
    Tries *self = data;

    self->stopped = !self->go_on(
        self->user,
        &(TriesProgress){.baseline_ns = real_clock_now() - self->began});
    return !self->stopped;
}

int
tries_run(const SweepWork *work, Results *results, const char *record,
          uint64_t deadline, TriesGoOn go_on, void *user, GError **error)
{
    g_autoptr(JsonObject) memory = json_object_new();
    g_auto(GStrv) sets = sweep_job_sets(work->options, 1);
    Tries self = {work->options,
                  results,
                  go_on,
                  user,
                  .memory = memory,
                  .began = real_clock_now(),
                  .cpu_ns = real_clock_used(),
                  .deadline = deadline};
    RunOptions run = *work->options->run;
    Scenario *scenario = scenario_parse(
        work->scenario_text, work->scenario_size, run.scenario,
        (const char *const *)sets, g_strv_length(sets), run.seed, error);
    g_autoptr(TryRuns) runs = NULL;
    int status = RUN_BAD_ARGUMENTS;

    run.scenario_given = scenario;
    run.files_since = work->began;
    if (scenario != NULL) {
        self.runs = runs =
            try_runs_new(&run, false, work->options->jobs, baseline_goes_on,
                         &self, &status, error);
        scenario_free(scenario);
    }
    if (self.stopped) {
        g_clear_error(error);
        return 0;
    }
    if (runs == NULL || !try_rows_add_baseline(results, runs, error)) {
        return status ?: RUN_INTERNAL;
    }
    self.pool = pool_new(work->options->jobs);
    search(&self, record);
    pool_free(self.pool);
    /* Nobody waits for the snapshots that an interrupt has killed. */
    g_clear_pointer(&runs, try_runs_free);
    real_clock_charge(
        self.stopped ? self.cpu_ns - MIN(self.cpu_ns, real_clock_used()) : 0);
    if (self.error != NULL) {
        g_propagate_error(error, self.error);
    }
    return self.error != NULL ? RUN_INTERNAL : 0;
}
