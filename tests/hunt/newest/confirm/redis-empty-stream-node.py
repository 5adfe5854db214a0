#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""XTRIM can leave a node of a stream without entries. Redis then cannot load its own snapshot, and does not start."""
from resp import Server


def outcome(*delete: str) -> tuple[bool, bool]:
    server = Server()
    server("XADD x 1-1 a b", "XADD x 2-1 a b", *delete, "XTRIM x MINID 2-0")
    started = server.restart()
    print(f"{delete}: the server starts: {started}", server.log("# Internal error"))
    return started, bool(server.log("Stream listpack bad entry count"))


raise SystemExit(outcome() != (True, False) or outcome("XDEL x 2-1") != (False, True))
