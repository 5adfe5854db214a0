/* SPDX-License-Identifier: Apache-2.0 */
/* Sets, finds and removes the file FOUND. */
#include "nodes/live/identity/live_found_mark.h"

#include "nodes/live/util/live_text_file.h"
#include "nodes/live/util/live_log.h"
#include "nodes/live/util/live_sync.h"
#include "nodes/live/identity/live_membership.h"

static char *
mark_path(const LiveConfig *config)
{
    return g_build_filename(config->data, "FOUND", NULL);
}

bool
live_mark_has_data(const char *directory)
{
    g_autoptr(GDir) files = g_dir_open(directory, 0, NULL);
    const char *name;

    while (files != NULL && (name = g_dir_read_name(files)) != NULL) {
        if (g_str_has_prefix(name, "raft-log-") ||
            g_str_has_prefix(name, "raft-snapshot-")) {
            return true;
        }
    }
    return false;
}

bool
live_mark_set(const LiveConfig *config, GError **error)
{
    g_autofree char *path = mark_path(config);
    g_autoptr(GString) text = g_string_new("may found a cluster\n");
    LiveMembership known;

    if (!live_membership_of(config, &known, error)) {
        return false;
    }
    if (config->self > known.founders) {
        g_set_error(error, G_OPTION_ERROR, G_OPTION_ERROR_BAD_VALUE,
                    "node %u is not a founder; start it without --found",
                    config->self);
        return false;
    }
    if (known.origin.cluster != 0 || live_mark_has_data(config->data)) {
        g_set_error(error, G_OPTION_ERROR, G_OPTION_ERROR_BAD_VALUE,
                    "the folder %s already belongs to a cluster; start the "
                    "node without --found",
                    config->data);
        return false;
    }
    if (!live_sync_make_folder(config->data, error)) {
        g_prefix_error(error, "%s: ", config->data);
        return false;
    }
    return live_lines_store(path, false, text, error);
}

bool
live_mark_missing(const LiveConfig *config)
{
    g_autofree char *path = mark_path(config);

    return config->founds_on_command && !g_file_test(path, G_FILE_TEST_EXISTS);
}

void
live_mark_remove(const LiveConfig *config)
{
    g_autofree char *path = mark_path(config);
    g_autoptr(GError) error = NULL;

    if (!live_lines_remove(path, &error)) {
        live_log_seldom("%s; remove it before the next start", error->message);
    }
}
