#!/usr/bin/env python3
"""Compares two programs on `cleave check` of large histories in EDN, from file to verdict."""
import argparse
import itertools
import os
import random
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator

# The function, the value of the invocation, and that of the completion.
Operations = Iterator[tuple[str, str, str]]
PROCESSES = 10


def registers(chance: random.Random) -> Operations:
    """Reads, writes and compare-and-sets of unique values over 1,000 independent keys."""
    state: dict[int, int] = {}
    for value in itertools.count():
        key = chance.randrange(1000)
        f = chance.choice(("read", "write", "cas")) if key in state else "write"
        if f == "read":
            yield f, f"[{key} nil]", f"[{key} {state[key]}]"
            continue
        text = f"[{key} {value}]" if f == "write" else f"[{key} [{state[key]} {value}]]"
        state[key] = value
        yield f, text, text


def appends(chance: random.Random) -> Operations:
    """Transactions of one to seven reads and appends. Ten keys are in use, for 32 appends each."""
    keys = itertools.count()
    lists: list[tuple[int, list[str]]] = [(next(keys), []) for _ in range(10)]
    while True:
        asked, done = [], []
        for slot in chance.choices(range(len(lists)), k=chance.randint(1, 7)):
            if len(lists[slot][1]) == 32:
                lists[slot] = next(keys), []
            key, elements = lists[slot]
            if chance.random() < 0.5:
                elements.append(str(len(elements) + 1))
                asked.append(f"[:append {key} {elements[-1]}]")
                done.append(asked[-1])
            else:
                asked.append(f"[:r {key} nil]")
                done.append(f"[:r {key} [{' '.join(elements)}]]")
        yield "txn", f"[{' '.join(asked)}]", f"[{' '.join(done)}]"


def lines(operations: Operations, count: int, shuffle: bool) -> Iterator[str]:
    """Each kind of event has its own order of keys; with `shuffle`, each event has."""
    chance = random.Random(2)
    fields = (":index {0}", ":time {1}", ":type :{2}", ":process {3}", ":f :{4}", ":value {5}")
    layouts = ["{{" + ", ".join(order) + "}}\n" for order in itertools.permutations(fields)]
    layout_of: dict[tuple[str, str], str] = {}
    pending: dict[int, tuple[str, str]] = {}
    for index in range(2 * count):
        process = chance.randrange(PROCESSES)
        if process in pending:
            kind, (f, value) = "ok", pending.pop(process)
        else:
            kind, (f, value, result) = "invoke", next(operations)
            pending[process] = f, result
        if shuffle or (kind, f) not in layout_of:
            layout_of[kind, f] = chance.choice(layouts)
        yield layout_of[kind, f].format(index, index * 50_021, kind, process, f, value)


def measure(program: str, arguments: list[str]) -> tuple[float, float, float]:
    """Seconds on the clock, seconds of CPU, and peak memory in MiB."""
    with tempfile.TemporaryFile("w+") as output:
        began = time.perf_counter()
        child = subprocess.Popen([program, "check", *arguments], stdout=output, stderr=output)
        _, child.returncode, usage = os.wait4(child.pid, 0)
        seconds = time.perf_counter() - began
        if child.returncode != 0:
            output.seek(0)
            sys.exit(f"{program} did not find the history valid:\n{output.read()}")
    return seconds, usage.ru_utime + usage.ru_stime, usage.ru_maxrss / 1024


def compare(programs: list[str], arguments: list[str], runs: int) -> str:
    """The programs take turns, so that a change of the load meets both."""
    turns = [[measure(program, arguments) for program in programs] for _ in range(runs)]
    old, new = ([statistics.median(figures) for figures in zip(*side)] for side in zip(*turns))
    return (f"speed {old[0] / new[0]:.2f}x ({old[0]:.2f} s -> {new[0]:.2f} s; "
            f"CPU {old[1]:.2f} s -> {new[1]:.2f} s), "
            f"peak memory {new[2] / old[2]:.2f}x ({old[2]:.0f} MiB -> {new[2]:.0f} MiB)")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("older", help="the program to compare with")
    parser.add_argument("newer", nargs="?", default="build/release/cleave")
    parser.add_argument("--operations", type=int, default=1_000_000)
    parser.add_argument("--runs", type=int, default=7, help="their median counts")
    parser.add_argument("--shuffle", action="store_true", help="a random order of keys per event")
    options = parser.parse_args()
    for workload, named in ((registers, ["--model", "cas-register", "--independent"]),
                            (appends, ["--model", "list-append"])):
        with tempfile.NamedTemporaryFile("w", suffix=".edn") as file:
            file.writelines(lines(workload(random.Random(1)), options.operations, options.shuffle))
            file.flush()
            os.fsync(file.fileno())  # writing back would disturb the first runs
            print(f"{workload.__name__}, {file.tell() / 1e6:.0f} MB")
            for flags in (named, list[str]()):
                ratios = compare([options.older, options.newer], [*flags, file.name], options.runs)
                print(f"  {' '.join(flags) or 'no options'}: {ratios}", flush=True)


if __name__ == "__main__":
    main()
