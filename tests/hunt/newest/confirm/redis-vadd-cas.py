#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""After VADD with CAS, Redis fails an assertion whenever it loads its log.
VADD_RedisCommand logs the option CAS, which then blocks the client of loadSingleAppendOnlyFile."""
from resp import Server


def outcome(option: str) -> list[tuple[bool, bool]]:
    server = Server("appendonly yes")
    server("VADD v VALUES 2 1 2 a", f"VADD v VALUES 2 1 3 b {option}")
    starts = [(server.restart(), "fakeClient->flags & CLIENT_BLOCKED" in server.log("==>")) for _ in range(2)]
    print(f"option {option!r}: the starts succeed: {[started for started, _ in starts]}", server.log("==>"))
    return starts


raise SystemExit(outcome("") != [(True, False)] * 2 or outcome("CAS") != [(False, True)] * 2)
