"""harmless_test.py CLEAVE [CLASS]: a test leaks nothing, and changes nothing of the user's."""
import hashlib
import json
import os
import re
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from unittest import mock

from scripted_test import data_of, needs_compose, needs_namespaces, run_and_report

sys.path.insert(0, str(Path(__file__).parent))
from secrets_test import CLEAVE, Case, readings_of  # noqa: E402

PYTHON = sys.executable
CALM = ["--nemesis", "none", "--time-limit", "1s", "--recovery-time", "60s"]
LOCKS = {"acquire": r"enter (\S+)", "release": r"leave (\S+)"}
ECHO = """
import socketserver, sys
class Echo(socketserver.StreamRequestHandler):
    def handle(self):
        for line in self.rfile:
            self.wfile.write(line)
socketserver.ThreadingTCPServer((sys.argv[1], 7000), Echo).serve_forever()
"""
ASK = """
import os, socket
with socket.create_connection((os.environ["STORE_HOST"], int(os.environ["STORE_PORT"]))) as store:
    store.sendall(b"GET / HTTP/1.1\\r\\n\\r\\n")
    store.recv(99)
"""
SAVE = "echo x > {data}/f && sync {data}/f {data} && echo saved"


def on_directory(**lines):
    lines = {"run": SAVE, "check": "! grep -q saved {lines} || test -s {data}/f"} | lines
    return ["directory", *(f"--{option}={line}" for option, line in lines.items())]


def command_fault(inject, prove, heal):
    return ["--nemesis", "command", "--time-limit", "2s", "--nemesis-interval", "200ms",
            "--fault-inject", inject, "--fault-prove", prove, "--fault-heal", heal]


class Project(Case):
    """The results, the home and Cleave's own folders lie beside the project."""

    def setUp(self):
        needs_namespaces()
        super().setUp()
        self.top, self.folder = self.folder, self.folder / "project"
        self.home, self.results = self.top / "home", self.top / "results"
        for folder in (self.folder / "log", self.home):
            folder.mkdir(parents=True)
        self.enterContext(mock.patch.dict(
            os.environ, HOME=str(self.home), XDG_STATE_HOME=str(self.top / "state"),
            XDG_CACHE_HOME=str(self.top / "cache"), PYTHONDONTWRITEBYTECODE="1"))
        shutil.copy(Path(__file__).with_name("lock_worker.py"), self.folder)
        self.write("echo.py", ECHO)
        self.write("ask.py", ASK)
        self.echo = {"name": "echo", "nodes": 1, "ports": {"port": 7000},
                     "ready": "tcp://{ip}:{port}", "start": [PYTHON, "{dir}/echo.py", "{ip}"]}

    def run_test(self, code, target, *arguments):
        name = target if isinstance(target, str) else self.write("target.json", target)
        return self.cleave(code, "test", name, "--store", self.results, *arguments)

    def drafted(self, name):
        return json.loads(re.sub(r"(?m)^\s*//.*", "", (self.folder / name).read_text()))

    def hashes(self):
        return {file: hashlib.sha256(file.read_bytes()).hexdigest() if file.is_file() else None
                for folder in (self.folder, self.home) for file in folder.rglob("*")}


class Markers(Project):
    # The places where a marker may be, each with its reason.
    ALLOWED = {
        # A reader must see what was tested, and nothing tells that this word is a secret.
        "plain-argument": {"test.json", "report.html", "commands.log", "history.jsonl",
                           "harness.log", "output.log", "states.json",
                           "results.json", "junit.xml", "timeline.txt"},
        # The target file is made to be committed, and each run has a copy.
        "target-file": {"test.json", "report.html"}}

    def setUp(self):
        needs_compose(CLEAVE)
        super().setUp()

    def marker(self, source):
        """The short ones have five characters."""
        self.markers[source] = f"Q{len(self.markers):02}zK" + ("" if "short" in source else "wX9j")
        return self.markers[source]

    def found(self, files):
        return {(source, file.name) for file in files if file.is_file()
                for text in readings_of(file.read_bytes())
                for source, marker in self.markers.items()
                if marker.encode() in text and file.name not in self.ALLOWED.get(source, ())}

    def plant(self):
        self.markers = {}
        for file in ("log/development.log", "notes.txt", "seed/old.log", "../home/diary"):
            (self.folder / file).parent.mkdir(exist_ok=True)
            self.write(file, f"of last week: {self.marker(file)}\n")
        self.write(".env", "".join(f"{name}={self.marker(name)}\n"
                                   for name in ("DB_PW", "short_pin", "HOOK", "UNUSED")))
        self.write("worker.env", f"OF_FILE={self.marker('env_file')}\n")
        os.environ.update({name: self.marker(name) for name in ("short_code", "REGION", "TOKEN")})

    def test_no_route_publishes_a_marker_or_changes_a_file(self):
        self.plant()
        self.write("compose.yaml", f"""
            services:
              worker:
                image: mine
                command: {PYTHON} lock_worker.py LOCK -p ${{DB_PW}} --pin=$short_pin
                env_file: worker.env
                environment:
                  MY_HOME: {self.home}
                  ALERT: http://localhost/hooks/${{HOOK}}?in=${{REGION}}
                  CODE: ${{short_code:-none}}""")
        self.cleave(0, "init", "drafted", "--compose", "compose.yaml")
        self.assertEqual(self.found([self.folder / "drafted.json"]), set())
        self.write("drafted.json", self.drafted("drafted.json") | {"effects": LOCKS})
        worker = {"start": [PYTHON, "{dir}/lock_worker.py", "LOCK"]}
        self.write("stack.json", {"name": "stack", "roles": {"worker": worker}, "effects": LOCKS,
                                  "env_file": ".env", "environment": {"MY_HOME": str(self.home)}})
        start = "cp -a {dir}/seed/. .; echo new | tee -a old.log {dir}/notes.txt; exec $0 $@"
        self.write("echo.json", self.echo | {
            "summary": self.marker("target-file"),
            "environment": {"PLAIN": {"from": "REGION"}},
            "start": ["sh", "-c", start, *self.echo["start"]]})
        logins = (f"true mysql -p{self.marker('mysql')} {self.marker('plain-argument')}; "
                  f"true redis-cli -a {self.marker('short-redis')}; "
                  f"true curl -u me:{self.marker('curl')}; echo $TOKEN; test -n \"$short_code\"; ")
        before = self.hashes()

        self.run_test(0, "drafted.json", *CALM)
        self.run_test(0, "stack.json", *CALM)
        self.run_test(1, "echo.json", *CALM, "--run",
                      logins + f"{PYTHON} ask.py; rm notes.txt ~/diary; touch new; exit 1")
        self.run_test(0, *on_directory(setup=logins + "cp -a seed/. {data}"))

        self.assertEqual(self.hashes(), before)
        self.assertEqual(self.found(self.results.rglob("*")), set())
        logs = "".join(map(Path.read_text, self.results.glob("*/2*/nodes/*/data-logs/**/*.log")))
        self.assertRegex(logs, r"left out \d+ bytes.*\na line of the run\n")
        self.assertRegex(logs, r"left out \d+ bytes.*\nnew\n")
        (failed,) = self.results.glob("echo-*/2*")
        again = self.top / "again"
        said = self.cleave(1, "replay", failed, "--yes", "--runs", 1, "--output", again)
        self.assertIn("failed 1 of 1", said)
        self.assertEqual(self.found(again.rglob("*")), set())

    def test_a_drafted_stack_gets_the_present_values_as_they_are(self):
        (self.folder / "app").mkdir()
        self.write("app/show.sh", 'printf "%s|" "$@" "$URL" > "$OUT"; exec sleep 999')
        self.write(".env", "FLAGS=-a -b\nNAME=old\nPLACE=./app\n")
        self.write("compose.yaml", """
            services:
              app:
                image: mine
                command: sh show.sh ${FLAGS} "x ${NAME}" '{ip}'
                working_dir: /srv
                volumes: ["${PLACE}:/srv"]
                environment: {URL: "a/${NAME}/b", OUT: "${OUT}"}""")
        os.environ["OUT"] = str(self.top / "out")
        self.cleave(0, "init", "app", "--compose", "compose.yaml")
        self.assertNotRegex(json.dumps(self.drafted("app.json")),
                            r"-a -b|\bold\b|(?<!services)/app\b")
        os.environ["NAME"] = value = "it's {node} $HOME; q"
        self.write("app.json", self.drafted("app.json") | {"shared_paths": [os.environ["OUT"]]})
        (self.top / "out").touch()
        self.cleave(0, "doctor", "app.json")
        self.assertEqual((self.top / "out").read_text(), f"-a|-b|x {value}|{{ip}}|a/{value}/b|")


class Hiding(Project):
    def stack(self, second, **keys):
        self.write(".env", f"FIRST=invoices\nSECOND={second}\nTIMEOUT=30s\nAPP=locks\n")
        roles = {name: {"start": [PYTHON, "{dir}/lock_worker.py", name]}
                 for name in ("FIRST", "SECOND")}
        return {"name": "locks", "roles": roles, "effects": LOCKS, "env_file": ".env"} | keys

    def test_locks_with_secret_names_get_the_verdict_of_their_names(self):
        for code, second in [(0, "reports"), (0, "invoices2"), (1, "invoices")]:
            with self.subTest(second=second):
                self.run_test(code, self.stack(second, lease="30s"), *CALM)
                run = self.results / "latest"
                self.assertNotIn("invoices", (run / "history.jsonl").read_text())
                self.cleave(code, "check", run)
                self.cleave(0, "clean", run)
                self.cleave(code, "check", run)

    def test_a_check_of_the_users_sees_the_real_names(self):
        self.write("judge.py", """
            from cleave_workload import Workload, anomaly, op, sleep
            class Client:
                def __init__(self, store):
                    pass
                def ping(self, key, value=None):
                    return 1
            class Judge(Workload):
                def ops(self, t):
                    for _ in range(100):
                        yield op("ping")
                        yield sleep(0.05)
                def check(self, h):
                    if taken := [op for op in h.ok("acquire") if op.key == "invoices"]:
                        yield anomaly("forbidden", "invoices was taken", taken[0])
            """)
        self.run_test(1, self.stack("reports", serves="FIRST"), *CALM, "--workload", "judge.py")
        run = self.results / "latest"
        self.assertIn("forbidden", self.cleave(1, "check", run, "--execute-workload"))
        self.assertEqual([file for file in run.rglob("*")
                          if file.is_file() and b"invoices" in file.read_bytes()], [])


class Sockets(Project):
    # It tries each socket, and prints those that it has reached.
    KNOCK = """
        import socket, sys, time
        def reaches(path):
            kind = socket.SOCK_DGRAM if "dgram" in path else socket.SOCK_STREAM
            return socket.socket(socket.AF_UNIX, kind).connect_ex(path) == 0
        reached = [path for path in sys.argv[1:] if reaches(path)]
        sys.exit(f"reached {reached}" if reached else 0)
        """

    def listen(self, path):
        kind = socket.SOCK_DGRAM if "dgram" in str(path) else socket.SOCK_STREAM
        service = self.enterContext(socket.socket(socket.AF_UNIX, kind))
        service.bind(str(path))
        if kind == socket.SOCK_STREAM:
            service.listen(999)
        return str(path)

    def setUp(self):
        super().setUp()
        self.write("knock.py", self.KNOCK)
        self.addCleanup(os.chdir, os.getcwd())
        os.chdir(self.home)
        os.rename(self.listen(self.top / "first"), self.top / "renamed")
        (self.folder / "link").symlink_to(self.listen(self.top / "with blank"))
        in_memory = Path(self.enterContext(tempfile.TemporaryDirectory(dir="/dev/shm")))
        self.sockets = [self.listen(self.folder / "db"), self.listen(self.top / "dgram"), "link",
                        str(self.home / self.listen("relative")), str(self.top / "renamed"),
                        self.listen(in_memory / "db")]
        self.knock = f"{PYTHON} knock.py {' '.join(self.sockets)}"

    def routes(self, knock):
        run = ["--run", f"{PYTHON} ask.py && {knock}", *CALM]
        yield ["raft", "--nodes", "1", *run]
        yield on_directory(run=f"{knock} && {SAVE}")
        for keys in ({}, {"private_files": True}, {"private_files": False}):
            yield [self.echo | keys, *run]

    def test_no_command_reaches_a_service_of_the_user(self):
        self.assertNotEqual(subprocess.call(self.knock, shell=True, cwd=self.folder,
                                            stderr=subprocess.DEVNULL), 0)
        for route in self.routes(self.knock):
            with self.subTest(route=route):
                self.run_test(0, *route)

    def test_neither_does_a_server_or_the_command_of_a_fault(self):
        start = ["sh", "-c", f"cd {{dir}} && {self.knock} && exec $0 $@", *self.echo["start"]]
        self.run_test(0, self.echo | {"start": start, "private_files": False},
                      "--run", f"{PYTHON} ask.py",
                      *command_fault(f"{self.knock} && touch on", "test -e on", "rm -f on"))

    def test_a_shared_one_is_reached(self):
        for route in self.routes(f"! {PYTHON} knock.py db"):
            with self.subTest(route=route):
                self.run_test(0, *route, "--share", "db")
        self.run_test(0, self.echo | {"shared_paths": ["db"]}, *CALM,
                      "--run", f"{PYTHON} ask.py && ! {PYTHON} knock.py db")

    def test_one_that_appears_during_the_run_is_covered(self):
        wait = "touch began; until test -c late; do sleep 0.05; done"
        test = on_directory(setup=f"{wait}; {PYTHON} knock.py late")
        with subprocess.Popen([CLEAVE, "test", *test, "--store", self.results],
                              cwd=self.folder, stdout=subprocess.DEVNULL) as cleave:
            while cleave.poll() is None and not (self.folder / "began").exists():
                time.sleep(0.05)
            self.listen(self.folder / "late")
        self.assertEqual(cleave.returncode, 0)


class Links(Project):
    def setUp(self):
        super().setUp()
        (self.folder / "db").mkdir()
        (self.folder / "db/wal").symlink_to(self.home)
        self.write("../home/log", "precious")

    def test_no_command_writes_through_a_link_out_of_the_directory(self):
        before = self.hashes()
        copy, home = "cp -a db/. {data}", self.home
        moved = "cp -a db $TMPDIR/db && mv $TMPDIR/db {data}/db && echo x > {data}/db/wal/log"
        for line in on_directory(setup=moved), on_directory(run=moved):
            self.assertIn("wal in $TMPDIR is a link out of {data}", self.run_test(255, *line))
            self.assertEqual(self.hashes(), before)
        for option, line in [("run", "echo x > {data}/wal/log"),
                             ("run", "rm {data}/wal/log"),
                             ("setup", f"{copy}; echo x > {{data}}/wal/log"),
                             ("run", f"ln -s {home}/log {{data}}/l; echo x > {{data}}/l"),
                             ("run", f"cd {{data}}; ln -s ../../..{home}/new l; echo x > l"),
                             ("check", "touch {data}/wal/new")]:
            with self.subTest(line=line):
                said = self.run_test(255, *on_directory(**{"setup": copy, option: line}))
                self.assertIn("is a link out of {data}", said)
                self.assertEqual(self.hashes(), before)

    def test_no_move_and_no_chain_of_links_lets_a_write_out(self):
        (self.folder / "hall").mkdir()
        for name, text in [("old", self.home / "log"), ("new", self.home / "new"), ("on", "../db")]:
            (self.folder / "hall" / name).symlink_to(text)
        before, up = self.hashes(), f"../../..{self.home}"
        lines = [f"ln -s {up}/{name} a/b/c/l; {move}; echo x > {there}"
                 for name in ("log", "new")
                 for move, there in [("mv a/b/c/l l", "l"), ("ln -P a/b/c/l l", "l")]]
        lines += [f"ln -s ../{up}/log a/b/c/l; mv a/b/c $TMPDIR; mv $TMPDIR/c c; echo x > c/l",
                  f"ln -s ../x/{up}/log a/b/c/l; ln -s {{data}} a/b/x; echo x > a/b/c/l",
                  f"ln -s {{data}} a/b/x; ln -s x/{up}/log a/b/c/l; mv a/b/c/l a/b; echo x > a/b/l"]
        lines += [f"ln -s l/{name} m; ln -s {self.folder}/hall l; echo x > m"
                  for name in ("old", "new", "on/wal/log")]
        for line in lines:
            with self.subTest(line=line):
                run = f"cd {{data}}; set -e; mkdir -p a/b/c; {line}"
                self.assertIn("a link out of {data}", self.run_test(255, *on_directory(run=run)))
                self.assertEqual(self.hashes(), before)

    def test_a_link_may_climb_within_the_directory(self):
        setup = "cd {data}; mkdir -p a/b; ln -s ../../f a/b/l"
        said = self.run_test(0, *on_directory(setup=setup, run=SAVE.replace("/f", "/a/b/l")))
        self.assertNotIn("link out", said)

    def test_a_command_may_read_through_it_and_write_through_other_links(self):
        run = "grep -q precious {data}/wal/log && " + SAVE.replace("/f", "/l")
        self.run_test(0, *on_directory(setup="cp -a db/. {data}; ln -s f {data}/l", run=run))

    def test_a_server_writes_only_to_its_private_files(self):
        start = ["sh", "-c", "cp -a {dir}/db/. {data}; echo x > {data}/wal/log && exec $0 $@"]
        for keys in ({}, {"private_files": True}):
            self.run_test(0, self.echo | keys | {"start": start + self.echo["start"]}, *CALM,
                          "--run", f"{PYTHON} ask.py")
            self.assertEqual((self.home / "log").read_text(), "precious")

    def test_the_nodes_the_commands_and_a_fault_share_their_changes_by_default(self):
        start = ["sh", "-c", 'test "$PWD" = "$HOME" && touch {dir}/of-{node} && exec $0 $@']
        self.run_test(0, self.echo | {"nodes": 2, "start": start + self.echo["start"]},
                      "--run", f"{PYTHON} ask.py && ls of-n1 of-n2", "--check", "true",
                      *command_fault("cp of-n1 fault", "test -e fault", "rm -f fault"))
        self.assertFalse((self.folder / "of-n1").exists())


class Data(Project):
    RAFT = ["raft", "--nodes", "1", "--nemesis", "none"]

    def folders(self):
        return [one for one in (self.top / "state/cleave/data").iterdir() if one.is_dir()]

    def failed_run(self):
        said = self.run_test(1, *self.RAFT, "--run", f"{PYTHON} ask.py; exit 1")
        run = (self.results / "latest").resolve()
        self.assertRegex(said, rf"data: {data_of(run)} \([\d.]+ \w+;")
        return run

    def test_a_valid_run_keeps_its_data_only_on_request(self):
        self.assertNotIn("data:", self.run_test(0, *self.RAFT, "--ops", 30))
        self.assertEqual(self.folders(), [])
        self.assertIn("data:", self.run_test(0, *self.RAFT, "--ops", 30, "--keep-data"))
        self.assertTrue((data_of(self.results / "latest") / "nodes/n1/data").is_dir())

    def test_clean_frees_only_what_the_user_chooses(self):
        runs = archived, renamed, named, other = [self.failed_run() for _ in range(4)]
        data = {run: data_of(run) for run in runs}
        shutil.rmtree(archived)
        renamed.rename(self.top / "renamed")

        def kept():
            return [run for run in runs if data[run].exists()]

        listed = self.cleave(0, "clean")
        for words in (f"{archived} (not found)", f"{renamed} (renamed", f"{named}\n", "of 4 runs"):
            self.assertIn(words, listed)
        self.cleave(0, "clean", "--yes", "--older-than", "1h")
        self.cleave(254, "clean", self.results)
        self.cleave(254, "clean", "nowhere")
        self.assertEqual(kept(), runs)
        self.cleave(0, "clean", "--yes")
        self.assertEqual(kept(), [renamed, named, other])
        self.cleave(0, "clean", named, self.top / "renamed")
        self.assertEqual(kept(), [other])
        self.cleave(1, "check", named)
        self.cleave(0, "clean", "--yes", self.results)
        self.assertEqual(self.folders(), [])

    def test_a_killed_search_leaves_no_data_after_the_next_command(self):
        with subprocess.Popen([CLEAVE, "explore", "raft", "--budget", "1h", "--jobs", "2"],
                              cwd=self.folder, stdout=subprocess.DEVNULL,
                              stderr=subprocess.DEVNULL) as search:
            while not list(self.top.glob("state/cleave/data/*/nodes/n1/data/*")):
                self.assertIsNone(search.poll())
                time.sleep(0.05)
            search.send_signal(signal.SIGKILL)
        while "(running)" in self.cleave(0, "clean"):
            time.sleep(0.1)
        self.cleave(0, "list", "workloads")
        self.assertEqual(list(self.top.glob("state/cleave/data/*")), [])


if __name__ == "__main__":
    run_and_report()
