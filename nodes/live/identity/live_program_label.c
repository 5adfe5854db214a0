/* SPDX-License-Identifier: Apache-2.0 */
/* The label of a program, and the file PROGRAM. */
#include "nodes/live/identity/live_program_label.h"

#include <string.h>

#include "nodes/live/util/live_text_file.h"
#include "nodes/live/identity/live_found_mark.h"
#include "nodes/live/identity/live_membership.h"
#include "nodes/live/identity/live_witnesses.h"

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

char *
live_program_words(const char *label)
{
    const char *end = g_strrstr(label, " with services ");

    return end == NULL
               ? g_strdup("a program without services")
               : g_strdup_printf("%.*s (service ids:%s)", (int)(end - label),
                                 label, strrchr(end, ' '));
}

static char *
file_path(const LiveConfig *config)
{
    return g_build_filename(config->data, "PROGRAM", NULL);
}

bool
live_program_may_change(const LiveConfig *config, GError **error)
{
    g_autofree char *path = file_path(config);

    /* Without the file, the command only restores it. */
    return !g_file_test(path, G_FILE_TEST_EXISTS) ||
           live_witnesses_allow_change(config, error);
}

/* Returns false and sets @error if the folder must have had a label. Folders of
 * the first release have neither a label nor the identity of a cluster. */
static bool
may_lack_label(const LiveConfig *config, GError **error)
{
    LiveMembership known;

    if (!live_membership_of(config, &known, error)) {
        return false;
    }
    if (known.cluster != 0) {
        g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_INVAL,
                    "%s/PROGRAM is missing; copy it from another member, or "
                    "see LOST DATA in seedbed-node(1)",
                    config->data);
    }
    return known.cluster == 0;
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
    g_autofree char *path = file_path(config);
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
        if (!may_lack_label(config, error)) {
            return false;
        }
        old = FIRST_LABEL;
    }
    if (old[0] != '\0' && strcmp(old, config->label) != 0 &&
        !(change && extends(config->label, old))) {
        g_autofree char *found = live_program_words(config->label);
        g_autofree char *owner = live_program_words(old);

        g_set_error(error, G_OPTION_ERROR, G_OPTION_ERROR_BAD_VALUE,
                    "found %s, but the folder %s belongs to %s; %s", found,
                    config->data, owner,
                    change ? "services can only be added at the end"
                           : "see OTHER PROGRAMS in seedbed-node(1)");
        return false;
    }
    return line->len == 0 ||
           live_lines_store(path, false, g_string_append_c(line, '\n'), error);
}
