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
TIERS = ["quick", "ci", "slow", "night"]
MARKS = ["unsanitized", "sweep", "no-tsan", "jvm"]
BAD_USAGE, FAILURE = 254, 255


@dataclass
class Row:
    label: str
    patterns: list[re.Pattern[str]]


def stop(code: int, message: str) -> NoReturn:
    print(f"cleave: {message}", file=sys.stderr)
    sys.exit(code)


def parse_row(line: str) -> Row:
    label, *patterns = line.split()
    if label not in TIERS + MARKS:
        raise ValueError(f"'{label}' is no tier")
    return Row(label, [re.compile(pattern) for pattern in patterns])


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


def labels_of(name: str, rows: list[Row]) -> set[str]:
    """A test has the tier of its first row, and the marks of all its rows."""
    matches = [row.label for row in rows if any(one.search(name) for one in row.patterns)]
    labels = {next((label for label in matches if label in TIERS), "quick")}
    labels |= {*matches} & {*MARKS}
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


def choose(options: argparse.Namespace, rows: list[Row]) -> dict[int, str]:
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
    for number, name in choose(parser.parse_args(), read_rows()).items():
        print(number, name)


if __name__ == "__main__":
    main()
