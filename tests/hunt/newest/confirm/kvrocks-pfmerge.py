#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""PFMERGE into a key of another type ends Kvrocks with SIGSEGV."""
import real
from resp import Server

server = Server()
print("control:", server("PFADD source a", "PFMERGE other source"))
server("SET target text", "PFMERGE target source")
print(real.eventually(lambda: server.log("got signal"), 30))
