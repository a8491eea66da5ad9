#!/usr/bin/env python3
"""Runs the workload sql at SERIALIZABLE, every other run under kills, until so many transactions
have run. The exit code is 1 if a run is invalid, or if the time ends first.

Words after -- go to Cleave, such as --release 18.6. Runs that are not valid stay in the store.
"""
import argparse
import json
import shutil
import subprocess
import sys
import time
from collections import Counter
from pathlib import Path


def run(options: argparse.Namespace, seed: int, tally: Counter[str]) -> None:
    done = subprocess.run(
        [options.cleave, "test", options.target, "--workload", "sql", "--seed", str(seed),
         "--nemesis", "kill" if seed % 2 else "none", "--nemesis-interval", "15s",
         "--rate", "5000", "--time-limit", "2m",
         "--store", options.store, *options.words],
        stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    if done.returncode > 2:
        sys.exit(done.stderr)
    directory = Path(options.store, "latest").resolve()
    results = json.loads((directory / "results.json").read_text())
    stats = next(one for one in results["checkers"] if one["checker"] == "stats")
    counts = stats["data"]["by-function"]["sql"]
    tally.update({results["verdict"]: 1, "transactions": counts["count"], "committed": counts["ok"],
                  "kills": results["pace"]["faults"]})
    if done.returncode == 0:
        shutil.rmtree(directory)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("cleave", help="the program")
    parser.add_argument("target", choices=["postgres", "mariadb", "mysql"])
    parser.add_argument("--transactions", type=int, default=1_000_000)
    parser.add_argument("--minutes", type=int, default=120, help="at most")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--store", default="store")
    end = [*sys.argv, "--"].index("--")
    options = parser.parse_args(sys.argv[1:end])
    options.words = sys.argv[end + 1:]
    tally: Counter[str] = Counter()
    seed, deadline = options.seed, time.monotonic() + 60 * options.minutes
    while tally["transactions"] < options.transactions and time.monotonic() < deadline:
        run(options, seed, tally)
        print(f"seed {seed}:", ", ".join(f"{n:,} {what}" for what, n in tally.items()), flush=True)
        seed += 1
    return int(tally["invalid"] > 0 or tally["transactions"] < options.transactions)


if __name__ == "__main__":
    sys.exit(main())
