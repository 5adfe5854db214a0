# SPDX-License-Identifier: Apache-2.0
# A script asks the broker for its health and metrics, also in wrong ways.
duration: 10 s
nodes: {count: 1, program: broker}
clients:
  - script: |
      local http = require "http"
      sleep("100 ms")
      assert(http.get(1, "/health?a").body == "ok\n")
      assert(http.get(1, "/metrics").body:find("seedbed_broker_memory_bytes"))
      assert(http.request(1, "HEAD", "/metrics").status == 200)
      assert(http.post(1, "/metrics").status == 400)
      assert(http.get(1, "/" .. ("a"):rep(9000)).status == 414)
      local slow = connect(1, nil, http.CHANNEL)
      slow:write("GET /hea")
      assert(http.read(slow, "6 s").status == 408)
