"""eventual_test.py CLEAVE [CLASS]: stores that promise eventual consistency."""
import json
import random
import subprocess
from collections import namedtuple

from described_test import CLEAVE, HERE, Case

from scripted_test import run_and_report

STORE = HERE / "testdata/eventual_store.json"
Op = namedtuple("Op", "node f value outcome call ret")


def was_replaced(ops, value):
    """The rule of the manual, by trying all pairs of a read and a write."""
    writes = [op for op in ops if op.f != "read" and op.outcome != "fail"]
    others = [op for op in writes if op.value != value and op.outcome == "ok"]
    sources = [op for op in writes if op.value == value]
    reads = [read for read in ops for write in others
             if read.f == "read" and read.value == value and read.node == write.node
             and read.ret < write.call]
    if not sources:
        return value is None and bool(others)
    if len(sources) == 1 and value is not None:
        return bool(reads)
    return all(any(one.outcome == "ok" and one.node == read.node and one.ret < read.call
                   for read in reads) for one in sources)


def is_valid(ops, ends):
    def written(read):
        return read.value is None or any(
            op.f == "write" and op.value == read.value and op.outcome != "fail"
            and op.call < read.ret for op in ops)

    return (all(written(op) for op in ops + ends if op.f == "read")
            and ends[0].value == ends[1].value and not was_replaced(ops, ends[0].value))


def random_key(rng):
    count = rng.randint(1, 7)
    moments = sorted(range(2 * count), key=lambda moment: moment + rng.random() * 3)
    ops, values = [], [None]
    for i in range(count):
        f = rng.choice(["read", "read", "write", "write", "delete"])
        value = {"read": rng.choice(values), "write": rng.randint(1, 4), "delete": None}[f]
        outcome = "ok" if f == "read" else rng.choice(["ok"] * 6 + ["info", "fail"])
        ops.append(Op(rng.choice("aab"), f, value, outcome, *sorted(moments[2 * i:2 * i + 2])))
        values.append(value)
    end = rng.choice(values)
    other = end if rng.random() < 0.9 else rng.choice(values)
    return ops, [Op("a", "read", end, "ok", 20, 21), Op("b", "read", other, "ok", 22, 23)]


def in_turn(*steps):
    return [Op(*step, 2 * i, 2 * i + 1) for i, step in enumerate(steps)]


class Checkers(Case):
    def anomalies(self, model, ops, ends):
        events = {19: {"process": "nemesis", "type": "info", "f": "phase",
                       "value": {"phase": "final"}}}
        for process, op in enumerate(ops + ends):
            common = {"process": process, "f": op.f, "node": op.node}
            events[op.call] = common | {"type": "invoke",
                                        "value": None if op.f == "read" else op.value}
            events[op.ret] = common | {"type": op.outcome, "value": op.value}
        self.write("h.jsonl", "".join(json.dumps(events[at]) + "\n" for at in sorted(events)))
        done = subprocess.run([CLEAVE, "check", "h.jsonl", "--model", model, "--json",
                               "--consistency", "eventual"],
                              cwd=self.folder, capture_output=True, text=True, check=False)
        self.assertIn(done.returncode, (0, 1), done.stdout + done.stderr)
        return [anomaly["name"] for anomaly in json.loads(done.stdout)["anomalies"]]

    def ending(self, model, steps, first, second):
        ends = [Op("a", "read", first, "ok", 20, 21), Op("b", "read", second, "ok", 22, 23)]
        return self.anomalies(model, in_turn(*steps), ends)

    def test_registers_agree_with_brute_force(self):
        rng, valid = random.Random(1), 0
        for _ in range(200):
            ops, ends = random_key(rng)
            found = self.anomalies("register", ops, ends)
            self.assertEqual(not found, is_valid(ops, ends), (found, ops, ends))
            valid += not found
        self.assertTrue(50 < valid < 150, valid)

    def test_each_anomaly_of_a_register_has_its_name(self):
        seen = [("a", "write", 1, "ok"), ("b", "read", 1, "ok")]
        for step, ends, names in [(("b", "delete", None, "ok"), (1, 1), ["resurrected"]),
                                  (("b", "write", 2, "ok"), (1, 1), ["lost-write"]),
                                  (("a", "write", 2, "ok"), (1, 1), []),
                                  (("b", "delete", None, "info"), (1, 1), []),
                                  (("a", "write", 2, "ok"), (1, 2), ["diverged"]),
                                  (("a", "write", 2, "fail"), (2, 2), ["read-of-failed-write"]),
                                  (("a", "read", 3, "ok"), (1, 1), ["read-of-unwritten"])]:
            self.assertEqual(self.ending("register", [*seen, step], *ends), names, step)

    def test_an_add_of_unknown_outcome_ends_on_all_nodes_or_on_none(self):
        adds = [("a", "add", 1, "ok"), ("a", "add", 2, "info")]
        seen = [*adds, ("a", "read", [1, 2], "ok")]
        self.assertEqual(self.ending("set", seen, [1], [1]), [])
        self.assertEqual(self.ending("set", seen, [1], [1, 2]), ["diverged"])
        self.assertEqual(self.ending("set", seen, [2], [2]), ["lost"])
        self.assertEqual(self.ending("counter", adds, 3, 3), [])
        self.assertEqual(self.ending("counter", adds, 1, 3), ["diverged"])
        self.assertEqual(self.ending("counter", adds, 2, 2), ["wrong-final-read"])


class Runs(Case):
    def result(self, code, *options):
        output = self.cleave(code, "test", STORE, "--json", "--rate", "200", *options)
        return json.loads(output.splitlines()[0])

    def test_a_correct_store_survives_a_partition(self):
        self.result(0, "--sequences", "both-sides-write", "--rounds", "1",
                    "--nemesis-interval", "1s")
        self.assertIn("delete", {event["f"] for event in self.events()})

    def test_a_divergence_counts_only_after_the_recovery_time(self):
        options = ["--set", "defect=sent-once", "--sequences", "both-sides-write", "--rounds", "1",
                   "--nemesis-interval", "2s", "--recovery-time"]
        self.assertEqual(self.result(1, *options, "2s")["anomalies"][0]["name"], "diverged")
        record = json.loads(self.stored("test.json"))
        record["options"]["recovery_time"] *= 100
        self.write("store/latest/test.json", record)
        self.cleave(2, "check", "store/latest")

    def test_the_run_waits_for_a_slow_store_and_the_lag_has_a_limit(self):
        result = self.result(1, "--set", "delay=2", "--nemesis", "none", "--workload", "set",
                             "--ops", "300", "--max-lag", "200ms")
        self.assertEqual([anomaly["name"] for anomaly in result["anomalies"]], ["max-lag"])
        self.assertGreater(result["lag"]["calm"]["longest-ms"][0], 200)
        self.assertIn('id="lag-canvas"', self.stored("report.html"))

    def test_deletes_do_not_shorten_the_lag_of_registers(self):
        result = self.result(0, "--set", "delay=1", "--nemesis", "none", "--ops", "800")
        self.assertGreater(result["lag"]["calm"]["typical-ms"][1], 800)

    def defective(self, code, defect, *options):
        return self.result(code, "--set", f"defect={defect}", "--nemesis", "none", "--ops", "40",
                           "--recovery-time", "4s", "--no-audit", *options)

    def test_an_unreadable_node_without_a_client_is_no_pass(self):
        result = self.defective(2, "third-refuses", "--concurrency", "2", "--workload", "counter",
                                "--consistency", "convergent")
        self.assertIn("the data of n3", [gap["subject"] for gap in result["unchecked"]])

    def test_an_unreadable_key_is_no_pass(self):
        result = self.defective(1, "unreadable-key")
        self.assertEqual([one["name"] for one in result["anomalies"]], ["did-not-recover"])

    def test_a_store_that_catches_up_at_the_next_write_has_lost_nothing(self):
        result = self.defective(1, "stalls")
        self.assertEqual({one["name"] for one in result["anomalies"]}, {"stalled"})
        self.assertIn("The history is not eventually consistent.", self.stored("report.html"))

    def test_a_limit_needs_a_workload_that_shows_the_lag(self):
        output = self.cleave(254, "test", "raft", "--workload", "append", "--max-lag", "1s")
        self.assertIn("--max-lag needs the workload", output)


if __name__ == "__main__":
    run_and_report()
