#!/usr/bin/env python3
"""Draws runs that a shipped store should pass, and counts their verdicts.

Each store has the settings, workloads and faults with which it keeps its promise. A store that is
not installed is left out of the draw. A run that is not valid is printed, and must be explained.
"""
import argparse
import random
import subprocess
import tempfile
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

VERDICTS = {0: "valid", 1: "invalid", 2: "vacuous or unknown"}
USUAL = "partition pause kill power-loss hold,kill"
STORMS = "storm:strikes storm:strikes,stall-point:log"


@dataclass(frozen=True)
class Store:
    arguments: str
    workloads: str
    faults: str


STORES = [
    Store("raft --nodes 3", "register set append", f"{USUAL} {STORMS}"),
    Store("paxos --nodes 3", "register set append", f"{USUAL} {STORMS}"),
    Store("etcd --nodes 3 --election-timeout 150 --small-thresholds", "register set append mvcc",
          f"{USUAL} {STORMS} membership remove-member"),
    Store("hashicorp-raft --nodes 3 --set election_ms=150 --small-thresholds", "register set",
          f"{USUAL} {STORMS} membership"),
    Store("pysyncobj --nodes 3 --set election_ms=150 --set reconnect=0.5 "
          "--set snapshot_every=100000000", "register set", "partition pause hold"),
    Store("redis-sentinel --nodes 1 --appendfsync always", "register set counter", "pause kill"),
    Store("postgres", "append bank register", "pause kill power-loss"),
    Store("mariadb", "append bank register", "pause kill power-loss"),
    Store("zookeeper", "register set", "partition pause kill"),
]


def cleave(options: argparse.Namespace, arguments: str) -> int:
    with tempfile.TemporaryDirectory() as folder:
        Path(folder).chmod(0o755)
        done = subprocess.run([options.cleave, "test", *arguments.split(), "--quiet", "--store",
                               f"{folder}/store"], capture_output=True, text=True, check=False)
        if done.returncode and options.keep:
            subprocess.run(["cp", "-a", folder, options.keep], check=True)
    said = "\n" + done.stdout + done.stderr if done.returncode else ""
    print(f"{done.returncode:3}  {arguments}{said}", flush=True)
    return done.returncode


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("cleave", help="the program")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--runs", type=int, default=40)
    parser.add_argument("--only", nargs="+", help="targets")
    parser.add_argument("--at-once", type=int, default=1)
    parser.add_argument("--keep", help="a directory for the runs that are not valid")
    options = parser.parse_args()
    stores = [store for store in STORES
              if (not options.only or store.arguments.split()[0] in options.only)
              and cleave(options, f"{store.arguments} --nemesis none --ops 60") in VERDICTS]
    draw = random.Random(options.seed)
    runs = [f"{store.arguments} --workload {draw.choice(store.workloads.split())} "
            f"--nemesis {draw.choice(store.faults.split())} --rate {draw.choice((30, 100))} "
            f"--concurrency 5 --time-limit 10s --seed {draw.randrange(10**6)}"
            for store in (stores * options.runs)[:options.runs]]
    with ThreadPoolExecutor(options.at_once) as pool:
        codes = pool.map(lambda arguments: cleave(options, arguments), runs)
        counts = Counter(VERDICTS.get(code, "failed to run") for code in codes)
    print(", ".join(f"{count} {verdict}" for verdict, count in counts.most_common()))


if __name__ == "__main__":
    main()
