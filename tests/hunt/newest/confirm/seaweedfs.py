# SPDX-License-Identifier: Apache-2.0
"""Runs a master of SeaweedFS at 127.0.0.1:9333, and volume servers. Server N has the port 808N and the folder vN."""
import json
import subprocess
from pathlib import Path
from typing import Any

import real

WEED = f"{real.isolate()}/bin/weed -logtostderr"
PEERS = "127.0.0.1:9331,127.0.0.1:9332,127.0.0.1:9333"


def master(copies: str = "000", options: str = "") -> subprocess.Popen[bytes]:
    Path("master.toml").write_text("master.volume_growth = {copy_1 = 1, copy_2 = 1, copy_3 = 1}")
    options += f" -ip 127.0.0.1 -peers none -mdir m -telemetry=false -defaultReplication {copies}"
    return real.start(f"{WEED} master {options}", "master.log")


def peer(number: int, options: str = "") -> subprocess.Popen[bytes]:
    """Starts one of three masters. Master N has the port 933N and the log mN.log."""
    options += f" -ip 127.0.0.1 -port 933{number} -peers {PEERS} -mdir m -telemetry=false -electionTimeout 1s"
    return real.start(f"{WEED} master {options}", f"m{number}.log")


def volume(server: int, tracer: str = "", index: str = "memory") -> subprocess.Popen[bytes]:
    """Returns when the master knows the server."""
    Path(f"v{server}").mkdir(exist_ok=True)
    options = f"-ip 127.0.0.1 -port 808{server} -dir v{server} -master 127.0.0.1:9333 -index {index}"
    process = real.start(f"{tracer} {WEED} volume {options}", f"v{server}.log")
    real.eventually(lambda: ask(server, "GET", "status") and f":808{server}" in str(admin("dir/status")))
    return process


def admin(path: str, host: int = 1) -> Any:
    return json.loads(real.request("GET", f"http://127.0.0.{host}:9333/{path}")[1] or "{}")


def assign() -> str:
    return real.eventually(lambda: str(admin("dir/assign").get("fid", "")))


def ask(server: int, method: str, path: str, body: bytes | None = None) -> tuple[int, bytes]:
    headers = {"Content-Type": "application/octet-stream"}
    return real.request(method, f"http://127.0.0.1:808{server}/{path}", body, headers)


def shell(command: str, tracer: str = "") -> str:
    return real.shell(f"printf 'lock\\n{command}\\nunlock\\n' | {tracer} {WEED} shell -master 127.0.0.1:9333 2>&1")


def clean(*processes: subprocess.Popen[bytes]) -> None:
    real.kill(*processes)
    real.shell("for image in *.img; do [ ! -e $image ] || umount ${image%.img}; done; rm -rf m v? *.img *.log")
