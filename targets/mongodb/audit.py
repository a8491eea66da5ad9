"""audit.py dump|integrity SERVER: one member's own state, for the audit.

The dump leaves out the database `local` and most of `config`, which hold the member's log and
sessions, and the counts of collections, which are estimates after a crash.
"""
from __future__ import annotations

import hashlib
import json
import re
import sys
from typing import Any, Iterator

import pymongo
from bson import CodecOptions, encode, json_util
from bson.codec_options import DatetimeConversion

DAMAGED, NOT_READY = 65, 75
MOST_DOCUMENTS = 300  # A larger collection is one object with a digest.
CODEC: Any = CodecOptions(datetime_conversion=DatetimeConversion.DATETIME_AUTO)

server: Any = pymongo.MongoClient(sys.argv[2], directConnection=True, retryReads=False,
                                  serverSelectionTimeoutMS=2000)


def leave(code: int, why: object) -> None:
    print(why, file=sys.stderr)
    sys.exit(code)


def entry(name: str, value: Any, key: str = "") -> dict[str, Any]:
    scope = re.search(r"api\d{3}", name)
    return {"name": name, "value": json.loads(json_util.dumps(value)),
            "key": scope[0] if scope else key or name}


def digest(documents: list[Any]) -> str:
    """Unlike JSON, it depends on the types of numbers and on the order of fields."""
    return hashlib.sha1(b"".join(sorted(map(encode, documents)))).hexdigest()


def collections() -> Iterator[tuple[Any, Any]]:
    for name in server.list_database_names():
        database = server.get_database(name, codec_options=CODEC)
        for info in database.list_collections() if name != "local" else []:
            if name == "config" and info["name"] not in ("clusterParameters", "settings"):
                continue
            if info["name"] not in ("system.keys", "system.profile"):
                yield database[info["name"]], info


def objects() -> Iterator[dict[str, Any]]:
    status = server.admin.command("replSetGetStatus")
    if status["set"] != "cleave":
        yield {"shard": status["set"]}
    times = status["optimes"]
    applied = times["appliedOpTime"]["ts"]
    yield {"position": applied.time << 32 | applied.inc}
    if times["durableOpTime"]["ts"] < applied:
        leave(NOT_READY, "the journal lacks the last writes")
    if server.config["system.indexBuilds"].find_one():
        leave(NOT_READY, "an index is being built")
    for collection, info in collections():
        name = collection.full_name
        yield entry(f"collection/{name}", {"type": info["type"], "options": info["options"],
                                           "uuid": info["info"].get("uuid")})
        if "uuid" not in info["info"]:  # a view, which may be that of a time series
            continue
        for index in collection.list_indexes():
            yield entry(f"index/{name}/{index['name']}", {**index, "key": [*index["key"].items()]})
        documents = list(collection.find())
        if info["options"].get("capped"):  # Only a capped collection promises an order.
            yield entry(f"order/{name}", [document.get("_id") for document in documents])
        # A time series of a newer release shows its measurements, whose ids need not be unique.
        if len(documents) > MOST_DOCUMENTS or info["type"] == "timeseries":
            yield entry(f"documents/{name}", {"count": len(documents), "digest": digest(documents)})
            continue
        for document in documents:
            identity = json_util.dumps(document["_id"])
            shown = document if len(encode(document)) < 1000 else None
            yield entry(f"documents/{name}/{identity}",
                        {"document": shown, "digest": digest([document])}, identity.strip('"'))


def dump() -> None:
    print("\n".join(map(json.dumps, objects())))


def integrity() -> None:
    problems = []
    for collection, info in collections():
        if "uuid" in info["info"]:
            result = collection.database.command("validate", collection.name, full=True)
            if not result["valid"]:
                problems.append(f"{collection.full_name}: {'; '.join(result['errors'])}")
    if problems:
        leave(DAMAGED, "\n".join(problems[:10]))


try:
    {"dump": dump, "integrity": integrity}[sys.argv[1]]()
except pymongo.errors.PyMongoError as problem:
    leave(NOT_READY, str(problem)[:300])
