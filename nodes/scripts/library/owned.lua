-- SPDX-License-Identifier: Apache-2.0
-- Checks keys that only one task changes. A key must have the value of its last acknowledged
-- change, or that of a change without an answer. Such a change may take effect up to `late` later.
return function(late)
  late = duration(late or "10 s")
  local owned, sure, unsure = {}, {}, {}

  -- Calls f(...), which gives these keys the value. The value false stands for a deletion.
  function owned.change(keys, value, f, ...)
    local begun = now()
    local good, why = pcall(f, ...)
    assert(good or why:find("failed:") or why:find("timeout:"), why)
    for _, key in ipairs(keys) do
      unsure[key] = unsure[key] or {}
      if good then
        sure[key] = value
        for other, ended in pairs(unsure[key]) do
          if ended + late < begun then unsure[key][other] = nil end
        end
      elseif not why:find("failed:") then
        unsure[key][value] = now()
      end
    end
    count("changes", good and 1 or 0)
  end

  -- `found` has the values that a read of all keys has returned.
  function owned.check(found)
    for key in pairs(found) do assert(unsure[key], "a key was never written: " .. key) end
    for key, others in pairs(unsure) do
      local value, wanted = found[key] or false, sure[key] or false
      if value ~= wanted and not others[value] then
        print(("%s is %s, expected %s"):format(key, value, wanted))
        error(not value and "a value is lost" or wanted and "an old value is back" or "a deleted value is back", 0)
      end
    end
  end

  return owned
end
