"""zookeeper_test.py CLEAVE: the integrity check reports a wrong tree, and no past mismatch.

Two real servers run on loopback. A changed value in the follower's log gives it a wrong tree.
"""
import contextlib
import os
import socket
import struct
import subprocess
import sys
import tempfile
import time
import unittest
import zlib
from pathlib import Path

from scripted_test import run_and_report

TARGET = Path(__file__).resolve().parents[3] / "targets/zookeeper"
sys.path.insert(0, str(TARGET))
import audit  # noqa: E402
from wire import Session  # noqa: E402

CLEAVE = sys.argv.pop(1)
HOST = "127.0.0.1"
FOLLOWER, LEADER = 1, 2  # Of servers with the same log, the higher id leads.


def free_ports(count):
    with contextlib.ExitStack() as stack:
        return [stack.enter_context(socket.create_server((HOST, 0))).getsockname()[1]
                for _ in range(count)]


def change_log(path, old, new):
    """A record is a checksum, a size, a transaction, and one byte that ends the record."""
    log, at = bytearray(path.read_bytes().replace(old, new)), 16
    while size := struct.unpack_from("!8xi", log, at)[0]:
        struct.pack_into("!q", log, at, zlib.adler32(log[at + 12:at + 12 + size]))
        at += 13 + size
    path.write_bytes(log)


class Integrity(unittest.TestCase):
    def setUp(self):
        installed = subprocess.run([CLEAVE, "install", "zookeeper"], capture_output=True,
                                   env=os.environ | {"CLEAVE_NO_INSTALL": "1"})
        if installed.returncode != 0:
            self.skipTest("ZooKeeper is not installed")
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)
        ports = free_ports(6)
        self.ports = {FOLLOWER: ports[0], LEADER: ports[1]}
        self.peers = " ".join(f"server.{n}={HOST}:{ports[2 * n]}:{ports[2 * n + 1]}"
                              for n in self.ports)

    @contextlib.contextmanager
    def servers(self):
        with contextlib.ExitStack() as stack:
            for n, port in self.ports.items():
                (self.folder / str(n)).mkdir(exist_ok=True)
                server = stack.enter_context(subprocess.Popen(
                    ["sh", TARGET / "start.sh", str(n), HOST, str(port), "kept", self.peers],
                    cwd=self.folder / str(n), stderr=subprocess.DEVNULL))
                stack.callback(server.kill)
            yield

    def until_ready(self, server, question):
        deadline = time.monotonic() + 120
        while True:
            done = subprocess.run([sys.executable, "-B", TARGET / "audit.py", question, HOST,
                                   str(self.ports[server])], capture_output=True, text=True)
            if done.returncode != audit.NOT_READY:
                return done.returncode
            self.assertLess(time.monotonic(), deadline, done.stderr)
            time.sleep(0.2)

    def change_follower(self, old, new):
        for path in self.folder.glob(f"{FOLLOWER}/version-2/log.*"):
            change_log(path, old, new)

    def test_only_a_mismatch_that_still_holds_is_damage(self):
        with self.servers():
            self.assertEqual(self.until_ready(FOLLOWER, "integrity"), 0)
            with contextlib.closing(Session(HOST, self.ports[FOLLOWER], 10)) as session:
                session.call("create", "/a", "first", [(31, "world", "anyone")], 0)
                session.call("setData", "/a", "second", -1)
                session.call("close")

        self.change_follower(b"first", b"FIRST")
        with self.servers():
            self.assertEqual(self.until_ready(FOLLOWER, "integrity"), 0)
            self.assertGreater(audit.digest_mismatches(HOST, self.ports[FOLLOWER]), 0)
            with contextlib.closing(Session(HOST, self.ports[FOLLOWER], 10)) as session:
                session.call("setData", "/a", "third", -1)
                session.call("close")

        self.change_follower(b"third", b"THIRD")
        with self.servers():
            self.assertEqual(self.until_ready(FOLLOWER, "integrity"), audit.DAMAGED)
            self.assertEqual(self.until_ready(LEADER, "integrity"), 0)


run_and_report()
