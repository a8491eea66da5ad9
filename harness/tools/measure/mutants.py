#!/usr/bin/env python3
"""Measures how many mutants of Debian's HashiCorp Raft and PySyncObj a search finds.

A mutant changes one line of the code for elections, replication and snapshots: it negates a
condition, makes it false, or drops a call that stores something. The seed draws the mutants from
all such changes. Each library is first searched as it is, and its own findings do not count.
"""
import argparse
import json
import os
import random
import re
import shutil
import subprocess
import sys
import tempfile
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from typing import Iterator

TARGETS = Path(__file__).resolve().parents[3] / "targets"
FOUND, SURVIVED, OBVIOUS = "found", "survived", "obvious"


@dataclass(frozen=True)
class Library:
    target: str
    folder: Path
    functions: dict[str, str]  # of each file
    definition: str  # a pattern for the line that begins a function
    condition: str  # its groups are the text before the condition, the condition, and the rest
    negated: str
    false: str
    storing: str  # a pattern for a call
    nothing: str  # stands in for such a call
    boring: str  # a pattern for lines that only handle errors or options
    settings: tuple[str, ...] = ()
    avoid: tuple[str, ...] = ()  # options of the search, for the library's own bugs


HASHICORP = Library(
    "hashicorp-raft", Path("/usr/share/gocode/src/github.com/hashicorp/raft"),
    {"raft.go": "runCandidate checkLeaderLease dispatchLogs processLogs appendEntries requestVote "
                "installSnapshot electSelf persistVote setCurrentTerm",
     "replication.go": "replicateTo sendLatestSnapshot pipelineDecode setPreviousLog "
                       "updateLastAppended",
     "commitment.go": "match recalculate",
     "snapshot.go": "takeSnapshot compactLogs",
     "file_snapshot.go": "Close finalize writeMeta"},
    definition=r"func (?:\(.*?\) )?(\w+)", condition=r"(.*\bif (?:.*; )?)(.*)( \{)$",
    negated="!({})", false="false && ({})",
    storing=r"[\w.]+\.(Sync|persistVote|SetUint64|StoreLogs|DeleteRange)\(.*?\)(?=;|$)",
    nothing="func() error {{ if false {{ return {} }}; return nil }}()",
    boring=r"[eE]rr [!=]= |[pP]rotocolVersion|runtime\.GOOS",
    avoid=("--known", "id:hashicorp-raft-term-goes-back"))
PYSYNCOBJ = Library(
    "pysyncobj", Path("/usr/lib/python3/dist-packages/pysyncobj"),
    {"syncobj.py": "_onTick __applyLogEntries __onMessageReceived __onBecomeLeader "
                   "__sendAppendEntries"},
    definition=r"    def (\w+)", condition=r"(\s*(?:el)?if )(.*)(:)$",
    negated="not ({})", false="False and ({})",
    storing=r"self\.(__raftLog\.(add|clear)|__deleteEntries\w+)\(.*\)$", nothing="None",
    boring=r"__conf\.|[cC]lusterChange|transmission|[sS]erializ|Dump|message\['type'\] == '\w+':",
    # The library neither syncs its log nor stores its votes, and its snapshots lose writes.
    avoid=("--avoid", "kill,disk"),
    settings=("--set", "snapshot_every=100000000", "--set", "reconnect=0.5"))
LIBRARIES = {library.target: library for library in (HASHICORP, PYSYNCOBJ)}


@dataclass(frozen=True)
class Mutant:
    library: Library
    file: str = ""  # none: the library as it is
    line: int = 0
    text: str = ""

    def __str__(self) -> str:
        change = f"{self.file}:{self.line}: {self.text.strip()}" if self.file else "unchanged"
        return f"{self.library.target} {change}"


def changes_of(library: Library, line: str) -> Iterator[str]:
    if call := re.search(library.storing, line):
        yield line.replace(call[0], library.nothing.format(call[0]))
    elif (match := re.match(library.condition, line)) and not re.search(library.boring, line):
        for form in (library.negated, library.false):
            yield match[1] + form.format(match[2]) + match[3]


def mutants_of(library: Library) -> Iterator[Mutant]:
    for file, functions in library.functions.items():
        function = ""
        for number, line in enumerate((library.folder / file).read_text().split("\n"), 1):
            if definition := re.match(library.definition, line):
                function = definition[1]
            if function in functions.split() and not line.strip().startswith(("//", "#")):
                for text in changes_of(library, line):
                    yield Mutant(library, file, number, text)


def build(mutant: Mutant, folder: Path) -> list[str]:
    """Makes a store with this mutant, and returns the arguments that name it."""
    library = mutant.library
    for target in LIBRARIES:  # They share their client.
        shutil.copytree(TARGETS / target, folder / target)
    store = folder / library.target
    is_go = library is HASHICORP
    copy = folder / "src/github.com/hashicorp/raft" if is_go else store / "pysyncobj"
    shutil.copytree(library.folder, copy)
    if mutant.file:
        lines = (copy / mutant.file).read_text().split("\n")
        lines[mutant.line - 1] = mutant.text
        (copy / mutant.file).write_text("\n".join(lines))
    arguments = [str(store / f"{library.target}.json"), *library.settings]
    if is_go:
        subprocess.run(["sh", "build.sh"], cwd=store, check=True,
                       env=os.environ | {"GOPATH": str(folder), "CLEAVE_PROGRAMS": str(folder)})
        arguments += ["--bin", str(folder / "bin")]
    return arguments


def cleave(options: argparse.Namespace, folder: Path, *arguments: str) -> int:
    with open(folder / "output.log", "a") as output:
        return subprocess.run(
            [options.cleave, *arguments, "--seed", str(options.seed), "--quiet"], cwd=folder,
            stdin=subprocess.DEVNULL, stdout=output, stderr=output, check=False).returncode


def anomalies(folder: Path) -> set[str]:
    names: set[str] = set()
    for file in folder.glob("search/runs/*/*/results.json"):
        for checker in json.loads(file.read_text())["checkers"]:
            if checker["verdict"] == "invalid":
                names.update(anomaly["name"] for anomaly in checker["anomalies"])
    return names


def search(options: argparse.Namespace, mutant: Mutant, usual: set[str]) -> tuple[str, set[str]]:
    """Returns the outcome and the anomalies. `usual` are those of the unchanged library."""
    with tempfile.TemporaryDirectory() as temporary:
        folder = Path(tempfile.mkdtemp(prefix=f"{mutant.line}-", dir=options.keep or temporary))
        folder.chmod(0o755)
        store = build(mutant, folder)
        # Anybody would notice a mutant that fails without any fault, so it is not counted.
        works = cleave(options, folder, "test", *store, "--nodes", "3", "--nemesis", "none",
                       "--ops", "60", "--time-limit", "10s", "--recovery-time", "5s") == 0
        began = time.monotonic()
        outcome = OBVIOUS
        if works:
            code = cleave(options, folder, "explore", *store, *mutant.library.avoid, "--first",
                          "--budget", options.budget, "--output", "search")
            outcome = FOUND if code == 1 and anomalies(folder) - usual else SURVIVED
        names = anomalies(folder)
        print(f"{outcome:13}{time.monotonic() - began:4.0f} s  {mutant} ", *sorted(names),
              flush=True)
    return outcome, names


def absolute(path: str) -> Path:
    return Path(path).absolute()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("cleave", type=absolute, help="the program")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--count", type=int, default=12, help="mutants of each library")
    parser.add_argument("--libraries", nargs="+", choices=LIBRARIES, default=list(LIBRARIES))
    parser.add_argument("--budget", default="3m", help="of each search")
    parser.add_argument("--at-once", type=int, default=1, help="searches")
    parser.add_argument("--keep", type=absolute, help="a directory for the searches")
    parser.add_argument("--list", action="store_true", help="only print the mutants")
    options = parser.parse_args()
    controls = [Mutant(LIBRARIES[name]) for name in options.libraries]
    drawn = []
    for control in controls:
        mutants = list(mutants_of(control.library))
        random.Random(options.seed).shuffle(mutants)
        drawn += mutants[:options.count]
    if options.list:
        print(*drawn, sep="\n")
        return
    with ThreadPoolExecutor(options.at_once) as pool:
        unchanged = dict(zip(options.libraries,
                             pool.map(lambda control: search(options, control, set()), controls),
                             strict=True))
        if any(outcome == OBVIOUS for outcome, _ in unchanged.values()):
            sys.exit("A library fails without faults as it is, so a score would mean nothing.")
        results = pool.map(lambda one: search(options, one, unchanged[one.library.target][1]),
                           drawn)
        counts = Counter(outcome for outcome, _ in results)
    print(f"found {counts[FOUND]} of {counts[FOUND] + counts[SURVIVED]} mutants that work without "
          f"faults; {counts[OBVIOUS]} others do not")


if __name__ == "__main__":
    main()
