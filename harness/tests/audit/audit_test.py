"""audit_test.py CLEAVE [CLASS]: the audit finds each defect of a small store, and nothing else."""
import json
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from scripted_test import data_of, run_and_report

CLEAVE = sys.argv.pop(1)
SCRIPT = str(Path(__file__).resolve().parent / "store.py")
DUMP = {"dump": [sys.executable, "-S", SCRIPT, "dump", "{mode}", "{data}"], "local": "*.seen",
        "patience": "500ms"}
CALM = ["--nemesis", "none", "--ops", "30"]
KILL = {"faults": [{"after": {"ok": 10}, "f": "start-kill", "value": {"nodes": ["n1"]}},
                   {"after": {"ok": 5}, "f": "stop-kill"}]}


class Case(unittest.TestCase):
    def setUp(self):
        self.folder = Path(tempfile.mkdtemp()).resolve()
        self.addCleanup(shutil.rmtree, self.folder)
        self.run_folder = self.folder / "store/latest"

    def cleave(self, code, *arguments):
        done = subprocess.run([CLEAVE, *arguments], cwd=self.folder, stdin=subprocess.DEVNULL,
                              capture_output=True, text=True, timeout=240)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def anomalies(self):
        results = json.loads((self.run_folder / "results.json").read_text())
        return [anomaly for checker in results["checkers"] for anomaly in checker["anomalies"]]


class Audit(Case):
    def store(self, code, mode, audit, *options, nodes=3, leader="n1"):
        def command(role):
            return [sys.executable, "-S", SCRIPT, role, "{mode}", "{data}"]

        # The probe waits for what the server does at its start.
        ready = ["sh", "-c", "flock -n {data}/up true; test $? = 1"]
        store = {"name": "s", "offers": {"set": ["add", "read"]}, "settings": {"mode": mode},
                 "start": command("serve"), "ready": ready, "client": command("client")}
        if mode == "ahead":
            store["leader"] = ["test", "{node}", "=", leader]
        (self.folder / "s.json").write_text(json.dumps(store | ({"audit": audit} if audit else {})))
        (self.folder / "kill.json").write_text(json.dumps(KILL))
        return self.cleave(code, "test", "s.json", "--nodes", str(nodes), "--concurrency", "1",
                           "--op-timeout", "30s", "--keep-data", *(options or CALM))

    def starts(self):
        return len((data_of(self.run_folder) / "nodes/n1/data/starts").read_text())

    def test_a_replica_that_only_lags_or_is_not_ready_yet_agrees(self):
        for mode in "lags", "late":
            said = self.store(0, mode, DUMP | {"patience": "30s"})
            self.assertIn("audit: valid (the replicas on n1, n2, n3 agree on", said)
            self.assertEqual(self.starts(), 1)

    def test_no_node_is_blamed_for_an_object_in_which_another_differs(self):
        said = self.store(1, "diverged-twice", DUMP)
        self.assertIn("The replicas differ in \"other\"", said)
        self.assertNotIn("n2, n3 differs", said)

    def test_a_replica_that_differs_at_the_same_position_has_diverged(self):
        said = self.store(1, "diverged", DUMP)
        self.assertIn("The data of n3 differs from the others' in \"set\"", said)
        [anomaly] = self.anomalies()
        self.assertEqual((anomaly["kind"], anomaly["detail"]["nodes"]),
                         ("diverged in members", ["n3"]))
        self.assertRegex(anomaly["operations"][0]["text"], r"^add \d")
        self.assertIn("members", (self.run_folder / "nodes/n3/audit/dump.jsonl").read_text())
        self.assertIn("differs from the others", (self.run_folder / "junit.xml").read_text())
        page = (self.run_folder / "report.html").read_text()
        self.assertIn("failed the audit", page)
        self.assertRegex(page, r'>Object</th>.*?>n1</th>.*?>n2</th>.*?>n3</th>.*?"value differs"')
        self.assertIn("the last write of this object. The final audit found", page)
        self.assertIn("diverged: The data of n3", self.cleave(1, "check", "store/latest"))
        self.assertNotIn("audit:", self.store(0, "diverged", DUMP, *CALM, "--no-audit"))

    def test_a_replica_that_stays_behind_is_stuck(self):
        self.store(1, "stuck", DUMP, *CALM, "--recovery-time", "1s")
        self.assertEqual([anomaly["name"] for anomaly in self.anomalies()], ["stuck-replica"])

    def test_a_node_that_is_ahead_has_diverged_unless_it_leads(self):
        for leader, name, nodes in [("n1", "diverged", ["n3"]),
                                    ("n3", "stuck-replica", ["n1", "n2"])]:
            self.store(1, "ahead", DUMP, *CALM, "--recovery-time", "1s", leader=leader)
            [anomaly] = self.anomalies()
            self.assertEqual((anomaly["name"], anomaly["detail"]["nodes"]), (name, nodes))

    def test_a_step_that_fails_is_no_difference_and_no_pass(self):
        said = self.store(2, "broken", DUMP)
        self.assertIn("n1, n2 agree on", said)
        self.assertIn("not checked: the data of n3 (it exited with 1: no such table)", said)
        self.assertIn("line 1 is wrong", self.store(2, "half", DUMP))
        self.assertIn("every dump is empty", self.store(2, "empty", DUMP))
        self.assertIn("not checked: the restart of n1",
                      self.store(2, "gone-after-restart", DUMP | {"restart": "kill"}, nodes=1))
        crashes = DUMP | {"integrity": ["sh", "-c", "kill -SEGV $$"]}
        said = self.store(2, "plain", crashes, *CALM, "--json", nodes=1)
        gap = json.loads(said.splitlines()[0])["unchecked"][0]
        self.assertEqual((gap["check"], gap["ending"], gap["subject"]),
                         ("audit", "unfinished", "the integrity of n1"))
        self.assertIn("the integrity of n1", (self.run_folder / "junit.xml").read_text())

    def test_a_step_that_is_not_offered_is_listed_and_never_called_valid(self):
        said = self.store(0, "plain", {"dump": ["sh", "-c", "echo no view >&2; exit 69"]}, nodes=1)
        self.assertIn("audit: skipped (not checked: the data of n1 (no view))", said)
        self.assertIn("Not checked</b>: the data of n1",
                      (self.run_folder / "report.html").read_text())

    def test_a_dump_that_reports_damage_is_an_anomaly(self):
        self.assertIn("INVALID: corrupt", self.store(1, "damaged", DUMP))
        self.assertEqual(self.anomalies()[0]["log-line"], "page 7 has a wrong checksum")

    def test_an_exception_is_as_narrow_as_its_reason(self):
        said = self.store(0, "heartbeat", DUMP)
        self.assertIn("agree on 1 object; not checked: 1 transient object", said)
        self.assertIn("heartbeat (the store keeps changing this)", said)
        self.assertIn("INVALID: diverged", self.store(1, "heartbeat-diverged", DUMP))
        self.assertIn("On n3, this object is transient", self.store(1, "expires", DUMP))

    def test_a_difference_is_held_and_saved_before_the_restart(self):
        audit = DUMP | {"restart": "kill"}
        said = self.store(1, "diverged", audit, *CALM, "--on-failure", "hold")
        self.assertIn("holding at a violation: The data of n3 differs", said)
        self.assertEqual(self.starts(), 1)
        self.store(1, "diverged", audit)
        self.assertEqual(self.starts(), 2)
        saved = data_of(self.run_folder) / "saved/violation/n1/data/starts"
        self.assertEqual(saved.read_text(), "x")
        self.assertIn("phase audit", (self.run_folder / "harness.log").read_text())

    def test_a_store_in_memory_is_restarted_only_on_request(self):
        self.assertNotIn("audit:", self.store(0, "memory", None, nodes=1))
        self.assertEqual(self.starts(), 1)
        for audit in None, DUMP, DUMP | {"position_restarts": True}:
            said = self.store(1, "memory", audit, *CALM, "--audit", nodes=1)
            self.assertIn("INVALID: changed-by-restart", said)
        command = json.loads((self.run_folder / "test.json").read_text())["options"]["command"]
        self.assertIn("--audit", command)
        unless = {"restart": "kill", "restart_unless": "mode=memory"}
        self.store(0, "memory", unless, nodes=1)

    def test_a_run_that_killed_every_node_ends_with_another_restart(self):
        kill = ["--schedule", "kill.json", "--rate", "50", "--time-limit", "1s"]
        self.assertIn("1 final read gave the same answer after a kill and restart",
                      self.store(0, "plain", None, *kill, nodes=1))
        self.assertIn("INVALID: changed-by-restart",
                      self.store(1, "second-restart", None, *kill, nodes=1))

    def test_an_election_before_the_restart_leaves_nothing_unchecked(self):
        self.assertIn("1 final read gave the same answer",
                      self.store(0, "electing", {"restart": "stop"}, *CALM, nodes=1))

    def test_a_store_that_promises_a_restart_must_come_back(self):
        said = self.store(1, "no-restart", {"restart": "stop"}, *CALM, "--recovery-time", "1s",
                          nodes=1)
        self.assertIn("the journal is unreadable", said)
        self.assertIn("did-not-recover", [anomaly["name"] for anomaly in self.anomalies()])

    def test_the_integrity_check_and_each_backup_count(self):
        audit = DUMP | {"integrity": ["sh", "-c", "echo page 7 is torn; exit 65"],
                        "backups": {"whole": DUMP["dump"], "empty": ["true"]}}
        said = self.store(1, "plain", audit, nodes=1)
        self.assertEqual([anomaly["name"] for anomaly in self.anomalies()],
                         ["corrupt", "backup-differs"])
        self.assertIn("page 7 is torn", said)
        row = {"name": "s", "args": " ".join(["s.json --nodes 1 --op-timeout 30s", *CALM])}
        (self.folder / "suite.json").write_text(json.dumps({"tests": [row]}))
        self.cleave(1, "suite", "suite.json", "--output", "night")
        self.assertRegex((self.folder / "night/runs.jsonl").read_text(),
                         '"log_line": ?"page 7 is torn"')
        self.assertIn('the backup "whole" of n1 restores its data', said)

    def test_a_running_store_is_never_audited(self):
        said = self.cleave(254, "test", "redis", "--connect", "redis://127.0.0.1:1", "--audit")
        self.assertIn("a store that it did not start", said)

    def test_the_embedded_store_is_compared_and_restarted(self):
        said = self.cleave(0, "test", "raft", "--nodes", "3", *CALM, "--audit")
        self.assertRegex(said, r"agree on \d+ objects; each of 3 nodes still has its own data")


class RedisAudit(Case):
    def test_a_replica_that_confirms_writes_and_applies_none_has_diverged(self):
        server, sentinel = shutil.which("redis-server"), shutil.which("redis-sentinel")
        if not server or not sentinel:
            self.skipTest("redis-server or redis-sentinel is not installed")
        (self.folder / "redis-sentinel").write_text(f'#!/bin/sh\nexec {sentinel} "$@"\n')
        (self.folder / "redis-server").write_text(
            '#!/bin/sh\ncase $1 in */n3/*) set -- "$@" --rename-command SADD "";; esac\n'
            f'exec {server} "$@"\n')
        for program in self.folder.iterdir():
            program.chmod(0o755)
        said = self.cleave(1, "test", "redis-sentinel", "--nodes", "3", "--workload", "set",
                           "--nemesis", "none", "--ops", "50", "--bin", ".", "--audit")
        self.assertEqual([(anomaly["name"], anomaly["detail"]["nodes"])
                          for anomaly in self.anomalies()], [("diverged", ["n3"])])
        self.assertIn('the backup "rewritten-log" of n1 restores its data', said)


class MariadbAudit(Case):
    def restored_with(self, code, client):
        """Audits MariaDB. This shell command loads its backup, and $real is the usual client."""
        server, real = shutil.which("mariadbd", path="/usr/sbin"), shutil.which("mariadb")
        if not server or not real:
            self.skipTest("mariadb-server is not installed")
        for program in Path(server), *Path(real).parent.glob("mariadb-*"):
            (self.folder / program.name).symlink_to(program)
        (self.folder / "mariadb").write_text(f"#!/bin/sh\nreal={real}\n{client}\n")
        (self.folder / "mariadb").chmod(0o755)
        return self.cleave(code, "test", "mariadb", "--nodes", "1", *CALM, "--bin", ".", "--audit")

    def test_a_statement_that_the_copy_refuses_is_a_damaged_backup(self):
        said = self.restored_with(1, '{ echo "torn;"; cat; } | $real "$@"')
        self.assertEqual([anomaly["name"] for anomaly in self.anomalies()], ["backup-differs"])
        self.assertIn("ERROR 1064", said)

    def test_a_login_that_the_copy_refuses_leaves_the_backup_unchecked(self):
        said = self.restored_with(2, '$real "$@" --password=wrong')
        self.assertEqual(self.anomalies(), [])
        self.assertIn("Access denied", said)


run_and_report()
