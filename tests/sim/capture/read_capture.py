# SPDX-License-Identifier: Apache-2.0
"""Usage: read_capture.py FILE

Prints a line for each datagram and segment of a pcap or pcapng file, and for each
other block. Asserts that lengths, checksums and the order of times are right. In
a pcap file, which has no lost packets, no byte of a TCP stream may be missing.
"""
import struct
import sys

data = open(sys.argv[1], "rb").read()
fragments, sequence, last_ns = {}, {}, 0


def is_summed(octets):
    return int.from_bytes(octets + b"\0" * (len(octets) % 2), "big") % 0xFFFF == 0


def dotted(address):
    return ".".join(map(str, address))


def packet(ns, frame, notes=None):
    global last_ns
    assert ns >= last_ns, ns
    last_ns = ns
    size, name, place, protocol = struct.unpack_from(">HHHxB", frame, 16)
    ends, body = frame[26:34], frame[34:14 + size]
    assert frame[12:15] == b"\x08\0\x45" and is_summed(frame[14:34]) and len(body) == size - 20, ns
    earlier = fragments.pop((ends, name), b"")
    assert len(earlier) == 8 * (place & 0x1FFF), ns
    body = earlier + body
    if place & 0x2000:
        fragments[ends, name] = body
        return
    assert is_summed(ends + struct.pack(">HH", protocol, len(body)) + body), ns
    source, target = (f"{dotted(ends[at:at + 4])}:{port}"
                      for at, port in zip((0, 4), struct.unpack_from(">HH", body)))
    kind, payload = "udp", body[8:]
    if protocol == 6:
        number, acked, words, flags = struct.unpack_from(">IIBB", body, 4)
        kind = "tcp-" + "".join(letter for bit, letter in enumerate("FSRPA") if flags >> bit & 1)
        payload = body[words >> 2:]
        if notes is None:
            assert flags & 2 or number == sequence[source, target], ns
            assert flags == 2 or acked == sequence.get((target, source), acked), ns
            sequence[source, target] = number + len(payload) + bool(flags & 3)
    print(ns, frame[6:12].hex(":"), source, target, kind, len(payload), *notes or ())


def options(octets):
    found = {}
    while octets != bytes(4):
        code, size = struct.unpack_from("<HH", octets)
        found.setdefault(code, []).append(octets[4:4 + size])
        octets = octets[4 + (size + 3) // 4 * 4:]
    return found


def number_of(found, code):
    return int.from_bytes(found.get(code, [b""])[0], "little")


at, interfaces = 0, []
if data[:4] == b"\x4d\x3c\xb2\xa1":
    at = 24
    while at < len(data):
        seconds, ns, size, whole = struct.unpack_from("<4I", data, at)
        assert size == whole
        packet(seconds * 10**9 + ns, data[at + 16:at + 16 + size])
        at += 16 + size
while at < len(data):
    kind, size = struct.unpack_from("<II", data, at)
    block = data[at + 8:at + size - 4]
    assert size % 4 == 0 and data[at + size - 4:at + size] == data[at + 4:at + 8], at
    at += size
    if kind == 0x0A0D0D0A:
        print("section", block[:8].hex(), options(block[16:])[1][0].decode())
    elif kind == 1:
        found = options(block[8:])
        interfaces.append(found[2][0].decode())
        print("interface", interfaces[-1], found[3][0].decode(), dotted(found[4][0][:4]),
              found[6][0].hex(":"), "link", block[0], "digits", number_of(found, 9))
    elif kind == 4:
        for record in options(block)[1]:
            print("name", dotted(record[:4]), record[4:-1].decode())
    elif kind == 5:
        found = options(block[12:])
        print("counts", interfaces[block[0]], number_of(found, 4), number_of(found, 5))
    else:
        interface, high, low, size, whole = struct.unpack_from("<5I", block)
        assert kind == 6 and size == whole, at
        found = options(block[20 + (size + 3) // 4 * 4:])
        packet(high << 32 | low, block[20:20 + size], [
            interfaces[interface], {1: "in", 2: "out"}[number_of(found, 2)],
            "m%d.%d" % divmod(number_of(found, 5), 2**40),
            {0: "-", 0x001: "passed", 0x201: "shot"}[number_of(found, 7)],
            *(comment.decode() for comment in found.get(1, ()))])
assert at == len(data) and not fragments
