"""shared_leaders_store.py PORT FOLDER GROUPS [loses]: replica groups on the same three nodes.

The nodes share FOLDER, which stands in for consensus, and has the values. If a leader falls silent,
the next node takes all its groups. With `loses`, the last node has no data of the first group.
"""
import http.server
import json
import sys
import threading
import time
import zlib
from pathlib import Path

PORT, SHARED, GROUPS = int(sys.argv[1]), Path(sys.argv[2]), int(sys.argv[3])
PORTS = [9001, 9002, 9003]


def save(name: str, text: str) -> None:
    draft = SHARED / f"draft-{PORT}-{threading.get_ident()}"
    draft.write_text(text)
    draft.rename(SHARED / name)


def leader(group: int) -> int:
    file = SHARED / f"leader-{group}"
    return int(file.read_text()) if file.exists() else PORTS[group % len(PORTS)]


def take_over() -> None:
    before = PORTS[PORTS.index(PORT) - 1]
    beat = SHARED / f"beat-{before}"
    while True:
        (SHARED / f"beat-{PORT}").touch()
        if beat.exists() and time.time() - beat.stat().st_mtime > 1.5:
            for group in range(GROUPS):
                if leader(group) == before:
                    save(f"leader-{group}", str(PORT))
        time.sleep(0.05)


class Requests(http.server.BaseHTTPRequestHandler):
    def answer(self, status: int, text: str = "") -> None:
        self.send_response(status)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())

    def do_GET(self) -> None:
        key = Path(self.path).name
        if key == "status":
            groups = [{"name": f"g{group}", "members": PORTS, "leader": leader(group)}
                      for group in range(GROUPS)]
            return self.answer(200, json.dumps({"groups": groups}))
        lost = "loses" in sys.argv and zlib.crc32(key.encode()) % GROUPS == 0
        if lost and leader(0) == PORTS[-1] or not (SHARED / key).exists():
            return self.answer(404)
        self.answer(200, (SHARED / key).read_text())

    def do_PUT(self) -> None:
        save(Path(self.path).name, self.rfile.read(int(self.headers["Content-Length"])).decode())
        self.answer(200)


threading.Thread(target=take_over, daemon=True).start()
http.server.ThreadingHTTPServer.request_queue_size = 128
http.server.ThreadingHTTPServer(("127.0.0.1", PORT), Requests).serve_forever()
