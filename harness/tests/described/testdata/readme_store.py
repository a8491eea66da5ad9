"""readme_store.py CONFIG FOLDER: a store on localhost whose errors have status 200.

The node on port 9001 has the data. With FORWARD=1 the others ask it, and otherwise they refuse.
"""
import json
import os
import sys
from pathlib import Path

from toy_http import listen, request

PORT, FOLDER = int(Path(sys.argv[1]).read_text().split()[-1]), Path(sys.argv[2])


def outcome(path, sent):
    file = FOLDER / path.split("/")[-1]
    if PORT != 9001:
        return {"ok": False, "error": "not the leader"}
    if sent and not (os.environ.get("BUG") and int(sent) < 1000 and int(sent) % 2):
        file.write_text(sent)
    if sent or file.exists():
        return {"ok": True} | ({} if sent else {"item": {"value": file.read_text()}})
    return {"ok": False, "error": f"no key {file.name}"}


def answer(method, path, sent):
    if PORT != 9001 and os.environ.get("FORWARD"):
        return request(("localhost", 9001), method, path, sent)
    return 200, json.dumps(outcome(path, sent))


listen(("127.0.0.1", PORT), answer, threads=False).serve_forever()
