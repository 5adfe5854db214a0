#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""While ec.encode runs, SeaweedFS acknowledges the deletion of a file, and goes on to serve it. The volume exists in
both forms then, and DeleteHandler prefers the encoded one, but GetOrHeadHandler the plain one."""
import time
from concurrent.futures import ThreadPoolExecutor

import seaweedfs as weed

SLOW = "strace -f --seccomp-bpf -o calls -e trace=write -e inject=write:delay_enter=50ms"  # as for a large volume


def still_there(command: str) -> bool:
    servers = [weed.master(), weed.volume(1)]
    files = [file for file in (weed.assign() for _ in range(200)) if weed.ask(1, "PUT", file, b"bytes")[0] == 201]
    servers += [weed.volume(2), weed.volume(3)]
    deleted, served = [], 0
    with ThreadPoolExecutor() as pool:
        task = pool.submit(weed.shell, command, SLOW)
        while files and not task.done():
            time.sleep(0.05)
            if weed.ask(1, "DELETE", file := files.pop())[0] == 202:
                deleted.append(file)
                served += weed.ask(1, "GET", file)[0] == 200
    time.sleep(6)
    later = [sum(weed.ask(server, "GET", file)[0] == 200 for file in deleted) for server in (1, 2, 3)]
    print(f"{command}: of {len(deleted)} deleted files, {served} are served at once, and later by each server {later}")
    weed.clean(*servers)
    assert deleted
    return served > 0


raise SystemExit(still_there("volume.list") or not still_there("ec.encode -volumeId 1 -force"))
