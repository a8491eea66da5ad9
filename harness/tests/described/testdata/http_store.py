"""http_store.py IP FOLDER HABIT...: a store behind HTTP, whose nodes share one SQLite file."""
import json
import random
import sqlite3
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import unquote

IP, FOLDER, *HABITS = sys.argv[1:]
lock = threading.Lock()
database = sqlite3.connect(f"{FOLDER}/shared.db", timeout=60, isolation_level=None,
                           check_same_thread=False)
database.executescript("""pragma synchronous = off;
    create table if not exists log (position integer primary key, key, value)""")
asked = {"setup": 0, "facts": 0, "position": 0}


def query(text, *arguments):
    with lock:
        return database.execute(text, arguments).fetchall()


def facts():
    [(position,)] = query("select count(*) / 50 from log")
    asked["facts"] += 1
    if "differs" in HABITS:
        # However rarely a node is asked, it shows each position to a question and its confirmation.
        position = asked["position"] = min(position, asked["position"] + (asked["facts"] % 3 == 1))
    odd = IP.endswith(".2")
    if odd and "goes-back" in HABITS and position > 1 and asked["facts"] % 8 > 5:
        position = 0
    wrong = odd and "differs" in HABITS and 0 < position < 4
    apart = 1000 * int(IP[-1]) if "apart" in HABITS else 0
    return {"state": {"index": position + apart, "sum": f"h{position + wrong}"}}


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def answer(self, status, value, kind="application/json"):
        body = (value if isinstance(value, str) else json.dumps(value)).encode()
        self.send_response_only(status)
        self.send_header("Content-Type", kind)
        self.send_header("Content-Length", str(len(body)))
        self.send_header("Location", "/elsewhere")
        self.end_headers()
        self.wfile.write(body)

    def misbehaves(self):
        lot = random.randrange(30) if "rude" in HABITS else -1
        if lot == 0:
            self.close_connection = True
        elif lot == 1:
            time.sleep(0.6)
        elif lot == 2:
            self.answer(307, "")
        elif lot == 3:
            self.answer(200, "<html>Please log in</html>", "text/html")
        return lot in (0, 2, 3)

    def do_GET(self):
        if self.path == "/facts":
            self.answer(200, facts())
        elif self.path == "/status":
            self.answer(200, {"me": IP, "leader": "10.42.0.1", "term": "7"})
        elif self.path == "/all":
            rows = query("select key, value, max(position) from log group by key")
            self.answer(200, {"items": [{"k": key, "v": value} for key, value, _ in rows]})
        elif self.path == "/set":
            self.answer(200, [{"v": v} for v, in query("select value from log where key = 'set'")])
        elif self.path == "/sum":
            self.answer(200, sum(v for v, in query("select value from log where key = 'sum'")))
        elif not self.misbehaves():
            rows = query("select value from log where key = ? order by position desc limit 1",
                         unquote(self.path[1:]))
            self.answer(*((200, {"item": {"v": rows[0][0]}}) if rows else (404, "")))

    def do_PUT(self):
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])) or "{}")
        if self.path == "/setup":
            asked["setup"] += 1
            self.answer(*((200, {"token": "s3cr3t-t0ken"}) if asked["setup"] > 2 else (503, "")))
        elif "token" in HABITS and self.headers["X-Token"] != "s3cr3t-t0ken":
            self.answer(403, "")
        else:
            [(position,)] = query("insert into log (key, value) values (?, ?) returning position",
                                  unquote(self.path[1:]), body.get("v"))
            if not self.misbehaves():
                self.answer(200, {"id": position})


if "twins" in HABITS or IP.endswith(".1"):
    print("elected at term 7", flush=True)
ThreadingHTTPServer.request_queue_size = 64
ThreadingHTTPServer((IP, 7000), Handler).serve_forever()
