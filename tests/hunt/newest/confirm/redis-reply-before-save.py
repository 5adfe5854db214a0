#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""With io-threads, a node acknowledges CLUSTER SETSLOT before clusterBeforeSleep has saved its slots and its epoch.
If the node dies then, it forgets the slot that the source has given up, and the two redirect to each other."""
import time

import real
from resp import two_masters


def outcome(threads: int) -> str:
    source, target = two_masters(f"io-threads {threads}")
    name = target("CLUSTER MYID")
    assert target(f"CLUSTER SETSLOT 3300 IMPORTING {source('CLUSTER MYID')}") == "OK"
    assert source(f"CLUSTER SETSLOT 3300 MIGRATING {name}") == "OK"
    strace = target.slow_disk()
    assert all(server(f"CLUSTER SETSLOT 3300 NODE {name}") == "OK" for server in (target, source))
    real.kill(target.process, strace)
    assert target.start()
    time.sleep(20)
    replies = [server("SET b 1") for server in (source, target)]
    print(f"io-threads {threads}: 20 s later, the source and the target answer {replies}")
    assert replies[0] == f"-MOVED 3300 127.0.0.1:{target.port}"
    return str(replies[1]).replace(f"127.0.0.1:{source.port}", "source")


raise SystemExit(outcome(1) != "OK" or outcome(3) != "-MOVED 3300 source")
