"""eventual_store.py IP OTHERS CLOCK DEFECT DELAY: a store in which the last writer wins.

Every register, element and increment is an item with a stamp. A node streams all its items to each
node that connects, and then every change, DELAY seconds after it has happened.
"""
import json
import os
import socket
import sys
import threading
import time
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

IP, OTHERS, CLOCK, DEFECT, DELAY = sys.argv[1:]
LIFE_OF_TOMBSTONES = {"no-tombstones": 0, "early-expiry": 1}.get(DEFECT)
changed = threading.Condition()
items = {}  # name: (stamp, value); the value of a tombstone is None
changes = []  # (time, name, stamp, value)
tombstones = []  # (time of expiry, name, stamp)
newest = 0
stalled = DEFECT == "stalls"  # Reads show nothing until a write that follows the run's own.


def remember(name, stamp, value):
    global newest, stalled
    stalled = stalled and len(name) < len("key/k1000")
    newest = max(newest, stamp[0])
    items[name] = stamp, value
    if value is None and LIFE_OF_TOMBSTONES is not None:
        tombstones.append((time.monotonic() + LIFE_OF_TOMBSTONES, name, stamp))


def expire():
    while tombstones and tombstones[0][0] <= time.monotonic():
        _, name, stamp = tombstones.pop(0)
        if items.get(name) == (stamp, None):
            del items[name]


def keep(name, stamp, value, pass_on=True):
    try:
        journal.write("\n" + json.dumps([name, stamp, value]))
        journal.flush()
        os.fdatasync(journal)
    except OSError:
        os._exit(3)
    remember(name, stamp, value)
    if pass_on:
        changes.append((time.monotonic(), name, stamp, value))
        changed.notify_all()


def update(name, value):
    with changed:
        stamp = [time.time_ns() if CLOCK == "wall" else newest + 1, IP]
        keep(name or f"sum/{stamp}", stamp, value)


def merge(name, stamp, value):
    with changed:
        expire()
        known = items.get(name, ([0], None))
        if DEFECT == "arrival-order" and known[0] != stamp:
            keep(name, stamp, value, pass_on=False)
        elif known[0] < stamp:
            # Without tombstones, a delete that is passed on would circle for ever.
            forgets = value is None and LIFE_OF_TOMBSTONES == 0
            keep(name, stamp, value, pass_on=not forgets and DEFECT != "sent-once")


def feed(peer):
    with changed:
        expire()
        sent = len(changes)
        now = time.monotonic()
        batch = [(now, name, *item) for name, item in items.items() if DEFECT != "sent-once"]
    with peer, suppress(OSError):
        peer.settimeout(1)
        peer.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        while True:
            for when, *change in batch:
                if (wait := when + float(DELAY) - time.monotonic()) > 0:
                    time.sleep(wait)
                peer.sendall(json.dumps(change).encode() + b"\n")
            with changed:
                if sent == len(changes):
                    changed.wait(0.2)
                batch, sent = changes[sent:], len(changes)
            if not batch:
                peer.sendall(b"\n")


def follow(other):
    last = None
    while True:
        with suppress(OSError, ValueError), socket.create_connection((other, 7001), 0.3) as peer:
            peer.settimeout(1 + float(DELAY))
            if DEFECT == "applied-twice" and last and last[0].startswith("sum/"):
                update(None, last[2])  # as if the sender repeated what it was not thanked for
                last = None
            for line in peer.makefile():
                if line.strip():
                    last = json.loads(line)
                    merge(*last)
        time.sleep(0.1)


def accept(listener):
    while True:
        start(feed, listener.accept()[0])


def start(work, argument):
    threading.Thread(target=work, args=[argument], daemon=True).start()


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    wbufsize = -1

    def answer(self, value):
        body = json.dumps({"value": value}).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def do_GET(self):
        name = self.path[1:]
        if ((DEFECT == "third-refuses" and IP > max(OTHERS.split(",")))
                or (DEFECT == "unreadable-key" and name == "key/k1")):
            self.send_error(503)
            return
        with changed:
            if name.startswith("key/"):
                value = items.get(name, (None, None))[1]
            else:
                parts = [item[1] for key, item in items.items() if key.startswith(name)]
                value = sum(parts) if name == "sum" else parts
        self.answer(None if stalled else value)

    def do_PUT(self):
        value = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["value"]
        update({"/sum": None, "/set": f"set/{value}"}.get(self.path, self.path[1:]), value)
        self.answer(None)

    def do_DELETE(self):
        update(self.path[1:], None)
        self.answer(None)

    def log_message(self, *_):
        pass


class Server(ThreadingHTTPServer):
    request_queue_size = 64

    def server_bind(self):
        self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        self.socket.bind(self.server_address)  # The inherited method asks for the host's name.

    def handle_error(self, *_):
        pass


journal = Path("journal").open("a", encoding="ascii")
os.fsync(os.open(".", os.O_RDONLY))
for record in Path("journal").read_bytes().splitlines():
    with suppress(ValueError):  # A crash may tear a record.
        remember(*json.loads(record))
start(accept, socket.create_server((IP, 7001)))
for address in filter(None, OTHERS.split(",")):
    start(follow, address)
Server((IP, 7000), Handler).serve_forever()
