"""groups_test.py CLEAVE CLASS: stores with replica groups, or without a leader."""
import json
import tempfile

from bare_test import CALM, HTTP

from described_test import HERE

from leader_storms_test import StormCase

from scripted_test import run_and_report

STORE = str(HERE / "sharded_store.py")
TWO_GROUPS = "9001,9002,9003/9004,9005,9006"
PROBE = {"ask": "http://{ip}:{port}/status", "list": "$.groups"}
ONLY_CUTS = ["kill", "pause", "absence", "tail", "false-start"]


class GroupCase(StormCase):
    def sharded(self, layout, *habits, **keys):
        ports = [int(port) for port in layout.replace("/", ",").split(",")]
        return self.bare([STORE, "{port}", layout, *habits],
                         {"method": "PUT", "url": HTTP, "body": "{value}"},
                         {"url": HTTP, "answers": [{"status": 404, "means": "absent"}]},
                         ports, leader=False, **keys)

    def cut_in_rounds(self, code, store, *arguments):
        return self.storm(code, store, "leaders", "--storm-without", ",".join(ONLY_CUTS),
                          "--no-audit", *arguments)


class Storms(GroupCase):
    def test_nodes_that_lack_a_shard_are_not_blamed(self):
        said = self.cut_in_rounds(0, self.sharded("9001/9002/9003"), "--rounds", "3")
        self.assertIn("they served only some keys", said)

    def test_a_group_behind_a_router_gets_its_rounds(self):
        store = self.sharded("9001,9002,9003", when={"topology=routed": {
            "ports": {"port": [9001, 9002, 9003, 9004]}, "roles": {"member": 3, "router": 1},
            "serves": "router", "groups": [{"name": "a", "members": ["n1", "n2", "n3"]}]}},
            settings={"topology": ["plain", "routed"]})
        self.cut_in_rounds(0, store, "--topology", "routed", "--rounds", "3")
        self.assertEqual(self.evidence()["rounds-by-group"], {"a": 3})
        del store["leader"]  # The audit visits the replicas only if they may have a leader.
        said = self.run_store(0, store, "--topology", "routed", *CALM)
        self.assertIn("not checked: the replicas of a", said)

    def test_a_store_is_not_blamed_for_the_slow_links_of_the_storm(self):
        # The links are slower than the store's deadline. This seed draws them for an early round.
        storm = {"shape": "leaders", "seed": 1617625610, "timeout-ms": 4000, "without": ONLY_CUTS}
        schedule = self.write("storm.json", {"faults": [
            {"at": 0.5, "f": "start-storm", "value": storm}, {"at": 14, "f": "stop-storm"}]})
        self.run_store(0, self.sharded("9001,9002,9003"), "--schedule", schedule, "--rate", "20",
                       "--time-limit", "15s", "--recovery-time", "5s", "--no-audit")


class Hunts(GroupCase):
    def test_a_replica_that_stops_in_one_group_is_found(self):
        store = self.sharded(TWO_GROUPS, "stops", groups=PROBE)
        said = self.cut_in_rounds(1, store, "--recovery-time", "6s")
        self.assertRegex(said, r"n[45] and n6 were a connected majority of 1, and served only some")


class Faults(GroupCase):
    def test_a_dead_shard_misses_the_limit_and_no_leader_is_invented(self):
        schedule = self.write("kill.json", {"faults": [
            {"after": {"ok": 20}, "f": "start-kill", "value": {"nodes": ["n2"]}},
            {"after": {"ms": 6000}, "f": "stop-kill"}]})
        said = self.run_store(1, self.sharded("9001/9002"), "--schedule", schedule, "--max-rto",
                              "3s", "--time-limit", "8s", "--rate", "100", "--concurrency", "20",
                              "--no-audit")
        self.assertIn("rto-exceeded", said)
        self.assertIn("no write to some keys", said)
        self.assertEqual(self.values("guessed-leader"), [])

    def test_the_leaders_of_two_listed_groups_may_have_the_same_term(self):
        facts = [{"ask": ["printf", "role=leader\\nterm=1\\n"]}]
        groups = [{"name": "a", "members": ["n1"]}, {"name": "b", "members": ["n2"]}]
        store = self.sharded("9001/9002", groups=groups, facts=facts)
        said = self.run_store(0, store, "--nemesis", "none", "--ops", "50")
        self.assertIn("one leader in each of 2 observed terms", said)

    def test_a_command_lists_thousands_of_partitions_of_one_topic(self) -> None:
        page = [{"name": "orders", "partition": i, "members": [1 + i % 2]} for i in range(2000)]
        page.append({"name": "new", "members": []})
        ask = ["cat", str(self.write("page.json", page))]
        self.run_store(0, self.sharded("9001/9002", groups={"ask": ask}), "--nemesis", "none",
                       "--ops", "20", "--no-audit")
        self.assertEqual(len(self.check("groups")["data"]["groups"]), 2000)

    def test_a_variable_of_the_shell_that_makes_a_move_gets_a_warning(self) -> None:
        actions = {"plain": ["sh", "-c", "key=1; echo ${key}"],
                   "step": {"command": ["sh", "-c", "to=1; echo ${to}"]},
                   "line": {"command": "from=1; echo ${from}"},
                   "escaped": ["sh", "-c", "key=1; echo ${{key}} {key}"]}
        said = self.run_store(0, self.sharded("9001/9002", actions=actions), "--nemesis", "none",
                              "--ops", "20", "--no-audit")
        for action, name in ("plain", "key"), ("step", "to"), ("line", "from"):
            self.assertIn(f'in "actions.{action}.do", ${{{name}}} is a $', said)
        self.assertNotIn("actions.escaped", said)

    def test_each_node_of_two_phase_commit_is_a_group(self):
        self.cleave(0, "test", "two-phase-commit", "--nodes", "3", "--nemesis", "none",
                    "--ops", "200")
        self.assertEqual([group["members"] for group in self.check("groups")["data"]["groups"]],
                         [["n1"], ["n2"], ["n3"]])

    def test_the_operation_gets_its_parties_and_a_strike_follows_the_second_move(self):
        move = ["sh", "-c", "sleep 0.2; echo {from} {to} {to_node} {key}"]
        groups = [{"name": "a", "members": ["n1"]}, {"name": "b", "members": ["n2"]}]
        store = self.sharded("9001/9002", groups=groups, actions={"move": move})
        self.run_store(0, store, "--nemesis", "move,delay,kill", "--sequences", "strike-moves:0",
                       "--rounds", "1", "--nemesis-interval", "2s", "--no-audit")
        first, second = self.values("action")
        for event in first, second:
            told = event["move"]
            self.assertEqual({told["from"], told["to"]}, {"a", "b"})
            node = {"a": "n1", "b": "n2"}[told["to"]]
            self.assertEqual(event["output"], f"{told['from']} {told['to']} {node} {told['key']}")
        self.assertEqual(second["move"]["from"], first["move"]["to"])
        self.assertTrue(self.values("start-kill"))


class Moves(GroupCase):
    def moving(self, *bugs: str) -> object:
        url = "http://{ip}:{port}/"
        counter = {"add": {"method": "POST", "url": url + "add", "body": {"value": "{value}"}},
                   "read": {"method": "POST", "url": url + "read"}}
        move = {"method": "POST", "url": "http://{from_ip}:{from_port}/move?to={to}"}
        return self.bare([str(HERE / "moving_store.py"), "{port}", *bugs], None, None,
                         client={"counter": counter}, actions={"move": move}, leader=False,
                         roles={"member": 2, "router": 1}, serves="router",
                         avoid=["disk", "error-point"],
                         groups=[{"name": "a", "members": ["n1"]},
                                 {"name": "b", "members": ["n2"]}])

    def play(self, code: int, turn: int, faults: str, *bugs: str) -> list[str]:
        """Returns the combinations that had a turn."""
        self.run_store(code, self.moving(*bugs), "--workload", "counter", "--no-audit",
                       "--nemesis", "move,delay," + faults, "--sequences", f"strike-moves:{turn}",
                       "--rounds", "1", "--nemesis-interval", "8s", "--op-timeout", "60s",
                       "--time-limit", "3m", "--concurrency", "20", "--rate", "20")
        return sorted(self.check("sequences")["data"]["move-turns"])

    def moved_back(self) -> None:
        struck, back = (event["move"] for event in self.values("action")[-2:])
        self.assertEqual((back["from"], back["to"]), (struck["to"], struck["from"]))

    def order_of(self, *names: str) -> list[str]:
        return [event["f"] for event in self.events()
                if event["f"] in names and event["type"] == "invoke"]

    def test_a_search_begins_with_strikes_and_counts_them(self) -> None:
        said = self.cleave((0, 2), "explore", self.write("store.json", self.moving()), "--budget",
                           "30s", "--jobs", "1", "--op-timeout", "10s", "--seed", "1",
                           "--output", "search")
        self.assertNotIn("Errors of the environment", said)
        self.assertRegex(said, r"\d+ of 51 strikes at moves")
        first = json.loads((self.folder / "search/runs.jsonl").read_text().splitlines()[0])
        self.assertRegex(" ".join(first["explored"]["words"]), r"--sequences strike-moves:\d+")
        # Only a fast machine makes a second run, so this asks what any later run might get.
        [row] = json.loads((self.folder / "search/night.json").read_text())["tests"]
        for fault in "power-loss", "disk-full", "disk-errors", "error-point":
            self.assertIn("need not survive", row["explore"]["space"][f"fault={fault}"])

    def test_a_move_that_succeeds_goes_back_while_the_strike_lasts(self) -> None:
        self.assertEqual(self.play(0, 3, "partition"), ["lose answers to routers", "move back"])
        self.moved_back()
        self.assertEqual(self.order_of("start-move", "stop-partition")[-1], "stop-partition")

    def test_a_move_that_hangs_goes_back_after_the_strike(self) -> None:
        self.assertEqual(self.play(0, 50, "partition"),
                         ["isolate destination leader early", "move back"])
        self.moved_back()
        self.assertEqual(self.order_of("start-move", "stop-partition")[-1], "start-move")

    def test_a_write_that_a_router_repeats_at_the_destination_is_found(self) -> None:
        self.assertEqual(self.play(1, 27, "partition", "leaves-ids"), ["lose answers to routers"])

    def test_a_snapshot_without_the_shard_of_a_hanging_move_is_found(self) -> None:
        self.assertIn("restart both groups", self.play(1, 54, "partition,kill", "drops-frozen"))
        self.assertEqual(self.values("start-kill")[0]["nodes"], ["n1", "n2"])


class Audits(GroupCase):
    def tour(self, code, *habits):
        start = [str(HERE / "shared_leaders_store.py"), "{port}", tempfile.mkdtemp(dir=self.folder)]
        store = self.bare([*start, "12", *habits],
                          {"method": "PUT", "url": HTTP, "body": "{value}"},
                          {"url": HTTP, "answers": [{"status": 404, "means": "absent"}]},
                          groups=PROBE)
        return self.strike(code, store, "pause", {"nodes": ["n1"]})

    def test_groups_with_the_same_members_share_one_tour(self):
        self.assertIn("n1, n2, n3 led g0 and 11 more groups in turn", self.tour(0))
        self.assertLessEqual(len(self.values("handover")), 9)

    def test_that_tour_reads_each_replica_of_each_group(self):
        self.assertIn("linearizable: invalid", self.tour(1, "loses"))


class Inits(GroupCase):
    def init(self, layout, *more):
        self.cleave(0, "init", "kv", "--ports", layout.replace("/", ","),
                    "--start", f"python3 {STORE} {{port}} {layout}",
                    "--write", "curl -X PUT localhost:9001/kv/{key} -d {value}",
                    "--read", "curl localhost:9001/kv/{key}", *more)
        lines = (self.folder / "kv.json").read_text().splitlines()
        return json.loads("".join(line for line in lines if not line.lstrip().startswith("//")))

    def test_the_disks_show_the_groups(self):
        self.assertEqual([group["members"] for group in self.init(TWO_GROUPS)["groups"]],
                         [["n1", "n2", "n3"], ["n4", "n5", "n6"]])

    def test_a_list_of_members_names_no_leader(self):
        file = self.init("9001,9002,9003", "--status", "curl localhost:9001/status")
        self.assertNotIn("leader", file)


if __name__ == "__main__":
    run_and_report()
