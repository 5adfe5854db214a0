#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The module http, against a script with unusual answers, and against the broker.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
disable_tools gnuplot
cd "$folder"

cat >answers.yaml <<'END'
duration: 5 s
network: {stream: {read: 9 B}}
nodes:
  count: 1
  script: |
    local answers = {
      chunks = "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\nContent-Type: Application/JSON\r\n" ..
        'Transfer-Encoding: chunked\r\n\r\n2;x\r\n{"\r\n5\r\na":1}\r\n0\r\nT: 1\r\n\r\n',
      head = "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n",
      rest = "HTTP/1.0 404 Not Found\r\n\r\nall the rest",
      lines = "HTTP/1.1 204 No Content\nA: 1\r\nb:\r\na:\t 2:3 \n\n",
      nameless = "HTTP/1.1 200 OK\r\n: 1\r\n",
      fresh = "HTTP/1.1 204 No Content\r\n\r\n", noise = "hello\r\n", silent = ""}
    listen(function(stream)
      count("connections")
      local used
      for line in function() return stream:read("line") end do
        local name = line:match(" /(%a+) ")
        if name == "fresh" and used then return end
        used = used or name
        stream:write(answers[name] or "")
        if name == "rest" then return end
      end
    end, 11)
clients:
  - script: |
      local http = require "http"
      assert(http.get(1, "/chunks").json.a == 1)
      assert(http.request(1, "HEAD", "/head").body == "")
      local headers = http.get(1, "/lines").headers
      assert(headers.a == "1, 2:3" and headers.b == "")
      assert(http.get(1, "/fresh").status == 204)
      assert(select(2, pcall(http.post, 1, "/fresh")):find(": timeout: .*closed"))
      local answer = http.get(1, "/rest")
      assert(answer.status == 404 and answer.body == "all the rest")
      assert(select(2, pcall(http.get, 1, "/noise")):find(": timeout: .*damaged"))
      assert(select(2, pcall(http.get, 1, "/nameless")):find(": timeout: .*damaged"))
      assert(select(2, pcall(http.get, 1, "/silent")):find(": timeout: .*%(timeout"))
      fault{kind = "kill", nodes = "n1"}
      assert(select(2, pcall(http.get, 1, "/chunks")):find(": failed: "))
expect: {criteria: [connections <= 6]}
END
expect 0 "$seedbed" run answers.yaml --no-out

# The framing of RFC 9112. A request brings the answer that it wants.
cat >framing.yaml <<'END'
duration: 5 s
network: {stream: {read: 9 B}}
nodes:
  count: 1
  script: |
    listen(function(stream)
      local used = 0
      for line in function() return stream:read("line") end do
        local wanted = line:match("^GET /(%x+)")
        used = used + (wanted and 1 or 0)
        if wanted then
          wanted = wanted:gsub("..", function(pair) return string.char(tonumber(pair, 16)) end)
          stream:write("HTTP/1.1 200 OK\r\nUsed: " .. used .. "\r\n" .. wanted:gsub("|", "\r\n"))
          if wanted:find("end$") then return end
        end
      end
    end, 11)
clients:
  - script: |
      local function get(text, headers)
        return require("http").get(1, "/" .. require("seedbed.bytes").hex(text), {headers = headers})
      end
      local empty = "Content-Length: 0||"
      local headers = get("A: 1| 2: 3|\t4|B:| 5|" .. empty).headers
      assert(headers.a == "1 2: 3 4" and headers.b == "5" and not headers[1])
      assert(get(empty, {Connection = "TE, Close"}).headers.used == "1")
      assert(get("Connection: x-closed|" .. empty).headers.used == "2")
      assert(get("Content-Length: 2|Content-Length: 2||ab").headers.used == "3")
      assert(get("Transfer-Encoding: Chunked |Content-Length: 1||02 ;a|ab|0||").body == "ab")
      local answer = get("Transfer-Encoding: unchunked|Content-Length: 1||the end")
      assert(answer.body == "the end" and answer.unframed and answer.headers.used == "1")
      local chunked = "Transfer-Encoding: chunked||"
      for _, wrong in ipairs{"Content-Length: 1, 11||ab", "Content-Length: 1x||a", chunked .. "1|ab: c||0||",
                             chunked .. "1x|a|0||", chunked .. "10000000000000001|a|0||"} do
        assert(tostring(select(2, pcall(get, wrong))):find(": timeout: .*damaged"), wrong)
      end
END
expect 0 "$seedbed" run framing.yaml --no-out

expect 0 "$seedbed" run "$srcdir/tests/nodes/web/broker-http.yaml" --out broker --trace text
grep -q ' http 2 > .*: GET /health?a HTTP/1.1' broker/trace.txt ||
    fail "the trace lacks the request"
grep -q ' http 2 < .*: HTTP/1.1 414 URI' broker/trace.txt || fail "the trace lacks the answer"
