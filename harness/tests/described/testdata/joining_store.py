"""joining_store.py PORT...: the node on port 9001 has the data, and the others ask it.

Each test appends its own lines, and then a call of `serve`.
"""
import sys
import threading
from pathlib import Path

from toy_http import listen, request

PORT, DATA = int(sys.argv[1]), Path(".")


def ask(method, path, body=""):
    try:
        return request(("127.0.0.1", 9001), method, path, body)
    except OSError:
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
    server = listen(("127.0.0.1", port), answer, "GET POST DELETE", threads=False)
    threading.Thread(target=server.serve_forever).start()
