/* SPDX-License-Identifier: Apache-2.0 */
/* Writes, splits and compiles bundles. */
#include "nodes/scripts/bundle.h"

#include <string.h>

#define FIRST_LINE_MAX 10000000u

void
bundle_add(GString *bundle, const char *module, const char *file,
           unsigned first_line, const char *text)
{
    g_autofree char *name = g_strdelimit(g_strdup(file), "\r\n", ' ');

    g_assert((module == NULL) == (bundle->len == 0));
    g_string_append_printf(bundle, BUNDLE_MARK "%u %s %s\n%s%s", first_line,
                           module != NULL ? module : "-", name, text,
                           g_str_has_suffix(text, "\n") ? "" : "\n");
}

static void
free_part(void *data)
{
    BundlePart *part = data;

    g_free(part->module);
    g_free(part->file);
    g_free(part->text);
    g_free(part);
}

/* A first line that has not the proper form stays in the text as a comment. */
static BundlePart *
parse_part(const char *text, const char *end)
{
    const char *body = strchrnul(text, '\n');
    g_autofree char *head = g_strndup(text, (gsize)(body - text));
    g_auto(GStrv) words = g_strsplit(g_strchomp(head), " ", 4);
    BundlePart *part = g_new(BundlePart, 1);
    guint64 line = 1;
    bool marked = g_str_has_prefix(head, BUNDLE_MARK) && body < end &&
                  g_strv_length(words) == 4 &&
                  g_ascii_string_to_unsigned(words[1], 10, 1, FIRST_LINE_MAX,
                                             &line, NULL);

    body = marked ? body + 1 : text;
    *part = (BundlePart){.module = g_strdup(marked ? words[2] : "-"),
                         .file = g_strdup(marked ? words[3] : "script"),
                         .first_line = (unsigned)line,
                         .text = g_strndup(body, (gsize)(end - body))};
    return part;
}

GPtrArray *
bundle_parse(const char *bundle)
{
    GPtrArray *parts = g_ptr_array_new_with_free_func(free_part);

    do {
        const char *next = strstr(bundle, "\n" BUNDLE_MARK);
        const char *end = next != NULL ? next + 1 : strchr(bundle, '\0');

        g_ptr_array_add(parts, parse_part(bundle, end));
        bundle = end;
    } while (*bundle != '\0');
    return parts;
}

static void
compile(lua_State *lua, const BundlePart *part)
{
    if (!sandbox_load(lua, slice_text(part->text), part->file,
                      part->first_line)) {
        lua_error(lua);
    }
}

static int
check_part(lua_State *lua)
{
    compile(lua, lua_touserdata(lua, 1));
    return 0;
}

char *
bundle_check(const char *bundle)
{
    g_autoptr(GPtrArray) parts = bundle_parse(bundle);
    lua_State *lua = sandbox_new(SANDBOX_BYTES_MAX);
    char *wrong = NULL;

    for (unsigned i = 0; wrong == NULL && i < parts->len; i++) {
        const BundlePart *part = parts->pdata[i];

        lua_pushcfunction(lua, check_part);
        lua_pushlightuserdata(lua, parts->pdata[i]);
        if (lua_pcall(lua, 1, 0, 0) != LUA_OK) {
            const char *text = lua_tostring(lua, -1);

            /* Lua has no place for a lack of memory or of stack. */
            wrong = strchr(text, ':') != NULL
                        ? g_strdup(text)
                        : g_strdup_printf("%s: %s", part->file, text);
        }
    }
    sandbox_free(lua);
    /* Lua shows the first byte of such a character as a number. */
    if (wrong != NULL && g_regex_match_simple(" near '<\\\\[0-9]{3}>'$", wrong,
                                              G_REGEX_RAW, 0)) {
        g_autofree char *start = wrong;

        wrong = g_strconcat(start,
                            ": found a character that is not ASCII, "
                            "such as a curly quote or a no-break space",
                            NULL);
    }
    return wrong;
}

void
bundle_load(lua_State *lua, const GPtrArray *parts, const char *text)
{
    BundlePart script = *(const BundlePart *)parts->pdata[0];

    script.text = (char *)text;
    sandbox_copy_globals(lua);
    for (unsigned i = 1; i < parts->len; i++) {
        const BundlePart *part = parts->pdata[i];

        sandbox_offer_text(lua, part->module, slice_text(part->text),
                           part->file);
    }
    compile(lua, &script);
}

char *
bundle_line(const GPtrArray *parts, const char *file, unsigned line)
{
    for (unsigned i = 0; i < parts->len; i++) {
        const BundlePart *part = parts->pdata[i];
        const char *at = part->text;

        if (strcmp(part->file, file) != 0 || line < part->first_line) {
            continue;
        }
        for (unsigned n = part->first_line; n < line && *at != '\0'; n++) {
            at = strchrnul(at, '\n');
            at += *at != '\0';
        }
        return g_strstrip(g_strndup(at, strcspn(at, "\n")));
    }
    return NULL;
}
