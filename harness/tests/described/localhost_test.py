"""localhost_test.py CLEAVE [CLASS]: servers on localhost, and nodes that differ."""
import json
import shutil
import signal
import socket
import subprocess
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from described_test import CALM, CLEAVE, KILL, Case

from scripted_test import data_of, needs_namespaces, run_and_report

# server.py HOST PORT [--join PORT]: a store without replication, which notes each start.
SERVER = """
    import http.server, os, socket, socketserver, sys
    with open("starts", "a") as starts:
        print(*sys.argv[3:], file=starts)
    if "--join" in sys.argv:
        socket.create_connection(("0.0.0.0", int(sys.argv[-1])))

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            body = b'{"id": "%s"}' % os.urandom(12).hex().encode()
            self.send_response(200 if self.client_address[0] == "127.0.0.1" else 403)
            self.send_header("Content-Length", len(body))
            self.end_headers()
            self.wfile.write(body)

    class Server(socketserver.ThreadingTCPServer):
        allow_reuse_address, request_queue_size = True, 64
        address_family = socket.AF_INET6 if ":" in sys.argv[1] else socket.AF_INET

    print("the server is up")
    Server((sys.argv[1], int(sys.argv[2])), Handler).serve_forever()
    """
# Two nodes talk over ports that no file names. They become ready only if all of that works.
PEERS = """
    import os, socket, sys
    me, big = int(sys.argv[1]), bytes(range(256)) * 4000
    homes = [("127.0.0.1", 7100), ("127.0.0.2", 7100)]
    shared = socket.create_server(("127.0.0.1", 7200))
    udp = socket.socket(type=socket.SOCK_DGRAM)
    udp.bind(homes[me])
    if me == 0:
        udp.settimeout(0.05)
        udp.sendto(b"early", homes[1])
        turn = socket.create_server(("127.0.0.1", 9001))
        while True:
            udp.sendto(big[:5000], homes[1])
            try:
                port, sender = udp.recvfrom(99)
                break
            except TimeoutError:
                pass
        turn.close()
        link = socket.create_connection(("127.0.0.2", int(port)), None, ("127.0.0.5", 0))
        link.sendall(big)
        assert link.recv(len(big), socket.MSG_WAITALL) == big
        burst = socket.socket(type=socket.SOCK_DGRAM)
        for _ in range(10):
            burst.sendto(b"x", ("localhost", 7300))
    else:
        data, sender = udp.recvfrom(9999)
        assert data == big[:5000]
        burst = socket.socket(type=socket.SOCK_DGRAM)
        burst.bind(("", 7300))
        fresh = socket.create_server(("127.0.0.2", 0))
        udp.sendto(b"%d" % fresh.getsockname()[1], sender)
        link, (caller, _) = fresh.accept()
        assert caller == "127.0.0.5", caller
        link.sendall(link.recv(len(big), socket.MSG_WAITALL))
        senders = {burst.recvfrom(9)[1] for _ in range(10)}
        assert len(senders) == 1, senders
    assert sender == homes[1 - me], sender
    own = socket.create_connection(("localhost", 7200))
    assert shared.accept()[1] == own.getsockname()
    assert socket.socket().connect_ex(("localhost", 7400)) != 0
    os.execv(sys.executable, [sys.executable, sys.argv[2], homes[me][0], str(9001 + me)])
    """
# The same over ::1. Then each pair of ports sends its first datagrams at one moment.
TWINS = """
    import os, select, socket, sys
    me, six = int(sys.argv[1]), socket.AF_INET6
    for family, host in (socket.AF_INET, "127.0.0.1"), (six, "::1"):
        nobody = socket.socket(family, socket.SOCK_DGRAM)
        nobody.connect((host, 7400))
        try:
            nobody.send(b"?")
            sys.exit(nobody.recv(9))
        except ConnectionRefusedError:
            pass
    ports = []
    for pair in range(20):
        family, host = (six, "::1") if pair % 2 else (socket.AF_INET, "127.0.0.1")
        udp = socket.socket(family, socket.SOCK_DGRAM)
        udp.bind(("", 7500 + 2 * pair + me))
        ports.append((udp, (host, 7501 + 2 * pair - me)))
    listener = socket.create_server(("::", 7100 + me), family=six)
    while (link := socket.socket(six)).connect_ex(("::1", 7101 - me)):
        pass
    other, sender = listener.accept()
    assert sender[0] == "::1", sender
    link.sendall(bytes(9000))
    assert other.recv(9000, socket.MSG_WAITALL) == bytes(9000)
    for udp, peer in 3 * ports:
        udp.sendto(b"x", peer)
    for udp, peer in ports:
        while not select.select([udp], [], [], 0.05)[0]:
            udp.sendto(b"x", peer)
        udp.sendto(b"x", peer)
        while select.select([udp], [], [], 0)[0]:
            assert (sender := udp.recvfrom(9)[1][:2]) == peer, sender
    os.execv(sys.executable, [sys.executable, sys.argv[2], "127.0.0.1", str(9001 + me)])
    """
SERVE = ["python3", "{dir}/server.py", "127.0.0.1", "{port}"]
STORE = {"name": "kv", "localhost": True, "ports": {"port": [9001, 9002]}, "start": SERVE,
         "ready": "http://{ip}:{port}/", "probe_timeout": "20s",
         "client": {"ids": {"generate": {"url": "http://{ip}:{port}/", "value": "$.id"}}}}
SHORT = [*CALM, "--ops", 40]


class LocalCase(Case):
    def setUp(self):
        needs_namespaces()
        super().setUp()
        if "MISSING  shared localhost" in self.cleave((0, 255), "doctor"):
            self.skipTest("this kernel cannot share localhost")
        self.write("server.py", SERVER)

    def said_until(self, words, *arguments):
        """Interrupts Cleave once it has said the words."""
        said = ""
        with subprocess.Popen([CLEAVE, *map(str, arguments)], cwd=self.folder, text=True,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT) as child:
            while words not in said and (line := child.stdout.readline()):
                said += line
            child.send_signal(signal.SIGINT)
            self.assertIn(words, said)
            return said + child.stdout.read()


class Routes(LocalCase):
    def test_both_versions_of_ip_keep_source_ports_and_refuse_datagrams(self):
        if not Path("/proc/net/if_inet6").exists():
            self.skipTest("this kernel has no IPv6")
        self.write("twins.py", TWINS)
        start = ["python3", "{dir}/twins.py", "{index}", "{dir}/server.py"]
        self.run_store(0, STORE | {"start": start}, *SHORT)

    def test_a_peer_is_reached_the_moment_that_it_listens(self):
        self.write("peers.py", PEERS)
        start = ["python3", "{dir}/peers.py", "{index}", "{dir}/server.py"]
        self.run_store(0, STORE | {"start": start, "start_in_order": True}, *SHORT)

    def test_a_rehearsal_and_its_commands_reach_the_servers(self):
        ready = ["bash", "-c", "exec 3<>/dev/tcp/localhost/{port}"]
        said = self.cleave(0, "doctor", self.write("store.json", STORE | {"ready": ready}))
        self.assertIn("n1 listens on 127.0.0.1:9001", said)

    def test_a_running_store_is_refused(self):
        said = self.run_store(254, STORE, "--connect", "http://127.0.0.1:1,http://127.0.0.1:2")
        self.assertIn('"localhost": true', said)


class Starts(LocalCase):
    def test_each_node_has_its_command_its_turn_and_its_copies(self):
        (self.folder / "conf").mkdir()
        self.write("conf/1.yaml", "id: {id} {unknown}")
        late = ["sh", "-c", 'sleep 0.5; exec "$@"', "sh"]
        store = STORE | {"start_in_order": "100ms", "copy": ["conf/1.yaml"], "start": [
            [*late, *SERVE, {"first": ["--bootstrap"]}, "{index}"],
            ["env", "A=1", *SERVE, "{index}", {"first": ["--join", "9001"]}]]}
        self.run_store(0, store, "--schedule", self.write("kill.json", KILL), "--ops", 100,
                       "--rate", 100, "--op-timeout", "30s")
        self.assertEqual((self.data() / "nodes/n1/data/starts").read_text(), "--bootstrap 0\n0\n")
        self.assertEqual((self.data() / "nodes/n2/data/starts").read_text(), "1 --join 9001\n")
        self.assertEqual((self.data() / "nodes/n2/data/conf/1.yaml").read_text(),
                         "id: {id} {unknown}")

    def test_a_restart_from_the_data_of_a_run_is_no_first_start(self):
        self.run_store(0, STORE | {"start": [*SERVE, "any", {"first": ["once"]}]}, *SHORT)
        again = self.folder / "again"
        words = [CLEAVE, "restart", "store/latest", "--yes", "--from", "end", "--output", "again"]
        with subprocess.Popen(words, cwd=self.folder, stdin=subprocess.PIPE) as child:
            while not (again / "nodes").exists():
                self.assertRaises(subprocess.TimeoutExpired, child.wait, 0.05)
            starts = data_of(again) / "nodes/n1/data/starts"
            while not (starts.exists() and starts.read_text().count("\n") == 2):
                self.assertRaises(subprocess.TimeoutExpired, child.wait, 0.05)
            child.communicate(b"\n")
        self.assertEqual(starts.read_text(), "any once\nany\n")

    def test_a_setting_may_be_called_index(self):
        self.run_store(0, STORE | {"settings": {"index": "btree"}, "start": [*SERVE, "{index}"]},
                       *SHORT)
        self.assertEqual((self.data() / "nodes/n2/data/starts").read_text(), "btree\n")

    def test_no_node_starts_after_one_that_has_failed(self):
        store = STORE | {"start_in_order": True, "start": [["sh", "-c", "exit 3"], SERVE]}
        self.assertIn("n1 exited with 3", self.run_store(255, store, *SHORT))
        self.assertFalse((self.folder / "store/latest/nodes/n2/server.log").exists())

    def test_mistakes_are_named(self):
        for change, words in [
                ({"nodes": 3}, '{port} in "ports" has a list of 2, but "nodes" asks for 3'),
                ({"start": [SERVE]}, 'but "start" asks for 1'),
                ({"start": [SERVE, "x"]}, '"start" must be'),
                ({"start": [{"first": ["x"]}]}, '"start" must be'),
                ({"start": ["x", {"frist": ["x"]}]}, "'first'"),
                ({"start": [SERVE, ["x", {"first": ["{prot}"]}]]}, "'port'"),
                ({"ports": {"port": []}}, '"ports" must be'),
                ({"ports": {"port": [1, 70000]}}, '"ports" must be'),
                ({"start_in_order": 3}, '"start_in_order" must be'),
                ({"copy": ["../x"]}, "below the target file's folder"),
                ({"copy": ["none"]}, "none is not a readable file"),
                ({"copy": ["server.py"], "files": {"s": {"template": [], "in_data": "server.py"}}},
                 "both write server.py")]:
            with self.subTest(change):
                self.assertIn(words, self.run_store(254, STORE | change))


class Notices(LocalCase):
    def notice(self, words, **change):
        return self.said_until(words, "test", self.write("store.json", STORE | change), *SHORT)

    def test_a_server_on_loopback_is_told_the_key(self):
        said = self.notice("    the server is up", localhost=False)
        self.assertRegex(said, 'still waiting .* add "localhost": true.*refused')
        self.assertIn("n1 listens on 127.0.0.1:9001", said)

    def test_a_server_on_the_loopback_of_ipv6_is_told_what_works(self):
        said = self.notice("is open only on ::1", start=[*SERVE[:2], "::1", "{port}"])
        self.assertIn("or on 127.0.0.1", said)

    def test_the_wait_for_a_turn_is_explained_and_can_be_interrupted(self):
        said = self.notice("waits for n1, which listens on no port", start_in_order=True,
                           start=["sleep", "999"])
        self.assertNotIn("start_timeout", said)

    def test_a_search_names_the_node_that_hangs_at_its_restart(self):
        start = ["sh", "-c", '[ -e starts ] && exec sleep 999; exec "$@"', "sh", *SERVE]
        said = self.said_until(": see --recovery-time)", "explore",
                               self.write("store.json", STORE | {"start": start}), "--jobs", 1,
                               "--nemesis", "kill", "--time-limit", "3s", "--budget", "3m")
        self.assertRegex(said, r"\(waits for n[12]")


class Etcd(LocalCase):
    def setUp(self):
        super().setUp()
        if not shutil.which("etcd"):
            self.skipTest("etcd is not installed")
        self.outside = socket.create_server(("127.0.0.1", 0))
        self.addCleanup(self.outside.close)
        client, peer = "http://localhost:{port}", "http://127.0.0.1:238{id}"
        members = ",".join(f"n{n}=http://127.0.0.1:238{n}" for n in (1, 2, 3))
        self.write("etcd.json", {
            "name": "local", "localhost": True, "client": "etcd://{ip}:{port}",
            "ports": {"port": [self.outside.getsockname()[1], 2372, 2373]},
            "ready": ["bash", "-c", "exec 3<>/dev/tcp/localhost/{port}"], "probe_timeout": "5s",
            "start": ["etcd", "--name", "{node}", "--initial-cluster", members,
                      "--election-timeout", "300", "--heartbeat-interval", "50",
                      "--listen-client-urls", client, "--advertise-client-urls", client,
                      "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer],
            "facts": [{"log": "became (?P<role>follower|leader) at term (?P<term>[0-9]+)"}]})

    def faults_of_valid_run(self, fault):
        self.cleave(0, "test", "etcd.json", "--nemesis", fault, "--time-limit", "10s", "--rate",
                    100, "--store", fault)
        history = (self.folder / fault / "latest/history.jsonl").read_text()
        values = [json.loads(line).get("value") for line in history.splitlines()]
        return [one["evidence"] for one in values if isinstance(one, dict) and "evidence" in one]

    def test_two_runs_at_once_are_valid_and_spare_a_server_outside(self):
        with ThreadPoolExecutor(2) as pool:
            for faults in pool.map(self.faults_of_valid_run,
                                   ["network", "process", "storm", "clients"]):
                self.assertTrue(any(fault.get("effective") for fault in faults), faults)
        self.outside.setblocking(False)
        self.assertRaises(BlockingIOError, self.outside.accept)

    def test_serializable_reads_are_invalid(self):
        said = self.cleave(1, "test", "etcd.json", "--serializable", "--nemesis", "partition",
                           "--nemesis-interval", "2s", "--time-limit", "2m")
        self.assertIn("linearizable: invalid", said)


if __name__ == "__main__":
    run_and_report()
