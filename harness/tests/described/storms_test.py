"""storms_test.py CLEAVE: storms on the built-in Raft, and on changed copies of HashiCorp's."""
import json

from young_store_test import HashicorpCase

from scripted_test import run_and_report

LOAD = ["--nodes", "3", "--concurrency", "3", "--rate", "100"]
CALM = ["--nemesis", "none", "--concurrency", "3", "--op-timeout", "30s"]
# The first round of this seed holds every link, and asks the leader to remove members. Other seeds
# may remove one before any packet is held, or only close to the time limit.
EARLY_REMOVAL = {"shape": "members", "seed": 49}
# The first five rounds of this seed cut off the leader. With so long a timeout, each one lasts for
# at least 50 messages of the others, which is enough for an election and several writes.
LEADERS_CUT_OFF = {"shape": "rounds", "seed": 171927, "timeout-ms": 2000}


class Storms(HashicorpCase):
    def evidence(self):
        return next(event["value"]["evidence"] for event in self.events()
                    if event["f"] == "stop-storm" and event["type"] == "info")

    def storm(self, value, **end):
        start = {"after": {"ok": 20}, "f": "start-storm", "value": value}
        return self.write("schedule.json", {"faults": [start, {"after": end, "f": "stop-storm"}]})

    def test_a_correct_store_survives_and_a_replay_has_the_same_seed(self):
        # Rounds end after a number of messages, so these writes take several of them at any speed.
        storm = self.storm({"shape": "kill"}, ok=60, f="add")
        self.cleave(0, "test", "raft", *LOAD, "--workload", "set", "--schedule", storm,
                    "--ops", "400", "--op-timeout", "30s", "--time-limit", "1h")
        evidence = self.evidence()
        self.assertTrue(evidence["effective"] and evidence["healed"])
        self.assertEqual(len(self.stored("rounds.jsonl").splitlines()), evidence["rounds"])
        played = json.loads(self.stored("schedule.json"))["faults"][0]["value"]
        self.assertIn("seed", played)
        self.cleave(0, "replay", "store/latest", "--runs", "1", "--output", "again")
        [history] = {file.resolve() for file in self.folder.glob("again/**/history.jsonl")}
        replayed = json.loads(history.with_name("schedule.json").read_text())
        self.assertEqual(replayed["faults"][0]["value"], played)

    def test_a_storm_finds_a_deposed_leader_that_still_answers_reads(self):
        # A busy machine deposes leaders too, so the storm is there from the first request on.
        storm = {"faults": [{"at": 0, "f": "start-storm", "value": LEADERS_CUT_OFF}]}
        said = self.cleave(1, "test", "raft", "--bug", "stale-read", "--nodes", "3", "--rate",
                           "100", "--concurrency", "9", "--key-count", "1", "--op-timeout", "200ms",
                           "--schedule", self.write("schedule.json", storm), "--time-limit", "1h")
        self.assertIn("linearizable: invalid", said)
        self.assertGreater(self.evidence()["held"], 0)

    def test_members_that_a_storm_removes_join_again(self):
        storm = self.storm(EARLY_REMOVAL, log="command=RemoveServer", ms=2000)
        self.cleave(0, *self.hashicorp(), "--set", "election_ms=150", "--concurrency", "3",
                    "--rate", "50", "--schedule", storm, "--time-limit", "15s")
        evidence = self.evidence()
        self.assertTrue(evidence["effective"] and evidence["healed"], evidence)
        self.assertGreater(evidence["removals"]["sent"], 0)
        self.assertGreater(evidence["additions"], 1)  # The first one comes before the storm.

    def test_members_join_again_after_another_fault_has_kept_them_out(self):
        apart = {"groups": [["n1"], ["n2"], ["n3"]]}
        schedule = self.write("schedule.json", {"faults": [
            {"after": {"ok": 20}, "f": "start-storm", "value": EARLY_REMOVAL},
            {"after": {"log": "command=RemoveServer"}, "f": "start-partition", "value": apart},
            {"after": {"ms": 100}, "f": "stop-storm"},
            {"after": {"ms": 100}, "f": "stop-partition"},
            {"after": {"ms": 100}, "f": "stop-storm"}]})
        self.cleave(0, *self.hashicorp(), "--set", "election_ms=150", "--concurrency", "3",
                    "--rate", "50", "--schedule", schedule, "--time-limit", "15s")
        stops = [event["value"]["evidence"]["healed"] for event in self.events()
                 if event["f"] == "stop-storm" and event["type"] == "info"]
        self.assertEqual(stops, [False, True])

    def test_a_storm_that_the_store_need_not_survive_is_refused(self):
        self.assertIn('"changes_members"', self.cleave(254, "test", "raft", "--nemesis",
                                                       "storm:members"))
        self.assertIn("two nodes", self.cleave(254, "test", "raft", "--nodes", "1", "--nemesis",
                                               "storm"))

    def test_a_state_that_differs_for_a_while_on_every_node_shows_only_in_the_facts(self):
        # Each node keeps a wrong key of its own, until a later entry takes it away again. One such
        # node is not enough: it may become the leader, which is ahead of the others under load.
        line = "\tbefore := m.Lists[r.Key]\n"
        test = self.hashicorp((line, line + """
            if delete(m.Lists, os.Args[2]); entry.Index < 300 {
                m.Lists[os.Args[2]] = nil
            }\n"""))
        run = [*test, *CALM, "--ops", "600"]
        # The run stops at the difference. Until then, a low rate lets the nodes rest at a position.
        self.assertIn("state-differs", self.cleave(1, *run, "--rate", "10"))
        self.cleave(0, *run, "--rate", "100", "--no-facts")


if __name__ == "__main__":
    run_and_report()
