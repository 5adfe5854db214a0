#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""CLUSTER MIGRATION CANCEL at the source succeeds although the source has already told the target to take over.
The source accepts writes again. When it hears of the takeover, it deletes the slot's keys with those writes."""
import real
from resp import two_masters


def outcome(cancel: bool) -> tuple[str, object]:
    source, target = two_masters("appendonly yes", "appendfsync always")
    source("SET b old")
    strace = target.slow_disk()
    target("CLUSTER MIGRATION IMPORT 3300 3300")
    real.eventually(lambda: target.log("ready to takeover"))
    cancelled = cancel and source("CLUSTER MIGRATION CANCEL ALL")
    reply = source("SET b new")
    real.eventually(lambda: "MOVED" in source("GET b"))
    real.kill(strace)
    print(f"cancelled {cancelled}: SET b new gives {reply}, and the new owner has", value := target("GET b"))
    return reply.split()[0], value


raise SystemExit(outcome(False) != ("-MOVED", "old") or outcome(True) != ("OK", "old"))
