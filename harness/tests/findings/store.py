"""store.py serve|client|dump BUGS DATA: a replicated store in files, with planted bugs.

A client writes to the files of every node. The server only waits for its moment to crash.
"""
import json
import os
import sys
import time
from pathlib import Path

role, bugs, data = sys.argv[1], sys.argv[2].split("+"), Path(sys.argv[3])
node = data.parent.name
BANNER = "\n!!!!!!!!!!!!!!!!\nSTORE PANIC\n!!!!!!!!!!!!!!!!\n\n"
LAST_WORDS = {
    ("two", "n1"): "panic: no entry at 17",
    ("two", "n2"): "panic: term 4 is below term 9",
    ("banner", "n1"): BANNER + "The log begins at 376, but the snapshot ends at 348.",
    ("banner", "n2"): BANNER + "Cannot reopen the log: No space left on device",
    ("routine", "n1"): "[info] 0 already expired",
    ("routine", "n2"): "cannot open the journal",
    ("setting", "n1"): "[warn] unknown variable KV_VERIFY=assert\nfatal: the journal is corrupt",
    ("cleanup", "n1"): "panic: no backend\n\tpanic: runtime error: nil pointer dereference\n"
                       "[signal SIGSEGV: segmentation violation]\n\ngoroutine 1 [running]:",
    ("crash", "n2"): "panic: no entry at 17",
}


def folders() -> list[Path]:
    return sorted(data.parents[1].glob("n*/data"))


def elements(folder: Path) -> list[int]:
    file = folder / "set"
    return sorted(map(int, file.read_text().split())) if file.exists() else []


def serve() -> None:
    """Crashes once, after the first write. The bug `run` leaves that to the program `bug`."""
    crashed = data / "crashed"
    words = [LAST_WORDS[bug, node] for bug in bugs if (bug, node) in LAST_WORDS]
    while crashed.exists() or not (words or "run" in bugs) or len(elements(data)) < 3:
        time.sleep(0.05)
    crashed.touch()
    if "run" in bugs:
        os.execv(os.environ["BUG"], ["bug", "cut" if node != "n2" else "vote"])
    sys.exit(words[0])


def write(key: str, value: int) -> None:
    """Writes its own node first, so two writers on different nodes can cross."""
    for folder in sorted(folders(), key=lambda one: one != data):
        draft = folder / f"draft-{os.getpid()}"
        draft.write_text(str(value))
        draft.replace(folder / f"key-{key}")
        time.sleep(0.02 if folder == data else 0)


def client() -> None:
    """The seed decides which values are added, so the bugs count the adds instead."""
    adds = 0
    for line in sys.stdin:
        request = json.loads(line)
        f, value = request["f"], request.get("value")
        if "down" in bugs and len(elements(data)) >= 40:
            print(json.dumps({"id": request["id"], "type": "fail", "error": "down"}), flush=True)
            continue
        adds += f == "add"
        lost = ("lose" in bugs and adds == 6) or ("late" in bugs and adds == 37)
        for folder in folders() if f == "add" and not lost else []:
            with open(folder / "set", "a") as file:
                print(value, file=file)
        if f == "write":
            write(request["key"], value)
        if "noisy" in bugs and f == "add" and adds == 3:
            print('Traceback (most recent call last):\n  File "c.py", line 7, in add\n'
                  "    send()\nOSError: no route", file=sys.stderr, flush=True)
        answer = elements(folders()[0]) if f == "read" else None
        print(json.dumps({"id": request["id"], "type": "ok", "value": answer}), flush=True)


def dump() -> None:
    members = elements(data)[1:] if "diverge" in bugs and node == "n3" else elements(data)
    fields = {"members": members, "size": len(members), "sum": sum(members) + len(members)}
    print(json.dumps({"name": "set", "value": fields}))
    for file in sorted(data.glob("key-*")):
        print(json.dumps({"name": file.name[4:], "value": file.read_text()}))


{"serve": serve, "client": client, "dump": dump}[role]()
