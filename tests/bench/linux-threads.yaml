# SPDX-License-Identifier: Apache-2.0
# Two threads pass a byte to and fro, with poll, epoll and timeouts. IDLE other
# threads wait for futexes and descriptors, which must not make a call dearer.
duration: 10 s
nodes: {count: 1, command: sleep 1000}
clients:
  - variables: {IDLE: 0, ROUNDS: 1}
    command: |
      python3 - <<'END'
      import _thread, os, select, time
      epoll, lock = select.epoll(), _thread.allocate_lock()
      lock.acquire()
      def poller(fd):
          one = select.poll()
          one.register(fd, select.POLLIN)
          return one
      for _ in range(int(os.environ["IDLE"]) // 2):
          idle = os.eventfd(0)
          epoll.register(idle, select.EPOLLIN)
          _thread.start_new_thread(poller(idle).poll, (100000,))
          _thread.start_new_thread(lock.acquire, (True, 100))
          time.sleep(0.0001)
      there, back = os.pipe(), os.pipe()
      epoll.register(back[0], select.EPOLLIN)
      def echo(one):
          while one.poll(200000):
              os.write(back[1], os.read(there[0], 1))
      _thread.start_new_thread(echo, (poller(there[0]),))
      for _ in range(int(os.environ["ROUNDS"])):
          os.write(there[1], b"x")
          epoll.poll(50, 1)
          os.read(back[0], 1)
      os._exit(0)
      END
