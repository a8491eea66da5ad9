"""assertions_test.py CLEAVE [CLASS]: programs that write as the SDKs of Antithesis do."""
import json
import sys

import commands_test
from commands_test import CALM, LOAD, PUT, Case
from scripted_test import run_and_report

TO_THE_END = [*CALM, "--keep-going"]  # Otherwise the first failure would stop the writer.
SDK = """
import json, os
KINDS = {"Always": ("always", True), "Sometimes": ("sometimes", True),
         "Reachable": ("reachability", True), "Unreachable": ("reachability", False)}
def line(kind, message, condition=True, hit=True, file="app.py", **details):
    return json.dumps({"antithesis_assert": {
        "condition": condition, "must_hit": KINDS[kind][1], "hit": hit, "id": message,
        "message": message, "display_type": kind, "assert_type": KINDS[kind][0],
        "location": {"file": file, "begin_line": 7}, "details": details}}) + "\\n"
def start(old=False):
    flags = os.O_RDWR if old else os.O_WRONLY | os.O_APPEND
    file = os.open(os.environ["ANTITHESIS_SDK_LOCAL_OUTPUT"], flags | os.O_CREAT)
    if old:
        os.ftruncate(file, 0)
    return lambda text: os.write(file, text.encode())
"""


class AssertionCase(Case):
    def program(self, name, code):
        (self.folder / name).write_text(SDK + code)
        return f"{sys.executable} -I {name}"

    def writer(self, *lines):
        return self.program("app.py", f"start()({' + '.join(lines)})")

    def result(self):
        checks = json.loads(self.file("results.json"))["checkers"]
        return next((check for check in checks if check["checker"] == "assertions"), None)

    def failed(self):
        return sorted(anomaly["detail"]["assertion"] for anomaly in self.result()["anomalies"])

    def gaps(self):
        return {gap["subject"]: gap["cause"] for gap in self.result()["unchecked"]}


class Commands(AssertionCase):
    def test_a_failure_stops_the_run_and_is_told_without_secrets(self):
        app = self.writer('line("Always", "<i>a</i> < b", False, seen=os.environ["API_TOKEN"])',
                          'line("Unreachable", "<i>a</i> > b", False)')
        said = self.raft(1, "--run", f"{PUT}; {app}; {LOAD}", "--time-limit", "1h",
                         API_TOKEN="swordfish")
        self.assertRegex(said, r'Always "<i>a</i> < b" failed in --run, [\d.]+ m?s into the run')
        self.assertIn("app.py:7", said)
        self.assertIn('{"seen":"***"}', said)
        self.assertNotIn("swordfish", self.file("history.jsonl"))
        self.assertNotIn("<i>a</i>", self.file("report.html"))
        # Suites, replays and shrinking tell them apart by these, and users store them.
        self.assertEqual([anomaly["kind"] for anomaly in self.result()["anomalies"]],
                         ["assertion-i-a-i-b-bf30", "assertion-i-a-i-b-8b16"])
        self.assertIn("assertion-failed", self.cleave(1, "check", "store/latest"))

    def test_two_that_differ_only_in_a_secret_stay_two(self):
        app = self.writer('line("Always", os.environ["FIRST_TOKEN"])',
                          'line("Always", os.environ["SECOND_TOKEN"], False, hit=False)')
        said = self.raft(0, "--run", f"{PUT}; {app}", *CALM,
                         FIRST_TOKEN="swordfish", SECOND_TOKEN="catfish-7")
        self.assertIn("1 of 2 assertions held", said)
        self.assertNotRegex(self.file("history.jsonl"), "swordfish|catfish")

    def test_an_always_judges_a_load_that_never_ends(self):
        app = self.writer('line("Always", "held")', 'line("Always", "idle", False, hit=False)',
                          'line("Sometimes", "rare", False)', 'line("Sometimes", "usual", False)',
                          'line("Sometimes", "usual")', 'line("Reachable", "far", hit=False)',
                          'line("Unreachable", "never", False, hit=False)',
                          'line("Always", "Go application under test compiled with CGO enabled", '
                          'False, file="")')
        said = self.raft(0, "--run", f"{app}; {LOAD}", *CALM, "--endless")
        self.assertIn("3 of 6 assertions held", said)
        self.assertEqual(self.gaps(), {'Always "idle"': "never reached",
                                       'Sometimes "rare"': "never true",
                                       'Reachable "far"': "never reached"})
        self.assertEqual(self.result()["data"]["reached"], ["usual"])

    def test_a_stopped_load_needs_an_always_that_has_held_after_the_faults(self):
        for code, idle, words in [(0, "", "was stopped by Cleave"),
                                  (2, "write(line('Always', 'last', False, hit=False))",
                                   'before it had reached Always "last"')]:
            app = self.program("app.py", f"import time\nwrite = start()\n{idle}\n"
                                         "while write(line('Always', 'held')): time.sleep(0.1)")
            self.assertIn(words, self.raft(code, "--run", f"{PUT}; {app}", *CALM,
                                           "--recovery-time", "3s"))

    def test_details_of_any_bytes_may_stand_anywhere(self):
        app = self.program("app.py", r"""
with open(os.environ["ANTITHESIS_OUTPUT_DIR"] + "/sdk.jsonl", "ab") as file:
    for n, key in enumerate([b"\xff", b"a\nb\0", b'\\"}', b"\xc3"]):
        for held in (b"true", b"false"):
            file.write(b'{"antithesis_assert":{"assert_type":"always","condition":%s,"details":'
                       b'{"key":"%s","share":-nan},"hit":true,"id":"%d"}}' % (held, key, n))
""")
        self.raft(1, "--run", f"{PUT}; {app}", *TO_THE_END)
        self.assertEqual(self.failed(), list("0123"))
        self.assertNotIn("some assertions", self.gaps())

    def test_a_sometimes_judges_no_load(self):
        app = self.writer('line("Sometimes", "usual")')
        said = self.raft(2, "--run", f"{app}; {LOAD}", *CALM, "--recovery-time", "3s")
        self.assertIn("had not ended when the run did", said)
        self.assertIn("they have declared no catalog", self.gaps().values())

    def test_a_load_that_a_violation_has_stopped_needs_no_more_time(self):
        app = self.writer('line("Unreachable", "here", False)')
        said = self.raft(1, "--run", f"{PUT}; {app}; {LOAD}", "--time-limit", "1h")
        self.assertIn("was stopped after a violation", said)
        self.assertNotIn("give it more", said)

    def test_a_driver_that_reaches_no_assertion_is_vacuous(self):
        app = self.writer('line("Always", "idle", False, hit=False)',
                          'line("Sometimes", "rare", False)')
        said = self.raft(2, "--run", f"{app}; {PUT}", *CALM)
        self.assertRegex(said, "^VACUOUS(?s:.*)none of its assertions has held")

    def test_an_assertion_comes_before_the_exit_code_that_follows_it(self):
        app = self.writer('line("Always", "fresh", False)')
        said = self.raft(1, "--run", f"{PUT}; {app}; exit 1", *CALM)
        self.assertEqual(self.anomalies(), ["assertion-failed"], said)

    def test_assertions_excuse_no_exit_code(self):
        app = self.writer('line("Always", "held")')
        self.raft(1, "--run", f"{app}; {LOAD}", "--nemesis", "kill", "--time-limit", "20s")
        self.assertEqual(self.anomalies(), ["command-failed"])

    def test_programs_that_truncate_lose_no_line(self):
        # All are open at once, and each would overwrite the line of the one before it.
        app = self.program("app.py",
                           "for n, write in enumerate([start(True) for _ in range(50)]):\n"
                           "    write(line('Always', f'{n:02}', False))\n"
                           "start(True)")
        self.raft(1, "--run", f"{PUT}; {app}", *TO_THE_END)
        self.assertEqual(self.failed(), [f"{n:02}" for n in range(50)])

    def test_processes_append_at_once(self):
        app = self.program("app.py", "import sys\nstart()(line('Always', sys.argv[1], False))")
        self.raft(1, "--run", f"{PUT}; for n in 1 2 3 4 5 6; do {app} $n & done; wait",
                  *TO_THE_END)
        self.assertEqual(self.failed(), list("123456"))

    def test_broken_lines_and_floods_hide_no_failure(self):
        app = self.program("app.py", """
write = start()
write("no JSON\\n[1]\\n" + line("Always", "cut off")[:50] + line("Always", "behind it", False))
write(line("Always", "not a number", False, share=float("nan")))
for _ in range(40):
    write(line("Always", "again") * 5000)
write("".join(line("Sometimes", str(n)) for n in range(21000)))
write(line("Always", "without its newline", False)[:-1])
""")
        self.raft(1, "--run", f"{PUT}; {app}", *TO_THE_END)
        self.assertEqual(self.failed(), ["behind it", "not a number", "without its newline"])
        self.assertEqual([gap["cause"] for gap in self.result()["unchecked"]
                          if gap["subject"] == "some assertions"],
                         ["a line was cut off, or has an unknown form",
                          "there were more than Cleave records"])

    def test_pythons_scanner_makes_the_catalog(self):
        (self.folder / "antithesis").mkdir()
        self.program("antithesis/catalog.py", """
import sys
with open(sys.argv[2], "w") as out:
    out.writelines(line("Reachable", os.path.basename(name), hit=False) for name in sys.argv[3:])
""")
        (self.folder / "helper.py").touch()
        (self.folder / "other_test.py").touch()
        greeting = """'{"antithesis_sdk": {"language": {"name": "Python"}}}\\n'"""
        app = self.writer(greeting, 'line("Always", "held", file="helper.py")')
        self.raft(0, "--run", f"{PUT}; {app}", *CALM)
        self.assertEqual(self.result()["data"]["not-checked"], ["app.py", "helper.py", "kv.py"])

    def test_a_run_without_assertions_says_nothing_of_them(self):
        self.raft(0, "--run", PUT, *CALM)
        self.assertIsNone(self.result())


class Servers(AssertionCase):
    def serve(self, code, *words, check, **keys):
        """`check` runs at each start, and has the bytes that the first start has synced."""
        self.program("server.py", f"""
import http.server, sys
write, path, whole = start(True), sys.argv[1] + "/state", b"x" * 65536
first = not os.path.exists(sys.argv[1] + "/../started")
if first:
    open(sys.argv[1] + "/../started", "w").close()
    with open(path, "wb") as file:
        file.write(whole)
        os.fsync(file.fileno())
stored = open(path, "rb").read() if os.path.exists(path) else None
{check}
os.chdir(sys.argv[1])
http.server.test(http.server.SimpleHTTPRequestHandler, port=7000, bind="0.0.0.0")
""")
        start = [sys.executable, str(self.folder / "server.py"), "{data}"]
        store, get = commands_test.Places.store(self, start=start, **keys), commands_test.Places.GET
        return self.cleave(code, "test", store, "--run", get, "--check", get, *words)

    def test_a_failure_at_the_first_start_ends_the_main_phase(self):
        said = self.serve(1, "--time-limit", "1h", check='write(line("Always", "early", False))')
        self.assertIn('Always "early" failed in the server of n1', said)

    def test_a_power_loss_excuses_nothing(self):
        self.serve(1, "--nemesis", "power-loss", "--time-limit", "1h", not_root=True,
                   check='write(line("Always", "first start", first))')
        self.assertEqual(self.failed(), ["first start"])

    def test_damage_excuses_a_failure_as_it_does_a_crash(self):
        said = self.serve(0, "--nemesis", "damage", "--beyond-quorum", "--time-limit", "6s",
                          "--nemesis-interval", "2s",
                          check='write(line("Always", "whole", stored == whole))')
        self.assertIn("which the fault damage excuses", said)
        self.assertEqual(self.gaps()['Always "whole"'], "the fault damage excuses its failure")


if __name__ == "__main__":
    run_and_report()
