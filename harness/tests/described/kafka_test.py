"""kafka_test.py CLEAVE CLASS: a safe Kafka is valid, and a documented weakness is by design."""
import json
import sys
import tempfile
import unittest
from pathlib import Path

from scripted_test import needs_namespaces, run, run_and_report

CLEAVE = sys.argv.pop(1)


class Kafka(unittest.TestCase):
    def judge(self, exit_code, options, faults):
        """Returns the output, and the result of the checker of logs."""
        needs_namespaces()
        installed = run(CLEAVE, "install", "kafka")
        if installed.returncode != 0:
            self.skipTest(installed.stdout + installed.stderr)
        with tempfile.TemporaryDirectory() as folder:
            Path(folder, "faults.json").write_text(json.dumps({"faults": faults}))
            done = run(CLEAVE, "test", "kafka", *options.split(), "--schedule", "faults.json",
                       "--concurrency", 3, "--rate", 50, "--op-timeout", "20s", cwd=folder)
            self.assertEqual(done.returncode, exit_code, done.stdout + done.stderr)
            results = json.loads(Path(folder, "store/latest/results.json").read_text())
        return done.stdout, next(one for one in results["checkers"] if one["checker"] == "log")


def lost_answers(percent):
    return [{"after": {"ok": 20}, "f": "start-answer-lost",
             "value": {"nodes": ["n1", "n2", "n3"], "percent": percent}},
            {"after": {"ok": 100}, "f": "stop-answer-lost"}]


class Valid(Kafka):
    def test_a_group_consumes_each_record_once_although_answers_are_lost(self):
        _, log = self.judge(0, "--workload log-group --ops 300", lost_answers(3))
        self.assertGreater(log["data"]["consumed"], 0)


class Invalid(Kafka):
    def test_retries_without_idempotence_append_twice_by_design(self):
        said, log = self.judge(1, "--set idempotence=false --ops 200", lost_answers(25))
        self.assertIn("duplicate", log["data"]["anomalies"])
        self.assertIn("idempotence=true", said)


run_and_report()
