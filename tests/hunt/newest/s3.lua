-- SPDX-License-Identifier: Apache-2.0
-- Sends requests to S3, signed with version 4 of the AWS signature, on the default date of a run.
local http = require "http"

local START, ROUNDS, number = {}, {}, 1 -- SHA-256 takes its constants from the roots of the primes.
while #ROUNDS < 64 do
  number = number + 1
  local divisor = 2
  while number % divisor ~= 0 do divisor = divisor + 1 end
  if divisor == number then
    table.insert(ROUNDS, math.floor(number ^ (1 / 3) % 1 * 2 ^ 32))
    if #START < 8 then table.insert(START, math.floor(number ^ 0.5 % 1 * 2 ^ 32)) end
  end
end

local function sha256(text)
  local state, MASK = {table.unpack(START)}, 0xffffffff
  text = text .. "\128" .. ("\0"):rep((55 - #text) % 64) .. (">I8"):pack(#text * 8)
  for place = 1, #text, 64 do
    local w, a, b, c, d, e, f, g, h = {(">" .. ("I4"):rep(16)):unpack(text, place)}, table.unpack(state)
    for i = 1, 64 do -- A word that is there twice rotates when it is shifted.
      if i > 16 then
        local x, y = w[i - 15] * 0x100000001, w[i - 2] * 0x100000001
        w[i] = w[i - 16] + (x >> 7 ~ x >> 18 ~ x >> 35) + w[i - 7] + (y >> 17 ~ y >> 19 ~ y >> 42) & MASK
      end
      local x, y = a * 0x100000001, e * 0x100000001
      local t = h + (y >> 6 ~ y >> 11 ~ y >> 25) + (e & f ~ ~e & g) + ROUNDS[i] + w[i]
      a, b, c, d, e, f, g, h =
        t + (x >> 2 ~ x >> 13 ~ x >> 22) + (a & b ~ a & c ~ b & c) & MASK, a, b, c, d + t & MASK, e, f, g
    end
    for i, word in ipairs{a, b, c, d, e, f, g, h} do state[i] = state[i] + word & MASK end
  end
  return (">" .. ("I4"):rep(8)):pack(table.unpack(state))
end

local function hmac(key, text)
  key = #key > 64 and sha256(key) or key
  local function pad(mask)
    return ((key .. ("\0"):rep(64 - #key)):gsub(".", function(c) return string.char(c:byte() ~ mask) end))
  end
  return sha256(pad(0x5c) .. sha256(pad(0x36) .. text))
end
local function hex(bytes) return (("%02x"):rep(#bytes)):format(bytes:byte(1, -1)) end

-- Returns a function like http.request. A query must be sorted, and each of its names needs "=".
return function(id, secret, region)
  local scope, key = "20260101/" .. region .. "/s3/aws4_request", "AWS4" .. secret
  for word in scope:gmatch("[^/]+") do key = hmac(key, word) end
  return function(address, method, target, body, options)
    local query = ("X-Amz-Algorithm=AWS4-HMAC-SHA256&X-Amz-Credential=%s&X-Amz-Date=20260101T000000Z&"
      .. "X-Amz-Expires=86400&X-Amz-SignedHeaders=host%s")
      :format((id .. "/" .. scope):gsub("/", "%%2F"), (target:match("%?.*") or ""):gsub("%?", "&"))
    local path = target:match("[^?]*")
    local request = table.concat({method, path, query, "host:" .. address, "", "host", "UNSIGNED-PAYLOAD"}, "\n")
    local signature = hmac(key, "AWS4-HMAC-SHA256\n20260101T000000Z\n" .. scope .. "\n" .. hex(sha256(request)))
    return http.request(address, method, path .. "?" .. query .. "&X-Amz-Signature=" .. hex(signature), body, options)
  end
end
