# SPDX-License-Identifier: Apache-2.0
"""Changes files of some MiB at random, and compares them with a model.

Before 1 s it only appends, at 1 s it changes and syncs, and at 2 s it changes
without a sync. After a power loss, each sector must be of one of these states."""
import mmap
import os
import random
import time
import zlib

NAMES = "abcdef"
SIZE = 2_200_000
ZEROS = zlib.crc32(bytes(512))


def read(name):
    with open(name, "rb") as file:
        return file.read()


def sectors(data):
    return [zlib.crc32(data[at:at + 512]) for at in range(0, len(data), 512)]


def write(name, at, size):
    data = random.randbytes(size)
    os.pwrite(files[name], data, at)
    models[name] = models[name].ljust(at, b"\0")
    models[name][at:at + size] = data


if os.path.exists("sums"):
    for name, line in zip(NAMES, read("sums").splitlines()):
        old, found = list(map(int, line.split())), sectors(read(name))
        assert len(old) == len(found), name
        assert all(b in (a, ZEROS) for a, b in zip(old, found)), name
        print("lost" if old == found else "kept", "the last write to", name, flush=True)
    print("ready", flush=True)
    time.sleep(99)
files = {name: os.open(name, os.O_RDWR | os.O_CREAT) for name in NAMES}
models = {name: bytearray() for name in NAMES}
for name in "abcde":
    while len(models[name]) < SIZE:
        write(name, len(models[name]), random.randrange(700_000))
early = mmap.mmap(files["e"], SIZE)
print("ready", flush=True)
time.sleep(1)
random.seed()
for name in NAMES:
    assert read(name) == models[name], name
write("a", random.randrange(SIZE), 5000)
del models["b"][random.randrange(600_000, SIZE):]
os.ftruncate(files["b"], len(models["b"]))
write("b", SIZE, 600_000)
write("c", len(models["c"]), SIZE)
write("f", 0, SIZE)
for name, view in ("d", mmap.mmap(files["d"], SIZE)), ("e", early):
    at = random.randrange(SIZE - 9)
    view[at:at + 9] = models[name][at:at + 9] = random.randbytes(9)
with open("sums", "w") as sums:
    for name in NAMES:
        print(*sectors(models[name]), file=sums)
os.sync()
time.sleep(1)
for name in NAMES:
    os.pwrite(files[name], bytes(8192), 520192)
time.sleep(99)
