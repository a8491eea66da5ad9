#!/usr/bin/env python3
"""Measures how many faults a minute `cleave explore` strikes, with an old and a new program.

Both get the same target, seed and budget, and start without a memory. Only faults that took effect
count, and no actions. Words after -- go to both searches. An old program shrinks what it finds, so
name a release without known bugs: -- --bin DIR.
"""
import argparse
import json
import re
import subprocess
import sys
import tempfile
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any


@dataclass
class Tally:
    seconds: float = 0
    faults: int = 0
    verdicts: Counter[str] = field(default_factory=Counter)
    phases: Counter[str] = field(default_factory=Counter)  # milliseconds

    def take(self, results: dict[str, Any]) -> None:
        self.verdicts[results["verdict"]] += 1
        self.phases.update(results.get("pace", {}).get("ms", {}))
        # Older programs have no "pace", so the faults of both are counted here.
        for checker in results["checkers"]:
            if checker["checker"] == "availability":
                self.faults += sum(fault.get("effective") is True and not fault.get("action")
                                   for fault in checker["data"]["faults"])

    def rate(self) -> float:
        return 60 * self.faults / self.seconds

    def words(self) -> str:
        verdicts = ", ".join(f"{count} {verdict}" for verdict, count in self.verdicts.items())
        text = (f"{self.rate():.1f} faults a minute ({self.faults} in {self.seconds:.0f} s; "
                f"runs: {verdicts})")
        shares = [f"{phase} {ms / 1000 / self.seconds:.0%}" for phase, ms in self.phases.items()]
        return text + ("\n  " + ", ".join(shares) if shares else "")


def search(options: argparse.Namespace, program: str, seed: int, tally: Tally) -> None:
    usage = subprocess.check_output([program, "explore", "--help"], text=True)
    words = options.words + (["--no-shrink"] if "--no-shrink" in usage else [])
    with tempfile.TemporaryDirectory() as temporary:
        began = time.monotonic()
        done = subprocess.run([program, "explore", options.target, "--budget", options.budget,
                               "--seed", str(seed), "--store", temporary, *words],
                              capture_output=True, text=True, check=False)
        if done.returncode > 2:
            sys.exit(done.stdout + done.stderr)
        if done.returncode == 1:
            print(f"{program} found something, which may have cost it time:\n{done.stdout}")
        else:
            print(program, *re.findall("Covered .*", done.stdout), flush=True)
        tally.seconds += time.monotonic() - began
        for file in Path(temporary).glob("suites/*/2*/runs/*/*/results.json"):
            tally.take(json.loads(file.read_text()))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("old")
    parser.add_argument("new")
    parser.add_argument("--target", default="etcd")
    parser.add_argument("--budget", default="5m", help="of each search")
    parser.add_argument("--seeds", type=int, nargs="+", default=[1])
    parser.add_argument("--together", action="store_true",
                        help="run both at once, so that a changing load slows both alike")
    own = sys.argv.index("--") if "--" in sys.argv else len(sys.argv)
    options = parser.parse_args(sys.argv[1:own])
    options.words = sys.argv[own + 1:]
    old, new = Tally(), Tally()
    with ThreadPoolExecutor(2 if options.together else 1) as pool:
        for seed in options.seeds:
            for job in [pool.submit(search, options, options.old, seed, old),
                        pool.submit(search, options, options.new, seed, new)]:
                job.result()
    print(f"old: {old.words()}\nnew: {new.words()}")
    if old.faults > 0:
        print(f"the new program strikes {new.rate() / old.rate():.1f} times as many")


if __name__ == "__main__":
    main()
