"""cost_of_points.py CLEAVE [ROUNDS [SECONDS]]: what the watch of system calls costs etcd.

Runs without faults alternate with runs in which a trap waits for a call that never comes. The
processor time is that of Cleave and the servers together, while the clients work.
"""
import contextlib
import json
import os
import pathlib
import statistics
import subprocess
import sys
import tempfile
import time

NEVER = {"faults": [{"after": {"call": "write", "file": "no-such-file"}, "f": "start-kill"}]}


def processor_time(root: int) -> float:
    """Seconds that a process and its living descendants have used."""
    stats = {}
    for file in pathlib.Path("/proc").glob("[0-9]*/stat"):
        with contextlib.suppress(OSError):
            stats[int(file.parent.name)] = file.read_text().rpartition(")")[2].split()
    family = [root]
    for parent in family:
        family += [pid for pid, stat in stats.items() if int(stat[1]) == parent]
    return sum(int(stats[pid][11]) + int(stats[pid][12])
               for pid in family) / os.sysconf("SC_CLK_TCK")


def count_ok(store: str) -> int:
    with contextlib.suppress(OSError):
        return pathlib.Path(store, "latest/history.jsonl").read_bytes().count(b'"type":"ok"')
    return 0


def measure(cleave: str, seconds: int, faults: list[str]) -> tuple[float, float]:
    """Operations a second that were ok, and the milliseconds of processor time for each."""
    with tempfile.TemporaryDirectory() as store, subprocess.Popen(
            [cleave, "test", "etcd", "--nodes", "3", "--rate", "0", "--no-online", "--quiet",
             "--op-timeout", "10s", "--recovery-time", "0", "--time-limit", "1h", "--store", store,
             *faults], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as run:
        while count_ok(store) < 50:
            if run.poll() is not None:
                sys.exit(run.communicate()[0])
            time.sleep(0.2)
        used, done, began = processor_time(run.pid), count_ok(store), time.monotonic()
        time.sleep(seconds)
        used = processor_time(run.pid) - used
        done, passed = count_ok(store) - done, time.monotonic() - began
        run.terminate()
        run.communicate()
    return done / passed, 1000 * used / done


def main() -> None:
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    rounds, seconds = [int(word) for word in sys.argv[2:]] + [5, 10][len(sys.argv) - 2:]
    shares, costs = [], []
    with tempfile.NamedTemporaryFile("w", suffix=".json") as never:
        json.dump(NEVER, never)
        never.flush()
        for _ in range(rounds):
            plain, plain_cost = measure(sys.argv[1], seconds, ["--nemesis", "none"])
            watched, cost = measure(sys.argv[1], seconds, ["--schedule", never.name])
            shares.append(watched / plain)
            costs.append(cost / plain_cost)
            print(f"{plain:.0f} a second at {plain_cost:.2f} ms of processor time, "
                  f"and {watched:.0f} at {cost:.2f} ms while watched", flush=True)
    print(f"etcd keeps {statistics.median(shares):.0%} of its throughput, and an operation takes "
          f"{statistics.median(costs):.2f} times the processor time")


main()
