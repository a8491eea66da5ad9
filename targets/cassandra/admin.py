"""admin.py setup|cleanup|dump|join|leave IP PORT PREFIX. Only a running cluster has a prefix."""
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
from coordinator import Coordinator, Row, keyspace_of

TASK, HOME, PORT, PREFIX = sys.argv[1:]
KEYSPACE, PEERS = keyspace_of(PREFIX), os.environ["PEERS"].split(",")
COLUMNS = {"register": "p text PRIMARY KEY, v bigint, never int",
           "set": "p text, k bigint, v bigint, never int, PRIMARY KEY (p, k)",
           "counter": "p text PRIMARY KEY, v counter",
           "append": "p text, k text, v list<bigint>, never int, PRIMARY KEY (p, k)"}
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
    with contextlib.closing(Coordinator(host, PORT, waits_for_schema=True)) as node:
        return [row for query in queries for row in node.run(query, level)]


def ring(host: str) -> dict[str, Row]:
    """The members that this node knows, by their addresses. The node itself comes first."""
    rows = ask(host, "SELECT broadcast_address AS peer, data_center, tokens FROM system.local",
               "SELECT peer, data_center, tokens FROM system.peers")
    return {row["peer"]: row for row in rows if row["tokens"]}


def oldest_release() -> int:
    rows = ask(HOME, *(f"SELECT release_version FROM system.{one}" for one in ("local", "peers")))
    return min(int((row["release_version"] or "0").split(".")[0]) for row in rows)


def setup() -> None:
    if not PREFIX:
        until(lambda: all(len(ring(peer)) == len(PEERS) for peer in PEERS))
    centres = [row["data_center"] for row in ring(HOME).values()]
    replicas = min(int(os.environ["RF"]), centres.count(centres[0]))
    replication = {"class": "NetworkTopologyStrategy", centres[0]: replicas}
    ask(HOME, f"CREATE KEYSPACE {KEYSPACE} WITH replication = {replication}")
    if columns := COLUMNS.get(os.environ["DATA_TYPE"]):
        more = " AND transactional_mode = 'full'" if os.environ["MODE"] == "accord" else ""
        if PREFIX and oldest_release() >= 5:  # The drop would leave a snapshot on the user's disks.
            more += " AND allow_auto_snapshot = false"
        ask(HOME, f"CREATE TABLE {KEYSPACE}.data ({columns}) "
                  f"WITH gc_grace_seconds = {int(os.environ['GC_GRACE'])}{more}")
    if columns and not PREFIX:  # Each node must also see the others as alive.
        query = f"SELECT * FROM {KEYSPACE}.data"
        until(lambda: all(ask(peer, query, level="ALL") == [] for peer in PEERS))


def cleanup() -> None:
    if not PREFIX:
        sys.exit("without a prefix, the keyspace may be somebody else's")
    ask(HOME, f"DROP KEYSPACE IF EXISTS {KEYSPACE}")


def dump() -> None:
    """Each range of the ring is a shard. A node has its own range, and those just before it."""
    tokens = {peer: int(row["tokens"][0]) for peer, row in ring(HOME).items()}
    order = sorted(tokens.values())
    for back in range(min(int(os.environ["RF"]), len(order))):
        last = order.index(tokens[HOME]) - back
        low, high = order[last - 1], order[last]
        print(json.dumps({"shard": f"tokens up to {high}"}))
        above, below = f"token(p) > {low}", f"token(p) <= {high}"
        queries = [f"SELECT * FROM {KEYSPACE}.data WHERE {where}"
                   for where in ([f"{above} AND {below}"] if low < high else [above, below])]
        for row in ask(HOME, *queries, level="NODE_LOCAL"):
            name = "/".join(str(row[column]) for column in ("p", "k") if column in row)
            print(json.dumps({"name": name, "value": row["v"]}))


def leave() -> None:
    def gone() -> bool:
        rings = [ring(peer) for peer in PEERS if peer != HOME]
        return all(HOME not in one for one in rings)

    if PREFIX:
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
    {"setup": setup, "cleanup": cleanup, "dump": dump, "join": join, "leave": leave}[TASK]()
except (DriverException, NoHostAvailable) as problem:
    print(problem, file=sys.stderr)
    sys.exit(NOT_READY)
