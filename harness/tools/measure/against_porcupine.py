#!/usr/bin/env python3
"""Times `cleave check` and Porcupine's own benchmarks, on its files and on a long history.

Porcupine's time leaves out its start and the reading of the files. Cleave's includes both.
"""
import argparse
import functools
import random
import re
import statistics
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path

from check_speed import PROCESSES, measure


def long_history(count: int) -> Iterator[str]:
    """Gets, puts and appends of unique strings on 1,000 keys, in the form of Porcupine's files."""
    chance = random.Random(1)
    state: dict[int, str] = {}
    pending: dict[int, str] = {}
    while count or pending:
        process = chance.randrange(PROCESSES)
        if process in pending:
            yield pending.pop(process)
        elif count:
            count -= 1
            f, key = chance.choice(("get", "put", "append")), chance.randrange(1000)
            value, old = f"x {process} {count} y", state.get(key, "")
            state[key] = {"get": old, "put": value, "append": old + value}[f]
            line = functools.partial(
                '{{:process {0}, :type :{3}, :f :{1}, :key "{2}", :value {4}}}\n'.format,
                process, f, key)
            yield line("invoke", "nil" if f == "get" else f'"{value}"')
            pending[process] = line("ok", f'"{old if f == "get" else value}"')


def compare(options: argparse.Namespace, folder: Path, files: str, benchmarks: str,
            exit_code: int) -> None:
    paths = [str(path) for path in (folder / "test_data").glob(files) if path.stat().st_size]
    theirs, ours = [], []
    for _ in range(options.runs):
        output = subprocess.check_output(
            [options.tests.absolute(), "-test.run=^$", "-test.benchtime=1x",
             f"-test.bench={benchmarks}"], cwd=folder, text=True)
        theirs.append(sum(map(int, re.findall(r"(\d+) ns/op", output))) / 1e9)
        figures = measure(options.cleave, paths, exit_code)
        if not figures.decided:
            raise SystemExit(f"Cleave gave no verdict on {files}.")
        ours.append(figures.seconds)
    porcupine, cleave = statistics.median(theirs), statistics.median(ours)
    print(f"{files}: speed {porcupine / cleave:.2f}x ({porcupine:.3f} s -> {cleave:.3f} s)",
          flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("cleave", help="the program")
    parser.add_argument("source", type=Path, help="the folder of Porcupine's module")
    parser.add_argument("tests", type=Path, help="its compiled tests")
    parser.add_argument("--operations", type=int, default=1_000_000)
    parser.add_argument("--runs", type=int, default=3, help="their median counts")
    options = parser.parse_args()
    compare(options, options.source, "kv/c50-ok.txt", "Kv50ClientsOk", 0)
    compare(options, options.source, "kv/c50-bad.txt", "Kv50ClientsBad", 1)
    compare(options, options.source, "jepsen/*.log", "EtcdJepsen", 1)
    with tempfile.TemporaryDirectory() as folder:
        # The benchmarks read fixed paths.
        path = Path(folder, "test_data/kv/c10-ok.txt")
        path.parent.mkdir(parents=True)
        with path.open("w") as file:
            file.writelines(long_history(options.operations))
        print(f"{options.operations:,} operations as ", end="")
        compare(options, Path(folder), "kv/c10-ok.txt", "Kv10ClientsOk", 0)


if __name__ == "__main__":
    main()
