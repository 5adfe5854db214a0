# SPDX-License-Identifier: Apache-2.0
"""Real servers of Redis and Kvrocks. A script that imports this module moves into a new network namespace and a
temporary folder, and its servers end with it. Its argument is the folder env."""
import atexit
import ctypes
import os
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

CLONE_NEWNET = 0x40000000
BIN = Path(sys.argv[1]).resolve() / "bin"
if ctypes.CDLL(None).unshare(CLONE_NEWNET) != 0:
    sys.exit("cannot make a network namespace; run this script as root")
subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
os.chdir(tempfile.mkdtemp())
atexit.register(shutil.rmtree, os.getcwd())


def until(condition: Callable[[], Any], seconds: float = 30) -> Any:
    """Returns the first true result of the condition, or None after this time."""
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        if result := condition():
            return result
        time.sleep(0.05)
    return None


class Server:
    """Starts a server with these lines of configuration. Call it with a command to get the reply."""
    last_port = 7000

    def __init__(self, *settings: str) -> None:
        self.port = Server.last_port = Server.last_port + 1
        self.folder = Path(str(self.port)).resolve()
        self.folder.mkdir()
        self.words = [BIN / "kvrocks", "-c"] if (BIN / "kvrocks").exists() else [BIN / "redis-server"]
        own = ["log-dir stdout", "workers 2"] if len(self.words) == 2 else ["enable-debug-command yes", "repl-diskless-sync-delay 0"]
        (self.folder / "conf").write_text("\n".join([f"port {self.port}", f"dir {self.folder}", *own, *settings, ""]))
        atexit.register(self.stop)
        assert self.start(), self.log()

    def start(self) -> bool:
        """Returns False if the server exits before it is ready."""
        with open(self.folder / "log", "w") as log:
            self.process = subprocess.Popen([*self.words, self.folder / "conf"], stdout=log, stderr=log)
        until(lambda: "Ready to accept" in self.log() or self.process.poll() is not None)
        return self.process.poll() is None

    def stop(self, how: signal.Signals = signal.SIGKILL) -> None:
        self.process.send_signal(how)
        self.process.wait()

    def restart(self, how: signal.Signals = signal.SIGTERM) -> bool:
        self.stop(how)
        return self.start()

    def log(self, part: str = "") -> str:
        """Returns the lines since the last start that have this part."""
        return "\n".join(line for line in (self.folder / "log").read_text(errors="replace").splitlines() if part in line)

    def __call__(self, *commands: str) -> Any:
        """Sends the commands on one connection, and returns the last reply. An error is a text that begins with "-"."""
        def read() -> Any:
            line = stream.readline().decode().rstrip()
            if line[:1] in ("$", "*") and line[1:] != "-1":
                size = int(line[1:])
                return stream.read(size + 2)[:-2].decode(errors="replace") if line[0] == "$" else [read() for _ in range(size)]
            return int(line[1:]) if line[:1] == ":" else None if line[:1] in "$*" else line.lstrip("+")
        try:
            with socket.create_connection(("127.0.0.1", self.port), 10) as link, link.makefile("rb") as stream:
                link.sendall("".join(command + "\r\n" for command in commands).encode())
                return [read() for _ in commands][-1]
        except OSError as error:
            return f"-{error}"

    def replica(self, *settings: str) -> "Server":
        """Returns a new replica of this server, when its link is up."""
        replica = Server(f"slaveof 127.0.0.1 {self.port}", *settings)
        assert until(lambda: "master_link_status:up" in replica("INFO replication"))
        return replica
