-- SPDX-License-Identifier: Apache-2.0
-- Checks files that only one task changes, in a store that may lose recent changes at a power loss.
-- The nodes print "power loss" when they start after one, and `blobs.observe` judges what the clients find.
local blobs, serial = {}, 0

local function content(name)
  local size = tonumber(name:match("/(%d+)"))
  return ("%-24s"):format(name) .. ("0123456789abcdef"):rep(size // 16)
end

-- Returns the name and the content of a new value.
function blobs.value(sizes)
  serial = serial + 1
  local name = ("%d.%d/%d"):format(me.id, serial, choose(sizes))
  return name, content(name)
end

-- Reports a failure that the power losses of so many nodes excuse.
function blobs.wrong(text, excuse)
  print(text)
  fact("wrong", {text = text, excuse = excuse})
end

-- Checks the bytes, or nil, that a read of this key has returned.
function blobs.check(owned, key, bytes, excuse)
  local name = bytes and bytes:match("^%d+%.%d+/%d+ ")
  if bytes and (not name or bytes ~= content(name)) then
    print(("%s has %d bytes: %q"):format(key, #bytes, bytes:sub(1, 40)))
    return blobs.wrong("a file has wrong bytes")
  end
  local good, why = pcall(owned.check, {[key] = name and name:sub(1, -2)})
  if not good then blobs.wrong(why, excuse) end
  count("checked_reads")
end

-- A failure after a power loss waits for the end of the run, so that it hides no other.
-- Returns a function that tells how many nodes have lost power.
function blobs.observe()
  local hit, losses, late = {}, 0, nil
  on("printed", function(line, node)
    if line.payload == "power loss" and not hit[node] then hit[node], losses = true, losses + 1 end
  end)
  on("wrong", function(wrong)
    if losses == 0 then error(wrong.text, 0) end
    if losses < (wrong.excuse or math.huge) then late = late or wrong.text end
  end)
  at_end("no failure", function()
    if late then error("after a power loss, " .. late, 0) end
    return true
  end)
  return function() return losses end
end

return blobs
