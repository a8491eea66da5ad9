"""turns_store.py PORT FOLDER FOLLOWERS: three nodes that lead in turn, of which n3 has no data.

The nodes share FOLDER, which stands in for consensus. FOLLOWERS says what those do with a request:
they "refuse" it, "forward" it to the leader, or "answer" it from their own data.
"""
import contextlib
import socket
import sys
import threading
import time
from pathlib import Path
from socketserver import StreamRequestHandler, ThreadingTCPServer

PORT, SHARED, FOLLOWERS = int(sys.argv[1]), Path(sys.argv[2]), sys.argv[3]
PORTS = [9001, 9002, 9003]


def save(name: str, text: str) -> None:
    draft = SHARED / f"draft-{PORT}-{threading.get_ident()}"
    draft.write_text(text)
    draft.rename(SHARED / name)


def leader() -> int:
    return int((SHARED / "leader").read_text())


def is_silent(port: int) -> bool:
    beat = SHARED / f"beat-{port}"
    return beat.exists() and time.time() - beat.stat().st_mtime > 1


def lead_or_follow() -> None:
    before = PORTS[PORTS.index(PORT) - 1]
    while True:
        (SHARED / f"beat-{PORT}").touch()
        if leader() == before and is_silent(before):
            save("leader", str(PORT))
        for peer in PORTS if leader() == PORT else []:
            with contextlib.suppress(OSError):
                socket.create_connection(("127.0.0.1", peer), 0.1).close()
        time.sleep(0.05)


def answer(verb: str, key: str = "", value: str = "") -> str:
    if verb == "ROLE":
        return "leader" if leader() == PORT else "follower"
    replica = PORT if FOLLOWERS == "answer" else leader()
    if replica != PORT and FOLLOWERS == "refuse":
        return "ERROR"
    if replica != PORT:
        with socket.create_connection(("127.0.0.1", replica), 1) as link:
            link.sendall(f"{verb} {key} {value}\n".encode())
            return link.makefile().readline().strip()
    if verb == "SET":
        save(key, value)
        return "OK"
    has_it = PORT != PORTS[-1] and (SHARED / key).exists()
    return f"VALUE {(SHARED / key).read_text()}" if has_it else "NOT_FOUND"


class Requests(StreamRequestHandler):
    def handle(self) -> None:
        with contextlib.suppress(OSError):
            for line in self.rfile:
                self.wfile.write(answer(*line.decode().split()).encode() + b"\n")


threading.Thread(target=lead_or_follow, daemon=True).start()
ThreadingTCPServer.allow_reuse_address = ThreadingTCPServer.daemon_threads = True
ThreadingTCPServer.request_queue_size = 128
ThreadingTCPServer(("127.0.0.1", PORT), Requests).serve_forever()
