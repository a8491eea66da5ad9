#!/usr/bin/env python3
"""Compares two programs on `cleave check` of large or hard histories, from file to verdict."""
import argparse
import functools
import itertools
import json
import os
import random
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from typing import Any, NamedTuple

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


def log_transactions(chance: random.Random, count: int) -> Operations:
    """A group's transactions poll what is new in one of eight logs, and send two records."""
    margin = 200  # operations in which all members subscribe, or consume the rest
    yield from [("subscribe", "[0 1 2 3 4 5 6 7]", "[0 1 2 3 4 5 6 7]")] * margin
    ends, values = [0] * 8, itertools.count()
    unread: list[list[str]] = [[] for _ in ends]
    for left in itertools.count(count - margin, -1):
        log = chance.randrange(len(ends))
        asked, done = "[:poll]", f"[:poll {{{log} [{' '.join(unread[log])}]}}]"
        unread[log] = []
        for log, value in zip(chance.sample(range(len(ends)), 2 * (left > margin)), values):
            unread[log].append(f"[{ends[log]} {value}]")
            ends[log] += 1
            asked += f" [:send {log} {value}]"
            done += f" [:send {log} {unread[log][-1]}]"
        yield "txn", f"[{asked}]", f"[{done}]"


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


# The fields of an invocation, and a function that applies it and returns those of its completion.
Fields = dict[str, Any]
Call = tuple[Fields, Callable[[], Fields]]


def blind_writes(chance: random.Random) -> Iterator[Call]:
    """Transactions of one to three reads and writes of registers. Six keys are in use at a time."""
    state: dict[int, int] = {}
    fresh = itertools.count()

    def apply(steps: list[list[Any]]) -> Fields:
        for step in steps:
            if step[0] == "w":
                state[step[1]] = step[2]
            step[2] = state.get(step[1])
        return {"type": "ok"}

    for count in itertools.count():
        keys = [count // 40 + chance.randrange(6) for _ in range(chance.randint(1, 3))]
        steps = [["w", k, next(fresh)] if chance.random() < 0.5 else ["r", k, None] for k in keys]
        yield {"f": "txn", "value": steps}, functools.partial(apply, steps)


def five_values(chance: random.Random, keys: int) -> Iterator[Call]:
    """Half are reads, the others writes and cas. A failed cas does not say what it saw."""
    state: dict[int, int] = {}

    def apply(f: str, key: int, old: int, new: int) -> Fields:
        if f == "read":
            return {"type": "ok", "value": state.get(key)}
        fits = f == "write" or state.get(key) == old
        if fits:
            state[key] = new
        return {"type": "ok"} if fits else {"type": "fail", "error": "mismatch"}

    while True:
        f = chance.choices(("read", "write", "cas"), (5, 3, 2))[0]
        key, old, new = chance.randrange(keys), chance.randrange(5), chance.randrange(5)
        value = {"read": None, "write": new, "cas": [old, new]}[f]
        yield {"f": f, "key": key, "value": value}, functools.partial(apply, f, key, old, new)


def lost_after_timeouts(chance: random.Random) -> Iterator[Call]:
    """Ninety writes and cas that time out, reads of their values, and then an empty register."""
    yield {"f": "write", "key": 0, "value": 0}, lambda: {"type": "ok"}
    updates = (call for call, _ in five_values(chance, 1) if call["f"] != "read")
    for call in itertools.islice(updates, 90):
        yield call, lambda: {"type": "info"}
    for _ in range(45):
        yield ({"f": "read", "key": 0, "value": None},
               lambda: {"type": "ok", "value": chance.randrange(5)})
    yield {"f": "read", "key": 0, "value": None}, lambda: {"type": "ok"}


def json_lines(calls: Iterator[Call], clients: int, at_once: bool = False) -> Iterator[str]:
    """An operation takes effect at a random moment before it returns, or `at_once`."""
    chance = random.Random(2)
    processes = list(range(clients))
    asked: dict[int, Call] = {}
    done: dict[int, Fields] = {}
    call = next(calls, None)
    while call or asked or done:
        client = chance.randrange(clients)
        event = {"process": processes[client], "type": "invoke"}
        if client in done:
            yield json.dumps(event | done[client], separators=(",", ":")) + "\n"
            processes[client] += clients * (done.pop(client)["type"] == "info")
        elif client not in asked and call:
            yield json.dumps(event | call[0], separators=(",", ":")) + "\n"
            asked[client], call = call, next(calls, None)
            if not at_once:
                continue
        if client in asked:
            fields, apply = asked.pop(client)
            done[client] = fields | apply()


class Case(NamedTuple):
    name: str
    suffix: str
    text: Iterator[str]
    flags: tuple[str, ...] = ()
    exit_code: int = 0


def cases(group: str, count: int, shuffle: bool) -> list[Case]:
    chance = random.Random(1)
    if group == "edn":
        return [Case("registers", ".edn", lines(registers(chance), count, shuffle),
                     ("--model", "cas-register", "--independent")),
                Case("appends", ".edn", lines(appends(random.Random(1)), count, shuffle),
                     ("--model", "list-append"))]
    if group == "log":
        text = lines(log_transactions(chance, count), count, shuffle)
        return [Case("log transactions", ".edn", text,
                     ("--model", "kafka", "--consistency", "exactly-once"))]
    first = itertools.islice
    return [Case("blind writes", ".jsonl",
                 json_lines(first(blind_writes(chance), count), 10, at_once=True)),
            Case("impossible read after timeouts", ".jsonl",
                 json_lines(lost_after_timeouts(chance), 1), exit_code=1),
            Case("1,000 keys", ".jsonl", json_lines(first(five_values(chance, 1000), count), 10)),
            Case("50 clients", ".jsonl",
                 json_lines(first(five_values(chance, 1), count // 100), 50))]


class Figures(NamedTuple):
    seconds: float
    cpu_seconds: float
    peak_mib: float
    decided: bool


def measure(program: str, arguments: list[str], exit_code: int) -> Figures:
    unknown = 2  # the exit code
    with tempfile.TemporaryFile("w+") as output:
        began = time.perf_counter()
        child = subprocess.Popen([program, "check", *arguments], stdout=output, stderr=output)
        _, status, usage = os.wait4(child.pid, 0)
        seconds = time.perf_counter() - began
        child.returncode = os.waitstatus_to_exitcode(status)
        if child.returncode not in (exit_code, unknown):
            output.seek(0)
            sys.exit(f"{program} did not give the expected verdict:\n{output.read()}")
    return Figures(seconds, usage.ru_utime + usage.ru_stime, usage.ru_maxrss / 1024,
                   child.returncode != unknown)


def compare(programs: list[str], arguments: list[str], exit_code: int, runs: int) -> str:
    """The programs take turns, so that a change of the load meets both. A slow one runs once."""
    sides: list[list[Figures]] = [[], []]
    for _ in range(runs):
        for program, side in zip(programs, sides):
            if not side or side[0].seconds < 10:
                side.append(measure(program, arguments, exit_code))
    old, new = (sorted(side)[len(side) // 2] for side in sides)
    told = [f"{f.seconds:.2f} s, CPU {f.cpu_seconds:.2f} s, {f.peak_mib:.0f} MiB"
            + ("" if f.decided else ", UNKNOWN") for f in (old, new)]
    return f"speed {old.seconds / new.seconds:.2f}x ({told[0]} -> {told[1]})"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("older", help="the program to compare with")
    parser.add_argument("newer", nargs="?", default="build/release/cleave")
    parser.add_argument("--only", choices=("edn", "log", "search"),
                        help="large files in EDN, one of logs, or histories that need a search")
    parser.add_argument("--operations", type=int, default=1_000_000)
    parser.add_argument("--runs", type=int, default=7, help="their median counts")
    parser.add_argument("--timeout", default="30s", help="of each check")
    parser.add_argument("--shuffle", action="store_true", help="EDN: a random order of keys")
    options = parser.parse_args()
    for group in [options.only] if options.only else ["edn", "log", "search"]:
        for case in cases(group, options.operations, options.shuffle):
            with tempfile.NamedTemporaryFile("w", suffix=case.suffix) as file:
                file.writelines(case.text)
                file.flush()
                os.fsync(file.fileno())  # writing back would disturb the first runs
                print(f"{case.name}, {file.tell() / 1e6:.3g} MB")
                for flags in dict.fromkeys((case.flags, ())):
                    ratios = compare([options.older, options.newer],
                                     [*flags, "--timeout", options.timeout, file.name],
                                     case.exit_code, options.runs)
                    print(f"  {' '.join(flags) or 'no options'}: {ratios}", flush=True)


if __name__ == "__main__":
    main()
