/* SPDX-License-Identifier: Apache-2.0 */
/* The first word that is no option begins the command. */
#include "nodes/scheduler/task_options.h"

#include <string.h>

#include "nodes/config.h"
#include "nodes/node_set.h"
#include "nodes/scheduler/time_zone.h"

typedef struct Draft {
    TaskSpec spec;
    uint64_t submitter, priority, retries, nodes;
    ConfigChoice missed;
    GPtrArray *environment, *parents;
    GPtrArray *seen; /* the options that may come only once */
    char error[256];
} Draft;

static bool
refuse(Draft *draft, const char *name, const char *text)
{
    g_snprintf(draft->error, sizeof(draft->error), "%.40s: %s", name, text);
    g_strdelimit(draft->error, "\r\n", ' ');
    return false;
}

static bool
read_parents(Draft *draft, const char *value, TaskCondition condition)
{
    g_auto(GStrv) ids = g_strsplit(value, ",", -1);

    for (unsigned i = 0; ids[i] != NULL; i++) {
        TaskParent parent = SEEDBED__SCHEDULER__PARENT__INIT;
        guint64 id;

        if (!g_ascii_string_to_unsigned(ids[i], 10, 1, UINT64_MAX, &id, NULL)) {
            return false;
        }
        parent.task = id;
        parent.condition = condition;
        g_ptr_array_add(draft->parents, g_memdup2(&parent, sizeof(parent)));
    }
    return true;
}

static bool
read_time(Draft *draft, const char *value)
{
    g_autoptr(GDateTime) at = g_date_time_new_from_iso8601(value, NULL);
    gint64 seconds = at != NULL ? g_date_time_to_unix(at) : 0;

    if (seconds <= 0 || (uint64_t)seconds >= INT64_MAX / SIM_S) {
        return refuse(draft, "--at",
                      "expected a time from 1970 to 2261 with its zone, such "
                      "as 2030-01-31T08:00:00Z");
    }
    draft->spec.at = (uint64_t)seconds * SIM_S +
                     (uint64_t)g_date_time_get_microsecond(at) * SIM_US;
    return true;
}

static bool
read_number(Draft *draft, const char *name, const char *value)
{
    TaskSpec *spec = &draft->spec;
    const ConfigKey keys[] = {
        {"--from", CONFIG_COUNT, &draft->submitter, 1, NODE_SET_MAX, NULL},
        {"--priority", CONFIG_COUNT, &draft->priority, 0, TASK_PRIORITY_MAX,
         NULL},
        {"--retries", CONFIG_COUNT, &draft->retries, 0, TASK_RETRIES_MAX, NULL},
        {"--nodes", CONFIG_COUNT, &draft->nodes, 1, NODE_SET_MAX, NULL},
        {"--cpus", CONFIG_COUNT, &spec->cpus, 0, TASK_COUNT_MAX, NULL},
        {"--gpus", CONFIG_COUNT, &spec->gpus, 0, TASK_COUNT_MAX, NULL},
        {"--memory", CONFIG_SIZE, &spec->memory, 0, TASK_MEMORY_MAX, NULL},
        {"--backoff", CONFIG_DURATION, &spec->backoff, SIM_MS, TASK_BACKOFF_MAX,
         NULL},
        {"--lease", CONFIG_DURATION, &spec->lease, TASK_LEASE_MIN,
         TASK_DURATION_MAX, NULL},
        {"--start-timeout", CONFIG_DURATION, &spec->start_timeout, SIM_MS,
         TASK_DURATION_MAX, NULL},
        {"--run-timeout", CONFIG_DURATION, &spec->run_timeout, SIM_MS,
         TASK_DURATION_MAX, NULL},
        {"--estimate", CONFIG_DURATION, &spec->estimate, SIM_MS,
         TASK_DURATION_MAX, NULL},
        {"--delay", CONFIG_DURATION, &spec->delay, 0, TASK_DURATION_MAX, NULL},
        {"--missed", CONFIG_CHOICE, &draft->missed, 0, 0, NULL}};
    g_autofree char *line = g_strconcat(name, "=", value, NULL);

    for (size_t i = 0; i < G_N_ELEMENTS(keys); i++) {
        if (strcmp(name, keys[i].name) == 0) {
            return config_parse(line, &keys[i], 1, draft->error,
                                sizeof(draft->error));
        }
    }
    return refuse(draft, name, "found an unknown option of submit");
}

/* The draft borrows @value. */
static bool
read_option(Draft *draft, const char *name, char *value)
{
    static const char *const conditions[] = {"--after", "--after-failure",
                                             "--after-end"};
    TaskSpec *spec = &draft->spec;
    const struct {
        const char *name;
        char **target;
    } texts[] = {{"--name", &spec->name},       {"--unique", &spec->unique},
                 {"--require", &spec->require}, {"--on", &spec->allow},
                 {"--exclude", &spec->exclude}, {"--prefer", &spec->prefer},
                 {"--avoid", &spec->avoid},     {"--cron", &spec->cron}};

    if (value == NULL || value[0] == '\0' || strcmp(value, "--") == 0) {
        return refuse(
            draft, name,
            "the value is missing or empty, or submit has no such option");
    }
    if (strcmp(name, "--env") == 0) {
        g_ptr_array_add(draft->environment, value);
        return true;
    }
    for (unsigned i = 0; i < TASK_CONDITIONS; i++) {
        if (strcmp(name, conditions[i]) == 0) {
            return read_parents(draft, value, i) ||
                   refuse(draft, name, "expected ids of tasks, such as 3,4");
        }
    }
    if (g_ptr_array_find_with_equal_func(draft->seen, name, g_str_equal,
                                         NULL)) {
        return refuse(draft, name, "given twice");
    }
    g_ptr_array_add(draft->seen, g_strdup(name));
    for (size_t i = 0; i < G_N_ELEMENTS(texts); i++) {
        if (strcmp(name, texts[i].name) == 0) {
            *texts[i].target = value;
            return true;
        }
    }
    return strcmp(name, "--at") == 0 ? read_time(draft, value)
                                     : read_number(draft, name, value);
}

bool
task_options_is_flag(const char *word)
{
    return strcmp(word, "--prefer-local") == 0 ||
           strcmp(word, "--long-output") == 0;
}

/* Returns the command, or NULL on an error. */
static char **
read_options(Draft *draft, char **words)
{
    while (*words != NULL && **words == '-') {
        char *word = *words++, *equals = strchr(word, '=');
        g_autofree char *name = g_strndup(word, strcspn(word, "="));

        if (strcmp(word, "--") == 0) {
            break;
        }
        if (strcmp(word, "--prefer-local") == 0) {
            draft->spec.prefer_local = true;
        } else if (strcmp(word, "--long-output") == 0) {
            draft->spec.long_output = true;
        } else if (!read_option(draft, name,
                                equals != NULL ? equals + 1 : *words++)) {
            return NULL;
        }
    }
    return words;
}

/* Moves a zone from the start of spec->cron to spec->zone, which the caller
 * frees. Returns what is wrong, or NULL. */
static const char *
take_zone(TaskSpec *spec, TaskZoneFinder find)
{
    char *at = spec->cron + strspn(spec->cron, " \t");
    TaskZone zone = SEEDBED__SCHEDULER__ZONE__INIT;
    g_autofree char *name = NULL;
    const char *mistake = NULL;

    if (!g_str_has_prefix(at, "CRON_TZ=") && !g_str_has_prefix(at, "TZ=")) {
        return NULL;
    }
    at = strchr(at, '=') + 1;
    zone.name = zone.rule = name = g_strndup(at, strcspn(at, " \t"));
    at += strlen(name);
    spec->cron = at + strspn(at, " \t");
    if (g_regex_match_simple("^(UTC|GMT)[-+]?[0:]*[1-9][0-9:]*$", name,
                             G_REGEX_RAW | G_REGEX_CASELESS, 0)) {
        return "--cron: the sign of this time zone is ambiguous; expected a "
               "name such as Europe/Berlin, or <+02>-2 for 2 h east";
    }
    spec->zone = find == NULL || time_zone_parse(&(TimeZone){0}, &zone)
                     ? service_message_copy(&zone)
                     : find(name, &mistake);
    return mistake;
}

TaskSpec *
task_options_read(char **words, TaskZoneFinder find, char *error,
                  size_t error_size)
{
    g_autoptr(GPtrArray) environment = g_ptr_array_new();
    g_autoptr(GPtrArray) parents = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GPtrArray) seen = g_ptr_array_new_with_free_func(g_free);
    Draft draft = {.spec = task_wire_spec(),
                   .missed = {task_wire_missed, TASK_MISSED_ONCE},
                   .environment = environment,
                   .parents = parents,
                   .seen = seen};
    TaskSpec *spec = &draft.spec;
    const char *mistake = draft.error;

    draft.priority = spec->priority;
    draft.retries = spec->retries;
    spec->command = read_options(&draft, words);
    if (spec->command != NULL) {
        spec->n_command = g_strv_length(spec->command);
        spec->submitter = (uint32_t)draft.submitter;
        spec->priority = (uint32_t)draft.priority;
        spec->retries = (uint32_t)draft.retries;
        spec->nodes = (uint32_t)draft.nodes;
        spec->missed = (uint32_t)draft.missed.chosen;
        spec->n_environment = environment->len;
        spec->environment = (char **)environment->pdata;
        spec->n_parents = parents->len;
        spec->parents = (TaskParent **)parents->pdata;
        mistake = take_zone(spec, find);
    }
    if (mistake == NULL) {
        mistake = spec->missed != 0 && spec->cron[0] == '\0'
                      ? "--missed: expected --cron with it"
                      : task_wire_mistake(spec);
    }
    if (mistake != NULL) {
        g_strlcpy(error, mistake, error_size);
    }
    spec = mistake == NULL ? service_message_copy(spec) : NULL;
    service_message_free(draft.spec.zone);
    return spec;
}
