"""script_test.py CLEAVE CLASS: runs that begin with what a start script has left."""
import json
import os
import shutil
import subprocess
import textwrap
from pathlib import Path

from described_test import CLEAVE, toy
from private_files_test import CALM, FEW, HAS_FUSE, LOSS, Project, store
from watching_test import CURL, KV

from scripted_test import go_cache, run_and_report

GO_STORE = """
    package main
    import ("io"; "net/http"; "os"; "strings")
    func main() {
      turn := make(chan bool, 1)
      http.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
        turn <- true
        defer func() { <-turn }()
        file := "key" + strings.ReplaceAll(r.URL.Path, "/", "-")
        old, absent := os.ReadFile(file)
        if body, _ := io.ReadAll(r.Body); r.Method == "POST" {
          if absent != nil || KEEPS { os.WriteFile(file, body, 0600) }
        } else if absent != nil { w.WriteHeader(404) } else { w.Write(old) }
      })
      http.ListenAndServe(os.Args[1], nil)
    }"""
# It builds its server under a random name, and formats a file that the server needs and changes.
BUILD = """
    rm -rf old; programs=$(mktemp -d); cp /usr/bin/python3 $programs/server
    mkdir -p data/sub; head -c 5000 /dev/zero >data/block; ln -s block data/link
    truncate -s 1G data/sparse
    $programs/server -S kv.py 9001 data/journal $1 >server.out 2>&1 &
    wait; rm -rf data $programs"""
NEEDS_FORMAT = """
    import os
    size, again = os.path.getsize("data/link"), os.path.exists("data/moved")
    assert size == 5000 + again and not os.path.exists("old"), size
    assert os.stat("data/sparse").st_blocks < 100
    if not again:
        with open("data/block", "a") as block: block.write("x"), block.flush(), os.fsync(block)
        os.rename("data/sub", "data/moved"), os.fsync(os.open("data", os.O_RDONLY))
    """


def scripted(run="sh cluster.sh", script=None, **fields):
    file = store(localhost=True, ports={"port": [9001]}, script={"run": run} | (script or {}))
    del file["start"]
    return file | fields


class Scripted(Project):
    def become_ordinary(self):
        if os.getuid() == 0:
            self.program = shutil.copy(CLEAVE, self.top / "cleave")
            subprocess.run(["chown", "-R", "65534:65534", self.top], check=True)
            self.prefix = ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"]
            self.variables["PATH"] = "/usr/bin:/bin"

    def init(self, script, lines="serve()", client=CURL):
        base = toy("joining_store.py") + "import os\n"
        self.write("kv.py", base + textwrap.dedent(lines))
        self.write("cluster.sh", script)
        self.said = self.cleave(0, "init", "kv", "--start", "bash cluster.sh", *client)
        text = (self.folder / "kv.json").read_text()
        return json.loads("".join(one for one in text.splitlines() if "// " not in one))

    def compare(self):
        return self.cleave(0, "replay", "store/latest", "--compare", "--runs", 5)


class Files(Scripted):
    def setUp(self):
        super().setUp()
        self.write("cluster.sh", BUILD)
        self.server = toy("journal_store.py")
        self.write("kv.py", textwrap.dedent(NEEDS_FORMAT) + self.server)

    def test_a_run_has_the_files_as_the_server_found_them_and_keeps_no_program(self):
        self.become_ordinary()
        self.run_store(0, scripted(), *FEW)
        left = {path.name for folder in (self.folder / "store/latest/", self.data())
                for path in folder.rglob("*")}
        self.assertLessEqual({"block", "journal"}, left)
        self.assertFalse({"server", "server.out", "script-files"} & left)
        build = json.loads(self.stored("test.json"))["target"]["build"]
        self.assertIn("server-1/server", build["files"])

    def test_a_power_loss_spares_the_scripts_files_and_takes_unsynced_writes(self):
        if not HAS_FUSE:
            self.skipTest("no FUSE")
        for keeps in False, True:
            self.strike(0, scripted(script={"keep_data": keeps}), LOSS)
        self.strike(1, scripted("sh cluster.sh lazy", {"keep_data": True}), LOSS)

    def test_folders_without_an_overlay_get_copies(self):
        for name in "tmp/drive", "home/kv/drive":
            (self.top / name).mkdir()
        mounts = "mount -t tmpfs none drive; mount -t tmpfs none $TMPDIR/drive"
        self.prefix = ["unshare", "-Urm", "sh", "-ec", f'{mounts}; exec "$@"', "-"]
        self.run_store(0, scripted(data_paths=["data", "old"]), *FEW)
        self.assertFalse(list((self.folder / "store/latest/").rglob("server")))

    def test_a_suite_runs_the_script_once_for_each_setting(self):
        count = self.top / "cleave-count"
        count.touch()
        self.write("store.json", scripted(
            f"echo $MODE >>{count}; sh cluster.sh", shared_paths=[str(count)],
            settings={"mode": ["a", "b"]}, environment={"MODE": "{mode}"}))
        row = ["store.json", "--nemesis", "none", "--ops", "40", "--op-timeout", "30s", "--set"]
        self.write("suite.json", {"tests": [
            {"name": mode, "args": [*row, "mode=" + mode], "seeds": 2} for mode in "ab"]})
        self.cleave(0, "suite", "suite.json", "--list")
        self.cleave(0, "suite", "suite.json", "--output", "store/night")
        self.assertEqual(count.read_text().split(), ["a", "b"])
        self.write("store/night/runs.jsonl", "")
        self.assertIn("resuming", self.cleave(0, "suite", "suite.json", "--output", "store/night"))

    def test_a_script_that_fails_or_has_changed_is_named(self):
        self.assertIn("no compiler", self.run_store(255, scripted("echo no compiler; false"), *FEW))
        serve = "python3 -S journal_store.py"
        two = f"{serve} 9001 data/a & {serve} 9002 data/b"
        self.assertIn("listen on [[9001],[9002]]", self.run_store(255, scripted(two), *FEW))
        self.assertIn("exited with 3", self.run_store(0, scripted(f"{two} & exit 3", nodes=2,
                      ports={"port": [9001, 9002]}, roles={"a": 1, "b": 1}, serves="a"), *FEW))

    def test_after_a_failed_build_there_is_no_verdict_whatever_wraps_the_tool(self):
        self.write("build.py", "syntax error")
        self.write("exec.sh", "exec /usr/bin/python3 build.py")
        self.write("ignore.sh", "/usr/bin/python3 build.py | cat; echo done")
        self.write("lacks.sh", "no-such-tool build; true")
        serve = "python3 -S journal_store.py 9001 data/a"
        for step in ["/usr/bin/python3 build.py 2>/dev/null", "sh exec.sh", "nice sh ignore.sh",
                     "no-such-tool build", "env X=1 no-such-tool", "sh lacks.sh"]:
            self.assertIn("would test an old build",
                          self.run_store(255, scripted(f"{step}; {serve}"), *FEW), step)

    def test_a_harmless_failure_leaves_the_verdict(self):
        self.write("notes", "text")
        serve = "python3 -S journal_store.py 9001 data/a"
        line = f"rm none; diff notes /dev/null; {serve}"
        file = scripted(script={"run": line, "may_fail": ["diff"]})
        self.assertNotIn("old build", self.run_store(0, file, *FEW))
        self.write("store.json", scripted(f"grep -q x_ notes; {serve}"))
        self.write("suite.json", {"tests": [
            {"name": "kv", "args": "store.json --nemesis none --ops 40 --op-timeout 30s"}]})
        self.cleave(0, "suite", "suite.json", "--output", "store/night")
        self.assertIn("may test an old build", (self.folder / "store/night/summary.md").read_text())

    def test_what_cannot_work_with_a_script_is_refused(self):
        for words, file in [
                ('remove "start"', scripted(start=["x"])), ("command line", scripted([])),
                ('needs "localhost"', scripted(localhost=False)),
                ("a port for each node", scripted(ports={"port": 1})),
                ("keep_data", scripted(script={"keepdata": True})),
                ("without data", scripted(script={"keep_data": True}, replace=True))]:
            self.assertIn(words, self.run_store(254, file, *FEW))
        self.assertIn("upgrade is impossible", self.run_store(
            254, scripted(), "--nemesis", "upgrade", "--upgrade", "--bin /usr/bin"))

    def test_a_fix_in_the_script_is_compared_with_the_old_script(self):
        self.write("kv.py", toy("joining_store.py") + textwrap.dedent("""
            forgets = lambda method, *_: (404, "") if method == "GET" else (200, "")
            serve(forgets if "--forget" in sys.argv else usual)"""))
        self.write("cluster.sh", f"{KV} 9001 --forget")
        self.run_store(1, scripted(), *FEW)
        self.write("cluster.sh", f"{KV} 9001")
        self.assertIn("fixed", self.compare())


class Whole(Scripted):
    SERVE = "python3 -S journal_store.py 9001 data/a"

    def test_a_server_may_open_its_port_for_clients_long_after_another(self):
        self.write("slow.py", "import runpy, socket, time\n"
                   "early = socket.create_server(('127.0.0.1', 7199)); time.sleep(14)\n"
                   "runpy.run_path('journal_store.py', run_name='__main__')")
        self.run_store(0, scripted("python3 -S slow.py 9001 data/a", start_timeout="2m"), *FEW)

    def test_the_daemon_of_a_build_is_no_node(self):
        self.write("build.py", textwrap.dedent("""
            import os, socket
            daemon = socket.create_server(("127.0.0.1", 0))
            if os.fork() == 0:
                os.set_inheritable(daemon.fileno(), True)
                os.execvp("sleep", ["sleep", "999"])
            socket.create_connection(daemon.getsockname())"""))
        said = self.run_store(0, scripted(f"python3 -S build.py; {self.SERVE}"), *FEW)
        self.assertNotIn("still ran", said)

    def test_a_script_that_stops_its_servers_is_told_so(self):
        said = self.run_store(255, scripted(
            f"{self.SERVE} & until curl -s localhost:9001; do sleep 0.1; done; sleep 2; kill $!"),
            *FEW)
        self.assertIn("had listened on the ports [9001]", said)
        self.assertNotIn("internet", said)

    def test_a_call_that_came_too_early_is_repeated(self):
        self.write("late.py", "import os, runpy, time\n"
                   "open('begun', 'w').close()\n"
                   "while 'SCRIPT' in open('state').read(): time.sleep(0.05)\n"
                   "runpy.run_path('journal_store.py', run_name='__main__')")
        self.run_store(0, scripted(
            "echo SCRIPT >state; python3 -S late.py 9001 data/a & "
            "until [ -e begun ]; do sleep 0.05; done; "
            "curl -s localhost:9001/joined -d 424242 | cat; echo >state; wait"), *FEW)
        journals = self.data().rglob("data/a")
        self.assertIn("424242", "".join(one.read_text() for one in journals))

    def test_a_file_that_did_not_fit_is_named_and_excuses_the_store(self):
        self.write("kv.py", "import os\n"
                   "if os.path.exists('data/a'): assert open('recovery').read(1)\n"
                   + toy("journal_store.py"))
        file = scripted("truncate -s 200M recovery; python3 -S kv.py 9001 data/a")
        self.assertIn("recovery, which was empty", self.strike(2, file, ("kill", {})))

    def test_the_script_has_its_own_shared_memory_and_cannot_tune_the_kernel(self):
        outside = {kind: os.readlink(f"/proc/self/ns/{kind}") for kind in ("ipc", "uts")}
        checks = [f'[ "$(readlink /proc/self/ns/{kind})" != "{name}" ]'
                  for kind, name in outside.items()]
        checks += ["[ ! -w /sys/kernel ]", "[ $(cat /proc/self/oom_score_adj) = 1000 ]"]
        self.run_store(0, scripted(" && ".join([*checks, self.SERVE])), *FEW)

    def test_root_tunes_only_stand_ins_of_the_kernels_settings_unless_the_file_allows_it(self):
        setting = "/proc/sys/vm/swappiness"
        real = f"[ $(stat -fc %T {setting}) = proc ]"
        if not os.access(setting, os.W_OK):
            self.run_store(0, scripted(f"! ({real} && [ -w {setting} ]) && {self.SERVE}"), *FEW)
            return
        with open(setting) as file:
            before = int(file.read())
        # It writes only what it has seen to be a stand-in, so a failure leaves the machine alone.
        tunes = (f"! {real} && [ $(cat {setting}) = {before} ] && "
                 f"/sbin/sysctl -w vm.swappiness={before + 1} && grep {before + 1} {setting}")
        for checks, keys in (tunes, {}), (f"{real} && [ -w {setting} ]", {"tunes_kernel": True}):
            self.write("kv.py", f"import os\nassert os.system({checks!r}) == 0\n"
                       + toy("journal_store.py"))
            undo = "" if keys else f"echo {before} >{setting} && "
            script = f"{checks} && {undo}python3 -S kv.py 9001 data/a"
            self.run_store(0, scripted(script) | keys, *FEW)
        with open(setting) as file:
            self.assertEqual(int(file.read()), before)

    def test_a_variable_that_names_a_folder_is_no_secret(self):
        self.variables["PROFILE"] = "release"
        self.run_store(0, scripted("mkdir -p out/$PROFILE; cp journal_store.py out/$PROFILE; "
                                   "python3 -S out/$PROFILE/journal_store.py 9001 data/a"), *FEW)
        self.assertIn("out/release/journal_store.py", self.stored("test.json"))

    def test_a_node_knows_the_users_names_for_loopback(self):
        self.write("hosts", "127.0.0.1 localhost n1\n127.0.1.1 laptop # old\n192.0.2.1 far\n")
        self.prefix = ["unshare", "-Urm", "sh", "-ec", 'mount --bind hosts /etc/hosts; exec "$@"',
                       "-"]
        self.run_store(0, scripted(self.SERVE), *FEW)
        hosts = (self.data() / "nodes/hosts").read_text()
        self.assertEqual([line.split()[1] for line in hosts.splitlines()],
                         ["localhost", "controller", "n1", "laptop"])


class Drafts(Scripted):
    ASSIGNED = """
        own = Path(f"node{PORT}"); own.mkdir(exist_ok=True); DATA = own
        if not (own / "id").exists(): (own / "id").write_text("1a" + os.urandom(8).hex())
        def answer(method, path, body):
            if path == "/id": return 200, (own / "id").read_text()
            if path == "/assign" and body == (own / "id").read_text(): assign(); return 200, ""
            return usual(method, path, body) if assigned() else (503, "no role")
        assign, assigned = (own / "role").touch, (own / "role").exists
        """
    BOTH = f"for n in 1 2; do {KV} 900$n & done\n"

    def works(self, script, lines, **expected):
        file = self.init(script, lines)
        self.assertEqual(file["script"], {"run": "bash cluster.sh"} | expected)
        self.assertFalse({"start", "files", "setup"} & set(file))
        self.cleave(0, "test", "kv.json", *FEW, "--keep-data")
        served = {one["node"] for one in self.events() if (one["f"], one["type"]) == ("read", "ok")}
        self.assertEqual(served, {"n1", "n2"})

    def test_ids_that_the_servers_invent_and_an_option_for_the_first_start(self):
        self.works(self.BOTH.replace(" &", " --new &") + """for n in 1 2; do
            until id=$(curl -sf localhost:900$n/id); do sleep 0.1; done
            curl -s localhost:900$n/assign -d $id; done""",
                   self.ASSIGNED + "assert ('--new' in sys.argv) != assigned(); serve(answer)",
                   keep_data=True, first=["--new"])

    def test_a_call_that_reads_the_files_of_each_node(self):
        self.works(self.BOTH + """for n in 1 2; do
            until curl -sf localhost:900$n/assign -d @node900$n/id; do sleep 0.1; done; done""",
                   self.ASSIGNED + "serve(answer)", keep_data=True)
        self.assertEqual(self.stored("nodes/n1/setup.log"), "")
        self.assertFalse(list(self.data().glob("nodes/n1/data/**/node9002")))

    def test_a_tool_that_starts_the_servers_and_calls_them(self):
        self.write("tool.py", f"""
            import os, time, urllib.request as web
            os.system({self.BOTH!r})
            for url in "http://localhost:9001", "http://localhost:9002":
                while True:
                    try: web.urlopen(url + "/assign", web.urlopen(url + "/id").read()); break
                    except OSError: time.sleep(0.1)""")
        self.works("python3 tool.py", self.ASSIGNED + "serve(answer)", keep_data=True)

    def test_a_script_that_copies_a_replica_only_once_and_the_data_of_that_time(self):
        for name in "node9001", "node9002":
            (self.folder / name).mkdir()
            self.write(name + "/id", "old")
            self.write(name + "/log", "\0")
        self.works(f"""{KV} 9001 &
            until [ -e node9002/id ]; do curl -s --create-dirs -o node9002/id localhost:9001/id
            done; {KV} 9002""", self.ASSIGNED + """
        assert (own / "id").read_text(); open(own / "log", "a").close(); assign(); serve(answer)""",
                   keep_data=True)
        ids = {file.read_text() for file in self.data().glob("nodes/*/data/**/id")}
        self.assertEqual([len(one) for one in ids], [18])

    def test_a_server_that_reads_the_file_of_another(self):
        self.works(f"{KV} 9001 & until [ -s first ]; do sleep 0.1; done; {KV} 9002", """
            if PORT == 9001: Path("first").write_text("9001")
            assert Path("first").read_text() == "9001"
            serve()""", keep_data=True)

    def test_servers_that_would_also_start_without_their_common_registry(self):
        self.works(f"{KV} 9001 & until [ -s peers ]; do sleep 0.1; done; {KV} 9002", """
            with open("peers", "a") as peers: print(PORT, file=peers)
            print("the first is", Path("peers").read_text().split()[0]); serve()""", keep_data=True)
        self.assertIn("shared_paths", self.said)
        self.assertIn("the first is 9001", self.stored("nodes/n2/server.log"))

    def test_the_script_may_build_the_client_and_keep_data_under_a_random_name(self):
        file = self.init(f"cp /usr/bin/curl ctl; {KV} 9001 $(mktemp -d)",
                         "DATA = Path(sys.argv[2]); serve()",
                         [word.replace("curl", "./ctl -s") for word in CURL])
        self.assertEqual(file["data_paths"], [])
        self.cleave(0, "test", "kv.json", *FEW)


class Stores(Scripted):
    def test_go_run_tests_the_newest_source_and_confirms_a_fix(self):
        if not shutil.which("go"):
            self.skipTest("Go is not installed")
        self.variables["CGO_ENABLED"] = "0"
        self.write("main.go", GO_STORE.replace("KEEPS", "false"))
        subprocess.run(["go", "build", "-o", os.devnull, "main.go"], cwd=self.folder,
                       env=self.variables | {"GOCACHE": go_cache(CLEAVE)}, check=True)
        shutil.copytree(go_cache(CLEAVE), self.top / "home/.cache/go-build")
        self.run_store(1, scripted("go run main.go localhost:9001"), *FEW)
        self.assertIn("nothing has changed that a server of the run ran",
                      self.cleave(254, "replay", "store/latest", "--compare"))
        self.write("main.go", GO_STORE.replace("KEEPS", "true"))
        self.assertIn("fixed", self.compare())

    def test_postgres_with_a_synchronous_standby_runs_transactions(self):
        programs = sorted(Path("/usr/lib/postgresql").glob("*/bin/initdb"))
        if not programs:
            self.skipTest("PostgreSQL is not installed")
        self.become_ordinary()
        file = self.init(f"""
            set -e; PATH={programs[-1].parent}:$PATH
            initdb -N -U postgres -A trust -D primary
            pg_ctl -D primary -o '-p 5441 -k /tmp' -l primary.log -w start
            pg_basebackup -h localhost -p 5441 -U postgres -D standby -R -c fast
            pg_ctl -D standby -o '-p 5442 -k /tmp' -l standby.log -w start
            psql -h localhost -p 5441 -U postgres \\
              -c "ALTER SYSTEM SET synchronous_standby_names = '*'" \\
              -c 'ALTER SYSTEM SET synchronous_commit = remote_apply'""",
                         client=["--client", "postgres://postgres@localhost:5441/postgres"])
        self.assertEqual(file["data_paths"], ["/tmp/.s.PGSQL.#", "/tmp/.s.PGSQL.#.lock", "primary",
                                              "standby"])
        # The standby refuses at once, so without a rate its clients could use up all operations.
        load = ["--workload", "append", *CALM, "--ops", "150", "--rate", "30"]
        self.cleave(0, "test", "kv.json", *load)
        self.assertIn("is now a synchronous standby", self.stored("nodes/n1/server.log"))
        # The client meets the standby first, which refuses serializable transactions.
        after_standby = ('[ {id} = 1 ] || exit 0; '
                         'grep -qE "pg_is_in_recovery|SERIALIZABLE" -i {logs}/../n2/server.log')
        self.write("cluster.sh", (self.folder / "cluster.sh").read_text().replace(
            "-p 5442", "-p 5442 -c log_statement=all"))
        self.run_store(0, file | {"up": file["ready"], "ready": ["sh", "-c", after_standby],
                                  "probe_timeout": "10s"}, *load)


if __name__ == "__main__":
    run_and_report()
