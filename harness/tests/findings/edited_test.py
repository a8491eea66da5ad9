"""edited_test.py CLEAVE: a suite does not resume after a change of its test or of a link."""
import sys
from pathlib import Path

from scripted_test import run_and_report

sys.path.insert(0, str(Path(__file__).parents[1] / "described"))
from builds_test import CALM, BuildCase  # noqa: E402


class EditedNights(BuildCase):
    def night(self, code, *words):
        self.write("nightly.json", {"tests": [{"name": "kv", "args": ["kv.json", *words]}]})
        return self.cleave(code, "suite", "nightly.json", "--output", "out")

    def test_an_edited_schedule_begins_anew(self):
        self.build("bin", "fixed")
        words = ["--bin", "bin", *CALM[2:], "--schedule", "faults.json"]
        self.write("faults.json", '{"faults": []}')
        self.night(0, *words)
        self.cancel("out")
        self.assertIn("resuming", self.night(0, *words))
        self.write("faults.json", '{"faults": [ ]}')
        self.assertIn("faults.json has changed", self.night(0, *words))

    def test_a_moved_link_begins_anew(self):
        self.build("a", "fixed")
        self.build("b", "broken")
        link = self.folder / "releases/current"
        link.parent.mkdir()
        link.symlink_to("../a")
        self.write("up.sh", f"cd '{self.folder}'; store=$(cat releases/current/kvd)\n"
                   'cd -; eval "$store"\n')
        self.describe("", start=["sh", "{dir}/up.sh"])
        self.night(0, *CALM)
        self.cancel("out")
        self.assertIn("resuming", self.night(0, *CALM))
        link.unlink()
        link.symlink_to("../b")
        self.assertIn("current has changed", self.night(1, *CALM))


if __name__ == "__main__":
    run_and_report()
