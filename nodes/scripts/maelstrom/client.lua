-- SPDX-License-Identifier: Apache-2.0
-- A client of Maelstrom: it asks one node, and has one operation under way.
local core = require "seedbed.core"
local history = require "history"
local json = require "json"
local messages = require "maelstrom.messages"
local own = require "seedbed.client"

local clients = {
  started = mailbox(), -- gets the name of each node that answers init
  tallies = {}, -- by operation: numbers by outcome, and the last `problem`
  responsive = {}, -- by node: true if it has answered the request that ended last
}

-- After an error with one of these codes, the request has had no effect.
local DEFINITE = {[1] = true, [10] = true, [11] = true, [12] = true, [14] = true,
                  [20] = true, [21] = true, [22] = true, [30] = true}

function clients.violate(format, ...)
  core.probe("script", format:format(...), 1, own.VERDICT)
end

function clients.doubt(format, ...)
  core.probe("script", format:format(...), 0, own.VERDICT)
end

-- Forms. A form is a function that returns true for a value that fits. ------------

function clients.any(value)
  return value ~= nil
end

function clients.integer(value)
  return math.type(value) == "integer"
end

local function is_list(value)
  return type(value) == "table" and (value[1] ~= nil or json.encode(value) == "[]")
end

-- Returns the items of a list. As in Maelstrom, null is an empty list.
function clients.items(list)
  return list == json.null and {} or list
end

local function all_fit(form, walk, values)
  for _, value in walk(values) do
    if not form(value) then
      return false
    end
  end
  return true
end

-- Without a form, any items fit.
function clients.list_of(form)
  return function(value)
    return value == json.null or is_list(value) and (not form or all_fit(form, ipairs, value))
  end
end

function clients.map_of(form)
  return function(value)
    return type(value) == "table" and not is_list(value) and
             all_fit(form, pairs, value)
  end
end

-- Returns what is wrong with an answer whose members must have these `forms`, or nil.
local function flaw(request, answer, forms)
  if answer.type ~= request.type .. "_ok" then
    return "its type is not " .. request.type .. "_ok"
  end
  for name, form in pairs(forms) do
    if not form(answer[name]) then
      return name .. (answer[name] == nil and " is missing" or " has a wrong form")
    end
  end
  for name, value in pairs(answer) do
    if not (forms[name] or name == "type" or name == "in_reply_to" or
            name == "msg_id" and clients.integer(value)) then
      return name .. " does not belong in it"
    end
  end
end

-- Requests ------------------------------------------------------------------------

local Client = {}
Client.__index = Client

local by_name, made = {}, 0

function clients.new(node)
  made = made + 1
  local name = "c" .. made
  by_name[name] = setmetatable({name = name, node = node, sent = 0, timeout = own.timeout}, Client)
  return by_name[name]
end

messages.listen(messages.CLIENTS, function(message)
  local client, body = by_name[message.dest], message.body
  if client and body.in_reply_to == client.sent and client.answers then
    client.answers:put(body)
  elseif message.dest == "c0" and body.type == "init_ok" and messages.hosts[message.src] then
    clients.started:put(message.src)
  end
end)

-- Returns the body of the answer. Otherwise returns nil, the problem in words, and the
-- code if the node has sent an error.
function Client:call(request, forms)
  self.sent, self.answers = self.sent + 1, mailbox()
  request.msg_id = self.sent
  messages.send(messages.CLIENTS, self.name, self.node, request)
  local answer = self.answers:take(self.timeout)
  clients.responsive[self.node] = answer ~= nil
  if not answer then
    return nil, ("%s did not answer %s"):format(self.node, request.type)
  elseif answer.type == "error" then
    return nil, ("%s answered %s"):format(self.node, messages.text(answer):sub(1, 200)), answer.code
  end
  local wrong = forms and flaw(request, answer, forms)
  if wrong then
    wrong = ("the answer of %s is malformed, %s: %s"):format(
      self.node, wrong, messages.text(answer):sub(1, 200))
    count("malformed_answers")
    clients.doubt("%s", wrong)
    return nil, wrong
  end
  return answer
end

-- Operations ----------------------------------------------------------------------

function Client:invoke(name, value, key)
  assert(not self.operation)
  self.session = self.session or history.session()
  self.operation = self.session.invoke(name, key, value)
  self.tally = clients.tallies[name] or {ok = 0, mismatch = 0, fail = 0, info = 0}
  self.is_read_only = name == "read" or name == "assign"
  clients.tallies[name] = self.tally
end

-- `outcome` is a method of operations in the history.
function Client:finish(outcome, value)
  self.operation[outcome](self.operation, value)
  self.tally[outcome] = self.tally[outcome] + 1
  self.operation = nil
  return outcome
end

-- Ends the operation after a failed call, and returns "fail" or "info".
function Client:give_up(problem, code)
  self.tally.problem = problem
  return self:finish((self.is_read_only or DEFINITE[code]) and "fail" or "info")
end

-- Returns the answer. Without one, ends the operation and returns nil and its outcome.
function Client:ask(request, forms)
  local answer, problem, code = self:call(request, forms)
  return answer, not answer and self:give_up(problem, code) or nil
end

return clients
