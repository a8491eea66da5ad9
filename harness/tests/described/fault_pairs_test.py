"""fault_pairs_test.py CLEAVE CLASS: two rows of faults are refused together, or can be injected.

One run keeps a row active on n2, and meanwhile starts and stops each later row on n3.
"""
import json
import re
import signal
import subprocess
import time

from described_test import CLEAVE, HERE, Case
from fault_rows_test import LOAD, MEMBERS, PROBE, UPGRADE, step, store

from scripted_test import run_and_report

SCHEMA = (HERE.parents[2] / "targets/schemas/schedule.schema.json").read_text()
# These come first, because they clash with others, or because their healing needs all nodes.
FIRST = ["membership", "replace", "upgrade"]
SELECTORS = ["stall-point:log", "crash-point:kill", "crash-point:power-loss",
             "crash-point:power-loss-strict"]
NAMES = re.findall(r'"start-([a-z-]+)"', SCHEMA)
# A storm has its own rule for the faults that may join it.
ROWS = [row for row in dict.fromkeys(FIRST + NAMES + SELECTORS)
        if row not in ("delete-pod", "storm")]
ON_LINKS = {"partition", "hold", "delay", "loss", "duplicate", "reorder", "corrupt", "rate",
            "reset", "flap"}
OPTIONS = {"upgrade": UPGRADE,
           "command": ["--fault-inject", "touch on", "--fault-heal", "rm -f on",
                       "--fault-prove", "test -e on"]}


def fault_of(row):
    return row.partition(":")[0]


def start_and_stop(row, node):
    fault, _, selector = row.partition(":")
    value = {"links": [f"{node}>n1"]} if fault in ON_LINKS else {"nodes": [node]}
    if fault.endswith("-point"):
        value |= {"how": selector} if selector else {}
        value |= {} if selector == "log" else {"call": "write"}
        fault += "#" + node
    return [step("start-" + fault, 0, **value), step("stop-" + fault, 0)]


class Pairs(Case):
    def play(self, first, others):
        """Ends the run after its last step. Returns its exit code and its output."""
        steps = start_and_stop(first, "n2")[:1]
        steps += [one for row in others for one in start_and_stop(row, "n3")]
        steps.append(step("stop-pause#last", 0))
        runs = self.folder / first.replace(":", "-")
        command = [CLEAVE, "test", self.write("store.json", store("writes", **PROBE, **MEMBERS)),
                   *LOAD, "--schedule", self.write("s.json", {"faults": steps}), "--store", runs,
                   "--time-limit", "200s", "--keep-going", "--recovery-time", "1s",
                   *(word for row in [first, *others] for word in OPTIONS.get(row, []))]
        self.history = runs / "latest/history.jsonl"
        with open(self.folder / "output", "w") as output, subprocess.Popen(
                command, cwd=self.folder, stdout=output, stderr=output) as run:
            while run.poll() is None:
                if self.history.exists() and "#last" in self.history.read_text():
                    run.send_signal(signal.SIGINT)
                    break
                time.sleep(0.2)
        return run.returncode, (self.folder / "output").read_text()

    def refused_beside(self, first):
        others = ROWS[ROWS.index(first) + 1:]
        refused = set()
        code, said = self.play(first, others)
        while clash := re.search(r"(\S+) cannot be combined with ([a-z-]+)", said):
            self.assertEqual(code, 254, said)
            new = {clash[1], clash[2]} - {first, fault_of(first)} - refused
            if len(new) == 2:  # Two later rows clash, so ask about one of them alone.
                code, said = self.play(first, [clash[1]])
                self.assertEqual(code, 254, said)
                continue
            self.assertEqual(len(new), 1, said)
            refused |= new
            others = [row for row in others if fault_of(row) not in refused]
            code, said = self.play(first, others)
        self.assertLess(code, 254, said)
        starts = [event for event in map(json.loads, self.history.read_text().splitlines())
                  if event["f"].startswith("start-") and event["type"] == "info"]
        self.assertEqual([(e["f"], e["value"]["error"]) for e in starts if "error" in e], [])
        self.assertEqual(len(starts), 1 + len(others), said)
        return refused


class Upgrade(Pairs):
    def test_every_later_row_works_through_the_wrapper_of_the_target(self):
        self.assertIn("partition", ROWS)
        self.assertEqual(self.refused_beside("upgrade"), set())


class FirstThird(Pairs):
    START = 0

    def test_only_changes_of_members_refuse_another_row(self):
        clashes = {"membership": {"replace", "upgrade", "damage", "disk-lies"}}
        for row in ROWS[self.START:-1:3]:
            with self.subTest(row):
                self.assertEqual(self.refused_beside(row), clashes.get(row, set()))


class SecondThird(FirstThird):
    START = 1


class LastThird(FirstThird):
    START = 2


if __name__ == "__main__":
    run_and_report()
