"""storms_test.py CLEAVE: the names of storms, and a changed copy of HashiCorp's Raft."""
from young_store_test import HashicorpCase

from scripted_test import run_and_report

CALM = ["--nemesis", "none", "--concurrency", "3", "--op-timeout", "30s"]


class Storms(HashicorpCase):
    def test_a_storm_without_a_selector_is_one_of_strikes(self):
        self.cleave(0, "test", "raft", "--nodes", "3", "--workload", "set", "--rate", "100",
                    "--nemesis", "storm", "--time-limit", "4s", "--no-audit")
        self.assertIn('"shape":"strikes"', self.stored("schedule.json"))

    def test_an_unknown_storm_is_refused_with_the_known_ones(self):
        steps = [{"at": 1, "f": "start-storm", "value": {"shape": "chase"}}]
        schedule = self.write("schedule.json", {"faults": steps})
        for words in [["--nemesis", "storm:chase"], ["--schedule", schedule]]:
            self.assertIn("leaders, snapshots, strikes", self.cleave(254, "test", "raft", *words))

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
