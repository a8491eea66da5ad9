#!/usr/bin/env python3
"""Finds failures of different kinds, shrinks each, and runs the result again without its bug.

A case passes if few faults are left, they fail in 8 of 10 fresh runs, and the correct store is not
invalid under them. The case "demo" replays the failure of `cleave demo`. With --storms, it shows
instead how much sooner the findings of storms fail once they are shrunk.
"""
import argparse
import json
import re
import statistics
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
STORMS = {
    "vote-not-persisted": "raft --nemesis storm:leaders",
    "commit-old-term": "raft --nemesis storm:leaders",
    "own-value-first": "paxos --nemesis storm:leaders",
    "accept-below-promise": "paxos --nemesis storm:leaders",
    "promise-not-persisted": "paxos --nemesis storm:leaders",
    "ack-before-commit": "raft --nemesis storm:leaders",
    "stale-read": "raft --nemesis storm:leaders",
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


def shrink_storms(cleave: str, output: Path, seed: int) -> None:
    """Leaves out a bug that two storms do not find."""
    times = []
    for bug, words in STORMS.items():
        folder = output / bug
        test = [cleave, "test", *words.split(), "--bug", bug, "--nodes", 3, "--rate", 100,
                "--time-limit", "30s", "--quiet", "--store", folder]
        if all(run(*test, "--seed", seed + i).returncode != 1 for i in range(2)):
            print(f"{bug}: no failure to shrink", flush=True)
            continue
        run(cleave, "shrink", folder / "latest", "--output", folder / "small", "--budget", "90s")
        result = json.loads((folder / "small/shrink.json").read_text())
        print(f"{bug}: {result['summary']}", flush=True)
        # A failure that does not come back counts with the length of its run, on both sides.
        before = result["before"].get("seconds-to-fail", result["before"]["seconds"])
        times.append((before, (result.get("after") or {}).get("seconds-to-fail") or before))
    medians = [statistics.median(column) for column in zip(*times)]
    print(f"{len(times)} findings; median seconds to fail, before and after: {medians}")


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
    parser.add_argument("--storms", action="store_true")
    given = parser.parse_args()
    if given.storms:
        shrink_storms(given.cleave, given.output, given.seed)
        return 0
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
