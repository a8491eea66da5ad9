"""requests_test.py CLEAVE [CLASS]: the workload api, from a user's file to a shrunk script."""
import json
import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from scripted_test import as_one_file, run_and_report

CLEAVE = sys.argv.pop(1)
SHRINK = ["shrink", "store/latest", "--runs", "1", "--output", "small", "--yes"]
QUICK = ["--nemesis", "none", "--op-timeout", "30s", "--concurrency", "3", "--rate", "0"]
# Its bugs: it forgets to log "double" for a key that is locked, or crashes if that key is dropped.
# With "forget-and-count", each key also has a revision, so one forgotten write changes later keys.
SERVER = as_one_file("""
import json, os, sys
from toy_http import listen
data, locked, log, applied, jammed = {}, set(), open("log", "a+", buffering=1), [], []
def apply(command, key, *number):
    applied.append(key)
    if command == "note": return
    if sys.argv[2] == "forget-and-count":
        data[key + "-revision"] = len(applied) - applied.count("start")
    if command == "set": data[key] = int(number[0])
    if command == "lock": locked.add(key)
    if command == "double": data[key] = 2 * data.get(key, 0) + 1
    if command == "drop": data.pop(key, None)
log.seek(0)
for line in log: apply(*line.split())
needed = {"forget-after-kill": 1, "forget-after-two-kills": 2}.get(sys.argv[2], 0)
forgets = sys.argv[2].startswith("forget") and applied.count("start") >= needed
print("note start", file=log)
def get(path):
    if path == "/ready": return 503 if "ready" in jammed else 200, ""
    if "dump" in jammed: return 503, ""
    lines = [json.dumps({"name": key, "value": value}) for key, value in data.items()]
    return 200, "".join(line + "\\n" for line in lines)
def answer(method, path, _):
    if method == "GET": return get(path)
    words = path[1:].split("/")
    if words[0] == "never": return 400, ""
    if sys.argv[2] == "read-only" and "start" in applied and words[0] != "lock": return 400, ""
    if sys.argv[2] == "keeps-nothing": return 200, "done"
    if words[0] == "jam": jammed.append(words[1])
    if words[0] == "drop" and words[1] in locked and sys.argv[2] == "crash": os.abort()
    apply(*words)
    if not (words[0] == "double" and words[1] in locked and forgets):
        print(*words, file=log)
    return 200, "done"
listen((sys.argv[1], 7000), answer, threads=False).serve_forever()
""")
REQUESTS = as_one_file("""
from cleave_api import Api, Connection, Rejected, Template
from toy_http import request
class Client(Connection):
    def __init__(self, store): self.host = store.host
    def send(self, text):
        status, _ = request((self.host, 7000), "POST", "/" + text.replace(" ", "/"), timeout=600)
        if status != 200: raise Rejected("no such command")
class Requests(Api):
    length, shares = 20, [1]
    templates = {name: Template(name + " {scope}:{word}", always=True)
                 for name in ("lock", "double", "drop", "never")} | {"set": Template(
                     "set {scope}:{word} {small}", always=True)}
""")
STORE = {"name": "toy", "nodes": 1, "offers": {"register": ["read", "write"]}, "client": ["false"],
         "settings": {"bug": ["none", "forget", "forget-after-kill", "forget-after-two-kills",
                              "forget-and-count", "crash", "read-only", "keeps-nothing"]},
         "api": "requests.py", "ready": "http://{ip}:7000/ready",
         "start": [sys.executable, "-S", "{dir}/server.py", "{ip}", "{bug}"],
         "audit": {"dump": "http://{ip}:7000/", "restart": "kill", "patience": "1s"}}


class Case(unittest.TestCase):
    def setUp(self):
        self.folder = Path(tempfile.mkdtemp()).resolve()
        self.addCleanup(shutil.rmtree, self.folder)
        for name, text in ("server.py", SERVER), ("requests.py", REQUESTS), \
                          ("toy.json", json.dumps(STORE)):
            (self.folder / name).write_text(text)

    def cleave(self, code, *arguments):
        environment = os.environ | {"PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}"}
        done = subprocess.run([CLEAVE, *arguments], cwd=self.folder, env=environment, text=True,
                              stdin=subprocess.DEVNULL, capture_output=True, timeout=400)
        if code is not None:
            self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def play(self, code, requests, kills, *options):
        faults = [fault for at in kills for fault in (
            {"at": at, "f": "start-kill", "value": {"nodes": ["n1"]}},
            {"at": at + 0.2, "f": "stop-kill"})]
        (self.folder / "faults.json").write_text(json.dumps({"faults": faults}))
        (self.folder / "given.json").write_text(json.dumps({"version": 1, "requests": requests}))
        return self.cleave(code, "test", "toy.json", "--workload", "api", "--requests",
                           "given.json", "--schedule", "faults.json", "--rate", "0",
                           "--op-timeout", "30s", *options)

    def invoked(self, history):
        events = map(json.loads, (self.folder / "store/latest" / history).read_text().splitlines())
        return [e for e in events if e["type"] == "invoke"]

    def sent(self, history):
        return [e["value"] for e in self.invoked(history) if e["f"] == "request"]


class Requests(Case):
    def test_the_share_of_kinds_is_told_and_judged_again_without_the_file(self):
        output = self.cleave(0, "test", "toy.json", "--workload", "api", *QUICK, "--ops", "400",
                             "--skip-requests", "drop")
        self.assertIn("3 of 4 kinds succeeded at least once, which is 75%; never ok: never", output)
        for request in self.sent("history.jsonl"):
            self.assertIn(request["scope"], request["text"])
        (self.folder / "requests.py").unlink()
        (self.folder / "store/latest/results.json").unlink()
        self.cleave(0, "check", "store/latest")
        self.assertIn("3 of 4 kinds", (self.folder / "store/latest/results.json").read_text())

    def test_a_forgotten_write_is_shrunk_to_its_two_requests(self):
        self.assertIn("changed-by-restart", self.cleave(
            1, "test", "toy.json", "--workload", "api", "--set", "bug=forget", *QUICK, "--ops=400"))
        self.assertIn("stored requests", self.cleave(254, "shrink", "store/latest"))
        self.assertIn("to 2 requests and no faults: failed 1 of 1 fresh run",
                      self.cleave(1, *SHRINK))
        self.assertRegex((self.folder / "small/script.txt").read_text(),
                         r"\n#.*\nlock (api000:.)\ndouble \1\n$")
        self.assertRegex((self.folder / "small/report.html").read_text(), r"\d → 2<[^→]*requests<")
        self.cleave(0, "test", "toy.json", "--workload", "api", *QUICK, "--requests",
                    "small/requests.json")

    def test_a_crash_names_no_scope_and_is_shrunk_all_the_same(self):
        texts = ["set api000:a 1", "lock api001:b", "double api000:a", "drop api001:b"]
        requests = [{"text": text, "scope": text.split()[1][:6]} for text in texts]
        self.play(1, requests, [], "--set", "bug=crash", "--recovery-time", "0")
        self.assertIn("to 2 requests and no faults", self.cleave(1, *SHRINK))

    def test_a_fault_takes_turns_with_the_requests_and_stands_between_them_in_the_script(self):
        texts = ["set api000:a 1", "lock api000:b", "drop api000:a", "double api000:b"]
        requests = [{"text": text, "step": step} for text, step in zip(texts, [1, 1, 3, 3])]
        self.play(1, requests, [0], "--set", "bug=forget-after-kill", "--time-limit", "5m")
        done = [e["value"]["text"] if e["f"] == "request" else e["f"]
                for e in self.invoked("history.jsonl")]
        self.assertEqual(list(dict.fromkeys(done)),
                         [*texts[:2], "start-kill", "stop-kill", *texts[2:]])
        self.assertIn("to 2 requests and 1 fault: failed 1 of 1", self.cleave(1, *SHRINK))
        self.assertRegex((self.folder / "small/script.txt").read_text(),
                         r"\nlock api000:b\n# then: kill.*\n# then: end kill\ndouble api000:b\n$")

    def test_a_node_that_is_not_ready_does_not_hide_what_given_requests_have_done(self):
        # The toy's nodes share nothing, so one write makes them differ.
        (self.folder / "toy.json").write_text(json.dumps(STORE | {"nodes": 2}))
        output = self.play(1, [{"text": "set api000:a 1"}, {"text": "jam ready"}], [],
                           "--recovery-time", "1s")
        self.assertIn("did-not-recover", output)
        self.assertRegex(output, 'diverged: .* "api000:a"')

    def test_a_store_that_gives_no_dump_is_not_valid(self):
        output = self.play(2, [{"text": "jam dump"}], [])
        self.assertIn("audit: unknown (nothing was compared; not checked: the data of n1", output)

    def test_one_node_that_gives_no_dump_is_enough_for_doubt(self):
        (self.folder / "toy.json").write_text(json.dumps(STORE | {"nodes": 3}))
        output = self.play(2, [{"text": "jam dump"}], [])
        self.assertRegex(output, r"audit: unknown .*not checked: the data of n1 \(")

    def test_a_run_whose_data_nothing_has_judged_is_vacuous(self):
        test = ["test", "toy.json", "--workload", "api", *QUICK, "--ops", "40"]
        self.assertIn("data: vacuous", self.cleave(2, *test, "--no-audit"))
        self.assertIn("no dump shows any of it", self.cleave(2, *test, "--set=bug=keeps-nothing"))
        self.assertIn("audit: unknown", self.cleave(2, *test, "--recovery-time", "0"))

    def test_writes_must_succeed_again_after_the_last_fault(self):
        faults = [{"after": {"ok": 30}, "f": "start-kill", "value": {"nodes": ["n1"]}},
                  {"after": {"ms": 100}, "f": "stop-kill"}]
        (self.folder / "faults.json").write_text(json.dumps({"faults": faults}))
        test = ["test", "toy.json", "--workload", "api", "--schedule", "faults.json", "--ops",
                "200", "--rate", "100", "--op-timeout", "30s", "--recovery-time", "2s"]
        self.assertIn("no node accepted the requests double, drop, set",
                      self.cleave(1, *test, "--set", "bug=read-only"))

    def test_a_store_that_breaks_before_much_has_succeeded_does_not_pass(self):
        faults = [{"after": {"ok": 3}, "f": "start-kill", "value": {"nodes": ["n1"]}},
                  {"after": {"ms": 100}, "f": "stop-kill"}]
        (self.folder / "faults.json").write_text(json.dumps({"faults": faults}))
        done = subprocess.run(
            [CLEAVE, "test", "toy.json", "--workload", "api", "--schedule", "faults.json", "--ops",
             "300", "--rate", "100", "--op-timeout", "30s", "--recovery-time", "2s", "--set",
             "bug=read-only"], cwd=self.folder, capture_output=True, text=True)
        self.assertIn(done.returncode, (1, 2), done.stdout)
        self.assertRegex(done.stdout, "no node accepted the requests|too few to tell")

    def test_requests_that_were_not_sent_are_counted(self):
        output = self.play(2, [{"text": f"set api000:a {n}"} for n in range(5)], [], "--ops", "2")
        self.assertIn("3 of the file's 5 requests were not sent", output)

    def test_what_cannot_work_is_refused_before_anything_starts(self):
        (self.folder / "empty.json").write_text('{"version": 1, "requests": []}')
        (self.folder / "comma.json").write_text('{"version": 1,\n"requests": [{"text": "a"},]}')
        for words, why in [
                ("redis-sentinel --workload api --connect redis://127.0.0.1:1", "not safe"),
                ("redis-sentinel --beside api --connect redis://127.0.0.1:1", "not safe"),
                ("raft --workload api", "has no requests"),
                ("toy.json --beside set", "--beside takes api"),
                ("toy.json --workload api --beside api", "with a model"),
                ("toy.json --skip-requests drop", "needs --workload api"),
                ("toy.json --workload api --requests none.json", "none.json"),
                ("toy.json --workload api --requests comma.json", "comma.json: line 2"),
                ("toy.json --workload api --requests empty.json", "not empty")]:
            self.assertIn(why, self.cleave(254, "test", *words.split()))
        self.assertFalse((self.folder / "store").exists())


class LongShrinks(Case):
    def test_damage_that_spreads_to_innocent_scopes_is_shrunk_to_its_cause(self):
        # With this seed, the first choices by name are right, and a later one is wrong.
        self.cleave(1, "test", "toy.json", "--workload", "api", "--set", "bug=forget-and-count",
                    *QUICK, "--ops=400", "--seed=2")
        self.assertIn("to 2 requests and no faults: failed 1 of 1", self.cleave(1, *SHRINK))


class TimedShrinks(Case):
    """Requests and faults go by the clock, so the toy must restart within seconds."""

    def test_a_bug_that_needs_two_faults_is_shrunk_at_the_original_times(self):
        texts = ["set api000:a 1", "lock api000:b", "drop api000:a", "double api000:b"]
        requests = [{"text": text, "at-ms": at} for text, at in zip(texts, [0, 3000, 8000, 8000])]
        self.play(1, requests, [1, 5], "--set", "bug=forget-after-two-kills", "--time-limit", "10s")
        self.assertIn("to 2 requests and 2 faults", self.cleave(1, *SHRINK))
        self.assertRegex((self.folder / "small/script.txt").read_text(),
                         r"(?s)# at .*kill.*\nlock.*# at .*kill.*\ndouble")


@unittest.skipUnless(shutil.which("redis-sentinel"), "redis-sentinel is not installed")
class RedisRequests(Case):
    def test_derived_requests_succeed_beside_a_model_and_keep_off_its_keys(self):
        output = self.cleave(0, "test", "redis-sentinel", "--nodes", "1", "--beside", "api",
                             "--workload", "append", "--nemesis", "none", "--rate", "200",
                             "--op-timeout", "30s", "--ops", "1500", "--no-audit")
        self.assertRegex(output, r"requests: valid \(\d+ of [12]\d\d kinds succeeded")
        self.assertEqual(self.sent("history.jsonl"), [])
        for request in self.sent("beside.jsonl"):
            self.assertNotRegex(request["text"], r"(?m)^(SHUTDOWN|DEBUG|MIGRATE|FLUSHALL|MODULE)")


run_and_report()
