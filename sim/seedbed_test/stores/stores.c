/* SPDX-License-Identifier: Apache-2.0 */
/* The rows of a service count only if all of its visits succeed. */
#include "sim/seedbed_test/stores/stores.h"

#include "sim/linux/containers/exchange_log.h"
#include "sim/linux/containers/world_visit.h"
#include "sim/linux/run/visit.h"
#include "sim/run/run.h"
#include "sim/scenario/scenario_command.h"
#include "sim/seedbed_test/stores/mongo_archive.h"
#include "sim/seedbed_test/stores/store_client.h"
#include "sim/seedbed_test/stores/store_files.h"
#include "sim/seedbed_test/stores/store_rows.h"

#define LIMIT      (5 * SIM_S)
#define OUTPUT_MIB 64u

/* How much of a client's output has arrived. */
typedef enum Progress { NOTHING, BEGUN, COMPLETE, DAMAGED } Progress;

typedef struct Service {
    World *world;
    NodeId host;
    GString *out, *errors; /* of the latest visit, unless they are rows now */
    StoreRows *rows;
    const char *variables;     /* for the script of a client */
    char *problem;             /* the first one, or NULL */
    const StoreClient *client; /* NULL unless the service is a database */
    Progress progress;
    MongoArchive archive;
    JsonObject *same;
    bool is_client;
} Service;

/* Makes rows of a client's output so far. Returns the bytes that it used. */
static size_t
take_rows(Service *self)
{
    char *line = self->out->str;

    if (self->client->dumps) {
        size_t used = mongo_archive_take(
            &self->archive, slice_of(line, self->out->len), self->rows);

        self->progress = self->archive.names != NULL ? BEGUN : COMPLETE;
        return used;
    }
    if (self->progress == NOTHING && g_str_has_prefix(line, "begin\n")) {
        self->progress = BEGUN;
        line += strlen("begin\n");
    }
    for (char *end; self->progress == BEGUN && (end = strchr(line, '\n'));
         line = end + 1) {
        *end = '\0';
        /* MySQL prints NULL for a row that is too long. */
        if (strcmp(line, "end") == 0 || strcmp(line, "NULL") == 0) {
            self->progress = *line == 'e' ? COMPLETE : DAMAGED;
        } else if (g_str_has_prefix(line, "same ") &&
                   strpbrk(line, "\t\x1f") == NULL) {
            for (char *rest = line + strlen("same "); rest != NULL;) {
                json_object_set_int_member(self->same, strsep(&rest, " "), 1);
            }
        } else {
            store_rows_add(self->rows, line);
        }
    }
    return (size_t)(line - self->out->str);
}

static bool
on_output(void *user, int fd, Slice bytes, GError **error)
{
    Service *self = user;
    GString *text = fd == 1 ? self->out : self->errors;

    if (text->len > OUTPUT_MIB << 20) {
        g_set_error(error, RUN_ERROR, 0, "the command prints more than %u MiB",
                    OUTPUT_MIB);
        return false;
    }
    g_string_append_len(text, (const char *)bytes.data, (gssize)bytes.size);
    if (fd == 1 && self->client != NULL) {
        g_string_erase(text, 0, (gssize)take_rows(self));
    }
    return true;
}

/* Returns the exit code of @command. */
static int
visit(Service *self, const char *command)
{
    g_autoptr(GError) error = NULL;
    int status;

    g_string_truncate(self->out, 0);
    if (!world_visit_runs(self->world, self->host)) {
        g_string_assign(self->errors, "the service is down");
        return VISIT_TIMED_OUT;
    }
    g_string_truncate(self->errors, 0);
    status = visit_run(
        &(Visit){self->world, self->host, world_visit_now(self->world), LIMIT,
                 command, .no_input = true, .output = on_output, .user = self},
        &error);
    if (error != NULL) {
        g_string_assign(self->errors, error->message);
        return VISIT_TIMED_OUT;
    }
    if (status != 0 && self->errors->len == 0) {
        g_string_printf(self->errors, "the command ended with status %d",
                        status);
    }
    return status;
}

/* Notes the end of @text as the problem, unless there is one already. */
static void
fail(Service *self, const GString *text)
{
    if (self->problem == NULL) {
        self->problem =
            g_utf8_make_valid(text->str + text->len - MIN(text->len, 240), -1);
        g_strstrip(g_strdelimit(self->problem, "\n\r\t", ' '));
    }
}

static void
read_database(Service *self, const StoreClient *client, const char *script)
{
    g_assert(self->problem == NULL);
    self->client = client;
    self->progress = NOTHING;
    for (unsigned i = 0; i < client->attempts; i++) {
        g_autofree char *command =
            g_strdup_printf("attempt=%u %s\n%s", i, self->variables, script);
        int status = visit(self, command);
        bool logged_in = self->progress != NOTHING;

        if (logged_in) {
            g_clear_pointer(&self->problem, g_free);
        }
        if (status == 0 && self->progress == COMPLETE && self->out->len == 0) {
            return;
        }
        if (status == 0 && logged_in) {
            g_string_assign(self->out, "the client's output is incomplete");
        }
        /* redis-cli prints the server's errors as results. */
        fail(self, status == 0 ? self->out : self->errors);
        if (logged_in || status >= VISIT_TIMED_OUT) {
            return;
        }
    }
}

static void
read_command(Service *self, const char *command)
{
    if (visit(self, command) != 0) {
        fail(self, self->errors);
    }
    for (size_t i = 0; i < self->out->len; i++) {
        self->out->str[i] = (char)(self->out->str[i] ?: ' ');
    }
    for (char *rest = self->out->str; self->problem == NULL && rest != NULL;) {
        store_rows_add(self->rows, strsep(&rest, "\n"));
    }
}

static void
read_service(Service *self, const ScenarioGroup *group, GHashTable *volumes,
             const char *name, JsonObject *skipped)
{
    g_auto(GStrv) all = store_files_folders(&group->command, NULL),
                  folders = NULL;

    for (size_t i = 0; i < G_N_ELEMENTS(store_clients) &&
                       self->problem == NULL && !self->is_client;
         i++) {
        g_autofree char *script = store_client_script(
            &store_clients[i], group, world_requests_all(self->world));

        if (script != NULL) {
            read_database(self, &store_clients[i], script);
        }
    }
    if (self->client != NULL ||
        (*all != NULL && !store_files_are_opaque(
                             group, world_visit_runs(self->world, self->host),
                             world_requests_all(self->world)))) {
        folders = store_files_folders(&group->command, volumes);
    }
    for (char **at = all; *at != NULL; at++) {
        g_autofree char *command = store_files_command(*at);
        g_autofree char *table = g_strconcat(name, " files ", *at, NULL);

        if (self->client != NULL || folders == NULL ||
            !g_strv_contains((const char *const *)folders, *at)) {
            json_object_set_int_member(skipped, table, 1);
            continue;
        }
        if (self->is_client) {
            /* A visit needs the clock of its host. */
            world_visit_hold_all_but(self->world, self->host);
        }
        if (visit(self, command) != 0) {
            fail(self, self->errors);
            return;
        }
        store_files_add(*at, all, self->out, self->rows);
    }
}

/* Returns the words with which a user may name tables of @service, quoted for
 * a shell. The caller owns the text. */
static char *
named_tables(const ScenarioGroup *group, const char *service,
             const KnownFailures *accepted)
{
    g_autofree char *ignored =
        g_strjoinv(" ", group->state_ignore ?: (char *[]){NULL});
    g_autoptr(GString) words = g_string_new(ignored);

    for (unsigned i = 0; accepted != NULL && i < accepted->count; i++) {
        const KnownFailure *entry = &accepted->entries[i];

        for (unsigned k = 0; k <= (entry->parts ? entry->parts->len : 0); k++) {
            const char *text = k > 0 ? entry->parts->pdata[k - 1] : entry->kind;

            g_string_append_printf(words, " %s",
                                   strstr(text ?: "", service) ?: "");
        }
    }
    return g_shell_quote(words->str);
}

JsonNode *
stores_read(World *world, const Scenario *scenario, const char *known,
            NodeId inside, const KnownFailures *accepted)
{
    g_autoptr(JsonObject) all = json_object_new();
    JsonObject *tables = json_object_new(), *unread = json_object_new(),
               *skipped = json_object_new(), *same = json_object_new();
    SimTime date = scenario_command_date(scenario);
    g_autoptr(GHashTable) volumes =
        g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    ScenarioGroup client = {.first = inside, .count = 1};

    g_assert(known == NULL ||
             (known[0] == ' ' &&
              known[strspn(known, STORE_ROWS_STAMP " ")] == '\0'));
    if (inside != 0) {
        client.command = *scenario_command_of(scenario, inside);
    }
    for (unsigned i = 0; i < scenario->group_count + (inside != 0); i++) {
        const ScenarioGroup *group =
            i < scenario->group_count ? &scenario->groups[i] : &client;
        const char *name = scenario_host_name(scenario, group->first);
        g_autoptr(GString) out = g_string_new(NULL),
                           errors = g_string_new(NULL);
        g_autoptr(StoreRows) rows =
            store_rows_new(date, group->state_command != NULL);
        g_autofree char *named = named_tables(group, name, accepted);
        g_autofree char *variables = g_strdup_printf(
            "host=%u known='%s' times='%s' origin=%ld named=%s", group->first,
            known ?: "", g_regex_get_pattern(store_rows_times(date)),
            STORE_ROWS_ORIGIN(date), named);
        Service self = {
            world, group->first, out,          errors,
            rows,  variables,    .same = same, .is_client = group == &client};

        if (group->state_ignore != NULL &&
            g_strv_contains((const char *const *)group->state_ignore, "*")) {
            continue;
        }
        if (group->state_command != NULL && group->command.text == NULL) {
            self.problem = g_strdup("state.command needs a Linux program");
        } else if (group->state_command != NULL) {
            read_command(&self, group->state_command);
        } else if (group->command.text != NULL && !group->command.job) {
            read_service(&self, group, volumes, name, skipped);
        }
        if (self.problem != NULL) {
            json_object_set_string_member(unread, name, self.problem);
        } else {
            store_rows_put(rows, tables, name, group->state_ignore);
        }
        g_strfreev(self.archive.names);
        g_free(self.problem);
    }
    json_object_set_object_member(all, "tables", tables);
    json_object_set_object_member(all, "unread", unread);
    json_object_set_object_member(all, "skipped", skipped);
    json_object_set_object_member(all, "same", same);
    return json_node_init_object(json_node_alloc(), all);
}
