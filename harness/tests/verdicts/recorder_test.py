"""Writes, changes and judges run directories, so that a verdict needs no cluster and no clock."""
import copy
import gzip
import json
import tarfile
import tempfile
from pathlib import Path

from scripted_test import ROOT, run

SECOND = 10**9
NODES = ["n1", "n2", "n3"]


class Run:
    """Each method returns the run. New events go to the end, or to where `go_to` has gone, and
    push the later ones back in time."""

    def __init__(self, workload="register", target="toy", **options):
        options = {"target": target, "workload": workload, "nodes": 3, "nemesis": [],
                   "consistency": "linearizable", "recovery_time": 10 * SECOND, **options}
        self.test = {"options": options, "nodes": NODES, "origin": 1, "recovery": {"waited": 0}}
        self.events, self.later, self.files = [], [], {}
        self.time = self.inserted = self.number = 0
        self.mark("phase", phase="main")

    def copy(self):
        other = copy.copy(self)
        other.test, other.files = copy.deepcopy(self.test), dict(self.files)
        other.events, other.later = [dict(event) for event in self.all_events()], []
        other.time = other.events[-1]["time"]
        return other

    def all_events(self):
        return self.events + [one | {"time": one["time"] + self.inserted} for one in self.later]

    def place_of(self, phase):
        return next((i for i, one in enumerate(self.all_events())
                     if one["f"] == "phase" and one["value"]["phase"] == phase), None)

    def go_to(self, place):
        events = self.all_events()
        self.events, self.later, self.inserted = events[:place], events[place:], 0
        self.time = self.events[-1]["time"]
        return self

    def wait(self, seconds):
        self.time += int(seconds * SECOND)
        self.inserted += int(seconds * SECOND)
        return self

    def event(self, **fields):
        self.wait(0.001)
        self.events.append({"time": self.time, **fields})
        return self

    def mark(self, f, value=None, /, **more):
        return self.event(process="nemesis", type="info", f=f, value=(value or {}) | more)

    def start(self, fault, nodes, proof=None, **value):
        self.event(process="nemesis", type="invoke", f=f"start-{fault}", value=value)
        proof = {"effective": True} | (proof or {})
        return self.mark(f"start-{fault}", value, nodes=nodes, evidence=proof)

    def stop(self, fault, proof=None, **value):
        self.event(process="nemesis", type="invoke", f=f"stop-{fault}", value=None)
        return self.mark(f"stop-{fault}", value, evidence={"healed": True} | (proof or {}))

    def fault(self, fault, nodes, proof=None, **value):
        return self.start(fault, nodes, proof, **value).fails(0.3, nodes).stop(fault)

    def isolate(self, node):
        return self.start("partition", [node], groups=[[node], sorted(set(NODES) - {node})])

    def op(self, node, f, key, value, answer=..., outcome="ok", takes=0, **more):
        self.number += 1
        both = {"process": 10**6 + self.number, "node": node, "f": f, "key": key}
        self.event(type="invoke", value=value, **both).wait(takes)
        return self.event(type=outcome, value=value if answer is ... else answer, **both, **more)

    def write(self, node, key, value):
        return self.op(node, "write", key, value)

    def read(self, node, key, answer, **more):
        return self.op(node, "read", key, None, answer, **more)

    def works(self, nodes=NODES, turns=6):
        for turn in range(turns):
            node, self.value = nodes[turn % len(nodes)], self.number + 1
            self.write(node, "k", self.value).read(node, "k", self.value)
        return self

    def fails(self, seconds, nodes=NODES, error="timeout", f="read", key="k"):
        for _ in range(8):
            for node in nodes:
                self.op(node, f, key, -self.number if f == "write" else None, outcome="fail",
                        error=error)
            self.wait(seconds / 8)
        return self

    def stale_read(self, node, **more):
        key = f"stale{self.number}"
        return self.write(node, key, 1).write(node, key, 2).read(node, key, 1, **more)

    def crash(self, node, cause="crash"):
        return self.mark("server-exit", node=node, cause=cause, code=1, file="server.log")

    def end(self, nodes=NODES):
        for phase in "heal", "recovery", "final":
            self.mark("phase", phase=phase)
        for node in nodes:
            self.read(node, "k", self.value)
        return self

    def record(self, **keys):
        self.test |= keys
        return self

    def file(self, name, *lines):
        self.files[name] = "".join(f"{one if isinstance(one, str) else json.dumps(one)}\n"
                                   for one in lines)
        return self

    def unmodelled_call(self, node, time=0):
        use = {"call": "a call", "effect": "an effect", "excuses": True,
               "time": self.test.get("origin", 0) + time}
        return self.file(f"nodes/{node}/unmodelled.jsonl", use)

    def all_files(self):
        events = (json.dumps(one | {"index": i}) + "\n" for i, one in enumerate(self.all_events()))
        return self.files | {"test.json": json.dumps(self.test), "history.jsonl": "".join(events)}

    @staticmethod
    def of_files(files):
        stored = Run()
        stored.test = json.loads(files.pop("test.json"))
        stored.events = [json.loads(line) for line in files.pop("history.jsonl").splitlines()]
        stored.files, stored.time = files, stored.events[-1]["time"]
        return stored


def released_runs():
    """The real runs that earlier releases have recorded, by name."""
    texts = {}
    for path in sorted((ROOT / "harness/tests/released").glob("*.tgz")):
        with tarfile.open(path) as archive:
            for member in filter(tarfile.TarInfo.isfile, archive):
                data = archive.extractfile(member).read()
                data = gzip.decompress(data) if member.name.endswith(".gz") else data
                texts[member.name.removesuffix(".gz")] = data.decode(errors="replace")
    folders = [str(Path(name).parent) for name in texts if name.endswith("/history.jsonl")]
    return {folder: Run.of_files({name[len(folder) + 1:]: text for name, text in texts.items()
                                  if name.startswith(folder + "/") and "results" not in name})
            for folder in folders  # A run of the target `directory` has neither nodes nor times.
            if f"{folder}/test.json" in texts and f"{folder}/states.json" not in texts}


def judge(cleave, runs):
    """Takes runs by any key, and returns their results.json by the same keys."""
    with tempfile.TemporaryDirectory() as top:
        folders = {key: Path(top) / str(i) for i, key in enumerate(runs)}
        for key, one in runs.items():
            for name, text in one.all_files().items():
                (folders[key] / name).parent.mkdir(parents=True, exist_ok=True)
                (folders[key] / name).write_text(text)
        said = run(cleave, "check", *folders.values()).stderr
        for key, folder in folders.items():
            assert (folder / "results.json").exists(), (key, [
                line for line in said.splitlines() if f"{folder}" in line])
        return {key: json.loads((folder / "results.json").read_text())
                for key, folder in folders.items()}
