# SPDX-License-Identifier: Apache-2.0
"""A store on HTTP that forgets all when it restarts. The path /status/N answers with N."""
import socket

listener = socket.create_server(("", 8000))
paths = set()
while True:
    with listener.accept()[0] as peer:
        method, path, *_ = peer.recv(999).decode().split() + ["", ""]
        if method == "PUT":
            paths.add(path)
        status = path[8:11] if path.startswith("/status/") else 200 if path in paths else 404
        peer.sendall(f"HTTP/1.0 {status} X\r\n\r\n".encode())
