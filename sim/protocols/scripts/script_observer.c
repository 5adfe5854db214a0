/* SPDX-License-Identifier: Apache-2.0 */
/* Turns records into calls of observer.lua. */
#include "sim/protocols/scripts/script_observer.h"

#include <inttypes.h>
#include <math.h>
#include <string.h>

#include "nodes/lua/json_tables.h"
#include "nodes/quantity.h"
#include "nodes/scripts/runtime.h"
#include "nodes/scripts/script_error.h"
#include "sim/checks/core_quorum.h"
#include "sim/companion/trace_words.h"
#include "sim/protocols/scripts/script_checks.h"
#include "sim/protocols/scripts/script_unused.h"
#include "sim/trace/trace_probe.h"

#define ENTRIES    "observer" /* in the registry: what observer.lua returns */
#define OTHERS_MAX 24u

static const char prelude[] = {
#include "sim/protocols/scripts/observer.lua.h"
};

typedef struct Observer {
    Checks *checks;
    GPtrArray *parts;  /* of its bundle */
    lua_State *lua;    /* NULL before the first record */
    GPtrArray *names;  /* of the facts that it watches, in its order */
    GHashTable *seen;  /* by name: NULL, or not NULL once it has come */
    GPtrArray *others; /* the names of the first facts that it does not watch */
    GArray *ran;       /* ScriptRan */
    const Record *record;
    NodeId node; /* of the last fact */
    uint64_t fact_count;
    NodeSet damaged; /* their disks have lost data */
    bool excused;    /* damaged disks have cost the quorum */
    bool has_excuse; /* tell_excuse() was called */
    char *error;     /* its first error, and the traceback */
} Observer;

/* The functions of `core` in observer.lua. */

static int
watch(lua_State *lua)
{
    Observer *self = sandbox_owner(lua);
    char *name = g_strdup(lua_tostring(lua, 1));

    g_ptr_array_add(self->names, name);
    g_hash_table_insert(self->seen, name, NULL);
    return 0;
}

static int
now(lua_State *lua)
{
    const Observer *self = sandbox_owner(lua);

    lua_pushinteger(lua, (lua_Integer)checks_now(self->checks));
    return 1;
}

static int
duration(lua_State *lua)
{
    const char *text = luaL_checkstring(lua, 1);
    uint64_t ns;

    if (!quantity_duration(text, &ns, NULL)) {
        luaL_error(lua, "found %s, expected a time such as \"3 s\"", text);
    }
    lua_pushinteger(lua, (lua_Integer)ns);
    return 1;
}

static int
place(lua_State *lua)
{
    const Observer *self = sandbox_owner(lua);
    ScriptPlace at = script_error_place(lua, self->parts, (ScriptPlace){"", 0});

    lua_pushfstring(lua, "%s:%d", at.file, (int)at.line);
    return 1;
}

static int
metric(lua_State *lua)
{
    const Observer *self = sandbox_owner(lua);
    lua_Number value = lua_tonumber(lua, 2);

    if (lua_type(lua, 1) != LUA_TSTRING || lua_type(lua, 2) != LUA_TNUMBER ||
        !(value >= 0 && value < 0x1p63)) {
        luaL_error(lua, "expected a metric's name and a number of at least 0");
    }
    if (value > 0 && value < 1) {
        luaL_error(lua,
                   "found %f, expected 0 or at least 1, because metrics are "
                   "rounded; use a smaller unit, such as ppm",
                   value);
    }
    script_checks_metric(checks_family(self->checks, &script_checks_family),
                         self->node, lua_tostring(lua, 1),
                         (uint64_t)(lua_isinteger(lua, 2)
                                        ? lua_tointeger(lua, 2)
                                        : llround(value)),
                         lua_toboolean(lua, 3));
    return 0;
}

static int
tell(lua_State *lua)
{
    const Observer *self = sandbox_owner(lua);
    g_autoptr(GString) line = g_string_new(NULL);

    trace_words_text(line, lua_tostring(lua, 1), lua_rawlen(lua, 1));
    checks_tell_detail(self->checks, line->str);
    return 0;
}

/* Only the first reason counts. */
static void
tell_excuse(Observer *self, const char *reason)
{
    g_autoptr(GString) line = g_string_new(CHECKS_EXCUSED);

    if (!self->has_excuse) {
        self->has_excuse = true;
        trace_words_text(line, reason, strlen(reason));
        g_string_replace(line, ";", ",", 0); /* a ';' would end the line */
        checks_tell_idle(self->checks, line->str);
    }
}

static int
excuse(lua_State *lua)
{
    tell_excuse(sandbox_owner(lua), luaL_checkstring(lua, 1));
    return 0;
}

/* Returns true if every quorum needs a node that is down. If @among is not
 * NULL, only its nodes count as down. */
static bool
needs_down(const Observer *self, const NodeSet *among)
{
    const ClusterView *view = checks_cluster(self->checks);
    uint8_t able[NODE_SET_MAX + 1] = {0};

    for (NodeId id = 1; id <= MIN(view->node_count, NODE_SET_MAX); id++) {
        able[id] =
            view->nodes[id].up || (among != NULL && !node_set_has(among, id));
    }
    return core_quorum_lack(view, able) != NULL;
}

static int
lacks_quorum(lua_State *lua)
{
    lua_pushboolean(lua, needs_down(sandbox_owner(lua), NULL));
    return 1;
}

static int
excused(lua_State *lua)
{
    Observer *self = sandbox_owner(lua);

    if (!self->excused && needs_down(self, &self->damaged)) {
        self->excused = true;
        tell_excuse(
            self, "every quorum needs a node that is down with a damaged disk");
    }
    lua_pushboolean(lua, self->excused);
    return 1;
}

/* missed(fact, field): the script has read a field that no such fact had. */
static int
missed(lua_State *lua)
{
    const Observer *self = sandbox_owner(lua);
    const Scenario *scenario = checks_scenario(self->checks);
    g_autoptr(GString) field = g_string_new(NULL);
    g_autofree char *key = NULL;

    trace_words_text(field, lua_tostring(lua, 2), lua_rawlen(lua, 2));
    key = g_strconcat("expect.script.fields.", field->str, NULL);
    if (scenario != NULL && script_unused_is_misspelt(scenario, field->str)) {
        checks_lack(
            self->checks, EVIDENCE_ONCE, key,
            "the observer reads the field `%s`, but no fact `%s` has it",
            field->str, lua_tostring(lua, 1));
    }
    return 0;
}

static bool
note_mark(lua_State *lua, unsigned number)
{
    const Observer *self = sandbox_owner(lua);
    ScriptRan ran = {checks_expect(self->checks)->observer.text, number};

    g_array_append_val(self->ran, ran);
    return true;
}

/* Sets the field @name of the table on top to a list of ids. */
static void
set_ids(lua_State *lua, const char *name, NodeId first, unsigned count)
{
    lua_createtable(lua, (int)count, 0);
    for (unsigned i = 0; i < count; i++) {
        lua_pushinteger(lua, first + i);
        lua_rawseti(lua, -2, i + 1);
    }
    lua_setfield(lua, -2, name);
}

/* Functions that run in protected mode. */

static int
load(lua_State *lua)
{
    static const luaL_Reg core[] = {{"watch", watch},
                                    {"now", now},
                                    {"duration", duration},
                                    {"metric", metric},
                                    {"tell", tell},
                                    {"place", place},
                                    {"lacks_quorum", lacks_quorum},
                                    {"excuse", excuse},
                                    {"excused", excused},
                                    {"missed", missed},
                                    {NULL, NULL}};
    const Observer *self = sandbox_owner(lua);
    const Expect *expect = checks_expect(self->checks);

    sandbox_offer(lua, "json", json_tables_open);
    if (!sandbox_load(lua, slice_of(prelude, sizeof(prelude)),
                      RUNTIME_FILES "observer.lua", 1)) {
        return lua_error(lua);
    }
    luaL_newlib(lua, core);
    set_ids(lua, "nodes", 1, checks_node_count(self->checks));
    lua_newtable(lua);
    for (unsigned i = 0; i < expect->host_group_count; i++) {
        const NodeGroup *group = &expect->hosts[i];

        if (group->name[0] != '\0') {
            set_ids(lua, group->name, group->first, group->count);
        }
    }
    lua_setfield(lua, -2, "groups");
    lua_call(lua, 1, 1);
    lua_setfield(lua, LUA_REGISTRYINDEX, ENTRIES);
    bundle_load(lua, self->parts,
                script_marks_insert(lua, self->parts->pdata[0],
                                    SCRIPT_ROLE_OBSERVER, note_mark));
    lua_call(lua, 0, 0);
    return 0;
}

static void
push_entry(lua_State *lua, const char *name)
{
    lua_getfield(lua, LUA_REGISTRYINDEX, ENTRIES);
    lua_getfield(lua, -1, name);
    lua_remove(lua, -2);
}

/* If the script watches @name, pushes a call that only lacks the values of the
 * fact, and returns true. */
static bool
begin_fact(Observer *self, const char *name, NodeId node)
{
    void *key;

    if (!g_hash_table_lookup_extended(self->seen, name, &key, NULL)) {
        if (self->fact_count == 0 && self->others->len < OTHERS_MAX &&
            !g_ptr_array_find_with_equal_func(self->others, name, g_str_equal,
                                              NULL)) {
            g_ptr_array_add(self->others, g_strdup(name));
        }
        return false;
    }
    g_hash_table_insert(self->seen, key, self);
    self->fact_count++;
    self->node = node;
    checks_read_fact(self->checks);
    push_entry(self->lua, "fact");
    lua_pushstring(self->lua, name);
    lua_pushinteger(self->lua, node);
    return true;
}

/* Pushes a table with the values of @probe under their @names. */
static void
push_values(lua_State *lua, const Effect *probe, const char *names)
{
    Slice payload = record_payload(probe);

    lua_createtable(lua, 0, (int)MIN(probe->probe.count, PROBE_VALUES_MAX));
    for (unsigned i = 0; i < MIN(probe->probe.count, PROBE_VALUES_MAX); i++) {
        size_t size = strcspn(names, " ");

        if (size > 0) {
            lua_pushlstring(lua, names, size);
        } else {
            lua_pushinteger(lua, i + 1);
        }
        lua_pushinteger(lua, (lua_Integer)probe->probe.values[i]);
        lua_rawset(lua, -3);
        names += size + (names[size] == ' ');
    }
    if (payload.size > 0) {
        lua_pushlstring(lua, (const char *)payload.data, payload.size);
        lua_setfield(lua, -2, "payload");
    }
}

static void
deliver_probe(Observer *self, const Effect *probe, NodeId node)
{
    lua_State *lua = self->lua;
    Slice payload = record_payload(probe);
    const char *text = payload.size > 0 ? (const char *)payload.data : "";
    const char *blank = memchr(text, ' ', payload.size);
    const char *values;
    const char *name = trace_probe_name(probe->probe.id, &values);

    if (probe->probe.id == PROBE_FACT && blank != NULL) {
        name = lua_pushlstring(lua, text, (size_t)(blank - text));
        if (begin_fact(self, name, node)) {
            lua_pushlstring(lua, blank, payload.size - (size_t)(blank - text));
            lua_call(lua, 3, 0);
        }
    } else if (begin_fact(self,
                          name != NULL
                              ? name
                              : lua_pushfstring(lua, "probe %I",
                                                (lua_Integer)probe->probe.id),
                          node)) {
        push_values(lua, probe, values);
        lua_call(lua, 3, 0);
    }
    lua_settop(lua, 0);
}

static void
deliver_life(Observer *self, const char *name, NodeId node)
{
    if (begin_fact(self, name, node)) {
        lua_newtable(self->lua);
        lua_call(self->lua, 3, 0);
    }
}

static int
deliver(lua_State *lua)
{
    Observer *self = sandbox_owner(lua);
    const Record *record = self->record;
    NodeId node = event_cell(record->event);
    uint64_t before = self->fact_count;

    if (record->input != NULL && record->input->kind == INPUT_START) {
        deliver_life(self, "node.start", node);
    }
    for (unsigned i = 0; record->fx != NULL && i < record->fx->count; i++) {
        if (record->fx->items[i].kind == EFFECT_PROBE) {
            deliver_probe(self, &record->fx->items[i], node);
        }
    }
    for (unsigned i = 0; i < record->fact_count; i++) {
        const Fact *fact = &record->facts[i];

        if (fact->kind == FACT_CRASH || fact->kind == FACT_HALT) {
            deliver_life(self, "node.stop", fact->node);
        } else if (fact->kind == FACT_DAMAGE && fact->node <= NODE_SET_MAX) {
            node_set_add(&self->damaged, fact->node);
        }
    }
    /* Without a fact, nothing has changed for the invariants. */
    if (self->fact_count != before) {
        push_entry(lua, "settle");
        lua_call(lua, 0, 0);
    }
    return 0;
}

static int
end(lua_State *lua)
{
    push_entry(lua, "finish");
    lua_call(lua, 0, 0);
    return 0;
}

/* Describes an error while its stack is still there. */
static int
describe(lua_State *lua)
{
    Observer *self = sandbox_owner(lua);

    if (sandbox_exhausted(lua) == NULL) {
        const char *message = sandbox_show(lua, 1);
        char *first;

        sandbox_push_traceback(lua, lua, "", 1);
        first = script_error_text(
            message, self->parts,
            script_error_place(lua, self->parts, (ScriptPlace){NULL, 0}));
        self->error = g_strconcat(g_strdelimit(first, "\n", ' '),
                                  lua_tostring(lua, -1), NULL);
        g_free(first);
    }
    return 1;
}

/* After an error, reports a violation and calls nothing any more. */
static void
protect(Observer *self, lua_CFunction function)
{
    lua_State *lua = self->lua;

    if (self->error != NULL) {
        if (!checks_whole(self->checks) || sandbox_exhausted(lua) != NULL) {
            return;
        }
        g_clear_pointer(&self->error, g_free); /* the failure is known */
    }
    sandbox_begin_turn(lua, (Dice){0});
    lua_pushcfunction(lua, describe);
    lua_pushcfunction(lua, function);
    if (lua_pcall(lua, 0, 0, 1) != LUA_OK || sandbox_exhausted(lua) != NULL) {
        if (self->error == NULL) {
            self->error = g_strdup(sandbox_exhausted(lua) != NULL
                                       ? sandbox_exhausted(lua)
                                       : "an error has no text");
        }
        script_checks_fail(checks_family(self->checks, &script_checks_family),
                           "observer", self->node,
                           slice_of(self->error, strlen(self->error)));
    }
    lua_settop(lua, 0);
}

/* The script runs with the first record, when the story can be told. */
static void
observe(void *family, const Record *record)
{
    Observer *self = family;

    if (self->lua == NULL) {
        self->parts = bundle_parse(checks_expect(self->checks)->observer.text);
        self->names = g_ptr_array_new_with_free_func(g_free);
        self->others = g_ptr_array_new_with_free_func(g_free);
        self->ran = g_array_new(FALSE, FALSE, sizeof(ScriptRan));
        self->seen = g_hash_table_new(g_str_hash, g_str_equal);
        self->lua = sandbox_new(SANDBOX_BYTES_MAX);
        sandbox_set_owner(self->lua, self);
        protect(self, load);
    }
    self->record = record;
    protect(self, deliver);
}

static void
finish(void *family, G_GNUC_UNUSED SimTime at)
{
    Observer *self = family;
    g_autoptr(GString) missing = g_string_new(NULL);
    g_autofree char *text = NULL;
    bool needed = false;

    if (self->lua == NULL || !checks_whole(self->checks)) {
        return;
    }
    self->node = 0;
    protect(self, end);
    for (unsigned i = 0; i < self->names->len; i++) {
        const char *name = self->names->pdata[i];

        if (g_hash_table_lookup(self->seen, name) == NULL) {
            size_t from =
                g_string_append(missing, missing->len > 0 ? ", " : "")->len;
            g_autofree char *key = NULL;

            trace_words_text(missing, name, strlen(name));
            key = g_strconcat("expect.script.", missing->str + from, NULL);
            needed |= !evidence_is_waived(checks_expect(self->checks), key);
            if (self->fact_count > 0) {
                checks_lack(self->checks, EVIDENCE_ONCE, key,
                            "the observer waited in vain for the fact %s; "
                            "compare that name with the calls of fact()",
                            missing->str + from);
            }
        }
    }
    if (missing->len == 0) {
        script_unused_find_marks(self->checks, self->ran,
                                 checks_expect(self->checks)->observer.text,
                                 "expect.", SCRIPT_ROLE_OBSERVER);
    }
    text = g_strdup_printf("the observer waited in vain for the fact %s",
                           missing->str);
    if (self->fact_count == 0 && (needed || missing->len == 0)) {
        checks_doubt(self->checks, missing->len > 0
                                       ? text
                                       : "the observer asks for no fact: call "
                                         "on() or latest() at its start");
    }
}

static void
summarise(const void *family, GString *out)
{
    const Observer *self = family;

    g_string_append_printf(out, "  observer    %" PRIu64 " fact%s seen",
                           self->fact_count, self->fact_count == 1 ? "" : "s");
    for (unsigned i = 0;
         self->lua != NULL && self->fact_count == 0 && i < self->others->len;
         i++) {
        const char *name = self->others->pdata[i];

        g_string_append(out, i == 0 ? "; the run had " : ", ");
        trace_words_text(out, name, MIN(strlen(name), 40));
        g_string_append(out, i + 1 == OTHERS_MAX ? ", ..." : "");
    }
    g_string_append_c(out, '\n');
}

static bool
asked(const Expect *expect)
{
    return expect->observer.text != NULL;
}

static void *
make(Checks *checks, G_GNUC_UNUSED void *shared)
{
    Observer *self = g_new0(Observer, 1);

    self->checks = checks;
    return self;
}

static void
destroy(void *family)
{
    Observer *self = family;

    if (self->lua != NULL) {
        sandbox_free(self->lua);
        g_ptr_array_unref(self->parts);
        g_hash_table_unref(self->seen);
        g_ptr_array_unref(self->names);
        g_ptr_array_unref(self->others);
        g_array_unref(self->ran);
    }
    g_free(self->error);
    g_free(self);
}

const CheckFamily script_observer_family = {
    .name = "observer",
    .asked = asked,
    .make = make,
    .free = destroy,
    .observe = observe,
    .finish = finish,
    .summarise = summarise,
};
