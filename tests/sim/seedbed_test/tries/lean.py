# SPDX-License-Identifier: Apache-2.0
"""Sockets and threads for the programs of these tests, which start thousands of times.

With the modules `socket` and `threading`, and with host names as text, Python needs four times as long to start."""
import _socket
import _thread
import os
import sys
import time

Lock = _thread.allocate_lock


class Link(_socket.socket):
    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.close()

    def accept(self):
        return Link(fileno=self._accept()[0])

    def read_all(self):
        return b"".join(iter(lambda: self.recv(1 << 16), b""))


def connect(host, port, timeout=None):
    link = Link(_socket.AF_INET6 if ":" in host else _socket.AF_INET)
    link.settimeout(timeout)
    try:
        link.connect((host.encode(), port))
    except OSError:
        link.close()
        raise
    return link


def listen(port, ipv6=False):
    link = Link(_socket.AF_INET6 if ipv6 else _socket.AF_INET)
    link.setsockopt(_socket.SOL_SOCKET, _socket.SO_REUSEADDR, 1)
    link.bind((b"", port))
    link.listen()
    return link


def beside(function, *arguments):
    """Calls the function in a new thread. The process does not wait for it."""
    _thread.start_new_thread(function, arguments)


def after(seconds, function, *arguments):
    beside(lambda: time.sleep(seconds) or function(*arguments))


def leave(status=0):
    """Exits without freeing each object, which is slow in the copy of a snapshot."""
    sys.stdout.flush()
    os._exit(status)


def command(words):
    """Returns a request to Redis."""
    return (f"*{len(words)}\r\n" + "".join(f"${len(word)}\r\n{word}\r\n" for word in words)).encode()
