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
# Bugs for the corrected store, each of which needs its own trigger.
PLANTED = {
    "early-answer": [("            if self.log[after + 1:end + 1] != new:\n",
                      '            self.send(peer, "appended", end=end)\n'
                      "            if self.log[after + 1:end + 1] != new:\n")],
    "unsaved-vote": [("self.save_vote(self.term, peer)", "self.vote = peer")],
    "false-refusal": [('(500, "outcome unknown")', '(421, "refused")')],
    # It stands for a snapshot that is merged into the old data.
    "merged-backlog": [
        ("        while self.applied < commit:\n",
         "        merges = commit - self.applied > 50\n        while self.applied < commit:\n"),
        ("if entry.value is not None:",
         "if entry.value is not None and not (merges and entry.key in self.data):")],
    "wall-clock": [("time.monotonic()", "time.time()")],
    "late-lease": [
        ("        self.role = role\n", "        self.role, self.heard = role, 0.0\n"),
        ("            self.matched[peer] = max(",
         "            self.heard = time.monotonic()\n            self.matched[peer] = max("),
        ('        if method == "GET":\n',
         '        if method == "GET":\n'
         "            if time.monotonic() < self.heard + ELECTION_TIMEOUT / 2:\n"
         "                return self.read(key)\n")],
    "last-conflict": [("            end = after + len(new)\n",
                       "            end = after + len(new)\n"
                       "            if after < self.last <= end and "
                       "self.log[after + 1:-1] == new[:self.last - after - 1]:\n"
                       "                new[self.last - after - 1] = self.log[-1]\n")]}


class StormCase(BareCase):
    def storm(self, code, store, shape, *arguments):
        return self.run_store(code, store, "--nemesis", f"storm:{shape}", "--time-limit", "4m",
                              "--nemesis-interval", "500ms", "--rate", "100", *arguments)

    def repeat(self, code, store, rounds, *arguments, then=(), **changes):
        storm = {"shape": "leaders", "seed": 1, "rounds": rounds} | changes
        schedule = self.write("storm.json", {"faults": [
            {"at": 0.5, "f": "start-storm", "value": storm}, *then]})
        return self.run_store(code, store, "--schedule", schedule, "--time-limit", "3m",
                              "--rate", "100", "--no-audit", *arguments)

    def play(self, code, store, rounds, *arguments, then=()):
        """Repeats these recorded rounds after the plain ones."""
        drawn = [{"round": number, "members": 3, "seed": number, **one}
                 for number, one in enumerate(rounds, 4)]
        return self.repeat(code, store, [one["round"] for one in drawn], *arguments, then=then,
                           drawn=drawn)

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
        self.play(1, store, [{"tail": 50}, {"returns": False}], "--recovery-time", "20s")
        self.assertEqual(self.values("storm-crash"), [])

    def test_a_replica_that_stops_quietly_is_found(self):
        # Only a long absence has so many writes, and it comes after the plain rounds.
        stops = ("        link = self.links.get(peer)\n", """\
        link = self.links.get(peer)
        if self.port == 9001 and len(self.data) > 250:
            return print("giving up", flush=True)\n""")
        said = self.play(1, self.raft(QUICK, stops), [{"long-absence": True}, {}, {}],
                         "--recovery-time", "8s")
        self.assertRegex(said, r"majority-unavailable: n1 and n. were a connected majority")
        self.assertIn("giving up", self.check("majorities")["anomalies"][0]["explanation"])
        self.assertIn("the majority still did not serve", self.stored("report.html"))

    def test_a_majority_is_not_blamed_while_its_servers_start(self) -> None:
        slow = self.raft((QUICK[0], QUICK[1] + "\ntime.sleep(8)"))
        self.storm(0, slow, "leaders", "--rounds", "6", "--seed", "1", "--recovery-time", "5s",
                   "--no-audit")
        evidence = self.evidence()
        self.assertGreater(evidence["kills"] + evidence["power-losses"], 0)
        self.assertEqual(evidence["served"], 6)

    def test_a_fixed_primary_is_no_bug(self):
        fixed = ("elif time.monotonic() >", "elif self.port == 9002 and time.monotonic() >")
        said = self.storm(0, self.raft(QUICK, fixed), "leaders", "--rounds", "4",
                          "--recovery-time", "10s", "--no-audit")
        self.assertIn("not checked: whether n1 and n3 must serve alone", said)

    def test_options_that_do_not_fit_are_refused(self):
        for words, why in [("storm:leaders,damage", "cannot be combined with damage"),
                           ("storm:leaders,kill --nemesis-overlap none", "would never start"),
                           ("storm:leaders --workload set", "needs --workload register"),
                           ("storm:leaders --nodes 2", "three or more nodes"),
                           ("storm:leaders --ops 5", "give --rounds"),
                           ("storm:snapshots --storm-without kil", "kill"),
                           ("kill --storm-without tail", "needs --nemesis storm:leaders")]:
            self.assertIn(why, self.cleave(254, "test", "raft", "--nemesis", *words.split()))


class Reordered(StormCase):
    """With the seed 1, round 7 gives the old leader back to a follower. Round 8 restarts a voter
    after its vote, and round 9 pauses the leader before the cut."""

    def test_a_leader_is_paused_before_the_cut_and_wakes_up_with_a_read_waiting(self):
        self.storm(0, self.raft(QUICK), "leaders", "--rounds", "30", "--no-audit",
                   "--storm-without", "kill,absence,false-start,silence")
        self.assertRegex(self.stored("rounds.jsonl"),
                         r"(n.) was paused before the cut; .* \1 woke up cut off, with a read")

    def test_a_refused_write_that_the_old_leader_commits_later_is_read(self):
        store = self.raft(QUICK, *PLANTED["false-refusal"])
        refusal = {"status": 421, "means": "temporarily-unavailable"}
        store["client"]["register"]["write"]["answers"] = [refusal]
        self.assertIn("linearizable: invalid", self.repeat(1, store, [7]))

    def test_a_voter_that_restarts_after_its_vote_elects_a_second_leader(self):
        store = self.raft(QUICK, *PLANTED["unsaved-vote"])
        store["facts"] = [{"log": "(?P<role>follower|candidate|leader) in term (?P<term>[0-9]+)"}]
        self.assertIn("two-leaders", self.repeat(1, store, [8]))
        self.assertIn("whose links closed after 2 messages", self.stored("rounds.jsonl"))
        # The recorded round does the same with another seed, and with the keys of older releases.
        storm = json.loads(self.stored("schedule.json"))["faults"][0]["value"]
        self.assertEqual([drawn["round"] for drawn in storm["drawn"]], [8])
        self.assertIn("two-leaders", self.repeat(1, store, [8], drawn=storm["drawn"], seed=2,
                                                 wide=True, reorders=True))
        self.assertIn("whose links closed after 2 messages", self.stored("rounds.jsonl"))


class Joined(StormCase):
    def test_a_correct_store_survives_ordinary_faults_in_a_storm(self):
        faults = ["disk-slow", "clock", "pause#short", "kill"]
        self.storm(0, self.raft(QUICK),
                   "leaders,disk-slow:all,clock:backwards,pause:short,kill:one",
                   "--rounds", "16", "--nemesis-overlap", "any")
        for fault in faults:
            stops = self.values(f"stop-{fault}")
            self.assertTrue(any(stop["evidence"]["effective"] for stop in stops), fault)

    def test_a_majority_is_not_blamed_while_another_fault_holds_it(self):
        self.write("long.json", json.dumps({"faults": [
            {"at": 1, "f": "start-storm", "value": {"shape": "leaders"}},
            {"at": 8, "f": "start-pause", "value": {"shape": "all"}},
            {"after": {"ms": 10_000}, "f": "stop-pause"}]}))
        self.run_store(0, self.raft(QUICK), "--schedule", "long.json", "--time-limit", "22s",
                       "--recovery-time", "8s", "--rate", "100", "--no-audit")
        self.assertEqual(self.check("majorities")["anomalies"], [])

    def test_a_wrong_clock_is_no_excuse_for_timers_that_stand_still(self):
        back = {"nodes": ["n1", "n2", "n3"], "change": "backwards", "ms": 3_600_000}
        # A heartbeat would otherwise set the timers by the new time.
        keeps = ("self.election_at = time.time() + ELECTION_TIMEOUT * random.uniform(1, 2)",
                 'self.election_at = max(getattr(self, "election_at", 0), '
                 "time.time() + ELECTION_TIMEOUT * random.uniform(1, 2))")
        store = self.raft(QUICK, *PLANTED["wall-clock"], keeps)
        said = self.play(1, store, [{}], "--recovery-time", "6s", then=[
            {"after": {"ok": 100}, "f": "start-clock", "value": back}])
        self.assertRegex(said, r"(?s)majority-unavailable: .*The fault `clock n")

    def test_a_lease_from_a_late_answer_gives_a_stale_read_whose_story_has_the_round(self):
        store = self.raft(QUICK, *PLANTED["late-lease"])
        self.play(1, store, [{"late-answers": "before-waking"}])
        story = self.check("linearizable")["anomalies"][0]["detail"]["story"]
        self.assertRegex(json.dumps(story), r"Round \d+: n. (woke up|and n. were connected)")


class Snapshot(StormCase):
    def test_an_absence_grows_until_the_disks_show_a_compaction_which_is_then_hit(self):
        self.storm(0, self.raft(QUICK, COMPACTS, PADS), "snapshots", "--rounds", "7",
                   "--storm-without", "error-point")
        evidence = self.evidence()
        self.assertGreater(evidence["snapshots"], 0)
        self.assertGreater(evidence["points"], 0)
        self.assertIsNone(self.check("snapshots"))

    def test_a_snapshot_that_is_renamed_over_its_log_keeps_the_absences_short(self):
        often = (COMPACTS[0], COMPACTS[1].replace("700", "100"))
        self.storm(0, self.raft(QUICK, often), "snapshots", "--rounds", "7",
                   "--storm-without", "kill", "--no-audit")
        self.assertEqual(self.evidence()["snapshots"], 2)
        self.assertLessEqual(self.evidence()["longest-absence"], 600)

    def test_a_node_that_keeps_its_old_values_after_an_absence_is_found(self):
        said = self.storm(1, self.raft(QUICK, *PLANTED["merged-backlog"]), "snapshots",
                          "--storm-without", "kill,tail", "--no-audit")
        self.assertIn("linearizable: invalid", said)
        self.assertRegex(self.stored("rounds.jsonl"), r"new values of \d old key")

    def test_a_crash_that_ends_an_absence_leaves_its_node_alone_with_the_absent_one(self):
        often = (COMPACTS[0], COMPACTS[1].replace("700", "100"))
        self.storm(0, self.raft(QUICK, often), "snapshots", "--rounds", "12",
                   "--storm-without", "error-point", "--no-audit")
        self.assertRegex(self.stored("rounds.jsonl"), "all links closed before it started again")

    def test_a_storm_or_a_sequence_that_shows_no_snapshot_says_so(self):
        self.storm(0, self.raft(), "snapshots", "--rounds", "2")
        self.assertEqual(self.check("snapshots")["data"]["unseen"], ["storm:snapshots"])
        said = self.run_store(0, self.raft(), "--sequences", "snapshot-then-crash", "--rounds", "1",
                              "--rate", "100", "--nemesis-interval", "2s")
        self.assertIn("not checked: snapshots (none was seen in snapshot-then-crash)", said)


if __name__ == "__main__":
    run_and_report()
