"""mistakes_test.py CLEAVE [CLASS]: a target file that is wrong in one place."""
import json
import random
import shutil
import sys

from connected_test import AT, ConnectedCase
from http_test import CALM, HttpCase, put, register

from scripted_test import run_and_report

CORRECT = json.dumps({
    "name": "web",
    "client": {"register": {
        "read": {"url": AT + "/kv/{key}", "value": {"path": "$.v", "match": "([0-9]+)"},
                 "answers": [{"status": 404, "means": "absent"}]},
        "write": {"method": "PUT", "url": AT + "/kv/{key}", "body": {"v": "{value}"},
                  "expect": {"$.ok": True},
                  "answers": [{"status": 503, "text": "busy", "means": "abort"}]}}},
    "facts": [{"ask": {"url": AT + "/status",
                       "values": {"role": "$.state", "term": "$.epoch", "index": "$.applied",
                                  "hash": "$.digest"}},
               "leader": "Boss", "at": {"index": ["hash"]}}]})
# For each bug of the store, the mistakes that could hide it. OTHER is the port of another server.
MISTAKES = {
    "forgets": [('/kv/{key}", "value', '/kw/{key}", "value'), ('/kv/{key}", "b', '/kw/{key}", "b'),
                ('"$.v"', '"$.w"'), ('"$.v"', '"$.w", "default": null'), ("[0-9]", "[a-z]"),
                ("404", "410"), ("404", "200"), ('"absent"', '"abort"'), ('{"v":', '{"w":'),
                ("$.ok", "$.fine"), ("true", "false"), ("503", "500"), ("busy", "idle"),
                ('"PUT"', '"POST"'), ('{port}/kv/{key}", "value', 'OTHER/kv/{key}", "value')],
    "twins": [("/status", "/state"), ("{port}/status", "OTHER/status"), ("$.state", "$.role"),
              ("$.epoch", "$.term"), ("$.epoch", "$.state"), ("Boss", "Leader"), ("Boss", "Hand"),
              ('"role"', '"state"'), ('"term"', '"epoch"')],
    "differs": [("$.applied", "$.index"), ("$.applied", "$.state"), ("$.digest", "$.hash"),
                ("$.digest", "$.nothing"), ("$.digest", "$.state")]}


class OneMistake(ConnectedCase):
    def verdict(self, bug, text):
        # The servers of the earlier runs would go on polling.
        self.doCleanups()
        self.setUp()
        data, lots = {}, random.Random(1)

        def node(number, request):
            if request.path == "/status":
                return 200, {"state": "Boss" if number == 0 or bug == "twins" else "Hand",
                             "epoch": 3, "applied": "0x1f", "nothing": None,
                             "digest": f"d{number * (bug == 'differs')}"}
            if request.command == "GET" or not request.path.startswith("/kv/"):
                lost = request.path not in data or (bug == "forgets" and lots.random() < 0.3)
                return (404, "not found") if lost else (200, {"v": data[request.path]})
            if request.command != "PUT" or "v" not in request.sent:
                return 400, "bad request"
            if lots.random() < 0.1:
                return 503, "busy"
            data[request.path] = request.sent["v"]
            return 200, {"ok": True}

        urls = ",".join(f"http://127.0.0.1:{self.serve(lambda r, _, n=n: node(n, r)).port}"
                        for n in range(3))
        store = json.loads(text.replace("OTHER", str(self.serve().port)))
        said = self.run_store((0, 1, 2, 255), store, "--connect", urls, "--yes", "--facts",
                              "--seed", 1, "--ops", 200, "--op-timeout", "9s", "--recovery-time", 0)
        return json.loads(self.stored("results.json"))["verdict"], said

    def test_no_mistake_hides_a_bug_in_silence_or_blames_without_a_quote(self):
        self.assertEqual(self.verdict("", CORRECT)[0], "valid")
        for bug, mistakes in MISTAKES.items():
            self.assertEqual(self.verdict(bug, CORRECT)[0], "invalid")
            for right, wrong in mistakes:
                with self.subTest(right=right, wrong=wrong):
                    self.assertEqual(CORRECT.count(right), 1)
                    verdict, said = self.verdict(bug, CORRECT.replace(right, wrong))
                    if verdict == "valid":
                        self.assertRegex(said, r'note: "client|(terms|replicas): .*not checked')
                    verdict, said = self.verdict("", CORRECT.replace(right, wrong))
                    if verdict == "invalid":
                        self.assertRegex(said, r"status \d+: |Hand")


class Doctor(HttpCase):
    def doctor(self, code, *habits, **fields):
        self.write("store.json", self.store(*habits, **fields))
        said = self.cleave(code, "doctor", "store.json")
        if code == 255:
            shutil.rmtree(said.split("logs are in ")[1].split()[0])
        return " ".join(said.split())

    def test_a_file_that_fits_is_shown_with_its_ports_and_stray_files(self):
        start = ["sh", "-c", '[ -e {dir}/stray ] || echo >{dir}/stray; echo >own; exec "$@"', "-",
                 *self.store()["start"]]
        said = self.doctor(
            0, nodes=2, start=start,
            client={"register": register(), "counter": {"add": put("/sum"), "read": AT + "/sum"}},
            leader={"url": AT + "/status", "expect": {"$.leader": "$.me"}, "term": "$.term"},
            facts=[{"log": "elected at term (?P<term>[0-9]+)", "role": "leader"}])
        for words in ["n1 n2 status 404: an empty body → absent", "n1 listens on 10.42.0.1:7000",
                      "counter: writes work on n1, n2", "n1 leads in term 7", "n1: leads, term 7",
                      "n2 was ready again", f"{self.folder}/stray", '"audit" with a "dump"']:
            self.assertIn(words, said)
        self.assertNotIn("/own", said)
        self.assertFalse((self.folder / "store").exists())

    def test_each_misfit_is_a_problem(self):
        for words, fields in [
                ('lacks "value" ($.v)', {"client": {"register": register(value="$.v")}}),
                ('[{"status":404,"means":"absent"}]',
                 {"client": {"register": register(answers=[])}}),
                ('"leader" succeeds on n1, n2', {"leader": AT + "/status", "nodes": 2}),
                ('"hash" of facts[0]',
                 {"facts": [{"ask": AT + "/status", "at": {"term": ["hash"]}}]}),
                ("exited with 3", {"start": [sys.executable, "-c", "exit(3)"]})]:
            self.assertIn(words, self.doctor(255, **fields))

    def test_a_node_whose_final_reads_do_not_fit_is_not_blamed(self):
        store = self.store(client={"register": register(value={"match": r"(\d\d?)"})})
        said = self.run_store(2, store, *CALM, "--ops", "400", "--seed", "1",
                              "--recovery-time", "1s")
        self.assertIn("the target file does not fit its reads", said)

    def test_data_of_an_earlier_run_is_a_problem(self):
        self.doctor(0, private_files=False)
        said = self.cleave(255, "doctor", "store.json")
        shutil.rmtree(said.split("logs are in ")[1].split()[0])
        self.assertIn("keep the data of earlier runs", " ".join(said.split()))

    def test_a_wrong_pattern_for_the_log_is_named(self):
        for code, pattern, words in [(0, "chosen at term (?P<term>.*)", "no line of a log matches"),
                                     (2, "elected (?P<term>.*)", 'such as "at term 7"')]:
            store = self.store("twins", nodes=2, facts=[{"log": pattern, "role": "leader"}])
            self.assertIn(words, self.run_store(code, store, *CALM, "--ops", "60"))

    def test_a_fault_finds_the_leader_by_the_facts(self):
        store = self.store(nodes=3, facts=[{"log": "at term (?P<term>[0-9]+)", "role": "leader"}])
        self.run_store((0, 2), store, *CALM[2:], "--nemesis", "pause:leader", "--time-limit", "2s",
                       "--seed", "1")
        struck = [event["value"] for event in self.events()
                  if (event["f"], event["type"]) == ("start-pause", "info")]
        self.assertEqual({(*fault["nodes"], fault.get("instead-of")) for fault in struck},
                         {("n1", None)})


if __name__ == "__main__":
    run_and_report()
