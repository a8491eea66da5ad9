"""causes_test.py CLEAVE [CLASS]: a finding leads to its cause, on recorded runs."""
import itertools
import sys
import unittest

from recorder_test import NODES, SECOND, Run, judge
from scripted_test import run_and_report

CLEAVE = sys.argv.pop(1)


def anomalies(run):
    results = judge(CLEAVE, {0: run})[0]
    return [one for check in results["checkers"] for one in check.get("anomalies", [])]


def with_logs(run, lines):
    """Each line is (nanoseconds, node, text)."""
    sizes, times = dict.fromkeys(NODES, 0), ["version 1"]
    for time, node, text in lines:
        sizes[node] += len(text) + 1
        times.append(f"{time // 10**6}\t{sizes[node]}\t{node}/server.log")
    for node in NODES:
        run.file(f"nodes/{node}/server.log", *(text for _, own, text in lines if own == node))
    return run.file("log-times.tsv", *times)


class Causes(unittest.TestCase):
    def test_a_stale_read_needs_the_fault_of_its_node_whichever_came_last(self):
        for stale, other in itertools.permutations(NODES, 2):
            run = Run().works().isolate(stale).stop("partition").fault("pause", [other])
            run.write(other, "new", 1).read(stale, "new", None).read(stale, "new", 1).end()
            self.assertEqual(anomalies(run)[0]["detail"]["needs"]["near"], ["partition"])

    def test_a_fault_is_over_for_a_node_that_has_taken_a_write_since(self):
        run = Run().works().isolate("n3").stop("partition").works().fault("pause", ["n2"])
        run.write("n1", "new", 1).read("n3", "new", None).read("n3", "new", 1).end()
        self.assertEqual(anomalies(run)[0]["detail"]["needs"]["near"], ["pause"])

    def test_replicas_have_diverged_only_after_the_whole_recovery_time(self):
        for seconds in 6, 9, 11:
            run = Run().works().isolate("n2").write("n1", "w", 1).stop("partition").end()
            run.wait(seconds).read("n1", "w", 1).read("n3", "w", 1).read("n2", "w", None)
            self.assertEqual("diverged" in [one["name"] for one in anomalies(run)], seconds > 10)

    def test_a_known_bug_is_recognised_by_the_ingredients_of_a_storm(self):
        for step in "pause", "links":
            run = Run(target="etcd").record(version="3.4.23").works().start("storm", NODES)
            run.mark("storm-step", step=step, nodes=["n1"], round=1).stale_read("n1")
            run.stop("storm").works().end()
            known = str(judge(CLEAVE, {0: run})[0]["summary"].get("known"))
            self.assertEqual("etcd-stale-linearizable-read" in known, step == "pause", known)

    def test_a_sequence_counts_only_if_it_has_met_a_store_that_served(self):
        run = Run().works()
        for name in "crash-all", "blackout":
            run.start("kill", NODES).mark("sequence", played=name).stop("kill").fails(6)
        self.assertEqual(judge(CLEAVE, {0: run.works().end()})[0]["sequences"],
                         [{"played": "crash-all"}, {"unserved": "blackout"}])

    def test_an_outage_quotes_the_new_lines_of_any_node_and_the_file_that_they_name(self):
        damage = {"destroyed": {"n1": {"files": [{"file": "marker"}]},
                                "n3": {"files": [{"file": "cache"}, {"file": "meta/status"}]}}}
        run = Run().works().wait(1).fault("power-loss", NODES, damage).end([]).fails(12)
        run.record(recovery={"waited": 10 * SECOND, "missing": {"n1": "503"}})
        routine = [(second * SECOND, "n1", f"handshake {second}") for second in range(12)]
        routine += [(second * SECOND, "n2", "INFO saved a snapshot") for second in range(3, 12)]
        complaints = [(second * SECOND, "n3", f"{second}: bad id in status") for second in (3, 4, 5)]
        text = anomalies(with_logs(run, routine + complaints))[0]["explanation"]
        self.assertIn("n3, 3 times: 3: bad id in status", text)
        self.assertIn("had damaged `meta/status`, which its log names", text)
        self.assertNotRegex(text, "handshake|snapshot")


if __name__ == "__main__":
    run_and_report()
