"""admin.py TASK IP PORT PEERS [MARK MIGRATION INTERFACE KEY]: what the operator of a cluster does.

TASK is create, reshard, move-slot, finish-reshard, failover or rewrite-aof. Each waits for its
result. The file MARK exists while a classic migration is unfinished.
"""
from __future__ import annotations

import binascii
import functools
import random
import re
import sys
import time
from pathlib import Path
from typing import Callable

from cleave_resp import Server, ServerError
from tags import TAGS, tag_of

SLOTS, PRIMARIES = 16384, 3
TASK, HOME, PORT, PEERS = sys.argv[1], sys.argv[2], int(sys.argv[3]), sys.argv[4].split(",")


@functools.lru_cache(maxsize=None)
def at(host: str) -> Server:
    return Server(host, PORT, timeout=10)


def wait_for(what: str, done: Callable[[], object], seconds: float = 15) -> None:
    deadline = time.monotonic() + seconds
    while not done():
        if time.monotonic() > deadline:
            sys.exit(f"waited in vain for {what}")
        time.sleep(0.05)


def info(host: str, section: str) -> dict[str, str]:
    return dict(re.findall(r"(\w+):(.*?)\r", at(host).call("INFO", section)))


def members(host: str) -> list[list[str]]:
    """Each row has a node's id, address and flags, and from the ninth word on its slots."""
    return [line.split() for line in at(host).call("CLUSTER", "NODES").splitlines()]


def address_of(node: str, asked: str) -> str:
    return next(row[1] for row in members(asked) if row[0] == node).rpartition(":")[0]


def id_of(host: str) -> str:
    return str(at(host).call("CLUSTER", "MYID"))


def owner(slot: int, asked: str) -> str:
    for first, last, primary, *_ in at(asked).call("CLUSTER", "SLOTS"):
        if first <= slot <= last:
            return str(primary[0])
    sys.exit(f"{asked} knows no owner of slot {slot}")


def create() -> None:
    primaries, replicas = PEERS[:PRIMARIES], PEERS[PRIMARIES:]
    for index, host in enumerate(primaries):
        first, end = (SLOTS * i // len(primaries) for i in (index, index + 1))
        at(host).call("CLUSTER", "ADDSLOTS", *range(first, end))
    for epoch, host in enumerate(PEERS, 1):
        at(host).call("CLUSTER", "SET-CONFIG-EPOCH", epoch)
    for index, host in enumerate(PEERS):
        for other in PEERS[:index]:
            at(host).call("CLUSTER", "MEET", other, PORT)
    everybody = set(map(id_of, PEERS))
    wait_for("the nodes to meet", lambda: all(
        {row[0] for row in members(host)} == everybody for host in PEERS), 60)
    for index, host in enumerate(replicas):
        at(host).call("CLUSTER", "REPLICATE", id_of(primaries[index % PRIMARIES]))


def move_keys(slot: int, source: str, target: str) -> None:
    """The classic migration. It may be repeated after any interruption."""
    if owner(slot, target) != target:
        at(target).call("CLUSTER", "SETSLOT", slot, "IMPORTING", id_of(source))
        at(source).call("CLUSTER", "SETSLOT", slot, "MIGRATING", id_of(target))
        while keys := at(source).call("CLUSTER", "GETKEYSINSLOT", slot, 20):
            # After a timeout both nodes may have a key. Clients have used that of the source.
            at(source).call("MIGRATE", target, PORT, "", 0, 5000, "REPLACE", "KEYS", *keys)
    for host in (target, source):
        at(host).call("CLUSTER", "SETSLOT", slot, "NODE", id_of(target))


def move_atomically(slot: int, source: str, target: str) -> bool:
    """Returns False if the server is too old for it."""
    try:
        at(source).call("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", slot, slot, "NODE", id_of(target))
    except ServerError as error:
        if "unknown subcommand" in str(error).lower():
            return False
        raise

    def ended() -> bool:
        jobs = at(source).call("CLUSTER", "GETSLOTMIGRATIONS")
        return all({"success", "failed", "cancelled"} & set(job) for job in jobs)

    wait_for("the end of the migration", ended)
    if owner(slot, source) != target:
        sys.exit(f"the migration failed: {at(source).call('CLUSTER', 'GETSLOTMIGRATIONS')[0]}")
    return True


def slot_of(tag: str) -> int:
    return binascii.crc_hqx(tag.encode(), 0) % SLOTS


def reshard() -> None:
    """Moves a slot with data to this node's shard, or away if that has them all."""
    slots = [slot_of(tag) for tag in TAGS]
    owners = {slot: owner(slot, HOME) for slot in slots[:None if sys.argv[7] == "register" else 1]}
    target = info(HOME, "replication").get("master_host", HOME)
    if set(owners.values()) == {target}:
        primaries = {shard[2][0] for shard in at(HOME).call("CLUSTER", "SLOTS")}
        target = random.choice(sorted(primaries - {target}))
    slot = random.choice([slot for slot in owners if owners[slot] != target])
    move(slot, owners[slot], target)


def move_slot() -> None:
    """Moves the key's slot to this node's shard."""
    slot = slot_of(tag_of(sys.argv[8], sys.argv[7]))
    source, target = owner(slot, HOME), info(HOME, "replication").get("master_host", HOME)
    if source == target:
        sys.exit(f"{target} has slot {slot} already")
    move(slot, source, target)


def move(slot: int, source: str, target: str) -> None:
    unfinished, migration = Path(sys.argv[5]), sys.argv[6]
    if owner(slot, source) != source:
        sys.exit(f"{HOME} has not heard yet that slot {slot} has left {source}")
    atomic = migration == "atomic" and move_atomically(slot, source, target)
    if not atomic:
        unfinished.touch()
        move_keys(slot, source, target)
        unfinished.unlink()
    print(f"moved slot {slot} from {source} to {target}", "atomically" if atomic else "key by key")


def finish_reshard() -> None:
    """Completes the classic migrations that a fault has interrupted."""
    unfinished = Path(sys.argv[5])
    if not unfinished.exists():  # Looking needs all nodes, and a fault may hold one.
        return
    for host in PEERS:
        mine = next(row for row in members(host) if "myself" in row[2])
        if "master" not in mine[2]:
            continue
        for slot, arrow, other in re.findall(r"\[(\d+)-([<>])-(\w+)\]", " ".join(mine)):
            peer = address_of(other, host)
            move_keys(int(slot), *((host, peer) if arrow == ">" else (peer, host)))
            print(f"finished the migration of slot {slot}")
    unfinished.unlink()


def failover() -> None:
    """A replica takes over after it has caught up: this node, or else any."""
    replicas = [row[1].rpartition(":")[0] for row in members(HOME) if "slave" in row[2]]
    if not replicas:
        sys.exit("the cluster has no replica")
    host = HOME if HOME in replicas else random.choice(replicas)
    at(host).call("CLUSTER", "FAILOVER")
    wait_for(f"{host} to take over", lambda: info(host, "replication")["role"] == "master", 6)
    print(f"{host} has become a primary")


def rewrite_aof() -> None:
    def ended() -> bool:
        state = info(HOME, "persistence")
        return state["aof_rewrite_in_progress"] == state["aof_rewrite_scheduled"] == "0"

    print(at(HOME).call("BGREWRITEAOF"))
    wait_for("the end of the rewrite", ended)
    if info(HOME, "persistence")["aof_last_bgrewrite_status"] != "ok":
        sys.exit("the rewrite failed")


try:
    {"create": create, "reshard": reshard, "finish-reshard": finish_reshard, "failover": failover,
     "move-slot": move_slot, "rewrite-aof": rewrite_aof}[TASK]()
except (OSError, ServerError) as problem:
    sys.exit(f"{TASK}: {problem}")
