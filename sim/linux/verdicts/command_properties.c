/* SPDX-License-Identifier: Apache-2.0 */
/* Each command of a template is a test, which passes with status 0. */
#include "sim/linux/verdicts/command_properties.h"

#include <string.h>

#include "sim/linux/verdicts/command_last_words.h"
#include "sim/linux/verdicts/commands_companion.h"
#include "sim/linux/verdicts/sdk_line.h"
#include "sim/scenario/scenario_command.h"

void
command_properties_assert(CommandChecks *self, NodeId id, const Effect *probe)
{
    const uint64_t *values = probe->probe.values;
    Slice payload = record_payload(probe);
    size_t length = strnlen((const char *)payload.data, payload.size);
    size_t rest = MIN(length + 1, payload.size);
    g_autofree char *name =
        commands_companion_clean(slice_sub(payload, 0, length));
    g_autofree char *details =
        commands_companion_clean(slice_sub(payload, rest, payload.size - rest));
    Property *property = properties_get(checks_properties(self->checks),
                                        sdk_line_kind(values[0]), name);

    checks_read_fact(self->checks);
    self->assertions += values[1] != SDK_DECLARED;
    self->past_first |= values[1] != SDK_DECLARED && self->hosts[id].released;
    if (values[1] == SDK_HELD) {
        property->held++;
    } else if (values[1] == SDK_FAILED && values[0] == SDK_SOMETIMES) {
        property->failed++;
    } else if (values[1] == SDK_FAILED) {
        checks_break(self->checks, PROPERTIES_CHECK, id, property, details);
        command_last_words_note(self, id);
    }
}

static void
on_failure(CommandChecks *self, NodeId id, Property *property, uint64_t status)
{
    g_autoptr(GString) text = g_string_new(NULL);
    g_autofree char *cause = command_last_words_cause(self, id, 0, "");

    if (cause == NULL && self->fault_at != 0 &&
        id <= checks_scenario(self->checks)->node_count &&
        strstr(property->name, "/first_") != NULL) {
        cause =
            g_strdup("faults had begun; let them wait with `antithesis: true`");
    }
    commands_companion_ending(text, status);
    if (self->hosts[id].line_count > 0) {
        g_string_append_printf(text, "; the last line: %s",
                               command_last_words_latest(&self->hosts[id]));
    }
    if (cause != NULL) {
        g_autofree char *why =
            g_strdup_printf("%s %s; %s", property->name, text->str, cause);

        checks_doubt(self->checks, why);
    } else if (!command_tests_judge(self->tests, id, false)) {
        checks_break(self->checks, PROPERTIES_TEST, id, property, text->str);
    }
    command_last_words_note(self, id);
}

static void
omit_host(CommandChecks *self, NodeId id, const char *topic)
{
    g_autofree char *name = command_state_name(self, id);

    checks_omit(self->checks, topic, name);
}

void
command_properties_template(CommandChecks *self, NodeId id, const Effect *probe)
{
    const MailboxFields *fields = mailbox_fields(probe);
    g_autofree char *name = commands_companion_clean(record_payload(probe));
    Property *property =
        *name != '\0' && fields->template.news != MAILBOX_TEMPLATE_SKIPS
            ? properties_get(checks_properties(self->checks), PROPERTIES_TEST,
                             name)
            : NULL;

    if (fields->template.news == MAILBOX_TEMPLATE_SETUP &&
        !self->setup_complete) {
        self->setup_complete = true;
        checks_tell(self->checks, "the setup is complete");
    } else if (fields->template.news == MAILBOX_TEMPLATE_WAITS ||
               fields->template.news == MAILBOX_TEMPLATE_DONE) {
        self->hosts[id].in_template =
            fields->template.news == MAILBOX_TEMPLATE_WAITS;
        self->hosts[id].released = fields->template.value != 0;
        if (self->hosts[id].in_template && self->hosts[id].running > 0 &&
            id <= checks_scenario(self->checks)->node_count) {
            checks_omit(self->checks, "a restart has interrupted a template",
                        "its finally_ commands may not have run");
        }
        self->hosts[id].running = 0;
    } else if (fields->template.news == MAILBOX_TEMPLATE_SKIPS) {
        checks_omit(self->checks,
                    "commands that never run, because they are not named "
                    "TEMPLATE/PREFIX_NAME with a known prefix",
                    name);
    } else if (fields->template.news == MAILBOX_TEMPLATE_CUTS) {
        omit_host(
            self, id,
            "workloads that were ended after three quarters of the duration");
        self->hosts[id].released = false;
    } else if (fields->template.news == MAILBOX_TEMPLATE_HAS &&
               property == NULL) {
        self->node_has_templates = true;
    } else if (fields->template.news == MAILBOX_TEMPLATE_BEGINS) {
        g_autofree char *host = command_state_name(self, id);
        g_autofree char *line = g_strconcat(host, " runs ", name, NULL);

        checks_tell_detail(self->checks, line);
        self->hosts[id].running++;
        self->template_commands++;
        self->past_first |= strstr(name, "/first_") == NULL;
    } else if (fields->template.news == MAILBOX_TEMPLATE_ENDED &&
               property != NULL) {
        checks_read_fact(self->checks);
        self->hosts[id].running--;
        property->held += fields->template.value == 0;
        if (fields->template.value != 0) {
            on_failure(self, id, property, fields->template.value);
        }
    }
}

void
command_properties_judge_end(CommandChecks *self)
{
    const Scenario *scenario = checks_scenario(self->checks);
    bool waits = scenario->faults_wait && scenario->antithesis != NULL &&
                 scenario_command_has_antithesis(scenario);

    for (NodeId id = 1; id <= self->host_count; id++) {
        const CommandHost *host = &self->hosts[id];

        self->past_first |= host->released && host->finished;
        /* Ordinary tests decide when the run ends. */
        if (id <= scenario->node_count && scenario->client_group_count > 0) {
            if (host->in_template) {
                omit_host(self, id,
                          self->setup_complete
                              ? "test templates that have not run to their end"
                              : "test templates that have not begun, because "
                                "no program reported setup_complete");
            }
            continue;
        }
        waits |= host->in_template;
        if (host->in_template && (self->setup_complete || host->finished)) {
            g_autofree char *name = command_state_name(self, id);
            g_autofree char *why = g_strdup_printf(
                "the test template of %s has not ended: %s", name,
                host->finished ? "the client's own command has ended before; "
                                 "let it end with `sleep infinity`"
                               : "a command still runs; raise the duration");

            checks_doubt(self->checks, why);
            command_last_words_note(self, id);
        }
    }
    if (self->node_has_templates) {
        checks_tell_idle(self->checks,
                         "a node has test templates, but only clients run "
                         "them, and nodes with like_docker");
    }
    if (self->template_commands > 0 && !self->past_first &&
        !command_tests_have_passed(self->tests)) {
        checks_doubt(self->checks,
                     "the test template has run only its first_ command; add "
                     "a driver, or an eventually_ or finally_ command");
    }
    if (self->assertions + self->template_commands == 0 &&
        command_tests_only_status(self->tests)) {
        checks_tell_idle(self->checks,
                         "no test results were recognised; of the tests, only "
                         "the exit status was judged");
    }
    if (waits && !self->setup_complete) {
        checks_doubt(self->checks,
                     "no program has reported setup_complete, so faults and "
                     "test templates have not begun");
    }
}
