"""log_stalls_test.py CLEAVE: the fault stall-point:log, on a server with a race at a log line."""
import json
import sys

from described_test import HERE, Case

from scripted_test import run_and_report

LOAD = ["--workload", "set", "--concurrency", "2", "--rate", "100", "--op-timeout", "30s"]
STALLS = [*LOAD, "--nemesis", "stall-point:log"]
RACE = "compacting # elements"


def store(log="stderr", habit="careful"):
    url = "http://{ip}:7000"
    return {"name": "racy", "nodes": 1, "ready": {"url": url},
            "start": [sys.executable, "-S", str(HERE / "racy_store.py"), "{ip}", log, habit],
            "client": {"set": {"add": {"url": url + "/add/{value}", "method": "GET"},
                               "read": {"url": url, "value": "$[*]"}}}}


class LogStalls(Case):
    def stalls(self):
        return [event["value"] for event in self.events() if event["f"] == "log-stall"]

    def schedule(self, **value):
        start = {"after": {"ok": 5}, "f": "start-stall-point", "value": value}
        return [*LOAD, "--ops", "200", "--schedule", self.write("s.json", {"faults": [start]})]

    def test_a_correct_server_survives_stalls_in_each_kind_of_log(self):
        for log in ["stdout", "stderr", "{data}/server.log", "{logs}/other.log"]:
            with self.subTest(log):
                said = self.run_store(0, store(log), *STALLS, "--time-limit", "1s")
                self.assertRegex(said, r"log-stalls: valid \(\d+ stalls? at")
                played = json.loads(self.stored("schedule.json"))["faults"]
                named = {line for step in played for line in step.get("value", {}).get("lines", [])}
                self.assertEqual(named, {stall["line"] for stall in self.stalls()})

    def test_a_schedule_names_a_line_and_the_report_marks_it(self):
        named = self.schedule(lines="compacting 7 elements", ms=400)
        self.run_store(1, store(habit="racy"), *named)
        self.assertEqual({stall["line"] for stall in self.stalls()}, {RACE})
        self.assertGreaterEqual(self.stalls()[0]["ms"], 400)
        self.assertRegex(self.stored("timeline.txt"), r"FAULT +n1/\S+ +stalled for .*compacting \d")
        self.assertIn(f" at <code>{RACE}</code>", self.stored("report.html"))
        self.cleave(1, "replay", "store/latest", "--runs", "1", "--output", "again")

    def test_a_message_in_a_second_line_is_found(self):
        self.run_store(0, store(habit="java"), *self.schedule(lines=[RACE], ms=50))
        self.assertEqual({stall["line"] for stall in self.stalls()}, {RACE})

    def test_a_line_that_follows_another_at_once_stalls_too(self):
        # The run stops at the violation. The time limit only stops a hang.
        self.run_store(1, store(habit="racy"), *STALLS, "--nemesis-interval", "3s",
                       "--time-limit", "2m")
        self.assertIn(RACE, {stall["line"] for stall in self.stalls()})

    def test_a_silent_server_is_vacuous_only_without_other_faults(self):
        said = self.run_store(2, store("none"), *STALLS, "--ops", "200", "--nemesis-interval", "1s")
        self.assertIn("no server wrote a log line", said)
        said = self.run_store(0, store("none"), *LOAD, "--nemesis", "pause,stall-point:log",
                              "--time-limit", "2s")
        self.assertIn("no server wrote a log line", said)

    def test_mistakes_in_a_schedule_are_named(self):
        self.assertIn("no server logged the words of",
                      self.run_store(2, store(), *self.schedule(lines=["compakting"])))
        for value, words in [({"lines": []}, "is empty"), ({"lines": ["n1"]}, "names no log line"),
                             ({"lines": [1]}, '"lines"'), ({"line": "a"}, "lines"),
                             ({"how": "file", "lines": ["a"]}, 'selector "file"')]:
            self.assertIn(words, self.run_store(254, store(), *self.schedule(**value)))


if __name__ == "__main__":
    run_and_report()
