/* SPDX-License-Identifier: Apache-2.0 */
/* The tasks of a script. A task is running, ready or waiting. All deadlines
 * share one timer of the host, so a wait costs O(log n). */
#include "nodes/scripts/runtime_private.h"

/* A task that goes on this often in a row, each time less than SHORT_WAIT after
 * the last time, would never let the run reach its end. */
#define SHORT_WAITS_MAX 200000u
#define SHORT_WAIT      SIM_US
#define CLOSING_MAX     100u

struct RuntimeTask {
    uint32_t id;
    uint32_t tickets; /* so far; the low half of the valid ticket */
    lua_State *thread;
    int reference; /* keeps `thread` alive */
    int count;     /* values on its stack with which it goes on */
    bool waiting, background;
    SimTime deadline; /* SIM_NEVER: it is not in Runtime.deadlines */
    uint64_t order;   /* among equal deadlines */
    SimTime resumed_at;
    unsigned short_waits;
    ScriptPlace origin; /* where it was started */
    GList in_ready, in_foreground;
};

static int
by_deadline(const void *one, const void *other)
{
    const RuntimeTask *a = one, *b = other;

    if (a->deadline != b->deadline) {
        return a->deadline < b->deadline ? -1 : 1;
    }
    return a->order < b->order ? -1 : a->order > b->order;
}

void
runtime_tasks_init(Runtime *runtime)
{
    runtime->tasks = g_hash_table_new_full(NULL, NULL, NULL, g_free);
    runtime->deadlines = g_tree_new(by_deadline);
    runtime->timer_at = SIM_NEVER;
}

void
runtime_tasks_clear(Runtime *runtime)
{
    g_tree_unref(runtime->deadlines);
    g_hash_table_unref(runtime->tasks);
}

static RuntimeTask *
find(const Runtime *runtime, uint64_t id)
{
    return g_hash_table_lookup(runtime->tasks, GSIZE_TO_POINTER(id));
}

/* Returns NULL if no task waits with @ticket. */
static RuntimeTask *
find_waiting(const Runtime *runtime, uint64_t ticket)
{
    RuntimeTask *task = find(runtime, ticket >> 32);

    return task != NULL && task->waiting && task->tickets == (uint32_t)ticket
               ? task
               : NULL;
}

static RuntimeTask *
earliest(const Runtime *runtime)
{
    GTreeNode *node = g_tree_node_first(runtime->deadlines);

    return node != NULL ? g_tree_node_key(node) : NULL;
}

static void
end_wait(Runtime *runtime, RuntimeTask *task)
{
    g_assert(task->waiting);
    if (task->deadline != SIM_NEVER) {
        g_tree_remove(runtime->deadlines, task);
    }
    task->waiting = false;
    task->tickets++;
}

/* @task is neither ready nor waiting. */
static void
forget(Runtime *runtime, lua_State *lua, RuntimeTask *task)
{
    if (!task->background) {
        g_queue_unlink(&runtime->foreground, &task->in_foreground);
    }
    luaL_unref(lua, LUA_REGISTRYINDEX, task->reference);
    g_hash_table_remove(runtime->tasks, GSIZE_TO_POINTER(task->id));
}

static RuntimeTask *
check_running(lua_State *lua)
{
    RuntimeTask *task = runtime_of(lua)->running;

    runtime_refuse_inspect(lua);
    if (task == NULL || task->thread != lua || !lua_isyieldable(lua)) {
        luaL_error(lua, "cannot wait inside a coroutine or a function that "
                        "Lua's library calls; use spawn()");
    }
    g_assert(task != NULL);
    return task;
}

uint64_t
runtime_ticket(lua_State *lua)
{
    RuntimeTask *task = check_running(lua);

    return (uint64_t)task->id << 32 | ++task->tickets;
}

int
runtime_wait(lua_State *lua, SimTime deadline)
{
    Runtime *runtime = runtime_of(lua);
    RuntimeTask *task = check_running(lua);

    task->waiting = true;
    task->deadline = deadline;
    task->order = runtime->waits++;
    if (deadline != SIM_NEVER) {
        g_tree_insert(runtime->deadlines, task, task);
    }
    return lua_yield(lua, 0);
}

static void
wake(Runtime *runtime, lua_State *lua, RuntimeTask *task, int count)
{
    if (lua_status(task->thread) != LUA_YIELD) {
        luaL_error(lua, "a task was resumed or closed as a coroutine");
    }
    if (!lua_checkstack(task->thread, count)) {
        luaL_error(lua, "too many values for a task");
    }
    lua_xmove(lua, task->thread, count);
    task->count = count;
    end_wait(runtime, task);
    g_queue_push_tail_link(&runtime->ready, &task->in_ready);
}

bool
runtime_wake(lua_State *lua, uint64_t ticket, int count)
{
    RuntimeTask *task = find_waiting(runtime_of(lua), ticket);

    g_assert(count >= 0 && count <= lua_gettop(lua));
    if (task == NULL) {
        lua_pop(lua, count);
        return false;
    }
    wake(runtime_of(lua), lua, task, count);
    return true;
}

ScriptPlace
runtime_tasks_place(lua_State *thread)
{
    const Runtime *runtime = runtime_of(thread);
    const BundlePart *script = runtime->parts->pdata[0];

    return script_error_place(
        thread, runtime->parts,
        runtime->running != NULL
            ? runtime->running->origin
            : (ScriptPlace){script->file, script->first_line});
}

static void
resume(Runtime *runtime, RuntimeTask *task)
{
    lua_State *lua = runtime->lua;
    int count, status;

    runtime->running = task;
    status = lua_resume(task->thread, lua, task->count, &count);
    runtime->running = NULL;
    if (sandbox_exhausted(task->thread) != NULL) {
        runtime_fail(runtime, task->thread, sandbox_exhausted(lua),
                     task->origin);
    } else if (status == LUA_OK) {
        forget(runtime, lua, task);
    } else if (status != LUA_YIELD) {
        lua_xmove(task->thread, lua, 1);
        runtime_fail(runtime, task->thread, sandbox_show(lua, -1),
                     task->origin);
    } else if (!task->waiting) {
        runtime_fail(runtime, task->thread,
                     "found coroutine.yield() outside a coroutine; use sleep()",
                     task->origin);
    }
}

bool
runtime_tasks_run(Runtime *runtime)
{
    SimTime now = runtime->input->now;
    RuntimeTask *task;

    if (runtime->ready.length == 0) {
        task = earliest(runtime);
        if (task == NULL || task->deadline > now) {
            return false;
        }
        lua_pushnil(runtime->lua);
        lua_pushliteral(runtime->lua, "timeout");
        wake(runtime, runtime->lua, task, 2);
    }
    task = g_queue_pop_head_link(&runtime->ready)->data;
    task->short_waits =
        now - task->resumed_at < SHORT_WAIT ? task->short_waits + 1 : 0;
    task->resumed_at = now;
    if (task->short_waits > SHORT_WAITS_MAX) {
        runtime_fail(runtime, task->thread,
                     "endless loop: the task waits again and again, but time "
                     "hardly advances; a time without a unit is in nanoseconds",
                     task->origin);
    } else {
        resume(runtime, task);
    }
    return true;
}

void
runtime_tasks_settle(Runtime *runtime)
{
    const RuntimeTask *first = earliest(runtime);
    const RuntimeTask *oldest = g_queue_peek_head(&runtime->foreground);
    SimTime at = runtime->ready.length > 0 ? runtime->input->now
                 : first != NULL           ? first->deadline
                                           : SIM_NEVER;
    ScriptPlace place = {0};

    if (at != runtime->timer_at) {
        runtime->timer_at = at;
        effects_timer(runtime->fx, RUNTIME_TIMER, at);
    }
    if (oldest != NULL) {
        place =
            script_error_place(oldest->thread, runtime->parts, oldest->origin);
    }
    if (place.file != runtime->stated.file ||
        place.line != runtime->stated.line ||
        (runtime->input->kind == INPUT_START &&
         g_hash_table_size(runtime->tasks) == 0)) {
        runtime->stated = place;
        runtime_state(runtime,
                      oldest != NULL ? PROBE_SCRIPT_WAITS
                                     : PROBE_SCRIPT_FINISHED,
                      place.line, oldest != NULL ? place.file : "");
    }
}

/* start(background, work, ...) returns the id of a new task. A task of a
 * background task is in the background, too. */
static int
start(lua_State *lua)
{
    Runtime *runtime = runtime_of(lua);
    const RuntimeTask *parent = runtime->running;
    int count = lua_gettop(lua) - 1;
    RuntimeTask fresh = {.origin = runtime_tasks_place(lua),
                         .background = lua_toboolean(lua, 1),
                         .count = count - 1};
    RuntimeTask *task;

    runtime_refuse_inspect(lua);
    luaL_checktype(lua, 2, LUA_TFUNCTION);
    fresh.thread = lua_newthread(lua);
    if (!lua_checkstack(fresh.thread, count) || runtime->last_id == INT32_MAX) {
        return luaL_error(lua, "cannot start another task");
    }
    fresh.reference = luaL_ref(lua, LUA_REGISTRYINDEX);
    fresh.id = ++runtime->last_id;
    lua_xmove(lua, fresh.thread, count);
    if (parent != NULL) {
        fresh.background |= parent->background;
        fresh.resumed_at = parent->resumed_at;
        fresh.short_waits = parent->short_waits;
    }
    task = g_memdup2(&fresh, sizeof(fresh));
    task->in_ready.data = task->in_foreground.data = task;
    g_hash_table_insert(runtime->tasks, GSIZE_TO_POINTER(task->id), task);
    g_queue_push_tail_link(&runtime->ready, &task->in_ready);
    if (!task->background) {
        g_queue_push_tail_link(&runtime->foreground, &task->in_foreground);
    }
    lua_pushinteger(lua, task->id);
    return 1;
}

/* cancel(id) ends a task, and closes its <close> variables. If that raises an
 * error, returns true and the error. */
static int
cancel(lua_State *lua)
{
    Runtime *runtime = runtime_of(lua);
    RuntimeTask *task = find(runtime, (uint64_t)luaL_checkinteger(lua, 1));
    lua_State *thread;
    lua_Debug call;
    int status;

    runtime_refuse_inspect(lua);
    if (task == NULL) {
        return 0;
    }
    thread = task->thread;
    if (lua_status(thread) == LUA_OK && lua_getstack(thread, 0, &call)) {
        return luaL_error(lua, "a task cannot cancel itself; return instead");
    }
    if (runtime->closing == CLOSING_MAX) {
        return luaL_error(lua, "too many tasks cancel each other");
    }
    lua_rawgeti(lua, LUA_REGISTRYINDEX, task->reference);
    if (task->waiting) {
        end_wait(runtime, task);
    } else {
        g_queue_unlink(&runtime->ready, &task->in_ready);
    }
    forget(runtime, lua, task);
    runtime->closing++;
    status = lua_resetthread(thread);
    runtime->closing--;
    if (status != LUA_OK) {
        lua_pushboolean(lua, true);
        lua_xmove(thread, lua, 1);
        return 2;
    }
    return 0;
}

/* ticket(), wait(limit), wake(ticket, ...): see runtime.h. */
static int
take_ticket(lua_State *lua)
{
    lua_pushinteger(lua, (lua_Integer)runtime_ticket(lua));
    return 1;
}

static int
wait_at_most(lua_State *lua)
{
    return runtime_wait(lua, lua_isnoneornil(lua, 1)
                                 ? SIM_NEVER
                                 : runtime_input(lua)->now +
                                       runtime_check_duration(lua, 1));
}

static int
wake_with(lua_State *lua)
{
    uint64_t ticket = (uint64_t)luaL_checkinteger(lua, 1);

    runtime_refuse_inspect(lua);
    lua_pushboolean(lua, runtime_wake(lua, ticket, lua_gettop(lua) - 1));
    return 1;
}

/* waits(ticket) returns true if a task still waits with that ticket. */
static int
waits(lua_State *lua)
{
    uint64_t ticket = (uint64_t)luaL_checkinteger(lua, 1);

    lua_pushboolean(lua, find_waiting(runtime_of(lua), ticket) != NULL);
    return 1;
}

void
runtime_tasks_open(lua_State *lua)
{
    static const luaL_Reg functions[] = {{"start", start},
                                         {"cancel", cancel},
                                         {"ticket", take_ticket},
                                         {"wait", wait_at_most},
                                         {"wake", wake_with},
                                         {"waits", waits},
                                         {NULL, NULL}};

    luaL_setfuncs(lua, functions, 0);
}
