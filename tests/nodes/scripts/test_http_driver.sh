#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The driver `http` follows the leader, and never repeats a change that may have happened.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

cd "$folder"
cat >s.yaml <<'END'
duration: 60 s
end_when: [clients]
nodes:
  count: 3
  script: |
    -- Followers answer config.status. With config.keeps, they have stored the change all the same.
    local rows, keys, changes, reborn = {}, {}, 0, false
    local function store(text)
      local key, value = text:match("^/(.-)=(.*)")
      keys[key], rows[#rows + 1] = value, value
    end
    background(function() while true do store((receive())) end end)
    listen(function(stream)
      local method, path = (stream:read("line") or ""):match("^(%u+) (%S*)")
      repeat local line = stream:read("line") until not line or line == ""
      if not method then return end
      local leader = now() < duration(config.moves or "1 h") and 1 or 2
      local status, body = 200, ""
      if reborn and method == "GET" then
        status, body, reborn = 421, "not leader", false
      elseif me.id ~= leader and (path ~= "/" or config.lists) then
        status, body = config.status, "not leader"
      elseif method == "GET" then
        body = path == "/" and table.concat(rows, "\n") or keys[path:sub(2)]
        status = body and 200 or 404
      end
      if method == "PUT" and (status == 200 or config.keeps == true or config.keeps == me.id and changes > 0) then
        send(nodes, path)
        changes = status == 200 and 1 or 0
        sleep("1 ms")
      end
      body = body or ""
      stream:write(("HTTP/1.1 %d -\r\nLocation: %s%s\r\n%s\r\n"):format(status, config.to or "http://n" .. leader, path,
        config.cut and "" or "Content-Length: " .. #body .. "\r\n"))
      if config.cut and now() > duration("1 s") and chance("5%") and status == 200 and body ~= "" then
        reborn = config.cut == "reborn"
        return stream:write(body:sub(1, 3)) -- as if its process had died
      end
      stream:write(body)
    end, ":80")
clients:
  - {count: 2, start: 10 ms, workload: inserts, config: {driver: http, port: 80, finish: 2 s, patience: 3 s, add: 'PUT /e={value}', list: GET /}}
END
# run STATUS NODES [OPTION...]
run() {
    status=$1 config=$2
    shift 2
    expect "$status" "$seedbed" run s.yaml --out run --set "nodes.config={$config}" "$@"
}
# How many operations have not succeeded: at least, at most.
misses() {
    found=$(grep -cE '"type":"(fail|info)"' run/history.jsonl) || :
    [ "$found" -ge "$1" ] && [ "$found" -le "$2" ] || fail "$config: $found operations have not succeeded"
}
refused=--set=clients.0.config.refused=503
registers='--set=clients.0={count: 2, start: 10 ms, workload: registers, config: {driver: http, port: 80, finish: 2 s,
    write: "PUT /{key}={value}", read: "GET /{key}"}}'

for workload in --set=clients.0.count=2 "$registers"; do
    run 0 'status: 307' "$workload"
    misses 0 0
    run 0 'status: 503' "$workload" "$refused"
    misses 0 0
    # Without a rule, a client avoids each follower after one request.
    run 0 'status: 503' "$workload"
    misses 0 4
done
run 0 'status: 302' --set=clients.0.config.refused=302 --set=clients.0.config.address=n2:80
misses 0 0
run 0 'status: 503, moves: 1 s'
misses 5 10

# These answers do not tell that nothing has happened.
for status in 302 303 503; do
    run 0 "status: $status, keeps: true"
    misses 1 4
done
# A leader that loses its role has kept one change, and redirects it.
run 0 'status: 307, moves: 1 s, keeps: 1' --set=clients.0.count=1
misses 1 1
run 1 'status: 503, moves: 1 s, keeps: 1' --set=clients.0.count=1 "$refused"
says 'a refused entry was applied'
# The rows of the leader are not those of a follower.
run 1 'status: 307, lists: true'
says 'a replica does not answer'
for to in //n3 https://n1; do
    run 2 "status: 307, to: '$to'" --set=clients.0.config.address=n3:80
    says 'could not begin.*the answer is 307'
done

# A body without a length may be cut. The second request may reach a new process, which does not lead.
for cut in true reborn; do
    run 0 "status: 307, cut: $cut" "$registers" --set=clients.0.count=1
    misses 1 9
done

cat >rows.yaml <<'END'
duration: 10 s
end_when: [clients]
nodes:
  count: 2
  script: |
    listen(function(stream)
      repeat local line = stream:read("line") until not line or line == ""
      stream:write("HTTP/1.0 200 OK\r\n\r\n" .. config["n" .. me.id])
    end, ":80")
clients: [{start: 10 ms, workload: replicas, config: {driver: http, port: 80, patience: 1 s, list: GET /}}]
END
rows() { expect "$1" "$seedbed" run rows.yaml --no-out --set "nodes.config={n1: '$2', n2: '$3'}"; }
rows 0 '[1,null,""]' '[1, null, ""]'
rows 1 '["a",""]' '["a"]'
rows 1 '[1,null,2]' '[1,2]'
rows 2 '[null,[]]' '[null,[]]'

# One correct server. trouble() returns the unusual responses of config.case.
cat >one.yaml <<'END'
duration: 30 s
end_when: [clients]
nodes:
  count: 1
  script: |
    local rows = {}
    local function trouble(method, path, headers)
      local case, redirect = config.case, "HTTP/1.0 %d -\r\nLocation: %s\r\n\r\n"
      if case == "moved" and path:find("^/v1/") then
        return redirect:format(308, config.to .. path:sub(5))
      elseif case == "result" and method == "POST" then
        return redirect:format(303, "/result")
      elseif case == "result" and method == "GET" and headers:find("content-", 1, true) then
        return "HTTP/1.0 400 -\r\n\r\nthe body is not JSON"
      elseif case == "cut" and method == "PUT" and #rows > 0 and chance("20%") then
        return "HTTP/1.0 200 OK\r\n\r\n" .. ('{"error": "no quorum"}'):sub(1, choose{0, 5})
      elseif case == "gzip" and method == "GET" and (config.always or #rows > 5 and headers:find("gzip")) then
        return "HTTP/1.0 200 OK\r\nContent-Encoding: GZip\r\n\r\n\31\139"
      elseif path:find("..", 1, true) then
        return "HTTP/1.0 400 -\r\n\r\n"
      end
    end
    listen(function(stream)
      local method, path = (stream:read("line") or ""):match("^(%u+) (%S*)")
      local headers = ""
      repeat local line = stream:read("line"); headers = headers .. (line or "") until not line or line == ""
      if not method then return end
      local other = trouble(method, path, headers)
      if other then return stream:write(other) end
      rows[#rows + 1] = path:match("e=(%w+)")
      stream:write("HTTP/1.0 200 OK\r\n\r\n" .. (method == "PUT" and '{"stored": true}' or table.concat(rows, "\n")))
    end, ":80")
clients:
  - {start: 10 ms, workload: inserts, config: {driver: http, port: 80, finish: 2 s, patience: 3 s, add: 'PUT /v1/e={value}', list: GET /v1/}}
END
one() {
    status=$1 config=$2
    shift 2
    expect "$status" "$seedbed" run one.yaml --out run --set "nodes.config={$config}" "$@"
}
# A redirect to another path of the same server says nothing about its role.
for to in /v2/ http://10.0.0.1/v2/ HTTP://N1:80/v2/ ./../v2/; do
    one 0 "case: moved, to: '$to'"
    misses 0 0
done
# After a 303, the GET has no headers that describe a body.
one 0 'case: result' --set 'clients.0.config.list="POST /query {}"'
# The server dies before it has sent the error in its body.
one 0 'case: cut'
misses 1 40
# A compressed body is no data.
one 2 'case: gzip, always: true'
says 'Content-Encoding GZip'
one 0 'case: gzip' --set 'clients.0.config={driver: http, port: 80, finish: 2 s, patience: 3 s, add: "PUT /e={value}", list: GET /,
    header.Accept-Encoding: gzip}'
