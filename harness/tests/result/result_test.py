"""result_test.py CLEAVE: --json prints one result that fits its schema, however a command ends."""
import json
import os
import shutil
import signal
import subprocess
import sys
import time
import unittest
from pathlib import Path

from jsonschema import Draft7Validator

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
from scripted_test import ROOT, main, needs_namespaces, run  # noqa: E402

CLEAVE = Path(sys.argv.pop(1)).absolute()
SCHEMA = Draft7Validator(json.loads((ROOT / "targets/schemas/result.schema.json").read_text()))
# Users' scripts must accept further keys, but this release must describe all of its own.
OF_RUN = Draft7Validator(json.loads(
    (ROOT / "targets/schemas/run-results.schema.json").read_text(),
    object_hook=lambda part: {"additionalProperties": False, **part} if "properties" in part
    else part))
BRIEF = ["--nodes", 1, "--nemesis", "none", "--rate", 200, "--ops", 100]
# The limit holds only inside the new user namespace.
NO_NAMESPACES = ["unshare", "-r", "sh", "-c",
                 'echo 0 >/proc/sys/user/max_net_namespaces && "$@"', "-"]


def without_namespaces():
    if subprocess.call([*NO_NAMESPACES, "true"]) != 0:
        raise unittest.SkipTest("the limits of a user namespace cannot be set")
    return NO_NAMESPACES


def store(**fields):
    Path("store.json").write_text(json.dumps({
        "name": "s", "offers": {"set": ["add", "read"]}, "nodes": 1, "start": ["s-server"],
        "ready": ["false"], "client": ["true"]} | fields))
    return "store.json"


class Result(unittest.TestCase):
    def expect(self, status, code, command, *words, before=(), **options):
        done = run(*before, CLEAVE, command, "--json", *words, **options)
        result = json.loads(done.stdout)
        SCHEMA.validate(result)
        self.assertEqual((result["status"], done.returncode), (status, code), done.stderr)
        return result

    def test_bad_usage_has_a_result_too(self):
        for command in "test", "explore", "check", "replay":
            self.assertIn("is missing", self.expect("bad-usage", 254, command)["message"])
            self.assertIn("--zzz", self.expect("bad-usage", 254, command, "x", "--zzz")["message"])
            self.expect("bad-usage", 254, command, "nowhere")

    def test_check_keeps_its_fields_and_names_the_report(self):
        history = ROOT / "harness/package/write_skew.edn"
        result = self.expect("invalid", 1, "check", history, "--report", "page.html")
        self.assertEqual((result["verdict"], result["file"]), ("invalid", str(history)))
        self.assertEqual(result["anomalies"][0]["kind"], "write skew")
        self.assertEqual(result["report"], os.path.abspath("page.html"))

    def test_a_failure_names_its_anomaly_and_its_report(self):
        needs_namespaces()
        valid = self.expect("valid", 0, "test", "raft", *BRIEF)
        self.assertEqual(valid["anomalies"], [])
        bug = ["raft", "--bug", "lost-update-cas", "--nodes", 3]
        failed = self.expect("invalid", 1, "test", *bug, "--nemesis", "none")
        for result in valid, failed:
            OF_RUN.validate(json.loads(Path(result["directory"], "results.json").read_text()))
        again = self.expect("invalid", 1, "replay", failed["directory"], "--runs", 2)
        found = self.expect("invalid", 1, "explore", *bug, "--first", "--no-shrink",
                            "--workload", "register", "--jobs", 1)
        for result in failed, again, found:
            self.assertIn(result["anomalies"][0]["name"], result["message"])
            self.assertIn(result["report"], result["message"])
            self.assertTrue(Path(result["report"]).is_file())
        self.assertEqual((again["runs"], found["failed"]), (2, 1))
        self.expect("valid", 0, "replay", valid["directory"], "--runs", 1, "--on-failure", "hold")
        self.expect("unsupported", 255, "replay", failed["directory"], before=without_namespaces())

    def test_only_what_the_machine_lacks_is_unsupported(self):
        needs_namespaces()
        for words in ["test", "raft"], ["explore", "raft", "--budget", "20s"]:
            lack = self.expect("unsupported", 255, *words, before=without_namespaces())
            self.assertIn("max_net_namespaces", lack["message"])
        self.expect("unsupported", 255, "test", "etcd", "--release", "3.4.16")
        self.expect("unsupported", 255, "test", "etcd", env=os.environ | {"PATH": "/nowhere"})
        self.expect("unsupported", 255, "test", store(start=["true"], check=["false"]))
        self.assertIn("no program s-server", self.expect("error", 255, "test", store())["message"])
        self.expect("error", 255, "test", "etcd", "--bin", ".")
        self.assertIn("--store", self.expect("error", 255, "test", "raft", "--store",
                                             "store.json/x")["message"])

    def test_a_program_that_would_not_be_started_is_refused(self):
        shutil.copy("/bin/true", "other")
        for target, words in (store(), 'not begin with "other"'), ("etcd", "takes a folder"):
            self.assertIn(words, self.expect("bad-usage", 254, "test", target, "--bin",
                                             "other")["message"])

    def start(self, folder):
        needs_namespaces()
        test = self.enterContext(subprocess.Popen(
            [CLEAVE, "test", "raft", "--json", "--time-limit", "1h", "--nemesis", "none", "--nodes",
             "1", "--rate", "20", "--store", folder],
            stdout=subprocess.PIPE, stderr=subprocess.PIPE))
        self.addCleanup(test.kill)
        log = Path(folder, "latest/harness.log")
        while test.poll() is None and not (log.exists() and "phase main" in log.read_text()):
            time.sleep(0.05)
        return test

    def test_an_interrupted_run_has_a_result(self):
        test = self.start("interrupted")
        test.terminate()
        self.assertEqual(json.loads(test.communicate()[0])["status"], "interrupted")

    def test_the_run_ends_when_its_reader_does(self):
        test = self.start("orphan")
        test.stdout.close()
        test.stderr.close()
        self.assertEqual(test.wait(120), -signal.SIGTERM)
        self.assertTrue(Path("orphan/latest/report.html").exists())


main()
