"""throughput.py CLEAVE [ROUNDS [SECONDS [ARGUMENT…]]]: what evidence costs a valid run.

Runs that keep copies of data and backtraces alternate with runs that keep neither. The arguments
are those of `cleave test`. By default, one node of three loses power every two seconds.
"""
import json
import pathlib
import statistics
import subprocess
import sys
import tempfile

WITHOUT = ["--save-data", "0", "--no-backtraces"]


def operations(cleave: str, seconds: int, arguments: list[str]) -> int:
    """How many were ok in a run, which must be valid."""
    faults = [{"at": at + late, "f": f, "value": value} for at in range(1, seconds - 1, 2)
              for late, f, value in ((0, "start-power-loss", {"nodes": ["n3"]}),
                                     (1, "stop-power-loss", None))]
    with tempfile.TemporaryDirectory() as store:
        schedule = pathlib.Path(store, "faults.json")
        schedule.write_text(json.dumps({"faults": faults}))
        subprocess.run([cleave, "test", "--quiet", "--store", store, "--time-limit", f"{seconds}s",
                        "--rate", "0", "--nodes", "3", "--schedule", str(schedule), *arguments],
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
        # The order changes, so that a machine that gets busier favours neither.
        done = {kept: operations(sys.argv[1], seconds, arguments + ([] if kept else WITHOUT))
                for kept in (turn % 2 == 0, turn % 2 == 1)}
        shares.append(done[True] / done[False])
        print(f"{done[False]} operations without evidence, {done[True]} with it", flush=True)
    print(f"a run with evidence keeps {statistics.median(shares):.1%} of the throughput "
          f"(from {min(shares):.1%} to {max(shares):.1%})")


main()
