#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""PFMERGE into a key of another type ends Kvrocks with SIGSEGV.
HyperLogLog::Merge ignores the error of mergeUserKeys, and indexes an empty vector."""
import real
from resp import Server

server = Server()
assert server("PFADD source a", "PFMERGE other source") == server("SET target text") == "OK"  # the control
server("PFMERGE target source")
print(line := real.eventually(lambda: server.log("got signal"), 30))
raise SystemExit(server.process.wait(60) != -11 or "Segmentation fault" not in line)
