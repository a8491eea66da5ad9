"""What the operator of a sharded cluster does, through one of its routers.

sharded.py setup ROUTER CONFIG_SERVERS SECOND_SHARD ELECTION_MS
sharded.py move ROUTER FROM TO
"""
import random
import sys
from typing import Any

import pymongo
from bson import Int64
from replica_set import await_votes, initiate

COLLECTION = "cleave.data"
router: Any = pymongo.MongoClient(sys.argv[2], serverSelectionTimeoutMS=200_000)


def set_up(config: str, second: str, election_ms: str) -> None:
    initiate("config", config.split(","), int(election_ms), configsvr=True)
    initiate("second", second.split(","), int(election_ms))
    for members in config, second:
        await_votes(members.split(","))
    # The config servers hold data too, which saves three nodes.
    router.admin.command("transitionFromDedicatedConfigServer")
    router.admin.command("addShard", f"second/{second}")
    router.admin.command("balancerStop")  # It would merge the chunks again.
    router.admin.command("shardCollection", COLLECTION, key={"_id": "hashed"})
    for middle in -2**62, 2**62:
        router.admin.command("split", COLLECTION, middle={"_id": Int64(middle)})


def move(source: str, destination: str) -> None:
    with pymongo.timeout(50):
        uuid = router.config.collections.find_one({"_id": COLLECTION})["uuid"]
        chunks = list(router.config.chunks.find({"uuid": uuid, "shard": source}))
        if not chunks:
            sys.exit(f"{source} has no chunk")
        chunk = random.choice(chunks)
        router.admin.command("moveChunk", COLLECTION, bounds=[chunk["min"], chunk["max"]],
                             to=destination)
    print(f"moved the chunk that begins at {chunk['min']['_id']}")


try:
    if sys.argv[1] == "setup":
        set_up(*sys.argv[3:])
    else:
        move(*sys.argv[3:])
except pymongo.errors.PyMongoError as error:
    sys.exit(str(error)[:300])
