/* SPDX-License-Identifier: Apache-2.0 */
/* Turns the last lines of a host into text for the summary. */
#include "sim/linux/verdicts/command_last_words.h"

#include "sim/checks/failure_text.h"
#include "sim/linux/verdicts/commands_companion.h"
#include "sim/scenario/scenario_command.h"
#include "sim/scenario/scenario_share.h"

void
command_last_words_keep(CommandHost *host, Slice line)
{
    g_autofree char *whole = commands_companion_clean(line);
    /* A chain of errors has its cause at the end. */
    g_autofree char *text =
        failure_text_shorten(whole, COMMAND_LINE_SIZE - 1, 120);

    if (text[0] != '\0') {
        host->has_printed = true;
        g_strlcpy(host->lines[host->line_count++ % COMMAND_LINES_KEPT], text,
                  sizeof host->lines[0]);
    }
}

const char *
command_last_words_latest(const CommandHost *host)
{
    g_assert(host->line_count > 0);
    return host->lines[(host->line_count - 1) % COMMAND_LINES_KEPT];
}

char *
command_last_words_of(const CommandChecks *self, NodeId id)
{
    const Scenario *scenario = checks_scenario(self->checks);
    const CommandHost *host = &self->hosts[id];
    g_autofree char *name = command_state_name(self, id);
    g_auto(GStrv) undeclared = NULL;
    GString *text = g_string_new(NULL);

    g_string_printf(text, "  last lines  of %s:%s\n", name,
                    host->line_count == 0 ? " none" : "");
    for (unsigned i =
             host->line_count - MIN(host->line_count, COMMAND_LINES_KEPT);
         i < host->line_count; i++) {
        g_string_append_printf(text, "              | %s\n",
                               host->lines[i % COMMAND_LINES_KEPT]);
    }
    undeclared = scenario_share_missing(scenario->path,
                                        scenario_command_of(scenario, id));
    if (undeclared[0] != NULL &&
        scenario_command_of(scenario, id)->image == NULL) {
        /* A shared file keeps only its last name, so share its first folder. */
        const char *path =
            undeclared[0] + (g_str_has_prefix(undeclared[0], "./") ? 2 : 0);
        bool in_folder = strchr("./", path[0]) == NULL && strchr(path, '/');
        g_autofree char *what =
            in_folder ? g_strndup(path, strcspn(path, "/")) : g_strdup("it");

        g_string_append_printf(
            text,
            "  hint        its command names %.80s, but does "
            "not get that file; add %.80s to the key share\n",
            undeclared[0], what);
    } else if (scenario_command_of(scenario, id)->maelstrom != NULL &&
               !host->was_ready &&
               (host->state != NULL || host->starts.failures > 0)) {
        g_string_append(text,
                        "  hint        if the node lacks a file, name it with "
                        "--share or in nodes.share\n"
                        "              for an interpreter outside /usr, also "
                        "set nodes.variables.PATH\n");
    }
    return g_string_free(text, FALSE);
}

void
command_last_words_note(CommandChecks *self, NodeId id)
{
    if (self->last_words->len == 0) {
        g_autofree char *text = command_last_words_of(self, id);

        g_string_assign(self->last_words, text);
        self->first_failed = id;
    }
}

/* Returns NULL unless @lines say that a sanitizer itself cannot work. The
 * caller owns the text. */
static char *
sanitizer_obstacle(const char *lines)
{
    g_auto(GStrv) parts =
        strstr(lines, "Sanitizer") == NULL
            ? NULL
            : g_regex_split_simple(
                  "(\\w+Sanitizer):? (?:CHECK failed: sanitizer_allocator|"
                  "failed to allocate .* at address|can not mmap|requires a "
                  "kernel|"
                  "unexpected memory mapping|has encountered a fatal error)",
                  lines, G_REGEX_RAW, 0);

    return parts == NULL || parts[1] == NULL
               ? NULL
               : g_strdup_printf("%s cannot run here; lift any `ulimit -v`, or "
                                 "build the program without it",
                                 parts[1]);
}

char *
command_last_words_cause(const CommandChecks *self, NodeId id, uint64_t process,
                         const char *message)
{
    const CommandHost *host = &self->hosts[id];
    g_autoptr(GString) lines = g_string_new(message);

    for (unsigned i = 0; i < MIN(host->line_count, COMMAND_LINES_KEPT); i++) {
        g_string_append_printf(lines, "\n%s", host->lines[i]);
    }
    return sanitizer_obstacle(lines->str)
               ?: command_refusals_cause(&host->refusals, process, lines->str,
                                         checks_now(self->checks));
}
