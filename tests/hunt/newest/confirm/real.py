# SPDX-License-Identifier: Apache-2.0
"""What the scripts of this folder share. They need root, and exit with 0 only if they see their failure."""
import contextlib
import filecmp
import os
import resource
import shutil
import subprocess
import sys
import time
from collections.abc import Callable
from pathlib import Path
from typing import TypeVar
from urllib.error import HTTPError
from urllib.request import Request, urlopen

T = TypeVar("T")


def shell(command: str) -> str:
    return subprocess.check_output(command, shell=True, text=True)


def isolate() -> Path:
    """Starts the script again in /mnt, with its own network, processes, /mnt and /tmp, which end with the script.
    Returns the path at which the folder `env` of the command line is mounted there."""
    network = os.readlink("/proc/self/ns/net")
    if "CONFIRM_OUTER_NETWORK" not in os.environ:
        os.environ["CONFIRM_OUTER_NETWORK"] = network
        os.execvp("unshare", ["unshare", "--net", "--mount-proc", "--pid", "--kill-child", sys.executable, *sys.argv])
    os.environ["PATH"] += ":/usr/sbin:/sbin"
    if os.environ.pop("CONFIRM_OUTER_NETWORK") == network or os.getpid() != 1 or shell("ip link show up"):
        sys.exit("The script is not in a new network namespace. Unset CONFIRM_OUTER_NETWORK.")
    for name in [name for name in os.environ if name.lower().endswith("_proxy") or name == "TMPDIR"]:
        del os.environ[name]
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
    os.chdir(sys.argv[1])  # The working directory stays usable if a mount hides its path.
    shell("ip link set lo up && mount -t tmpfs none /mnt && mkdir /mnt/env")
    shell("mount --no-canonicalize --bind . /mnt/env && mount -t tmpfs none /tmp")
    os.chdir("/mnt")
    return Path("/mnt/env")


def start(command: str, log: str = "log") -> subprocess.Popen[bytes]:
    with open(log, "a") as output:
        return subprocess.Popen("exec " + command, shell=True, stdin=subprocess.DEVNULL, stdout=output, stderr=output)


def kill(*processes: subprocess.Popen[bytes]) -> None:
    for process in processes:
        process.kill()
    for process in processes:
        process.wait()


def kill_silently(*processes: subprocess.Popen[bytes]) -> None:
    """As at a power loss, the kernel forgets the connections of the processes and tells nobody."""
    shell("sysctl -q net.ipv4.tcp_orphan_retries=1 && ip link set lo down")
    kill(*processes)
    eventually(lambda: not shell("ss -Ht state fin-wait-1"))
    shell("ip link set lo up")


def logged(log: str, part: str) -> str:
    """Returns the lines of the file that have this part."""
    return "\n".join(line for line in Path(log).read_text(errors="replace").splitlines() if part in line)


def trace(process: subprocess.Popen[bytes], options: str) -> subprocess.Popen[bytes]:
    """Returns the process of strace when it is attached. Its output goes to the file PID.strace."""
    strace = start(f"strace -p {process.pid} {options}", f"{process.pid}.strace")
    eventually(lambda: logged(f"{process.pid}.strace", "attached"))
    return strace


def eventually(ask: Callable[[], T], seconds: float = 120) -> T:
    """Returns the first true result. Until then, errors of the network do not count."""
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        with contextlib.suppress(OSError):
            if result := ask():
                return result
        time.sleep(0.2)
    raise TimeoutError(f"not true within {seconds} s")


def request(method: str, url: str, body: bytes | None = None, headers: dict[str, str] | None = None,
            seconds: float = 30) -> tuple[int, bytes]:
    try:
        with urlopen(Request(url, body, headers or {}, method=method), timeout=seconds) as answer:
            return answer.status, answer.read()
    except HTTPError as answer:
        return answer.code, answer.read()


def mount_ext4(folder: str, size: str = "128M") -> None:
    shell(f"mkdir {folder} && mkfs.ext4 -q -T default -E lazy_itable_init=0 {folder}.img {size}")
    shell(f"mount -o loop {folder}.img {folder}")


def lose_power(folder: str, *processes: subprocess.Popen[bytes]) -> None:
    """Ends the processes, and leaves in a folder from mount_ext4 only what its disk has got."""
    kill(*processes)
    while not filecmp.cmp(f"{folder}.img", shutil.copyfile(f"{folder}.img", f"{folder}.copy"), shallow=False):
        pass
    shell(f"umount {folder} && mv {folder}.copy {folder}.img && mount -o loop {folder}.img {folder}")
