"""toy_cluster.py IP SHARED [HABIT…]: a server whose cluster keeps its registers in a folder.

The file SHARED/leader has the address of the node that serves, and its term. The habits are the
ways in which the tests let it behave. It speaks enough of Redis's protocol for a borrowed client.
"""
import ctypes
import os
import signal
import socket
import socketserver
import sys
import threading
import time
from pathlib import Path

IP, SHARED, HABITS = sys.argv[1], Path(sys.argv[2]), sys.argv[3:]
stopping = threading.Event()
GROUPS = {"multicast": "239.255.0.1", "broadcast": "255.255.255.255"}


def answer(command: str, key: str = "", value: str = "", *_: str) -> str:
    leader = IP if "all-serve" in HABITS else (SHARED / "leader").read_text().split()[0]
    if stopping.is_set():
        return "-LOADING the server is shutting down"
    if leader != IP:
        return f"-{'NOTLEADER' if 'own-error' in HABITS else 'MOVED'} 0 {leader}:7000"
    file = SHARED / ("key-" + key.encode().hex())
    if command == "SET":
        replace(file, value)
        return "+OK"
    value = file.read_text() if file.exists() else ""
    return f"${len(value)}\r\n{value}" if value else "$-1"


def replace(file: Path, text: str) -> None:
    draft = SHARED / f"draft-{IP}-{threading.get_ident()}"
    draft.write_text(text)
    draft.rename(file)


class Requests(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        for head in self.rfile:
            lines = [self.rfile.readline().decode().strip() for _ in range(2 * int(head[1:]))]
            self.wfile.write(answer(*lines[1::2]).encode() + b"\r\n")


def stop(*_: object) -> None:
    if stopping.is_set():
        os._exit(1)  # As in Redis, a second signal skips the save.
    stopping.set()
    time.sleep(3600 if "never-stops" in HABITS else 6 if "stops-slowly" in HABITS else 0.3)
    print("saved", flush=True)
    os._exit(0)


def gossip(way: str, port: int) -> None:
    """Notes in SHARED/heard who hears whom, and by which way."""
    own = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    own.setsockopt(socket.SOL_SOCKET, socket.SO_BROADCAST, 1)
    own.bind(("", port))
    if way == "multicast":
        membership = socket.inet_aton(GROUPS[way]) + socket.inet_aton("0.0.0.0")
        own.setsockopt(socket.IPPROTO_IP, socket.IP_ADD_MEMBERSHIP, membership)
    own.setblocking(False)
    while True:
        own.sendto(str(time.time()).encode(), (GROUPS[way], port))
        time.sleep(0.02)
        try:
            with (SHARED / "heard").open("a", buffering=1) as heard:
                while True:
                    sent, (sender, _) = own.recvfrom(64)
                    heard.write(f"{way} {sender} {IP} {sent.decode()}\n")
        except BlockingIOError:
            pass


if "worker-dies" in HABITS:
    if os.fork() == 0:
        while not any(SHARED.glob("key-*")):
            time.sleep(0.01)
        ctypes.string_at(0)
if "gossips" in HABITS:
    for number, name in enumerate(GROUPS):
        threading.Thread(target=gossip, args=(name, 7001 + number), daemon=True).start()
if "starts-once" in HABITS and Path("started").exists():
    time.sleep(3600)
Path("started").touch()
for stop_signal in (signal.SIGTERM, signal.SIGINT, signal.SIGUSR1):
    signal.signal(stop_signal, stop)
print("up", flush=True)
socketserver.ThreadingTCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer.daemon_threads = True
socketserver.ThreadingTCPServer((IP, 7000), Requests).serve_forever()
