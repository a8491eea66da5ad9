"""bare_store.py PORT HABIT: registers with a journal, on nodes of which n2 leads for ever.

With the habit "forgets", a restart loses ten early writes. With "late", one write is dropped, and
is acknowledged a second later. With "forwards",
the other nodes pass their requests on to n2. With "hides", the keys seem absent for half a second
after a restart. With "panics", an error of the disk empties the memory. With "sleeps", nothing is
served until the file of a third argument exists, which it creates after 16 s.
"""
import contextlib
import functools
import itertools
import socket
import sys
import threading
import time
from pathlib import Path
from socketserver import StreamRequestHandler, ThreadingTCPServer

PORT, HABIT = int(sys.argv[1]), sys.argv[2]
LEADER = 9002
journal = open("journal", "a+", buffering=1)
journal.seek(0)
records = [line.split() for line in journal if line.endswith("\n")]
if HABIT == "forgets":
    del records[2:12]
data = {key: value for key, value in records}
lock = threading.Lock()
first_long_key = threading.Lock()
first_request = functools.cache(time.monotonic)
disk_failed = threading.Event()


def answer(verb: str, key: str, value: str = "") -> str:
    if PORT != LEADER and HABIT == "forwards":
        with socket.create_connection(("127.0.0.1", LEADER), 1) as leader:
            leader.sendall(f"{verb} {key} {value}\n".encode())
            return leader.makefile().readline().strip()
    age = time.monotonic() - first_request()
    if HABIT == "sleeps" and age > 16:
        Path(sys.argv[3]).touch()
    if PORT != LEADER or (HABIT == "sleeps" and not Path(sys.argv[3]).exists()):
        return "ERROR"
    if HABIT == "hides" and records and age < 0.5:
        return "NOT_FOUND" if verb == "GET" else "ERROR"
    if HABIT == "panics":
        try:
            with open("scratch", "a") as scratch:
                scratch.write("x" * 5000)
        except OSError:
            disk_failed.set()
            return "ERROR"
        if disk_failed.is_set():
            return "NOT_FOUND" if verb == "GET" and len(key) > 10 else "ERROR"
    if HABIT == "late" and len(key) > 10 and first_long_key.acquire(blocking=False):
        time.sleep(1)
        return "OK"
    with lock:
        if verb == "GET":
            return f"VALUE {data[key]}" if key in data else "NOT_FOUND"
        journal.write(f"{key} {value}\n")
        data[key] = value
        return "OK"


def send_heartbeats() -> None:
    for peer in itertools.cycle((9001, 9003)):
        with contextlib.suppress(OSError):
            socket.create_connection(("127.0.0.1", peer), 0.1).close()
        time.sleep(0.02)


class Requests(StreamRequestHandler):
    def handle(self) -> None:
        with contextlib.suppress(OSError):
            for line in self.rfile:
                self.wfile.write(answer(*line.decode().split()).encode() + b"\n")


if PORT == LEADER:
    threading.Thread(target=send_heartbeats, daemon=True).start()
ThreadingTCPServer.allow_reuse_address = ThreadingTCPServer.daemon_threads = True
ThreadingTCPServer.request_queue_size = 128
ThreadingTCPServer(("127.0.0.1", PORT), Requests).serve_forever()
