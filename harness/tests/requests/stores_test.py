"""stores_test.py CLEAVE CLASS: each store's requests and audit work with its real server."""
import json
import os
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from scripted_test import needs_namespaces, run_and_report

CLEAVE = sys.argv.pop(1)
TARGETS = Path(__file__).resolve().parents[3] / "targets"
AGREE, SOUND, RESTARTED = "agree on", "integrity check passes", "restart"
# The options, and what the audit must say.
STORES = [
    ("etcd --nodes 1", ['"snapshot"', RESTARTED]),
    ("etcd --nodes 3", [AGREE, RESTARTED]),
    ("postgres", [SOUND, '"pg_basebackup"', RESTARTED]),
    ("postgres --topology standby", [AGREE, SOUND, RESTARTED]),
    ("mariadb", [SOUND, RESTARTED]),
    ("mariadb-replicas --nodes 2", [AGREE, SOUND, RESTARTED]),
    ("zookeeper", [AGREE, SOUND, RESTARTED]),
    ("mongodb", [AGREE, SOUND, RESTARTED]),
    # A queue that is deleted and declared again at once can lack a replica: see its README.
    ("rabbitmq --nodes 3 --skip-requests queue-delete", [AGREE, RESTARTED]),
]


def listed(value: str | list[str]) -> list[str]:
    return [value] if isinstance(value, str) else value


def past_known_bugs(options: str) -> list[str]:
    """The requests are random, so a run skips each kind that meets a known bug in any release."""
    target, given, kinds = options.split()[0], f"{options} --nemesis none ", set()
    for file in TARGETS.glob("*/known-bugs.json"):
        known = json.loads(file.read_text())
        for bug in known["bugs"]:
            safe = [text for texts in listed(bug.get("unless", [])) for text in texts.split("|")]
            if target in listed(bug.get("targets", known["targets"])) and not any(
                    text in given for text in safe):
                kinds.update(listed(bug.get("skip", [])))
    return ["--skip-requests", ",".join(sorted(kinds))] if kinds else []


class Case(unittest.TestCase):
    def run_api(self, folder, code, store, *options):
        installed = subprocess.run([CLEAVE, "install", store], capture_output=True,
                                   env=os.environ | {"CLEAVE_NO_INSTALL": "1"})
        if installed.returncode != 0 or os.geteuid() != 0:
            self.skipTest("it needs root, and the store is not installed")
        os.chmod(folder, 0o755)
        try:
            done = subprocess.run(
                [CLEAVE, "test", store, *options, "--workload", "api", "--nemesis", "none",
                 "--rate", "500", "--op-timeout", "30s", "--time-limit", "3m", "--audit",
                 "--store", folder],
                stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=600)
        except subprocess.TimeoutExpired:
            self.fail("The run did not end:\n" + Path(folder, "latest/harness.log").read_text())
        said = done.stdout + done.stderr
        self.assertEqual(done.returncode, code, said)
        return said

    def expect_full_audit(self, options, words, requests):
        with self.subTest(options), tempfile.TemporaryDirectory() as folder:
            said = self.run_api(folder, 0, *options.split(), *past_known_bugs(options),
                                "--ops", str(requests))
            audit = re.search(r"audit: valid .*", said)[0]
            for word in words:
                self.assertIn(word, audit)
            self.assertGreaterEqual(int(re.search(r"(\d+) of \d+ kinds", said)[1]), 5, said)


class OneStore(Case):
    def test_requests_succeed_and_the_audit_checks_everything(self):
        self.expect_full_audit(*STORES[0], 500)

    def test_the_audit_does_not_wait_for_a_lease_that_a_client_still_renews(self) -> None:
        needs_namespaces()
        # The last of an odd number of operations acquires the lock.
        options = ("etcd --nodes 1 --workload lock --lease 2 --nemesis none --concurrency 1 "
                   "--ops 11 --op-timeout 30s --seed 1 --audit --store")
        with tempfile.TemporaryDirectory() as folder:
            done = subprocess.run([CLEAVE, "test", *options.split(), folder], text=True,
                                  stdin=subprocess.DEVNULL, capture_output=True, timeout=600)
        self.assertIn("audit: valid", done.stdout, done.stderr)


class AllStores(Case):
    def test_requests_succeed_and_the_audit_checks_everything(self):
        for options, words in STORES:
            self.expect_full_audit(options, words, 2000)

    def run_on_rabbitmq(self, code, requests):
        with tempfile.TemporaryDirectory() as folder:
            given = Path(folder, "given.json")
            given.write_text(json.dumps({"version": 1, "requests": requests}))
            return self.run_api(folder, code, "rabbitmq", "--nodes", "3", "--requests", given)

    def test_the_list_of_many_writers_does_not_fill_the_segments_of_a_stream(self):
        size = re.search(r"^SEGMENT_BYTES = (.*)", (TARGETS / "rabbitmq/api.py").read_text(), re.M)
        stream = {"queue": "api000-a", "durable": True, "arguments": {
            "x-queue-type": "stream", "x-stream-max-segment-size-bytes": int(size[1]),
            "x-max-length-bytes": 10_000_000}}
        message = {"exchange": "", "routing_key": "api000-a", "body": "x" * 100}
        publish = {"text": f"confirm_delivery {{}}\nbasic_publish {json.dumps(message)}"}
        few = {"call": "begin {ok, Dir} = application:get_env(osiris, data_dir), "
                       'Count = length(filelib:wildcard("*/*.segment", Dir)), '
                       "true = Count > 1 andalso Count < 100, ok end"}
        said = self.run_on_rabbitmq(0, [{"text": f"queue_declare {json.dumps(stream)}"},
                                        *[publish] * 400, {"text": f"eval {json.dumps(few)}"}])
        self.assertIn(" ok, 0 failed, 0 unknown", said)

    def test_a_queue_whose_replica_does_not_answer_is_named(self):
        queue = {"queue": "api000-a", "durable": True, "arguments": {"x-queue-type": "quorum"}}
        stop = {"call": "ra:stop_server(quorum_queues, {'%2F_api000-a', node()})"}
        requests = [{"text": f"queue_declare {json.dumps(queue)}"},
                    {"text": f"eval {json.dumps(stop)}"}]
        self.assertIn("n1 (its replica of the queue api000-a does not answer",
                      self.run_on_rabbitmq(2, requests))


run_and_report()
