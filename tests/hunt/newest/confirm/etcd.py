# SPDX-License-Identifier: Apache-2.0
"""Runs three members of etcd, at 127.0.0.1 to 127.0.0.3."""
import json
import subprocess
from typing import Any

import real

ETCD = f"{real.isolate()}/usr/bin/etcd"
CLUSTER = ",".join(f"n{node}=http://127.0.0.{node}:2380" for node in (1, 2, 3))


def launch(node: int, options: str = "") -> subprocess.Popen[bytes]:
    peers, clients = f"http://127.0.0.{node}:2380", f"http://127.0.0.{node}:2379"
    return real.start(f"{ETCD} --name n{node} --data-dir n{node}/data --initial-cluster {CLUSTER} --snapshot-count 10"
                      f" --listen-peer-urls {peers} --initial-advertise-peer-urls {peers}"
                      f" --listen-client-urls {clients} --advertise-client-urls {clients} {options}", f"n{node}.log")


def ask_once(node: int, method: str, **fields: str) -> dict[str, Any]:
    """Returns the answer, which is empty after an error or one second."""
    try:
        status, body = real.request("POST", f"http://127.0.0.{node}:2379/v3/{method}", json.dumps(fields).encode(),
                                    seconds=1)
    except OSError:
        return {}
    return dict(json.loads(body)) if status == 200 else {}


def ask(node: int, method: str, **fields: str) -> dict[str, Any]:
    return real.eventually(lambda: ask_once(node, method, **fields))


def leads(node: int) -> bool:
    status = ask(node, "maintenance/status")
    return bool(status.get("leader") == status["header"]["member_id"])
