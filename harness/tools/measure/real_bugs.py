#!/usr/bin/env python3
"""Measures how soon `cleave explore` finds public bugs in real releases.

It installs each affected and fixed release, and gives all of them the same command. The search
knows nothing of the bugs. A signature recognises one afterwards, by regular expressions: "kind"
matches the whole kind of an anomaly, "text" is in its explanation, "options" in the words that the
search chose for the run, "log" in a server's log, and "no_log" in none.

Words after -- go to every search. The exit code is 1 if a bug is missed, or if a fixed release
shows it.
"""
import argparse
import json
import os
import random
import re
import signal
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any


@dataclass
class Bug:
    name: str
    link: str
    target: str
    affected: list[str]
    fixed: list[str]
    signature: dict[str, str]


@dataclass
class Search:
    """One release, and what its search has shown so far."""
    target: str
    release: str
    bugs: list[Bug]
    found: dict[str, tuple[float, Path]] = field(default_factory=dict)  # seconds, and the run
    others: dict[str, list[Path]] = field(default_factory=dict)  # by kind of anomaly
    runs: int = 0
    seconds: float = 0
    problem: str = ""

    def __str__(self) -> str:
        return f"{self.target} {self.release}"


def read_bugs(file: Path) -> list[Bug]:
    bugs = [Bug(**bug) for bug in json.loads(file.read_text())["bugs"]]
    for bug in bugs:
        if not bug.signature or set(bug.signature) - {"kind", "text", "options", "log", "no_log"}:
            raise ValueError(f"the signature of {bug.name} takes kind, text, options, log, no_log")
        for pattern in bug.signature.values():
            re.compile(pattern)
    return bugs


def draw(bugs: list[Bug], count: int, seed: str) -> list[Bug]:
    """Each bug keeps one affected release, so that all have the same budget."""
    return [replace(bug, affected=bug.affected[:1], fixed=[])
            for bug in random.Random(seed).sample(bugs, count)]


def shows(signature: dict[str, str], anomaly: dict[str, Any], options: str, run: Path) -> bool:
    def logged(pattern: str) -> bool:
        return any(re.search(pattern, log.read_text(errors="replace"))
                   for log in run.glob("nodes/*/*.log"))

    return bool(re.fullmatch(signature.get("kind", ".*"), anomaly["kind"])
                and re.search(signature.get("text", ""), anomaly["explanation"])
                and re.search(signature.get("options", ""), options)
                and ("log" not in signature or logged(signature["log"]))
                and not ("no_log" in signature and logged(signature["no_log"])))


def take_run(search: Search, record: dict[str, Any], night: Path) -> None:
    search.runs += 1
    if record["verdict"] != "invalid":
        return
    run = night / record["directory"]
    options = " ".join(record["explored"]["words"])
    anomalies = [anomaly for checker in json.loads((run / "results.json").read_text())["checkers"]
                 if checker["verdict"] == "invalid" for anomaly in checker["anomalies"]]
    shown = [bug for bug in search.bugs
             if any(shows(bug.signature, anomaly, options, run) for anomaly in anomalies)]
    for bug in shown:
        if bug.name not in search.found:
            search.found[bug.name] = (record["explored"]["spent"], run)
            print(f"{search}: {bug.name} after {search.found[bug.name][0]:.0f} s", flush=True)
    if not shown:
        for kind in {anomaly["kind"] for anomaly in record["anomalies"]}:
            search.others.setdefault(kind, []).append(run)


def take_new_runs(search: Search, night: Path, seen: set[int]) -> None:
    file = night / "runs.jsonl"
    # The last line may not be whole yet, and a run that was repeated has a second line.
    for line in file.read_text().split("\n")[:-1] if file.exists() else []:
        record = json.loads(line)
        if record["seed"] not in seen:
            seen.add(record["seed"])
            search.seconds = max(search.seconds, record["explored"]["spent"])
            take_run(search, record, night)


def explore(options: argparse.Namespace, search: Search) -> None:
    """A release has a store of its own, so that no search learns from another."""
    store = options.output / f"{search.target}-{search.release}"
    store.mkdir(parents=True, exist_ok=True)
    wanted = {bug.name for bug in search.bugs if search.release in bug.affected}
    seen: set[int] = set()
    with (store / "output.log").open("a") as log, subprocess.Popen(
            [options.cleave, "explore", search.target, "--release", search.release,
             "--budget", options.budget, "--jobs", options.jobs, "--seed", options.seed,
             "--no-shrink", "--quiet", "--store", str(store), "--output", str(store / "search"),
             *options.words],
            stdin=subprocess.DEVNULL, stdout=log, stderr=log) as child:
        try:
            while child.poll() is None:
                time.sleep(1)
                take_new_runs(search, store / "search", seen)
                if wanted and wanted <= set(search.found) and not options.whole_budget:
                    break
        finally:
            child.send_signal(signal.SIGINT)
    take_new_runs(search, store / "search", seen)
    if child.returncode > 2:
        search.problem = f"exit {child.returncode}: see {store / 'output.log'}"
    print(f"{search}: {search.runs} runs in {search.seconds:.0f} s {search.problem}", flush=True)


def install(cleave: str, search: Search) -> None:
    done = subprocess.run([cleave, "install", search.target, "--release", search.release],
                          stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        search.problem = "not installed"
        print(f"{search}: {done.stderr.strip()}", flush=True)


def outcome(bug: Bug, search: Search) -> str:
    if bug.name in search.found:
        return f"{search.release}: {search.found[bug.name][0]:.0f} s"
    return f"{search.release}: " + (search.problem or f"not in {search.seconds:.0f} s")


def report(bugs: list[Bug], searches: list[Search]) -> bool:
    """Prints the table, and returns whether all is as it should be."""
    print(f"\n{'bug':23}{'affected':46}fixed")
    tried = found = wrong = 0
    for bug in bugs:
        own = [search for search in searches if search.target == bug.target]
        affected = [search for search in own if search.release in bug.affected]
        fixed = [search for search in own if search.release in bug.fixed]
        tried += bool(affected)
        found += any(bug.name in search.found for search in affected)
        wrong += any(bug.name in search.found for search in fixed)
        cells = [", ".join(outcome(bug, search) for search in some) for some in (affected, fixed)]
        if any(cells):
            print(f"{bug.name:23}{cells[0]:46}{cells[1]}")
    print(f"\nfound {found} of {tried}; a fixed release showed {wrong}")
    for search in searches:
        for name, (_, run) in search.found.items():
            print(f"{search}: {name}: {run}")
        for kind, runs in sorted(search.others.items()):
            print(f"{search}: also {kind} in {len(runs)} of {search.runs} runs: {runs[0]}")
    return found == tried and wrong == 0 and not any(search.problem for search in searches)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("cleave", help="the program")
    parser.add_argument("--bugs", type=Path, default=Path(__file__).with_suffix(".json"))
    parser.add_argument("--only", default="", help="a regular expression for 'TARGET RELEASE'")
    parser.add_argument("--seed", default="1")
    parser.add_argument("--count", type=int,
                        help="draw this many bugs by the seed, and try no fixed release")
    parser.add_argument("--budget", default="30m", help="for each release (30m)")
    parser.add_argument("--jobs", default="3", help="of each search (3, which fill two cores)")
    parser.add_argument("--at-once", type=int, default=1, help="releases (1)")
    parser.add_argument("--whole-budget", action="store_true",
                        help="go on when a release has shown all of its bugs")
    parser.add_argument("--output", type=Path, help="for the searches, which it resumes")
    end = [*sys.argv, "--"].index("--")
    options = parser.parse_args(sys.argv[1:end])
    options.words = sys.argv[end + 1:]
    try:
        bugs = read_bugs(options.bugs)
        if options.count is not None:
            bugs = draw(bugs, options.count, options.seed)
    except (OSError, ValueError, TypeError, KeyError, re.error) as error:
        parser.error(f"{options.bugs}: {error}")
    releases = dict.fromkeys([(bug.target, one) for bug in bugs for one in bug.affected]
                             + [(bug.target, one) for bug in bugs for one in bug.fixed])
    searches = [Search(target, release, [bug for bug in bugs if bug.target == target])
                for target, release in releases if re.search(options.only, f"{target} {release}")]
    if not searches:
        parser.error("--only matches none of: " + ", ".join(map(" ".join, releases)))
    options.output = options.output or Path(tempfile.mkdtemp(prefix="real-bugs-"))
    for search in searches:
        install(options.cleave, search)
    pool = ThreadPoolExecutor(options.at_once)
    try:
        list(pool.map(lambda one: explore(options, one),
                      [search for search in searches if not search.problem]))
    except KeyboardInterrupt:  # the terminal has told the searches, too
        pool.shutdown(cancel_futures=True)
    good = report(bugs, searches)
    print(f"seed {options.seed}, {options.jobs} jobs, {os.cpu_count()} cores, "
          f"load {os.getloadavg()[2]:.1f} in the last 15 minutes")
    return int(not good)


if __name__ == "__main__":
    sys.exit(main())
