/* SPDX-License-Identifier: Apache-2.0 */
/* The scenario has the key as lines of NAME=SETTING. */
#include "sim/scenario/scenario_experiments.h"

const char *const scenario_experiments_names[] = {

#define EXPERIMENT(name, ...) name,
#include "sim/scenario/experiments.def"
#undef EXPERIMENT
    "default"};

static const char *const settings[] = {"on", "off", "strict", NULL};

bool
scenario_experiments_check(ScenarioReader *reader, const YamlNode *root)
{
    const YamlNode *map = scenario_read_find(root, "experiments");

    for (unsigned i = 0; map != NULL && i < map->count; i++) {
        const YamlNode *item = map->items[i];
        g_autofree char *key = g_strconcat("experiments.", item->key, NULL);
        unsigned named = scenario_experiments_of(item->key);

        if (!g_str_equal(item->key, scenario_experiments_names[named]) &&
            !g_str_equal(item->key, "default")) {
            g_autofree char *names = scenario_keys_join(
                scenario_experiments_names, SCENARIO_EXPERIMENTS + 1);
            g_autofree char *what = g_strconcat(
                "found an unknown experiment, expected one of ", names, NULL);

            return scenario_read_refuse(reader, item, true, key, what);
        }
        if (!g_strv_contains(settings, item->text ?: "")) {
            return scenario_read_fail(reader, item, key, "on, off or strict");
        }
    }
    return true;
}

const char *
scenario_experiments_setting(const Scenario *scenario, unsigned experiment)
{
    g_auto(GStrv) lines = g_strsplit(scenario->experiments ?: "", "\n", -1);

    g_assert(experiment < SCENARIO_EXPERIMENTS);
    return g_intern_string(
        g_environ_getenv(lines, scenario_experiments_names[experiment])
            ?: g_environ_getenv(lines, "default") ?: "on");
}

unsigned
scenario_experiments_of(const char *fault)
{
    unsigned at = SCENARIO_EXPERIMENTS - 1;

    while (at > 0 && !g_str_has_prefix(fault, scenario_experiments_names[at])) {
        at--;
    }
    return at;
}
