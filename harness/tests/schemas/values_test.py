"""values_test.py CLEAVE: the JSON Schemas accept the same values as the program.

Each place of some correct files is deleted, or gets an odd value. A night tries all of these
changes, and a day a sample. No file is ever run: an option stops the program after it has read it.
"""
import json
import os
import random
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from jsonschema import Draft7Validator

SCHEMAS = Path(__file__).resolve().parents[3] / "targets/schemas"
ODD: list[Any] = [None, True, 0, -1, 1.5, "", [], [""], [3], {}]
STORE = {"name": "s", "offers": {"set": ["add", "read"]}, "client": ["true"]}
MOVE = {"name": "m", "source": "mariadb", "destination": "mariadb"}
NODE = {"exec": ["false"]}
ROW = {"name": "a", "args": "raft"}
CORRECT: list[tuple[str, Any]] = [
    ("description", STORE | {
        "summary": "s", "start": ["true"], "ready": "tcp://{ip}:1", "setup": ["true"],
        "up": ["true"], "probe_timeout": "1s", "promises": "linearizable", "survives": ["kill"],
        "variants": ["--nodes 3"], "nodes": 3, "peers": {"each": "{ip}", "separator": ","},
        "exits": [{"code": 1}, {"signal": "SIGABRT", "log": "x"}], "failures": ["x"], "log": "x",
        "stop": "SIGINT", "replace": True, "not_root": True, "conda": ["x"], "packages": ["x"],
        "hint": "x", "ports": {"port": 1}, "environment": {"A": "a", "B": {"from": "HOME"}},
        "settings": {"a": ["x"], "b": "x", "c": {"path": "x"}}}),
    ("description", STORE | {
        "start": ["true"], "ready": ["true"], "setup": ["true"], "after_start": ["true"],
        "from_setup": {"a": "secret"}, "start_timeout": "5m", "private_tmp": True,
        "logs_to_output": True,
        "join": ["true"], "leave": ["true"], "membership_timeout": "1s",
        "stop_before_leave": True, "exits": [{"code": 0, "member": False}],
        "ports": {"port": {"first": 1, "step": 2}},
        "files": {"b": ["x"], "c": {"template": ["x"], "in_data": "c"}}}),
    ("description", {"name": "s", "start": ["true"], "offers": ["sql"],
                     "client": {"url": "mysql://root@{ip}:4000/test", "definite": [9007]}}),
    ("description", STORE | {"roles": {"a": 1, "b": "rest"}, "promises": {"set": "linearizable"}}),
    ("description", MOVE | {"run": ["true"], "promises": "prefix", "recovery": False}),
    ("description", MOVE | {"application": ["true"], "client": ["true"], "ready": ["true"]}),
    ("schedule", {"nodes": 3, "names": {"old": "leader"}, "repeat": False, "faults": [
        {"at": 1, "f": "start-kill", "leader": "n1", "served-ms": 1},
        {"after": {"ok": 1, "f": "read", "node": "n1", "ms": 1}, "f": "stop-kill", "early": True},
        {"after": {"leader": "steady"}, "f": "start-kill"},
        {"after": {"leader": "replaced", "node": "n1", "within-ms": 1}, "f": "stop-kill"},
        {"after": {"log": "x"}, "f": "start-kill"}, {"after": {"ms": 1}, "f": "stop-kill"}]}),
    ("suite", {"version": 1, "name": "s", "seeds": 1, "timeout": "1m", "at_least": 0.5,
               "known": {"test": "a", "anomaly": "lost", "ticket": "t"}, "tests": [ROW]}),
    ("suite", {"tests": [ROW | {"expect": "lost", "never": ["crashed"], "seeds": [1],
                                "versions": {"affected": "<2", "of": "x", "note": "x"}}]}),
    ("cluster", {"version": 1, "sudo": False, "private": True, "directory": "/x", "agent": "/x",
                 "nodes": [NODE | {"address": "127.0.0.1"}]}),
    ("cluster", {"nodes": [NODE], "running": {"pid_file": "/x", "start": ["true"], "log": "/x"}}),
]
# These combine several places, and are always tried.
COMBINED: list[tuple[str, Any]] = [
    ("suite", {"tests": [ROW | {"args": ["raft", "--nodes", 3]}]}),
    ("suite", {"tests": [ROW | {"explore": "1m", "seeds": 2}]}),
    ("suite", {"tests": [ROW | {"expect": "valid", "never": "lost"}]}),
    ("description", STORE | {"packages": []}),
    ("description", STORE | {"name": "-s"}),
    ("description", STORE | {"ports": {"my-port": 1}}),
    ("description", STORE | {"serves": "a"}),
    ("description", STORE | {"log": "logs/x"}),
    ("description", STORE | {"ready": "tcp://localhost:1"}),
    ("description", STORE | {"exits": [{"code": 1, "signal": "SIGABRT"}]}),
    ("description", MOVE | {"run": ["true"], "load": ["true"]}),
    ("schedule", {"faults": [{"after": {"ok": 1, "log": "x"}, "f": "start-kill"}]}),
    ("schedule", {"faults": [{"after": {"within-ms": 1}, "f": "start-kill"}]}),
    ("schedule", {"faults": [{"after": {"leader": "new", "node": "n1"}, "f": "start-kill"}]}),
    ("schedule", {"names": {"n1": "leader"}, "faults": []}),
    ("cluster", {"nodes": [NODE], "running": {"unit": "x", "pid_file": "/x"}}),
    ("cluster", {"nodes": [NODE], "running": {"pid_file": "x"}}),
    ("cluster", {"nodes": [NODE], "running": {"pid_file": "/x", "start": [""]}}),
    ("cluster", {"nodes": [NODE], "running": {"pid_file": "/x", "disposable": [""]}}),
]
STOP = ["--workload", "no-such-workload"]
COMMANDS = {"description": ["test", "f.json", *STOP], "suite": ["suite", "--list", "f.json"],
            "schedule": ["test", "raft", "--schedule", "f.json", *STOP],
            "cluster": ["test", "raft", "--cluster", "f.json", *STOP]}


def changes(value: Any) -> Iterator[Any]:
    """Yields copies with one change somewhere inside."""
    if isinstance(value, dict):
        for key, member in value.items():
            yield {k: v for k, v in value.items() if k != key}
            yield from (value | {key: new} for new in [*ODD, *changes(member)])
    elif isinstance(value, list):
        for i, item in enumerate(value):
            yield from ([*value[:i], new, *value[i + 1:]] for new in changes(item))


def refusal(kind: str, content: Any) -> str:
    """What the program says against the file; "" if it reads it."""
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "f.json").write_text(json.dumps(content))
        said = subprocess.run([sys.argv[1], *COMMANDS[kind]], cwd=folder, text=True,
                              stdin=subprocess.DEVNULL, capture_output=True).stderr
    return said if "f.json: " in said else ""


def main() -> int:
    cases = [(kind, changed) for kind, content in CORRECT for changed in changes(content)]
    if os.environ.get("CLEAVE_NIGHTLY") != "1":
        cases = random.Random(1).sample(cases, 100)
    wrong = 0
    for kind, content in CORRECT + COMBINED + cases:
        schema = json.loads((SCHEMAS / f"{kind}.schema.json").read_text())
        said = refusal(kind, content)
        if Draft7Validator(schema).is_valid(content) == bool(said):
            print(json.dumps(content), said or "only the schema refuses it", sep="\n  ")
            wrong += 1
    return 1 if wrong else 0


sys.exit(main())
