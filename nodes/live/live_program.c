/* SPDX-License-Identifier: Apache-2.0 */
/* The label of a program, and the file PROGRAM. */
#include "nodes/live/live_program.h"

#include <string.h>

#include "nodes/live/live_lines.h"
#include "nodes/live/live_mark.h"

/* The only such program of the first release, which has no labels. */
#define FIRST_LABEL "raft-kv with services 0"

void
live_program_label(LiveConfig *config, const char *name, const char *services)
{
    g_autofree char *plain = g_strescape(name, NULL);

    if (services[0] != '\0') {
        g_snprintf(config->label, sizeof config->label,
                   "%.64s with services %s", plain, services);
    }
}

bool
live_program_is_new(const LiveConfig *config)
{
    return config->label[0] != '\0' && strcmp(config->label, FIRST_LABEL) != 0;
}

const char *
live_program_words(const char *label)
{
    return label[0] != '\0' ? label : "a program without services";
}

/* Returns true if the services of @label begin with those of @old. */
static bool
extends(const char *label, const char *old)
{
    g_autofree char *now = g_strconcat(strrchr(label, ' '), ",", NULL);
    g_autofree char *before = g_strconcat(strrchr(old, ' '), ",", NULL);

    return now != NULL && before != NULL && g_str_has_prefix(now, before);
}

bool
live_program_claim(const LiveConfig *config, GError **error)
{
    g_autofree char *path = g_build_filename(config->data, "PROGRAM", NULL);
    g_autofree char *text = live_lines_load(path, false, error);
    g_autoptr(GString) line = g_string_new(config->label);
    bool change = config->task == LIVE_CHANGE_PROGRAM;
    const char *old;

    if (text == NULL) {
        return false;
    }
    old = g_strchomp(text);
    if (old[0] == '\0' && line->len > 0 && !change &&
        live_mark_has_data(config->data)) {
        old = FIRST_LABEL;
    }
    if (old[0] != '\0' && strcmp(old, config->label) != 0 &&
        !(change && extends(config->label, old))) {
        g_set_error(error, G_OPTION_ERROR, G_OPTION_ERROR_BAD_VALUE,
                    "found %s, but the folder %s belongs to %s; %s",
                    live_program_words(config->label), config->data, old,
                    change ? "services can only be added at the end"
                           : "see OTHER PROGRAMS in seedbed-node(1)");
        return false;
    }
    return line->len == 0 ||
           live_lines_store(path, false, g_string_append_c(line, '\n'), error);
}
