"""directory_test.py CLEAVE [CLASS]: the target `directory`."""
import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import textwrap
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

    def lives(self, code, design, *words):
        line = f"{LEDGER} {design} {{data}}"
        return self.directory(code, "LIFE={life} " + line, line + " {lines}", "--time-limit", "5m",
                              *words)

    def dump(self, code, line, dump, *words):
        return self.cleave(code, "test", "directory", "--run", line, "--dump", dump,
                           "--time-limit", "5m", *words)

    def script(self, name, text):
        """Returns the command that runs it with Python."""
        (self.folder / name).write_text(textwrap.dedent(text))
        return f"{sys.executable} -IS {name}"

    def causes(self):
        return [(one["name"], one["cause"]) for one in self.states()["findings"]]

    def states(self):
        return json.loads((self.latest / "states.json").read_text())


class Causes(Case):
    def test_each_mistake_is_one_finding_with_its_cause(self):
        ext4, kill = "This can happen on ext4", "A kill is enough"
        for design, name, words, where in [
            ("log-early", "missing-sync",
             '`ledger` was not synced before the program printed "stored 1"', ext4),
            ("replace-nofolder", "missing-sync",
             "The data directory was not synced after `rename next to ledger`, before", ext4),
            ("mapped-nomsync", "missing-sync", "`ledger` was not synced before the program", ext4),
            ("slots-trusts", "torn-write", "a write to `ledger` is torn", ext4),
            ("replace-inplace", "not-atomic", "a crash follows `truncate ledger`", kill),
            ("log-rewrites", "not-atomic", "The recovery does not survive a crash", ext4),
            ("log-ignores", "ignored-sync-error", "A sync of `ledger` failed, but", ext4),
            ("log-dsync-ignores", "ignored-sync-error", "A sync of `ledger` failed, but", ext4),
            ("log-retries", "ignored-sync-error", "A second sync of `ledger` saved nothing", ext4),
            ("replace-nodata", "missing-sync",
             "`next` was not synced before `rename next to ledger`", ext4),
            ("replace-short", "mishandled-error",
             "took only its first 1,024 bytes, and then the program went on to `rename", "A full"),
            ("log-careless", "mishandled-error", "A write to `ledger` failed with E", " is enough"),
        ]:
            with self.subTest(design):
                self.variables["ENTRIES"] = "3"
                # With O_DSYNC, a failed write looks like a failed sync, and is ignored too.
                self.ledger(1, design, "--known", "mishandled-error" if "dsync" in design else "-")
                findings = self.states()["findings"]
                self.assertEqual(findings[0]["name"], name)
                self.assertIn(words, findings[0]["headline"])
                self.assertIn(where, findings[0]["where"])
                self.assertEqual(len(findings),
                                 2 if "inplace" in design or "dsync" in design else 1, findings)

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
            (": > {data}/f", "for i in 1 2; do printf %020d $i >> {data}/f; done",
             "test $(($(wc -c < {data}/f) % 20)) = 0"),
            (": > {data}/f", "head -c 4096 /dev/zero >> {data}/f",
             "test $(($(wc -c < {data}/f) % 4096)) = 0"),
            (":", "mkdir {data}/d; : > {data}/done; sync {data}/done",
             "test -d {data}/d || test ! -e {data}/done"),
        ]:
            self.directory(0, line, check, "--setup", setup, "--nemesis", "crash-point:power-loss")
            self.directory(1, line, check, "--setup", setup, "--nemesis", "crash-point")
            self.assertFalse(any(one["on-ext4"] for one in self.states()["findings"]))

    def test_a_kill_before_a_mapping_is_not_excused_by_it(self):
        store = self.script("store.py", """
            import mmap, os, sys
            table = os.open(sys.argv[1] + "/table", os.O_RDWR | os.O_CREAT)
            os.ftruncate(table, 8192)
            pages = mmap.mmap(table, 8192)
            pages[:5] = b"hello"
            pages.flush()""")
        for check in "test -s {data}/table", "test ! -s {data}/table || grep -q hello {data}/table":
            self.directory(1, store + " {data}", "test ! -e {data}/table || " + check,
                           "--nemesis", "crash-point:kill")
            self.assertEqual(self.causes()[0][0], "not-atomic")

    def test_harm_after_a_failed_sync_is_not_blamed_on_a_kill(self):
        line = ("cd {data} && echo 2 > new && sync new && mv new state && "
                "{ sync . || { rm state; false; }; }")
        said = self.directory(1, line, "test -e {data}/state", "--setup", "echo 1 > {data}/state")
        self.assertEqual(self.causes(), [("mishandled-error", "mishandle a failed sync .")])
        self.assertNotIn("A kill is enough", said)

    def test_a_full_disk_stays_full(self):
        # The program repeats a failed write once, and then goes on.
        line = "cd {data} && { echo 1 > f || echo 1 > f; } 2>&-; sync && echo saved"
        self.directory(0, line, KEPT, "--nemesis", "error-point:eio")
        self.assertIn("ENOSPC", self.directory(1, line, KEPT, "--nemesis", "error-point:enospc"))

    def test_no_write_is_torn_within_the_stated_sector(self):
        line = "dd if=/dev/zero of={data}/f bs=4096 count=1 conv=notrunc,fsync status=none"
        check = "case $(tr -d '\\0' < {data}/f | wc -c) in 0 | 4096) ;; *) exit 1 ;; esac"
        setup = ["--setup", "head -c 4096 /dev/zero | tr '\\0' x > {data}/f"]
        self.assertIn("only 512 bytes", self.directory(1, line, check, *setup))
        self.directory(0, line, check, *setup, "--sector-size", "4096")
        self.directory(254, line, check, "--sector-size", "1000")

    def test_new_files_may_come_from_tmpdir_and_keep_their_times(self):
        line = ("set -e; cd {data}; for one in b:2 c:3 a:4; do sleep 0.02; new=$(mktemp); "
                "echo ${one#*:} > $new; sync $new; mv $new ${one%:*}; sync .; echo saved; done")
        check = ("cd {data}; set -- $(ls -At); test $# -le 4 && "
                 "test $(cat $1) -gt $(wc -l < {lines})")
        self.directory(0, line, check, "--setup", "echo 1 > {data}/z")
        self.directory(1, line.replace("sync $new;", ""), check, "--setup", "echo 1 > {data}/z")

    def test_a_program_that_stops_at_a_failed_sync_has_ignored_nothing(self):
        self.directory(1, "echo a >> {data}/f && sync {data}/f && echo saved",
                       "! tr '\\0' z < {data}/f | grep -q z", "--setup", ": > {data}/f")
        self.assertEqual(self.causes(), [("torn-write", "tear write f")])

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


class Lives(Case):
    def setUp(self):
        super().setUp()
        self.variables["ENTRIES"] = "2"

    def test_only_a_further_life_shows_a_commit_behind_a_torn_record(self):
        self.assertIn("Not tried: further lives", self.ledger(0, "log-appends"))
        said = self.lives(1, "log-appends")
        self.assertIn("The program then began its life 2", " ".join(said.split()))
        self.assertEqual(self.causes(), [("bad-recovery", "commit after a recovery")])

    def test_correct_designs_survive_further_lives(self):
        for design in ["log", "slots", "replace", "mapped"]:
            with self.subTest(design):
                self.assertNotIn("Not tried", self.lives(0, design))
                self.assertGreater(self.states()["lives"], 2)
                self.assertTrue(self.states()["complete"])

    def test_the_power_is_lost_after_the_recovery_from_a_kill(self):
        line = "cd {data} && echo 1 > log && sync log && echo saved"
        recovery = ("cd {data} && { test -s log || test ! -e applied; } && "
                    "{ test ! -s log || { SYNC : > applied; sync .; }; }")
        words = ["--setup", ": > {data}/log", "--nemesis", "crash-point:power-loss-strict"]
        self.directory(1, line, recovery.replace("SYNC", ""), *words)
        self.assertEqual(self.causes(), [
            ("missing-sync", "sync log before create applied after a kill in the recovery")])
        self.directory(0, line, recovery.replace("SYNC", "sync log;"), *words)

    def test_a_life_that_cannot_start_is_a_finding(self):
        line = ("LIFE={life}; cd {data} && mkdir lock && echo 1 >> f && sync && echo saved && "
                "rmdir lock")
        self.assertIn("in its life 2", self.directory(1, line, KEPT, "--nemesis", "crash-point"))
        self.assertEqual(self.causes(), [("command-failed", "fail in a further life")])

    def test_a_dump_finds_what_the_check_does(self):
        for design, name in [("log", None), ("replace", None), ("log-early", "missing-sync"),
                             ("replace-nodata", "missing-sync"), ("log-appends", "bad-recovery"),
                             ("log-ignores", "ignored-sync-error"),
                             ("log-careless", "mishandled-error")]:
            with self.subTest(design):
                line = f"{LEDGER} {design} {{data}}"
                self.dump(1 if name else 0, line, line + " -")
                self.assertEqual({one for one, _ in self.causes()}, {name} - {None})
                self.assertGreater(self.states()["lives"], 0)

    def test_the_files_of_a_dump_belong_to_the_test(self):
        (self.folder / "dump.sh").write_text(". ./helper.sh")
        (self.folder / "helper.sh").write_text("cat $1/f 2>/dev/null; true")
        self.cleave(1, "test", "directory", "--run", "echo 1 > {data}/f; echo ok",
                    "--dump", "sh dump.sh {data}")
        files = json.loads((self.latest / "test.json").read_text())["test_files"]["client"]
        self.assertEqual({Path(file).name for file in files}, {"dump.sh", "helper.sh"})

    def test_a_wrong_dump_is_quoted_and_replayed(self):
        line = f"{LEDGER} log-early {{data}}"
        said = " ".join(self.dump(1, line, line + " -").split())
        self.assertIn('has "0 entries", but it had "1 entries" when the program printed its last',
                      said)
        self.assertIn("1 entries", self.cleave(1, "replay", self.latest, "--yes"))
        self.cleave(0, "replay", self.latest, "--yes", "--", "--dump", "echo 1 entries")

    def test_a_dump_that_cannot_judge_is_no_pass(self):
        self.assertIn("prints the same at every line", self.dump(2, SAVES, "echo nothing"))
        self.assertIn("something else each time", self.dump(255, SAVES, "date +%N"))
        self.assertIn("printed no line", self.dump(2, SAVES + " >&2", "cat {data}/f; :"))
        self.dump(254, SAVES, "cat {lines}")
        self.dump(254, SAVES, "true", "--check", "true")
        self.cleave(254, "test", "raft", "--dump", "true")

    def test_a_dump_needs_no_program_that_can_start_twice(self):
        said = self.dump(0, "mkdir {data}/d && sync && echo saved", "ls {data}")
        self.assertIn("further lives (on its own results, --run exited", " ".join(said.split()))


class Verdicts(Case):
    def test_promises_that_come_late_or_never_are_vacuous(self):
        log = self.script("log.py", """
            import os, sys
            log = os.open(sys.argv[1] + "/f", os.O_WRONLY | os.O_APPEND)
            output = open(1, "w", buffering=8192) if sys.argv[2:] else sys.stdout
            for n in range(3):
                os.write(log, b"%d\\n" % n)
                print(n, file=output)
                os.fsync(log)
            output.flush()""") + " {data}"
        check = "while read n; do grep -qa $n {data}/f || exit 1; done < {lines}"
        (self.folder / "piped.sh").write_text(log.replace("{data}", "$1") + " | cat")
        words = ["--setup", ": > {data}/f", "--nemesis", "crash-point"]
        self.directory(1, log, check, *words)
        for line in log + " >&2", log + " | cat", log + " buffered", "sh piped.sh {data}":
            self.assertIn("VACUOUS", self.directory(2, line, check, *words), line)

    def test_a_start_that_crashes_at_a_failed_sync_is_a_finding(self):
        line = "echo 1 > {data}/f && { sync {data}/f || kill -SEGV $$; } && sync && echo saved"
        self.assertIn("died of SIGSEGV after a sync of `f` failed", self.directory(1, line, KEPT))
        self.assertEqual(self.causes(), [("command-failed", "die at a failed sync f")])

    def test_a_repetition_that_is_slow_still_gets_its_failed_sync(self):
        line = ("test ! -e ran || sleep 3; touch ran; "
                "echo 1 > {data}/f && { sync {data}/f; echo saved; }")
        self.directory(1, line, KEPT, "--setup", ": > {data}/f", "--nemesis", "error-point:eio")
        self.assertEqual(self.causes(), [("ignored-sync-error", "go on after a failed sync f")])

    def test_a_start_that_was_stopped_appears_in_the_verdict(self):
        line = "echo 1 > {data}/f && { sync {data}/f || sleep 1000; } && sync && echo saved"
        said = " ".join(self.directory(0, line, KEPT).split())
        self.assertIn("Not checked: the ends of 1 start of --run", said)

    def test_a_failure_that_needs_the_disk_of_cleave_is_no_anomaly(self):
        with tempfile.TemporaryDirectory(dir="/tmp") as outside:
            line = f"echo 1 > {outside}/f && ln {outside}/f {{data}}/f && sync && echo saved"
            self.assertIn("not in an ordinary directory", self.directory(2, line, KEPT))

    def test_a_write_overtakes_one_to_another_file_before_anything_is_torn(self):
        line = ("cd {data}; for n in 1 2; do printf $n >> log; echo saved; printf $n >> db; "
                "sync log db; done")
        check = "echo $(cat {data}/log {data}/db | tr '\\0' z) >> asked; test -e {data}/db"
        self.directory(0, line, check, "--setup", "cd {data}; printf l > log; printf d > db",
                       "--concurrency", "1", "--nemesis", "crash-point:power-loss")
        asked = (self.folder / "asked").read_text().split()
        self.assertLess(asked.index("l1d12"), ["z" in state for state in asked].index(True))

    def test_reading_a_file_back_does_not_make_up_for_a_failed_sync(self):
        line = ("echo 1 > {data}/f && sync {data} && { sync {data}/f; sleep 0.1; "
                "grep -q 1 {data}/f && echo saved; }")
        self.directory(1, line, KEPT, "--nemesis", "error-point:eio")
        self.assertEqual(self.causes(), [("ignored-sync-error", "go on after a failed sync f")])

    def test_a_lost_promise_is_not_blamed_on_an_earlier_update_that_is_not_atomic(self):
        check = f"test ! -e {{data}}/f || test -s {{data}}/f || exit 1; {KEPT}"
        self.directory(1, "echo 1 > {data}/f && sync {data}/f && echo saved", check,
                       "--nemesis", "crash-point")
        self.assertIn(("missing-sync", "sync / before a line"), self.causes())

    def test_a_removal_overtakes_a_rename_before_anything_is_torn(self):
        line = "cd {data}; echo saved; mv new head; rm old; sync .; echo 1 >> head"
        check = ("echo $(ls {data} | tr -d '\\n')$(tr '\\0' z < {data}/head) >> asked; "
                 "test -e {data}/head")
        self.directory(0, line, check, "--setup", "cd {data}; touch new head old",
                       "--concurrency", "1", "--nemesis", "crash-point")
        asked = (self.folder / "asked").read_text().split()
        self.assertLess(asked.index("headnew"), asked.index("headzz"))

    def test_the_last_sync_of_a_kind_fails_before_any_write_does(self):
        line = ("for n in 1 2 3 4; do echo $n >> {data}/f || { echo write >> failed; exit 1; }; "
                "sync {data}/f || { echo $n >> failed; exit 1; }; echo saved; done")
        self.directory(0, line, KEPT, "--concurrency", "1", "--nemesis", "error-point:eio")
        # A sync fails in a second run too, if the kernel has closed its file in time for the first.
        failed = dict.fromkeys((self.folder / "failed").read_text().split())
        self.assertEqual(list(failed)[:3], ["2", "4", "write"])

    def test_the_first_state_loses_everything_at_a_line(self):
        line = "cd {data}; for f in a b c d e f; do seq 999 > $f; done; echo saved"
        check = "echo $(ls {data}) : $(cat {lines}) >> asked; " + KEPT
        self.directory(1, line, check, "--concurrency", "1", "--nemesis", "crash-point")
        # Three controls come first.
        self.assertEqual((self.folder / "asked").read_text().splitlines()[3], ": saved")

    def test_a_finding_at_the_creation_does_not_end_the_test_and_can_be_accepted(self):
        line = ("cd {data} && echo v1 > head && sync && for n in 1 2 3 4 5; do "
                "echo 1 > f$n && sync && echo saved || exit; done")
        check = "test ! -e {data}/head || grep -q v1 {data}/head"
        words = ["--nemesis", "crash-point:kill"]
        said = " ".join(self.directory(1, line, check, *words).split())
        self.assertIn("create it in --setup", said)
        self.assertIn("Cleave crashed --run at", said)
        self.assertTrue(self.states()["complete"])
        known = "id:not-atomic-crash-after-create-head"
        self.assertIn("--known " + known, said)
        (self.folder / "known.txt").write_text(f"# ours\n{known}\n")
        self.assertIn("apart from 1 known finding",
                      self.directory(0, line, check, *words, "--known", "known.txt"))
        self.cleave(0, "check", self.latest)
        other = check + " || exit; test ! -e {data}/f5 || test -s {data}/f5"
        self.assertIn("create f5", self.directory(1, line, other, *words, "--known", known))

    def test_a_verdict_tells_how_long_the_rest_would_take(self):
        said = " ".join(self.ledger(1, "log-early").split())
        self.assertRegex(said, r"at \d+ of \d+ points.*The rest would take about .*--keep-going")

    def test_a_stack_is_told_by_its_message(self):
        frames = "for n in $(seq 30); do echo \"    at org.example.store.Recovery.step$n()\"; done"
        for stack in (f"echo 'Error: f is empty'; {frames}",
                      f"echo a.js:5; echo 'Error: f is empty'; {frames}; echo Node.js v26",
                      f"echo Traceback:; {frames}; echo 'Error: f is empty'"):
            check = f"test -s {{data}}/f || test ! -e {{data}}/f || ! {{ {stack}; }}"
            said = self.directory(1, SAVES, check, "--nemesis", "crash-point:kill")
            self.assertIn("Error: f is empty", " ".join(said.split()))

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
        said = self.directory(2, line, KEPT, "--time-limit", "6s", "--nemesis", "crash-point")
        self.assertIn("Cleave stopped --run", said)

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
        deep = row("wrong", "cd {data} && echo 1 > d/f && sync d/f && echo saved")
        deep["args"][-1] = KEPT.replace("/f", "/d/f")
        deep["args"] += ["--setup", "mkdir {data}/d"]

        def known(folder):
            anomaly = f"id:missing-sync-sync-{folder}before-a-line"
            return {"known": [{"anomaly": anomaly, "ticket": "DB-1"}]}
        for code, rows in [(0, [row("right", SAVES), wrong | {"expect": "missing-sync"}]),
                           (1, [wrong]), (0, [deep | known("d-")]), (1, [deep | known("")])]:
            (self.folder / "suite.json").write_text(json.dumps({"tests": rows}))
            self.assertIn("wrong", self.cleave(code, "suite", "suite.json"))


if __name__ == "__main__":
    run_and_report()
