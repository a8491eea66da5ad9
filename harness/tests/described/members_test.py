"""members_test.py CLEAVE [CLASS]: changes of members, replays and crashes of a toy cluster."""
import json
from typing import Any

from young_store_test import LOAD, N1, N2, N3, ToyCase, once

from scripted_test import run_and_report


def shell(line: str) -> list[str]:
    return ["sh", "-c", line]


class Members(ToyCase):
    def changing(self, leave: str = "true", leader: str = "[ {node} = n1 ]") -> dict[str, Any]:
        """Its commands note in `calls` what they were told, and whether the node had its data."""
        note = "{node} {leader_node} $(ls {data}/old 2>/dev/null | wc -l) >>calls"
        store = self.toy("all-serve", "gossips", leader=shell(leader),
                         leave=shell(f"echo leave {note}; {leave}"),
                         join=shell(f"echo join {note}"))
        script = ('{joining} && echo start {node} {members} >>{dir}/starts; '
                  '{joining} || touch old; exec "$@"')
        return store | {"start": [*shell(script), "-", *store["start"]]}

    def lines(self, name: str) -> list[str]:
        return (self.folder / name).read_text().splitlines()

    def steps(self) -> list[dict[str, Any]]:
        return [event["value"] for event in self.events() if event["f"] == "action"]

    def test_a_disk_is_wiped_only_after_the_removal_is_certain(self) -> None:
        store = self.changing(leave="[ $(wc -l <calls) -gt 2 ]")
        self.play(0, store, once("membership", {"nodes": ["n3"]}), seconds=1)
        self.assertEqual(self.lines("calls"), ["leave n3 n1 1"] * 3 + ["join n3 n1 0"])
        self.assertEqual([(step["step"], step["members"], step.get("unknown"))
                          for step in self.steps()[1:]],
                         [("leave", ["n1", "n2"], ["n3"]), ("leave", ["n1", "n2"], None),
                          ("wipe", ["n1", "n2"], None), ("join", ["n1", "n2", "n3"], None)])

    def test_an_isolated_leader_gets_two_changes_at_once(self) -> None:
        # Neither removal ends before the other has begun, and the first of n2 fails.
        leave = ("touch {node}; until [ -e n2 -a -e n3 ]; do sleep 0.01; done; "
                 "[ {node} = n3 ] || ! mkdir failed")
        cut, heal = once("partition", {"groups": [["n1"], ["n2", "n3"]]})
        start, stop = once("membership", {"nodes": ["n2", "n3"]})
        self.play(0, self.changing(leave), [cut, start, heal, stop], seconds=2)
        steps = [(step["step"], step["node"], step.get("through")) for step in self.steps()]
        self.assertCountEqual(steps[:2], [("leave", "n2", "n1"), ("leave", "n3", "n1")])
        self.assertEqual(steps[2:], [("leave", "n2", "n1"), ("wipe", "n2", None),
                                     ("wipe", "n3", None), ("join", "n2", "n1"),
                                     ("join", "n3", "n1")])
        self.assertEqual(self.lines("starts"), [f"start n2 {N1},{N2}", f"start n3 {N1},{N2},{N3}"])

    def test_each_removal_can_wait_for_a_new_leader(self) -> None:
        store = self.changing(leader="[ {node} = $([ -e calls ] && echo n2 || echo n1) ]")
        start, stop = once("membership", {"nodes": ["n3", "n2"], "across-elections": True})
        self.play(0, store, [start, stop | {"after": {"ok": 200}}])
        self.assertEqual(self.lines("calls")[:2], ["leave n3 n1 1", "leave n2 n2 1"])

    def test_a_store_may_refuse_to_go_down_to_one_member(self) -> None:
        store = self.changing(leave="[ {node} = n2 ] || grep -q 'join n2' calls")
        self.play(0, store, once("membership", {"nodes": ["n2", "n3"]}), seconds=1)
        self.assertEqual([step["node"] for step in self.steps() if step["step"] == "wipe"],
                         ["n2", "n3"])

    def test_a_node_returns_only_when_all_members_serve(self) -> None:
        kill, revive = once("kill", {"nodes": ["n2"]}, ms=500)
        start, stop = once("membership", {"nodes": ["n3"], "undo-after-ms": 1})
        self.play(0, self.changing(), [kill, start, revive, stop])
        order = [event["value"]["step"] if event["f"] == "action" else event["f"]
                 for event in self.events() if event["f"] in ("action", "stop-kill")]
        self.assertEqual(order[-3:], ["stop-kill", "wipe", "join"])

    def test_a_node_that_cannot_join_leaves_the_verdict_open(self) -> None:
        store = self.changing() | {"join": shell("echo no room; exit 3"),
                                   "membership_timeout": "1s"}
        output = self.play(2, store, once("membership", {"nodes": ["n3"]}), seconds=1)
        self.assertRegex(output, 'members: unknown .*"join" of n3: exited with 3: no room')

    def test_mistakes_are_named(self) -> None:
        store = self.changing()
        everybody = self.write("all.json", {"faults": once("membership", {"nodes": ["others"]})})
        for file, arguments, words in [
                (self.toy(), ["--nemesis", "membership"], 'needs "join" and "leave"'),
                (self.toy(), ["--sequences", "newcomer-leads"], 'needs "join" and "leave"'),
                (self.toy(join=["true"]), [], 'need all of "join", "leave" and "start"'),
                (store | {"join": ["{leader_ipp}"]}, [], "did you mean 'leader_ip'"),
                (store | {"actions": {"membership": ["true"]}}, [], "rename the action"),
                (store, ["--nemesis", "membership,damage"], "cannot be combined with damage"),
                (store, ["--schedule", everybody], "at least one node must stay a member"),
                (store | {"client": ["true"], "ready": ["true"]},
                 ["--nemesis", "membership", "--connect", "127.0.0.1:1,127.0.0.1:2,127.0.0.1:3"],
                 "only for servers that Cleave starts")]:
            with self.subTest(words=words):
                self.assertIn(words, self.run_store(254, file, *arguments))

    def test_an_older_action_of_that_name_is_an_ordinary_one(self) -> None:
        store = self.toy("all-serve", actions={"membership": ["true"]})
        self.play(0, store, once("membership", {}), seconds=1)
        self.assertEqual([step["step"] for step in self.steps()], ["do"])


class Replays(ToyCase):
    def single(self, script: str, *habits: str, **fields: Any) -> dict[str, Any]:
        """A toy that runs behind the script, and shares no data with other runs."""
        store = self.toy("all-serve", *habits, nodes=1, **fields)
        words = [word.replace("{dir}", "{data}") for word in store["start"]]
        return store | {"start": [*shell(f'{script}; exec "$@"'), "-", *words]}

    def test_a_replay_waits_for_a_store_that_starts_more_slowly(self) -> None:
        store = self.single("[ ! -e started ] || sleep {delay}", settings={"delay": "0"})
        self.run_store(0, store, *LOAD, "--sequences", "crash-all", "--rounds", "2",
                       "--nemesis-interval", "2s")
        self.cleave(0, "replay", "store/latest", "--runs", "1", "--output", "out",
                    "--", "--set", "delay=2")
        story = ""
        for line in (self.folder / "out/runs/1/history.jsonl").read_text().splitlines():
            event = json.loads(line)
            story += {("start-kill", "info"): "K", ("write", "ok"): "w"}.get(
                (event["f"], event["type"]), "")
        self.assertRegex(story, "^w+Kw+K")

    def test_a_comparison_has_three_answers(self) -> None:
        store = self.single("true", "{habit}", settings={"habit": "worker-dies", "other": "a"})
        self.run_store(1, store, *LOAD, "--nemesis", "none", "--ops", "200")
        compare = ["replay", (self.folder / "store/latest").resolve(), "--compare", "--runs"]
        self.assertIn("old build: failed 3 of 3\nnew build: failed 0 of 3\nfixed: ",
                      self.cleave(0, *compare, "3", "--", "--set", "habit=none"))
        self.assertIn("still fails", self.cleave(1, *compare, "1", "--", "--set", "other=b"))
        output = self.cleave(2, *compare, "1", "--json", "--", "--set", "habit=none")
        comparison = json.JSONDecoder().raw_decode(output)[0]["comparison"]
        self.assertEqual((comparison["answer"], comparison["runs_needed"]), ("cannot tell", 8))
        self.assertIn("needs a new build", self.cleave(254, *compare, "1"))


class Crashes(ToyCase):
    def test_a_crash_at_the_start_names_the_fault_and_is_quoted_once(self) -> None:
        store = self.toy(nodes=1)
        script = '[ ! -e started ] || { sleep 0.3; echo the log is torn; exit 1; }; exec "$@"'
        store["start"] = [*shell(script), "-", *store["start"]]
        output = self.play(1, store, once("kill", {"nodes": ["n1"]}), "--recovery-time", "1s",
                           seconds=1)
        self.assertIn("It had started again after the fault kill.", output)
        self.assertEqual(output.count("the log is torn"), 1, output)

    def test_a_leader_is_found_that_was_elected_after_the_first_probe(self) -> None:
        store = self.toy("all-serve", leader=shell("[ {node} = n1 ] && ! mkdir probed"))
        output = self.run_store(0, store, *LOAD, "--nemesis", "none", "--ops", "600")
        self.assertNotIn("no leader was ever found", output)


if __name__ == "__main__":
    run_and_report()
