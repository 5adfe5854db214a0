/* SPDX-License-Identifier: Apache-2.0 */
/* Today's date would do, but then a seed would mean another run tomorrow. */
#include "sim/scenario/compose/compose_date.h"

#include <string.h>
#include <sys/stat.h>

#include "sim/scenario/scenario_command.h"
#include "sim/util/real_clock.h"

#define DEPTH_MAX 5u
#define FILE_MAX  (64 << 10) /* larger ones are bundles of authorities */
#define DAY       86400
#define BEGIN     "-----BEGIN CERTIFICATE-----"

/* Returns the notBefore (RFC 5280) of the first certificate in the file, in
 * seconds since 1970, or 0. It is the first UTCTime, which has the tag 0x17. */
static int64_t
valid_from(const char *path)
{
    g_autofree char *text = NULL, *day = NULL;
    g_autofree guchar *bytes = NULL;
    g_autoptr(GDateTime) date = NULL;
    const char *at = g_file_get_contents(path, &text, NULL, NULL)
                         ? strstr(text, BEGIN)
                         : NULL;
    gsize size = 0;

    bytes = at != NULL ? g_base64_decode(at + strlen(BEGIN), &size) : NULL;
    for (gsize i = 0; day == NULL && i + 15 <= size; i++) {
        if (bytes[i] == 0x17 && bytes[i + 1] == 13 && bytes[i + 14] == 'Z') {
            day = g_strdup_printf("20%.6sT000000Z", bytes + i + 2);
            date = g_date_time_new_from_iso8601(day, NULL);
        }
    }
    return date != NULL ? g_date_time_to_unix(date) : 0;
}

/* A certificate of the future is meant to be refused, and does not count. */
static int64_t
newest(const char *path, unsigned depth)
{
    static const char *const of_others[] = {"/node_modules", "/site-packages",
                                            "/vendor", "/.git"};
    static const char *const endings[] = {".crt", ".pem", ".cer", ".cert",
                                          NULL};
    g_autoptr(GDir) folder = NULL;
    struct stat facts;
    int64_t time = 0;

    for (unsigned i = 0; i < G_N_ELEMENTS(of_others); i++) {
        depth = g_str_has_suffix(path, of_others[i]) ? DEPTH_MAX : depth;
    }
    if (depth == DEPTH_MAX || (depth == 0 ? stat : lstat)(path, &facts) != 0) {
        return 0;
    }
    if (S_ISREG(facts.st_mode) && facts.st_size <= FILE_MAX &&
        g_strv_contains(endings, strrchr(path, '.') ?: "")) {
        time = valid_from(path);
        return time <= (int64_t)(real_clock_date() / SIM_S) ? time : 0;
    }
    folder = S_ISDIR(facts.st_mode) ? g_dir_open(path, 0, NULL) : NULL;
    for (const char *name;
         folder != NULL && (name = g_dir_read_name(folder));) {
        g_autofree char *inner = g_build_filename(path, name, NULL);
        int64_t own = newest(inner, depth + 1);

        time = MAX(time, own);
    }
    return time;
}

void
compose_date_choose(Compose *compose, YamlNode *scenario)
{
    g_autoptr(GDateTime) date = NULL;
    int64_t time = 0;

    g_assert(compose_tree_get(scenario, "date") == NULL);
    for (unsigned i = 0; i < 4; i++) {
        COMPOSE_EACH (group, compose_tree_get(scenario, i < 2 ? "nodes.groups"
                                                              : "clients")) {
            COMPOSE_EACH (file,
                          compose_tree_get(group, i % 2 ? "copy" : "share")) {
                int64_t own =
                    file->text != NULL
                        ? newest(compose_tree_path(compose, compose->folder,
                                                   file->text),
                                 0)
                        : 0;

                time = MAX(time, own);
            }
        }
    }
    if ((SimTime)time * SIM_S >= scenario_command_date(&(Scenario){0})) {
        date = g_date_time_new_from_unix_utc(time + DAY);
        compose_tree_put(
            compose, scenario, "date",
            compose_tree_scalar(
                compose, scenario,
                compose_tree_keep(compose, g_date_time_format(date, "%F"))));
    }
}
