"""members_test.py CLEAVE [CLASS]: changes of members, replays and crashes of a toy cluster."""
import json
import sys
from typing import Any

from young_store_test import LOAD, N1, N2, N3, ToyCase, once

from scripted_test import run_and_report

# It keeps the registers in files, and refuses everything once the file `stuck` is there.
STUCK_CLIENT = """
import os
from cleave_client import Fail, serve
class Client:
    def path(self, key):
        if os.path.exists("stuck"): raise Fail("temporarily-unavailable", "no leader")
        return "register-" + str(key)
    def read(self, key, _):
        return int(open(self.path(key)).read()) if os.path.exists(self.path(key)) else None
    def write(self, key, value):
        with open(str(os.getpid()), "w") as draft: draft.write(str(value))
        os.replace(draft.name, self.path(key))
serve(Client)
"""


def shell(line: str) -> list[str]:
    return ["sh", "-c", line]


class Members(ToyCase):
    def changing(self, leave: str = "true", leader: str = "[ {node} = n1 ]") -> dict[str, Any]:
        """Its commands note in `calls` what they were told, and whether the node had its data."""
        note = "{node} {leader_node} $(ls {data}/old 2>/dev/null | wc -l) >>calls"
        store = self.toy("all-serve", "gossips", leader=shell(leader),
                         leave=shell(f"echo leave {note}; {leave}"),
                         join=shell(f"echo join {note}"), shared_paths=["."])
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


class MemberVerdicts(ToyCase):
    REMOVAL = once("membership", {"nodes": ["n3"]})

    def changing(self, script: str = "true", **fields: Any) -> dict[str, Any]:
        """The server runs in the background of the script."""
        store = self.toy("all-serve", "gossips", **{
            "leader": shell("[ {node} = n1 ]"), "join": ["true"], "leave": ["true"],
            "membership_timeout": "1s", "shared_paths": ["."]} | fields)
        return store | {"start": [*shell(f'"$@" & {script}; wait'), "-", *store["start"]]}

    def test_a_store_that_a_removal_has_stopped_did_not_recover(self) -> None:
        store = self.changing(leave=shell("touch stuck; exit 1"), ready=shell("! [ -e stuck ]"),
                              client=[sys.executable, "-c", STUCK_CLIENT])
        output = self.play(1, store, self.REMOVAL, "--recovery-time", "1s", seconds=1)
        self.assertIn("n1, n2 did not serve again", output)

    def test_a_store_that_only_refuses_a_removal_is_not_convicted(self) -> None:
        output = self.play(2, self.changing(leave=["sleep", "9"]), self.REMOVAL, seconds=1)
        self.assertRegex(output, '"leave" timed out')

    def test_a_join_that_stops_working_is_invalid(self) -> None:
        output = self.play(1, self.changing(join=["mkdir", "joined"]), self.REMOVAL * 2)
        self.assertIn('n3 could never join again, although "join" had worked before', output)

    def test_the_exit_of_a_removed_server_does_not_excuse_a_member(self) -> None:
        script = ("until rm {dir}/end-{node} 2>/dev/null; do sleep 0.05; done; "
                  "sleep 0.5; echo removed; exit 7")
        again = [{"after": {"ms": 0}, "f": "start-end", "value": {"nodes": ["n3"]}},
                 {"after": {"ms": 0}, "f": "stop-end"}]
        end = shell("touch end-{node}; while [ -e end-{node} ]; do sleep 0.05; done; sleep 1")
        for code, words, entry, faults in [
                (0, "n3 by design", {"member": False}, []),
                (1, "crashed: n3 exited with 7", {"member": False}, again),
                (2, 'add "member": false', {}, again)]:
            with self.subTest(words=words):
                store = self.changing(script, leave=end, actions={"end": ["touch", "end-{node}"]},
                                      exits=[{"code": 7} | entry], membership_timeout="30s")
                self.assertIn(words, self.play(code, store, self.REMOVAL + faults, seconds=4))

    def test_terms_are_checked_after_a_node_has_returned(self) -> None:
        leader = shell("[ {node} = $([ -e joined ] && echo n2 || echo n1) ] && echo 4")
        store = self.changing(leader=leader, join=["touch", "joined"], consensus_terms=True)
        output = self.play(1, store, self.REMOVAL, seconds=2)
        self.assertIn("n1 and n2 both led in term 4", output)
        unchecked = json.loads(self.stored("results.json"))["unchecked"]
        self.assertIn("the terms of n3", [gap["subject"] for gap in unchecked])

    def test_a_server_can_stop_before_it_leaves_and_return_with_a_new_id(self) -> None:
        store = self.changing("echo {member_id} of {nodes} >>{dir}/ids-{node}",
                              stop_before_leave=True, membership_timeout="30s")
        self.play(0, store, once("membership", {"nodes": ["n3", "n2"]}), seconds=1)
        steps = [event["value"] for event in self.events() if event["f"] == "action"]
        self.assertEqual([(step["step"], step["node"]) for step in steps],
                         [(step, "n3") for step in ("stop", "leave", "wipe", "join")])
        self.assertEqual((self.folder / "ids-n3").read_text(), "3 of 3\n6 of 3\n")

    def test_a_sequence_counts_only_if_the_cut_off_leader_takes_a_removal(self) -> None:
        for key, first_attempt in [("refused", "false"), ("played", "sleep 2; false")]:
            leave = shell(f"! mkdir {key}-{{node}} || {{ {first_attempt}; }}")
            leave[2] += " && [ $(grep -c stop-partition store/latest/history.jsonl) -gt 0 ]"
            store = self.changing(leave=leave, membership_timeout="30s")
            output = self.run_store(0, store, *LOAD, "--sequences", "lone-leader-removes",
                                    "--rounds", "1", "--nemesis-interval", "200ms")
            self.assertIn({key: "lone-leader-removes"},
                          json.loads(self.stored("results.json"))["sequences"])
            self.assertEqual("not checked: lone-leader-removes" in output, key == "refused")

    def test_a_setting_keeps_the_name_of_a_newer_placeholder(self) -> None:
        store = self.changing("echo {nodes} {member_id} >{dir}/said",
                              settings={"nodes": "many", "member_id": "mine"})
        self.play(0, store, self.REMOVAL, seconds=1)
        self.assertEqual((self.folder / "said").read_text(), "many mine\n")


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
        output = self.play(1, store, once("kill", {"nodes": ["n1"]}), seconds=1)
        self.assertIn("still waiting for n1 to recover", output)
        self.assertIn("It had started again after the fault kill.", output)
        self.assertEqual(output.count("the log is torn"), 1, output)

    def test_a_leader_is_found_that_was_elected_after_the_first_probe(self) -> None:
        store = self.toy("all-serve", leader=shell("[ {node} = n1 ] && ! mkdir probed"))
        output = self.run_store(0, store, *LOAD, "--nemesis", "none", "--ops", "600")
        self.assertNotIn("no leader was ever found", output)


if __name__ == "__main__":
    run_and_report()
