/* SPDX-License-Identifier: Apache-2.0 */
/* JSON and Protocol Buffers as tables. protobuf-c is the reference. */
#include <check.h>
#include <glib.h>
#include <stdlib.h>

#include "nodes/lua/json_tables.h"
#include "nodes/lua/protobuf_tables.h"
#include "proto/scheduler.pb-c.h"

#define PRELUDE                                                                \
    "local json, pb = require 'json', require 'protobuf' "                     \
    "local function again(text) return json.encode(json.decode(text)) end "    \
    "local function show(name, bytes) "                                        \
    "  return json.encode(pb.decode('seedbed.' .. name, bytes)) end "          \
    "local function pack(name, t) return (pb.encode('seedbed.' .. name, t)"    \
    "  :gsub('.', function(c) return ('%02x'):format(c:byte()) end)) end "

/* Returns a task as protobuf-c packs it after reading it, or nothing. */
static int
repack(lua_State *lua)
{
    size_t size;
    const uint8_t *bytes = (const uint8_t *)lua_tolstring(lua, 1, &size);
    Seedbed__Scheduler__Task *task =
        seedbed__scheduler__task__unpack(NULL, size, bytes);
    uint8_t packed[4096];

    if (task == NULL) {
        return 0;
    }
    size = seedbed__scheduler__task__pack(task, packed);
    seedbed__scheduler__task__free_unpacked(task, NULL);
    lua_pushlstring(lua, (const char *)packed, size);
    return 1;
}

/* Returns the result or the error of @code. The caller owns it. */
static char *
run(const char *code)
{
    g_autofree char *text = g_strconcat(PRELUDE, code, NULL);
    lua_State *lua = sandbox_new(16 << 20);
    char *result;

    sandbox_offer(lua, "json", json_tables_open);
    sandbox_offer(lua, "protobuf", protobuf_tables_open);
    lua_register(lua, "repack", repack);
    sandbox_begin_turn(lua, (Dice){1, 2});
    if (sandbox_load(lua, slice_text(text), "t", 1)) {
        (void)lua_pcall(lua, 0, 1, 0);
    }
    result = g_strdup(sandbox_exhausted(lua) ?: lua_tostring(lua, -1));
    sandbox_free(lua);
    return result;
}

#define TASK                                                                   \
    "local task = pb.encode('seedbed.scheduler.Task', {id = -1, why = 'no', "  \
    "spec = {command = {'a', '', ('b'):rep(200)}, prefer_local = true}, "      \
    "attempts = {{exit = -1, node = 0xffffffff}, {}}, state = 0}) "

static const char *const cases[][2] = {
    {"return json.encode{b = {1, 2.5, 'x'}, a = true, [''] = json.null}",
     "{\"\":null,\"a\":true,\"b\":[1,2.5,\"x\"]}"},
    {"return json.encode{{}, json.list(), json.list{1}, {[10] = 1, [9] = 2}}",
     "[{},[],[1],{\"10\":1,\"9\":2}]"},
    {"return again' [ {} , [ ] , null,false, {\"a\" : {\"a\":1,\"a\":2}} ]\\n'",
     "[{},[],null,false,{\"a\":{\"a\":2}}]"},
    {"return "
     "again'[9223372036854775807,-9223372036854775808,9007199254740993]'",
     "[9223372036854775807,-9223372036854775808,9007199254740993]"},
    {"return again'[1.0,0.1,1E2,-0.0,1e300,0.30000000000000004,-0]'",
     "[1.0,0.1,100.0,-0.0,1e+300,0.30000000000000004,0]"},
    {"return again[[\"\\ud83d\\ude00\\u00e9\\/\\\\\\\"\\n\\u0000\\u001f\"]]",
     "\"\xf0\x9f\x98\x80\xc3\xa9/\\\\\\\"\\n\\u0000\\u001f\""},
    {"return #again('\"' .. ('x'):rep(9999) .. '\"') .. tostring(json.null)",
     "10001null"},
    {"return #again(('['):rep(100) .. (']'):rep(100))", "200"},
    {"again(('['):rep(1000000))", "*byte 102: expected less nesting"},
    {"again'[1,]'", "t:1: bad JSON at byte 4: expected a value"},
    {"for _, bad in ipairs{'', '01', '-', '1.', '1e', '+1', '1e999', 'nul', "
     "'[1 2]', '[,1]', '{\"a\":1,}', '{a:1}', '{\"a\" 1}', '\"a', '\"\\n\"', "
     "'\"\\\\x\"', '\"\\\\ud800\"', '\"\\\\udc00\\\\udc00\"', '\"\\\\u12\"', "
     "'\"\\xc0\\x80\"', '\"\\xed\\xa0\\x80\"', '\"\\xe2\\x82', '1\\0', '[] 1', "
     "'\"\\\\'} do if pcall(json.decode, bad) then return bad end end "
     "return 'none'",
     "none"},
    {"local t = {} t.t = t json.encode(t)", "*contains itself*"},
    {"local t = {('x'):rep(999)} for _ = 1, 90 do t = {t, t} end "
     "json.encode(t)",
     "*memory*"},
    {"json.encode{0/0}", "*not finite"},
    {"json.encode{'\\xff'}", "*not UTF-8"},
    {"json.encode{again}", "*cannot hold a function"},
    {"json.encode{[true] = 1}", "*a key that is a boolean"},
    {"json.encode{5, ['1'] = 6}", "*the key 1 twice"},

    {"return pack('kv.Request', {id = 300, operation = 'CAS', key = '\\0', "
     "value = '', expect_absent = false})",
     "08ac0210021a0100"},
    {"return show('kv.Reply', '\\x10\\x01\\x7a\\x01x')",
     "{\"absent\":false,\"id\":0,\"index\":0,\"leader\":0,\"node\":0,"
     "\"status\":\"NOT_LEADER\",\"value\":\"\"}"},
    {"return show('raft.Entry', '\\x10\\x63')", "*\"kind\":99*"},
    {"return pack('scheduler.Head', {counts = {0, 1, 128}})", "1a0400018001"},
    {"return show('scheduler.Head', '\\x18\\x07\\x1a\\x02\\x01\\x02')",
     "{\"counts\":[7,1,2],*\"workers\":[]}"},
    {"return pack('raft.Message', {timeout_now = {}, checksum = 1})",
     "4a00790100000000000000"},
    {"return show('raft.Message', '\\x0a\\x00\\x4a\\x02\\x08\\x05\\x4a\\x00')",
     "{\"checksum\":0,\"timeout_now\":{\"term\":5}}"},
    {"pack('raft.Message', {timeout_now = {}, vote_reply = {}})",
     "*cannot have both vote_reply and timeout_now"},
    {"pack('kv.Request', {keys = ''})", "*kv.Request has no field keys"},
    {"pack('kv.Request', {operation = 'GET'})", "*.operation: *found GET"},
    {"pack('kv.Request', {id = '1'})", "*.id: expected an integer*"},
    {"pack('kv.Request', {id = 1.5})", "*.id: expected an integer*"},
    {"pack('kv.Reply', {leader = -1})", "*.leader: expected an integer*"},
    {"pack('scheduler.Head', {counts = {a = 1}})", "*without gaps*"},
    {"pack('kv.Nothing', {})", "*no message seedbed.kv.Nothing*"},
    {"show('kv.Reply', '\\x1a\\x05x')", "*not a message seedbed.kv.Reply"},
    {"show('kv.Reply', '\\x0a\\x00')", "*not a message seedbed.kv.Reply"},
    {TASK "local t = pb.decode('seedbed.scheduler.Task', task) "
          "return json.encode{repack(task) == task, t.id, t.attempts[1].exit, "
          "t.attempts[1].node, #t.attempts, #t.spec.command}",
     "[true,-1,-1,4294967295,2,3]"},
    /* Damaged bytes give an error, or a table that can be packed again. */
    {TASK
     "local good = 0 "
     "local function try(text, decode, encode, ...) for _ = 1, 2000 do "
     "local at = math.random(#text) "
     "local ok, t = pcall(decode, text:sub(1, at - 1) .. "
     "string.char(math.random(0, 255)) .. text:sub(at + math.random(0, 2))) "
     "if ok then assert(encode(t)) good = good + 1 end end end "
     "local name = 'seedbed.scheduler.Task' "
     "try(task, function(b) return pb.decode(name, b) end, "
     "function(t) return repack(pb.encode(name, t)) end) "
     "try(show('scheduler.Task', task), json.decode, json.encode) "
     "return tostring(good > 100 and good < 3900)",
     "true"},
};

START_TEST(results)
{
    g_autofree char *result = run(cases[_i][0]);

    ck_assert_msg(result != NULL &&
                      g_pattern_match_simple(cases[_i][1], result),
                  "%s gave %s", cases[_i][0], result);
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("tables");
    TCase *all = tcase_create("all");
    SRunner *runner = srunner_create(suite);
    int failed;

    tcase_set_timeout(all, 120);
    tcase_add_loop_test(all, results, 0, G_N_ELEMENTS(cases));
    suite_add_tcase(suite, all);
    srunner_run_all(runner, CK_ENV);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
