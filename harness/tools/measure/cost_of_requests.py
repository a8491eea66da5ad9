"""cost_of_requests.py CLEAVE [ROUNDS [OPERATIONS]]: Cleave's processor time for each transport.

One etcd takes the same operations over HTTP and over gRPC, and memcached takes them as lines. A
short run's time is subtracted from a long one's, so the start and the report do not count.
"""
import json
import resource
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

PROTO = Path(__file__).resolve().parents[2] / "tests/described/testdata/etcd_kv.proto"
KEY = {"key": "{key:base64}"}
VALUE = {"path": "$.kvs[0].value", "base64": True, "default": None}
LINES = {"write": {"url": "tcp://{ip}:{port}", "expect": "STORED",
                   "send": "set {key} 0 0 {value:length}\r\n{value}\r\n"},
         "read": {"url": "tcp://{ip}:{port}", "send": "get {key}", "end": "END\r\n",
                  "value": {"match": r"\n(.+)$"}, "answers": [{"match": "^$", "means": "absent"}]}}


def requests_of_etcd(at: str, put: str, get: str) -> object:
    return {"write": {"url": at + put, "body": KEY | {"value": "{value:base64}"}},
            "read": {"url": at + get, "body": KEY, "value": VALUE}}


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as server:
        return int(server.getsockname()[1])


def await_server(server: "subprocess.Popen[bytes]", port: int) -> None:
    while server.poll() is None:
        with socket.socket() as client:
            if client.connect_ex(("127.0.0.1", port)) == 0:
                return
        time.sleep(0.1)
    sys.exit(f"{server.args!r} has ended")


def seconds(folder: str, requests: object, port: int, operations: int) -> float:
    """The servers have not been waited for, so they are not among the children that count."""
    file = {"name": "cost", "grpc": {"proto": [str(PROTO)]}, "client": {"register": requests}}
    Path(folder, "cost.json").write_text(json.dumps(file))
    before = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
    subprocess.run([Path(sys.argv[1]).resolve(), "test", "cost.json", "--yes", "--rate", "0",
                    "--connect", f"127.0.0.1:{port}", "--ops", str(operations)],
                   cwd=folder, check=True, capture_output=True)
    return float(sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - before)


def measure(folder: str, etcd: int, memcached: int) -> None:
    rounds, operations = [int(word) for word in sys.argv[2:]] + [3, 5000][len(sys.argv) - 2:]
    ways = {"HTTP": (requests_of_etcd("http://{ip}:{port}/v3/kv/", "put", "range"), etcd),
            "gRPC": (requests_of_etcd("grpc://{ip}:{port}/etcdserverpb.KV/", "Put", "Range"), etcd),
            "lines": (LINES, memcached)}
    costs: dict[str, list[float]] = {name: [] for name in ways}
    for _ in range(rounds):
        for name, way in ways.items():
            short = seconds(folder, *way, 200)
            costs[name].append((seconds(folder, *way, 200 + operations) - short) / operations)
    for name, each in costs.items():
        cost = statistics.median(each)
        print(f"{name}: {cost * 1e6:.0f} µs, {cost / statistics.median(costs['HTTP']):.2f} of HTTP")


def main() -> None:
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    etcd, peer, memcached = free_port(), free_port(), free_port()
    commands = {etcd: ["etcd", f"--listen-peer-urls=http://127.0.0.1:{peer}",
                       f"--listen-client-urls=http://127.0.0.1:{etcd}",
                       f"--advertise-client-urls=http://127.0.0.1:{etcd}"],
                memcached: ["memcached", "-u", "nobody", "-l", "127.0.0.1", "-p", str(memcached)]}
    servers = []
    with tempfile.TemporaryDirectory() as folder:
        try:
            for port, command in commands.items():
                servers.append(subprocess.Popen(command, cwd=folder, stderr=subprocess.DEVNULL))
                await_server(servers[-1], port)
            measure(folder, etcd, memcached)
        finally:
            for server in servers:
                server.kill()
                server.wait()


main()
