"""forwarding_store.py PORT [hasty]: three nodes without a leader, for the tests of strikes.

Each key of /kv has its home on one node, and transactions run on the first. The other nodes pass
requests on, and give up after 300 ms. A hasty node then claims that nothing has happened.
"""
import json
import os
import sys
import threading
import zlib
from typing import Any

from testdata.toy_http import listen, request

PORTS = (9001, 9002, 9003)
PORT, HASTY = int(sys.argv[1]), "hasty" in sys.argv
LOCK = threading.Lock()
JOURNAL = open(f"journal-{PORT}", "a+")
JOURNAL.seek(0)
DATA: dict[str, Any] = {}


def recover() -> None:
    intact = 0
    for line in JOURNAL:
        if not line.endswith("}\n") or "\0" in line:
            break
        DATA.update(json.loads(line))
        intact += len(line)
    JOURNAL.truncate(intact)
    os.fsync(JOURNAL.fileno())
    os.fsync(os.open(".", os.O_RDONLY))


def store(changes: dict[str, Any]) -> None:
    print(json.dumps(changes), file=JOURNAL, flush=True)
    os.fsync(JOURNAL.fileno())
    DATA.update(changes)


def transact(steps: list[Any]) -> list[Any]:
    changes: dict[str, Any] = {}
    for step in steps:
        function, key, value = step
        held = changes.get(key, DATA.get(key))
        if function == "r":
            step[2] = held
        else:
            changes[key] = [*(held or []), value] if function == "append" else value
    store(changes)
    return steps


def apply(method: str, path: str, body: str) -> tuple[int, str]:
    key, compares, old = path.partition("?prev=")
    if key == "/txn":
        return 200, json.dumps(transact(json.loads(body)))
    if key not in DATA and (compares or method == "GET"):
        return 404, "no such key"
    if method == "GET":
        return 200, DATA[key]
    if compares and DATA[key] != old:
        return 400, f"the value is {DATA[key]}"
    store({key: body})
    return 200, "done"


def answer(method: str, path: str, body: str) -> tuple[int, str]:
    home = PORTS[0 if path == "/txn" else zlib.crc32(path.partition("?")[0].encode()) % 3]
    if home == PORT:
        with LOCK:
            return apply(method, path, body)
    try:
        return request(("localhost", home), method, path, body, timeout=0.3)
    except OSError:
        return (409, "refused") if HASTY else (504, "unknown")


recover()
listen(("localhost", PORT), answer, "GET PUT POST", stays=True).serve_forever()
