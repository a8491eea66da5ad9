#!/usr/bin/env python3
"""Measures what a search does with its budget: its runs, the snapshot transfers in its storms, and
Cleave's share of the CPU time. That share includes every process but the servers. It needs perf.
"""
import argparse
import json
import os
import subprocess
import tempfile
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path

TRANSFER_LINES = {"etcd": b'"applied snapshot"', "hashicorp-raft": b"Installed remote snapshot"}


def keep_logs(folder: Path) -> None:
    """A search deletes the logs of its valid runs, so they get a second name while they grow."""
    with suppress(OSError, ValueError):  # The run may have just begun or ended.
        for test in folder.glob("search/running/*/*/2*/test.json"):
            seed = json.loads(test.read_text())["options"]["seed"]
            for log in test.parent.glob("nodes/*/*.log"):
                with suppress(FileExistsError):
                    os.link(log, folder / f"{seed}-{log.parent.name}-{log.name}")


def measure(options: argparse.Namespace, folder: Path, seed: int) -> str:
    folder.mkdir(parents=True)
    with subprocess.Popen(
            ["perf", "record", "--quiet", "--event", "cpu-clock", "--freq", "49", "--",
             options.cleave.absolute(), "explore", options.target, "--budget", options.budget,
             "--seed", str(seed), "--no-shrink", "--quiet", "--output", "search"],
            cwd=folder, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL) as search:
        while search.poll() is None:
            keep_logs(folder)
            time.sleep(1)
    lines = (folder / "search/runs.jsonl").read_text().splitlines()
    runs = {run["seed"]: " ".join(run["explored"]["words"]) for run in map(json.loads, lines)}
    storms = [run for run, words in runs.items() if "storm:" in words]
    transfers = sum(log.read_bytes().count(TRANSFER_LINES[options.target])
                    for run in storms for log in folder.glob(f"{run}-*.log"))
    programs = subprocess.check_output(["perf", "script", "--input", "perf.data", "-F", "comm"],
                                       cwd=folder, text=True).split()
    servers = Counter(program.startswith(options.target) for program in programs)
    return (f"seed {seed}: {len(runs)} runs, {transfers} snapshot transfers in {len(storms)} "
            f"storms, and Cleave took {servers[False] / len(programs):.0%} of the CPU time")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("cleave", type=Path, help="the program")
    parser.add_argument("target", choices=TRANSFER_LINES)
    parser.add_argument("--seeds", type=int, nargs="+", default=[1], help="of searches at once")
    parser.add_argument("--budget", default="3m", help="of each search")
    parser.add_argument("--keep", type=Path, help="a new directory for the searches")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as temporary, ThreadPoolExecutor(len(options.seeds)) as pool:
        top = options.keep or Path(temporary)
        for line in pool.map(lambda seed: measure(options, top / str(seed), seed), options.seeds):
            print(line)


if __name__ == "__main__":
    main()
