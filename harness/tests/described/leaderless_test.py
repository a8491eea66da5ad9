"""leaderless_test.py CLEAVE: repairs, the clocks of clients, and faults aimed at single writes."""
import json
import sys

from eventual_test import STORE

from groups_test import GroupCase

from scripted_test import run_and_report

# Each node has a folder of registers. With one folder for all, the newest stamp wins.
CLIENT = """
import os, pathlib, sys, time
from cleave_client import serve
class Client:
    def write(self, key, value):
        folder = pathlib.Path(sys.argv[1], key)
        folder.mkdir(parents=True, exist_ok=True)
        (folder / f"{time.time_ns()}-{value}").touch()
    def read(self, key, _):
        names = [file.name for file in pathlib.Path(sys.argv[1], key).glob("*")]
        return int(max(names).split("-")[1]) if names else None
serve(Client)
"""
COPIES = 'for to in {dir}/n?; do [ $to = {dir}/{node} ] || cp -r {dir}/{node}/. $to; done'
BRIEFLY = ("--rate", "200", "--concurrency", "3", "--recovery-time", "3s", "--no-audit")


class Leaderless(GroupCase):
    def folders(self, folder, **keys):
        self.write("stamps.py", CLIENT)
        return {"name": "stamps", "nodes": 3, "promises": "eventual", "start": ["sleep", "999"],
                "ready": ["true"], "offers": {"register": ["read", "write"]},
                "client": [sys.executable, "stamps.py", "{dir}/" + folder], **keys}

    def repaired_by(self, code, command):
        store = self.folders("{node}", repair=["sh", "-c", command])
        return self.run_store(code, store, "--nemesis", "none", "--ops", "300", *BRIEFLY)

    def test_a_repair_comes_before_the_final_reads(self):
        self.assertRegex(self.repaired_by(0, COPIES), r"differed in \d+ of .* they agreed on")

    def test_a_repair_without_effect_leaves_a_divergence(self):
        self.assertRegex(self.repaired_by(1, "true"), r"(?s)diverged.*afterwards they differed")

    def test_a_store_is_not_blamed_after_a_failed_repair(self):
        self.assertIn("no such table", self.repaired_by(2, "echo no such table; exit 3"))

    def skew(self, code, **value):
        value |= {"nodes": ["n1"], "change": "backwards", "ms": 60000}
        schedule = self.write("skew.json", {"faults": [
            {"after": {"ok": 30}, "f": "start-clock", "value": value}]})
        return self.run_store(code, self.folders("all"), "--schedule", schedule, "--ops", "1500",
                              *BRIEFLY)

    def test_a_skew_of_the_server_alone_misses_the_stamps_of_clients(self):
        self.skew(0)

    def test_a_skew_with_the_clients_loses_their_writes(self):
        self.assertIn("lost-write", self.skew(1, clients=True))
        self.assertGreater(self.values("stop-clock")[0]["evidence"]["client-processes"], 0)

    def test_a_skew_of_clients_that_cannot_have_one_is_refused(self):
        self.assertIn("needs a client program",
                      self.cleave(254, "test", "raft", "--nemesis", "clock:clients"))
        self.assertIn("combined with answer-lost", self.run_store(
            254, self.folders("all"), "--nemesis", "clock:clients,answer-lost"))

    def test_a_slow_clock_gets_the_last_write_of_a_key(self):
        said = self.cleave(1, "test", STORE, "--set", "clock=wall", "--rounds", "3", "--json",
                           "--sequences", "slow-clock-writes-last", *BRIEFLY)
        names = {one["name"] for one in json.loads(said.splitlines()[0])["anomalies"]}
        # The slow node keeps its own write, and the others reject it for its stamp.
        self.assertIn("diverged", names)

    def test_writes_that_a_cut_interrupts_are_read_on_both_of_its_sides(self):
        self.run_store(0, self.sharded("9001,9002,9003"), "--sequences", "minority-write",
                       "--rounds", "2", "--rate", "20", "--no-audit")
        events = self.events()
        end = max(event["index"] for event in events if event["f"] == "stop-partition")
        readers = {event["key"]: set() for event in events
                   if (event["f"], event["type"]) == ("write", "info") and len(event["key"]) > 9}
        for event in events[:end]:
            if (event["f"], event["type"]) == ("read", "ok") and event["key"] in readers:
                readers[event["key"]].add(event["node"])
        self.assertGreaterEqual(max(map(len, readers.values())), 2)


if __name__ == "__main__":
    run_and_report()
