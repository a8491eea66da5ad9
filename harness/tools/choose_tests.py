"""Prints the tests of a build that tiers.txt and the user choose, each with its number in ctest.

ctest gets these numbers, and no pattern. It cannot compile one with more than nine groups, and then
runs as if it had none.
"""
import argparse
import os
import re
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path
from typing import NoReturn

HERE = Path(__file__).resolve().parent
TIERS = ["quick", "slow", "night"]
MARKS = ["unsanitized", "sweep", "no-tsan"]
# For the rows that run outside their turn, in the seconds of tiers.txt.
BUDGET_OF_CHANGED, UNMEASURED = 600, 30
BAD_USAGE, FAILURE = 254, 255
# The verdict as Cleave prints it, also inside a quoted output, and as its JSON has it. A word with
# a quote on each side is what a test expected.
INVALID = re.compile(r"""INVALID[ :]|(verdict|valid)\\?["']: ?\\?["']?(invalid|[Ff]alse)"""
                     r"""|(?<!as expected): invalid\b|'invalid' != """)


@dataclass
class Row:
    pattern: re.Pattern[str]
    labels: set[str]
    folders: list[str]
    seconds: int = UNMEASURED


def stop(code: int, message: str) -> NoReturn:
    print(f"cleave: {message}", file=sys.stderr)
    sys.exit(code)


def parse_row(line: str) -> Row:
    pattern, mark, *columns = line.split()
    row = Row(re.compile(pattern), {mark}, [])
    if mark in MARKS:
        return row
    if mark not in TIERS:
        raise ValueError(f"'{mark}' is no tier")
    share, seconds, server, turn, *rest = columns
    if seconds != "-":
        row.seconds = int(seconds)
    row.labels |= {f"share-{share}", server}
    if turn.isdigit():
        row.labels.add(f"turn-{turn}")
        row.folders = rest
        if mark != "night":
            row.labels.add("rotates")
    return row


def read_rows() -> list[Row]:
    rows = []
    table = HERE / "tiers.txt"
    for number, line in enumerate(table.read_text().splitlines(), 1):
        if line.strip() and not line.startswith("#"):
            try:
                rows.append(parse_row(line))
            except (re.error, ValueError) as error:
                stop(FAILURE, f"{table}:{number}: {error}")
    return rows


def has_changed(folders: list[str], commit: str) -> bool:
    diff = ["git", "-C", f"{HERE}/../../targets", "diff", "--quiet", commit, "--"]
    status = subprocess.call([*diff, *folders, ":(top,exclude)*.md", ":!*/known-bugs.json"])
    if status > 1:
        stop(BAD_USAGE, f"git cannot compare with '{commit}'")
    return status == 1


def labels_of(name: str, rows: list[Row]) -> set[str]:
    """A test has one tier, the slowest of its rows. CI runs those that are `due` on every day."""
    matches = [row.labels for row in rows if row.pattern.search(name)]
    tier = max({*TIERS} & set().union(*matches), key=TIERS.index, default="quick")
    # The turn of a slow suite is not that of its nightly tests.
    labels = {label for row in matches for label in row
              if tier in row or not label.startswith(("turn-", "rotates"))}
    labels = labels - {*TIERS} | {tier}
    if tier != "night":
        labels.add("share-1")
    has_turn = any(label.startswith("turn-") for label in labels)
    if "rotates" not in labels and (tier == "slow" or (tier == "quick" and has_turn)):
        labels.add("due")
    if name.endswith("_NOT_BUILT"):  # ctest fails this test in place of a missing program.
        labels.add("not-built")
    return labels


def list_tests(build: Path, *options: str) -> dict[int, str]:
    done = subprocess.run(["ctest", "--test-dir", str(build), "-N", *options], errors="replace",
                          env=os.environ | {"CLEAVE_ALL_TESTS": "1"},
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    if refusal := re.search(r"RegularExpression::compile\(\): (.*)", done.stdout):
        stop(BAD_USAGE if options else FAILURE,
             f"ctest cannot compile the pattern {' '.join(options)}: {refusal[1]}")
    if done.returncode != 0:
        stop(FAILURE, f"ctest cannot list the tests of {build}:\n{done.stdout}")
    return {int(number): name
            for number, name in re.findall(r"^ *Test +#(\d+): (.*)", done.stdout, re.M)}


def second_attempts(log: str, rows: list[Row]) -> dict[int, str]:
    """Returns the failed tests if they all deserve a second attempt, and otherwise none.

    Somebody else's server may lose a race on a busy machine. That excuses no sanitizer's report,
    and no verdict `invalid`, which may be a false alarm. The log has only failed tests' output.
    """
    summary = log.rpartition("tests FAILED:")[2]
    failed = {int(number): name
              for number, name in re.findall(r"^\s*(\d+) - (.*) \(.*", summary, re.M)}
    if re.search("Sanitizer:|runtime error:", log) or INVALID.search(log):
        return {}
    return failed if all("server" in labels_of(name, rows) for name in failed.values()) else {}


def bring_forward(rows: list[Row], commit: str, wanted: set[str]) -> None:
    """Makes the rows due whose folders have changed. The shortest come first, so that most fit."""
    changed = [row for row in rows
               if row.folders and not row.labels & wanted and has_changed(row.folders, commit)]
    seconds, left = 0, []
    for row in sorted(changed, key=lambda row: row.seconds):
        seconds += row.seconds
        if seconds <= BUDGET_OF_CHANGED:
            row.labels.discard("rotates")
        else:
            left.append(row.pattern.pattern)
    if left:
        print("cleave: these changed rows wait for their turn:", *left, file=sys.stderr)


def choose(options: argparse.Namespace, rows: list[Row]) -> dict[int, str]:
    if options.since:
        bring_forward(rows, options.since, {*options.any})
    tests = list_tests(options.build)
    names = {*tests.values()}
    # The numbers of such a list may be others, so only its names count.
    for flag, pattern in ("-R", options.include), ("-E", options.exclude):
        if pattern:
            names &= {*list_tests(options.build, flag, pattern).values()}
    labels = {name: labels_of(name, rows) for name in names}
    return {number: name for number, name in tests.items() if name in names
            and labels[name] & {*options.any} and not labels[name] & {*options.without}}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=Path)
    parser.add_argument("--any", nargs="+", default=TIERS, help="a test needs one of these labels")
    parser.add_argument("--without", nargs="+", default=[], help="and none of these")
    parser.add_argument("--include", help="the user's -R")
    parser.add_argument("--exclude", help="the user's -E")
    parser.add_argument("--since", help="a row is due if its folders differ from this commit")
    parser.add_argument("--failed-in", type=Path, help="chooses second attempts by ctest's log")
    options = parser.parse_args()
    rows = read_rows()
    if options.failed_in:
        tests = second_attempts(options.failed_in.read_text(errors="replace"), rows)
    else:
        tests = choose(options, rows)
    for number, name in tests.items():
        print(number, name)


if __name__ == "__main__":
    main()
