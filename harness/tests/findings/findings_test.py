"""findings_test.py CLEAVE [CLASS]: how a search names, sorts, shows and shrinks its findings."""
import json
import re
import shutil
import sys
import tempfile
import unittest
from pathlib import Path

from scripted_test import run, run_and_report

CLEAVE = sys.argv.pop(1)
HERE = Path(__file__).resolve().parent
CALM = ["--nemesis", "none", "--time-limit", "1s", "--rate", "30", "--concurrency", "1",
        "--op-timeout", "30s", "--keep-going", "--workload", "set", "--nodes", "3"]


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
            [part] = [one for one in page.split("<article")[1:] if message in one]
            self.assertIn("-".join(re.findall("[a-z]+", message)), part)
            file, anchor = re.search(r'href="(runs/[^"#]+)#([^"]+)"', part).groups()
            report = (self.folder / "out" / file).read_text()
            self.assertRegex(report, f'(?s)id="{anchor}"((?!panic: ).)*panic: {message}')
            self.assertIn("--anomaly " + anchor.removeprefix("anomaly-"), part)
            self.assertRegex(said, f"  s: .*{message}")


if __name__ == "__main__":
    run_and_report()
