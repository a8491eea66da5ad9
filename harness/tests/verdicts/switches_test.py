"""switches_test.py BUG FOLDER ADDRESS PEER...: a store with a switch for each bug.

All nodes keep their values in one folder outside their disks, so their answers are always right.
The node with the lowest address among those that hear each other leads, and only it serves.
"""
import http.server
import os
import socket
import sys
import threading
import time
from pathlib import Path

BUG, SHARED, ME, *PEERS = sys.argv[1:]
restarted = Path("pid").exists()
Path("pid").write_text(str(os.getpid()))
halted = BUG == "halts" and ME > max(PEERS)
heard = {}
link = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
link.bind((ME, 9000))


def beat():
    while not halted:
        for peer in PEERS:
            try:
                link.sendto(b"", (peer, 9000))
            except OSError:
                pass  # A partition is in force.
        time.sleep(0.05)


def listen():
    while True:
        peer = link.recvfrom(1)[1][0]
        heard[peer] = time.monotonic()


def leads():
    if halted or (BUG == "stuck" and restarted):
        return False
    near = [peer for peer in PEERS if time.monotonic() - heard.get(peer, -9) < 1]
    return not PEERS or bool(near) and ME < min(PEERS if BUG == "fixed-primary" else near)


class Handler(http.server.BaseHTTPRequestHandler):
    def answer(self, status, text=""):
        self.send_response(status)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())

    def do_GET(self):
        _, verb, *words = self.path.split("/")
        if verb == "status":
            return self.answer(200, '{"role": "%s"}' % ("leader" if leads() else "standby"))
        if verb == "dump":
            return self.answer(200, '{"name": "a", "value": 1}\n')
        if not leads():
            return self.answer(503)
        file = Path(SHARED, words[0])
        if verb == "create" and file.exists() and BUG != "creates-twice":
            return self.answer(412)
        if verb in ("put", "create"):
            draft = Path(SHARED, f"draft-{ME}-{threading.get_ident()}")
            draft.write_text(words[1])
            draft.rename(file)
            if BUG != "data-elsewhere":
                Path("journal").write_text(self.path)
            with open("access.log", "a") as log:
                print(self.path, file=log)
        if verb == "swap":
            return self.answer(501)
        return self.answer(200, file.read_text()) if file.exists() else self.answer(404)

    def log_message(self, *_):
        pass


for job in beat, listen:
    threading.Thread(target=job, daemon=True).start()
http.server.ThreadingHTTPServer((ME, 7000), Handler).serve_forever()
