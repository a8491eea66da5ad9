"""moving_store.py PORT [BUG]: a counter in one shard, which moves between ports 9001 and 9002.

Port 9003 is a router, which repeats a request at both until the owner answers. The owner knows a
repeated request by its id. With `leaves-ids`, those ids do not move with the shard. With
`drops-frozen`, a shard that is on its way out is missing in the snapshot.

It never syncs, and handles no failed write, so its target file must avoid the faults of disks.
"""
import itertools
import json
import os
import sys
import threading
import time
import uuid
from typing import Any

from testdata.toy_http import listen, request

GROUPS = (9001, 9002)
# A move and an answer take so long that each early strike meets both.
MOVE_SECONDS, ANSWER_SECONDS = 1.5, 0.8

port = int(sys.argv[1])
snapshot = f"snapshot-{port}"
lock = threading.Lock()
state: dict[str, Any] = {"epoch": 0, "count": 0, "ids": [],
                         "role": "owner" if port == GROUPS[0] else "none"}
if os.path.exists(snapshot):
    with open(snapshot) as stored:
        state = json.load(stored)


def save() -> None:
    drops = "drops-frozen" in sys.argv and state["role"] == "frozen"
    with open(snapshot + ".new", "w") as file:
        json.dump({**state, "count": 0} if drops else state, file)
    os.replace(snapshot + ".new", snapshot)


def call(peer: int, path: str, body: dict[str, Any]) -> tuple[int, str]:
    try:
        return request(("127.0.0.1", peer), "POST", path, json.dumps(body), 2 * ANSWER_SECONDS)
    except OSError:
        return 504, "no answer"


def hand_over() -> None:
    shard = {**state, "ids": []} if "leaves-ids" in sys.argv else dict(state)
    time.sleep(MOVE_SECONDS)
    while call(sum(GROUPS) - port, "/install", shard)[0] != 200:
        time.sleep(0.1)
    with lock:
        if state["epoch"] == shard["epoch"]:
            state["role"] = "none"
            save()


def route(path: str, body: dict[str, Any]) -> tuple[int, str]:
    marked = {**body, "id": uuid.uuid4().hex}
    peers = itertools.cycle(GROUPS)
    while (reply := call(next(peers), path, marked))[0] != 200:
        time.sleep(0.02)
    return reply


def serve(path: str, body: dict[str, Any]) -> tuple[int, str]:
    if port not in GROUPS:
        return route(path, body)
    with lock:
        if path == "/install":
            if body["epoch"] > state["epoch"]:
                state.update(body, role="owner")
                save()
            return 200, "OK"
        if state["role"] != "owner":
            return 421, "not the owner"
        if path == "/read":
            return 200, str(state["count"])
        if path == "/move":
            state.update(role="frozen", epoch=state["epoch"] + 1)
        elif body["id"] not in state["ids"]:
            state["count"] += body["value"]
            state["ids"].append(body["id"])
        save()
    if path == "/move":
        hand_over()
    else:
        time.sleep(ANSWER_SECONDS)
    return 200, "OK"


def answer(_method: str, path: str, body: str) -> tuple[int, str]:
    return serve(path.split("?")[0], json.loads(body or "{}"))


if state["role"] == "frozen":
    threading.Thread(target=hand_over, daemon=True).start()
listen(("127.0.0.1", port), answer, "POST").serve_forever()
