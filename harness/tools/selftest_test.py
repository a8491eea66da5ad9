"""selftest_test.py PROGRAM: which tests each option of `./cleave selftest` runs.

The launcher and ctest are real. Only the build is left out, and a test notes that it has run.
"""
import os
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
BUILD = Path(sys.argv.pop(1)).parent
# ctest could not compile these rows as one pattern.
TABLE = "".join(f"(Absent|Missing){i} slow - 1 - -\n" for i in range(12)) + """
etcd        quick - 1 server -
Long        slow  - 9 -      -
Long.One    slow  - 9 -      1 raft
Long.Two    slow  - 9 -      2 :/harness/run
Late[r]     slow  - 9 -      1
Long.Late   night 2 - -      2
Later       night 3 - -      too long
Long unsanitized
Later unsanitized
Seeds sweep
Seeds       quick - 1 -      2 :/harness/run
Disk no-tsan
"""
QUICK = ["Disk", "Seeds", "etcd/1 # (2)"]
SLOW = ["Long.Fixed", "Long.One", "Long.Two"]
NIGHT = ["Later", "Long.Late"]


class Selftest(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copytree(ROOT / "harness/tools", self.root / "harness/tools")
        shutil.copy(ROOT / "cleave", self.root)
        for tool in "tools/cmake", "tools/ninja", "targets/packages.sh":
            self.write(tool, "#!/bin/sh\n").chmod(0o755)
        self.write("harness/tools/tiers.txt", TABLE)
        self.write("build/release/test_sources/none", "/dev/null\n")
        self.each_test_does("")
        tests = "".join(f'add_test([[{name}]] sh "{self.root}/test.sh" [[{name}]])\n'
                        for name in NIGHT + QUICK + SLOW)
        for build in "release", "asan", "tsan":
            self.write(f"build/{build}/CTestTestfile.cmake",
                       f"include([[{self.root}/harness/tools/quick_tests.cmake]])\n{tests}")

    def write(self, name, text):
        file = self.root / name
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text)
        return file

    def each_test_does(self, script):
        self.write("test.sh", f'cd "{self.root}"; echo "$1" >>ran\n{script}')

    def fails_once(self, name, output, then=""):
        self.write("output", output)
        self.each_test_does(f'case $1 in {name}*) ;; *) exit; esac\n'
                            f'[ $(grep -c {name} ran) = 2 ] || {{ cat output; exit 1; }}\n{then}')

    def runs(self, *options, code=0):
        ran = self.write("ran", "")
        done = subprocess.run([self.root / "cleave", "selftest", *options], text=True,
                              env={"PATH": f"{self.root}/tools:/usr/bin:{os.environ['PATH']}"},
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.output = done.stdout
        self.assertEqual(done.returncode, code, self.output)
        return sorted(ran.read_text().splitlines())

    def test_the_plain_command_runs_only_the_quick_tests_and_counts_them(self):
        self.assertEqual(self.runs(), QUICK)
        self.assertIn("running 3 tests", self.output)
        self.assertIn("--slow runs the slow tests", self.output)

    def test_each_option_chooses_its_tests(self):
        for options, tests in {
                "--slow": SLOW, "--all": QUICK + SLOW, "-R Long -E One": ["Long.Fixed", "Long.Two"],
                "-E Disk|etcd --repeat until-fail:2": ["Seeds"] * 2,
                "--turn 1970-01-05": ["Long.One"], "--turn 2": ["Long.Late", "Long.Two", "Seeds"],
                "--nightly": QUICK + SLOW + NIGHT, "--nightly --share 3": ["Later"],
                "--nightly -R Late": NIGHT, "--sanitizers -R Disk": ["Disk"],
                "--sanitizers": ["Disk", QUICK[2], QUICK[2]]}.items():
            self.assertEqual(self.runs(*options.split()), sorted(tests), options)

    def test_a_changed_target_does_not_wait_for_its_turn(self):
        files = [self.write(f"targets/raft/{name}", "") for name in ("README.md", "client.py")]
        before = subprocess.check_output("git init -q; git add targets; git write-tree",
                                         shell=True, cwd=self.root, text=True).strip()
        files[0].write_text("new")
        self.assertEqual(self.runs("--turn", "2", "--since", before),
                         ["Long.Fixed", "Long.Late", "Long.Two", "Seeds"])
        files[1].write_text("new")
        self.assertIn("Long.One", self.runs("--turn", "2", "--since", before))
        self.assertEqual(self.runs("--turn", "1", "--since", before), ["Long.Fixed", "Long.One"])
        self.write("harness/run/runner.cc", "")
        subprocess.check_call(["git", "add", "harness/run"], cwd=self.root)
        self.assertEqual(self.runs("--turn", "1", "--since", before), SLOW + ["Seeds"])
        self.write("harness/tools/tiers.txt", TABLE.replace("9 -      2 :/", "9999 -   2 :/"))
        self.assertEqual(self.runs("--turn", "1", "--since", before), SLOW[:2] + ["Seeds"])
        self.assertIn("wait for their turn: Long.Two", self.output)

    def test_plain_ctest_runs_only_the_quick_tests(self):
        subprocess.run(["ctest"], cwd=self.root / "build/release", check=True,
                       env={"PATH": os.environ["PATH"]}, capture_output=True)
        self.assertEqual(sorted((self.root / "ran").read_text().splitlines()), QUICK)

    def test_only_the_plain_command_tries_few_cases(self):
        self.each_test_does("echo $CLEAVE_ORACLE_HISTORIES >cases")
        for options, cases in ("", 500), ("--all", 10000), ("--turn 1", 10000), ("-R Disk", 10000):
            self.runs(*options.split())
            self.assertEqual(int((self.root / "cases").read_text()), cases, options)

    def test_a_pattern_that_cannot_be_compiled_runs_nothing(self):
        for options in ("-E", "(a)" * 10), ("-R", "Long(("):
            self.assertEqual(self.runs(*options, code=254), [])
            self.assertIn("cannot compile the pattern " + " ".join(options), self.output)
        self.write("harness/tools/tiers.txt", "#\nLong( slow - - - -\n")
        self.assertEqual(self.runs(code=255), [])
        self.assertIn("tiers.txt:2: ", self.output)

    def test_a_choice_of_no_test_is_bad_usage(self):
        for options in ("-R Later", "--slow -R Long", "--turn 0", "--turn 3", "--turn 1970-13-01",
                        "--turn 1 --all", "--since HEAD"):
            self.assertEqual(self.runs(*options.split(), code=254), [], options)

    def test_a_server_gets_a_second_attempt_and_the_first_is_kept(self):
        self.fails_once("etcd", 'no leader; expected: has substring "INVALID"')
        self.assertEqual(self.runs(), QUICK + [QUICK[2]])
        self.assertIn(f"passed only at the second attempt: {QUICK[2]}\n", self.output)
        self.assertIn("no leader", self.output)
        self.each_test_does("")
        self.runs()
        [log] = self.root.glob("build/release/retried/*")
        self.assertIn("no leader", log.read_text())
        self.fails_once("etcd", "", then="exit 1")
        self.runs(code=1)

    def test_alarms_sanitizers_and_other_tests_get_no_second_attempt(self):
        for name, output in [("Disk", ""), ("etcd", "WARNING: ThreadSanitizer: data race"),
                             ("etcd", r'Actual: "run\nINVALID (promised: linearizable)"'),
                             ("etcd", "{'verdict': 'invalid'}")]:
            self.fails_once(name, output)
            self.assertEqual(self.runs(code=1), QUICK, output)

    def test_the_quick_tests_of_this_build_match_no_slow_or_nightly_row(self):
        # A list in the build itself would replace the log of the ctest that runs there.
        self.write("CTestTestfile.cmake", f"subdirs([[{BUILD}]])")
        quick = subprocess.check_output([sys.executable, ROOT / "harness/tools/choose_tests.py",
                                         self.root, "--any", "quick"], text=True)
        self.assertIn(":SchemasEndToEnd\n", quick)
        plain = subprocess.check_output(["ctest", "-N"], cwd=self.root, text=True,
                                        env={"PATH": os.environ["PATH"]})
        self.assertEqual(re.findall(r"Test +#\d+: (.*)", plain), re.findall(r"\d+ (.*)", quick))
        table = (ROOT / "harness/tools/tiers.txt").read_text()
        for pattern in re.findall(r"^([^#\s]\S*) +(?:slow|night) ", table, re.M):
            self.assertIsNone(re.search(pattern, quick, re.M))


if __name__ == "__main__":
    unittest.main()
