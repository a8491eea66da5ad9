"""cost_of_the_end.py PROGRAM OTHER [RUNS]: compares how long two builds need to end a healthy run.

The end lasts from the healing until all nodes have stopped. The builds take turns, and get the same
number of operations, so that a faster main phase leaves no more keys to read.
"""
import statistics
import subprocess
import sys
import tempfile
from datetime import datetime
from pathlib import Path

TARGETS = ("raft", "etcd", "postgres")
OPTIONS = ("--nemesis", "none", "--ops", "3000")


def seconds_of_end(program: str, target: str, seed: int) -> float:
    with tempfile.TemporaryDirectory() as store:
        subprocess.run([program, "test", target, *OPTIONS, "--seed", str(seed), "--store", store],
                       check=True, capture_output=True)
        lines = (Path(store) / "latest/harness.log").read_text().splitlines()
    times = {words: time for time, _, words in (line.partition(" ") for line in lines)}
    healed, done = (datetime.fromisoformat(times[f"phase {phase}"]) for phase in ("heal", "done"))
    return (done - healed).total_seconds()


def main(programs: list[str], runs: int) -> None:
    for target in TARGETS:
        pairs = [[seconds_of_end(program, target, seed) for program in programs]
                 for seed in range(1, runs + 1)]
        for program, times in zip(programs, zip(*pairs)):
            print(f"{target:8} {statistics.median(times):.3f} s ({min(times):.3f} to "
                  f"{max(times):.3f})  {program}", flush=True)


if __name__ == "__main__":
    if len(sys.argv) not in (3, 4):
        sys.exit(__doc__)
    main(sys.argv[1:3], int(sys.argv[3]) if sys.argv[3:] else 7)
