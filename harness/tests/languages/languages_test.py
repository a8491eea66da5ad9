"""languages_test.py CLEAVE [LANGUAGE]: all client modules speak the protocol in the same way.

Each has the same client in testdata. A read returns the number of its connection, a txn its key and
value, and the key of a write says what goes wrong. Connecting fails while the file `refuse` exists,
waits while `slow` does, and hangs for good if `stall` does. The builds use no network, so Rust
gets its libraries from Debian.
"""
import json
import os
import shutil
import subprocess
import sys
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
from scripted_test import ROOT, go_cache, main, needs_namespaces, run  # noqa: E402

CLEAVE = Path(sys.argv.pop(1)).absolute()
TESTDATA = Path(__file__).resolve().parent / "testdata"
GO_CACHE = go_cache(CLEAVE)
MODULES = str(ROOT / "targets/clients")


def require(result, code=0):
    assert result.returncode == code, result.stdout + result.stderr
    return result.stdout


class Conversation:
    prefix = ""

    def setUp(self):
        for name in "connections", "refuse", "stall", "slow":
            Path(name).unlink(missing_ok=True)
        self.client = self.enterContext(subprocess.Popen(
            self.command, text=True, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
            stderr=self.enterContext(open("client.log", "w")),
            env=os.environ | {"PYTHONPATH": MODULES, "NODE_PATH": MODULES}))
        self.addCleanup(self.client.kill)
        self.id = 0

    def ask(self, f, key="k", value=None, timeout_ms=60_000):
        self.id += 1
        request = {"id": self.id, "f": f, "key": key, "value": value, "timeout_ms": timeout_ms}
        print(self.prefix + json.dumps(request), file=self.client.stdin, flush=True)
        response = json.loads(self.client.stdout.readline().removeprefix(self.prefix) or "null")
        self.assertTrue(response is None or response["id"] == self.id)
        return response

    def expect(self, words, *request, **options):
        response = self.ask(*request, **options)
        detail = response.get("error", response.get("value"))
        self.assertEqual(f"{response['type']} {detail}", words)
        self.assertEqual(response.get("reusable", False), response["type"] == "info")
        return response


class Conformance(Conversation):
    def test_a_refusal_keeps_the_connection(self):
        self.assertEqual(self.expect("ok 1", "read")["host"], "n2")
        self.expect("ok None", "write")
        self.expect("fail conflict", "write", "fail")
        self.assertNotIn("observed", self.expect("fail mismatch", "cas"))
        self.assertIsNone(self.expect("fail mismatch", "cas", "empty")["observed"])
        self.expect("ok 1", "read")
        self.client.stdin.close()
        self.assertEqual(self.client.wait(60), 0)

    def test_only_what_certainly_did_not_happen_fails_and_each_error_reconnects(self):
        errors = {"reset": "info connection-closed", "other": "info crash",
                  "definite": "fail abort", "hang": "info timeout"}
        for number, (key, words) in enumerate(errors.items(), 1):
            self.expect(f"ok {number}", "read")
            self.expect(words, "write", key, timeout_ms=200 if key == "hang" else 60_000)
        self.expect("ok 5", "read")

    def test_a_timeout_takes_at_most_one_line_of_the_log(self):
        self.expect("ok 1", "read")
        before = Path("client.log").read_text().count("\n")
        self.expect("info timeout", "write", "hang", timeout_ms=200)
        self.assertLessEqual(Path("client.log").read_text().count("\n"), before + 1)

    def test_an_operation_without_a_connection_fails_and_is_never_sent(self):
        self.expect("info crash", "write", "other")  # Later connections get less than 30 s.
        for name, timeout_ms in ("refuse", 60_000), ("stall", 1000):
            Path(name).touch()
            self.expect("fail unreachable", "write", "typo", timeout_ms=timeout_ms)
            Path(name).unlink()
        self.assertIn("ok", (self.ask("read")["type"] for _ in range(2)))

    def test_a_slow_connection_outlasts_the_operations_that_wait_for_it(self):
        Path("slow").touch()
        for _ in range(3):
            self.expect("fail unreachable", "write", "typo", timeout_ms=100)
        Path("slow").unlink()
        self.expect("ok 1", "read")

    def test_keys_and_values_arrive_whole(self):
        value = [["append", 2**53 - 1, None], {"ä\n\"": "x" * 200_000}]
        self.assertEqual(self.ask("txn", "ü k", value)["value"], ["ü k", value])
        self.assertEqual(self.ask("txn", 7)["value"], ["7", None])

    def test_a_mistake_in_the_client_ends_it(self):
        self.assertIsNone(self.ask("write", "typo"))
        self.assertNotEqual(self.client.wait(60), 0)


class Python(Conformance, unittest.TestCase):
    command = ["python3", "-B", TESTDATA / "client.py"]


class PythonAsync(Conversation, unittest.TestCase):
    command = [sys.executable, TESTDATA / "async_client.py"]

    def test_a_timeout_cancels_the_task_and_a_loop_that_it_has_hit_is_not_used_again(self):
        self.expect("ok 1", "read")
        for _ in range(5):
            self.expect("info timeout", "write", timeout_ms=100)
            self.expect("ok 1", "read", timeout_ms=20_000)
        self.assertFalse(self.ask("write", "block", timeout_ms=1000)["reusable"])


class PythonWithoutFreeze(Conformance, unittest.TestCase):
    """PyPy's module gc lacks that function."""
    command = ["python3", "-Bc", "import gc, runpy, sys; del gc.freeze; "
               "runpy.run_path(sys.argv[1], run_name='__main__')", TESTDATA / "client.py"]


class JavaScript(Conformance, unittest.TestCase):
    command = ["node", TESTDATA / "client.js"]


class Compiled(Conformance):
    @classmethod
    def setUpClass(cls):
        if run("sh", "-c", cls.needs).returncode != 0:
            raise unittest.SkipTest(f"this machine fails `{cls.needs}`")
        shutil.rmtree("mine", ignore_errors=True)
        require(run(CLEAVE, "init", "mine", "--language", cls.__name__.lower()))
        shutil.copy(f"mine/{cls.source}", "template")
        cls.build(TESTDATA / f"client{Path(cls.source).suffix}")
        cls.command = cls.kept("conformance")

    @classmethod
    def kept(cls, name):
        """The command for a copy of the client that was built last."""
        return [os.path.abspath(shutil.copy(f"mine/{cls.program}", name))]

    @classmethod
    def build(cls, source):
        shutil.copy(source, f"mine/{cls.source}")
        environment = os.environ | {
            "GOCACHE": GO_CACHE, "GOPROXY": "off", "GOFLAGS": "-buildvcs=false",
            "CGO_ENABLED": "1", "CARGO_HOME": os.path.abspath("cargo-home"),
            "RUSTFLAGS": "-Dwarnings", "CARGO_PROFILE_DEV_DEBUG": "0"}
        require(run("sh", "-c", cls.script, cwd="mine", env=environment))

    def test_what_init_writes_runs_at_once(self):
        needs_namespaces()
        self.build("template")
        require(run(CLEAVE, "test", "mine/mine.json", "--nemesis", "none", "--ops", 200,
                    "--concurrency", 2, "--op-timeout", "30s"))

    def test_the_client_catches_the_seeded_bug_of_the_example_store(self):
        needs_namespaces()
        store = shutil.copytree(ROOT / "targets/example-store", Path(self.__class__.__name__))
        self.build(store / f"client{Path(self.source).suffix}")
        file = store / "example-store.json"
        client = [*self.kept(store / "built"), "{ip}", "{port}"]
        file.write_text(json.dumps(json.loads(file.read_text()) | {"client": client}))
        test = [CLEAVE, "test", file, "--json", "--rate", 100, "--concurrency", 6, "--seed", 1,
                "--nemesis"]
        require(run(*test, "none", "--ops", 200, "--set", "quorum=2"))
        broken = require(run(*test, "partition", "--nemesis-interval", "2s", "--time-limit", "2m",
                             "--set", "quorum=1"), 1)
        results = Path(json.loads(broken)["directory"], "results.json")
        first = json.loads(results.read_text())["checkers"][0]
        self.assertEqual((first["checker"], first["verdict"]), ("linearizable", "invalid"))


class Go(Compiled, unittest.TestCase):
    needs = "go version"
    source, program = "client.go", "client"
    script = "go vet ./... && go build -o client ."

    def test_the_module_compiles_for_macos(self):
        macos = {"GOOS": "darwin", "CGO_ENABLED": "0", "GOCACHE": GO_CACHE}
        require(run("go", "build", f"{MODULES}/cleave_client.go", env=os.environ | macos))


class Rust(Compiled, unittest.TestCase):
    needs = "cargo --version && test -e /usr/share/doc/librust-serde-json-dev"
    source, program = "src/main.rs", "target/debug/client"
    script = """cargo build --offline --config 'source.crates-io.replace-with="debian"' \\
                --config 'source.debian.directory="/usr/share/cargo/registry"'"""


class Java(Compiled, unittest.TestCase):
    needs = "javac -version"
    source = "Client.java"
    script = "javac --release 25 -Xlint:all -Werror -d classes *.java cleave/*.java"

    @classmethod
    def kept(cls, name):
        classes = os.path.abspath(shutil.copytree("mine/classes", f"{name}-classes"))
        return ["java", "-XX:TieredStopAtLevel=1", "-cp", classes, "cleave.CleaveClient", "Client"]


class Shared(Conformance):
    """The client under test shares its process with one that hangs."""
    prefix = "2 "

    def setUp(self):
        super().setUp()
        for number in 1, 2:
            print(number, '{"open":[],"thread":"cleave:n1"}', file=self.client.stdin, flush=True)
        self.prefix = "1 "
        self.expect("ok 1", "read")
        print('1 {"id":2,"f":"write","key":"hang","timeout_ms":600000}', file=self.client.stdin)
        del self.prefix
        Path("connections").unlink()


class SharedPython(Shared, unittest.TestCase):
    command = [*Python.command, "shared"]


class SharedJava(Shared, unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        shutil.rmtree("conformance-classes", ignore_errors=True)
        Java.setUpClass()
        cls.command = [*Java.command, "shared"]


main()
