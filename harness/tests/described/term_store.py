"""term_store.py IP NODE HABIT OTHERS: a set that only n1 serves, on nodes whose terms grow.

n1 leads in one term. The term of the others is the age of their process, or with the habit
"durable" that of their disk. With "logs", a new thread logs each term, and no lock orders these
lines. With "forgets", that term begins again from time to time. With "writes", each node
keeps writing to its disk.
"""
import contextlib
import itertools
import json
import os
import socket
import sys
import threading
import time
from pathlib import Path
from socketserver import StreamRequestHandler, ThreadingTCPServer

IP, NODE, HABIT, OTHERS = sys.argv[1:5]
BORN = Path("born")
if HABIT != "durable" or not BORN.exists():
    BORN.write_text(str(time.monotonic()))
born = float(BORN.read_text())
elements: list[int] = []


def log_terms() -> None:
    for step in itertools.count():
        term = 1 + (step % 20 if HABIT == "forgets" else step)
        writer = threading.Thread(target=os.write, args=(1, b"now in term %d\n" % term))
        writer.start()
        writer.join(0.5)  # Only a stall takes so long.
        time.sleep(0.05)


def send_heartbeats() -> None:
    link = socket.socket(type=socket.SOCK_DGRAM)
    link.bind((IP, 7001))
    for other in itertools.cycle(OTHERS.split(",")):
        link.sendto(b"beat", (other, 7001))
        if HABIT == "writes":
            with contextlib.suppress(OSError), open("beats", "a") as beats:
                beats.write(other)
        time.sleep(0.02)


class Requests(StreamRequestHandler):
    def handle(self) -> None:
        head = list(itertools.takewhile(bytes.strip, self.rfile))
        path = head[0].decode().split()[1] if head else ""
        if path.startswith("/add/"):
            elements.append(int(path.removeprefix("/add/")))
        term = 10**6 if NODE == "n1" else 1 + int(10 * (time.monotonic() - born))
        body = {"leads": NODE == "n1", "term": term} if path == "/status" else elements
        status = 200 if NODE == "n1" or path == "/status" else 503
        self.wfile.write(f"HTTP/1.0 {status} X\r\n\r\n{json.dumps(body)}".encode())


threading.Thread(target=send_heartbeats, daemon=True).start()
if HABIT in ("logs", "forgets"):
    threading.Thread(target=log_terms, daemon=True).start()
ThreadingTCPServer.allow_reuse_address = ThreadingTCPServer.daemon_threads = True
ThreadingTCPServer((IP, 7000), Requests).serve_forever()
