"""against_unsynced.py PROGRAM UNSYNCED [ROUNDS]: the speed of the target `directory`.

UNSYNCED is the program of the crate `unsynced`, which needs strace. Both tools get the same
programs and checks, tear writes at 512 bytes, and lay their states in memory. The figures are
medians of the CPU time of each tool with all of its children, apart from those for two cores.
"""
import json
import os
import resource
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path
from typing import NamedTuple

SOURCE = Path(__file__).resolve().parents[2] / "tests/directory/ledger.c"
MISTAKES = ["log-early", "replace-nofolder", "replace-nodata", "slots-trusts", "log-rewrites",
            "log-ignores", "log-retries"]


class Cost(NamedTuple):
    states: int
    cpu: float
    wall: float


def timed(words: list[str], cores: int, entries: int, code: int) -> tuple[str, float, float]:
    def used() -> float:
        usage = resource.getrusage(resource.RUSAGE_CHILDREN)
        return usage.ru_utime + usage.ru_stime

    chosen = ",".join(map(str, sorted(os.sched_getaffinity(0))[:cores]))
    variables = os.environ | {"ENTRIES": str(entries), "TMPDIR": "/dev/shm"}
    cpu, wall = used(), time.monotonic()
    done = subprocess.run(["taskset", "-c", chosen, *words], env=variables, text=True,
                          capture_output=True)
    if done.returncode != code:
        sys.exit(done.stdout + done.stderr)
    return done.stdout, used() - cpu, time.monotonic() - wall


def cleave(design: str, entries: int, *options: str, cores: int = 1, code: int = 0) -> Cost:
    line = f"./ledger {design} {{data}}"
    words = [PROGRAM, "test", "directory", "--run", line, "--check", line + " {lines}", *options]
    _, cpu, wall = timed(words, cores, entries, code)
    return Cost(json.loads(Path("store/latest/states.json").read_text())["states"], cpu, wall)


def unsynced(design: str, entries: int) -> Cost:
    ledger = str(Path("ledger").resolve())
    said, cpu, wall = timed([UNSYNCED, "run", "--block-size", "512", "--check",
                             f"{ledger} {design} {{dir}} {{marks}}", "--", "stdbuf", "-oL", ledger,
                             design, "{dir}"], 1, entries, 0)
    return Cost(int(said.split(" unique")[0].split()[-1]), cpu, wall)


def median(measure: Callable[[], Cost]) -> Cost:
    return sorted((measure() for _ in range(ROUNDS)), key=lambda c: c.cpu / c.states)[ROUNDS // 2]


def compare(design: str) -> None:
    only_crashes = ("--nemesis", "crash-point")
    ours = median(lambda: cleave(design, 60, *only_crashes))
    theirs = median(lambda: unsynced(design, 60))
    both = median(lambda: cleave(design, 60, *only_crashes, cores=2))
    print(f"{design}: {ours.states / ours.cpu:.0f} states a second of {ours.states}, unsynced "
          f"{theirs.states / theirs.cpu:.0f} of {theirs.states}; on two cores "
          f"{both.states / both.cpu:.0f} a second of CPU time, and "
          f"{ours.wall / both.wall:.2f} times as fast", flush=True)


def main() -> None:
    subprocess.run(["cc", "-O1", "-o", "ledger", SOURCE], check=True)
    for design in ("log", "replace"):
        compare(design)
    costs = [cleave(design, 8, code=1) for design in MISTAKES]
    print(f"the slowest mistake: {max(cost.cpu for cost in costs):.2f} s of CPU time, "
          f"{max(cost.wall for cost in costs):.2f} s in all", flush=True)
    Path("ballast").write_bytes(os.urandom(100_000_000))
    for entries in (8, 60):
        empty, large = (
            statistics.median(cleave("log", entries, "--setup", setup).cpu for _ in range(ROUNDS))
            for setup in (":", "cp ballast {data}"))
        print(f"{entries} entries: {empty:.2f} s, and {large:.2f} s beside 100 MB", flush=True)


if __name__ == "__main__":
    if len(sys.argv) not in (3, 4):
        sys.exit(__doc__)
    PROGRAM, UNSYNCED = (str(Path(word).resolve()) for word in sys.argv[1:3])
    ROUNDS = int(sys.argv[3]) if len(sys.argv) > 3 else 3
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        os.environ["XDG_STATE_HOME"] = folder
        main()
