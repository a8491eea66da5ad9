"""clean_up_test.py CLEAVE: a clean-up goes on while it makes progress, and then ends."""
import itertools
import json
import os
import random
import sys
import types
import unittest
from pathlib import Path

from scripted_test import ROOT, main, run

CLEAVE = os.path.abspath(sys.argv.pop(1))
RUN = "cleave_20270105_0123456789ab_"
sys.path.insert(0, str(ROOT / "targets/clients"))
import cleave_data  # noqa: E402

cleave_data.access.RUN_PREFIX = RUN
# Each look at the clock takes a second, so that a round has only a few requests.
cleave_data.time = types.SimpleNamespace(monotonic=itertools.count().__next__, sleep=lambda _: None)


class Store(cleave_data.Data):
    """Its scan visits one slot at a time. Each request may be throttled."""
    create = names = None

    def __init__(self, chance, locked=()):
        self.chance, self.locked, self.scans = chance, locked, 0
        self.slots = [{f"other{slot}"} for slot in range(chance.randrange(1, 200))]
        for name in ["owner", *locked, *range(chance.randrange(100))]:
            chance.choice(self.slots).add(f"{RUN}{name}")
        self.throttles = chance.choice([0, 0.2])

    def own(self):
        return {name.removeprefix(RUN) for slot in self.slots for name in slot if RUN in name}

    def owner(self, prefix):
        return "me"

    def pages(self, start, cursor):
        for slot in range(int(cursor or 0), len(self.slots)):
            self.scans += 1
            yield sorted(self.slots[slot]), str(slot + 1)

    def remove(self, name):
        if self.chance.random() < self.throttles or name.removeprefix(RUN) in self.locked:
            raise OSError("refused")
        if name.endswith("owner") and self.own() != {"owner"}:
            sys.exit("the owner went too early")
        for slot in self.slots:
            slot.discard(name)


def drop(store):
    """Like Cleave, it repeats a round that has failed."""
    cursor, failures = "", 0
    for _ in range(1000):
        try:
            line = cleave_data._drop(store, cursor)
        except OSError:
            if (failures := failures + 1) == 3:
                return False
            continue
        if not line["more"]:
            return True
        assert line["cursor"] != cursor
        cursor, failures = line["cursor"], 0
    raise AssertionError("the clean-up has no end")


class Rounds(unittest.TestCase):
    def test_a_large_or_throttling_store_is_scanned_once_and_loses_only_the_run(self):
        for seed in range(200):
            store = Store(random.Random(seed))
            self.assertTrue(drop(store), seed)
            self.assertEqual(store.slots, [{f"other{slot}"} for slot in range(len(store.slots))])
            self.assertLess(store.scans, len(store.slots) + 30, seed)

    def test_a_name_that_cannot_be_removed_ends_the_clean_up_and_keeps_the_owner(self):
        for seed in range(100):
            store = Store(random.Random(seed), ["locked"])
            self.assertFalse(drop(store), seed)
            self.assertLessEqual({"locked", "owner"}, store.own())

    def test_a_list_goes_on_at_its_cursor(self):
        for seed in range(50):
            store = Store(random.Random(seed))
            lines = cleave_data._list(store, "")
            while lines and lines[-1].get("more"):
                lines += cleave_data._list(store, lines.pop()["cursor"])
            self.assertEqual({line["prefix"] for line in lines}, {RUN})
            self.assertEqual(store.scans, len(store.slots))


class Cursors(unittest.TestCase):
    def heal(self, last):
        """The program needs three calls for each step, and its second one fails once."""
        Path("calls").write_text("")
        Path("data.sh").write_text(f"""
            echo "$1 $CLEAVE_CURSOR" >>{Path.cwd()}/calls
            case $1-$CLEAVE_CURSOR in
              list-a) echo '{{"prefix": "{RUN}", "owner": ""}}' ;;
              *-) echo '{{"more": true, "cursor": "a"}}' ;;
              drop-a) [ "$(grep -c 'drop a' calls)" -gt 1 ] || exit 1
                      echo '{{"more": true, "cursor": "b"}}' ;;
              drop-b) echo '{json.dumps(last)}' ;;
            esac""")
        Path("mine.json").write_text(json.dumps({
            "name": "mine", "offers": {"register": ["read"]}, "client": ["true"],
            "connect": {"schemes": ["mine"], "data": ["sh", "data.sh"]}}))
        done = run(CLEAVE, "heal", "mine.json", "--connect", "mine://127.0.0.1", "--yes", "--ended",
                   RUN[:-1])
        return done.stdout + done.stderr, Path("calls").read_text().splitlines()

    def test_each_call_gets_the_last_cursor_also_after_an_error(self):
        said, calls = self.heal({})
        self.assertEqual(calls, ["list ", "list a", "drop ", "drop a", "drop a", "drop b"], said)
        self.assertIn("removed the keys", said)

    def test_a_cursor_that_stays_is_no_progress(self):
        self.assertIn("makes no progress", self.heal({"more": True, "cursor": "b"})[0])


main()
