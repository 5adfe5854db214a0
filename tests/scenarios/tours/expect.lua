-- SPDX-License-Identifier: Apache-2.0
-- Compares values with what a case expects.
local expect = {}

-- Returns `found` if it matches `wanted`, and raises an error otherwise. A table
-- matches if each of its fields does, and a function if it returns true.
function expect.like(found, wanted, path)
  path = path or "the value"
  if type(wanted) == "table" and type(found) == "table" then
    if #wanted > 0 or next(wanted) == nil then
      expect.like(#found, #wanted, "the length of " .. path)
    end
    for key, value in pairs(wanted) do
      expect.like(found[key], value, path .. "." .. key)
    end
  elseif type(wanted) == "function" then
    local good, text = wanted(found)
    if not good then error(("%s is %s, expected %s"):format(path, found, text)) end
  elseif found ~= wanted then
    error(("%s is %s, expected %s"):format(path, found, wanted))
  end
  return found
end

-- The bounds are numbers or durations.
function expect.between(low, high)
  local function number(bound)
    return type(bound) == "string" and duration(bound) or bound
  end
  return function(found)
    return found and found >= number(low) and found <= number(high), low .. " to " .. high
  end
end

function expect.has(words)
  return function(found) return found and found:find(words, 1, true), words end
end

-- Calls `f`, which must take from `low` to `high`.
function expect.takes(low, high, f, ...)
  local start = now()
  local result = f(...)
  expect.like(now() - start, expect.between(low, high), "the time")
  return result
end

return expect
