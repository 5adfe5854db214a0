# SPDX-License-Identifier: Apache-2.0
"""Suites that have their application on their own host. Each argument is a function or a path."""
import _socket
import os
import sys
import time

from lean import beside, command, connect, leave, listen

logs = []


def redis(line):
    with connect("redis", 6379) as peer:
        peer.sendall(command(line.split()))
        if not (answer := peer.recv(999)):
            raise ConnectionResetError("connection closed")
    return answer.split()[-1]


def post(peer, path):
    peer.sendall(f"POST {path} HTTP/1.1\r\n\r\n".encode())
    return int(peer.recv(999).split()[1])


def local(port, timeout=None):
    return connect("127.0.0.1", port, timeout)


def serve(port, handle):
    def talk(peer):
        while request := peer.recv(999).decode():
            peer.sendall(b"HTTP/1.1 %d -\r\nContent-Length: 0\r\n\r\n" % handle(request.split()[1]))

    def accept(listener):
        while True:
            beside(talk, listener.accept())

    beside(accept, listen(port))


def order(path):
    if path == "/mocked":
        post(local(81), "/rates")
    if path == "/child":
        os.system("python3 -S inside.py helper")
    if path == "/count":
        try:
            redis("RPUSH orders a")
            redis("SADD receipts a")
        except OSError:
            return 500
        return 201
    if path == "/loud":
        try:
            redis("SADD orders a")
        except OSError:
            return 500
        finally:
            for log in logs:
                os.write(log, bytes(300000))
        return 201
    time.sleep(0.05)
    try:
        if path != "/ping":
            redis("SADD orders a")
    except OSError:
        if path == "/crash":
            os._exit(3)
        if path in ("/abandoned", "/finished"):
            print("Unhandled promise rejection\n1 spec, 1 failure", flush=True)
        if path in ("/abandoned", "/silent"):
            redis("FLUSHALL")
        if path == "/finished":
            os._exit(1)
        return 500 if os.path.getsize("fixed") else 201
    return 201


def api():
    serve(80, order)


def mock():
    serve(81, lambda _: 200)


def stay():
    time.sleep(99999)


def report(*failures):
    print(f"1..{len(failures)}")
    for number, why in enumerate(failures, 1):
        print(f"not ok {number} - test{number}\n# {why}" if why else f"ok {number} - test{number}")


def suite(path="/orders"):
    redis("SET fixture 1")
    peer = local(80)
    post(peer, "/ping")
    good = post(peer, path) == 201 and redis("SCARD orders") == b":1"
    redis("FLUSHALL")
    report("" if good else "AssertionError: no order")


def mocked():
    suite("/mocked")


def child():
    suite("/child")


def helper():
    redis("GET rate")
    sys.exit()


def crash():
    suite("/crash")


def threads():
    beside(post, local(80), "/one")
    time.sleep(0.01)
    post(local(80), "/two")


def workers():
    if os.fork() == 0:
        time.sleep(0.01)
        redis("SET other 1")
        os._exit(0)
    post(local(80), "/one")


def runner():
    def drain(end):
        while os.read(end, 9999):
            pass

    pairs = [os.pipe(), [end.detach() for end in _socket.socketpair()]]
    logs.extend(pair[1] for pair in pairs)
    if os.fork():
        for pair in pairs:
            beside(drain, pair[0])
        os.wait()
        os._exit(0)


def importing():
    """The handler needs an answer of the runner, as import() does under Vitest."""
    own, other = _socket.socketpair()
    if os.fork():
        own.close()
        while other.recv(1):
            other.send(b"!")
        os._exit(0)
    serve(80, lambda _: (order("/loud"), own.send(b"?"), own.recv(1))[0])


def impatient():
    """After an error, the handler hangs until the test has timed out and cleaned up."""
    def handle(_):
        if 500 in statuses:
            time.sleep(9)
            return 401
        statuses.append(order("/loud"))
        return statuses[-1]

    statuses = []
    serve(80, handle)
    beside(lambda: time.sleep(5) or redis("DEL login"))


def mailing():
    def handle(_):
        with open(os.environ["SEEDBED_MARKS"], "w") as marks:
            marks.write("#mail to a@example.com: Thanks\n")
        return order("/loud")

    serve(80, handle)


def clean():
    redis("FLUSHALL")


def unawaited():
    post(local(80), "/orders")
    redis("SET token 1")


def postgres():
    peer = listen(5432).accept()
    peer.recv(999)
    peer.sendall(b"R\0\0\0\x08\0\0\0\0Z\0\0\0\x05I")
    try:
        while peer.recv(999):
            peer.sendall(b"C\0\0\0\x07OK\0Z\0\0\0\x05T")
    finally:
        stay()


def rolled_back():
    def ask(text):
        peer.sendall(b"Q\0\0\0%c%s\0" % (len(text) + 5, text))
        peer.recv(999)
        return 201

    time.sleep(1)
    peer = connect("db", 5432)
    peer.sendall(b"\0\0\0\x10\0\3\0\0user\0a\0\0")
    peer.recv(999)
    serve(80, lambda _: ask(b"INSERT INTO orders VALUES (1)"))
    ask(b"BEGIN")
    post(local(80, 1), "/orders")
    ask(b"ROLLBACK")


def hidden():
    try:
        redis("GET user")
        report("")
    except OSError:
        report("" if os.path.getsize("fixed") else "AssertionError: no user")


def hasty():
    peer = connect("redis", 6379)
    serve(80, lambda _: peer.sendall(b"*2\r\n$4\r\nINCR\r\n$1\r\na\r\n") or 201)
    post(local(80), "/orders")
    time.sleep(1)


def red():
    print("1..2", flush=True)
    for result, paths in ("not ok 1", ["/red", "/both"]), ("ok 2", ["/both", "/green"]):
        for path in paths:
            time.sleep(0.1)
            post(local(80), path)
        print(result, "-", paths[0], flush=True)


def unmarked():
    redis("FLUSHALL")
    redis("GET user")
    post(local(81), "/rates")
    try:
        redis("GET user")
        report("", "")
    except OSError:
        failures = ["AssertionError: assert 401 == 200", "Exceeded timeout of 5000 ms for a test"]
        report(*(reversed(failures) if os.path.getsize("fixed") else failures))


for name in sys.argv[1:]:
    if name.startswith("/"):
        post(local(80), name)
    else:
        globals()[name]()
    time.sleep(1)
if __name__ == "__main__":
    leave()
