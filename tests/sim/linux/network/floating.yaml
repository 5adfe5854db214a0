# SPDX-License-Identifier: Apache-2.0
duration: 30 s
network: {links: delay 1ms}
nodes: {count: 2, user: root, command: python3 -S floating.py, share: [floating.py]}
clients:
  - {start: 1 s, command: python3 -S floating.py, share: [floating.py]}
  - start: 1 s
    script: |
      for _, name in ipairs{"n1", "n2"} do
        assert(assert(connect("10.0.0.100:7000")):read() == name .. " ::ffff:10.0.0.100")
        send("10.0.0.100:7000", "one")
        local answer, sender = receive("1 s", ":7000")
        assert(answer == name and sender == "10.0.0.100:7000")
        assert(select(2, connect("10.0.0.101:7000")) == "timeout")
        sleep("9 s")
      end
