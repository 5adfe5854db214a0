-- SPDX-License-Identifier: Apache-2.0
-- Sends requests to S3, signed with version 4 of the AWS signature, on the default date of a run.
local bytes = require "seedbed.bytes"
local http = require "http"

local hex = bytes.hex
local function sha256(text) return bytes.hash("sha256", text) end
local function hmac(key, text) return bytes.hash("sha256", text, key) end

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
