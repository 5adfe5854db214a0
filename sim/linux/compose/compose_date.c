/* SPDX-License-Identifier: Apache-2.0 */
/* Today's date would do, but then a seed would mean another run tomorrow. */
#include "sim/linux/compose/compose_date.h"

#include "sim/linux/image/certificate_date.h"
#include "sim/linux/image/image.h"
#include "sim/scenario/scenario_command.h"

/* The key replaces the default, which would follow the images. */
static int64_t
with_images(const YamlNode *groups, int64_t time)
{
    COMPOSE_EACH (group, groups) {
        const char *name = compose_tree_text(group, "image");
        const Image *image = name != NULL ? image_get(name, NULL) : NULL;

        time = MAX(time, image != NULL ? image->certificate_date : 0);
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
                int64_t own = file->text != NULL
                                  ? certificate_date_of_path(compose_tree_path(
                                        compose, compose->folder, file->text))
                                  : 0;

                time = MAX(time, own);
            }
        }
    }
    if ((SimTime)time * SIM_S > scenario_command_date(&(Scenario){0})) {
        time = with_images(compose_tree_get(scenario, "nodes.groups"), time);
        time = with_images(compose_tree_get(scenario, "clients"), time);
        date = g_date_time_new_from_unix_utc(time);
        compose_tree_put(
            compose, scenario, "date",
            compose_tree_scalar(
                compose, scenario,
                compose_tree_keep(compose, g_date_time_format(date, "%F"))));
    }
}
