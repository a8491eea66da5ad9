#!/usr/bin/env python3
"""Measures what a search gets for its CPU time: elections, restarts and snapshot transfers. That
time includes the servers. It needs perf.
"""
import argparse
import json
import os
import shlex
import statistics
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path

TRANSFER_LINES = {"etcd": b'"applied snapshot"', "hashicorp-raft": b"Installed remote snapshot"}
# Cleave polls for the leader, so only the logs have every election of a storm.
ELECTION_LINES = {"etcd": b"became leader at term", "hashicorp-raft": b"election won"}
LAST_VERDICT = 2  # Higher exit codes are errors.


def keep_logs(folder: Path) -> None:
    """A search deletes the logs of its valid runs, so they get a second name while they grow."""
    with suppress(OSError, ValueError):  # The run may have just begun or ended.
        for test in folder.glob("search/running/*/*/2*/test.json"):
            seed = json.loads(test.read_text())["options"]["seed"]
            for log in test.parent.glob("nodes/*/*.log"):
                with suppress(FileExistsError):
                    os.link(log, folder / f"{seed}-{log.parent.name}-{log.name}")


def start_counted(program: Path, words: list[str], folder: Path) -> subprocess.Popen[bytes]:
    """perf also counts the servers that are killed, for which no parent waits."""
    folder.mkdir(parents=True)
    return subprocess.Popen(
        ["perf", "stat", "-x", ",", "--event", "task-clock", "--output", "cpu", "--",
         program.absolute(), *words, "--quiet"],
        cwd=folder, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)


def cpu_seconds(folder: Path) -> float:
    line = next(line for line in (folder / "cpu").read_text().splitlines() if ",msec," in line)
    return float(line.split(",")[0]) / 1000


def side_by_side(programs: list[Path], tests: list[list[str]], folder: Path) -> str:
    """Both programs make each run at the same time, so that they meet the same noise. One of the
    two runs may end early or go on for long by chance, so the median says more than the sum."""
    pairs = []
    for number, words in enumerate(tests):
        folders = [folder / f"{number}-{side}" for side in range(len(programs))]
        children = [start_counted(program, words, own) for program, own in zip(programs, folders)]
        if max(child.wait() for child in children) > LAST_VERDICT:
            sys.exit("this run had no verdict: " + shlex.join(words))
        pairs.append([cpu_seconds(own) for own in folders])
    median = statistics.median(own / other for own, other in pairs)
    total = sum(own for own, _ in pairs) / sum(other for _, other in pairs)
    return (f"{len(tests)} runs took {median:.2f} times the other program's CPU time in the "
            f"median, and {total:.2f} times in the sum")


def measure(options: argparse.Namespace, folder: Path, seed: int) -> str:
    words = ["explore", options.target, "--budget", options.budget, "--seed", str(seed),
             "--no-shrink", "--output", "search"]
    with start_counted(options.cleave, words, folder) as search:
        while search.poll() is None:
            keep_logs(folder)
            time.sleep(1)
    lines = (folder / "search/runs.jsonl").read_text().splitlines()
    runs = {run["seed"]: run for run in map(json.loads, lines)}
    logs = [log.read_bytes() for run in runs for log in folder.glob(f"{run}-*.log")]
    elections = sum(log.count(ELECTION_LINES[options.target]) for log in logs)
    transfers = sum(log.count(TRANSFER_LINES[options.target]) for log in logs)
    restarts = sum(run.get("effort", {}).get("restarts", 0) for run in runs.values())
    cpu = cpu_seconds(folder)
    said = (f"seed {seed}: {len(runs)} runs and {transfers} snapshot transfers in {cpu:.0f} s of "
            f"CPU, with {elections / cpu:.2f} elections and {restarts / cpu:.2f} restarts in each")
    if not options.against:
        return said
    tests = [["test", options.target, *run["explored"]["words"], "--seed", str(number)]
             for number, run in sorted(runs.items())[:options.runs]]
    return said + "\n" + side_by_side([options.cleave, options.against], tests, folder / "again")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("cleave", type=Path, help="the program")
    parser.add_argument("target", choices=TRANSFER_LINES)
    parser.add_argument("--seeds", type=int, nargs="+", default=[1], help="of searches at once")
    parser.add_argument("--budget", default="3m", help="of each search")
    parser.add_argument("--against", type=Path,
                        help="another build, which repeats the search's runs beside the program")
    parser.add_argument("--runs", type=int, default=16, help="how many it repeats")
    parser.add_argument("--keep", type=Path, help="a new directory for the searches")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as temporary, ThreadPoolExecutor(len(options.seeds)) as pool:
        top = options.keep or Path(temporary)
        for line in pool.map(lambda seed: measure(options, top / str(seed), seed), options.seeds):
            print(line)


if __name__ == "__main__":
    main()
