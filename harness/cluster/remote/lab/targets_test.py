"""Each kind of target on the ssh hosts of lab.sh. It is started like lab_test.py."""
import json
import socket
import unittest
from pathlib import Path

import lab_test
from lab_test import HOSTS, fault_events, sh

STRANGER = "10.77.0.200"


class HostsWithTargets(lab_test.Lab):
    state = lab_test.Hosts.state
    start_etcd = lab_test.Hosts.start_etcd

    def setUp(self):
        sh(f"ip address add {STRANGER}/24 dev lab")
        super().setUp()
        self.describe(ssh=HOSTS)

    def test_failovers(self):
        self.cleave("test etcd --failovers 4", 0, "switchover")

    def answer_to(self, source, port, request):
        """What the first node says to a client at this address; None if it cannot connect."""
        try:
            connection = socket.create_connection(("10.77.0.1", port), 3, (source, 0))
        except TimeoutError:
            return None
        with connection:
            connection.settimeout(60)
            connection.sendall(request)
            return connection.recv(1000)

    def survives(self, target, node, faults, ports, request=b"", refusal=None):
        """Meanwhile a stranger tries each port."""
        began = self.await_fault

        def try_ports(run, last):
            history = Path("store/latest/history.jsonl")
            lab_test.wait_for(lambda: run.poll() is not None or
                              history.exists() and '"ok"' in history.read_text(), 200)
            self.assertIsNone(run.poll(), Path("output").read_text())
            for port in ports:
                answer = self.answer_to(STRANGER, port, request)
                if refusal:
                    self.assertIn(refusal, answer)
                else:
                    self.assertIsNone(answer, port)
            began(run, last)

        self.await_fault = try_ports
        self.one_by_one(target, [(fault, {"nodes": [node]}) for fault in faults],
                        {"ms": 2000})
        record = json.loads(Path("store/latest/test.json").read_text())
        self.assertRegex(record["target"]["version"], r"\d+\.\d+")

    def test_raft(self):
        self.survives("raft", "n2", ["pause", "cpu", "clock", "oom-kill", "power-loss", "damage"],
                      [8080, 8081])

    def test_etcd(self):
        """Only the hosts have the folder of --bin."""
        for host in HOSTS:
            sh(f"on {host} sh", "mkdir /build; ln -s /usr/bin/etcd /build")
        self.cleave("test etcd --bin /srv", 255, "no program `etcd` in /srv on n1")
        self.survives("etcd --bin /build", "n2", ["replace"], [2379, 2380])

    def test_redis(self):
        self.survives("redis-sentinel", "n2", ["replace"], [6379, 26379])

    def test_postgres(self):
        startup = b"\0\0\0\x17\0\3\0\0user\0postgres\0\0"
        self.survives("postgres --topology sync-standby", "n2", ["kill"], [5432], startup,
                      b"no pg_hba.conf entry")

    def test_mariadb(self):
        self.survives("mariadb", "n1", ["cpu", "power-loss"], [3306], b"", b"not allowed")

    def test_galera(self):
        self.survives("galera", "n2", ["kill"], [4567])

    def test_described(self):
        self.survives("ovsdb", "leader", ["kill"], [6641, 6644])

    def act(self, target: str, actions: list[str]) -> None:
        steps = [{"after": {"ok": 10}, "f": f"{edge}-{action}"}
                 for action in actions for edge in ["start", "stop"]]
        run = self.schedule(target, steps, 250)
        self.await_fault(run, steps[-1]["f"])
        self.interrupt(run)
        done = {event["value"]["action"] for event in fault_events()
                if event["f"] == "action" and (event.get("value") or {}).get("succeeded")}
        self.assertEqual(done, set(actions), json.dumps(fault_events()))

    def test_actions(self) -> None:
        self.act("etcd", ["compact", "defragment", "backup", "move-leader", "remove-member"])
        self.act("ovsdb", ["compact", "backup", "move-leader"])
        self.assert_as_before()
        self.start_etcd()
        self.act("etcd", ["compact", "defragment", "move-leader"])

    def test_points(self) -> None:
        for fault, how in [("crash-point", "kill"), ("crash-point", "power-loss"),
                           ("error-point", "eio"), ("stall-point", "file")]:
            self.one_by_one("raft", [(fault, {"how": how, "call": "sync"})], {"ms": 1000})
        self.cleave("test raft --nemesis crash-point --time-limit 20s --rate 30", 0,
                    "points: valid")

    def test_migrations(self):
        self.cleave("test postgres-backup", 255, "share no files")
        self.cleave("test mariadb-dump --rate 30")


if __name__ == "__main__":
    unittest.main()
