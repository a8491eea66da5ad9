#!/usr/bin/env python3
"""Measures whether the default test of an application finds published bugs of job queues.

It installs each release from its package registry, and tests two workers of `queues` with it.
The regular expression "signature" recognises a bug in "NAME: EXPLANATION" of an anomaly. A row
without one must be valid.

Words after -- go to every test. The exit code is 1 if a bug is missed, or such a row is not valid.
"""
import argparse
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import time
from dataclasses import dataclass, field
from pathlib import Path

PROGRAMS = Path(__file__).resolve().with_name("queues")
VERDICTS = {0: "valid", 1: "invalid", 2: "undecided"}
ON_POSTGRES = {"dbos", "graphile", "saq"}
WORKERS = {"celery": ["celery", "-A", "celery_tasks", "worker", "-c", "2", "-l", "warning"],
           "taskiq": ["taskiq", "worker", "taskiq_tasks:broker", "--workers", "1"]}


@dataclass
class Row:
    name: str
    app: str
    packages: str
    signature: str = ""
    variables: dict[str, str] = field(default_factory=dict)
    lease: str = ""
    words: str = ""

    def program(self) -> Path:
        return next(PROGRAMS.glob(self.app + "_tasks.*"))


def install(row: Row, folder: Path, python: str) -> None:
    packages = row.packages.split()
    if row.program().suffix == ".js":
        subprocess.check_call(["npm", "install", "--silent", "--prefix", folder, *packages])
    else:
        subprocess.check_call([python, "-m", "venv", folder])
        subprocess.check_call([folder / "bin/pip", "install", "--quiet", *packages])


def stack_of(row: Row, program: Path) -> dict[str, object]:
    start = ["node" if program.suffix == ".js" else "python3", "{dir}/" + program.name]
    worker = {"nodes": 2, "exits": True, "start": WORKERS.get(row.app, [*start, "worker"])}
    variables = {"PYTHONPATH": "{dir}", **row.variables}
    timeouts = {"lease": row.lease} if row.lease else {}
    if row.app in ON_POSTGRES:
        store = "postgres"
        variables["DATABASE_URL"] = "postgresql://postgres:unused@{db.host}:5432/postgres"
        worker |= {"setup": [*start, "migrate"], "environment": {"DBOS__VMID": "{node}"}}
    else:
        store = "redis --appendonly yes --appendfsync always"
        variables["REDIS_URL"] = "{db.url}"
    return {"name": row.app, "serves": "db", "environment": variables, **timeouts,
            "roles": {"db": {"target": store}, "worker": worker}, "client": [*start, "client"],
            "offers": {"queue": ["enqueue"]}, "effects": {"dequeue": "done ([0-9]+)"}}


def measure(row: Row, options: argparse.Namespace) -> bool:
    folder = options.output / re.sub(r"\W+", "-", row.packages)
    if not folder.exists():
        install(row, folder, options.python)
    program = Path(shutil.copy(row.program(), folder))
    name = re.sub(r"\W+", "-", row.name)
    (folder / f"{name}.json").write_text(json.dumps(stack_of(row, program)))
    began = time.monotonic()
    words = ["--store", name, *row.words.split(), *options.words]
    done = subprocess.run([options.cleave, "test", f"{name}.json", *words],
                          cwd=folder, env=os.environ | {"VIRTUAL_ENV": str(folder)}, text=True,
                          capture_output=True)
    if done.returncode not in VERDICTS:
        sys.exit(f"{row.name}: {done.stdout}{done.stderr}")
    results = json.loads((folder / name / "latest/results.json").read_text())
    findings = [f"{one['name']}: {' '.join(one['explanation'].split())}"
                for check in results["checkers"] for one in check.get("anomalies", [])[:1]]
    found = [one for one in findings if row.signature and re.search(row.signature, one)]
    result = "found" if found else "missed" if row.signature else VERDICTS[done.returncode]
    print(f"{row.name}: {result} in {time.monotonic() - began:.0f} s")
    for one in findings:
        print(f"  {'*' if one in found else ' '} {one[:200]}")
    sys.stdout.flush()
    return result in ("found", "valid")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("cleave", type=lambda path: Path(path).resolve(), help="the program")
    parser.add_argument("--only", default="", help="a regular expression for the names of rows")
    parser.add_argument("--times", type=int, default=1, help="the runs of each row")
    parser.add_argument("--python", default="/usr/bin/python3.11", help="the old releases need it")
    parser.add_argument("--output", type=lambda path: Path(path).resolve(),
                        help="for the releases, which it reuses, and for the results")
    end = [*sys.argv, "--"].index("--")
    options = parser.parse_args(sys.argv[1:end])
    options.words = sys.argv[end + 1:]
    options.output = options.output or Path(tempfile.mkdtemp(prefix="queue-bugs-"))
    good = True
    for group, all_rows in json.loads(Path(__file__).with_suffix(".json").read_text()).items():
        rows = [Row(**row) for row in all_rows if re.search(options.only, row["name"])]
        rows *= options.times
        right = sum(measure(row, options) for row in rows)
        good = good and right == len(rows)
        if rows:
            print(f"{group}: {right} of {len(rows)}\n", flush=True)
    return int(not good)


if __name__ == "__main__":
    sys.exit(main())
