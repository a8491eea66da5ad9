"""runners_test.py BUILD: each runner's example works from an installation, outside the checkout."""
import json
import os
import re
import shutil
import subprocess
import sys
import time
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "tests"))
from scripted_test import go_cache, main, needs_namespaces, run  # noqa: E402

BUILD = Path(sys.argv.pop(1)).absolute()
HISTORY = "op,start,end,value\nwrite,10,20,1\nwrite,30,40,2\nread,50,60,%d\n"
FRESH, STALE = HISTORY % 2, HISTORY % 1


def setUpModule():
    needs_namespaces()
    prefix = Path("an installation").absolute()
    installed = run("cmake", "--install", BUILD, "--prefix", prefix)
    assert installed.returncode == 0, installed.stderr
    shutil.copytree(prefix / "share/cleave/runners", "examples")
    os.environ.update(PATH=f"{prefix}/bin:{os.environ['PATH']}", GOPROXY="off",
                      GOFLAGS="-buildvcs=false", GOCACHE=go_cache(BUILD / "cleave"), CI="false",
                      BUILD_NUMBER="", TF_BUILD="")


def processes_in(store):
    """Cleave has the store among its arguments, and the servers work in it."""
    found = []
    for process in Path("/proc").glob("[0-9]*"):
        try:
            if store in (process / "cmdline").read_text() + os.readlink(process / "cwd"):
                found.append(process.name)
        except (OSError, UnicodeError):  # It has ended, or is somebody else's.
            pass
    return found


class Example:
    def setUp(self):
        if run("sh", "-c", self.needs).returncode != 0:
            self.skipTest(f"this fails here: {self.needs}")
        self.store = os.path.abspath(self.id())
        self.options = {"cwd": f"examples/{self.folder}",
                        "env": os.environ | {"CLEAVE_STORE": self.store}}

    def test_one_passes_one_fails_with_its_report_and_one_is_skipped(self):
        done = run("sh", "-c", self.command, **self.options)
        self.assertNotEqual(done.returncode, 0)
        for pattern in self.outcomes:
            self.assertRegex(done.stdout + done.stderr, pattern)
        report = re.search(r"report: (/\S+\.html)", done.stdout)[1]
        self.assertTrue(report.startswith(self.store) and Path(report).is_file(), report)
        results = json.loads(Path(report).with_name("results.json").read_text())
        self.assertIn(results["checkers"][0]["anomalies"][0]["name"] + ": ", done.stdout)

    def project(self, files):
        """Writes these files into a copy of the example, in which the commands then run."""
        self.options["cwd"] = Path(shutil.copytree(self.options["cwd"], f"examples/{self.id()}"))
        for name, text in files.items():
            (self.options["cwd"] / name).write_text(text)

    def test_in_ci_a_skip_is_a_failure(self):
        self.options["env"]["CI"] = "true"
        done = run("sh", "-c", f"{self.command} {self.only % 'tcd'}", **self.options)
        self.assertNotEqual(done.returncode, 0)
        self.assertIn("install etcd --release 3.4.16", done.stdout)

    def test_a_runner_that_ends_early_leaves_nothing_behind(self):
        # The wrapper makes the passing test endless.
        endless = Path("endless").absolute()
        endless.write_text('#!/bin/bash\n'
                           'exec cleave "${@/#200/100000000}" --time-limit 1h --rate 20')
        endless.chmod(0o755)
        self.options["env"]["CLEAVE_PROGRAM"] = str(endless)
        with subprocess.Popen(["sh", "-c", self.killable], stdout=subprocess.DEVNULL,
                              stderr=subprocess.DEVNULL, **self.options) as runner:
            while runner.poll() is None and not any(
                    file.stat().st_size for file in Path(self.store).glob("**/history.jsonl")):
                time.sleep(0.05)
            self.assertTrue(processes_in(self.store))
            runner.kill()
        deadline = time.monotonic() + 120
        while processes_in(self.store) and time.monotonic() < deadline:
            time.sleep(0.1)
        self.assertEqual(processes_in(self.store), [])


class Helper(Example):
    """`calls` has the name of a test's file, its text, and the text of one call."""

    def test_the_users_folders_are_used_and_each_run_has_a_new_seed(self):
        light = "raft --nodes 1 --nemesis none --op-timeout 20s --ops"
        commands = ["suite suite.json --history nights", f"test {light} 99 --store=a --seed 7",
                    f"test {light} 99 --store b", f"test {light} 1 --store c"]
        name, text, call = self.calls
        self.project({
            "suite.json": json.dumps({"tests": [{"name": "a", "args": f"{light} 99"}]}),
            name: text % "".join(call % json.dumps(one.split())[1:-1] for one in commands)})
        done, top = run("sh", "-c", self.command, **self.options), self.options["cwd"]
        self.assertTrue((top / "nights/latest/junit.xml").exists(), done.stdout + done.stderr)
        a, b, c = (json.loads((top / store / "latest/test.json").read_text())["options"]["seed"]
                   for store in "abc")
        self.assertEqual(a, 7)
        self.assertNotEqual(b, c)
        self.assertIn(f"CLEAVE_SEED={c}", done.stdout)


class Pytest(Helper, unittest.TestCase):
    folder, needs, only = "pytest", "python3 -c 'import pytest'", "-k %s"
    command = "python3 -m pytest"
    killable = f"exec {command} -k linearizable"
    outcomes = ["1 failed, 1 passed, 1 skipped"]
    calls = "kv_test.py", "def test_all(cleave):\n%s", "    cleave(%s)\n"

    def test_only_a_test_that_fails_after_its_run_keeps_the_report(self):
        self.project({"stale.csv": STALE, "late_test.py": (
            'def test_fails(cleave):\n'
            '    assert not cleave("check", "stale.csv", expect="invalid")\n'
            'def test_passes(cleave):\n'
            '    cleave("check", "stale.csv", expect="invalid")\n')})
        done = run("sh", "-c", f"{self.command} late_test.py", **self.options)
        self.assertIn("1 failed, 1 passed", done.stdout)
        (kept,) = Path(self.store).iterdir()
        self.assertTrue(list(kept.rglob("*.html")))


class CTest(Example, unittest.TestCase):
    folder, needs, only = "cmake", "ctest --version", "-R %s"
    build = "rm -rf build && cmake -G Ninja -B build && cmake --build build && cd build"
    command = f"{build} && ctest -j3 --output-on-failure"
    killable = f"{build} && exec ctest -R linearizable"
    outcomes = [r"linearizable \.+ +Passed", r"kills \.+\*+Failed", r"comparison \.+\*+Skipped"]

    def test_semicolons_stay_and_the_environment_of_ctest_forbids_skips(self):
        self.project({"a;b.csv": FRESH, "CMakeLists.txt": """
            cmake_minimum_required(VERSION 4.4)
            project(example NONE)
            enable_testing()
            include(Cleave.cmake)
            cleave_add_test(NAME semicolon COMMAND check "a;b.csv")
            cleave_add_test(NAME old COMMAND test etcd --release 3.4.16)
            set(CLEAVE_PROGRAM "")
            cleave_add_test(NAME absent COMMAND test raft)"""})
        said = run("sh", "-c", f"{self.build} && ctest", **self.options).stdout
        self.assertEqual(re.findall(r"Passed|(?<=\*)\w+", said), ["Passed", "Skipped", "Skipped"])
        said = run("sh", "-c", "cd build && CI=true ctest", **self.options).stdout
        self.assertEqual(re.findall(r"Passed|(?<=\*)\w+", said), ["Passed", "Failed", "Failed"])


class Go(Helper, unittest.TestCase):
    folder, needs, only = "go", "go version", "-run %s"
    command = "go vet ./... && go test -v"
    killable = "go test -c -o kv.test && exec ./kv.test -test.run Linearizable"
    outcomes = ["PASS: TestIsLinearizable", "FAIL: TestSurvivesKills", "SKIP: TestAnOldEtcd"]
    calls = ("kv_test.go", 'package main\nimport ("testing"; "kv/cleavetest")\n'
             "func TestAll(t *testing.T) {\n%s}", "cleavetest.Valid(t, %s)\n")

    def test_a_pass_is_never_taken_from_the_cache(self):
        self.project({"history.csv": FRESH, "kv_test.go": """package main
            import ("testing"; "kv/cleavetest")
            func TestHistory(t *testing.T) { cleavetest.Valid(t, "check", "history.csv") }"""})
        self.assertEqual(run("go", "test", ".", **self.options).returncode, 0)
        (self.options["cwd"] / "history.csv").write_text(STALE)
        self.assertIn("stale-read", run("go", "test", ".", **self.options).stdout)


class JUnit(Helper, unittest.TestCase):
    """Debian's launcher stands in for Maven, which would need the network."""
    folder, only = "junit", "# %s"
    needs = "javac -version && test -e /usr/share/java/junit-platform-console.jar"
    jars = ":".join(map(str, [
        *Path("/usr/share/java").glob("junit-[jp][ul]*[a-z].jar"),
        *(f"/usr/share/java/{name}.jar" for name in (
            "opentest4j", "apiguardian-api", "picocli", "open-test-reporting-events",
            "open-test-reporting-schema"))]))
    build = f"javac -Xlint:all,-path -Werror -cp {jars} -d classes $(find src -name '*.java')"
    launcher = f"java -cp {jars}:classes org.junit.platform.console.ConsoleLauncher"
    command = f"{build} && {launcher} -c KvTest"
    killable = f"{build} && exec {launcher} -m KvTest#isLinearizable"
    outcomes = ["1 tests aborted", "1 tests successful", "1 tests failed"]
    calls = ("src/test/java/KvTest.java",
             "class KvTest { @org.junit.jupiter.api.Test void all() throws Exception { %s } }",
             "cleave.Cleave.valid(%s);")


class Cargo(unittest.TestCase):
    def test_the_lines_of_the_manual_fail_for_a_store_that_loses_writes(self):
        if not Path("/usr/share/doc/librust-serde-json-dev").exists():
            self.skipTest("this machine lacks librust-serde-json-dev")
        project = Path(shutil.copytree("examples/kv", "cargo"))
        manual = (Path(__file__).resolve().parents[2] / "docs/test-suites.md").read_text()
        server = os.path.abspath("kv-in-c")
        self.assertEqual(run("cc", "-o", server, project / "server.c").returncode, 0)
        for name, text in {
                "tests/cleave.rs": re.search(r"(?s)```rust\n(.*?)```", manual)[1],
                "Cargo.toml": '[package]\nname = "kv-server"\nversion = "0.1.0"\nedition = "2024"\n'
                              '[dev-dependencies]\nserde_json = "1"\n',
                "src/main.rs": "use std::os::unix::process::CommandExt;\n"
                               f'fn main() {{ std::process::Command::new("{server}")'
                               ".args(std::env::args().skip(1)).exec(); }"}.items():
            (project / name).parent.mkdir(exist_ok=True)
            (project / name).write_text(text)
        done = run("cargo", "test", "--offline", "--config", 'source.crates-io.replace-with="d"',
                   "--config", 'source.d.directory="/usr/share/cargo/registry"', cwd=project,
                   env=os.environ | {"CARGO_HOME": os.path.abspath(".cargo")})
        self.assertRegex(done.stdout, r"(?s)survives_kills \.+ FAILED.*report: /", done.stderr)


main()
