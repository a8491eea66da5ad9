"""Measures the tests, for the table by which ctest schedules them.

test_times.py run LOG NAME COMMAND…   runs a test, and adds its times to LOG if it passes
test_times.py merge LOG BUILD         puts the times of LOG into test_times.txt
"""
import ctypes
import os
import struct
import subprocess
import sys
import time
from pathlib import Path

from choose_tests import list_tests

TABLE = Path(__file__).resolve().parent / "test_times.txt"
HEAD = """\
# Each test that takes a second or more: its name, its seconds, and its seconds of CPU time.
# `./cleave selftest --record` writes this table, and quick_tests.cmake schedules by it.
"""
SHORTEST_SECONDS = 1


def open_cpu_clock() -> int:
    """The kernel's counter includes all descendants. A parent's usage would lack the servers,
    because they die with their namespace, where nobody waits for them."""
    perf_event_open = {"x86_64": 298, "aarch64": 241}[os.uname().machine]
    software, size, task_clock, inherit, close_on_exec = 1, 64, 1, 2, 8
    attributes = struct.pack("IIQ24xQ16x", software, size, task_clock, inherit)
    libc = ctypes.CDLL(None, use_errno=True)
    clock: int = libc.syscall(perf_event_open, attributes, 0, -1, -1, close_on_exec)
    if clock < 0:
        raise OSError(ctypes.get_errno(), "--record needs perf_event_open; run it as root")
    return clock


def run(log: Path, name: str, command: list[str]) -> int:
    clock, began = open_cpu_clock(), time.monotonic()
    del os.environ["CLEAVE_TIMES_LOG"]  # A test may run a ctest of its own.
    code = subprocess.call(command)
    if code == 0:
        cpu = int.from_bytes(os.read(clock, 8), sys.byteorder) / 1e9
        with open(log, "a") as file:
            file.write(f"{name}\t{time.monotonic() - began:.1f}\t{cpu:.1f}\n")
    return code if code >= 0 else 128 - code


def merge(log: Path, build: Path) -> None:
    names = {*list_tests(build).values()}
    lines = TABLE.read_text().splitlines() + log.read_text().splitlines()
    rows = {line.split("\t")[0]: line for line in lines}
    TABLE.write_text(HEAD + "".join(
        f"{line}\n" for name, line in sorted(rows.items())
        if name in names and float(line.split("\t")[1]) >= SHORTEST_SECONDS))


if __name__ == "__main__":
    match sys.argv[1:]:
        case ["run", log, name, *command]:
            sys.exit(run(Path(log), name, command))
        case ["merge", log, build]:
            merge(Path(log), Path(build))
        case _:
            sys.exit(__doc__)
