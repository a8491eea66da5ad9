"""findings_test.py CLEAVE [CLASS]: how a search names, sorts, shows and shrinks its findings."""
import json
import re
import shlex
import shutil
import sys
import tempfile
import time
import unittest
from pathlib import Path

from scripted_test import run, run_and_report

CLEAVE = sys.argv.pop(1)
HERE = Path(__file__).resolve().parent
LOAD = ["--time-limit", "1m", "--rate", "30", "--concurrency", "1", "--op-timeout", "30s",
        "--keep-going", "--workload", "set", "--nodes", "3"]
CALM = ["--nemesis", "none", "--ops", "30", *LOAD]
WRITES = """
from cleave_workload import Workload, op
class Writes(Workload):
    def ops(self, t):
        for _ in range(4):
            yield op("write", t.unique())
    def check(self, h):
        return []
"""


class Case(unittest.TestCase):
    def setUp(self):
        self.folder = Path(tempfile.mkdtemp()).resolve()
        self.addCleanup(shutil.rmtree, self.folder)

    def cleave(self, code, *arguments):
        done = run(CLEAVE, *arguments, cwd=self.folder)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout

    def store(self, bugs, patience="300ms", **more):
        def command(role):
            return [sys.executable, "-S", str(HERE / "store.py"), role, bugs, "{data}"]

        store = {"name": "s", "offers": {"set": ["add", "read"]}, "client": command("client"),
                 "start": ["env", f"BUG={self.folder}/bug", *command("serve")], "ready": ["true"],
                 "audit": {"dump": command("dump"), "patience": patience}}
        (self.folder / "s.json").write_text(json.dumps(store | more))

    def search(self, *options, code=1):
        """Makes one run, or judges it again."""
        return self.cleave(code, "explore", "s.json", *CALM, "--first", "--jobs", "1", "--output",
                           "out", *options)

    def again(self, code, *options):
        return self.search("--budget", "1ms", *options, code=code)

    def ids(self):
        summary = json.loads((self.folder / "out/summary.json").read_text())
        return [one for finding in summary["findings"] for one in finding["known"]]


class Findings(Case):
    def test_each_crash_of_a_run_has_its_own_message_link_and_command(self):
        self.store("two")
        said = self.search()
        page = (self.folder / "out/index.html").read_text()
        for message in "no entry at 17", "term 4 is below term 9":
            row = page.partition(message)[2]
            commands = re.search('href="#(finding-[0-9]+)"', row)[1]
            [part] = [one for one in page.split("<article")[1:] if f'id="{commands}"' in one]
            self.assertIn("-".join(re.findall("[a-z]+", message)), part)
            file, anchor = re.search(r'href="(runs/[^"#]+)#([^"]+)"', row).groups()
            report = (self.folder / "out" / file).read_text()
            self.assertRegex(report, f'(?s)id="{anchor}"((?!panic: ).)*panic: {message}')
            self.assertIn("--anomaly " + anchor.removeprefix("anomaly-"), part)
            self.assertRegex(said, f"  s: .*{message}")

    def test_a_crash_is_named_by_the_message_below_its_banner(self):
        self.store("banner")
        self.search()
        self.assertCountEqual(self.ids(),
                              ["id:crashed-the-log-begins-at-but-the-snapshot-ends-at",
                               "id:crashed-cannot-reopen-the-log-no-space-left-on-device"])
        self.again(1, "--known", "id:crashed-store-panic")

    def test_a_crash_is_its_first_panic_and_not_that_of_its_clean_up(self):
        self.store("cleanup")
        said = self.search()
        self.assertEqual(self.ids(), ["id:crashed-panic-no-backend"])
        self.assertIn('logged "panic: no backend"', said)
        self.assertNotIn("runtime error", said)

    def test_a_screen_tells_a_finding_once_and_breaks_no_word(self):
        self.store("lose")
        line = shlex.join([CLEAVE, "explore", "s.json", *CALM, "--first", "--output", "out"])
        shown = run("script", "-qc", f"stty cols 50; {line} --quiet", "/dev/null",
                    cwd=self.folder).stdout
        self.assertEqual(" ".join(shown.split()).count("the store had acknowledged it"), 1, shown)
        prose = shown[shown.index("INVALID"):shown.index("To accept")]
        self.assertLessEqual(max(map(len, prose.splitlines())), 50, shown)
        self.assertRegex(shown, r"Next: \S*cleave shrink out\s")

    def test_a_last_line_is_called_that_and_a_routine_one_names_nothing(self):
        self.store("routine")
        self.assertIn("may not be the cause, is: [info] 0 already expired", self.search())
        self.assertCountEqual(self.ids(),
                              ["id:crashed-exit-1", "id:crashed-cannot-open-the-journal"])
        self.again(0, "--known", "id:crashed-exit-1,crashed@journal")

    def test_a_quoted_setting_does_not_name_a_crash(self):
        self.store("setting")
        self.search()
        self.assertEqual(self.ids(), ["id:crashed-fatal-the-journal-is-corrupt"])
        self.again(1, "--known", "id:crashed-warn-unknown-variable-kv-verify-assert")

    def test_the_worst_anomaly_is_the_headline_and_the_first_row(self):
        self.store("crash+lose")
        table = self.search().split("INVALID: ")[1]
        self.assertRegex(table, r"finding +runs +after +known\n  lost write +1 of 1  no fault  no\n"
                                r".*\n  crashed .*\n.*no entry at 17\n")
        banner = (self.folder / "out/index.html").read_text().split("<section")[0]
        self.assertRegex(banner, "<table.*<b>lost write</b>.*<b>crashed</b>.*no entry at 17")
        self.assertRegex(self.again(1, "--known", "lost"), "  crashed .* no\n.*\n.* accepted\n")
        self.store("crash+diverge")
        self.assertIn("INVALID: diverged", self.cleave(1, "test", "s.json", *CALM))
        report = (self.folder / "store/latest/report.html").read_text()
        self.assertIn('class="headline">The data of n3 differs', report)

    def test_the_fields_of_one_object_are_one_finding_and_a_file_accepts_all(self):
        self.store("crash+diverge")
        self.assertIn("finding-ids.txt", self.search())
        self.assertEqual(self.ids(), ["id:diverged-in-members", "id:crashed-panic-no-entry-at"])
        shutil.copy(self.folder / "out/finding-ids.txt", self.folder / "mine.txt")
        self.again(0, "--known", "mine.txt")
        for encoding in ("utf-8-sig", "utf-16"):
            ids = "\r\n".join(["id:diverged-in-members", "id:crashed-panic-no-entry-at"])
            (self.folder / "saved.txt").write_text(ids, encoding=encoding)
            self.again(0, "--known", f"saved.txt,{encoding}")
        self.again(0, "--known", "out/finding-ids.txt")
        self.again(1, "--known", "crashed,id:diverged-in-size")  # A released id stays as narrow.
        self.assertEqual(self.ids(), ["id:diverged-in-members"])
        self.again(254, "--known", "absent.txt")

    def test_an_admin_operation_that_came_last_is_not_in_the_id(self):
        self.store("late", actions={"compact": {"do": ["true"]}})
        steps = [("start-pause", 100), ("stop-pause", 200), ("start-compact", 300),
                 ("stop-compact", 400)]
        faults = [{"at": at / 1000, "f": f, "value": {"nodes": ["n1"]}} for f, at in steps]
        (self.folder / "faults.json").write_text(json.dumps({"faults": faults}))
        self.cleave(1, "test", "s.json", *LOAD, "--ops", "60", "--schedule", "faults.json")
        results = json.loads((self.folder / "store/latest/results.json").read_text())
        needs = results["checkers"][0]["anomalies"][0]["detail"]["needs"]
        self.assertEqual((needs["faults"], needs["near"]), (["compact", "pause"], ["pause"]))

    def test_the_report_of_a_divergence_opens_at_the_last_write(self):
        self.store("diverge+noisy")
        self.cleave(1, "test", "s.json", *CALM)
        report = (self.folder / "store/latest/report.html").read_text()
        self.assertRegex(report, r"answered <code>add \d+</code>, the last write of this object")
        self.assertNotIn("fault was healed", report)
        lines = (self.folder / "store/latest/timeline.txt").read_text().splitlines()
        [traceback] = [line for line in lines if "client.log" in line]
        self.assertRegex(traceback, "OSError: no route ⏎ Traceback .* ⏎ +send")
        moment = int(re.search(r'"moment":(\d+)', report)[1]) / 1e9
        healed = next(float(line.split()[0]) for line in lines if re.search("PHASE.*heal", line))
        self.assertLess(moment, healed)


class SearchProgress(Case):
    def test_a_log_gets_few_lines_and_learns_what_a_late_search_waits_for(self):
        self.store("diverge", patience="12s")
        began = time.monotonic()
        done = run(CLEAVE, "explore", "s.json", *CALM, "--jobs", "1", "--budget", "6s",
                   cwd=self.folder)
        lines = [line for line in done.stderr.splitlines() if re.match(r"\d+ done", line)]
        self.assertLessEqual(len(lines), 1 + (time.monotonic() - began) // 10, lines)
        self.assertIn("0 done; waiting for 1 run whose data is being audited", lines)

    def test_an_accepted_failure_does_not_shorten_the_wait_for_the_store(self):
        self.store("crash+down")
        self.cleave(1, "explore", "s.json", "--workload", "set", "--nemesis", "none", "--ops", "90",
                    "--nodes", "3", "--concurrency", "3", "--rate", "30", "--op-timeout", "5s",
                    "--time-limit", "1m", "--recovery-time", "15s", "--known", "crashed",
                    "--first", "--jobs", "1", "--budget", "40s", "--seed", "1", "--output", "out")
        first = json.loads((self.folder / "out/runs.jsonl").read_text().splitlines()[0])
        self.assertEqual(first["causes"], ["did-not-recover"])


class CrashNames(Case):
    """n1 and n3 die of one bug, with other numbers in the message. n2 dies of another bug."""

    def expect(self, build, start, cut, vote):
        sources = shutil.copytree(HERE / "testdata", self.folder / "sources")
        tool = (build or start).split()[0]
        if not shutil.which(tool):
            self.skipTest(f"{tool} is not installed")
        built = run("sh", "-c", build, cwd=sources)
        if "glog/logging.h" in built.stderr:
            self.skipTest("libgoogle-glog-dev is not installed")
        self.assertEqual(built.returncode, 0, built.stderr)
        script = self.folder / "bug"
        script.write_text(f'#!/bin/sh\nunset RUST_BACKTRACE\ncd {sources}\nexec {start} "$1"\n')
        script.chmod(0o755)
        self.store("run")
        # The runtime must have time to start.
        row = {"name": "s", "args": ["s.json", "--nemesis", "none", "--ops", "120", *LOAD]}
        (self.folder / "suite.json").write_text(json.dumps({"tests": [row]}))
        said = self.cleave(1, "suite", "suite.json", "--output", "out")
        self.assertCountEqual(self.ids(), ["id:crashed-" + cut, "id:crashed-" + vote])
        self.assertIn("Also: The server of", said)

    def test_go(self):
        self.expect("go build -o bugs bugs.go", "./bugs",
                    "panic-impossible-state-at-main-cut-main-main",
                    "panic-impossible-state-at-main-vote-main-main")

    def test_rust(self):
        self.expect("rustc bugs.rs", "./bugs",
                    "index-out-of-bounds-the-len-is-but-the-index-at-bugs-rs",
                    "voted-without-a-term-at-bugs-rs")

    def test_java(self):
        self.expect("javac Bugs.java", "java Bugs",
                    "arrayindexoutofboundsexception-index-out-of-bounds-for-length"
                    "-at-bugs-cut-bugs-main",
                    "numberformatexception-for-input-string-none-at-bugs-vote-bugs-main")

    def test_python(self):
        self.expect("", f"{sys.executable} bugs.py", "keyerror-at-cut",
                    "valueerror-invalid-literal-for-int-with-base-none-at-vote")

    def test_javascript(self):
        message = "typeerror-cannot-read-properties-of-undefined-reading-term"
        self.expect("", "node bugs.js", message + "-at-cut-object-anonymous",
                    message + "-at-vote-object-anonymous")

    def test_glog(self):
        self.expect("c++ -g bugs.cpp -lglog -o bugs", "./bugs",
                    "check-failed-index-vs-gap-in-the-log-at-cut-main",
                    "voted-twice-in-term-at-vote-main")


class RaceShrinks(Case):
    def test_a_divergence_of_racing_writers_shrinks_to_few_clients_and_one_key(self):
        self.store("race", "8s", offers={"register": ["read", "write"]})
        (self.folder / "writes.py").write_text(WRITES)
        self.cleave(1, "test", "s.json", "--workload", "./writes.py", "--nodes", "3", "--nemesis",
                    "none", "--time-limit", "2s", "--rate", "200", "--op-timeout", "30s")
        self.cleave(1, "shrink", "store/latest", "--budget", "3m", "--runs", "4", "--yes",
                    "--output", "small")
        result = json.loads((self.folder / "small/shrink.json").read_text())
        self.assertTrue(result["confirmed"], result)
        self.assertLessEqual(result["after"]["clients"], 3)
        self.assertRegex(result["command"], r"--ops \d+ .*--key-count 1|--key-count 1 .*--ops \d+")
        self.assertIn("stood still for 8", (self.folder / "small/run/results.json").read_text())


if __name__ == "__main__":
    run_and_report()
