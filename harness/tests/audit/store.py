"""store.py client|dump|serve MODE DATA: a store of sets in files, with one defect for each mode.

A client appends each element to the file `set` of every node. The server only sleeps, after it has
done to its file what the mode does at a restart.
"""
import json
import os
import sys
import time
from pathlib import Path

role, mode = sys.argv[1:3]
data = Path(sys.argv[3])
node = data.parent.name


def elements(folder: Path) -> list[int]:
    file = folder / "set"
    return sorted(map(int, file.read_text().split())) if file.exists() else []


def count(name: str) -> int:
    """How often this was called before, on this node."""
    with open(data / name, "a") as file:
        file.write("x")
        return file.tell() - 1


def serve() -> None:
    starts = count("starts")
    if mode == "memory" or (mode == "second-restart" and starts == 2):
        (data / "set").write_text("".join(f"{n}\n" for n in elements(data)[:starts // 2]))
    if mode == "no-restart" and starts > 0:
        sys.exit("the journal is unreadable")
    if mode == "never-ready" and starts > 0:
        os.execvp("sleep", ["sleep", "999"])
    os.execvp("flock", ["flock", "-F", str(data / "up"), "sleep", "999"])


def client() -> None:
    folders = sorted(data.parents[1].glob("n*/data"))
    for line in sys.stdin:
        request = json.loads(line)
        for folder in folders if request["f"] == "add" else []:
            with open(folder / "set", "a") as file:
                print(request["value"], file=file)
        value = elements(folders[0]) if request["f"] == "read" else None
        if mode == "electing" and max(value or [0]) > 30 and count("late-reads") < 3:
            print(json.dumps({"id": request["id"], "type": "fail", "error": "no-leader"}),
                  flush=True)
            continue
        print(json.dumps({"id": request["id"], "type": "ok", "value": value}), flush=True)


def dump() -> None:
    asked, members = count("dumps"), elements(data)
    position = len(members)
    restarted = len((data / "starts").read_text()) > 1
    if mode == "empty":
        return
    if mode == "gone-after-restart" and restarted:
        sys.exit(69)
    if "heartbeat" in mode:
        print(json.dumps({"name": "heartbeat", "value": time.time()}))
    if node == "n3":
        if mode == "broken":
            sys.exit("no such table")
        if mode == "damaged":
            print("page 7 has a wrong checksum", file=sys.stderr)
            sys.exit(65)
        if mode == "expires":
            print(json.dumps({"name": "set", "transient": True}))
            return
        if mode == "late" and asked < 3:
            sys.exit(75)
        if mode == "half":
            print('{"name": "se', end="")
            return
        if "diverged" in mode and max(members) < 30:  # Cleave's last write, above 30, hides it
            members = members[1:]
        if mode == "ahead":
            position, members = position + 1, [*members, 999]
        if mode in ("lags", "stuck"):  # it applies one more entry for each dump, or none
            position -= max(0, 8 - asked) if mode == "lags" else 1
            members = members[:position]
    print(json.dumps({"position": position}))
    print(json.dumps({"name": "set", "value": {"members": members, "seen": time.time()}}))
    if mode == "diverged-twice":
        print(json.dumps({"name": "other", "value": node == "n2"}))
    if node != "n2":
        print(json.dumps({"name": "lease", "transient": True, "value": node}))


{"serve": serve, "client": client, "dump": dump}[role]()
