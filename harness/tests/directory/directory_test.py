"""directory_test.py CLEAVE [CLASS]: the target `directory`."""
import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import unittest
import uuid
from pathlib import Path

from scripted_test import data_of, needs_namespaces, run, run_and_report

CLEAVE = sys.argv.pop(1)
TOOLS = tempfile.TemporaryDirectory()
LEDGER = f"{TOOLS.name}/ledger"
CC = shutil.which("cc") or shutil.which("gcc")
SAVES = "echo 1 > {data}/f && sync && echo saved"
KEPT = "! grep -q saved {lines} || grep -q 1 {data}/f || exit 1"


def setUpModule():
    needs_namespaces()
    if not os.access("/dev/fuse", os.W_OK):
        raise unittest.SkipTest("this machine has no FUSE")
    subprocess.run([CC, "-o", LEDGER, Path(__file__).with_name("ledger.c")], check=True)
    unittest.addModuleCleanup(TOOLS.cleanup)


class Case(unittest.TestCase):
    def setUp(self):
        self.folder = Path(tempfile.mkdtemp()).resolve()
        self.addCleanup(shutil.rmtree, self.folder)
        self.latest = self.folder / "store/latest"
        self.variables = os.environ | {"XDG_STATE_HOME": str(self.folder / "state")}

    def cleave(self, code, *words):
        done = run(CLEAVE, *words, cwd=self.folder, env=self.variables)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def directory(self, code, line, check, *words):
        return self.cleave(code, "test", "directory", "--run", line, "--check", check, *words)

    def ledger(self, code, design, *words):
        line = f"{LEDGER} {design} {{data}}"
        return self.directory(code, line, line + " {lines}", "--time-limit", "5m", *words)

    def states(self):
        return json.loads((self.latest / "states.json").read_text())


class Causes(Case):
    def test_each_mistake_is_one_finding_with_its_cause(self):
        ext4, strict, kill = "This can happen on ext4", "This cannot happen", "A kill is enough"
        for design, name, words, where in [
            ("log-early", "missing-sync",
             '`ledger` was not synced before the program printed "stored 1"', ext4),
            ("replace-nofolder", "missing-sync",
             "The data directory was not synced after `rename next to ledger`, before", ext4),
            ("mapped-nomsync", "missing-sync", "`ledger` was not synced before the program", ext4),
            ("slots-trusts", "torn-write", "a write to `ledger` is torn", ext4),
            ("replace-inplace", "not-atomic", "a crash follows `create ledger`", kill),
            ("log-rewrites", "not-atomic", "The recovery does not survive a crash", ext4),
            ("log-ignores", "ignored-sync-error", "A sync of `ledger` failed, but", ext4),
            ("log-dsync-ignores", "ignored-sync-error", "A sync of `ledger` failed, but", ext4),
            ("log-retries", "ignored-sync-error", "A second sync of `ledger` saved nothing", ext4),
            ("replace-nodata", "missing-sync",
             "`next` was not synced before `rename next to ledger`", strict),
        ]:
            with self.subTest(design):
                # ext4 saves a file only if it replaces another one.
                first = f"{LEDGER} replace {{data}}" if design == "replace-nodata" else ""
                self.variables["ENTRIES"] = "3"
                self.ledger(1, design, "--setup", first)
                findings = self.states()["findings"]
                self.assertEqual(findings[0]["name"], name)
                self.assertIn(words, findings[0]["headline"])
                self.assertIn(where, findings[0]["where"])
                self.assertEqual(len(findings), 2 if "inplace" in design else 1, findings)

    def test_correct_designs_pass_everything(self):
        self.variables["ENTRIES"] = "3"
        for design in ["log", "log-dsync", "slots", "replace", "mapped"]:
            with self.subTest(design):
                self.assertNotIn("durability", self.ledger(0, design))
                states = self.states()
                self.assertTrue(states["complete"])
                self.assertEqual(states["failed-syncs"], states["syncs"])
                self.assertEqual(states["recoveries"] > 0, "log" in design)

    def test_selectors_choose_the_rules(self):
        self.variables["ENTRIES"] = "2"
        self.ledger(0, "log-early", "--nemesis", "crash-point:kill")
        self.assertIn("kills (", self.ledger(0, "mapped-nomsync", "--nemesis", "crash-point:kill"))
        self.ledger(1, "replace-inplace", "--nemesis", "crash-point:kill")
        self.assertIn("failing syncs", self.ledger(0, "log-ignores", "--nemesis", "crash-point"))
        self.ledger(1, "log-ignores", "--nemesis", "error-point")
        line = "echo 1 > {data}/f && sync {data}/f && echo saved"
        said = self.directory(0, line, KEPT, "--nemesis", "crash-point:power-loss")
        self.assertIn("Not tried: other file systems", said)
        self.directory(1, line, KEPT, "--nemesis", "crash-point:power-loss-strict")

    def test_only_the_strict_rules_have_states_that_ext4_rules_out(self):
        for setup, line, check in [
            ("echo old > {data}/f", ": > {data}/lock; : > {data}/f",
             "test -e {data}/lock || test -s {data}/f"),
            (": > {data}/f", ": > {data}/lock; echo new >> {data}/f",
             "test -e {data}/lock || test ! -s {data}/f"),
            (": > {data}/f", "for i in 1 2; do printf %016d $i >> {data}/f; done",
             "test $(($(wc -c < {data}/f) % 16)) = 0"),
        ]:
            self.directory(0, line, check, "--setup", setup, "--nemesis", "crash-point:power-loss")
            self.directory(1, line, check, "--setup", setup, "--nemesis", "crash-point")

    def test_a_program_that_stops_at_a_failed_sync_has_ignored_nothing(self):
        said = self.directory(1, "echo a >> {data}/f && sync {data}/f && echo saved",
                              "! tr '\\0' z < {data}/f | grep -q z", "--setup", ": > {data}/f")
        self.assertIn("torn-write: The check fails on what a failed sync of `f` leaves", said)
        self.assertNotIn("ignored-sync-error", said)

    def test_a_large_directory_gets_the_same_answers(self):
        self.variables["ENTRIES"] = "3"
        large = ["--setup", "head -c 6000000 /dev/urandom > {data}/ballast"]
        self.ledger(0, "log")
        states = self.states()["states"]
        self.ledger(0, "log", *large)
        self.assertGreater(self.states()["states"], states * 0.8)
        self.assertIn("The recovery does not survive", self.ledger(1, "log-rewrites", *large))

    def test_no_check_sees_what_an_earlier_one_did_to_a_large_directory(self):
        (self.folder / "yours").mkdir()
        (self.folder / "yours/f").write_text("yours")
        setup = "cd {data}; mkdir -p d/e; echo 0 > d/e/f; yes | head -c 6000000 > large"
        whole = ("cd {data}; grep -qx 0 d/e/f && test ! -L d/e -a ! -e new -a -w d/e/f && "
                 "test $(head -c 1 large) = y && test $(stat -c %a d) != 701 || exit 1; ")
        for harm in ["echo 1 > d/e/f; mkdir -p new/deep", "chmod 701 d", "mv d new",
                     f"rm -r d/e; ln -s {self.folder}/yours d/e", "ln d/e/f new; echo 1 > new",
                     "printf n 1<> large", "rm -r {data}/*"]:
            with self.subTest(harm):
                # Cleave crashes the check on its disk, and would find that the harm is not atomic.
                check = whole + f"test $(stat -fc %T .) != tmpfs || {{ {harm}; }}"
                self.directory(0, SAVES, check, "--setup", setup, "--concurrency", "1")
        self.assertEqual((self.folder / "yours/f").read_text(), "yours")

    def test_each_check_runs_its_constructors_however_it_is_linked(self):
        (self.folder / "early.c").write_text(
            "#include <stdlib.h>\n#include <unistd.h>\nint has_file;\n"
            "__attribute__((constructor)) static void Look(void) {\n"
            '  has_file = chdir(getenv("STORE_DATA")) == 0 && access("f", F_OK) == 0;\n}\n')
        (self.folder / "check.c").write_text(
            "#include <stdio.h>\n#include <stdlib.h>\nextern int has_file;\n"
            "int main(int count, char** words) {\n"
            '  if (getenv("LD_PRELOAD") && *getenv("LD_PRELOAD")) return 3;\n'
            '  return !has_file && fgetc(fopen(words[1], "r")) != EOF;\n}\n')
        shared = f"{CC} -shared -fPIC -o early.so early.c && {CC} -o check check.c ./early.so"
        for build in shared, f"{CC} -static -o check check.c early.c":
            subprocess.run(build, shell=True, cwd=self.folder, check=True)
            self.directory(0, SAVES, "./check {lines}")
            self.assertIn("missing-sync", self.directory(
                1, SAVES.replace("sync &&", ""), "./check {lines}"))

    def test_links_modes_and_the_path_are_in_each_state(self):
        setup = "cd {data}; echo 0 > a; ln a b; echo $PWD > home; chmod 751 a"
        line = "cd {data} && echo 1 >> a && ln -s $PWD/a s && mkfifo p && sync && echo saved"
        check = ("cd {data}; test a -ef b && test -x a && grep -qx $PWD home && "
                 "{ test ! -s {lines} || { grep -q 1 s && test -p p; }; }")
        self.directory(0, line, check, "--setup", setup)


class Verdicts(Case):
    def test_a_run_that_writes_nothing_is_vacuous(self):
        self.assertIn("VACUOUS", self.directory(2, "echo 1 > elsewhere", "true"))

    def test_a_check_that_accepts_an_empty_directory_has_not_checked_durability(self):
        self.assertIn("durability was not checked", self.directory(0, SAVES, "true"))
        self.assertNotIn("durability", self.directory(0, SAVES, KEPT))

    def test_a_traceback_of_the_check_is_told_by_its_last_line(self):
        check = "test -s {data}/f || test ! -e {data}/f || ! { seq -f %040g 200; echo f is empty; }"
        self.assertIn("The check said: f is empty", self.directory(1, SAVES, check))

    def test_a_check_without_an_answer_is_no_pass(self):
        if_empty = "test -s {data}/f || test ! -e {data}/f || "
        self.assertIn("exited with 75", self.directory(2, SAVES, if_empty + "exit 75"))
        said = self.directory(2, SAVES, if_empty + "sleep 100", "--recovery-time", "3s")
        self.assertIn("The check hangs", said)
        self.assertEqual((data_of(self.latest) / "saved/1/data/f").read_text(), "")
        said = self.directory(2, SAVES, if_empty + "test -e once || ! touch once",
                              "--concurrency", "1")
        self.assertIn("both fails and passes", said)

    def test_commands_that_cannot_work_are_errors(self):
        self.assertIn("was not found", self.directory(255, SAVES, "./absent {data}"))
        self.assertIn("was not found", self.directory(255, "./absent {data}", "true"))
        self.assertIn("without any crash", self.directory(255, SAVES, "false"))
        self.assertIn("an empty directory", self.directory(255, SAVES, "test -e {data}/f"))
        self.assertIn("--setup", self.directory(255, SAVES, KEPT, "--setup", "false"))
        self.assertIn("command-failed", self.directory(1, SAVES + "; exit 4", KEPT))
        for words in (["--nodes", "3"], ["--nemesis", "partition"], ["--time-limit", "0"]):
            self.directory(254, SAVES, KEPT, *words)
        self.cleave(254, "test", "directory", "--run", SAVES)
        self.cleave(254, "explore", "directory", "--run", SAVES, "--check", KEPT)

    def test_a_change_past_the_disk_is_refused(self):
        line = SAVES + "; mkdir below && mount --bind {data}/.. below && echo 2 > below/data/g"
        self.assertIn("do not add up to what it has left in g", self.directory(255, line, KEPT))

    def test_the_time_limit_ends_a_run_that_never_does(self):
        line = SAVES + "; sleep 1000"
        said = self.directory(0, line, KEPT, "--time-limit", "10s", "--nemesis", "crash-point")
        self.assertIn("Not checked: the rest of --run", said)

    def test_checks_that_disturb_each_other_raise_no_alarm(self):
        self.variables["ENTRIES"] = "1"
        line = f"{LEDGER} log {{data}}"
        check = f"mkdir lock || exit 1; sleep 0.02; rmdir lock; {line} {{lines}}"
        said = self.directory(0, line, check, "--concurrency", "3")
        self.assertIn("ran one at a time", said)

    def test_nothing_outlives_a_check_or_an_interrupt(self):
        mark = f"{uuid.uuid4().int % 10**9}"
        check = (f"! grep -qa 'slee[p].{mark}' /proc/[0-9]*/cmdline || exit 1; "
                 f"setsid sleep {mark} & sleep 0.05; {KEPT}")
        self.directory(0, SAVES, check.replace(f"sleep {mark}", f'sleep "{mark}"'),
                       "--concurrency", "1")
        words = [CLEAVE, "test", "directory", "--run", f"touch began; sleep {mark}", "--check", ":"]
        with subprocess.Popen(words, cwd=self.folder, env=self.variables,
                              stdout=subprocess.DEVNULL) as process:
            while not (self.folder / "began").exists():
                time.sleep(0.01)
            process.send_signal(signal.SIGINT)
        self.assertEqual(process.returncode, -signal.SIGINT)
        self.assertEqual(run("pgrep", "-f", f"sleep {mark}").stdout, "")

    def test_a_failed_state_is_kept_and_replayed(self):
        line = "echo 1 > {data}/f && sync {data} && echo '<b>saved'"
        result = json.loads(self.directory(1, line, KEPT, "--json").splitlines()[0])
        self.assertEqual(result["anomalies"][0]["name"], "missing-sync")
        saved = data_of(self.latest) / "saved/1"
        self.assertEqual((saved / "lines").read_text(), "<b>saved\n")
        page = (self.latest / "report.html").read_text()
        self.assertIn("&lt;b&gt;saved", page)
        self.assertNotIn("<b>saved", page)
        self.assertIn("3 of 3", self.cleave(1, "replay", self.latest, "--yes", "--runs", "3"))
        self.cleave(254, "replay", self.latest)
        self.cleave(0, "replay", self.latest, "--yes", "--", "--check", "rm -r {data}")
        self.assertEqual((saved / "data/f").read_text(), "")
        self.assertIn("missing-sync", self.cleave(1, "check", self.latest))
        self.cleave(0, "report", self.latest)
        self.assertEqual((self.latest / "report.html").read_text(), page)
        self.cleave(254, "shrink", self.latest)

    def test_a_suite_runs_it_like_any_test(self):
        def row(name, line):
            return {"name": name, "args": ["directory", "--run", line, "--check", KEPT]}
        wrong = row("wrong", "echo 1 > {data}/f && echo saved")
        for code, rows in [(0, [row("right", SAVES), wrong | {"expect": "missing-sync"}]),
                           (1, [wrong])]:
            (self.folder / "suite.json").write_text(json.dumps({"tests": rows}))
            self.assertIn("wrong", self.cleave(code, "suite", "suite.json"))


if __name__ == "__main__":
    run_and_report()
