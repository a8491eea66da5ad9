"""laws_test.py CLEAVE [CLASS]: the laws of harness/verdict/README.md, on all recorded runs.

CLEAVE_SEED chooses other changes of the runs. With CLEAVE_PIN=1, Pinned writes pinned.jsonl anew.
"""
import json
import os
import random
import re
import sys
import unittest
from pathlib import Path

from recorder_test import NODES, SECOND, Run, judge, released_runs
from runs_test import small_runs
from scripted_test import ROOT, run_and_report

CLEAVE = sys.argv.pop(1)
PINNED = Path(__file__).with_name("pinned.jsonl")
GRAVITY = {"valid": 0, "unknown": 1, "vacuous": 1, "invalid": 2}


def anomalies(results):
    return [one for check in results["checkers"] if check["verdict"] == "invalid"
            for one in check["anomalies"]]


def names(results):
    return {one["name"] for one in anomalies(results)}


def operations(run):
    return [one for one in run.events if one["process"] != "nemesis"]


def asked_nodes(run):
    return sorted({one["node"] for one in operations(run) if "node" in one})


def is_linearizable_register(run):
    options = run.test["options"]
    return (options["workload"], options.get("consistency")) == ("register", "linearizable")


def pinned_results():
    return {one.pop("run"): one for one in map(json.loads, PINNED.read_text().splitlines())}


class Pinned(unittest.TestCase):
    def test_each_run_has_its_pinned_result(self):
        now = {name: {"verdict": results["verdict"], "headline": results["summary"]["headline"],
                      "checks": {one["checker"]: one["verdict"] for one in results["checkers"]},
                      "anomalies": sorted(names(results)),
                      "unchecked": results["summary"]["unchecked"]}
               for name, results in judge(CLEAVE, small_runs() | released_runs()).items()}
        if os.environ.get("CLEAVE_PIN"):
            PINNED.write_text("".join(json.dumps({"run": name} | one, ensure_ascii=False) + "\n"
                                      for name, one in now.items()))
        pinned = pinned_results()
        self.assertEqual(now.keys(), pinned.keys())
        for name, results in now.items():
            with self.subTest(name):
                self.assertEqual(results, pinned[name])

    def test_a_story_has_the_earlier_crash_of_its_node_and_blames_no_later_fault(self):
        run = Run().mark("storm-crash", nodes=["n2"], node="n2", how="power-loss").isolate("n3")
        run.write("n1", "w", 1).stop("partition").end([]).wait(6).read("n2", "w", None)
        story = anomalies(judge(CLEAVE, {0: run})[0])[0]["detail"]["story"]
        self.assertEqual((story["steps"][0]["kind"], story["steps"][0]["nodes"]), ("fault", ["n2"]))
        self.assertEqual(story["headline"], "No read found the write.")

    def test_an_anomaly_before_the_first_fault_is_listed_however_many_follow(self):
        run = Run(keep_going=True).works()
        for key in range(40):
            run.write("n1", key, 1)
        run.stale_read("n1").fault("kill", ["n1"])
        for key in range(40):
            run.read("n1", key, None)
        found = anomalies(judge(CLEAVE, {0: run.works().end()})[0])
        self.assertIn([], [one["detail"]["needs"]["faults"] for one in found])

    def test_each_check_passes_in_one_run_and_fails_in_another(self):
        table = (ROOT / "harness/verdict/run_checks.cc").read_text()
        checks = set(re.findall(r'^    \{(?:\.name = )?"([a-z-]+)"', table, re.MULTILINE))
        seen = {(check, verdict == "valid") for results in pinned_results().values()
                for check, verdict in results["checks"].items()}
        silent_if_passed = {"online", "automatic-keys", "convergence", "environment", "data",
                            "interrupted", "whole-values", "read-back", "changed-files",
                            "final-operations"}
        only_notes = {"stops", "groups", "points", "durability", "log-stalls", "damaged-nodes",
                      "sequences", "snapshots", "functions", "workload", "leader-faults",
                      "unread-nodes", "servers"}
        self.assertEqual({one for one in checks if (one, True) not in seen}, silent_if_passed)
        self.assertEqual({one for one in checks if (one, False) not in seen}, only_notes)


class Law(unittest.TestCase):
    keeps_doubts = False  # A doubt about the leader would rightly cover what a change adds.

    @classmethod
    def setUpClass(cls):
        cls.runs, cls.pinned = small_runs() | released_runs(), pinned_results()
        for run in [] if cls.keeps_doubts else cls.runs.values():
            run.files.pop("nodes/n1/unmodelled.jsonl", None)

    def setUp(self):
        self.random = random.Random(os.environ.get("CLEAVE_SEED", "1"))

    def holds(self, change, law, verdict=None, least=1):
        """`change` gets a copy of each run with this verdict, and returns None if it does not
        apply. `law` gets the new results and the pinned ones."""
        changed = {name: change(run.copy()) for name, run in self.runs.items()
                   if verdict in (None, self.pinned[name]["verdict"])}
        changed = {name: run for name, run in changed.items() if run}
        self.assertGreaterEqual(len(changed), least)
        broken = {name: (results["verdict"], results["summary"]["headline"])
                  for name, results in judge(CLEAVE, changed).items()
                  if not law(results, self.pinned[name])}
        self.assertFalse(broken)

    def at_calm_place(self, run):
        """Goes to a place of the main phase at which the store has served, and no fault is on."""
        places, faults, served = [], 0, False
        for i, event in enumerate(run.events[:run.place_of("heal")]):
            faults += event["type"] == "invoke" and event["f"].startswith("start-")
            faults -= event["type"] != "invoke" and event["f"].startswith("stop-")
            served = served or event["type"] == "ok"
            if event["f"] == "server-exit":
                break
            places += [i + 1] * (served and not faults)
        return run.go_to(self.random.choice(places)) if places else None


def same_verdicts(results, pinned):
    """A check that passes may have nothing to say."""
    now = {one["checker"]: one["verdict"] for one in results["checkers"]}
    return all(now.get(check, "valid") == pinned["checks"].get(check, "valid")
               for check in now | pinned["checks"]) and results["verdict"] == pinned["verdict"]


def is_invalid(results, _):
    return results["verdict"] == "invalid"


class Names(Law):
    keeps_doubts = True

    def test_other_names_of_the_nodes_change_no_verdict(self):
        def renamed(run):
            old = self.random.sample(run.test["nodes"], len(run.test["nodes"]))
            new = dict(zip(old, old[1:] + old[:1]))

            def rename(text):
                return re.sub(r"(?<![\\\w])n\d+\b", lambda name: new.get(name[0], name[0]), text)
            return Run.of_files({rename(name): rename(text)
                                 for name, text in run.all_files().items()})
        self.holds(renamed, same_verdicts, least=100)

    def test_declaring_the_nodes_as_one_group_changes_no_verdict(self):
        def grouped(run):
            if any(event["f"] == "group" for event in run.events):
                return None
            group = {"name": "all", "members": run.test["nodes"], "source": "declared"}
            for event in run.events:
                if event["f"] in ("leader", "guessed-leader"):
                    leader = {"leader": event["value"]["node"], "guessed": event["f"] != "leader"}
                    event.update(f="group", value=group | leader)
            return run.go_to(1).mark("group", group, leader=None)
        self.holds(grouped, same_verdicts, least=100)


class Violations(Law):
    def with_violations(self, run, undoubted):
        """The nodes are new, so they have never led, and no earlier doubt concerns them."""
        if "build" in run.test.get("target", {}) and "changed" in run.test["target"]["build"]:
            return None  # That doubt has no scope.
        if not self.at_calm_place(run):
            return None

        def two_leaders(node):
            for one in node, node + "0":
                run.mark("term", {"from": "f"}, node=one, term=10**6 + run.number, leads=True)
            run.number += 1

        def crash(node):
            run.crash(node).events[-1]["value"]["code"] = 1 if node == "n9" else run.number % 30
            run.number += 1

        kinds = [crash] + [run.stale_read] * 2 * is_linearizable_register(run)
        if not any(event["f"].startswith("start-") for event in run.events):
            kinds.append(two_leaders)  # A fault may destroy votes.
        violate = self.random.choice(kinds)
        for node in ["n8"] * self.random.choice([1, 17, 40]) + ["n9"] * undoubted:
            violate(node)
        return run.unmodelled_call("n8")

    def test_no_number_of_doubted_violations_hides_one_that_is_beyond_doubt(self):
        self.holds(lambda run: self.with_violations(run, 1), is_invalid, least=90)

    def test_doubted_violations_stay_in_doubt_however_many_they_are(self):
        self.holds(lambda run: self.with_violations(run, 0),
                   lambda results, _: GRAVITY[results["verdict"]] == 1, "valid", 40)


def says_that_it_lacks(word):
    return lambda results, _: results["verdict"] != "valid" or any(
        word in gap for gap in results["summary"]["unchecked"])


class Counts(Law):
    def test_a_cas_that_never_succeeded_is_no_pass_of_cas(self):
        def without_swaps(run):
            if run.test["options"]["workload"] != "register":
                return None
            calls = {}
            for event in operations(run):
                if event["type"] == "invoke":
                    calls[event["process"]] = event
                elif event["f"] == "cas" and event["type"] == "ok":
                    for one in calls[event["process"]], event:
                        one.update(f="write", value=one["value"][1])
            run.go_to(run.place_of("heal"))
            for error in ["mismatch"] + ["status-501"] * self.random.randrange(6):
                run.op("n1", "cas", "new", [-1, -2], outcome="fail", error=error)
            return run
        self.holds(without_swaps, says_that_it_lacks("successful cas"), "valid", 40)

    def test_tokens_that_nobody_returned_are_not_checked(self):
        def without_tokens(run):
            for event in operations(run):
                event["value"] = None
            return run if run.test["options"]["workload"] == "lock" else None
        self.holds(without_tokens, says_that_it_lacks("tokens"), "valid")

    def test_a_replica_that_nobody_read_is_not_checked(self):
        def without_n2(run):
            final = [one for one in run.events[run.place_of("final") or len(run.events):]
                     if one["process"] != "nemesis"]
            for event in final:
                event["node"] = self.random.choice(["n1", "n3"])
            return run.record(audit=None) if final and "n2" in run.test["nodes"] else None
        self.holds(without_n2, says_that_it_lacks("n2"), "valid", 40)

    def test_a_power_loss_that_met_no_data_proves_nothing(self):
        def struck(met_data):
            def change(run):
                options = run.test["options"]
                if not is_linearizable_register(run) or options["nemesis"]:
                    return None
                options["nemesis"] = ["power-loss"]
                run.go_to(run.place_of("heal"))
                return run.fault("power-loss", ["n1"], {"met-data": met_data})
            return change
        self.holds(struck(False), lambda results, _: results["verdict"] == "vacuous", "valid", 20)
        self.holds(struck(True), same_verdicts, "valid", 20)


class Excuses(Law):
    def test_a_doubt_that_begins_after_the_evidence_excuses_nothing(self):
        def with_call(late):
            def change(run):
                if not is_linearizable_register(run) or not self.at_calm_place(run):
                    return None
                run.test["origin"] = run.test.get("origin") or 1
                return run.stale_read("n8").unmodelled_call("n8", run.time + 1 if late else 0)
            return change
        self.holds(with_call(True), is_invalid, "valid", 30)
        self.holds(with_call(False), lambda *both: not is_invalid(*both), "valid", 30)

    def test_each_known_bug_says_where_its_faults_must_lie(self):
        for file in ROOT.glob("targets/*/known-bugs.json"):
            for bug in json.loads(file.read_text())["bugs"]:
                self.assertEqual("faults" in bug, "where" in bug, bug["id"])

    def loss(self, run, steps, fault):
        """Plays the steps: w is a write that gets lost, r a read that misses those, f the fault."""
        workload, lost = run.test["options"]["workload"], []

        def miss():
            if workload == "set":
                run.read("n1", "s", [])
            elif workload == "log":
                run.op("n1", "send", "s", run.number, [len(lost), run.number])
                run.op("n1", "poll", "s", 0, [run.events[-1]["value"]])
            for key in lost * (workload == "register"):
                run.read("n1", key, None)

        for step in steps:
            run.wait(self.random.uniform(3, 40))
            if step == "f":
                run.start(fault, NODES, shape="all").stop(fault)
            elif step == "r":
                miss()
            for _ in range(self.random.choice([1, 20]) * (step == "w")):
                if workload == "log":
                    run.op("n1", "send", "s", run.number, [len(lost), run.number])
                elif workload == "set":
                    run.op("n1", "add", "s", run.number)
                else:
                    run.write("n1", f"lost{len(lost)}", 1)
                lost.append(f"lost{len(lost)}")
        if run.later:
            run.go_to(len(run.all_events())).wait(130)
        else:
            run.end([]).wait(11)
        if workload != "log" or "r" not in steps:
            miss()
        return run

    @staticmethod
    def excused(results):
        summary = results["summary"]
        return any(one["anomaly"] == summary["anomaly"] for one in summary.get("known", []))

    def test_a_loss_is_by_design_only_with_its_fault_between_each_write_and_its_miss(self):
        stores = [("valkey", "register", "power-loss", ""), ("valkey", "set", "power-loss", ""),
                  ("kafka", "log", "power-loss", ""), ("mongodb", "set", "kill", "--set w=1"),
                  ("cassandra", "set", "power-loss", "--set sync=periodic"),
                  ("postgres", "register", "pause", "--topology standby")]
        plays = {"wf": True, "fwf": True, "wfwf": True, "fw": False, "wrf": False, "wfw": False}
        runs = {}
        for target, workload, fault, words in stores:
            for steps in plays:
                run = Run(workload, target, command=["cleave", "test", target, words])
                if workload == "log":
                    run.test["options"]["consistency"] = ""
                runs[target, workload, steps] = self.loss(run, steps, fault)
        for key, results in judge(CLEAVE, runs).items():
            with self.subTest(key):
                self.assertEqual(results["verdict"], "invalid")
                self.assertEqual(self.excused(results), plays[key[2]])

    def test_that_holds_in_each_recorded_run(self):
        def with_loss(steps):
            def change(run):
                if not is_linearizable_register(run) or run.place_of("final") is None:
                    return None
                if any(event["f"] == "start-damage" for event in run.events):
                    return None  # That damage lasts, and has a known bug of its own.
                run.test["target"] = {"name": "nats"}
                return self.loss(run.go_to(run.place_of("recovery")), steps, "power-loss")
            return change
        self.holds(with_loss("wf"), lambda results, _: self.excused(results), "valid", 30)
        self.holds(with_loss("fw"), lambda results, _: not self.excused(results), "valid", 30)

    def test_a_clock_excuses_only_a_write_that_lost_against_another_one_under_it(self):
        def plain(workload):
            words = f"cleave test cassandra --workload {workload} --set mode=plain".split()
            return Run(workload, "cassandra", consistency="eventual", recovery_time=SECOND,
                       command=words)

        def overwritten(run):
            run.read("n1", "w", 1).write("n1", "w", 2).end([]).wait(11)
            return run.read("n1", "w", 1)
        runs = {"under": overwritten(plain("register").start("clock", ["n1"]).write("n1", "w", 1)
                                     .stop("clock")),
                "after": overwritten(plain("register").fault("clock", ["n1"]).write("n1", "w", 1)),
                "set": self.loss(plain("set"), "wf", "clock")}
        self.assertEqual({key: (results["verdict"], self.excused(results))
                          for key, results in judge(CLEAVE, runs).items()},
                         {"under": ("invalid", True), "after": ("invalid", False),
                          "set": ("invalid", False)})


class Service(Law):
    def outage(self, run, errors, healed=True):
        """A shutdown begins it. A harmless pause follows, and then the run goes on."""
        nodes = asked_nodes(run)
        if any(one["f"] == "may-stay-down" for one in run.events) or not self.at_calm_place(run):
            return None
        run.test["options"]["recovery_time"] = 10 * SECOND
        seconds = 1.5 * max(10, 10 * run.events[run.place_of("main")]["time"] / SECOND)
        call = operations(run)[0]
        run.write((nodes or [""])[0], "last", 1).start("shutdown", nodes)
        if healed:
            run.stop("shutdown")
        run.fails(seconds, nodes or [""], self.random.choice(errors), call["f"], call.get("key"))
        if not healed:
            run.stop("shutdown")
        return run.start("pause", nodes).stop("pause")

    def test_a_store_that_stands_still_without_a_fault_has_failed_after_the_fault_before(self):
        def law(results, _):
            return [one["detail"]["needs"]["near"] for one in anomalies(results)
                    if one["name"] == "did-not-recover"] == [["shutdown"]]
        errors = ["timeout", "temporarily-unavailable", "connection-refused"]
        self.holds(lambda run: self.outage(run, errors), law, "valid", 40)

    def test_neither_an_outage_during_a_fault_nor_a_rightful_refusal_is_a_failure(self):
        def change(run):
            if self.random.random() < 0.5:
                return self.outage(run, ["timeout"], healed=False)
            return self.outage(run, ["key-does-not-exist", "insufficient", "empty"])
        self.holds(change, lambda results, _: "did-not-recover" not in names(results), "valid", 40)

    def test_later_faults_do_not_take_the_blame_for_a_store_that_stays_down(self):
        def change(run):
            if not is_linearizable_register(run) or run.place_of("recovery") is None:
                return None
            run.events = run.events[:run.place_of("recovery")]
            run.go_to(len(run.events)).write("n1", "last", 1).fault("shutdown", NODES)
            for _ in range(self.random.randint(1, 3)):
                run.fails(1).fault(self.random.choice(["pause", "kill"]), ["n2"])
            return run.record(recovery={"waited": SECOND, "missing": dict.fromkeys(NODES, "503")})

        def law(results, _):
            return (anomalies(results)[0]["detail"]["needs"]["near"] == ["shutdown"]
                    and "n1, n2 and n3" in results["summary"]["headline"])
        self.holds(change, law, "valid", 30)


class Damage(Law):
    def lacking(self, run, catches_up):
        if not is_linearizable_register(run) or run.place_of("final") is None:
            return None
        old = self.random.choice([None, 1])
        run.go_to(run.place_of("heal"))
        for _ in range(self.random.choice([0, 20])):
            run.stale_read("n3")
        run.write("n1", "w", 1).write("n1", "w", 2).go_to(len(run.all_events())).wait(130)
        for node in self.random.sample(NODES, 3):
            run.read(node, "w", old if node == "n2" else 2)
        return run.read("n2", "w", 2) if catches_up else run

    def test_a_replica_that_ends_without_a_write_is_the_headline(self):
        headline = "The replicas have diverged: 1 acknowledged write was missing on n2."

        def law(results, _):
            summary = results["summary"]
            return (summary["headline"].replace("2 acknowledged writes were",
                                                "1 acknowledged write was") == headline
                    and "sequential" not in summary["consequence"])
        self.holds(lambda run: self.lacking(run, False), law, "valid", 30)

    def test_one_that_catches_up_has_only_given_a_stale_read(self):
        self.holds(lambda run: self.lacking(run, True),
                   lambda results, _: names(results) == {"stale-read"}, "valid", 30)

    def test_sets_and_lists_can_lack_a_write_too(self):
        sets = Run("set").op("n1", "add", None, 1).op("n1", "add", None, 2).end([]).wait(11)
        lists = Run("append", consistency="strict-serializable")
        lists.op("n1", "txn", None, [["append", 0, 1]]).op("n1", "txn", None, [["append", 0, 2]])
        lists.end([]).wait(11)
        for node, seen in zip(NODES, ([1, 2], [1], [1, 2])):
            sets.read(node, None, seen)
            lists.op(node, "txn", None, [["r", 0, None]], [["r", 0, seen]])
        for results in judge(CLEAVE, {"set": sets, "append": lists}).values():
            self.assertIn("1 acknowledged write was missing on n2", results["summary"]["headline"])


if __name__ == "__main__":
    run_and_report()
