"""stacks_test.py CLEAVE [CLASS]: an application's processes and clients, beside its store."""
import json
import shutil
import unittest
from pathlib import Path

from described_test import HERE, Case

from scripted_test import needs_namespaces, run_and_report

AT = "http://{ip}:8000/"
UNAVAILABLE = [{"status": 503, "means": "temporarily-unavailable"}]
STACK = {"name": "stack", "ready": "tcp://{ip}:8000",
         "start": ["python3", "-S", str(HERE / "testdata/stack.py"), "{role}", "{ip}", "{db}"],
         "client": {"set": {"add": AT + "add/{value}",
                            "read": {"url": AT + "read", "answers": UNAVAILABLE}}}}
LIGHT = ["--rate", 30, "--concurrency", 2, "--no-audit"]


def after(cue, f, *nodes):
    return {"after": cue, "f": f} | ({"value": {"nodes": nodes}} if nodes else {})


class Roles(Case):
    def setUp(self):
        needs_namespaces()
        super().setUp()

    def marks(self, name):
        return [event for event in self.events() if event["f"] == name and event["type"] == "info"]

    def test_a_lag_cuts_the_leader_from_its_standby_and_not_from_the_service(self):
        stack = STACK | {"nodes": 4, "roles": {"db": 2, "app": 2}, "serves": "app",
                         "leader": {"url": AT + "leads"}}
        said = self.run_store(1, stack, "--failovers", 1, "--nemesis", "kill,partition",
                              "--rate", 100, "--no-audit")
        self.assertIn("crash + lag", said)
        self.assertIn("lost", said)
        self.assertNotIn('"absent"', said)
        lag = json.loads(self.stored("schedule.json"))["faults"][0]
        self.assertEqual((lag["f"], lag["value"]["groups"]),
                         ("start-partition#lag", [["n1"], ["n2"]]))

    def test_the_verdict_names_the_roles_that_no_fault_has_hit_alone(self):
        stack = STACK | {"nodes": 3, "roles": {"db": 1, "app": 2}, "serves": "app"}
        for victims, untried in [(["n2"], ["db"]), (["all"], ["db", "app"])]:
            steps = [after({"ok": 5}, "start-kill", *victims), after({"ms": 100}, "stop-kill")]
            said = self.run_store(0, stack, *LIGHT, "--ops", 90,
                                  "--schedule", self.write("kill.json", {"faults": steps}))
            said = " ".join(said.split())
            self.assertEqual([role for role in ("db", "app") if f"kill:{role})" in said], untried)

    def test_a_worker_that_exits_by_design_starts_again_unless_a_fault_holds_it(self):
        stack = STACK | {"nodes": 3, "roles": {"db": 1, "worker": 2}, "serves": "db",
                         "exits": [{"code": 1, "log": "the database is away"}],
                         "ready": ["sh", "-c", "grep -q working {logs}/server.log || "
                                               "curl -fs http://{ip}:8000/leads"]}
        steps = [after({"ok": 5}, "start-pause", "db"),
                 after({"log": "is away", "node": "n3", "ms": 200}, "start-kill", "n3"),
                 after({"ms": 1500}, "stop-pause"),
                 after({"log": "working", "node": "n2"}, "stop-kill")]
        said = self.run_store((0, 2), stack, *LIGHT, "--time-limit", "12s",
                              "--schedule", self.write("pause.json", {"faults": steps}))
        self.assertNotIn("was down after the last fault", said)
        self.assertNotIn("already runs", said)
        self.assertIn("n2", [mark["value"]["node"] for mark in self.marks("server-exit")])
        for node in ("n2", "n3"):
            self.assertEqual(self.stored(f"nodes/{node}/server.log").count("working"), 2, said)


class SplitBrains(Case):
    """The clients of a workload file reach the leaders of both sides of a partition."""

    WORKLOAD = """
        import socket
        from cleave_workload import *

        class Client:
            def __init__(self, store):
                self.server = socket.create_connection((store.host, int(store.port)))
            def ping(self, key, value):
                if value:
                    raise Unknown("crash")
            def close(self):
                self.server.close()

        class Pings(Workload):
            def ops(self, t):
                yield op("ping", 1)
                for _ in range(1000):
                    yield op("ping")
            def check(self, history):
                yield from ()
        """

    def split(self, *target):
        needs_namespaces()
        steps = [{"after": {"ok": 20}, "f": "start-partition", "value": {"shape": "leader"}},
                 {"after": {"leader": "new", "ms": 3000}, "f": "stop-partition"}]
        self.cleave((0, 2), "test", *target, "--workload", self.write("pings.py", self.WORKLOAD),
                    "--schedule", self.write("split.json", {"faults": steps}), "--rate", 30,
                    "--concurrency", 6, "--time-limit", "15s", "--no-audit")
        events = self.events()
        self.assertIn(("info", "crash"), [(event["type"], event.get("error")) for event in events])
        healed = next(event["time"] for event in events if event["f"] == "stop-partition")
        served = {event["node"] for event in events
                  if event["type"] == "ok" and healed - 10**9 < event["time"] < healed}
        self.assertEqual(len(served), 2, served)

    @unittest.skipUnless(shutil.which("redis-sentinel"), "needs Redis")
    def test_redis(self):
        self.split("redis-sentinel", "--nodes", 3)

    @unittest.skipUnless(Path("/usr/lib/postgresql").exists(), "needs PostgreSQL")
    def test_postgres(self):
        self.split("postgres", "--topology", "standby")


if __name__ == "__main__":
    run_and_report()
