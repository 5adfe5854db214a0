/* SPDX-License-Identifier: Apache-2.0 */
/* Passes the records of a run to the jury, whatever `expect` says. */
#include "sim/protocols/membership/steps/steps_companion.h"

#include <string.h>

#include "nodes/scheduler/executor/result_file.h"
#include "nodes/membership/steps/steps.h"
#include "sim/checks/checks.h"
#include "sim/companion/trace_words.h"
#include "sim/protocols/membership/steps/steps_checks.h"

/* All clients have started before this time. */
#define STARTED ((SimTime)2)

typedef struct Usher {
    Checks *checks;
    Jury *jury; /* NULL: no client has steps */
    bool done, failed;
} Usher;

static void
report(Usher *usher, const char *check)
{
    if (!usher->failed && jury_failure(usher->jury) != NULL) {
        usher->failed = true;
        checks_violate(usher->checks, check, 0, "%s",
                       jury_failure(usher->jury));
    }
}

static void
on_effect(Usher *usher, NodeId id, const Effect *effect)
{
    unsigned node_count = checks_node_count(usher->checks);

    if (id > node_count && effect->kind == EFFECT_PROBE &&
        effect->probe.id == PROBE_STEP) {
        if (usher->jury == NULL) {
            usher->jury = jury_new(node_count);
        }
        jury_claim(usher->jury, id, effect, checks_now(usher->checks));
    }
    if (id > node_count || usher->jury == NULL) {
        return;
    }
    if (effect->kind == EFFECT_PROBE) {
        jury_fact(usher->jury, id, effect->probe.id, effect->probe.values);
    } else if (effect->kind == EFFECT_SPAWN) {
        jury_spawn(usher->jury, id, effect->child.token);
    } else if (effect->kind == EFFECT_WRITE &&
               strcmp(effect->disk.file, INBOX_FILE) == 0) {
        GString *file = jury_results(usher->jury, id);

        while (file->len < effect->disk.offset + effects_parts_size(effect)) {
            g_string_append_c(file, '\n');
        }
        effects_parts_gather(effect,
                             (uint8_t *)file->str + effect->disk.offset);
    }
}

static void
observe(void *family, const Record *record)
{
    Usher *usher = family;

    for (unsigned i = 0; record->input != NULL && i < record->fx->count; i++) {
        on_effect(usher, event_cell(record->event), &record->fx->items[i]);
    }
    if (usher->jury != NULL) {
        bool done = jury_judge(usher->jury, checks_now(usher->checks));

        report(usher, "step-failed");
        if (done && !usher->done && !usher->failed) {
            checks_tell(usher->checks, "all steps are done");
        }
        usher->done = done;
    }
}

static void
on_alarm(void *family)
{
    Usher *usher = family;

    if (usher->jury == NULL && !usher->done &&
        checks_now(usher->checks) >= STARTED) {
        usher->done = true;
        checks_unobserve(usher->checks, usher);
    }
}

static void
finish(void *family, SimTime at)
{
    Usher *usher = family;

    if (usher->jury != NULL && checks_whole(usher->checks)) {
        jury_finish(usher->jury, at);
        report(usher, usher->done ? "step-failed" : "step-unfinished");
    }
}

static void *
make(Checks *checks, G_GNUC_UNUSED void *shared)
{
    Usher *usher = g_new0(Usher, 1);

    usher->checks = checks;
    checks_alarm(checks, STARTED);
    return usher;
}

static void
destroy(void *family)
{
    Usher *usher = family;

    g_clear_pointer(&usher->jury, jury_free);
    g_free(usher);
}

static bool
text_payload(GString *out, G_GNUC_UNUSED const uint64_t *values, Slice bytes)
{
    trace_words_text(out, (const char *)bytes.data, bytes.size);
    return true;
}

static const CheckFamily family = {
    .name = "steps",
    .asked = checks_always,
    .make = make,
    .free = destroy,
    .observe = observe,
    .alarm = on_alarm,
    .finish = finish,
};
static const CheckFamily *const families[] = {&family, NULL};
static const CheckGroup group = {.families = families};

static const char *const claims[] = {"begins",    "waits", "failed", "finished",
                                     "committed", "led",   "ran",    "agrees",
                                     "result",    NULL};

static const CompanionProbe probes[] = {
    {.probe = PROBE_STEP, .words = claims, .payload = text_payload}, {0}};

static const CompanionCheck check_names[] = {
    {"step-failed", "each step of the client program cluster-steps holds",
     "seedbed-cluster(1)"},
    {"step-unfinished", "all steps are done when the run ends",
     "seedbed-cluster(1)"},
    {0}};

static const CompanionClient clients[] = {
    {.name = "cluster-steps", .program = &steps_program, .needs = "cluster"},
    {0}};

const Companion jury_companion = {
    .name = "steps",
    .probes = probes,
    .checks = &group,
    .check_names = check_names,
    .clients = clients,
};
