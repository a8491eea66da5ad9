"""cost_of_nights.py PROGRAM [NIGHTS]: what one more night costs in a long history of a large suite.

Two real nights of two rows are copied to 500 rows, of which 20 fail, and then to NIGHTS days (365).
The night that follows has one short run.
"""
import datetime
import json
import os
import subprocess
import sys
import tempfile
from pathlib import Path

ROWS = 500
RAFT = ["raft", "--nodes", "3", "--no-audit"]


def run_night(tests: dict[str, list[str]], history: str) -> str:
    """Returns its cost."""
    suite = {"name": "nightly", "tests": [{"name": n, "args": a} for n, a in tests.items()]}
    Path("suite.json").write_text(json.dumps(suite))
    with subprocess.Popen([PROGRAM, "suite", "suite.json", "--history", history, "--quiet"],
                          stdout=subprocess.DEVNULL) as process:
        _, status, usage = os.wait4(process.pid, 0)
    if os.waitstatus_to_exitcode(status) not in (0, 1):
        sys.exit("the night has no verdict")
    return f"{usage.ru_utime + usage.ru_stime:.2f} s of CPU time, {usage.ru_maxrss // 1024} MB"


def copy_nights(source: Path, history: Path, nights: int) -> None:
    plan = json.loads((source / "night.json").read_text())
    tests = {test["name"]: test for test in plan["tests"]}
    lines = (source / "runs.jsonl").read_text().splitlines()
    runs = {run["test"]: run for run in map(json.loads, lines)}
    kinds = {f"row{row}": "bad" if row % 25 == 0 else "good" for row in range(ROWS)}
    plan["tests"] = [tests[kind] | {"name": name, "args": f"{tests[kind]['args']} --store {name}"}
                     for name, kind in kinds.items()]
    text = json.dumps(plan, indent=1)
    all_runs = "".join(json.dumps(runs[kind] | {"test": n}) + "\n" for n, kind in kinds.items())
    for day in range(1, nights + 1):
        when = datetime.datetime.now() - datetime.timedelta(days=day + 1)
        folder = history / when.strftime("%Y%m%dT%H%M%S.000Z")
        folder.mkdir(parents=True)
        (folder / "night.json").write_text(
            text.replace(plan["started"], when.isoformat(timespec="milliseconds") + "Z"))
        (folder / "runs.jsonl").write_text(all_runs)


def main(nights: int) -> None:
    good = RAFT + ["--ops", "50", "--nemesis", "none"]
    bad = RAFT + ["--bug", "stale-read", "--nemesis", "partition:leader",
                  "--nemesis-interval", "1s"]
    for _ in range(2):
        run_night({"good": good, "bad": bad}, "real")
    copy_nights(Path("real/latest"), Path("year"), nights)
    print("the first night:", run_night({"good": good}, "empty"))
    print(f"after {nights} nights of {ROWS} rows:", run_night({"good": good}, "year"))


if __name__ == "__main__":
    if len(sys.argv) not in (2, 3):
        sys.exit(__doc__)
    PROGRAM = str(Path(sys.argv[1]).resolve())
    with tempfile.TemporaryDirectory() as work:
        os.chdir(work)
        os.environ["XDG_STATE_HOME"] = work
        main(int(sys.argv[2]) if len(sys.argv) == 3 else 365)
