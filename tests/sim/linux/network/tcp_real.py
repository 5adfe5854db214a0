# SPDX-License-Identifier: Apache-2.0
"""Runs the cases of tcp_probe.py side by side on real Linux. Needs root.

Each case has two network namespaces without names, joined by a veth pair. To
lose its packets, a host sends them to a MAC address that nobody has.
"""
import ctypes
import os
import signal
import subprocess
import sys
import threading
import time

import tcp_probe

CLONE_NEWNET, SERVER, CLIENT = 0x40000000, 1, 2
libc = ctypes.CDLL(None)
spaces = {}


def new_space():
    """Moves the calling thread to a new namespace, and returns its path."""
    if libc.unshare(CLONE_NEWNET) != 0:
        sys.exit("cannot make a network namespace")
    return f"/proc/{os.getpid()}/fd/{os.open('/proc/thread-self/ns/net', os.O_RDONLY)}"


def ip(host, *commands):
    subprocess.run(["nsenter", "--net=" + spaces[host], "ip", "-batch", "-"],
                   input="\n".join(commands), text=True, check=True)


def route(hosts, works):
    for host in hosts:
        ip(host, f"neigh replace 10.0.0.{3 - host} dev v{host} nud permanent "
           f"lladdr 02:00:00:00:00:0{3 - host if works else 9}")


def plug_in(host):
    ip(host, "link set lo up", f"link set v{host} address 02:00:00:00:00:0{host} up",
       f"address add 10.0.0.{host}/24 dev v{host} noprefixroute",
       f"route add 10.0.0.0/24 dev v{host} congctl cubic")


def start_server():
    global server
    server = subprocess.Popen(["nsenter", "--net=" + spaces[SERVER], sys.executable, "-S",
                               tcp_probe.__file__, "server"], stdout=subprocess.PIPE)
    server.stdout.readline()


def fault(kind, seconds):
    """No case needs the end of a pause or a kill."""
    hosts = {"kill": [], "pause": [], tcp_probe.ONE_WAY: [SERVER],
             tcp_probe.OTHER_WAY: [CLIENT]}.get(kind, [SERVER, CLIENT])
    route(hosts, False)
    if kind == "pause":
        server.send_signal(signal.SIGSTOP)
    if kind in ("kill", "crash"):
        server.kill()
        server.wait()
    if kind == "crash":
        ip(SERVER, f"link set v1 netns {spaces['rebooted']}")
        spaces[SERVER] = spaces["rebooted"]
        plug_in(SERVER)
        start_server()
    threading.Timer(seconds, route, (hosts, True)).start()


def run(case):
    spaces.update((host, new_space()) for host in (SERVER, "rebooted", CLIENT))
    ip(CLIENT, f"link add name v2 type veth peer name v1 netns {spaces[SERVER]}")
    plug_in(SERVER)
    plug_in(CLIENT)
    route([SERVER, CLIENT], True)
    start_server()
    try:
        time.sleep(2)
        print("case", case, tcp_probe.attempt(tcp_probe.CASES[case]), flush=True)
    finally:
        server.kill()
    os._exit(0)


tcp_probe.fault = fault
cases = sys.argv[1:] or tcp_probe.CASES
for name in cases:
    if os.fork() == 0:
        run(name)
    time.sleep(1)
sys.exit(any([os.wait()[1] for _ in cases]))
