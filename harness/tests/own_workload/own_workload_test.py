"""own_workload_test.py CLEAVE [CLASS]: workloads that users write, and their first mistakes."""
import json
import os
import shutil
import socket
import subprocess
import sys
import tempfile
import textwrap
import unittest
from pathlib import Path
from random import Random

from histories import history, queue_apply, queue_call, register_apply, register_call

from scripted_test import run_and_report

CLEAVE = sys.argv.pop(1)
EXAMPLES = Path(__file__).resolve().parents[3] / "targets/clients/examples"
NIGHTLY = os.environ.get("CLEAVE_NIGHTLY") == "1"
PYTHON = "from cleave_workload import *\n"
JAVASCRIPT = "const {ILLEGAL, anomaly, op} = require('cleave_workload');\n"
QUICK = ["--nemesis", "none", "--op-timeout", "30s", "--concurrency", "4"]
RAFT = ["test", "raft", "--nodes", "1", *QUICK]
CLIENT = """
class Client:
    def __init__(self, store): self.data = {}
    def put(self, key, value): self.data[key] = value
    def lookup(self, key, value): return None
    def refuse(self, key, value): raise Fail("sold-out")
"""


def events(*operations):
    """One operation after the other: (f, value, the completion's fields)."""
    lines = []
    for process, (f, value, end) in enumerate(operations):
        call = {"process": process, "type": "invoke", "f": f, "value": value}
        lines += [call, call | {"type": "ok"} | end]
    return "".join(json.dumps(line) + "\n" for line in lines)


class Case(unittest.TestCase):
    def setUp(self):
        self.folder = Path(tempfile.mkdtemp()).resolve()
        self.addCleanup(shutil.rmtree, self.folder)
        self.write("good.jsonl", events(("write", 1, {}), ("read", None, {"value": 1})))

    def write(self, name, text):
        (self.folder / name).parent.mkdir(exist_ok=True)
        (self.folder / name).write_text(textwrap.dedent(text))
        return name

    def cleave(self, code, *arguments):
        # The system's Python starts sooner than a version manager's.
        environment = os.environ | {"PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}"}
        done = subprocess.run([CLEAVE, *map(str, arguments)], cwd=self.folder, env=environment,
                              stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=240)
        if code is not None:
            self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def result(self, code, model, name):
        lines = self.cleave(code, "check", "--json", "--model", model, name).splitlines()
        return json.loads(lines[0])["checkers"][0]

    def stored(self, name):
        return json.loads((self.folder / "store/latest" / name).read_text())


class Checks(Case):
    def test_a_mistake_names_its_line_and_is_no_verdict(self):
        model = "initial = None\ndef step(state, op):\n"
        for name, text, line, words in [
            ("syntax.py", "def check(h)\n  pass", 2, "SyntaxError"),
            ("name.py", "def check(h):\n  yield anomaly('x')\n  nothing", 4, "NameError"),
            ("no_yield.py", "def check(h):\n  anomaly('x')", 3, "never yielded"),
            ("truth.py", "def check(h):\n  return False", 2, "must yield anomaly"),
            ("no_self.py", "class W(Workload):\n  def check(h): pass", 3, "TypeError"),
            ("hang.py", "def check(h):\n  __import__('time').sleep(99)", 3, "no answer after 3 s"),
            ("forgot.py", model + "  if op.f == 'read': return state", 3, "no return for 'write"),
            ("pair.py", model + "  return True, state", 3, "the next state alone"),
            ("read.py", model + "  return op.value or 7", 3, "must leave the state"),
            ("state.py", model + "  return [object()]", 3, "no state"),
            ("syntax.js", "module.exports = {\n  check(h) { ) }};", 3, "SyntaxError"),
            ("no_yield.js", "exports.check = () => {\n  anomaly('x');\n};", 3, "never yielded"),
            ("forgot.js", "exports.initial = 0;\nexports.step = () => {};", 3, "undefined"),
        ]:
            with self.subTest(name):
                self.write(name, (PYTHON if name.endswith("py") else JAVASCRIPT) + text + "\n")
                limit = ["--timeout", "3s"] if name == "hang.py" else []
                output = self.cleave(255, "check", "--model", name, "good.jsonl", *limit)
                self.assertIn(f"{self.folder / name}:{line}: ", output)
                self.assertIn(words, output)

    def test_a_program_that_breaks_the_protocol_is_told_how(self):
        for text, words in [("echo hello", "on standard error"), ("exit 3", "exited with 3"),
                            ("""echo '{"id":1,"version":2}'""", '"version" must be 1'),
                            ("""echo '{"id":1,"version":1,"check":"sett"}'""", "mean 'set'")]:
            self.write("w.sh", f"read -r line; {text}\n")
            self.assertIn(words, self.cleave(255, "check", "--model", "w.sh", "good.jsonl"))
        self.write("w.rb", "")
        self.assertIn("chmod +x", self.cleave(254, "check", "--model", "w.rb", "good.jsonl"))
        self.assertIn("no file", self.cleave(254, "check", "--model", "gone.py", "good.jsonl"))

    def test_a_file_may_print_and_have_helpers_and_any_name(self):
        self.write("w/helper.py", "import queue\nWORD = queue.Queue.__name__\n")
        self.write("w/queue.py", PYTHON + "from helper import WORD\nprint('hello')\n"
                   "def check(h):\n  print(h)\n  return [anomaly('x', WORD, h.ok('read'))]\n")
        found = self.result(1, "w/queue.py", "good.jsonl")["anomalies"][0]
        self.assertEqual((found["name"], found["explanation"]), ("x", "Queue"))
        self.assertEqual([cited["text"] for cited in found["operations"]], ["read = 1"])

    def test_a_misspelt_function_is_not_valid(self):
        self.write("w.py", PYTHON + "def check(h):\n  return [anomaly('x') for _ in h.ok('raed')]")
        self.assertIn("raed", self.result(2, "w.py", "good.jsonl")["reason"])

    def test_a_step_may_change_its_state_and_have_several_next_states(self):
        self.write("w.py", PYTHON + textwrap.dedent("""
            class Bag:
                def __init__(self): self.items = set()
            initial = Bag
            def step(bag, op):
                if op.f == "add":  # It may be lost.
                    yield __import__("copy").deepcopy(bag)
                    bag.items.add(op.value)
                    yield bag
                elif op.returned(bag.items):
                    yield bag
            """))
        self.write("w.js", JAVASCRIPT + """module.exports = {initial: new Set(), *step(bag, op) {
            if (op.f === 'add') yield* [new Set(bag), bag.add(op.value)];
            else if (op.returned(bag)) yield bag;
          }};""")
        adds = [("add", 1, {}), ("add", 2, {}), ("read", None, {"value": [2]})]
        self.write("lost.jsonl", events(*adds))
        self.write("back.jsonl", events(*adds, ("read", None, {"value": [1, 2]})))
        for model in ("w.py", "w.js"):
            output = self.cleave(1, "check", "--model", model, "lost.jsonl", "back.jsonl")
            self.assertIn("lost.jsonl\ttrue\nback.jsonl\tfalse", output)

    def test_a_model_must_not_take_an_unknown_result_for_none(self):
        self.write("w.py", "initial = 0\ndef step(state, op):\n  return op.result or 0\n")
        self.write("h.jsonl", events(("take", None, {"type": "info"}), ("put", 1, {})))
        self.assertIn("w.py:3: nobody knows", self.cleave(255, "check", "-m", "w.py", "h.jsonl"))

    def test_a_counterexample_has_only_what_matters(self):
        writes = [("write", value, {}) for value in range(40)]
        self.write("h.jsonl", events(*writes, ("read", None, {"value": 7}), *writes))
        found = self.result(1, "register_model.py", "h.jsonl")["anomalies"][0]
        self.assertEqual([cited["text"] for cited in found["operations"]],
                         ["write 7", "write 39", "read = 7"])

    def test_models_agree_with_the_built_in_checkers(self):
        count = 10_000 if NIGHTLY else 150
        for model, checker, call, apply in [
                ("register_model.py", "linearizable --initial null", register_call(3),
                 register_apply),
                ("queue_model.py", "fifo-queue", queue_call, queue_apply)]:
            for seed in range(count):
                random = Random(seed)
                self.write(f"h/{seed}.jsonl", history(random, call, apply, random.randint(4, 16),
                                                      random.randint(2, 4), crash=0.05, stale=0.2))
            outputs = [self.cleave(1, "check", "--model", *words.split(), "h/*")
                       for words in (model, checker)]
            own, built_in = ([x for x in output.split("\n") if "\t" in x] for output in outputs)
            self.assertEqual(len(own), count)
            for a, b in zip(own, built_in):
                if a != b:  # only a built-in model knows which functions are blind writes
                    name = a.split("\t")[0]
                    self.assertEqual(a, f"{name}\ttrue")
                    self.assertIn("nothing observed the store",
                                  self.cleave(2, "check", "--model", *checker.split(), name))
            for verdict in ("true", "false"):
                self.assertGreater(sum(line.endswith(verdict) for line in own), count // 5)

    def test_an_alarm_after_the_end_of_an_operation_does_not_end_the_client(self):
        client = textwrap.dedent("""
            import signal, sys, cleave_client
            def alarm(*_):
                signal.raise_signal(signal.SIGALRM)
            def outcome(error, sent):
                alarm()
                return {"type": "info", "error": str(error)}
            cleave_client.answer_requests(sys.stdin, sys.stdout, object, alarm, outcome)""")
        done = subprocess.run([sys.executable, "-B", "-c", client], cwd=EXAMPLES.parent, text=True,
                              input='{"id": 1, "timeout_ms": 600000}\n', capture_output=True)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual(json.loads(done.stdout)["error"], "no answer in time")


class Runs(Case):
    def test_final_reads_visit_every_node_and_must_agree_unless_all_keep_changing(self):
        for code, answer in (0, "[2, 1] if self.odd else [1, 2]"), (2, "self.odd"), (0, "time()"):
            self.write("w.py", PYTHON + textwrap.dedent(f"""
                from time import time
                class Client:
                    def __init__(self, store): self.odd = store.node == "n3"
                    def put(self, key, value): pass
                    def get(self, key, value): return {answer}
                class W(Workload):
                    keyed = False
                    def ops(self, t):
                        while True: yield op("put", t.unique())
                    def final(self, t): yield op("get")
                    def check(self, h):
                        assert {{one.node for one in h.ok("get")}} == {{"n1", "n2", "n3"}}
                        return []
                """))
            said = self.cleave(code, "test", "raft", "--nodes", 3, *QUICK, "-w", "w.py",
                               "--ops", 20, "--no-audit", "--recovery-time",
                               "3s" if code else "2m")
            self.assertEqual("whether the replicas agree" in said, code == 2, said)

    def test_a_final_that_was_cut_short_gives_no_verdict(self):
        self.write("w.py", PYTHON + CLIENT + textwrap.dedent("""
            class W(Workload):
                keyed = False
                def ops(self, t):
                    while True: yield op("put", t.unique())
                def final(self, t):
                    yield op("lookup")
                    yield sleep(3600)
                    yield op("put", "last")
                def check(self, h):
                    if h.ok("put")[-1].value != "last":
                        yield anomaly("never-ran", "The job never ran.", h.ok("put")[-1])
            """))
        self.cleave(2, *RAFT, "-w", "w.py", "--ops", 20, "--no-audit", "--recovery-time", "2s")
        self.assertEqual(self.stored("results.json")["verdict"], "unknown")

    def test_a_client_that_crashes_while_a_server_is_down_is_not_blamed(self):
        self.write("w.py", PYTHON + textwrap.dedent("""
            class Client:
                def __init__(self, store): pass
                def put(self, key, value): pass
                def get(self, key, value): raise RuntimeError("the database is away")
            class W(Workload):
                def ops(self, t): yield op("put", t.unique())
                def final(self, t): yield op("get")
                def check(self, h): return []
            """))
        self.write("stack.json", json.dumps({
            "name": "stack", "nodes": 2, "roles": {"db": 1, "app": "rest"}, "serves": "app",
            "ports": {"port": 8000}, "ready": ["true"], "workloads": ["w.py"],
            "start": ["sh", "-c", "[ -e {role} ] && exit 1; touch db; exec sleep 600"]}))
        self.write("kill.json", json.dumps({"faults": [
            {"at": 1, "f": "start-kill", "value": {"nodes": ["db"]}},
            {"at": 1.2, "f": "stop-kill"}]}))
        said = self.cleave(1, "test", "stack.json", "--schedule", "kill.json", "--rate", 200,
                           "--time-limit", "2s", "--recovery-time", "3s")
        self.assertNotIn("without a fault", said)

    def test_the_last_writes_of_a_client_are_read_back_if_the_check_is_built_in(self) -> None:
        self.write("w.py", PYTHON + textwrap.dedent(f"""
            from pathlib import Path
            data, read = Path("{self.folder}/data"), Path("{self.folder}/read")
            class Client:
                def __init__(self, store): pass
                def add(self, key, value):
                    if read.exists(): return
                    with data.open("a") as file: file.write(f"{{value}} ")
                def read(self, key, value):
                    read.touch()
                    return [int(word) for word in data.read_text().split()]
            class W(Workload):
                keyed, check = False, "set"
                def ops(self, t):
                    while True: yield op("add", t.unique())
                def final(self, t): yield op("read")
            """))
        said = self.cleave(1, *RAFT, "-w", "w.py", "--ops", 20, "--no-audit",
                           "--recovery-time", "1s")
        self.assertIn("acknowledged a write that n1 never showed", said)

    def test_threads_share_a_key_wait_at_barriers_and_see_outcomes(self):
        self.write("w.py", PYTHON + CLIENT + textwrap.dedent("""
            class W(Workload):
                threads = 2
                def ops(self, t):
                    yield sleep(0.002 * t.index)
                    t.shared.append((yield op("put", t.unique())).value)
                    yield BARRIER
                    assert len(t.shared) == 2
                    assert (yield op("refuse")).error == "sold-out"
                    assert (yield op("lookup", 5)).result is None
                def final(self, t):
                    yield op("lookup", t.shared)
                def check(self, h):
                    assert all(a.before(b) for a in h.ok("put") for b in h.failed("refuse"))
                    assert all(o.result is None for o in h)
                    assert [o.final for o in h].count(True) == 1
                    assert len({o.value for o in h.ok("put")}) == len(h.ok("put"))
            """))
        self.assertIn("w.py: valid", self.cleave(0, *RAFT, "--workload", "w.py", "--ops", "60"))

    def test_a_mistake_in_a_run_keeps_the_history_and_is_no_verdict(self):
        rest = "def check(h): yield anomaly('x')\n"
        ops = "def ops(t):\n  yield op('read')\n"
        for text, words in [
            (ops + "  yield 'read'\n", "w.py:4: it yielded 'read'"),
            (ops + "  yield op('delete')\n", "w.py:4: the client has no function 'delete'"),
            (ops + "class Client:\n  def read(self, key, value): {}[key]\n", "w.py:5: KeyError"),
            (ops + "class Client:\n  def read(self, key, value): return print\n", "w.py:5: <built"),
            (ops + "class Client:\n  def read(self, key, value): open('/no')\n", "w.py:5: FileNot"),
        ]:
            with self.subTest(words):
                self.write("w.py", PYTHON + text + rest)
                output = self.cleave(255, *RAFT, "--workload", "w.py", "--ops", "500")
                self.assertIn(words, output)
                self.assertNotIn("INVALID", output)
                self.assertEqual(self.stored("results.json")["verdict"], "unknown")
                self.assertEqual(self.stored("test.json")["error_cause"], "workload")
                self.assertIn('"read"', (self.folder / "store/latest/history.jsonl").read_text())

    def test_a_stored_run_is_executed_only_on_request(self):
        mark = self.folder / "executed"
        self.write("helper.py", f"open({str(mark)!r}, 'w').close()\n")
        self.write("w.py", PYTHON + "import helper\ndef ops(t): yield op('read')\n"
                   "def check(h): yield anomaly('x', h[0])\n")
        self.cleave(1, *RAFT, "--workload", "w.py", "--ops", "20")
        for name in ("executed", "w.py", "helper.py"):
            (self.folder / name).unlink()
        self.assertIn("--execute-workload", self.cleave(2, "check", "store/latest"))
        self.assertEqual(self.stored("results.json")["verdict"], "invalid")
        for command in ("replay", "shrink"):
            self.assertIn("execute the code", self.cleave(254, command, "store/latest"))
        (self.folder / "store/latest/results.json").unlink()
        self.cleave(0, "report", "store/latest")
        self.assertFalse(mark.exists())
        self.cleave(1, "check", "--execute-workload", "store/latest")
        self.assertIn("failed 1 of 1", self.cleave(1, "replay", "store/latest", "--runs=1", "-y"))

    def test_a_suite_finds_workloads_in_any_language_beside_its_file(self):
        shutil.copytree(EXAMPLES, self.folder / "s/w")
        self.write("s/named.py", PYTHON + "check = 'set'\ndata_type = 'set'\n"
                   "def ops(t): yield op('add', t.unique())\ndef final(t): yield op('read')\n")
        self.write("s/suite.json", json.dumps({"version": 1, "tests": [{
            "name": "own", "args": [*RAFT[1:], "--ops", "40"],
            "matrix": {"workload": ["w/idempotence.sh", "w/monotonic.js", "named.py"]}}]}))
        self.assertIn("3 runs passed", self.cleave(0, "suite", "s/suite.json"))

    def test_a_description_lists_workloads_whose_functions_its_client_has(self):
        self.write("s/client.py", "from cleave_client import serve\n"
                   "class Client:\n  def insert(self, key, value): return -value\nserve(Client)\n")
        self.write("s/negate.py", PYTHON + "def ops(t): yield op('insert', t.unique())\n"
                   "def check(h): assert all(o.result == -o.value for o in h.ok())\n")
        self.write("s/s.json", json.dumps({
            "name": "s", "nodes": 1, "workloads": ["negate.py"], "start": ["sleep", "600"],
            "ready": ["true"], "client": ["python3", "client.py"], "probe_timeout": "30s"}))
        self.assertIn("negate.py: valid", self.cleave(0, "test", "s/s.json", *QUICK, "--ops", "20"))

    def describe(self, client, **members):
        """A store that consists of its only client."""
        self.write("s/client.py", "from cleave_client import Fail, serve\n"
                   + textwrap.dedent(client) + "serve(Client)\n")
        self.write("s/s.json", json.dumps({
            "name": "s", "nodes": 1, "start": ["sleep", "600"], "ready": ["true"],
            "client": ["python3", "client.py"], "probe_timeout": "30s", **members}))
        return ["test", "s/s.json", "--op-timeout", "30s", "--concurrency", "1", "--ops", "40"]

    def test_an_action_spares_the_data_type_of_a_file(self):
        self.write("w.py", PYTHON + "def ops(t): yield op('read')\ndef check(h): pass\n")
        test = self.describe("class Client: pass\n", offers={"register": ["read", "write"]},
                             actions={"tidy": {"do": ["true"], "not_with": ["register"]}})
        test += ["--workload", "w.py", "--nemesis"]
        self.assertIn("would break the workload w.py", self.cleave(254, *test, "tidy"))
        self.assertIn("impossible in this run", self.cleave(254, *test, "actions"))

    def test_the_last_writes_take_turns(self):
        # Account 0 is empty, and each transfer that would fill it fails at first.
        test = self.describe("""
            class Client:
                balances, seen = [0] + [10] * 6 + [20], []
                def read(self, key, value): return dict(enumerate(self.balances))
                def transfer(self, key, value):
                    if value["to"] == 0 and value not in self.seen:
                        self.seen.append(value)
                        raise Fail("conflict")
                    if self.balances[value["from"]] < value["amount"]: raise Fail("overdrawn")
                    self.balances[value["from"]] -= value["amount"]
                    self.balances[value["to"]] += value["amount"]
            """, offers={"bank": ["transfer", "read"]})
        self.cleave(0, *test, "--nemesis", "none", "--recovery-time", "10s")

    def test_large_values_are_not_written_again_to_a_running_store(self):
        test = self.describe("""
            import json, os
            from pathlib import Path
            class Client:
                def read(self, key, value):
                    return json.loads(Path(key).read_text()) if os.path.exists(key) else None
                def write(self, key, value): Path(key).write_text(json.dumps(value))
            """, offers={"register": ["read", "write"]})
        server = socket.create_server(("127.0.0.1", 0))
        self.addCleanup(server.close)
        test += ["--connect", f"127.0.0.1:{server.getsockname()[1]}", "--yes"]
        unchecked = "writes to the keys that were in use"
        self.assertNotIn(unchecked, self.cleave(0, *test))
        self.assertIn(unchecked, self.cleave(0, *test, "--value-size", "1000"))


class Postgres(Case):
    def test_the_template_overbooks_at_repeatable_read_only(self):
        self.cleave(0, "init", "shop", "--workload")
        test = ["test", "postgres", "--workload", "shop/orders.py", *QUICK, "--ops=200", "--rate=0"]
        for seed in range(10):
            output = self.cleave(None, *test, "--isolation", "repeatable-read", "--seed", seed)
            if "orders.py: valid" not in output:
                break
        self.assertIn("overbooked: ", output)
        self.cleave(0, *test, "--isolation", "serializable")


run_and_report()
