# SPDX-License-Identifier: Apache-2.0
"""A suite with its application. The arguments are its way of calling that, and the paths."""
import _thread
import io
import os
import sys

from lean import Lock, beside, leave, listen

WAY, *PATHS = sys.argv[1:]
del sys.argv[1:]
inside = __import__("inside")
lock, login = Lock(), _thread._local()


def handle(path):
    if path == "/login" and not vars(login):
        return 302
    with lock if path == "/locked" or os.path.getsize("fixed") else Lock():
        if path in ("/racy", "/locked") and inside.redis(f"LLEN {path}") != b":0":
            return 409
        inside.redis(f"RPUSH {path} a")
    return 302 if path == "/login" else 201


def serially(listener):
    while True:
        peer = listener.accept()
        while request := peer.recv(999).decode():
            peer.sendall(b"HTTP/1.1 %d -\r\nContent-Length: 0\r\n\r\n" % handle(request.split()[1]))


def post(path):
    def call(environ, answer, first):
        answer.status = handle(path)
        return answer.status

    if WAY in ("hook", "get", "plain"):
        sys.path.append("/.seedbed")
        marks = __import__("seedbed_marks")
        if WAY == "plain":
            marks.Request.open_twin = lambda _: None
        method = "GET" if WAY == "get" else "POST"
        return marks.wsgi("own", {"REQUEST_METHOD": method, "PATH_INFO": path, "wsgi.input": io.BytesIO()}, call)
    return inside.post(inside.local(80), path)


if WAY == "serial":
    beside(serially, listen(80))
elif WAY != "process":
    inside.serve(80, handle)
elif os.fork() == 0:
    inside.serve(80, handle)
    inside.stay()
login.user = "ann"
inside.time.sleep(1)
for path in PATHS:
    began = inside.time.time()
    print(path, post(path), inside.redis(f"LLEN {path}").decode(), "after", int(inside.time.time() - began))
inside.report("")
leave()
