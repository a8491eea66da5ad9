"""first_runs_test.py CLEAVE [CLASS]: what tests and searches say about an unfinished store."""
import json
import sys

from connected_test import REGISTER, ConnectedCase
from described_test import CALM, HERE
from http_test import AT, HttpCase

from scripted_test import run_and_report

TINY = {"name": "tiny", "nodes": 1, "client": "redis://{ip}:6379",
        "start": [sys.executable, str(HERE / "testdata/tiny_redis.py"), "{ip}"]}


class Verdicts(ConnectedCase, HttpCase):
    def connect(self, code, servers, *options):
        urls = ",".join(f"http://127.0.0.1:{server.port}" for server in servers)
        return self.run_store(code, {"name": "web", "client": {"register": REGISTER}}, *CALM,
                              "--connect", urls, "--yes", "--ops", 200, *options)

    def test_a_read_of_another_keys_value_is_called_that(self):
        def mixes(request, data):
            other = request.path[:-1] + "1"
            if request.command == "GET" and request.path.endswith("k0") and other in data:
                return 200, {"v": data[other]}
            return None

        self.assertRegex(self.connect(1, [self.serve(mixes)], "--key-count", 2),
                         r'read-of-unwritten: A read of key "k0" on n1 returned 1\d{3}, '
                         'which was the value of another key, "k1"')

    def test_a_shared_value_is_another_keys_only_while_that_key_holds_it(self):
        (self.folder / "run").mkdir()
        held, failed = ("write", "b", 7, "ok"), ("write", "a", 7, "fail")
        replaced = ("write", "b", 8, "ok")
        for steps, name, named in [([held, failed], "read-of-failed-write", True),
                                   ([held, replaced, failed], "read-of-failed-write", False),
                                   ([held, replaced], "read-of-unwritten", True),
                                   ([("write", "b", 7, "fail")], "read-of-unwritten", False)]:
            self.write("run/history.jsonl", "".join(
                json.dumps({"process": 0, "type": kind, "f": f, "key": key, "value": value}) + "\n"
                for f, key, value, end in [*steps, ("read", "a", 7, "ok")]
                for kind in ("invoke", end)))
            said = self.cleave(1, "check", "run")
            self.assertIn(name, said)
            self.assertEqual('another key, "b"' in said, named, said)

    def test_a_fault_that_finds_no_leader_says_so(self):
        faults = [{"after": {"ok": 9}, "f": "start-pause", "value": {"shape": "leader"}},
                  {"after": {"ms": 100}, "f": "stop-pause"}]
        leader = {"url": AT + "/status", "expect": {"$.leader": "$.me"}}
        for fields in {}, {"leader": leader, "probe_timeout": "30s"}:
            said = self.run_store((0, 2), self.store(nodes=2, **fields), *CALM[2:], "--ops", 150,
                                  "--rate", 100, "--schedule",
                                  self.write("pause.json", {"faults": faults}))
            gaps = [gap["subject"] for gap in json.loads(self.stored("results.json"))["unchecked"]]
            self.assertEqual("faults on the leader" in gaps, not fields, said)
            self.assertEqual('by "leader" or "facts"' in said, not fields, said)

    def test_a_stale_read_without_a_fault_names_the_weaker_model(self):
        self.assertIn("--consistency eventual", self.connect(1, [self.serve(), self.serve()]))


class Searches(HttpCase):
    def explore(self, code, store, *options):
        self.output = self.folder / f"out{len(list(self.folder.glob('out*')))}"
        return self.cleave(code, "explore", self.write("store.json", store), "--jobs", 1,
                           "--seed", 2, "--output", self.output, *options)

    def choices(self, **fields):
        self.explore((0, 2, 255), self.store(start=["false"], **fields), "--budget", "1s")
        space = json.loads((self.output / "night.json").read_text())["tests"][0]["explore"]["space"]
        return {choice for choice, why_not in space.items() if not why_not}

    def test_a_client_of_commands_gets_a_light_load(self):
        client = {"register": {"read": {"command": ["echo", "{key}"]},
                               "write": {"command": ["echo", "{key}", "{value}"]}}}
        heavy = {"rate=100", "rate=1000", "load=bursts", "load=ballast"}
        self.assertLess(heavy, self.choices())
        self.assertFalse(heavy & self.choices(client=client))
        for options, rate in ([], 50), (["--rate", 1000], 1000):
            self.run_store(255, self.store(start=["false"], client=client), *options)
            self.assertRegex(self.stored("test.json"), rf'"rate": ?{rate}\b')

    def test_a_store_with_a_leader_is_struck_there_at_a_weak_model_too(self):
        weak = {"nodes": 3, "promises": "eventual"}
        aimed = {"order=leaders", "sequence=isolate-leader"}
        self.assertFalse(aimed & self.choices(**weak))
        self.assertLess(aimed, self.choices(**weak, storm={}))
        self.assertIn("sequence=isolate-leader", self.choices(**weak, leader=AT + "/status"))

    def test_a_search_whose_workloads_are_all_refused_tries_each_once(self):
        said = self.explore(255, TINY | {"offers": ["counter"]}, *CALM[:-2], "--budget", "200s")
        self.assertIn("refused workload, 1 run", said)

    def test_a_search_passes_refused_workloads_and_says_first_that_no_fault_is_needed(self):
        store = TINY | {"nodes": 2}
        said = self.explore(1, store, *CALM[:-2], "--budget", "200s", "--first", "--rate", 100)
        self.assertIn("tested too little", said)
        self.assertNotIn("of the environment", said)
        self.assertRegex(said, r"without any fault .* --consistency eventual.\s+Failures")


if __name__ == "__main__":
    run_and_report()
