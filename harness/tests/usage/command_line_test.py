"""command_line_test.py CLEAVE: help, errors, completion, and what only a terminal shows."""
import os
import re
import shlex
import sys
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
from scripted_test import ROOT, main, needs_namespaces, run  # noqa: E402

CLEAVE = Path(sys.argv.pop(1)).absolute()


def piped(line, **variables):
    done = run(CLEAVE, *shlex.split(line), env=os.environ | variables)
    return done.stdout + done.stderr


def on_terminal(line, variables=""):
    command = f"stty cols 100 rows 50; TERM=xterm NO_COLOR= {variables} '{CLEAVE}' {line}"
    return run("script", "-qc", command, "/dev/null").stdout


class Words(unittest.TestCase):
    def test_help_is_a_command_too(self):
        for words in "", "test", "gallery run", "test raft":
            self.assertEqual(piped(f"help {words}"), piped(f"{words} --help"))
        self.assertIn("did you mean 'test'?", piped("help tset"))

    def test_no_help_has_the_parsers_notation(self):
        for line in piped("--help-markdown").splitlines():
            if line.startswith("## cleave "):
                self.assertNotRegex(piped(f"help {line[10:]}"),
                                    r"\b(U?INT|FLOAT|REQUIRED)\b|:\{|(?<!\{valu)e\}")

    def test_errors_are_in_the_users_words(self):
        for line, words in {
            "explore raft --time-limit": "cleave: --time-limit needs a value",
            "explore raft --calm soon": "cleave: --calm: 'soon' is not a duration",
            "test --rate": "cleave: --rate needs a value",
            "test raft --nodes 3 --nodes 5": "--nodes is given more than once",
            "test raft --rounds -1": "--rounds takes a whole number from 0 to 1000000, not '-1'",
            "init a --language rsut": "unknown value of --language 'rsut': did you mean 'rust'?",
            "check x --permits many": "--permits cannot take the value 'many'",
            "test raft --nodes 3 --concurrency 2n": "2n on 3 nodes is 6",
            "test raft --nodes n1,n2,n3": "give the number of nodes, here 3",
            "test raft --faults kill": "did you mean '--nemesis'?",
            "serve": "open store/latest/report.html", "analyze": "`cleave check RUN`",
            "test raft --test-count 3": "`cleave replay RUN --runs N`",
            "init a --workload --language go": "--workload takes --language python or javascript",
        }.items():
            self.assertIn(words, piped(line))

    def test_completion_knows_values(self):
        for line, expected in {
            "he": "heal help", "help expl": "explore", "list seq": "sequences",
            "list targets example-s": "example-store", "test raft --no-onl": "--no-online",
            "explore raft --time-l": "--time-limit", "test raft -w long": "long-fork",
            "test raft --nemesis kill,power": "kill,power-loss",
            "test raft --nemesis=kill:lead": "--nemesis=kill:leader",
            "test example-store --set q": "quorum=1 quorum=2",
            "test postgres --isolation rep": "repeatable-read",
            "test raft --sequences usu": "usual", "check -c read-com": "read-committed",
            "test raft --on-failure ho": "hold", "test etcd -w api": "api",
            "init a --language r": "rust", "gallery run al": "all", "test raft --store ": "",
        }.items():
            before, _, word = line.rpartition(" ")
            self.assertEqual(piped(f"complete -- {before}", CLEAVE_WORD=word).split(),
                             expected.split(), line)


class Terminal(unittest.TestCase):
    def test_targets_get_one_line_each(self):
        self.assertNotIn("--bug", on_terminal("list targets"))
        self.assertIn("--bug stale-read", on_terminal("list targets raft"))
        self.assertIn(piped("list targets raft"), piped("list targets"))

    def test_help_and_errors_are_brief(self):
        for line, rare in {"--help": "selftest", "test --help": "--ops-per-key",
                           "tset": "known:"}.items():
            self.assertNotIn(rare, on_terminal(line))
            self.assertIn(rare, piped(line))
        self.assertIn("--ops-per-key", on_terminal("test --help-all"))
        self.assertIn("--serializable", on_terminal("test etcd --help"))

    def test_the_verdict_has_colour_unless_the_user_refuses_it(self):
        check = f"check '{ROOT}/harness/package/write_skew.edn'"
        self.assertIn("\x1b[1;31mINVALID\x1b[0m", on_terminal(check))
        self.assertNotIn("\x1b", on_terminal(check, "NO_COLOR=1") + on_terminal(f"{check} | cat"))

    def test_a_valid_run_says_what_it_has_tested(self):
        needs_namespaces()
        shown = on_terminal("test raft --nodes 1 --nemesis none --ops 100")
        self.assertRegex(shown, r"\[1;32mVALID.*: raft stayed linearizable.\n  Tested: .* 1 node, ")
        self.assertRegex(shown, r"operations met no fault")
        self.assertIn("Not tried: replicas (--nodes 3)", shown)
        self.assertRegex(shown, r"\n  Next: \S*cleave explore raft\n")

    def test_a_run_shows_its_time_left(self):
        needs_namespaces()
        shown = on_terminal("test raft --nodes 1 --nemesis none --rate 100 --time-limit 3s")
        self.assertRegex(shown, r"s, [123]s left  ")

    def test_a_failure_shows_one_anomaly_in_few_lines(self):
        needs_namespaces()
        # The bug is a race that a short run can miss, so the run goes on until it shows.
        test = "test raft --nodes 3 --bug lost-update-cas --nemesis none"
        shown = on_terminal(test)
        verdict = shown[shown.rindex("\x1b[1;31mINVALID"):].splitlines()
        # Chance and the machine's load decide which notes and warnings come with the failure.
        failure = re.sub(r"\n  (note|warning|Also): .*(\n {4}\S.*)*", "", "\n".join(verdict))
        self.assertLessEqual(len(failure.splitlines()), 14, shown)
        others = "Also:|note:|warning:|Tested:|Next:"
        parts = [row for row in verdict[:-1] if re.match(rf"  (?!{others})\S+: [A-Z]", row)]
        self.assertEqual(len(parts), 1, shown)
        evidence = [row for row in verdict if re.match(r" {6}\S", row)]
        self.assertIn(len(evidence), range(1, 6), shown)
        self.assertRegex(verdict[-1], r"^  report: store/raft-register/[^/]+/report.html$")
        self.assertRegex(piped(test), r"(?s)stats: valid.*repeat it: .*report: /")


main()
