"""joining_store.py PORT...: the node on port 9001 has the data, and the others ask it.

Each test appends its own lines, and then a call of `serve`.
"""
import http.client
import sys
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

PORT, DATA = int(sys.argv[1]), Path(".")


def ask(method, path, body=""):
    try:
        link = http.client.HTTPConnection("127.0.0.1", 9001, timeout=1)
        link.request(method, path, body)
        reply = link.getresponse()
        return reply.status, reply.read().decode()
    except (OSError, http.client.HTTPException):
        return 503, "later"


def usual(method, path, body):
    if PORT != 9001:
        return ask(method, path, body)
    file = DATA / path.split("/")[-1]
    if method == "GET":
        return (200, file.read_text()) if file.exists() else (404, "none")
    if method == "DELETE":
        file.unlink(missing_ok=True)
        return 200, "removed"
    file.write_text(body)
    return 200, "stored"


def serve(answer=usual, port=PORT):
    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            body = self.rfile.read(int(self.headers["Content-Length"] or 0)).decode()
            status, text = answer(self.command, self.path, body)
            head = f"HTTP/1.0 {status} X\r\nContent-Length: {len(text)}\r\n\r\n"
            self.wfile.write((head + text).encode())

        do_POST = do_DELETE = do_GET

    HTTPServer.request_queue_size = 64
    threading.Thread(target=HTTPServer(("127.0.0.1", port), Handler).serve_forever).start()
