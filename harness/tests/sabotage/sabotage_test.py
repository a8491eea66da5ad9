"""sabotage_test.py CLEAVE: no broken tool of Cleave's own lets a broken store pass in silence.

Each row is a program that a target or a workload supplies, with a defect of the store that only
this program can show. Each column is a way in which a command fails.
"""
import json
import subprocess
import sys
import tempfile
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from scripted_test import run_and_report

CLEAVE = sys.argv.pop(1)
HERE = Path(__file__).resolve().parent
SCHEMA = json.loads((HERE / "../../../targets/schemas/description.schema.json").read_text())

# Shell lines in which "$@" is the real command.
WAYS = {"error code": "exit 3",
        "signal": "kill -SEGV $$",
        "hang": "exec sleep 999",
        "no output": 'exec "$@" >/dev/null',
        "cut-off output": '"$@" | head -c 9',
        "nonsense": "echo '<html>it works</html>'",
        "no effect": "true",
        "plausible": "echo 10.42.0.1:7000"}
# These succeed on every node with output that has the right form, and is wrong.
ANSWER_EACH = """sed -u 's/.*"id": *\\([0-9]*\\).*/{"id":\\1,"type":"ok","value":[]}/'"""
PLAUSIBLE = {"client": ANSWER_EACH,
             "audit.backups": """echo '{"name": "set", "value": [0]}'"""}


def role(name):
    return [sys.executable, "-S", str(HERE / "../audit/store.py"), name, "{mode}", "{data}"]


def shell(line):
    return ["sh", "-c", line]


CALM = ["--nemesis", "none", "--ops", "30"]
BUSY = ["--rate", "40", "--time-limit", "1s", "--nemesis-interval", "300ms"]
FORGET = shell("sed -i 1,5d {data}/set")
DUMP = {"dump": role("dump"), "local": "*.seen", "patience": "300ms", "timeout": "3s"}
# The clients read from n1, so only a change that harms this node shows.
MEMBERS = {"leader": ["test", "{node}", "=", "n1"], "join": ["true"], "leave": ["true"],
           "membership_timeout": "300ms"}
HARM_N1 = shell("sed -i 1,5d {data}/../../n1/data/set")
CHANGES = ["--nemesis", "membership:follower", *BUSY]
# For each key: the mode of the store, its nodes, the further keys of its file, and the options.
ROWS = {
    "client": ("memory", 1, {}, [*CALM, "--audit"]),
    "ready": ("never-ready", 1, {"audit": {"restart": "kill"}}, CALM),
    "leader": ("memory", 1, {"leader": ["true"]}, ["--nemesis", "kill:leader", *BUSY]),
    "groups.ask": ("memory", 1, {"groups": {"ask": [
        "echo", '[{"name": "g", "members": ["n1"], "leader": "n1"}]']}},
                   ["--nemesis", "kill:leader", *BUSY]),
    "actions.do": ("plain", 1, {"actions": {"tidy": {"do": FORGET, "timeout": "300ms"}}},
                   ["--nemesis", "tidy", *BUSY]),
    "join": ("plain", 3, MEMBERS | {"join": HARM_N1}, CHANGES),
    "leave": ("plain", 3, MEMBERS | {"leave": HARM_N1}, CHANGES),
    "audit.dump": ("diverged", 3, {"audit": DUMP}, CALM),
    "audit.integrity": ("plain", 1, {"audit": {"integrity": shell("exit 65"), "timeout": "1s"}},
                        CALM),
    "audit.backups": ("plain", 1, {"audit": DUMP | {"backups": {"old": shell(
        "echo '{\"name\": \"set\", \"value\": 0}'")}}}, CALM),
    "facts.ask": ("plain", 2, {"facts": [{"ask": ["echo", '{"index": 1, "who": "{node}"}'],
                                          "at": {"index": ["who"]}}]}, CALM),
    "api": ("memory", 1, {"api": "requests.py", "audit": DUMP | {"restart": "kill"}},
            ["--workload", "api", *CALM]),
    "workload.next": ("plain", 1, {}, ["--workload", "./own.sh", *CALM]),
    "workload.check": ("plain", 1, {}, ["--workload", "./own.sh", *CALM]),
}
# A sabotage takes the place of these programs, at their first request of that kind.
REQUESTS = """
import os
from cleave_api import Api, Connection, Template
class Client(Connection):
    def __init__(self, store): pass
    def send(self, text):
        real = ["sh", "-c", "echo %s >>$(cat %s)/set" % (text.split()[1], os.path.abspath("data"))]
        if {line!r}: os.execvp("sh", ["sh", "-c", {line!r}, "-", *real])
        os.spawnvp(os.P_WAIT, "sh", real)
class Requests(Api):
    templates = {{"add": Template("add {{small}} {{scope}}", always=True)}}
"""
WORKLOAD = """
while read -r request; do
  id=${{request#*:}}
  case $request in
    *'"describe"'*) answer='"version":1,"ops":true,"check":"function","data_type":"set"' ;;
    *'"next"'*) answer='"f":"add","value":'${{id%%,*}} ;;
    *) answer='"anomalies":[{{"name":"wrong","text":"Only this check sees it.","ops":[]}}]' ;;
  esac
  set -- echo "{{\\"id\\":${{id%%,*}},$answer}}"
  case $request in *'"do":"{kind}"'*) {line}; exit ;; *) "$@" ;; esac
done
"""
OF_WORKLOADS = {"api", "workload.next", "workload.check"}
# These say only by their exit code what they have found or done, so a 0 has to be believed.
BELIEVED = {"ready", "actions.do", "join", "leave", "audit.integrity"}
EXITS_WITH_0 = {"cut-off output", "nonsense", "no effect", "plausible"}
# Cleave does not know how a store encodes its data, so it has to believe well-formed dumps.
BELIEVED_CELLS = {("audit.dump", "plausible")}
WITHOUT_A_ROW = {
    # If one of these fails, the store does not start, and the run has no verdict.
    "settings", "check", "install", "start", "setup", "up", "after_start", "connect.data",
    # No verdict depends on these.
    "version", "console", "cleanup",
    # described/transports_test.py spoils the responses to requests, also those of commands.
    "client.register", "client.set", "client.counter", "client.ids",
    # These take the same way as those.
    "client.queue", "client.append.txn", "client.wr.txn",
    # Without its effect the replicas differ: see described/leaderless_test.py.
    "repair",
    # These are parts of faults, which have to prove their effect and their healing.
    "actions", "actions.undo", "stop", "replace"}


def commands_in(node, path="", seen=()):
    """The paths of the keys that take a command."""
    if isinstance(node, list):
        return set().union(*(commands_in(one, path, seen) for one in node))
    if not isinstance(node, dict):
        return set()
    name = node.get("$ref", "").split("/")[-1]
    if name in ("command", "start"):
        return {path[1:].removesuffix(".command")}
    found = set()
    if name and name not in seen:
        found |= commands_in(SCHEMA["definitions"][name], path, (*seen, name))
    for key, value in node.get("properties", {}).items():
        found |= commands_in(value, f"{path}.{key}", seen)
    others = [value for key, value in node.items() if key != "properties"]
    return found | commands_in(others, path, seen)


def sabotage(store, key, line):
    place, name = store, key
    if key == "actions.do":
        place, name = store["actions"]["tidy"], "do"
    elif key == "audit.backups":
        place, name = store["audit"]["backups"], "old"
    elif key == "facts.ask":
        place, name = store["facts"][0], "ask"
    elif "." in key:
        outer, name = key.split(".")
        place = store[outer]
    place[name] = [*shell(line), "-", *place[name]]


def result_of(key, way):
    mode, nodes, more, options = ROWS[key]
    store = json.loads(json.dumps({
        "name": "s", "offers": {"set": ["add", "read"]}, "settings": {"mode": mode},
        "start": role("serve"), "client": role("client"), "start_timeout": "10s",
        "ready": shell("flock -n {data}/up true; test $? = 1")} | more))
    line = PLAUSIBLE[key] if way == "plausible" and key in PLAUSIBLE else WAYS.get(way, "")
    if way:
        if key not in OF_WORKLOADS:
            sabotage(store, key, line)
        if key in ("client", "ready"):
            store["start_timeout"] = "2s"
    if key == "api":  # Its client must find the server's files.
        store["start"] = [*shell('echo {data} >{dir}/data; exec "$@"'), "-", *store["start"]]
    patient = "200ms" if way and key in ("client", "api") else "30s"
    with tempfile.TemporaryDirectory() as folder:
        (Path(folder) / "s.json").write_text(json.dumps(store))
        (Path(folder) / "requests.py").write_text(REQUESTS.format(line=line))
        kind = key.removeprefix("workload.") if way else "none"
        (Path(folder) / "own.sh").write_text(WORKLOAD.format(kind=kind, line=line or "true"))
        done = subprocess.run(
            [CLEAVE, "test", "s.json", "--json", "--nodes", str(nodes), "--concurrency", "1",
             "--op-timeout", patient, "--recovery-time", "1s", *options],
            cwd=folder, stdin=subprocess.DEVNULL, capture_output=True, timeout=150)
    return json.loads(done.stdout)


class Sabotage(unittest.TestCase):
    def test_every_command_of_a_target_file_has_a_row_or_a_reason(self):
        self.assertEqual(commands_in(SCHEMA["definitions"]["store"]),
                         set(ROWS) - OF_WORKLOADS | WITHOUT_A_ROW)

    def test_the_defect_is_found_and_no_sabotage_makes_the_run_valid(self):
        cells = [(key, way) for key in ROWS for way in ("", *WAYS)
                 if (key not in BELIEVED or way not in EXITS_WITH_0)
                 and (key, way) not in BELIEVED_CELLS]
        cells.sort(key=lambda cell: cell != ("workload.check", "hang"))  # It takes a minute.
        with ThreadPoolExecutor(4) as pool:
            results = list(pool.map(lambda cell: result_of(*cell), cells))
        for (key, way), result in zip(cells, results):
            with self.subTest(key=key, way=way):
                self.assertNotIn(result["status"], ("bad-usage", "unsupported"), result)
                if not way:
                    self.assertEqual(result["status"], "invalid", result)
                self.assertNotEqual(result["status"], "valid", result)


run_and_report()
