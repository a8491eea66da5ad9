"""journal_store.py PORT FILE [lazy]: a store of one node. A FILE that ends in .db is SQLite's."""
import os
import sqlite3
import sys
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

FILE, LAZY = Path(sys.argv[2]), "lazy" in sys.argv
FILE.parent.mkdir(parents=True, exist_ok=True)
if FILE.suffix == ".db":
    db = sqlite3.connect(FILE, isolation_level=None)
    db.executescript(f"pragma journal_mode=wal; pragma synchronous={'off' if LAZY else 'full'};"
                     "create table if not exists kv(k primary key, v)")
    data = dict(db.execute("select * from kv"))
else:
    journal = FILE.open("a+")
    journal.seek(0)
    data = dict(line.split()[:2] for line in journal if line.endswith(" .\n") and "\0" not in line)
    print(file=journal)  # ends a torn line


def save(key: str, value: str) -> None:
    if FILE.suffix == ".db":
        db.execute("replace into kv values (?, ?)", (key, value))
        return
    print(key, value, ".", file=journal, flush=True)
    if not LAZY:
        os.fsync(journal)


class Handler(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        key = self.path.split("/")[-1]
        sent = self.rfile.read(int(self.headers["Content-Length"] or 0))
        if sent:
            save(key, sent.decode())
            data[key] = sent.decode()
        body = "stored" if sent else data.get(key, "absent")
        self.wfile.write(f"HTTP/1.1 {200 if key in data else 404} X\r\nConnection: close\r\n"
                         f"Content-Length: {len(body)}\r\n\r\n{body}".encode())

    do_POST = do_GET


# What it has recovered may not be durable yet.
for name in [] if LAZY else FILE.parent.glob(FILE.name + "*"):
    os.fsync(os.open(name, os.O_RDONLY))
HTTPServer.request_queue_size = 64
HTTPServer(("", int(sys.argv[1])), Handler).serve_forever()
