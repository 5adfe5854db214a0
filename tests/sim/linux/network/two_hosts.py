# SPDX-License-Identifier: Apache-2.0
"""A server and a client that check TCP and UDP between two simulated hosts."""
import errno
import os
import select
import socket
import sys
import threading
import time

SIZE = 6_000_000  # more than the buffers of both ends
LOSSY = "LOSSY" in os.environ  # the links lose and reorder packets


def fails(number, function, *arguments):
    try:
        function(*arguments)
    except OSError as error:
        assert error.errno == number, error
    else:
        raise AssertionError(f"expected {errno.errorcode[number]}")


def drain(stream):
    return b"".join(iter(lambda: stream.recv(100_000), b""))


def serve(stream):
    """The first byte says what the server does with the connection."""
    with stream:
        order = stream.recv(1)
        if order == b"c":  # counts the bytes, but only after a while
            time.sleep(2)
            data = drain(stream)
            stream.sendall(b"%d %d" % (len(data), data.count(b"0123456789")))
        elif order == b"p":
            stream.sendall(("%s %d" % stream.getpeername()).encode())
        elif order == b"u":  # leaves bytes unread
            stream.recv(1, socket.MSG_PEEK)
            stream.sendall(b"last")
        elif order == b"o":  # returns the urgent byte, then the others
            select.select([], [], [stream])
            stream.sendall(stream.recv(1, socket.MSG_OOB) + drain(stream))
        elif order == b"w":
            time.sleep(1000)


def server():
    listener = socket.create_server(("", 7000))
    hidden = socket.create_server(("127.0.0.1", 7001))
    udp = socket.socket(type=socket.SOCK_DGRAM)
    udp.bind((os.environ["NODE_IP"], 7000))
    while True:
        if udp in select.select([listener, hidden, udp], [], [])[0]:
            udp.sendto(*udp.recvfrom(65536))
        else:
            threading.Thread(target=serve, args=listener.accept()[:1]).start()


def order(letter, host="n1"):
    stream = socket.create_connection((host, 7000))
    stream.sendall(letter)
    return stream


def check_urgent():
    stream = order(b"o")
    stream.send(b"abC", socket.MSG_OOB)
    stream.sendall(b"de")
    stream.shutdown(socket.SHUT_WR)
    assert drain(stream) == b"Cabde"


def check_refusal():
    fails(errno.ECONNREFUSED, socket.create_connection, ("n1", 7002))
    fails(errno.ECONNREFUSED, socket.create_connection, ("n1", 7001))
    fails(errno.EHOSTUNREACH, socket.create_connection, ("10.0.0.99", 7000))
    fails(errno.ECONNREFUSED, socket.create_connection, ("fd00::1", 7000))
    stream = socket.socket(type=socket.SOCK_STREAM | socket.SOCK_NONBLOCK)
    fails(errno.EINPROGRESS, stream.connect, ("n1", 7002))
    fails(errno.EALREADY, stream.connect, ("n1", 7002))
    fails(errno.EAGAIN, stream.send, b"x")
    select.select([], [stream], [])
    fails(errno.ECONNREFUSED, stream.connect, ("n1", 7002))


def check_names_and_datagrams():
    assert socket.if_nameindex() == [(1, "lo"), (2, "eth0")]
    stream = order(b"p")
    assert stream.getsockname()[0] == os.environ["NODE_IP"]
    assert drain(stream).decode() == "%s %d" % stream.getsockname()
    udp = socket.socket(type=socket.SOCK_DGRAM)
    for _ in range(50):
        udp.sendto(b"ping", ("n1", 7000))
        if select.select([udp], [], [], 0.2)[0]:
            break
    assert udp.recvfrom(99) == (b"ping", ("10.0.0.1", 7000))


def check_back_pressure_and_half_close():
    stream, data, sent = order(b"c"), b"0123456789" * (SIZE // 10), 0
    stream.setblocking(False)
    while sent < SIZE and select.select([], [stream], [], 0.5)[1]:
        sent += stream.send(data[sent:])
    assert 0 < sent < SIZE
    stream.setblocking(True)
    stream.sendall(data[sent:])
    stream.shutdown(socket.SHUT_WR)
    assert drain(stream) == b"%d %d" % (SIZE, SIZE // 10)


def check_resets():
    stream = order(b"ux")
    assert LOSSY or stream.recv(9) == b"last"  # the reset may arrive first
    fails(errno.ECONNRESET, drain, stream)
    stream = order(b"q")
    assert stream.recv(9) == b""
    stream.send(b"x")
    time.sleep(5)
    fails(errno.EPIPE, stream.send, b"x")


def fault(text, hosts="nodes: n1, to: c4"):
    assert os.system(f"seedbed-fault '{text}, {hosts}'") == 0


def check_reset_and_clog():
    hit, spared = order(b"w"), order(b"", "n2")
    fault("kind: reset")
    fails(errno.ECONNRESET, hit.recv, 9)
    spared.send(b"p")
    assert drain(spared)
    stream = order(b"")
    fault("kind: clog, for: 7 s")
    stream.send(b"p")
    # A clog holds packets, so TCP's back-off plays a part only if they are lost.
    stream.settimeout(30 if LOSSY else 9)
    assert drain(stream)


def check_kill_loses_blocked_bytes():
    stream = order(b"", "n2")
    fault("kind: block-send, for: 2 s", "nodes: n2")
    stream.send(b"p")
    time.sleep(1)
    fault("kind: kill, for: 1 s", "nodes: n2")
    fails(errno.ECONNRESET, stream.recv, 99)
    time.sleep(3)


def check_faults():
    """At 100 s, n1 is killed and n2 loses power."""
    killed, silent = order(b"w"), order(b"w", "n2")
    silent.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
    silent.setsockopt(socket.SOL_TCP, socket.TCP_KEEPIDLE, 5)
    assert killed.recv(9) == b""
    fails(errno.ECONNREFUSED, order, b"w")
    fails(errno.ETIMEDOUT, silent.recv, 9)
    fails(errno.ETIMEDOUT, order, b"w", "n2")


def check_scripts():
    """n3 is a script with a port and a channel."""
    for port, wanted in (8080, b"port"), (46040, b"channel"):
        stream = socket.create_connection(("n3", port))
        stream.sendall(b"hello\n")
        assert drain(stream) == b"hello " + wanted


if sys.argv[1] == "server":
    server()
time.sleep(1)
for name, check in list(globals().items()):
    if name.startswith("check_"):
        check()
print("all checks passed")
