-- SPDX-License-Identifier: Apache-2.0
-- Publishes each number as a subject of a stream with three replicas.
local nats = require "nats"

local STREAM_NOT_FOUND = 10059

eventually("20 s", function()
  local stream = {name = "numbers", subjects = {"numbers.*"}, storage = config.storage, num_replicas = 3}
  assert(nats.api("STREAM.CREATE.numbers", stream).created)
end, "200 ms")

require "numbers" {
  add = function(number) nats.must(nats.request{"numbers." .. number, {}}) end,
  read = function()
    local info = nats.api("STREAM.INFO.numbers", {subjects_filter = "numbers.*"})
    local numbers = {}
    if info.error and info.error.err_code == STREAM_NOT_FOUND then
      print("the stream does not exist")
      return numbers
    end
    for subject in pairs(nats.must(info).state.subjects or {}) do
      numbers[#numbers + 1] = subject:match("%d+")
    end
    return numbers
  end}
