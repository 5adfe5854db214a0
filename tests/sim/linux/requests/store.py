# SPDX-License-Identifier: Apache-2.0
"""A store on HTTP that forgets all when it restarts. The path /status/N answers with N, and its query as the body."""
from lean import listen

listener = listen(8000)
paths = set()
while True:
    with listener.accept() as peer:
        method, path, *_ = peer.recv(999).decode(errors="replace").split() + ["", ""]
        if method == "PRI":  # HTTP/2: SETTINGS, and the status 200 only for stream 3
            peer.sendall(bytes.fromhex("000000040000000000 000001010500000003 88"))
            peer.recv(99)
            continue
        if method == "PUT":
            paths.add(path)
        status = path[8:11] if path.startswith("/status/") else 200 if path in paths else 404
        peer.sendall(f"HTTP/1.0 {status} X\r\n\r\n{path.partition('?')[2]}".encode())
