# SPDX-License-Identifier: Apache-2.0
"""The programs of shared_volumes.sh. The volume is mounted at /v."""
import ctypes
import fcntl
import mmap
import os
import random
import socket
import sys
import time
import zlib

NODE = int(os.environ["NODE"])
LIBC = ctypes.CDLL(None)


def read(path):
    with open(path, "rb") as file:
        return file.read()


def write(path, data, mode="wb"):
    with open(path, mode) as file:
        file.write(data)


def until(second):
    time.sleep(max(0, second - time.time() % 60))


def unnamed(path, _):
    fd = os.open(".", os.O_TMPFILE | os.O_RDWR)
    os.write(fd, b"unnamed")
    LIBC.linkat(fd, b"", -100, path.encode(), 0x1000)
    os.close(fd)


def churn():
    """Makes random changes, and prints what the volume has afterwards."""
    changes = [
        os.rename, os.link, os.symlink, unnamed,
        lambda a, b: LIBC.renameat2(-100, a.encode(), -100, b.encode(), 2),
        lambda a, b: write(a, os.urandom(9), random.choice(["wb", "ab", "r+b"])),
        lambda a, b: os.truncate(a, random.randrange(9000)),
        lambda a, b: os.chmod(a, 0o700 + random.randrange(64)),
        lambda a, b: os.setxattr(a, "user." + b, b"x"),
        lambda a, b: os.mkdir(a),
        lambda a, b: os.rmdir(a),
        lambda a, b: os.unlink(a),
    ]
    until(1)
    while time.time() % 60 < 1.03:
        try:
            random.choice(changes)(*("/".join(random.choices("abc", k=random.randint(1, 3))) for _ in "12"))
        except OSError:
            pass
    until(3)
    for root in "/v", "/again":
        os.chdir(root)
        state = []
        for folder, folders, files in os.walk("."):
            for path in (folder + "/" + name for name in folders + files):
                s = os.lstat(path)
                state.append((path, s[:7], s.st_mtime_ns, os.listxattr(path, follow_symlinks=False),
                              os.path.isfile(path) and read(path)))
        print("state", len(state) > 2, zlib.crc32(repr(state).encode()))


def race():
    """Three nodes try the same things at the same time."""
    until(1)
    for i in range(40):
        for attempt in (lambda: os.mkdir(f"d{i}"), lambda: write(f"x{i}", b"", "xb"),
                        lambda: os.link(f"x{i}", f"l{i}")):
            try:
                attempt()
                write("wins", b"%d" % NODE, "ab")
            except FileExistsError:
                pass
    for name, lock in [("flock", fcntl.flock), ("lockf", fcntl.lockf)] * 40:
        fd = os.open(name, os.O_RDWR | os.O_CREAT)
        lock(fd, fcntl.LOCK_EX)
        count = int(os.read(fd, 9) or 0)
        time.sleep(0.001)
        os.pwrite(fd, b"%d" % (count + 1), 0)
        os.close(fd)
    with open("appended", "ab", 0) as file:
        until(2)
        for _ in range(900):
            file.write(b"x")
    until(3)
    assert len(read("appended")) == 2700
    print("won", len(read("wins")), len(set(read("wins"))) > 1, int(read("flock")), int(read("lockf")))


def ring():
    """A change arrives before the message that follows it."""
    peer = socket.socket(type=socket.SOCK_DGRAM)
    peer.bind(("", 7000))
    watch = LIBC.inotify_init()
    LIBC.inotify_add_watch(watch, b"/v", 8)  # IN_CLOSE_WRITE
    until(1)
    for turn in range(NODE, 60, 3):
        if turn > 1:
            assert peer.recv(9) == read("turn") == b"%d" % (turn - 1)
            assert b"turn" in os.read(watch, 4096)
        write("turn", b"%d" % turn)
        peer.sendto(b"%d" % turn, (f"10.0.0.{NODE % 3 + 1}", 7000))
    print("in order")


def outlive():
    """Node 1 has a lock and has written last when a fault hits it."""
    until(1 if NODE == 1 else 2)
    write("log", b"x", "ab")
    print("wrote at", int(time.time() % 60))
    with open("log") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        time.sleep(9 if NODE == 1 else 0.1)
        print("locked", file.read())


def special():
    """Node 1 uses what cannot be shared, and node 2 the one that USE names."""
    if NODE == 1:
        server = socket.socket(socket.AF_UNIX)
        server.bind("socket")
        server.listen()
        socket.socket(socket.AF_UNIX).connect("socket")
        os.mkfifo("pipe")
        os.open("pipe", os.O_RDWR)
        for name in "unmapped", "mapped":
            write(name, b"old")
            with open(name, "r+b") as file:
                memory = mmap.mmap(file.fileno(), 0)
            memory[:] = b"new"
        until(9)
    until(2)
    if NODE == 2 and os.environ["USE"] == "socket":
        socket.socket(socket.AF_UNIX).connect("socket")
    elif NODE == 2:
        print("read", read(os.environ["USE"]).decode())


os.chdir("/v")
globals()[sys.argv[1]]()
until(9)
