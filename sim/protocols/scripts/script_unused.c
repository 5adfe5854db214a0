/* SPDX-License-Identifier: Apache-2.0 */
/* Compares the texts of the scripts with their settings, and with the marks
 * that ran. */
#include "sim/protocols/scripts/script_unused.h"

#include <string.h>

#include "sim/scenario/scenario_script.h"

static bool
is_name_letter(char letter)
{
    return g_ascii_isalnum(letter) || letter == '_';
}

/* If a script's text has `config` only in the form `config.NAME`, it can read
 * no other keys. Other scripts may read all of them. @key has @length bytes. */
static bool
may_read(const char *script, const char *key, size_t length)
{
    for (const char *at = script; (at = strstr(at, "config")) != NULL;) {
        at += strlen("config");
        if (*at == '.' ? strncmp(at + 1, key, length) == 0 &&
                             !is_name_letter(at[1 + length])
                       : !is_name_letter(*at)) {
            return true;
        }
    }
    return false;
}

static void
lack(Checks *checks, const char *path, const char *line)
{
    g_autofree char *key =
        g_strdup_printf("%sconfig.%.*s", path, (int)strcspn(line, "="), line);

    checks_lack(checks, EVIDENCE_MOST, key,
                "%s has no effect, because no script reads it; compare it with "
                "the names after `config.`",
                key);
}

static void
find_settings(Checks *checks)
{
    const Scenario *scenario = checks_scenario(checks);

    /* The groups of nodes share nodes.config. */
    for (unsigned i = 0; i < scenario->group_count; i++) {
        g_auto(GStrv) lines =
            g_strsplit(scenario->groups[i].config ?: "", "\n", -1);

        for (char **line = lines; *line != NULL; line++) {
            bool read = strchr(*line, '=') == NULL;

            for (unsigned k = 0; !read && k < scenario->group_count; k++) {
                const char *script = scenario->groups[k].script.text;

                read = script == NULL ||
                       may_read(script, *line, strcspn(*line, "="));
            }
            if (!read) {
                lack(checks, "nodes.", *line);
            }
        }
    }
    for (unsigned i = 0; i < scenario->client_group_count; i++) {
        const ClientGroup *group = &scenario->clients[i];
        g_autofree char *path = g_strdup_printf("clients.%u.", i);

        /* The modules for the built-in systems read these two. */
        for (char **line = group->config.lines;
             group->script.text != NULL && line != NULL && *line != NULL;
             line++) {
            if (!g_str_has_prefix(*line, "retry=") &&
                !g_str_has_prefix(*line, "retry_policy=") &&
                !may_read(group->script.text, *line, strcspn(*line, "="))) {
                lack(checks, path, *line);
            }
        }
    }
}

/* A file may serve several scenarios, of which each uses a part. */
static bool
is_file(const BundlePart *script)
{
    return script->first_line == 1;
}

/* Several groups may have the same script, and each run a part of it. */
static bool
has_run(const GArray *ran, const char *bundle, unsigned number)
{
    for (unsigned i = 0; i < ran->len; i++) {
        const ScriptRan *one = &g_array_index(ran, ScriptRan, i);

        if (one->number == number &&
            (one->bundle == bundle || g_strcmp0(one->bundle, bundle) == 0)) {
            return true;
        }
    }
    return false;
}

void
script_unused_find_marks(Checks *checks, const GArray *ran, const char *bundle,
                         const char *path, ScriptRole role)
{
    g_autoptr(GPtrArray) parts = bundle_parse(bundle ?: "");
    const BundlePart *script = parts->pdata[0];
    g_autoptr(GArray) marks = script_marks_find(script, role);

    for (unsigned i = 0; is_file(script) && i < marks->len; i++) {
        if (has_run(ran, bundle, i)) {
            return;
        }
    }
    for (unsigned i = 0; i < marks->len; i++) {
        const ScriptMark *mark = &g_array_index(marks, ScriptMark, i);
        g_autofree char *key = g_strdup_printf(
            "%sscript.%s.%u", path, mark->is_fault ? "faults" : "checks", i);

        if (!has_run(ran, bundle, i) && !(mark->is_fault && is_file(script))) {
            checks_lack(checks, EVIDENCE_ONCE, key,
                        "%s:%u: this %s never ran; check the loops, conditions "
                        "and calls that lead to it",
                        script->file, mark->word.line,
                        mark->is_fault ? "fault" : "check");
        }
    }
}

void
script_unused_find(Checks *checks, const GArray *ran)
{
    const Scenario *scenario = checks_scenario(checks);

    find_settings(checks);
    for (unsigned i = 0; i < scenario->group_count; i++) {
        script_unused_find_marks(checks, ran, scenario->groups[i].script.text,
                                 scenario->groups[i].path, SCRIPT_ROLE_NODE);
    }
    for (unsigned i = 0; i < scenario->client_group_count; i++) {
        g_autofree char *path = g_strdup_printf("clients.%u.", i);

        script_unused_find_marks(checks, ran, scenario->clients[i].script.text,
                                 path, SCRIPT_ROLE_CLIENT);
    }
}

bool
script_unused_is_misspelt(const Scenario *scenario, const char *name)
{
    g_autoptr(GPtrArray) parts = bundle_parse(scenario->expect.observer.text);
    g_autofree char *escaped = g_regex_escape_string(name, -1);
    g_autofree char *pattern = g_strdup_printf(
        "local[\\w\\s,]*=(*SKIP)(*F)|[{,.]\\s*%s\\s*=[^=]", escaped);
    const ScenarioScript *script;

    for (unsigned i = 0; (script = scenario_script_at(scenario, i)); i++) {
        if (script != &scenario->expect.observer &&
            g_regex_match_simple(pattern, script->text, G_REGEX_RAW, 0)) {
            return false;
        }
    }
    return !is_file(parts->pdata[0]) && !g_str_equal(name, "payload");
}
