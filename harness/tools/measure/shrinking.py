#!/usr/bin/env python3
"""Finds failures of different kinds, shrinks each, and runs the result again without its bug.

A case passes if few faults are left, they fail in 8 of 10 fresh runs, and the correct store is not
invalid under them. The case "demo" replays the failure of `cleave demo`.
"""
import argparse
import json
import re
import subprocess
import sys
import time
from pathlib import Path

SET = "--workload set --rate 200 --time-limit 25s"
QUICK = "--nemesis-interval 2s --nemesis"
CASES = {
    "stale-read": f"raft --rate 200 {QUICK} partition,kill,pause",
    "log-not-persisted": f"raft {SET} {QUICK} kill:all,partition,pause",
    "log-not-synced": f"raft {SET} {QUICK} power-loss:all,delay,pause",
    "write-skew": f"raft --workload append --time-limit 15s {QUICK} partition,kill,pause",
    "double-apply": f"raft --workload set --time-limit 30s {QUICK} kill:leader,pause:leader",
    "clock-lease": f"raft --rate 200 --op-timeout 300ms {QUICK} clock:backwards,partition:leader",
    "two-primaries": f"primary-backup {SET} {QUICK} partition:leader,kill",
    "no-decision-log": f"two-phase-commit --time-limit 30s {QUICK} kill",
    "own-value-first": f"paxos {SET} --schedule schedules/own-value-first.json",
    "vote-not-persisted": f"raft {SET} --schedule schedules/vote-not-persisted.json",
}


def run(*words: object) -> subprocess.CompletedProcess[str]:
    return subprocess.run([str(word) for word in words], stdout=subprocess.PIPE, text=True)


def shrink(cleave: str, folder: Path, bug: str, seed: int) -> tuple[bool, str]:
    test = [cleave, "test", *CASES[bug].split(), "--bug", bug, "--quiet", "--store", folder]
    if all(run(*test, "--seed", seed + i).returncode != 1 for i in range(6)):
        return False, "no failure to shrink"
    began = time.monotonic()
    shrunk = run(cleave, "shrink", folder / "latest", "--output", folder / "small")
    seconds = time.monotonic() - began
    if shrunk.returncode != 1:
        return False, shrunk.stdout
    result = json.loads((folder / "small/shrink.json").read_text())
    control = run(cleave, "replay", folder / "small/run", "--runs", 2,
                  "--output", folder / "control", "--", "--bug", "")
    few = result["after"]["faults"] <= (6 if "--schedule" in CASES[bug] else 3)
    return (few and result["fresh"]["failed"] >= 8 and control.returncode in (0, 2),
            f"{seconds:.0f} s, {result['runs']} runs, from {result['before']['words']}. "
            f"{result['summary']} Without the bug: exit {control.returncode}.")


def replay_demo(cleave: str, folder: Path, seed: int) -> tuple[bool, str]:
    run(cleave, "demo", "--quiet", "--store", folder, "--seed", seed)
    replayed = run(cleave, "replay", folder / "latest", "--output", folder / "replay")
    count = re.search(r"failed (\d+) of 10", replayed.stdout)
    return (int(count[1]) >= 8, count[0]) if count else (False, replayed.stdout)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("cleave", help="the program")
    parser.add_argument("output", type=Path, help="a new directory")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--only", nargs="+", choices=["demo", *CASES], default=["demo", *CASES])
    given = parser.parse_args()
    missed = False
    for case in given.only:
        folder = given.output / case
        passed, text = (replay_demo(given.cleave, folder, given.seed) if case == "demo"
                        else shrink(given.cleave, folder, case, given.seed))
        print("ok" if passed else "MISSED", f"{case}: {text}", flush=True)
        missed |= not passed
    return int(missed)


if __name__ == "__main__":
    sys.exit(main())
