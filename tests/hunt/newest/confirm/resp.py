# SPDX-License-Identifier: Apache-2.0
"""Real servers of Redis and Kvrocks. Importing this module isolates the script."""
import signal
import socket
import subprocess
from pathlib import Path
from typing import Any

import real

BIN = real.isolate() / "bin"


class Server:
    """Starts a server with these lines of configuration. Call it with a command to get the reply."""
    last_port = 7000

    def __init__(self, *settings: str, disk: bool = False) -> None:
        self.port = Server.last_port = Server.last_port + 1
        self.folder = Path(str(self.port)).resolve()
        real.mount_ext4(str(self.folder), "1G") if disk else self.folder.mkdir()
        self.command, own = f"{BIN}/redis-server", ["repl-diskless-sync-delay 0", "crash-memcheck-enabled no"]
        if (BIN / "kvrocks").exists():
            self.command, own = f"{BIN}/kvrocks -c", ["log-dir stdout", "workers 1"]
        Path(f"{self.port}.conf").write_text(f"port {self.port}\ndir {self.folder}\n" + "\n".join([*own, *settings]))
        assert self.start(), self.log()

    def start(self) -> bool:
        """Returns False if the server exits before it is ready."""
        Path(f"{self.port}.log").unlink(missing_ok=True)
        self.process = real.start(f"{self.command} {self.port}.conf", f"{self.port}.log")
        real.eventually(lambda: self.log("Ready to accept") or self.process.poll() is not None)
        return self.process.poll() is None

    def restart(self, how: signal.Signals = signal.SIGTERM) -> bool:
        self.process.send_signal(how)
        self.process.wait()
        return self.start()

    def log(self, part: str = "") -> str:
        """Returns the lines since the last start that have this part."""
        return real.logged(f"{self.port}.log", part)

    def __call__(self, *commands: str, seconds: float = 10) -> Any:
        """Sends the commands on one connection, and returns the last reply. An error is a text that begins with "-"."""
        def read() -> Any:
            line = stream.readline().decode().rstrip() or "-connection closed"
            if line[0] == "$" and line != "$-1":
                return stream.read(int(line[1:]) + 2)[:-2].decode(errors="replace")
            if line[0] == "*" and line != "*-1":
                return [read() for _ in range(int(line[1:]))]
            return int(line[1:]) if line[0] == ":" else None if line[0] in "$*" else line.lstrip("+")
        try:
            with socket.create_connection(("127.0.0.1", self.port), seconds) as link, link.makefile("rb") as stream:
                link.sendall("".join(command + "\r\n" for command in commands).encode())
                return [read() for _ in commands][-1]
        except OSError as error:
            return f"-{error}"

    def replica(self, *settings: str, disk: bool = False) -> "Server":
        """Returns a new replica of this server, when its link is up."""
        replica = Server(f"slaveof 127.0.0.1 {self.port}", *settings, disk=disk)
        real.eventually(lambda: "master_link_status:up" in replica("INFO replication"))
        return replica

    def cluster_replica(self) -> "Server":
        """Returns a new replica of the first of two_masters, when it has got a write to the key "b"."""
        replica = Server("cluster-enabled yes")
        replica(f"CLUSTER MEET 127.0.0.1 {self.port}")
        real.eventually(lambda: "OK" in replica(f"CLUSTER REPLICATE {self('CLUSTER MYID')}"))
        real.eventually(lambda: replica.log("with success") and self("SET b 1", "WAIT 1 1000") == 1)
        return replica

    def slow_disk(self) -> subprocess.Popen[bytes]:
        """Delays each fdatasync of the main thread by 2 s. Returns the process of strace."""
        return real.trace(self.process, "-e trace=fdatasync -e inject=fdatasync:delay_enter=2s")


def two_masters(*settings: str) -> tuple[Server, Server]:
    """Returns a cluster. The first master has the higher epoch, and the slot 3300 of the key "b"."""
    first, second = [Server("cluster-enabled yes", *settings) for _ in range(2)]
    first("CLUSTER SET-CONFIG-EPOCH 2", "CLUSTER ADDSLOTSRANGE 0 9999")
    second("CLUSTER SET-CONFIG-EPOCH 1", "CLUSTER ADDSLOTSRANGE 10000 16383", f"CLUSTER MEET 127.0.0.1 {first.port}")
    real.eventually(lambda: all("state:ok" in server("CLUSTER INFO") for server in (first, second)))
    return first, second
