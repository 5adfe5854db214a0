# SPDX-License-Identifier: Apache-2.0
"""Starts servers of NATS, and sends requests to JetStream."""
import json
import socket
import subprocess
import time
import uuid
from pathlib import Path
from typing import Any

import real


def start(env: Path, node: int, count: int = 1, folder: str = ".", key: str = "",
          prefix: str = "", debug: bool = False) -> subprocess.Popen[bytes]:
    routes = ",".join(f"nats://127.0.0.1:{6220 + other}" for other in range(1, count + 1))
    cluster = f"--cluster_name main --cluster nats://127.0.0.1:{6220 + node} --routes {routes}" if count > 1 else ""
    settings = f"store_dir: '{folder}/n{node}', sync_interval: always, key: '{key}'"
    Path(f"n{node}.conf").write_text(f"jetstream {{{settings}}}")
    return real.start(f"{prefix} {env}/usr/sbin/nats-server -n n{node} -a 127.0.0.1 -p {4220 + node} "
                      f"-c n{node}.conf {cluster} {'--debug' * debug}", f"n{node}.log")


def request(subject: str, body: Any = "", node: int = 1, seconds: float = 2, headers: str = "") -> tuple[str, bytes]:
    """Returns the reply subject and the body of the answer. Raises OSError without an answer."""
    inbox, text = uuid.uuid4().hex, body if isinstance(body, str) else json.dumps(body)
    head = headers and f"NATS/1.0\r\n{headers}\r\n"
    publish = f"HPUB {subject} {inbox} {len(head)}" if head else f"PUB {subject} {inbox}"
    with socket.create_connection(("127.0.0.1", 4220 + node), seconds) as server, server.makefile("rb") as lines:
        server.sendall(f'CONNECT {{"verbose":false,"headers":{json.dumps(bool(head))}}}\r\nSUB {inbox} 1\r\n'
                       f"{publish} {len(head + text)}\r\n{head}{text}\r\n".encode())
        for words in map(bytes.split, lines):
            if words[:1] == [b"MSG"]:
                return words[-2].decode(), lines.read(int(words[-1]))
    raise ConnectionError


def call(subject: str, body: Any = "", node: int = 1) -> dict[str, Any]:
    """Returns the JSON of the answer. Raises OSError if that is an error."""
    answer: dict[str, Any] = json.loads(request(subject, body, node)[1])
    if "error" in answer:
        raise OSError(answer["error"])
    return answer


def api(name: str, body: Any = "", node: int = 1) -> Any:
    """Repeats a request until it succeeds."""
    return real.eventually(lambda: call("$JS.API." + name, body, node))


def add_consumer(stream: str) -> None:
    config = {"durable_name": "reader", "ack_policy": "explicit", "ack_wait": 2 * 10**9}
    api(f"CONSUMER.CREATE.{stream}.reader", {"stream_name": stream, "config": config})


def state_at(stream: str, leader: str) -> Any:
    """Makes this server the leader of the stream, and returns the state that it reports."""
    def ask() -> Any:
        info = call(f"$JS.API.STREAM.INFO.{stream}")
        if info["cluster"].get("leader") == leader:
            return info["state"]
        call(f"$JS.API.STREAM.LEADER.STEPDOWN.{stream}", {"placement": {"preferred": leader}})
        return None
    return real.eventually(ask)


def state_after_start(env: Path, stream: str, reason: str, key: str = "") -> str:
    """Starts and kills one server. Returns the size of the stream, or the error and the reason if the log has it."""
    server = start(env, 1, key=key)
    api("INFO")
    info = json.loads(request(f"$JS.API.STREAM.INFO.{stream}")[1])
    time.sleep(1)
    real.kill(server)
    state: str = info["error"]["description"] if "error" in info else f"{info['state']['messages']} messages"
    blocks = [file.name for file in Path().glob(f"n1/**/{stream}/msgs/*.blk")]
    print(f"{stream}: {state}, blocks {blocks}", line := real.logged("n1.log", reason))
    return f"{state}: {reason}" if line else state


def accepts(stream: str, seconds: int, count: int) -> bool:
    """Returns False if no publish succeeds in time, although a new stream on all `count` servers works."""
    try:
        return bool(real.eventually(lambda: call(stream, "afterwards"), seconds))
    except TimeoutError:
        api("STREAM.CREATE.other", {"name": "other", "num_replicas": count})
        real.eventually(lambda: call("other", "afterwards"))
        return False


def loops(server: subprocess.Popen[bytes], *subjects: str) -> bool:
    """Publishes to the subjects. Returns True if one gets no answer for 10 s while the server uses the CPU."""
    def ticks() -> int:
        return sum(map(int, Path(f"/proc/{server.pid}/stat").read_text().split()[13:15]))
    before = ticks()
    try:
        for subject in subjects:
            request(subject, seconds=10)
    except TimeoutError:
        assert ticks() - before > 100, "a publish hangs, but the server is idle"
        return True
    return False
