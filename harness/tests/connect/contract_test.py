"""contract_test.py CLEAVE STORE: what --connect promises, on a real server of one store.

The server has a login, TLS from its own authority, a restricted account and a neighbour's data. It
runs in a network of its own, in which the test reads every packet.
"""
import base64
import contextlib
import json
import os
import re
import signal
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from urllib.parse import quote

from scripted_test import needs_namespaces, run, run_and_report
from testing import brokers, buckets, databases, directories, network
from testing.staging import Staging, until

CLEAVE, NAME = os.path.abspath(sys.argv.pop(1)), sys.argv.pop(1)
STORE: Staging = {**vars(brokers), **vars(buckets), **vars(databases), **vars(directories)}[NAME]()
LOAD = ["--ops", 100, "--rate", 50, "--concurrency", 3, "--op-timeout", "30s", "--seed", 1,
        "--recovery-time", "60s"]
SHORT = [*LOAD, *STORE.one_run]


class Contract(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        network.open_loopback()
        STORE.start()
        cls.before = STORE.contents()
        cls.secrets = [STORE.secret.encode(), quote(STORE.secret, safe="").encode(),
                       base64.b64encode(f"me:{STORE.secret}".encode())]
        cls.tap = network.Tap()

    def tearDown(self):
        self.assertIn("77", self.before)
        with contextlib.suppress(AssertionError):  # A replica may learn of a drop late.
            until(lambda: STORE.contents() == self.before, seconds=30)
        self.assertEqual(STORE.contents(), self.before)
        self.has_no_secret(self.tap.take(), "the network")
        for file in Path("store").rglob("*"):
            if file.is_file():
                self.has_no_secret(file.read_bytes(), file)

    def has_no_secret(self, data, where):
        self.assertFalse(any(secret in data for secret in self.secrets), where)

    def cleave(self, code, command, url, *more, **variables):
        done = run(CLEAVE, command, STORE.target, "--connect", url, "--yes", *more,
                   env={**os.environ, **variables})
        said = done.stdout + done.stderr
        print(said, flush=True)
        self.assertEqual(done.returncode, code, url)
        self.has_no_secret(said.encode(), "the output")
        self.assertNotRegex(said, "Traceback|please remove")
        return re.sub(r"\S+://\S+", "URL", said)  # Its words must not pass for a reason.

    def test_the_right_settings_give_valid_runs(self):
        for workload in STORE.workloads:
            said = self.cleave(0, "test", STORE.url(), "--workload", *workload.split(), *LOAD)
            self.assertRegex(said, "log in as .* over verified TLS")

    def test_the_settings_that_users_already_have_are_honoured(self):
        for url, variables in STORE.usual_settings():
            self.cleave(0, "test", url, *SHORT, **variables)
        for url, code, pattern in STORE.own_cases():
            self.assertRegex(self.cleave(code, "test", url, *SHORT), pattern)

    def test_a_fault_reaches_the_clients_through_tls(self):
        delay = {"nodes": ["n1"], "percent": 100, "ms": 20}
        Path("delay.json").write_text(json.dumps({"faults": [
            {"after": {"ok": 5}, "f": "start-request-delayed", "value": delay},
            {"after": {"ok": 20}, "f": "stop-request-delayed"}]}))
        said = self.cleave(0, "test", STORE.url(), "--schedule", "delay.json", *SHORT)
        self.assertIn("through 1 fault", said)

    def test_a_wrong_password_ends_the_command(self):
        said = self.cleave(255, "test", STORE.url(secret="made-up"), *SHORT)
        self.assertRegex(said, STORE.bad_login)

    def test_a_foreign_authority_or_another_name_ends_the_command(self):
        for url in STORE.url(authority="other-ca.pem"), STORE.url(host="127.0.0.2"):
            self.assertRegex(self.cleave(255, "test", url, *SHORT), STORE.bad_certificate)

    def test_a_relay_without_tls_gets_no_login(self):
        with network.relay_without_tls(STORE.port) as relay:
            self.cleave(255, "test", STORE.url(port=relay.server_address[1]), *SHORT)
        self.assertTrue(relay.used)

    def test_the_place_of_another_team_ends_the_command(self):
        said = self.cleave(255, "test", STORE.foreign_url(), *SHORT)
        self.assertRegex(said, "(?i)auth|denied|perm|access|allowed")

    def test_heal_keeps_a_live_run_and_removes_a_killed_one(self):
        test = subprocess.Popen([CLEAVE, "test", STORE.target, "--connect", STORE.url(), "--yes",
                                 "--store", "store/killed", "--time-limit", "10m",
                                 *map(str, SHORT[2:])], stdin=subprocess.DEVNULL)
        try:
            history = Path("store/killed/latest/history.jsonl")
            until(lambda: test.poll() is not None or history.read_text().count('"ok"') > 10)
            self.assertIn("is running", self.cleave(0, "heal", STORE.url()))
            STORE.inspect_run()
        finally:
            tree = frozen_tree(test.pid)
            arguments = b"".join(Path(f"/proc/{pid}/cmdline").read_bytes() for pid in tree)
            for pid in reversed(tree):
                os.kill(pid, signal.SIGKILL)
            test.wait()
        self.has_no_secret(arguments, "the arguments")
        self.assertNotEqual(STORE.contents(), self.before)
        self.assertIn("removed ", self.cleave(0, "heal", STORE.url()))


def frozen_tree(pid):
    """A process that outlived its parent for a moment would begin to clean up."""
    os.kill(pid, signal.SIGSTOP)
    children = run("ps", "-o", "pid=", "--ppid", pid).stdout.split()
    return [pid, *(one for child in children for one in frozen_tree(int(child)))]


class InOwnNetwork(unittest.TestCase):
    def test_the_contract(self):
        needs_namespaces()
        installed = run(CLEAVE, "install", STORE.server or STORE.target, *STORE.release)
        if installed.returncode != 0:
            self.skipTest(installed.stdout + installed.stderr)
        if STORE.release or STORE.server:  # The clients are those of the usual release.
            run(CLEAVE, "install", STORE.target).check_returncode()
        cache = os.environ.get("XDG_CACHE_HOME") or f"{Path.home()}/.cache"
        release = re.search(r" is in (\S+)", installed.stdout + installed.stderr)
        programs = release[1] if release else (
            f"{cache}/cleave/programs/{STORE.server or STORE.target}/bin")
        with tempfile.TemporaryDirectory() as folder:
            # No variable or file of the caller may add a login.
            variables = {"PATH": f"{programs}:{os.environ['PATH']}:/usr/sbin", "HOME": folder,
                         "PROGRAMS": programs, "XDG_CACHE_HOME": cache, "LANG": "C.UTF-8",
                         "PYTHONPATH": str(Path(__file__).resolve().parents[1])}
            code = subprocess.call(["unshare", "-rnipf", "--mount-proc", "--kill-child",
                                    sys.executable, "-B", Path(__file__).resolve(), CLEAVE, NAME,
                                    "Contract", *sys.argv[2:]], cwd=folder, env=variables)
        self.assertEqual(code, 0)


if "Contract" not in sys.argv:
    sys.argv.insert(1, "InOwnNetwork.test_the_contract")
run_and_report()
