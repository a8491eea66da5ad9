"""stores_test.py CLEAVE: the requests and the audit of each store work with its real server."""
import os
import re
import subprocess
import sys
import tempfile
import unittest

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
    ("rabbitmq --nodes 3", [AGREE, RESTARTED]),
]


class Stores(unittest.TestCase):
    def test_most_requests_succeed_and_the_audit_checks_everything(self):
        for options, words in STORES if NIGHTLY else STORES[:1]:
            with self.subTest(options), tempfile.TemporaryDirectory() as folder:
                installed = subprocess.run([CLEAVE, "install", options.split()[0]],
                                           env=os.environ | {"CLEAVE_NO_INSTALL": "1"},
                                           capture_output=True)
                if installed.returncode != 0 or os.geteuid() != 0:
                    self.skipTest("it needs root, and the store is not installed")
                os.chmod(folder, 0o755)
                done = subprocess.run(
                    [CLEAVE, "test", *options.split(), "--workload", "api", "--nemesis", "none",
                     "--ops", "2000" if NIGHTLY else "500", "--rate", "500", "--op-timeout", "30s",
                     "--time-limit", "3m", "--audit", "--store", folder],
                    stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=600)
                said = done.stdout + done.stderr
                self.assertEqual(done.returncode, 0, said)
                audit = re.search(r"audit: valid .*", said)[0]
                for word in words:
                    self.assertIn(word, audit)
                self.assertGreaterEqual(int(re.search(r"(\d+) of \d+ kinds", said)[1]), 5, said)


unittest.main()
