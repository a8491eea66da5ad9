#!/usr/bin/env python3
"""Runs the long trials of the workload sql. The exit code is 1 if a goal is missed.

silence: so many transactions commit at SERIALIZABLE, every other run under kills, and all is valid.
bugs:    `cleave explore` searches for so many minutes, and this prints when each kind of finding
         first showed.

Words after -- go to Cleave, such as --release 18.2. The runs stay in the store.
"""
import argparse
import json
import subprocess
import sys
import time
from pathlib import Path
from typing import Any


def run(options: argparse.Namespace, verb: str, words: list[str]) -> int:
    command = [options.cleave, verb, options.target, "--workload", "sql", "--quiet",
               "--store", options.store, *words, *options.words]
    done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True,
                          check=False)
    if done.returncode > 2:
        sys.exit(done.stderr)
    return done.returncode


def checker_of(results: Path) -> Any:
    checkers = json.loads(results.read_text())["checkers"]
    return next((one for one in checkers if one["checker"] == "sql"), {})


def silence(options: argparse.Namespace) -> bool:
    total, silent, seed = 0, True, options.seed
    end = time.monotonic() + 60 * options.minutes
    while total < options.transactions and time.monotonic() < end:
        code = run(options, "test", [
            "--seed", str(seed), "--nemesis", "kill" if seed % 2 else "none",
            "--nemesis-interval", "15s", "--rate", "5000", "--time-limit", "2m"])
        checker = checker_of(Path(options.store, "latest/results.json"))
        total += (checker.get("data") or {}).get("committed", 0)
        print(f"seed {seed}: exit {code}, {total} in all; {checker.get('reason')}", flush=True)
        silent = silent and code != 1
        seed += 1
    return silent and total >= options.transactions


def bugs(options: argparse.Namespace) -> bool:
    output, start = Path(options.store, f"search-{options.seed}"), time.time()
    run(options, "explore", ["--nemesis", "none", "--budget", f"{options.minutes}m",
                             "--seed", str(options.seed), "--output", str(output)])
    seen = set()
    for results in sorted(output.rglob("results.json"), key=lambda path: path.stat().st_mtime):
        for anomaly in checker_of(results).get("anomalies", []):
            level = anomaly["detail"].get("script", {}).get("isolation")
            if (level, anomaly["kind"]) not in seen:
                seconds = results.stat().st_mtime - start
                print(f"{seconds:4.0f} s  {level}: {anomaly['kind']}  {results.parent}")
            seen.add((level, anomaly["kind"]))
    return bool(seen)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("cleave", help="the program")
    parser.add_argument("trial", choices=["silence", "bugs"])
    parser.add_argument("target", choices=["postgres", "mariadb", "mysql"])
    parser.add_argument("--transactions", type=int, default=1_000_000)
    parser.add_argument("--minutes", type=int, default=10, help="at most")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--store", default="store")
    end = [*sys.argv, "--"].index("--")
    options = parser.parse_args(sys.argv[1:end])
    options.words = sys.argv[end + 1:]
    return int(not (silence if options.trial == "silence" else bugs)(options))


if __name__ == "__main__":
    sys.exit(main())
