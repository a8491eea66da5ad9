"""cost_of_evidence.py CLEAVE [ROUNDS [SECONDS [ARGUMENT…]]]: what evidence costs a valid run.

A run that keeps copies of data and backtraces goes side by side with a run that keeps neither, so
that both meet the same load. The arguments are those of `cleave test`. The store has one node,
because elections would hide a small difference. The node loses power every four seconds. Both runs
count lost ranges and packets, which cannot be switched off.
"""
import json
import pathlib
import statistics
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor

WITHOUT = ["--save-data", "0", "--no-backtraces"]


def operations(cleave: str, seconds: int, arguments: list[str]) -> int:
    """How many were ok in a run, which must be valid."""
    faults = [{"at": at + late, "f": f, "value": value} for at in range(1, seconds - 1, 4)
              for late, f, value in ((0, "start-power-loss", {"nodes": ["n1"]}),
                                     (1, "stop-power-loss", None))]
    with tempfile.TemporaryDirectory() as store:
        schedule = pathlib.Path(store, "faults.json")
        schedule.write_text(json.dumps({"faults": faults}))
        subprocess.run([cleave, "test", "--quiet", "--store", store, "--time-limit", f"{seconds}s",
                        "--rate", "0", "--nodes", "1", "--schedule", str(schedule), *arguments],
                       check=True, stdout=subprocess.DEVNULL)
        results = json.loads(pathlib.Path(store, "latest/results.json").read_text())
    return int(results["counts"]["ok"])


def main() -> None:
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    numbers = [int(word) for word in sys.argv[2:4]]
    rounds, seconds = numbers + [5, 10][len(numbers):]
    arguments = sys.argv[4:] or ["raft"]
    shares = []
    for turn in range(rounds):
        order = -1 if turn % 2 else 1  # Neither always starts first.
        with ThreadPoolExecutor() as pool:
            runs = [pool.submit(operations, sys.argv[1], seconds, words)
                    for words in [arguments + WITHOUT, arguments][::order]]
        plain, kept = [run.result() for run in runs[::order]]
        shares.append(kept / plain)
        print(f"{plain} operations without evidence, {kept} with it", flush=True)
    print(f"a run with evidence keeps {statistics.median(shares):.1%} of the throughput "
          f"(from {min(shares):.1%} to {max(shares):.1%})")


main()
