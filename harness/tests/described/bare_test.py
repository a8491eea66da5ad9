"""bare_test.py CLEAVE [CLASS]: what Cleave finds with a file that has only a write and a read."""
import json
import os
import sys
import tempfile
from pathlib import Path

from described_test import HERE, Case

from scripted_test import ROOT, needs_namespaces, run_and_report

LINES, HTTP = "tcp://{ip}:{port}", "http://{ip}:{port}/kv/{key}"
CALM = ("--nemesis", "none", "--rate", "100", "--ops", "100")
REPAIRS_OF_GUIDE = [
    ("            return self.read(key)", "            return await self.propose(key, None)"),
    ("intact += len(line)",
     'intact += len(line); self.term, self.vote = record["term"], record["vote"]'),
    ("= last >= self.last", "= (last_term, last) >= (self.log[-1].term, self.last)"),
    ("TIMEOUT = 0.12", "TIMEOUT = 0.3")]


class BareCase(Case):
    def setUp(self):
        needs_namespaces()
        super().setUp()

    def bare(self, start, write, read, ports=(9001, 9002, 9003), **keys):
        return {"name": "kv", "localhost": True, "ports": {"port": ports}, "ready": LINES,
                "start": [sys.executable, *start],
                "client": {"register": {"write": write, "read": read}}, **keys}

    def mock(self, habit, **keys):
        refusal = {"text": "ERROR", "means": "temporarily-unavailable"}
        return self.bare(
            [str(HERE / "bare_store.py"), "{port}", habit],
            {"url": LINES, "send": "SET {key} {value}", "expect": "^OK$", "answers": [refusal]},
            {"url": LINES, "send": "GET {key}", "value": {"match": "^VALUE (.+)$"},
             "answers": [{"text": "NOT_FOUND", "means": "absent"}, refusal]}, **keys)

    def strike(self, code, store, fault, value, *arguments):
        schedule = self.write("schedule.json", {"faults": [
            {"after": {"ok": 60}, "f": f"start-{fault}", "value": value},
            {"after": {"ms": 150}, "f": f"stop-{fault}"}]})
        return self.run_store(code, store, "--schedule", schedule, "--rate", "100", "--ops", "400",
                              "--concurrency", "6", "--recovery-time", "20s", *arguments)

    def values(self, name):
        return [event["value"] for event in self.events()
                if event["f"] == name and event["type"] == "info"]

    def raft(self, *changes):
        text = (ROOT / "targets/example-raft/kv.py").read_text()
        for old, new in [*REPAIRS_OF_GUIDE, *changes]:
            self.assertIn(old, text)
            text = text.replace(old, new)
        self.write("kv.py", text)
        return self.bare(["{dir}/kv.py", "{port}", "9001,9002,9003"],
                         {"method": "PUT", "url": HTTP, "body": "{value}"},
                         {"url": HTTP, "answers": [{"status": 404, "means": "absent"}]},
                         leader_only=True)


class Replicas(BareCase):
    def test_each_node_leads_by_the_kind_of_fault_that_the_run_has(self):
        for fault in ("partition", "kill"):
            said = self.strike(0, self.raft(), fault, {"shape": "leader"})
            self.assertIn("n1, n2, n3 led in turn", said)
            self.assertRegex(said, r"effort: .* writes read back.* on 3 of 3 nodes")
            self.assertEqual({mark["fault"] for mark in self.values("handover")}, {fault})
            self.assertEqual(len(json.loads(self.stored("schedule.json"))["faults"]), 2)

    def test_no_tour_begins_once_the_search_has_used_up_its_budget(self):
        self.cleave(0, "explore", self.write("store.json", self.raft()), "--nemesis", "partition",
                    "--workload", "register", "--nemesis-interval", "1s", "--rate", "50",
                    "--time-limit", "1h", "--budget", "20s", "--jobs", "1", "--output", "out")
        [log] = self.folder.glob("out/runs/*/*/harness.log")
        self.assertNotIn("handover", log.read_text())
        self.assertIn("the search had used up its budget",
                      log.with_name("results.json").read_text())

    def test_early_writes_that_only_the_followers_have_lost_are_noticed(self):
        lossy = ("if entry.value is not None:",
                 'if entry.value is not None and (self.role == "leader" or self.applied > 60):')
        said = self.strike(1, self.raft(lossy), "pause", {"nodes": ["follower"]})
        self.assertIn("linearizable: invalid", said)

    def test_the_store_of_the_guide_stops_at_a_failed_sync(self):
        failure = {"how": "eio", "call": "sync", "nodes": ["n1"]}
        said = self.strike(0, self.raft(), "error-point", failure, "--no-audit")
        self.assertIn("every exit is explained: n1", said)

    def test_nodes_that_never_lead_are_not_blamed(self):
        said = self.strike(0, self.mock("sound", leader_only=True), "pause", {"shape": "leader"})
        self.assertEqual(self.values("start-pause")[0]["nodes"], ["n2"])
        self.assertIn("not checked: the data of n1, n3", said)
        self.assertIn("on 1 of 3 nodes", said)

    def test_a_run_without_faults_names_the_followers_that_refused_its_reads(self):
        said = self.run_store(0, self.mock("sound", leader_only=True), *CALM)
        self.assertIn("not checked: the data of n1, n3", said)

    def in_turns(self, followers: str, **keys: object) -> dict:
        shared = Path(tempfile.mkdtemp(dir=self.folder))
        (shared / "leader").write_text("9001")
        start = [sys.executable, str(HERE / "turns_store.py"), "{port}", str(shared), followers]
        return self.mock("", **keys) | {"start": start}

    def test_an_empty_follower_is_found_however_the_leader_shows(self) -> None:
        probe = {"url": LINES, "send": "ROLE", "expect": "^leader$"}
        for store in (self.in_turns("refuse"), self.in_turns("forward"),
                      self.in_turns("forward", leader=probe)):
            self.assertRegex(self.strike(1, store, "pause", {"nodes": ["n2"]}),
                             "diverged: n3 lacks key .*, unlike n[12]")

    def test_a_node_without_a_client_gets_the_final_reads(self) -> None:
        said = self.run_store(1, self.in_turns("answer"), *CALM, "--concurrency", "2")
        self.assertRegex(said, "stale-read: .* on n3")

    def test_followers_that_may_forward_are_not_checked_without_a_fault(self) -> None:
        said = self.run_store(0, self.mock("forwards", storm={}), *CALM)
        self.assertRegex(said, "not checked: the data of n.*n3")
        self.assertNotIn("on 3 of 3 nodes", said)

    def test_no_node_is_named_if_the_client_chooses_its_own(self) -> None:
        said = self.run_store(0, self.mock("forwards", client_chooses_node=True), *CALM)
        self.assertEqual({event.get("node") for event in self.events()}, {None})
        self.assertNotIn("on 3 of 3 nodes", said)


class Loads(BareCase):
    def test_writes_that_come_back_after_the_final_reads_were_only_late(self) -> None:
        said = self.strike(1, self.mock("hides", ports=[9002]), "kill", {"shape": "all"})
        self.assertIn("stale-read", said)
        self.assertNotRegex(said, "The store lost|still missed")

    def test_a_live_server_is_read_before_healing_restarts_it(self) -> None:
        if not os.access("/dev/fuse", os.W_OK):
            self.skipTest("disk faults need FUSE")
        schedule = self.write("schedule.json", {"faults": [
            {"after": {"ok": 60}, "f": "start-disk-full", "value": {"nodes": ["n1"]}}]})
        said = self.run_store(1, self.mock("panics", ports=[9002]), "--schedule", schedule,
                              "--rate", "100", "--ops", "200")
        self.assertIn("stale-read", said)

    def test_the_doctor_waits_for_a_first_election_as_long_as_the_file_says(self) -> None:
        store = self.mock("sleeps", ports=[9002], start_timeout="60s")
        store["start"].append(str(self.folder / "elected"))
        self.assertIn("writes work on n1", self.cleave(0, "doctor", self.write("kv.json", store)))

    def test_later_writes_do_not_hide_a_loss_unless_the_user_has_set_the_keys(self):
        store = self.mock("forgets", ports=[9002])
        said = self.strike(1, store, "kill", {"shape": "all"})
        self.assertRegex(said, "The store lost key .?k120000000")  # however short the run is
        self.strike(0, store, "kill", {"shape": "all"}, "--key-count", "1")
        self.assertNotIn("k120000000", self.stored("history.jsonl"))

    def test_a_false_acknowledgement_counts_after_the_timeout(self):
        said = self.run_store(1, self.mock("late", ports=[9002]), "--nemesis", "none", "--rate",
                              "100", "--ops", "300", "--op-timeout", "500ms")
        self.assertIn("k120000000", said)

    def test_the_traffic_shows_the_leader_if_all_nodes_serve(self):
        self.strike(0, self.mock("forwards"), "pause", {"nodes": ["leader"]})
        self.assertEqual(self.values("start-pause")[0]["nodes"], ["n2"])
        self.assertEqual(self.values("leader"), [{"node": None}])  # No checker sees the guess.


if __name__ == "__main__":
    run_and_report()
