-- SPDX-License-Identifier: Apache-2.0
-- Publishes each number as a subject of a stream with three replicas.
local json = require "json"

-- Sends a request to any node, and returns the JSON of the reply. Each request has a
-- connection and an inbox of its own, so no late reply can be mistaken.
local function request(subject, body)
  local server <close> = assert(connect(choose(nodes) .. ":4222", "1 s"))
  local inbox, text = "_INBOX." .. now(), json.encode(body)
  server:write(('CONNECT {"verbose":false}\r\nSUB %s 1\r\nPUB %s %s %d\r\n%s\r\n'):format(
    inbox, subject, inbox, #text, text))
  local size
  repeat
    size = assert(server:read("line", "1 s")):match("^MSG .* (%d+)$")
  until size
  return json.decode(assert(server:read(tonumber(size), "1 s")))
end

local STREAM_NOT_FOUND = 10059

eventually("20 s", function()
  local stream = {name = "numbers", subjects = {"numbers.*"}, storage = config.storage, num_replicas = 3}
  assert(request("$JS.API.STREAM.CREATE.numbers", stream).created)
end, "200 ms")

require "numbers" {
  add = function(number) assert(not request("numbers." .. number, {}).error) end,
  read = function()
    local info = request("$JS.API.STREAM.INFO.numbers", {subjects_filter = "numbers.*"})
    local numbers = {}
    if info.error and info.error.err_code == STREAM_NOT_FOUND then
      print("the stream does not exist")
      return numbers
    end
    assert(info.state, info.error and info.error.description)
    for subject in pairs(info.state.subjects or {}) do
      numbers[#numbers + 1] = subject:match("%d+")
    end
    return numbers
  end}
