-- SPDX-License-Identifier: Apache-2.0
local app = require "app"
local events = require("services").events

local WRITE_NODE, READ_NODE = 2, 3
local COMMANDS = { -- the command, its event, and their data
  {"create_order", "order_created",
   {user_id = "user_456", items = {{sku = "LAPTOP_001", qty = 1, cents = 99999}}}},
  {"add_item", "item_added", {sku = "MOUSE_001", qty = 1, cents = 2999}},
  {"apply_discount", "discount_applied", {code = "SAVE10", cents = 10299}},
  {"process_payment", "payment_processed", {method = "credit_card", cents = 92699}},
  {"confirm_order", "order_confirmed", {estimated_delivery = "2024-12-15"}}}

local function events_of(aggregate)
  return events.query{metadata = {aggregate_id = aggregate}, oldest_first = true}.events
end

local function build_read_models(aggregate)
  sleep("1 s")
  local summary, payments, trail = {}, {}, {}
  for i, event in ipairs(events_of(aggregate)) do
    summary[event.type] = (summary[event.type] or 0) + 1
    payments[event.type] = event.data.sku == nil and event.data.cents or nil
    trail[i] = {time = event.created_at, correlation_id = event.correlation_id}
  end
  app.counter("cqrs.read_models_built", {aggregate_id = aggregate, models_count = "3"})
  return {order_summary = summary, payment_details = payments, audit_trail = trail}
end

app.serve{store = app.store, build_read_models = build_read_models}
if me.index ~= 1 then return end

assert(app.connected() >= 2)
local aggregate = app.new_id()
app.store{type = "item_added", data = {sku = "OTHER"}, metadata = {aggregate_id = app.new_id()}}

for sequence, command in ipairs(COMMANDS) do
  local name, outcome, data = table.unpack(command)
  local event = {correlation_id = app.new_id(),
                 metadata = {aggregate_id = aggregate, sequence = tostring(sequence)}}
  event.type, event.data = "command_received", {command_type = name, command_data = data}
  app.call(WRITE_NODE, "5 s", "store", event)
  event.type, event.data = outcome, data
  app.call(WRITE_NODE, "5 s", "store", event)
  app.counter("cqrs.commands_processed", {command_type = name, aggregate_type = "order"})
  sleep("100 ms")
end

local reading = spawn(app.call, READ_NODE, "12 s", "build_read_models", aggregate)
sleep("2 s")
local models = await(reading, "10 s")
local payments, trail = models.payment_details, models.audit_trail
assert(models.order_summary.command_received == 5 and models.order_summary.item_added == 1)
assert(payments.discount_applied == 10299 and payments.payment_processed == 92699)
for i = 2, 10 do -- only a command and its event share a correlation id
  assert((trail[i].correlation_id == trail[i - 1].correlation_id) == (i % 2 == 0))
  assert(trail[i].time > trail[i - 1].time)
end
app.expect_totals{["cqrs.commands_processed"] = 5, ["cqrs.read_models_built"] = 1}

local order, began = {}, now()
local apply = {
  command_received = function() end,
  order_created = function(data) order.status, order.items = "created", data.items end,
  item_added = function(data) table.insert(order.items, data) end,
  discount_applied = function(data) order.discount = data.cents end,
  payment_processed = function(data) order.status, order.payment = "paid", data end,
  order_confirmed = function(data)
    assert(order.status == "paid")
    order.status, order.delivery = "confirmed", data.estimated_delivery
  end}
local replayed = events_of(aggregate)
for i, event in ipairs(replayed) do
  assert(event.node == WRITE_NODE and tonumber(event.metadata.sequence) == (i + 1) // 2)
  apply[event.type](event.data)
end
metric("replay_ns", now() - began)

local price = 0
for _, item in ipairs(order.items) do price = price + item.qty * item.cents end
assert(order.status == "confirmed" and order.delivery == "2024-12-15" and #order.items == 2)
assert(order.payment.method == "credit_card" and order.payment.cents == price - order.discount)
metric("aggregate_events", #replayed)
