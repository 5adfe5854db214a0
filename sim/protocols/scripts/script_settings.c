/* SPDX-License-Identifier: Apache-2.0 */
/* If a script's text has `config` only in the form `config.NAME`, it can read
 * no other keys. Other scripts may read all of them. */
#include "sim/protocols/scripts/script_settings.h"

#include <string.h>

static bool
is_name_letter(char letter)
{
    return g_ascii_isalnum(letter) || letter == '_';
}

/* @key has @length bytes. */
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

void
script_settings_find_unread(Checks *checks)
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

        /* The modules for the built-in systems read `retry`. */
        for (char **line = group->config.lines;
             group->script.text != NULL && line != NULL && *line != NULL;
             line++) {
            if (!g_str_has_prefix(*line, "retry=") &&
                !may_read(group->script.text, *line, strcspn(*line, "="))) {
                lack(checks, path, *line);
            }
        }
    }
}
