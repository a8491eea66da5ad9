"""running_jvms_test.py CLEAVE CLASS: --connect leaves a Cassandra without logins as it was.

The test starts the server itself, in a network of its own.
"""
import json
import os
import re
import socket
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

from scripted_test import ROOT, needs_namespaces, run, run_and_report

CLEAVE = sys.argv.pop(1)


class Running(unittest.TestCase):
    def in_own_network(self, target):
        """Runs this test again in namespaces, and returns true only there."""
        if "CLEAVE_BIN" in os.environ:
            subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
            return True
        needs_namespaces()
        installed = run(CLEAVE, "install", target)
        if installed.returncode != 0:
            self.skipTest(installed.stdout + installed.stderr)
        programs = re.search(r" is in (\S+)", installed.stdout + installed.stderr)[1]
        with tempfile.TemporaryDirectory() as folder:
            done = run("unshare", "-rnpf", "--mount-proc", "--kill-child", sys.executable, "-B",
                       Path(__file__).resolve(), CLEAVE, type(self).__name__, cwd=folder,
                       env={**os.environ, "CLEAVE_BIN": programs,
                            "PATH": f"{programs}:{os.environ['PATH']}"})
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return False

    def serve(self, port, command, **options):
        with open("server.log", "w") as log:
            server = subprocess.Popen(command, stdout=log, stderr=log, **options)
        self.addCleanup(server.wait)
        self.addCleanup(server.kill)
        while server.poll() is None:
            with socket.socket() as probe:
                if probe.connect_ex(("127.0.0.1", port)) == 0:
                    return
            time.sleep(0.2)
        self.fail(Path("server.log").read_text()[-3000:])

    def passes(self, target, port):
        done = run(CLEAVE, "test", target, "--connect", f"{target}://a:b@127.0.0.1:{port}", "--yes",
                   "--ops", 100, "--rate", 50, "--concurrency", 2, "--op-timeout", "20s")
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertIn("the server asks for no login", done.stderr)


class Cassandra(Running):
    def test_only_the_keyspace_of_the_run_is_used_and_removed(self):
        if not self.in_own_network("cassandra"):
            return
        from cassandra.cluster import Cluster
        folder, home = ROOT / "targets/cassandra", Path("home").absolute()
        target = json.loads((folder / "cassandra.json").read_text())
        values = {name: one[0] if isinstance(one, list) else one
                  for name, one in target["settings"].items()}
        values.update(ip="127.0.0.1", peers="127.0.0.1", port=19042, interface="")
        text = (folder / "cassandra.yaml").read_text().format(**values)
        config = Path("cassandra.yaml").absolute()
        config.write_text(text.replace("auto_snapshot: false", "auto_snapshot: true"))
        home.mkdir()
        variables = {name: one.format(**values) for name, one in target["environment"].items()}
        variables.update(os.environ, HOME=str(home))
        self.serve(19042, ["bash", folder / "start.sh", config, "0", "1", "127.0.0.1", "", "false"],
                   cwd=home, env=variables)
        with Cluster(port=19042, protocol_version=4, monitor_reporting_enabled=False,
                     connect_timeout=120, control_connection_timeout=120) as cluster:
            session = cluster.connect()
            session.default_timeout = 120
            session.execute("CREATE KEYSPACE cleave WITH replication = "
                            "{'class': 'SimpleStrategy', 'replication_factor': 1}", timeout=60)
            schema = [f"SELECT keyspace_name FROM system_schema.{one}"
                      for one in ("keyspaces", "tables")]
            before = [list(session.execute(query)) for query in schema]
            self.passes("cassandra", 19042)
            self.assertEqual([list(session.execute(query)) for query in schema], before)
        self.assertEqual(list(home.glob("data/cleave*/**/*.db")), [])
        leave = run(sys.executable, "-B", "admin.py", "leave", "127.0.0.1", 19042, cwd=folder,
                    env={**variables, "CLEAVE_RUN_PREFIX": "cleave_1_",
                         "PYTHONPATH": str(ROOT / "targets/clients")})
        self.assertIn("decommissions no node", leave.stderr)
        Path(".jmx-login").rename("hidden")
        stranger = run("sh", "nodetool.sh", "127.0.0.1", "version", cwd=folder, env=variables)
        self.assertIn("Authentication failed", stranger.stdout + stranger.stderr)


run_and_report()
