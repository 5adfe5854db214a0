# SPDX-License-Identifier: Apache-2.0
"""Runs nodes of Garage on 127.0.0.1, 127.0.0.2, ... Node N keeps its files in the folder nN."""
import json
import subprocess
from pathlib import Path
from typing import Any

import real

ENV = real.isolate()
KEY, SECRET = "GK" + "0" * 24, "0" * 64


def launch(node: int, copies: int = 3, more: str = "") -> subprocess.Popen[bytes]:
    Path(f"n{node}.toml").write_text(f"""{more}
        metadata_dir = "n{node}/meta"
        data_dir = "n{node}/data"
        metadata_fsync = true
        data_fsync = true
        replication_factor = {copies}
        rpc_bind_addr = "127.0.0.{node}:3901"
        rpc_public_addr = "127.0.0.{node}:3901"
        rpc_bind_outgoing = true
        rpc_secret = "{SECRET}"
        s3_api = {{api_bind_addr = "127.0.0.{node}:3900", s3_region = "garage"}}
        admin = {{api_bind_addr = "127.0.0.{node}:3903", admin_token = "test"}}""")
    return real.start(f"{ENV}/bin/garage -c n{node}.toml server", f"n{node}.log")


def admin(node: int, name: str, body: Any = None) -> Any:
    status, text = real.request("GET" if body is None else "POST", f"http://127.0.0.{node}:3903/v2/{name}",
                                None if body is None else json.dumps(body).encode(), {"Authorization": "Bearer test"})
    return status == 200 and json.loads(text)


def connect(*nodes: int) -> list[str]:
    """Returns the ids of the nodes."""
    infos = [real.eventually(lambda: dict(admin(node, "GetNodeInfo?node=self") or {})) for node in nodes]
    ids = [next(iter(info["success"])) for info in infos]
    for node in nodes:
        admin(node, "ConnectClusterNodes", [f"{peer}@127.0.0.{other}:3901" for peer, other in zip(ids, nodes)])
    return ids


def curl(node: int, target: str, *options: str) -> list[str]:
    """Returns a command that prints the body of the answer, and then its status."""
    return ["curl", "-s", "-w", "%{http_code}", "--aws-sigv4", "aws:amz:garage:s3", "-u", f"{KEY}:{SECRET}", *options,
            "-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD", f"http://127.0.0.{node}:3900/test{target}"]


def s3(node: int, method: str, target: str, body: str = "", seconds: float = 30) -> tuple[int, str]:
    command = curl(node, target, "-m", str(seconds), "-X", method, "--data-binary", body)
    text = subprocess.run(command, capture_output=True, text=True).stdout
    return int(text[-3:]), text[:-3]


def set_up(*nodes: int) -> None:
    """Makes a layout, a key and the bucket `test`."""
    roles = [{"id": peer, "zone": peer, "capacity": 10**9, "tags": []} for peer in connect(*nodes)]
    admin(1, "UpdateClusterLayout", {"roles": roles})
    admin(1, "ApplyClusterLayout", {"version": 1})
    real.eventually(lambda: all(admin(node, "GetClusterLayout")["version"] for node in nodes))
    admin(1, "ImportKey", {"accessKeyId": KEY, "secretAccessKey": SECRET})
    admin(1, "AllowBucketKey", {"bucketId": admin(1, "CreateBucket", {"globalAlias": "test"})["id"], "accessKeyId": KEY,
                                "permissions": {"read": True, "write": True}})
    real.eventually(lambda: all(s3(node, "GET", "")[0] == 200 for node in nodes))
