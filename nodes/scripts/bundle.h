/* SPDX-License-Identifier: Apache-2.0 */
/* A bundle is a script and its modules in one text. Nodes get it as their
 * input, and run folders store it. Each part begins with a line
 *
 *     --@seedbed LINE MODULE FILE
 *
 * which says that it comes from LINE of FILE. The first part is the script,
 * whose MODULE is "-". A text without such lines is a script alone. */
#ifndef SEEDBED_BUNDLE_H
#define SEEDBED_BUNDLE_H

#include <glib.h>

#include "nodes/lua/sandbox.h"

#define BUNDLE_MARK "--@seedbed "

typedef struct BundlePart {
    char *module, *file;
    unsigned first_line;
    char *text;
} BundlePart;

/* Appends a part to @bundle. @module is NULL for the script. */
void bundle_add(GString *bundle, const char *module, const char *file,
                unsigned first_line, const char *text);
/* Returns the parts of @bundle, at least one BundlePart. The caller owns the
 * array. */
GPtrArray *bundle_parse(const char *bundle);
/* Returns the first syntax error of any part as "file:line: what is wrong", or
 * NULL if there is none. The caller owns it. */
char *bundle_check(const char *bundle);
/* Offers the modules of @parts, which are borrowed until sandbox_free(), and
 * pushes @text, the marked script, as a function. Raises an error if it does
 * not compile. They get globals of their own, so load and offer all built-in
 * code first. */
void bundle_load(lua_State *lua, const GPtrArray *parts, const char *text);
/* Returns @line of @file without its indentation, or NULL if no part has it.
 * The caller owns it. */
char *bundle_line(const GPtrArray *parts, const char *file, unsigned line);

#endif
