/* SPDX-License-Identifier: Apache-2.0 */
/* Finds places in the stack of a coroutine, and in messages. */
#include "nodes/scripts/script_error.h"

#include <string.h>

#include "nodes/scripts/runtime.h"

/* Lua needs time in proportion to the level to find a call. */
#define LEVELS_MAX 100
#define ASSERTION  "assertion failed!"

ScriptPlace
script_error_place(lua_State *thread, const GPtrArray *parts,
                   ScriptPlace fallback)
{
    lua_Debug call;

    for (int level = 0;
         level < LEVELS_MAX && lua_getstack(thread, level, &call); level++) {
        lua_getinfo(thread, "Sl", &call);
        for (unsigned i = 0; call.currentline > 0 && i < parts->len; i++) {
            const BundlePart *part = parts->pdata[i];

            /* The name of the file follows an '@'. */
            if (strcmp(call.source + 1, part->file) == 0) {
                return (ScriptPlace){part->file, (unsigned)call.currentline};
            }
        }
    }
    return fallback;
}

/* Returns what follows "file:line: " in @message, or NULL if it does not begin
 * like that. */
static const char *
after_place(const char *message)
{
    const char *colon = message + strcspn(message, ":\n");
    size_t digits = *colon == ':' ? strspn(colon + 1, G_CSET_DIGITS) : 0;

    return digits > 0 && g_str_has_prefix(colon + 1 + digits, ": ")
               ? colon + digits + 3
               : NULL;
}

char *
script_error_text(const char *message, const GPtrArray *parts,
                  ScriptPlace place)
{
    const char *rest = after_place(message);
    g_autofree char *code = NULL;
    /* An error that was caught and raised again has another place. */
    g_autofree char *asserted_here =
        g_strdup_printf("%s:%u: " ASSERTION, place.file ?: "", place.line);

    if (place.file == NULL ||
        (rest != NULL && strcmp(message, asserted_here) != 0 &&
         !g_str_has_prefix(message, RUNTIME_FILES))) {
        return g_strdup(message);
    }
    rest = rest != NULL ? rest : message;
    if (strcmp(rest, ASSERTION) == 0) {
        code = bundle_line(parts, place.file, place.line);
    }
    return g_strdup_printf("%s:%u: %s%s", place.file, place.line,
                           code != NULL ? "assertion failed: " : "",
                           code != NULL ? code : rest);
}
