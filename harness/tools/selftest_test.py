"""selftest_test.py PROGRAM: which tests each option of `./cleave selftest` runs.

The launcher and ctest are real. The build and the night's tasks are left out, and a test notes
that it has run.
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
TABLE = "".join(f"slow (Absent|Missing){i}\n" for i in range(12)) + """
night       Long.Late Late[r]
ci          Long.Fixed
quick       Long.Short
slow        Long
unsanitized Long Later
sweep       Seeds
no-tsan     Disk
jvm         Long.One Long.Two
"""
QUICK = ["Disk", "Long.Short", "Seeds", "etcd/1 # (2)"]
SLOW = ["Long.Fixed", "Long.One", "Long.Two"]
NIGHT = ["Later", "Long.Late"]
CTEST = "$(ps -o ppid= -p $PPID)"
TASKS = ["fuzzers", "packages", "sanitizers"]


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
        with open(self.root / "harness/tools/night.sh", "a") as night:
            night.write("shares_of_tests=2\n")
            for task in "sanitizers", "fuzzers", "packages":
                night.write(f'night_{task}() {{ sh "{self.root}/test.sh" {task}; }}\n')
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

    def stops_at(self, name, script=""):
        """That test kills ctest once. With -j1 the tests start in the order of their numbers."""
        self.each_test_does(f'[ "$1" != {name} ] || ! mkdir stopped || kill {CTEST}\n{script}')
        shutil.rmtree(self.root / "stopped", ignore_errors=True)
        shutil.rmtree(self.root / "build/release/Testing", ignore_errors=True)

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
        self.assertIn("running 4 tests", self.output)
        self.assertIn("--slow runs the slow tests", self.output)

    def test_each_option_chooses_its_tests(self):
        for options, tests in {
                "--slow": SLOW, "--all": QUICK + SLOW, "--ci": ["Long.Fixed"],
                "-R Long -E One|Short": ["Long.Fixed", "Long.Two"],
                "-E Disk|etcd|Long --repeat until-fail:2": ["Seeds"] * 2,
                "--nightly": QUICK + SLOW + NIGHT + TASKS, "--nightly --share 4": ["fuzzers"],
                "--nightly -R Late": NIGHT, "--sanitizers -R Disk": ["Disk"],
                "--sanitizers": ["Disk", QUICK[3], QUICK[3]]}.items():
            self.assertEqual(self.runs(*options.split()), sorted(tests), options)

    def test_the_shares_together_are_the_night(self):
        ran = [test for share in range(1, 6)
               for test in self.runs("--nightly", "--share", str(share))]
        self.assertEqual(sorted(ran), sorted(QUICK + SLOW + NIGHT + TASKS))

    def test_a_stopped_run_goes_on_and_a_finished_one_begins_anew(self):
        for option, rest in ("--all", []), ("--nightly", NIGHT + TASKS):
            self.stops_at("Long.Fixed")
            self.assertEqual(self.runs(option, "-j1", code=255), sorted(QUICK + SLOW[:1]))
            self.assertEqual(self.runs(option, "-j1"), sorted(SLOW + rest))
            self.assertIn(f"\n{7 + len(rest)} passed, 0 failed, 0 skipped\n", self.output)
            self.assertEqual(self.runs(option, "-j1"), sorted(QUICK + SLOW + rest))

    def test_a_failure_before_a_stop_is_not_forgotten_or_repeated(self):
        self.stops_at("Long.Fixed", '[ "$1" != Disk ] || { echo no disk; exit 1; }')
        self.runs("--all", "-j1", code=255)
        self.assertEqual(self.runs("--all", "-j1", code=1), SLOW)
        self.assertIn("no disk", self.output)
        self.assertIn("6 passed, 1 failed, 0 skipped", self.output)

    def test_a_stopped_run_counts_only_for_the_same_sources_and_options(self):
        for file, options in ("targets/new.py", []), ("docs/new.md", []), ("ran", ["--strict"]):
            self.stops_at("Long.Fixed")
            self.runs("--all", "-j1", code=255)
            self.write(file, "")
            self.assertEqual(self.runs("--all", "-j1", *options), sorted(QUICK + SLOW), file)

    def test_plain_ctest_runs_only_the_quick_tests(self):
        subprocess.run(["ctest"], cwd=self.root / "build/release", check=True,
                       env={"PATH": os.environ["PATH"]}, capture_output=True)
        self.assertEqual(sorted((self.root / "ran").read_text().splitlines()), QUICK)

    def test_only_the_plain_command_tries_few_cases(self):
        self.each_test_does("echo $CLEAVE_ORACLE_HISTORIES >cases")
        for options, cases in ("", 500), ("--all", 10000), ("--ci", 10000), ("-R Disk", 10000):
            self.runs(*options.split())
            self.assertEqual(int((self.root / "cases").read_text()), cases, options)

    def test_a_pattern_that_cannot_be_compiled_runs_nothing(self):
        for options in ("-E", "(a)" * 10), ("-R", "Long(("):
            self.assertEqual(self.runs(*options, code=254), [])
            self.assertIn("cannot compile the pattern " + " ".join(options), self.output)
        self.write("harness/tools/tiers.txt", "#\nslow Long(\n")
        self.assertEqual(self.runs(code=255), [])
        self.assertIn("tiers.txt:2: ", self.output)

    def test_a_choice_of_no_test_is_bad_usage(self):
        for options in ("-R Later", "--slow -R Long", "--ci --all", "--since HEAD",
                        "--nightly --share 6"):
            self.assertEqual(self.runs(*options.split(), code=254), [], options)

    def test_only_one_cluster_of_jvms_runs_at_a_time(self):
        self.each_test_does("mkdir jvm && sleep 1 && rmdir jvm")
        self.assertEqual(self.runs("-R", "One|Two"), SLOW[1:])

    def test_each_test_has_its_own_session_and_ends_with_ctest(self):
        self.each_test_does("ps -o sid= -p $$ >>sessions")
        self.runs()
        self.assertEqual(len({*(self.root / "sessions").read_text().split()}), len(QUICK))
        self.each_test_does(f'flock busy sh -c "kill {CTEST}; sleep 999"')
        self.runs("-R", "Disk", code=255)
        subprocess.run(["flock", "-w", "100", self.root / "busy", "true"], check=True)

    def test_tests_that_wait_run_together_and_busy_ones_do_not(self):
        def times(cpu):
            self.write("harness/tools/test_times.txt",
                       "#\n" + "".join(f"{name}\t1.0\t{cpu}\n" for name in QUICK))
        times("0.0")
        self.each_test_does("timeout 100 sh -c 'until [ $(wc -l <ran) = 4 ]; do sleep 0.05; done'")
        self.assertEqual(self.runs(), QUICK)
        times(f"{os.process_cpu_count()}.0")
        self.each_test_does("mkdir busy && sleep 0.3 && rmdir busy")
        self.assertEqual(self.runs(), QUICK)

    @unittest.skipUnless(os.geteuid() == 0, "the counter of CPU time needs root")
    def test_the_record_has_the_cpu_time_of_a_process_that_nobody_waits_for(self):
        self.write("harness/tools/test_times.txt", "#\nGone\t9.0\t1.0\nSeeds\t7.0\t2.0\n")
        self.write("spin.py", "import os, time\nwhile time.process_time() < 1.2: pass\n"
                              "os.mkdir('spun')")
        self.each_test_does(f"({sys.executable} spin.py &); until [ -e spun ]; do sleep 0.1; done")
        self.runs("-R", "Disk", "--record")
        table = (self.root / "harness/tools/test_times.txt").read_text()
        rows = [line.split("\t") for line in table.splitlines() if not line.startswith("#")]
        self.assertEqual([row[0] for row in rows], ["Disk", "Seeds"])
        self.assertGreaterEqual(float(rows[0][2]), 1.2)

    def test_a_test_that_fails_gets_no_second_attempt(self):
        self.each_test_does('[ "$1" != Seeds ] || ! mkdir failed')
        self.assertEqual(self.runs(code=1), QUICK)

    def test_ctest_and_selftest_agree_on_the_quick_tests_of_this_build(self):
        # A list in the build itself would replace the log of the ctest that runs there.
        self.write("CTestTestfile.cmake", f"subdirs([[{BUILD}]])")
        quick = subprocess.check_output([sys.executable, ROOT / "harness/tools/choose_tests.py",
                                         self.root, "--any", "quick"], text=True)
        self.assertIn(":SchemasEndToEnd\n", quick)
        plain = subprocess.check_output(["ctest", "-N"], cwd=self.root, text=True,
                                        env={"PATH": os.environ["PATH"]})
        self.assertEqual(re.findall(r"Test +#\d+: (.*)", plain), re.findall(r"\d+ (.*)", quick))


if __name__ == "__main__":
    unittest.main()
