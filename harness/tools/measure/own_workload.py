"""own_workload.py CLEAVE: how fast a workload in Python makes operations, and its model judges."""
import json
import runpy
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from random import Random
from typing import Any, Callable

CLEAVE = sys.argv[1]
HISTORIES = runpy.run_path(str(Path(__file__).parents[2] / "tests/own_workload/histories.py"))
OPERATIONS = 100_000
WORKLOAD = """
from cleave_workload import op
def ops(t):
    for _ in range(30): yield op("read")
def check(h): return []
"""
# It answers at once, so that no store is measured.
CLIENT = """
class Client:
    def read(self, key, value): return 1
"""


def judge(folder: Path, shape: str, keys: Callable[[int], Any]) -> None:
    file = folder / "history.jsonl"
    call, apply = HISTORIES["register_call"](10**9), HISTORIES["register_apply"]
    file.write_text(HISTORIES["history"](Random(1), call, apply, OPERATIONS, 10, keys))
    begin = time.monotonic()
    subprocess.run([CLEAVE, "check", "--model", "register_model.py", file], check=True,
                   stdout=subprocess.DEVNULL)
    print(f"model, {shape}: {time.monotonic() - begin:.1f} s")


def generate(folder: Path, shape: str, workload: str) -> None:
    (folder / "reads.py").write_text(workload)
    subprocess.run([CLEAVE, "test", "raft", "--nodes=1", "--nemesis=none", "--rate=0", "--workload",
                    folder / "reads.py", f"--ops={OPERATIONS}", "--store", folder], check=True,
                   stdout=subprocess.DEVNULL)
    events = map(json.loads, (folder / "latest/history.jsonl").read_text().splitlines())
    times = [event["time"] for event in events if event["type"] == "ok"]
    print(f"generator, {shape}: {len(times) / (times[-1] - times[0]) * 1e9:.0f} operations/s")


with tempfile.TemporaryDirectory() as temporary:
    generate(Path(temporary), "the target's client", WORKLOAD)
    generate(Path(temporary), "its own client", WORKLOAD + CLIENT)
    judge(Path(temporary), "clients spread over the keys", lambda n: Random(n).randrange(100))
    judge(Path(temporary), "all clients on one key at a time", lambda n: n * 100 // OPERATIONS)
