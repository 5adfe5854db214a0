#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""After VADD with CAS, Redis fails an assertion whenever it loads its log."""
from resp import Server


def fails(option: str) -> bool:
    server = Server("appendonly yes")
    server("VADD v VALUES 2 1 2 a", f"VADD v VALUES 2 1 3 b {option}")
    starts = [server.restart(), server.restart()]
    print(f"option {option!r}: the starts succeed: {starts}", server.log("==>"))
    return not any(starts)


raise SystemExit(fails("") or not fails("CAS"))
