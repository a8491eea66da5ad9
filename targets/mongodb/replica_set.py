"""replica_set.py WHAT SERVER [MEMBERS ELECTION_MS]: the setup, the probes and the actions."""
import sys
import time
from typing import Any

import pymongo
from cleave_access import SERVER
from connection import COLLECTION, DATABASE, connect


def admin_of(address: str) -> Any:
    return connect([address], directConnection=True, serverSelectionTimeoutMS=100_000).admin


def initiate(name: str, members: list[str], election_ms: int, **more: Any) -> None:
    for member in members:
        admin_of(member).command("ping")  # All must listen.
    admin_of(members[0]).command("replSetInitiate", {
        "_id": name, "members": [{"_id": i, "host": host} for i, host in enumerate(members)],
        "settings": {"electionTimeoutMillis": election_ms,
                     "heartbeatIntervalMillis": min(election_ms // 4, 2000)}, **more})


def await_votes(members: list[str]) -> None:
    """A new member has no vote until the primary has seen it catch up."""
    first = admin_of(members[0])
    while first.command("replSetGetStatus")["votingMembersCount"] < len(members):
        time.sleep(0.2)


def set_up(members: list[str], election_ms: int) -> None:
    initiate("cleave", members, election_ms)
    database = pymongo.MongoClient(members, w=len(members), serverSelectionTimeoutMS=100_000).cleave
    database.setup.insert_one({})  # The driver retries this across an election.
    database.create_collection("data")
    await_votes(members)


def probe() -> None:
    try:
        with pymongo.timeout(5 if SERVER else 1):
            hello = admin.command("hello")
    except pymongo.errors.PyMongoError as error:
        sys.exit(str(error)[:200])
    if hello.get("msg") == "isdbgrid":  # a router
        return
    if hello["isWritablePrimary"]:
        print(int.from_bytes(hello["electionId"].binary[4:], "big"))  # the term
    elif action == "leader" or not (hello["secondary"] and "primary" in hello):
        sys.exit(f"secondary: {hello['secondary']}, primary: {hello.get('primary')}")


def maintain() -> None:
    database = admin.client[DATABASE]
    if action == "compact":
        print(database.command("compact", COLLECTION).get("bytesFreed", 0), "bytes freed")
    elif action == "build-index":
        database[COLLECTION].drop_index(database[COLLECTION].create_index("v"))
    elif action == "step-down":
        admin.command("replSetStepDown", 5, secondaryCatchUpPeriodSecs=4)
    elif action == "lock":
        admin.command("fsync", lock=True)
    else:
        while admin.command("currentOp").get("fsyncLock"):
            admin.command("fsyncUnlock")


if __name__ == "__main__":
    action, admin = sys.argv[1], admin_of(SERVER or sys.argv[2])
    if action == "setup":
        set_up(sys.argv[3].split(","), int(sys.argv[4]))
    elif action in ("ready", "leader"):
        probe()
    else:
        try:
            with pymongo.timeout(15):
                maintain()
        except pymongo.errors.PyMongoError as error:
            sys.exit(str(error)[:200])
