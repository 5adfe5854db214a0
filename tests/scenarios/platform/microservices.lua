-- SPDX-License-Identifier: Apache-2.0
local app = require "app"
local services = require "services"

local ENDPOINT = "/api/users/123/orders"

app.serve{
  register = function(name)
    return services.registry.register{namespace = "production", name = name, pid = "n" .. me.index,
                                      metadata = {node = tostring(me.index)}}
  end,

  user_service = function(user, correlation)
    app.counter("user_service.lookups", {user_id = user})
    app.store{type = "user_lookup", correlation_id = correlation,
              data = {user_id = user, result = "user_found"}}
    sleep("50 ms")
    return {user_id = user, name = "John Doe", email = "john@example.com"}
  end,

  order_service = function(user, correlation)
    app.counter("order_service.lookups", {user_id = user})
    app.store{type = "order_lookup", correlation_id = correlation,
              data = {user_id = user, orders_found = 3}}
    sleep("75 ms")
    return {{order_id = "order_1", cents = 2999, status = "shipped"},
            {order_id = "order_2", cents = 1550, status = "processing"},
            {order_id = "order_3", cents = 8999, status = "delivered"}}
  end}
if me.index ~= 1 then return end

-- The first node is the gateway.
local function ask(name, ...)
  local service = services.registry.lookup{namespace = "production", name = name}
  return app.call(tonumber(service.metadata.node), "5 s", name, ...)
end

assert(app.connected() >= 2)
app.call(2, "5 s", "register", "user_service")
app.call(3, "5 s", "register", "order_service")

local correlation = app.new_id()
app.counter("api_gateway.requests", {endpoint = ENDPOINT, method = "GET"})
app.store{type = "api_request", correlation_id = correlation,
          data = {user_id = "user_123", endpoint = ENDPOINT, source_ip = "192.168.1.100"}}

local began = now()
local user_lookup = spawn(ask, "user_service", "user_123", correlation)
local order_lookup = spawn(ask, "order_service", "user_123", correlation)
local user, orders = await(user_lookup, "5 s"), await(order_lookup, "5 s")
assert(user.name == "John Doe" and user.email == "john@example.com" and #orders == 3)
metric("response_ns", now() - began)

app.store{type = "api_response", correlation_id = correlation,
          data = {user = user, orders = orders}}
app.counter("api_gateway.responses", {status = "200", response_time_bucket = "100-200ms"})
app.store{type = "api_request", data = {user_id = "another user"}}
sleep("1 s")

assert(app.total("api_gateway.requests", {endpoint = ENDPOINT}) == 1)
assert(app.total("api_gateway.responses", {status = "200"}) == 1)
assert(app.total("user_service.lookups") == 1 and app.total("order_service.lookups") == 1)

local trace, origin = services.events.query{correlation_id = correlation}.events, {}
for _, event in ipairs(trace) do origin[event.type] = event.node end
assert(#trace == 4 and origin.api_request == 1 and origin.api_response == 1)
assert(origin.user_lookup == 2 and origin.order_lookup == 3)
metric("correlated_events", #trace)
