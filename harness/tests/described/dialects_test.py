"""dialects_test.py CLEAVE [CLASS]: what `init` learns from a store, and what a run makes of it.

CLEAVE_DIALECTS="FIRST COUNT" chooses other dialects.
"""
import itertools
import os
import re
import shutil
import sys

from described_test import CALM, CLEAVE, HERE, Case
from testdata.dialects import Dialect

from scripted_test import needs_namespaces, run, run_and_report

KVCTL = """\
    #!/bin/bash
    exec 3<>"/dev/tcp/$1/$2" && echo "DO $3" >&3 || exit 9
    { read -r status && read -r body && read -r errors; } <&3 || exit 9
    printf %s "$body"; printf %s "$errors" >&2; exit "$status"
    """
CLIENTS = {"http": "curl localhost:9001/%s", "lines": "echo DO %s | nc localhost 9001",
           "command": "./kvctl localhost 9001 %s"}
CUT = {"faults": [{"after": {"ok": 20}, "f": "start-partition",
                   "value": {"groups": [["n1"], ["n2", "n3"]]}},
                  {"after": {"ok": 100}, "f": "stop-partition"}]}


class InitCase(Case):
    def setUp(self):
        needs_namespaces()
        super().setUp()

    def init(self, code, start, write, read, ports="9001"):
        (self.folder / "kv.json").unlink(missing_ok=True)
        said = self.cleave(code, "init", "kv", "--ports", ports, "--start", start,
                           "--write", write, "--read", read)
        if "logs are in " in said:
            shutil.rmtree(said.split("logs are in ")[1].split()[0])
        return " ".join(said.split())


class Drawn(InitCase):
    def test_a_correct_store_passes_and_a_broken_one_fails(self):
        for name in "dialects.py", "dialect_store.py":
            shutil.copy(HERE / "testdata" / name, self.folder)
        (self.folder / self.write("kvctl", KVCTL)).chmod(0o755)
        usual = "5000 30" if "CLEAVE_NIGHTLY" in os.environ else "5000 2"
        first, count = map(int, os.environ.get("CLEAVE_DIALECTS", usual).split())
        seeds = (seed for seed in itertools.count(first) if Dialect(seed).transport in CLIENTS)
        for seed in itertools.islice(seeds, count):
            client = CLIENTS[Dialect(seed).transport]
            for code, mode in enumerate(["correct", "broken"]):
                with self.subTest(seed=seed, mode=mode):
                    self.init(0, f"python3 -S dialect_store.py {{port}} {seed} {mode}",
                              client % "{key}/{value}", client % "{key}", "9001,9002,9003")
                    text = (self.folder / "kv.json").read_text()
                    print(seed, mode, text.split('"client"')[1])
                    self.write("kv.json", text.replace('"guessed": true', '"guessed": false'))
                    self.cleave(code, "test", "kv.json", "--schedule", self.write("cut.json", CUT),
                                "--ops", 250, "--rate", 50, "--concurrency", 6, "--seed", 1)


# It answers each request with the result of `answer(request)`, which each test defines.
WEB = """
import base64, http.server, json, os, re, ssl, sys, time
data, born = {}, time.time()
%s
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.body = self.rfile.read(int(self.headers["Content-Length"] or 0)).decode()
        status, text = answer(self)
        head = f"HTTP/1.0 {status} X\\r\\nContent-Length: {len(text)}\\r\\n\\r\\n"
        self.wfile.write((head + text).encode())
    do_POST = do_GET
def usual(key, value=None):
    if value: data[key] = value
    return (200, "OK" if value else data[key]) if key in data else (404, "no")
http.server.HTTPServer.request_queue_size = 64
server = http.server.HTTPServer(("127.0.0.1", int(sys.argv[1])), Handler)
if "tls" in sys.argv:
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain("cert.pem", "key.pem")
    server.socket = tls.wrap_socket(server.socket, server_side=True)
server.serve_forever()
"""
START, WRITE, READ = "python3 kv.py {port}", "curl localhost:9001/{key} -d {value}", \
    "curl localhost:9001/{key}"


class WebCase(InitCase):
    def serve(self, *lines):
        self.write("kv.py", WEB % "\n    ".join(["def answer(r):", *lines]))

    def passes(self, *options):
        self.cleave(0, "test", "kv.json", *CALM, "--ops", 100, *options)


class Ordinary(WebCase):
    def test_the_servers_of_different_nodes_have_different_process_ids(self):
        self.serve("return usual(r.path, r.body)")
        # The nodes share no data, so either verdict may come.
        self.run_store((0, 1), {
            "name": "kv", "nodes": 3, "localhost": True, "ports": {"port": [9001, 9002, 9003]},
            "start": ["sh", "-c", "echo pid=$$; exec python3 -S {dir}/kv.py {port}"],
            "ready": "tcp://{ip}:{port}",
            "client": {"register": {
                "write": {"url": "http://{ip}:{port}/{key}", "body": "{value}"},
                "read": {"url": "http://{ip}:{port}/{key}",
                         "answers": [{"status": 404, "means": "absent"}]}}}},
            *CALM, "--ops", 30)
        logs = [self.stored(f"nodes/n{n}/server.log") for n in (1, 2, 3)]
        self.assertEqual(len({log.split("pid=")[-1].split()[0] for log in logs}), 3, logs)

    def test_a_mounted_proc_with_an_ended_process_does_not_stop_the_private_files(self):
        self.serve("return usual(r.path, r.body)")
        (self.folder / "chroot/proc").mkdir(parents=True)
        with_zombie = ("import os, subprocess, sys; os.fork() or os._exit(0); "
                       "sys.exit(subprocess.call(sys.argv[1:]))")
        done = run("unshare", "-rmpf", "--mount-proc", "sh", "-c",
                   'mount -t proc proc chroot/proc && exec "$@"', "sh", sys.executable, "-c",
                   with_zombie, CLEAVE, "init", "kv", "--ports", "9001", "--start", START,
                   "--write", WRITE, "--read", READ, cwd=self.folder)
        self.assertEqual(done.returncode, 0, done)

    def test_a_late_shard_teaches_nothing_and_large_values_fit(self):
        self.serve('if r.path[-1] in "02" and time.time() < born + 2: return 503, "no leader"',
                   "return usual(r.path, r.body)")
        self.init(0, START, WRITE, READ)
        self.assertNotIn("503", (self.folder / "kv.json").read_text())
        self.cleave(0, "test", "kv.json", *CALM, "--ops", 400, "--rate", 100, "--value-size", 2000)

    def test_a_refusal_in_the_words_of_an_absent_key_is_left_to_the_user(self):
        self.serve('if "9001" in sys.argv: return usual(r.path, r.body)',
                   'return (503 if r.body else 404), "no"')
        said = self.init(255, START, WRITE, READ, "9001,9002")
        self.assertIn("written key on n2 got status 404: no a read of an absent key on n1", said)
        self.assertNotIn("→ acknowledged", said)
        self.assertIn('in place of the "?"', self.cleave(254, "test", "kv.json"))

    def test_a_wrong_port_gets_the_ports_that_listen(self):
        self.serve("return usual(r.path, r.body)")
        said = self.init(254, "python3 kv.py 9005", WRITE, READ, "9001,9002")
        self.assertIn("listen on the ports [9005]", said)

    def test_a_read_may_return_all_keys(self):
        self.serve("if r.body: return usual(r.path[1:], r.body)",
                   'return 200, json.dumps({"kv": data})')
        self.init(0, START, WRITE, "curl localhost:9001/all")
        self.assertIn('"value": "$.kv.{key}"', (self.folder / "kv.json").read_text())
        self.passes()

    def test_fixed_ids_are_named_and_their_placeholders_work(self):
        self.serve("if not r.body: return usual(r.path)",
                   "value, client, number = json.loads(r.body)",
                   'if number <= data.get(client, 0): return 200, "OK"',
                   "data[client] = number", "return usual(r.path, str(value))")
        write = "curl localhost:9001/{key} -d '[{value},%s]'"
        self.assertIn("{request_number}", self.init(255, START, write % "1,1", READ))
        self.assertIn("this draft does not fit", self.cleave(254, "test", "kv.json"))
        self.init(0, START, write % "{client_number},{request_number}", READ)
        self.passes()

    def test_a_request_is_what_curl_would_send(self):
        self.serve('assert r.headers["Host"] == "localhost:9001" and "{" not in r.path',
                   'if not r.body: return usual(re.search("=%7B(.*)%7Bvalue%7D%7D", r.path)[1])',
                   'sent = json.loads(r.body)', 'assert sent["q"] == "{put{ok}}"',
                   'return usual(base64.b64decode(sent["k"], validate=True).decode(), sent["v"])')
        run("openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-keyout", "key.pem",
            "-out", "cert.pem", "-subj", "/CN=localhost", cwd=self.folder, check=True)
        curl = "curl --cacert cert.pem https://localhost:9001/ "
        self.init(0, START + " tls",
                  curl + """-d '{"k": "{key:base64}", "v": "{value}", "q": "{put{ok}}"}'""",
                  curl + "-G --data-urlencode 'q={{key}{value}}'")


class Shell(WebCase):
    def test_a_filter_does_not_hide_an_error(self):
        # After the filters, the 503 looks just like an acknowledgement or an absent key.
        self.serve('data["n"] = data.get("n", 0) + 1',
                   'if os.path.exists("busy") and data["n"] % 5 == 0: return 503, ""',
                   "status, text = usual(r.path, r.body.strip())",
                   'return status, "" if r.body or status == 404 else "v=" + text')
        self.init(0, START, "cd / && curl -s localhost:9001/$(echo {key}) -d @- <<< '{value}'",
                  "curl -s localhost:9001/{key} | cut -d= -f2")
        self.write("busy", "")
        self.passes()
        self.assertIn("exit code 122", self.stored("responses.json"))

    def test_neither_a_request_nor_its_response_needs_a_newline(self):
        self.write("kv.py", """\
            import socket
            data, server = {}, socket.create_server(("127.0.0.1", 9001))
            while True:
                with server.accept()[0] as link:
                    key, *value = link.recv(999).split(b" ")
                    if value: data[key] = b"VALUE " + value[0]
                    if key: link.sendall(b"STORED" if value else data.get(key, b"MISSING"))
            """)
        self.init(0, START, "printf '{key} {value}' | nc localhost 9001",
                  "echo -n {key} | nc localhost 9001")
        self.passes()


class Writes(WebCase):
    def test_a_write_that_only_creates_gets_each_key_once(self):
        self.serve('if r.body and r.path in data: return 409, "taken"',
                   "return usual(r.path, r.body)")
        self.assertNotIn("status 409", self.init(0, START, WRITE, READ))
        for options in [], ["--workload", "sequential"], ["--consistency", "eventual"]:
            self.passes(*options)
            self.assertNotIn("status 409", self.stored("responses.json"))
            self.assertIn("overwrites (the file", self.stored("results.json"))

    def test_a_store_that_ignores_overwrites_is_not_excused(self):
        self.serve('if r.body and r.path in data: return 200, "OK"', "return usual(r.path, r.body)")
        self.init(0, START, WRITE, READ)
        self.cleave(1, "test", "kv.json", *CALM, "--ops", 100)

    def test_no_pass_rests_on_a_guess_about_acknowledgements(self):
        self.serve('if not r.body: return usual(r.path)',
                   'data["writes"] = data.get("writes", 0) + 1',
                   'odd = os.path.exists("odd") and data["writes"] % 5 == 3',
                   'if not odd or not os.path.exists("loses"): usual(r.path, r.body)',
                   'return 200, "later" if odd else "OK"')
        self.init(0, START, WRITE, READ)
        drafted = (self.folder / "kv.json").read_text()
        test = ["test", "kv.json", *CALM, "--ops", 200]
        self.write("odd", "")
        self.assertIn("later", self.cleave(0, *test))
        self.write("loses", "")
        said = " ".join(self.cleave(2, *test).split())
        self.assertIn("`status 200: later` is no acknowledgement", said)
        self.cleave(2, "check", "store/latest")
        for code, line in (0, '"guessed": false'), (1, re.search(r'"answers": \[.*?\]', said)[0]):
            self.write("kv.json", drafted.replace('"guessed": true', line))
            self.cleave(code, *test)

    def test_no_accusation_rests_on_a_guess_about_acknowledgements(self):
        self.serve('if not r.body: return usual(r.path)', 'usual(r.path, r.body)',
                   'data["writes"] = data.get("writes", 0) + 1',
                   'late = os.path.exists("all") and data["writes"] > 20',
                   'large = os.path.exists("some") and int(r.body) > 1_000_000',
                   'return 200, "later" if late or large else "OK"')
        self.init(0, START, WRITE, READ)
        drafted = (self.folder / "kv.json").read_text()
        test = ["test", "kv.json", *CALM, "--ops", 100, "--recovery-time", "2s"]
        # Only the last writes to the keys that were in use have such large values.
        for writes, finding in ("some", "no node took the write"), ("all", "n1 did not serve"):
            self.write(writes, "")
            for code, guessed in (2, "true"), (1, "false"):
                with self.subTest(writes=writes, guessed=guessed):
                    self.write("kv.json",
                               drafted.replace('"guessed": true', f'"guessed": {guessed}'))
                    said = " ".join(self.cleave(code, *test).split())
                    self.assertIn(finding, said)
                    self.assertEqual("has only guessed" in said, code == 2, said)


class RealStores(InitCase):
    def test_a_value_in_a_later_line_is_found(self):
        nc = "printf '%s' | nc localhost 9001"
        self.init(0, "redis-server --port 9001 --appendonly yes", nc % r"SET {key} {value}\r\n",
                  nc % r"GET {key}\r\n")
        self.cleave(0, "test", "kv.json", *CALM, "--ops", 200, "--value-size", 30000)

    def test_a_url_gives_a_store_the_workloads_of_its_protocol(self):
        said = self.cleave(0, "init", "kv", "--start", "redis-server --port 9001 --appendonly yes",
                           "--client", "redis://localhost:9001")
        self.assertRegex(said, "(?s)these workloads.*append")
        self.cleave(0, "test", "kv.json", *CALM, "--ops", 100, "--workload", "append")

    def test_a_store_with_shards_gets_no_transactions(self):
        store = {"name": "kv", "nodes": 1, "ports": {"port": 7001}, "client": "redis://{ip}:{port}",
                 "start": ["redis-server", "--port", "{port}", "--cluster-enabled", "yes",
                           "--protected-mode", "no"], "ready": "tcp://{ip}:{port}",
                 "setup": ["redis-cli", "-h", "{ip}", "-p", "{port}", "cluster", "addslotsrange",
                           "0", "16383"]}
        self.assertIn("across shards", self.run_store(254, store, *CALM, "--workload", "append"))

    def test_a_store_with_shards_is_offered_only_what_it_serves(self):
        said = self.cleave(0, "init", "kv", "--client", "redis://localhost:9001", "--start",
                           "redis-server --port 9001 --cluster-enabled yes --protected-mode no",
                           "--setup", "redis-cli -p 9001 cluster addslotsrange 0 16383")
        self.assertIn("--workload: register, set, counter, queue, unique-ids, register-delete, "
                      "register-create, register-cas.", " ".join(said.split()))
        for workload in "register-create", "register-cas":
            self.cleave(0, "test", "kv.json", *CALM, "--ops", 100, "--workload", workload)

    def test_etcd_gets_a_file_that_fits_its_schema(self):
        shutil.copy(HERE / "testdata/etcd_kv.proto", self.folder)
        call = "grpcurl -plaintext -proto etcd_kv.proto -d '%s' localhost:2379 etcdserverpb.KV/%s"
        self.init(0, "etcd", call % ('{"key": "{key}", "value": "{value}"}', "Put"),
                  call % ('{"key": "{key}"}', "Range"), "2379")
        self.cleave(0, "test", "kv.json", *CALM, "--ops", 200)


if __name__ == "__main__":
    run_and_report()
