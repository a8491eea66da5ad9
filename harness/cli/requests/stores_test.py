"""stores_test.py CLEAVE: the requests and the audit of each store work with its real server."""
import json
import os
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

CLEAVE = sys.argv.pop(1)
NIGHTLY = os.environ.get("CLEAVE_NIGHTLY") == "1"
AGREE, SOUND, RESTARTED = "agree on", "integrity check passes", "restart"
# The options, and what the audit must say. The skipped requests meet known bugs.
STORES = [
    ("etcd --nodes 1", ['"snapshot"', RESTARTED]),
    ("etcd --nodes 3 --skip-requests txn-with-revision", [AGREE, RESTARTED]),
    ("postgres", [SOUND, '"pg_basebackup"', RESTARTED]),
    ("postgres --topology standby", [AGREE, SOUND, RESTARTED]),
    ("mariadb", [SOUND, RESTARTED]),
    ("mariadb-replicas --nodes 2", [AGREE, SOUND, RESTARTED]),
    ("zookeeper", [AGREE, SOUND, RESTARTED]),
    ("mongodb", [AGREE, SOUND, RESTARTED]),
    ("rabbitmq --nodes 3 --skip-requests queue-delete", [AGREE, RESTARTED]),
]


class Stores(unittest.TestCase):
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

    def test_most_requests_succeed_and_the_audit_checks_everything(self):
        for options, words in STORES if NIGHTLY else STORES[:1]:
            with self.subTest(options), tempfile.TemporaryDirectory() as folder:
                said = self.run_api(folder, 0, *options.split(),
                                    "--ops", "2000" if NIGHTLY else "500")
                audit = re.search(r"audit: valid .*", said)[0]
                for word in words:
                    self.assertIn(word, audit)
                self.assertGreaterEqual(int(re.search(r"(\d+) of \d+ kinds", said)[1]), 5, said)

    @unittest.skipUnless(NIGHTLY, "it needs CLEAVE_NIGHTLY=1")
    def test_a_queue_whose_replica_does_not_answer_is_named(self):
        queue = {"queue": "api000-a", "durable": True, "arguments": {"x-queue-type": "quorum"}}
        stop = {"call": "ra:stop_server(quorum_queues, {'%2F_api000-a', node()})"}
        requests = [{"text": f"queue_declare {json.dumps(queue)}"},
                    {"text": f"eval {json.dumps(stop)}"}]
        with tempfile.TemporaryDirectory() as folder:
            given = Path(folder, "given.json")
            given.write_text(json.dumps({"version": 1, "requests": requests}))
            self.assertIn("n1 (its replica of the queue api000-a does not answer",
                          self.run_api(folder, 2, "rabbitmq", "--nodes", "3", "--requests", given))


unittest.main()
