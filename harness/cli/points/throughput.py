"""throughput.py CLEAVE [ROUNDS [SECONDS]]: what the watch of system calls costs etcd.

Runs without faults alternate with runs in which a trap waits for a call that never comes.
"""
import json
import pathlib
import resource
import statistics
import subprocess
import sys
import tempfile

NEVER = {"faults": [{"after": {"call": "write", "file": "no-such-file"}, "f": "start-kill"}]}


def processor_time() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def measure(cleave: str, store: pathlib.Path, seconds: int,
            faults: list[str]) -> tuple[float, float]:
    """Operations a second that were ok, and the whole run's milliseconds of processor for each."""
    before = processor_time()
    command = [cleave, "test", "etcd", "--nodes", "3", "--rate", "0", "--no-online", "--quiet",
               "--op-timeout", "10s", "--time-limit", f"{seconds}s", "--store", str(store)]
    run = subprocess.run(command + faults, capture_output=True, text=True, check=False)
    if run.returncode not in (0, 2):  # a fault that never starts makes the run vacuous
        sys.exit(run.stdout + run.stderr)
    with open(store / "latest" / "history.jsonl") as history:
        done = sum(1 for line in history if json.loads(line)["type"] == "ok")
    return done / seconds, 1000 * (processor_time() - before) / done


def main() -> None:
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    rounds, seconds = [int(word) for word in sys.argv[2:]] + [5, 10][len(sys.argv) - 2:]
    shares, costs = [], []
    with tempfile.TemporaryDirectory() as folder:
        store = pathlib.Path(folder)
        (store / "never.json").write_text(json.dumps(NEVER))
        for _ in range(rounds):
            plain, plain_cost = measure(sys.argv[1], store, seconds, ["--nemesis", "none"])
            watched, cost = measure(sys.argv[1], store, seconds,
                                    ["--schedule", f"{store}/never.json"])
            shares.append(watched / plain)
            costs.append(cost / plain_cost)
            print(f"{plain:.0f} a second at {plain_cost:.2f} ms of processor time, "
                  f"and {watched:.0f} at {cost:.2f} ms while watched", flush=True)
    print(f"etcd keeps {statistics.median(shares):.0%} of its throughput, and an operation takes "
          f"{statistics.median(costs):.2f} times the processor time")


main()
