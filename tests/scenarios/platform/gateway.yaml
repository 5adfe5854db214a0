# Users, roles and tenants at the gateway, with their limits. Meanwhile, slow,
# oversized and malformed requests must cost a steady client nothing.

title: Good and bad clients at the gateway
duration: 50 s

nodes:
  count: 3
  program: platform
  config:
    gateway_users: >-
      root:pw-root:admin vera:pw-vera:viewer
      ann:pw-ann:experimenter:one bob:pw-bob:experimenter:two
    gateway_secret: only-for-this-scenario-0123456789
    gateway_token_lifetime: 40 s
    gateway_tenant_rate: 50
    gateway_tenant_connections: 4
    gateway_connections: 20
    gateway_request_timeout: 2 s
    gateway_idle_timeout: 5 s
network:
  links: delay 1ms 200us
  stream: {read: 4 KiB}
clients:
  - script_file: gateway.lua
    timeout: 3 s
expect:
  criteria: [good_get_ok >= 300, good_get_failed <= 0, good_get_timeout <= 0,
             good_get_max_ns <= 20 ms]
