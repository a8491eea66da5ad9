"""http_test.py CLEAVE [CLASS]: requests in a target file, and the facts that nodes tell."""
import json
import shutil
import sqlite3
import subprocess
import sys
from contextlib import closing

from described_test import CLEAVE, HERE, Case

from scripted_test import run_and_report

SERVER = HERE / "testdata/http_store.py"
AT = "http://{ip}:{port}"
CALM = ["--nemesis", "none", "--concurrency", "4", "--op-timeout", "30s", "--rate", "300"]


def put(path, **more):
    return {"method": "PUT", "url": AT + path, "body": {"v": "{value}"}, **more}


def register(**read):
    return {"read": {"url": AT + "/{key}", "value": "$.item.v",
                     "answers": [{"status": 404, "means": "absent"}], **read},
            "write": put("/{key}")}


class HttpCase(Case):
    def store(self, *habits, **fields):
        (self.folder / "shared.db").unlink(missing_ok=True)
        return {"name": "web", "nodes": 1, "ports": {"port": 7000}, "ready": "tcp://{ip}:{port}",
                "start": [sys.executable, str(SERVER), "{ip}", "{dir}", *habits],
                "client": {"register": register()}, **fields}


class Requests(HttpCase):
    def store(self, *habits, **fields):
        return super().store(*habits, shared_paths=["."], **fields)

    def written(self):
        with closing(sqlite3.connect(self.folder / "shared.db")) as database:
            return database.execute("select key, value from log").fetchall()

    def test_a_rude_server_causes_no_false_alarm_and_sees_no_write_twice(self):
        client = {"set": {"add": put("/set"), "read": {"url": AT + "/set", "value": "$[*].v"}}}
        self.run_store(0, self.store("rude", client=client), "--workload", "set", "--ops", "600",
                       "--nemesis", "none", "--op-timeout", "400ms", "--rate", "300")
        self.assertEqual(len(self.written()), len(set(self.written())))
        adds = [event for event in self.events() if event["f"] == "add"]
        self.assertNotIn("fail", {event["type"] for event in adds})
        errors = json.dumps([event["error"] for event in adds if event["type"] == "info"])
        # An answer that is only late still counts, so no timeout need be left.
        for error in "connection-closed", "status-307", "nonsense":
            self.assertIn(error, errors)

    def test_an_answer_that_is_wrongly_called_definite_shows(self):
        store = self.store("rude", http={"answers": [{"status": "3xx", "means": "abort"}]})
        self.run_store(1, store, *CALM, "--ops", "1500")

    def test_every_data_type_works(self):
        client = {"register": register(),
                  "counter": {"add": put("/sum"), "read": AT + "/sum"},
                  "ids": {"generate": {"method": "PUT", "url": AT + "/id", "value": "$.id"}}}
        for workload in "register", "counter", "unique-ids":
            self.run_store(0, self.store(client=client), *CALM, "-w", workload, "--ops", "100")

    def test_probes_setup_actions_and_the_dump_are_requests(self):
        token = {"X-Token": "{token}"}
        store = self.store(
            "token", nodes=2, consensus_terms=True, leader_only=False,
            ready={"url": AT + "/status"}, from_setup={"token": "secret"},
            setup={"method": "PUT", "url": AT + "/setup", "values": {"token": "$.token"}},
            leader={"url": AT + "/status", "expect": {"$.leader": "$.me"}, "term": "$.term"},
            client={"register": register() | {"write": put("/{key}", headers=token)}},
            settings={"note": 'a "b" &c/d'},
            actions={"note": put("/{note}", headers=token, body={"v": "{note}"})},
            audit={"dump": {"url": AT + "/all", "each": "$.items", "name": "$.k", "value": "$.v"}})
        output = self.run_store(0, store, *CALM[2:], "--nemesis", "note", "--time-limit", "2s")
        self.assertIn("one leader in each of 1 observed term", output)
        self.assertIn("the replicas on n1, n2 agree", output)
        self.assertIn(('a "b" &c/d', 'a "b" &c/d'), self.written())
        found = subprocess.run(["grep", "-rl", "s3cr3t", "store"], cwd=self.folder, check=False)
        self.assertEqual(found.returncode, 1)

    def test_a_response_without_the_value_is_quoted(self):
        store = self.store(client={"register": register(value="$.item.value")})
        output = self.run_store(255, store, *CALM, "--ops", "500")
        self.assertIn('"client.register.read" does not fit', output)
        self.assertIn('{"item": {"v": ', output)

    def test_mistakes_are_named_with_their_place(self):
        for read, words in [({"url": "http://localhost/{key}"}, "whose host is a placeholder"),
                            ({"url": AT + "/all"}, '"read" must send {key}'),
                            ({"url": AT + "/{key}/{nod}"}, "did you mean 'node'?"),
                            ({"value": "item.v"}, "a path such as"),
                            ({"metod": "GET"}, "did you mean 'method'?"),
                            ({"answers": [{"status": 404, "means": "absnt"}]}, "'absent'?")]:
            output = self.run_store(254, self.store(client={"register": register(**read)}))
            self.assertIn(words, output)
            self.assertRegex(output, "client.{1,2}register")

    def test_a_running_store_gets_only_keys_with_the_prefix(self):
        store = self.store(client={"register": register(), "counter": {
            "add": put("/sum"), "read": AT + "/sum"}})
        self.write("store.json", store)
        script = (f'ip link set lo up; {sys.executable} {SERVER} 127.0.0.1 . & '
                  'trap "kill $!" EXIT; '
                  'until (: </dev/tcp/127.0.0.1/7000) 2>&-; do sleep .1; done; '
                  '"$0" test store.json --connect http://127.0.0.1:7000 --yes --ops 100')
        subprocess.run(["unshare", "-rn", "bash", "-c", script, CLEAVE], cwd=self.folder,
                       check=True, capture_output=True)
        self.assertEqual({key[:6] for key, _ in self.written()}, {"cleave"})
        output = self.run_store(254, store, "--connect", "http://127.0.0.1:7000", "-w", "counter")
        self.assertIn("could touch your data", output)


class Facts(HttpCase):
    SOURCE = {"ask": {"url": AT + "/facts",
                      "values": {"index": "$.state.index", "sum": "$.state.sum"}},
              "at": {"index": ["sum"]}, "every": "20ms"}

    def watch(self, code, habit, *sources, more=()):
        store = self.store(habit, nodes=3, facts=list(sources))
        # A violation stops the run, so a long one only gives a busy machine the time to show it.
        return self.run_store(code, store, *CALM, "--ops", "12000" if code else "1200", *more)

    def test_replicas_that_agree_are_valid(self):
        output = self.watch(0, "", self.SOURCE | {"committed": ["index"]})
        self.assertRegex(output, r"nodes agreed at \d+ positions of index; index never went back")

    def test_a_difference_that_heals_stops_the_run_and_is_found_again(self):
        self.assertRegex(self.watch(1, "differs", self.SOURCE),
                         "(?s)INVALID: state-differs in sum.*state-differs: [^\n]*n2")
        self.assertLess(len(self.events()), 20000)
        self.assertIn("differ in `sum`", self.cleave(1, "check", "store/latest"))
        self.assertIn("<th>sum</th><td><mark>", self.stored("report.html"))
        self.watch(0, "differs", self.SOURCE, more=["--no-facts"])

    def test_only_a_committed_position_must_not_go_back(self):
        output = self.watch(1, "goes-back", self.SOURCE | {"committed": ["index"]})
        self.assertIn("position-went-back: n2 went back", output)
        self.watch(0, "goes-back", self.SOURCE)

    def test_a_check_without_two_nodes_at_one_position_says_so(self):
        self.assertIn("no two nodes were seen at one position", self.watch(0, "apart", self.SOURCE))

    def test_a_command_may_tell_the_facts(self):
        source = {"ask": ["echo", '{"index": 1, "who": "{node}"}'], "at": {"index": ["who"]}}
        self.assertIn("state-differs", self.watch(1, "", source))

    def test_a_broken_rule_is_named_and_found_again(self) -> None:
        source = {"ask": ["echo", '{"commit": 8, "last": 7}'], "always": ["commit <= last"]}
        self.assertIn("INVALID: rule-broken (commit <= last)", self.watch(1, "", source))
        self.assertIn("<th>commit</th><td><mark>8</mark>", self.stored("report.html"))
        self.assertIn("broke the rule", self.cleave(1, "check", "store/latest"))
        self.assertIn("breaks `commit <= last`", self.cleave(255, "doctor", "store.json"))

    def test_a_misspelt_rule_is_no_pass(self) -> None:
        self.assertIn("mean 'index'", self.watch(254, "", self.SOURCE | {"durable": "indx"}))
        source = {"ask": ["echo", "a=1"], "always": "a < b", "optional": True}
        store = self.store("", facts=[source])
        self.assertIn("was never evaluated", self.run_store(2, store, *CALM, "--ops", "100"))

    def test_the_logs_show_two_leaders(self):
        source = {"log": "elected at term (?P<term>[0-9]+)", "role": "leader"}
        self.assertIn("both led in term 7", self.watch(1, "twins", source))
        self.assertIn("one leader in each of 1", self.watch(0, "", source))
        self.assertEqual(json.loads(self.stored("results.json"))["verdict"], "valid")


class EtcdFacts(Case):
    def revisions(self, *options):
        """Returns the last revision whose hash was recorded, and the number of writes."""
        if not shutil.which("etcd"):
            self.skipTest("etcd is not installed")
        self.cleave(0, "test", "etcd", "--nodes", "3", "--nemesis", "none", "--workload", "set",
                    "--op-timeout", "30s", "--rate", "20", "--no-audit", *options)
        facts = map(json.loads, self.stored("facts.jsonl").splitlines())
        told = [fact["position"]["revision"] for fact in facts if "position" in fact]
        writes = [event for event in self.events() if (event["f"], event["type"]) == ("add", "ok")]
        return max(told, default=0), len(writes)

    def test_the_hashes_are_compared_until_the_end(self):
        last, writes = self.revisions("--ops", "30")
        self.assertGreater(last, writes)

    def test_no_hash_counts_after_a_compaction(self):
        last, writes = self.revisions("--ops", "150", "--set", "compact-every=1s")
        self.assertIn("finished scheduled compaction", self.stored("nodes/n1/etcd.log"))
        self.assertLess(last, writes)

    def test_a_leader_that_is_replaced_may_forget_its_term(self):
        if not shutil.which("etcd"):
            self.skipTest("etcd is not installed")
        steps = [{"after": {"ok": 5}, "f": "start-remove-member", "value": {"shape": "leader"}},
                 {"after": {"ms": 1}, "f": "stop-remove-member"}]
        self.cleave(0, "test", "etcd", "--nodes", "3", "--workload", "set", "--ops", "60",
                    "--op-timeout", "30s", "--rate", "20", "--no-audit",
                    "--schedule", self.write("s.json", {"faults": steps}))
        done = [event["value"] for event in self.events() if event["f"] == "action"]
        self.assertEqual((done[-1]["step"], done[-1]["node"]), ("wipe", done[0]["node"]))


if __name__ == "__main__":
    run_and_report()
