/* SPDX-License-Identifier: Apache-2.0 */
/* A line is split into words as in a shell: prefixes, a verb, its arguments. */
#include "nodes/membership/steps/steps_parser.h"

#include <string.h>

#include "nodes/scheduler/task_options.h"
#include "nodes/shell/script.h"

const char *const recipe_roles[] = {"none", "learner", "voter", NULL};
static const char *const groups[] = {"leader", "follower", "followers", "all",
                                     NULL};
static const char *const answers[] = {"yes", "no", NULL};

/* What a field belongs to. */
enum { OF_CLUSTER = 1, OF_NODE = 2, OF_TASK = 4, OF_EVENT = 8 };

static const struct {
    const char *key;
    unsigned of;
    const char *pattern, *example; /* of the value; or NULL */
    const char *const *words;      /* all values; or NULL */
    size_t word_count;
} fields[] = {
    {"members=", OF_CLUSTER, "^\\d+(,\\d+)*$", "1,2", NULL, 0},
    {"voters=", OF_CLUSTER, "^\\d+(,\\d+)*$", "1,2", NULL, 0},
    {"status=", OF_NODE, NULL, NULL, roster_wire_statuses, ROSTER_STATUSES},
    {"raft=", OF_NODE, NULL, NULL, recipe_roles, 3},
    {"offline=", OF_NODE, NULL, NULL, answers, 2},
    {"draining=", OF_NODE, NULL, NULL, answers, 2},
    {"cordoned=", OF_NODE, NULL, NULL, answers, 2},
    {"state=", OF_TASK | OF_EVENT, NULL, NULL, task_wire_states, TASK_STATES},
    {"cause=", OF_TASK | OF_EVENT, NULL, NULL, task_wire_causes, TASK_CAUSES},
    {"attempt=", OF_TASK | OF_EVENT, "^\\d+$", "1", NULL, 0},
    {"token=", OF_TASK | OF_EVENT, "^\\d+$", "1", NULL, 0},
    {"node=", OF_TASK | OF_EVENT, "^\\d+$", "1", NULL, 0},
    {"exit=", OF_TASK | OF_EVENT, "^(\\d+|-1)$", "0", NULL, 0},
    {"stdout=", OF_TASK, NULL, NULL, NULL, 0},
    {"stderr=", OF_TASK, NULL, NULL, NULL, 0},
    {"why=", OF_TASK, NULL, NULL, NULL, 0},
};

static const struct {
    const char *name;
    RecipeVerb verb;
} verbs[] = {{"submit", RECIPE_SUBMIT},   {"cancel", RECIPE_CANCEL},
             {"kill", RECIPE_FAULT},      {"crash", RECIPE_FAULT},
             {"pause", RECIPE_FAULT},     {"start", RECIPE_START},
             {"sleep", RECIPE_SLEEP},     {"ready", RECIPE_READY},
             {"elected", RECIPE_ELECTED}, {"next", RECIPE_NEXT},
             {"await", RECIPE_AWAIT},     {"quiet", RECIPE_QUIET},
             {"check", RECIPE_CHECK},     {"until", RECIPE_UNTIL},
             {"agree", RECIPE_AGREE},     {"result", RECIPE_RESULT}};

typedef struct Reader {
    Recipe *recipe;
    RecipeStep *step;
    GHashTable *submits; /* the RecipeStep of each task, by its name */
    char **rest;         /* the unread words */
    char error[240];
} Reader;

/* Returns the next word, or an empty one at the end. */
static const char *
take(Reader *reader)
{
    return *reader->rest != NULL ? *reader->rest++ : "";
}

static bool
take_if(Reader *reader, const char *word)
{
    bool found = g_strcmp0(*reader->rest, word) == 0;

    reader->rest += found;
    return found;
}

static bool
refuse(Reader *reader, const char *found, const char *expected)
{
    const char *quote = found[0] != '\0' ? "\"" : "";

    g_snprintf(reader->error, sizeof(reader->error),
               "found %s%.40s%s, expected %s", quote,
               found[0] != '\0' ? found : "nothing", quote, expected);
    return false;
}

static bool
is_one_of(Reader *reader, const char *word, const char *const *words,
          size_t count)
{
    g_autoptr(GString) all = g_string_new("one of");

    for (size_t i = 0; i < count; i++) {
        if (strcmp(word, words[i]) == 0) {
            return true;
        }
        g_string_append_printf(all, " %s", words[i]);
    }
    return refuse(reader, word, all->str);
}

static bool
read_duration(Reader *reader, SimTime *duration)
{
    const char *word = take(reader);

    return (quantity_duration(word, duration, NULL) && *duration > 0 &&
            *duration <= TASK_DURATION_MAX) ||
           refuse(reader, word, "a duration of up to a year, such as 500ms");
}

static bool
read_node(Reader *reader, const char *word, unsigned *node)
{
    unsigned most = reader->recipe->node_count;
    g_autofree char *expected = g_strdup_printf("a node from 1 to %u", most);
    guint64 number = 0;
    bool good = g_ascii_string_to_unsigned(word, 10, 1, most, &number, NULL);

    *node = (unsigned)number;
    return good || refuse(reader, word, expected);
}

static bool
read_task(Reader *reader, const char *word, unsigned *subject)
{
    const RecipeStep *submit = g_hash_table_lookup(reader->submits, word);

    if (submit == NULL) {
        return refuse(reader, word, "a task of an earlier submit");
    }
    *subject = submit->subject;
    return true;
}

static bool
read_subject(Reader *reader)
{
    const char *word = take(reader);

    return g_ascii_isdigit(word[0])
               ? read_node(reader, word, &reader->step->subject)
               : read_task(reader, word, &reader->step->subject);
}

static bool
read_nodes(Reader *reader)
{
    RecipeStep *step = reader->step;
    RecipeGroup first = step->verb == RECIPE_START ? RECIPE_ALL : RECIPE_LEADER;
    const char *word = take(reader);
    g_auto(GStrv) parts = g_strsplit(word, ",", -1);
    unsigned node;

    for (step->group = first; step->group < RECIPE_LISTED; step->group++) {
        if (strcmp(word, groups[step->group]) == 0) {
            return true;
        }
    }
    if (!g_ascii_isdigit(word[0])) {
        return refuse(
            reader, word,
            first == RECIPE_ALL
                ? "all, or nodes such as 1,2"
                : "leader, follower, followers, all, or nodes such as 1,2");
    }
    for (char **part = parts; *part != NULL; part++) {
        if (!read_node(reader, *part, &node)) {
            return false;
        }
        node_set_add(&step->nodes, node);
    }
    return true;
}

/* Replaces the names of tasks in @word, from byte @from on, by subjects. */
static bool
number_parents(Reader *reader, char **word, size_t from)
{
    g_autoptr(GString) text = g_string_new_len(*word, (gssize)from);
    g_auto(GStrv) names = g_strsplit(*word + from, ",", -1);
    unsigned subject;

    for (unsigned i = 0; names[i] != NULL; i++) {
        if (!read_task(reader, names[i], &subject)) {
            return false;
        }
        g_string_append_printf(text, "%s%u", i > 0 ? "," : "", subject);
    }
    g_free(*word);
    *word = g_strdup(text->str);
    return true;
}

static bool
read_parents(Reader *reader)
{
    for (char **at = reader->rest;
         *at != NULL && **at == '-' && strcmp(*at, "--") != 0; at++) {
        bool parents = g_str_has_prefix(*at, "--after");
        const char *equals = strchr(*at, '=');

        if (equals == NULL && !task_options_is_flag(*at) && *++at == NULL) {
            break;
        }
        if (parents &&
            !number_parents(reader, at,
                            equals != NULL ? (size_t)(equals + 1 - *at) : 0)) {
            return false;
        }
    }
    return true;
}

static bool
can_be_simulated(Reader *reader, const TaskSpec *spec)
{
    static const char *const variables[] = {
        "SEEDBED_TASK=1", "SEEDBED_ATTEMPT=1", "SEEDBED_TOKEN=1",
        "SEEDBED_NODE=1", "SEEDBED_RANK=0",    "SEEDBED_NODES=1"};
    g_autofree Slice *all = g_new(
        Slice, spec->n_environment + G_N_ELEMENTS(variables) + spec->n_command);
    unsigned count = 0;

    for (size_t i = 0; i < spec->n_environment; i++) {
        all[count++] = slice_text(spec->environment[i]);
    }
    for (size_t i = 0; i < G_N_ELEMENTS(variables); i++) {
        all[count++] = slice_text(variables[i]);
    }
    for (size_t i = 0; i < spec->n_command; i++) {
        all[count++] = slice_text(spec->command[i]);
    }
    return script_valid(all, count, reader->error, sizeof(reader->error));
}

static bool
read_submit(Reader *reader)
{
    RecipeStep *step = reader->step;
    GPtrArray *tasks = reader->recipe->tasks;
    const char *name = take(reader);

    if (!g_ascii_isalpha(name[0]) || strchr(name, ',') != NULL ||
        strlen(name) > TASK_NAME_MAX || strcmp(name, "cluster") == 0 ||
        g_hash_table_contains(reader->submits, name)) {
        return refuse(reader, name, "a new name for the task");
    }
    if (!read_parents(reader)) {
        return false;
    }
    step->spec = task_options_read(reader->rest, NULL, reader->error,
                                   sizeof(reader->error));
    reader->rest += g_strv_length(reader->rest);
    if (step->refusal == NULL && !step->redirected) {
        g_ptr_array_add(tasks, g_strdup(name));
        g_hash_table_insert(reader->submits, (char *)name, step);
        step->subject = reader->recipe->node_count + tasks->len;
    }
    if (step->spec != NULL &&
        step->spec->submitter > reader->recipe->node_count) {
        g_snprintf(reader->error, sizeof(reader->error),
                   "--from: found %u, expected a node from 1 to %u",
                   step->spec->submitter, reader->recipe->node_count);
        return false;
    }
    if (step->spec != NULL && step->spec->name[0] == '\0') {
        g_autoptr(TaskSpec) nameless = step->spec;
        TaskSpec named = *nameless;

        named.name = (char *)name;
        step->spec = service_message_copy(&named);
    }
    return step->spec != NULL && can_be_simulated(reader, step->spec);
}

static bool
read_field(Reader *reader, unsigned of, bool timed)
{
    g_autoptr(GString) keys = g_string_new(timed ? "one of after=" : "one of");
    QuantityRange *after = &reader->step->after;
    const char *word = take(reader);

    if (timed && g_str_has_prefix(word, "after=")) {
        return (after->high == SIM_NEVER &&
                quantity_range(word + strlen("after="), after, NULL) &&
                after->low < after->high) ||
               refuse(reader, word, "one range, such as after=1..1.1s");
    }
    for (size_t i = 0; i < G_N_ELEMENTS(fields); i++) {
        if ((fields[i].of & of) == 0) {
            continue;
        }
        if (g_str_has_prefix(word, fields[i].key)) {
            const char *value = word + strlen(fields[i].key);

            g_ptr_array_add(reader->step->fields, g_strdup(word));
            if (fields[i].pattern != NULL &&
                !g_regex_match_simple(fields[i].pattern, value, 0, 0)) {
                g_string_printf(keys, "a value such as %s", fields[i].example);
                return refuse(reader, word, keys->str);
            }
            return fields[i].words == NULL ||
                   is_one_of(reader, value, fields[i].words,
                             fields[i].word_count);
        }
        g_string_append_printf(keys, " %s", fields[i].key);
    }
    return refuse(reader, word, keys->str);
}

static bool
read_event(Reader *reader)
{
    RecipeStep *step = reader->step;
    bool good, of_task = step->subject > reader->recipe->node_count;
    const char *names[(int)ROSTER_KINDS + TASK_KINDS + TASK_STATES];
    size_t count = 0;

    for (int i = ROSTER_EVENT_PENDING; !of_task && i < ROSTER_KINDS; i++) {
        names[count++] = roster_wire_kinds[i].name;
    }
    for (int i = TASK_EVENT_SUBMITTED; of_task && i < TASK_KINDS; i++) {
        names[count] = task_wire_kinds[i];
        count += i != TASK_EVENT_ENDED;
    }
    for (int i = TASK_COMPLETED; of_task && i < TASK_STATES; i++) {
        names[count++] = task_wire_states[i];
    }
    step->event = take(reader);
    good = is_one_of(reader, step->event, names, count);
    while (good && *reader->rest != NULL) {
        good = read_field(reader, of_task ? OF_EVENT : 0, true);
    }
    return good;
}

static bool
read_state(Reader *reader)
{
    unsigned subject = reader->step->subject;
    unsigned of = subject == 0                            ? OF_CLUSTER
                  : subject <= reader->recipe->node_count ? OF_NODE
                                                          : OF_TASK;

    while (read_field(reader, of, false)) {
        if (*reader->rest == NULL) {
            return true;
        }
    }
    return false;
}

static bool
read_result(Reader *reader)
{
    const char *word = take(reader);
    const RecipeStep *submit = g_hash_table_lookup(reader->submits, word);

    if (!read_task(reader, word, &reader->step->subject)) {
        return false;
    }
    return submit->spec->submitter != 0 ||
           refuse(reader, word, "a task that was submitted with --from");
}

static bool
read_arguments(Reader *reader)
{
    RecipeStep *step = reader->step;

    switch (step->verb) {
    case RECIPE_SUBMIT:
        return read_submit(reader);
    case RECIPE_CANCEL:
        return read_task(reader, take(reader), &step->subject);
    case RECIPE_RESULT:
        return read_result(reader);
    case RECIPE_MEMBER:
        return read_node(reader, take(reader), &step->subject);
    case RECIPE_FAULT:
    case RECIPE_START:
    case RECIPE_AGREE:
        return read_nodes(reader);
    case RECIPE_SLEEP:
        return read_duration(reader, &step->duration);
    case RECIPE_NEXT:
    case RECIPE_AWAIT:
        return read_subject(reader) && read_event(reader);
    case RECIPE_QUIET:
        return read_subject(reader);
    case RECIPE_CHECK:
    case RECIPE_UNTIL:
        return (take_if(reader, "cluster") || read_subject(reader)) &&
               read_state(reader);
    default:
        return true;
    }
}

static bool
read_verb(Reader *reader)
{
    RecipeStep *step = reader->step;

    step->name = take(reader);
    for (size_t i = 0; i < G_N_ELEMENTS(verbs); i++) {
        if (strcmp(step->name, verbs[i].name) == 0) {
            step->verb = verbs[i].verb;
            return true;
        }
    }
    step->verb = RECIPE_MEMBER;
    step->change = roster_wire_find_order(step->name);
    return step->change != ROSTER_LIST ||
           refuse(reader, step->name,
                  "a step; see STEPS in seedbed-cluster(1)");
}

static bool
read_step(Reader *reader)
{
    RecipeStep *step = reader->step;
    bool good = true;

    if (!g_shell_parse_argv(step->text, NULL, &step->words, NULL)) {
        return refuse(reader, step->text, "a closing quote on the same line");
    }
    reader->rest = step->words;
    if (take_if(reader, "within")) {
        good = read_duration(reader, &step->within);
    } else if (take_if(reader, "held")) {
        good = read_duration(reader, &step->duration);
    } else if (take_if(reader, "refused")) {
        step->refusal = take(reader);
    } else {
        step->redirected = take_if(reader, "redirected");
    }
    if (!good || !read_verb(reader)) {
        return false;
    }
    if (step->verb > RECIPE_MEMBER &&
        (step->duration != 0 || step->refusal != NULL || step->redirected)) {
        return refuse(reader, step->name, "a command, such as submit");
    }
    return read_arguments(reader) &&
           (*reader->rest == NULL ||
            refuse(reader, *reader->rest, "the end of the line"));
}

static void
step_free(void *data)
{
    RecipeStep *step = data;

    g_free(step->text);
    g_strfreev(step->words);
    g_clear_pointer(&step->spec, service_message_free);
    g_ptr_array_unref(step->fields);
    g_free(step);
}

bool
recipe_read(Recipe *recipe, const char *text, unsigned node_count, char *error,
            size_t error_size)
{
    g_auto(GStrv) lines = g_strsplit(text, "\n", -1);
    g_autoptr(GHashTable) submits = g_hash_table_new(g_str_hash, g_str_equal);
    Reader reader = {.recipe = recipe, .submits = submits};

    *recipe = (Recipe){node_count, g_ptr_array_new_with_free_func(step_free),
                       g_ptr_array_new_with_free_func(g_free)};
    for (unsigned i = 0; lines[i] != NULL; i++) {
        const char *line = g_strstrip(lines[i]);

        if (line[0] == '\0' || line[0] == '#') {
            continue;
        }
        reader.step = g_new(RecipeStep, 1);
        *reader.step =
            (RecipeStep){.line = i + 1,
                         .text = g_strdup(line),
                         .after = {0, SIM_NEVER},
                         .fields = g_ptr_array_new_with_free_func(g_free)};
        g_ptr_array_add(recipe->steps, reader.step);
        if (!read_step(&reader)) {
            g_snprintf(error, error_size, "input:%u: %s", i + 1, reader.error);
            return false;
        }
    }
    if (recipe->steps->len == 0) {
        g_strlcpy(error,
                  "input:0: found no step; see STEPS in seedbed-cluster(1)",
                  error_size);
    }
    return recipe->steps->len > 0;
}

void
recipe_clear(Recipe *recipe)
{
    g_ptr_array_unref(recipe->steps);
    g_ptr_array_unref(recipe->tasks);
}
