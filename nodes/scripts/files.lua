-- SPDX-License-Identifier: Apache-2.0
-- The disk of a node that is a script. docs/simulate/scripts.md is its manual.
local core = require "seedbed.core"
local json = require "json"

local sizes = core.sizes -- of all files, by name
local tickets = {} -- of the tasks that wait for the disk, by token

function core.handlers.disk(token, ...)
  core.wake(tickets[token], ...)
  tickets[token] = nil
end

local function wait_for(operation, ...)
  local ticket = core.ticket()
  tickets[operation(...)] = ticket
  return core.wait()
end

local function truncate(file, size)
  core.truncate(file, size)
  sizes[file] = size
end

local function append(file, data)
  local bytes = type(data) == "table" and json.encode(data) .. "\n" or data
  core.write(file, sizes[file] or 0, bytes)
  sizes[file] = (sizes[file] or 0) + #tostring(bytes)
end

local function read(file)
  if not sizes[file] then
    return nil, "ENOENT"
  end
  return wait_for(core.read, file, sizes[file])
end

disk = {append = append, read = read}

function disk.write(file, data)
  truncate(file, 0)
  append(file, data)
end

function disk.sync(file)
  local good, why = wait_for(core.sync, file)
  return good and true, why
end

-- A crash may leave a part of the last records. That part is cut off, because
-- records behind it could not be read.
function disk.records(file)
  local records, size = {}, 0
  local bytes, why = read(file)
  if not bytes then
    return why == "ENOENT" and records or nil, why
  end
  for line in bytes:gmatch("[^\n]*\n?") do
    local good, record = pcall(json.decode, line)
    if not good or type(record) ~= "table" or line:sub(-1) ~= "\n" then
      break
    end
    records[#records + 1], size = record, size + #line
  end
  if size < #bytes then
    truncate(file, size)
  end
  return records
end

function disk.rename(file, name)
  core.rename(file, name)
  if sizes[file] and file ~= name then
    sizes[name], sizes[file] = sizes[file], nil
  end
end

function disk.remove(file)
  core.remove(file)
  sizes[file] = nil
end
