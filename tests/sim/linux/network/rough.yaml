# SPDX-License-Identifier: Apache-2.0
# Bytes between Linux programs and scripts arrive once and in order, on ports
# and on channels, whatever the network does.
duration: 1 h
network:
  links: {choose: [delay 2ms 1ms, delay 5ms 4ms loss 5% duplicate 5% reorder 10%, delay 1ms rate 2mbit limit 9]}
  stream: {reset: 30 min, read: {choose: [none, 5 KiB]}}
nodes:
  groups:
    - name: linux
      count: 1
      command: |
        exec python3 -S -c '
        import socket, threading
        def echo(stream):
            while data := stream.recv(50000):
                stream.sendall(data)
            stream.close()
        listener = socket.create_server(("", 46040))
        while True:
            threading.Thread(target=echo, args=listener.accept()[:1]).start()'
    - name: script
      count: 1
      script: |
        local function echo(stream)
          for data in function() return (stream:read()) end do stream:write(data) end
        end
        listen(echo, ":80")
        listen(echo, 40)
clients:
  - start: 1 s
    command: |
      python3 -S -c '
      import os, socket, threading
      data = os.urandom(500000)
      for address, buffer in (("n1", 46040), 0), (("n1", 46040), 1), (("n2", 80), 9000), (("n2", 46040), 0):
          stream = socket.create_connection(address)
          for option in (socket.SO_RCVBUF, socket.SO_SNDBUF) if buffer else ():
              stream.setsockopt(socket.SOL_SOCKET, option, buffer)
          threading.Thread(target=stream.sendall, args=[data]).start()
          assert stream.recv(len(data), socket.MSG_WAITALL) == data'
  - script: |
      sleep("5 s")
      local data = ("0123456"):rep(70000)
      for _, stream in ipairs{assert(connect("n1:46040")), assert(connect(1, nil, 40))} do
        stream:write(data)
        assert(stream:read(#data, "30 min") == data)
      end
faults:
  timed:
    - {at: 1.01..1.2 s, kind: flap, nodes: all, to: clients, period: 70 ms, for: 1 s}
    - {at: 1..6 s, kind: partition-one-way, nodes: all, to: clients, for: 1 s}
    - {at: 1..6 s, kind: clog, nodes: clients, to: all, for: 1 s}
    - {at: 1..6 s, kind: block, nodes: one, for: 1 s}
    - {at: 1..6 s, kind: pause, nodes: one, for: 1 s}
    - {at: 1..6 s, kind: link, nodes: all, to: clients, netem: loss 30%, for: 3 s}
