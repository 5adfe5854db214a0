#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Messages that a script declares. protoc is the reference for their bytes.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
disable_tools gnuplot
requires protoc
cd "$folder"

cat >shop.proto <<'END'
// A "comment" with { and ;
syntax = "proto3";
package my.shop;
option java_package = "a;\"}//b";
/* message Hidden {
} */
enum Size { option allow_alias = true; NONE = 0; BIG = 0x10; LARGE = 16; ODD = -010; }
message Order {
  message Item { enum Size { SMALL = 0; TINY = 1; } Size size = 1; .my.shop.Size outer = 2; }
  reserved 40 to 50, 60;
  Order next = 536870911;
  int32 a = 1; sint32 b = 2; sfixed32 c = 3; int64 d = 4; sint64 e = 5; sfixed64 f = 6;
  uint32 g = 7; fixed32 h = 8; uint64 i = 9; fixed64 j = 10; float k = 11; double l = 12;
  bool m = 13; string message = 14 [deprecated = true]; bytes o = 15;
  repeated Item items = 17;
  repeated sint32 dense = 16;
  repeated int32 loose = 18 [packed=false];
  repeated Size sizes = 19;
  repeated string words = 20;
  oneof pay { int32 cash = 21; shop.Card card = 22; }
  optional int32 tip = 23;
  map<string, int32> prices = 24;
  int32 zero = 25;;
}
message Card { Order.Item.Size size = 1; }
service Shop { rpc Buy(Order) returns (Card) { option deprecated = true; } }
END
protoc --encode=my.shop.Order shop.proto >bytes 2>stderr <<'END' || fail "$(cat stderr)"
a: -1 b: -2147483648 c: -3 d: -4 e: -9223372036854775808 f: -6 g: 4294967295 h: 8
i: 18446744073709551615 j: 10 k: 1.5 l: -0.1 m: true message: "hi" o: "\000\377"
items {size: TINY outer: ODD} items {} dense: [-1, 0, 300] loose: [0, 5]
sizes: [BIG, NONE] words: ["", "w"] cash: 0 tip: 0 prices {key: "tea" value: 0}
zero: 0 next {card {size: TINY}}
END
cat >test.lua <<END
local text = [==[$(cat shop.proto)]==]
local bytes = string.char($(od -An -v -tu1 bytes | xargs | tr ' ' ,))
END
cat >>test.lua <<'END'
local protobuf, json = require "protobuf", require "json"
protobuf.declare(text)
local order = {
  a = -1, b = -1 << 31, c = -3, d = -4, e = math.mininteger, f = -6, g = 0xffffffff,
  h = 8, i = -1, j = 10, k = 1.5, l = -0.1, m = true, message = "hi", o = "\0\xff",
  items = {{size = "TINY", outer = "ODD"}, {}}, dense = {-1, 0, 300}, loose = {0, 5},
  sizes = {"LARGE", "NONE"}, words = {"", "w"}, cash = 0, tip = 0,
  prices = {{key = "tea", value = 0}}, zero = 0, next = {card = {size = "TINY"}}}
assert(protobuf.encode("my.shop.Order", order) == bytes)
local read = protobuf.decode("my.shop.Order", bytes)
assert(protobuf.encode("my.shop.Order", read) == bytes)
for name, value in pairs(order) do
  assert(type(value) == "table" or read[name] == value, name)
end
assert(json.encode{read.items, read.sizes, read.next.card} == json.encode{
  {{size = "TINY", outer = "ODD"}, {size = "SMALL", outer = "NONE"}},
  {"BIG", "NONE"}, {size = "TINY"}})
assert(read.next.tip == nil and read.next.cash == nil and read.next.a == 0)
assert(protobuf.encode("my.shop.Order", {k = 0/0, l = 0/0}) ==
       protobuf.encode("my.shop.Order", {k = -(0/0), l = -(0/0)}))

protobuf.declare [[import "shop.proto";
  message Both { my.shop.Size size = 1; seedbed.kv.Request request = 2; }]]
assert(protobuf.encode("Both", {size = "BIG", request = {id = 1}}) == "\8\16\18\2\8\1")
assert(not pcall(protobuf.encode, "my.shop.Size", {}))

for wrong, wanted in pairs{
  ['syntax = "proto2";'] = 'found "proto2", expected "proto3"',
  ["message A {\n\n B b = 1;\n}"] = "line 3 of the .proto text: found B, expected a known type",
  ["message A { int32 a = 1; bool b = 1; }"] = "found 1, expected a new number",
  ["message A { int32 a = 1; bool a = 2; }"] = "found a, expected a new name",
  ["message A { int32 a = 0; }"] = "found 0, expected a new number",
  ["message A { int32 a = 1 }"] = "found }, expected ;",
  ["message Both {}"] = "found Both, expected a new name",
  ["shop.proto"] = "found shop.proto, expected a message"} do
  local good, problem = pcall(protobuf.declare, wrong)
  assert(not good and problem:find(wanted, 1, true), problem)
end
protobuf.declare "message A {}" -- a text with an error has declared nothing

-- A text that ends too early is valid, or gives an error with a line.
for size = 1, #text, 3 do
  local good, problem = pcall(protobuf.declare, (text:sub(1, size):gsub("my%.", "m" .. size .. ".")))
  assert(good or problem:find("^line %d+ of"), problem)
  sleep("1 ms")
end
END
echo '{duration: 1 s, nodes: {count: 1, program: echo}, clients: [{script_file: test.lua}]}' >t.yaml
expect 0 "$seedbed" run t.yaml --no-out
