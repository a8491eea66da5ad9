"""live_test.py CLEAVE: the parts of the laws that need a running store."""
import json
import os
import sys
import tempfile
import unittest
from pathlib import Path

from scripted_test import needs_namespaces, run, run_and_report

CLEAVE = sys.argv.pop(1)
URL = "http://{ip}:7000/"
ABSENT = [{"status": 404, "means": "absent"}]
REGISTER = {"read": {"url": URL + "get/{key}", "answers": ABSENT},
            "write": {"url": URL + "put/{key}/{value}"}}


def strike(fault):
    return [{"after": {"ok": 10, "f": "write"}, "f": f"start-{fault}", "value": {"nodes": ["n1"]}},
            {"after": {"ms": 300}, "f": f"stop-{fault}"}]


class Live(unittest.TestCase):
    def setUp(self):
        needs_namespaces()

    def play(self, verdict, bug, *words, schedule=None, ops=150, **keys):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory(dir="/var/tmp")))
        (self.folder / "values").mkdir()
        server = [sys.executable, "-S", str(Path(__file__).resolve().with_name("switches_test.py"))]
        target = {"name": "toy", "nodes": 1, "ready": URL + "status", "leader_only": True,
                  "start": [*server, bug, str(self.folder / "values"), "{ip}", "{other.ip}"],
                  "client": {"register": REGISTER}} | keys
        (self.folder / "toy.json").write_text(json.dumps(target))
        (self.folder / "faults.json").write_text(json.dumps(schedule))
        faults = ["--schedule", "faults.json"] if schedule else ["--nemesis", "none"]
        done = run(CLEAVE, "test", "toy.json", *faults, "--ops", ops, "--time-limit", "8m",
                   "--rate", 40, "--op-timeout", "3s", "--recovery-time", "5s", *words,
                   cwd=self.folder)
        self.said = done.stdout + done.stderr
        self.assertIn(verdict.upper(), [line.split(" ")[0].rstrip(":,")
                                        for line in done.stdout.splitlines()], self.said)
        return json.loads(self.stored("results.json"))["summary"]

    def stored(self, name):
        return (self.folder / "store/latest" / name).read_text()

    def test_a_run_ends_once_the_store_has_stood_still_for_its_recovery_time(self):
        summary = self.play("invalid", "stuck", schedule={"faults": strike("kill")}, ops=10**6)
        self.assertRegex(summary["headline"], "^No node served for .* since the kill at ")
        self.assertIn("stopped, because the store has not served", self.said)

    def test_a_store_must_serve_after_the_restart_of_the_audit_whatever_its_dump_shows(self):
        for keys in {}, {"audit": {"dump": URL + "dump", "restart": "kill"}}:
            summary = self.play("invalid", "stuck", "--audit", ops=30, **keys)
            self.assertRegex(summary["headline"], "^No node served again within .* at rest")

    def test_a_halted_replica_is_no_pass_but_a_fixed_primary_is_one(self):
        pause = {"faults": strike("pause")}
        summary = self.play("unknown", "halts", schedule=pause, nodes=3, ops=250)
        self.assertIn("whether n3 ever serves again", summary["unchecked"][0])
        self.play("valid", "fixed-primary", schedule=pause, nodes=3, ops=250)

    def test_a_halted_replica_is_no_pass_in_a_store_with_groups(self):
        groups = [{"name": name, "members": ["n1", "n2", "n3"]} for name in ("g1", "g2")]
        summary = self.play("unknown", "halts", schedule={"faults": strike("pause")}, nodes=3,
                            ops=250, groups=groups, leader=["test", "{id}", "=", "1"])
        self.assertIn("whether n3 ever serves again", " ".join(summary["unchecked"]))

    @unittest.skipUnless(os.access("/dev/fuse", os.W_OK), "this machine has no FUSE")
    def test_a_power_loss_must_meet_more_than_a_pid_file_and_a_log(self):
        twice = {"faults": strike("power-loss") * 2}
        self.play("vacuous", "data-elsewhere", "--no-audit", schedule=twice)
        self.assertIn("power-loss: met none of the store's data", self.said)
        self.play("valid", "none", "--no-audit", schedule={"faults": strike("power-loss")})

    def swaps(self, verdict, bug, cas="put", create=None):
        """A single client makes the store's conditions atomic. The verb "swap" always fails."""
        more = {"cas": [{"url": URL + "get/{key}", "before": "$", "values": {"seen": "$"},
                         "answers": ABSENT},
                        {"url": URL + cas + "/{key}/{new}/{seen}",
                         "answers": [{"status": 412, "means": "conflict"}]}]}
        if create:
            more["create"] = {"url": URL + create + "/{key}/{new}",
                              "answers": [{"status": 412, "means": "mismatch"}]}
        return self.play(verdict, bug, "--concurrency", 1, "--seed", 1, "--ops-per-key", 40,
                         "--no-audit", ops=100, client={"register": REGISTER | more})

    def test_a_cas_that_never_works_is_not_blamed_on_the_recovery(self):
        for create in None, "create":
            self.swaps("vacuous", "none", "swap", create)
            self.assertRegex(self.said, "no cas was ok, .*501")
            self.assertIn("recovery: valid", self.said)

    def test_create_if_absent_is_tested_or_listed_as_not_tried(self):
        self.assertIn("create-if-absent", self.swaps("valid", "creates-twice")["untried"])
        self.swaps("invalid", "creates-twice", create="create")
        summary = self.swaps("valid", "none", create="create")
        self.assertNotIn("create-if-absent", summary["untried"])
        self.swaps("vacuous", "none", create="swap")
        self.assertRegex(self.said, "no cas from null was ok, .*501")

    def test_a_role_needs_no_term(self):
        summary = self.play("valid", "none", ops=30, facts=[{"ask": URL + "status"}])
        self.assertIn('"term" of facts[0]', " ".join(summary["unchecked"]))

    def test_a_schedule_can_cut_a_cluster_before_it_has_served(self):
        cut = [{"at": 0, "f": "start-partition", "value": {"groups": [["n1"], ["n2"], ["n3"]]}},
               {"at": 2, "f": "stop-partition"}]
        self.play("valid", "none", "--no-audit", nodes=3, ops=250,
                  schedule={"from-start": True, "faults": cut})
        history = self.stored("history.jsonl")
        self.assertLess(history.index("start-partition"), history.index('"type":"ok"'))
        self.assertTrue(json.loads(self.stored("schedule.json"))["from-start"])


if __name__ == "__main__":
    run_and_report()
