"""sharded_store.py PORT GROUPS [stops]: a correct sharded register without leaders.

GROUPS lists the ports of each group, as in 9001,9002,9003/9004,9005,9006. Any node asks a majority
of the key's group for the newest version, and then stores a version on a majority. With `stops`,
the last node ignores its peers once it has 170 keys. A node outside the groups is a router.
"""
import itertools
import json
import os
import queue
import sys
import threading
import uuid
import zlib
from typing import Any

from testdata.toy_http import listen, request

DEADLINE = 0.6
EMPTY = (0, "", "")  # counter, writer, value
Version = tuple[Any, ...]

port = int(sys.argv[1])
groups = [[int(word) for word in group.split(",")] for group in sys.argv[2].split("/")]
stops = "stops" in sys.argv and port == groups[-1][-1]
coordinators = itertools.cycle(groups[0])
lock = threading.Lock()
versions: dict[str, Version] = {}
journal = open(f"journal-{port}", "a+")
journal.seek(0)
for line in journal:
    record = json.loads(line)
    versions[record[0]] = tuple(record[1])


def merge(key: str, version: Version) -> Version:
    with lock:
        if version > versions.get(key, EMPTY):
            print(json.dumps([key, version]), file=journal, flush=True)
            os.fsync(journal.fileno())
            versions[key] = version
        return versions.get(key, EMPTY)


def merge_on_majority(key: str, version: Version) -> Version:
    group = groups[zlib.crc32(key.encode()) // 7 % len(groups)]
    replies: queue.Queue[Version] = queue.Queue()

    def ask(peer: int) -> None:
        try:
            _, text = request(("127.0.0.1", peer), "POST", key, json.dumps(version), DEADLINE)
            replies.put(tuple(json.loads(text)))
        except (OSError, ValueError):
            pass

    for peer in group:
        threading.Thread(target=ask, args=(peer,)).start()
    return max(replies.get(timeout=DEADLINE) for _ in range(len(group) // 2 + 1))


def route(method: str, key: str, body: str) -> tuple[int, str]:
    """A member coordinates, or the members would send each other nothing that a storm can hold."""
    try:
        return request(("127.0.0.1", next(coordinators)), method, key, body, 3 * DEADLINE)
    except OSError:
        return 504, "no answer"


def serve(method: str, key: str, body: str) -> tuple[int, str]:
    if key == "/status":
        listed = [{"members": group} for group in groups]
        return 200, json.dumps({"node": port, "groups": listed})
    if not any(port in group for group in groups):
        return route(method, key, body)
    if method == "POST":
        if stops and len(versions) >= 170:
            return 503, "stopped"
        return 200, json.dumps(merge(key, tuple(json.loads(body))))
    try:
        version = merge_on_majority(key, EMPTY)
        if method == "PUT":
            version = (version[0] + 1, uuid.uuid4().hex, body)
        merge_on_majority(key, version)
    except queue.Empty:
        return 504, "no majority"
    if method == "PUT":
        return 200, "OK"
    return (404, "") if version == EMPTY else (200, version[2])


listen(("127.0.0.1", port), serve, "GET PUT POST").serve_forever()
