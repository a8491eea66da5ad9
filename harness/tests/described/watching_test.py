"""watching_test.py CLEAVE CLASS: what `cleave init` learns by watching a start command."""
import errno
import json
import os
import shutil
import textwrap
from unittest import mock

from described_test import CALM, HERE, Case, toy

from scripted_test import run_and_report

CURL = ["--write", "curl -X POST localhost:9001/kv/{key} -d {value}",
        "--read", "curl localhost:9001/kv/{key}"]
KV = "python3 -S kv.py"


class Watched(Case):
    def store(self, lines="serve()"):
        base = toy("joining_store.py")
        self.write("kv.py", base + "import os, socket, time\n" + textwrap.dedent(lines))

    def init(self, code, *options, client=CURL):
        self.said = " ".join(self.cleave(code, "init", "kv", *options, *client).split())
        if code != 0:
            return self.assertFalse((self.folder / "kv.json").exists())
        self.text = (self.folder / "kv.json").read_text()
        self.assertNotIn(str(self.folder), self.text)
        return json.loads("".join(one for one in self.text.splitlines() if "// " not in one))

    def verdict(self, code=0):
        return " ".join(self.cleave(code, "test", "kv.json", *CALM, "--ops", 60,
                                    "--keep-data").split())


class Scripts(Watched):
    def test_a_script_gives_its_servers_files_and_calls_but_not_its_clean_up(self):
        self.store("""
            DATA = Path(Path(sys.argv[2]).read_text().split()[0])
            assert ("changed" in Path(sys.argv[2]).read_text()) == (DATA / "seen").exists()
            Path(sys.argv[2]).write_text(f"{DATA} changed"), (DATA / "seen").touch()
            assert os.environ["MODE"] == "a b" and sys.argv[3] == "made-up-words"
            def answer(method, path, body):
                joined = PORT != 9001 or path == "/join" or (DATA / "join").exists()
                return usual(method, path, body) if joined else (503, "alone")
            serve(answer)""")
        (self.folder / "run").mkdir()
        self.write("run/mine", "the user's")
        self.write("cluster.sh", """
            rm -rf run; mkdir -p run/data1 run/data2; cd run
            for n in 1 2; do
              echo "$PWD/data$n" >$n.conf
              MODE='a b' nohup python3 -S ../kv.py 900$n $n.conf $OPENER >$n.log 2>&1 &
            done
            until echo $OPENER | curl -sf localhost:9001/join -d @-; do sleep 0.1; done""")
        with mock.patch.dict(os.environ, OPENER="made-up-words"):
            file = self.init(0, "--start", "sh cluster.sh")
            self.verdict()
        self.assertEqual(file["ports"]["port"], [9001, 9002])
        self.assertNotRegex(self.text, "rm |made-up|conf|curl|avoid|promises|inseparable")
        self.assertIn("explore kv.json", self.said)
        self.assertEqual(os.listdir(self.folder / "run"), ["mine"])

    def test_a_procfile_gets_a_shell_its_port_and_its_variables(self):
        self.store("""
            assert sys.argv[2:] == ["a", "b", "kv.py", "c", "d"] and os.environ["MINE"] == "1"
            assert os.environ["PORT"] == "9001" and os.environ["FLAGS"] == "a b"
            if os.fork() == 0: serve()""")
        self.write(".env", "NOTE=it's\nFLAGS=a b # for production\r\n")
        self.write("Procfile", f"kv: exec {KV} ${{PORT:-1}} $FLAGS *.py {{c,d}}")
        with mock.patch.dict(os.environ, MINE="1"):
            self.init(0, "--ports", 9001, "--procfile", "Procfile",
                      "--setup", "curl -f localhost:9001/greeted -d 1")
            self.verdict()
        self.assertTrue(list(self.data().glob("nodes/n1/data/root/**/greeted")))

    def test_a_worker_of_a_procfile_is_not_left_out(self):
        self.store()
        web = f"release: true\nweb: {KV} 9001\n"
        self.write("Procfile", web + "mailer: python3 -S -c 'import signal; signal.pause()'\n")
        self.init(254, "--procfile", "Procfile")
        self.assertIn("mailer keeps running but listens on no port", self.said)
        self.write("Procfile", web)
        self.init(0, "--procfile", "Procfile")

    def test_the_output_of_a_single_command_needs_no_folder(self):
        self.store()
        self.init(0, "--ports", 9001, "--start", f"{KV} {{port}} >logs/n1.log 2>&1 &")

    def test_servers_that_read_their_peers_from_a_file_start_at_once(self):
        self.write("peers", "9001 9002")
        self.store("""
            for peer in Path("peers").read_text().split():
                socket.socket().connect_ex(("127.0.0.1", int(peer)))
            serve()""")
        file = self.init(0, "--start", f"{KV} 9001", "--start", f"{KV} 9002")
        self.assertNotIn("start_in_order", file)

    def test_an_order_goes_if_the_store_starts_only_without_it(self):
        # An order puts 300 ticks between the two processes.
        self.store("""
            born = int(Path("/proc/self/stat").read_text().split()[21])
            while PORT == 9002 and not Path("met").exists():
                try:
                    assert born - int(request(("127.0.0.1", 9001), "GET", "/born", "", 60)[1]) < 300
                    Path("met").touch()
                except OSError: time.sleep(0.1)
            serve(lambda *asked: (200, str(born)) if asked[1] == "/born" else usual(*asked))""")
        file = self.init(0, "--start", f"{KV} 9001 & {KV} 9002")
        self.assertIn("with all nodes at once", self.said)
        self.assertNotIn("start_in_order", file)

    def test_servers_that_a_call_introduces_start_at_once(self):
        self.store()
        call = "until curl -s --fail-early localhost:9001/a localhost:9002/a; do sleep 0.1; done"
        file = self.init(0, "--start", f"{KV} 9001 & {KV} 9002 & {call}")
        self.assertNotIn("start_in_order", file)

    def test_a_store_may_refuse_an_update_once(self):
        self.store("""
            writes = []
            def answer(method, path, body):
                if method == "POST": writes.append(path)
                busy = method == "POST" and writes.count(path) == 2 and int(body) // 100 == 73
                return (503, "busy") if busy else usual(method, path, body)
            serve(answer)""")
        self.init(0, "--start", f"{KV} 9001")

    def test_one_slow_write_does_not_end_the_experiment(self):
        self.store("""
            writes = []
            def answer(method, path, body):
                if method == "POST" and body.startswith("8620"):
                    writes.append(path)
                    if len(writes) == 1: time.sleep(6)  # The experiment waits for 5.5 s.
                return usual(method, path, body)
            serve(answer)""")
        self.init(0, "--start", f"{KV} 9001")

    def test_a_client_program_takes_the_place_of_both_commands(self):
        self.store()
        self.write("client.py", """
            import sys, urllib.request as web, urllib.error
            from cleave_client import serve
            def ask(key, body=None):
                return web.urlopen(f"http://{sys.argv[1]}/kv/{key}", body).read()
            class Client:
                def write(self, key, value): ask(key, str(value).encode())
                def read(self, key, _):
                    try: return int(ask(key))
                    except urllib.error.HTTPError as error: assert error.code == 404
            serve(Client)""")
        file = self.init(0, "--start", f"{KV} 9001",
                         client=["--client", "/usr/bin/python3 client.py localhost:9001"])
        self.assertEqual(file["client"], ["/usr/bin/python3", "client.py", "localhost:{port}"])
        self.verdict()
        for url, words in ("redis://db.test:1", "on localhost"), ("ftp://localhost:9001", "URLs"):
            self.assertIn(words, self.cleave(254, "init", "x", "--start", "true", "--client", url))

    def test_a_script_stays_if_its_server_cannot_start_without_it(self):
        self.store("os.remove('link'); DATA = Path(sys.argv[2]); serve()")
        self.write("node.sh", f"ln -s kv.py link; mkdir -p $1; exec /usr/bin/{KV} 9001 $1")
        file = self.init(0, "--ports", 9001, "--start", "sh node.sh {data}")
        self.assertEqual(file["start"], ["sh", "node.sh", "{data}"])

    def test_a_line_with_a_placeholder_of_the_run_keeps_its_preparation(self):
        self.store("DATA = Path('made'); assert DATA.is_dir() and sys.argv[2][0] == '1'; serve()")
        self.init(0, "--ports", 9001, "--start", f"mkdir -p made && {KV} ${{PORT}} {{ip}}")

    def test_a_shim_is_called_as_the_user_did_unless_it_removes_files(self):
        self.store("assert os.environ['SHIM_HOOKS'] == 'of 3'; serve()")
        (self.folder / "shims").mkdir()
        path = f"{self.folder}/shims:{os.environ['PATH']}"
        for first, start in [("", ["env", "RELEASE={RELEASE}", "{dir}/shims/python3"]),
                             ("rm -f old", None)]:
            self.write("shims/python3", f"""\
                #!/usr/bin/env sh
                {first}
                SHIM_HOOKS="of $RELEASE" exec /usr/bin/python3 "$@"
                """)
            (self.folder / "shims/python3").chmod(0o755)
            with mock.patch.dict(os.environ, PATH=path, RELEASE="3"):
                file = self.init(0, "--start", f"{KV} 9001")
            self.assertEqual(file.get("start"), start and [*start, "-S", "kv.py", "9001"])
            (self.folder / "kv.json").unlink()

    def test_the_verdict_names_servers_that_share_a_process(self):
        self.store("serve(); serve(port=9002)")
        self.assertEqual(self.init(0, "--start", f"{KV} bad; {KV} 9001")["nodes"], 1)
        self.assertIn("kv.py bad` has failed", self.said)
        self.assertIn("no partition has cut them apart", self.verdict())

    def test_what_cannot_be_watched_gets_advice(self):
        self.store()
        self.write("up.sh", "./docker-compose up")
        for start, advice in [
                ("docker compose up", "--cluster"), ("sh up.sh", "--cluster"),
                ("sh -c 'echo no licence; false' >n1.log 2>&1 & wait", "n1.log: no licence"),
                ("echo out of luck; false", "out of luck"), (KV + " {port}", "needs --ports")]:
            self.init(254, "--start", start)
            self.assertIn(advice, self.said)

    def test_the_default_route_gives_an_address_and_refuses_at_once(self):
        # `setup` gives the address to the controller's namespace, where only the route leads.
        self.store("""
            def answer(method, path, body):
                if path != "/route": return usual(method, path, body)
                udp = socket.socket(type=socket.SOCK_DGRAM)
                udp.connect(("10.43.0.1", 7))
                try: udp.send(b"?")
                except PermissionError:
                    error = socket.socket().connect_ex(("10.43.0.1", 7))
                    return 200, f"{udp.getsockname()[0]} {error}"
            serve(answer)""")
        url = "http://{ip}:9001/{key}"
        self.run_store(0, {
            "name": "kv", "nodes": 1, "localhost": True, "ready": "tcp://{ip}:9001",
            "start": ["python3", "{dir}/kv.py", "9001"],
            "setup": ["sh", "-c", "ip address add 10.43.0.1 dev lo && curl -s {ip}:9001/route"],
            "client": {"register": {
                "write": {"url": url, "body": "{value}"},
                "read": {"url": url, "answers": [{"status": 404, "means": "absent"}]}}}},
            *CALM, "--ops", 60)
        self.assertEqual(self.stored("nodes/n1/setup.log"), f"10.42.0.1 {errno.ECONNREFUSED}")


class Trials(Watched):
    def test_the_order_and_the_options_of_the_first_start_are_observed_whatever_their_names(self):
        self.store("""
            assert ("--create" in sys.argv) != os.path.exists(f"made{PORT}")
            Path(f"made{PORT}").touch()
            assert "--via" not in sys.argv or ask("GET", "/none")[0] == 404
            serve()""")
        file = self.init(0, "--start", f"{KV} 9001 --bootstrap --create",
                         "--start", f"{KV} 9002 --bootstrap --create --via :9001")
        self.assertIn("start_in_order", file)
        self.assertEqual(file["start"][1][-3:],
                         ["--bootstrap", {"first": ["--create"]}, {"first": ["--via", ":9001"]}])

    def test_only_the_router_gets_clients_and_its_deletes_are_learned(self):
        self.store("""
            def answer(method, path, body):
                if PORT == 9002: return ask(method, "/inner" + path, body)
                return usual(method, path, body) if "inner" in path else (404, "none")
            serve(answer)""")
        file = self.init(0, "--ports", "9001,9002", "--start", KV + " {port}", "--promises",
                         "sequential", "--delete", "curl -X DELETE localhost:9002/kv/{key}")
        self.assertIn("removed", str(file["client"]["register"]["delete"]["expect"]))
        self.assertIn("promised: sequential", self.verdict())
        self.assertEqual({one["node"] for one in self.events() if one["f"] == "read"}, {"n2"})

    def test_a_weaker_test_is_only_offered(self):
        self.store("""
            data, asked = {}, set()
            def answer(method, path, body):
                if body: data[path] = body; return 200, "stored"
                if path in asked: return 200, data[path]
                if path in data: asked.add(path)
                return 404, "none"
            serve(answer)""")
        file = self.init(0, "--start", f"{KV} 9001")
        self.assertFalse({"avoid", "promises"} & set(file))
        self.write("kv.json", self.text.replace('// "', '"'))
        self.assertIn('// "avoid": ["kill"],', self.text)
        self.assertIn("promised: eventual", self.verdict((0, 1)))

    def test_failovers_show_the_role_and_the_term(self):
        shutil.copy(HERE.parents[2] / "targets/example-raft/kv.py", self.folder)
        file = self.init(0, "--start", f"for n in 1 2 3; do {KV} 900$n 9001,9002,9003 & done",
                         "--status", "curl localhost:9001/status",
                         client=[word.replace("POST", "PUT") for word in CURL])
        self.assertEqual(file["leader"]["expect"], {"$.role": "leader"})
        self.assertEqual(file["leader"]["term"], "$.term")
        self.assertNotIn("roles", file)


class Patience(Watched):
    def test_a_store_that_an_early_write_breaks_gets_a_pause(self):
        # Only `setup` leaves its log, so the store need not go by the time.
        self.store("""
            paused = Path("/run/cleave/nodes/n1/setup.log").exists
            serve(lambda *asked: usual(*asked) if paused() else (503, "forming"))""")
        file = self.init(0, "--ports", "9001,9002", "--start", KV + " {port}")
        self.assertEqual(file["files"], {"calls": ["sleep 5"]})

    def test_a_server_that_dies_of_a_request_is_quoted_and_no_command_is_blamed(self):
        self.store("serve(lambda *asked: (print('out of licences'), os._exit(3)))")
        said = self.cleave(255, "init", "kv", "--start", f"{KV} 9001", *CURL)
        self.assertIn("out of licences", said)
        self.assertNotIn("Check the two commands", said)


if __name__ == "__main__":
    run_and_report()
