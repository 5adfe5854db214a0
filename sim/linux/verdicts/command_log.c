/* SPDX-License-Identifier: Apache-2.0 */
/* A node is a follower until a line says otherwise. */
#include "sim/linux/verdicts/command_log.h"

#include "nodes/probes.h"
#include "sim/linux/verdicts/commands_companion.h"
#include "sim/linux/verdicts/crash_report.h"
#include "sim/scenario/scenario_command.h"

#define PANIC_PATTERN "^(" CRASH_REPORT_PANIC "|" CRASH_REPORT_SANITIZER ")"

struct CommandLog {
    NodeId id;
    GRegex *patterns[SCENARIO_LOG_COUNT]; /* NULL: the key is missing */
    GRegex *panic;
    bool has_roles, ready;
    ProbeRole role;
    uint64_t term;
    uint64_t applied; /* the latest index of log.applied, of any start */
};

static const struct {
    ScenarioLog key;
    ProbeRole role;
} roles[] = {{SCENARIO_LOG_LEADER, PROBE_ROLE_LEADER},
             {SCENARIO_LOG_FOLLOWER, PROBE_ROLE_FOLLOWER},
             {SCENARIO_LOG_CANDIDATE, PROBE_ROLE_CANDIDATE}};

/* @match may be NULL. If it is set, the caller frees it. */
static bool
matches(const GRegex *pattern, Slice line, GMatchInfo **match)
{
    return pattern != NULL &&
           g_regex_match_full(pattern, (const char *)line.data,
                              (gssize)line.size, 0, 0, match, NULL);
}

static void
state_role(CommandLog *log, ProbeRole role, uint64_t term, Effects *fx)
{
    uint64_t values[] = {role, term, role == PROBE_ROLE_LEADER ? log->id : 0};

    log->role = role;
    log->term = term;
    if (log->has_roles) {
        effects_probe(fx, PROBE_ROLE, values, 3, slice_text(""));
    }
}

/* A program that runs again may print old terms while it reads its files. So
 * only the term of a leader can go back, which is a violation. */
static void
change_role(CommandLog *log, ProbeRole role, const GMatchInfo *match,
            Effects *fx)
{
    g_autofree char *digits = g_match_info_fetch_named(match, "term");
    guint64 term;

    if (digits == NULL ||
        !g_ascii_string_to_unsigned(digits, 10, 0, INT64_MAX, &term, NULL) ||
        (role != PROBE_ROLE_LEADER && term < log->term)) {
        term = log->term;
    }
    if (role != log->role || term != log->term) {
        state_role(log, role, term, fx);
    }
}

static void
find_applied(CommandLog *log, Slice line, Effects *fx)
{
    g_autoptr(GMatchInfo) match = NULL;
    g_autofree char *digits = NULL;
    int from = -1, to = -1;
    guint64 index;

    if (!matches(log->patterns[SCENARIO_LOG_APPLIED], line, &match)) {
        return;
    }
    digits = g_match_info_fetch_named(match, "index");
    if (digits != NULL &&
        g_ascii_string_to_unsigned(digits, 10, 0, INT64_MAX, &index, NULL)) {
        log->applied = index;
        g_match_info_fetch_named_pos(match, "hash", &from, &to);
        effects_probe(fx, COMMANDS_PROBE_APPLIED, &log->applied, 1,
                      from >= 0
                          ? slice_sub(line, (size_t)from, (size_t)(to - from))
                          : slice_text(""));
    } else {
        effects_probe(fx, COMMANDS_PROBE_BAD_INDEX, NULL, 0, line);
    }
}

bool
command_log_ignores(const CommandLog *log, Slice line)
{
    return matches(log->patterns[SCENARIO_LOG_IGNORE], line, NULL);
}

uint32_t
command_log_failure(const CommandLog *log, Slice line)
{
    uint32_t probe = matches(log->panic, line, NULL) ? COMMANDS_PROBE_PANIC : 0;

    /* The other reports do not always end the run, so the user's key wins. */
    if (matches(log->patterns[SCENARIO_LOG_VIOLATION], line, NULL) &&
        (probe == 0 || g_strstr_len((const char *)line.data, (gssize)line.size,
                                    "panic") == NULL)) {
        probe = COMMANDS_PROBE_VIOLATION;
    }
    return probe != 0 && command_log_ignores(log, line) ? 0 : probe;
}

void
command_log_line(CommandLog *log, Slice line, bool is_whole, Effects *fx)
{
    uint32_t failure;

    if (command_log_ignores(log, line)) {
        return;
    }
    if ((failure = command_log_failure(log, line)) != 0) {
        effects_probe(fx, failure, NULL, 0, line);
    }
    if (!log->ready && matches(log->patterns[SCENARIO_LOG_READY], line, NULL)) {
        command_log_ready(log, fx);
    }
    if (is_whole) {
        find_applied(log, line, fx);
    }
    for (unsigned i = 0; i < G_N_ELEMENTS(roles); i++) {
        g_autoptr(GMatchInfo) match = NULL;

        if (matches(log->patterns[roles[i].key], line, &match)) {
            change_role(log, roles[i].role, match, fx);
            break;
        }
    }
}

void
command_log_ready(CommandLog *log, Effects *fx)
{
    if (!log->ready) {
        effects_probe(fx, PROBE_READY, NULL, 0, slice_text(""));
    }
    log->ready = true;
}

void
command_log_start(CommandLog *log, Effects *fx)
{
    log->ready = false;
    state_role(log, PROBE_ROLE_FOLLOWER, 0, fx);
    /* A program that keeps its state on disk need not apply anything again. */
    if (log->applied > 0) {
        effects_probe(fx, COMMANDS_PROBE_APPLIED, &log->applied, 1,
                      slice_text(""));
    }
}

void
command_log_end(CommandLog *log, Effects *fx)
{
    log->ready = false;
    if (log->role != PROBE_ROLE_FOLLOWER) {
        state_role(log, PROBE_ROLE_FOLLOWER, log->term, fx);
    }
}

CommandLog *
command_log_new(const ScenarioCommand *command, NodeId id)
{
    CommandLog *log = g_new0(CommandLog, 1);

    log->id = id;
    log->panic = scenario_command_pattern(PANIC_PATTERN, NULL);
    for (unsigned i = 0; i < SCENARIO_LOG_COUNT; i++) {
        if (command->log[i] != NULL) {
            log->patterns[i] = scenario_command_pattern(command->log[i], NULL);
            g_assert(log->patterns[i] != NULL); /* the reader has checked it */
        }
    }
    for (unsigned i = 0; i < G_N_ELEMENTS(roles); i++) {
        log->has_roles |= log->patterns[roles[i].key] != NULL;
    }
    return log;
}

void
command_log_free(CommandLog *log)
{
    for (unsigned i = 0; i < SCENARIO_LOG_COUNT; i++) {
        g_clear_pointer(&log->patterns[i], g_regex_unref);
    }
    g_regex_unref(log->panic);
    g_free(log);
}
