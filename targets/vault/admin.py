"""admin.py init|unseal-once|unseal-repeat|ready|leads|rotate|step-down, at VAULT_HOST."""
import json
import os
import sys
import time
from typing import Any

from cleave_access import http_connection
from connection import SERVER, headers


class Refusal(Exception):
    """Vault has answered with an error."""


def call(method: str, path: str, **body: Any) -> Any:
    http = http_connection(SERVER, timeout=25)
    http.request(method, f"/v1/{path}", json.dumps(body), headers())
    reply = http.getresponse()
    text = reply.read().decode()
    if reply.status >= 300:
        raise Refusal(f"{path}: {reply.status} {text}")
    return json.loads(text or "null")


def insist(path: str, **body: Any) -> None:
    """Vault refuses requests for a while after it was unsealed. Cleave limits the time."""
    while True:
        try:
            call("POST", path, **body)
            return
        except Refusal as refusal:
            print(refusal, flush=True)
            time.sleep(0.5)


def init() -> None:
    made = call("PUT", "sys/init", secret_shares=1, secret_threshold=1)
    print(f"key={made['keys'][0]}\ntoken={made['root_token']}", flush=True)
    os.environ["VAULT_TOKEN"] = made["root_token"]
    call("PUT", "sys/unseal", key=made["keys"][0])
    insist("sys/storage/raft/autopilot/configuration", server_stabilization_time="1s")
    insist("sys/mounts/kv", type="kv", options={"version": "2"})
    insist("kv/data/first", data={"value": 0})


def unseal(repeat: bool) -> None:
    """A joining node accepts the key, and still says that it is sealed: see README.md."""
    while call("PUT", "sys/unseal", key=os.environ["UNSEAL_KEY"])["sealed"] and repeat:
        time.sleep(0.1)


def ready() -> None:
    """Without three votes, the first fault could take the quorum."""
    servers = call("GET", "sys/storage/raft/configuration")["data"]["config"]["servers"]
    if sum(server["voter"] for server in servers) < 3:
        raise Refusal("not every node has a vote yet")


try:
    if sys.argv[1] == "init":
        init()
    elif sys.argv[1] == "ready":
        ready()
    elif sys.argv[1] == "leads":
        call("GET", "sys/health")
    elif sys.argv[1] in ("rotate", "step-down"):
        call("PUT", f"sys/{sys.argv[1]}")
    else:
        unseal(sys.argv[1] == "unseal-repeat")
except (Refusal, OSError) as error:
    sys.exit(str(error))
