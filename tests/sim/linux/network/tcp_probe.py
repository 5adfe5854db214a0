# SPDX-License-Identifier: Apache-2.0
"""Prints how TCP behaves under faults, one line for each case.

tcp_probe.yaml runs the cases in the simulator, and tcp_real.py on real Linux.
"""
import errno
import fcntl
import os
import select
import socket
import struct
import sys
import termios
import threading
from time import monotonic, sleep

HOST, PORT, NARROW_PORT, CLOSED_PORT, BRIEF_PORT = "10.0.0.1", 46020, 7001, 7002, 7005
ONE_WAY = "partition-one-way"  # the server's packets are lost
OTHER_WAY = "partition-other-way"  # the client's packets are lost
socket.TCP_THIN_LINEAR_TIMEOUTS = 16  # Python lacks this name
fault_ends, arrivals = [0], []


def serve(stream):
    """The first byte says what the server does with the connection."""
    order = stream.recv(1)
    if order == b"e":  # echoes
        stream.send(stream.recv(1))
    elif order == b"h":  # answers after the end of the request
        stream.send(b"got-" + drain(stream).encode())
    elif order == b"r":  # reads, and notes when
        while data := stream.recv(1 << 20):
            arrivals.append((monotonic(), len(data)))
    elif order == b"n":  # tells how much "r" read in its first two seconds
        stream.send(b"%d" % sum(n for at, n in arrivals if at < arrivals[0][0] + 2))
    elif order in b"aA":  # answers late
        sleep(2)
        stream.send(b"answer")
    elif order in b"bB":  # sends more than the client's window
        stream.sendall(bytes(200_000))
    elif order == b"d":  # sends much, but late
        sleep(1)
        stream.sendall(bytes(200_000))
    elif order == b"m":  # tells its size of segments
        stream.send(b"mss=%d" % stream.getsockopt(socket.SOL_TCP, socket.TCP_MAXSEG))
    elif order == b"l":  # closes, and forgets the connection early
        configure(stream, TCP_LINGER2=int(stream.recv(9)))
    elif order == b"c":  # listens on another port for a while
        with socket.create_server(("", BRIEF_PORT)):
            sleep(4)
    elif order in b"qks":  # answers each line; "k" acknowledges at once
        if order == b"s":
            configure(stream, SO_RCVBUF=4096)
        while data := stream.recv(1 << 20):
            if b"\n" in data:
                stream.send(b"%d" % len(data))
            elif order == b"k":
                configure(stream, TCP_QUICKACK=1)
    elif order == b"u":  # leaves a byte unread
        stream.recv(1, socket.MSG_PEEK)
    if order.isupper():
        os._exit(0)
    if order in b"wa":  # waits
        sleep(99999)
    stream.close()


def server():
    listener = socket.create_server(("", PORT))
    with socket.create_server(("", NARROW_PORT), backlog=1):
        print("listening", flush=True)
        while True:
            threading.Thread(target=attempt, args=(serve, listener.accept()[0])).start()


def fault(kind, seconds):
    hosts = "n1, to: c2" if "partition" in kind else "n1"
    if kind == OTHER_WAY:
        kind, hosts = ONE_WAY, "c2, to: n1"
    assert os.system(f"seedbed-fault 'kind: {kind}, nodes: {hosts}, for: {seconds} s'") == 0
    fault_ends.append(monotonic() + seconds)


def attempt(action, *arguments):
    try:
        result = action(*arguments)
    except OSError as error:
        return errno.errorcode.get(error.errno, "nothing")
    return result.decode() or "end" if isinstance(result, bytes) else result or "ok"


def timed(action, *arguments):
    began = monotonic()
    return f"{attempt(action, *arguments)} after {monotonic() - began:.1f} s"


def configure(stream, **options):
    for name, value in options.items():
        level = socket.SOL_SOCKET if name.startswith("SO_") else socket.SOL_TCP
        stream.setsockopt(level, getattr(socket, name), value)
    return stream


def connect(order, *then_fault, **options):
    stream = socket.create_connection((HOST, PORT))
    stream.send(order)
    sleep(0.5)
    if then_fault:
        fault(*then_fault)
    return configure(stream, **options)


def drain(stream):
    return "%d-bytes" % sum(map(len, iter(lambda: stream.recv(1 << 16), b"")))


def fill(stream):
    size = 0
    stream.setblocking(False)
    for _ in range(4):
        while size < 32 << 20 and (sent := attempt(stream.send, bytes(16384))) != "EAGAIN":
            size += sent
        sleep(0.3)
    stream.setblocking(True)
    return f"{size >> 10} KiB accepted"


def receive(stream, limit=1900):
    stream.settimeout(limit)
    return timed(stream.recv, 99)


def ask(stream, wait=0):
    stream.send(b"x")
    sleep(wait)
    return receive(stream)


def connect_during(*during, **options):
    fault(*during)
    return timed(configure(socket.socket(), **options).connect, (HOST, PORT))


def keep_alive(kind, seconds, count):
    return receive(connect(b"w", kind, 400, SO_KEEPALIVE=1, TCP_KEEPIDLE=seconds,
                           TCP_KEEPINTVL=seconds, TCP_KEEPCNT=count))


def send_one_way():
    stream = connect(b"r", ONE_WAY, 4)
    accepted = fill(stream)
    sleep(5)
    return f"{accepted} and {int(connect(b'n').recv(99)) >> 10} KiB arrived"


def last_words(order):
    stream = connect(order, "partition", 5)
    sleep(3)
    if order.islower():
        fault("kill", 20)
    return attempt(drain, stream)


def closed_window(**options):
    stream = connect(b"w")
    fill(stream)
    fault("partition", 2000)
    return receive(configure(stream, **options))


def queue_and_info():
    stream = connect(b"w", "partition", 9)
    stream.send(bytes(1000))
    sleep(2.5)
    queued, = struct.unpack("i", fcntl.ioctl(stream, termios.TIOCOUTQ, bytes(4)))
    info = struct.unpack("BxB5xI12xI", stream.getsockopt(socket.SOL_TCP, socket.TCP_INFO, 28))
    return "queued=%d state=%d retransmits %d rto %d unacked=%d" % (queued, *info)


def linger(*during):
    stream = connect(b"w", *during, SO_LINGER=struct.pack("ii", 1, 3))
    stream.send(b"x")
    return timed(stream.close)


def backlog(address):
    streams = [socket.socket(type=socket.SOCK_STREAM | socket.SOCK_NONBLOCK) for _ in range(10)]
    for stream in streams:
        stream.connect_ex(address)
        sleep(0.05)
    return "connected=%d" % len(select.select([], streams, [], 0)[1])


def local_backlog():
    with socket.create_server(("127.0.0.1", 0), backlog=1) as listener:
        address = listener.getsockname()
        result = backlog(address)
        threading.Timer(1.5, listener.accept).start()
        return f"{result} then {timed(socket.socket().connect, address)}"


def bind_again(port, **options):
    with configure(socket.socket(), **options) as stream:
        stream.bind(("", port))
        stream.connect((HOST, PORT))
        stream.send(b"r")
    results = []
    for wait in 1, 70:
        sleep(wait)
        results.append(attempt(configure(socket.socket(), **options).bind, ("", port)))
    return " then ".join(results)


def read_late(order):
    stream = connect(order)
    sleep(3)
    return attempt(drain, stream)


def half_close():
    stream = connect(b"hello")
    stream.shutdown(socket.SHUT_WR)
    return receive(stream)


def half_open():
    stream = connect(b"w", "crash", 2)
    return f"{receive(stream, 30)} then {ask(stream)}"


def half_handshake(port, *then_fault):
    """The client is connected, but the server never hears its acknowledgement."""
    connect(b"c")
    fault(ONE_WAY, 0.6)
    stream = socket.socket(type=socket.SOCK_STREAM | socket.SOCK_NONBLOCK)
    stream.connect_ex((HOST, port))
    sleep(0.3)
    fault(OTHER_WAY, 5)
    sleep(2)
    connected = len(select.select([], [stream], [], 0)[1])
    if then_fault:
        fault(*then_fault)
    return f"connected={connected} {receive(stream, 20)} then {ask(stream)}"


def queue_in_proc():
    stream = connect(b"w" + bytes(99), "partition", 9)
    stream.send(bytes(7))
    sleep(1)
    with open("/proc/thread-self/net/tcp") as table:
        rows = [row.split() for row in table]
    return next("queued=%d" % int(row[4][:8], 16) for row in rows
                if row[1].endswith(":%04X" % stream.getsockname()[1]))


def closed_udp_port():
    udp = socket.socket(type=socket.SOCK_DGRAM)
    udp.sendto(b"x", (HOST, CLOSED_PORT))
    unconnected = receive(udp, 1)
    udp.connect((HOST, CLOSED_PORT))
    return f"{unconnected} then {ask(udp)}"


def prepared(order, **options):
    stream = configure(socket.socket(), **options)
    stream.connect((HOST, PORT))
    stream.send(order)
    return stream


def segments():
    stream = prepared(b"m", TCP_MAXSEG=500)
    return f"{attempt(stream.recv, 9)} mss={stream.getsockopt(socket.SOL_TCP, socket.TCP_MAXSEG)}"


def clamped_window():
    """The server hears no acknowledgement, so it sends one window."""
    stream = prepared(b"", TCP_WINDOW_CLAMP=4000)
    sleep(0.5)
    stream.send(b"d")
    sleep(0.2)
    fault(OTHER_WAY, 4)
    sleep(2)
    return "%d bytes" % len(stream.recv(1 << 20))


def forgotten(seconds):
    stream = connect(b"l%d" % seconds, SO_KEEPALIVE=1, TCP_KEEPIDLE=1, TCP_KEEPINTVL=1)
    poll = select.poll()
    poll.register(stream, 0)
    return timed(lambda: "reset" if poll.poll(20_000) else "nothing")


def unsent_limit():
    """The partition ends halfway between two retransmissions."""
    stream = connect(b"r", "partition", 2.4, TCP_NOTSENT_LOWAT=30_000)
    return f"{fill(stream)} then {timed(stream.sendall, bytes(500_000))}"


def thin_stream():
    stream = connect(b"w", "partition", 9, TCP_CONGESTION=b"reno", TCP_THIN_LINEAR_TIMEOUTS=1)
    stream.send(b"x")
    sleep(2.5)
    return "retransmits %d" % stream.getsockopt(socket.SOL_TCP, socket.TCP_INFO, 3)[2]


def exchange(stream, *steps):
    """Each step is bytes to write, or a function of the stream. The last ends a line."""
    began = monotonic()
    for step in steps:
        step(stream) if callable(step) else stream.sendall(step)
    stream.recv(99)
    time = monotonic() - began
    return "quick" if time < 0.03 else "delayed" if time < 0.07 else "slow"


def exchanges(*steps, order=b"q", **options):
    stream = connect(order, **options)
    return " ".join(exchange(stream, *steps) for _ in range(3))


def last_exchange(*steps, warm=0):
    stream = connect(b"q")
    exchange(stream, bytes(warm) + b"\n")
    return exchange(stream, *steps)


def option(**options):
    return lambda stream: configure(stream, **options)


def joined_writes():
    """The server tells how many bytes came with the end of the line."""
    stream = connect(b"q")
    exchange(stream, b"\n")
    for piece in b"a", b"b", b"c", b"d", b"\n":
        stream.send(piece)
        sleep(0.003)
    return "bytes=" + stream.recv(9).decode()


def late_acknowledgement():
    stream = connect(b"q")
    exchange(stream, b"\n")
    stream.send(b"ab")
    counts = []
    for wait in 0.02, 0.05:
        sleep(wait)
        counts += struct.unpack("i", fcntl.ioctl(stream, termios.TIOCOUTQ, bytes(4)))
    return "queued=%d then queued=%d" % tuple(counts)


def narrow_window():
    """The first exchange uses up the window of the handshake."""
    stream = connect(b"s", TCP_NODELAY=1)
    exchange(stream, bytes(200_000) + b"\n")
    return exchange(stream, b"ab", bytes(10_000) + b"\n")


CASES = {
    "connect-to-paused": lambda: connect_during("pause", 9),
    "send-to-paused": lambda: fill(connect(b"w", "pause", 9)),
    "send-one-way": send_one_way,
    "keep-alive-one-way": lambda: keep_alive(ONE_WAY, 1, 3),
    "kill-with-unread": lambda: receive(connect(b"wx", "kill", 9)),
    "exit-with-lost-bytes": lambda: last_words(b"A"),
    "kill-with-lost-bytes": lambda: last_words(b"a"),
    "connect-during-reboot": lambda: connect_during("crash", 8),
    "closed-window-user-timeout": lambda: closed_window(TCP_USER_TIMEOUT=3000),
    "partition-of-7-s": lambda: ask(connect(b"e", "partition", 7), 7),
    "half-close": half_close,
    "queue-and-info": queue_and_info,
    "linger": lambda: linger("partition", 9),
    "small-buffer": lambda: fill(connect(b"w", "partition", 9, SO_SNDBUF=4096)),
    "default-buffer": lambda: fill(connect(b"w", "partition", 9)),
    "user-timeout": lambda: ask(connect(b"w", "partition", 30, TCP_USER_TIMEOUT=2000)),
    "keep-alive-1-1-3": lambda: keep_alive("partition", 1, 3),
    "keep-alive-15-15-9": lambda: keep_alive("partition", 15, 9),
    "unanswered-bytes": lambda: ask(connect(b"w", "partition", 2000)),
    "unanswered-connect": lambda: connect_during("partition", 400),
    "partition-of-15-s": lambda: ask(connect(b"e", "partition", 15), 15),
    "backlog": lambda: backlog((HOST, NARROW_PORT)),
    "bind-again": lambda: bind_again(7003),
    "kill-when-idle": lambda: receive(connect(b"w", "kill", 9)),
    "connect-to-killed": lambda: connect_during("kill", 9),
    "close-with-unread": lambda: read_late(b"ux"),
    "close-with-unsent": lambda: read_late(b"b"),
    "exit-with-slow-reader": lambda: read_late(b"B"),
    "half-open": half_open,
    "full-window": lambda: fill(connect(b"w")),
    "unanswered-window-probes": closed_window,
    "two-syn-retries": lambda: connect_during("partition", 400, TCP_SYNCNT=2),
    "connect-user-timeout": lambda: connect_during(ONE_WAY, 400, TCP_USER_TIMEOUT=2500),
    "linger-acknowledged": linger,
    "local-backlog": local_backlog,
    "bind-again-with-reuse": lambda: bind_again(7004, SO_REUSEADDR=1),
    "closed-udp-port": closed_udp_port,
    "small-segments": segments,
    "clamped-window": clamped_window,
    "no-fin-wait": lambda: forgotten(-1),
    "short-fin-wait": lambda: forgotten(4),
    "unsent-limit": unsent_limit,
    "thin-stream": thin_stream,
    "close-during-handshake": lambda: half_handshake(BRIEF_PORT),
    "kill-during-handshake": lambda: half_handshake(PORT, "kill", 30),
    "queue-in-proc": queue_in_proc,
    "one-write": lambda: exchanges(b"ab\n"),
    "two-writes": lambda: exchanges(b"ab", b"\n"),
    "many-writes": lambda: exchanges(*[b"ab"] * 100, b"\n"),
    "joined-writes": joined_writes,
    "two-writes-no-delay": lambda: exchanges(b"ab", b"\n", TCP_NODELAY=1),
    "two-writes-quick-ack": lambda: exchanges(b"ab", b"\n", order=b"k"),
    "small-tail": lambda: exchanges(bytes(3 * 1448) + b"\n"),
    "large-then-small": lambda: exchanges(bytes(5000), b"\n"),
    "small-then-large": lambda: exchanges(b"ab", bytes(5000) + b"\n"),
    "segment-then-small": lambda: exchanges(bytes(1448), b"\n"),
    "burst-then-small": lambda: last_exchange(bytes(16_500), b"\n", warm=100_000),
    "narrow-window": narrow_window,
    "late-acknowledgement": late_acknowledgement,
    "late-no-delay": lambda: last_exchange(b"ab", b"\n", option(TCP_NODELAY=1)),
    "shutdown-sends": lambda: last_exchange(b"ab", b"\n", lambda s: s.shutdown(socket.SHUT_WR)),
    "urgent-sends": lambda: last_exchange(b"ab", b"\n", lambda s: s.send(b"u", socket.MSG_OOB)),
    "answer-acknowledges": lambda: last_exchange(b"\n", b"\n", lambda s: s.recv(1)),
    "cork-joins": lambda: last_exchange(option(TCP_CORK=1), b"ab", b"\n", option(TCP_CORK=0)),
    "uncork-waits": lambda: last_exchange(b"ab", option(TCP_CORK=1), b"\n", option(TCP_CORK=0)),
}

if __name__ == "__main__":
    if sys.argv[1:] == ["server"]:
        server()
    for case in sys.argv[1:] or CASES:
        sleep(max(max(fault_ends) - monotonic(), 0) + 5)
        print("case", case, attempt(CASES[case]), flush=True)
