"""leader_storms_test.py CLEAVE CLASS: the storms that send their own requests.

A run with a bug stops at its violation, so its time limit only stops a hang.
"""
import json

from bare_test import REPAIRS_OF_GUIDE, BareCase

from scripted_test import run_and_report

QUICK = ("TIMEOUT = 0.3", "TIMEOUT = 0.2")
APPLIES = "            self.applied += 1\n"
COMPACTS = (APPLIES, APPLIES + """\
            if self.applied % 700 == 0:
                self.journal = open("draft", "wb")
                self.save(1, self.log[1:])
                os.rename("draft", f"journal-{self.port}")
                os.fsync(os.open(".", os.O_RDONLY))
""")
PADS = ('"index": index,', '"index": index, "padding": "x" * 300,')


class StormCase(BareCase):
    def storm(self, code, store, shape, *arguments):
        return self.run_store(code, store, "--nemesis", f"storm:{shape}", "--time-limit", "4m",
                              "--nemesis-interval", "500ms", "--rate", "100", *arguments)

    def evidence(self):
        return self.values("stop-storm")[0]["evidence"]

    def check(self, name):
        checks = json.loads(self.stored("results.json"))["checkers"]
        return next((check for check in checks if check["checker"] == name), None)


class Leader(StormCase):
    def test_a_correct_store_serves_and_only_the_storm_sends_requests(self):
        self.storm(0, self.raft(QUICK), "leaders", "--rounds", "14")
        evidence = self.evidence()
        self.assertTrue(evidence["effective"] and evidence["healed"])
        self.assertGreater(evidence["power-losses"], 0)
        rounds = [json.loads(line) for line in self.stored("rounds.jsonl").splitlines()]
        self.assertEqual([one["round"] for one in rounds], [*range(1, 15)])
        self.assertRegex(rounds[0]["story"], r"n. acknowledged .* then n. and n. were connected")
        keys = [event["key"] for event in self.events() if event["type"] == "invoke"
                and rounds[1]["time"] < event["time"] < rounds[-1]["time"]]
        self.assertEqual({key[:3] for key in keys}, {"k12"})

    def test_five_nodes_that_forward_requests_serve_too(self):
        self.cleave(0, "test", "raft", "--nemesis", "storm:leaders", "--rounds", "8",
                    "--nemesis-interval", "500ms", "--rate", "100")
        self.assertEqual(self.check("majorities")["data"]["rounds"], 8)

    def test_a_vote_for_the_longer_log_loses_a_write_without_any_restart(self):
        store = self.raft(QUICK, REPAIRS_OF_GUIDE[2][::-1])
        self.storm(1, store, "leaders", "--storm-without", "kill", "--recovery-time", "20s")
        self.assertEqual(self.values("storm-crash"), [])

    def test_a_replica_that_stops_quietly_is_found(self):
        # Only a long absence has so many writes, and it comes after the plain rounds.
        stops = ("        link = self.links.get(peer)\n", """\
        link = self.links.get(peer)
        if self.port == 9001 and len(self.data) > 250:
            return print("giving up", flush=True)\n""")
        said = self.storm(1, self.raft(QUICK, stops), "leaders", "--recovery-time", "8s",
                          "--no-audit")
        self.assertRegex(said, r"majority-unavailable: n1 and n. were a connected majority")
        self.assertIn("giving up", self.check("majorities")["anomalies"][0]["explanation"])
        self.assertIn("the majority still did not serve", self.stored("report.html"))

    def test_a_fixed_primary_is_no_bug(self):
        fixed = ("elif time.monotonic() >", "elif self.port == 9002 and time.monotonic() >")
        said = self.storm(0, self.raft(QUICK, fixed), "leaders", "--rounds", "4",
                          "--recovery-time", "10s", "--no-audit")
        self.assertIn("not checked: whether n1 and n3 must serve alone", said)

    def test_options_that_do_not_fit_are_refused(self):
        for words, why in [("storm:leaders,kill", "cannot be combined with kill"),
                           ("storm:leaders --workload set", "needs --workload register"),
                           ("storm:leaders --nodes 2", "three or more nodes"),
                           ("storm:leaders --ops 5", "give --rounds"),
                           ("storm:snapshots --storm-without kil", "kill"),
                           ("kill --storm-without tail", "needs --nemesis storm:leaders")]:
            self.assertIn(why, self.cleave(254, "test", "raft", "--nemesis", *words.split()))


class Snapshot(StormCase):
    def test_an_absence_grows_until_the_disks_show_a_compaction_which_is_then_hit(self):
        self.storm(0, self.raft(QUICK, COMPACTS, PADS), "snapshots", "--rounds", "7",
                   "--storm-without", "error-point")
        evidence = self.evidence()
        self.assertGreater(evidence["snapshots"], 0)
        self.assertGreater(evidence["points"], 0)
        self.assertIsNone(self.check("snapshots"))

    def test_a_storm_or_a_sequence_that_shows_no_snapshot_says_so(self):
        self.storm(0, self.raft(), "snapshots", "--rounds", "2")
        self.assertEqual(self.check("snapshots")["data"]["unseen"], ["storm:snapshots"])
        said = self.run_store(0, self.raft(), "--sequences", "snapshot-then-crash", "--rounds", "1",
                              "--rate", "100", "--nemesis-interval", "2s")
        self.assertIn("not checked: snapshots (none was seen in snapshot-then-crash)", said)


if __name__ == "__main__":
    run_and_report()
