"""described_test.py CLEAVE [CLASS]: borrowed clients, settings of workloads, and restarts."""
import json
import re
import shutil
import subprocess
import sys
import tempfile
import textwrap
import unittest
from pathlib import Path

from scripted_test import as_one_file, data_of, run_and_report

CLEAVE = str(Path(sys.argv.pop(1)).resolve())
HERE = Path(__file__).resolve().parent
EXAMPLES = HERE.parents[2] / "targets/compatible"
CALM = ["--nemesis", "none", "--op-timeout", "30s", "--concurrency", "4", "--seed", "1"]
KILL = {"faults": [{"after": {"ok": 20}, "f": "start-kill", "value": {"nodes": ["n1"]}},
                   {"after": {"ms": 200}, "f": "stop-kill"}]}
# What the manuals of these stores list as unsupported. Older releases of CockroachDB cannot index
# jsonb. Neither store has been tried itself.
COCKROACHDB = {r"^(VACUUM|MERGE|DO) ": "42601", "PARTITION BY HASH|SET STORAGE": "42601",
               "USING (hash|spgist|brin)|int4range": "0A000", "ctid": "42703",
               "enable_seqscan": "42704", r"element jsonb, PRIMARY KEY": "0A000"}
TIDB = {"ISOLATION LEVEL (SERIALIZABLE|READ UNCOMMITTED)": 8048,
        "CREATE TRIGGER|RETURNING|SET STATEMENT": 1064}


def example(name):
    return json.loads(re.sub(r"(?m)^//.*", "", (EXAMPLES / name).read_text()))


def toy(name):
    return as_one_file((HERE / "testdata" / name).read_text())


class Case(unittest.TestCase):
    def setUp(self):
        self.folder = Path(tempfile.mkdtemp()).resolve()
        self.folder.chmod(0o755)
        self.addCleanup(shutil.rmtree, self.folder)

    def write(self, name, content):
        text = textwrap.dedent(content) if isinstance(content, str) else json.dumps(content)
        (self.folder / name).write_text(text)
        return name

    def cleave(self, code, *arguments):
        done = subprocess.run([CLEAVE, *map(str, arguments)], cwd=self.folder, timeout=240,
                              stdin=subprocess.DEVNULL, capture_output=True, text=True)
        codes = code if isinstance(code, tuple) else (code,)
        self.assertIn(done.returncode, codes, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def run_store(self, code, store, *arguments):
        """Every run draws the same faults and operations, so that no test depends on their luck."""
        seed = [] if "--seed" in arguments else ["--seed", 1]
        return self.cleave(code, "test", self.write("store.json", store), "--keep-data", *seed,
                           *arguments)

    def stored(self, name):
        return (self.folder / "store/latest" / name).read_text()

    def data(self):
        return data_of(self.folder / "store/latest")

    def events(self):
        return [json.loads(line) for line in self.stored("history.jsonl").splitlines()]


class Descriptions(Case):
    STORE = {"name": "s", "offers": {"register": ["read", "write"], "set": ["add", "read"]},
             "ports": {"raft_port": 1}, "start": ["false"], "ready": ["false"], "client": ["false"]}

    def listed(self, code, **fields):
        return self.cleave(code, "list", "targets", self.write("store.json", self.STORE | fields))

    def test_a_suite_file_and_a_target_file_are_told_apart(self):
        self.assertIn("`cleave suite`", self.run_store(254, {"seeds": 1, "tests": []}))
        self.assertIn("`cleave test`", self.cleave(254, "suite", self.write("s.json", self.STORE)))

    def test_a_placeholder_that_is_one_letter_off_is_refused(self):
        for wrong, meant in [("others.ip", "other.ip"), ("pere.id", "peer.id"),
                             ("peer-ip", "peer.ip"), ("raft-port", "raft_port")]:
            for fields in ({"start": ["x", f"-a={{{wrong}}}"]}, {"files": {"c": [f"{{{wrong}}}"]}}):
                self.assertIn(f"did you mean {{{meant}}}?", self.listed(254, **fields))
        others = ["{other.ip}", "${others.ip}", "{{others.ip}}", "{self.ip}", "{.ip}", '{"ip":1}']
        self.listed(0, start=["x", *others], files={"c": [*others, "# not {others.ip}"]})

    def test_an_unknown_promise_shows_at_once(self):
        output = self.listed(254, promises="linearisable")
        self.assertIn("did you mean 'linearizable'", output)
        self.assertLess(len(output), 400)
        self.assertIn("'banana'", self.listed(254, promises={"set": "banana"}))
        store = self.STORE | {"promises": {"set": "banana"}}
        self.assertIn("'banana'", self.run_store(254, store, "-w", "set"))
        self.assertIn("note: unknown consistency model", self.run_store(255, store, *CALM))

    def test_mistakes_are_named_before_anything_starts(self):
        redis, mysql = "redis://{ip}", "mysql://root@{ip}/test"
        for fields, words in [
                ({"client": "postgres"}, "the form postgresql://USER@{ip}:{port}/DATABASE"),
                ({"client": "mongodb://{ip}"}, "or one of these URLs: postgresql://"),
                ({"client": "redis://localhost:6379"}, "the form redis://{ip}:{port}"),
                ({"client": "mysql://root@{ip}"}, "the form mysql://USER@{ip}:{port}/DATABASE"),
                ({"client": "postgres://a@{ip}/b?hostaddr=x"}, "parameter in the URL"),
                ({"client": "redis://{ip}:{prot}"}, "unknown placeholder in \"client\" 'prot'"),
                ({"client": {"url": mysql, "definite": ["HY000"]}}, "error numbers"),
                ({"client": {"url": mysql, "definite": [2013]}}, "a commit may have happened"),
                ({"client": {"url": redis, "definit": []}}, "did you mean 'definite'?"),
                ({"client": redis, "offers": ["sql"]}, "unknown data type of this client 'sql'"),
                ({"client": mysql, "settings": {"isolation": "x"}}, "client has --isolation"),
                ({"client": ["true"], "offers": {"mvcc": ["get"]}}, "only a built-in client")]:
            with self.subTest(fields=fields):
                store = {"name": "s", "start": ["true"]} | fields
                self.assertIn(words, self.run_store(254, store))

    def test_a_running_store_is_left_to_the_target_that_protects_its_data(self):
        said = self.run_store(254, example("valkey.json"), "--connect", "redis://127.0.0.1:1")
        self.assertIn("use `cleave test redis --connect URL`", said)


class Servers(Case):
    def behind_proxy(self, name, dialect, rules):
        store = example(name)
        store["ports"]["outer"] = 7000
        store["client"] = store["client"].replace("{port}", "{outer}")
        if dialect == "mysql":  # MariaDB 11.8 offers TLS, which the proxy cannot read.
            store["files"]["script"][-1] += " --skip-ssl"
        proxy = shutil.copy(HERE / "refusing_proxy.py", self.folder)
        rules_file = self.folder / self.write("rules.json", rules)
        store["files"]["script"].insert(
            0, f"{sys.executable} {proxy} {dialect} {{ip}} {{outer}} {{port}} {rules_file} &")
        return store

    def redis(self, *options):
        store = example("valkey.json")
        store["settings"]["server"] = "redis-server"
        store["start"] += options
        return store

    def test_postgres_comes_back_from_a_kill_with_all_appends(self):
        said = self.run_store(0, example("postgres.json"), "--workload", "append", "--ops", "150",
                              "--rate", "100", "--schedule", self.write("kill.json", KILL))
        self.assertIn("strict-serializable", said)
        self.assertNotIn("refuses", said)

    def test_redis_without_a_log_loses_its_appends_in_a_kill(self):
        self.run_store(1, self.redis("--appendonly", "no"), "--workload", "append", "--ops", "150",
                       "--rate", "200", "--schedule", self.write("kill.json", KILL))

    def test_redis_without_scripts_is_tested_without_cas(self):
        store = self.redis("--rename-command", "EVAL", "", "--requirepass", "p@ss/word")
        store["client"] = "redis://:p%40ss%2Fword@{ip}:{port}/2"
        said = self.run_store(0, store, *CALM, "--ops", "100")
        self.assertIn("the function cas is left out, because the server refuses it", said)
        self.assertEqual({e["f"] for e in self.events()} & {"cas", "write"}, {"write"})

    def test_the_run_fails_if_nothing_is_left(self):
        store = self.redis("--rename-command", "RPUSH", "")
        self.assertIn("workload append cannot do without txn",
                      self.run_store(255, store, *CALM, "--workload", "append"))

    def test_a_declared_error_of_redis_makes_a_write_fail(self):
        store = self.redis() | {"setup": ["redis-cli", "-h", "{ip}", "set", "counter/null", "x"]}
        store["client"] = {"url": store["client"], "definite": ["ERR value is not an integer"]}
        self.run_store(2, store, *CALM, "--workload", "counter", "--ops", "20")
        self.assertEqual({e["type"] for e in self.events() if e["f"] == "add"}, {"invoke", "fail"})

    def test_etcd_has_its_own_workload(self):
        store = example("etcd.json") | {"nodes": 1}
        store["start"] += ["--heartbeat-interval", "10", "--election-timeout", "100"]
        # After a compaction, older releases of etcd leave out events.
        self.run_store(0, store, *CALM, "--workload", "mvcc-no-compaction", "--ops", "200")

    def test_the_dialect_of_cockroachdb_leaves_out_only_what_it_lacks(self):
        store = self.behind_proxy("postgres.json", "postgres", COCKROACHDB)
        said = self.run_store(0, store, *CALM, "--workload", "sql", "--ops", "60", "--features",
                              "none,insert,merge,index,partitions,padding")
        self.assertIn("VACUUM is left out", said)
        self.assertRegex(said, r"lacks\s+them:\s+merge,\s+partitions,\s+padding\n")
        self.assertIn("uses plainer statements",
                      self.run_store(0, store, *CALM, "--workload", "append", "--ops", "60"))

    def test_automatic_keys_need_neither_a_sequence_nor_an_order(self):
        store = self.behind_proxy("postgres.json", "postgres", {"lastval": "55000"})
        self.run_store(0, store, *CALM, "--workload", "unique-ids", "--ops", "20")
        self.run_store(0, store, *CALM, "--workload", "monotonic", "--ops", "60")
        self.assertNotIn("unordered_keys", self.stored("test.json"))

    def test_a_cached_sequence_raises_no_false_alarm(self):
        store = example("postgres.json")
        store["setup"] = ["psql", "-h", "{ip}", "-U", "postgres", "-c",
                          "CREATE TABLE stamps (stamp bigint GENERATED BY DEFAULT AS IDENTITY "
                          "(CACHE 100) PRIMARY KEY, k text NOT NULL, val bigint NOT NULL)"]
        store["up"] = ["pg_isready", "-h", "{ip}"]
        test = [*CALM, "--workload", "monotonic", "--ops", "200"]
        self.assertIn("may hand out automatic keys in blocks", self.run_store(2, store, *test))
        self.assertIn("value-reorders", self.run_store(1, store | {"offers": ["monotonic"]}, *test))

    def test_a_server_that_refuses_serializable_is_not_checked_as_serializable(self):
        store = self.behind_proxy("mariadb.json", "mysql", TIDB)
        said = self.run_store(0, store, *CALM, "--workload", "append", "--ops", "100")
        self.assertIn("refuses the isolation level serializable", said)
        self.assertIn("checked as read-committed, not as strict-serializable", said)
        self.assertNotIn("serializable", self.cleave(0, "check", "store/latest"))

    def test_a_promise_that_the_user_has_named_stays(self):
        store = self.behind_proxy("mariadb.json", "mysql", TIDB) | {"promises": "serializable"}
        said = self.run_store(1, store, "--nemesis", "none", "--workload", "append", "--rate", "0",
                              "--key-count", "3", "--ops", "1500")
        self.assertIn("still checked as serializable", said)

    def test_a_declared_error_makes_a_write_fail(self):
        store = self.behind_proxy("mariadb.json", "mysql",
                                  {"'set/null', '.*3'": 9007, "'set/null', '.*7'": 9008})
        store["client"] = {"url": store["client"], "definite": [9007]}
        self.run_store(0, store, *CALM, "--workload", "set", "--ops", "60")
        outcomes = {(e["type"], e["error"][0]) for e in self.events() if "error" in e}
        self.assertEqual(outcomes, {("fail", "error-9007"), ("info", "error-9008")})


class Settings(Case):
    RAFT = ["raft", "--nodes", "1", "--nemesis", "none", "--op-timeout", "30s", "--ops", "10"]
    PYTHON = """
        from cleave_workload import Settings, Workload, anomaly, op
        class Client:
            def __init__(self, store): self.batch = store.settings["batch"]
            def get(self, key, value): return self.batch + value
        class W(Workload):
            threads = 1
            settings = Settings(relay=["poll", "cursor"], batch=1, fenced=True)
            def ops(self, t): yield op("get", self.settings["batch"])
            def check(self, h):
                if self.settings["relay"] == "cursor":
                    yield anomaly("seen", f"{h[0].result} {self.settings['fenced'] is False}")
        """
    JAVASCRIPT = """
        const {Settings, anomaly, op} = require('cleave_workload');
        class Client {
          constructor(store) { this.batch = store.settings.batch; }
          get(key, value) { return this.batch + value; }
        }
        module.exports = {
          Client, threads: 1,
          settings: new Settings({relay: ['poll', 'cursor'], batch: 1, fenced: true}),
          *ops(t) { yield op('get', this.settings.batch); },
          *check(h) {
            if (this.settings.relay !== 'cursor') return;
            yield anomaly('seen', `${h[0].result} ${this.settings.fenced === false && 'True'}`);
          }};
        """
    GIVEN = ["--set", "relay=cursor", "--set", "batch=21", "--set", "fenced=false"]

    def setUp(self):
        super().setUp()
        self.write("w.py", self.PYTHON)
        self.write("w.js", self.JAVASCRIPT)

    def test_every_part_of_a_workload_gets_them_with_their_types(self):
        for name in "w.py", "w.js":
            with self.subTest(name=name):
                test = ["test", *self.RAFT, "--concurrency", "1", "--workload", name]
                self.assertIn("42 True", self.cleave(1, *test, *self.GIVEN))
                self.assertEqual(json.loads(self.stored("workload.json"))["settings"],
                                 {"relay": "cursor", "batch": "21", "fenced": "false"})
                for setting, code, words in [("relay=kursor", 254, "did you mean 'cursor'?"),
                                             ("realy=poll", 254, "did you mean 'relay'?"),
                                             ("batch=many", 255, "number, not 'many'")]:
                    self.assertIn(words, self.cleave(code, *test, "--set", setting))

    def test_a_plain_dictionary_of_that_name_stays_the_workloads_own(self):
        self.write("own.py", """
            from cleave_workload import *
            class W(Workload):
                settings = {"keys": ["a", "b"], "pool": None}
                def ops(self, t): yield op("read")
                def check(self, h): yield anomaly("seen", "keys " + "+".join(self.settings["keys"]))
            """)
        self.write("own.js", """
            const {anomaly, op} = require('cleave_workload');
            module.exports = {
              settings: {keys: ['a', 'b'], pool: null},
              *ops(t) { yield op('read'); },
              *check(h) { yield anomaly('seen', 'keys ' + this.settings.keys.join('+')); }};
            """)
        for name in "own.py", "own.js":
            with self.subTest(name=name):
                self.assertIn("keys a+b", self.cleave(1, "test", *self.RAFT, "--workload", name))

    def test_a_replay_and_a_later_check_repeat_them(self):
        self.cleave(1, "test", *self.RAFT, "--concurrency", "1", "--workload", "w.js", *self.GIVEN)
        run = (self.folder / "store/latest").resolve()
        self.assertIn("42 True", self.cleave(1, "check", "--execute-workload", run))
        self.assertIn("failed 1 of 1", self.cleave(1, "replay", run, "--runs", "1", "--yes"))
        self.assertIn("failed 0 of 1", self.cleave(0, "replay", run, "--runs", "1", "--yes", "--",
                                                   "--set", "relay=poll"))

    def test_a_search_varies_those_that_are_not_given(self):
        self.cleave(1, "explore", *self.RAFT, "--concurrency", "1", "--workload", "w.js", "--set",
                    "fenced=false", "--first", "--jobs", "1", "--budget", "3m")
        tried = [json.loads(file.read_text())["settings"]
                 for file in self.folder.rglob("workload.json")]
        self.assertIn("cursor", [one["relay"] for one in tried])
        self.assertEqual({one["fenced"] for one in tried}, {"false"})

    def test_a_misspelt_attribute_and_windows_line_ends_are_named(self):
        self.write("h.jsonl", "".join(f'{{"process":0,"type":"{kind}","f":"get","value":null}}\n'
                                      for kind in ("invoke", "ok")))
        for name, text in [("a.py", "read = ['peek']\ndef check(h): pass\n"),
                           ("a.js", "module.exports = {read: ['peek'], check() {}};\n")]:
            self.assertIn("`read` means nothing to Cleave: did you mean `reads`?",
                          self.cleave(0, "check", "--model", self.write(name, text), "h.jsonl"))
        (self.folder / "a.sh").write_bytes(b"while read line; do\r\n  :\r\ndone\r\n")
        self.assertIn("(CRLF)", self.cleave(255, "check", "--model", "a.sh", "h.jsonl"))


class Restarts(Case):
    STORE = {"name": "s", "nodes": 2, "offers": {"counter": ["add", "read"]}, "ready": ["true"],
             "client": ["sh", "-c", r"""while read -r line; do id=${line#*:} value=${line#*ue\":}
                 [ ! -e "$0" ] || read -r sum <"$0"
                 case $line in *add*) echo $((sum += ${value%%,*})) >"$0";; esac
                 echo "{\"id\":${id%%,*},\"type\":\"ok\",\"value\":$((sum))}"; done""",
                        "{dir}/sum"]}
    ONE = ["--concurrency", "1", "--op-timeout", "60s", "--rate", "100", "--ops", "80"]

    def test_a_new_life_has_a_new_process_id_and_the_wait_for_it_is_explained(self):
        # The second life of n1 is not ready until Cleave has said so.
        probe = ("[ $(wc -l <{data}/pids) = 1 ] || grep -q 'still waiting' {logs}/../../harness.log"
                 " || { printf 'Traceback:\\nframe\\nno quorum\\n'; exit 1; }")
        store = self.STORE | {"start": ["sh", "-c", "echo $$ >>pids; echo up; exec sleep 1000"],
                              "ready": ["sh", "-c", probe], "probe_timeout": "5s"}
        said = self.run_store(0, store, *self.ONE, "--schedule", self.write("kill.json", KILL))
        self.assertRegex(said, r'still waiting for n1 to recover after \d+ s\. n1: "ready" exited '
                               r"with 1: Traceback: … no quorum\n")
        self.assertIn("server.log:\n    up\n", said)
        self.assertEqual(len(set((self.data() / "nodes/n1/data/pids").read_text().split())), 2)

    def test_a_start_that_goes_on_logging_gets_one_line(self):
        store = self.STORE | {
            "start": ["sh", "-c", "while sleep 0.1; do echo loading; done"], "probe_timeout": "5s",
            "ready": ["grep", "-q", "still waiting", "{logs}/../../harness.log"]}
        said = self.run_store(0, store, *self.ONE, "--nemesis", "none")
        self.assertIn("still waiting for n1, n2 to start", said)
        self.assertNotIn("loading", said)

    def test_the_log_of_a_server_that_cannot_start_is_quoted_without_colours(self):
        store = self.STORE | {"ready": ["false"],
                              "start": ["sh", "-c", r"printf '\033[0;31mno disk\033[0m\n'; exit 1"]}
        self.assertIn("\n  no disk\n", self.run_store(255, store))

    def test_a_server_that_ends_after_its_action_has_returned_is_started_again(self):
        store = self.STORE | {
            "start": ["sh", "-c", "until rm leave; do sleep 0.05; done 2>&-; sleep 0.3; exit 7"],
            "exits": [{"code": 7}],
            "actions": {"leave": {"do": ["touch", "{data}/leave"], "then": "start"}}}
        faults = [{"at": 0, "f": "start-leave"}, {"after": {"ms": 1}, "f": "stop-leave"}]
        said = self.run_store(0, store, *self.ONE, "--schedule",
                              self.write("leave.json", {"faults": faults}))
        self.assertNotIn("was down after the last fault", said)


if __name__ == "__main__":
    run_and_report()
