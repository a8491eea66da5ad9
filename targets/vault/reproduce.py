"""reproduce.py once|repeat: shows without Cleave that a deposed Vault node serves old secrets.

It runs three servers on free ports of 127.0.0.1, and needs `vault` in PATH. The argument says how
often a joining node gets the unseal key. It exits with 1 if a read is stale. See README.md.
"""
import json
import signal
import socket
import subprocess
import sys
import tempfile
import time
from http.client import HTTPConnection
from pathlib import Path
from typing import Any, Callable

CONFIG = """
api_addr = "http://127.0.0.1:{api}"
cluster_addr = "https://127.0.0.1:{cluster}"
disable_mlock = true
listener "tcp" {{
  address = "127.0.0.1:{api}"
  cluster_address = "127.0.0.1:{cluster}"
  tls_disable = true
}}
storage "raft" {{
  path = "{folder}"
  performance_multiplier = 1
  retry_join {{ leader_api_addr = "http://127.0.0.1:{founder}" }}
}}
"""
headers: dict[str, str] = {}


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as server:
        return int(server.getsockname()[1])


def until(condition: Callable[[], Any]) -> Any:
    for _ in range(1200):
        if result := condition():
            return result
        time.sleep(0.1)
    raise TimeoutError("the cluster did not get there")


class Node:
    def __init__(self, folder: Path, founder: int | None) -> None:
        self.name, self.port, self.log = folder.name, free_port(), folder / "log"
        folder.mkdir()
        (folder / "vault.hcl").write_text(CONFIG.format(
            api=self.port, cluster=free_port(), folder=folder, founder=founder or self.port))
        with self.log.open("w") as log:
            self.process = subprocess.Popen(["vault", "server", f"-config={folder}/vault.hcl"],
                                            stdout=log, stderr=log)

    def ask(self, method: str, path: str, **body: Any) -> tuple[int, Any]:
        try:
            http = HTTPConnection("127.0.0.1", self.port, timeout=30)
            http.request(method, f"/v1/{path}", json.dumps(body), headers)
            reply = http.getresponse()
            return reply.status, json.loads(reply.read() or "{}")
        except (OSError, ValueError):
            return 0, {}

    def does(self, method: str, path: str, **body: Any) -> bool:
        return self.ask(method, path, **body)[0] in (200, 204)

    def active(self) -> bool:
        return self.does("GET", "sys/health")

    def unseal(self, key: str, repeat: bool) -> None:
        until(lambda: self.does("PUT", "sys/unseal", key=key))
        method, path = ("PUT", "sys/unseal") if repeat else ("GET", "sys/seal-status")
        until(lambda: self.ask(method, path, key=key)[1].get("sealed") is False)


def is_stale(nodes: list[Node], repeat: bool) -> bool:
    founder = nodes[0]
    until(lambda: founder.does("GET", "sys/init"))
    made = founder.ask("PUT", "sys/init", secret_shares=1, secret_threshold=1)[1]
    headers["X-Vault-Token"] = made["root_token"]
    for node in nodes:
        node.unseal(made["keys"][0], repeat)
    until(lambda: founder.does("POST", "sys/mounts/kv", type="kv"))
    until(lambda: json.dumps(founder.ask("GET", "sys/storage/raft/configuration"))
          .count('"voter": true') == 3)
    until(lambda: founder.does("PUT", "sys/step-down"))
    old = until(lambda: next((node for node in nodes[1:] if node.active()), None))
    until(lambda: old.does("POST", "kv/db", password="old"))

    old.process.send_signal(signal.SIGSTOP)
    new = until(lambda: next((node for node in nodes if node != old and node.active()), None))
    until(lambda: new.does("POST", "kv/db", password="new"))
    old.process.send_signal(signal.SIGCONT)
    time.sleep(30)

    log = old.log.read_text()
    password = old.ask("GET", "kv/db")[1].get("data", {}).get("password")
    print(f"{old.name} was active, was paused, and has run again for 30 s.")
    print("active nodes:", *(node.name for node in nodes if node.active()))
    print(f"{old.name} reads the password: {password}")
    print(f"{old.name} writes:", *old.ask("POST", "kv/other", value="x"))
    for line in "vault is unsealed", "entering follower state", "leadership lost":
        print(f'{old.name} logged "{line}": {log.count(line)}')
    return bool(password == "old")


def main() -> int:
    if sys.argv[1:] not in (["once"], ["repeat"]):
        print(__doc__, file=sys.stderr)
        return 2
    nodes: list[Node] = []
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    with tempfile.TemporaryDirectory() as folder:
        try:
            for name in "n1", "n2", "n3":
                nodes.append(Node(Path(folder, name), nodes[0].port if nodes else None))
            return int(is_stale(nodes, sys.argv[1] == "repeat"))
        except TimeoutError as error:
            print(error, file=sys.stderr)
            return 2
        finally:
            for node in nodes:
                node.process.kill()
                node.process.wait()


sys.exit(main())
