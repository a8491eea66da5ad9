"""transports_test.py CLEAVE [CLASS]: gRPC, lines and commands, on real and rude servers."""
import json
import random
import shutil
import socketserver
import struct
import time

from connected_test import ConnectedCase
from described_test import HERE, KILL, Case

from scripted_test import run_and_report

CUT_OFF = {"faults": [{"after": {"ok": 20}, "f": "start-partition", "value": {"shape": "leader"}},
                      {"after": {"ms": 5000}, "f": "stop-partition"}]}


class RealServers(Case):
    def need(self, *programs):
        if not all(map(shutil.which, programs)):
            self.skipTest(f"{programs[0]} is not installed")

    def etcd(self, code, register, scheme="http", **fields):
        self.need("etcd", "etcdctl")
        clients, peers = scheme + "://{ip}:{port}", "http://{ip}:2380"
        return self.run_store(code, {
            "name": "kv", "nodes": 3, "ports": {"port": 2379}, "peers": {"each": "{node}=" + peers},
            "start": ["etcd", "--name={node}", "--initial-cluster={peers}", "--auto-tls",
                      "--election-timeout=500", "--listen-client-urls", clients,
                      "--advertise-client-urls", clients, "--listen-peer-urls", peers,
                      "--initial-advertise-peer-urls", peers],
            "ready": json.loads(json.dumps(register["write"]).replace("{key}", "AAAA")
                                .replace("{value}", "AAAA")), "probe_timeout": "10s",
            "facts": [{"log": "became (?P<role>[a-z]+) at term (?P<term>[0-9]+)"}],
            "client": {"register": register}, **fields},
            "--schedule", self.write("cut.json", CUT_OFF), "--time-limit", "60s" if code else "8s",
            "--op-timeout", "1s", "--key-count", "1", "--rate", "40", "--seed", "1")

    def test_etcd_over_grpc(self):
        for code, stale, tls in (0, False, "s"), (1, True, ""):
            at = f"grpc{tls}://{{ip}}:{{port}}/etcdserverpb.KV/"
            said = self.etcd(code, {
                "write": {"url": at + "Put", "body": {"key": "{key}", "value": "{value}"}},
                "read": {"url": at + "Range", "body": {"key": "{key}", "serializable": stale},
                         "value": {"path": "$.kvs[0].value", "default": None}}}, "http" + tls,
                grpc={"proto": [str(HERE / "testdata/etcd_kv.proto")], "self_signed": True})
            self.assertEqual("linearizable: invalid" in said, stale)

    def test_etcd_through_its_command(self):
        etcdctl = ["etcdctl", "--endpoints={ip}:{port}"]
        for code, consistency in (0, "l"), (1, "s"):
            said = self.etcd(code, {
                "write": [*etcdctl, "put", "{key}", "{value}"],
                "read": {"command": [*etcdctl, "get", "{key}", "--print-value-only",
                                     "--consistency", consistency], "value": {"default": None}}})
            self.assertEqual("linearizable: invalid" in said, code == 1)

    def test_memcached_over_the_lines_of_the_manual(self):
        self.need("memcached")
        manual = (HERE.parents[2] / "docs/reference/requests.md").read_text()
        example = manual.split("## Lines over TCP")[1].split("```")[1].removeprefix("json")
        store = {"name": "cache", "nodes": 1, "ports": {"port": 7000}, "not_root": True,
                 "start": ["memcached", "-l", "{ip}", "-p", "{port}"], "ready": "tcp://{ip}:{port}",
                 **json.loads("{" + example + "}")}
        self.run_store(0, store, "--nemesis", "none", "--ops", "300")
        self.assertIn("returned null", self.run_store(
            1, store, "--schedule", self.write("kill.json", KILL), "--key-count", "10"))


DATA, HEADERS, RESET, SETTINGS, GOAWAY, WINDOW = 0, 1, 3, 4, 7, 8


def frame(kind, flags, stream, payload):
    return struct.pack(">IBBI", len(payload), kind, flags, stream)[1:] + payload


def header(name, value):
    return bytes([0, len(name)]) + name + bytes([len(value)]) + value


class RudeGrpc(socketserver.StreamRequestHandler):
    """A set over HTTP/2. A request with a field 1 adds it, and every response has all of them."""
    disable_nagle_algorithm = True

    def handle(self):
        self.rfile.read(24)
        self.wfile.write(frame(SETTINGS, 0, 0, b"") + frame(SETTINGS, 1, 0, b"") +
                         frame(WINDOW, 0, 0, struct.pack(">I", 1 << 30)))
        while head := self.rfile.read(9):
            size, kind, _, stream = struct.unpack(">IBBI", b"\0" + head)
            message = self.rfile.read(size)[5:]
            if kind == DATA and not self.answer(stream, message):
                return

    def answer(self, stream, element):
        lots = self.server.lots
        with self.server.lock:
            self.server.saw += [element] if element else []
            lot, body = lots.randrange(40), b"" if element else b"".join(self.server.saw)
        data = struct.pack(">BI", 0, len(body)) + body
        reply = bytearray(
            frame(HEADERS, 4, stream, header(b":status", b"200")) +
            frame(DATA, 0, stream, {0: data[:-1], 1: data + data}.get(lot, data)) +
            frame(HEADERS, 5, stream, header(b"grpc-status", b"14" if lot == 2 else b"0")))
        # These two claim that the call has had no effect.
        reply = {3: frame(GOAWAY, 0, 0, struct.pack(">II", 0, 0)),
                 4: frame(RESET, 0, stream, struct.pack(">I", 7)),
                 5: reply + frame(GOAWAY, 0, 0, struct.pack(">II", stream, 0))}.get(lot, reply)
        if lot == 6:
            time.sleep(0.6)
        if lot > 35 and element:
            reply[lots.randrange(len(reply))] = lots.randrange(256)
        cut = lots.randrange(len(reply))
        self.wfile.write(reply[:cut])
        return lot != 7 and self.wfile.write(reply[cut:])


class Grpc(ConnectedCase):
    def test_a_rude_server_causes_no_false_alarm_and_sees_no_write_twice(self):
        self.write("set.proto", 'syntax = "proto3"; message M { repeated string all = 1; } '
                                "service Set { rpc Do(M) returns (M); }")
        server = self.listen(socketserver.ThreadingTCPServer, RudeGrpc)
        server.lots = random.Random(1)
        call = {"url": "grpc://{ip}:{port}/Set/Do", "metadata": {"set": "{prefix}"}}
        self.connect(0, server, "--ops", "800", "--op-timeout", "400ms", url="grpc://127.0.0.1:%d",
                     grpc={"proto": "set.proto"}, client={"set": {
                         "add": call | {"body": {"all": ["{value}"]}},
                         "read": call | {"value": "$.all"}}})
        self.assertEqual(len(server.saw), len(set(server.saw)))
        errors = json.dumps([event["error"] for event in self.events()
                             if (event["f"], event["type"]) == ("add", "info")])
        for error in "REFUSED_STREAM", "timeout", "more than one message", "status-unavailable":
            self.assertIn(error, errors)


if __name__ == "__main__":
    run_and_report()
