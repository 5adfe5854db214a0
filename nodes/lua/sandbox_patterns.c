/* SPDX-License-Identifier: Apache-2.0 */
/* Counts the steps of string.find(), match(), gmatch() and gsub() as
 * instructions. Lua's matcher cannot be interrupted, and a pattern can need
 * exponential time. So each search is first made here, without results. */
#include <glib.h>
#include <string.h>

#include "nodes/lua/sandbox_private.h"

#define STEPS_PER_INSTRUCTION 2u
#define BYTES_PER_STEP        16u /* of a search for plain text */
/* Beyond these two, Lua raises an error. */
#define DEPTH_MAX    200u
#define CAPTURES_MAX 32u

/* Strings of Lua end with a NUL, so both ends may be read. */
typedef struct Search {
    const char *text, *text_end, *pattern_end;
    uint64_t steps;
    bool over; /* the steps are used up, or Lua will raise an error here */
    struct {
        const char *start, *end; /* end: NULL while it is open */
    } captures[CAPTURES_MAX];
} Search;

static const char *match(Search *search, const char *at, const char *item,
                         unsigned captures, unsigned depth);

static bool
in_class(char c, char letter)
{
    static const guint16 kinds['z' + 1] = {
        ['a'] = G_ASCII_ALPHA, ['c'] = G_ASCII_CNTRL, ['d'] = G_ASCII_DIGIT,
        ['g'] = G_ASCII_GRAPH, ['l'] = G_ASCII_LOWER, ['p'] = G_ASCII_PUNCT,
        ['u'] = G_ASCII_UPPER, ['w'] = G_ASCII_ALNUM, ['x'] = G_ASCII_XDIGIT};
    int name = g_ascii_isalpha(letter) ? letter | 0x20 : 0;
    bool member = (g_ascii_table[(guchar)c] & kinds[name]) != 0;

    if (name == 's' || name == 'z') {
        member = name == 's' ? c == ' ' || (c >= '\t' && c <= '\r') : c == '\0';
    } else if (kinds[name] == 0) {
        return c == letter;
    }
    return member == (name == letter);
}

/* Returns true if @c is one of the characters that @item up to @end names. */
static bool
accepts(const char *item, const char *end, char c)
{
    bool wanted, member = false;

    if (*item != '[') {
        return *item == '%' ? in_class(c, item[1]) : *item == '.' || *item == c;
    }
    wanted = item[1] != '^';
    for (item += wanted ? 1 : 2; item < end - 1 && !member; item++) {
        if (*item == '%') {
            member = in_class(c, *++item);
        } else if (item[1] == '-' && item + 3 < end) {
            member = (guchar)c >= (guchar)*item && (guchar)c <= (guchar)item[2];
            item += 2;
        } else {
            member = *item == c;
        }
    }
    return member == wanted;
}

/* Returns the end of the character, class or set at @item. */
static const char *
skip_item(Search *search, const char *item)
{
    const char *end = search->pattern_end;
    const char *at = item + (*item == '%');

    if (*item == '[') {
        at += item[1] == '^' ? 2 : 1;
        do {
            at += at < end && *at == '%' ? 2 : 1;
        } while (at < end && *at != ']');
    }
    search->over |= at >= end;
    return at + 1;
}

/* Matches %b, %f or %1 at *@item, and moves *@item behind it. Returns the place
 * in the text behind it, or NULL. */
static const char *
match_special(Search *search, const char *at, const char **item,
              unsigned captures)
{
    const char *rest = *item + 2;
    unsigned number = (unsigned)(rest[-1] - '1');
    size_t size;

    if (rest[-1] == 'f') {
        *item = skip_item(search, rest);
        search->over |= *rest != '[';
        return !search->over && accepts(rest, *item, *at) &&
                       !accepts(rest, *item,
                                (char)(at > search->text ? at[-1] : 0))
                   ? at
                   : NULL;
    }
    if (rest[-1] == 'b') {
        search->over |= search->pattern_end - rest < 2;
        if (search->over || *at != rest[0]) {
            return NULL;
        }
        *item = rest + 2;
        for (size = 1; size > 0 && ++at < search->text_end; search->steps++) {
            size = *at == rest[1] ? size - 1 : size + (*at == rest[0]);
        }
        return size == 0 ? at + 1 : NULL;
    }
    *item = rest;
    search->over |= number >= captures || search->captures[number].end == NULL;
    if (search->over || search->captures[number].start == NULL) {
        return NULL;
    }
    size =
        (size_t)(search->captures[number].end - search->captures[number].start);
    search->steps += size / BYTES_PER_STEP;
    return size <= (size_t)(search->text_end - at) &&
                   memcmp(at, search->captures[number].start, size) == 0
               ? at + size
               : NULL;
}

/* Like match(), if @item is a parenthesis. A position has no start. */
static const char *
match_capture(Search *search, const char *at, const char *item,
              unsigned captures, unsigned depth)
{
    const char *found;
    unsigned open = captures;

    if (*item == '(' && captures < CAPTURES_MAX) {
        bool position = item[1] == ')';

        search->captures[captures].start = position ? NULL : at;
        search->captures[captures].end = position ? at : NULL;
        return match(search, at, item + 1 + position, captures + 1, depth + 1);
    }
    while (open > 0 && search->captures[open - 1].end != NULL) {
        open--;
    }
    if (*item == '(' || open == 0) {
        search->over = true;
        return NULL;
    }
    search->captures[open - 1].end = at;
    found = match(search, at, item + 1, captures, depth + 1);
    search->captures[open - 1].end = NULL;
    return found;
}

/* Like match(), if *, +, ? or - follows @item at @end, and @item accepts the
 * character at @at. Returns NULL if ? has to be tried without it. */
static const char *
match_repeated(Search *search, const char *at, const char *item,
               const char *end, unsigned captures, unsigned depth)
{
    const char *least = *end == '+' || *end == '?' ? at + 1 : at;
    const char *found = NULL;

    at = least;
    while ((*end == '*' || *end == '+') && at < search->text_end &&
           accepts(item, end, *at)) {
        at++;
    }
    search->steps += (uint64_t)(at - least);
    while (!search->over &&
           (found = match(search, at, end + 1, captures, depth + 1)) == NULL) {
        if (*end == '-' ? at == search->text_end || !accepts(item, end, *at)
                        : at == least) {
            break;
        }
        at += *end == '-' ? 1 : -1;
    }
    return found;
}

/* Returns the end of a match of the pattern from @item on at @at, or NULL. */
static const char *
match(Search *search, const char *at, const char *item, unsigned captures,
      unsigned depth)
{
    while (at != NULL && item < search->pattern_end) {
        const char *end, *found;
        bool accepted;

        search->over |=
            depth > DEPTH_MAX ||
            ++search->steps / STEPS_PER_INSTRUCTION > SANDBOX_INSTRUCTIONS_MAX;
        if (search->over) {
            return NULL;
        }
        if (*item == '(' || *item == ')') {
            return match_capture(search, at, item, captures, depth);
        }
        if (*item == '$' && item + 1 == search->pattern_end) {
            return at == search->text_end ? at : NULL;
        }
        if (*item == '%' &&
            (item[1] == 'b' || item[1] == 'f' || g_ascii_isdigit(item[1]))) {
            at = match_special(search, at, &item, captures);
            continue;
        }
        end = skip_item(search, item);
        if (search->over) {
            return NULL;
        }
        accepted = at < search->text_end && accepts(item, end, *at);
        if (*end != '*' && *end != '+' && *end != '-' && *end != '?') {
            at = accepted ? at + 1 : NULL;
            item = end;
            continue;
        }
        found = accepted
                    ? match_repeated(search, at, item, end, captures, depth)
                    : NULL;
        if (found != NULL || *end == '+' || (accepted && *end != '?')) {
            return found;
        }
        item = end + 1;
    }
    return at;
}

/* Returns the offset that the optional position at @index means in a text of
 * @size bytes; more than @size if it lies beyond. */
static size_t
offset_of(lua_State *lua, int index, size_t size)
{
    lua_Integer position = luaL_optinteger(lua, index, 1);

    position += position < 0 ? (lua_Integer)size + 1 : 0;
    return position > 0 ? (size_t)position - 1 : 0;
}

/* Counts the search for up to @most matches of argument 2 in argument 1, from
 * the position at @index on, if that is not 0. Then calls Lua's function. */
static int
count_search(lua_State *lua, int index, lua_Integer most, bool has_anchor)
{
    size_t size, pattern_size;
    const char *text = luaL_checklstring(lua, 1, &size);
    const char *pattern = luaL_checklstring(lua, 2, &pattern_size);
    size_t offset = index != 0 ? offset_of(lua, index, size) : 0;
    bool anchored = has_anchor && *pattern == '^';
    Search search = {.text = text,
                     .text_end = text + size,
                     .pattern_end = pattern + pattern_size};
    const char *last = NULL;

    while (offset <= size && most > 0 && !search.over) {
        const char *end =
            match(&search, text + offset, pattern + anchored, 0, 0);
        bool found = end != NULL && end != last;

        offset = found ? (size_t)(end - text) : offset + 1;
        last = found ? end : last;
        most = anchored ? 0 : most - found;
    }
    sandbox_charge(lua, search.steps / STEPS_PER_INSTRUCTION);
    return sandbox_original(lua);
}

int
sandbox_patterns_find(lua_State *lua)
{
    size_t size, offset;
    int count;

    luaL_checklstring(lua, 1, &size);
    if (!lua_toboolean(lua, 4)) {
        const char *pattern = luaL_checkstring(lua, 2);

        for (size_t i = 0; i < lua_rawlen(lua, 2); i++) {
            if (pattern[i] != '\0' && strchr("^$*+?.([%-", pattern[i])) {
                return count_search(lua, 3, 1, true);
            }
        }
    }
    offset = MIN(offset_of(lua, 3, size), size);
    count = sandbox_original(lua);
    size = count == 2 ? (size_t)lua_tointeger(lua, -1) : size;
    sandbox_charge(lua,
                   (size - offset) / BYTES_PER_STEP / STEPS_PER_INSTRUCTION);
    return count;
}

int
sandbox_patterns_match(lua_State *lua)
{
    return count_search(lua, 3, 1, true);
}

int
sandbox_patterns_gmatch(lua_State *lua)
{
    return count_search(lua, 3, LUA_MAXINTEGER, false);
}

int
sandbox_patterns_gsub(lua_State *lua)
{
    return count_search(lua, 0, luaL_optinteger(lua, 4, LUA_MAXINTEGER), true);
}
