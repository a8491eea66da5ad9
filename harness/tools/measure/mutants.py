#!/usr/bin/env python3
"""Measures how many mutants of Debian's HashiCorp Raft, PySyncObj and etcd a search finds.

A mutant changes one line of the code for consensus, the log on disk, snapshots and applying: it
negates a condition, makes it false, or drops a call that stores something. The seed draws the
mutants from all such changes. etcd needs the package golang-etcd-server-dev.

The libraries have bugs of their own. So an anomaly counts only if it looks like no known bug, the
mutant took effect in its run, and the unchanged library does not show it with the same options.
--unchanged adds one whole search of each library itself, and reports its alarms and its time.
"""
import argparse
import json
import random
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from enum import Enum
from pathlib import Path
from typing import Any, Iterator

from mutant_builds import (LIBRARIES, TARGETS, TOOK_EFFECT, Library, Mutant, build_all_mutants,
                           make_store, mutants_of)

Record = dict[str, Any]  # a line of runs.jsonl
SLOW_START = ["sh", "-c", 'sleep 20 && exec "$@"', "-"]


class Outcome(Enum):
    FOUND = "found"
    SURVIVED = "survived"
    OBVIOUS = "obvious"  # Anybody would notice a mutant that fails without any fault.
    BROKEN = "no search"
    QUIET = "no alarm"  # These two are for the unchanged library.
    ALARM = "alarm"


@dataclass
class Trial:
    options: argparse.Namespace
    library: Library
    mutant: Mutant | None

    def __post_init__(self) -> None:
        name = self.mutant.site.name(self.mutant.change) if self.mutant else "unchanged"
        prefix = name.replace("/", "-").replace(":", "-") + "-"
        self.folder = Path(tempfile.mkdtemp(prefix=prefix, dir=self.options.keep))
        self.folder.chmod(0o755)
        build = self.options.keep / "build"
        self.store = make_store(self.library, self.mutant, build, self.folder / "mutant")
        self.unchanged = make_store(self.library, None, build, self.folder / "unchanged")
        if self.options.bare:
            self.store[0] = self.unchanged[0] = str(target_file(self.library, self.options))

    def start(self, *arguments: str) -> subprocess.Popen[bytes]:
        with open(self.folder / "output.log", "a") as output:
            return subprocess.Popen([self.options.cleave, *arguments, "--quiet"], cwd=self.folder,
                                    stdin=subprocess.DEVNULL, stdout=output, stderr=output)

    def works(self, store: list[str]) -> bool:
        if self.options.slow:  # The quick store tells as much.
            store = [str(bare_file(self.library)), *store[1:]]
        return self.start("test", *store, "--nodes", "3", "--nemesis", "none", "--ops", "60",
                          "--time-limit", "9s", "--recovery-time", "5s",
                          "--seed", str(self.options.seed)).wait() == 0

    def explained(self, record: Record) -> set[str]:
        """The anomalies of a run that the mutant explains."""
        names = {one["name"] for one in record["anomalies"] if "bug" not in one}
        if record["status"] != "failed" or not names:
            return set()
        logs = (self.folder / "search" / record["directory"]).glob("nodes/*/*.log")
        if self.library.program and not any(TOOK_EFFECT.encode() in log.read_bytes()
                                            for log in logs):
            return set()
        store = self.folder / f"control-{record['seed']}"
        code = self.start("test", *self.unchanged, *record["explored"]["words"],
                          "--seed", str(record["seed"]), "--store", str(store)).wait()
        if code not in (0, 1, 2):
            return set()
        checkers = json.loads((store / "latest/results.json").read_text())["checkers"]
        return names - {one["name"] for checker in checkers if checker["verdict"] == "invalid"
                        for one in checker["anomalies"]}

    def records(self, search: subprocess.Popen[bytes]) -> Iterator[Record]:
        """Each run of the search, as soon as it has ended."""
        file = self.folder / "search/runs.jsonl"
        seen: set[tuple[int, str]] = set()
        ended = False
        while not ended:
            time.sleep(0.5)
            ended = search.poll() is not None
            # The last line may not be whole yet, and a run that was repeated has a second line.
            for line in file.read_text().split("\n")[:-1] if file.exists() else []:
                record = json.loads(line)
                if (record["seed"], record["status"]) not in seen:
                    seen.add((record["seed"], record["status"]))
                    yield record

    def start_search(self) -> subprocess.Popen[bytes]:
        jobs = ("--jobs", self.options.jobs) if self.options.jobs else ()
        return self.start("explore", *self.store, *self.library.avoid, *accepted(self.library),
                          "--no-shrink", "--budget", self.options.budget, "--output", "search",
                          "--seed", str(self.options.seed), *jobs)

    def search_to_the_end(self) -> tuple[Outcome, str]:
        began = time.monotonic()
        with self.start_search() as search:
            records = {record["seed"]: record for record in self.records(search)}.values()
        if search.returncode not in (0, 1, 2) or not records:
            return Outcome.BROKEN, f"exit {search.returncode}"
        times: Counter[str] = Counter()
        for record in records:
            times.update((record["explored"].get("pace") or {}).get("ms", {}))
        share = times["faults"] / 1000 / sum(record["seconds"] for record in records)
        return (Outcome.ALARM if search.returncode == 1 else Outcome.QUIET,
                f"exit {search.returncode}; {len(records)} runs in "
                f"{time.monotonic() - began:.0f} s; faults got {share:.0%} of their time")

    def search(self) -> tuple[Outcome, str]:
        runs = 0
        with self.start_search() as search:
            try:
                for record in self.records(search):
                    runs += 1
                    if names := self.explained(record):
                        return Outcome.FOUND, (f"{' '.join(sorted(names))} in run {runs}, after "
                                               f"{record['explored']['spent']:.0f} s")
            finally:
                search.send_signal(signal.SIGINT)
        if search.returncode not in (0, 1, 2):
            return Outcome.BROKEN, f"exit {search.returncode}"
        return Outcome.SURVIVED, f"{runs} runs"

    def run(self) -> Outcome:
        if not self.mutant:
            outcome, details = self.search_to_the_end()
        elif self.works(self.store):
            outcome, details = self.search()
        elif self.works(self.unchanged):
            outcome, details = Outcome.OBVIOUS, "without faults"
        else:
            outcome, details = Outcome.BROKEN, "the unchanged library fails too"
        # The failed runs of one search of etcd hold gigabytes.
        for name in self.folder.glob("**/data-folder.txt"):
            shutil.rmtree(name.read_text().rstrip("\n"), ignore_errors=True)
        print(f"{outcome.value:10}{self.library.target} {self.mutant or 'unchanged'} ({details})",
              flush=True)
        return outcome


def bare_file(library: Library) -> Path:
    return TARGETS / library.target / "bare.json"


def target_file(library: Library, options: argparse.Namespace) -> Path:
    if not options.slow:
        return bare_file(library)
    lines = bare_file(library).read_text().split("\n")
    target = json.loads("".join(line for line in lines if not line.startswith("//")))
    start = target["start"]
    start[start.index("-election-timeout") + 1] = "5s"
    file: Path = options.keep / "slow.json"
    file.write_text(json.dumps(target | {"start": SLOW_START + start}))
    return file


def accepted(library: Library) -> list[str]:
    """The options with which a user would accept the library's own bugs."""
    file = TARGETS / library.target / "known-bugs.json"
    bugs = json.loads(file.read_text())["bugs"] if file.exists() else []
    return [word for bug in bugs for word in ("--known", "id:" + bug["id"])]


def draw(library: Library, options: argparse.Namespace) -> dict[int, Mutant]:
    mutants = mutants_of(library)
    random.Random(options.seed).shuffle(mutants)
    numbers = options.only or range(1, options.count + 1)
    return {number: mutant for number, mutant in enumerate(mutants, 1) if number in numbers}


def measure(libraries: list[Library], options: argparse.Namespace) -> None:
    for library in libraries:
        build_all_mutants(library, options.keep / "build")
    trials = [Trial(options, library, mutant)
              for library in libraries for mutant in draw(library, options).values()]
    controls = [Trial(options, library, None) for library in libraries if options.unchanged]
    with ThreadPoolExecutor(options.at_once) as pool:
        counts = Counter(pool.map(Trial.run, controls + trials))
    found, obvious = counts[Outcome.FOUND], counts[Outcome.OBVIOUS]
    print(f"found {found} of {len(trials) - obvious} mutants that work without faults; "
          f"{obvious} others do not")
    if counts[Outcome.BROKEN]:
        sys.exit("A search could not run. Give --keep, and read its output.log.")


def absolute(path: str) -> Path:
    return Path(path).absolute()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("cleave", type=absolute, help="the program")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--count", type=int, default=12, help="mutants of each library")
    parser.add_argument("--only", type=int, nargs="+", help="these numbers of --list instead")
    parser.add_argument("--libraries", nargs="+", choices=LIBRARIES,
                        default=["hashicorp-raft", "pysyncobj"])
    parser.add_argument("--bare", action="store_true",
                        help="use the target file that has only a write and a read")
    parser.add_argument("--slow", action="store_true",
                        help="like --bare, with an election timeout of 5 s and a start of 20 s")
    parser.add_argument("--unchanged", action="store_true", help="also search without a mutant")
    parser.add_argument("--budget", default="3m", help="of each search")
    parser.add_argument("--jobs", help="runs at once in each search")
    parser.add_argument("--at-once", type=int, default=1, help="searches")
    parser.add_argument("--keep", type=absolute, help="a directory for the builds and searches")
    parser.add_argument("--list", action="store_true", help="only print the mutants")
    options = parser.parse_args()
    options.bare |= options.slow
    libraries = [LIBRARIES[name] for name in options.libraries]
    for library in libraries:
        if not library.folder.is_dir():
            parser.error(f"the source of {library.target} is not in {library.folder}")
        if options.bare and not bare_file(library).exists():
            parser.error(f"{library.target} has no bare.json; give --libraries hashicorp-raft")
    if options.list:
        for library in libraries:
            for number, mutant in draw(library, options).items():
                print(f"{number:3} {library.target} {mutant}")
        return
    with tempfile.TemporaryDirectory() as temporary:
        options.keep = options.keep or Path(temporary)
        options.keep.mkdir(parents=True, exist_ok=True)
        measure(libraries, options)


if __name__ == "__main__":
    main()
