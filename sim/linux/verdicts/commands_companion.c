/* SPDX-License-Identifier: Apache-2.0 */
/* The probes of commands in words, and the names of their checks. */
#include "sim/linux/verdicts/commands_companion.h"

#include "sim/linux/kernel/tap_wire.h"

#include <inttypes.h>
#include <string.h>
#include <sys/wait.h>

#include "sim/linux/verdicts/command_checks.h"
#include "sim/linux/verdicts/command_replicas.h"
#include "sim/linux/verdicts/maelstrom_message.h"
#include "sim/linux/verdicts/maelstrom_metrics.h"
#include "sim/linux/verdicts/sdk_line.h"
#include "sim/companion/trace_words.h"
#include "sim/util/mount_wire.h"
#include "sim/util/mask.h"

void
commands_companion_ending(GString *out, uint64_t status)
{
    /* The numbers of Linux on x86-64. */
    static const char *const signals[] = {
        NULL,   "HUP",  "INT",         "QUIT", "ILL",       "TRAP", "ABRT",
        "BUS",  "FPE",  "KILL",        "USR1", "SEGV",      "USR2", "PIPE",
        "ALRM", "TERM", [24] = "XCPU", "XFSZ", [31] = "SYS"};
    unsigned signal = (unsigned)WTERMSIG((int)status);

    if (status == MAILBOX_HEALTH_LATE) {
        g_string_append(out, "took longer than health.timeout");
    } else if (WIFEXITED((int)status)) {
        g_string_append_printf(out, "ended with status %d",
                               WEXITSTATUS((int)status));
    } else if (signal < G_N_ELEMENTS(signals) && signals[signal] != NULL) {
        g_string_append_printf(out, "was killed by SIG%s", signals[signal]);
    } else {
        g_string_append_printf(out, "was killed by signal %u", signal);
    }
}

static void
text_words(GString *out, G_GNUC_UNUSED const uint64_t *values, Slice bytes)
{
    trace_words_text(out, (const char *)bytes.data, bytes.size);
}

static void
path_words(GString *out, G_GNUC_UNUSED const uint64_t *values, Slice bytes)
{
    const char *path = (const char *)bytes.data;

    trace_words_text(out, path, strnlen(path, bytes.size));
}

static void
call_words(GString *out, const uint64_t *values, Slice bytes)
{
    const MailboxFields *fields = (const void *)values;

    g_string_append_printf(out, "[pid %" PRIu64 "] ", fields->call.thread);
    text_words(out, values, bytes);
}

static void
starve_words(GString *out, const uint64_t *values, Slice bytes)
{
    const MailboxFields *fields = (const void *)values;

    g_string_append_printf(out, "thread %" PRIu64 " loses %.3f ms after ",
                           fields->stall.thread,
                           (double)fields->stall.time / 1e6);
    text_words(out, values, bytes);
}

static void
exit_words(GString *out, const uint64_t *values, Slice bytes)
{
    const MailboxFields *fields = (const void *)values;

    call_words(out, values, bytes);
    commands_companion_ending(g_string_append_c(out, ' '), fields->exit.status);
}

static void
health_words(GString *out, const uint64_t *values, Slice bytes)
{
    const MailboxFields *fields = (const void *)values;

    commands_companion_ending(out, fields->health.status);
    text_words(g_string_append(out, bytes.size > 0 ? ": " : ""), values, bytes);
}

static void
property_words(GString *out, const uint64_t *values, Slice bytes)
{
    g_string_append_printf(out, "%s %s: ", sdk_line_kind(values[0]),
                           values[1] == SDK_DECLARED ? "is declared"
                           : values[1] == SDK_HELD   ? "holds"
                                                     : "fails");
    path_words(out, values, bytes);
}

static void
template_words(GString *out, const uint64_t *values, Slice bytes)
{
    const MailboxFields *fields = (const void *)values;
    static const char *const news[] = {"the setup is complete",
                                       "waits for the setup",
                                       "has ",
                                       "is prepared",
                                       "begins ",
                                       "",
                                       "is done",
                                       "never runs ",
                                       "ends the command"};

    g_string_append(out,
                    news[MIN(fields->template.news, MAILBOX_TEMPLATE_CUTS)]);
    text_words(out, values, bytes);
    if (fields->template.news == MAILBOX_TEMPLATE_ENDED) {
        commands_companion_ending(g_string_append_c(out, ' '),
                                  fields->template.value);
    }
}

static const CompanionProbe probes[] = {
#define SAYS(id, text, words)                                                  \
    {                                                                          \
        .probe = (id), .name = (text), .values = "", .says = (words)           \
    }
    {.probe = MAILBOX_PROBE_CALLS, .name = "calls", .values = "count hash"},
    SAYS(MAILBOX_PROBE_CALL, "call", call_words),
    SAYS(MAILBOX_PROBE_OUTPUT, "history", text_words),
    SAYS(MAILBOX_PROBE_OPEN_LINE, "open line", text_words),
    SAYS(MAILBOX_PROBE_EXIT, "exit", exit_words),
    SAYS(MAILBOX_PROBE_HEALTH, "health check", health_words),
    SAYS(MAILBOX_PROBE_DEFEAT, "cannot go on", text_words),
    SAYS(MAILBOX_PROBE_HOST_FILE, "host file", text_words),
    SAYS(MAILBOX_PROBE_PLACE, "place", text_words),
    SAYS(MAILBOX_PROBE_POINT, "point", text_words),
    SAYS(MAILBOX_PROBE_STALL, "stall", call_words),
    SAYS(MAILBOX_PROBE_STARVE, "starve", starve_words),
    SAYS(MAILBOX_PROBE_MEMORY, "out of memory", text_words),
    SAYS(MAILBOX_PROBE_LEAK, "real CPU", text_words),
    SAYS(MAILBOX_PROBE_REFUSAL, "asked in vain", text_words),
    SAYS(MAILBOX_PROBE_JUNIT, "JUnit file", path_words),
    {.probe = MAILBOX_PROBE_SERVICE, .name = "service", .values = "news ports"},
    {.probe = TAP_PROBE,
     .name = "tap",
     .values = "news tap flags process thread"},
    {.probe = MAILBOX_PROBE_SPIN, .name = "spin", .values = "process spins"},
    SAYS(COMMANDS_PROBE_PANIC, "panic", text_words),
    SAYS(COMMANDS_PROBE_VIOLATION, "violation", text_words),
    SAYS(COMMANDS_PROBE_BAD_HISTORY, "bad history", text_words),
    SAYS(COMMANDS_PROBE_BAD_MESSAGE, "bad message", text_words),
    SAYS(MAILBOX_PROBE_SDK, "SDK", text_words),
    SAYS(MAILBOX_PROBE_TEMPLATE, "template", template_words),
    SAYS(COMMANDS_PROBE_BAD_SDK, "bad SDK line", text_words),
    SAYS(COMMANDS_PROBE_BAD_INDEX, "bad index", text_words),
    SAYS(COMMANDS_PROBE_PROPERTY, "property", property_words),
    {.probe = COMMANDS_PROBE_APPLIED,
     .meaning = STATEMENT_APPLIED,
     .name = "applied",
     .values = "index"},
#undef SAYS
    {0}};

static const CompanionChannel channels[] = {
    {.channel = MAILBOX_CHANNEL_STALL, .name = "stall"},
    {.channel = MOUNT_CHANNEL, .name = "volumes"},
    {.channel = CHANNEL_MAELSTROM_SERVERS,
     .name = "servers",
     .message = maelstrom_message_words,
     .unpaired = true},
    {.channel = CHANNEL_MAELSTROM_CLIENTS,
     .name = "clients",
     .message = maelstrom_message_words,
     .unpaired = true},
    {0}};

static const CheckFamily *const families[] = {&command_checks_family,
                                              &command_replicas_family,
                                              &maelstrom_metrics_family, NULL};
static const CheckGroup group = {.families = families};

#define MANUAL "seedbed-scenario(5)"

static const CompanionCheck check_names[] = {
    {"fatal-signal",
     "no process of a Linux program dies of SIGSEGV or the like", MANUAL},
    {"panic", "no Linux program prints a panic of Go or Rust", MANUAL},
    {"sanitizer", "no Linux program prints the report of a sanitizer", MANUAL},
    {"log-violation", "no line of a Linux program matches log.violation",
     MANUAL},
    {"replicas-agree", "lines of log.applied have one hash for each index",
     MANUAL},
    {"node-exit", "the command of a node does not end with an error", MANUAL},
    {"client-exit", "the command of a client ends with status 0", MANUAL},
    {PROPERTIES_TEST, "no test that a client runs fails",
     "docs/test/sweeps.md"},
    {PROPERTIES_CHECK, "no assertion for Antithesis is broken",
     "docs/test/antithesis.md"},
    {"maelstrom-protocol",
     "a Maelstrom node answers init, and prints only messages",
     "docs/test/maelstrom.md"},
    {0}};

/* It is only listed: such clients get a carrier in place of a program. */
static const NodeProgram client_program = {
    .name = SCENARIO_COMMAND_PROGRAM,
    .summary = "runs Linux programs; chosen by the key command"};

static const CompanionClient clients[] = {{.name = SCENARIO_COMMAND_PROGRAM,
                                           .program = &client_program,
                                           .own_loop = true},
                                          {0}};

const Companion commands_companion = {
    .name = "commands",
    .channels = channels,
    .metrics = maelstrom_metrics_names,
    .probes = probes,
    .checks = &group,
    .check_names = check_names,
    .clients = clients,
};

char *
commands_companion_clean(Slice bytes)
{
    char *text = mask_text(
        g_utf8_make_valid((const char *)bytes.data, (gssize)bytes.size));

    for (char *at = text; *at != '\0'; at++) {
        *at = g_ascii_iscntrl(*at) ? (char)' ' : *at;
    }
    return g_strchomp(text);
}

void
commands_companion_copy(char *out, size_t size, Slice bytes)
{
    g_autofree char *text = commands_companion_clean(bytes);
    const char *end;

    g_strlcpy(out, text, size);
    (void)g_utf8_validate(out, -1, &end);
    out[end - out] = '\0';
}
