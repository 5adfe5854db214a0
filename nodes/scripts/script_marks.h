/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the checks and faults in the text of a script, and marks them, so that
 * a run can tell which of them never ran. Modules have no marks. */
#ifndef SEEDBED_SCRIPT_MARKS_H
#define SEEDBED_SCRIPT_MARKS_H

#include "nodes/scripts/bundle.h"

typedef enum ScriptRole {
    SCRIPT_ROLE_NODE, /* its assertions guard code that need not run */
    SCRIPT_ROLE_CLIENT,
    SCRIPT_ROLE_OBSERVER,
} ScriptRole;

typedef struct ScriptMark {
    SandboxWord word; /* `assert`, `fault`, or the `if` before a failure */
    bool is_fault;
} ScriptMark;

/* Is called when the mark @number of a script first runs. If it returns false,
 * it is also called the next time. */
typedef bool ScriptMarkHook(lua_State *lua, unsigned number);

/* Returns the ScriptMarks of @script. The caller owns the array. */
GArray *script_marks_find(const BundlePart *script, ScriptRole role);
/* Returns the text of @script with its marks, and defines the global function
 * that they call. Leaves the text on the stack, which owns it. */
const char *script_marks_insert(lua_State *lua, const BundlePart *script,
                                ScriptRole role, ScriptMarkHook *hook);

#endif
