/* SPDX-License-Identifier: Apache-2.0 */
/* Gives errors a line of the user's own code, also those that a built-in module
 * raises. Nothing here allocates in the interpreter or raises an error. */
#ifndef SEEDBED_SCRIPT_ERROR_H
#define SEEDBED_SCRIPT_ERROR_H

#include "nodes/scripts/bundle.h"

typedef struct ScriptPlace {
    const char *file; /* of a BundlePart; NULL: the place is not known */
    unsigned line;
} ScriptPlace;

/* Returns the innermost call of @thread that is in one of @parts, or @fallback
 * if there is none. */
ScriptPlace script_error_place(lua_State *thread, const GPtrArray *parts,
                               ScriptPlace fallback);
/* Returns @message as "file:line: what", with @place unless it has a place in
 * @parts. An assert() without a message shows its line of code. The caller owns
 * the result. */
char *script_error_text(const char *message, const GPtrArray *parts,
                        ScriptPlace place);

#endif
