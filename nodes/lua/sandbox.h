/* SPDX-License-Identifier: Apache-2.0 */
/* A Lua 5.4 interpreter that does the same on every machine and in every run,
 * and that always comes back.
 *
 * It has Lua's libraries without files, clocks and processes. Whatever could
 * differ between two runs is replaced or absent; seedbed-lua(7) has the list.
 * Instructions and bytes are counted. A script that has used up either gets an
 * error that it cannot catch for long, and sandbox_exhausted() says where.
 *
 * Call Lua only in protected mode: any allocation may fail. Functions that take
 * @lua accept the main thread and all its coroutines. */
#ifndef SEEDBED_SANDBOX_H
#define SEEDBED_SANDBOX_H

#include <glib.h>
#include <lauxlib.h>
#include <lua.h>

#include "nodes/node_inspect.h"

#define SANDBOX_INSTRUCTIONS_MAX 100000000u    /* of one turn */
#define SANDBOX_INSPECT_MAX      1000000u      /* instructions of inspect() */
#define SANDBOX_BYTES_MAX        (256u << 20u) /* the usual limit */

/* Returns an interpreter that holds at most @bytes_max. The caller owns it. */
lua_State *sandbox_new(uint64_t bytes_max);
void sandbox_free(lua_State *lua);
/* A pointer that belongs to the owner, NULL at first. Reading it is cheap. */
void sandbox_set_owner(lua_State *lua, void *owner);
void *sandbox_owner(lua_State *lua);

/* Begins a turn, such as one step of a node: instructions are counted anew, and
 * random numbers come from @dice. */
void sandbox_begin_turn(lua_State *lua, Dice dice);
/* Returns the next random word of this turn. math.random() uses it. */
uint64_t sandbox_random(lua_State *lua);
/* Returns NULL, or, for good, "test.lua:7: ..." with the limit that the script
 * has reached. Borrowed. */
const char *sandbox_exhausted(lua_State *lua);

/* Compiles @text, which begins at line @first_line of the file @name. A byte
 * order mark and a first line with #! are skipped, and bytecode is refused.
 * Pushes the function and returns true, or pushes "name:line: problem". */
bool sandbox_load(lua_State *lua, Slice text, const char *name,
                  unsigned first_line);
/* Returns the source @text without comments and white space, for comparisons.
 * The caller owns it. */
char *sandbox_bare_code(const char *text);

typedef struct SandboxWord {
    const char *text; /* a name, a string or one character, within its source */
    size_t size;
    unsigned line;
} SandboxWord;

/* Returns the SandboxWords of the source @text, without its comments. One empty
 * word comes before them, and two follow. The caller owns the array. */
GArray *sandbox_words(const char *text, unsigned first_line);

/* Gives all code that is loaded or offered from now on a copy of the globals,
 * so that it cannot change those of the code before. Call it once. */
void sandbox_copy_globals(lua_State *lua);
/* Gives the globals from before that copy to the function that sandbox_load()
 * has just pushed. */
void sandbox_use_first_globals(lua_State *lua);

/* require(@name) calls @open once, and returns what that returns. The first
 * offer of a name counts. */
void sandbox_offer(lua_State *lua, const char *name, lua_CFunction open);
/* The same for a module in Lua. @text and @file, its name in errors, are
 * borrowed until sandbox_free(). It is compiled when it is required. */
void sandbox_offer_text(lua_State *lua, const char *name, Slice text,
                        const char *file);

/* Pushes a list of the keys of the table at @index, in the order of pairs().
 * C code that walks a table uses this, and never lua_next(). */
void sandbox_push_keys(lua_State *lua, int index);
/* As luaL_tolstring(), which must not be used: it shows addresses. */
const char *sandbox_to_text(lua_State *lua, int index, size_t *size);
/* Like sandbox_to_text(), for messages: shows the first items of a table. */
const char *sandbox_show(lua_State *lua, int index);
/* Pushes @message and the stack of @thread from @level on, one call a line.
 * Unlike luaL_traceback(), it depends on the order of no table. */
void sandbox_push_traceback(lua_State *lua, lua_State *thread,
                            const char *message, int level);

/* Call it between turns. Calls the function with the @reference in the
 * registry, and shows the table that it returns, or its error. The next turn is
 * not affected, unless the function changes the script's variables. A function
 * that reaches a limit is not called again. */
void sandbox_inspect(lua_State *lua, int reference, NodeInspector *out);

#endif
