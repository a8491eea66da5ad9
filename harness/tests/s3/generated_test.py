"""generated_test.py CLEAVE PART: the table of promises on generated buckets.

Two laws hold for every mix of switches. A bug never leaves its promise kept, and nothing else
breaks a promise or keeps it from being tried. CLEAVE_SEED chooses other mixes.
"""
import json
import os
import random
import sys
import unittest
from concurrent.futures import ThreadPoolExecutor

from scripted_test import main, run
from testing.bucket import Bucket

CLEAVE = os.path.abspath(sys.argv.pop(1))
SEED = int(os.environ.get("CLEAVE_SEED", 1))
READS, LISTING = "read-after-write", "listing-after-write"
CREATE, SWAP = "if-none-match", "if-match"
BUGS = {
    "stale-reads": {READS}, "stale-after-conditions": {READS}, "stale-after-uploads": {READS},
    "damages-reads": {READS},
    "late-listing": {LISTING}, "hides-truncation": {LISTING}, "same-token": {LISTING},
    "no-token": {LISTING}, "ignores-token": {LISTING}, "empty-pages-for-ever": {LISTING},
    "ignores-if-none-match": {CREATE}, "marker-blocks-create": {CREATE},
    "ignores-if-match": {SWAP}, "refuses-if-match": {SWAP}, "if-match-on-absent": {SWAP},
    "etag-of-next-version": {SWAP}, "etag-of-length": {SWAP}, "deletes-skip-lock": {SWAP},
    "puts-skip-lock": {CREATE, SWAP}, "check-then-store": {CREATE, SWAP},
    "parts-ignore-conditions": {CREATE, SWAP}, "refused-puts-happen": {CREATE, SWAP},
}
LIMITS = ["one-write-a-second", "one-attempt-a-second"]
HABITS = ["throttles", "fails-after-writes", "opaque-etags", "changing-etags", "conflicts",
          "short-pages", "versions", "absent-deletes-fail", "no-uploads", "denies-abort", *LIMITS]
# With these habits, no client could meet the bug.
HIDDEN_BY = {
    **dict.fromkeys(["stale-after-uploads", "parts-ignore-conditions"],
                    {"no-uploads", "denies-abort"}),
    **dict.fromkeys(["deletes-skip-lock", "puts-skip-lock", "check-then-store"],
                    {"one-attempt-a-second"}),
}


def wrong_cells(switches):
    broken = set().union(*(BUGS.get(switch, ()) for switch in switches))
    # A limited bucket needs its time, and any other its operations, however busy the machine is.
    load = (["--time-limit", "12s", "--rate", 0] if set(switches) & set(LIMITS) else
            ["--ops", 900, "--rate", 0])
    with Bucket(*switches) as bucket:
        before = bucket.contents()
        done = run(CLEAVE, "test", "s3", "--connect", bucket.url(), "--yes", "--json", *load,
                   "--seed", SEED, "--op-timeout", "30s", "--store", f"store/{bucket.server_port}",
                   env={"PATH": os.environ["PATH"], "HOME": os.getcwd(),
                        "AWS_ACCESS_KEY_ID": "AKID", "AWS_SECRET_ACCESS_KEY": "only-for-tests"})
        wrong = [] if bucket.contents() == before else [f"left: {bucket.contents()}"[:300]]
    rows = json.loads(done.stdout or "{}").get("promises")
    if not rows:
        return [*wrong, f"no table: {done.stderr[-300:]}"]
    for row in rows:
        right = ("broken" if row["test"] in broken else
                 "not tried" if row["test"] == "durability" else "kept")
        if row["state"] != right:
            wrong.append(f"{row['test']}: {row['state']}: {row['evidence']}")
    if done.returncode != int(bool(broken)):
        wrong.append(f"exit code {done.returncode}")
    return wrong


def mixes(bug):
    """Each habit is in one of them. The first has no limit, and each other one has one."""
    habits = [habit for habit in HABITS if habit not in HIDDEN_BY.get(bug, ())]
    groups = [[], *([limit] for limit in LIMITS if limit in habits)]
    others = [habit for habit in habits if habit not in LIMITS]
    random.Random(f"{SEED} {bug}").shuffle(others)
    for number, habit in enumerate(others):
        groups[number % len(groups)].append(habit)
    return [[bug, *group] for group in groups]


class Laws(unittest.TestCase):
    def hold_on(self, buckets):
        with ThreadPoolExecutor(3) as pool:
            for switches, wrong in zip(buckets, pool.map(wrong_cells, buckets)):
                print("wrong" if wrong else "right", *switches, flush=True)
                with self.subTest(switches):
                    self.assertEqual(wrong, [])


class Habits(Laws):
    def test_a_habit_alone_breaks_no_promise(self):
        self.hold_on([[habit] for habit in HABITS])


class Bugs(Laws):
    def test_each_bug_breaks_only_its_own_promises(self):
        self.hold_on([mixes(bug)[0] for bug in BUGS])


class Limits(Laws):
    def test_a_limit_on_the_writes_of_a_name_hides_no_bug(self):
        self.hold_on([mix for bug in BUGS for mix in mixes(bug)[1:]])


if __name__ == "__main__":
    main()
