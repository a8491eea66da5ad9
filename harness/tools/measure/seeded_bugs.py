#!/usr/bin/env python3
"""Measures how many seeded bugs one command finds, and how soon.

Words after -- go to that command. The exit code is 1 if a goal is missed.
"""
import argparse
import json
import re
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

# For each command: so many bugs within so many seconds.
GOALS = {"test": [(15, 60)], "explore": [(21, 60), (25, 240)]}


def seeded_bugs(cleave: str) -> list[tuple[str, str]]:
    bugs = []
    target = ""
    for line in subprocess.check_output([cleave, "list", "targets"], text=True).splitlines():
        target = line.split(" ")[0] or target
        if bug := re.match(r" +--bug ([\w-]+):", line):
            bugs.append((target, bug[1]))
    return bugs


def anomalies(store: Path) -> str:
    names = {anomaly["name"] for file in store.rglob("results.json")
             for checker in json.loads(file.read_text())["checkers"]
             for anomaly in checker["anomalies"]}
    return ", ".join(sorted(names))


def time_to_find(options: argparse.Namespace, target: str, bug: str) -> float:
    """Seconds; infinite if the bug was not found. A fresh store holds no memory of it."""
    limit = ["--time-limit"] if options.command == "test" else ["--first", "--budget"]
    with tempfile.TemporaryDirectory() as temporary:
        store = Path(options.keep or temporary) / bug
        began = time.monotonic()
        run = subprocess.run(
            [options.cleave, options.command, target, "--bug", bug, *limit, str(options.seconds),
             "--seed", options.seed, "--store", str(store), "--quiet", *options.words],
            stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
        seconds = time.monotonic() - began
        found = run.returncode == 1
        result = anomalies(store) if found else f"NOT FOUND, exit {run.returncode}"
    error = run.stderr if run.returncode > 2 else ""
    print(f"{target:17}{bug:23}{seconds:4.0f} s  {result} {error}", flush=True)
    # The verdict comes a moment after the time is up.
    return min(seconds, float(options.seconds)) if found else float("inf")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("cleave", help="the program")
    parser.add_argument("command", choices=GOALS)
    parser.add_argument("--seed", default="1")
    parser.add_argument("--seconds", type=int, help="for each bug (default: 60, for explore 240)")
    parser.add_argument("--at-once", type=int, default=3, help="bugs, each with one job")
    parser.add_argument("--only", default="", help="a regular expression for TARGET/BUG")
    parser.add_argument("--keep", help="a new directory for the runs")
    end = [*sys.argv, "--"].index("--")
    options = parser.parse_args(sys.argv[1:end])
    options.words = sys.argv[end + 1:]
    goals = GOALS[options.command]
    options.seconds = options.seconds or goals[-1][1]
    bugs = [bug for bug in seeded_bugs(options.cleave) if re.search(options.only, "/".join(bug))]
    with ThreadPoolExecutor(options.at_once) as pool:
        times = list(pool.map(lambda bug: time_to_find(options, *bug), bugs))
    missed = False
    for goal, seconds in goals:
        if seconds <= options.seconds:
            count = sum(needed <= seconds for needed in times)
            print(f"found {count} of {len(bugs)} within {seconds} s; the goal is {goal}")
            missed |= count < goal and not options.only
    return int(missed)


if __name__ == "__main__":
    sys.exit(main())
