"""readme_store.py CONFIG FOLDER: a store on localhost whose errors have status 200.

The node on port 9001 has the data. With FORWARD=1 the others ask it, and otherwise they refuse.
"""
import json
import os
import sys
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from urllib.request import urlopen

PORT, FOLDER = int(Path(sys.argv[1]).read_text().split()[-1]), Path(sys.argv[2])


class Handler(BaseHTTPRequestHandler):
    def answer(self, sent):
        file = FOLDER / self.path.split("/")[-1]
        if PORT != 9001 and os.environ.get("FORWARD"):
            return json.load(urlopen("http://localhost:9001" + self.path, sent or None, 1))
        if PORT != 9001:
            return {"ok": False, "error": "not the leader"}
        if sent and not (os.environ.get("BUG") and int(sent) < 1000 and int(sent) % 2):
            file.write_bytes(sent)
        if sent or file.exists():
            return {"ok": True} | ({} if sent else {"item": {"value": file.read_text()}})
        return {"ok": False, "error": f"no key {file.name}"}

    def do_GET(self):
        body = json.dumps(self.answer(self.rfile.read(int(self.headers["Content-Length"] or 0))))
        self.send_response_only(200)
        self.send_header("Connection", "close")
        self.end_headers()
        self.wfile.write(body.encode())

    do_POST = do_GET


HTTPServer.request_queue_size = 64
HTTPServer(("127.0.0.1", PORT), Handler).serve_forever()
