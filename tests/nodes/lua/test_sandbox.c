/* SPDX-License-Identifier: Apache-2.0 */
/* Scripts repeat, mean what Lua's manual says, and always come back. */
#include <check.h>
#include <glib.h>
#include <stdlib.h>
#include <string.h>

#include "nodes/lua/sandbox.h"

static Slice
text_of(const char *text)
{
    return slice_of(text, strlen(text));
}

static int
make_userdata(lua_State *lua)
{
    lua_newuserdatauv(lua, 3, (int)luaL_checkinteger(lua, 1));
    return 1;
}

/* Returns what @script returns, or its error. */
static char *
run(const char *script)
{
    lua_State *lua = sandbox_new(4u << 20);
    char *result;

    lua_register(lua, "userdata", make_userdata);
    sandbox_offer_text(lua, "twice", text_of("n = (n or 0) + 1\nreturn {}"),
                       "twice.lua");
    sandbox_offer_text(lua, "wrong", text_of("\nx = = 1"), "wrong.lua");
    sandbox_begin_turn(lua, (Dice){1, 2});
    if (sandbox_load(lua, text_of(script), "t", 1)) {
        lua_pcall(lua, 0, 1, 0);
    }
    result = g_strdup(sandbox_exhausted(lua) != NULL ? sandbox_exhausted(lua)
                                                     : lua_tostring(lua, -1));
    sandbox_free(lua);
    return result;
}

#define KEYS(loop)                                                             \
    "local s = '' for k, v in " loop " do s = s .. v end return s"
#define MIXED                                                                  \
    "local a, b, f, u, w = {}, {}, function() end, userdata(2), userdata(0) "  \
    "local c, d = coroutine.create(f), coroutine.create(f) "                   \
    "local t = {[d]='q', [c]='p', [w]='o', [u]='n', [f]='m', [b]='l', "        \
    "[a]='k', b='j', ab='i', a='h', [2^63]='g', [math.maxinteger]='f', "       \
    "[2]='e', [1.5]='d', [-1]='c', [true]='b', [false]='a'} "
#define ENDLESS ": endless loop: the script ran 100 million instructions *"
#define MEMORY  "the script needs more than 4 MiB of memory"

/* Scripts, and patterns for their results. */
static const char *const cases[][2] = {
    {MIXED KEYS("pairs(t)"), "abcdefghijklmnopq"},
    {MIXED KEYS("next, t"), "abcdefghijklmnopq"},
    {"t = {a=1, b=2, c=3} s = '' for k in pairs(t) do t.b = nil s = s .. k "
     "end return s",
     "ac"},
    {"t = {a=1, b=2} s = '' for k in next, t do for l in next, t do "
     "s = s .. k .. l end t[k] = nil end return s .. tostring(next(t))",
     "aaabbbnil"},
    {"for _ in pairs{[type]=1, [error]=2} do end", "*have no order"},
    {"t = {} for i = 1, 301 do t[i] = {i * 7 % 5, i} end "
     "table.sort(t, function(a, b) return a[1] < b[1] end) "
     "for i = 2, 301 do assert(t[i-1][1] * 1000 + t[i-1][2] < "
     "t[i][1] * 1000 + t[i][2]) end "
     "t = {3, 1, 2} table.sort(t) table.sort{} return table.concat(t)",
     "123"},
    {"local a, b = {}, {} return ('%s %s %s'):format(b, type, a) .. "
     "tostring(b)",
     "table: 1 function: 2 table: 3table: 1"},
    {"return ('%%%d%5p'):format(1, {})", "*addresses do not repeat*"},
    /* These differ in sign or payload on every processor. */
    {"local function show(x) return table.concat({x, x .. '', tostring(x), "
     "('%s %g %a %q %.1f'):format(x, x, x, x, x), string.format(x), "
     "string.rep(x, 2, x), string.len(x), string.upper(x), utf8.len(x), "
     "('x'):gsub('x', x), ('x'):gsub('x', {x = x}), string.pack('s1', "
     "x):len(), "
     "select(2, load(x)), "
     "('%x %x'):format(string.unpack('i8I4', string.pack('df', x, x)))}, ' ') "
     "end local payload = string.unpack('d', string.pack('i8', -2)) "
     "assert(show(0/0) == show(-(0/0)) and show(0/0) == show(payload)) "
     "return show(0/0)",
     "nan nan nan nan nan nan (0/0) nan nan nannannan 3 NAN 3 nan nan 4 "
     "* 7ff8000000000000 7fc00000"},
    {"return 2^10 .. ' ' .. -2^2 .. ' ' .. 2^-1 .. ' ' .. 2^3^2 .. ' ' .. "
     "'9'^0.5 .. '^\\'^' .. [=[]]^]=] --[[^]] -- it's ^\n .. 2^1",
     "1024.0 -4.0 0.5 512.0 3.0^'^]]^2.0"},
    {"return 2^nil", "t:1: attempt to perform arithmetic on a nil value"},
    /* Correctly rounded, as mpmath has them; glibc misses some last bits. */
    {"local h = 0 for i = 1, 5000 do local x = i / 7 "
     "for _, y in ipairs{x^1.1, math.exp(x / 9), math.log(x), math.sin(x)} do "
     "h = h * 31 + string.unpack('i8', string.pack('d', y)) end end return h",
     "6970118491106500312"},
    {"return math.log(8, 2) .. math.log(1000, 10) .. math.atan(0, 1)",
     "3.03.00.0"},
    {"t = {} for _ = 1, 99 do t[math.random(-1, 1)] = 'x' "
     "assert(math.random() < 1) end math.random(0) " KEYS("pairs(t)"),
     "xxx"},
    {"return tostring(io or os or debug or package or dofile or loadfile or "
     "collectgarbage or string.dump)",
     "nil"},
    {"return select(2, load('\\27Lua'))", "*binary chunk*"},
    {"return load('return x^2', 'n', 't', {x = 3})()", "9.0"},
    {"t = {}\nt.__mode = 'k'", "t:2: found __mode*"},
    {"setmetatable({}, {['__gc'] = 1})", "t:1: found __gc*"},
    {"return tostring(require 'twice' == require 'twice') .. n", "true1"},
    {"require 'wrong'", "wrong.lua:2: *"},
    {"require 'os'", "t:1: found no module 'os', *"},
    {"\xef\xbb\xbf#!/usr/bin/lua\r\n\r\nerror('x')", "t:3: x"},
    {"\xff\xfe x", "t:1: found UTF-16*"},
    {"\nwhile true do xpcall(function() while true do end end, "
     "function() while true do end end) end",
     "t:2" ENDLESS},
    {"table.move({}, 1, 1 << 50, 1)", "t:1" ENDLESS},
    {"return (''):rep(1 << 50)", "t:1" ENDLESS},
    {"s = ('one (two) '):rep(1 << 14) n = 0 "
     "for _ in s:gmatch('%f[%w](%a+).-%b()') do n = n + 1 end "
     "for i = 1, #s do s:match('^[^%s-]?(.?)%1', i) s:find(' ', i) end "
     "return n .. ' ' .. select(2, pcall(s.find, s, '[o'))",
     "16384 malformed pattern*"},
    {"return ('x'):rep(1 << 30)", MEMORY},
    {"t = ('x'):rep(1 << 20) for i = 1, 99 do u = t .. i end return #u",
     "1048578"},
};

/* Each of these takes seconds, so only test_sandbox_loops.sh asks for them. */
static const char *const loops[][2] = {
    {"s = ('x'):rep(1 << 16) while true do t = s .. 'y' end", "t:1" ENDLESS},
    {"t = {} while true do table.insert(t, 1, 0) end", "t:1" ENDLESS},
    {"s = ('x'):rep(1 << 20) while not s:find('y') do end", "t:1" ENDLESS},
    {"s = ('x'):rep(1 << 20) for _ = 1, 3000 do s:find('y') end "
     "return s:gsub('.*y', '')",
     "t:1" ENDLESS},
    {"t = {}\nwhile true do pcall(function() t[#t + 1] = {} end) end",
     "t:2: " MEMORY},
};

static bool only_loops;

START_TEST(results)
{
    const char *const *row = only_loops ? loops[_i] : cases[_i];
    g_autofree char *result = run(row[0]);

    ck_assert_msg(result != NULL && g_pattern_match_simple(row[1], result),
                  "%s gave %s", row[0], result);
}
END_TEST

/* The inner order of a table stands for all that depends on Lua's hashes. */
START_TEST(hashes_repeat)
{
    lua_State *lua[2] = {sandbox_new(0), sandbox_new(0)};

    for (int i = 0; i < 2; i++) {
        lua_pushglobaltable(lua[i]);
        lua_pushnil(lua[i]);
    }
    while (lua_next(lua[0], 1)) {
        ck_assert(lua_next(lua[1], 1));
        ck_assert_str_eq(lua_tostring(lua[0], 2), lua_tostring(lua[1], 2));
        lua_pop(lua[0], 1);
        lua_pop(lua[1], 1);
    }
    sandbox_free(lua[0]);
    sandbox_free(lua[1]);
}
END_TEST

START_TEST(traceback)
{
    lua_State *lua = sandbox_new(0);
    lua_State *task = lua_newthread(lua);
    int count;

    ck_assert(sandbox_load(
        task, text_of("local function f()\nerror('x')\nend\nf()"), "s", 10));
    ck_assert_int_eq(lua_resume(task, lua, 0, &count), LUA_ERRRUN);
    sandbox_push_traceback(lua, task, lua_tostring(task, -1), 0);
    ck_assert_str_eq(lua_tostring(lua, -1),
                     "s:11: x\n  at s:11 in f\n  at s:13");
    sandbox_free(lua);
}
END_TEST

int
main(int argc, char **argv)
{
    Suite *suite = suite_create("sandbox");
    TCase *all = tcase_create("all");
    SRunner *runner = srunner_create(suite);
    int failed;

    tcase_set_timeout(all, 120);
    only_loops = argc == 2 && g_str_equal(argv[1], "loops");
    if (only_loops) {
        tcase_add_loop_test(all, results, 0, G_N_ELEMENTS(loops));
    } else {
        tcase_add_loop_test(all, results, 0, G_N_ELEMENTS(cases));
        tcase_add_test(all, hashes_repeat);
        tcase_add_test(all, traceback);
    }
    suite_add_tcase(suite, all);
    srunner_run_all(runner, CK_ENV);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
