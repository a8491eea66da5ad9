"""usual_commands_test.py CLEAVE [CLASS]: what Cleave's watching, variables and nights mean for a
user's commands."""
import json
import shutil
import socket
import subprocess
import sys
from pathlib import Path

import commands_test
from commands_test import CLEAVE, Case
from scripted_test import run, run_and_report

ONCE = ["--once", "--nemesis", "none", "--time-limit", "1h"]
KILL = {"faults": [{"after": {"ok": 2}, "f": "start-kill", "value": {"nodes": ["n1"]}},
                   {"after": {"ms": 200}, "f": "stop-kill"}]}
# It keeps the last line that begins with "put". The code in the folder says how well.
STORE = """
import os, socketserver, sys
from flaw import FLAW
path = sys.argv[1] + "/value"
restarted = os.path.exists(path)
open(path, "w" if FLAW == "forgets" else "a").close()
class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        for line in self.rfile:
            if line.startswith(b"put") and restarted and FLAW == "refuses":
                self.wfile.write(b"read-only\\n")
                continue
            if line.startswith(b"put"):
                with open(path + ".new", "wb") as file:
                    file.write(line.split()[-1])
                os.rename(path + ".new", path)
            self.wfile.write(b"ok " + (open(path, "rb").read() or b"null") + b"\\n")
socketserver.TCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer(("", 7000), Handler).serve_forever()
"""
ASK = ('until { exec 3<>/dev/tcp/$STORE_HOST/7000 && echo "$1" >&3 && read -u 3 answer; }; '
       'do sleep 0.1; done 2>/dev/null; echo "$answer"\n')
CLIENT = {"register": {
    "write": {"url": "tcp://{ip}:{port}", "send": "put {key} {value}", "expect": "^ok"},
    "read": {"url": "tcp://{ip}:{port}", "send": "get {key}", "value": {"match": "ok ([0-9]+)"},
             "answers": [{"text": "null", "means": "absent"}]}}}


class StoreCase(Case):
    def write(self, **files):
        for name, text in files.items():
            path = self.folder / ".".join(name.rsplit("_", 1))
            path.write_text(text if isinstance(text, str) else json.dumps(text))

    def store(self, flaw="", **keys):
        self.write(store_py=STORE, flaw_py=f"FLAW = {flaw!r}\n", ask_sh=ASK, kill_json=KILL)
        self.write(db_json={
            "name": "db", "nodes": 1, "ports": {"port": 7000}, "ready": "tcp://{ip}:{port}",
            "start": [sys.executable, "-BS", "{dir}/store.py", "{data}"]} | keys)
        return "db.json"

    def needs(self, *programs):
        for program in programs:
            if not shutil.which(program):
                self.skipTest(f"{program} is not installed")


class Watching(StoreCase):
    def setUp(self):
        super().setUp()
        self.needs("cc")
        source = Path(__file__).with_name("unusual_client.c")
        subprocess.run(["cc", "-o", self.folder / "client", source], check=True)

    def test_signals_fail_no_connection(self):
        # A fault of clients leads the connections through Cleave, even if it never begins.
        self.write(relay_json={"faults": [{"at": 3600, "f": "start-answer-lost"}]})
        for host, words, code in [("$STORE_HOST", ONCE, 0), ("127.0.0.1", ONCE, 0),
                                  ("$STORE_HOST", ["--once", "--schedule", "relay.json"], 2)]:
            with self.subTest(host):
                self.cleave(code, "test", self.store(), "--run", f"./client timers {host} 7000",
                            *words)
                self.assertEqual([end["code"] for end in self.ends("run")], [0])

    def test_each_address_of_localhost_leads_to_the_store(self):
        try:
            socket.create_server(("::1", 0), family=socket.AF_INET6).close()
        except OSError:
            self.skipTest("this machine has no IPv6")
        for host in ("::1", "::ffff:127.0.0.1", "127.0.0.2"):
            with self.subTest(host):
                self.cleave(0, "test", self.store(), "--run", f"STORE_HOST={host} bash ask.sh get",
                            *ONCE)

    def test_a_connection_through_io_uring_is_seen(self):
        if run(self.folder / "client", "ring", "127.0.0.1", "1").returncode == 77:
            self.skipTest("this machine forbids io_uring")
        self.cleave(0, "test", self.store(), "--run", "./client ring $STORE_HOST 7000", *ONCE)

    def test_the_probes_of_cleave_are_no_answers_to_a_command(self):
        asks = ["bash", "-c", "STORE_HOST={ip} bash {dir}/ask.sh get >/dev/null; echo n1"]
        said = self.cleave(2, "test", self.store(leader=asks), "--run", "sleep 2", *ONCE)
        self.assertIn("never got an answer", said)

    def test_an_old_kernel_is_named_where_it_hides_connections(self):
        def on_old_kernel(*words):
            done = run(self.folder / "client", "old", CLEAVE, *words, cwd=self.folder)
            return done.returncode, done.stdout + done.stderr

        code, said = on_old_kernel("test", self.store(), "--run", "bash ask.sh get", *ONCE)
        self.assertEqual(code, 0, said)
        self.assertRegex(on_old_kernel("doctor")[1], "MISSING  sockets for commands")
        redis = commands_test.Places.running_redis(self)
        code, said = on_old_kernel(*redis, "--run", "true", "--yes")
        self.assertEqual(code, 255, said)
        self.assertRegex(said, "cannot see the connections of your commands.*Linux 5.14")


class Recovery(StoreCase):
    LOAD = ["--run", "bash ask.sh 'put 1'; sleep 0.1", "--schedule", "kill.json",
            "--time-limit", "3s"]

    def test_a_store_that_only_answers_with_errors_has_not_recovered(self):
        said = self.cleave(1, "test", self.store("refuses", client=CLIENT), *self.LOAD,
                           "--recovery-time", "4s")
        self.assertEqual(self.anomalies(), ["did-not-recover"])
        self.assertIn("read-only", said)

    def test_no_check_sees_the_write_of_cleave(self):
        check = ["--setup", "bash ask.sh 'put 7'", "--check", 'test "$(bash ask.sh get)" = "ok 7"']
        said = self.cleave(0, "test", self.store(client=CLIENT), *self.LOAD[2:], *check,
                           "--run", "bash ask.sh get; sleep 0.1")
        self.assertNotIn("only your commands make any", said)

    def test_without_a_client_the_writes_are_not_checked(self):
        self.assertIn("only your commands make any",
                      self.cleave(0, "test", self.store("refuses"), *self.LOAD))

    def test_the_answer_that_a_command_has_waited_for_comes_after_the_healing(self):
        self.write(pause_json={"faults": [
            {"after": {"ok": 1}, "f": "start-pause", "value": {"nodes": ["n1"]}},
            {"after": {"ms": 300}, "f": "stop-pause"}]})
        healed = """test $(grep -c '"f":"stop-pause"' store/*/latest/history.jsonl) = 2"""
        line = f"bash ask.sh get; until {healed}; do sleep 0.1; done; bash ask.sh get; exit 1"
        said = self.cleave(1, "test", self.store(), "--run", line, "--schedule", "pause.json",
                           "--op-timeout", "1m")
        self.assertNotIn("no answer after the last fault", said)
        figures = next(check["data"] for check in json.loads(self.file("results.json"))["checkers"]
                       if check["checker"] == "availability")
        self.assertIsNotNone(figures["faults"][0]["recovery-ms"])


class Clients(StoreCase):
    def test_postgres_suits_drivers_that_demand_tls_or_ignore_pgoptions(self):
        self.needs("psql")
        level = "psql -XAtc 'SHOW transaction_isolation'"
        line = (f'test "$(PGOPTIONS= PGSSLMODE=${{PGSSLMODE:-require}} {level})" = serializable && '
                f'PGSSLMODE=require {level} "$DATABASE_URL"')
        self.cleave(0, "test", "postgres", "--isolation", "serializable", "--run", line, *ONCE,
                    PGSSLMODE="require", PGCHANNELBINDING="require")

    def test_a_postgres_that_stays_read_only_has_not_recovered(self):
        self.needs("psql")
        self.write(kill_json=KILL)
        setup = "psql -Xc 'CREATE TABLE kv (own text)'"
        tables = "psql -XAtc 'SELECT count(*) FROM pg_stat_user_tables'"
        check = f"n=$({tables}) || exit 75; test $n = 1"
        for code, sql in [(0, "SELECT 1"),
                          (1, "ALTER SYSTEM SET default_transaction_read_only = on")]:
            self.cleave(code, "test", "postgres", "--setup", setup, "--check", check,
                        "--run", f"psql -Xc '{sql}' && sleep 0.1", "--time-limit", "3s",
                        "--schedule", "kill.json", *(["--recovery-time", "8s"] * code))
        self.assertEqual(self.anomalies(), ["did-not-recover"])

    def test_the_client_of_mariadb_needs_no_option(self):
        self.needs("mariadb", "mariadbd")
        level = "mariadb -Ne 'CREATE TABLE t (n int); SELECT @@tx_isolation'"
        line = f'test "$({level})" = SERIALIZABLE'
        self.cleave(0, "test", "mariadb", "--isolation", "serializable", "--run", line, *ONCE)

    def test_etcdctl_works_with_its_flag_and_without(self):
        self.needs("etcd", "etcdctl")
        line = 'etcdctl --endpoints "$STORE_URL" put a 1 && etcdctl get a'
        self.cleave(0, "test", "etcd", "--nodes", "1", "--run", line, *ONCE)


class Nights(StoreCase):
    """A project has a bug. It weakens its test, then mends the bug, and breaks it again."""

    def night(self, code, **files):
        self.write(**files)
        git = ["git", "-C", self.folder, "-c", "user.name=a", "-c", "user.email=a@example.invalid"]
        for words in (["init"], ["add", *map(str, self.folder.glob("*.*"))],
                      ["commit", "--allow-empty", "-m", "Edit " + " ".join(files)]):
            self.assertEqual(run(*git, *words).returncode, 0)
        return self.cleave(code, "suite", "nightly.json", "--history", "nights", "--jobs", "3")

    def play(self, arguments, strict, weak, broken, mended):
        self.needs("git")
        suite = {"seeds": 3, "tests": [{"name": "mine", "args": arguments}]}
        touched = {name: text + "# a comment\n" for name, text in broken.items()}
        self.night(1, nightly_json=suite, **strict, **broken)
        self.assertNotRegex(self.night(0, **weak, **touched), r": fixed|fixed:")
        self.assertRegex(self.night(0, **strict, **mended), r"(: fixed|fixed:)(?s:.*)Edit ")
        self.assertRegex(self.night(1, **broken), r": new|new:")

    def test_a_directory(self):
        self.write(save_sh=". ./library.sh; echo saved\n", check_sh=". ./rule.sh\n")
        self.play(["directory", "--setup", "echo red > {data}/c", "--run", "sh save.sh {data}",
                   "--check", "sh check.sh {data} {lines}", "--nemesis", "crash-point"],
                  {"rule_sh": 'grep -q . "$1/c"\n'}, {"rule_sh": 'test -e "$1/c"\n'},
                  {"library_sh": 'echo blue > "$1/c"\n'},
                  {"library_sh": 'cd "$1"; echo blue > new; sync new; mv new c; sync .\n'})

    def beside_server(self, target):
        self.write(check_sh=". ./rule.sh\n")
        self.play([target, "--setup", "bash ask.sh 'put 7'", "--run", "bash ask.sh get; sleep 0.1",
                   "--check", "sh check.sh", "--schedule", "kill.json", "--time-limit", "3s"],
                  {"rule_sh": 'test "$(bash ask.sh get)" = "ok 7"\n'},
                  {"rule_sh": "bash ask.sh get\n"},
                  {"flaw_py": "FLAW = 'forgets'\n"}, {"flaw_py": "FLAW = ''\n"})

    def test_own_commands(self):
        self.beside_server(self.store())

    def test_a_stack(self):
        self.write(app_json={"name": "app", "serves": "db", "ports": {"port": 7000}, "roles": {
            "db": {"target": self.store()}, "worker": {"start": ["sleep", "999"]}}})
        self.beside_server("app.json")


if __name__ == "__main__":
    run_and_report()
