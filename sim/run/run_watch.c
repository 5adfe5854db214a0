/* SPDX-License-Identifier: Apache-2.0 */
/* The additional observers of a replay. If a node crashes the process, the run
 * is repeated. Lines that the first attempt has printed are not printed
 * again. */
#include "sim/run/run_watch.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>

#include "sim/carriers/diversion.h"
#include "sim/trace/host_states.h"

/* Lines are printed in pieces of this size. If the process crashes, the rest is
 * lost and must be printed by the repeated run. */
#define PIECE ((size_t)64 * 1024)

struct RunWatch {
    const RunOptions *options;
    TraceText *text;
    GString *lines; /* of the current record */
    GString *pending;
    Situation *situation;
    LastSteps *steps;
    HostStates *states; /* or NULL */
    bool described;
    uint64_t *printed;
    uint64_t first; /* first record to print */
    uint64_t number;
    unsigned next;   /* checkpoint */
    int print_error; /* errno of a write that failed, or 0 */
    RunDifference difference;
};

static bool compare(RunWatch *watch, const Digest *digest);
static void flush(RunWatch *watch);

void
run_watch_describe(RunWatch *watch, const Checks *checks, const Record *next)
{
    if (!watch->described &&
        (next == NULL ||
         event_at(next->event) > watch->options->situation_at)) {
        checks_describe(checks, situation_extra(watch->situation));
        watch->described = true;
    }
}

bool
run_watch_see(RunWatch *watch, const Record *record, const Digest *digest)
{
    if (event_at(record->event) > watch->options->stop_at ||
        record->number == watch->options->interrupt_at ||
        watch->print_error != 0) {
        return false;
    }
    watch->number = record->number;
    g_string_truncate(watch->lines, 0);
    if (watch->options->print_trace || watch->options->last_lines) {
        trace_text_record(watch->text, watch->lines, record);
    }
    if (event_at(record->event) > watch->options->situation_at) {
        situation_hold(watch->situation);
    }
    if (watch->states != NULL) {
        host_states_observe(watch->states, record, NULL, NULL);
    }
    last_step_observe(watch->steps, record);
    situation_observe(watch->situation, record, watch->lines);
    if (watch->options->print_trace && record->number >= watch->first) {
        g_string_append_len(watch->pending, watch->lines->str,
                            (gssize)watch->lines->len);
        if (watch->pending->len >= PIECE) {
            flush(watch);
        }
    }
    return compare(watch, digest);
}

bool
run_watch_diverged(const RunWatch *watch)
{
    return watch->difference.found;
}

/* If the original run has a checkpoint here, compares the digests. */
static bool
compare(RunWatch *watch, const Digest *digest)
{
    const GArray *theirs = watch->options->checkpoints;
    const DigestCheckpoint *ours, *want;

    if (theirs == NULL || watch->next >= theirs->len ||
        digest->checkpoints->len <= watch->next) {
        return true;
    }
    ours = &g_array_index(digest->checkpoints, DigestCheckpoint, watch->next);
    want = &g_array_index(theirs, DigestCheckpoint, watch->next);
    if (ours->event == want->event && ours->at == want->at &&
        digest_equal(ours->value, want->value)) {
        watch->next++;
        return true;
    }
    watch->difference.found = true;
    watch->difference.by_event = want->event;
    watch->difference.by = want->at;
    if (watch->next > 0) {
        want = &g_array_index(theirs, DigestCheckpoint, watch->next - 1);
        watch->difference.after_event = want->event;
        watch->difference.after = want->at;
    }
    return false;
}

/* A reader that goes away must not look as if the simulator had crashed. */
static void
flush(RunWatch *watch)
{
    void (*on_pipe)(int) = signal(SIGPIPE, SIG_IGN);
    FILE *out = diversion_output();
    size_t size = watch->pending->len;

    if (fwrite(watch->pending->str, 1, size, out) != size || fflush(out) != 0) {
        watch->print_error = errno;
    }
    signal(SIGPIPE, on_pipe);
    *watch->printed = watch->number;
    g_string_truncate(watch->pending, 0);
}

static void
print_value(void *out, NodeId host, const char *name, const char *value)
{
    fprintf(out, "%u\t%s\t%s\n", host, name, value);
}

void
run_watch_finish(RunWatch *watch, RunResult *result)
{
    if (watch == NULL) {
        return;
    }
    flush(watch);
    result->difference = watch->difference;
    result->print_error = watch->print_error;
    result->checkpoints_alike = watch->next;
    result->last_step =
        last_step_find(watch->steps, watch->options->step_node,
                       watch->options->step_suspect, watch->options->stop_at);
    last_step_free(watch->steps);
    if (watch->states != NULL) {
        host_states_each(watch->states, print_value, watch->options->state_out);
        (void)fflush(watch->options->state_out);
        host_states_free(watch->states);
    }
    situation_text(watch->situation, result->situation);
    situation_free(watch->situation);
    trace_text_free(watch->text);
    g_string_free(watch->lines, TRUE);
    g_string_free(watch->pending, TRUE);
    g_free(watch);
}

RunWatch *
run_watch_new(const RunOptions *options, const TraceAbout *about,
              uint64_t *printed)
{
    RunWatch *watch;

    if (options->checkpoints == NULL && !options->print_trace &&
        options->stop_at == SIM_NEVER) {
        return NULL;
    }
    watch = g_new0(RunWatch, 1);
    watch->options = options;
    watch->text = trace_text_new(about);
    watch->lines = g_string_new(NULL);
    watch->pending = g_string_new(NULL);
    watch->situation = situation_new(about);
    watch->steps = last_step_new(about);
    watch->states = options->state_out != NULL ? host_states_new() : NULL;
    watch->printed = printed;
    watch->first = *printed + 1;
    return watch;
}
