/* SPDX-License-Identifier: Apache-2.0 */
/* `assert(x)` becomes `MARK(7, assert)(x)`, and `if x` becomes
 * `if MARK(8, true) and x`. MARK returns its second argument. */
#include "nodes/scripts/script_marks.h"

#include <string.h>

#define MARK "seedbed_mark"

typedef struct Marks {
    ScriptMarkHook *hook;
    size_t count;
    bool told[];
} Marks;

/* @words has a blank before and after each word. */
static bool
is_one_of(const SandboxWord *word, const char *words)
{
    const char *at = words;

    while (word->size > 0 && (at = memmem(at + 1, strlen(at + 1), word->text,
                                          word->size)) != NULL) {
        if (at[-1] == ' ' && at[word->size] == ' ') {
            return true;
        }
    }
    return false;
}

/* A call such as assert(false) is meant to be unreachable. */
static bool
calls(const SandboxWord *at, const char *names)
{
    return is_one_of(at, names) && is_one_of(at + 1, " ( { ") &&
           !is_one_of(at - 1, " . : function ") &&
           !is_one_of(at + 2, " false nil ");
}

/* Returns true if the words after this `then` fail the observer. */
static bool
fails(const SandboxWord *then)
{
    return is_one_of(then + 1, " error ") ||
           (is_one_of(then + 1, " return ") && is_one_of(then + 2, " false "));
}

GArray *
script_marks_find(const BundlePart *script, ScriptRole role)
{
    GArray *marks = g_array_new(FALSE, FALSE, sizeof(ScriptMark));
    /* With _ENV, a script can hide the global function. */
    g_autoptr(GArray) words = sandbox_words(
        strstr(script->text, "_ENV") == NULL &&
                (role != SCRIPT_ROLE_NODE || strstr(script->text, "fault"))
            ? script->text
            : "",
        script->first_line);
    const SandboxWord *test = NULL; /* an `if` that may be a check */
    unsigned depth = 0, branch = 0; /* the depth of the outermost `if`, or 0 */
    bool observes = role == SCRIPT_ROLE_OBSERVER;

    for (unsigned i = 1; i + 2 < words->len; i++) {
        const SandboxWord *at = &g_array_index(words, SandboxWord, i);
        ScriptMark mark = {*at, !observes && calls(at, " fault ")};

        /* A branch of a client may handle an error that never comes. */
        if (mark.is_fault ||
            (calls(at, " assert ") &&
             (observes || (role == SCRIPT_ROLE_CLIENT && branch == 0 &&
                           !is_one_of(at - 1, " and or "))))) {
            g_array_append_val(marks, mark);
            test = NULL;
        } else if (is_one_of(at, " if ") && branch == 0) {
            test = at;
            branch = ++depth;
        } else if (is_one_of(at, " if do function repeat ")) {
            depth++;
        } else if (is_one_of(at, " end until ")) {
            branch = branch == depth-- ? 0 : branch;
        } else if (is_one_of(at, " then ")) {
            if (observes && test != NULL && fails(at)) {
                g_array_append_val(marks, ((ScriptMark){*test, false}));
            }
            test = NULL;
        }
    }
    return marks;
}

static int
pass_mark(lua_State *lua)
{
    Marks *marks = lua_touserdata(lua, lua_upvalueindex(1));
    size_t number = (size_t)lua_tointeger(lua, 1);

    if (number < marks->count && !marks->told[number]) {
        marks->told[number] = marks->hook(lua, (unsigned)number);
    }
    lua_settop(lua, 2);
    return 1;
}

const char *
script_marks_insert(lua_State *lua, const BundlePart *script, ScriptRole role,
                    ScriptMarkHook *hook)
{
    GArray *found = script_marks_find(script, role);
    GString *text = g_string_new(NULL);
    const char *rest = script->text;
    size_t count = found->len;
    Marks *marks;

    for (unsigned i = 0; i < count; i++) {
        const SandboxWord *word = &g_array_index(found, ScriptMark, i).word;

        g_assert(word->text >= rest);
        g_string_append_len(text, rest, word->text - rest);
        if (is_one_of(word, " if ")) {
            g_string_append_printf(text, "if " MARK "(%u, true) and ", i);
        } else {
            g_string_append_printf(text, MARK "(%u, %.*s)", i, (int)word->size,
                                   word->text);
        }
        rest = word->text + word->size;
    }
    g_array_unref(found);
    lua_pushstring(lua, g_string_append(text, rest)->str);
    g_string_free(text, TRUE);
    marks = lua_newuserdatauv(lua, sizeof *marks + count, 0);
    *marks = (Marks){hook, count};
    memset(marks->told, 0, count);
    lua_pushcclosure(lua, pass_mark, 1);
    lua_setglobal(lua, MARK);
    return lua_tostring(lua, -1);
}
