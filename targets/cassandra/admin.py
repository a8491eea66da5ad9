"""admin.py setup|dump|join|leave IP PORT: for the nodes that Cleave starts."""
from __future__ import annotations

import contextlib
import fcntl
import json
import os
import subprocess
import sys
import time
from typing import Callable

from cassandra import DriverException
from cassandra.cluster import NoHostAvailable
from cleave_access import RUN_PREFIX
from coordinator import Coordinator, Row
from schema import TABLE, create_keyspace, create_table

TASK, HOME, PORT = sys.argv[1:]
PEERS = os.environ["PEERS"].split(",")
NOT_READY = 75


def until(holds: Callable[[], bool]) -> None:
    """Cleave limits the time."""
    while True:
        try:
            if holds():
                return
        except (DriverException, NoHostAvailable) as error:
            print(error, file=sys.stderr)
        time.sleep(0.5)


def ask(host: str, *queries: str, level: str = "ONE") -> list[Row]:
    with contextlib.closing(Coordinator(host, PORT, schema_seconds=60)) as node:
        return [row for query in queries for row in node.run(query, level)]


def ring(host: str) -> dict[str, Row]:
    """The members that this node knows, by their addresses. The node itself comes first."""
    rows = ask(host, "SELECT broadcast_address AS peer, data_center, tokens FROM system.local",
               "SELECT peer, data_center, tokens FROM system.peers")
    return {row["peer"]: row for row in rows if row["tokens"]}


def setup() -> None:
    until(lambda: all(len(ring(peer)) == len(PEERS) for peer in PEERS))
    ask(HOME, create_keyspace([row["data_center"] for row in ring(HOME).values()]))
    if statement := create_table():
        ask(HOME, statement)
        # Each node must also see the others as alive.
        until(lambda: all(ask(peer, f"SELECT * FROM {TABLE}", level="ALL") == [] for peer in PEERS))


def dump() -> None:
    """Each range of the ring is a shard. A node has its own range, and those just before it."""
    tokens = {peer: int(row["tokens"][0]) for peer, row in ring(HOME).items()}
    order = sorted(tokens.values())
    for back in range(min(int(os.environ["RF"]), len(order))):
        last = order.index(tokens[HOME]) - back
        low, high = order[last - 1], order[last]
        print(json.dumps({"shard": f"tokens up to {high}"}))
        above, below = f"token(p) > {low}", f"token(p) <= {high}"
        queries = [f"SELECT * FROM {TABLE} WHERE {where}"
                   for where in ([f"{above} AND {below}"] if low < high else [above, below])]
        for row in ask(HOME, *queries, level="NODE_LOCAL"):
            name = "/".join(str(row[column]) for column in ("p", "k") if column in row)
            print(json.dumps({"name": name, "value": row["v"]}))


def leave() -> None:
    def gone() -> bool:
        rings = [ring(peer) for peer in PEERS if peer != HOME]
        return all(HOME not in one for one in rings)

    if RUN_PREFIX:
        sys.exit("Cleave decommissions no node of a cluster that it did not start")
    # Cassandra takes one change at a time. While another node is out, gone() cannot reach it.
    try:
        nodes = os.open(os.path.expanduser("~/../.."), os.O_RDONLY)
        fcntl.flock(nodes, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        sys.exit("another node is leaving")
    if not gone():
        subprocess.call(["sh", "nodetool.sh", HOME, "decommission", "--force"])
    if not gone():
        sys.exit(f"{HOME} is still in the ring")


def join() -> None:
    """A new node bootstraps by itself."""
    until(lambda: all(HOME in ring(peer) for peer in PEERS))


try:
    {"setup": setup, "dump": dump, "join": join, "leave": leave}[TASK]()
except (DriverException, NoHostAvailable) as problem:
    print(problem, file=sys.stderr)
    sys.exit(NOT_READY)
