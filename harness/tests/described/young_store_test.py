"""young_store_test.py CLEAVE [CLASS]: leaders, trees of processes, and a real Raft library."""
import json
import os
import shutil
import subprocess
import sys
import textwrap
from collections import Counter
from typing import Any

from described_test import HERE, Case

from scripted_test import run_and_report

LOAD = ["--concurrency", "3", "--op-timeout", "30s", "--rate", "200", "--seed", "1", "--no-audit"]
N1, N2, N3 = "10.42.0.1", "10.42.0.2", "10.42.0.3"
LEADER = 'read ip term <"$1/leader"; echo "$term"; [ "$ip" = "$0" ]'
# A busy machine can trigger the bugs in the README of hashicorp-raft. With these changes, the
# main thread handles heartbeats, no request commits beyond its entries, and no snapshot is taken.
WITHOUT_KNOWN_BUGS = [
    ("SnapshotThreshold = *snapshotEvery", "SnapshotThreshold = 1 << 60"),
    ("NewRaft(config, data, disk, disk, snapshots, network)",
     "NewRaft(config, data, disk, disk, snapshots, serial{network})"),
    ("func main() {", """type serial struct{ *raft.NetworkTransport }
     func (serial) SetHeartbeatHandler(func(raft.RPC)) {}
     func (serial) AppendEntriesPipeline(raft.ServerID,
             raft.ServerAddress) (raft.AppendPipeline, error) {
         return nil, raft.ErrPipelineReplicationNotSupported
     }
     func (s serial) AppendEntries(id raft.ServerID, to raft.ServerAddress,
             sent *raft.AppendEntriesRequest, response *raft.AppendEntriesResponse) error {
         if last := sent.PrevLogEntry + uint64(len(sent.Entries)); sent.LeaderCommitIndex > last {
             sent.LeaderCommitIndex = last
         }
         return s.NetworkTransport.AppendEntries(id, to, sent, response)
     }
     func main() {""")]


def once(fault: str, value: dict[str, Any], ms: int = 100) -> list[dict[str, Any]]:
    return [{"after": {"ok": 20}, "f": f"start-{fault}", "value": value},
            {"after": {"ms": ms}, "f": f"stop-{fault}"}]


class ToyCase(Case):
    def toy(self, *habits: str, nodes: int = 3, **fields: Any) -> dict[str, Any]:
        self.write("leader", f"{N1} 1\n")
        for key in self.folder.glob("key-*"):
            key.unlink()
        return {"name": "toy", "nodes": nodes, "ports": {"port": 7000},
                "offers": {"register": ["read", "write"]}, "client": "redis://{ip}:{port}",
                "start": [sys.executable, str(HERE / "toy_cluster.py"), "{ip}", "{dir}", *habits],
                **fields}

    def play(self, code: int, store: dict[str, Any], faults: list[dict[str, Any]],
             *arguments: str, seconds: int = 3) -> str:
        schedule = self.write("schedule.json", {"faults": faults})
        return self.run_store(code, store, *LOAD, "--schedule", schedule, *arguments,
                              "--time-limit", f"{seconds}s")


class Leaders(ToyCase):
    def elect(self, *leaders: str) -> dict[str, Any]:
        """The probe "leader" makes each of them the leader in turn, once it has seen the last."""
        self.write("next", "".join(f"{leader}\n" for leader in leaders))
        script = (LEADER + ' || exit; cd "$1"; [ -s next ] || exit 0; '
                  "head -n 1 next >draft; sed -i 1d next; mv draft leader")
        return {"leader": ["sh", "-c", script, "{ip}", "{dir}"], "consensus_terms": True}

    def test_followers_need_not_serve_although_every_node_has_led(self) -> None:
        move = 'echo "$0 1" >draft; mv draft leader'
        store = self.toy(actions={"lead": ["sh", "-c", move, "{ip}"]})
        self.run_store(0, store, *LOAD, "--nemesis", "lead", "--nemesis-interval", "20ms",
                       "--time-limit", "4s", "--recovery-time", "2s")

    def test_a_follower_must_pass_its_probe_again(self) -> None:
        store = self.toy("starts-once", leader_only=True)
        output = self.play(1, store, once("kill", {"nodes": ["n3"]}), "--recovery-time", "1s")
        self.assertIn("did-not-recover: n3", output)

    def test_most_clients_find_the_leader_and_some_stay(self) -> None:
        client = {"url": "redis://{ip}:{port}", "definite": ["NOTLEADER"]}
        self.run_store(0, self.toy("own-error", client=client), "--nemesis", "none", "--ops", "600",
                       "--concurrency", "9", "--rate", "300", "--op-timeout", "30s")
        last = {event["process"] % 9: event["node"] for event in self.events()[:1000]
                if event["type"] == "invoke" and event["process"] != "nemesis"}
        self.assertEqual(Counter(last.values()), {"n1": 7, "n2": 1, "n3": 1})

    def test_terms_are_judged_only_if_they_are_those_of_a_consensus(self) -> None:
        for code, words, leaders, consensus in [
                (0, "one leader in each of 2 observed terms", [f"{N2} 2"], True),
                # The probes of the nodes run at once, so either claim may arrive first.
                (1, "two-leaders: (n1 and n2|n2 and n1) both led in term 1", [f"{N2} 1"], True),
                (1, "went back from 1 to 0", [f"{N1} 0"], True),
                (0, "VALID", [f"{N2} 1"], False)]:
            with self.subTest(words=words):
                store = self.toy(**self.elect(*leaders) | {"consensus_terms": consensus})
                output = self.run_store(code, store, *LOAD, "--nemesis", "none", "--ops", "800")
                self.assertRegex(output, words)

    def test_a_crash_may_take_a_term_only_from_a_node_that_has_not_led_in_it(self) -> None:
        for node, code in ("n2", 0), ("n1", 1):
            # The node's term is 5 in its first life, and 4 in its second. n1 always leads.
            script = (": </dev/tcp/$2/7000 || exit; "
                      f"[ $1 = {node} ] && [ $(grep -c ^up $0) -gt 1 ] && echo 4 || echo 5; "
                      "[ $1 = n1 ]")
            store = self.toy(leader=["bash", "-c", script, "{logs}/server.log", "{node}", "{ip}"],
                             consensus_terms=True)
            kill = once("kill", {"nodes": [node]})
            kill[0]["after"] = {"ok": 150}
            output = self.play(code, store, kill, "--ops", "1000", seconds=120)
            self.assertEqual("went back from 5 to 4" in output, code == 1, output)

    def test_a_deposed_leader_is_back_only_if_it_says_so(self) -> None:
        for stale in (False, True):
            # n2 wins with a higher term, once n1 has been seen to lead.
            script = (f'case $0 in {N1}) [ -e seen ] && ! {str(stale).lower()} && exit 1; '
                      f"touch seen; echo 1;; {N2}) grep -qs '\"f\":\"leader\"' "
                      f"store/latest/history.jsonl && echo 2;; *) exit 1;; esac")
            (self.folder / "seen").unlink(missing_ok=True)
            self.run_store(0, self.toy(leader=["sh", "-c", script, "{ip}"]), *LOAD,
                           "--nemesis", "none", "--ops", "1000")
            marks = [(event["f"], event["value"]["node"]) for event in self.events()
                     if event["f"] in ("leader", "rejoined")]
            self.assertIn(("leader", "n2"), marks)
            self.assertEqual(("rejoined", "n1") in marks, not stale, marks)

    def test_the_name_of_an_admin_operation_makes_no_secret(self) -> None:
        store = self.toy(nodes=1, actions={"rotate-key": ["echo", "rotate", "--token", "hunter22"]})
        self.play(0, store, [{"after": {"ok": 5}, "f": "start-rotate-key"}], seconds=1)
        self.assertRegex(self.stored("test.json"),
                         r'"rotate-key": \[\s*"echo",\s*"rotate",\s*"--token",\s*"\*\*\*"')

    def test_every_data_type_has_a_default_workload(self) -> None:
        schema = json.loads((HERE.parents[2] / "targets/schemas/description.schema.json")
                            .read_text())
        types = schema["definitions"]["store"]["properties"]["offers"]["properties"]
        for name, functions in types.items():
            store = self.toy(nodes=1, client=["false"], start=["false"], ready=["false"],
                             offers={name: functions["items"]["enum"]})
            with self.subTest(name=name):
                self.assertNotIn("unknown workload", self.run_store(255, store, "--nemesis=none"))

    def test_mistakes_in_the_file_are_named(self) -> None:
        for fields, words in [({"consensus_terms": True}, 'needs a command "leader"'),
                              ({"leader_only": "yes"}, "leader_only"),
                              ({"stop_timeout": "soon"}, 'a time from "1s" to "1h"')]:
            self.assertIn(words, self.run_store(254, self.toy() | fields))


class Probes(ToyCase):
    def probed(self, code: int, line: str, **fields: Any) -> str:
        store = self.toy("all-serve", leader=["sh", "-c", line], probe_timeout="30s", **fields)
        return self.play(code, store, once("pause", {"shape": "leader"}), seconds=1)

    def leaders(self) -> set[str]:
        return {event["value"]["node"] for event in self.events() if event["f"] == "leader"}

    def test_a_probe_that_succeeds_everywhere_names_no_leader(self) -> None:
        for line in ("echo n2", "echo {ip}:7000", "date +%s%N"):
            with self.subTest(line=line):
                self.assertIn('"leader" succeeds on n1, n2, n3 at once', self.probed(0, line))
                self.assertEqual(self.leaders(), {None})

    def test_a_term_tells_the_nodes_apart(self) -> None:
        self.assertNotIn("at once", self.probed(0, "[ {node} = n2 ] && echo 7 leads || echo 0"))
        self.assertEqual(self.leaders(), {"n2"})

    def test_a_wrong_probe_convicts_no_store(self) -> None:
        self.assertIn("the probe may be wrong", self.probed(2, "echo 7", consensus_terms=True))
        for text in ("{ip}:7000", "2026-12-30", "30 Dec 2026"):
            with self.subTest(text=text):
                output = self.probed(2, f"[ {{node}} = n2 ] && echo {text}", consensus_terms=True)
                self.assertIn("printed no term", output)


class Gaps(Case):
    CALM = ("--nemesis", "none", "--concurrency", "1", "--rate", "50", "--op-timeout", "30s")

    def store(self, offers: dict[str, list[str]], client: str) -> dict[str, Any]:
        self.write("client.py", "import time\nfrom cleave_client import Fail, serve\n"
                   + textwrap.dedent(client) + "serve(Client)\n")
        return {"name": "s", "nodes": 1, "offers": offers, "start": ["sleep", "999"],
                "ready": ["true"], "client": [sys.executable, "client.py"]}

    def availability(self) -> dict[str, Any]:
        checkers = json.loads(self.stored("results.json"))["checkers"]
        return next(one["data"] for one in checkers if one["checker"] == "availability")

    def test_a_run_without_deletes_says_so_and_a_slow_client_is_no_downtime(self) -> None:
        store = self.store({"register": ["read", "write", "delete"]}, """
            time.sleep(1)
            class Client(dict):
                def read(self, key, _): return self.get(key)
                def write(self, key, value): self[key] = value
            """)
        output = self.run_store(0, store, *self.CALM, "--ops", "40", "-w", "register-delete",
                                "--consistency", "sequential")
        self.assertIn("register-delete sent no delete", output)
        started = next(event["time"] for event in self.events() if event["f"] == "clients-started")
        self.assertGreaterEqual(self.availability()["gap-begins-ms"], started / 1e6)

    def test_the_refusal_of_a_held_lock_is_an_answer(self) -> None:
        store = self.store({"lock": ["acquire", "release"]}, """
            class Client:
                calls = 0
                def acquire(self, key, _):
                    self.calls += 1
                    if 2 < self.calls <= 12: raise Fail("conflict", "it is held")
                def release(self, key, _): pass
            """)
        self.run_store(0, store, *self.CALM, "--ops", "26", "-w", "lock")
        self.assertEqual(sum(event["type"] == "fail" for event in self.events()), 10)
        self.assertEqual(self.availability()["by-node"]["n1"]["not-ok"], 0)


class Processes(ToyCase):
    SHUTDOWN = once("shutdown", {"nodes": ["n1"]})

    def test_a_worker_that_dies_of_a_memory_error_is_a_crash(self) -> None:
        output = self.run_store(1, self.toy("worker-dies", nodes=1), *LOAD, "--nemesis", "none",
                                "--ops", "400")
        self.assertRegex(output, r"crashed: n1 lost a process \(python.*\) to SIGSEGV")

    def test_a_worker_cannot_hide_its_memory_error(self) -> None:
        self.write("worker.c", """
            #include <signal.h>
            static void report(int number) {
            #if !defined(ONCE) && !defined(__STRICT_ANSI__)
              signal(number, SIG_DFL);
            #endif
              raise(number);
            }
            int main(void) {
            #ifdef ONCE
              struct sigaction action = {.sa_handler = report, .sa_flags = SA_RESETHAND};
              sigaction(SIGSEGV, &action, 0);
            #else
              signal(SIGSEGV, report);
            #endif
              *(volatile int*)0 = 1;
            }""")
        for flag, log in [("-O0", "/dev/null"), ("-DONCE", "/dev/null"), ("-std=c99", "/dev/null"),
                          ("-static", "&1")]:
            with self.subTest(flag=flag):
                subprocess.run(["cc", flag, "worker.c", "-o", "worker"], cwd=self.folder,
                               check=True)
                store = self.toy(nodes=1)
                script = f'sh -c "{{dir}}/worker; true" 2>{log}; exec "$@"'
                store["start"] = ["sh", "-c", script, "-", *store["start"]]
                output = self.run_store(1, store, *LOAD, "--nemesis", "none", "--ops", "40")
                self.assertRegex(output, "crashed: n1 lost a process .* to SIGSEGV")

    def test_a_clean_stop_reaches_the_server_behind_a_script(self) -> None:
        store = self.toy(nodes=1)  # server_tree_test.cc has the other kinds of script.
        store["start"] = ["sh", "-c", 'trap "kill \\$!" TERM; "$@" & wait', "-", *store["start"]]
        self.assertNotIn("unclean", self.play(0, store, self.SHUTDOWN))
        self.assertTrue(self.stored("nodes/n1/server.log").startswith("up\nsaved\nup"))

    def test_the_verdict_names_a_server_that_had_to_be_killed(self) -> None:
        output = self.play(0, self.toy("never-stops", nodes=1, stop_timeout="1s"), self.SHUTDOWN)
        self.assertRegex(output, "the server of n1 did not stop within 1.* and was killed")

    def test_a_stop_that_ends_in_a_kill_is_no_clean_restart(self) -> None:
        store = self.toy("never-stops", nodes=1, stop_timeout="1s", audit={"restart": "stop"})
        output = self.run_store(2, store, *LOAD[:-1], "--nemesis", "none", "--ops", "40")
        self.assertIn("n1 did not stop in time, and had to be killed", output)
        self.assertNotIn("clean restart", output)

    def test_the_file_can_raise_the_limit_of_a_stop(self) -> None:
        store = self.toy("stops-slowly", nodes=1, stop_timeout="1m")
        output = self.play(0, store, self.SHUTDOWN, seconds=9)
        self.assertNotIn("unclean", output)
        self.assertTrue(self.stored("nodes/n1/server.log").startswith("up\nsaved\nup"))

    def test_multicast_and_broadcast_arrive_until_a_partition_cuts_them(self) -> None:
        note = {name: ["sh", "-c", f"date +%s.%N >{name}"] for name in ("cut", "healed")}
        start, stop = once("partition", {"groups": [["n1", "n2"], ["n3"]]})
        faults = [start | {"after": {"ok": 100}}, {"after": {"ms": 0}, "f": "start-cut"},
                  {"after": {"ms": 500}, "f": "start-healed"}, stop]
        self.play(0, self.toy("gossips", actions=note, private_files=False), faults)
        cut, healed = (float((self.folder / name).read_text()) for name in note)
        lines = [line.split() for line in (self.folder / "heard").read_text().splitlines()]
        for way in ("multicast", "broadcast"):
            heard = [(to, float(sent)) for how, sender, to, sent in lines
                     if (how, sender) == (way, N1)]
            self.assertEqual({to for to, _ in heard}, {N1, N2, N3})
            self.assertEqual({to for to, sent in heard if cut < sent < healed}, {N1, N2})


class HashicorpCase(Case):
    def hashicorp(self, *changes: tuple[str, str]) -> list[Any]:
        """Builds the store with these changes of its server. Returns the start of a command."""
        if not os.path.isdir("/usr/share/gocode/src/github.com/hashicorp/raft-boltdb"):
            self.skipTest("golang-github-hashicorp-raft-boltdb-dev is not installed")
        copy = shutil.copytree(HERE.parents[2] / "targets/hashicorp-raft", self.folder / "copy")
        source = (copy / "server.go").read_text()
        for old, new in [*WITHOUT_KNOWN_BUGS, *changes]:
            self.assertIn(old, source)
            source = source.replace(old, new)
        (copy / "server.go").write_text(source)
        subprocess.run(["sh", "build.sh"], cwd=copy, check=True,
                       env={**os.environ, "CLEAVE_PROGRAMS": str(self.folder)})
        return ["test", copy / "hashicorp-raft.json", "--bin", "bin", "--nodes", "3"]


class HashicorpRaft(HashicorpCase):
    def test_a_healthy_store_whose_leader_keeps_moving_is_valid(self) -> None:
        test = self.hashicorp()
        output = self.cleave(0, *test, "--workload", "set", "--nemesis", "move-leader",
                             "--nemesis-interval", "300ms", "--rate", "50", "--time-limit", "5s")
        self.assertIn("one leader in each of", output)
        self.assertIn("8 rules held", output)

        self.cleave(0, *test, "--sequences", "lone-leader-removes", "--rounds", "1", "--rate", "50",
                    "--nemesis-interval", "1s", "--no-audit")
        joined = {event["value"]["node"] for event in self.events() if event["f"] == "action"
                  and event["value"]["step"] == "join" and event["value"]["succeeded"]}
        self.assertEqual(len(joined), 2)


if __name__ == "__main__":
    run_and_report()
